//! Choices, and free text that the customer introduces as such.

use std::ops::Range;

use super::names::introduced;
use super::{Kind, Search};

/// Words that introduce a topic.
const ABOUT: &str = "about|regarding|concerning|related to|news on|关于|有关|有关于";

/// "Keyword: X", 内容改成X. The text runs until a clause begins with the name of another field.
pub(super) fn find_named(search: &mut Search<'_>) {
    let said = search.said;
    for field in search.fields_of(Kind::Text).collect::<Vec<_>>() {
        let is_asked = search.context.asked == Some(field);
        let start = search.names.of(field).find_map(|name| {
            // An answer may use the field's name: "the lift is broken and the problem is getting worse".
            if is_asked && said.skip(0, "the|my|我的") < name.start || said.is(name.start, ABOUT)
            {
                return None;
            }
            let needs_no_marker =
                said.is(name.start, "saying|that says|keyword|search for|关键词|关键字|搜索");
            let direct = || {
                said.then(name.end, "saying|that says|to say|说")
                    .or(needs_no_marker.then_some(name.end))
            };
            introduced(said, &name).or_else(|| direct().filter(|at| !said.is(*at, "is|不对|错")))
        });
        let Some(start) = start else { continue };
        let names_another = |at: usize| {
            let name = search.names.starting_at(said.skip(at, "and|the|my|我的|我"));
            name.is_some_and(|of| of.0 != field)
        };
        let end = (start + 1..said.len())
            .find(|at| said.is_break(*at) && names_another(*at))
            .unwrap_or(said.len());
        if start < end && search.is_free(start..end) {
            search.add(field, start..end, Ok(said.original(start..end).to_owned()));
            // A first description may hold other values. A corrected one must not replace them.
            search.taken[start..end].fill(search.fields[field].current.is_some());
        }
    }
}

/// "News about X", 关于X的新闻, unless X is the value of another field.
pub(super) fn find_topic(search: &mut Search<'_>) {
    let said = search.said;
    let is_open = |field: &usize| {
        let is_answer = search
            .context
            .asked
            .is_some_and(|asked| asked == *field || search.fields[*field].current.is_some());
        !is_answer && search.candidates_of(*field).next().is_none()
    };
    let Some(field) = search.fields_of(Kind::Text).find(is_open) else { return };
    let start = (0..said.len()).find_map(|at| {
        let start = said.phrase(at, ABOUT)?;
        let is_other_sense = said.follows(at, "what|how|sorry|forget|at|for|was|tell me|没")
            || said.is(start, "to|部门|系");
        let is_estimate = crate::numerals::cardinal(said, start).is_some()
            && !said.is_han(at)
            && !said.is(start + 1, "g|d");
        (!is_other_sense && !is_estimate && !said.is_break(start)).then_some(start)
    });
    let Some(start) = start else { return };
    let end = said.clause_end(start);
    let end = (start + 1..end).rfind(|at| said.word(*at) == "的").unwrap_or(end);
    let end = said.phrase_before(end, "please|thanks|instead|方面|新闻").unwrap_or(end);
    let says_more =
        |at: usize| !search.taken[at] && !said.is(at, "the|a|it|this|that|something|news|这|那|个");
    if (start..end).any(says_more) {
        search.add(field, start..end, Ok(said.original(start..end).to_owned()));
    }
}

pub(super) fn find_choices(search: &mut Search<'_>) {
    for field in
        search.fields_of(Kind::Choice).chain(search.fields_of(Kind::Subject)).collect::<Vec<_>>()
    {
        for (words, value) in choices(search, field) {
            if search.is_free(words.clone()) {
                search.add(field, words, Ok(value));
            }
        }
    }
}

/// The field's choices that the sentence mentions, longest first.
pub(super) fn choices(search: &Search<'_>, field: usize) -> Vec<(Range<usize>, String)> {
    let mut found = Vec::new();
    for (value, phrases) in &search.fields[field].choices {
        // A value such as "1" is a code, and nothing that a customer says.
        let own = Some(value).filter(|value| value.len() > 2);
        let places = phrases.iter().chain(own).flat_map(|phrase| search.said.find(phrase));
        found.extend(places.map(|words| (words, value.clone())));
    }
    found.sort_by_key(|of| (std::cmp::Reverse(of.0.len()), of.0.start));
    found
}
