//! The flows that a campaign's texts and questions make. Key 9, or "do not call me", puts the listener on the do-not-call
//! list. A question is answered by its key or by the name of its answer.

use std::collections::BTreeSet;

use serde_json::{Map, Value, json};
use tandem_center::dialer::{FlowSource, TERMS_BYTES_MAX};
use tandem_center::flow::Flow;
use tandem_protocol::error::ErrorBody;

use crate::settings::{CampaignLanguage, CampaignSettings, DialingMode};
use crate::texts::{declarations, literal, template};
use crate::{ensure, errors};

/// A flow sets this variable to put the number on the do-not-call list.
pub(crate) const OPT_OUT: &str = "do_not_call";

/// Keeps the names of questions apart from the variables that every flow has.
pub(crate) const ANSWER_PREFIX: &str = "answer_";

/// The answer that is kept when somebody asks for a person.
pub(crate) const ASKED_FOR_PERSON: &str = "asked_for_person";

/// What the terms of a campaign need besides its flows.
const OTHER_TERMS_BYTES: usize = 8 << 10;

type Steps = Map<String, Value>;

fn said<'a>(settings: &CampaignSettings, english: &'a str, chinese: &'a str) -> &'a str {
    match settings.language {
        CampaignLanguage::En => english,
        CampaignLanguage::Zh => chinese,
    }
}

/// A flow that begins with the step `say`.
fn source(settings: &CampaignSettings, name: &str, mut steps: Steps) -> FlowSource {
    steps.insert("end".into(), json!({ "do": "hang_up" }));
    let (listens, has_person) = (steps.contains_key("opt_out"), steps.contains_key("person"));
    let mut flow = json!({ "start": "say", "language": settings.language, "variables": declarations(settings), "steps": steps });
    if listens {
        flow["do_not_call"] = json!("opt_out");
        // The apology for an abandoned call is no dialogue, and has to begin at once.
        flow["announce"] = json!(has_person);
    }
    if has_person {
        flow["person"] = json!("person");
    }
    let text = toml::to_string(&flow).expect("tables, texts and small numbers have a TOML form");
    FlowSource { name: format!("campaign-{name}").into(), text: Some(text.into()) }
}

/// Says a text, offers to opt out, and goes on.
fn with_opt_out(settings: &CampaignSettings, text: &str, next: &str) -> Steps {
    let offer = said(
        settings,
        "To receive no more calls from us, press 9.",
        "如不希望再接到我们的来电，请按 9。",
    );
    let confirmed =
        said(settings, "We will not call you again. Goodbye.", "我们不会再给您来电，再见。");
    let say = json!({
        "do": "menu", "prompts": [template(text), offer], "choices": { "9": "opt_out" },
        "phrases": { "9": [said(settings, "no more calls", "不想再接")] },
        "retries": 0, "first_digit_ms": 3_000, "on_failure": next,
    });
    Steps::from_iter([
        ("say".into(), say),
        (
            "opt_out".into(),
            json!({ "do": "set", "variables": { OPT_OUT: "yes" }, "next": "opted_out" }),
        ),
        (
            "opted_out".into(),
            json!({ "do": "play", "prompts": confirmed, "barge_in": false, "next": "end" }),
        ),
    ])
}

/// What is said to a machine; none without a text.
pub(crate) fn announcement(
    settings: &CampaignSettings,
    name: &str,
    text: &str,
) -> Option<FlowSource> {
    let say = json!({ "do": "play", "prompts": template(text), "barge_in": false, "next": "end" });
    (!text.trim().is_empty())
        .then(|| source(settings, name, Steps::from_iter([("say".into(), say)])))
}

pub(crate) fn abandoned(settings: &CampaignSettings, caller_id: &str) -> FlowSource {
    let digits: Vec<String> =
        caller_id.chars().filter(char::is_ascii_digit).map(String::from).collect();
    let (name, number) = (literal(&settings.name), digits.join(" "));
    let english = format!(
        "This call was from {name}, number {number}. We are sorry that nobody is free to talk."
    );
    let chinese = format!("这是{name}的来电，号码 {number}。很抱歉，现在没有坐席可以与您通话。");
    let own = Some(settings.abandoned_text.trim()).filter(|text| !text.is_empty());
    let text = own.unwrap_or(said(settings, &english, &chinese));
    source(settings, "abandoned", with_opt_out(settings, text, "end"))
}

pub(crate) fn agentless(settings: &CampaignSettings) -> Option<FlowSource> {
    if settings.mode != DialingMode::Agentless {
        return None;
    }
    if let Some(name) = &settings.flow {
        return Some(FlowSource { name: name.as_str().into(), text: None });
    }
    let step = |at: usize| {
        if at < settings.questions.len() { format!("ask_{at}") } else { "thanks".to_owned() }
    };
    let mut steps = with_opt_out(settings, &settings.message, &step(0));
    for (at, question) in settings.questions.iter().enumerate() {
        let (variable, next) = (format!("{ANSWER_PREFIX}{}", question.name), step(at + 1));
        let prompts = template(&question.text);
        let mut choices = Map::from_iter([("9".to_owned(), json!("opt_out"))]);
        for (key, answer) in &question.choices {
            let keep = format!("keep_{at}_{key}");
            choices.insert(key.clone(), json!(keep));
            steps.insert(
                keep,
                json!({ "do": "set", "variables": { &variable: literal(answer) }, "next": next }),
            );
        }
        let ask = if question.choices.is_empty() {
            json!({
                "do": "collect", "prompts": prompts, "variable": variable, "digits_max": question.digits,
                "retries": 1, "next": next, "on_failure": next,
                "speech": "digits", "read_back": question.digits > 1,
            })
        } else {
            let phrases = phrases(&question.choices);
            json!({ "do": "menu", "prompts": prompts, "choices": choices, "phrases": phrases, "retries": 1, "on_failure": next })
        };
        steps.insert(step(at), ask);
    }
    let thanks = said(settings, "Thank you. Goodbye.", "谢谢，再见。");
    steps.insert("thanks".into(), json!({ "do": "play", "prompts": thanks, "next": "end" }));
    steps.extend(asking_for_person(settings));
    Some(source(settings, "agentless", steps))
}

