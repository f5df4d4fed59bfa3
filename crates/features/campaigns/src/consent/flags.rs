//! Finds the fields of a lead that look like a request not to be called, but whose meaning only a planner knows.
//!
//! Each becomes a question of the form `column = value`, which is asked and answered like an unclear consent value.

use std::collections::BTreeMap;

use tandem_sheets::cells::{is_among, is_placeholder};

use super::words::{self, Column, Reading};
use super::{FIELD, dates, headings, requests};

/// Stands between the column and its value.
const SEPARATOR: &str = " = ";

/// Fields that an import adds: what is unclear in a skipped row with the same number, and the campaign in which the
/// number has refused, or is on hold.
pub(crate) const OTHER_ROW: &str = "other_row";
pub(crate) const REFUSED_IN: &str = "refused_in_campaign";
pub(crate) const UNCLEAR_IN: &str = "unclear_in_campaign";

/// Parts of headings under which anything but a no is suspect.
const FORBIDDING: &str = "donot dont optout optedout unsub suppress blacklist blocked exclud robinson litigat deceased sperr \
    withdrawn revoked widerspr widerruf 禁呼 勿扰 打扰 退订 黑名单 屏蔽 撤回 拒绝联系 去世";
const FORBIDDING_WORDS: &str = "dnc dnd tps ctps";

/// Parts of headings that are about permission, and words that are so beside one of `CALL_WORDS`. Any value is suspect.
const PERMISSION: &str =
    "consent optin optedin permission gdpr tcpa einwillig erlaub 同意 授权 允许 许可";
const MODAL_WORDS: &str = "may can ok okay allow allows allowed permitted accept accepts want wants preference preferences pref";
const CALL_WORDS: &str = "call calls calling contact phone dial marketing";

/// Parts of headings under which a yes, a no or a refusal may forbid the call.
const PERMITTING: &str = "permi allow refus remove marketing subscribed tocall nocall tocontact nocontact anruf werbung \
    拒 营销 联系 呼叫 外呼 来电 订阅";
const PERMITTING_WORDS: &str = "call calls calling contact phone dial stop block skip flag";

/// Words of headings whose values are no flags, and of those whose 0 and 1 are numbers unless the heading is clear.
const UNRELATED_WORDS: &str = "count amount attempts id token link url";
const NUMBER_WORDS: &str = "code number type";

/// Parts and words of headings whose yes or no states a fact, as in `Phone verified`.
const FACTS: &str = "已联系 联系过 已呼叫 已外呼 hasphone";
const FACT_WORDS: &str = "verified valid primary made qualified back";

/// Words of headings that are about another way to reach somebody.
const MAIL_WORDS: &str = "mail email newsletter";

/// Headings that describe a permission or a call, and do not say whether it is given.
const DETAILS: &str = "时间 日期 来源 编号 方式 结果 联系人 授权人";
const DETAIL_WORDS: &str =
    "date time timestamp at since last source ip method text version name result outcome";

/// The questions about a lead, apart from the one about the value that [`words::of_lead`] returns.
pub(crate) fn questions(consent: Option<&str>, fields: &BTreeMap<String, String>) -> Vec<String> {
    let mut questions =
        Vec::from_iter(suspects(consent, fields).map(|(name, value)| question(name, value)));
    // A no in another column would hide it.
    if let Some(value) = consent.filter(|value| words::read(value) == Reading::Unclear)
        && words::of_lead(consent, fields).0 == Reading::No
    {
        questions.push(question(FIELD, value));
    }
    questions
}

/// The fields that those questions are about.
pub(super) fn suspects<'a>(
    consent: Option<&'a str>,
    fields: &'a BTreeMap<String, String>,
) -> impl Iterator<Item = (&'a String, &'a String)> {
    fields.iter().filter(move |(name, value)| {
        is_suspect(name, value)
            && words::of_lead(consent, fields) != (Reading::Unclear, value.as_str())
    })
}

pub(crate) fn question(name: &str, value: &str) -> String {
    format!("{name}{SEPARATOR}{:.60}", value.trim())
}

/// Whether a text has the form of such a question.
pub(crate) fn is_question(text: &str) -> bool {
    text.contains(SEPARATOR)
}

/// Whether a field with this name may forbid calls.
pub(crate) fn is_suspect_heading(name: &str) -> bool {
    has(name, FORBIDDING, FORBIDDING_WORDS)
        || is_about_permission(name)
        || has(name, PERMITTING, PERMITTING_WORDS)
}

/// Whether only a planner can say that this field allows calls.
pub(crate) fn is_suspect(name: &str, value: &str) -> bool {
    let heading = headings::of(name);
    if let Some(reading) = words::read_field(heading.column, value) {
        return reading == Reading::Unclear;
    }
    if value.trim().is_empty() || !matches!(heading.column, Column::Status | Column::Other) {
        return false;
    }
    [OTHER_ROW, REFUSED_IN, UNCLEAR_IN].iter().any(|added| name.starts_with(added))
        || requests::is_request(value, heading.is_about_mail)
        || heading.may_be_flag && looks_like_flag(name, value)
}

pub(super) fn is_about_mail(name: &str) -> bool {
    has_word(name, MAIL_WORDS) && !has_word(name, "call calls phone")
}

pub(super) fn may_be_flag(name: &str) -> bool {
    !is_about_mail(name) && !has_word(name, UNRELATED_WORDS) && is_suspect_heading(name)
}

fn looks_like_flag(name: &str, value: &str) -> bool {
    let is_detail = || has(name, DETAILS, DETAIL_WORDS);
    if has(name, FORBIDDING, FORBIDDING_WORDS) {
        words::read(value) != Reading::No
    } else if is_about_permission(name) {
        if dates::names_expiry(name) {
            !is_placeholder(value) && !dates::has_future(value)
        } else if is_detail() {
            words::refuses(value) || dates::has_future(value)
        } else {
            !is_placeholder(value)
        }
    } else {
        has(name, PERMITTING, PERMITTING_WORDS)
            && !has_word(name, NUMBER_WORDS)
            && !has(name, FACTS, FACT_WORDS)
            && (words::yes_or_no(value).is_some() || !is_detail() && words::refuses(value))
    }
}

fn is_about_permission(name: &str) -> bool {
    has_part(name, PERMISSION) || has_word(name, MODAL_WORDS) && has_word(name, CALL_WORDS)
}

fn has(name: &str, parts: &str, whole_words: &str) -> bool {
    has_part(name, parts) || has_word(name, whole_words)
}

fn has_part(name: &str, parts: &str) -> bool {
    let joined = name.replace('_', "");
    parts.split(' ').any(|part| joined.contains(part))
}

fn has_word(name: &str, words: &str) -> bool {
    name.split('_').any(|word| is_among(word, words))
}
