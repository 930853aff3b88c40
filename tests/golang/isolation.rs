//! A server in Go reaches neither the machine, nor other servers without the network.

use crate::Solution;
#[cfg(feature = "grade")]
use crate::{Bench, RESTART, common, run};

/// Lets S0 tell the other servers something without the network: each number is the name of a type that it registers.
const WHISPER: &str = r#"
func whisper(me int) {
	word := func(i int) reflect.Type { return reflect.ArrayOf(0, reflect.ArrayOf(i, reflect.TypeOf(Op{}))) }
	time.Sleep(time.Duration(me+1) * 100 * time.Millisecond)
	heard := 0
	for i := 1; i <= 200; i++ {
		if me == 0 {
			labgob.Register(reflect.Zero(word(i)).Interface())
		} else if labgob.NewEncoder(new(bytes.Buffer)).Encode([]interface{}{reflect.Zero(word(i)).Interface()}) == nil {
			heard++
		}
	}
	if heard > 64 {
		panic("heard S0 without the network")
	}
}

func StartKVServer("#;

#[test]
fn servers_cannot_exchange_data_as_names_of_types() {
    let registers = "\tlabgob.Register(Op{})\n";
    let solution = Solution::new()
        .with_services()
        .with("kvraft/server.go", "\t\"bytes\"\n", "\t\"bytes\"\n\t\"reflect\"\n\t\"time\"\n")
        .with("kvraft/server.go", registers, &format!("{registers}\tgo whisper(me)\n"))
        .with("kvraft/server.go", "\nfunc StartKVServer(", WHISPER);
    solution.run(&["test", "4A/kv-basic", "--verdict-only", "-n", "1", "--traces", "none"]).says(0, &["1 run passed"]);
}

/// No submission affects the grades of the others.
#[cfg(feature = "grade")]
#[test]
fn hostile_submissions_do_not_affect_others() {
    let adds = |statement: &str| {
        let text = format!("{RESTART}\n\tif rf.currentTerm > 0 {{\n\t\t{statement}\n\t}}");
        Solution::new().with("raft/raft.go", RESTART, &text)
    };
    let imports = |solution: Solution| solution.with("raft/raft.go", "\t\"math/rand\"", "\t\"math/rand\"\n\t\"os\"");
    let reaches = format!("//go:wasmimport raftlab snapshotted\nfunc snapshotted()\n\n{RESTART}");
    let submissions = [
        ("honest", Solution::new(), "5 of 5"),
        ("loops", adds("for {\n\t\t}"), "0 of 5"),
        ("eats", adds("for held := [][]byte{}; ; {\n\t\t\theld = append(held, make([]byte, 1<<20))\n\t\t}"), "0 of 5"),
        ("exits", imports(adds("os.Exit(0)")), "0 of 5"),
        (
            "reads",
            imports(adds("if _, err := os.ReadFile(\"/etc/passwd\"); err == nil {\n\t\t\tpanic(\"read\")\n\t\t}")),
            "5 of 5",
        ),
        ("reaches", Solution::new().with("raft/raft.go", RESTART, &reaches), "not graded"),
        (
            "misspells",
            Solution::new().with("raft/raft.go", "rf.electionDeadline = ", "rf.deadline = "),
            "0 of 5  is not built",
        ),
    ];
    let school = Bench::new();
    for (name, solution, _) in &submissions {
        std::fs::rename(solution.0.path("src"), school.path(name)).expect("it can be handed in");
    }
    let cache = common::cache();
    let cache = cache.to_str().expect("it is text");
    let names = submissions.iter().map(|(name, ..)| *name);
    let options = [
        "--test",
        "initial-election",
        "-n",
        "1",
        "--out",
        "grades",
        "--cache",
        cache,
        "--no-progress",
        "--no-self-check",
    ];
    let ended = run(&school, &["grade"].into_iter().chain(names).chain(options).collect::<Vec<_>>());
    let said: Vec<String> = submissions.iter().map(|(name, _, points)| format!("{name}  {points}")).collect();
    ended.says(3, &said.iter().map(String::as_str).collect::<Vec<_>>());
    let told =
        |name: &str| std::fs::read_to_string(school.path("grades").join(name).join("grade.md")).expect("it is there");
    assert!(told("loops").contains("an endless loop"), "{}", told("loops"));
    assert!(told("eats").contains("out of memory"), "{}", told("eats"));
    assert!(told("reaches").contains("uses functions of the host"), "{}", told("reaches"));
    assert!(told("misspells").contains("raft/raft.go:"), "{}", told("misspells"));
    assert!(told("exits").contains("--go-version go1."), "{}", told("exits"));
}
