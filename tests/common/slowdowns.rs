//! Measures the effect of slowdowns on a reference, in virtual time.

use super::{Bench, Ended};

pub(crate) fn take_their_time(bench: &Bench, run: impl Fn(&[&str]) -> Ended) {
    // Returns the seconds of the trace's lines that contain all these texts.
    let instants = |steps: &str, texts: &[&str]| -> Vec<f64> {
        let steps = format!("stalls none\nelect S0\n{steps}\nsleep 3 s");
        bench.write("mine.toml", &format!("[[test]]\nname = 'own'\nservers = 3\nsteps = '''\n{steps}\n'''\n"));
        let ended = run(&["replay", "mine.toml", "--seed", "1", "--strict"]);
        ended.says(0, &[]);
        let lines = ended.text().lines().filter(|line| texts.iter().all(|text| line.contains(text)));
        lines.map(|line| line[..10].parse().expect("a line begins with its time")).collect()
    };
    let last_gap_ms = |times: Vec<f64>| (times[times.len() - 1] - times[times.len() - 2]) * 1e3;
    let puts = "put \"k\" \"a\"\nput \"k\" \"b\"\nput \"k\" \"c\"";
    for (steps, texts, expected) in [
        ("slow clock on S0 by 100 ms".to_owned(), ["S0.1", "-> S1 AppendEntries"], 111.1),
        ("slow service on S1 to 200 ms\nstart 5 commands on S0".to_owned(), ["S1.1", "applied index"], 200.0),
        (format!("slow service on S1 to 200 ms\n{puts}"), ["S1.1", "applied index"], 200.0),
        (format!("slow saves on S0 to 30 ms\n{puts}"), ["S0.1", "applied index"], 31.0),
        ("keep submitting every 40 ms for 1 s".to_owned(), ["S0.1", "accepted index"], 40.0),
        ("stall S1 for 2 s".to_owned(), ["TEST fault on S1", "long stall"], 2_000.0),
    ] {
        let gap = last_gap_ms(instants(&steps, &texts));
        assert!((gap - expected).abs() < 2.0, "{steps}: {gap} ms");
    }
}
