//! Entries: bounded, and handed on to the records unread.

use super::at_most;
use crate::dialer::{GUARDS, MORE_GUARDS};
use crate::directory::Role;
use crate::entry::{Care, DEADLINES, ENTRY_BYTES_MAX, Entered, Entry};
use crate::turn::Turn;
use crate::{Center, Record, Rejected, Reply};

impl Center {
    /// What comes of it stands in the records under the index that is answered.
    pub(super) fn take_entry(&mut self, turn: &mut Turn, entry: Entry) -> Result<Reply, Rejected> {
        if let Some(agent) = &entry.by {
            if !self.agents.contains_key(agent) {
                return Err(Rejected::NoSuchAgent { agent: agent.clone() });
            }
            if entry.care == Care::OfAdministrator {
                self.check_administrator(agent)?;
            }
        }
        at_most(
            "entry",
            crate::legacy::subject::packed(&entry).len() + entry.bytes.0.len(),
            ENTRY_BYTES_MAX,
        )?;
        // Who is configured no more finishes their call as an agent.
        let role = |agent| self.directory.agents.get(agent).map_or(Role::Agent, |of| of.role);
        let at = if &*entry.subject == DEADLINES { self.certain_time(turn) } else { turn.at };
        let entered = Entered { at, role: entry.by.as_ref().map(role), entry };
        let subject = &*entered.entry.subject;
        if subject == GUARDS || self.version() >= 6 && MORE_GUARDS.contains(&subject) {
            self.guards_have_changed(turn);
        }
        turn.outcome.records.push(Record::Entry(Box::new(entered)));
        Ok(Reply::Recorded { index: turn.index })
    }
}
