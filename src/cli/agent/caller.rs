//! What the terminal says of a caller: the customer, and the latest calls.

use std::fmt::Write as _;

use jiff::Timestamp;
use tandem_client::protocol::{CustomerView, KnownCaller, PastCall};
use tandem_protocol::words::word;

/// Lines that follow the one of the call.
pub(super) fn known(caller: &KnownCaller) -> String {
    let customers = caller.customer.iter().map(|customer| ("customer", customer));
    let candidates = caller.candidates.iter().map(|customer| ("perhaps", customer));
    let mut lines = String::new();
    for (how, customer) in customers.chain(candidates) {
        let _ = write!(lines, "\n  {how} {}", described(customer));
    }
    for call in &caller.history {
        let _ = write!(lines, "\n  {}", told(call));
    }
    lines
}

fn described(customer: &CustomerView) -> String {
    let account = customer.account.as_ref().map(|account| format!(", account {account}"));
    let class = customer.class.as_ref().map(|class| format!(", {class}"));
    let note = customer.note.as_ref().map(|note| format!(": {note}"));
    let more = [account, class, note].into_iter().flatten().collect::<String>();
    format!("{}{more}", customer.name)
}

fn told(call: &PastCall) -> String {
    let at = i64::try_from(call.arrived).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    let at = at.map(|at| at.strftime("%Y-%m-%d %H:%M UTC").to_string()).unwrap_or_default();
    let mut line = format!("{at} {} {}", word(&call.direction), word(&call.outcome));
    for (before, what) in [(" by ", &call.agent), (": ", &call.disposition), (", ", &call.note)] {
        if let Some(what) = what {
            line = line + before + what;
        }
    }
    line
}
