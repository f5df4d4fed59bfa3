//! What desks are told about campaigns. Every change has the subject `campaigns`, and is about a campaign's number.

use tandem_store::events::{Audience, Work};
use tandem_store::views::EventKind;
use tandem_store::{Rules as _, Transaction, all as all_rows};

use crate::Campaigns;
use crate::attempts::Attempts;
use crate::leads::{self, CampaignLead, LeadState};

/// Changes to a campaign's figures are collected for this long, since there can be hundreds a second.
const PROGRESS_MS: i64 = 2_000;

const EVENTS: &[(&str, &str)] = &[
    ("changed", "A campaign was created, or its settings or state changed."),
    ("list", "One of a campaign's lists changed."),
    ("progress", "A campaign's attempts, results or leads changed. At most every two seconds."),
    ("work", "An agent's lead, call or callbacks changed."),
    ("handover", "A lead or a callback was given to an agent."),
    ("callback-due", "An agent's personal callback is due."),
];

pub(crate) fn all() -> Vec<EventKind> {
    EventKind::changes(Campaigns::NAME, EVENTS)
}

fn publish(tx: &Transaction<'_>, campaign: i64, what: &str, to: &Audience) -> rusqlite::Result<()> {
    let text = "SELECT settings ->> 'queue' FROM campaign WHERE number = ?1";
    let queues = all_rows(tx.db, text, [campaign], |row| row.get::<_, Option<String>>(0))?;
    let work = Some(Work::InQueues(queues.into_iter().flatten().collect()));
    tx.of_feature(Campaigns::NAME).publish(campaign, what, &Audience { work, ..to.clone() })
}

pub(crate) fn changed(tx: &Transaction<'_>, campaign: i64) -> rusqlite::Result<()> {
    publish(tx, campaign, "changed", &Audience::default())
}

/// Tells supervisors that one of a campaign's lists has changed.
pub fn list(tx: &Transaction<'_>, campaign: i64) -> rusqlite::Result<()> {
    publish(tx, campaign, "list", &Audience::default())
}

/// Tells supervisors soon that a campaign's figures have changed. The deadline belongs to [`Attempts`], because those of
/// [`Campaigns`] are about leads.
pub fn progress(tx: &Transaction<'_>, campaign: i64) -> rusqlite::Result<()> {
    let pending = "SELECT 1 FROM deadline WHERE subject = ?1 AND about = ?2";
    if tx.db.prepare_cached(pending)?.exists((Attempts::NAME, campaign))? {
        return Ok(());
    }
    let deadline = ("progress".to_owned(), tx.at + PROGRESS_MS);
    tx.of_feature(Attempts::NAME).set_deadlines(campaign, &[deadline])
}

pub(crate) fn progress_is_due(tx: &Transaction<'_>, campaign: i64) -> rusqlite::Result<()> {
    publish(tx, campaign, "progress", &Audience::default())
}

/// Tells these agents, if there are any, to read their work again.
pub(crate) fn work<'a>(
    tx: &Transaction<'_>,
    campaign: i64,
    agents: impl IntoIterator<Item = &'a str>,
) -> rusqlite::Result<()> {
    let to = Audience {
        watching: agents.into_iter().map(str::to_owned).collect(),
        ..Audience::default()
    };
    if to.watching.is_empty() { Ok(()) } else { publish(tx, campaign, "work", &to) }
}

fn ask_agent(tx: &Transaction<'_>, lead: &CampaignLead, what: &str) -> rusqlite::Result<()> {
    let to = Audience { asked: lead.agent.iter().cloned().collect(), ..Audience::default() };
    publish(tx, lead.campaign, what, &to)
}

pub(crate) fn handover(tx: &Transaction<'_>, lead: &CampaignLead) -> rusqlite::Result<()> {
    ask_agent(tx, lead, "handover")
}

pub(crate) fn remind_of_callback(
    tx: &Transaction<'_>,
    lead: &CampaignLead,
) -> rusqlite::Result<()> {
    tx.of_feature(Campaigns::NAME)
        .set_deadlines(lead.number, &[("callback".to_owned(), lead.due_ms)])
}

/// The lead may have been dialled or released since the reminder was set.
pub(crate) fn callback_is_due(tx: &Transaction<'_>, lead: i64) -> rusqlite::Result<()> {
    let lead = leads::get(tx.db, lead)?.filter(|lead| lead.state == LeadState::Callback);
    lead.map_or(Ok(()), |lead| ask_agent(tx, &lead, "callback-due"))
}
