//! Finds the values of a task's fields in a sentence: "35 yuan on card 4701 last Tuesday".
//!
//! The fields' names are found first. Then each kind of value takes its words, so that the 12 of "12 Park Road" is no amount.
//! Last, rejected values are dropped ("not 4701"), and each field gets at most one of the others.
//!
//! The first 2,000 characters are read, in time that is linear in their number and in the size of the fields.

mod cities;
mod dates;
mod names;
mod numbers;
mod places;
mod plates;
mod secrets;
#[cfg(test)]
mod tests;
mod texts;

use std::ops::Range;

pub use jiff::civil::Date;

use self::names::Names;
pub use self::secrets::mask_secrets;
use crate::sentence::Sentence;

/// What a field holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// An identifier, as digits.
    Number,
    /// Money, such as `35.5`.
    Amount,
    /// A day, such as `2027-01-02`.
    Date,
    /// A telephone number, as digits.
    Phone,
    /// A place as it was said, or the value of its choice.
    Place,
    /// The value of one of the choices.
    Choice,
    /// The same, for what a story is about: the first choice that it mentions.
    Subject,
    /// A vehicle's number plate, such as `京A12345`.
    Plate,
    /// Any words. They are found only when named.
    Text,
    /// Digits that are never taken from a sentence.
    Secret,
}

/// A detail that a task needs.
#[derive(Clone, Debug)]
pub struct Field {
    /// What it holds.
    pub kind: Kind,
    /// Its labels and cues, in every language.
    pub names: Vec<String>,
    /// The least and most digits of a number or a secret.
    pub digits: (u16, u16),
    /// Values with their phrases. For a place, the only ones that are served.
    pub choices: Vec<(String, Vec<String>)>,
    /// Whether "Monday" is the next one and not the last.
    pub future: bool,
    /// The value so far.
    pub current: Option<String>,
}

/// The circumstances of a sentence.
#[derive(Clone, Copy, Debug)]
pub struct Context {
    /// The field that the bot just asked for.
    pub asked: Option<usize>,
    /// The day from which "yesterday" counts.
    pub today: Date,
    /// Whether the text comes from speech recognition.
    pub is_spoken: bool,
}

/// What a sentence says about the fields.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Extracted {
    /// At most one entry for each field, in their order.
    pub found: Vec<Found>,
    /// Fields that are named or rejected without a new value: "the date is wrong", "not yesterday".
    pub named: Vec<usize>,
    /// The text without the values.
    pub rest: String,
}

/// A value for one field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// The field's index.
    pub field: usize,
    /// A misfit is reported only for a field that is named or asked, or that limits the places.
    pub value: Result<String, Misfit>,
    /// Whether the field's name stands beside the value.
    pub is_named: bool,
}

/// Why a value cannot be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Misfit {
    /// It has this many digits, which is too few or too many.
    Length(usize),
    /// The calendar has no such day.
    NoSuchDate,
    /// It is too short or too long for a telephone number.
    NotAPhone,
    /// This place is not among the choices.
    NotServed(String),
    /// It could be any of several values.
    Ambiguous,
    /// The amount is zero or less.
    NotPositive,
}

/// Finds the fields' values in a text.
#[must_use]
pub fn extract(text: &str, fields: &[Field], context: Context) -> Extracted {
    let said = &Sentence::new(text, context.is_spoken);
    let context = Context { asked: context.asked.filter(|of| *of < fields.len()), ..context };
    let (names, taken) = (Names::find(said, fields), vec![false; said.len()]);
    let mut search = Search { said, fields, context, names, taken, candidates: Vec::new() };
    texts::find_named(&mut search);
    plates::find(&mut search);
    places::find(&mut search);
    dates::find(&mut search);
    texts::find_choices(&mut search);
    numbers::find(&mut search);
    places::complete_answer(&mut search);
    texts::find_topic(&mut search);
    let found: Vec<_> = (0..fields.len()).filter_map(|field| search.choose(field)).collect();
    let is_named = |field: &usize| {
        let is_rejected = search.candidates_of(*field).any(|of| search.is_rejected(&of.words));
        let has_name = search.names.of(*field).any(|words| search.is_free(words));
        (has_name || is_rejected) && found.iter().all(|of| of.field != *field)
    };
    let named = (0..fields.len()).filter(is_named).collect();
    Extracted { found, named, rest: search.rest(text) }
}

/// A value and where it stands.
struct Candidate {
    words: Range<usize>,
    found: Found,
}

/// The state of one extraction.
struct Search<'a> {
    said: &'a Sentence<'a>,
    fields: &'a [Field],
    context: Context,
    names: Names,
    /// For each word, whether its meaning is settled.
    taken: Vec<bool>,
    candidates: Vec<Candidate>,
}

