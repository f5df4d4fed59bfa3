//! Customers in the records: what an edit does to the rows, and who is found.
//!
//! An edit names the version that it was made of, and is refused if the customer has another one. An import is
//! put as a whole or not at all. `customer_access` and `customer_words` are written beside what the platform has for
//! the same ends: they are released, so programs read the one, and a node that goes back needs the other.

use std::collections::BTreeMap;

use rusqlite::types::Value;
use rusqlite::{Connection, OptionalExtension as _, params};
use serde::{Deserialize, Serialize};
use tandem_center::entry::Care;
use tandem_center::{CustomerId, Index, Millis};
use tandem_protocol::error::ErrorBody;
use tandem_store::bus::Event;
use tandem_store::jobs::JobKind;
use tandem_store::{AccessLog, Migration};
use tandem_store::{Failure, Rules, Transaction};

use super::changes::{self, Removal};
use super::command::{Channel, Contact, Customer, Edit, Reading};
use super::import_job::CustomerImport;
use super::links::handover;
use super::pending::{self, NEXT_NUMBER, WORDS_ARE_CURRENT};
use super::{aliases, patch, words};

/// How long the parts of an import that is not completed are kept: its node died.
const STAGED_MS_MAX: i64 = 60 * 60 * 1000;

/// What came of an edit.
pub(crate) type EditResult = Result<EditCounts, Refusal>;

/// What an edit did. Of one that removed, nothing is counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditCounts {
    /// Customers that are new.
    pub added: u32,
    /// Customers that were there.
    pub changed: u32,
}

/// Why an edit was not done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// The customer was edited or removed since, or is there already.
    #[error("customer {0} has just been changed by somebody else: review your changes again")]
    ChangedMeanwhile(CustomerId),
    /// An account has one customer.
    #[error("customer {0} has this account number already")]
    AccountTaken(CustomerId),
    /// Parts of an import are missing: it was too slow.
    #[error("the import took too long; nothing of it was kept")]
    Incomplete,
}

/// A customer as it is now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredCustomer {
    /// The customer.
    pub customer: Customer,
    /// Where in the log it was written last.
    pub version: Index,
    /// When that was.
    pub changed: Millis,
    /// Who did.
    pub by: String,
    /// Its place in the order in which customers were added.
    pub number: i64,
}

/// Who is looked for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lookup {
    /// By id.
    Id(CustomerId),
    /// By account number. If nobody has it, by that of a duplicate that was merged.
    Account(String),
    /// By a telephone or fax number in its normal form.
    Number(String),
    /// By any of these forms of one number: see [`Lookup::number`].
    AnyNumber(Vec<String>),
    /// By a number or address in its normal form.
    Contact(Contact),
    /// By parts of the words of name, account and postal address.
    Words(String),
    /// By the same, or by the last digits of a telephone or fax number, or all in its normal form.
    Digits { text: String, last: String, normal: String },
    /// By their places in the order in which they were added, as a JSON array.
    Among(String),
    /// Everybody.
    All,
}

impl Lookup {
    /// By a number in its normal form. Also finds those who were stored before the country was set.
    #[must_use]
    pub fn number(numbering: &tandem_center::numbering::Numbering, normal: &str) -> Self {
        Self::AnyNumber([vec![normal.to_owned()], numbering.writings(normal)].concat())
    }
}

/// In which order customers are listed, and what the place behind the last one is counted by.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SortBy {
    /// As they were added; by their numbers.
    #[default]
    Added,
    /// Who was added last comes first; by their numbers.
    Newest,
    /// By name; by how many come before.
    Name,
}

/// The subject.
#[derive(Debug)]
pub struct Customers;

impl Rules for Customers {
    const NAME: &str = "customers";
    const SCHEMA: &str = include_str!("schema.sql");
    const MIGRATIONS: &[Migration] = &[Migration {
        version: 4,
        sql: "CREATE INDEX customer_access_by_time ON customer_access (at_ms)",
    }];
    const ACCESS_LOGS: &[AccessLog] = &[AccessLog { table: "customer_access", time: "at_ms" }];
    const JOBS: &[JobKind] = &[JobKind::of::<CustomerImport>()];
    const IS_BINARY: bool = true;
    type Command = Edit;
    type Output = EditCounts;

    fn care(edit: &Edit) -> Care {
        match edit {
            Edit::Put { .. } | Edit::Patch { .. } | Edit::Remove { .. } | Edit::Import { .. } => {
                Care::Once
            }
            Edit::Stage { .. } | Edit::Read { .. } => Care::Repeatable,
        }
    }

