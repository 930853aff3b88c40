//! The options that `raftlab grep` shares with grep select the same lines.

use crate::common::{Bench, installed};

const TRACE: &str = "\
000.000001 LEAD S1.1 T1 leads
000.000002 LOG1 S10.1 T1 -> S1 AppendEntries#1
000.000003 LOG1 S10.1 T1 -> S11 AppendEntries#12
000.000004 TERM S2.1 T2 does not lead
000.000005 LEAD S1.1 T3 leads
";

#[test]
fn options_select_the_lines_of_gnu_grep() {
    if !installed("grep", "GNU grep") {
        return;
    }
    let bench = Bench::new();
    bench.shell("mkdir test").says(0, &[]);
    bench.write("test/run.log", TRACE);
    for options in [
        "-w S1",
        "-w -e '-> S1'",
        "-E -w 'lead|S11'",
        "-F -e '#12' -e S2.1",
        "-v -i -e LEADS -e term",
        "-m 2 S1",
        "-m 1 -A 2 S1",
        "-m 1 -v -B 1 leads",
        "-m 0 S1",
    ] {
        let expected = bench.shell(&format!("grep -H -n {options} test/run.log"));
        let own = bench.shell(&format!("$PROGRAM grep -n {options} test/run.log"));
        assert_eq!(own.text(), expected.text().replace(".log", ""), "{options}");
        assert_eq!(own.code, expected.code, "{options}");
    }
    bench.run(&["grep", "-e", "a", "-e", "b)(", "test"]).says(2, &["`b)(` is not a regular expression"]);
}
