//! The tests for which a solution has no code yet, or whose skeleton raftlab cannot run.

use std::sync::Arc;

use super::under_test::Solution;
use crate::lang::go::GoSolution;
use crate::project::error::CommandError;
use crate::tester::cluster::LabKind;
use crate::tester::lab::{SkeletonDifferences, Test};

pub(super) const NO_MAPREDUCE: &str = "raftlab does not cover lab 1, MapReduce: use the course's own tests for it";

impl dyn Solution {
    /// Compares a solution in Go with MIT's skeleton, and leaves out the tests that raftlab cannot run on it. Fails if no other
    /// test is left. The user has selected them by `names`.
    pub(crate) fn compare_skeleton(
        &self,
        tests: &mut Vec<Arc<Test>>,
        names: &[String],
    ) -> Result<SkeletonDifferences, CommandError> {
        let Some(solution) = self.course_repository() else { return Ok(SkeletonDifferences::default()) };
        let is_of_whole_part = |test: &Test| {
            names.is_empty() || names.iter().any(|name| name == "all" || test.info.part.eq_ignore_ascii_case(name))
        };
        let mut differences = solution.differences(tests, is_of_whole_part);
        if !differences.refused.is_empty() {
            tests.retain(|test| differences.refused.iter().all(|refusal| refusal.lab != test.lab().title()));
            if tests.is_empty() {
                return Err(CommandError::environment(differences.sentences().join("\n")));
            }
        }
        if names.is_empty() || names.iter().any(|name| name == "all") {
            differences.tests_not_run.extend(solution.tests_without_a_part(tests));
        }
        Ok(differences)
    }

    /// Returns the error for a repository in which the student has started no lab.
    pub(crate) fn untouched(&self, all: &[Arc<Test>]) -> Option<CommandError> {
        let solution = self
            .course_repository()
            .filter(|solution| solution.contents().iter().all(|(_, is_started)| !is_started))?;
        let is_first = |test: &&Arc<Test>| {
            matches!(test.lab(), LabKind::Single | LabKind::Single2024) && self.has_not_started(test)
        };
        let first = all.iter().find(is_first)?;
        let raft =
            all.iter().find(|test| test.lab() == LabKind::Raft).filter(|raft| raft.info.part > first.info.part)?;
        let (part, program) = (&first.info.part, crate::report::typed_program());
        let lines = [
            format!("nothing is started yet. {NO_MAPREDUCE}."),
            format!(
                "Next: write lab {part}, the key/value server in {}. Begin with `Get` and `Put` in server.go and client.go. \
                 `{program} explain {part}` says what its tests do.",
                solution.dir(first.lab()).display()
            ),
            format!("If your course begins with Raft, run `{program} check {}`.", raft.info.part),
        ];
        Some(CommandError::usage(
            lines.map(|line| crate::report::wrap(&line, crate::report::terminal_width(), 0)).join("\n"),
        ))
    }

    /// Returns whether the implementation has the service that a test needs, if it needs one.
    pub(crate) fn has_service_of(&self, test: &Test) -> bool {
        self.implementation().0.has(test.lab())
    }

    /// Returns whether a test needs a method for snapshots that its Raft does not have.
    pub(crate) fn lacks_snapshots_for(&self, test: &Test) -> bool {
        let factory = &self.implementation().0;
        test.needs_snapshot_method(factory.hides_snapshots()) && !factory.has_snapshots()
    }

    /// Returns whether this is a solution in which a package that the test needs is still the course's skeleton.
    pub(crate) fn has_not_started(&self, test: &Test) -> bool {
        let Some(solution) = self.course_repository() else { return false };
        let lab = test.lab();
        if lab.has_raft() && !solution.is_started {
            return true;
        }
        let state = solution.contents().into_iter().find(|(own, _)| *own == lab);
        state.is_some_and(|(_, is_started)| !is_started || !solution.has(lab))
    }

    pub(crate) fn has_code_for(&self, test: &Test) -> bool {
        self.has_service_of(test) && !self.has_not_started(test) && !self.lacks_snapshots_for(test)
    }

    /// Returns the error for a test of a service that the implementation does not have.
    pub(crate) fn without_service(&self, test: &Test) -> CommandError {
        let path = test.path();
        let lab = test.lab();
        let title = lab.title();
        let contents = self.course_repository().map(GoSolution::contents).unwrap_or_default();
        // The sharded service may only lack its controller.
        let missing = if contents.contains(&(lab, true)) { LabKind::Controller } else { lab };
        CommandError::usage(match (self.course_repository(), lab.service()) {
            _ if !self.implementation().0.profile().has_course_interface => {
                format!("{path} tests a {title}, and a library only runs the tests of Raft")
            }
            (Some(solution), _) if contents.contains(&(missing, false)) => {
                let folder = solution.dir(missing);
                if lab.is_go_only() {
                    format!("{path} is not started: `{}` is still the course's skeleton", folder.display())
                } else {
                    let name = folder.file_name().unwrap_or_default().display();
                    format!("{} is not started: `{name}` is still the course's skeleton", test.info.part)
                }
            }
            _ if lab.is_go_only() => {
                format!("{path} tests the {title} of a Go solution (`{}`), and there is none", lab.name())
            }
            (None, service) => format!(
                "{path} tests a {title}, but this implementation has none: start it with \
                 `raftlab::cli::main_of(name, Submission::raft(make).{}(…))`",
                service.expect("only a test of a service can lack one").method()
            ),
            (Some(solution), _) if solution.has_tester_package() => {
                format!(
                    "{path} tests a {title}, which the course only had until 2024; `raftlab list` shows its tests now"
                )
            }
            (Some(solution), _) => {
                let verb = if missing == lab { "tests" } else { "needs" };
                format!(
                    "{path} {verb} a {}, and there is none beside {}",
                    missing.title(),
                    solution.location().display()
                )
            }
        })
    }
}
