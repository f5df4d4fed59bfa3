//! The transactional outbox: an outbound delivery is a row, written together with its cause. Nothing is sent here.
//!
//! A node leases deliveries, sends them and reports the status of each. Without a report the outcome is unknown: the
//! delivery is sent again if its partner detects duplicates, and becomes `unknown` otherwise. To make that rare, a node
//! commits a hand-over just before it sends such a delivery. Without a hand-over, the delivery was not sent. A mail's
//! recipient may see every copy, so a mail that was handed over with an unknown outcome is retried at most once. Deliveries
//! about one item reach a partner in order, but none waits behind one that is scheduled for later, such as the morning.
//! Receipts for all its parts move a delivery from `accepted` to `delivered`, `read` or `failed`.

mod choice;

use std::time::Duration;

use rusqlite::{Connection, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Delivery;
use tandem_protocol::words::word;

pub use self::choice::{Destination, choose};
use super::rules::{Failure, Rules, Transaction, all};

/// How long a node holds the deliveries that it took, unless it renews the lease.
pub const LEASE_MS: i64 = 30_000;

/// The prefix of partners whose deliveries are quick, and harmless when two attempts overlap. They get a short lease, so
/// that nobody waits long for a lost node. Since format version 6.
pub const QUICK_PARTNER: &str = "quick:";
const QUICK_LEASE_MS: i64 = 3_000;

/// Deliveries that are taken at a time.
pub const AT_ONCE: i64 = 64;

/// The due time of a delivery that somebody is waiting for. It sorts before all notices, which come by the thousand.
pub const BEFORE_ALL: i64 = 0;

/// The pause after a failure doubles from two seconds up to this.
const PAUSE_MS_MAX: i64 = 600_000;

/// A delivery is given up after this many attempts, which take a day.
pub const TRIES_MAX: i64 = 150;

/// A partner that asks for a longer pause gets this one.
const POSTPONED_MAX: Duration = Duration::from_secs(3_600);

/// How long a receipt is kept that matches no delivery yet.
const EARLY_MS: i64 = 600_000;

/// Values of the column `repeats`. A delivery starts with one of the first two; the others exist since format version 5.
const NEVER: i64 = 0;
const FREELY: i64 = 1;
/// The partner may have a copy from the current attempt.
const FIRST_COPY: i64 = 2;
/// The partner may have a copy from an earlier attempt.
const ONE_LEFT: i64 = 3;
/// Both.
const LAST_COPY: i64 = 4;
/// As [`NEVER`], while it is taken and not handed over yet.
const UNSENT: i64 = 5;

/// The prefix of the detail of a delivery whose values were shortened. Receipts do not overwrite such a detail.
const SHORTENED: &str = "shortened to fit the provider's template: ";

/// The first deliveries that are due and wait for no earlier one.
const DUE: &str = "SELECT number, tries, state = 'sending', repeats
    FROM tandem_outbox_ready AS ready CROSS JOIN outbox USING (number)
    WHERE ready.next_ms <= ?1 ORDER BY ready.next_ms, ready.number LIMIT ?2";

/// One delivery, if the same holds for it.
const IF_DUE: &str = "SELECT number, tries, state = 'sending', repeats
    FROM outbox CROSS JOIN tandem_outbox_ready USING (subject, about, partner, number)
    WHERE outbox.next_ms <= ?1 AND outbox.number = ?2";

/// The rules of the outbox.
#[derive(Debug)]
pub struct Outbox;

/// What a node does with the outbox.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OutboxCommand {
    /// Takes the deliveries that are due, whatever their destination. Nodes propose this below format version 6.
    Take,
    /// Reports the status of each attempt.
    Report(Vec<(DeliveryAttempt, DeliveryStatus)>),
    /// Renews the lease while sending. Returns the attempt unless it has ended. Since format version 5.
    Renew(DeliveryAttempt),
    /// The same, just before the step after which the partner may have a copy that it cannot deduplicate. Since format version 5.
    HandOver(DeliveryAttempt),
    /// Takes those of these deliveries that are still due; see [`choose`]. Since format version 6.
    TakeChosen(Vec<i64>),
}

