//! The flows that a campaign's texts and questions make. Key 9 puts the listener on the do-not-call list.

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
    let flow = json!({ "start": "say", "language": settings.language, "variables": declarations(settings), "steps": steps });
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
        "retries": 0, "first_digit_ms": 3_000, "on_failure": next,
    });
    Steps::from_iter([
        ("say".into(), say),
        (
            "opt_out".into(),
            json!({ "do": "set", "variables": { OPT_OUT: "yes" }, "next": "opted_out" }),
        ),
        ("opted_out".into(), json!({ "do": "play", "prompts": confirmed, "next": "end" })),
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
            })
        } else {
            json!({ "do": "menu", "prompts": prompts, "choices": choices, "retries": 1, "on_failure": next })
        };
        steps.insert(step(at), ask);
    }
    let thanks = said(settings, "Thank you. Goodbye.", "谢谢，再见。");
    steps.insert("thanks".into(), json!({ "do": "play", "prompts": thanks, "next": "end" }));
    Some(source(settings, "agentless", steps))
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
