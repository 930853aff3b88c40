//! What happened in a run, as a stream of typed events.
//!
//! Higher layers emit [`TraceEvent`]s. The [`Trace`] adds the virtual time, updates the run's [`Digest`], and passes the
//! event to every [`Sink`]. This module depends neither on the sources of events nor on the sinks. Events are only
//! formatted if a sink needs text.
//!
//! | File | Contents |
//! |---|---|
//! | `event` | All events |
//! | `description` | What requests and replies reveal about Raft |
//! | `inspection` | What servers reveal about their internal state |
//! | `variables` | The variables of Figure 2, one by one |
//! | `statement` | What the lines of an implementation do |
//! | `stream` | The stream that passes events to sinks |
//! | `digest` | The hash of a run |
//! | `forward` | Several clusters in one trace |
//! | `text`, `topic` | The text form of a trace |
//! | `parse` | Reads the text form back, as typed records |
//! | `pairs` | The situations and disturbances of targeted faults |
//! | `scene` | The state of all servers at one instant |
//! | `folded` | Omits the retries of calls that hang |
//! | `states` | Lines about the internal state of servers |
//! | `actor` | Whom an event is about |

mod actor;
mod description;
mod digest;
mod event;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod fault_targets;
#[cfg(not(target_family = "wasm"))]
mod folded;
mod forward;
mod inspection;
mod interface_event;
mod invocation;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod pairs;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod parse;
mod scene;
mod statement;
mod states;
#[cfg(not(target_family = "wasm"))]
mod step_path;
mod stream;
mod text;
mod topic;
mod variables;

pub(crate) use actor::EventActor;
pub(crate) use description::RpcKind;
pub use description::{Description, ReplyDescription};
pub(crate) use digest::Digest;
#[cfg(not(target_family = "wasm"))]
pub(crate) use event::EntryOrigin;
pub(crate) use event::{ClientCall, ClientMessage, ComputeTime, KvOp, LossReason, RpcCall, TraceEvent};
#[cfg(not(target_family = "wasm"))]
pub(crate) use event::{DeployedServers, ServerFault, SlowPart};
#[cfg(not(target_family = "wasm"))]
pub(crate) use folded::IdleFoldingSink;
pub(crate) use forward::{ForwardingSink, RunDisturbances, server_in_run};
pub(crate) use inspection::LogChange;
pub use inspection::{Inspection, Progress, Role, SavedState};
pub(crate) use interface_event::InterfaceEvent;
#[cfg(not(target_family = "wasm"))]
pub(crate) use interface_event::{ArgumentValues, FieldValue, InterfaceEventKind, InterfaceFunction};
pub(crate) use invocation::{
    CounterRequest, Invocation, InvocationResult, ShardAssignment, ShardTransfer, TransferStage,
};
pub(crate) use scene::{ClusterState, ServerCondition, ServerView, ShownState};
#[cfg(not(target_family = "wasm"))]
pub(crate) use statement::{AccessKind, BlockedGoroutine, GoroutineWork, WaitKind};
pub(crate) use statement::{
    CallStack, FieldChange, GoroutineHistory, MemoryAccess, MessageArgument, ReceivedMessage, StatementEffect,
    VisibleEffect, WriterKind,
};
#[cfg(not(target_family = "wasm"))]
pub(crate) use states::WithStates;
#[cfg(not(target_family = "wasm"))]
pub(crate) use step_path::StepPath;
#[cfg(not(target_family = "wasm"))]
pub(crate) use stream::ListenerGuard;
pub(crate) use stream::{Sink, Trace, WantedEvents};
pub(crate) use text::{FINDING, LineFormatter, TextDestination, TextSink};
pub(crate) use topic::TraceTopic;
pub(crate) use variables::{ServerVariable, Variables};
