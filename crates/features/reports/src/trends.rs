//! Topics, places and words that more contacts have than usual, and the alert when that is sudden.
//!
//! A term's share of the latest contacts is compared with its share of those before. Shares do not rise with the morning rush.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Weak;
use std::time::Duration;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::staff::scopes_of_holders;
use tandem_center::erasure::ERASED;
use tandem_conversations::shared::{labels_of, opening_text};
use tandem_host::Host;
use tandem_protocol::scope::Scope;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::permissions::READ_REPORTS;
use tandem_store::events::Audience;
use tandem_store::{Transaction, all, json, of_json};
use tandem_transcripts::shared::customer_text;
use tandem_work_orders::hot_words;
use tandem_work_orders::shared::place_and_text;

use crate::command::ReportCommand;
use crate::{DAY_MS, HOUR_MS, Reports};

/// Contacts that are read of each period. Of more, an even sample is read.
const SAMPLE_MAX: i64 = 2_000;

/// Earlier contacts with terms of a kind, below which nothing is known to be usual.
const USUAL_MIN: i64 = 30;

/// A trend has so many contacts, and so many times the expected number.
const RISING: (i64, f64) = (3, 1.5);

/// An alert has them within an hour.
const SURGING: (i64, f64) = (10, 3.0);

/// Trends of each kind that are listed, and alerts at one time.
const LISTED_MAX: usize = 20;
const ALERTS_MAX: usize = 3;

const WATCH_EVERY: Duration = Duration::from_secs(60);

/// What a trend is of.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum TrendKind {
    /// The type of work orders, as the dimension `channel` names it.
    OrderType,
    /// The result of calls and conversations.
    Result,
    /// A label of conversations.
    Label,
    /// The place or the area of work orders.
    Place,
    /// A word at the beginning of what customers say or write.
    Word,
}

/// Something that is rising.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Trend {
    /// What it is.
    pub kind: TrendKind,
    /// Its name.
    pub term: String,
    /// The contacts that have it. Above 2,000 contacts in all, this is estimated from a sample.
    pub count: i64,
    /// How many would have it at its earlier share.
    pub expected: f64,
    /// The latest five, each as `call`, `conversation` or `order`, and its id.
    pub examples: Vec<(String, String)>,
}

/// The trends of the latest hours.
#[derive(Clone, Debug, Default, PartialEq, Serialize, JsonSchema)]
pub struct Trends {
    /// The most surprising first.
    pub rising: Vec<Trend>,
    /// Whether there are too few earlier contacts to compare with.
    pub lacks_history: bool,
    /// Whether the counts are estimated from a sample.
    pub is_sampled: bool,
    /// The alerts of the last 30 days, the newest first, each with its time. Only for those who supervise everything.
    pub alerts: Vec<(i64, Trend)>,
}

/// The terms of a period's contacts.
#[derive(Debug, Default)]
struct Counts {
    /// Each contact that was read stands for so many.
    step: i64,
    /// The contacts that have any term of a kind.
    totals: BTreeMap<TrendKind, i64>,
    terms: BTreeMap<(TrendKind, String), Vec<(String, String)>>,
}

/// The condition for one row of each interaction in a scope.
fn counted(db: &Connection, scope: &Scope) -> rusqlite::Result<String> {
    let repeated = if scope.limits().is_some() { "aside" } else { "aside OR again" };
    Ok(if tandem_store::cluster_version(db)? < 6 {
        scope.sql()
    } else {
        format!("NOT ({repeated}) AND {}", scope.sql())
    })
}

fn contacts(db: &Connection, scope: &Scope, period: (i64, i64)) -> rusqlite::Result<i64> {
    db.query_row(
        &format!(
            "SELECT count(*) FROM contact WHERE at_ms >= ?1 AND at_ms < ?2 AND {}",
            counted(db, scope)?
        ),
        period,
        |row| row.get(0),
    )
}

/// Words are taken from this much of a contact's text.
const TEXT_CHARACTERS_MAX: usize = 300;

impl Counts {
    fn read(db: &Connection, scope: &Scope, (from, to): (i64, i64)) -> rusqlite::Result<Self> {
        let mut counts = Self {
            step: contacts(db, scope, (from, to))? / (SAMPLE_MAX + 1) + 1,
            ..Self::default()
        };
        let text = format!(
            "SELECT source, id, iif(source = 'order', channel, ''), result, area, is_confidential
             FROM contact WHERE at_ms >= ?1 AND at_ms < ?2 AND at_ms % 1000003 * 7919 % 1000003 % ?3 = 0 AND {}
             ORDER BY at_ms DESC LIMIT 2 * {SAMPLE_MAX}",
            counted(db, scope)?
        );
        all(db, &text, (from, to, counts.step), |row| {
            let contact: (String, String) = (row.get(0)?, row.get(1)?);
            let number = contact.1.parse().unwrap_or_default();
            let (labels, (place, text)) = match &*contact.0 {
                "order" if row.get(5)? => Default::default(),
                "order" => (Vec::new(), place_and_text(db, number)?),
                "conversation" => (labels_of(db, number)?, (None, opening_text(db, number)?)),
                _ => (Vec::new(), (None, customer_text(db, &contact.1)?)),
            };
            let text = String::from_iter(text.chars().take(TEXT_CHARACTERS_MAX));
            let text = if text.contains(ERASED) { "" } else { &text };
            let mut terms = BTreeSet::from([
                (TrendKind::OrderType, row.get(2)?),
                (TrendKind::Result, row.get(3)?),
                (TrendKind::Place, place.unwrap_or(row.get(4)?)),
            ]);
            terms.extend(labels.into_iter().map(|label| (TrendKind::Label, label)));
            terms.extend(hot_words::of(text).into_iter().map(|word| (TrendKind::Word, word)));
            terms.retain(|(_, term)| !term.is_empty());
            for kind in BTreeSet::from_iter(terms.iter().map(|(kind, _)| *kind)) {
                *counts.totals.entry(kind).or_default() += 1;
            }
            terms
                .into_iter()
                .for_each(|term| counts.terms.entry(term).or_default().push(contact.clone()));
            Ok(())
        })?;
        Ok(counts)
    }
}

