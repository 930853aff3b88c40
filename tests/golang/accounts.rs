//! Compares each number in the account of a standstill with a count from the text of the run's trace.

use std::collections::{BTreeMap, BTreeSet};

use regex::Regex;
use serde_json::{Value, json};

use super::Solution;

/// A line of a trace. Times are in microseconds.
struct Line {
    at: u64,
    server: String,
    term: u64,
    text: String,
}

/// A leader's request that a follower has answered.
struct Answered {
    at: u64,
    leader: String,
    follower: String,
    term: u64,
    previous: u64,
    last: u64,
    commit: u64,
    is_ok: bool,
}

struct Trace {
    lines: Vec<Line>,
    since: u64,
    until: u64,
}

/// Returns the number that follows a word, such as `term=`.
fn number(text: &str, word: &str) -> u64 {
    let rest = text.split_once(word).unwrap_or_else(|| panic!("no {word} in {text}")).1;
    rest.split(|sign: char| !sign.is_ascii_digit()).next().unwrap().parse().unwrap()
}

fn peer(line: &Line) -> String {
    line.text.split(' ').nth(1).unwrap().to_owned()
}

impl Trace {
    /// All servers of these tests are connected while the tester waits, and the run ends with that wait.
    fn new(text: &str, waited_ms: u64) -> Trace {
        let form = Regex::new(r"^(\d+)\.(\d{6}) \w+ (?:(S\d)\.\d+ T(\d+) )?(.*)$").unwrap();
        let lines = Vec::from_iter(text.lines().filter_map(|line| form.captures(line)).map(|parts| Line {
            at: format!("{}{}", &parts[1], &parts[2]).parse().unwrap(),
            server: parts.get(3).map_or("", |server| server.as_str()).to_owned(),
            term: parts.get(4).map_or(0, |term| term.as_str().parse().unwrap()),
            text: parts[5].to_owned(),
        }));
        let until = lines.last().unwrap().at;
        Trace { lines, since: until - 1000 * waited_ms, until }
    }

    fn sent(&self, name: &str) -> impl Iterator<Item = &Line> {
        self.lines.iter().filter(move |line| {
            line.text.starts_with("-> ") && line.text.contains(name) && line.text.contains(" term=")
        })
    }

    fn request_of(&self, line: &Line) -> &Line {
        let call = format!("#{} term=", number(&line.text, "#"));
        let earlier = &self.lines[..self.lines.partition_point(|other| other.at <= line.at)];
        earlier.iter().rfind(|other| other.text.contains(&call)).unwrap()
    }

    /// Returns the first request of each candidate in each term.
    fn elections(&self) -> Vec<&Line> {
        let mut seen = BTreeSet::new();
        let asked = self.sent("RequestVote").filter(|line| line.at >= self.since);
        asked.filter(|line| seen.insert((&line.server, number(&line.text, "term=")))).collect()
    }

    fn election_terms(&self) -> usize {
        BTreeSet::from_iter(self.elections().iter().map(|line| number(&line.text, "term="))).len()
    }

    /// Returns the line with which each leader began, and the instant at which it ended.
    fn reigns(&self) -> Vec<(&Line, u64)> {
        let ends = |first: &Line| {
            let mut later = self.lines.iter().filter(|line| line.at > first.at && line.server == first.server);
            later.find(|line| line.text == "does not lead" || line.text == "leads").map_or(self.until, |line| line.at)
        };
        let all = self.lines.iter().filter(|line| line.text == "leads").map(|line| (line, ends(line)));
        let all = Vec::from_iter(all.filter(|(_, end)| *end > self.since));
        let is_outdated =
            |own: &Line| all.iter().any(|(other, _)| other.term > own.term && other.at <= own.at.max(self.since));
        all.iter().copied().filter(|(own, _)| !is_outdated(own)).collect()
    }

    fn longest_reign(&self) -> (&Line, u64) {
        let lengths = self.reigns().into_iter().map(|(first, end)| (first, end - first.at.max(self.since)));
        lengths.max_by_key(|(_, length)| *length).unwrap()
    }

