//! Chooses the deliveries that a node takes next, so that the backlog of one destination delays no other.
//!
//! It only reads, before the log. The command carries its result.

use std::collections::BTreeMap;

use rusqlite::Connection;

use super::AT_ONCE;
use crate::all;

/// The next partner that has a delivery which waits for no earlier one.
const NEXT_PARTNER: &str =
    "SELECT partner FROM tandem_outbox_ready WHERE partner > ?1 ORDER BY partner LIMIT 1";

pub(super) const OF_PARTNER: &str = "SELECT next_ms, number FROM tandem_outbox_ready
    WHERE partner = ?1 AND next_ms <= ?2 ORDER BY next_ms, number LIMIT ?3";

/// A service that can be slow by itself, such as a mailbox. Several partners may share one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Destination {
    /// Different for each destination.
    pub name: String,
    /// How many deliveries to it may be in flight at once. The others wait in the outbox.
    pub places: usize,
}

/// The numbers of at most [`AT_ONCE`] deliveries that are due and have a free slot. Destinations take turns.
///
/// `under_way` counts the slots in use by the destination's name.
///
/// # Errors
/// The file cannot be read.
pub fn choose(
    from: &Connection,
    now: i64,
    under_way: &BTreeMap<String, usize>,
    destination_of: impl Fn(&str) -> Destination,
) -> rusqlite::Result<Vec<i64>> {
    let mut due = BTreeMap::<String, Vec<(i64, i64)>>::new();
    let mut partner = String::new();
    while let Some(next) = all(from, NEXT_PARTNER, [&partner], |row| row.get(0))?.pop() {
        partner = next;
        let Destination { name, places } = destination_of(&partner);
        let used = under_way.get(&name).copied().unwrap_or_default();
        let free = places.saturating_sub(used).min(AT_ONCE as usize);
        let first = due.entry(name).or_default();
        first.extend(all(from, OF_PARTNER, (&partner, now, free as i64), |row| {
            <(i64, i64)>::try_from(row)
        })?);
        first.sort_unstable();
        first.truncate(free);
    }
    let mut in_turns: Vec<_> =
        due.into_values().flat_map(|first| first.into_iter().enumerate()).collect();
    in_turns.sort_unstable();
    Ok(in_turns.into_iter().take(AT_ONCE as usize).map(|(_, (_, number))| number).collect())
}
