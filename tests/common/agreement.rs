//! Checks that all outputs of a command give the same verdict.

use super::Ended;

/// A folder for the reports of one command.
pub(crate) struct Reports(tempfile::TempDir);

impl Reports {
    pub(crate) fn new() -> Reports {
        Reports(tempfile::tempdir().expect("a folder can be made"))
    }

    /// Returns the options that write JUnit, Markdown and HTML.
    pub(crate) fn options(&self) -> String {
        format!("{} {}", self.text_options(), self.html_option())
    }

    pub(crate) fn text_options(&self) -> String {
        let folder = self.0.path().display();
        format!("--junit {folder}/r.xml --markdown {folder}/r.md")
    }

    /// With this option, a campaign plays the run of each problem again, to draw its diagram.
    pub(crate) fn html_option(&self) -> String {
        format!("--html {}/r.html", self.0.path().display())
    }

    /// `annotations` are those of the same campaign, if the command has printed JSON instead.
    pub(crate) fn check(&self, ended: &Ended, annotations: Option<&str>) -> Result<(), String> {
        let read = |name: &str| std::fs::read_to_string(self.0.path().join(name)).unwrap_or_default();
        let (junit, markdown, html) = (read("r.xml"), read("r.md"), read("r.html"));
        // The command has ended before its campaign.
        if matches!(ended.code, Some(2 | 3)) && markdown.is_empty() {
            return Ok(());
        }
        let (status, state) = match ended.code {
            Some(0) => ("passed", "passed"),
            Some(2 | 3) if ended.stderr.contains("error: not tested") => ("incomplete", "incomplete"),
            Some(2) => ("not-compiled", "failed"),
            Some(3) => ("undecided", "undecided"),
            Some(5) => ("worse", "failed"),
            _ => ("failed", "failed"),
        };
        let fails = ended.code != Some(0);
        let error = regex::Regex::new(r"(?m)^(error:|not written yet:|worse than|FAILED) ");
        let shows_error = error.expect("it is a pattern").is_match(&ended.stderr);
        let mut agreements = vec![
            ("the screen", shows_error == fails),
            (
                "JUnit",
                junit.contains("<testsuites") && (junit.contains("<failure") || junit.contains("<error")) == fails,
            ),
            ("Markdown", markdown.lines().next().is_some_and(|title| title.contains(&format!(": {state}")))),
            ("HTML", html.contains(&format!(": {state}</title>"))),
            (
                "the annotations",
                annotations.unwrap_or(ended.text()).lines().any(|line| line.starts_with("::error ")) == fails,
            ),
        ];
        if annotations.is_some() {
            agreements.push(("JSON", ended.json_of("summary").iter().any(|summary| summary["status"] == status)));
        }
        let others: Vec<&str> = agreements.into_iter().filter(|(_, agrees)| !agrees).map(|(name, _)| name).collect();
        if others.is_empty() {
            Ok(())
        } else {
            Err(format!("exit code {:?} disagrees with {}", ended.code, others.join(", ")))
        }
    }
}
