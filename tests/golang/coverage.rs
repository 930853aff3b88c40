//! `--coverage`, compared with `go test -coverprofile`.

use std::process::Command;

use super::{ONCE, Solution};

#[test]
fn profile_agrees_with_go_and_runs_stay_the_same() {
    let solution = Solution::new()
        .with("raft/raft.go", "\t\"6.5840/labrpc\"", "\t\"6.5840/branches\"\n\t\"6.5840/labrpc\"")
        .with("raft/raft.go", "// Kill tells", "var _ = branches.Run([]int{1, 2, 5})\n\n// Kill tells");
    std::fs::create_dir(solution.0.path("src/branches")).expect("there is none");
    solution.0.write("src/branches/branches.go", include_str!("branches.go"));
    let test = "package branches\nimport \"testing\"\nfunc TestRun(*testing.T) { Run([]int{1, 2, 5}) }\n";
    solution.0.write("src/branches/branches_test.go", test);

    let [plain, covered] = [&[][..], &["--coverage", "--verbose"]]
        .map(|more| solution.run_in("src", &[&["test", "3B"], &ONCE[..], more].concat()));
    let digest = plain.stderr.lines().find(|line| line.contains(", digest ")).expect("it has one");
    covered.says(0, &[digest, "not reached: InstallSnapshot, ", "not reached: unused, ", "not reached in Run: "]);
    covered.says(0, &["not reached: last, ", "not reached: reset, ", "not reached: 心跳, "]);

    assert!(solution.0.path("src/cover.out").is_symlink() || cfg!(windows), "the profile stays out of the submission");

    for arguments in [["test", "-coverprofile=go.out", "./branches"], ["tool", "cover", "-func=cover.out"]] {
        let output =
            Command::new("go").args(arguments).current_dir(solution.0.path("src")).output().expect("Go is installed");
        assert!(output.status.success(), "{output:?}");
    }
    let [own, of_go] = ["src/cover.out", "src/go.out"]
        .map(|file| std::fs::read_to_string(solution.0.path(file)).expect("it was written"));
    let blocks: Vec<&str> = own.lines().filter(|line| line.contains("/branches/")).collect();
    for block in &blocks {
        assert!(of_go.lines().any(|line| line == *block), "{block} is not in\n{of_go}");
    }
    assert!(2 * blocks.len() > of_go.lines().count(), "{blocks:#?}\n{of_go}");
}
