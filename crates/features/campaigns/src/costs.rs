//! A campaign's rates over time, so that a new rate does not change what past calls cost.

use rusqlite::Connection;
use tandem_store::{Transaction, all, json, of_json};

use crate::reports::Period;
use crate::settings::CampaignCosts;

/// The format version from which former rates are kept.
const SINCE_VERSION: u8 = 7;

/// Keeps the rates that a change replaces. The first rates that are entered apply to earlier calls too.
pub(crate) fn keep(
    tx: &Transaction<'_>,
    campaign: i64,
    before: CampaignCosts,
    after: CampaignCosts,
) -> rusqlite::Result<()> {
    if before == after || tx.version()? < SINCE_VERSION {
        return Ok(());
    }
    if before == CampaignCosts::default() && former(tx.db, campaign)?.is_empty() {
        return Ok(());
    }
    let insert = "INSERT OR IGNORE INTO campaign_former_costs VALUES (?1, ?2, ?3)";
    tx.run(insert, (campaign, tx.at, json(&before)))
}

/// Divides a period where the rates changed. Each part comes with its rates.
pub(crate) fn within(
    db: &Connection,
    campaign: i64,
    current: CampaignCosts,
    (mut from, to): Period,
) -> rusqlite::Result<Vec<(Period, CampaignCosts)>> {
    let mut parts = Vec::new();
    for (until, costs) in former(db, campaign)?.into_iter().chain([(to, current)]) {
        let until = until.min(to);
        if from < until {
            parts.push(((from, until), costs));
            from = until;
        }
    }
    Ok(parts)
}

fn former(db: &Connection, campaign: i64) -> rusqlite::Result<Vec<(i64, CampaignCosts)>> {
    let select =
        "SELECT until_ms, costs FROM campaign_former_costs WHERE campaign = ?1 ORDER BY until_ms";
    all(db, select, [campaign], |row| Ok((row.get(0)?, of_json(row, 1)?)))
}
