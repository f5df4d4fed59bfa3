//! The calendars of a directory, by their names and with the clocks of their places.
//!
//! The arithmetic is that of [`crate::calendar`].

use super::Directory;
use crate::calendar::{Calendar, Zone};
use crate::ids::Millis;

/// How many times at which something may open or close are looked at, to find when it does. A day
/// with a break at noon has five. What stays as it is beyond them has no end that a caller would wait
/// for.
const LOOKS_MAX: usize = 64;

impl Directory {
    /// Whether a calendar is open. One that is not configured always is: nobody is turned away for
    /// a mistake.
    #[must_use]
    pub fn is_open(&self, calendar: &str, at: Millis) -> bool {
        self.with_zone(calendar).is_none_or(|(calendar, zone)| calendar.is_open(zone.wall(at)))
    }

    /// When a calendar closes that is open, or opens; None if that is weeks away.
    #[must_use]
    pub fn next_change(&self, calendar: &str, at: Millis) -> Option<Millis> {
        let (calendar, zone) = self.with_zone(calendar)?;
        let is_open = calendar.is_open(zone.wall(at));
        let mut looks = std::iter::successors(Some(at), |at| Some(calendar.next_look(zone, *at)));
        looks.by_ref().take(LOOKS_MAX).find(|at| calendar.is_open(zone.wall(*at)) != is_open)
    }

    fn with_zone(&self, calendar: &str) -> Option<(&Calendar, &Zone)> {
        let calendar = self.calendars.get(calendar)?;
        Some((calendar, self.zones.get(&calendar.zone)?))
    }

    /// Takes over what another directory knows of the zones, as far as this one's knowledge is not
    /// of a later release of the data, and the other one's holds for at least `ms` from `at` on.
    ///
    /// Two nodes with unequal data would else replace each other's directory whenever the leader
    /// changes; so they agree on the latest release that any of them has.
    pub fn keep_zones(&mut self, of: &Self, at: Millis, ms: u64) {
        for (name, zone) in &mut self.zones {
            let Some(known) = of.zones.get(name) else { continue };
            if zone.release <= known.release && known.until >= zone.until.min(at.plus_ms(ms)) {
                *zone = known.clone();
            }
        }
    }
}
