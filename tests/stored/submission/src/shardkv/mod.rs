//! A complete sharded key/value service for lab 4B, with both challenge exercises.
//!
//! Each group of servers is a replicated state machine. It follows the configurations of the shard controller,
//! one by one and through its own log, so that all its servers change them at the same point.
//!
//! A shard moves in four steps:
//!
//! 1. The old group adopts the configuration. From then on, it does not serve the shard, and keeps its data.
//! 2. The new group adopts the configuration, and its leader fetches the data from any server of the old group.
//! 3. When the data are in the log of the new group, it serves the shard. Other shards are served all the time.
//! 4. The leader of the new group lets the old group discard the data.
//!
//! | What | Where |
//! |---|---|
//! | A clerk asks the group that is responsible for the key | `clerk` |
//! | The shards of a group, and what its log does with them | `state` |
//! | The values of one shard, and who has written them | `part` |
//! | The leader's tasks: new configurations, and shards that move | `server` |

mod clerk;
mod messages;
mod part;
mod server;
mod state;

pub(crate) use clerk::make_clerk;
pub(crate) use server::make_server;
