//! Campaigns in the search across features and in the live totals.

use rusqlite::Connection;
use tandem_protocol::words::Role;
use tandem_store::views::{self, SearchHit, SearchQuery, Totals};
use tandem_store::{all, words};

use crate::reports::ANSWERED;

/// By parts of their names, the newest first, for those who supervise them.
pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    let asked = words::asked(query.text);
    if query.requester.role < Role::Supervisor || asked.is_empty() {
        return Ok(Vec::new());
    }
    let sql = "SELECT number, settings ->> 'name', state, settings ->> 'queue' FROM campaign ORDER BY number DESC";
    let campaigns: Vec<(i64, String, String, Option<String>)> =
        all(db, sql, [], |row| row.try_into())?;
    let queues = query.requester.supervised.as_ref().map(|(queues, _)| queues);
    let found = campaigns.into_iter().filter(|(_, name, _, queue)| {
        let name: String = words::folded(name).collect();
        queues.is_none_or(|queues| queue.as_ref().is_some_and(|queue| queues.contains(queue)))
            && asked.iter().all(|word| name.contains(word))
    });
    let hit = |(number, title, detail, _): (i64, _, _, _)| SearchHit {
        kind: "campaign",
        id: number.to_string(),
        title,
        detail,
        at: None,
    };
    Ok(found.take(query.limit).map(hit).collect())
}

/// Reads the counts of leads and the last hour's attempts, never a list.
pub(crate) fn totals(db: &Connection, now: i64) -> rusqlite::Result<Totals> {
    let sql = format!(
        "SELECT (SELECT count(*) FROM campaign WHERE state = 'running') AS running,
           (SELECT coalesce(sum(leads), 0) FROM campaign CROSS JOIN campaign_list AS list ON list.campaign = campaign.number
            CROSS JOIN campaign_lead_count AS counted ON counted.list = list.number
            WHERE campaign.state = 'running' AND list.state = 'active' AND counted.state = 'waiting') AS leads_waiting,
           (SELECT coalesce(sum(leads), 0) FROM campaign CROSS JOIN campaign_list AS list ON list.campaign = campaign.number
            CROSS JOIN campaign_lead_count AS counted ON counted.list = list.number
            WHERE campaign.state = 'running' AND counted.state = 'needs-agent') AS leads_for_agents,
           count(*) AS attempts_last_hour, count(*) FILTER (WHERE {ANSWERED}) AS answered_last_hour,
           count(*) FILTER (WHERE abandoned) AS abandoned_last_hour
         FROM campaign CROSS JOIN campaign_attempt AS attempt INDEXED BY campaign_attempt_by_time
         WHERE attempt.campaign = campaign.number AND started_ms >= ?1 - 3600000"
    );
    views::totals(db, &sql, [now])
}
