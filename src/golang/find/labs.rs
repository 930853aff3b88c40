//! Where the labs that only exist in Go are, and whether the student has started them.

use std::path::Path;

use super::edition::Edition;
use super::source::{is_test, pattern, sources};
use crate::cluster::GoLab;

/// Returns the folders of a lab's packages without Raft, its own first.
pub(super) const fn folders(lab: GoLab) -> &'static [&'static str] {
    match lab {
        GoLab::Single2024 => &["kvsrv"],
        GoLab::Single => &["kvsrv1"],
        GoLab::Lock => &["kvsrv1/lock", "kvsrv1"],
        GoLab::Machine => &["kvraft1/rsm"],
        GoLab::Replicated => &["kvraft1"],
        GoLab::Sharded => &["shardkv1", "shardkv1/shardctrler", "shardkv1/shardgrp", "shardkv1/shardcfg", "kvsrv1"],
    }
}

/// Returns the package with which students begin a lab, and code without spaces that only its skeleton has.
const fn skeleton(lab: GoLab) -> (&'static str, &'static str) {
    const GET: &str = ")Get(args*rpc.GetArgs,reply*rpc.GetReply){}";
    match lab {
        GoLab::Single2024 => ("kvsrv", ")Get(args*GetArgs,reply*GetReply){}"),
        GoLab::Single => ("kvsrv1", GET),
        GoLab::Lock => ("kvsrv1/lock", ")Acquire(){}"),
        GoLab::Machine => ("kvraft1/rsm", "(rpc.Err,any){returnrpc.ErrWrongLeader,nil}"),
        GoLab::Replicated => ("kvraft1", GET),
        GoLab::Sharded => ("shardkv1/shardctrler", ")InitConfig(cfg*shardcfg.ShardConfig){}"),
    }
}

/// Returns the labs in the folder `root`, each with whether the student has started it.
pub(super) fn labs_in(root: &Path, edition: Edition) -> Vec<(GoLab, bool)> {
    let is_of_edition = |lab: &GoLab| match lab {
        GoLab::Single2024 => edition == Edition::Spring2024,
        _ => edition.has_tester_package(),
    };
    let found = GoLab::ALL.iter().copied().filter(is_of_edition).filter_map(|lab| {
        let (folder, sign) = skeleton(lab);
        let files = sources(&root.join(folder));
        let code: String =
            files.iter().filter(|(file, _)| !is_test(file)).map(|(_, source)| source.code.as_str()).collect();
        (!code.is_empty()).then(|| (lab, !pattern!(r"\s+").replace_all(&code, "").contains(sign)))
    });
    found.collect()
}

/// Without the course's files, the Rafts of 2025 and 2026 look alike. Their servers do not.
pub(super) fn revised(of_raft: Edition, root: &Path) -> Edition {
    let is_later = || sources(&root.join("kvsrv1")).iter().any(|(_, source)| source.code.contains(".TesterClnt"));
    if of_raft == Edition::Spring2025 && is_later() { Edition::Spring2026 } else { of_raft }
}
