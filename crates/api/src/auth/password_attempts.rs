//! Password checks: the concurrency limit, and the lockout after failed attempts.
//!
//! Argon2 is slow on purpose, about 20 ms and 19 MiB a try, so tries run on threads of their
//! own, [`CHECKED_AT_A_TIME`] at once. An unknown name costs as much as a known one.
//!
//! The others wait. Each address has its own queue, and the addresses take turns, so a whole office behind one address can
//! sign in at nine o'clock, and a flood from one address delays the others by a few tries.
//!
//! After too many failures in a row, a name is locked for that client address only, so that nobody can lock out another person
//! remotely. A second limit stops attackers with many addresses: it counts a name's failures from all addresses together, except
//! those from which it has logged in before.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tandem_center::{AgentId, Millis};
use tandem_settings::config::http::Network;
use tandem_settings::config::types::Secret;
use tandem_settings::passwords::is_right;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};

/// Passwords that are checked at once: no more than the cores that calls can spare.
const CHECKED_AT_A_TIME: usize = 2;

/// Log-ins that wait for their turn: about 80 seconds' worth. Full: refused as unavailable.
pub const WAITING_MAX: usize = 8_000;

/// Those of them that come from one address: a staff of 5,000 with their leads, which still leaves places for others.
const WAITING_OF_ONE_MAX: usize = 6_000;

/// After this long without its turn, a log-in is refused as unavailable.
const WAIT_MAX: Duration = Duration::from_secs(120);

/// No client times out sooner. One that closes its side earlier has only finished sending.
const PATIENCE_MIN: Duration = Duration::from_secs(1);

/// The limit on remembered names with failures, and on those that have logged in. When full, the oldest is evicted.
const KEPT: usize = 20_000;

/// All unknown addresses together may fail this many times as often as a single address.
const STRANGERS_FAILURES: u32 = 10;

/// Why a log-in failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LoginError {
    /// The name or the password.
    Wrong,
    /// Too many failures.
    Locked {
        /// For how long.
        seconds: u64,
    },
    /// Too many log-ins at once.
    Busy,
}

/// Checks passwords.
#[derive(Debug)]
pub(crate) struct Logins {
    turns: Arc<Semaphore>,
    failures_max: u32,
    lock_seconds: u32,
    inner: Mutex<Inner>,
}

/// Who tries to log in, and from where.
type Guest = (AgentId, Network);

#[derive(Debug, Default)]
struct Inner {
    /// Log-ins that wait, by where they come from.
    waiting: BTreeMap<Network, Line>,
    waiting_count: usize,
    /// Consecutive failures since the last successful login from that address.
    failures: BTreeMap<Guest, Failures>,
    /// A name's failures from addresses where it has not logged in, counted from the first failure.
    of_strangers: BTreeMap<AgentId, Failures>,
    /// Where a name has logged in, and when.
    homes: BTreeMap<Guest, Millis>,
}

/// The log-ins from one address.
#[derive(Debug)]
struct Line {
    count: usize,
    /// Only those at the front compete with other addresses.
    front: Arc<Semaphore>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Failures {
    count: u32,
    /// The time of the last failure in `failures`, and of the first in `of_strangers`.
    at: Millis,
}

impl Logins {
    /// Locks a name for `lock_seconds` after `failures_max` failures in a row.
    #[must_use]
    pub(crate) fn new(failures_max: u32, lock_seconds: u32) -> Self {
        let turns = Arc::new(Semaphore::new(CHECKED_AT_A_TIME));
        Self { turns, failures_max, lock_seconds, inner: Mutex::default() }
    }

