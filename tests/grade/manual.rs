//! The guide for teachers shows what raftlab prints.

use crate::common::guide;
use crate::go_class::download;

#[test]
fn guide_for_teachers_can_be_followed() {
    let school = download();
    school.shell("tar -czf lab3a-handin.tar.gz -C jane src").says(0, &[]);
    let page = include_str!("../../docs/teachers/README.md");
    assert!(guide::follow(page, &school.bench.path(""), |line| school.shell(line)) >= 7);
}
