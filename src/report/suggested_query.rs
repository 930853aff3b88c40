//! Chooses the query of `raftlab replay` that tells most about a problem.

use super::replay::quoted;
use crate::analysis::diagnosis::Diagnosis;
use crate::runner::{Finding, RunResult};
use crate::sim::evidence::Fact;
use crate::tester::rules::RuleTopic;

pub(crate) struct SuggestedQuery {
    /// Enough for a problem that is named by its number.
    pub(crate) options: String,
    /// What follows them for a run that is named by its seed, which can have several problems.
    pub(crate) position: String,
    pub(crate) effect: &'static str,
}

impl SuggestedQuery {
    /// Returns none if there is no such query, or no statement to ask about.
    pub(crate) fn about(result: &RunResult, finding: &Finding, diagnosis: &Diagnosis) -> Option<SuggestedQuery> {
        let terms = &result.wording.terms;
        let has_probes = result.run.profile.has_course_interface && diagnosis.without_probes.is_none();
        if !has_probes || result.run.events == 0 || diagnosis.unwritten.is_some() || finding.is_about(RuleTopic::Gob) {
            return None;
        }
        let at = diagnosis.locations.first()?.at.or(finding.at)?;
        let is_blocked =
            finding.is_blockage() || finding.evidence.iter().any(|fact| matches!(fact, Fact::WaitsWithLock { .. }));
        if is_blocked || finding.has_open_call() && diagnosis.step.is_none() {
            let position = format!("--to {}", finding.at?);
            return Some(SuggestedQuery {
                options: terms.choose("--tasks", "--goroutines").to_owned(),
                position,
                effect: "show who waits",
            });
        }
        let Some((field, server)) = diagnosis.field.as_ref().zip(diagnosis.server.or(finding.servers.first().copied()))
        else {
            return Some(SuggestedQuery {
                options: "--code".to_owned(),
                position: at.to_string(),
                effect: "show what this code did",
            });
        };
        Some(SuggestedQuery {
            options: format!("--writes {}", quoted(&format!("{}{field}", terms.choose("", "rf.")))),
            position: format!("--server {} --to {at}", server.number()),
            effect: "show who changed it",
        })
    }
}
