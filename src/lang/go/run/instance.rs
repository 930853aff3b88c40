//! One instance of a program in virtual time: a server, or all clerks.
//!
//! An instance works in steps. A step begins when the instance gets a frame or one of its timers ends. It lasts until
//! all goroutines wait again, and takes as much virtual time as `clock` says. All of its actions take effect
//! at the end of the step, as with a server in Rust.

use std::cell::{Cell, RefCell};
use std::pin::Pin;
use std::rc::Rc;
use std::sync::{Arc, PoisonError};
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use wasmtime::{FrameInfo, Trap, WasmBacktrace};

use super::clock::PROCESSORS;
use super::death::{died, endless, missing_hook, stuck};
use super::engine::GoProgram;
use super::frame::{FrameKind, GuestAction, InputFrame};
use super::guest::{Guest, IdleState, Mailbox};
use super::output::topic;
use super::remote::PendingTesterCalls;
use super::reporter::GuestEventReporter;
use super::shared::SharedStateHandle;
use crate::api::{Environment, GoPanicPayload, OutOfMemory};
use crate::lang::go::inspect::ServerRoot;
use crate::sim::base::Instant;
use crate::sim::executor::{CallSite, Notify};
use crate::sim::trace::{ComputeTime, InterfaceEvent, StatementEffect};
use crate::tester::cluster::Concurrency;

/// The program, which runs until all goroutines wait.
type Fiber = Pin<Box<dyn Future<Output = wasmtime::Result<()>>>>;

/// Virtual time that one slice takes on one processor.
const SLICE_TIME: Duration = Duration::from_millis(10);

/// Virtual time after which a computing server counts as paused. In the meantime, it may miss a heartbeat. On a real
/// machine, other threads would send it.
const BUSY: Duration = Duration::from_millis(50);

/// Number of slices that an instance gets to process a frame at once. After that, raftlab stops waiting for it, unless it
/// is a server that starts.
const PATIENCE: usize = 100;

/// How long a killed server goes on running, in virtual time and in steps.
const AFTER_KILL: (Duration, usize) = (Duration::from_secs(2), 300);

/// The same, if the tester waits for calls of `Submit`. The course allows them this long.
const WITH_CALLS: (Duration, usize) = (Duration::from_secs(11), 5_000);

/// The same, while `Kill` has not returned. This is longer than any call or timeout for which it can wait.
const FOR_KILL: (Duration, usize) = (Duration::from_secs(12), 50_000);

/// An instance of a program.
pub(super) struct GoInstance {
    pub(super) program: Arc<GoProgram>,
    environment: Environment,
    pub(super) guest: Guest,
    fiber: RefCell<Fiber>,
    /// When the last step began.
    began: Cell<Instant>,
    /// Whether that was so long ago that the instance counts as paused.
    is_busy: Cell<bool>,
    bell: Notify,
    reporter: Rc<GuestEventReporter>,
    instructions: Cell<u64>,
}

impl Drop for GoInstance {
    fn drop(&mut self) {
        self.program.native.count(self.instructions.get());
        // After a panic, the mailbox can still be open.
        if !std::thread::panicking() {
            self.program.polls.lock().unwrap_or_else(PoisonError::into_inner).add(&self.guest.open().monitor);
        }
    }
}

/// A server or a clerk, whose steps have effects.
pub(super) trait GuestProcess: 'static {
    fn instance(&self) -> &GoInstance;

    /// Called at the end of a step, before virtual time passes.
    fn look(&self) {}

    /// Lets all actions of the last step take effect.
    fn perform(self: &Rc<Self>);
}

/// Starts the task that runs an instance's steps, one after the other.
pub(super) fn live(it: &Rc<impl GuestProcess>) {
    let living = it.clone();
    it.instance().spawn(async move {
        let instance = living.instance();
        loop {
            instance.wait().await;
            instance.begin();
            while !instance.work() {
                instance.compute_until(instance.environment.now() + instance.slice_time()).await;
            }
            living.look();
            let ends = instance.guest.open().ends();
            instance.compute_until(ends).await;
            if instance.is_busy.take() {
                instance.environment.set_busy(false);
            }
            living.perform();
            instance.reporter.report();
        }
    });
}

/// Delivers a frame at once, even if the instance is in the middle of a step, and lets the instance process it.
pub(super) fn ask(it: &Rc<impl GuestProcess>, frame: InputFrame) {
    let instance = it.instance();
    // Earlier actions only take effect here if the last step has ended. Within a step, the state does not match
    // them yet.
    if instance.guest.open().wait.is_some() {
        it.perform();
    }
    instance.guest.open().frames.push_front(frame);
    instance.begin();
    (1..).any(|slice| instance.work() || slice >= PATIENCE && !instance.guest.open().hurries);
    it.look();
    it.perform();
    instance.reporter.report();
    // It may wait for something else now.
    instance.bell.notify();
}

