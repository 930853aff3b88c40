//! Libraries behind their adapters, and TinyKV. The libraries are Debian's packages, which `ci/checks/tools.sh` installs.

use std::path::Path;

use crate::common::{self, Bench};
use crate::{ONCE, Solution};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn debian(library: &str) -> Option<Solution> {
    if !["go.etcd.io", "github.com/hashicorp/raft"]
        .iter()
        .all(|path| Path::new("/usr/share/gocode/src").join(path).exists())
    {
        common::skip("Debian's packages of etcd and HashiCorp's Raft are not installed");
        return None;
    }
    let bench = Bench::new();
    let mut script = std::process::Command::new(root().join("ci/checks/debian-adapter.sh"));
    script.arg(library).arg(bench.path("src"));
    common::run(script).says(0, &[]);
    Some(Solution(bench))
}

fn tinykv() -> Solution {
    let bench = Bench::new();
    common::copy_all(&root().join("tests/golang/tinykv"), &bench.path("src"));
    Solution(bench)
}

fn once(solution: &Solution, arguments: &str) -> common::Ended {
    solution.run(&[&["test"], &ONCE[..], &arguments.split(' ').collect::<Vec<_>>()].concat())
}

#[test]
fn etcd_passes_and_mistakes_of_its_adapter_do_not() {
    let Some(etcd) = debian("etcd") else { return };
    let tests =
        "3B/count 3C/persist1 3X/swarm-3 3X/figure8-steps L/swarm-1 L/transfers L/new-leader-reads L/missed-changes";
    let ended = once(&etcd, &format!("{tests} --strict --verdict-only"));
    ended.says(0, &["8 runs passed", "7 rules could not check", "1000 ms counts as 250 ms"]);
    ended.says(0, &["with the library go.etcd.io from ./_debian/go.etcd.io"]);
    assert!(!ended.stderr.contains("course tests"), "{}", ended.stderr);

    let checked = etcd.line("check 3B/count -n 1 --verdict-only");
    checked.says(0, &["checks that do not apply to this implementation: `RPC count` in 3B/count"]);

    // With its default settings, it does not answer messages of old terms.
    let defaults = "options = { pre_vote = false, check_quorum = false }";
    etcd.0.write("own.toml", &format!("[[test]]\nname = 'own'\nscenario = 'deposed-one-way'\nservers = 5\n{defaults}"));
    once(&etcd, "own.toml").says(0, &["1 run passed"]);
    // Versions before 3.7 have this bug.
    once(&etcd, "L/deposed-reads --verdict-only").says(1, &["a read missed a command", "this run has the options"]);

    let etcd = etcd.with("adapter.go", "n.env.Store.Sync()", "defer n.env.Store.Sync()");
    once(&etcd, "3A/initial-election")
        .says(1, &["state that is not saved", "--> src/go.etcd.io/", "changed from 0 to 1"]);
    let etcd = etcd.with("adapter.go", "n.raw.Tick()", "go n.raw.Tick()");
    once(&etcd, "3A/initial-election --rules data-race").says(1, &["data race", "--> src/go.etcd.io/"]);
    let etcd = etcd.with_settings("[library]\nown = [\"go.etcd.io/rafd\"]");
    once(&etcd, "3A").says(2, &["raftlab.toml", "\"go.etcd.io/rafd\", which the adapter does not import"]);
}

#[test]
fn hashicorp_passes_without_late_messages_and_stalls_in_its_own_code() {
    let Some(hashicorp) = debian("hashicorp") else { return };
    let tests = "3A/re-election 3B/basic-agree 3C/persist1 3D/snapshot-init";
    once(&hashicorp, &format!("{tests} --rules=-data-race --verbose"))
        .says(0, &["4 runs passed", "matchIndex: match truth"]);
    let steps = "one\nstall all for 5 ms\nlet next = leader + 1\ntransfer leadership to next\nsleep 1 s\nstart 7 on next at index 2";
    hashicorp.0.write("own.toml", &format!("[[test]]\nname = \"transfer\"\nservers = 3\nsteps = '''\n{steps}'''"));
    let ended = hashicorp.run(&["replay", "own.toml", "--seed", "1", "--rules=-data-race"]);
    ended.says(0, &[]);
    assert!(ended.text().contains("stalls at github.com/hashicorp/raft/"), "{}", ended.text());
}

#[test]
fn adapter_in_the_manual_passes() {
    let Some(etcd) = debian("etcd") else { return };
    let manual = std::fs::read_to_string(root().join("docs/libraries/README.md")).expect("it is text");
    let code = manual.split("```go\n").nth(1).and_then(|rest| rest.split("```").next()).expect("it has Go");
    let settings = std::fs::read_to_string(etcd.0.path("src/raftlab.toml")).expect("it is text");
    let path = settings.split('"').nth(1).expect("it names the library");
    for file in ["async", "storage", "version"] {
        let _ = std::fs::remove_file(etcd.0.path(format!("src/{file}.go")));
    }
    etcd.0.write("src/adapter.go", &code.replace("go.etcd.io/raft/v3", path));
    once(&etcd, "3B/rejoin 3C/persist2 3D/snapshot-init 3X/crash-at-saves --strict").says(0, &["4 runs passed"]);
    for command in ["check", "test"] {
        etcd.line(&format!("{command} 3D/snapshot-init -n 1"))
            .says(0, &["not exercised: no server has taken a snapshot"]);
    }
    crate::manual::follow(&manual, &etcd, &[0; 4]);
}

