//! Takes leads out of a list once their reason has gone: the caller got through, the order was rated or reopened, or the
//! row no longer meets the conditions, as when a debt is paid.

use rusqlite::Connection;
use tandem_protocol::error::ErrorBody;
use tandem_store::{Transaction, all, json};

use crate::MINUTE_MS;
use crate::command::FollowUpCommand;
use crate::context::{Context, Log};
use crate::postgres::Table;
use crate::source::{Source, SourceOrigin};

/// Leads of one query and one command.
const LEADS_MAX: usize = 200;

/// How long a lead waits while its person is calling us.
const DELAY_MS: i64 = MINUTE_MS;

/// The leads that can be withdrawn at the time `?2`. One that an agent has taken or promised to call, or that was handed
/// over because of an answer, stays.
const OPEN: &str = "state IN ('waiting', 'held', 'needs-agent') AND coalesce(claimed_until_ms, 0) <= ?2 AND reference IS NOT NULL
    AND (state != 'needs-agent' OR NOT EXISTS
      (SELECT 1 FROM campaign_attempt WHERE lead = campaign_lead.number AND outcome IN ('connected', 'reached')))";

/// Whether the caller of the call `?1` has been served since. This is the view `callback`, except that a campaign's call
/// does not count: a mailbox may have answered it, and its own outcome decides.
const GOT_THROUGH: &str = "SELECT 1 FROM cdr AS lost WHERE call = ?1 AND (
    EXISTS (SELECT 1 FROM cdr AS later WHERE later.from_number = lost.from_number
      AND later.arrived_ms >= lost.ended_ms AND later.outcome = 'answered')
    OR EXISTS (SELECT 1 FROM cdr AS later WHERE substr(later.to_number, -4) = substr(lost.from_number, -4)
      AND (substr(later.to_number, -8) = substr(lost.from_number, -8)
           OR substr(later.to_number, -length(lost.from_number)) = lost.from_number)
      AND later.direction = 'outbound' AND later.arrived_ms >= lost.ended_ms AND later.outcome = 'answered'
      AND NOT EXISTS (SELECT 1 FROM campaign_attempt WHERE campaign_attempt.call = later.call)))";

/// Whether the order `?1` needs no satisfaction call any more.
const ORDER_CHANGED: &str =
    "SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM work_order WHERE number = CAST(?1 AS INTEGER)
    AND ending IN ('answered', 'finished') AND rating IS NULL AND NOT body ->> 'concealed')";

struct OpenLead {
    number: i64,
    key: String,
    phone: String,
    due_ms: i64,
}

fn open_leads(db: &Connection, numbers: &str, now: i64) -> rusqlite::Result<Vec<OpenLead>> {
    let sql = format!(
        "SELECT number, reference, phone, due_ms FROM campaign_lead WHERE number IN (SELECT value FROM json_each(?1)) AND {OPEN}"
    );
    all(db, &sql, (numbers, now), |row| {
        Ok(OpenLead {
            number: row.get(0)?,
            key: row.get(1)?,
            phone: row.get(2)?,
            due_ms: row.get(3)?,
        })
    })
}

/// Checks the open leads of a list against their source.
pub async fn check(log: &impl Log, context: &Context, source: &Source) -> Result<(), ErrorBody> {
    let (list, from, now) = (source.list, &source.definition.from, context.now);
    let is_gone = match from {
        SourceOrigin::Customers(_) => return Ok(()),
        SourceOrigin::MissedCalls(_) => Some(GOT_THROUGH),
        SourceOrigin::WorkOrders(_) => Some(ORDER_CHANGED),
        SourceOrigin::Database(_) => None,
    };
    let sql = format!(
        "SELECT number FROM campaign_lead INDEXED BY campaign_lead_due WHERE list = ?1 AND {OPEN}"
    );
    let numbers: Vec<i64> =
        log.query(move |db| all(db, &sql, [list, now], |row| row.get(0))).await?;
    let mut table = None;
    if let (SourceOrigin::Database(from), false) = (from, numbers.is_empty()) {
        table = Some(Table::open(context, from).await?);
    }
    let callers = context.callers.iter().filter(|_| matches!(from, SourceOrigin::MissedCalls(_)));
    let callers: Vec<String> = callers.map(|number| context.numbering.normal(number)).collect();
    for numbers in numbers.chunks(LEADS_MAX) {
        let numbers = json(&numbers);
        let found = log.query(move |db| {
            let (open, mut gone) = (open_leads(db, &numbers, now)?, Vec::new());
            for lead in &open {
                if is_gone.map_or(Ok(false), |sql| db.prepare_cached(sql)?.exists([&lead.key]))? {
                    gone.push(lead.number);
                }
            }
            Ok((open, gone))
        });
        let (open, mut leads) = found.await?;
        if let Some(table) = table.as_mut().filter(|_| !open.is_empty()) {
            let keys: Vec<&str> = open.iter().map(|lead| lead.key.as_str()).collect();
            let matching = table.matching(&keys).await?;
            leads.extend(open.iter().filter(|of| !matching.contains(&of.key)).map(|of| of.number));
        }
        let is_calling =
            |of: &&OpenLead| of.due_ms < now + DELAY_MS / 2 && callers.contains(&of.phone);
        let delayed: Vec<i64> = open.iter().filter(is_calling).map(|of| of.number).collect();
        if !leads.is_empty() || !delayed.is_empty() {
            log.commit(FollowUpCommand::Withdraw { list, leads, delayed }).await?;
        }
    }
    Ok(())
}

pub(crate) fn withdraw(
    tx: &Transaction<'_>,
    list: i64,
    leads: &[i64],
    delayed: &[i64],
) -> rusqlite::Result<()> {
    for lead in open_leads(tx.db, &json(&leads), tx.at)? {
        tandem_campaigns::leads::withdraw(tx, lead.number)?;
        // Its digest is forgotten, so the row is taken again if it qualifies again.
        tx.run(
            "UPDATE follow_up_row SET is_withdrawn = 1, digest = number WHERE lead = ?1",
            [lead.number],
        )?;
        tx.run("UPDATE follow_up_source SET withdrawn = withdrawn + 1 WHERE list = ?1", [list])?;
    }
    for lead in open_leads(tx.db, &json(&delayed), tx.at)? {
        let sql = "UPDATE campaign_lead SET due_ms = max(due_ms, ?2) WHERE number = ?1";
        tx.run(sql, [lead.number, tx.at + DELAY_MS])?;
    }
    Ok(())
}
