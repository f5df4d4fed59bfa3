//! Corrects typing errors in English words, towards the words that the danger class has learned.
//!
//! There is no dictionary, so an unknown word may be right. A short word is therefore corrected only for the errors that seldom
//! give another word: "fier" is "fire", but "fare" and "hire" are not.

use std::collections::{BTreeSet, HashSet};

use crate::sentence::Sentence;
use crate::synonyms::stem;

const LETTERS_MIN: usize = 3;
/// A word of this length is also recognised without one of its inner letters, or with a wrong vowel.
const LONG_WORD: usize = 7;
const VOWELS: &[u8] = b"aeiou";

/// Common words that look like a typing error in an alarming one.
const LOOK_ALIKES: &str = "bailing beet beta bonded brunt bucking casually collusion comma crumbing droning flapped fleming grenada \
    heed lightening mailing meting nose overdoes overeating pinching rapped robed rubbing ruble runway scaled \
    scolded serving sewing silt soldering sparing spaying spurning staking staling stubbed tapped topped violet";

/// The words that are spelled right.
#[derive(Default)]
pub(super) struct Speller {
    /// In order, so that the same correction is always chosen.
    words: BTreeSet<String>,
    stems: HashSet<String>,
}

impl Speller {
    pub(super) fn new<'a>(words: impl Iterator<Item = &'a str>) -> Self {
        let mut speller = Self::default();
        words.chain(LOOK_ALIKES.split(' ')).for_each(|word| speller.add(word));
        speller
    }

    pub(super) fn learn(&mut self, text: &str) {
        let said = Sentence::new(text, false);
        (0..said.len()).for_each(|at| self.add(said.word(at)));
    }

    fn add(&mut self, word: &str) {
        if is_english(word) && self.words.insert(word.to_owned()) {
            self.stems.insert(stem(word).to_owned());
        }
    }

    /// The text with its typing errors corrected. Nothing if none is found.
    pub(super) fn correct(&self, text: &str) -> Option<String> {
        let said = Sentence::unlimited(text, false);
        let (mut corrected, mut from) = (String::new(), 0);
        for at in 0..said.len() {
            if let Some(word) = self.meant(said.word(at)) {
                let bytes = said.bytes(at..at + 1);
                corrected.extend([&text[from..bytes.start], word]);
                from = bytes.end;
            }
        }
        (from > 0).then(|| corrected + &text[from..])
    }

    fn meant(&self, typed: &str) -> Option<&str> {
        if !is_english(typed) || self.stems.contains(stem(typed)) {
            return None;
        }
        let first = &typed[..1];
        let words = self.words.range(first.to_owned()..).take_while(|of| of.starts_with(first));
        let errors = words.filter_map(|word| Some((error(typed, word)?, word.as_str())));
        errors.min().map(|(_, word)| word)
    }
}

fn is_english(word: &str) -> bool {
    word.len() >= LETTERS_MIN && word.bytes().all(|letter| letter.is_ascii_lowercase())
}

/// The likeliest goes first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum TypingError {
    /// "smoek"
    Swapped,
    /// "smel", "gass", "leek"
    SameSound,
    /// "drowing"
    Omitted,
    /// "explosian"
    WrongVowel,
}

/// The one error that turns the word into what was typed.
fn error(typed: &str, word: &str) -> Option<TypingError> {
    if typed.len().abs_diff(word.len()) > 1 {
        return None;
    }
    let at = typed.bytes().zip(word.bytes()).take_while(|(a, b)| a == b).count();
    let (same, typed, meant) = (&word.as_bytes()[..at], &typed[at..], &word[at..]);
    if strsim::osa_distance(typed, meant) != 1 {
        return None;
    }
    match (same.last(), typed.as_bytes(), meant.as_bytes()) {
        (_, [a, b, ..], [c, d, ..]) if (a, b) == (d, c) => Some(TypingError::Swapped),
        (Some(last), [again, rest @ ..], other) | (Some(last), other, [again, rest @ ..])
            if last == again && rest == other =>
        {
            Some(TypingError::SameSound)
        }
        (Some(b'e'), [b'e', ..], [b'a', ..]) | (Some(b'e'), [b'a', ..], [b'e', ..])
            if typed.len() == meant.len() =>
        {
            Some(TypingError::SameSound)
        }
        _ if word.len() < LONG_WORD => None,
        _ if (1..meant.len()).contains(&typed.len()) => Some(TypingError::Omitted),
        (_, [a, rest @ ..], [b, other @ ..]) if rest == other => {
            (VOWELS.contains(a) && VOWELS.contains(b)).then_some(TypingError::WrongVowel)
        }
        _ => None,
    }
}
