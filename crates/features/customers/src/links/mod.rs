//! Decides which customer a call belongs to, and stores that in [`customer_links`]. Since version 6.
//!
//! A person's choice comes first, then a campaign's lead, the only owner of the number, and an account number that the caller
//! entered. `handover` keeps history in place when a number changes hands, and `job` links the calls of earlier versions.

pub(crate) mod handover;
pub(crate) mod job;
#[cfg(test)]
mod tests;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::CustomerId;
use tandem_center::directory::DialPlan;
use tandem_center::entry::Care;
use tandem_center::erasure::PSEUDONYM_PREFIX;
use tandem_protocol::customer::{LinkSource, NamedCustomer};
use tandem_records::customer_links::{self, Link};
use tandem_records::query::CdrRow;
use tandem_store::bus::{Event, Subscriber};
use tandem_store::jobs::JobKind;
use tandem_store::{Failure, Migration, Rules, Transaction, all};

use crate::http::views::customer_not_found;
use crate::rows::{self, Lookup};
use crate::{errors, numbering, subject};

/// The variable in which a flow stores the account number that a caller entered.
pub(crate) const ACCOUNT: &str = "account";

/// Owners of one number that are considered. A number with more is a switchboard.
const OWNERS_MAX: usize = 10;

/// The rules.
#[derive(Debug)]
pub struct CallLinks;

/// A person says whose call it is. The route has checked that they may.
#[derive(Debug, Serialize, Deserialize)]
pub struct Choice {
    /// The call's id.
    pub call: String,
    /// The customer, or nobody.
    pub customer: Option<CustomerId>,
}

impl Rules for CallLinks {
    const NAME: &str = "call-links";
    const MIGRATIONS: &[Migration] = &[job::START];
    const JOBS: &[JobKind] = &[JobKind::of::<job::LinkCalls>()];
    const SUBSCRIBER: Option<Subscriber> =
        Some(
            |tx, event| {
                if let Event::CallEnded { call, .. } = event {
                    link_ended(tx, call)
                } else {
                    Ok(())
                }
            },
        );
    type Command = Choice;
    /// The customer before, for the audit log.
    type Output = Option<String>;

    fn care(_: &Choice) -> Care {
        Care::Once
    }

    fn describe(Choice { call, customer }: &Choice) -> (String, String) {
        match customer {
            Some(customer) => ("link".to_owned(), format!("{call} to {customer}")),
            None => ("unlink".to_owned(), call.clone()),
        }
    }

    fn apply(
        tx: &Transaction<'_>,
        Choice { call, customer }: Choice,
    ) -> Result<Option<String>, Failure> {
        if let Some(id) = customer {
            subject::customer(tx.db, id)?.ok_or_else(|| customer_not_found(id))?;
        }
        if party(tx.db, &call)?.is_some_and(|(number, _)| number.starts_with(PSEUDONYM_PREFIX)) {
            return Err(errors::call_link_erased().into());
        }
        let before = customer_links::read(tx.db, &call)?.and_then(|link| link.customer);
        let (customer, agent) = (customer.map(|id| id.to_string()), tx.person().map(str::to_owned));
        let was_held = crate::holds::cover_call(tx.db, &call)?;
        customer_links::write(tx, &call, &Link { customer, source: LinkSource::Agent, agent })?;
        crate::holds::require_still_covered(was_held, crate::holds::cover_call(tx.db, &call)?)?;
        tx.emit(Event::CallLinked { call: &call })?;
        Ok(before)
    }
}

/// The outside number of an ended call, and the account number that was entered in it.
fn party(db: &Connection, call: &str) -> rusqlite::Result<Option<(String, Option<String>)>> {
    let sql = "SELECT iif(direction = 'inbound', from_number, to_number), variables ->> ?2 FROM cdr WHERE call = ?1
               UNION ALL SELECT iif(direction = 'inbound', from_number, to_number), NULL FROM archived_call WHERE call = ?1";
    Ok(all(db, sql, [call, ACCOUNT], |row| row.try_into())?.pop())
}

fn link_ended(tx: &Transaction<'_>, call: &str) -> rusqlite::Result<()> {
    let Some((number, account)) = party(tx.db, call)? else { return Ok(()) };
    let plan = numbering::stored(tx.db)?.unwrap_or_default();
    let mut others = plan.numbering.writings(&plan.numbering.normal(&number));
    others.retain(|notation| *notation != number);
    tandem_records::interaction::note_repeat(tx, call, &others)?;
    let link = match customer_links::read(tx.db, call)? {
        None => look_up(tx.db, &owners(tx.db, &plan, &number)?, account)?,
        chosen => chosen,
    };
    link.map_or(Ok(()), |link| customer_links::write(tx, call, &link))
}

