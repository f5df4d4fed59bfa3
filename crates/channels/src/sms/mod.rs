//! SMS: by any HTTP [`Gateway`], by [`Smpp`] and by [`Cmpp`].
//!
//! `text` and `number` say how words and numbers are written. `session` keeps the connection of both protocols, and
//! `joining` their unfinished messages. Opt-out, sending hours and repeating are not decided here.

mod cmpp;
mod deliver_sm;
mod gateway;
mod joining;
mod number;
mod session;
mod smpp;
mod text;
mod wire;

pub use cmpp::{Cmpp, CmppEncoding, CmppVersion};
pub use gateway::{Gateway, GatewayAuthentication, GatewayMethod};
pub use smpp::{ReceiptIds, Smpp, SmppAlphabet};
pub use text::{PARTS_MAX, parts};
pub(crate) use wire::reach;

use crate::Outgoing;

/// Why no service would take this as so many parts.
fn unfit(message: &Outgoing, parts: usize) -> Option<String> {
    if !number::is_number(&message.to) {
        Some("an SMS can only be sent to a telephone number".into())
    } else if !message.files.is_empty() {
        Some("an SMS carries no files".into())
    } else if parts == 0 {
        Some("the text is empty".into())
    } else if parts > PARTS_MAX {
        Some(format!("the text needs {parts} parts, and {PARTS_MAX} are the most"))
    } else {
        None
    }
}

/// The complaints of the rules that do not hold.
fn broken<const N: usize>(rules: [(bool, &str); N]) -> Vec<String> {
    rules.into_iter().filter(|(holds, _)| !holds).map(|(_, why)| why.to_owned()).collect()
}

/// An error that names all problems, if there are any.
fn without(problems: &[String]) -> anyhow::Result<()> {
    anyhow::ensure!(problems.is_empty(), "{}", problems.join("; "));
    Ok(())
}

/// Whether it fits a field of so many ASCII characters.
fn fits(text: &str, length: std::ops::RangeInclusive<usize>) -> bool {
    length.contains(&text.len()) && text.bytes().all(|byte| (b' '..=b'~').contains(&byte))
}

/// Damaged copies of `sample`, the same in every run.
#[cfg(test)]
fn mutations(sample: &[u8]) -> impl Iterator<Item = Vec<u8>> {
    use rand::{RngExt, SeedableRng};
    let mut random = rand::rngs::StdRng::seed_from_u64(22);
    (0..4_000).map(move |_| {
        let mut copy = sample.to_vec();
        for _ in 0..random.random_range(1..4) {
            let at = random.random_range(0..copy.len());
            match random.random_range(0..8) {
                0 => copy.truncate(at + 1),
                1 => copy.insert(at, random.random()),
                2 => copy[at] = 0,
                _ => copy[at] = random.random(),
            }
        }
        copy
    })
}
