//! The order of all work in a check: its runs, their explanations, and its compilers.
//!
//! The student waits for the first three phases. The others only make the answer more certain.
//!
//! Compilers have no phase of their own. A lab is compiled when its first run is due. It is compiled to faster code when the
//! next run is due, once that pays: for a service, as soon as its short tests have passed, and otherwise after [`Phase::Fixes`].

/// One kind of work. A check does them in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Phase {
    /// Repeats the reported run of each open error, whatever the student has edited.
    ReportedRuns,
    /// Explains the most urgent failure. From here on, a run with a more urgent one is explained at once.
    FirstFailure,
    /// Plays the first run of each test on the normal machine: the course's verdict, and each kind of aimed fault.
    Verdict,
    /// Plays the runs that confirm fixes.
    Fixes,
    /// Repeats runs of the verdict on the slow machine. From here on, such a repeat follows its run at once.
    SlowMachine,
    /// Explains the other findings. From here on, each new one is explained at once.
    OtherFailures,
    MoreSeeds,
}

impl Phase {
    /// The only phase of a gate's search, which asks for all its runs, and is no check.
    pub(crate) const OF_GATE: Phase = Phase::ReportedRuns;

    pub(super) const ORDER: [Phase; 7] = [
        Phase::ReportedRuns,
        Phase::FirstFailure,
        Phase::Verdict,
        Phase::Fixes,
        Phase::SlowMachine,
        Phase::OtherFailures,
        Phase::MoreSeeds,
    ];
}
