//! The health of each channel: whether it works, its last error, and administrators' tests.
//!
//! Nodes report what they observe, so every node gives the same answer, also after a failover. Nodes remove secrets from
//! error messages before they report them. This subject exists from format version [`SINCE_VERSION`] on.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::entry::Care;
use tandem_store::{Failure, Rules, Transaction, all, json, of_json};

/// The first format version that has this subject.
pub const SINCE_VERSION: u8 = 5;

/// An error that keeps happening is written again after this time. It limits the entries that a broken channel causes.
const REPEAT_AFTER_MS: i64 = 60_000;

/// The parts of a channel, each of which can fail on its own.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum ChannelPart {
    /// The connection that a node keeps open or polls: IMAP, SMPP, CMPP, WeCom.
    Connection,
    /// The check of the account, which runs regularly and for a test.
    Check,
    /// Requests that the provider sends to the channel's webhook.
    Push,
    /// Outgoing messages.
    Send,
}

/// Whether a channel works.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum ChannelState {
    /// The latest connection, check or message succeeded, and nothing fails.
    Working,
    /// Nothing recent shows whether it works.
    Unverified,
    /// It cannot receive or cannot send.
    Failing,
}

/// An error of a channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChannelError {
    /// When, in Unix milliseconds. While the error repeats, this is updated once a minute.
    pub at: i64,
    /// What failed.
    pub part: ChannelPart,
    /// Why, without secrets.
    pub reason: String,
    /// The node that saw it.
    pub node: u64,
}

/// The result of a test.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChannelTest {
    /// The verdict.
    pub result: ChannelTestResult,
    /// What was verified, or why it failed. Without secrets.
    pub detail: String,
}

/// The verdict of a test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ChannelTestResult {
    /// Everything that `detail` names works.
    Passed,
    /// The provider could not be reached, or refused the account.
    Failed,
    /// The provider offers no way to check the account without sending a message.
    NotChecked,
}

/// Everything that is known about one channel.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Health {
    /// The parts that have been observed with the present settings.
    pub states: BTreeMap<ChannelPart, ChannelState>,
    /// The last error of each part. It stays when the part recovers.
    pub errors: BTreeMap<ChannelPart, ChannelError>,
    /// While it is failing: since when, and which node noticed first.
    pub failing: Option<(i64, u64)>,
    /// The log index of the latest request for a test.
    pub test_requested: i64,
    /// The latest test, with the log index of the request that it answers.
    pub tested: Option<(i64, ChannelTest)>,
}

/// A change of one channel's health.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Change {
    /// Its settings have changed, so earlier observations no longer count.
    Reset,
    /// A node has observed a part. Without a state, the part says nothing about the channel.
    Observed { part: ChannelPart, state: Option<ChannelState>, error: Option<String> },
    /// An administrator asks for a test.
    TestRequested,
    /// A node answers the request at this log index.
    Tested { request: i64, test: ChannelTest },
}

/// An entry of the log.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Report {
    /// The node that reports.
    pub node: u64,
    /// The changes in order, each with its channel.
    pub changes: Vec<(String, Change)>,
}

impl Health {
    /// The worst state of its parts.
    #[must_use]
    pub fn state(&self) -> ChannelState {
        self.states.values().copied().max().unwrap_or(ChannelState::Unverified)
    }

    /// Whether this part is failing.
    #[must_use]
    pub fn is_failing(&self, part: ChannelPart) -> bool {
        self.states.get(&part) == Some(&ChannelState::Failing)
    }

    /// The newest error of a failing part, or else the newest error.
    #[must_use]
    pub fn last_error(&self) -> Option<&ChannelError> {
        self.errors.values().max_by_key(|error| (self.is_failing(error.part), error.at))
    }

    /// The request for a test that no node has answered yet.
    #[must_use]
    pub fn open_test(&self) -> Option<i64> {
        let answered = self.tested.as_ref().map_or(0, |(request, _)| *request);
        Some(self.test_requested).filter(|request| *request > answered)
    }

    /// Whether a change is worth an entry of the log.
    #[must_use]
    pub fn is_news(&self, change: &Change, now: i64) -> bool {
        let Change::Observed { part, state, error } = change else { return true };
        let is_known = |reason: &String| {
            // Anybody can send pushes and vary their errors.
            let is_alike =
                |last: &ChannelError| *part == ChannelPart::Push || last.reason == *reason;
            let last = self.errors.get(part);
            last.is_some_and(|last| is_alike(last) && now - last.at < REPEAT_AFTER_MS)
        };
        self.states.get(part) != state.as_ref() || !error.iter().all(is_known)
    }

    /// Applies a change that `node` reported at this time and log index.
    pub fn apply(&mut self, change: Change, node: u64, (at, index): (i64, i64)) {
        match change {
            Change::Reset => self.states.clear(),
            Change::Observed { part, state, error } => {
                self.observe(part, state);
                self.errors
                    .extend(error.map(|reason| (part, ChannelError { at, part, reason, node })));
            }
            Change::TestRequested => self.test_requested = index,
            Change::Tested { request, test } => self.tested = Some((request, test)),
        }
        let is_failing = self.state() == ChannelState::Failing;
        self.failing = is_failing.then(|| self.failing.unwrap_or((at, node)));
    }

