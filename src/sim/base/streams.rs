//! The random streams of a run.

use super::{Random, Seed};

/// Creates the random streams of one run.
#[derive(Clone, Debug)]
pub(crate) struct Streams {
    seed: Seed,
}

impl Streams {
    /// Returns the streams for one of several similar parts of the run.
    pub(crate) fn of_part(&self, name: &str, number: u64) -> Streams {
        Streams { seed: Seed(self.seed.numbered_stream(name, number).bits()) }
    }

    /// Returns the stream called `name`. See [`Seed::stream`].
    pub(crate) fn stream(&self, name: &str) -> Random {
        self.numbered_stream(name, 0)
    }

    /// Returns one of several similar streams. See [`Seed::numbered_stream`].
    pub(crate) fn numbered_stream(&self, name: &str, number: u64) -> Random {
        self.seed.numbered_stream(name, number)
    }
}

impl From<Seed> for Streams {
    fn from(seed: Seed) -> Streams {
        Streams { seed }
    }
}
