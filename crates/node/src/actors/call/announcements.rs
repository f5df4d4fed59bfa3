//! What a network's announcement says about the called number, from its recognised words.
//!
//! A ringback tone may be an advertisement with any words. So a reason counts only beside the words with which networks address
//! the caller, and never when the caller is asked to stay.

use tandem_center::FailureReason;

const OF_THE_CALLED: [&str; 8] = [
    "拨打的",
    "呼叫的",
    "拨叫的",
    "number you",
    "subscriber you",
    "phone you",
    "person you",
    "reached a number",
];

/// Somebody may still answer: after call waiting, a company's greeting, or as a mailbox.
const OF_RINGING: [&str; 12] = [
    "不要挂",
    "请勿挂",
    "请稍等",
    "欢迎",
    "留言",
    "hold on",
    "please hold",
    "stay on the line",
    "welcome",
    "thank you for calling",
    "leave a message",
    "leave your message",
];

/// The first that fits counts, so a dead number comes last.
const REASONS: [(FailureReason, &[&str]); 4] = [
    (FailureReason::Busy, &["正在通话", "用户正忙", "is busy"]),
    (
        FailureReason::SwitchedOff,
        &[
            "关机",
            "无法接通",
            "不在服务区",
            "switched off",
            "powered off",
            "power off",
            "service area",
            "cannot be reached",
            "not reachable",
        ],
    ),
    (
        FailureReason::Suspended,
        &[
            "停机",
            "暂停服务",
            "suspended",
            "out of service",
            "temporarily disconnected",
            "temporarily not in service",
        ],
    ),
    (
        FailureReason::InvalidNumber,
        &[
            "空号",
            "号码不存在",
            "not in service",
            "no longer in service",
            "does not exist",
            "has been disconnected",
        ],
    ),
];

/// Why the called party cannot be reached, if this is an announcement that says so.
pub(super) fn reason(text: &str) -> Option<FailureReason> {
    let text = text.to_lowercase();
    let has = |phrases: &[&str]| phrases.iter().any(|phrase| text.contains(phrase));
    let (reason, _) = REASONS.iter().find(|(_, phrases)| has(phrases))?;
    (has(&OF_THE_CALLED) && !has(&OF_RINGING)).then_some(*reason)
}

#[cfg(test)]
mod tests {
    use FailureReason::{Busy, InvalidNumber, Suspended, SwitchedOff};

    use super::*;

    #[test]
    fn each_announcement_gives_its_reason() {
        for (text, wanted) in [
            ("对不起，您拨打的号码是空号，请查证后再拨。", InvalidNumber),
            ("您所拨叫的号码不存在。", InvalidNumber),
            ("The number you have dialed is not in service.", InvalidNumber),
            ("Sorry, the number you dialed does not exist.", InvalidNumber),
            ("You have reached a number that has been disconnected.", InvalidNumber),
            ("The number you called is no longer in service.", InvalidNumber),
            ("您好，您拨打的电话已关机。", SwitchedOff),
            ("您拨打的电话暂时无法接通，请稍后再拨。", SwitchedOff),
            ("您呼叫的用户不在服务区。", SwitchedOff),
            ("The mobile phone you have called is switched off.", SwitchedOff),
            ("Sorry, the subscriber you dialed is power off.", SwitchedOff),
            ("The subscriber you dialed is powered off.", SwitchedOff),
            ("The subscriber you dialed is not in service area.", SwitchedOff),
            ("The person you are calling cannot be reached.", SwitchedOff),
            ("The number you are calling is not reachable.", SwitchedOff),
            ("对不起，您拨打的电话已停机。", Suspended),
            ("您拨打的号码已暂停服务。", Suspended),
            ("The number you dialed is out of service.", Suspended),
            ("The number you dialed has been suspended.", Suspended),
            ("The number you dialed has been temporarily disconnected.", Suspended),
            ("The number you dialed is temporarily not in service.", Suspended),
            ("您拨打的电话正在通话中，请稍后再拨。", Busy),
            ("您拨打的用户正忙。", Busy),
            ("The subscriber you dialed is busy now. Please redial later.", Busy),
        ] {
            assert_eq!(reason(text), Some(wanted), "{text}");
        }
    }

    #[test]
    fn advertisements_call_waiting_and_mailboxes_give_none() {
        for text in [
            "专业空号检测，停机关机一查便知。",
            "欢迎致电东方通信，您拨打的号码是空号检测热线。",
            "Is your lift not in service? We repair it today.",
            "Thank you for calling. If the person you need is busy, we call back.",
            "Welcome. If the person you need is busy, we call back.",
            "您拨打的电话正在通话中，请不要挂机。",
            "您拨打的电话正在通话中，请勿挂机。",
            "您拨打的用户正忙，请稍等。",
            "The subscriber you dialed is busy now. Please hold on.",
            "The person you are calling is busy. Please hold.",
            "The person you are calling is busy. Stay on the line.",
            "您拨打的电话已关机，请在提示音后留言。",
            "The person you are calling cannot be reached. Please leave a message.",
            "The phone you are calling is switched off. Leave your message after the tone.",
            "您拨打的电话是国际长途。",
            "您的电话已欠费停机。",
        ] {
            assert_eq!(reason(text), None, "{text}");
        }
    }
}
