//! The settings of SMS accounts: an HTTP [`Gateway`], [`Smpp`] or [`Cmpp`].

mod cmpp;
mod connection;
pub mod gateway;
mod smpp;

use std::ops::RangeInclusive;

pub use self::cmpp::{Cmpp, CmppEncoding, CmppVersion};
pub use self::connection::{Peer, Tuning, certificates};
pub use self::gateway::{Gateway, GatewayAuthentication, GatewayMethod};
pub use self::smpp::{ReceiptIds, Smpp, SmppAlphabet};

/// The message about an `omitted_prefix` that [`is_prefix`] refuses.
const PREFIX_PROBLEM: &str = "omitted_prefix must be empty, \"+\", or like \"+86\"";

fn is_prefix(text: &str) -> bool {
    let is_country = |code: &str| code.len() <= 3 && code.bytes().all(|byte| byte.is_ascii_digit());
    text.is_empty() || text.strip_prefix('+').is_some_and(is_country)
}

/// Whether it is printable ASCII of this length.
fn is_ascii_field(text: &str, length: RangeInclusive<usize>) -> bool {
    length.contains(&text.len()) && text.bytes().all(|byte| (b' '..=b'~').contains(&byte))
}

/// The messages of the rules that do not hold.
fn violations<const N: usize>(rules: [(bool, &str); N]) -> Vec<String> {
    rules.into_iter().filter(|(holds, _)| !holds).map(|(_, why)| why.to_owned()).collect()
}
