//! Notes what campaigns do with leads, so that results are written back and unreached people get their notice.

use tandem_campaigns::bus::CampaignEvent;
use tandem_campaigns::leads;
use tandem_store::Transaction;
use tandem_store::bus::Event;

pub(crate) fn handle(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let Some(event) = event.of::<CampaignEvent>() else { return Ok(()) };
    match *event {
        CampaignEvent::AttemptEnded { lead, .. }
        | CampaignEvent::AttemptResultSaved { lead, .. } => write_back(tx, lead),
        CampaignEvent::LeadStateChanged { lead, is_exhausted } => {
            write_back(tx, lead)?;
            let unreached =
                if is_exhausted { leads::campaign_of_unreached(tx.db, lead)? } else { None };
            let text = "INSERT INTO follow_up_unreached (lead, campaign, state) SELECT ?1, campaign, 'waiting' FROM follow_up_notice
                        WHERE campaign = ?2 AND NOT EXISTS (SELECT 1 FROM follow_up_unreached WHERE lead = ?1)";
            unreached.map_or(Ok(()), |campaign| tx.run(text, [lead, campaign]))
        }
        CampaignEvent::LeadGivenBack { lead } => {
            tx.run("DELETE FROM follow_up_unreached WHERE lead = ?1 AND letter IS NULL", [lead])
        }
        // Errors may quote an answer or an address.
        CampaignEvent::LeadErased { lead } => {
            tx.run("UPDATE follow_up_row SET writes = 0, written = changes, error = NULL WHERE lead = ?1", [lead])?;
            tx.run("UPDATE follow_up_unreached SET error = NULL, state = iif(state = 'waiting', 'no-address', state) WHERE lead = ?1", [lead])
        }
        CampaignEvent::StateChanged { .. } => Ok(()),
    }
}

fn write_back(tx: &Transaction<'_>, lead: i64) -> rusqlite::Result<()> {
    tx.run(
        "UPDATE follow_up_row SET changes = changes + 1, retry_ms = 0 WHERE lead = ?1 AND writes",
        [lead],
    )
}