/// Each answer's name, where it has words and no earlier answer has the same.
fn phrases<'a, K: ToString + 'a>(
    choices: impl IntoIterator<Item = (&'a K, &'a String)>,
) -> Map<String, Value> {
    let mut known = BTreeSet::new();
    (choices.into_iter())
        .filter(|(_, name)| {
            name.chars().any(char::is_alphanumeric) && known.insert(name.trim().to_lowercase())
        })
        .map(|(key, name)| (key.to_string(), json!([name])))
        .collect()
}

/// The wish is kept as an answer, which hands the lead to an agent if the campaign hands over any.
fn asking_for_person(settings: &CampaignSettings) -> [(String, Value); 2] {
    let reply = if settings.handover.is_used() {
        said(
            settings,
            "We will ask an agent to call you back. Goodbye.",
            "我们会请坐席给您回电，再见。",
        )
    } else {
        said(
            settings,
            "Sorry, no agent can take this call. Goodbye.",
            "很抱歉，本次通话无法转接坐席，再见。",
        )
    };
    let variable = format!("{ANSWER_PREFIX}{ASKED_FOR_PERSON}");
    [
        (
            "person".into(),
            json!({ "do": "set", "variables": { variable: "yes" }, "next": "no_person" }),
        ),
        (
            "no_person".into(),
            json!({ "do": "play", "prompts": reply, "barge_in": false, "next": "end" }),
        ),
    ]
}

/// Whether the centre will take all flows of these settings.
pub(crate) fn check(settings: &CampaignSettings) -> Result<(), ErrorBody> {
    let flows = [
        agentless(settings),
        Some(abandoned(settings, &settings.caller_id)),
        announcement(settings, "mailbox", &settings.mailbox_text),
        announcement(settings, "screening", &settings.screening_text),
    ];
    let mut bytes = OTHER_TERMS_BYTES;
    for FlowSource { name, text } in flows.into_iter().flatten() {
        let Some(text) = text else { continue };
        bytes += text.len();
        if let Some(mistake) =
            Flow::parse(&name, &text).err().and_then(|all| all.into_iter().next())
        {
            return Err(errors::campaign_flow_invalid(mistake));
        }
    }
    ensure(bytes <= TERMS_BYTES_MAX, || {
        errors::campaign_text_too_long("questions", TERMS_BYTES_MAX / 8)
    })
}

#[cfg(test)]
mod tests {
    use tandem_center::flow::{
        Action, Context, IvrResult, Next, Utterance, Variables, resume, start,
    };

    use super::*;

    /// The variables after a listener has let the message pass, and said these things.
    fn after(words: &[&str]) -> Variables {
        let settings = serde_json::from_value(json!({
            "name": "Survey", "mode": "agentless", "message": "Two questions.",
            "questions": [
                { "name": "service", "text": "How was it?", "choices": { "1": "Good", "2": "Poor", "3": "poor", "4": "?" } },
                { "name": "score", "text": "From 1 to 5?", "digits": 1 },
            ],
        }));
        let flow =
            Flow::parse("survey", &agentless(&settings.unwrap()).unwrap().text.unwrap()).unwrap();
        let mut variables = Variables::default();
        let mut next =
            start(&flow, &mut variables, Context { open: &|_| true, rated: &mut vec![] });
        for words in [None].into_iter().chain(words.iter().map(Some)) {
            let Next::Act(position, Action::Listen(turn)) = &next else { panic!("{next:?}") };
            let result = words.map_or(IvrResult::NoInput, |words| {
                let is_said =
                    |phrase: &&String| words.to_lowercase().contains(&phrase.to_lowercase());
                let phrase = turn.phrases.iter().find(is_said).cloned();
                let digits = words.parse::<u8>().ok().map(|number| number.to_string());
                IvrResult::Heard(Box::new(Utterance { text: (*words).to_owned(), phrase, digits }))
            });
            next = resume(
                &flow,
                position,
                result,
                &mut variables,
                Context { open: &|_| true, rated: &mut vec![] },
            );
        }
        variables
    }

    #[test]
    fn answers_an_opt_out_and_the_wish_for_a_person_can_be_spoken() {
        let answered = after(&["Rather poor", "4"]);
        assert_eq!(
            (answered.get("answer_service"), answered.get("answer_score")),
            (Some("Poor"), Some("4"))
        );
        assert_eq!(after(&["Good", "Please do not call me again"]).get(OPT_OUT), Some("yes"));
        assert_eq!(after(&["I want a person"]).get("answer_asked_for_person"), Some("yes"));
    }
}
