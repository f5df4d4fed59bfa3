//! Opt-outs: a person asks an agent or a flow not to be called, and all their numbers go on the do-not-call list.
//! Since version 6.

pub(crate) mod http;
mod person;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::directory::Role;
use tandem_center::entry::Care;
use tandem_store::bus::{Event, Subscriber};
use tandem_store::views::{TimelineItem, TimelineQuery};
use tandem_store::{Failure, Rules, Transaction, all, json, of_json};

use self::person::Person;
use crate::do_not_call::{self, scope};
use crate::flows::OPT_OUT;
use crate::leads::CampaignLead;
use crate::{ensure, errors, has_version_6, word};

/// The flow variable for a number that the caller has entered.
const ENTERED_NUMBER: &str = "do_not_call_number";

tandem_protocol::errors! {
    opt_out_needs_number(): BadRequest,
        "the caller's number is withheld or has no country code: ask which number must not be called",
        "来电号码已隐藏或缺少国家代码，请询问客户不希望被呼叫的号码";
    opt_out_not_open(): NotFound, "this call has no opt-out that waits for a number", "此通话没有待补充号码的退订请求";
}

/// Why a campaign calls.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum CallPurpose {
    /// Selling or advertising.
    #[default]
    Marketing,
    /// Research and feedback.
    Survey,
    /// Overdue payments.
    Collections,
    /// Appointments, deliveries and other notices.
    Service,
}

/// What can be done. Numbers are in E.164, and a missing purpose stands for all calls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case")]
pub enum OptOutCommand {
    /// Lists one number for one purpose.
    Add { phone: String, source: String, purpose: CallPurpose },
    /// Removes these entries of a number.
    Remove { phone: String, purposes: Vec<Option<CallPurpose>> },
    /// The person in this call opts out. `phones` are the call's number and one that they have given.
    InCall { call: String, phones: Vec<String>, purpose: Option<CallPurpose> },
    /// Gives a flow's opt-out the number that it lacked, or dismisses it.
    Resolve { call: String, phone: Option<String> },
}

/// The rules. Each command voids the leads that were read before it.
#[derive(Debug)]
pub struct OptOuts;

impl Rules for OptOuts {
    const NAME: &str = "campaign-opt-outs";
    const SCHEMA: &str = include_str!("schema.sql");
    const SUBSCRIBER: Option<Subscriber> = Some(of_flow);
    type Command = OptOutCommand;
    /// How many of a person's numbers are listed. The access log keeps this, so it does not name them.
    type Output = usize;

    fn care(_: &OptOutCommand) -> Care {
        Care::Once
    }

    fn describe(command: &OptOutCommand) -> (String, String) {
        let (action, about) = match command {
            OptOutCommand::Add { purpose, .. } => ("add-do-not-call", word(purpose)),
            OptOutCommand::Remove { phone, .. } => ("remove-do-not-call", phone.clone()),
            OptOutCommand::Resolve { call, phone: None } => ("dismiss-opt-out", call.clone()),
            OptOutCommand::InCall { call, .. } | OptOutCommand::Resolve { call, .. } => {
                ("opt-out", call.clone())
            }
        };
        (action.to_owned(), about)
    }

    fn apply(tx: &Transaction<'_>, command: OptOutCommand) -> Result<usize, Failure> {
        ensure(has_version_6(tx.db)?, errors::campaigns_need_upgrade)?;
        let least = match command {
            OptOutCommand::Add { .. } | OptOutCommand::InCall { .. } => Role::Agent,
            OptOutCommand::Resolve { .. } => Role::Supervisor,
            OptOutCommand::Remove { .. } => Role::Administrator,
        };
        ensure(tx.by.is_some_and(|(_, role)| role >= least), errors::campaign_forbidden)?;
        match command {
            OptOutCommand::Add { phone, source, purpose } => {
                do_not_call::add_for(tx, &phone, &source, Some(purpose))?;
                Ok(1)
            }
            OptOutCommand::Remove { phone, purposes } => {
                if purposes.contains(&None) {
                    tx.run("DELETE FROM do_not_call WHERE phone = ?1", [&phone])?;
                }
                let sql = "DELETE FROM do_not_call_purpose WHERE phone = ?1 AND purpose IN (SELECT value FROM json_each(?2))";
                tx.run(sql, (&phone, json(&purposes)))?;
                Ok(0)
            }
            OptOutCommand::InCall { call, phones, purpose } => {
                let listed = in_call(tx, &call, &phones, purpose)?;
                ensure(listed > 0, opt_out_needs_number)?;
                Ok(listed)
            }
            OptOutCommand::Resolve { call, phone } => {
                let sql =
                    "DELETE FROM campaign_opt_out_unmatched WHERE call = ?1 RETURNING purpose";
                let purpose = all(tx.db, sql, [&call], |row| of_json(row, 0))?.pop();
                Ok(in_call(tx, &call, phone.as_slice(), purpose.ok_or_else(opt_out_not_open)?)?)
            }
        }
    }
}