    /// Checks the password of `agent` against `stored`, the hash if there is such an agent. `has_left` says whether
    /// the client has given up.
    pub(crate) async fn check(
        &self,
        (agent, from): (&AgentId, Network),
        password: Secret,
        stored: Option<Arc<str>>,
        (now, has_left): (impl Fn() -> Millis, impl Fn() -> bool),
    ) -> Result<(), LoginError> {
        let guest = (agent.clone(), from);
        if let Some(seconds) = self.locked_for(&guest, now()) {
            return Err(LoginError::Locked { seconds });
        }
        let (waiting, since) = (Waiting::of(self, from)?, Instant::now());
        let turn = timeout(WAIT_MAX, async {
            let front = waiting.front.acquire().await.ok()?;
            Some((front, Arc::clone(&self.turns).acquire_owned().await.ok()?))
        });
        let (_front, turn) = turn.await.ok().flatten().ok_or(LoginError::Busy)?;
        // Clients with a short timeout try again, and checking what they have abandoned would leave no time for anybody.
        if since.elapsed() >= PATIENCE_MIN && has_left() {
            return Err(LoginError::Busy);
        }
        // Others of the same name may have failed meanwhile.
        if let Some(seconds) = self.locked_for(&guest, now()) {
            return Err(LoginError::Locked { seconds });
        }
        let right = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            is_right(&password, stored.as_deref())
        });
        if right.await.unwrap_or(false) {
            let mut inner = self.inner();
            inner.failures.remove(&guest);
            keep(&mut inner.homes, guest, now(), |at| *at);
            return Ok(());
        }
        self.failed(guest, now());
        Err(LoginError::Wrong)
    }

    fn locked_for(&self, guest: &Guest, now: Millis) -> Option<u64> {
        let inner = self.inner();
        let is_home = inner.homes.contains_key(guest);
        let own = inner.failures.get(guest).filter(|own| own.count >= self.failures_max);
        let strangers = inner.of_strangers.get(&guest.0).filter(|of| {
            !is_home && of.count >= self.failures_max.saturating_mul(STRANGERS_FAILURES)
        });
        let ends = own.into_iter().chain(strangers).map(|of| of.at.plus_seconds(self.lock_seconds));
        let until = ends.max().filter(|until| now < *until)?;
        Some(until.since_ms(now).div_ceil(1000))
    }

    fn failed(&self, guest: Guest, now: Millis) {
        let is_over = |of: &Failures| now >= of.at.plus_seconds(self.lock_seconds);
        let mut inner = self.inner();
        if !inner.homes.contains_key(&guest) {
            let before = inner.of_strangers.get(&guest.0).filter(|of| !is_over(of)).copied();
            let of = before.unwrap_or(Failures { count: 0, at: now });
            let of = Failures { count: of.count.saturating_add(1), ..of };
            keep(&mut inner.of_strangers, guest.0.clone(), of, |of| of.at);
        }
        let lock_over = |of: &Failures| of.count >= self.failures_max && is_over(of);
        let before = inner.failures.get(&guest).filter(|of| !lock_over(of));
        let count = before.map_or(1, |of| of.count.saturating_add(1));
        keep(&mut inner.failures, guest, Failures { count, at: now }, |of| of.at);
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        // No code that can panic runs under the lock.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Remembers something, in place of the oldest if there is no room.
fn keep<K: Ord + Clone, V>(all: &mut BTreeMap<K, V>, key: K, value: V, at: impl Fn(&V) -> Millis) {
    if all.len() >= KEPT && !all.contains_key(&key) {
        let oldest = all.iter().min_by_key(|(_, value)| at(value)).map(|(key, _)| key.clone());
        oldest.and_then(|oldest| all.remove(&oldest));
    }
    all.insert(key, value);
}

/// A log-in that waits, until it is dropped.
struct Waiting<'a> {
    logins: &'a Logins,
    from: Network,
    front: Arc<Semaphore>,
}

