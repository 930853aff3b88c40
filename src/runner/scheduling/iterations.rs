//! Plays a campaign from its beginning, from where it has stopped, or beyond its end.

use std::io;

use super::budget;
use super::budget::WorkUnits;
use super::listener::{CampaignEvent, CampaignListener};
use super::rounds::CampaignRunner;
use super::schedule::{PendingIterations, RunOrder, RunQueue};
use super::session::{CampaignSession, FinishedAttempt, RunConditions};
use crate::runner::ending::CampaignEnding;
use crate::runner::results::campaign_results::CampaignResults;

impl CampaignRunner {
    /// Plays the planned runs that the campaign lacks, and reports them to `listener`. Returns the summary of all
    /// runs.
    ///
    /// Runs that come first are all played before any other run starts. If one of them fails, no other run is played.
    ///
    /// # Errors
    /// If the worker threads cannot be started.
    pub(crate) fn run_iterations(self, listener: &mut CampaignListener<'_>) -> io::Result<CampaignResults> {
        let CampaignRunner { session, mut progress, .. } = self;
        let (first, mut done, suspected) = (progress.take_first(), progress.take_done(), progress.take_suspected());
        let mut summary = progress.summary;
        let runs: u64 = first.iter().map(|iterations| iterations.len() as u64).sum();
        if runs > 0 {
            let before = summary.run_count();
            let todo = first.iter().cloned().map(|iterations| Box::new(iterations.into_iter()) as PendingIterations);
            session.perform(
                RunQueue::new(RunOrder::InTurn, todo),
                RunConditions::default(),
                &mut summary,
                listener,
                &mut |_, _, _| (),
            )?;
            let (played, failed) = (summary.run_count() - before, summary.failed());
            if played == runs {
                listener(CampaignEvent::FirstFinished { played, failed });
            }
            if failed > 0 {
                // Other runs are left, so the ending is `Stuck`. But all first runs were played, and the campaign ends
                // because some of them failed.
                if played == runs && summary.ending == Some(CampaignEnding::Stuck) {
                    summary.ending = Some(CampaignEnding::Failures);
                }
                return Ok(summary);
            }
            done.iter_mut().zip(first).for_each(|(done, mut first)| done.append(&mut first));
        }
        expect_work(&session, &summary);
        session.perform(
            session.rest(done, suspected),
            RunConditions::default(),
            &mut summary,
            listener,
            &mut |_, _, _| (),
        )?;
        Ok(summary)
    }

    /// Adds the next iterations to a campaign that has ended. `runs` has their number for each test. Also returns the work that
    /// they have cost, again for each test.
    ///
    /// # Errors
    /// If the worker threads cannot be started.
    pub(crate) fn run_further_iterations(
        self,
        runs: &[u64],
        listener: &mut CampaignListener<'_>,
    ) -> io::Result<(CampaignResults, Vec<WorkUnits>)> {
        let (session, mut summary) = (self.session, self.progress.summary);
        assert!(summary.has_all() && session.campaign.slice.of() == 1, "each test has had the iterations from 1 on");
        let mut lists = Vec::new();
        for (test, runs) in summary.tests.iter_mut().zip(runs) {
            test.planned = Some(test.played + runs);
            lists.push(Box::new(test.played + 1..=test.played + runs) as PendingIterations);
        }
        listener(CampaignEvent::Planned(&summary));
        let mut spent: Vec<WorkUnits> = vec![0; runs.len()];
        let schedule = RunQueue::new(RunOrder::InTurn, lists.into_iter());
        session.perform(schedule, RunConditions::default(), &mut summary, listener, &mut |next, played, _| {
            if let FinishedAttempt::Finished { work, .. } = played {
                spent[next.list] = spent[next.list].saturating_add(work);
            }
        })?;
        Ok((summary, spent))
    }
}

/// Tells the builder how much work is left, unless the campaign can end at any run.
fn expect_work(session: &CampaignSession, summary: &CampaignResults) {
    let Some(builder) = &session.options.builder else { return };
    if session.campaign.is_search() || session.campaign.max_failures.is_some() {
        return;
    }
    let mut work = Vec::new();
    for (planned, sums) in session.campaign.tests.iter().zip(&summary.tests) {
        let left = sums.planned.unwrap_or_default().saturating_sub(sums.played);
        work.push((&*planned.test, left.saturating_mul(budget::usual_work(&planned.test))));
    }
    builder.expect(&work);
}
