//! The work that a run in Go may still do after raftlab has noticed a storm of requests or a hang.
//!
//! Wasteful or slow code can pass its test, so the run goes on at first. Work is counted in requests, so that neither the
//! machine nor a print moves the end of the run.

/// The work after which a run ends if its test has not advanced meanwhile, and after which it ends in any case.
const WITHOUT_PROGRESS: usize = 15_000;
const MOST: usize = 300_000;

/// A request counts once more for each so many bytes.
const BYTES: usize = 4_000;

#[derive(Clone, Copy, Default)]
pub(super) struct Overtime {
    work: usize,
    work_at_last_progress: usize,
}

impl Overtime {
    pub(super) fn add_request(&mut self, bytes: &[u8]) {
        self.work += 1 + bytes.len() / BYTES;
    }

    /// Progress in the last step of a run that is over comes too late.
    pub(super) fn note_progress(&mut self) {
        if !self.is_over() {
            self.work_at_last_progress = self.work;
        }
    }

    pub(super) fn is_over(self) -> bool {
        self.work - self.work_at_last_progress >= WITHOUT_PROGRESS || self.work >= MOST
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_extends_the_overtime_up_to_a_limit() {
        let requests = |bytes: &[u8], advances: bool| {
            let mut overtime = Overtime::default();
            (1..).find(|_| {
                overtime.add_request(bytes);
                if advances {
                    overtime.note_progress();
                }
                overtime.is_over()
            })
        };
        assert_eq!([requests(&[], false), requests(&[], true)], [Some(WITHOUT_PROGRESS), Some(MOST)]);
        assert_eq!(requests(&[0; BYTES], true), Some(MOST / 2));
    }
}
