//! A cache of the encoded log. A server saves its whole log again and again. Encoding everything each
//! time would double the processor time of a campaign.

use std::mem;

use bytes::Bytes;

use super::log::Entry;

/// Approximate size of a full part in bytes. Full parts do not change any more, so all saves share them.
const PART: usize = 4 * 1024;

/// The encoding of a log's first entries.
#[derive(Default)]
pub(super) struct EncodedLog {
    /// The full parts, each with the number of entries up to its end.
    full: Vec<(usize, Bytes)>,
    /// The part that still grows.
    last: Vec<u8>,
    /// Number of encoded entries.
    len: usize,
}

impl EncodedLog {
    /// Forgets all entries after the first `len`, because the log has changed there.
    pub(super) fn truncate(&mut self, len: usize) {
        if len < self.len {
            self.full.retain(|(end, _)| *end <= len);
            self.last.clear();
            self.len = self.full.last().map_or(0, |(end, _)| *end);
        }
    }

    /// Encodes the entries that are new, and returns the whole log in parts.
    pub(super) fn update(&mut self, entries: &[Entry]) -> Vec<Bytes> {
        for entry in &entries[self.len..] {
            postcard::to_io(entry, &mut self.last).expect("entries can be encoded");
            self.len += 1;
            if self.last.len() >= PART {
                self.full.push((self.len, mem::take(&mut self.last).into()));
            }
        }
        let last = (!self.last.is_empty()).then(|| Bytes::copy_from_slice(&self.last));
        self.full.iter().map(|(_, part)| part.clone()).chain(last).collect()
    }
}

#[cfg(test)]
mod tests {
    use raftlab::api::Command;

    use super::*;

    fn entry(term: u64, number: u64) -> Entry {
        Entry { term, command: Command::integer(number) }
    }

    #[test]
    fn cache_always_equals_the_log() {
        let mut entries = Vec::new();
        let mut encoded = EncodedLog::default();
        for (round, kept) in [0, 10, 5_000, 4_999, 700, 701, 400, 0].into_iter().enumerate() {
            entries.truncate(kept);
            encoded.truncate(kept);
            entries.extend((0..round as u64 * 300).map(|number| entry(round as u64, number)));
            let expected = entries.iter().flat_map(|entry| postcard::to_extend(entry, Vec::new()).unwrap());
            assert!(encoded.update(&entries).into_iter().flatten().eq(expected), "round {round}");
        }
    }
}
