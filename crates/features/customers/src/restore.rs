//! Erases customers and places legal holds again after a restore to an earlier moment.
//!
//! The later rows know only the ids of erased customers. Their names and numbers come from the restored records.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use tandem_center::CustomerId;
use tandem_settings::config::numbering::Numbering;
use tandem_store::erasure::{Batch, EntryText, Erasable, ErasureReport};
use tandem_store::restore::Restore;
use tandem_store::{Failure, Rules as _, Transaction, all};

use crate::changes::Removal;
use crate::command::Customer;
use crate::customer_data::CustomerData;
use crate::{holds, numbering, subject};

/// The access log also has the removals of version 5, and erasures that had only begun.
const REMOVALS: &str = "
    SELECT version, id, how, kept FROM customer_removed WHERE version > ?1
    UNION ALL SELECT log_index, substr(about, 1, 16),
        CASE verb WHEN 'erase' THEN 'erased' WHEN 'merge' THEN 'merged' ELSE 'deleted' END, substr(about, -16)
    FROM entry WHERE log_index > ?1 AND NOT refused
        AND (subject = 'customers' AND verb = 'removed'
             OR subject = 'customer-data' AND (verb = 'erase' OR verb = 'merge' AND came_to = '\"merged\"'))";

/// How records were removed after the restored moment, by id and log index.
#[derive(Debug, Default)]
struct Removals(BTreeMap<(CustomerId, i64), Removal>);

/// What has become of a customer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    /// They still have a record, with this id.
    Exists(CustomerId),
    /// They were erased under this id.
    Erased(CustomerId),
    Deleted,
}

impl Removals {
    fn read(later: &Connection, after: i64) -> rusqlite::Result<Self> {
        let rows: Vec<(i64, String, String, Option<String>)> =
            all(later, REMOVALS, [after], |row| row.try_into())?;
        let removals = rows.into_iter().filter_map(|(index, id, how, kept)| {
            let removal = match &*how {
                "erased" => Removal::Erased,
                "merged" => Removal::MergedInto(CustomerId::parse(&kept?).ok()?),
                _ => Removal::Deleted,
            };
            Some(((CustomerId::parse(&id).ok()?, index), removal))
        });
        Ok(Self(removals.collect()))
    }

    /// Follows a restored customer through merges. The id of a deleted one can be given to somebody else, so it stops there.
    fn outcome(&self, mut id: CustomerId) -> Outcome {
        let mut from = 0;
        loop {
            match self.0.range((id, from)..=(id, i64::MAX)).next() {
                None => return Outcome::Exists(id),
                Some((_, Removal::Erased)) => return Outcome::Erased(id),
                Some((_, Removal::Deleted)) => return Outcome::Deleted,
                Some(((_, index), Removal::MergedInto(kept))) => (id, from) = (*kept, index + 1),
            }
        }
    }
}

pub(crate) fn repeat(restore: &mut Restore<'_>) -> Result<(), Failure> {
    let removals = Removals::read(restore.later_db, restore.common_index)?;
    let sql = "SELECT id FROM customer_hold";
    let on_hold = all(restore.later_db, sql, [], |row| row.get::<_, String>(0))?;
    let mut ids = BTreeSet::from_iter(on_hold.iter().filter_map(|id| CustomerId::parse(id).ok()));
    ids.extend(removals.0.keys().map(|(id, _)| *id));
    let erasures = removals.0.iter().filter(|(_, how)| matches!(how, Removal::Erased));
    let mut unmatched = BTreeSet::from_iter(erasures.map(|((id, _), _)| *id));
    let (mut held, mut erased) = (0, Vec::new());
    for id in ids {
        let Some(stored) = subject::customer(restore.db, id)? else { continue };
        match removals.outcome(id) {
            Outcome::Exists(now) => held += usize::from(hold(restore, id, now)?),
            Outcome::Erased(under) => {
                unmatched.remove(&under);
                erased.push(stored.customer);
            }
            Outcome::Deleted => (),
        }
    }
    restore.count("customers put on legal hold", held)?;
    let count = erased.len();
    for customer in erased {
        erase(restore, customer)?;
    }
    if !unmatched.is_empty() {
        restore.report.warnings.push(format!(
            "{} customers were added after the restored moment and then erased. Their numbers and addresses are no longer \
             known, so any calls and conversations of theirs from before that moment are back.",
            unmatched.len()
        ));
    }
    restore.count("customers erased", count)
}

/// Gives a customer the hold that they have under their later id. Returns whether that is new.
fn hold(restore: &mut Restore<'_>, id: CustomerId, later_id: CustomerId) -> Result<bool, Failure> {
    let Some(hold) = holds::read(restore.later_db, &later_id.to_string())? else {
        return Ok(false);
    };
    let values = (id.to_string(), hold.reason, hold.since.cast_signed(), hold.by);
    let sql = "INSERT OR IGNORE INTO customer_hold VALUES (?1, ?2, ?3, ?4)";
    let is_new = restore.db.execute(sql, values)? > 0;
    if is_new {
        restore.audit(format!("hold customer {id}"))?;
    }
    Ok(is_new)
}

/// Does what the erasure job does, except in PostgreSQL: the original centre has erased its copy, and a restored one begins another.
fn erase(restore: &mut Restore<'_>, mut customer: Customer) -> Result<(), Failure> {
    let (db, catalog, id) = (restore.db, restore.catalog, customer.id);
    let directory = restore.center.directory();
    let plan = numbering::stored(db)?.unwrap_or_else(|| {
        let rule = directory.numbering.as_deref().cloned();
        directory.dial_plan(rule.unwrap_or_else(|| Numbering::default().rule()))
    });
    subject::take_shared(db, &mut customer)?;
    let subject = subject::of(db, catalog, &plan, customer)?;
    restore.audit(format!("erase customer {id}"))?;
    // They could be erased only after their hold was released.
    holds::release(&restore.transaction(CustomerData::NAME), id)?;
    let report = &mut ErasureReport::default();
    for feature in catalog.features() {
        let find = |after| feature.erasable(db, &subject, after);
        in_steps(restore, find, |tx, batch| feature.erase(tx, batch, report))?;
    }
    for text in [EntryText::About, EntryText::Error] {
        let find = |after| text.erasable(db, &subject, after);
        in_steps(restore, find, |tx, batch| Ok(text.erase(tx, batch, report)?))?;
    }
    Ok(restore.transaction(CustomerData::NAME).request_purge()?)
}

fn in_steps(
    restore: &mut Restore<'_>,
    find: impl Fn(i64) -> rusqlite::Result<Erasable>,
    mut erase: impl FnMut(&Transaction<'_>, &Batch) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let mut position = Some(0);
    while let Some(after) = position {
        let Erasable { batch, commands, next } = find(after)?;
        commands.into_iter().try_for_each(|command| restore.apply(command))?;
        erase(&restore.transaction(CustomerData::NAME), &batch)?;
        position = next;
    }
    Ok(())
}