    fn describe(edit: &Edit) -> (String, String) {
        let (verb, about) = match edit {
            Edit::Put { customer, .. } => ("put", customer.id.to_string()),
            Edit::Patch { customer, .. } => ("put", customer.to_string()),
            Edit::Remove { customer, .. } => ("removed", customer.to_string()),
            Edit::Stage { .. } => ("staged", String::new()),
            Edit::Import { .. } => ("imported", String::new()),
            Edit::Read { how, question } => (how.name(), question.clone()),
        };
        (verb.to_owned(), about)
    }

    fn apply(tx: &Transaction<'_>, edit: Edit) -> Result<EditCounts, Failure> {
        edit.check().map_err(ErrorBody::from)?;
        let (verb, about) = Self::describe(&edit);
        let (result, customer, question) = match edit {
            Edit::Put { customer, over } => (put(tx, &customer, over)?, Some(about), None),
            Edit::Patch { customer, over, patch } => {
                (patch::apply(tx, customer, over, patch)?, Some(about), None)
            }
            Edit::Remove { customer, over } => {
                crate::holds::require_none(tx.db, customer)?;
                (remove(tx, customer, over, Removal::Deleted)?, Some(about), None)
            }
            Edit::Stage { import, part, customers } => {
                stage(tx, (import, part), &customers)?;
                return Ok(EditCounts::default());
            }
            Edit::Import { import, parts } => (take_in(tx, import, parts)?, None, None),
            Edit::Read { how, question } => {
                let question = (how == Reading::Search).then_some(question);
                // The export of one customer's data names them; that of all customers names nobody.
                let is_of_one = how == Reading::Export && !about.is_empty() && tx.version()? >= 5;
                (
                    Ok(EditCounts::default()),
                    (how == Reading::Look || is_of_one).then_some(about),
                    question,
                )
            }
        };
        log_access(tx, &verb, result, customer, question)?;
        result.map_err(|refusal| Failure::Noted(refusal.into()))
    }
}

/// Writes the row of `customer_access` for this command.
pub(crate) fn log_access(
    tx: &Transaction<'_>,
    verb: &str,
    result: EditResult,
    customer: Option<String>,
    question: Option<String>,
) -> rusqlite::Result<()> {
    let (came_to, customer) = match result {
        Ok(_) => ("done", customer),
        Err(Refusal::ChangedMeanwhile(id)) => ("changed-meanwhile", Some(id.to_string())),
        Err(Refusal::AccountTaken(id)) => ("account-taken", Some(id.to_string())),
        Err(Refusal::Incomplete) => ("incomplete", None),
    };
    let (EditCounts { added, changed }, by) = (result.unwrap_or_default(), tx.person());
    tx.run(
        "INSERT OR IGNORE INTO customer_access VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)",
        params![tx.index, tx.at, by, verb, customer, question, came_to, added, changed],
    )
}

/// Writes a customer who still has the version `over`, and announces it.
pub(crate) fn put(
    tx: &Transaction<'_>,
    customer: &Customer,
    over: Index,
) -> rusqlite::Result<EditResult> {
    let id = customer.id.to_string();
    let former = crate::shared::name_of(tx.db, &id)?.filter(|former| *former != customer.name);
    let result = write(tx, customer, over)?;
    if let Ok(EditCounts { added, .. }) = result {
        tx.emit(Event::CustomerSaved { customer: &id, is_new: added > 0 })?;
        if let Some(former) = former
            && tx.version()? >= 7
        {
            let name = customer.name.clone();
            tx.emit(Event::Own(&crate::bus::CustomerRenamed { customer: id, former, name }))?;
        }
    }
    Ok(result)
}

