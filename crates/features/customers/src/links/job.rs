//! The job that links the calls from before version 6 to today's customers, and marks those links as inferred.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tandem_center::directory::DialPlan;
use tandem_host::Host;
use tandem_protocol::customer::LinkSource;
use tandem_records::customer_links;
use tandem_store::jobs::{Job, Next, Step};
use tandem_store::{Failure, Migration, Transaction, all, job_migration};

const STEP_CALLS: i64 = 500;

pub(super) const START: Migration =
    job_migration!(version 6, kind "link-calls", cursor "{}", if_rows_in "customer_current, cdr");

/// The job.
#[derive(Debug)]
pub(crate) struct LinkCalls;

/// How far the job is.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Cursor {
    /// The id of the last call that was examined.
    after: String,
}

impl Job for LinkCalls {
    const KIND: &str = "link-calls";
    const CAN_CANCEL: bool = false;
    type Cursor = Cursor;
    type Output = ();

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut Cursor,
    ) -> Result<Next<()>, Failure> {
        let plan: DialPlan = serde_json::from_slice(step.prepared)
            .map_err(|error| rusqlite::Error::ToSqlConversionFailure(error.into()))?;
        let sql = "SELECT call, how IS NULL FROM cdr LEFT JOIN call_customer USING (call) WHERE call > ?1 ORDER BY call LIMIT ?2";
        let calls: Vec<(String, bool)> =
            all(tx.db, sql, (&cursor.after, STEP_CALLS), |row| row.try_into())?;
        let is_last = calls.len() < STEP_CALLS as usize;
        for (call, lacks_link) in calls {
            if lacks_link && let Some(mut link) = super::look_up_ended(tx.db, &plan, &call)? {
                if link.customer.is_some() {
                    link.source = LinkSource::Inferred;
                }
                customer_links::write(tx, &call, &link)?;
            }
            (cursor.after, step.done) = (call, step.done + 1);
        }
        Ok(if is_last { Next::Done(()) } else { Next::Continue })
    }
}

/// Each step carries the dial plan, because the rows get theirs only after the job has started.
pub(crate) fn prepare(node: &Arc<dyn Host>) -> anyhow::Result<Vec<u8>> {
    let numbering = node.in_force().config.numbering().rule();
    let plan = node.read(|center| center.directory().dial_plan(numbering));
    Ok(serde_json::to_vec(&plan)?)
}