    /// Returns for each deposed leader how long the candidate had not heard from it, and whether it had refused then.
    fn depositions(&self) -> Vec<Option<(u64, bool)>> {
        let (elections, mut all) = (self.elections(), Vec::new());
        for (leader, end) in self.reigns().into_iter().filter(|(_, end)| *end < self.until) {
            let first = elections.iter().find(|line| number(&line.text, "term=") > leader.term && line.at <= end);
            let Some(election) = first.filter(|election| election.server != leader.server) else { continue };
            let is_request = |line: &&Line| {
                line.at <= election.at && line.server == election.server && line.text.contains("AppendEntries")
            };
            let is_current = |line: &&Line| number(&self.request_of(line).text, "term=") >= line.term;
            let arrivals = self
                .lines
                .iter()
                .filter(is_request)
                .filter(|line| line.text.starts_with("<- ") && line.text.ends_with(" delivered"));
            let heard = arrivals.rev().filter(|line| !line.text.contains("reply")).find(is_current);
            let heard = heard.filter(|line| number(&self.request_of(line).text, "term=") == leader.term);
            all.push(heard.map(|line| {
                let refusal = format!("#{} answered term={} refused", number(&line.text, "#"), leader.term);
                ((election.at - line.at) / 1000, self.lines.iter().any(|other| other.text.contains(&refusal)))
            }));
        }
        all
    }

    fn heartbeat_ms(&self) -> u64 {
        let (mut last, mut gaps) = (BTreeMap::new(), Vec::new());
        for line in self.sent("AppendEntries").filter(|line| line.at >= self.since) {
            gaps.extend(
                last.insert((&line.server, peer(line), number(&line.text, "term=")), line.at)
                    .map(|before| line.at - before),
            );
        }
        gaps.sort_unstable();
        let half = gaps.iter().sum::<u64>() / 2;
        gaps[(0..gaps.len()).find(|end| gaps[..=*end].iter().sum::<u64>() >= half).unwrap()] / 1000
    }

    /// Returns the votes of each candidate that did not lead.
    fn votes_of_losers(&self) -> Vec<usize> {
        let term_of = |election: &Line| number(&election.text, "term=");
        let has_won = |election: &Line| {
            self.reigns().iter().any(|(first, _)| (&first.server, first.term) == (&election.server, term_of(election)))
        };
        let votes = |election: &Line| {
            let own = self.lines.iter().filter(|line| line.server == election.server && line.term == term_of(election));
            let replies =
                own.filter(|line| line.text.contains("RequestVote") && line.text.ends_with("reply delivered"));
            let is_granted = |line: &&Line| {
                let granted = format!("#{} answered term={} granted", number(&line.text, "#"), term_of(election));
                self.lines.iter().any(|other| other.text.ends_with(&granted))
            };
            1 + replies.filter(is_granted).count()
        };
        self.elections().into_iter().filter(|election| !has_won(election)).map(votes).collect()
    }

    fn answers_of(&self, follower: &Value) -> Vec<Answered> {
        let own = self.lines.iter().filter(|line| line.at >= self.since && *follower == line.server);
        let answers = own.filter(|line| line.text.contains("AppendEntries") && line.text.contains(" answered "));
        let answered = |line: &Line| {
            let request = &self.request_of(line).text;
            let [term, previous, entries, commit] =
                ["term=", "prev=", "entries=", "commit="].map(|word| number(request, word));
            let (leader, follower, is_ok) = (peer(line), line.server.clone(), line.text.ends_with(" ok"));
            let answer =
                Answered { at: line.at, leader, follower, term, previous, last: previous + entries, commit, is_ok };
            (term == number(&line.text, "term=")).then_some(answer)
        };
        answers.filter_map(answered).collect()
    }

    fn applied_by(&self, server: &Value) -> u64 {
        let last = self.lines.iter().rfind(|line| *server == line.server && line.text.starts_with("applied index="));
        last.map_or(0, |line| number(&line.text, "index="))
    }

    fn last_command(&self) -> u64 {
        number(&self.lines.iter().rfind(|line| line.text.starts_with("accepted index=")).unwrap().text, "index=")
    }

