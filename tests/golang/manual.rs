//! The README and the guide for students show what raftlab prints.

use std::path::Path;

use crate::Solution;
use crate::common::{self, Bench, guide};

/// Follows a page in the folder `src` of a solution. Its commands must end with these exit codes.
pub(crate) fn follow(page: &str, solution: &Solution, codes: &[i32]) {
    if !common::has_pinned_go() {
        return;
    }
    let cache = common::go_cache();
    let shell = |line: &str| {
        let author = "GIT_AUTHOR_NAME=a GIT_COMMITTER_NAME=a EMAIL=a@localhost";
        solution.0.shell(&format!(
            "cd src; export {author} RAFTLAB_COMPILER=quick XDG_CACHE_HOME='{}'; {line}",
            cache.display()
        ))
    };
    assert_eq!(guide::follow(page, &solution.0.path("src"), shell), codes);
}

#[test]
fn readme_shows_the_last_screen() {
    follow(include_str!("../../README.md"), &copy_of_2026(), &[1]);
}

fn copy_of_2026() -> Solution {
    let solution = Solution(Bench::new());
    common::copy_all(&Path::new(env!("CARGO_MANIFEST_DIR")).join("labs/go2026/src"), &solution.0.path("src"));
    solution
}

#[test]
fn guide_to_many_runs_can_be_followed() {
    follow(include_str!("../../docs/students/many-runs.md"), &copy_of_2026(), &[0, 1, 1]);
}

#[test]
fn guide_to_searches_can_be_followed() {
    follow(include_str!("../../docs/students/traces.md"), &copy_of_2026(), &[1, 0, 1, 0, 0, 0]);
}

#[test]
fn guide_to_the_gate_can_be_followed() {
    follow(include_str!("../../docs/students/gate.md"), &copy_of_2026(), &[0, 1]);
}

#[test]
fn guide_for_students_can_be_followed() {
    let solution = copy_of_2026();
    let codes_by_section: [&[i32]; 9] = [&[0], &[1], &[0], &[1, 1], &[0], &[1], &[1, 1, 1, 1], &[1], &[0]];
    follow(include_str!("../../docs/students/README.md"), &solution, &codes_by_section.concat());
}
