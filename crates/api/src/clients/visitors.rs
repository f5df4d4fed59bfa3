//! In-memory state that this node may lose at any time: visitors who wait for changes, rate limits for anonymous clients, and
//! recently logged reads of conversations.

use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, RandomState};
use std::net::IpAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tokio::sync::{Semaphore, SemaphorePermit, watch};

use crate::clients::address::neighbours;

/// Networks are hashed into this many rate-limit buckets, so that no list of them is needed.
const ALLOWANCES: usize = 4096;

/// A request's cost in time, and how far ahead a bucket may run: 20 requests a second sustained, 1,200 in a burst. A file costs
/// one request more for each 64 KiB.
const REQUEST: Duration = Duration::from_millis(50);
const AHEAD_MAX: Duration = Duration::from_secs(60);

/// The daily upload limit for all visitors of a node, so that anonymous clients cannot fill the disk that calls need.
const FILES_A_DAY: usize = 4 << 30;
const DAY: Duration = Duration::from_secs(86_400);

/// For this long, repeated reads of a conversation by the same person are not logged again.
const LOOK: Duration = Duration::from_secs(600);

/// The waiting visitors, the rate limits and the recent reads.
#[derive(Debug)]
pub struct Waiting {
    places: Semaphore,
    bells: Mutex<BTreeMap<(&'static str, i64), watch::Sender<()>>>,
    /// For each bucket, the time up to which its allowance is spent.
    used: Mutex<Vec<Instant>>,
    spread: RandomState,
    /// Since when files are counted, and their bytes.
    stored: Mutex<(Instant, usize)>,
    looked: Mutex<(Instant, BTreeMap<String, Vec<i64>>)>,
}

/// A visitor who waits for a conversation to change.
#[derive(Debug)]
pub struct Waiter<'a> {
    among: &'a Waiting,
    item: (&'static str, i64),
    pub bell: watch::Receiver<()>,
    _place: SemaphorePermit<'a>,
}

fn lock<T>(of: &Mutex<T>) -> MutexGuard<'_, T> {
    of.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Waiting {
    pub fn new(visitors_max: usize) -> Self {
        let (now, spread) = (Instant::now(), RandomState::new());
        let (used, looked) =
            (Mutex::new(vec![now; ALLOWANCES]), Mutex::new((now, BTreeMap::new())));
        Self {
            places: Semaphore::new(visitors_max),
            bells: Mutex::default(),
            used,
            spread,
            stored: Mutex::new((now, 0)),
            looked,
        }
    }

    pub fn waits_for(&self, item: (&'static str, i64)) -> Result<Waiter<'_>, Unavailable> {
        let _place = self.places.try_acquire().map_err(|_| Unavailable::Busy)?;
        let bell = lock(&self.bells).entry(item).or_default().subscribe();
        Ok(Waiter { among: self, item, bell, _place })
    }

    /// Wakes those who wait for this item of a feature.
    pub fn ring(&self, item: (&str, i64)) {
        let bells = lock(&self.bells);
        let bells: &BTreeMap<(&str, i64), _> = &bells;
        bells.get(&item).inspect(|bell| bell.send_replace(()));
    }

    /// Applies the rate limit to an anonymous client's write.
    pub fn admit(&self, client: Option<IpAddr>, bytes: usize) -> Result<(), ErrorBody> {
        let at =
            self.spread.hash_one(client.map(|of| neighbours(of).to_string())) as usize % ALLOWANCES;
        let (now, used) = (Instant::now(), &mut lock(&self.used)[at]);
        if *used > now + AHEAD_MAX {
            return Err(ErrorBody::new(
                ErrorCode::Locked,
                "too much comes from your network: try again in a minute",
            ));
        }
        *used = now.max(*used) + REQUEST * (1 + (bytes >> 16) as u32);
        Ok(())
    }

    /// Counts a visitor's file.
    pub fn stores(&self, bytes: usize) -> Result<(), ErrorBody> {
        let (since, stored) = &mut *lock(&self.stored);
        if since.elapsed() > DAY {
            (*since, *stored) = (Instant::now(), 0);
        }
        if *stored + bytes > FILES_A_DAY {
            return Err(ErrorBody::new(ErrorCode::TooLarge, "this chat takes no more files today"));
        }
        *stored += bytes;
        Ok(())
    }

    pub fn has_looked(&self, person: &str, number: i64) -> bool {
        let (since, looked) = &mut *lock(&self.looked);
        if since.elapsed() > LOOK {
            (*since, *looked) = (Instant::now(), BTreeMap::new());
        }
        looked.get(person).is_some_and(|last| last.contains(&number))
    }

    pub fn looks(&self, person: &str, number: i64) {
        let (_, looked) = &mut *lock(&self.looked);
        let last = looked.entry(person.to_owned()).or_default();
        if !last.contains(&number) {
            last.insert(0, number);
            last.truncate(16);
        }
    }
}

impl Drop for Waiter<'_> {
    fn drop(&mut self) {
        let mut bells = lock(&self.among.bells);
        if bells.get(&self.item).is_some_and(|bell| bell.receiver_count() == 1) {
            bells.remove(&self.item);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_network_that_writes_too_much_waits_and_a_place_is_free_again_when_its_visitor_goes() {
        let (waiting, client) = (Waiting::new(1), Some(IpAddr::from([192, 0, 2, 1])));
        let admitted = (0..5).take_while(|_| waiting.admit(client, 25 << 20).is_ok());
        assert_eq!(admitted.count(), 3, "three of the largest files");
        assert_eq!(
            (0..200).take_while(|_| waiting.stores(32 << 20).is_ok()).count(),
            128,
            "of all networks together"
        );
        let waiter = waiting.waits_for(("chat", 7)).unwrap();
        assert!(waiting.waits_for(("chat", 8)).is_err());
        waiting.ring(("chat", 7));
        assert!(waiter.bell.has_changed().unwrap());
        drop(waiter);
        assert!(lock(&waiting.bells).is_empty() && waiting.waits_for(("chat", 8)).is_ok());
    }
}
