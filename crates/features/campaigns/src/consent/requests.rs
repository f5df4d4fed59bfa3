//! Recognises a request not to be called in free text, such as a note. A match holds a lead, and a planner decides.

use std::collections::HashSet;
use std::sync::LazyLock;

use tandem_sheets::cells::is_among;

/// Words that say so wherever they stand, and those that do only as a whole cell.
const MARKS: &str = "dnc dncl dncc dnd donotcall dontcall donotcontact blacklist blacklisted litigator deceased verstorben werbesperre";
const ALONE: &str = "stop remove withdrawn revoked refused dead died 已故 死亡 拒绝";

/// Words that may be about mail, depending on their column.
const OPT_OUTS: &str = "unsubscribe unsubscribed unsub optout optedout";
const OPT_OUT_PHRASES: [&str; 4] = [" opt out ", " opted out ", " opts out ", " opting out "];

const PHRASES: &str = "remove me|remove my|remove from|removed from list|me off|off the list|off your list|off our list|off list|\
    me alone|passed away|nicht anrufen|nicht mehr anrufen|keine anrufe|refused in campaign";
const PHRASES_ZH: &str = "不要再打 别再打 不要打 别打电话 别打了 勿扰 免打扰 请勿打扰 禁呼 禁止呼叫 禁止外呼 黑名单 拒绝联系 拒绝来电 拒绝电话 \
    拒绝营销 不要联系 不要再联系 别联系 别再联系 不再联系 勿联系 勿来电 撤回同意 撤回授权 取消授权 已撤回 去世 过世";

/// A request is one of `NEGATIONS`, any of `LINKS`, and one of `CONTACTS`: "asked not to be called".
const NEGATIONS: &str = "no not never dont doesnt stop quit cease refuses refused";
const LINKS: &str = "to be ever more further any all longer want wants wish wishes like receive us sales phone cold future";
const CONTACTS: &str = "call calls calling contact contacting disturb marketing consent permission";

/// With one of these, a "no" reports what has happened: "no contact yet".
const REPORTS: &str = "yet missed";

/// Every request has one of these words, and most cells have none.
static KNOWN: LazyLock<HashSet<&str>> = LazyLock::new(|| {
    let lists = [MARKS, OPT_OUTS, NEGATIONS, PHRASES, "consent permission"];
    lists.into_iter().chain(OPT_OUT_PHRASES).flat_map(|list| list.split([' ', '|'])).collect()
});

/// Whether a text asks for no calls. `is_about_mail`: an opt-out in its column is one from mail.
pub(crate) fn is_request(text: &str, is_about_mail: bool) -> bool {
    let is_address = !text.contains(' ') && (text.contains('@') || text.contains("://"));
    if is_address || !text.contains(char::is_alphabetic) {
        return false;
    }
    let text = text.to_lowercase().replace(['\'', '’'], "");
    let has_chinese = |phrase: &str| {
        text.match_indices(phrase).any(|(at, _)| !text[..at].ends_with(['未', '非']))
    };
    is_among(text.trim_matches(|sign: char| !sign.is_alphanumeric()), ALONE)
        || !text.is_ascii()
            && (PHRASES_ZH.split(' ').any(has_chinese) || !is_about_mail && has_chinese("退订"))
        || text.split([',', '.', ';', '!', '?', '\n']).any(|clause| asks(clause, is_about_mail))
}

fn asks(clause: &str, is_about_mail: bool) -> bool {
    let words = clause.split(|sign: char| !sign.is_ascii_alphanumeric());
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    if !words.iter().any(|word| KNOWN.contains(word)) {
        return false;
    }
    let is_report = words.iter().any(|word| is_among(word, REPORTS));
    let is_marked = words.iter().enumerate().any(|(at, word)| {
        let before = words[..at].last().copied().unwrap_or_default();
        let is_mark = is_among(word, MARKS) || !is_about_mail && is_among(word, OPT_OUTS);
        is_mark && before != "not"
            || is_among(word, NEGATIONS)
                && before != "did"
                && !(is_report && *word == "no")
                && names_contact(word, &words[at + 1..])
    });
    if is_marked || words.len() < 2 {
        return is_marked;
    }
    let spaced = format!(" {} ", words.join(" "));
    let has = |list: &str| words.iter().any(|word| is_among(word, list));
    let has_phrase = |phrase: &str| {
        spaced.match_indices(phrase).any(|(at, _)| {
            spaced[..at].ends_with(' ') && spaced[at + phrase.len()..].starts_with(' ')
        })
    };
    PHRASES.split('|').any(has_phrase)
        || !is_about_mail && OPT_OUT_PHRASES.iter().any(|phrase| spaced.contains(phrase))
        || has("consent permission") && has("withdrawn withdrew withdraws revoked denied refused")
}

/// Whether the words after a negation name calls. "Not called" and "no phone" only state a fact.
fn names_contact(negation: &str, words: &[&str]) -> bool {
    let mut before = negation;
    for &word in words {
        if is_among(word, CONTACTS)
            || before == "be" && is_among(word, "called contacted phoned rung disturbed")
            || negation != "no" && is_among(word, "phone ring phoning ringing dial")
        {
            return true;
        }
        if !is_among(word, LINKS) {
            return false;
        }
        before = word;
    }
    false
}
