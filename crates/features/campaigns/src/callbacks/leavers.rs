//! Personal callbacks whose agent is archived, suspended or taken off the queue. No row changes, so restoring the agent undoes it.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::{ObjectKey, PERSON};
use tandem_center::{AgentId, Center};
use tandem_host::Host;
use tandem_host::configuration::ProposedChange;
use tandem_settings::config::Config;
use tandem_store::all;

use crate::settings::CampaignSettings;
use crate::worker::read;

tandem_center::diagnostics! {
    will_leave_callbacks(name, count):
        "Personal campaign callbacks of {name}: {count}. Other agents will make them.",
        "{name} 还有 {count} 个外呼活动的个人回呼，将由其他坐席完成。";
}

/// Whether an agent can no longer work in a campaign. Signing out is not leaving.
pub(crate) fn has_left(node: &dyn Host, settings: &CampaignSettings, agent: &str) -> bool {
    let in_force = node.in_force();
    in_force.config.agent.iter().any(|person| person.suspended && person.id.as_str() == agent)
        || !read(node, |center| has_seat(center, settings, agent))
}

fn has_seat(center: &Center, settings: &CampaignSettings, agent: &str) -> bool {
    let Ok(id) = AgentId::parse(agent) else { return false };
    let own = center.directory().agents.get(&id).into_iter().flat_map(|of| &of.queues);
    own.chain(center.queues_of([&id].into_iter()))
        .any(|queue| settings.queue.as_deref() == Some(queue.as_str()))
}

/// The personal callbacks that a change of the configuration takes from their agents.
pub(crate) fn consequences(
    db: &Connection,
    change: &dyn ProposedChange,
) -> rusqlite::Result<Vec<Diagnostic>> {
    let select = "SELECT agent, coalesce(settings ->> 'queue', ''), count(*)
        FROM campaign_lead AS lead INDEXED BY campaign_lead_by_agent CROSS JOIN campaign ON campaign.number = lead.campaign
        WHERE agent IS NOT NULL AND lead.state = 'callback' AND campaign.state != 'finished' GROUP BY 1, 2";
    let rows: Vec<(String, String, i64)> = all(db, select, [], |row| row.try_into())?;
    let (withdrawn, mut counts) = (change.withdrawn(), BTreeMap::<ObjectKey, i64>::new());
    for (agent, queue, count) in rows {
        let is_member = |config: &Config| {
            let person = config.agent.iter().find(|person| person.id.as_str() == agent);
            person.is_some_and(|person| person.queues.iter().any(|own| own.as_str() == queue))
        };
        let key = ObjectKey::new(PERSON, &agent);
        if withdrawn.contains(&key) || is_member(change.before()) && !is_member(change.after()) {
            *counts.entry(key).or_default() += count;
        }
    }
    Ok(counts.iter().map(|(key, count)| will_leave_callbacks(change.title(key), *count)).collect())
}