/// One attempt to send one delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveryAttempt {
    letter: i64,
    number: i64,
}

impl DeliveryAttempt {}

/// The outcome of an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DeliveryStatus {
    /// The partner has accepted it.
    Accepted,
    /// Accepted, with the ids by which receipts will refer to its parts.
    Named(Vec<String>),
    /// The partner has refused it permanently.
    Refused(String),
    /// The partner certainly does not have it, and may accept it later.
    Later(String),
    /// The partner may have it.
    Unknown(String),
    /// As `Named`, but the template fields of these names were shortened. Since format version 5.
    Shortened(Vec<String>, Vec<String>),
    /// As `Named`, but it was not sent quite as it was written, for this reason. Since format version 5.
    Altered(Vec<String>, String),
    /// As `Later`, but the next attempt waits at least this long. Since format version 6.
    Postponed(String, Duration),
}

/// A delivery that is ready to send.
#[derive(Clone, Debug)]
pub struct OutboundDelivery {
    /// An id that is the same for every attempt and unique to this delivery, even after a backup was restored.
    pub delivery: String,
    /// To whom.
    pub partner: String,
    /// JSON.
    pub body: String,
    /// It must not arrive twice, so [`OutboxCommand::HandOver`] has to be committed before it is sent.
    pub needs_hand_over: bool,
}

/// A message to a partner, and what became of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "LetterView")]
pub struct DeliveryView {
    /// When it was written, in Unix milliseconds.
    pub at: i64,
    /// To which partner.
    pub partner: String,
    /// `waiting`, `sending`, `accepted`, `failed`, or `unknown`: it may have arrived.
    pub state: String,
    /// What went wrong last.
    pub detail: String,
}

impl Rules for Outbox {
    const NAME: &str = "outbox";
    type Command = OutboxCommand;
    type Output = Vec<DeliveryAttempt>;

    fn describe(entry: &OutboxCommand) -> (String, String) {
        let verb = match entry {
            OutboxCommand::Take | OutboxCommand::TakeChosen(_) => "take",
            OutboxCommand::Report(_) => "report",
            OutboxCommand::Renew(_) => "renew",
            OutboxCommand::HandOver(_) => "hand-over",
        };
        (verb.to_owned(), String::new())
    }

    fn apply(tx: &Transaction<'_>, entry: OutboxCommand) -> Result<Vec<DeliveryAttempt>, Failure> {
        Ok(match entry {
            OutboxCommand::Take => take(tx, DUE, AT_ONCE)?,
            OutboxCommand::TakeChosen(numbers) => {
                let mut taken = Vec::new();
                for number in numbers {
                    taken.extend(take(tx, IF_DUE, number)?);
                }
                taken
            }
            OutboxCommand::Report(fates) => {
                fates.iter().try_for_each(|(of, fate)| settle(tx, *of, fate))?;
                Vec::new()
            }
            OutboxCommand::Renew(of) => renew(tx, of)?,
            OutboxCommand::HandOver(of) => {
                let held = renew(tx, of)?;
                let text = "UPDATE outbox SET repeats = CASE repeats WHEN ?2 THEN ?3 WHEN ?4 THEN ?5 WHEN ?6 THEN ?7 ELSE repeats END
                            WHERE number = ?1";
                for of in &held {
                    tx.run(
                        text,
                        [of.letter, FREELY, FIRST_COPY, ONE_LEFT, LAST_COPY, UNSENT, NEVER],
                    )?;
                }
                held
            }
        })
    }
}

fn renew(tx: &Transaction<'_>, of: DeliveryAttempt) -> rusqlite::Result<Vec<DeliveryAttempt>> {
    let text = "UPDATE outbox SET next_ms = ?3 WHERE number = ?1 AND tries = ?2 AND state = 'sending' RETURNING number";
    all(tx.db, text, [of.letter, of.number, tx.at + LEASE_MS], |_| Ok(of))
}