/// Lists all numbers of a lead's person, and blocks their other leads. The caller closes this one.
pub fn of_lead(
    tx: &Transaction<'_>,
    lead: &CampaignLead,
    source: &str,
    purpose: Option<CallPurpose>,
) -> rusqlite::Result<()> {
    if !has_version_6(tx.db)? {
        return lead
            .phones
            .iter()
            .try_for_each(|phone| do_not_call::add(tx, phone, source).map(drop));
    }
    let mut person = Person::find(tx.db, std::slice::from_ref(&lead.phone), Some(lead), None)?;
    person.leads.remove(&lead.number);
    person.opt_out(tx, source, purpose).map(drop)
}

fn in_call(
    tx: &Transaction<'_>,
    call: &str,
    phones: &[String],
    purpose: Option<CallPurpose>,
) -> rusqlite::Result<usize> {
    Person::in_call(tx.db, call, phones)?.opt_out(tx, &format!("call {call}"), purpose)
}

/// Records the opt-out that a flow has taken in a conversation, or in a call that has ended. A campaign's attempt reports its own.
fn of_flow(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    if let Event::CallsRefused { conversation, numbers, customer, purpose } = event {
        let (person, purpose) = (
            Person::find(tx.db, numbers, None, customer)?,
            serde_json::from_value(purpose.into()).ok(),
        );
        return person.opt_out(tx, &format!("conversation {conversation}"), purpose).map(drop);
    }
    let Event::CallEnded { call, .. } = event else { return Ok(()) };
    let sql = "SELECT lower(trim(variables ->> ?2)) AS asked, iif(direction = 'inbound', from_number, to_number),
          coalesce(variables ->> ?3, '')
        FROM cdr WHERE call = ?1 AND asked NOT IN ('', 'no', 'false', '0')
          AND NOT EXISTS (SELECT 1 FROM campaign_attempt WHERE call = ?1)";
    let found: Option<(String, String, String)> =
        all(tx.db, sql, [call, OPT_OUT, ENTERED_NUMBER], |row| row.try_into())?.pop();
    let Some((asked, number, entered)) = found else { return Ok(()) };
    let purpose: Option<CallPurpose> = serde_json::from_value(asked.into()).ok();
    if in_call(tx, call, &[number, entered], purpose)? == 0 {
        let sql = "INSERT OR IGNORE INTO campaign_opt_out_unmatched VALUES (?1, ?2, ?3)";
        tx.run(sql, (call, tx.at, json(&purpose)))?;
    }
    Ok(())
}

/// The entries for a person's numbers. Those of one request are one item.
pub(crate) fn timeline(
    db: &Connection,
    query: &TimelineQuery<'_>,
) -> rusqlite::Result<Vec<TimelineItem>> {
    let (kind, mut items) = ("campaign-opt-out", BTreeMap::<_, TimelineItem>::new());
    for number in &query.subject.numbers {
        for entry in do_not_call::entries(db, number)? {
            let (at, state, agent) = (entry.at_ms, scope(entry.purpose), entry.added_by);
            let (id, text) = (format!("{at}-{state}"), entry.phone);
            if (at, format!("{kind}.{id}").as_str()) < query.before {
                items
                    .entry(Reverse((at, id.clone())))
                    .and_modify(|item| item.text = format!("{}, {number}", item.text))
                    .or_insert(TimelineItem {
                        kind,
                        id,
                        at,
                        state,
                        agent,
                        text,
                        ..TimelineItem::default()
                    });
            }
        }
    }
    Ok(items.into_values().take(query.limit).collect())
}

/// Forgets where a lead lived. Its numbers stay on the list.
pub(crate) fn erase_lead(tx: &Transaction<'_>, lead: i64) -> rusqlite::Result<()> {
    let sql = "UPDATE campaign_attempt_context SET region = NULL WHERE call IN (SELECT call FROM campaign_attempt WHERE lead = ?1)";
    tx.run(sql, [lead])
}