fn write(tx: &Transaction<'_>, customer: &Customer, over: Index) -> rusqlite::Result<EditResult> {
    let to = tx.db;
    pending::before_edit(tx, customer.id, customer.account.as_deref())?;
    let id = customer.id.to_string();
    let present = to
        .prepare_cached(
            "SELECT version, number, name, account, address FROM customer WHERE id = ?1",
        )?
        .query_row([&id], |row| {
            let texts: [Option<String>; 3] = [row.get(2)?, row.get(3)?, row.get(4)?];
            Ok((row.get::<_, i64>(0)? as Index, row.get::<_, i64>(1)?, texts))
        })
        .optional()?;
    if present.as_ref().map_or(0, |(version, ..)| *version) != over {
        return Ok(Err(Refusal::ChangedMeanwhile(customer.id)));
    }
    if let Some(other) = who_has(to, customer)? {
        return Ok(Err(Refusal::AccountTaken(other)));
    }
    pending::after_edit(tx, customer.id, customer.account.as_deref())?;
    handover::before_change(
        tx,
        present.as_ref().map(|(_, number, _)| *number),
        &customer.contacts,
    )?;
    let fields: serde_json::Map<_, _> =
        customer.fields.iter().map(|(name, value)| (name.clone(), value.as_str().into())).collect();
    let number: i64 = to
        .prepare_cached(&format!(
            "INSERT INTO customer VALUES ({NEXT_NUMBER}, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)
             ON CONFLICT (id) DO UPDATE SET version = ?2, account = ?3, name = ?4, address = ?5,
               class = ?6, fields = ?7, note = ?8, changed_ms = ?9, changed_by = ?10
             RETURNING number"
        ))?
        .query_row(
            params![
                id,
                tx.index,
                customer.account,
                customer.name,
                customer.address,
                customer.class,
                serde_json::Value::Object(fields).to_string(),
                customer.note,
                tx.at,
                tx.person(),
            ],
            |row| row.get(0),
        )?;
    put_contacts(to, number, &customer.contacts)?;
    let texts = [Some(customer.name.clone()), customer.account.clone(), customer.address.clone()];
    let is_new = present.is_none();
    if let Some((_, number, before)) = present {
        if before == texts {
            return Ok(Ok(EditCounts { added: 0, changed: 1 }));
        }
        to.prepare_cached("DELETE FROM customer_words WHERE rowid = ?1")?.execute([number])?;
    }
    let texts: Vec<&str> = texts.iter().flatten().map(String::as_str).collect();
    to.prepare_cached("INSERT INTO customer_words (rowid, tokens) VALUES (?1, ?2)")?
        .execute(params![number, words::tokens(&texts)])?;
    Ok(Ok(EditCounts { added: is_new.into(), changed: (!is_new).into() }))
}

/// Another customer with the same account.
pub(crate) fn who_has(
    to: &Connection,
    customer: &Customer,
) -> rusqlite::Result<Option<CustomerId>> {
    let Some(account) = &customer.account else { return Ok(None) };
    let other: Option<String> = to
        .prepare_cached("SELECT id FROM customer WHERE account = ?1 AND id <> ?2")?
        .query_row([account, &customer.id.to_string()], |row| row.get(0))
        .optional()?;
    Ok(other.and_then(|id| CustomerId::parse(&id).ok()))
}

fn put_contacts(to: &Connection, number: i64, contacts: &[Contact]) -> rusqlite::Result<()> {
    to.prepare_cached("DELETE FROM customer_contact WHERE customer = ?1")?.execute([number])?;
    let mut insert = to.prepare_cached("INSERT INTO customer_contact VALUES (?1, ?2, ?3, ?4)")?;
    for (place, contact) in contacts.iter().enumerate() {
        let channel = contact.channel.name();
        insert.execute(params![number, place as i64, channel, contact.address])?;
    }
    Ok(())
}

pub(crate) fn remove(
    tx: &Transaction<'_>,
    id: CustomerId,
    over: Index,
    removal: Removal,
) -> rusqlite::Result<EditResult> {
    let to = tx.db;
    pending::before_edit(tx, id, None)?;
    let number: Option<i64> = to
        .prepare_cached("SELECT number FROM customer WHERE id = ?1 AND version = ?2")?
        .query_row(params![id.to_string(), over as i64], |row| row.get(0))
        .optional()?;
    let Some(number) = number else { return Ok(Err(Refusal::ChangedMeanwhile(id))) };
    handover::before_change(tx, Some(number), &[])?;
    tx.run("DELETE FROM customer WHERE number = ?1", [number])?;
    pending::after_edit(tx, id, None)?;
    put_contacts(to, number, &[])?;
    aliases::remove_all(tx, id)?;
    changes::note_removal(tx, (id, number), removal)?;
    to.prepare_cached("DELETE FROM customer_words WHERE rowid = ?1")?.execute([number])?;
    Ok(Ok(EditCounts::default()))
}

fn stage(
    tx: &Transaction<'_>,
    (import, part): (u64, u32),
    customers: &[(Customer, Index)],
) -> rusqlite::Result<()> {
    let to = tx.db;
    let whole = postcard::to_vec(customers).expect("customers have a postcard form");
    to.prepare_cached("DELETE FROM customer_staged WHERE at_ms < ?1")?
        .execute([tx.at - STAGED_MS_MAX])?;
    to.prepare_cached("INSERT OR REPLACE INTO customer_staged VALUES (?1, ?2, ?3, ?4)")?
        .execute(params![import as i64, part, tx.at, whole])
        .map(drop)
}