/// Takes the deliveries that a query finds, which gets the time and `argument`.
fn take(
    tx: &Transaction<'_>,
    query: &str,
    argument: i64,
) -> rusqlite::Result<Vec<DeliveryAttempt>> {
    let due: Vec<(i64, i64, bool, i64)> =
        all(tx.db, query, [tx.at, argument], |row| row.try_into())?;
    let mut taken = Vec::new();
    let hands_over = tx.version()? >= 5;
    for (letter, number, was_taken, repeats) in due {
        if was_taken && repeats == UNSENT {
            let status = DeliveryStatus::Later("its node stopped before sending it".to_owned());
            settle(tx, DeliveryAttempt { letter, number }, &status)?;
        } else if was_taken {
            let fate = DeliveryStatus::Unknown(
                "the node that sent it did not say what came of it".to_owned(),
            );
            settle(tx, DeliveryAttempt { letter, number }, &fate)?;
        } else {
            let repeats = if hands_over && repeats == NEVER { UNSENT } else { repeats };
            tx.run(
                "UPDATE outbox SET state = 'sending', tries = tries + 1, repeats = ?2, next_ms = iif(instr(partner, ?3) = 1, ?4, ?5)
                 WHERE number = ?1",
                (letter, repeats, QUICK_PARTNER, tx.at + QUICK_LEASE_MS, tx.at + LEASE_MS),
            )?;
            taken.push(DeliveryAttempt { letter, number: number + 1 });
        }
    }
    Ok(taken)
}

/// How long a delivery waits after this many failed attempts.
#[must_use]
pub fn pause_ms(attempts: i64) -> i64 {
    PAUSE_MS_MAX.min(1_000 << attempts.min(20))
}

/// Stores the outcome of an attempt. A report about an attempt that has already ended changes nothing.
fn settle(
    tx: &Transaction<'_>,
    of: DeliveryAttempt,
    fate: &DeliveryStatus,
) -> rusqlite::Result<()> {
    let text = "SELECT subject, about, occasion, repeats FROM outbox
                WHERE number = ?1 AND tries = ?2 AND state = 'sending'";
    let mut found: Vec<(String, i64, String, i64)> =
        all(tx.db, text, [of.letter, of.number], |row| row.try_into())?;
    let Some((subject, about, occasion, repeats)) = found.pop() else { return Ok(()) };
    let repeats = if repeats == UNSENT { NEVER } else { repeats };
    let goes_on = of.number < TRIES_MAX;
    let shortened;
    let (state, why) = match fate {
        DeliveryStatus::Accepted | DeliveryStatus::Named(_) => ("accepted", ""),
        DeliveryStatus::Shortened(_, fields) => {
            shortened = format!("{SHORTENED}{}", fields.join(", "));
            ("accepted", &*shortened)
        }
        DeliveryStatus::Altered(_, how) => ("accepted", &**how),
        DeliveryStatus::Later(why) | DeliveryStatus::Postponed(why, _) if goes_on => {
            ("waiting", &**why)
        }
        DeliveryStatus::Unknown(why) if goes_on && !matches!(repeats, NEVER | LAST_COPY) => {
            ("waiting", &**why)
        }
        DeliveryStatus::Refused(why)
        | DeliveryStatus::Later(why)
        | DeliveryStatus::Postponed(why, _)
            if repeats < ONE_LEFT =>
        {
            ("failed", &**why)
        }
        // Also when the repetition is refused: the first copy may have arrived.
        DeliveryStatus::Refused(why)
        | DeliveryStatus::Later(why)
        | DeliveryStatus::Postponed(why, _)
        | DeliveryStatus::Unknown(why) => ("unknown", &**why),
    };
    let repeats = match repeats {
        FIRST_COPY if !matches!(fate, DeliveryStatus::Unknown(_)) => FREELY,
        FIRST_COPY | LAST_COPY => ONE_LEFT,
        unchanged => unchanged,
    };
    let mut pause = pause_ms(of.number);
    if let DeliveryStatus::Postponed(_, wait) = fate {
        pause = pause.max(POSTPONED_MAX.min(*wait).as_millis() as i64);
    }
    let next = (state == "waiting").then(|| tx.at + pause);
    tx.run(
        "UPDATE outbox SET state = ?2, next_ms = ?3, detail = ?4, repeats = ?5 WHERE number = ?1",
        (of.letter, state, next, why, repeats),
    )?;
    if let DeliveryStatus::Named(ids)
    | DeliveryStatus::Shortened(ids, _)
    | DeliveryStatus::Altered(ids, _) = fate
    {
        // The partner may reuse the id of another delivery. A receipt that came early is kept.
        let text = "INSERT INTO outbox_part SELECT partner, ?2, number, ?3, 'accepted', '' FROM outbox WHERE number = ?1
                    ON CONFLICT DO UPDATE SET letter = ?1, state = iif(letter IS NULL, state, 'accepted')";
        ids.iter().try_for_each(|id| tx.run(text, (of.letter, id, tx.at)))?;
        if follow_parts(tx, of.letter)? {
            return Ok(());
        }
    }
    let failure = matches!(state, "failed" | "unknown").then_some(why);
    tx.delegate(&subject, |handler, tx| (handler.settled)(tx, about, &occasion, failure))
}

