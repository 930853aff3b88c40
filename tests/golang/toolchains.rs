//! Versions of Go, and the surroundings of a build.

use std::ffi::OsStr;
use std::path::Path;

use super::{Ended, RESTART, Solution, common, process};

const SHORT: [&str; 6] = ["test", "initial-election", "-n", "1", "--traces", "none"];

/// Runs raftlab after a shell command that changes its surroundings.
fn after(solution: &Solution, command: &str) -> Ended {
    run_after(solution, command, &SHORT.join(" "))
}

fn run_after(solution: &Solution, command: &str, arguments: &str) -> Ended {
    let cache = common::go_cache();
    solution.0.shell(&format!(
        "export RAFTLAB_COMPILER=quick XDG_CACHE_HOME='{}'; {command} && \"$PROGRAM\" {arguments}",
        cache.display()
    ))
}

/// Returns a command that installs a `go` which reports this version and root folder.
fn fake_go(version: &str, root: &str) -> String {
    format!(
        "printf '#!/bin/sh\\necho {version}; echo %s; echo; echo off; echo %s\\n' \"{root}\" \"$PWD\" > go && chmod +x go && PATH=$PWD:$PATH"
    )
}

/// Each goroutine waits in another way that a real machine would interrupt.
const SPINS: &str = "
func (rf *Raft) spin() {
	var shared sync.RWMutex
	for _, lock := range []sync.Locker{&rf.mu, &shared, shared.RLocker()} {
		go func() {
			for range 1 << 40 {
				lock.Lock()
				lock.Unlock()
			}
		}()
	}
	for !rf.killed() {
	}
}

";

/// The size of the cluster selects a habit, so that all of them need one compilation.
const HABITS: &str = r#"
	switch len(peers) {
	case 1:
		println(environment.Report(), "preempted:", environment.IsPreempted())
	case 2:
		if _, err := os.ReadFile("/etc/settings.json"); err != nil {
			panic(err)
		}
	case 4:
		if _, _, err := os.Pipe(); err != nil {
			println(err.Error())
			os.Exit(1)
		}
	}
"#;

/// Adds [`HABITS`], and a test for each. Also returns what the first one reports on this machine.
fn with_habits(solution: Solution) -> (Solution, String) {
    solution.0.shell("mkdir empty src/environment src/native").says(0, &[]);
    solution.0.write("src/environment/environment.go", include_str!("environment.go"));
    solution.0.write(
        "src/native/main.go",
        "package main\nimport \"6.5840/environment\"\nfunc main() { print(environment.Report()) }\n",
    );
    for servers in [1, 2, 4] {
        let test = format!("[[test]]\nname = \"own\"\nservers = {servers}\nsteps = \"sleep 1 s\"\n");
        solution.0.write(&format!("{servers}.toml"), &test);
    }
    let native = solution.0.shell("go -C src build -o ../native ./native && cd empty && ../native </dev/null");
    native.says(0, &["ENOTEMPTY"]);
    let solution = solution
        .with("raft/raft.go", "\t\"math/rand\"", "\t\"math/rand\"\n\t\"os\"\n\t\"6.5840/environment\"")
        .with("raft/raft.go", "\trf.restore()", &format!("{HABITS}\trf.restore()"));
    (solution, native.stderr)
}

#[test]
fn busy_waiting_and_files_work() {
    let root = common::Bench::new().shell("go env GOROOT");
    check_busy_waiting_and_files(root.text().trim().as_ref());
}

#[test]
#[ignore = "sweep"]
fn sweep_other_versions_of_go() {
    let Some(roots) = std::env::var_os("TEST_GOROOTS") else {
        return common::skip("TEST_GOROOTS names no installations of Go");
    };
    check_busy_waiting_and_files(&roots);
}

