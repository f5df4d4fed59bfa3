//! Open orders about the same matter as an order, or as one that is still being written.
//!
//! Orders are compared as the asker is shown them, so that nobody can find a hidden reporter by trying names.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::Serialize;
use tandem_center::erasure::ERASED;
use tandem_store::search::{Question, Search};
use tandem_store::words;

use crate::hot_words::is_common;
use crate::order::{self, SUBJECT, WorkOrder};
use crate::query::{Viewer, listed};
use crate::settings::{Holds, OrderType};

/// Orders that are offered, and how many of each search are looked at for that.
const SIMILAR_MAX: usize = 5;
const CANDIDATES: usize = 30;

/// A text field with so many digits holds a card's or an account's number.
const IDENTIFIER_DIGITS: usize = 6;

/// What another order has in common with this one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum OrderLikeness {
    /// The customer or the telephone number.
    Reporter,
    /// A plate, a place, or the number of a card or an account.
    Field,
    /// Most of its words.
    Text,
}

/// What orders are compared with.
#[derive(Debug)]
pub(crate) struct Matter<'a> {
    /// Its own order, if it has one.
    pub(crate) number: Option<i64>,
    pub(crate) text: &'a str,
    /// Two texts from flows share the words of their template.
    pub(crate) is_generated: bool,
    pub(crate) identifiers: Vec<&'a str>,
    pub(crate) phone: Option<&'a str>,
    pub(crate) customer: Option<&'a str>,
}

/// The values that tell one matter from another.
pub(crate) fn identifiers<'a>(
    kind: &'a OrderType,
    fields: &'a BTreeMap<String, String>,
) -> impl Iterator<Item = &'a str> {
    kind.field.iter().filter_map(|field| {
        let value = fields.get(field.id.as_str())?;
        let is_number = field.holds == Holds::Text
            && value.bytes().filter(u8::is_ascii_digit).count() >= IDENTIFIER_DIGITS;
        (is_number || [Holds::Plate, Holds::Place].contains(&field.holds)).then_some(&**value)
    })
}

/// Each word that can say something about the matter once, in the order of the text.
fn telling_words(text: &str) -> Vec<String> {
    let (mut words, mut known) = (words::asked(text), BTreeSet::new());
    words.retain(|word| known.insert(word.clone()) && !is_common(word));
    words
}

/// A conversation is much longer than the order that it repeats, so most words of either text are enough.
fn are_alike(own: &BTreeSet<&String>, other: &str) -> bool {
    let theirs = telling_words(other);
    let shared = theirs.iter().filter(|word| own.contains(word)).count();
    shared * 2 > own.len() && (shared > 1 || theirs.len() == 1)
        || shared * 2 > theirs.len() && shared > 2
}

impl Viewer<'_> {
    /// The open orders that they may see and that are like this matter, without their reporters.
    pub(crate) fn similar(
        &self,
        search: &Search,
        matter: &Matter<'_>,
    ) -> rusqlite::Result<Vec<(WorkOrder, OrderLikeness)>> {
        let (person, words) = (self.person(), telling_words(matter.text));
        let own = BTreeSet::from_iter(&words);
        let mut numbers = self.open_of_reporter(matter)?;
        // Many orders may share a place, so those that also share words come first.
        let identifiers = matter.identifiers.join(" ");
        for text in [format!("{identifiers} {}", words.join(" ")), identifiers] {
            // An order must open while the index is being built.
            if !text.trim().is_empty() && search.is_complete() {
                let (text, marks) = (&text, vec![vec!["open".to_owned()]]);
                let question =
                    Question { subject: SUBJECT, text, needs_all: false, marks, limit: CANDIDATES };
                numbers.extend(self.search(search, question)?);
            }
        }
        let (mut found, mut seen) = (Vec::new(), BTreeSet::from_iter(matter.number));
        for number in numbers.into_iter().filter(|number| seen.insert(*number)) {
            let is_offered =
                |of: &WorkOrder| of.closed.is_none() && of.text != ERASED && person.sees(of);
            let Some(other) = order::read(self.from, number)?.filter(is_offered) else { continue };
            let other = person.hidden(self.from, &other)?.apply(other);
            let are_generated = matter.is_generated && other.source == crate::step::SOURCE;
            let likeness = if matter.has_reporter_of(&other) {
                OrderLikeness::Reporter
            } else if other.fields.values().any(|value| matter.identifiers.contains(&&**value)) {
                OrderLikeness::Field
            } else if !are_generated && are_alike(&own, &other.text) {
                OrderLikeness::Text
            } else {
                continue;
            };
            found.push((listed(other), likeness));
            if found.len() == SIMILAR_MAX {
                break;
            }
        }
        Ok(found)
    }

    /// Those whose reporter is hidden are left out, or their place in the result would give the reporter away.
    fn open_of_reporter(&self, matter: &Matter<'_>) -> rusqlite::Result<Vec<i64>> {
        let (person, mut numbers) = (self.person(), Vec::new());
        let ways = [("phone", matter.phone), ("body ->> '$.reporter.customer'", matter.customer)];
        for (column, value) in ways.into_iter().filter(|way| way.1.is_some()) {
            let theirs = format!("{column} = ?1 AND ending IS NULL ORDER BY number DESC LIMIT 6");
            for other in order::those(self.from, &theirs, [value])? {
                numbers.extend(person.knows_reporter(self.from, &other)?.then_some(other.number));
            }
        }
        Ok(numbers)
    }
}

impl Matter<'_> {
    /// A number may have changed hands, so it counts only if one of the two has no customer.
    fn has_reporter_of(&self, other: &WorkOrder) -> bool {
        match self.customer.zip(other.reporter.customer.as_deref()) {
            Some((own, theirs)) => own == theirs,
            None => self.phone.is_some() && self.phone == other.reporter.phone.as_deref(),
        }
    }
}