#[test]
fn adapter_reaches_fields_in_maps_and_its_own_sockets() {
    let bench = Bench::new();
    bench.run(&["new", "--adapter", "src"]).says(0, &[]);
    let probe = r#"type peer struct{ match uint64 }
        server := &struct{ peers map[uint64]*peer }{map[uint64]*peer{1: {5}, 2: {7}}}
        listener, _ := net.Listen("tcp", "127.0.0.1:7000")
        go func() { in, _ := listener.Accept(); in.Write([]byte("hello")); in.Close() }()
        out, _ := net.Dial("tcp", "127.0.0.1:7000")
        text, _ := io.ReadAll(out)
        panic(fmt.Sprint(string(text), " ", *library.Field[uint64](server, "peers", "2", "match")))"#;
    let adapter = Solution(bench)
        .with("adapter.go", r#"import "raftlab/library""#, r#"import ("fmt"; "io"; "net"; "raftlab/library")"#)
        .with("adapter.go", "n.restore()", probe);
    once(&adapter, "3A/initial-election --verdict-only").says(1, &["hello 7"]);
}

#[test]
fn adapter_and_its_library_share_the_registered_types_of_gob() {
    let bench = Bench::new();
    bench.run(&["new", "--adapter", "src"]).says(0, &[]);
    let library = r#"package wire
        import ("encoding/gob"; "io")
        type Join struct{ ID int }
        func init() { gob.Register(Join{}) }
        func Encode(value any) error { return gob.NewEncoder(io.Discard).Encode(&value) }"#;
    std::fs::create_dir(bench.path("src/wire")).expect("it can be made");
    bench.write("src/wire/wire.go", library);
    let probe = r#"type Leave struct{ ID int }
        gob.Register(Leave{})
        var join any = wire.Join{ID: 1}
        panic(fmt.Sprint("errors: ", gob.NewEncoder(io.Discard).Encode(&join), wire.Encode(Leave{2})))"#;
    let imports = r#"import ("adapter/wire"; "encoding/gob"; "fmt"; "io"; "raftlab/library")"#;
    let adapter = Solution(bench).with("adapter.go", r#"import "raftlab/library""#, imports).with(
        "adapter.go",
        "n.restore()",
        probe,
    );
    once(&adapter, "3A/initial-election --verdict-only").says(1, &["errors: <nil> <nil>"]);
}

#[test]
fn tinykv_runs_without_an_adapter() {
    once(&tinykv(), "3A/re-election 3B/rejoin 3C/persist1 --strict").says(0, &["(TinyKV", "3 runs passed"]);
    let wrong = tinykv().with("raft/raft.go", "&Progress{Next:", "&Progress{Match: r.RaftLog.last().Index, Next:");
    once(&wrong, "3B/rejoin").says(1, &["a matchIndex beyond", "&Progress{Match: r.RaftLog"]);
    let wrong = tinykv().with("raft/rawnode.go", "Term: saved.Term, Vote: saved.Vote, ", "");
    // Like a solution of project 2A, this one also reads its members only from `Config.peers`.
    let wrong = wrong.with("raft/rawnode.go", "members.Nodes", "members.Nodes[:0]");
    once(&wrong, "3C/persist1 --verbose").says(1, &["term monotonicity"]);
    let empty =
        tinykv().with("raft/rawnode.go", "(*RawNode, error) {", "(*RawNode, error) { return nil, nil }\nfunc f() {");
    once(&empty, "3A").says(2, &["Raft is not started: `NewRawNode`"]);
}

#[test]
fn new_adapter_says_what_to_write_and_checks_its_settings() {
    let empty = Solution(Bench::new());
    empty.run(&["new", "--adapter", "src"]).says(0, &["an empty Go adapter"]);
    once(&empty, "3A").says(1, &["not written yet: create your server", "--> src/adapter.go:"]);
    let listed = empty.run(&["list"]).text().to_owned();
    assert!(listed.contains("3X/swarm-3") && !listed.contains("4A"), "{listed}");
    once(&empty, "4A").says(2, &["a library only runs the tests of Raft"]);
    once(&empty, "L/changes").says(2, &["not applicable without the feature `changes`: L/changes"]);
    let empty = empty.with_settings("[library.choices]\nsize = []");
    once(&empty, "3A").says(2, &["list at least one value for \"size\""]);
    once(&empty.with_settings("[library]\nelection_timeout_ms = 0"), "3A").says(2, &["must be from 10 to 60000"]);
    let inside = Solution(Bench::new());
    inside.run(&["new", "--adapter", "src/adapter"]).says(0, &[]);
    std::fs::rename(inside.0.path("src/adapter/go.mod"), inside.0.path("src/go.mod")).expect("it has a go.mod");
    inside.0.write("src/adapter/raftlab.toml", "[library]\nelection_timeout_ms = 0");
    once(&inside, "3A").says(2, &["adapter/raftlab.toml", "must be from 10"]);
    once(&Solution::new().with_settings("[library]"), "3A").says(2, &["`[library]` needs an `adapter.go`"]);
}
