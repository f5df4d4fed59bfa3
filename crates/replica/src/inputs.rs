//! The queue into the Raft thread, which lets unhurried proposals share a commit.
//!
//! A commit costs a wake-up, a sync and a round of messages, however little it holds. So after one batch of unhurried proposals,
//! the next ones gather for [`LINGER`] without waking the thread. An urgent proposal takes them along, which keeps the order.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering, fence};
use std::sync::mpsc::{Receiver, SendError, SyncSender, TrySendError, sync_channel};
use std::sync::{Arc, OnceLock};
use std::thread::{self, Thread};
use std::time::{Duration, Instant};

/// The least time between two batches, and so the longest that a proposal waits.
const LINGER: Duration = Duration::from_millis(5);

/// Inputs that wait for the Raft thread. Past this, proposals are refused and peers wait, which their TCP connections pass on.
const WAITING_MAX: usize = 16_384;

/// Inputs taken in one turn, so that a flood of them does not hold up the clock.
const TURN_MAX: usize = 2_048;

/// How soon an input is handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Haste {
    /// With the next batch.
    Unhurried,
    /// At once, after the unhurried inputs that came before it.
    InOrder,
    /// At once, while those go on waiting.
    Ahead,
}

pub(super) trait Queued {
    fn haste(&self) -> Haste;
}

#[derive(Debug, Default)]
struct Reader {
    thread: OnceLock<Thread>,
    /// It wakes by itself for the next batch.
    is_lingering: AtomicBool,
}

pub(super) struct InputSender<T> {
    queue: SyncSender<T>,
    reader: Arc<Reader>,
}

pub(super) struct Inputs<T> {
    queue: Receiver<T>,
    reader: Arc<Reader>,
    batch: VecDeque<T>,
    batch_due: Instant,
}

pub(super) fn channel<T>() -> (Arc<InputSender<T>>, Inputs<T>) {
    let ((sender, queue), reader) = (sync_channel(WAITING_MAX), Arc::default());
    let sender = InputSender { queue: sender, reader: Arc::clone(&reader) };
    (Arc::new(sender), Inputs { queue, reader, batch: VecDeque::new(), batch_due: Instant::now() })
}

impl<T: Queued> InputSender<T> {
    /// Waits while the queue is full.
    pub(super) fn send(&self, input: T) -> Result<(), SendError<T>> {
        let haste = input.haste();
        self.queue.send(input).map(|()| self.wake(haste))
    }

    pub(super) fn try_send(&self, input: T) -> Result<(), TrySendError<T>> {
        let haste = input.haste();
        self.queue.try_send(input).map(|()| self.wake(haste))
    }

    fn wake(&self, haste: Haste) {
        // Pairs with the reader's fence: either it sees the input, or this sees that it has stopped lingering.
        fence(Ordering::SeqCst);
        if haste != Haste::Unhurried || !self.reader.is_lingering.load(Ordering::Relaxed) {
            self.reader.thread.get().inspect(|thread| thread.unpark());
        }
    }
}

impl<T> std::fmt::Debug for InputSender<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.reader.fmt(f)
    }
}

impl<T: Queued> Inputs<T> {
    /// The inputs of the next turn, or none if `until` comes first. Always called by the same thread.
    pub(super) fn wait(&mut self, until: Instant) -> Vec<T> {
        self.reader.thread.get_or_init(thread::current);
        loop {
            let now = Instant::now();
            let turn = self.take(now);
            if !turn.is_empty() || now >= until {
                return turn;
            }
            let wakes = if now < self.batch_due { until.min(self.batch_due) } else { until };
            thread::park_timeout(wakes - now);
        }
    }

    fn take(&mut self, now: Instant) -> Vec<T> {
        self.reader.is_lingering.store(now < self.batch_due, Ordering::Relaxed);
        fence(Ordering::SeqCst);
        let mut turn = Vec::new();
        for input in self.queue.try_iter().take(TURN_MAX) {
            match input.haste() {
                Haste::Unhurried => self.batch.push_back(input),
                Haste::InOrder => turn.extend(self.batch.drain(..).chain([input])),
                Haste::Ahead => turn.push(input),
            }
        }
        if !self.batch.is_empty() && (now >= self.batch_due || self.batch.len() >= TURN_MAX) {
            turn.extend(self.batch.drain(..));
            self.batch_due = now + LINGER;
            self.reader.is_lingering.store(true, Ordering::Relaxed);
        }
        turn
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Queued for char {
        fn haste(&self) -> Haste {
            match self {
                '!' => Haste::InOrder,
                '^' => Haste::Ahead,
                _ => Haste::Unhurried,
            }
        }
    }

    #[test]
    fn only_what_closely_follows_a_batch_waits_and_proposals_keep_their_order() {
        let (sender, mut inputs) = channel();
        let start = Instant::now();
        let mut turn = |after: Duration, sent: &str| {
            sent.chars().for_each(|input| sender.send(input).unwrap());
            String::from_iter(inputs.take(start + after))
        };
        assert_eq!(turn(Duration::ZERO, "a"), "a");
        assert_eq!(turn(LINGER / 4, "b^c"), "^");
        assert_eq!(turn(LINGER / 2, "!d"), "bc!");
        assert_eq!(turn(LINGER, "e"), "de");
    }

    #[test]
    fn no_input_waits_for_the_timeout() {
        let (sender, mut inputs) = channel();
        let until = Instant::now() + Duration::from_secs(60);
        thread::spawn(move || {
            for step in 0..40 {
                thread::sleep(LINGER * step / 20);
                sender.send('a').unwrap();
            }
        });
        let mut count = 0;
        while count < 40 {
            count += inputs.wait(until).len();
            assert!(Instant::now() < until);
        }
    }
}
