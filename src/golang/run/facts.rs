//! The content of messages in the paper's terms, as `guest/raftlab/inspect/describe.go` extracts it.

use crate::base::ServerId;
use crate::trace::{Description, ReplyDescription};

/// Facts about one message, at fixed positions. The first number holds the kind of the message, and one bit for each
/// known fact.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Facts(pub(super) [i64; 8]);

const TERM: usize = 1;
const WHO: usize = 2;
const INDEX: usize = 3;
const OF_TERM: usize = 4;
const AMOUNT: usize = 5;
const COMMIT: usize = 6;
const VERDICT: usize = 7;

const REQUEST_VOTE: i64 = 1;
const APPEND_ENTRIES: i64 = 2;
const INSTALL_SNAPSHOT: i64 = 3;

impl Facts {
    fn kind(&self) -> i64 {
        self.0[0] >> 8
    }

    /// Returns a fact if it is known. Some solutions use negative numbers for the index and term before the first
    /// entry, which become 0.
    fn get(&self, place: usize) -> Option<u64> {
        (self.0[0] >> place & 1 != 0).then(|| self.0[place].max(0).cast_unsigned())
    }

    /// Returns the term of the entry that a request names. Solutions whose terms begin at 1 give that term to index 0, too. It
    /// means the same as 0, because any real entry is more up to date.
    fn term_of_entry(&self) -> Option<u64> {
        self.get(OF_TERM).map(|term| if term == 1 && self.get(INDEX) == Some(0) { 0 } else { term })
    }

    /// The sender's term.
    pub(super) fn term(&self) -> Option<u64> {
        self.get(TERM)
    }

    /// Whether this is a request that only leaders send.
    pub(super) fn is_of_leader(&self) -> bool {
        matches!(self.kind(), APPEND_ENTRIES | INSTALL_SNAPSHOT) && self.get(INDEX).is_some()
    }

    /// Describes a request from `sender`, if all necessary facts are known.
    pub(super) fn request(&self, sender: ServerId) -> Description {
        self.known_request(sender).unwrap_or_default()
    }

    fn known_request(&self, sender: ServerId) -> Option<Description> {
        let term = self.get(TERM)?;
        Some(match self.kind() {
            REQUEST_VOTE => Description::RequestVote {
                term,
                // The sender is the candidate.
                candidate: self.get(WHO).map_or(sender, |who| ServerId::new(who as usize)),
                last_log_index: self.get(INDEX)?,
                last_log_term: self.term_of_entry()?,
            },
            APPEND_ENTRIES => Description::AppendEntries {
                term,
                prev_log_index: self.get(INDEX)?,
                prev_log_term: self.term_of_entry()?,
                entries: self.get(AMOUNT)? as usize,
                leader_commit: self.get(COMMIT)?,
            },
            INSTALL_SNAPSHOT => Description::InstallSnapshot {
                term,
                last_included_index: self.get(INDEX)?,
                last_included_term: self.get(OF_TERM)?,
                size: self.get(AMOUNT)? as usize,
            },
            _ => return None,
        })
    }

    /// Describes a reply.
    pub(super) fn reply(&self) -> ReplyDescription {
        let (term, verdict) = (self.get(TERM), self.get(VERDICT).map(|verdict| verdict != 0));
        match (self.kind(), term, verdict) {
            (REQUEST_VOTE, Some(term), Some(vote_granted)) => ReplyDescription::RequestVote { term, vote_granted },
            (APPEND_ENTRIES, Some(term), Some(success)) => ReplyDescription::AppendEntries { term, success },
            (INSTALL_SNAPSHOT, Some(term), _) => ReplyDescription::InstallSnapshot { term },
            _ => ReplyDescription::Other,
        }
    }
}