fn check_busy_waiting_and_files(roots: &OsStr) {
    let solution = Solution::new().with_services().with("raft/raft.go", RESTART, &format!("{SPINS}{RESTART}"));
    let solution = solution.with(
        "raft/raft.go",
        "\tgo rf.apply()",
        "\tif len(peers) == 3 && me == 0 {\n\t\tgo rf.spin()\n\t}\n\tgo rf.apply()",
    );
    let (solution, native) = with_habits(solution);
    for root in std::env::split_paths(roots) {
        let version = std::fs::read_to_string(root.join("VERSION")).expect("it is an installation");
        let version = version.lines().next().expect("it has one");
        let run = |arguments: &[&str]| {
            let mut raftlab = process(&solution.0, arguments);
            raftlab.env("PATH", root.join("bin")).env_remove("GOROOT");
            common::run(raftlab)
        };
        run(&[&SHORT[..], &["figure8", "snapshot-init", "kv-snapshot-unreliable-recover"]].concat())
            .says(0, &["4 runs passed", version]);

        let replay = run(&["replay", "1.toml", "--seed", "1"]);
        replay.says(0, &[]);
        let trace = replay.text();
        for line in native.lines().chain(["no end of line", "end of a long log", "preempted: false"]) {
            assert!(trace.contains(&format!("{line}\n")), "{version} lacks `{line}`:\n{trace}");
        }
        assert!(!trace.contains("discarded"), "{trace}");
        run(&["test", "2.toml", "-n", "1"])
            .says(3, &["raftlab does not provide", "the file \"settings.json\"", "raft.go:"]);
        run(&["replay", "4.toml", "--seed", "1"]).says(3, &["raftlab does not provide", "a pipe"]);
    }
}

#[test]
fn problems_of_the_toolchain_are_not_the_students() {
    let solution = Solution::new();
    for (version, problem) in [
        ("go1.19.8", "is too old"),
        ("go2.0.0", "is unknown to this raftlab"),
        ("go1.99.0", "does not work: raftlab cannot patch its sources"),
    ] {
        let (note, error) =
            (format!("{version} {problem}. So raftlab selects go1."), format!("{version} does not switch to go1."));
        after(&solution, &fake_go(version, "$PWD")).says(3, &[&note, &error, "put it first in your PATH"]);
    }
    run_after(&solution, &fake_go("go1.99.0", "$PWD"), "doctor --go-version 1.99").says(
        3,
        &["go1.99.0 does not work", "is not what raftlab expects of go1.99.0", "Select one with `--go-version go1."],
    );
    let uncached = format!("{} && sed -i 's/; echo [^;]*$/; echo off/' go", fake_go("go1.99.0", "$(go env GOROOT)"));
    after(&solution, &uncached).says(3, &["go1.99.0 does not work: raftlab cannot build its race detector"]);
    let without_rules = "mkdir -p root/src/cmd/compile/internal && ln -s \"$(go env GOROOT)\"/src/cmd/compile/internal/[bi]* \
                         \"$(go env GOROOT)\"/src/cmd/compile/internal/ssagen root/src/cmd/compile/internal";
    after(&solution, &format!("{without_rules} && {}", fake_go("go1.27.99", "$PWD/root")))
        .says(3, &["lacks the rules that raftlab expects of go1.27.99"]);
    after(&solution, "touch file && export GOCACHE=$PWD/file/cache")
        .says(3, &["cannot write to Go's cache", "set GOCACHE"]);
    after(&solution, &fake_go("go1.22.0", "$PWD")).says(3, &["flag.go is not what raftlab expects of go1.22.0"]);
    after(&solution, "export GOCACHE=off").says(3, &["set GOCACHE to the absolute path"]);
    let solution = solution.with("raft/raft.go", "\t\"math/rand\"", "\t\"math/rand\"\n\t_ \"example.invalid/library\"");
    after(&solution, "export GOPROXY=off").says(3, &["its go.mod does not require that library", "raft/raft.go:"]);
    let solution = solution.with("go.mod", "go 1.22", "go 1.22\nrequire example.invalid/library v1.0.0");
    after(&solution, "export GOPROXY=off").says(3, &["cannot get the solution's libraries", "raft/raft.go:"]);
    let solution = Solution::new().with("go.mod", "go 1.22", "go 1.99");
    let solution = solution.with("raft/raft.go", "\nfunc Make(", "\nvar _ = builtinOfGo99\n\nfunc Make(");
    after(&solution, "export GOTOOLCHAIN=local").says(3, &["go.mod asks for Go 1.99"]);
}

