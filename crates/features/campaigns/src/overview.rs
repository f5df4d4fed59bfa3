//! Campaigns in the search across features and in the live totals.

use rusqlite::Connection;
use tandem_api::auth::level::Level as _;
use tandem_store::views::{self, SearchHit, SearchQuery, Totals};
use tandem_store::{all, json, matching, words};

use crate::permissions::MANAGE_CAMPAIGNS;
use crate::reports::ANSWERED;

/// Campaigns by parts of their names, the newest first, and leads by their numbers. Only for those who supervise them.
pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    let asked = words::asked(query.text);
    if !query.requester.role.has(MANAGE_CAMPAIGNS) || asked.is_empty() {
        return Ok(Vec::new());
    }
    let sql = "SELECT number, settings ->> 'name', state, settings ->> 'queue' FROM campaign ORDER BY number DESC";
    let campaigns: Vec<(i64, String, String, Option<String>)> =
        all(db, sql, [], |row| row.try_into())?;
    let queues = query.requester.scope.limits().map(|only| &only.queues);
    let theirs: Vec<_> = campaigns
        .into_iter()
        .filter(|(_, _, _, queue)| {
            queues.is_none_or(|queues| queue.as_ref().is_some_and(|queue| queues.contains(queue)))
        })
        .collect();
    let found = theirs.iter().filter(|(_, name, _, _)| matching::is_in_title(query.text, name));
    let hit = |(number, name, state, _): &(i64, String, String, _)| SearchHit {
        kind: "campaign",
        id: number.to_string(),
        title: name.clone(),
        detail: state.clone(),
        at: None,
    };
    let mut hits: Vec<_> = found.take(query.limit).map(hit).collect();
    for (campaign, list, phone, name) in leads_of(db, query)? {
        let campaign = theirs.iter().find(|of| of.0 == campaign);
        hits.extend(campaign.map(|(number, campaign, _, _)| SearchHit {
            kind: "lead",
            id: format!("{number}/{list}/{phone}"),
            title: if name.is_empty() { phone } else { name },
            detail: campaign.clone(),
            at: None,
        }));
    }
    hits.truncate(query.limit);
    Ok(hits)
}

/// The campaign, list, number and name of the leads with this number. If it has no country code, every code is tried.
fn leads_of(
    db: &Connection,
    query: &SearchQuery<'_>,
) -> rusqlite::Result<Vec<(i64, i64, String, String)>> {
    let Some(phone) = query.phone().filter(|phone| phone.len() >= 7) else { return Ok(Vec::new()) };
    let national = phone.trim_start_matches('0');
    let phones: Vec<_> = if phone.starts_with('+') {
        vec![phone.clone()]
    } else {
        (1..1_000)
            .map(|code| format!("+{code}{national}"))
            .chain([format!("+{national}")])
            .collect()
    };
    let select = "SELECT known.campaign, list, known.phone, name FROM json_each(?1) CROSS JOIN campaign_lead_phone AS known
        CROSS JOIN campaign_lead WHERE known.phone = value AND number = lead ORDER BY lead DESC LIMIT 1000";
    all(db, select, [json(&phones)], |row| row.try_into())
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
           count(*) FILTER (WHERE counts) AS attempts_last_hour, count(*) FILTER (WHERE {ANSWERED}) AS answered_last_hour,
           count(*) FILTER (WHERE abandoned) AS abandoned_last_hour
         FROM campaign CROSS JOIN campaign_attempt AS attempt INDEXED BY campaign_attempt_by_time
         WHERE attempt.campaign = campaign.number AND started_ms >= ?1 - 3600000"
    );
    views::totals(db, &sql, [now])
}
