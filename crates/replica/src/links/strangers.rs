//! Rate-limits the log messages about refused peers, because a node with another secret retries several times a second.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// The interval between two log messages about one address.
const TOLD_EVERY: Duration = Duration::from_secs(600);

/// Addresses that are remembered. Beyond this, no new address is logged until one is forgotten.
const ADDRESSES_MAX: usize = 256;

/// When each refused address was last logged.
#[derive(Debug, Default)]
pub(super) struct Strangers(Mutex<BTreeMap<IpAddr, Instant>>);

impl Strangers {
    /// Whether this refusal should be logged.
    pub(super) fn is_news(&self, address: IpAddr, now: Instant) -> bool {
        let mut told = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        told.retain(|_, at| now.saturating_duration_since(*at) < TOLD_EVERY);
        let is_news = told.len() < ADDRESSES_MAX && !told.contains_key(&address);
        if is_news {
            told.insert(address, now);
        }
        is_news
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_address_is_told_of_once_in_ten_minutes() {
        let (strangers, now) = (Strangers::default(), Instant::now());
        let [one, other] = [1, 2].map(|last| IpAddr::from([192, 0, 2, last]));
        let news = [(one, 0), (one, 1), (other, 1), (one, 599), (one, 600), (other, 600)];
        let news =
            news.map(|(from, after)| strangers.is_news(from, now + Duration::from_secs(after)));
        assert_eq!(news, [true, false, true, false, true, false]);
    }
}
