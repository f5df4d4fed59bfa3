//! What the danger class sees of a message: its words, the groups of `words.txt` that they belong to, and what is denied.
//!
//! Punctuation is no feature, because recognition often writes none.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher as _};
use std::ops::Range;
use std::sync::LazyLock;

use crate::sentence::{Sentence, sound};
use crate::synonyms::stem;

/// Characters of a message that are read.
const CHARACTERS_MAX: usize = 5_000;

/// "Can't" and "won't" are missing, because "I can't stop the fire" denies no fire.
const NEGATIONS: &str = "no|not|nobody|nothing|isnt|arent|wasnt|dont|doesnt|didnt|havent|hasnt|never|without|cant smell|cannot smell|\
    没|不|无|未|别";
/// In these, a negation asks or insists. Recognition writes no comma in "no, call an ambulance".
const INSISTING: &str = "why not|why dont|no call|no send|no a|no an|no the|no in|no on|有没有|是不是|要不要|么不|么没|还不|特别";
/// Words between a negation and what it denies.
const LINKS: &str = "a|an|any|the|of|one|is|are|was|in|on|been|had|have|got|see|need|for|to|call|send|think|\
    sign|signs|or|like|really|seriously|can|有|是|人|用|需|要|叫|闻|看|到|见|发|现|生|出|什|么|任|何|明|显|想";

/// What stands for a denied word, as its text and as its group.
const DENIED: &str = "-";

const WORD: f32 = 0.8;
const CHARACTER: f32 = 0.5;
const PAIR: f32 = 0.5;
const SOUND_PAIR: f32 = 0.3;
const GROUP: f32 = 1.0;
const GROUP_PAIR: f32 = 0.7;
const ANY_HAZARD: f32 = 1.0;
const HAZARD_AND_GROUP: f32 = 0.5;

/// A word or a phrase of a group.
struct Entry {
    words: Vec<String>,
    group: &'static str,
}

/// By the stem of the first word.
static ENTRIES: LazyLock<HashMap<String, Vec<Entry>>> = LazyLock::new(|| {
    let mut entries = HashMap::<_, Vec<_>>::new();
    let lines = include_str!("words.txt").lines().filter(|line| !line.starts_with('#'));
    for (group, phrases) in lines.filter_map(|line| line.split_once(": ")) {
        for phrase in phrases.split(' ') {
            let said = Sentence::new(phrase, false);
            let words = (0..said.len()).map(|at| said.word(at).to_owned()).collect();
            entries.entry(stem(said.word(0)).to_owned()).or_default().push(Entry { words, group });
        }
    }
    entries
});

/// A word, a Chinese character, or a phrase of a group.
pub(super) struct Term {
    stems: Vec<String>,
    group: Option<&'static str>,
    pub(super) begins_clause: bool,
    /// If it is denied, its bytes in the message from the negation on.
    denial: Option<Range<usize>>,
}

fn is_hazard(group: &str) -> bool {
    group.starts_with('!')
}

/// The longest entry that starts here. The word itself goes before another with its stem: "sink" is not "sinking".
fn entry_at(said: &Sentence<'_>, start: usize) -> Option<&'static Entry> {
    let fits = |entry: &&Entry| {
        entry.words.iter().zip(start..).all(|(word, at)| {
            stem(word) == stem(said.word(at)) && (at == start || !said.is_break(at))
        })
    };
    let entries = ENTRIES.get(stem(said.word(start)))?.iter().filter(fits);
    entries.max_by_key(|entry| (entry.words.len(), entry.words[0] == said.word(start)))
}

/// Every word of the groups and of their phrases.
pub(super) fn grouped_words() -> impl Iterator<Item = &'static str> {
    ENTRIES.values().flatten().flat_map(|entry| &entry.words).map(String::as_str)
}

/// The part of a message that is read.
pub(super) fn beginning(text: &str) -> &str {
    &text[..text.char_indices().nth(CHARACTERS_MAX).map_or(text.len(), |of| of.0)]
}

pub(super) fn of(text: &str) -> Vec<Term> {
    let said = Sentence::unlimited(beginning(text), false);
    let (mut terms, mut at, mut negation) = (Vec::new(), 0, None);
    while at < said.len() {
        let entry = entry_at(&said, at);
        let (end, group) = (at + entry.map_or(1, |of| of.words.len()), entry.map(|of| of.group));
        let begins_clause = said.is_break(at);
        negation = negation.filter(|_| !begins_clause);
        if let Some(start) = negation.filter(|_| group.is_some_and(is_hazard)) {
            let (stems, denial) = (vec![DENIED.to_owned()], Some(said.bytes(start..end)));
            terms.push(Term { stems, group: Some(DENIED), begins_clause, denial });
        } else {
            let word = |at| if said.is_digits(at) { "0" } else { stem(said.word(at)) }.to_owned();
            let stems = (at..end).map(word).collect();
            terms.push(Term { stems, group, begins_clause, denial: None });
            let insists = || said.has(at.saturating_sub(1)..end, INSISTING);
            if entry.is_none() && said.is(at, NEGATIONS) && !insists() {
                negation = Some(at);
            } else {
                negation = negation.filter(|_| (at..end).all(|at| said.is(at, LINKS)));
            }
        }
        at = end;
    }
    terms
}

/// The message without the hazards that it denies, such as "no smell of gas". Nothing if it denies none.
#[must_use]
pub fn without_denials(text: &str) -> Option<String> {
    let (mut kept, mut from) = (String::new(), 0);
    for denial in of(text).into_iter().filter_map(|term| term.denial) {
        kept.push_str(&text[from..denial.start.max(from)]);
        from = denial.end;
    }
    (from > 0).then(|| kept + &text[from..])
}

fn key(feature: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    feature.hash(&mut hasher);
    hasher.finish()
}

/// Each feature with its value. Repeating a word adds nothing.
pub(super) fn features(terms: &[Term]) -> Vec<(u64, f32)> {
    let (mut features, mut before) = (Vec::new(), None);
    for word in terms.iter().flat_map(|term| &term.stems) {
        let syllable = sound(word);
        features.push((key(("word", word)), if syllable.is_some() { CHARACTER } else { WORD }));
        if let Some((last, last_syllable)) = before.replace((word, syllable)) {
            features.push((key(("pair", last, word)), PAIR));
            features.extend(syllable.zip(last_syllable).map(|of| (key(("sound", of)), SOUND_PAIR)));
        }
    }
    let mut groups: Vec<_> = terms.iter().filter_map(|term| term.group).collect();
    groups.sort_unstable();
    groups.dedup();
    let hazards = groups.iter().filter(|group| is_hazard(group)).count();
    features.extend((0..hazards.min(2)).map(|count| (key(("hazards", count)), ANY_HAZARD)));
    for (at, group) in groups.iter().enumerate() {
        features.push((key(("group", group)), GROUP));
        features.extend(groups[..at].iter().map(|of| (key(("groups", of, group)), GROUP_PAIR)));
        if hazards > 0 && !is_hazard(group) {
            features.push((key(("hazard and", group)), HAZARD_AND_GROUP));
        }
    }
    features.sort_unstable_by_key(|of| of.0);
    features.dedup_by_key(|of| of.0);
    // The root of the length weakens a long sentence's words less than the length itself would.
    let scale = features.iter().map(|(_, value)| value * value).sum::<f32>().max(1.0).powf(0.25);
    features.iter_mut().for_each(|(_, value)| *value /= scale);
    features.push((key("bias"), 1.0));
    features
}
