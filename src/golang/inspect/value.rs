//! Reads values from a server's memory.
//!
//! `guest/raftlab/inspect/fields.go` describes the location of each value by a route. A route starts with the offset from the
//! beginning of the `Raft` struct. After each pointer on the way, another offset follows, such as in `128>16`. Routes
//! can also lead into slices, such as `40[24]16`. There, 40 leads to the slice, 24 is the size of its elements, and
//! 16 is the offset of the value in an element.

use std::hash::Hasher as _;

use crate::golang::run::memory::{long, slice};

/// Offsets that are separated by pointers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Route(Vec<u32>);

impl Route {
    pub(super) fn parse(text: &str) -> Option<Route> {
        text.split('>').map(|offset| offset.parse().ok()).collect::<Option<Vec<u32>>>().map(Route)
    }

    /// Returns the address at the end of the route, or none if a pointer on the way is nil.
    fn follow(&self, memory: &[u8], from: u32) -> Option<u32> {
        let (first, rest) = self.0.split_first()?;
        rest.iter().try_fold(from.checked_add(*first)?, |address, offset| match pointer(memory, address)? {
            0 => None,
            target => target.checked_add(*offset),
        })
    }
}

fn pointer(memory: &[u8], address: u32) -> Option<u32> {
    long(memory, address).ok()?.try_into().ok()
}

/// The type of a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    /// A number or a boolean with this many bytes.
    Number(u32),
    /// A string, which is read as its hash.
    Text,
}

/// The type and location of a value.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Value {
    pub(super) kind: Kind,
    pub(super) route: Route,
}

impl Value {
    /// Returns the value, or none if a pointer on the way is nil.
    pub(super) fn read(&self, memory: &[u8], from: u32) -> Option<i64> {
        let address = self.route.follow(memory, from)?;
        match self.kind {
            Kind::Number(size) => number(slice(memory, address, size).ok()?),
            Kind::Text => {
                let (text, length) = slice_at(memory, address)?;
                let mut hasher = rustc_hash::FxHasher::default();
                hasher.write(slice(memory, text, length).ok()?);
                Some(hasher.finish().cast_signed())
            }
        }
    }
}

/// Decodes a signed number of up to 8 bytes. Single bytes are unsigned, because they are booleans.
fn number(bytes: &[u8]) -> Option<i64> {
    let is_negative = bytes.last()? & 0x80 != 0 && bytes.len() > 1;
    let mut whole = [if is_negative { 0xff } else { 0 }; 8];
    whole.get_mut(..bytes.len())?.copy_from_slice(bytes);
    Some(i64::from_le_bytes(whole))
}

/// Returns the address and the length of the content of a slice or a string.
fn slice_at(memory: &[u8], address: u32) -> Option<(u32, u32)> {
    Some((pointer(memory, address)?, pointer(memory, address + 8)?))
}

/// The location of one value in each element of a slice.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct List {
    pub(super) slice: Route,
    /// The size of an element.
    pub(super) stride: u32,
    pub(super) value: Value,
}

impl List {
    /// Returns the address of the first element, and the number of elements. Both are 0 if a pointer on the way is nil.
    pub(super) fn extent(&self, memory: &[u8], from: u32) -> (u32, u32) {
        self.slice.follow(memory, from).and_then(|address| slice_at(memory, address)).unwrap_or_default()
    }

    /// Returns the values of all elements. A value behind a nil pointer is 0.
    pub(super) fn read<'a>(&'a self, memory: &'a [u8], from: u32) -> impl Iterator<Item = i64> + 'a {
        let (first, count) = self.extent(memory, from);
        // A log is read after each save, and nearly all have their terms directly in the entries.
        let direct = if let (Kind::Number(8), [offset]) = (self.value.kind, &self.value.route.0[..]) {
            Some(*offset)
        } else {
            None
        };
        (0..count).map(move |number| {
            let element = first + number * self.stride;
            match direct {
                Some(offset) => memory
                    .get(element as usize + offset as usize..)
                    .and_then(<[u8]>::first_chunk)
                    .map_or(0, |bytes| i64::from_le_bytes(*bytes)),
                None => self.value.read(memory, element).unwrap_or_default(),
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 64-bit numbers at the addresses 0, 8, 16 and so on.
    fn memory(longs: &[i64]) -> Vec<u8> {
        longs.iter().flat_map(|long| long.to_le_bytes()).collect()
    }

    fn value(size: u32, route: &str) -> Value {
        Value { kind: Kind::Number(size), route: Route::parse(route).expect("it is a route") }
    }

    #[test]
    fn numbers_keep_their_sign() {
        let memory = memory(&[-1, 0x1_0000_0002]);
        assert_eq!(value(8, "0").read(&memory, 0), Some(-1));
        assert_eq!(value(4, "4").read(&memory, 0), Some(-1));
        assert_eq!(value(4, "0").read(&memory, 8), Some(2));
        assert_eq!(value(1, "0").read(&[0xff], 0), Some(0xff), "truth values have no sign");
        assert_eq!(value(8, "12").read(&memory, 0), None, "that is outside of the memory");
    }

    #[test]
    fn pointers_are_followed() {
        let memory = memory(&[16, 0, 7, 8]);
        assert_eq!(value(8, "0>8").read(&memory, 0), Some(8));
        assert_eq!(value(8, "8>8").read(&memory, 0), None, "nil points nowhere");
    }

    #[test]
    fn lists_are_read_element_by_element() {
        let memory = memory(&[24, 2, 2, 5, 6, 7, 8]);
        let list = List { slice: Route::parse("0").expect("it is a route"), stride: 16, value: value(8, "8") };
        assert_eq!(list.read(&memory, 0).collect::<Vec<_>>(), [6, 8]);
        assert_eq!(list.extent(&memory, 0), (24, 2));
    }

    #[test]
    fn different_texts_have_different_values() {
        let mut memory = memory(&[32, 3, 35, 3]);
        memory.extend(b"onetwo");
        let read = |route| Value { kind: Kind::Text, route: Route::parse(route).expect("it is one") }.read(&memory, 0);
        assert!(read("0").is_some() && read("0") != read("16"));
    }
}