/// Puts what was staged, all or nothing.
fn take_in(tx: &Transaction<'_>, import: u64, parts: u32) -> rusqlite::Result<EditResult> {
    let to = tx.db;
    let import = import as i64;
    to.execute_batch("SAVEPOINT import")?;
    let result = put_staged(tx, import, parts)?;
    let back = if result.is_err() { "ROLLBACK TO import; " } else { "" };
    to.execute_batch(&format!("{back}RELEASE import"))?;
    to.execute("DELETE FROM customer_staged WHERE import = ?1", [import])?;
    Ok(result)
}

fn put_staged(tx: &Transaction<'_>, import: i64, parts: u32) -> rusqlite::Result<EditResult> {
    let to = tx.db;
    let mut done = EditCounts::default();
    for part in 0..parts {
        let whole: Option<Vec<u8>> = to
            .prepare_cached("SELECT whole FROM customer_staged WHERE import = ?1 AND part = ?2")?
            .query_row(params![import, part], |row| row.get(0))
            .optional()?;
        let Some(whole) = whole else { return Ok(Err(Refusal::Incomplete)) };
        // Of another build, which took over while the file was read.
        let Ok(customers) = postcard::from_bytes::<Vec<(Customer, Index)>>(&whole) else {
            return Ok(Err(Refusal::Incomplete));
        };
        for (customer, over) in customers {
            match put(tx, &customer, over)? {
                Ok(one) => {
                    done.added += one.added;
                    done.changed += one.changed;
                }
                refused @ Err(_) => return Ok(refused),
            }
        }
    }
    Ok(Ok(done))
}

/// Who is looked for, in the order in which they were added, behind the one of this number. Blocks
/// on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn find(
    connection: &Connection,
    lookup: &Lookup,
    page: (i64, usize),
) -> rusqlite::Result<Vec<StoredCustomer>> {
    list(connection, lookup, SortBy::Added, page)
}

/// The same in another order.
///
/// # Errors
/// The file cannot be read.
pub fn list(
    connection: &Connection,
    lookup: &Lookup,
    order: SortBy,
    (after, limit): (i64, usize),
) -> rusqlite::Result<Vec<StoredCustomer>> {
    // SQLite compiles a statement anew for every value of a bare `LIMIT ?3`, and an import asks twice for each row.
    let limit = i64::try_from(limit).unwrap_or(i64::MAX);
    let mut values = vec![Value::Null, Value::from(after), Value::from(limit)];
    let (condition, value) = match lookup {
        Lookup::Id(id) => ("id = ?1".to_owned(), id.to_string()),
        Lookup::Account(account) => ("account = ?1".to_owned(), account.clone()),
        Lookup::Number(number) => {
            let forms = Lookup::AnyNumber(crate::numbering::forms(connection, number)?);
            return list(connection, &forms, order, (after, limit as usize));
        }
        Lookup::AnyNumber(forms) => {
            let holders = with_phone("address IN (SELECT value FROM json_each(?1))");
            (among(&[holders]), tandem_store::json(forms))
        }
        Lookup::Contact(Contact { channel, address }) => {
            values.push(Value::from(channel.name().to_owned()));
            let holders =
                "SELECT customer FROM customer_contact_current WHERE address = ?1 AND channel = ?4";
            (format!("number IN ({holders})"), address.clone())
        }
        Lookup::Words(text) => {
            let Some(question) = words::question(text) else { return Ok(Vec::new()) };
            values.push(Value::from(words::trigram_question("names", text)));
            (among(&[with_words(order)]), question)
        }
        Lookup::Digits { text, last, normal } => {
            let names = words::trigram_question("names", text);
            values.extend([names, last.clone(), normal.clone()].map(Value::from));
            // The index has the last four digits, and somebody may type three.
            let ends = "substr(address, -length(?5)) = ?5 AND substr(address, -4) IN
                        (SELECT substr(value || ?5, -4) FROM json_each(json_array(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, '+', '')))";
            let ways = [with_words(order), with_phone(ends), with_phone("address = ?6")];
            (among(&ways), words::question(text).unwrap_or_default())
        }
        Lookup::Among(numbers) => {
            ("number IN (SELECT value FROM json_each(?1))".to_owned(), numbers.clone())
        }
        Lookup::All => ("?1 = ''".to_owned(), String::new()),
    };
    // A step of an import may run between the query for a customer and that for their contacts.
    let _snapshot = tandem_store::snapshot(connection)?;
    values[0] = Value::from(value);
    let order = match order {
        SortBy::Added => "AND number > ?2 ORDER BY number LIMIT ?3 + 0",
        SortBy::Newest => "AND number < iif(?2, ?2, 1 << 62) ORDER BY number DESC LIMIT ?3 + 0",
        // Those before the page are skipped in the index, without reading their rows.
        SortBy::Name if *lookup == Lookup::All => {
            "AND number IN (SELECT number FROM (
               SELECT name COLLATE NOCASE, number FROM customer WHERE number NOT IN customer_published UNION ALL
               SELECT name COLLATE NOCASE, number FROM customer_pending WHERE number IN customer_published
               ORDER BY 1, 2 LIMIT ?3 + 0 OFFSET ?2))
             ORDER BY +name COLLATE NOCASE, number"
        }
        SortBy::Name => "ORDER BY +name COLLATE NOCASE, number LIMIT ?3 + 0 OFFSET ?2",
    };
    let mut statement = connection.prepare_cached(&format!(
        "SELECT number, id, version, account, name, address, class, fields, note, changed_ms,
           changed_by FROM customer_current WHERE {condition} {order}"
    ))?;
    let rows = statement.query_map(rusqlite::params_from_iter(values), read)?;
    let mut found: Vec<StoredCustomer> = rows.collect::<Result<_, _>>()?;
    if let Lookup::Account(account) = lookup
        && found.is_empty()
        && after == 0
        && let Some(id) = aliases::by_account(connection, account)?
    {
        return find(connection, &Lookup::Id(id), (0, 1));
    }
    for stored in &mut found {
        stored.customer.contacts = contacts(connection, stored.number)?;
    }
    Ok(found)
}

