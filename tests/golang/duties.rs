//! The check of each part reaches all branches of its duties.

use std::collections::BTreeMap;

use super::Solution;

/// Adds up the occasions of each branch in the traces of a check.
fn occasions(solution: &Solution, part: &str) -> BTreeMap<String, u64> {
    let check = ["check", part, "-n", "2", "--rules", "wrong-step", "--traces", "all", "--out", part];
    solution.run(&check).says(0, &["No errors"]);
    let mut all = BTreeMap::new();
    let found = solution.run(&["grep", "occasions=", part]);
    for line in String::from_utf8_lossy(&found.stdout).lines() {
        let (_, counted) = line.split_once("occasions=").expect("each line has that");
        let (count, branch) = counted.split_once(' ').expect("the branch follows its count");
        *all.entry(branch.to_owned()).or_default() += count.parse::<u64>().expect("it is a number");
    }
    all
}

#[test]
fn check_of_a_part_gives_each_branch_an_occasion() {
    let solution = Solution::new();
    let mut branches = 0;
    for part in ["3A", "3B", "3C", "3D"] {
        let all = occasions(&solution, part);
        assert!(all.len() > branches, "each part brings new branches");
        branches = all.len();
        let missing: Vec<&String> = all.iter().filter(|(_, count)| **count == 0).map(|(branch, _)| branch).collect();
        assert!(missing.is_empty(), "{part}: {missing:#?}");
    }
}
