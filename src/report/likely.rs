//! Finds the mistakes that usually cause a finding.

use crate::fact::Terms;
use crate::lab::{Mistake, Sign, TestInfo, mistakes_in};
use crate::oracle::internal::Shown;
use crate::runner::internal::Finding;

/// The weight of a sign that looks at the facts, and its least distance from that of the next mistake.
const SPECIFIC: u32 = 30;
const MARGIN: u32 = 10;

/// Returns the mistakes that usually cause this finding in this test. The most likely one comes first. Equally likely
/// ones are in the order of `labs/mistakes.toml`.
pub(crate) fn likely(finding: &Finding, test: &TestInfo, terms: &Terms, shown: Shown) -> Vec<&'static Mistake> {
    weighed(finding, test, terms, shown).into_iter().map(|(_, mistake)| mistake).collect()
}

/// Returns the most likely mistake if it is the only one that causes this finding, or if the facts of the evidence
/// indicate it clearly more than any other.
pub(crate) fn supported(finding: &Finding, test: &TestInfo, terms: &Terms, shown: Shown) -> Option<&'static Mistake> {
    let found = weighed(finding, test, terms, shown);
    let (weight, first) = *found.first()?;
    found.get(1).is_none_or(|(second, _)| weight >= SPECIFIC && weight >= second + MARGIN).then_some(first)
}

fn weighed(finding: &Finding, test: &TestInfo, terms: &Terms, shown: Shown) -> Vec<(u32, &'static Mistake)> {
    let path = test.path();
    let fits = |sign: &&Sign| sign.matches(&finding.rule, &finding.evidence, &path);
    let weight = |mistake: &Mistake| mistake.signs.iter().filter(fits).map(Sign::weight).max();
    let mut found: Vec<(u32, &Mistake)> =
        mistakes_in(test, terms, shown).filter_map(|mistake| Some((weight(mistake)?, mistake))).collect();
    // The sort is stable, so equally likely mistakes stay in the order of the file.
    found.sort_by_key(|(weight, _)| std::cmp::Reverse(*weight));
    found
}
