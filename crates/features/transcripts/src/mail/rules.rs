//! Which voicemail is still to be mailed, and which mail has failed. Since version 6.

use std::collections::BTreeSet;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_store::bus::{Event, Subscriber};
use tandem_store::{Failure, Rules, Transaction, all, json};

/// What the outbox's name of a recipient begins with. The address follows.
pub(super) const PARTNER: &str = "voicemail to ";

/// How long a failure is reported, unless another mail is sent to that address.
const REPORTED_MS: i64 = 86_400_000;

/// The rules.
pub(crate) struct VoicemailMail;

/// Puts a voicemail's mails into the outbox. A repetition adds none.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Mailing {
    pub recording: String,
    /// Empty if nobody wants it.
    pub to: BTreeSet<String>,
}

impl Rules for VoicemailMail {
    const NAME: &str = "voicemail-mail";
    const SCHEMA: &str = "
        CREATE TABLE IF NOT EXISTS voicemail_mail (
            number    INTEGER PRIMARY KEY,      -- what its deliveries are about
            recording TEXT NOT NULL UNIQUE,
            left_ms   INTEGER                   -- null once its mails are in the outbox
        );
        CREATE INDEX IF NOT EXISTS voicemail_mail_waiting ON voicemail_mail (left_ms) WHERE left_ms IS NOT NULL;
        CREATE TABLE IF NOT EXISTS voicemail_mail_failure (
            address   TEXT PRIMARY KEY NOT NULL,
            at_ms     INTEGER NOT NULL,
            problem   TEXT NOT NULL
        ) WITHOUT ROWID;";
    const SUBSCRIBER: Option<Subscriber> = Some(follow_recording);
    type Command = Vec<Mailing>;
    type Output = ();

    fn describe(_: &Vec<Mailing>) -> (String, String) {
        ("mail".to_owned(), String::new())
    }

    fn apply(tx: &Transaction<'_>, mailings: Vec<Mailing>) -> Result<(), Failure> {
        for Mailing { recording, to } in mailings {
            let text = if to.is_empty() {
                "DELETE FROM voicemail_mail WHERE recording = ?1 AND left_ms IS NOT NULL RETURNING number"
            } else {
                "UPDATE voicemail_mail SET left_ms = NULL WHERE recording = ?1 AND left_ms IS NOT NULL RETURNING number"
            };
            let Some(number) = all(tx.db, text, [&recording], |row| row.get(0))?.pop() else {
                continue;
            };
            for address in to {
                let partner = format!("{PARTNER}{address}");
                tx.enqueue((number, &address), (&partner, false), &json(&recording))?;
            }
        }
        Ok(())
    }

    fn settled(
        tx: &Transaction<'_>,
        _: i64,
        address: &str,
        failure: Option<&str>,
    ) -> Result<(), Failure> {
        let text = "DELETE FROM voicemail_mail_failure WHERE address = ?1 OR at_ms < ?2";
        tx.run(text, (address, tx.at - REPORTED_MS))?;
        let text = "INSERT INTO voicemail_mail_failure VALUES (?1, ?2, ?3)";
        Ok(failure.map_or(Ok(()), |why| tx.run(text, (address, tx.at, why)))?)
    }
}

/// A voicemail that is deleted or erased is mailed no more.
#[expect(clippy::wildcard_enum_match_arm, reason = "a subscriber picks its events")]
fn follow_recording(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    match event {
        Event::VoicemailLeft { recording } => {
            tx.run("INSERT OR IGNORE INTO voicemail_mail VALUES (NULL, ?1, ?2)", (recording, tx.at))
        }
        Event::RecordingDeleted { recording, .. } => {
            let text = "DELETE FROM voicemail_mail WHERE recording = ?1 RETURNING number";
            let deleted = all(tx.db, text, [recording], |row| row.get(0))?;
            deleted.into_iter().try_for_each(|number| tx.forget(number))
        }
        _ => Ok(()),
    }
}

/// The text of an alarm about the latest mail that has failed for good.
pub(crate) fn failure(db: &Connection, now: i64) -> rusqlite::Result<Option<String>> {
    let text = "SELECT 'voicemail was not mailed to ' || address || ': ' || problem FROM voicemail_mail_failure
                WHERE at_ms >= ?1 ORDER BY at_ms DESC LIMIT 1";
    Ok(all(db, text, [now - REPORTED_MS], |row| row.get(0))?.pop())
}