impl Search<'_> {
    fn is_free(&self, words: Range<usize>) -> bool {
        self.taken.get(words).is_some_and(|taken| !taken.contains(&true))
    }

    fn take(&mut self, words: Range<usize>) {
        self.taken[words].fill(true);
    }

    fn add(&mut self, field: usize, words: Range<usize>, value: Result<String, Misfit>) {
        let is_named = self.names.beside(self.said, &words) == Some(field)
            || self.fields[field].kind == Kind::Text;
        self.take(words.clone());
        self.candidates.push(Candidate { words, found: Found { field, value, is_named } });
    }

    fn candidates_of(&self, field: usize) -> impl Iterator<Item = &Candidate> {
        self.candidates.iter().filter(move |of| of.found.field == field)
    }

    fn fields_of(&self, kind: Kind) -> impl Iterator<Item = usize> {
        (0..self.fields.len()).filter(move |of| self.fields[*of].kind == kind)
    }

    /// The best of these fields for a value: the named one, the asked one, an empty one, the first.
    fn best(&self, fields: impl Iterator<Item = usize>, words: &Range<usize>) -> Option<usize> {
        let named = self.names.beside(self.said, words);
        fields.min_by_key(|field| {
            let last = self.candidates.last().filter(|of| of.found.field == *field);
            let is_settled = last.is_some_and(|of| {
                !self.is_rejected(&of.words) && !self.corrects(of.words.end..words.start)
            });
            (
                named != Some(*field),
                is_settled,
                self.context.asked != Some(*field),
                self.fields[*field].current.is_some(),
            )
        })
    }

    /// Whether these words are an old value: "not 4701", "4701 is wrong", 把昨天改成前天.
    fn is_rejected(&self, words: &Range<usize>) -> bool {
        let name = self.names.ending_at(words.start).map_or(words.start, |of| of.start);
        self.said.is_negated(words.start)
            || self.said.is_negated(name) && self.said.follows(name, "not|不是")
            || self.said.then(words.end, "改成|改为|换成|should be|is the wrong").is_some()
    }

    /// Whether these words, between two values, replace the first by the second.
    fn corrects(&self, between: Range<usize>) -> bool {
        const MARKERS: &str = "no|sorry|mean|meant|actually|wait|oops|wrong|rather|make it|make that|should|but|不|错|应该|改|我是说";
        let said = self.said;
        let changes = said.is(between.start, "to")
            && said.has(between.start.saturating_sub(8)..between.start, "change");
        changes || between.len() <= 10 && said.has(between, MARKERS)
    }

    fn choose(&self, field: usize) -> Option<Found> {
        let Field { kind, choices, current, .. } = &self.fields[field];
        let is_wanted = |of: &&Candidate| *kind == Kind::Text || !self.is_rejected(&of.words);
        let mut all: Vec<_> = self.candidates_of(field).filter(is_wanted).collect();
        all.sort_by_key(|of| of.words.start);
        let corrected =
            all.windows(2).rposition(|pair| self.corrects(pair[0].words.end..pair[1].words.start));
        all.drain(..corrected.map_or(0, |at| at + 1));
        let has_or = all.windows(2).any(|pair| self.said.is(pair[0].words.end, "or|或|还是"));
        let is_limited = *kind == Kind::Place && !choices.is_empty();
        let merit = |of: &Candidate| {
            let is_new = current.is_none() || of.found.value.as_ref().ok() != current.as_ref();
            (of.found.value.is_ok() || is_limited, is_new, of.found.is_named)
        };
        let highest = all.iter().map(|of| merit(of)).max()?;
        all.retain(|of| has_or || merit(of) == highest);
        let mut found = all.first()?.found.clone();
        // In a story, the first day and place are those of the event.
        let takes_first = matches!(kind, Kind::Date | Kind::Place | Kind::Text | Kind::Subject)
            && !is_limited
            && !has_or;
        if !takes_first && all.iter().any(|of| of.found.value != found.value) {
            found.value = Err(Misfit::Ambiguous);
        }
        (found.value.is_ok() || found.is_named || is_limited || self.context.asked == Some(field))
            .then_some(found)
    }

    fn rest(&self, text: &str) -> String {
        let mut spans: Vec<_> =
            self.candidates.iter().map(|of| self.said.bytes(of.words.clone())).collect();
        spans.sort_by_key(|span| span.start);
        spans.push(text.len()..text.len());
        let (mut rest, mut from) = (String::new(), 0);
        for span in spans {
            let kept = &text[from..span.start.max(from)];
            rest.push_str(if rest.ends_with(' ') { kept.trim_start() } else { kept });
            from = from.max(span.end);
        }
        if rest.contains(char::is_alphanumeric) { rest.trim().to_owned() } else { String::new() }
    }
}
