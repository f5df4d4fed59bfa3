//! The keys by which a flow listens, and the step `stream`.

use std::collections::BTreeMap;

use super::reader::{Fields, Value};
use super::steps::{Kind, ReadStep};
use crate::flow::speech::{ANNOUNCED, DIALOGUE, HEARD, PHRASES_MAX};
use crate::flow::{Expect, Speech, Spoken, Step, StepName, StreamStep, Template};

/// Characters of a phrase. Anything longer is a sentence that nobody says word for word.
const PHRASE_CHARS_MAX: usize = 60;

/// How long an outside bot may have a call: less than the time after which any action counts as lost.
const STREAM_SECONDS_MAX: u32 = 840;

/// The keys at the top of a flow.
#[derive(Debug)]
pub(super) struct Top<'a> {
    person: Option<Value<'a>>,
    do_not_call: Option<Value<'a>>,
    announce: Option<Value<'a>>,
}

impl<'a> Top<'a> {
    pub(super) fn read(top: &Fields<'a>) -> Self {
        let [person, do_not_call, announce] =
            ["person", "do_not_call", "announce"].map(|key| top.optional(key));
        Self { person, do_not_call, announce }
    }

    /// How the flow listens, if it does. Adds the targets that every listening step has.
    pub(super) fn speech(&self, steps: &mut [ReadStep<'a>], language: &Template) -> Option<Speech> {
        let given = [&self.person, &self.do_not_call, &self.announce];
        let listens = |step: &ReadStep<'_>| step.spoken.is_some() || step.kind == Some(Kind::Bot);
        if !steps.iter().any(listens) {
            for value in given.into_iter().flatten() {
                value.error(format!(
                    "{} has no effect: no step has `phrases` or `speech`, and there is no `bot`",
                    value.what
                ));
            }
            return None;
        }
        let target = |value: &Option<Value<'a>>| {
            value.as_ref().and_then(|value| Some((value.text()?, value.at())))
        };
        let (person, do_not_call) = (target(&self.person), target(&self.do_not_call));
        for step in steps.iter_mut().filter(|step| listens(step)) {
            step.targets.extend(person.into_iter().chain(do_not_call));
        }
        let first_queue =
            steps.iter().find(|step| step.kind == Some(Kind::Enqueue)).map(|step| step.name);
        let spoken: BTreeMap<StepName, Spoken> = steps
            .iter_mut()
            .filter_map(|step| Some((step.name.into(), step.spoken.take()?)))
            .collect();
        Some(Speech {
            language: language.clone(),
            person: person.map(|(name, _)| name).or(first_queue).map(StepName::from),
            do_not_call: do_not_call.map(|(name, _)| name.into()),
            announce: self.announce.as_ref().and_then(Value::boolean).unwrap_or(true),
            is_written: !spoken.is_empty() || given.iter().any(|value| value.is_some()),
            steps: spoken,
        })
    }
}

/// What a menu or a collection accepts besides keys. Mistakes are noted.
pub(super) fn spoken(
    fields: &Fields<'_>,
    kind: Kind,
    step: Option<&Step>,
    language: &Template,
) -> Option<Spoken> {
    let [phrases, prompts, confirm] =
        ["phrases", "spoken_prompts", "confirm"].map(|key| fields.optional(key));
    let [speech, read_back] = ["speech", "read_back"]
        .map(|key| (kind == Kind::Collect).then(|| fields.optional(key)).flatten());
    let Some(at) = phrases.as_ref().or(speech.as_ref()).map(Value::at) else {
        for value in [prompts, confirm, read_back].into_iter().flatten() {
            value.error(format!("{} has no effect without `phrases` or `speech`", value.what));
        }
        return None;
    };
    [HEARD, DIALOGUE, ANNOUNCED].iter().for_each(|name| fields.notes.sets(name, at));
    let expect = speech.and_then(|value| {
        value.one_of(&[("digits", Expect::Digits), ("sentence", Expect::Sentence)])
    });
    let phrases = phrases.and_then(|value| read_phrases(&value, step)).unwrap_or_default();
    let confirmed = |value: &Value<'_>| {
        let key = value.scalar()?;
        if !phrases.iter().any(|(_, known)| *known == key) {
            value.error(format!("`{key}` has no phrases that could be confirmed"));
        }
        Some(key)
    };
    let confirm = confirm.and_then(|value| value.list()).unwrap_or_default();
    Some(Spoken {
        expect: expect.unwrap_or(Expect::Choice),
        prompts: prompts.and_then(|value| value.prompts(language)).unwrap_or_default(),
        confirm: confirm.iter().filter_map(confirmed).collect(),
        read_back: read_back.and_then(|value| value.boolean()).unwrap_or(true),
        phrases,
    })
}

fn read_phrases(value: &Value<'_>, step: Option<&Step>) -> Option<Vec<(String, String)>> {
    let mut phrases: Vec<(String, String)> = Vec::new();
    for (key, list) in value.table()?.iter() {
        let name = key.get_ref().to_string();
        if matches!(step, Some(Step::Menu(menu)) if !menu.choices.contains_key(&name)) {
            value.notes.error(
                key.span().start,
                format!("`{name}` has phrases, but is not one of the `choices`"),
            );
        }
        let list = Value::new(value.notes, list, format!("`{name}` of {}", value.what));
        for item in list.list().unwrap_or_default() {
            let Some(phrase) = item.text().map(str::trim) else { continue };
            if !phrase.chars().any(char::is_alphanumeric)
                || phrase.chars().count() > PHRASE_CHARS_MAX
            {
                item.error(format!(
                    "a phrase has words, and at most {PHRASE_CHARS_MAX} characters"
                ));
            } else if phrases.len() == PHRASES_MAX {
                item.error(format!("a step has at most {PHRASES_MAX} phrases"));
                return None;
            } else if phrases.iter().any(|(known, _)| known.eq_ignore_ascii_case(phrase)) {
                item.error(format!("the phrase `{phrase}` is given twice"));
            }
            phrases.push((phrase.to_owned(), name.clone()));
        }
    }
    Some(phrases)
}

pub(super) fn stream(fields: &Fields<'_>, [next, on_error]: [Option<StepName>; 2]) -> Option<Step> {
    let url = fields.required("url").and_then(|value| {
        let url = value.text()?;
        let rest = url.strip_prefix("ws://").or(url.strip_prefix("wss://"));
        if rest.is_none_or(|rest| rest.is_empty() || rest.contains([' ', '{'])) {
            value.error(format!(
                "{} must begin with `ws://` or `wss://`, and has no variables: use `parameters`",
                value.what
            ));
            return None;
        }
        Some(url.to_owned())
    });
    let parameters =
        fields.optional("parameters").map_or(Some(BTreeMap::new()), |value| value.templates());
    let save = fields.optional("save").map_or(Some(BTreeMap::new()), |value| value.save());
    let seconds_max = fields.number("seconds_max", 1..=STREAM_SECONDS_MAX, 600);
    Some(Step::Stream(StreamStep {
        url: url?,
        parameters: parameters?,
        save: save?,
        seconds_max: seconds_max?,
        next: next?,
        on_error: on_error?,
    }))
}
