//! What both services say alike: what a customer's deed buys, and the text of what is no text.
//!
//! Words of ours stand in brackets, so that an agent does not take them for the customer's.

use tandem_channel_api::Budget;

/// What a customer's message buys, for 48 hours.
pub(super) const MESSAGES_BOUGHT: u32 = 5;

/// For a message that was written at this Unix second.
pub(super) fn budget_of_message(written: Option<i64>) -> Budget {
    budget(MESSAGES_BOUGHT, 48 * 3600, written)
}

/// For a click in a menu, a scan, or following the account.
pub(super) fn budget_of_click(clicked: Option<i64>) -> Budget {
    budget(3, 60, clicked)
}

/// The service counts from its own moment, which is never later than now.
pub(super) fn budget(messages: u32, seconds: i64, from: Option<i64>) -> Budget {
    let now = jiff::Timestamp::now().as_second();
    Budget { messages, until: (from.map_or(now, |from| from.min(now).max(0)) + seconds) * 1000 }
}

/// `[kind]` and those of the details that there are, each on its line.
pub(super) fn described(kind: &str, details: &[&str]) -> String {
    let details: Vec<_> = details.iter().copied().filter(|detail| !detail.is_empty()).collect();
    format!("[{kind}] {}", details.join("\n")).trim_end().into()
}

/// For a type that is newer than this program.
pub(super) fn unreadable(kind: &str) -> String {
    format!("[a message that cannot be shown here: {kind}]")
}
