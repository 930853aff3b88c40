//! The comparison of steps with their duties never warns of a correct implementation.

use crate::common::Bench;

/// Each of these runs once had a false warning.
#[test]
fn correct_variants_take_no_wrong_step() {
    let runs = [
        ("asks-again", "2X/aimed", "0x41859463287deb95"),
        ("check-quorum", "2X/pauses", "0x2f2ad8df8958acdc"),
        ("pieces", "2D/snapshot-install-crash", "0x6010c07c2ca205c5"),
        ("sends-first", "2X/aimed-snapshots", "0xe7e5744ca222a1fa"),
        ("sends-first", "2X/swarm-log", "0xc121d615462ea4d9"),
    ];
    for (variant, test, seed) in runs {
        Bench::variant(variant).run(&["replay", test, "--seed", seed, "--strict"]).says(0, &[]);
    }
}

#[test]
#[ignore = "slow"]
fn no_variant_takes_a_wrong_step() {
    for (variant, _) in crate::variant::VARIANTS {
        let tests = ["test", "swarm-3", "aimed-snapshots", "pauses", "crash-at-saves", "late-messages", "-n", "3"];
        let ended = Bench::variant(variant).run(&[&tests[..], &["--rules", "wrong-step", "--traces", "none"]].concat());
        ended.says(0, &["rules: no findings"]);
    }
}
