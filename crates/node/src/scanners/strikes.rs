//! Counts that fade at a steady rate (a leaky bucket for each key). Each is kept as the time when it will be zero.

use std::collections::HashMap;
use std::hash::Hash;
use std::time::{Duration, Instant};

/// Keys at a time. When it is full the lower half of the counts goes, so forged sources cannot push a scanner out.
const KEYS_MAX: usize = 32_768;

#[derive(Debug)]
pub(super) struct Strikes<K>(HashMap<K, Instant>);

impl<K> Default for Strikes<K> {
    fn default() -> Self {
        Self(HashMap::new())
    }
}

impl<K: Hash + Eq> Strikes<K> {
    pub(super) fn count(&self, key: &K, now: Instant, fades: Duration) -> u32 {
        let left =
            self.0.get(key).map_or(Duration::ZERO, |zero| zero.saturating_duration_since(now));
        left.as_millis().div_ceil(fades.as_millis()) as u32
    }

    /// The count with one more. What exceeds `max` is returned but not kept.
    pub(super) fn add(&mut self, key: K, now: Instant, fades: Duration, max: u32) -> u32 {
        if self.0.len() >= KEYS_MAX {
            let mut times: Vec<Instant> = self.0.values().copied().collect();
            let median = *times.select_nth_unstable(KEYS_MAX / 2).1;
            self.0.retain(|_, zero| *zero > median);
        }
        let count = self.count(&key, now, fades) + 1;
        if count <= max {
            let zero = self.0.entry(key).or_insert(now);
            *zero = now.max(*zero) + fades;
        }
        count
    }

    pub(super) fn forget(&mut self, is_forgotten: impl Fn(&K) -> bool) {
        self.0.retain(|key, _| !is_forgotten(key));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FADES: Duration = Duration::from_secs(2);

    #[test]
    fn slow_requests_never_add_up() {
        let (mut strikes, start) = (Strikes::default(), Instant::now());
        assert!((0..1_000).all(|turn| strikes.add((), start + FADES * turn, FADES, 100) == 1));
    }

    #[test]
    fn forged_sources_neither_fill_the_memory_nor_hide_a_scanner() {
        let (mut strikes, now) = (Strikes::default(), Instant::now());
        for key in std::iter::repeat_n(0, 500).chain(1..2 * KEYS_MAX) {
            strikes.add(key, now, FADES, 100);
        }
        assert!(strikes.0.len() <= KEYS_MAX);
        assert_eq!(strikes.count(&0, now + FADES, FADES), 99);
    }
}