#[test]
fn surroundings_do_not_change_a_run() {
    let solution = Solution::new();
    let digest = |command| {
        let ended = after(&solution, command);
        ended.says(0, &[]);
        ended.stderr.split("digest ").nth(1).expect("it has one")[..16].to_owned()
    };
    let plain = digest("true");
    for command in [
        "ln -s src link && cd link",
        "export GOMODCACHE=$(dirname \"$(go env GOROOT)\")",
        "ulimit -v 8000000",
        "export GOFLAGS=-race GO111MODULE=off",
        "export GOENV=$PWD/settings && printf 'GOOS=windows\\nGOEXPERIMENT=unknown\\nGOWASM=satconv\\n' > $GOENV",
        // The second command finds a damaged program in the cache.
        &format!(
            "export RAFTLAB_CACHE=$PWD/own && $PROGRAM {} 2>&- && truncate -s 99999 own/*/*.wasm",
            SHORT.join(" ")
        ),
        "printf 'go 1.22\\nuse ./src\\n' > go.work && touch src/raftlab",
    ] {
        assert_eq!(digest(command), plain, "{command}");
    }
}

#[test]
fn compiler_reads_a_response_file() {
    let solution = Solution::new();
    after(&solution, "printf 'echo\\nexpanded\\n' > arguments").says(0, &[]);
    let compiler = "$(ls -t \"$(go env GOCACHE)/raftlab/$(go env GOVERSION)\"-*/compile | head -1)";
    let command = format!("export XDG_CACHE_HOME='{}'; \"{compiler}\" @arguments", common::go_cache().display());
    assert_eq!(solution.0.shell(&command).text(), "expanded\n");
}

/// Returns a command that installs a Go which has this version, unless `GOTOOLCHAIN` selects a release. With the variable
/// `OFFLINE`, it cannot get that release.
fn newer_go(solution: &Solution, version: &str) -> String {
    let choice = format!(
        "case $GOTOOLCHAIN in go1*) [ -z \"$OFFLINE\" ] || exit 1; version=$GOTOOLCHAIN && unset GOROOT ;; *) version={version} ;; esac"
    );
    solution.0.write(
        "go",
        &format!("#!/bin/sh\n{choice}\nGOTOOLCHAIN=local \"$REAL\" \"$@\" | sed \"1s/^go1.*/$version/\"\n"),
    );
    "export REAL=$(command -v go) && chmod +x go && PATH=$PWD:$PATH".to_owned()
}

#[track_caller]
fn assert_no_check(ended: &Ended) {
    assert!(!ended.stderr.contains("checking"), "{}", ended.stderr);
}

#[test]
fn newer_go_is_checked_once() {
    let solution = Solution::new().with("raft/raft.go", RESTART, &format!("func show(rf Raft) {{}}\n\n{RESTART}"));
    let online = newer_go(&solution, "go1.99rc1");
    let preferred = after(&solution, &online);
    preferred.says(0, &["raftlab does not know go1.99rc1 yet, so it tries go1.", "1 run passed"]);
    assert!(!preferred.stderr.contains("go1.99rc1)"), "{}", preferred.stderr);
    assert_no_check(&preferred);

    let install = format!("{online} && export OFFLINE=1");
    let folders = "\"$(go env GOCACHE)\"/raftlab/go1.99rc1-*";
    // `doctor` also starts the tool behind `go vet`, which needs other input in new versions.
    let doctor = run_after(&solution, &format!("rm -f {folders}/*-by-* && {install}"), "doctor");
    doctor.says(0, &["checking go1.99rc1", "is newer than this raftlab"]);
    assert!(doctor.text().contains("show passes lock by value"), "{}", doctor.text());
    let again = after(&solution, &install);
    again.says(0, &["is newer than this raftlab", "go1.99rc1)", "1 run passed"]);
    assert_no_check(&again);
    if cfg!(feature = "grade") {
        let without_rust = format!("{install} && ln -s \"$(command -v sed)\" . && PATH=$PWD");
        run_after(&solution, &without_rust, "grade --prepare --no-self-check --cache own")
            .says(0, &["go1.99rc1 is newer than this raftlab"]);
    }

    let name = concat!("-by-", env!("CARGO_PKG_VERSION"));
    let reject =
        format!("for at in {folders}; do rm -f \"$at\"/checked{name}; printf slow >\"$at\"/rejected{name}; done");
    let replaced = after(&solution, &format!("{reject} && {install}"));
    let note = "go1.99rc1 does not work: slow. So raftlab selects go1.";
    replaced.says(3, &[note, "`--go-version go1.99rc1` tries it again", "Go cannot switch to"]);
    assert_no_check(&replaced);
}

