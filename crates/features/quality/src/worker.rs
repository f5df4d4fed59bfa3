//! The job leader's two loops that inspect contacts.
//!
//! The quick one applies all rules that need only rows. The slow one reads audio and asks the language model, one contact at a
//! time, so that neither delays an alert. Both take their work from `quality_pending`, so another node can go on.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use rusqlite::Connection;
use tandem_api::auth::staff::scopes_of_holders;
use tandem_center::{CallId, Center};
use tandem_host::Host;
use tandem_host::workers::when_due;
use tandem_protocol::scope::Scope;
use tandem_settings::clock::unix_ms;
use tandem_store::all;
use tokio::sync::Mutex;

use crate::checks::{Examined, Prepared, Verdict};
use crate::command::QualityCommand;
use crate::contact::{Contact, ContactKind};
use crate::finding::{Finding, FindingState, Inspection, RuleResult};
use crate::model::{self, Questions};
use crate::permissions::REVIEW_QUALITY;
use crate::rule::{InspectionCheck, InspectionRule};
use crate::setup::QualitySetup;
use crate::{Quality, activity, of_word, sampling};

/// Results of rules in one command.
const RESULTS_MAX: usize = 500;

/// Contacts in one command.
const BATCH_MAX: usize = 50;

/// The recorder closes its files within this time after a call, and a speech process has claimed it.
const SETTLE_MS: i64 = 3_000;

pub(crate) async fn quick(node: Weak<dyn Host>) {
    when_due(
        node,
        |db| next(db, false),
        |node: Arc<dyn Host>| async move {
            let (people, now) =
                (scopes_of_holders(&*node, REVIEW_QUALITY), unix_ms().cast_signed());
            let due = node.ask(move |db| pending(db, false, now, BATCH_MAX)).await?;
            let live = node.read(|center| live_calls(center, &due));
            let done =
                node.ask(move |db| Inspector::new(db, people, now)?.batch(db, due, &live)).await?;
            commit(&*node, done).await
        },
    )
    .await;
}

pub(crate) async fn slow(node: Weak<dyn Host>) {
    let questions = Mutex::default();
    when_due(node, |db| next(db, true), |node| inspect_slowly(node, &questions)).await;
}

fn next(db: &Connection, is_slow: bool) -> rusqlite::Result<Option<i64>> {
    db.prepare_cached("SELECT min(due_ms) FROM quality_pending WHERE is_slow = ?1")?
        .query_row([is_slow], |row| row.get(0))
}

/// The queue of each call in progress, and the agents who talk in it, which the rows do not have yet.
type LiveCalls = BTreeMap<String, (String, Vec<String>)>;

fn live_calls(center: &Center, due: &[Inspection]) -> LiveCalls {
    let calls = due.iter().filter_map(|of| center.call(CallId::parse(&of.contact).ok()?));
    let found = calls.map(|call| {
        let agents = call.legs.values().filter_map(|leg| leg.role.agent());
        let talking = agents.filter(|agent| call.talking_leg_of(agent).is_some());
        let queue = call.queue.as_ref().map(ToString::to_string).unwrap_or_default();
        (call.id.to_string(), (queue, talking.map(ToString::to_string).collect()))
    });
    found.collect()
}

async fn commit(node: &dyn Host, done: Vec<Inspection>) -> anyhow::Result<bool> {
    if done.is_empty() {
        return Ok(false);
    }
    node.execute::<Quality>(&QualityCommand::Inspected(done)).await.map(|_| true)
}

/// The contacts that are due, each as a blank inspection.
pub(crate) fn pending(
    db: &Connection,
    is_slow: bool,
    now: i64,
    limit: usize,
) -> rusqlite::Result<Vec<Inspection>> {
    let text = "SELECT serial, kind, contact FROM quality_pending WHERE is_slow = ?1 AND due_ms <= ?2 ORDER BY due_ms, serial LIMIT ?3";
    all(db, text, (is_slow, now, limit as i64), |row| {
        Ok(Inspection {
            serial: row.get(0)?,
            kind: of_word(row, 1)?,
            contact: row.get(2)?,
            ..Inspection::default()
        })
    })
}

async fn inspect_slowly(node: Arc<dyn Host>, questions: &Mutex<Questions>) -> anyhow::Result<bool> {
    let (people, now) = (scopes_of_holders(&*node, REVIEW_QUALITY), unix_ms().cast_signed());
    let found = node.ask(move |db| {
        let Some(blank) = pending(db, true, now, 1)?.pop() else { return Ok(None) };
        Ok(Some((
            Inspector::new(db, people, now)?,
            Contact::load(db, blank.kind, &blank.contact)?,
            blank,
        )))
    });
    let Some((inspector, contact, mut inspection)) = found.await? else { return Ok(false) };
    let Some(mut contact) = contact else { return commit(&*node, vec![inspection]).await };
    let mut verdicts = BTreeMap::new();
    if inspector.needs_audio(&contact) {
        match activity::read(&*node, &contact.id, contact.call.is_outbound).await {
            Ok(activity) => {
                (inspection.activity, contact.call.activity) =
                    (Some(activity.clone()), Some(activity));
            }
            Err(error) => {
                tracing::warn!(
                    error = format!("{error:#}"),
                    call = contact.id,
                    "timing rules cannot be checked"
                );
                let timing =
                    inspector.rules_for(&contact).filter(|rule| rule.check.needs_activity());
                verdicts.extend(timing.map(|rule| (rule.id, model::unclear(&contact, "no-audio"))));
                // The object store or the nodes that have the recording may come back.
                inspection.again.extend(model::retry_at(&contact, now).map(|due| (true, due)));
            }
        }
    }
    if inspector.needs_model(&contact) {
        let rules =
            inspector.rules_for(&contact).filter(|rule| rule.check == InspectionCheck::Question);
        let (mut questions, now) = (questions.lock().await, || unix_ms().cast_signed());
        for rule in Vec::from_iter(rules) {
            let part = contact.part_in(&rule.queues);
            let part = part.as_ref().unwrap_or(&contact);
            let asking = model::ask(&*node, &rule.question, part);
            let (verdict, again) = questions.decide(&rule.question, part, now, asking).await;
            verdicts.insert(rule.id, verdict);
            inspection.again.extend(again.map(|due| (true, due)));
        }
    }
    let done = node.ask(move |db| inspector.inspect(db, &contact, inspection, verdicts)).await?;
    commit(&*node, vec![done]).await
}