    /// Returns a fact as the trace has it. The `claimed` fact only says which server and which entry to look at.
    fn counted(&self, claimed: &Value) -> Value {
        let (kind, time_ms) = (claimed["kind"].as_str().unwrap(), (self.until - self.since) / 1000);
        let silences = |is_short: bool| {
            let all =
                Vec::from_iter(self.depositions().into_iter().flatten().filter(|(ms, _)| (*ms < 150) == is_short));
            let times = all.iter().map(|(ms, _)| *ms);
            (all.len(), times.clone().min(), times.max(), all.iter().filter(|(_, was_refused)| *was_refused).count())
        };
        let mut fact = match kind {
            "leaders-in-period" => json!({
                "time_ms": time_ms, "elections": self.election_terms(), "leaders": self.reigns().len(),
                "longest_ms": self.longest_reign().1 / 1000,
            }),
            "period-without-leader" if self.reigns().is_empty() => {
                json!({ "time_ms": time_ms, "elections": self.election_terms() })
            }
            "led-whole-period" => {
                let (first, length) = self.longest_reign();
                json!({ "leader": first.server, "term": first.term, "time_ms": length / 1000 })
            }
            "deposed-after-silence" => {
                let (leaders, shortest, longest, _) = silences(false);
                json!({ "leaders": leaders, "shortest_ms": shortest, "longest_ms": longest })
            }
            "deposed-after-request" => {
                let (leaders, shortest, longest, refused) = silences(true);
                json!({ "leaders": leaders, "refused": refused, "shortest_ms": shortest, "longest_ms": longest })
            }
            "deposed-unheard" => {
                json!({ "leaders": self.depositions().iter().filter(|heard| heard.is_none()).count() })
            }
            "heartbeats-apart" => json!({ "gap_ms": self.heartbeat_ms(), "timeout_ms": silences(false).1 }),
            "majority-without-leading" => {
                json!({ "elections": self.votes_of_losers().iter().filter(|votes| 2 * **votes > self.servers()).count() })
            }
            "most-votes" => json!({ "votes": self.votes_of_losers().iter().max(), "servers": self.servers() }),
            "waited-for-index" => {
                let leader = json!(self.longest_reign().0.server);
                json!({ "index": self.last_command(), "applied": self.applied_by(&leader), "leader": leader })
            }
            "applied-too-late" => {
                let [accepted, applied] =
                    ["accepted", "applied"].map(|verb| format!("{verb} index={} ", claimed["index"]));
                let submitted = self
                    .lines
                    .iter()
                    .find(|line| line.at + 1000 >= self.since && line.text.starts_with(&accepted))
                    .unwrap();
                let last = self.lines.iter().rfind(|line| line.text.starts_with(&applied)).unwrap();
                json!({ "server": last.server, "index": claimed["index"], "after_ms": (last.at - submitted.at) / 1000 })
            }
            _ => self.counted_for_follower(claimed),
        };
        fact["kind"] = json!(kind);
        fact
    }

    fn servers(&self) -> usize {
        number(&self.lines[0].text, "servers: ") as usize
    }

    fn counted_for_follower(&self, claimed: &Value) -> Value {
        let follower = claimed.get("follower").unwrap_or(&claimed["followers"][0]);
        let (accepted, refused): (Vec<_>, Vec<_>) =
            self.answers_of(follower).into_iter().partition(|answer| answer.is_ok);
        match claimed["kind"].as_str().unwrap() {
            "same-refusals" => {
                let index = refused.iter().map(|answer| answer.previous).min();
                let same = Vec::from_iter(refused.iter().filter(|answer| Some(answer.previous) == index));
                let terms = BTreeSet::from_iter(same.iter().map(|answer| answer.term));
                json!({ "follower": same[0].follower, "index": index, "refusals": same.len(), "leaders": terms.len() })
            }
            "backed-up-slowly" => {
                let mut descents: BTreeMap<(u64, &str), Vec<&Answered>> = BTreeMap::new();
                for answer in &refused {
                    let steps = descents.entry((answer.term, &answer.leader)).or_default();
                    if steps.iter().all(|step| answer.previous < step.previous) {
                        steps.push(answer);
                    }
                }
                let steps = descents.into_values().max_by_key(Vec::len).unwrap();
                let (first, last) = (steps[0], steps[steps.len() - 1]);
                let mut sizes = Vec::from_iter(steps.windows(2).map(|pair| pair[0].previous - pair[1].previous));
                sizes.sort_unstable();
                json!({
                    "usual_step": sizes[sizes.len() / 2], "leader": first.leader, "follower": follower, "from": first.previous, "to": last.previous,
                    "steps": steps.len() - 1, "time_ms": (last.at - first.at) / 1000,
                })
            }
            "followers-stopped" => json!({
                "followers": claimed["followers"], "confirmed": accepted.iter().map(|answer| answer.last).max(),
                "commit": accepted.iter().map(|answer| answer.commit).max(), "applied": self.applied_by(follower),
            }),
            "follower-answered" => json!({
                "follower": follower, "requests": accepted.len() + refused.len(), "refused": refused.len(), "applied": self.applied_by(follower),
            }),
            kind => panic!("this test cannot count {kind}"),
        }
    }
}