/// Gives a delivery the state of its worst part, and returns whether its state changed.
fn follow_parts(tx: &Transaction<'_>, letter: i64) -> rusqlite::Result<bool> {
    let text = "SELECT instr('failed accepted delivered read', state), id, state, detail FROM outbox_part WHERE letter = ?1";
    let parts: Vec<(i64, String, String, String)> =
        all(tx.db, text, [letter], |row| row.try_into())?;
    let Some((_, _, state, why)) = parts.into_iter().min() else { return Ok(false) };
    let text = "SELECT subject, about, occasion FROM outbox WHERE number = ?1 AND state <> ?2";
    let changes: Option<(String, i64, String)> =
        all(tx.db, text, (letter, &state), |row| row.try_into())?.pop();
    let Some((subject, about, occasion)) = changes else { return Ok(false) };
    tx.run(
        "UPDATE outbox SET state = ?2, detail = iif(?3 = '' AND state IN ('accepted', 'delivered'), detail, ?3) WHERE number = ?1",
        (letter, &state, &why),
    )?;
    let failure = (state == "failed").then_some(&*why);
    tx.delegate(&subject, |handler, tx| (handler.settled)(tx, about, &occasion, failure))
        .map(|()| true)
}

impl Transaction<'_> {
    /// Queues a delivery to a partner, which may or may not detect duplicates.
    pub fn enqueue(
        &self,
        about: (i64, &str),
        to: (&str, bool),
        body: &str,
    ) -> rusqlite::Result<()> {
        self.enqueue_at(self.at, about, to, body).map(drop)
    }

    /// The same, but not due before a given time. Returns its number.
    pub fn enqueue_at(
        &self,
        time: i64,
        (about, occasion): (i64, &str),
        (partner, repeats): (&str, bool),
        body: &str,
    ) -> rusqlite::Result<i64> {
        self.run(
            "INSERT INTO outbox VALUES (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, 'waiting', 0, ?8, '')",
            params![self.at, self.subject, about, occasion, partner, body, repeats, time],
        )?;
        Ok(self.db.last_insert_rowid())
    }

    /// Writes a delivery that its feature schedules and sends. [`OutboxCommand::Take`] never reads it, so any number of
    /// them delays no other. Returns its number.
    pub fn enqueue_unscheduled(
        &self,
        (about, occasion): (i64, &str),
        partner: &str,
        body: &str,
    ) -> rusqlite::Result<i64> {
        self.run(
            "INSERT INTO outbox VALUES (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, 'waiting', 0, NULL, '')",
            params![self.at, self.subject, about, occasion, partner, body, FREELY],
        )?;
        Ok(self.db.last_insert_rowid())
    }

    /// Cancels a waiting delivery.
    pub fn cancel_delivery(&self, letter: i64, why: &str) -> rusqlite::Result<()> {
        let text = "UPDATE outbox SET state = 'failed', next_ms = NULL, detail = ?2 WHERE number = ?1 AND state = 'waiting'";
        self.run(text, (letter, why))
    }

    /// Stores a partner's receipt for one part. Later receipts do not undo a delivery or a failure.
    pub fn receipt(
        &self,
        (partner, id): (&str, &str),
        delivery: Delivery,
        detail: &str,
    ) -> rusqlite::Result<()> {
        self.run(
            "DELETE FROM outbox_part WHERE letter IS NULL AND at_ms < ?1",
            [self.at - EARLY_MS],
        )?;
        let text = "INSERT INTO outbox_part VALUES (?1, ?2, NULL, ?3, ?4, ?5) ON CONFLICT DO UPDATE SET state = ?4, detail = ?5
                    WHERE state = 'accepted' OR state = 'delivered' AND ?4 = 'read' RETURNING letter";
        let detail = if delivery == Delivery::Failed { detail } else { "" };
        let letter: Option<Option<i64>> =
            all(self.db, text, (partner, id, self.at, word(&delivery), detail), |row| row.get(0))?
                .pop();
        letter.flatten().map_or(Ok(()), |letter| follow_parts(self, letter).map(drop))
    }

    /// Deletes the deliveries about a deleted item.
    pub(super) fn delete_deliveries(&self, about: i64) -> rusqlite::Result<()> {
        let parts = "DELETE FROM outbox_part WHERE letter IN (SELECT number FROM outbox WHERE subject = ?1 AND about = ?2)";
        self.run(parts, (self.subject, about))?;
        self.run("DELETE FROM outbox WHERE subject = ?1 AND about = ?2", (self.subject, about))
    }
}

