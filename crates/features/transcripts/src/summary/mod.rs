//! The summary of a call: facts from its record, the request and what was agreed, each with the lines that it rests on.
//!
//! `quoted` chooses sentences by rules, and `prose` checks those of a language model. Nothing is stored.

pub(crate) mod prose;
mod quoted;
mod words;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::flow::DIALOGUE;
use tandem_center::{Cdr, Direction};

pub(crate) use self::quoted::quoted;
use crate::transcript::{Line, clock};

/// Characters of a model's summary. A longer one is refused.
pub(crate) const CHARS_MAX: usize = 1_000;

/// Quotations are chosen to fit into this. Bytes give about the same reading time in both languages.
pub(crate) const BYTES_MAX: usize = 1_000;

/// A longer quotation ends in an ellipsis.
const QUOTATION_BYTES_MAX: usize = 210;

/// What a point of a summary states.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "CallSummaryPointKind")]
pub(crate) enum PointKind {
    /// What the customer wanted.
    Request,
    /// What was promised or done.
    Agreed,
    /// Something else, such as a number or a refusal.
    Detail,
}

/// One statement of a summary.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "CallSummaryPoint")]
pub(crate) struct Point {
    /// What it states.
    pub(crate) kind: PointKind,
    /// A quotation, or the model's sentence.
    pub(crate) text: String,
    /// The lines that it rests on. Empty if none was found for the model's sentence.
    pub(crate) lines: Vec<Line>,
}

/// See the file.
#[derive(Debug)]
pub(crate) struct Summary {
    pub(crate) facts: String,
    pub(crate) language: SummaryLanguage,
    /// When the recording begins, in Unix milliseconds.
    pub(crate) began: i64,
    pub(crate) points: Vec<Point>,
}

impl Summary {
    /// As a note. Each point ends with its time in the recording.
    pub(crate) fn text(&self) -> String {
        let mut text = self.facts.clone();
        for point in &self.points {
            let label = match point.kind {
                PointKind::Request => self.language.pick("Request: ", "诉求："),
                PointKind::Agreed => self.language.pick("Agreed: ", "约定："),
                PointKind::Detail => self.language.pick("Detail: ", "详情："),
            };
            text.extend(["\n", label, &point.text]);
            if let Some(line) = point.lines.first() {
                text.extend([" [", &clock(line.from - self.began), "]"]);
            }
        }
        text
    }
}

/// The language of a summary's own words.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum SummaryLanguage {
    /// English.
    #[default]
    En,
    /// Chinese.
    Zh,
}

impl SummaryLanguage {
    fn pick<T>(self, english: T, chinese: T) -> T {
        match self {
            Self::En => english,
            Self::Zh => chinese,
        }
    }
}

/// What the record says, and what the caller told the flow.
pub(crate) fn facts(cdr: &Cdr, queue: Option<&str>, language: SummaryLanguage) -> String {
    let mut facts = vec![match cdr.direction {
        Direction::Inbound => language.pick("Inbound call", "呼入").to_owned(),
        Direction::Outbound => language.pick("Outbound call", "呼出").to_owned(),
    }];
    let mut add = |english: &str, chinese: &str, value: String| {
        facts.push(format!("{} {value}", language.pick(english, chinese)));
    };
    if let Some(queue) = queue {
        add("queue", "队列", shortened(queue));
    }
    add("talk time", "通话时长", clock(cdr.talk_ms.cast_signed()));
    if cdr.hold_ms > 0 {
        add("on hold", "保持", clock(cdr.hold_ms.cast_signed()));
    }
    if cdr.transfers > 0 {
        add("transfers:", "转接次数", cdr.transfers.to_string());
    }
    let mut text = facts.join(language.pick(", ", "，")) + language.pick(".", "。");
    if let Some((_, said)) = cdr.variables.iter().find(|(name, _)| name == DIALOGUE) {
        text += &quotation(language.pick("In the voice menu: ", "语音导航中："), said);
    }
    text
}

fn quotation(label: &str, text: &str) -> String {
    format!("\n{label}“{}”", shortened(text))
}

fn shortened(text: &str) -> String {
    match text.len() > QUOTATION_BYTES_MAX {
        true => format!("{}…", &text[..text.floor_char_boundary(QUOTATION_BYTES_MAX)]),
        false => text.to_owned(),
    }
}
