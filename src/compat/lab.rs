//! Questions about labs that raftlab itself no longer asks.

use crate::api::ServiceKind;
use crate::golang::Solution;
use crate::lab::{Credit, Lab, LabError, LabTexts, Test};
use crate::oracle::RuleSet;

impl Credit {
    /// Returns how many of `of` runs must fail for a test to lose all its points. None if each passed run earns some.
    pub fn failures_to_lose(self, of: u64) -> Option<u64> {
        match self {
            Credit::All => Some(1),
            Credit::Least { passed: least, of: whole } => {
                let needed = (u128::from(least) * u128::from(of)).div_ceil(u128::from(whole));
                Some(of + 1 - u64::try_from(needed).expect("at most all runs are needed"))
            }
            Credit::Share => None,
        }
    }
}

impl Test {
    /// Returns whether the test needs a key/value service without shards.
    pub fn needs_kv(&self) -> bool {
        self.service() == Some(ServiceKind::KeyValue)
    }
}

impl LabTexts {
    /// Returns the rules that the files let cost points, each with the name of its file.
    ///
    /// # Errors
    /// If a text is invalid.
    pub fn rules(&self) -> Result<Vec<(String, RuleSet)>, LabError> {
        Ok(self.stated()?.into_iter().filter_map(|stated| Some((stated.file, stated.statement.rules?.0))).collect())
    }
}

impl Solution {
    /// Turns the course's labs into those of this solution's tester.
    pub fn adapt(&self, lab: &mut Lab) {
        self.tester().adapt(lab, &LabTexts::default());
        let syllabus = self.syllabus();
        syllabus.restrict(lab);
        syllabus.rename(lab);
    }
}
