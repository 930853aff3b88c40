//! raftlab's command line for a correct Raft in another style than the reference.

mod raft;

fn main() -> std::process::ExitCode {
    raftlab::cli::main("ticker", raft::make)
}
