//! People who are suspended or removed: their conversations return to the queue, and they get no more.
//!
//! The list is derived from the configuration in force, so it covers every way of leaving, and those who left before the
//! cluster reached version 7. Answered and snoozed conversations keep their agent's name, because the distributor passes over
//! that agent when they next wait.

use std::collections::BTreeSet;

use rusqlite::Connection;
use tandem_host::service::Configured;
use tandem_store::jobs::{self, Job, Next};
use tandem_store::{Failure, Transaction, all, cluster_version};

use super::command::ConversationCommand;
use super::conversation::ConversationState as State;
use super::errors;
use super::help_desk::HelpDesk;
use super::setup::state;
use super::update::{ConversationUpdate, Step};
use crate::settings::Channel;

/// The first version of the cluster whose rows name leavers.
const KNOWS_LEAVERS: u8 = 7;

/// Conversations that one command returns. A job returns the rest.
const RETURNED_PER_STEP: usize = 25;

/// The conversations that leavers have to answer. Each leaver is a row `left ID` of `channel_state`.
const STRANDED: &str = "FROM channel_state AS leaver
    CROSS JOIN conversation_person AS link ON link.person = substr(leaver.name, 6)
    CROSS JOIN conversation AS its ON its.number = link.conversation
    WHERE leaver.name GLOB 'left *' AND its.agent = link.person AND its.state IN ('given', 'open')";

/// The command that brings the list up to date; none if it is.
pub(super) fn command(
    db: &Connection,
    of: &Configured<'_>,
) -> rusqlite::Result<Option<ConversationCommand>> {
    if cluster_version(db)? < KNOWS_LEAVERS {
        return Ok(None);
    }
    // Somebody who is taken out of the nodes' files is in no archive, so the rows are asked for names too.
    let mut people: Vec<String> =
        all(db, "SELECT DISTINCT person FROM conversation_person", [], |row| row.get(0))?;
    for rule in HelpDesk::read(db)?.rules {
        people.extend(rule.agent.into_iter().chain(rule.notify));
    }
    if !of.config.all::<Channel>().is_empty() {
        let configured =
            of.config.agent.iter().map(|person| &**person).chain(&of.config.archive.agent);
        people.extend(configured.map(|person| person.id.to_string()));
    }
    let text = "SELECT substr(name, 6) FROM channel_state WHERE name GLOB 'left *'";
    let known: BTreeSet<String> = all(db, text, [], |row| row.get(0))?.into_iter().collect();
    let has_left = of.has_left();
    let people: BTreeSet<String> =
        people.into_iter().chain(known.iter().cloned()).filter(|id| has_left(id)).collect();
    Ok((people != known).then_some(ConversationCommand::SetLeavers { people, seen: of.seen }))
}

/// Replaces the list, unless a newer one was written since its node looked.
pub(super) fn set(tx: &Transaction<'_>, people: &BTreeSet<String>, seen: i64) -> Step {
    if tx.version()? < KNOWS_LEAVERS || state::<i64>(tx.db, "leavers set")? > Some(seen) {
        return Ok(());
    }
    tx.run("INSERT OR REPLACE INTO channel_state VALUES ('leavers set', ?1)", [tx.index])?;
    tx.run("DELETE FROM channel_state WHERE name GLOB 'left *'", [])?;
    for person in people {
        tx.run("INSERT INTO channel_state VALUES ('left ' || ?1, 1)", [person])?;
    }
    return_some(tx)?;
    let rest: i64 =
        tx.db.query_row(&format!("SELECT count(*) {STRANDED}"), [], |row| row.get(0))?;
    if rest > 0 {
        tx.start_job::<ReturnConversations>("", rest, &())?;
    }
    Ok(())
}

/// Returns some stranded conversations, and says how many.
fn return_some(tx: &Transaction<'_>) -> Result<usize, Failure> {
    let text = format!("SELECT its.number {STRANDED} ORDER BY 1 LIMIT {RETURNED_PER_STEP}");
    let numbers: Vec<i64> = all(tx.db, &text, [], |row| row.get(0))?;
    for number in &numbers {
        ConversationUpdate::load(tx, *number)?.return_to_queue()?;
    }
    Ok(numbers.len())
}

/// The job for leavers with many conversations.
#[derive(Debug)]
pub(crate) struct ReturnConversations;

impl Job for ReturnConversations {
    const KIND: &str = "return-conversations";
    const CAN_CANCEL: bool = false;
    type Cursor = ();
    type Output = ();

    fn step(
        tx: &Transaction<'_>,
        step: &mut jobs::Step<'_>,
        _cursor: &mut (),
    ) -> Result<Next<()>, Failure> {
        let returned = return_some(tx)?;
        step.done = step.total.min(step.done + returned as i64);
        Ok(if returned < RETURNED_PER_STEP { Next::Done(()) } else { Next::Continue })
    }
}

impl ConversationUpdate<'_> {
    /// It keeps the time since which its customer has waited, and so its place.
    fn return_to_queue(mut self) -> Step {
        if self.it.due_since.is_none() {
            self.becomes(State::Answered);
        } else {
            self.event(format!("back {}", self.it.agent.as_deref().unwrap_or_default()))?;
            self.waits(false)?;
        }
        self.save("changed").map(drop)
    }

    pub(super) fn has_left(&self, person: &str) -> rusqlite::Result<bool> {
        Ok(state::<i64>(self.tx.db, &format!("left {person}"))?.is_some())
    }

    /// Refuses a leaver whom somebody has chosen.
    pub(super) fn require_active(&self, person: &str) -> Step {
        if self.has_left(person)? { Err(errors::colleague_has_left(person).into()) } else { Ok(()) }
    }

    /// The person whom a rule names. A leaver is passed over, and the conversation says so.
    pub(super) fn if_active(&mut self, person: Option<String>) -> Result<Option<String>, Failure> {
        match person {
            Some(person) if self.has_left(&person)? => {
                self.event(format!("passed-over {person}"))?;
                Ok(None)
            }
            Some(_) | None => Ok(person),
        }
    }
}