impl GoInstance {
    /// Creates an instance of `program`. `whereabouts` tells which server this is, if it is one.
    pub(super) fn new(program: Arc<GoProgram>, environment: Environment, whereabouts: ServerRoot) -> GoInstance {
        let shared = (*environment.shared::<SharedStateHandle>()).clone();
        let date = shared.date(environment.random_bits());
        let seeds = [environment.random_bits(), environment.random_bits()];
        let guest = Guest::new(Mailbox::new(shared, seeds, date, program.glass.clone(), whereabouts));
        let mut machine = program.machine(guest.clone(), environment.shared::<crate::sim::base::RunSeed>().0.get());
        let fiber = async move { machine.run().await };
        GoInstance {
            reporter: GuestEventReporter::attach(guest.clone(), environment.clone(), &program),
            program,
            fiber: RefCell::new(Box::pin(fiber)),
            guest,
            began: Cell::new(environment.now()),
            is_busy: Cell::new(false),
            bell: Notify::new(),
            instructions: Cell::new(0),
            environment,
        }
    }

    /// Starts a task that belongs to the server or clerk.
    pub(super) fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.environment.spawn(CallSite::caller(), task);
    }

    /// Reports which statement has had an effect.
    pub(super) fn executed(&self, act: &StatementEffect) {
        self.reporter.executed(act);
    }

    pub(super) fn report_doubts(&self) {
        let doubts = std::mem::take(&mut self.guest.open().doubts);
        doubts.into_iter().for_each(|doubt| self.reporter.doubts(doubt));
    }

    pub(super) fn crossed(&self, crossing: &InterfaceEvent) {
        self.reporter.crossed(crossing);
    }

    /// Returns how long the instance has computed or stalled up to now, and how far its clock is ahead.
    pub(super) fn computed(&self) -> ComputeTime {
        let (now, ends) = (self.environment.now(), self.guest.open().ends());
        let stalled = self.guest.open().monitor.stalls.since.unwrap_or(now);
        ComputeTime { before: now - self.began.get().min(stalled), after: ends.max(now) - now }
    }

    /// Returns the virtual time that one slice takes.
    fn slice_time(&self) -> Duration {
        let is_parallel = self.is_busy.get() || self.guest.open().clock.is_parallel;
        if is_parallel { SLICE_TIME / PROCESSORS } else { SLICE_TIME }
    }

    /// Lets virtual time pass while the instance computes. Reports if that takes long.
    async fn compute_until(&self, instant: Instant) {
        let noticed = self.began.get() + BUSY;
        if noticed < instant && !self.is_busy.get() {
            self.environment.sleep_until(noticed).await;
            self.is_busy.set(true);
            self.environment.set_busy(true);
        }
        self.environment.sleep_until(instant).await;
    }

    /// Lets a killed server run for a while. Nothing reaches it, so it needs none of the run's time. The tester's `calls` can
    /// still return, and `hear` gets the actions of each step with their instant.
    pub(super) fn run_out(&self, calls: &PendingTesterCalls, hear: impl Fn(&[GuestAction], Instant)) {
        let mut now = self.environment.now();
        let (time, steps) = if calls.are_open() { WITH_CALLS } else { AFTER_KILL };
        let end = now + time;
        for _ in 0..steps {
            let mut mailbox = self.guest.open();
            std::mem::take(&mut mailbox.frames).iter().for_each(|frame| calls.withdraw(frame));
            hear(&std::mem::take(&mut mailbox.deeds), now);
            let Some(IdleState { until, .. }) = mailbox.wait else { break };
            now = until.unwrap_or(end).clamp(now, end);
            if now == end {
                break;
            }
            mailbox.begin(now);
            drop(mailbox);
            self.work();
        }
        self.guest.open().monitor.find_survivors(now);
        self.reporter.report();
        self.await_kill(now);
        if self.environment.shared::<Concurrency>().crash_ends_calls.get() {
            calls.end_all();
        }
    }

    /// Lets a server run `Kill`, and nothing after it. Only a panic or a `Kill` that never returns has an effect.
    pub(super) fn kill_after_test(&self) {
        let mut mailbox = self.guest.open();
        mailbox.monitor.kill(self.environment.now());
        mailbox.frames.push_front(InputFrame::new(FrameKind::Kill));
        drop(mailbox);
        self.begin();
        self.work();
        self.await_kill(self.environment.now());
    }

    /// Lets a killed server, whose own clock shows `now`, run until `Kill` has returned. Reports if it does not.
    fn await_kill(&self, mut now: Instant) {
        let (time, steps) = FOR_KILL;
        let end = self.environment.now() + time;
        for _ in 0..steps {
            let mut mailbox = self.guest.open();
            if !mailbox.monitor.is_in_kill() {
                return;
            }
            mailbox.deeds.clear();
            // Otherwise, it still computes, perhaps in an endless loop.
            if let Some(IdleState { until, .. }) = mailbox.wait {
                now = until.unwrap_or(end).clamp(now, end);
                if now == end {
                    return self.reporter.report_hung_kill(mailbox.monitor.hung_kill(now));
                }
                mailbox.begin(now);
            }
            drop(mailbox);
            self.work();
        }
    }

    /// Delivers a frame with the next step.
    pub(super) fn tell(&self, frame: InputFrame) {
        self.guest.open().frames.push_back(frame);
        self.bell.notify();
    }

    /// Waits until there is something to do.
    async fn wait(&self) {
        loop {
            let (wait, has_news) = {
                let mailbox = self.guest.open();
                (mailbox.wait, mailbox.has_news())
            };
            let now = self.environment.now();
            match wait {
                Some(IdleState { until: Some(until), .. }) if !has_news && until > now => {
                    self.environment.timeout(until - now, self.bell.notified()).await;
                }
                Some(IdleState { until: None, .. }) if !has_news => self.bell.notified().await,
                _ => return,
            }
        }
    }

    /// Begins a step, or continues one.
    pub(super) fn begin(&self) {
        let mut mailbox = self.guest.open();
        let is_new_step = mailbox.wait.is_some();
        mailbox.begin(self.environment.now());
        if is_new_step {
            self.began.set(self.environment.now());
            // The wait that has just ended keeps its speed. Otherwise, a ticker would seem late, and then catch up.
            let slowness = self.environment.slowness();
            mailbox.clock.set_slowness(slowness);
            mailbox.monitor.stalls.service_time = slowness.service;
        }
    }

    /// Runs the goroutines for at least one slice. Returns whether all of them wait now.
    pub(super) fn work(&self) -> bool {
        // Slices are counted from the previous interruption, so the first one may be shorter.
        self.go_on() || self.go_on()
    }

    fn go_on(&self) -> bool {
        loop {
            let polled = self.fiber.borrow_mut().as_mut().poll(&mut Context::from_waker(Waker::noop()));
            if let Poll::Ready(end) = polled {
                self.end(end);
            }
            // One step can fill the memory with goroutines, so the run cannot wait for its end.
            if self.reporter.report_storm() {
                std::panic::panic_any(OutOfMemory);
            }
            let mut mailbox = self.guest.open();
            if let Some(panic) = mailbox.wait.and_then(|_| mailbox.monitor.stuck_panic()) {
                drop(mailbox);
                self.report_last_deeds();
                std::panic::panic_any(stuck(panic, &self.program.listing));
            }
            let clock = &mut mailbox.clock;
            let instructions =
                std::mem::take(&mut clock.instructions) + std::mem::take(&mut clock.instructions_of_prints);
            self.environment.count_instructions(instructions);
            self.instructions.update(|sum| sum + instructions);
            // An interruption lets virtual time pass. That must not happen while the instance's clock is stopped.
            if mailbox.wait.is_some() || mailbox.clock.counts_instructions() {
                return mailbox.wait.is_some();
            }
        }
    }

    /// Reports what a step has done that will not end.
    fn report_last_deeds(&self) {
        self.reporter.report();
        let mut mailbox = self.guest.open();
        mailbox.pass_path();
        for deed in &mailbox.deeds {
            match deed {
                GuestAction::Printed(line) => log(line),
                GuestAction::Executed(act) => self.executed(act),
                GuestAction::Crossed(crossing) => self.crossed(crossing),
                _ => {}
            }
        }
    }

    /// Reports that the program has ended. A correct program never ends.
    fn end(&self, end: wasmtime::Result<()>) -> ! {
        self.report_last_deeds();
        let mailbox = self.guest.open();
        if mailbox.lacks_memory {
            drop(mailbox);
            std::panic::panic_any(OutOfMemory);
        }
        let crash = match end {
            Err(error) if error.downcast_ref() == Some(&Trap::OutOfFuel) => {
                self.environment.count_instructions(mailbox.clock.executed(0));
                let functions = error.downcast_ref::<WasmBacktrace>().map(WasmBacktrace::frames).unwrap_or_default();
                endless(functions.iter().filter_map(FrameInfo::func_name), &self.program.listing)
            }
            end => {
                let reason =
                    end.err().map_or_else(|| "main has returned".to_owned(), |error| error.root_cause().to_string());
                let last_words = self.program.code.with_own_paths(&mailbox.output.last_words());
                let crash = died(&last_words, mailbox.exit, &reason, &self.program.name, &self.program.listing);
                let refused = mailbox.refusals.behind(&crash.died.message, &mailbox.files.tree);
                GoPanicPayload { lacks: missing_hook(&crash.died).or(refused), ..crash }
            }
        };
        drop(mailbox);
        std::panic::panic_any(crash);
    }
}

/// Writes a line of the output to the trace.
pub(super) fn log(line: &str) {
    match topic(line) {
        (Some(topic), text) => log::info!(target: topic, "{text}"),
        (None, text) => log::info!("{text}"),
    }
}
