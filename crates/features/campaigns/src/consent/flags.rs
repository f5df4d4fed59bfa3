//! Finds the fields of a lead that look like a request not to be called, but whose meaning only a planner knows.
//!
//! Each becomes a question of the form `column = value`, which is asked and answered like an unclear consent value.

use std::collections::BTreeMap;

use tandem_sheets::cells::is_among;
use tandem_store::words::squeezed;

use super::words::{self, Reading};

/// Stands between the column and its value.
const SEPARATOR: &str = " = ";

/// Parts of headings under which anything but a no is suspect.
const FORBIDDING: &str = "donot dont optout optedout unsub suppress blacklist blocked exclud robinson litigat deceased sperr \
    widerspr 禁呼 勿扰 打扰 退订 黑名单 屏蔽";
const FORBIDDING_WORDS: &str = "dnc dnd tps ctps";

/// Parts of headings under which a yes or a no may forbid the call.
const PERMITTING: &str = "consent optin permi allow refus remove marketing tocall nocall tocontact nocontact anruf werbung \
    同意 授权 允许 拒 营销 联系 呼叫 外呼 来电";
const PERMITTING_WORDS: &str = "call calls calling contact phone dial stop block skip flag";

/// Words of headings whose 0 and 1 are numbers, and of those that are about another way to reach somebody.
const UNRELATED_WORDS: &str = "count code attempts id number type mail email newsletter";

/// Headings of free text, and what a request looks like there.
const REMARKS: &str = "note notes comment comments remark remarks memo status 备注 状态";
const REQUESTS: &str = "removeme takemeoff donotcall dontcall donotcontact stopcalling nomorecalls 不要再打 别再打 不要打 勿扰";

/// The questions about a lead's fields. `reading` is what [`words::of_lead`] says of it.
pub(crate) fn questions(
    fields: &BTreeMap<String, String>,
    reading: Reading,
) -> impl Iterator<Item = String> {
    suspects(fields, reading).map(|(name, value)| question(name, value))
}

/// The fields that those questions are about.
pub(super) fn suspects(
    fields: &BTreeMap<String, String>,
    reading: Reading,
) -> impl Iterator<Item = (&String, &String)> {
    let is_suspect = move |name: &str, value: &str| match words::read_field(name, value) {
        // A missing consent would hide an unclear value in another column.
        Some(own) => own == Reading::Unclear && reading == Reading::No,
        None => looks_like_refusal(name, value) && !words::is_flag(name),
    };
    fields.iter().filter(move |(name, value)| is_suspect(name, value))
}

pub(super) fn question(name: &str, value: &str) -> String {
    format!("{name}{SEPARATOR}{:.60}", value.trim())
}

/// Whether a text has the form of such a question.
pub(crate) fn is_question(text: &str) -> bool {
    text.contains(SEPARATOR)
}

/// Whether a field with this name may forbid calls.
pub(crate) fn is_suspect_heading(name: &str) -> bool {
    has(name, FORBIDDING, FORBIDDING_WORDS) || has(name, PERMITTING, PERMITTING_WORDS)
}

fn looks_like_refusal(name: &str, value: &str) -> bool {
    if is_among(name, REMARKS) {
        let text = squeezed(value);
        return REQUESTS.split(' ').any(|request| text.contains(request));
    }
    let is_suspect = if has(name, FORBIDDING, FORBIDDING_WORDS) {
        words::read(value) != Reading::No
    } else {
        words::yes_or_no(value).is_some() && has(name, PERMITTING, PERMITTING_WORDS)
    };
    is_suspect && !name.split('_').any(|word| is_among(word, UNRELATED_WORDS))
}

fn has(name: &str, parts: &str, whole_words: &str) -> bool {
    let joined = name.replace('_', "");
    parts.split(' ').any(|part| joined.contains(part))
        || name.split('_').any(|word| is_among(word, whole_words))
}
