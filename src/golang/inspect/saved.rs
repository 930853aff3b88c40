//! Decodes the state that a server has saved.

use super::gob::Values;
use super::state::LogBase;
use crate::base::{ServerId, Term};
use crate::trace::SavedState;

/// The format of the state that a solution saves.
#[derive(Debug)]
pub(in crate::golang) struct Form {
    /// How many numbers it has. A state with more or fewer has another format.
    numbers: usize,
    /// The positions of the term and the vote among the numbers. The vote is none if it is not saved, which is a
    /// mistake.
    current_term: usize,
    voted_for: Option<usize>,
    /// Whether the first element of the log is no entry.
    pub(super) has_dummy: bool,
    /// Whether the log contains only entries, apart from such a first element.
    pub(super) has_log: bool,
}

impl Form {
    /// Finds the positions of the term and the vote in a saved state. The server was in `term`, and had voted for
    /// `vote`. Returns none if the term was not saved, or if either value matches several numbers.
    pub(super) fn find(bytes: &[u8], term: i64, vote: i64) -> Option<Form> {
        let Values { numbers, .. } = Values::decode(bytes)?;
        let places = |wanted: i64| {
            let places = numbers.iter().enumerate().filter(|(_, number)| **number == wanted).map(|(place, _)| place);
            places.collect::<Vec<usize>>()
        };
        let voted_for = match places(vote)[..] {
            [] => None,
            [place] => Some(place),
            _ => return None,
        };
        match places(term)[..] {
            [current_term] => {
                Some(Form { current_term, voted_for, numbers: numbers.len(), has_dummy: false, has_log: true })
            }
            _ => None,
        }
    }

    /// Decodes a saved state, and the terms of the saved entries. Returns none if the base of the log is unknown.
    ///
    /// The types do not tell which number is the base. But if one of the numbers equals one of the `recent` bases in
    /// memory, the server has saved it. Otherwise, the saved `base` is still the previous one.
    pub(in crate::golang) fn read(
        &self,
        bytes: &[u8],
        recent: &[LogBase],
        servers: usize,
        base: &mut Option<LogBase>,
    ) -> Option<(SavedState, Option<Vec<Term>>)> {
        let values = Values::decode(bytes).filter(|values| values.numbers.len() == self.numbers)?;
        let has_log = self.has_log && values.shows_log();
        let Values { numbers, of_first, terms, .. } = values;
        let others = numbers
            .iter()
            .enumerate()
            .filter(|(place, _)| *place != self.current_term && Some(*place) != self.voted_for);
        let others = others.map(|(_, number)| number).chain(&of_first);
        let is_saved = |base: &&LogBase| base.index > 0 && others.clone().any(|number| *number == base.stored);
        let is_compacted = recent.first()?.index > 0;
        *base = recent.iter().find(is_saved).copied().or(*base).filter(|_| is_compacted);
        let LogBase { index: base_index, term: base_term, .. } =
            if is_compacted { (*base)? } else { LogBase::default() };
        let vote = self.voted_for.and_then(|place| usize::try_from(*numbers.get(place)?).ok());
        let vote = vote.filter(|vote| *vote < servers);
        let current_term = (*numbers.get(self.current_term)?).max(0).cast_unsigned();
        let saved = SavedState { current_term, voted_for: vote.map(ServerId::new), base_index, base_term };
        let terms = terms.into_iter().skip(usize::from(self.has_dummy)).collect();
        Some((saved, Some(terms).filter(|_| has_log)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A saved state that consists of the term, the vote and the base.
    fn bytes(numbers: [u8; 3]) -> Vec<u8> {
        numbers.iter().flat_map(|number| [3, 4, 0, number * 2]).collect()
    }

    fn form() -> Form {
        Form::find(&bytes([7, 4, 0]), 7, 4).expect("it is clear")
    }

    fn state(index: u64) -> [LogBase; 1] {
        [LogBase { index, term: 2, stored: index.cast_signed() }]
    }

    #[test]
    fn term_and_vote_are_distinguished_by_their_values() {
        let (saved, _) = form().read(&bytes([3, 1, 0]), &state(0), 5, &mut None).expect("it can be read");
        assert_eq!((saved.current_term, saved.voted_for, saved.base_index), (3, Some(ServerId::new(1)), 0));
        assert!(Form::find(&bytes([7, 4, 0]), 8, 4).is_none(), "the term was not saved");
        assert!(Form::find(&bytes([4, 4, 0]), 4, 4).is_none(), "it could be either");
    }

    #[test]
    fn unsaved_vote_is_read_as_none() {
        let form = Form::find(&bytes([7, 0, 0]), 7, 4).expect("the term is there");
        assert_eq!(form.read(&bytes([3, 1, 0]), &state(0), 5, &mut None).expect("it can be read").0.voted_for, None);
    }

    #[test]
    fn unsaved_base_keeps_its_earlier_value() {
        let (form, mut base) = (form(), None);
        let mut saved =
            |number, state: &[LogBase]| Some(form.read(&bytes([3, 1, number]), state, 5, &mut base)?.0.base_index);
        assert_eq!(saved(0, &state(9)), None, "it may be saved in a way that is not understood");
        assert_eq!(saved(9, &state(9)), Some(9));
        assert_eq!(saved(9, &state(19)), Some(9));
        assert_eq!(saved(19, &state(19)), Some(19));
        assert_eq!(saved(29, &[state(39), state(29)].concat()), Some(29), "nobody has read it in between");
    }
}