/// Compares the last `hours` with the week before them, or with four times as long if that is more.
fn rising(
    db: &Connection,
    scope: &Scope,
    (hours, now): (i64, i64),
    (count_min, factor): (i64, f64),
) -> rusqlite::Result<Trends> {
    let _snapshot = tandem_store::snapshot(db)?;
    let from = now - hours * HOUR_MS;
    let earlier = (from - (4 * hours * HOUR_MS).max(7 * DAY_MS), from);
    let lacks_history = contacts(db, scope, earlier)? < USUAL_MIN;
    if lacks_history || contacts(db, scope, (from, now + 1))? < count_min {
        return Ok(Trends { lacks_history, ..Trends::default() });
    }
    let (latest, usual) =
        (Counts::read(db, scope, (from, now + 1))?, Counts::read(db, scope, earlier)?);
    let trends = latest.terms.iter().filter_map(|(key, having)| {
        let before = *usual.totals.get(&key.0).filter(|total| **total >= USUAL_MIN)?;
        // Half a contact more, so that a new term is not infinitely surprising.
        let share = (usual.terms.get(key).map_or(0, Vec::len) as f64 + 0.5) / before as f64;
        let (seen, expected) = (having.len() as i64, share * latest.totals[&key.0] as f64);
        let surprise = (seen as f64 - expected) / expected.max(1.0).sqrt();
        let examples = having.iter().take(5).cloned().collect();
        let trend = Trend {
            kind: key.0,
            term: key.1.clone(),
            count: seen * latest.step,
            expected: expected * latest.step as f64,
            examples,
        };
        (seen >= count_min && seen as f64 >= factor * expected && surprise >= 2.0)
            .then_some((surprise, trend))
    });
    let mut trends: Vec<(f64, Trend)> = trends.collect();
    trends.sort_by(|one, other| other.0.total_cmp(&one.0));
    let mut listed: BTreeMap<TrendKind, usize> = BTreeMap::new();
    trends.retain(|(_, trend)| {
        *listed.entry(trend.kind).and_modify(|count| *count += 1).or_insert(1) <= LISTED_MAX
    });
    Ok(Trends {
        rising: trends.into_iter().map(|(_, trend)| trend).collect(),
        is_sampled: latest.step > 1,
        ..Trends::default()
    })
}

const ALERT_KEPT_MS: i64 = 30 * DAY_MS;

/// The trends of the last hours within a scope.
///
/// # Errors
/// The rows cannot be read.
pub fn of(db: &Connection, scope: &Scope, hours: i64, now: i64) -> rusqlite::Result<Trends> {
    let text = "SELECT at_ms, body FROM trend_alert WHERE ?1 AND at_ms > ?2 ORDER BY number DESC LIMIT 100";
    let alerts = all(db, text, (scope.limits().is_none(), now - ALERT_KEPT_MS), |row| {
        Ok((row.get(0)?, of_json(row, 1)?))
    })?;
    Ok(Trends { alerts, ..rising(db, scope, (hours, now), RISING)? })
}

fn is_known(db: &Connection, trend: &Trend, now: i64) -> rusqlite::Result<bool> {
    let text = "SELECT 1 FROM trend_alert WHERE at_ms > ?1 AND body ->> 'term' = ?2";
    db.prepare_cached(text)?.exists((now - DAY_MS, &trend.term))
}

/// What has surged in the last hour, and had no alert within a day. One event has many words, so only the first few count.
pub(crate) fn surges(db: &Connection, now: i64) -> rusqlite::Result<Vec<Trend>> {
    let mut new = Vec::new();
    for trend in
        rising(db, &Scope::Everybody, (1, now), SURGING)?.rising.into_iter().take(ALERTS_MAX)
    {
        new.extend((!is_known(db, &trend, now)?).then_some(trend));
    }
    Ok(new)
}

pub(crate) fn alert(
    tx: &Transaction<'_>,
    trends: &[Trend],
    asked: BTreeSet<String>,
) -> rusqlite::Result<()> {
    tx.run("DELETE FROM trend_alert WHERE at_ms < ?1", [tx.at - ALERT_KEPT_MS])?;
    let mut first = None;
    for trend in trends {
        if !is_known(tx.db, trend, tx.at)? {
            tx.run("INSERT INTO trend_alert VALUES (NULL, ?1, ?2)", (tx.at, json(trend)))?;
            first.get_or_insert(tx.db.last_insert_rowid());
        }
    }
    first.map_or(Ok(()), |number| {
        tx.publish(number, "surge", &Audience { asked, ..Audience::default() })
    })
}

/// The job leader's loop.
pub(crate) async fn watch(node: Weak<dyn Host>) {
    loop {
        tokio::time::sleep(WATCH_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        if !node.is_job_leader() {
            continue;
        }
        let look = async {
            let trends = node.ask(|db| surges(db, unix_ms().cast_signed())).await?;
            if !trends.is_empty() {
                let people = scopes_of_holders(&*node, READ_REPORTS).into_iter();
                let asked = people
                    .filter(|(_, scope)| scope.limits().is_none())
                    .map(|(person, _)| person)
                    .collect();
                node.execute::<Reports>(&ReportCommand::Alert { trends, asked }).await?;
            }
            anyhow::Ok(())
        };
        if let Err(error) = look.await {
            tracing::warn!(%error, "trends were not checked");
        }
    }
}
