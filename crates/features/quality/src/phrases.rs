//! Finds a rule's phrases in a line.
//!
//! A recogniser often writes Chinese with other characters of the same sound, so speech is compared by pinyin. Phrases of one or
//! two characters sound like too many others, and must also have the same tones.

use std::hash::{DefaultHasher, Hash, Hasher as _};
use std::ops::RangeInclusive;
use std::sync::LazyLock;

use pinyin::ToPinyin as _;
use tandem_store::words::narrow;

/// Characters from which a phrase is compared without tones.
const TONELESS_MIN: usize = 3;

/// Words of a required phrase from which one may be misheard.
const LENIENT_MIN: usize = 4;

/// Contractions, which a recogniser may write out or not.
const CONTRACTIONS: [(&str, [&str; 2]); 11] = [
    ("dont", ["do", "not"]),
    ("cant", ["can", "not"]),
    ("cannot", ["can", "not"]),
    ("wont", ["will", "not"]),
    ("isnt", ["is", "not"]),
    ("thats", ["that", "is"]),
    ("its", ["it", "is"]),
    ("im", ["i", "am"]),
    ("ill", ["i", "will"]),
    ("youre", ["you", "are"]),
    ("theres", ["there", "is"]),
];

/// The Chinese characters of nearly all text.
const COMMON: RangeInclusive<char> = '\u{4e00}'..='\u{9fff}';

/// Their sounds, computed once. A trial reads millions of characters.
static SOUNDS: LazyLock<Vec<Option<Word>>> = LazyLock::new(|| COMMON.map(chinese).collect());

/// A word or a Chinese character, as one hash for each way to compare it.
type Word = [u64; 3];
const SPELLING: usize = 0;
const WITH_TONE: usize = 1;
const BLURRED: usize = 2;

fn hash(of: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    of.hash(&mut hasher);
    hasher.finish()
}

fn chinese(character: char) -> Option<Word> {
    let sound = character.to_pinyin()?.with_tone_num_end();
    Some([character.into(), hash((sound, WITH_TONE)), hash(blurred(sound))])
}

/// A text, ready to be compared.
#[derive(Debug)]
pub(crate) struct Words(Vec<Word>);

/// How closely a phrase must be met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Matching {
    Spelling,
    Sound,
    /// For a phrase that has to be said, where doubt must favour the agent.
    Lenient,
}

impl Words {
    pub(crate) fn of(text: &str) -> Self {
        let (mut words, mut word) = (Vec::with_capacity(text.len() / 3), String::new());
        let end = |word: &mut String, words: &mut Vec<Word>| {
            if word.is_empty() {
                return;
            }
            match CONTRACTIONS.iter().find(|(short, _)| short == word) {
                Some((_, long)) => words.extend(long.map(|part| [hash(part); 3])),
                None => words.push([hash(word.as_str()); 3]),
            }
            word.clear();
        };
        let (sounds, first) = (SOUNDS.as_slice(), *COMMON.start() as usize);
        for character in text.chars() {
            if character.is_ascii_alphanumeric() {
                word.push(character.to_ascii_lowercase());
                continue;
            }
            let sound = match sounds.get((character as usize).wrapping_sub(first)) {
                Some(sound) => *sound,
                None if character.is_ascii() => None,
                None => chinese(character),
            };
            if let Some(sound) = sound {
                end(&mut word, &mut words);
                words.push(sound);
            } else if character.is_alphanumeric() {
                word.extend(narrow(character).to_lowercase());
            } else if !matches!(character, '\'' | '’' | '＇') {
                end(&mut word, &mut words);
            }
        }
        end(&mut word, &mut words);
        Self(words)
    }

    pub(crate) fn count(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn has(&self, Self(phrase): &Self, matching: Matching) -> bool {
        let by = match matching {
            Matching::Spelling => SPELLING,
            Matching::Sound if phrase.len() < TONELESS_MIN => WITH_TONE,
            Matching::Sound | Matching::Lenient => BLURRED,
        };
        let misses_max = usize::from(matching == Matching::Lenient && phrase.len() >= LENIENT_MIN);
        let (said, phrase) = (self.0.as_slice(), phrase.as_slice());
        (0..(said.len() + 1).saturating_sub(phrase.len().max(1))).any(|start| {
            let (mut at, mut misses) = (0, 0);
            while at < phrase.len() && misses <= misses_max {
                misses += usize::from(said[start + at][by] != phrase[at][by]);
                at += 1;
            }
            misses <= misses_max
        })
    }
}

/// A syllable without its tone and without what accents and telephones blur: zh and z, ch and c, sh and s, ng and n.
fn blurred(syllable: &str) -> (&str, &str) {
    let plain = syllable.trim_end_matches(|of: char| of.is_ascii_digit());
    let plain = plain.strip_suffix('g').unwrap_or(plain);
    let (first, rest) = plain.split_at(plain.ceil_char_boundary(1));
    (first, rest.strip_prefix('h').unwrap_or(rest))
}
