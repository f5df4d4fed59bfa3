//! Tries a rule on past contacts. Nothing is stored.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_protocol::scope::Scope;
use tandem_store::{all, json};

use crate::checks::{Examined, Prepared, Verdict};
use crate::contact::{Contact, ContactKind};
use crate::finding::Evidence;
use crate::rule::InspectionRule;

/// The latest contacts of each kind that a rule is tried on.
pub const CONTACTS_MAX: usize = 10_000;

/// The same for a question, which takes the language model seconds for each.
pub(crate) const ASKED_MAX: usize = 3;

const EXAMPLES_MAX: usize = 20;

/// What a rule would have found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct InspectionTrial {
    /// The contacts that it was tried on.
    pub tried: usize,
    /// Of them, those without what it needs, such as a whole transcript.
    pub unchecked: usize,
    /// Of them, those with a finding.
    pub found: usize,
    /// The latest 20 findings.
    pub examples: Vec<InspectionExample>,
}

/// A finding of a trial.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct InspectionExample {
    /// What it is in.
    pub kind: ContactKind,
    /// The id of that.
    pub contact: String,
    /// Where it is.
    pub evidence: Evidence,
}

impl InspectionTrial {
    pub(crate) fn add(&mut self, contact: &Contact, verdict: Verdict) {
        self.tried += 1;
        match verdict {
            Verdict::Passed => {}
            Verdict::Unchecked | Verdict::Later(_) => self.unchecked += 1,
            Verdict::Found(evidence) => {
                *if evidence.is_unclear { &mut self.unchecked } else { &mut self.found } += 1;
                if self.examples.len() < EXAMPLES_MAX {
                    self.examples.push(InspectionExample {
                        kind: contact.kind,
                        contact: contact.id.clone(),
                        evidence,
                    });
                }
            }
        }
    }
}

/// The ids of the latest ended contacts within a scope that a rule is for.
fn latest(
    db: &Connection,
    kind: ContactKind,
    (rule, scope): (&InspectionRule, &Scope),
) -> rusqlite::Result<Vec<String>> {
    let queues = Vec::from_iter(&rule.queues);
    match kind {
        ContactKind::Call => {
            let text = format!(
                "SELECT call FROM cdr WHERE +agent NOT NULL AND talk_ms > 0 AND {}
                 AND (?1 = '[]' OR +queue IN (SELECT value FROM json_each(?1))) ORDER BY arrived_ms DESC LIMIT {CONTACTS_MAX}",
                scope.sql()
            );
            all(db, &text, [json(&queues)], |row| row.get(0))
        }
        ContactKind::Conversation => {
            tandem_conversations::shared::latest_closed(db, scope, &queues, CONTACTS_MAX)
        }
        ContactKind::Order => tandem_work_orders::shared::latest_closed(db, scope, CONTACTS_MAX),
    }
}

/// Calls `visit` with each such contact, the latest first, for as long as it returns true.
pub(crate) fn each(
    db: &Connection,
    of: (&InspectionRule, &Scope),
    mut visit: impl FnMut(Contact) -> rusqlite::Result<bool>,
) -> rusqlite::Result<()> {
    let _snapshot = tandem_store::snapshot(db)?;
    for kind in [ContactKind::Call, ContactKind::Conversation, ContactKind::Order] {
        for id in if of.0.kinds.contains(&kind) { latest(db, kind, of)? } else { Vec::new() } {
            if !Contact::load(db, kind, &id)?.map_or(Ok(true), &mut visit)? {
                return Ok(());
            }
        }
    }
    Ok(())
}

/// Tries a rule that needs no language model, at this time.
///
/// # Errors
/// The rows cannot be read.
pub fn run(
    db: &Connection,
    rule: &InspectionRule,
    scope: &Scope,
    now: i64,
) -> rusqlite::Result<InspectionTrial> {
    let (prepared, mut trial) = (Prepared::new(rule.clone()), InspectionTrial::default());
    each(db, (rule, scope), |contact| {
        trial.add(&contact, Examined::new(&contact).verdict(db, &prepared, now)?);
        Ok(true)
    })?;
    Ok(trial)
}
