//! Which connection of this node serves which session.
//!
//! A session has one connection at a time. A client that connects again while its old connection
//! is not known to be dead takes the session over here, and the old connection must neither go
//! on nor report the session lost. Old is what said hello first, whichever is signed in first.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tandem_center::SessionId;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::guests::Guests;
use super::shared::Api;

/// The sessions that connections of this node serve. Bounded by the places for connections.
#[derive(Debug, Default)]
pub(super) struct Desks {
    seats: Mutex<Seats>,
    /// Everybody who is connected, with a session or without.
    guests: Guests,
}

impl Api {
    pub(super) fn guests(&self) -> &Guests {
        &self.desks.guests
    }
}

/// When the connection said hello, and how it is displaced.
type Seats = BTreeMap<SessionId, (Instant, Arc<Notify>)>;

/// A connection's hold on its session.
#[derive(Debug)]
pub(super) struct Seat {
    pub(super) session: SessionId,
    displaced: Arc<Notify>,
}

impl Seat {
    /// Ends when another connection has taken the session over.
    pub(super) async fn displaced(&self) {
        self.displaced.notified().await;
    }
}

impl Desks {
    /// Takes the session from an older connection. Beside a newer one, the seat is displaced at once.
    pub(super) fn take(&self, session: SessionId, said_hello: Instant) -> Seat {
        let mut seats = self.lock();
        let seat = Seat { session, displaced: Arc::default() };
        if seats.get(&session).is_some_and(|(other, _)| *other > said_hello) {
            seat.displaced.notify_one();
        } else if let Some((_, older)) = seats.insert(session, (said_hello, seat.displaced.clone()))
        {
            older.notify_one();
        }
        seat
    }

    /// Gives the session up. Answers whether it was still this connection's.
    pub(super) fn leave(&self, seat: &Seat) -> bool {
        let mut seats = self.lock();
        let is_own =
            seats.get(&seat.session).is_some_and(|(_, of)| Arc::ptr_eq(of, &seat.displaced));
        if is_own {
            seats.remove(&seat.session);
        }
        is_own
    }

    fn lock(&self) -> MutexGuard<'_, Seats> {
        // No code that can panic runs under the lock.
        self.seats.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_session_is_taken_over_and_only_its_last_connection_gives_it_up() {
        let desks = Desks::default();
        let begin = Instant::now();
        let at = |second| desks.take(SessionId(7), begin + std::time::Duration::from_secs(second));
        let (old, new, slow) = (at(0), at(2), at(1));
        for seat in [old, slow] {
            seat.displaced().await;
            assert!(!desks.leave(&seat));
        }
        assert!(desks.leave(&new));
        assert!(!desks.leave(&new));
    }
}
