//! Repeats later do-not-call entries and withdrawals of consent after a restore to an earlier moment.
//!
//! An entry that was removed since comes back and stays: in doubt, nobody is called.

use rusqlite::params_from_iter;
use rusqlite::types::Value;
use tandem_center::directory::Role;
use tandem_store::restore::Restore;
use tandem_store::{Failure, Rules as _, all};

use crate::command::CampaignCommand;
use crate::{Guards, callbacks};

/// Cancelling an import removes the entries with its job's id as their source, and the restored centre uses later ids again.
const SOURCE: &str = "iif(source GLOB 'import [0-9]*', source || ' before the restore', source)";

pub(crate) fn repeat(restore: &mut Restore<'_>) -> Result<(), Failure> {
    let mut listed = 0;
    for (table, key, values) in [
        ("do_not_call", "phone", "?, ?, ?, ?"),
        ("do_not_call_purpose", "phone, purpose", "?, ?, ?, ?, ?"),
    ] {
        let columns = format!("{key}, at_ms, added_by");
        let insert = format!("INSERT OR IGNORE INTO {table} ({columns}, source) VALUES ({values})");
        let mut insert = restore.db.prepare(&insert)?;
        let mut select =
            restore.later_db.prepare(&format!("SELECT {columns}, {SOURCE} FROM {table}"))?;
        let (width, mut rows) = (select.column_count(), select.query([])?);
        while let Some(row) = rows.next()? {
            let entry: Vec<Value> = (0..width).map(|at| row.get(at)).collect::<Result<_, _>>()?;
            listed += insert.execute(params_from_iter(entry))?;
        }
    }
    restore.count("do-not-call entries added", listed)?;
    withdraw_consents(restore)
}

/// A lead's number is never used twice, so one that the restored rows have is the same lead.
fn withdraw_consents(restore: &mut Restore<'_>) -> Result<(), Failure> {
    let open = "SELECT campaign FROM campaign_lead
                WHERE number = ?1 AND NOT EXISTS (SELECT 1 FROM campaign_lead_withdrawal WHERE lead = ?1)";
    let sql = "SELECT lead FROM campaign_lead_withdrawal";
    let mut withdrawn = 0;
    for lead in all(restore.later_db, sql, [], |row| row.get::<_, i64>(0))? {
        if let Some(campaign) = all(restore.db, open, [lead], |row| row.get(0))?.pop() {
            restore.audit(format!("withdraw the consent of lead {lead}"))?;
            let mut tx = restore.transaction(Guards::NAME);
            tx.by = Some(("restore", Role::Administrator));
            Guards::apply(&tx, CampaignCommand::WithdrawConsent { campaign, lead })?;
            callbacks::cancel(&tx, lead)?;
            withdrawn += 1;
        }
    }
    restore.count("consents of leads withdrawn", withdrawn)
}
