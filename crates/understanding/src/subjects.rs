//! Finds the everyday subjects that a text names, such as a passport or a hotel.
//!
//! "I lost my passport" is very like "I lost my card", in its words and in its embedding. Examples cannot teach the difference,
//! because no centre lists what it does not handle. A subject that the customer names and the centre's texts do not shows it.

use std::collections::{BTreeMap, HashMap};
use std::sync::LazyLock;

use crate::sentence::Sentence;

/// Words and characters of the longest name.
const NAME_MAX: usize = 5;

/// What makes a subject the place or the means of something else, and what may stand between the two.
const CIRCUMSTANCES: &str = "at|in|near|outside|behind|on|to|with|by|using|在|去|到|用|从";
const ARTICLES: &str = "a|an|the|my|our|your";

/// The line of each name.
static NAMES: LazyLock<HashMap<String, usize>> = LazyLock::new(|| {
    let lines = include_str!("subjects/names.txt").lines().enumerate().skip(1);
    let names = lines.flat_map(|(line, names)| names.split('|').map(move |name| (name, line)));
    names.map(|(name, line)| (words(&Sentence::new(name, false)).join(" "), line)).collect()
});

/// The subjects of a text, and whether each is only a circumstance: "I lost my card at the hotel".
#[derive(Clone, Debug, Default)]
pub struct Subjects(BTreeMap<usize, bool>);

/// How a text names subjects that others do not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mention {
    /// As a place or a means.
    Circumstance,
    /// As what it is about.
    Topic,
}

impl Subjects {
    /// Reads English and Chinese.
    #[must_use]
    pub fn of(text: &str) -> Self {
        let said = Sentence::unlimited(text, false);
        let (words, mut found) = (words(&said), BTreeMap::new());
        for start in 0..words.len() {
            let ends = start + 1..=words.len().min(start + NAME_MAX);
            for line in ends.filter_map(|end| NAMES.get(&words[start..end].join(" "))) {
                *found.entry(*line).or_insert(true) &=
                    said.follows(said.skip_back(start, &[ARTICLES]), CIRCUMSTANCES);
            }
        }
        Self(found)
    }

    /// Leaves those that `known` does not have.
    pub fn remove(&mut self, known: &Self) {
        self.0.retain(|line, _| !known.0.contains_key(line));
    }

    /// The strongest mention, if there is any.
    #[must_use]
    pub fn mention(&self) -> Option<Mention> {
        let mention =
            |is_aside: &bool| if *is_aside { Mention::Circumstance } else { Mention::Topic };
        self.0.values().map(mention).max()
    }
}

/// Without the ending of a plural.
fn words<'a>(said: &'a Sentence<'_>) -> Vec<&'a str> {
    let singular = |word: &'a str| word.strip_suffix('s').filter(|of| of.len() > 2).unwrap_or(word);
    (0..said.len()).map(|at| singular(said.word(at))).collect()
}

#[cfg(test)]
mod tests {
    use super::Mention::{Circumstance, Topic};
    use super::*;

    #[test]
    fn a_subject_counts_unless_the_centre_names_it_in_any_language() {
        let known = Subjects::of("Bring your passport. 公交卡丢了怎么办");
        for (text, expected) in [
            ("I lost my driving licence", Some(Topic)),
            ("我的驾照丢了", Some(Topic)),
            ("Do hotels give invoices?", Some(Topic)),
            ("I lost my card at the supermarket", Some(Circumstance)),
            ("卡在酒店丢了", Some(Circumstance)),
            ("护照过期了", None),
            ("I lost my bus card", None),
            ("my category is wrong", None),
        ] {
            let mut named = Subjects::of(text);
            named.remove(&known);
            assert_eq!(named.mention(), expected, "{text}");
        }
    }

    #[test]
    fn every_name_can_be_found() {
        assert!(NAMES.keys().all(|name| (1..=NAME_MAX).contains(&name.split(' ').count())));
    }
}
