//! Repeats, in a restored centre, the protective decisions that a later backup has: erasures, revocations and refusals.
//!
//! This runs in `tandem restore`, before any node has the data. So it needs no command and no format version. Each feature
//! compares its own tables in [`crate::Data::repeat_decisions`].

use std::fmt;

use rusqlite::Connection;
use tandem_center::{Center, Command, Outcome, Record};
use tandem_protocol::error::ErrorBody;

use crate::audit::{AuditEvent, AuditLog, Origin};
use crate::{Catalog, Failure, Transaction};

/// The action of a repeated decision in the audit log.
const ACTION: &str = "repeat-decision";

/// Writes the rows of the command that the centre has just applied.
pub type WriteRows<'a> = &'a mut dyn FnMut(&Center, &Outcome) -> rusqlite::Result<()>;

/// A restored centre, and the same centre at a later moment.
pub struct Restore<'a> {
    /// The restored rows, at the newest format version.
    pub db: &'a Connection,
    /// The restored state.
    pub center: &'a mut Center,
    /// The later rows. They have every table, but may be of any format version.
    pub later_db: &'a Connection,
    /// The later state.
    pub later: &'a Center,
    /// The last log index that both have. What was numbered after it means nothing in the restored rows.
    pub common_index: i64,
    /// All features.
    pub catalog: &'a Catalog,
    /// The present time in Unix milliseconds, for the audit log.
    pub now: u64,
    /// See the type.
    pub write_rows: WriteRows<'a>,
    /// What has been done so far.
    pub report: &'a mut Repeated,
}

/// What a restore tells the operator about later decisions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Repeated {
    /// Each kind that was repeated, such as `customers erased`, and how often.
    pub counts: Vec<(&'static str, usize)>,
    /// What is left for a person to do.
    pub warnings: Vec<String>,
}

impl Restore<'_> {
    /// Applies a command at the next log index, and writes its rows.
    ///
    /// # Errors
    /// The centre refuses it, or the rows cannot be written.
    pub fn apply(&mut self, command: Command) -> Result<(), Failure> {
        let outcome = self.outcome_of(command)?;
        Ok((self.write_rows)(self.center, &outcome)?)
    }

    /// Writes a decision into the audit log. The next [`Self::transaction`] has that entry's log index.
    ///
    /// # Errors
    /// The rows cannot be written.
    pub fn audit(&mut self, about: String) -> Result<(), Failure> {
        let (origin, action) = (Origin::default(), ACTION.to_owned());
        let entry =
            crate::entry::<AuditLog>(None, &AuditEvent { origin, action, about, refusal: None });
        let mut outcome = self.outcome_of(Command::Entry(Box::new(entry)))?;
        // The centre's clock must stay at the restored moment, so that the node notices how long ago that is.
        for record in &mut outcome.records {
            if let Record::Entry(entered) = record {
                entered.at.0 = entered.at.0.max(self.now);
            }
        }
        Ok((self.write_rows)(self.center, &outcome)?)
    }

    /// Reports how many decisions of a kind were repeated, also in the audit log.
    ///
    /// # Errors
    /// The rows cannot be written.
    pub fn count(&mut self, kind: &'static str, count: usize) -> Result<(), Failure> {
        if count == 0 {
            return Ok(());
        }
        self.report.counts.push((kind, count));
        self.audit(format!("{kind}: {count}"))
    }

    /// For changing the restored rows in the name of these rules, at the last log index.
    #[must_use]
    pub fn transaction(&self, rules: &'static str) -> Transaction<'_> {
        let (index, at) = (self.center.index().cast_signed(), self.center.at().0.cast_signed());
        Transaction { db: self.db, index, at, by: None, catalog: self.catalog, subject: rules }
    }

    fn outcome_of(&mut self, command: Command) -> Result<Outcome, ErrorBody> {
        Ok(self.center.apply_alike(self.center.index() + 1, self.center.at(), command)?)
    }
}

impl fmt::Debug for Restore<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Restore").field("report", &self.report).finish_non_exhaustive()
    }
}