/// Asserts that the first failure of a test has an account with these `kinds` of facts, and that all its numbers are right.
#[track_caller]
fn assert_account(solution: &Solution, test: &str, kinds: &[&str]) {
    let ended = solution.line(&format!("test {test} --rules none --fail-fast -j 1 --out out --message-format json"));
    ended.says(1, &[]);
    let problem = &ended.json_of("summary")[0]["problems"][0];
    let waited = problem["facts"].as_array().unwrap().iter().find(|fact| fact["kind"] == "tester-waited").unwrap();
    let runs = ended.json_of("run");
    let failed = runs.iter().find(|run| !run["failure"].is_null()).unwrap();
    let text = std::fs::read_to_string(solution.0.path(failed["trace"].as_str().unwrap())).unwrap();
    let trace = Trace::new(&text, waited["time_ms"].as_u64().unwrap());

    let account = problem["account"].as_array().unwrap();
    for fact in account {
        assert_eq!(*fact, trace.counted(fact), "{}", ended.stderr);
    }
    for kind in kinds {
        assert!(account.iter().any(|fact| fact["kind"] == *kind), "no {kind} in:\n{}", ended.stderr);
    }
    let rows = ended.stderr.lines().skip_while(|row| !row.starts_with("  seen ")).skip(1);
    let rows = Vec::from_iter(rows.take_while(|row| row.starts_with("    ")).map(str::trim));
    assert!(rows.len() < 8, "{}", ended.stderr);
    for sentence in problem["account_sentences"].as_array().unwrap() {
        assert!(rows.contains(&sentence.as_str().unwrap()), "{}", ended.stderr);
    }
}

#[test]
fn short_timeouts() {
    let solution = Solution::new().with("raft/raft.go", "300 * time", "150 * time").with(
        "raft/raft.go",
        "600 * time",
        "190 * time",
    );
    let kinds = ["leaders-in-period", "deposed-after-silence", "heartbeats-apart", "applied-too-late"];
    assert_account(&solution, "3C/figure8-unreliable -n 20", &kinds);
}

#[test]
fn slow_backing_up() {
    let solution = Solution::new().with("raft/replication.go", "max(rf.backUp(&reply, prev),", "max(prev,");
    assert_account(&solution, "3C/figure8-unreliable -n 20", &["backed-up-slowly"]);
}

#[test]
fn follower_that_refuses_every_leader() {
    let solution = Solution::new()
        .with("raft/replication.go", "rf.role = Follower\n\trf.restartTimer()", "rf.role = Follower")
        .with(
            "raft/replication.go",
            "if reply.Success {\n\t\tchanged",
            "if reply.Success = reply.Success && rf.me != 0; reply.Success {\n\t\trf.restartTimer()\n\t\tchanged",
        )
        .with("raft/replication.go", "rf.matchIndex[peer]+1)\n\t\t}", "rf.matchIndex[peer]+1)\n\t\t\treturn\n\t\t}");
    assert_account(&solution, "3B/fail-agree -n 1", &["same-refusals", "deposed-after-request"]);
}

#[test]
fn missing_commit() {
    let solution = Solution::new().with_gallery_bug("commits-one-behind");
    assert_account(&solution, "3B/basic-agree -n 1", &["waited-for-index", "followers-stopped"]);
}

#[test]
fn forgotten_follower() {
    let solution = Solution::new()
        .with(
            "raft/election.go",
            "if rf.role != Leader && !time",
            "if rf.me != 0 {\n\t\t\trf.restartTimer()\n\t\t} else if rf.role != Leader && !time",
        )
        .with("raft/replication.go", "\tprev := next - 1\n", "\tif peer == 2 {\n\t\treturn\n\t}\n\tprev := next - 1\n");
    solution.0.write("mine.toml", "[[test]]\nname = 'own'\nservers = 3\nsteps = '''\nsleep 1 s\none\n'''\n");
    assert_account(&solution, "mine.toml -n 1", &["led-whole-period", "follower-answered"]);
}

#[test]
fn uncounted_votes() {
    let solution = Solution::new().with("raft/election.go", "votes == len(rf.peers)/2+1", "votes > len(rf.peers)");
    assert_account(&solution, "3A/initial-election -n 1", &["period-without-leader", "majority-without-leading"]);
}

#[test]
fn refused_votes() {
    let solution = Solution::new().with("raft/election.go", "if rf.mayVote(args) {", "if !rf.mayVote(args) {");
    assert_account(&solution, "3A/initial-election -n 1", &["period-without-leader", "most-votes"]);
}

#[test]
fn election_counts_although_the_candidate_asks_nobody() {
    let solution =
        Solution::new().with("raft/election.go", "if peer == rf.me {", "if peer == rf.me || len(rf.peers) == 4 {");
    solution.0.write("mine.toml", "[[test]]\nname = 'own'\nservers = 4\nsteps = 'let first = leader'\n");
    let ended = solution.line("test mine.toml -n 1 --rules none --traces none --message-format json");
    ended.says(1, &["not written yet: elections"]);
    let elections = ended.json_of("summary")[0]["problems"][0]["account"][0]["elections"].as_u64();
    // Each server times out after 600 ms at the latest, and the tester waits for 4.5 s or more.
    assert!(elections >= Some(7), "{}", ended.stderr);
}
