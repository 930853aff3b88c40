//! openraft's runtime on raftlab's tasks, clock and random numbers. Tokio only provides the channels.

use std::cell::RefCell;
use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::pin::pin;
use std::time::Duration;

use futures_util::future::{Either, FutureExt, Map, Select, select};
use openraft::AsyncRuntime;
use openraft::impls::TokioRuntime as Tokio;
use raftlab::api::{self, Ctx, JoinHandle, Rng, Sleep};

thread_local! {
    /// The server whose task is being polled.
    static CURRENT: RefCell<Option<Ctx>> = const { RefCell::new(None) };
}

fn ctx() -> Ctx {
    CURRENT.with_borrow(Clone::clone).expect("all of openraft runs in tasks")
}

pub fn spawn<T: 'static>(ctx: Ctx, task: impl Future<Output = T> + 'static) -> JoinHandle<T> {
    ctx.clone().spawn(async move {
        let mut task = pin!(task);
        let polling = std::future::poll_fn(|context| {
            CURRENT.set(Some(ctx.clone()));
            let poll = task.as_mut().poll(context);
            CURRENT.take();
            poll
        });
        polling.await
    })
}

/// The time since a day before the run, because openraft subtracts from it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Instant(Duration);

impl openraft::Instant for Instant {
    fn now() -> Instant {
        Instant(Duration::from_hours(24) + (ctx().now() - api::Instant::START))
    }
}

macro_rules! operator {
    ($name:ident $method:ident, $assigning:ident $assign:ident) => {
        impl $name<Duration> for Instant {
            type Output = Instant;
            fn $method(self, time: Duration) -> Instant {
                Instant(self.0.$method(time))
            }
        }
        impl $assigning<Duration> for Instant {
            fn $assign(&mut self, time: Duration) {
                self.0.$assign(time);
            }
        }
    };
}
operator!(Add add, AddAssign add_assign);
operator!(Sub sub, SubAssign sub_assign);

impl Sub for Instant {
    type Output = Duration;
    fn sub(self, earlier: Instant) -> Duration {
        self.0.saturating_sub(earlier.0)
    }
}

#[derive(Debug)]
pub struct Runtime;

type Race<F> = Select<std::pin::Pin<Box<F>>, Sleep>;

impl AsyncRuntime for Runtime {
    type JoinError = std::convert::Infallible;
    type JoinHandle<T: 'static> = JoinHandle<Result<T, Self::JoinError>>;
    type Sleep = Sleep;
    type Instant = Instant;
    type TimeoutError = &'static str;
    type Timeout<R, F: Future<Output = R>> = Map<Race<F>, fn(<Race<F> as Future>::Output) -> Result<R, &'static str>>;
    type ThreadLocalRng = Rng;
    type Mpsc = <Tokio as AsyncRuntime>::Mpsc;
    type Watch = <Tokio as AsyncRuntime>::Watch;
    type Oneshot = <Tokio as AsyncRuntime>::Oneshot;
    type Mutex<T: 'static> = <Tokio as AsyncRuntime>::Mutex<T>;

    fn spawn<T: Future + 'static>(task: T) -> Self::JoinHandle<T::Output> {
        spawn(ctx(), task.map(Ok))
    }
    fn sleep(time: Duration) -> Sleep {
        // raftlab counts microseconds, and a sleep must not end early.
        ctx().sleep(time + Duration::from_nanos(999))
    }
    fn sleep_until(deadline: Instant) -> Sleep {
        Self::sleep(deadline - <Instant as openraft::Instant>::now())
    }
    fn timeout<R, F: Future<Output = R>>(time: Duration, future: F) -> Self::Timeout<R, F> {
        select(Box::pin(future), Self::sleep(time))
            .map(|first| if let Either::Left((result, _)) = first { Ok(result) } else { Err("timed out") })
    }
    fn timeout_at<R, F: Future<Output = R>>(deadline: Instant, future: F) -> Self::Timeout<R, F> {
        Self::timeout(deadline - <Instant as openraft::Instant>::now(), future)
    }
    fn is_panic(_: &Self::JoinError) -> bool {
        false
    }
    fn thread_rng() -> Rng {
        ctx().rng()
    }
    fn new(_: usize) -> Runtime {
        Runtime
    }
    fn block_on<F: Future<Output = T>, T>(&mut self, _: F) -> T {
        unreachable!("only openraft's own tests block")
    }
}