impl<'a> Waiting<'a> {
    fn of(logins: &'a Logins, from: Network) -> Result<Self, LoginError> {
        let mut inner = logins.inner();
        let of_one = inner.waiting.get(&from).map_or(0, |line| line.count);
        if inner.waiting_count >= WAITING_MAX || of_one >= WAITING_OF_ONE_MAX {
            return Err(LoginError::Busy);
        }
        inner.waiting_count += 1;
        let empty = || Line { count: 0, front: Arc::new(Semaphore::new(CHECKED_AT_A_TIME)) };
        let line = inner.waiting.entry(from).or_insert_with(empty);
        line.count += 1;
        let front = Arc::clone(&line.front);
        drop(inner);
        Ok(Self { logins, from, front })
    }
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        let mut inner = self.logins.inner();
        inner.waiting_count -= 1;
        if let Some(line) = inner.waiting.get_mut(&self.from) {
            line.count -= 1;
            if line.count == 0 {
                inner.waiting.remove(&self.from);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::{Cell, RefCell};

    use futures_util::future::join_all;
    use tandem_settings::passwords::{PASSWORD_BYTES_MAX, hash};

    use super::*;

    const HERE: &str = "127.0.0.1";
    const THERE: &str = "127.0.0.2";

    fn at(address: &str) -> Network {
        address.parse().unwrap()
    }

    struct Script {
        logins: Logins,
        stored: Arc<str>,
        now: Millis,
    }

    impl Script {
        fn new() -> Self {
            let stored = hash(&Secret::new("right")).into();
            Self { logins: Logins::new(3, 60), stored, now: Millis(1_000_000) }
        }

        async fn tries(&self, password: &str, from: &str) -> Result<(), LoginError> {
            let ana = AgentId::parse("ana").unwrap();
            let stored = Some(self.stored.clone());
            self.logins
                .check((&ana, at(from)), Secret::new(password), stored, (|| self.now, || false))
                .await
        }
    }

    #[tokio::test]
    async fn a_name_is_locked_after_three_wrong_passwords_from_one_address() {
        let mut script = Script::new();
        assert_eq!(script.tries("right", HERE).await, Ok(()));
        for _ in 0..3 {
            assert_eq!(script.tries("wrong", HERE).await, Err(LoginError::Wrong));
        }
        assert_eq!(script.tries("right", HERE).await, Err(LoginError::Locked { seconds: 60 }));
        assert_eq!(script.tries("right", THERE).await, Ok(()));
        script.now = script.now.plus_ms(59_500);
        assert_eq!(script.tries("right", HERE).await, Err(LoginError::Locked { seconds: 1 }));
        script.now = script.now.plus_ms(500);
        assert_eq!(script.tries("wrong", HERE).await, Err(LoginError::Wrong));
        assert_eq!(script.tries("right", HERE).await, Ok(()));
    }

    #[tokio::test]
    async fn who_guesses_from_many_addresses_is_stopped_and_keeps_nobody_out_who_is_known() {
        let mut script = Script::new();
        assert_eq!(script.tries("right", HERE).await, Ok(()));
        for guess in 0..30 {
            let from = format!("192.0.2.{guess}");
            assert_eq!(script.tries("wrong", &from).await, Err(LoginError::Wrong), "{guess}");
        }
        let locked = Err(LoginError::Locked { seconds: 60 });
        assert_eq!(script.tries("right", "198.51.100.1").await, locked);
        assert_eq!(script.tries("right", HERE).await, Ok(()));
        script.now = script.now.plus_seconds(60);
        assert_eq!(script.tries("right", "198.51.100.1").await, Ok(()));
    }

    #[tokio::test]
    async fn log_ins_that_wait_from_one_address_leave_room_for_others() {
        let logins = Logins::new(3, 60);
        let waiting: Vec<_> = (0..6_000).map(|_| Waiting::of(&logins, at(HERE)).unwrap()).collect();
        assert_eq!(Waiting::of(&logins, at(HERE)).err(), Some(LoginError::Busy));
        assert!(Waiting::of(&logins, at(THERE)).is_ok());
        drop(waiting);
        assert!(Waiting::of(&logins, at(HERE)).is_ok());
    }

    /// Of the password "ana", with the cheapest parameters.
    const QUICK_HASH: &str = "$argon2id$v=19$m=8,t=1,p=1$Po7Nlcl1G8U$W2vlsNKyRuNGgl9+PCuI2w";

    #[tokio::test]
    async fn a_whole_shift_behind_one_address_signs_in_and_somebody_else_need_not_wait_for_it() {
        let (script, done) =
            (Script { stored: QUICK_HASH.into(), ..Script::new() }, RefCell::new(Vec::new()));
        let log_in = async |from| {
            assert_eq!(script.tries("ana", from).await, Ok(()));
            done.borrow_mut().push(from);
        };
        let (held, mut all) = (script.logins.turns.acquire_many(2).await, Vec::new());
        for from in [HERE; 5_250].into_iter().chain([THERE]) {
            let mut next = Box::pin(tokio::task::unconstrained(log_in(from)));
            assert!(futures_util::FutureExt::now_or_never(&mut next).is_none());
            all.push(next);
        }
        drop(held);
        join_all(all).await;
        let place = done.borrow().iter().position(|from| *from == THERE).unwrap();
        assert!(place < 100, "{place}");
    }

    #[tokio::test]
    async fn guesses_that_have_waited_longer_than_a_lock_lasts_are_still_locked_out() {
        let (logins, now) = (Logins::new(3, 60), Cell::new(Millis(0)));
        let ana = AgentId::parse("ana").unwrap();
        let guess = || {
            let stored = Some(QUICK_HASH.into());
            logins.check((&ana, at(HERE)), Secret::new("x"), stored, (|| now.get(), || false))
        };
        let held = logins.turns.acquire_many(2).await;
        let mut guesses = Vec::from_iter((0..20).map(|_| Box::pin(guess())));
        for next in &mut guesses {
            assert!(futures_util::FutureExt::now_or_never(next).is_none());
        }
        now.set(Millis(100_000));
        drop(held);
        let results = join_all(guesses).await;
        let checked = results.iter().filter(|of| **of == Err(LoginError::Wrong)).count();
        assert!((3..3 + CHECKED_AT_A_TIME).contains(&checked), "{results:?}");
        assert_eq!(guess().await, Err(LoginError::Locked { seconds: 60 }));
    }

    #[tokio::test]
    async fn a_log_in_whose_client_has_given_up_waiting_is_not_checked() {
        let (logins, ana) = (Logins::new(3, 60), AgentId::parse("ana").unwrap());
        let check = |has_left: bool| {
            let (stored, client) = (Some(QUICK_HASH.into()), (|| Millis(0), move || has_left));
            logins.check((&ana, at(HERE)), Secret::new("ana"), stored, client)
        };
        let held = logins.turns.acquire_many(2).await;
        let free = async {
            tokio::time::sleep(PATIENCE_MIN).await;
            drop(held);
        };
        let (left, stayed, ()) = tokio::join!(check(true), check(false), free);
        assert_eq!((left, stayed), (Err(LoginError::Busy), Ok(())));
        assert_eq!(logins.inner().waiting_count, 0);
        assert!(logins.inner().waiting.is_empty());
    }

    #[tokio::test]
    async fn nobody_logs_in_without_a_hash() {
        let logins = Logins::new(3, 60);
        let ana = AgentId::parse("ana").unwrap();
        for (stored, password) in [
            (None, "nobody has this password"),
            (Some("".into()), "nobody has this password"),
            (Some("plain".into()), "plain"),
        ] {
            let password = Secret::new(password);
            let result =
                logins.check((&ana, at(HERE)), password, stored, (|| Millis(0), || false)).await;
            assert_eq!(result, Err(LoginError::Wrong));
        }
    }

    #[test]
    fn a_password_that_is_too_long_is_wrong() {
        let long = "x".repeat(PASSWORD_BYTES_MAX);
        let stored = hash(&Secret::new(long.clone()));
        assert!(is_right(&Secret::new(long.clone()), Some(&stored)));
        assert!(!is_right(&Secret::new(long + "y"), Some(&stored)));
    }
}