/// The id of a call's customer, also while it lasts. `number` is its outside number, and `variables` may have an account number.
///
/// # Errors
/// The rows cannot be read.
pub fn customer_of(
    db: &Connection,
    call: &str,
    number: Option<&str>,
    variables: &serde_json::Value,
) -> rusqlite::Result<Option<String>> {
    let link = match (customer_links::read(db, call)?, number) {
        (None, Some(number)) => {
            let owners = owners(db, &numbering::stored(db)?.unwrap_or_default(), number)?;
            look_up(db, &owners, variables[ACCOUNT].as_str().map(str::to_owned))?
        }
        (stored, _) => stored,
    };
    Ok(link.filter(|link| link.source != LinkSource::Erased).and_then(|link| link.customer))
}

/// The customer of an ended call, by the name that they have now.
pub(crate) fn named_customer(
    db: &Connection,
    row: &CdrRow,
) -> rusqlite::Result<Option<NamedCustomer>> {
    let (call, number) = (row.cdr.call.to_string(), Some(row.customer_number()));
    let Some(id) = customer_of(db, &call, number, &serde_json::Value::Null)? else {
        return Ok(None);
    };
    Ok(crate::shared::name_of(db, &id)?.map(|name| NamedCustomer { id, name }))
}

fn look_up_ended(db: &Connection, plan: &DialPlan, call: &str) -> rusqlite::Result<Option<Link>> {
    let Some((number, account)) = party(db, call)? else { return Ok(None) };
    look_up(db, &owners(db, plan, &number)?, account)
}

/// The link that follows from the owners of a call's number and from an entered account number. The number comes first,
/// because an account number is easily mistyped.
pub(crate) fn look_up(
    db: &Connection,
    owners: &[CustomerId],
    account: Option<String>,
) -> rusqlite::Result<Option<Link>> {
    let link = |id: Option<CustomerId>, source| Link {
        customer: id.map(|id| id.to_string()),
        source,
        agent: None,
    };
    if let [only] = owners {
        return Ok(Some(link(Some(*only), LinkSource::Number)));
    }
    if let Some(account) = account
        && let Some(holder) = rows::find(db, &Lookup::Account(account), (0, 1))?.pop()
    {
        return Ok(Some(link(Some(holder.customer.id), LinkSource::Account)));
    }
    Ok((!owners.is_empty()).then(|| link(None, LinkSource::Shared)))
}

/// The customers who have a number, which may be in any notation and have a trunk's prefix.
pub fn owners(db: &Connection, plan: &DialPlan, number: &str) -> rusqlite::Result<Vec<CustomerId>> {
    let mut owners = Vec::new();
    for normal in plan.meanings(number) {
        let mut notations = [plan.numbering.writings(&normal), vec![normal]].concat();
        notations.sort_unstable();
        notations.dedup();
        for notation in notations {
            owners.extend(phone_owners(db, &notation)?);
        }
        if !owners.is_empty() {
            break;
        }
    }
    owners.sort_unstable();
    owners.dedup();
    owners.truncate(OWNERS_MAX);
    let sql = "SELECT id FROM customer_current WHERE number = ?1";
    let id = |number| db.prepare_cached(sql)?.query_row([number], |row| row.get::<_, String>(0));
    owners
        .into_iter()
        .map(|number| Ok(CustomerId::parse(&id(number)?).unwrap_or_default()))
        .collect()
}

fn phone_owners(db: &Connection, address: &str) -> rusqlite::Result<Vec<i64>> {
    let sql = "SELECT customer FROM customer_contact_current WHERE address = ?1 AND (+channel = 'phone' OR +channel = 'fax')";
    all(db, sql, [address], |row| row.get(0))
}

/// Links a campaign's call to the customer whom its lead stands for. That is the customer whose id is the lead's reference,
/// or the only owner of one of its numbers who also has its name, or its reference as their account number.
///
/// # Errors
/// The rows cannot be read or written.
pub fn link_lead(
    tx: &Transaction<'_>,
    call: &str,
    (name, reference): (&str, Option<&str>),
    phones: &[String],
) -> rusqlite::Result<()> {
    if tx.version()? < 6
        || customer_links::read(tx.db, call)?.is_some_and(|link| link.agent.is_some())
    {
        return Ok(());
    }
    let id = reference.and_then(|reference| CustomerId::parse(reference).ok());
    let mut found = id.map_or(Ok(Vec::new()), |id| rows::find(tx.db, &Lookup::Id(id), (0, 1)))?;
    if found.is_empty() {
        for phone in phones {
            found.extend(rows::find(tx.db, &Lookup::Number(phone.clone()), (0, OWNERS_MAX))?);
        }
        found.retain(|stored| {
            stored.customer.name == name
                || reference.is_some() && stored.customer.account.as_deref() == reference
        });
        found.dedup_by_key(|stored| stored.number);
    }
    let [only] = &found[..] else { return Ok(()) };
    let customer = Some(only.customer.id.to_string());
    customer_links::write(tx, call, &Link { customer, source: LinkSource::Campaign, agent: None })
}