#[test]
fn newer_go_fails_the_check_if_it_hides_races_or_maps() {
    let solution = Solution::new();
    // The compiler of the real version serves, because another root folder would need a minute to build its own.
    after(&solution, "mkdir -p other/bin && ln -s \"$(go env GOROOT)\"/[Vglps]* other").says(0, &[]);
    let copy = "(cd \"$(go env GOCACHE)/raftlab\" && rm -rf go1.98rc1-* && real=$(go env GOVERSION) && \
                for at in \"$real\"-*; do cp -R \"$at\" \"go1.98rc1${at#\"$real\"}\"; done)";
    let other =
        format!("{} && export OFFLINE=1 GOROOT=$PWD/other SED=$(command -v sed)", newer_go(&solution, "go1.98rc1"));
    let named = "doctor --go-version go1.98rc1";
    run_after(&solution, &format!("{copy} && {other}"), named).says(
        3,
        &["go1.98rc1 does not work: raftlab cannot run its own reference with it", "`go` is not in your PATH"],
    );
    let spoil = |code: &str| solution.0.write("other/bin/go", &format!("#!/bin/sh\n{code}\nexec \"$REAL\" \"$@\"\n"));

    spoil(r#"for word; do shift; case $word in -gcflags=6.5840/*) ;; *) set -- "$@" "$word" ;; esac; done"#);
    let note = "go1.98rc1 does not work: raftlab misses a planted data race with it. So raftlab selects go1.";
    after(&solution, &format!("chmod +x other/bin/go && {other}")).says(3, &["checking go1.98rc1", note]);
    let again = after(&solution, &other);
    again.says(3, &[note]);
    assert_no_check(&again);

    // The overlay's files are beside the copy of `go.mod`.
    let edit = r#""$SED" -i 's/form, slots := "g"/form, slots := "b"/' "${3%/*}"/*.go"#;
    spoil(&format!(r#"[ "$1 $2" != "build -modfile" ] || {edit}"#));
    run_after(&solution, &other, named).says(3, &["checking go1.98rc1", "raftlab cannot read the state"]);
}

/// Like logrus before 1.9.4, both packages have a file for each system that they know. The first line of a stack is all that
/// go-deadlock reads.
#[test]
fn packages_without_files_for_wasi_are_built() {
    let solution = Solution::new()
        .with(
            "go.mod",
            "go 1.22",
            "go 1.22\nrequire example.invalid/library v1.0.0\nreplace example.invalid/library => ../library",
        )
        .with(
            "raft/raft.go",
            "\t\"math/rand\"",
            "\t\"math/rand\"\n\t_ \"example.invalid/library\"\n\t_ \"6.5840/console\"",
        );
    solution
        .0
        .shell("mkdir library src/console && echo 'module example.invalid/library' > library/go.mod")
        .says(0, &[]);
    let check = "func init() { b := make([]byte, 64); if string(b[:runtime.Stack(b, false)][:10]) != \"goroutine \" { panic(1) } }";
    for (file, text) in [
        ("library/a.go", &*format!("package library\nimport \"runtime\"\nvar _ = isTerminal\n{check}\n")),
        ("library/terminal_linux.go", "package library\nconst isTerminal = true\n"),
        ("library/terminal_js.go", "// +build js\n\npackage library\nconst isTerminal = false\n"),
        ("src/console/a.go", "package console\nvar _ = isDevice\n"),
        ("src/console/device.go", "//go:build unix\n\npackage console\nconst isDevice = false\n"),
    ] {
        solution.0.write(file, text);
    }
    after(&solution, "export GOPROXY=off").says(
        0,
        &["have no code for WASI", "JavaScript: example.invalid/library", "Linux: 6.5840/console", "1 run passed"],
    );
}

/// Go would add a `require` line for this library.
#[test]
fn read_only_folder_with_a_library_stays_as_it_is() {
    let solution = Solution::new()
        .with("go.mod", "go 1.22", "go 1.22\nreplace example.invalid/library => ../library")
        .with("raft/raft.go", "\t\"math/rand\"", "\t\"math/rand\"\n\t_ \"example.invalid/library\"");
    let library = "mkdir library && echo 'module example.invalid/library' > library/go.mod && echo 'package library' > library/a.go";
    solution.0.shell(&format!("{library} && chmod -R a-w .")).says(0, &[]);
    let files = || solution.0.shell("find . -printf '%p %T@ %s\\n' | sort").stdout;
    let before = files();
    after(&solution, "export GOPROXY=off").says(0, &[]);
    assert_eq!(files(), before);
    solution.0.shell("chmod -R u+w .").says(0, &[]);

    // A workspace selects another copy. An error in it shows that without another program.
    solution.0.write("go.work", "go 1.22\nuse ./src\nuse ./edited\n");
    let edit = "cp -r library edited && echo 'var _ = inEditedCopy' >> edited/a.go";
    after(&solution, &format!("{edit} && export GOPROXY=off")).says(2, &["undefined: inEditedCopy"]);
}

#[test]
fn a_lost_module_gets_the_current_language() {
    let solution = Solution::new();
    after(&solution, "rm src/go.mod").says(0, &["there is no go.mod, so raftlab assumes `go 1.2"]);
}

#[test]
fn a_replay_selects_its_version() {
    let solution = Solution::new();
    solution.0.write("mine.toml", "[[test]]\nname = \"own\"\nservers = 3\nsteps = \"start 1 on S0 at index 1\"\n");
    solution.run(&["test", "mine.toml", "-n", "1", "--out", "out"]).says(1, &["replay --go-version go1."]);
    assert!(solution.0.shell("cat out/campaign.json").text().contains("--go-version"));
    let replay = |command: &str, version: &str| {
        let command = format!("export GOPROXY=off GOTOOLCHAIN=local GO111MODULE=off && {command}");
        run_after(&solution, &command, &format!("replay mine.toml --seed 1 --go-version {version}"))
    };
    replay("true", "go1.22.99").says(
        3,
        &["Go cannot switch to go1.22.99", "toolchain not available", "Install go1.22.99 from", "To go on with go1."],
    );
    replay("true", "newest").says(2, &["--go-version newest: expected a version of Go, such as go1."]);
    replay("true", "1.21.13").says(3, &["go1.21.13 is too old"]);
    // The real Go starts this program, whose root folder is empty.
    replay(&format!("{} && mv go go1.22.99", fake_go("go1.22.99", "$PWD")), "1.22.99")
        .says(3, &["selecting go1.22.99 through GOTOOLCHAIN", "is not what raftlab expects of go1.22.99"]);
}

/// This includes the comparison with `encoding/gob`.
#[test]
fn tests_of_the_guest_module_pass() {
    let mut go = std::process::Command::new("go");
    go.args(["test", "./labgob", "./raftlab/gob", "./rewriter"]).envs([
        ("GOFLAGS", ""),
        ("GOWORK", "off"),
        ("CGO_ENABLED", "0"),
    ]);
    go.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("src/lang/go/guest"));
    let ended = common::run(go);
    assert_eq!(ended.code, Some(0), "{}{}", ended.text(), ended.stderr);
}