/// The condition that one of these queries gives a customer's number.
fn among(queries: &[String]) -> String {
    format!("number IN ({})", queries.join(" UNION ALL "))
}

fn with_phone(address: &str) -> String {
    format!(
        "SELECT customer FROM customer_contact_current WHERE channel IN ('phone', 'fax') AND {address}"
    )
}

/// The customers whose words match `?1`, or whose trigrams `?4`. A published import has an index of its own until it ends.
fn with_words(order: SortBy) -> String {
    // The indexes are in the order of the numbers, so they are read only until the page is full.
    let limit = match order {
        SortBy::Added => "AND rowid > ?2 ORDER BY rowid LIMIT ?3 + 0",
        SortBy::Newest => "AND rowid < iif(?2, ?2, 1 << 62) ORDER BY rowid DESC LIMIT ?3 + 0",
        SortBy::Name => "",
    };
    let is_published = "EXISTS (SELECT 1 FROM customer_published WHERE number = words.rowid)";
    format!(
        "SELECT * FROM (SELECT rowid FROM customer_words AS words
                                   WHERE customer_words MATCH ?1 AND {WORDS_ARE_CURRENT} {limit})
          UNION ALL SELECT * FROM (SELECT rowid FROM tandem_customer_text AS words
                                   WHERE tandem_customer_text MATCH ?4 AND NOT {is_published} {limit})
          UNION ALL SELECT * FROM (SELECT rowid FROM customer_pending_words AS words
                                   WHERE customer_pending_words MATCH ?1 AND {is_published} {limit})"
    )
}

fn read(row: &rusqlite::Row<'_>) -> rusqlite::Result<StoredCustomer> {
    let fields: BTreeMap<String, String> =
        serde_json::from_str(&row.get::<_, String>(7)?).unwrap_or_default();
    let customer = Customer {
        id: CustomerId::parse(&row.get::<_, String>(1)?).unwrap_or_default(),
        account: row.get(3)?,
        name: row.get(4)?,
        contacts: Vec::new(),
        address: row.get(5)?,
        class: row.get(6)?,
        fields,
        note: row.get(8)?,
    };
    Ok(StoredCustomer {
        customer,
        version: row.get::<_, i64>(2)? as Index,
        changed: Millis(row.get::<_, i64>(9)? as u64),
        by: row.get(10)?,
        number: row.get(0)?,
    })
}

pub(crate) fn contacts(connection: &Connection, number: i64) -> rusqlite::Result<Vec<Contact>> {
    let mut statement = connection.prepare_cached(
        "SELECT channel, address, place FROM customer_contact_current WHERE customer = ?1 ORDER BY place",
    )?;
    let rows = statement.query_map([number], |row| {
        let name: String = row.get(0)?;
        let channel = Channel::ALL.into_iter().find(|channel| channel.name() == name);
        Ok(channel.map(|channel| (channel, row.get(1))))
    })?;
    let known = rows.filter_map(Result::transpose);
    known
        .map(|row| row.and_then(|(channel, address)| Ok(Contact { channel, address: address? })))
        .collect()
}