/// The settings and the people at one moment.
#[derive(Debug)]
pub(crate) struct Inspector {
    setup: QualitySetup,
    rules: Vec<Prepared>,
    supervisors: BTreeMap<String, Scope>,
    now: i64,
}

impl Inspector {
    pub(crate) fn new(
        db: &Connection,
        supervisors: BTreeMap<String, Scope>,
        now: i64,
    ) -> rusqlite::Result<Self> {
        let setup = QualitySetup::read(db)?;
        let rules =
            setup.rules.iter().filter(|rule| !rule.is_off).cloned().map(Prepared::new).collect();
        Ok(Self { setup, rules, supervisors, now })
    }

    /// The quick inspection of the next contacts.
    pub(crate) fn batch(
        &self,
        db: &Connection,
        due: Vec<Inspection>,
        live_calls: &LiveCalls,
    ) -> rusqlite::Result<Vec<Inspection>> {
        let limit = RESULTS_MAX / self.rules.len().max(1);
        let inspect = |mut blank: Inspection| {
            let Some(mut contact) = Contact::load(db, blank.kind, &blank.contact)? else {
                return Ok(blank);
            };
            if let Some((queue, agents)) =
                live_calls.get(&contact.id).filter(|_| contact.ended.is_none())
            {
                contact.queue.clone_from(queue);
                if !agents.iter().any(|agent| agent == contact.agent()) {
                    agents.iter().rev().for_each(|agent| contact.add_agent(agent.clone()));
                }
            }
            if let Some(ended) =
                contact.ended.filter(|_| self.needs_audio(&contact) || self.needs_model(&contact))
            {
                blank.again.push((true, ended + SETTLE_MS));
            }
            self.inspect(db, &contact, blank, BTreeMap::new())
        };
        due.into_iter().take(limit).map(inspect).collect()
    }

    fn rules_for(&self, contact: &Contact) -> impl Iterator<Item = &InspectionRule> {
        self.rules.iter().map(|prepared| &prepared.rule).filter(|rule| rule.applies_to(contact))
    }

    /// A transcript's lines say who spoke when only if it is whole, and it may take minutes to come.
    fn needs_audio(&self, contact: &Contact) -> bool {
        let is_unread = contact.call.recorded_from.is_some() && contact.call.activity.is_none();
        contact.kind == ContactKind::Call
            && is_unread
            && self.rules_for(contact).any(|rule| rule.check.needs_activity())
    }

    fn needs_model(&self, contact: &Contact) -> bool {
        let has_text = !contact.lines.is_empty() && !contact.awaits_text;
        has_text && self.rules_for(contact).any(|rule| rule.check == InspectionCheck::Question)
    }

    /// `given` are the verdicts of rules that were decided elsewhere.
    fn inspect(
        &self,
        db: &Connection,
        contact: &Contact,
        mut inspection: Inspection,
        mut given: BTreeMap<i64, Verdict>,
    ) -> rusqlite::Result<Inspection> {
        (inspection.queue, inspection.began) = (contact.queue.clone(), contact.began);
        let examined = Examined::new(contact);
        let is_wanted = |of: &&Prepared| {
            of.rule.applies_to(contact) && (of.rule.alerts || contact.ended.is_some())
        };
        for prepared in self.rules.iter().filter(is_wanted) {
            let rule = &prepared.rule;
            let evidence = match given
                .remove(&rule.id)
                .map_or_else(|| examined.verdict(db, prepared, self.now), Ok)?
            {
                Verdict::Passed => None,
                Verdict::Found(evidence) => Some(evidence),
                Verdict::Unchecked => continue,
                Verdict::Later(due) => {
                    inspection.again.push((false, due));
                    continue;
                }
            };
            let found = evidence.as_ref().filter(|evidence| rule.alerts && !evidence.is_unclear);
            let alerted = self.supervisors.iter().filter(|(person, scope)| {
                found.is_some_and(|found| {
                    **person != found.agent
                        && scope.has(contact.queue_of(&found.agent), &found.agent)
                })
            });
            let alerted = alerted.map(|(person, _)| person.clone()).collect();
            inspection.results.push(RuleResult {
                rule: rule.id,
                name: rule.name.clone(),
                evidence,
                alerted,
            });
        }
        if contact.ended.is_some() {
            let known = Finding::of_contact(db, contact.kind, &contact.id)?;
            let is_overruled = |rule| {
                known.iter().any(|of| of.rule == rule && of.state == FindingState::Overruled)
            };
            let mut found = inspection
                .results
                .iter()
                .filter(|of| !is_overruled(of.rule))
                .filter_map(|of| of.evidence.as_ref());
            let flagged = found
                .find(|of| !of.is_unclear && contact.agents.contains(&of.agent))
                .map(|of| of.agent.as_str());
            inspection.sample =
                sampling::pick(db, (&self.setup, &self.supervisors), contact, flagged)?;
        }
        Ok(inspection)
    }
}