    fn observe(&mut self, part: ChannelPart, state: Option<ChannelState>) {
        let recovers = self.is_failing(part) && matches!(state, None | Some(ChannelState::Working));
        // An outage of the provider explains what failed during it, and the next message may be hours away.
        let explained: &[ChannelPart] = match part {
            ChannelPart::Connection => &[ChannelPart::Check, ChannelPart::Send],
            ChannelPart::Check => &[ChannelPart::Send],
            ChannelPart::Push | ChannelPart::Send => &[],
        };
        self.states.retain(|other, _| *other != part && !(recovers && explained.contains(other)));
        self.states.extend(state.map(|state| (part, state)));
    }
}

/// The subject. Its rows are in `channel_state`, beside the channels' cursors.
#[derive(Debug)]
pub struct ChannelStatus;

impl Rules for ChannelStatus {
    const NAME: &str = "channel-status";
    type Command = Report;
    type Output = ();

    fn care(report: &Report) -> Care {
        if report.requests_test() { Care::OfAdministrator } else { Care::Repeatable }
    }

    fn describe(report: &Report) -> (String, String) {
        let verb = if report.requests_test() { "test" } else { "report" };
        let mut channels: Vec<&str> = report.changes.iter().map(|(id, _)| id.as_str()).collect();
        channels.dedup();
        (verb.to_owned(), channels.join(" "))
    }

    fn apply(tx: &Transaction<'_>, report: Report) -> Result<(), Failure> {
        for (channel, change) in report.changes {
            let mut health = read(tx.db, &channel)?;
            health.apply(change, report.node, (tx.at, tx.index));
            let row = (format!("status {channel}"), json(&health));
            tx.run("INSERT OR REPLACE INTO channel_state VALUES (?1, ?2)", row)?;
        }
        Ok(())
    }
}

impl Report {
    fn requests_test(&self) -> bool {
        self.changes.iter().any(|(_, change)| *change == Change::TestRequested)
    }
}

/// The health of one channel.
///
/// # Errors
/// The file cannot be read.
pub fn read(from: &Connection, channel: &str) -> rusqlite::Result<Health> {
    let text = "SELECT value FROM channel_state WHERE name = ?1";
    let mut rows = all(from, text, [format!("status {channel}")], |row| of_json(row, 0))?;
    Ok(rows.pop().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::ChannelPart::{Check, Connection, Push, Send};
    use super::ChannelState::{Failing, Unverified, Working};
    use super::*;

    fn works(part: ChannelPart) -> Change {
        Change::Observed { part, state: Some(Working), error: None }
    }

    fn fails(part: ChannelPart, reason: &str) -> Change {
        Change::Observed { part, state: Some(Failing), error: Some(reason.to_owned()) }
    }

    /// Node 2 reports one change each second.
    fn after<const N: usize>(changes: [Change; N]) -> Health {
        let mut health = Health::default();
        for (index, change) in (1..).zip(changes) {
            health.apply(change, 2, (index * 1_000, index));
        }
        health
    }

    #[test]
    fn a_channel_fails_until_the_failing_part_works_and_keeps_its_last_error() {
        assert_eq!(after([]).state(), Unverified);
        let health = after([works(Check), fails(Push, "401"), works(Send), fails(Push, "401")]);
        assert_eq!((health.state(), health.failing), (Failing, Some((2_000, 2))));
        let health = after([fails(Push, "401"), works(Push)]);
        assert_eq!((health.state(), health.failing), (Working, None));
        let error = ChannelError { at: 1_000, part: Push, reason: "401".into(), node: 2 };
        assert_eq!(health.last_error(), Some(&error));
    }

    #[test]
    fn the_error_that_is_shown_is_one_that_still_holds() {
        let health = after([fails(Push, "401"), fails(Send, "503"), works(Send)]);
        assert_eq!(health.last_error().unwrap().reason, "401");
    }

    #[test]
    fn failed_sends_end_with_the_outage_but_not_with_a_check_that_never_failed() {
        let outage = [fails(Send, "refused"), fails(Check, "refused"), works(Check)];
        assert_eq!(after(outage).state(), Working);
        let outage = [fails(Connection, "down"), fails(Check, "down"), works(Connection)];
        assert_eq!(after(outage).state(), Working);
        // The provider is reached again, but its account cannot be checked.
        let reached = Change::Observed { part: Check, state: None, error: None };
        assert_eq!(after([fails(Send, "down"), fails(Check, "down"), reached]).state(), Unverified);
        assert_eq!(after([fails(Send, "no credit"), works(Check)]).state(), Failing);
    }

    #[test]
    fn new_settings_begin_unverified() {
        let health = after([works(Check), fails(Push, "401"), Change::Reset]);
        assert_eq!((health.state(), health.failing), (Unverified, None));
        assert_eq!(health.last_error().unwrap().reason, "401");
    }

    #[test]
    fn a_repeated_error_is_written_once_a_minute() {
        let health = after([fails(Push, "401"), fails(Send, "503"), works(Check)]);
        assert!(!health.is_news(&works(Check), 900_000));
        assert!(!health.is_news(&fails(Push, "400"), 60_999));
        assert!(health.is_news(&fails(Push, "400"), 61_000));
        assert!(!health.is_news(&fails(Send, "503"), 3_000));
        assert!(health.is_news(&fails(Send, "401"), 3_000));
        assert!(health.is_news(&works(Push), 3_000));
    }

    #[test]
    fn a_request_during_a_test_needs_a_test_of_its_own() {
        let test = ChannelTest { result: ChannelTestResult::Passed, detail: String::new() };
        let tested = Change::Tested { request: 1, test };
        assert_eq!(after([Change::TestRequested, tested.clone()]).open_test(), None);
        let twice = [Change::TestRequested, Change::TestRequested, tested];
        assert_eq!(after(twice).open_test(), Some(2));
    }
}
