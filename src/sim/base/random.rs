//! A portable random stream.
//!
//! A seed must always give the same run. But libraries can change how they draw a number from a range. So the
//! generator is fixed (xoshiro256++), and this module computes the draws itself. Tests pin the first draws.

use std::ops::RangeInclusive;
use std::time::Duration;

#[cfg(not(target_family = "wasm"))]
use rand_xoshiro::Xoshiro256PlusPlus;
#[cfg(not(target_family = "wasm"))]
use rand_xoshiro::rand_core::{Rng, SeedableRng};

#[cfg(not(target_family = "wasm"))]
use super::Seed;

/// A stream of random numbers. `Streams` creates those of a run.
#[cfg(not(target_family = "wasm"))]
#[derive(Clone, Debug)]
pub struct Random {
    generator: Xoshiro256PlusPlus,
}

/// The stream of a server that runs in WebAssembly. raftlab draws the numbers outside of the instance.
#[cfg(target_family = "wasm")]
#[derive(Clone, Debug)]
pub struct Random(pub(crate) fn() -> u64);

#[cfg(not(target_family = "wasm"))]
impl Random {
    /// Creates a stream that starts at `seed`.
    pub fn new(seed: u64) -> Random {
        Random { generator: Xoshiro256PlusPlus::seed_from_u64(seed) }
    }

    /// Returns the next 64 random bits.
    pub fn bits(&mut self) -> u64 {
        self.generator.next_u64()
    }
}

#[cfg(not(target_family = "wasm"))]
impl Seed {
    /// Returns the random stream called `name` of the run with this seed. Every kind of random decision has its own
    /// stream, so an additional draw in one stream does not change the others.
    pub(crate) fn stream(self, name: &str) -> Random {
        self.numbered_stream(name, 0)
    }

    /// Like [`Seed::stream`], but with one stream for each of several similar things, such as servers.
    pub(crate) fn numbered_stream(self, name: &str, number: u64) -> Random {
        Random::new(self.of_stream(name, number))
    }
}

#[cfg(target_family = "wasm")]
impl Random {
    /// Returns the next 64 random bits.
    pub fn bits(&mut self) -> u64 {
        (self.0)()
    }
}

impl Random {
    /// Returns an integer in `0..bound`. It multiplies instead of rejecting, which causes a bias below `bound`/2⁶⁴.
    /// That is too small to show in any number of runs.
    ///
    /// # Panics
    /// If `bound` is 0.
    pub fn below(&mut self, bound: u64) -> u64 {
        assert!(bound > 0, "there is no number below 0");
        ((u128::from(self.bits()) * u128::from(bound)) >> 64) as u64
    }

    /// Shuffles items. All orders are equally likely.
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for place in (1..items.len()).rev() {
            items.swap(place, self.below(place as u64 + 1) as usize);
        }
    }

    /// Returns an integer in `range`, including both ends.
    ///
    /// # Panics
    /// If the range is empty.
    pub fn between(&mut self, range: RangeInclusive<u64>) -> u64 {
        let (low, high) = range.into_inner();
        assert!(low <= high, "the range {low}..={high} is empty");
        match (high - low).checked_add(1) {
            Some(width) => low + self.below(width),
            None => self.bits(),
        }
    }

    /// Returns true with probability `numerator`/`denominator`.
    pub fn chance(&mut self, numerator: u64, denominator: u64) -> bool {
        self.below(denominator) < numerator
    }

    /// Returns a duration in `range`, including both ends, in whole microseconds.
    pub fn duration(&mut self, range: RangeInclusive<Duration>) -> Duration {
        let (low, high) = range.into_inner();
        Duration::from_micros(self.between(low.as_micros() as u64..=high.as_micros() as u64))
    }

    /// Returns a whole number of milliseconds in `range`, including both ends. The lab's network draws its delays in
    /// this way.
    pub fn millis(&mut self, range: RangeInclusive<u64>) -> Duration {
        Duration::from_millis(self.between(range))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_draws_are_pinned() {
        let mut random = Random::new(0x5eed);
        let bits: Vec<u64> = (0..3).map(|_| random.bits()).collect();
        let small: Vec<u64> = (0..8).map(|_| random.between(0..=26)).collect();
        assert_eq!(bits, [10_282_429_449_889_516_544, 18_289_893_575_130_937_175, 1_677_040_964_159_157_043]);
        assert_eq!(small, [11, 11, 10, 7, 19, 2, 21, 26]);
    }

    #[test]
    fn ranges_include_both_ends() {
        let mut random = Random::new(1);
        let draws: Vec<u64> = (0..10_000).map(|_| random.between(3..=7)).collect();
        assert_eq!(draws.iter().min(), Some(&3));
        assert_eq!(draws.iter().max(), Some(&7));
        assert_eq!(random.between(9..=9), 9);
        random.between(0..=u64::MAX);
    }

    #[test]
    fn shuffle_produces_every_order_equally_often() {
        let mut random = Random::new(3);
        let mut seen = std::collections::BTreeMap::new();
        for _ in 0..6_000 {
            let mut items = [1, 2, 3];
            random.shuffle(&mut items);
            *seen.entry(items).or_insert(0) += 1;
        }
        assert_eq!(seen.len(), 6, "{seen:?}");
        assert!(seen.values().all(|count| (850..=1_150).contains(count)), "{seen:?}");
        assert!(seen.keys().all(|items| items.iter().sum::<i32>() == 6), "{seen:?}");
    }

    #[test]
    fn a_shuffle_is_pinned() {
        let mut items = [0, 1, 2, 3, 4];
        Random::new(0x5eed).shuffle(&mut items);
        assert_eq!(items, [1, 4, 0, 3, 2]);
        let mut nothing: [u8; 0] = [];
        Random::new(1).shuffle(&mut nothing);
    }

    #[test]
    fn chance_has_the_given_probability() {
        let mut random = Random::new(2);
        let hits = (0..100_000).filter(|_| random.chance(100, 1000)).count();
        assert!((9_500..=10_500).contains(&hits), "{hits} of 100000 at 10 %");
    }

    #[test]
    fn streams_are_pinned() {
        assert_eq!(Seed(1).stream("latency").bits(), 6_193_463_631_197_134_025);
        assert_eq!(Seed(1).numbered_stream("server", 2).bits(), 12934934908662282072);
    }

    #[test]
    fn streams_differ_by_name_number_and_seed() {
        let first = |mut random: Random| random.bits();
        let draws = [
            first(Seed(1).stream("loss")),
            first(Seed(1).stream("latency")),
            first(Seed(2).stream("loss")),
            first(Seed(1).numbered_stream("server", 0)),
            first(Seed(1).numbered_stream("server", 1)),
        ];
        let distinct: std::collections::BTreeSet<u64> = draws.into_iter().collect();
        assert_eq!(distinct.len(), draws.len());
    }
}
