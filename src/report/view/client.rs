//! Selects the lines about the operations of one client: its calls, its requests, and the log entries that they become.

use std::collections::BTreeSet;

use super::line::Line;
use crate::base::{ClientId, Instant, ServerId};

/// Follows one client through a trace. It must receive all lines in order.
#[derive(Clone, Debug)]
pub(super) struct Followed {
    /// Such as `C3`.
    name: String,
    /// The server and the instant of the last line about a client, if that was this one.
    last: Option<(ServerId, Instant)>,
    /// The index and the command of its entries. Groups of servers have the same indices.
    entries: BTreeSet<(String, String)>,
}

impl Followed {
    pub(super) fn new(client: ClientId) -> Followed {
        Followed { name: client.to_string(), last: None, entries: BTreeSet::new() }
    }

    pub(super) fn keeps(&mut self, line: &Line<'_>) -> bool {
        // A line of a server begins with its name and its term.
        let skipped = if line.server.is_some() { 2 } else { 0 };
        let words: Vec<&str> = line.text.splitn(skipped + 5, ' ').skip(skipped).collect();
        let entry = |index: &str, command: &[&str]| (index.to_owned(), command.join(" "));
        match words[..] {
            ["accepted", index, _, ref command @ ..] => {
                let is_own = self.last.take() == line.server.map(|server| (server, line.at));
                if is_own {
                    self.entries.insert(entry(index, command));
                }
                is_own
            }
            ["applied", index, ref command @ ..] => self.entries.contains(&entry(index, command)),
            ["<-", client, ..] | ["submits", _, "of", client, ..] if client.starts_with('C') => {
                let is_own = client == self.name;
                self.last = line.server.filter(|_| is_own).map(|server| (server, line.at));
                is_own
            }
            [client, ..] => line.server.is_none() && client == self.name,
            [] => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operation_is_followed_through_the_log() {
        let lines = [
            (true, r#"000.100000 TEST C1 calls Put "k" "C12""#),
            (false, r#"000.100000 TEST C12 calls Put "k" "C1""#),
            (true, "000.100100 CLNT S0.1 T1 <- C1 KVServer.Put#5 delivered"),
            (false, "000.100100 CLNT S0.1 T1 <- C12 KVServer.Put#6 delivered"),
            (true, "000.100200 CLNT S0.1 T1 submits KVServer.Put#5 of C1 at 7"),
            (true, r#"000.100200 CLNT S0.1 T1 accepted index=7 term=1 "Op Put k C12 1 2""#),
            (false, r#"000.100200 CLNT S0.1 T1 accepted index=8 term=1 "Op Put k C1 12 2""#),
            (true, r#"000.100900 CMIT S2.1 T1 applied index=7 "Op Put k C12 1 2""#),
            (false, r#"000.100900 CMIT S5.1 T1 applied index=7 "Op Get k""#),
            (false, "000.101000 LOG2 S1.1 T1 <- S0 AppendEntries#9 delivered"),
        ];
        let mut followed = Followed::new(ClientId::new(1));
        for (is_kept, text) in lines {
            assert_eq!(followed.keeps(&Line::read(text.as_bytes()).expect("it is a line")), is_kept, "{text}");
        }
    }
}