/// When the next delivery is due.
///
/// # Errors
/// The file cannot be read.
pub fn next(from: &Connection) -> rusqlite::Result<Option<i64>> {
    let text = "SELECT next_ms FROM tandem_outbox_ready ORDER BY next_ms LIMIT 1";
    Ok(all(from, text, [], |row| row.get(0))?.pop())
}

/// Those of the taken deliveries that still have to be sent.
///
/// # Errors
/// The file cannot be read.
pub fn letters(
    from: &Connection,
    taken: &[DeliveryAttempt],
) -> rusqlite::Result<Vec<(DeliveryAttempt, OutboundDelivery)>> {
    let text = "SELECT at_ms || '-' || number, partner, body, repeats = ?3 FROM outbox
                WHERE number = ?1 AND tries = ?2 AND state = 'sending'";
    let mut letters = Vec::new();
    for of in taken {
        letters.extend(all(from, text, [of.letter, of.number, UNSENT], |row| {
            let (delivery, partner, body, needs_hand_over) = row.try_into()?;
            Ok((*of, OutboundDelivery { delivery, partner, body, needs_hand_over }))
        })?);
    }
    Ok(letters)
}

/// A partner whose delivery has failed repeatedly, and why.
///
/// # Errors
/// The file cannot be read.
pub fn stuck(from: &Connection) -> rusqlite::Result<Option<String>> {
    let text = "SELECT partner || ': ' || detail FROM outbox WHERE next_ms IS NOT NULL AND tries > 2 LIMIT 1";
    Ok(all(from, text, [], |row| row.get(0))?.pop())
}

pub fn about(from: &Connection, subject: &str, about: i64) -> rusqlite::Result<Vec<DeliveryView>> {
    let text = "SELECT at_ms, partner, state, detail FROM outbox WHERE subject = ?1 AND about = ?2
                ORDER BY number";
    all(from, text, (subject, about), |row| {
        Ok(DeliveryView {
            at: row.get(0)?,
            partner: row.get(1)?,
            state: row.get(2)?,
            detail: row.get(3)?,
        })
    })
}

#[cfg(test)]
mod tests;
