//! SMS by an HTTP gateway, by SMPP and by CMPP.
//!
//! `text` and `number` decode texts and numbers. `session` keeps the connection of SMPP and CMPP, and `joining` collects
//! the parts of long messages. Opt-outs, sending hours and retries are the caller's business.

pub(crate) mod cmpp;
mod deliver_sm;
pub(crate) mod gateway;
mod joining;
mod number;
mod session;
pub(crate) mod smpp;
mod text;
mod wire;

pub(crate) use wire::reach;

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
