//! How many calls one address outside may have at this node at a time: as many as are left for all others.
//!
//! So one stranger takes half of the places at most, two take a third each, and there is always one left for
//! whoever comes next. The addresses of trunks do not count: theirs is `calls_in_max`. Knows nothing of calls
//! that were taken over from another node.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Calls by the address that they came from.
#[derive(Debug, Default)]
pub struct Strangers {
    calls: Mutex<HashMap<IpAddr, usize>>,
}

/// The place that a stranger's call takes, until this is dropped.
#[derive(Debug)]
pub struct StrangersPlace {
    of: Arc<Strangers>,
    from: IpAddr,
}

impl Strangers {
    /// A place for a call from there, where so many are free; none if that address has its share.
    pub fn take(self: &Arc<Self>, from: IpAddr, free: usize) -> Option<StrangersPlace> {
        let from = network(from);
        let mut calls = self.calls();
        let has = calls.get(&from).copied().unwrap_or_default();
        (has < free).then(|| {
            calls.insert(from, has + 1);
            StrangersPlace { of: Arc::clone(self), from }
        })
    }

    /// The map is valid after a panic of another holder: each change is one operation.
    fn calls(&self) -> MutexGuard<'_, HashMap<IpAddr, usize>> {
        self.calls.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for StrangersPlace {
    fn drop(&mut self) {
        let mut calls = self.of.calls();
        match calls.get_mut(&self.from) {
            Some(has) if *has > 1 => *has -= 1,
            _ => drop(calls.remove(&self.from)),
        }
    }
}

/// Who has one address of IPv6 has 2⁶⁴ of them.
#[must_use]
pub fn network(ip: IpAddr) -> IpAddr {
    match ip.to_canonical() {
        IpAddr::V6(ip) => IpAddr::V6((u128::from(ip) & !u128::from(u64::MAX)).into()),
        ip => ip,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLACES: usize = 12;

    /// Takes as many as it gets, and keeps them.
    fn fills(strangers: &Arc<Strangers>, from: &str, taken: &mut Vec<StrangersPlace>) -> usize {
        let before = taken.len();
        while let Some(place) = strangers.take(from.parse().unwrap(), PLACES - taken.len()) {
            taken.push(place);
        }
        taken.len() - before
    }

    #[test]
    fn one_takes_half_and_a_place_is_left_for_whoever_comes_next() {
        let (strangers, mut taken) = (Arc::new(Strangers::default()), Vec::new());
        assert_eq!(fills(&strangers, "192.0.2.1", &mut taken), PLACES / 2);
        assert_eq!(fills(&strangers, "192.0.2.2", &mut taken), 3);
        assert_eq!(fills(&strangers, "2001:db8::1", &mut taken), 2);
        assert_eq!(fills(&strangers, "2001:db8::2", &mut taken), 0, "it is the same network");
        assert_eq!(fills(&strangers, "192.0.2.3", &mut taken), 1);
        taken.clear();
        assert_eq!(strangers.calls().len(), 0, "who has gone is forgotten");
        assert_eq!(fills(&strangers, "192.0.2.1", &mut taken), PLACES / 2);
    }
}
