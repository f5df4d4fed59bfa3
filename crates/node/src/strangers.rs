//! Limits the concurrent calls from one outside address at this node to the number of slots that remain free.
//!
//! So one unknown address takes at most half of the slots, two take a third each, and one slot always remains for the next
//! caller. Trunks' addresses are exempt, because `calls_in_max` limits them. Calls taken over from another node are not
//! counted.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Calls by the address that they came from.
#[derive(Debug, Default)]
pub struct Strangers {
    calls: Mutex<HashMap<IpAddr, usize>>,
}

/// The slot that a call from an unknown address occupies until this is dropped.
#[derive(Debug)]
pub struct StrangersPlace {
    of: Arc<Strangers>,
    from: IpAddr,
}

impl Strangers {
    /// Takes a slot for a call from this address, given `free` free slots; none if the address has used up its share.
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

/// IPv6 sources are grouped by their /64, because a host with one address has 2⁶⁴ of them.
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
