//! What an IMAP error says about the mail that met it, and how long the server wants to be left alone.
//!
//! A temporary error is not the mail's fault and does not count against it. Nothing here survives the node.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// How often in a row one mail may fail before a notice stands in for it.
pub(super) const STRIKES_MAX: u8 = 5;
/// A "temporary" error that has held up one mail for so long counts like any other, so that later mail comes.
const TEMPORARY_MAX: Duration = Duration::from_secs(6 * 3600);
/// The longest pause that a server can ask for.
const BACKOFF_MAX: Duration = Duration::from_secs(3600);

/// In lower case: response codes of RFC 5530, and the words of Microsoft 365 and of others that send no code.
const TEMPORARY: [&str; 14] = [
    "[inuse]",
    "[limit]",
    "[overquota]",
    "unavailable",
    "throttl",
    "not connected",
    "try again",
    "try later",
    "temporar",
    "too many",
    "busy",
    "繁忙",
    "频繁",
    "稍后",
];

/// A mail's UIDVALIDITY and UID.
pub(super) type MailId = (u32, u32);

/// Outlives a connection.
#[derive(Default)]
pub(super) struct Failures(Mutex<State>);

#[derive(Default)]
struct State {
    /// The mail that failed last, since when it fails, and how often that has counted.
    last: Option<(MailId, Instant, u8)>,
    /// Until when the server has asked for a pause, and the error that said so.
    backoff: Option<(Instant, String)>,
}

impl Failures {
    pub(super) fn strikes(&self, mail: MailId) -> u8 {
        self.state().last.filter(|last| last.0 == mail).map_or(0, |last| last.2)
    }

    pub(super) fn note(&self, mail: MailId, why: &str, now: Instant) {
        let mut state = self.state();
        let (_, since, strikes) =
            state.last.filter(|last| last.0 == mail).unwrap_or((mail, now, 0));
        let counts = !is_temporary(why) || now.duration_since(since) >= TEMPORARY_MAX;
        state.last = Some((mail, since, strikes.saturating_add(counts.into())));
    }

    /// Keeps the pause that an error asks for, as in "Suggested Backoff Time: 299910 milliseconds".
    pub(super) fn note_backoff(&self, why: &str, now: Instant) {
        let asked = why.split_once("Backoff Time: ").and_then(|(_, rest)| rest.split(' ').next());
        if let Some(pause) = asked.and_then(|ms| ms.parse().ok()).map(Duration::from_millis) {
            self.state().backoff = Some((now + pause.min(BACKOFF_MAX), why.to_owned()));
        }
    }

    /// The error that asked for a pause which is not over.
    pub(super) fn backoff(&self, now: Instant) -> Option<String> {
        self.state().backoff.clone().filter(|(until, _)| now < *until).map(|(_, why)| why)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(super) fn is_temporary(why: &str) -> bool {
    let why = why.to_lowercase();
    TEMPORARY.iter().any(|mark| why.contains(mark))
}

#[cfg(test)]
mod tests {
    use super::*;

    const THROTTLED: &str = "BAD Request is throttled. Suggested Backoff Time: 299910 milliseconds";

    #[test]
    fn a_temporary_error_counts_against_a_mail_only_after_six_hours() {
        let (failures, start) = (Failures::default(), Instant::now());
        for minute in 0..360 {
            failures.note((1, 7), THROTTLED, start + Duration::from_secs(minute * 60));
        }
        assert_eq!(failures.strikes((1, 7)), 0);
        failures.note((1, 7), THROTTLED, start + Duration::from_secs(6 * 3600));
        assert_eq!(failures.strikes((1, 7)), 1);
        failures.note((1, 8), "NO damaged", start);
        assert_eq!([failures.strikes((1, 7)), failures.strikes((1, 8))], [0, 1]);
    }

    #[test]
    fn the_pause_that_a_server_asks_for_is_kept_for_an_hour_at_most() {
        let start = Instant::now();
        for (why, ms) in [(THROTTLED, 299_910), ("Backoff Time: 99999999999 ms", 3_600_000)] {
            let failures = Failures::default();
            failures.note_backoff(why, start);
            let after = |ms| failures.backoff(start + Duration::from_millis(ms));
            assert_eq!([after(ms - 1), after(ms)], [Some(why.to_owned()), None]);
        }
    }
}
