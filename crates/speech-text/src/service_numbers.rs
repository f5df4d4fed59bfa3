//! Tells a short telephone number, which is read digit by digit, from an amount: "dial 120", but "120 minutes".

use crate::scan::is_counted;

/// Telephone numbers in any sentence that has one of the words below.
const WELL_KNOWN: &str = "110 111 112 114 119 120 122 311 411 911 988 999";

/// Any number right after one of these is a telephone number.
const DIALLING: &str = "dial dialing dialling call calling ring phone telephone hotline extension \
                        拨 拨打 拨通 致电 呼叫 电话 热线 分机";

const EMERGENCY: &str =
    "emergency emergencies police ambulance fire contact 打 警 救 紧急 消防 联系";

/// Whether these digits, between two texts, are a number to dial.
pub(crate) fn is_dialled(digits: &str, before: &str, after: &str) -> bool {
    const STOPS: [char; 7] = ['.', '!', '?', '\n', '。', '！', '？'];
    let before = before.rsplit(STOPS).next().unwrap_or_default().to_lowercase();
    let after = after.split(STOPS).next().unwrap_or_default().trim_start().to_lowercase();
    let next = words(&after).next().unwrap_or_default();
    let is_plural = next.len() > 3 && next.ends_with('s') && !next.ends_with("ss");
    let counts = is_plural || is_counted(&after) && !after.starts_with("人工");
    if digits.len() < 3 || counts {
        return false;
    }
    let lead = before.trim_end_matches([' ', ':', '：', '*', '"', '“', '是']);
    let is_last = |cue: &str| {
        if cue.is_ascii() { words(lead).last() == Some(cue) } else { lead.ends_with(cue) }
    };
    let sentence = format!("{before} {after}");
    let is_said = |cue: &str| {
        if cue.is_ascii() {
            words(&sentence).any(|word| word == cue)
        } else {
            sentence.contains(cue)
        }
    };
    let is_about_calling = DIALLING.split(' ').chain(EMERGENCY.split(' ')).any(is_said);
    digits == "911"
        || DIALLING.split(' ').any(is_last)
        || WELL_KNOWN.split(' ').any(|known| known == digits)
            && (is_about_calling || sentence.trim().is_empty())
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphabetic())
}
