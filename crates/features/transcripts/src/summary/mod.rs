//! The summary of a call without a language model: facts from its record, and sentences that were said.
//!
//! It quotes what the customer wanted, what the agent promised, and numbers. It rewords nothing, so it can leave something out but
//! cannot invent anything.

pub(crate) mod prose;

use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::flow::DIALOGUE;
use tandem_center::{Cdr, Direction};
use tandem_store::words::{folded, is_dense};

use crate::transcript::{Line, Speaker, clock};

/// A note has 1,024 bytes.
pub(crate) const BYTES_MAX: usize = 1_000;

/// A longer quotation ends in an ellipsis.
const QUOTATION_BYTES_MAX: usize = 210;

/// Sentences of each kind.
const OF_A_KIND: usize = 2;

/// A sentence says something if it has so many words besides small talk. Two Chinese characters count as one.
const WORDS_MIN: usize = 2;

const SMALL_TALK: &str = "a about afternoon all alright am an and anything are be bye call calling can could day do else evening fine for \
    good goodbye great have hello help hi how i i'll i'm is it it's just let lovely may me moment morning much my name nice no of oh ok okay \
    one perfect please right see so sorry speaking sure thank thanks that that's the there this to today um very we welcome well what will \
    with yeah yes you you're your";
const SMALL_TALK_ZH: &str = "请问有什么可以帮 很高兴为您服务 还有其他问题 祝您生活愉快 不客气 没问题 没有了 知道了 请稍等 您好 你好 谢谢 感谢 来电 再见 好的 是的 请问 喂 嗯 啊 吗 的 了 您 你 我";

/// What marks a sentence of an agent as a promise, or as something done.
const PROMISES: &str =
    "will|'ll|going to|i have|i've|we have|we've|会|将|已经|已为|马上|稍后|帮您|给您|为您";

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

/// The facts, and as many telling sentences as a note has room for, in the order in which they were said.
pub(crate) fn quoted(facts: String, lines: &[Line], language: SummaryLanguage) -> String {
    let said = lines.iter().flat_map(|line| sentences(&line.text).map(|text| (line.speaker, text)));
    let said: Vec<(Speaker, &str)> =
        said.filter(|(_, text)| words(text) >= WORDS_MIN || has_number(text)).collect();
    let those = |is_wanted: fn(Speaker, &str) -> bool| -> Vec<usize> {
        (0..said.len()).filter(|at| is_wanted(said[*at].0, said[*at].1)).collect()
    };
    let requests = those(|speaker, _| speaker == Speaker::Customer);
    let mut promises = those(|speaker, text| speaker != Speaker::Customer && is_promise(text));
    if promises.is_empty() {
        promises.extend(those(|speaker, _| speaker != Speaker::Customer).pop());
    }
    // What was promised last is what holds.
    promises.reverse();
    let numbers = those(|_, text| has_number(text));

    let (mut chosen, mut bytes) = (Vec::<(usize, String)>::new(), facts.len());
    for rank in 0..OF_A_KIND {
        for &at in [&requests, &promises, &numbers].into_iter().filter_map(|kind| kind.get(rank)) {
            let label = match said[at].0 {
                Speaker::Customer => language.pick("Customer: ", "客户："),
                Speaker::Agent => language.pick("Agent: ", "坐席："),
                Speaker::Other => language.pick("Other party: ", "第三方："),
            };
            let line = quotation(label, said[at].1);
            if bytes + line.len() <= BYTES_MAX && chosen.iter().all(|(_, other)| *other != line) {
                bytes += line.len();
                chosen.push((at, line));
            }
        }
    }
    chosen.sort();
    chosen.into_iter().fold(facts, |text, (_, line)| text + &line)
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

/// A full stop ends a sentence only before a space, so that "12.50" stays whole.
fn sentences(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split_inclusive(['。', '！', '？', '!', '?']);
    parts.flat_map(|part| part.split_inclusive(". ")).map(str::trim)
}

/// How many words it has that are not small talk.
fn words(sentence: &str) -> usize {
    let text: String = folded(sentence).collect();
    let rest = SMALL_TALK_ZH.split(' ').fold(text, |text, phrase| text.replace(phrase, " "));
    let characters = rest.chars().filter(|of| is_dense(*of) && of.is_alphanumeric()).count();
    let words = rest.split(|of: char| !of.is_ascii_alphanumeric() && of != '\'');
    let is_telling = |word: &&str| !word.is_empty() && SMALL_TALK.split(' ').all(|of| of != *word);
    words.filter(is_telling).count() + characters / 2
}

fn is_promise(sentence: &str) -> bool {
    let text: String = folded(sentence).collect();
    PROMISES.split('|').any(|cue| text.contains(cue))
}

/// What is left of a masked card number has no place in a note.
fn has_number(sentence: &str) -> bool {
    sentence.bytes().filter(u8::is_ascii_digit).count() >= 2 && !sentence.contains('*')
}
