//! A server sees its solution's folder, and the program around it, as under `go test`.

use crate::Solution;

const PROBE: &str = r#"package raft

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func probe() string {
	_, file, _, _ := runtime.Caller(0)
	beside, _ := os.ReadFile(filepath.Join(filepath.Dir(file), "data/times.json"))
	_, module := os.Stat("../go.mod")
	_, withSlash := os.Stat("raft.go/")
	folder, _ := os.Getwd()
	return fmt.Sprint("probe: ", string(beside), module, withSlash != nil, filepath.Base(folder), strings.Contains(file, "/src/"),
		runtime.GOMAXPROCS(0) > 0, testing.Testing(), testing.Verbose(), flag.Lookup("test.v") != nil, filepath.Base(os.Args[0]))
}

// The size of the cluster selects a file that the server needs.
func need(servers int) {
	if name := map[int]string{5: "missing.json", 7: "large.json"}[servers]; name != "" {
		if _, err := os.ReadFile(name); err != nil {
			panic(err)
		}
	}
}
"#;

#[test]
fn server_has_the_files_and_flags_of_go_test() {
    let solution = Solution::new().with(
        "raft/raft.go",
        "\trf.restore()",
        "\tprintln(probe())\n\tneed(len(peers))\n\trf.restore()",
    );
    solution.0.shell("mkdir -p src/raft/data native/src/raft && cp src/go.mod native/src").says(0, &[]);
    solution.0.write("src/raft/probe.go", PROBE);
    solution.0.write("src/raft/data/times.json", "[100]");
    solution.0.write("src/raft/large.json", &" ".repeat(200_000));
    solution.0.write("native/src/raft/raft.go", PROBE);
    let test = "package raft\nimport \"testing\"\nfunc TestProbe(*testing.T) { println(probe()) }\n";
    solution.0.write("native/src/raft/raft_test.go", test);
    let native = solution.0.shell(
        "cp -r src/raft/data native/src/raft && cd native/src/raft && go test -vet=off && rm -r ../../../native",
    );
    let expected = native.text().lines().find(|line| line.starts_with("probe: [100]")).expect("Go runs the test");
    let replay = solution.run(&["replay", "3A/initial-election", "--seed", "1"]);
    assert!(replay.text().contains(expected), "{expected}\n{}{}", replay.text(), replay.stderr);

    let run = |test: &str| solution.run(&["test", test, "-n", "1", "--traces", "none", "--verdict-only"]);
    run("3B/fail-no-agree").says(1, &["missing.json: No such file"]);
    run("3A/many-elections").says(3, &["raftlab does not provide", "the file \"large.json\""]);

    let campaign = ["test", "3A/initial-election", "-n", "1", "--out", "src/results"];
    let resume = || solution.run(&[&campaign[..], &["--resume"]].concat());
    solution.run(&campaign).says(0, &[]);
    let slice = |part: &str, out: &str| {
        solution
            .run(&["test", "3A/initial-election", "-n", "3", "--partition", &format!("slice:{part}"), "--out", out])
            .says(0, &[]);
    };
    slice("1/3", "first");

    solution.0.write("src/raft/out.txt", "no server looks at this file");
    resume().says(0, &[]);
    slice("2/3", "second");

    solution.0.write("src/raft/data/times.json", "[150]");
    resume().says(2, &["the file \"raft/data/times.json\", which is not the same"]);
    slice("3/3", "third");
    solution.run(&["merge", "first", "second", "third", "--out", "all"]).says(2, &["third", "raft/data/times.json"]);

    // The merged campaign knows the files, too.
    solution.run(&["merge", "first", "second", "--out", "both"]).says(3, &["no directory contains"]);
    solution.run(&["merge", "both", "third", "--out", "all"]).says(2, &["raft/data/times.json"]);
}
