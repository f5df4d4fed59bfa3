//! Takes leads out of a list once their reason has gone: the caller got through, the order was rated or reopened, or the
//! row no longer meets the conditions, as when a debt is paid.

use rusqlite::Connection;
use tandem_campaigns::shared::{OpenLead, delay_lead, is_attempt, open_in_list, open_leads};
use tandem_protocol::error::ErrorBody;
use tandem_store::{Transaction, all};
use tandem_work_orders::shared::awaits_rating;

use crate::MINUTE_MS;
use crate::command::FollowUpCommand;
use crate::context::{Context, Log};
use crate::postgres::Table;
use crate::source::{Source, SourceOrigin};

/// Leads of one query and one command.
const LEADS_MAX: usize = 200;

/// How long a lead waits while its person is calling us.
const DELAY_MS: i64 = MINUTE_MS;

/// Whether the caller of a call has been served since. This is the view `callback`, except that a campaign's call
/// does not count: a mailbox may have answered it, and its own outcome decides.
fn got_through(db: &Connection, call: &str) -> rusqlite::Result<bool> {
    let called_again = "SELECT 1 FROM cdr AS lost CROSS JOIN cdr AS later WHERE lost.call = ?1
        AND later.from_number = lost.from_number AND later.arrived_ms >= lost.ended_ms AND later.outcome = 'answered'";
    let called_back = "SELECT later.call FROM cdr AS lost CROSS JOIN cdr AS later WHERE lost.call = ?1
        AND substr(later.to_number, -4) = substr(lost.from_number, -4)
        AND (substr(later.to_number, -8) = substr(lost.from_number, -8)
             OR substr(later.to_number, -length(lost.from_number)) = lost.from_number)
        AND later.direction = 'outbound' AND later.arrived_ms >= lost.ended_ms AND later.outcome = 'answered'";
    Ok(db.prepare_cached(called_again)?.exists([call])?
        || all(db, called_back, [call], |row| is_attempt(db, row.get_ref(0)?.as_str()?))?
            .contains(&false))
}

/// Checks the open leads of a list against their source.
pub async fn check(
    log: &(impl Log + ?Sized),
    context: &Context,
    source: &Source,
) -> Result<(), ErrorBody> {
    let (list, from, now) = (source.list, &source.definition.from, context.now);
    let is_gone: fn(&Connection, &str) -> rusqlite::Result<bool> = match from {
        SourceOrigin::Customers(_) => return Ok(()),
        SourceOrigin::MissedCalls(_) => got_through,
        SourceOrigin::WorkOrders(_) => |db, order| Ok(!awaits_rating(db, order)?),
        SourceOrigin::Database(_) => |_, _| Ok(false),
    };
    let numbers = log.query(move |db| open_in_list(db, list, now)).await?;
    let mut table = None;
    if let (SourceOrigin::Database(from), false) = (from, numbers.is_empty()) {
        table = Some(Table::open(context, from).await?);
    }
    let callers = context.callers.iter().filter(|_| matches!(from, SourceOrigin::MissedCalls(_)));
    let callers: Vec<String> = callers.map(|number| context.numbering.normal(number)).collect();
    for numbers in numbers.chunks(LEADS_MAX) {
        let numbers = numbers.to_vec();
        let found = log.query(move |db| {
            let (open, mut gone) = (open_leads(db, &numbers, now)?, Vec::new());
            for lead in &open {
                if is_gone(db, &lead.key)? {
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
    for lead in open_leads(tx.db, leads, tx.at)? {
        tandem_campaigns::leads::withdraw(tx, lead.number)?;
        // Its digest is forgotten, so the row is taken again if it qualifies again.
        tx.run(
            "UPDATE follow_up_row SET is_withdrawn = 1, digest = number WHERE lead = ?1",
            [lead.number],
        )?;
        tx.run("UPDATE follow_up_source SET withdrawn = withdrawn + 1 WHERE list = ?1", [list])?;
    }
    for lead in open_leads(tx.db, delayed, tx.at)? {
        delay_lead(tx, lead.number, tx.at + DELAY_MS)?;
    }
    Ok(())
}
