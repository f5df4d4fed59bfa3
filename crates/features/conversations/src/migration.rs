//! Removes the customers that version 4 copied from a sender's previous conversation.
//!
//! The access log says which conversations an agent identified; those keep their customer. So do merged conversations, and
//! those that are older than the access log. The conversation that the details came from keeps them, so nothing is lost.

pub(crate) mod typed;

use serde::{Deserialize, Serialize};
use tandem_store::jobs::{Job, Next, Step};
use tandem_store::{Failure, Migration, Transaction, all, job_migration};

use super::conversation::{SUBJECT, Writer};
use super::identity::{is_about_sender, name_of};
use super::query::last_of;
use super::update::{self, ConversationUpdate};

/// Log indexes of the access log that one step reads, and the identifications among them that it notes.
const INDEXES_PER_STEP: i64 = 20_000;
const IDENTIFIED_PER_STEP: usize = 200;

/// Conversations that one step looks at.
const CONVERSATIONS_PER_STEP: i64 = 100;

pub(crate) const START: Migration = job_migration!(version 5, kind "unlink-copied-customers", cursor "\"start\"", if_rows_in "conversation");

/// The job.
#[derive(Debug)]
pub(crate) struct UnlinkCopiedCustomers;

/// How far the job is.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Cursor {
    Start,
    /// The access log is read up to this index.
    AccessLog {
        through: i64,
    },
    /// The newest first: each is compared with its predecessor before that is changed.
    Conversations {
        below: i64,
    },
}

impl Job for UnlinkCopiedCustomers {
    const KIND: &str = "unlink-copied-customers";
    const CAN_CANCEL: bool = false;
    type Cursor = Cursor;
    type Output = ();

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut Cursor,
    ) -> Result<Next<()>, Failure> {
        let one = |text| tx.db.query_row(text, [], |row| row.get::<_, i64>(0));
        match *cursor {
            Cursor::Start => {
                step.total = one("SELECT coalesce(max(number), 0) FROM conversation")?;
                let through = one("SELECT coalesce(min(log_index), 1) - 1 FROM entry")?;
                *cursor = Cursor::AccessLog { through };
            }
            Cursor::AccessLog { through } => {
                *cursor = match note_identified(tx, through)? {
                    through if through < tx.index => Cursor::AccessLog { through },
                    _ => Cursor::Conversations { below: step.total + 1 },
                };
            }
            Cursor::Conversations { below } => {
                let log_begins = one("SELECT coalesce(min(at_ms), 0) FROM entry")?;
                let text = "SELECT number FROM conversation WHERE number < ?1 ORDER BY number DESC LIMIT ?2";
                let numbers: Vec<i64> =
                    all(tx.db, text, [below, CONVERSATIONS_PER_STEP], |row| row.get(0))?;
                for number in &numbers {
                    unlink(ConversationUpdate::load(tx, *number)?, log_begins)?;
                }
                let below = numbers.last().copied().unwrap_or(1);
                (step.done, *cursor) = (step.total + 1 - below, Cursor::Conversations { below });
            }
        }
        Ok(if step.done >= step.total { Next::Done(()) } else { Next::Continue })
    }
}

/// Marks the conversations that agents identified after an index, and says how far it has read.
fn note_identified(tx: &Transaction<'_>, after: i64) -> rusqlite::Result<i64> {
    let text = "SELECT log_index, CAST(about AS INTEGER) FROM entry WHERE log_index > ?1 AND log_index <= ?2
                AND subject = ?3 AND verb = 'identify' AND NOT refused ORDER BY log_index LIMIT ?4";
    let values = (after, after + INDEXES_PER_STEP, SUBJECT, IDENTIFIED_PER_STEP as i64);
    let found: Vec<(i64, i64)> = all(tx.db, text, values, |row| row.try_into())?;
    for (_, number) in &found {
        tx.run(
            "UPDATE conversation SET course = json_set(course, '$.is_identified', json('true')) WHERE number = ?1",
            [number],
        )?;
    }
    Ok(found.get(IDENTIFIED_PER_STEP - 1).map_or(after + INDEXES_PER_STEP, |last| last.0))
}

fn unlink(mut work: ConversationUpdate<'_>, log_begins: i64) -> Result<(), Failure> {
    let (db, it) = (work.tx.db, &work.it);
    if work.lifecycle.is_identified || it.merged_into.is_some() || it.began < log_begins {
        return Ok(());
    }
    let text = "SELECT coalesce(max(number), 0) FROM conversation WHERE channel = ?1 AND address = ?2 AND number < ?3";
    let values = (&it.channel, &it.address, it.number);
    let previous = db.prepare_cached(text)?.query_row(values, |row| row.get(0))?;
    let Some((previous, _)) = update::read(db, previous)? else { return Ok(()) };
    let (own, theirs) = (it.who_without_sender(), previous.who);
    let is_copy =
        [(&own.customer, theirs.customer), (&own.phone, theirs.phone), (&own.email, theirs.email)]
            .iter()
            .any(|(own, theirs)| own.is_some() && *own == theirs);
    let is_deleted = own.customer.map(|id| name_of(db, &id)).transpose()? == Some(None);
    if !is_copy
        || !is_deleted && is_about_sender(db, it, &work.lifecycle)?
        || last_of(db, it.number, "who = 'event' AND body ->> 'text' LIKE 'merged %'")? > 0
    {
        return Ok(());
    }
    work.it.who = Writer::default();
    work.knows(Writer::default())?;
    work.event("unlinked".to_owned())?;
    work.save("changed").map(drop)
}
