//! What the sales orders of a call do to it and its lead. Since version 7.
//!
//! A call with orders is a sale as long as one of them stands, and its amount is their sum, whatever its agents have saved.

use rusqlite::Connection;
use tandem_store::bus::Event;
use tandem_store::{Transaction, all};

use super::rows::{self, CampaignLeadCall};
use crate::bus::CampaignEvent;
use crate::leads::{self, LeadState};
use crate::settings::CampaignResultKind::Callback;
use crate::{callbacks, events};

/// The sales orders of one call, together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ordered {
    /// Their sum in hundredths, net of returns and cancellations.
    pub amount: i64,
    /// At least one of them is neither cancelled nor returned in full.
    pub is_sale: bool,
}

/// The event with which sales reports the orders of any call. It is declared here because sales depends on this crate.
#[derive(Clone, Debug)]
pub struct CallOrdersChanged {
    /// The call.
    pub call: String,
    /// None once its last order has expired or was erased. The call then keeps its figures.
    pub ordered: Option<Ordered>,
}

/// None if no order was placed in the call.
pub fn of_call(db: &Connection, call: &str) -> rusqlite::Result<Option<Ordered>> {
    let select = "SELECT amount, is_sale FROM campaign_ordered WHERE call = ?1";
    let read = |row: &rusqlite::Row<'_>| Ok(Ordered { amount: row.get(0)?, is_sale: row.get(1)? });
    Ok(all(db, select, [call], read)?.pop())
}

pub(super) fn follow(tx: &Transaction<'_>, changed: &CallOrdersChanged) -> rusqlite::Result<()> {
    let id = changed.call.as_str();
    let Some(ordered) = changed.ordered else {
        return tx.run("DELETE FROM campaign_ordered WHERE call = ?1", [id]);
    };
    let before = of_call(tx.db, id)?;
    if before == Some(ordered) {
        return Ok(());
    }
    let insert = "INSERT OR REPLACE INTO campaign_ordered VALUES (?1, ?2, ?3)";
    tx.run(insert, (id, ordered.amount, ordered.is_sale))?;
    // A returned call gets its row, and with it these figures, with its first result.
    let Some(call) = rows::get(tx.db, id)? else { return Ok(()) };
    write(tx, &call, ordered)?;
    if ordered.is_sale && before.is_none_or(|before| !before.is_sale) {
        close_lead(tx, &call)?;
    }
    if call.deciding().is_some() {
        let saved = CampaignEvent::AttemptResultSaved { call: id.to_owned(), lead: call.lead };
        tx.emit(Event::Own(&saved))?;
    }
    events::progress(tx, call.campaign)
}

/// Writes the figures of the orders over those of the result.
pub(super) fn write(
    tx: &Transaction<'_>,
    call: &CampaignLeadCall,
    ordered: Ordered,
) -> rusqlite::Result<()> {
    let table = if call.is_returned { "campaign_return" } else { "campaign_attempt" };
    tx.run(
        &format!("UPDATE {table} SET is_sale = ?2, amount = ?3, log_index = ?4 WHERE call = ?1"),
        (&call.call, ordered.is_sale, ordered.amount, tx.index),
    )
}

/// A buyer is not dialled again, unless that was promised in this call.
fn close_lead(tx: &Transaction<'_>, call: &CampaignLeadCall) -> rusqlite::Result<()> {
    let is_promised = call.deciding().is_some_and(|result| result.kind == Callback);
    let lead = leads::get(tx.db, call.lead)?;
    let Some(mut lead) = lead.filter(|lead| !is_promised && lead.state != LeadState::Blocked)
    else {
        return Ok(());
    };
    callbacks::cancel(tx, lead.number)?;
    lead.close(LeadState::Done);
    leads::update(tx, &lead)
}
