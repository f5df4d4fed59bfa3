//! Finds a rule's phrases in a line.
//!
//! A recogniser often writes Chinese with other characters of the same sound, so speech is compared by pinyin. Phrases of one or
//! two characters sound like too many others, and must also have the same tones.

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

/// A word or a Chinese character.
#[derive(Debug, PartialEq, Eq)]
enum Word {
    Written(String),
    /// With its pinyin, which ends with the number of its tone unless that is neutral, and the same [`blurred`].
    Chinese(char, &'static str, (&'static str, &'static str)),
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
        let (mut words, mut word) = (Vec::new(), String::new());
        for character in text.chars().map(narrow).filter(|of| !"'’".contains(*of)).chain([' ']) {
            let sound = character.to_pinyin().map(pinyin::Pinyin::with_tone_num_end);
            if sound.is_none() && character.is_alphanumeric() {
                word.extend(character.to_lowercase());
                continue;
            }
            if !word.is_empty() {
                match CONTRACTIONS.iter().find(|(short, _)| *short == word) {
                    Some((_, long)) => {
                        words.extend(long.map(|part| Word::Written(part.to_owned())));
                    }
                    None => words.push(Word::Written(word.clone())),
                }
                word.clear();
            }
            words.extend(sound.map(|sound| Word::Chinese(character, sound, blurred(sound))));
        }
        Self(words)
    }

    pub(crate) fn count(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn has(&self, Self(phrase): &Self, matching: Matching) -> bool {
        let is_same = |said: &Word, wanted: &Word| match (said, wanted) {
            (Word::Chinese(_, said, heard), Word::Chinese(_, wanted, meant))
                if matching != Matching::Spelling =>
            {
                let needs_tone = phrase.len() < TONELESS_MIN && matching == Matching::Sound;
                if needs_tone { said == wanted } else { heard == meant }
            }
            (Word::Chinese(..) | Word::Written(_), _) => said == wanted,
        };
        let misses_max = usize::from(matching == Matching::Lenient && phrase.len() >= LENIENT_MIN);
        self.0.windows(phrase.len().max(1)).any(|window| {
            let mut misses =
                window.iter().zip(phrase).filter(|(said, wanted)| !is_same(said, wanted));
            misses.nth(misses_max).is_none()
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
