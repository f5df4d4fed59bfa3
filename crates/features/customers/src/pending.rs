//! The customers of an import between its first and its last step; `schema.sql` has their tables.
//!
//! Edits never wait for an import. Before the publication, an edit of one of its customers makes the import fail.
//! After it, the edit first moves that customer into place and then applies to the imported version.
//!
//! Indexing words is the largest cost. From version 7 on, those of a new customer go into `customer_words` at once, and
//! [`WORDS_ARE_CURRENT`] hides them until the publication. Only a changed customer needs `customer_pending_words`.

use rusqlite::types::Value;
use rusqlite::{Connection, OptionalExtension as _};
use tandem_center::{CustomerId, Index};
use tandem_store::{Transaction, all, json, of_json};

use crate::command::Customer;
use crate::links::handover;
use crate::rows::{self, Refusal};
use crate::words;

/// The number of the next new customer. Pending customers have theirs already.
pub(crate) const NEXT_NUMBER: &str = "(1 + max((SELECT coalesce(max(number), 0) FROM customer),
     (SELECT coalesce(max(number), 0) FROM customer_pending)))";

/// The condition that readers may use a row of `customer_words AS words`. They may not use that of a new customer before the
/// publication, nor that of a changed one after it.
pub(crate) const WORDS_ARE_CURRENT: &str =
    "NOT EXISTS (SELECT 1 FROM customer_pending AS pending WHERE pending.number = words.rowid AND
       ((SELECT version FROM customer_import) IS NOT NULL) = EXISTS (SELECT 1 FROM customer WHERE number = pending.number))";

/// A customer of an import, with the number that they have or will have.
struct Numbered<'a> {
    customer: &'a Customer,
    number: i64,
    is_new: bool,
}

/// Adds customers to the import, if each still has the version that the file was compared with.
pub(crate) fn add(
    tx: &Transaction<'_>,
    job: i64,
    customers: &[(Customer, Index)],
) -> rusqlite::Result<Result<(), Refusal>> {
    let begin = "INSERT OR IGNORE INTO customer_import VALUES (?1, ?2, NULL, NULL, NULL)";
    tx.run(begin, (job, tx.person().unwrap_or_default()))?;
    use_small_pages(tx)?;
    let mut numbered = Vec::new();
    let result = check(tx.db, customers, &mut numbered)?;
    let changes =
        numbered.iter().map(|of| ((!of.is_new).then_some(of.number), &*of.customer.contacts));
    handover::before_changes(tx, changes)?;
    insert(tx, &numbered)?;
    if result.is_ok() {
        index(tx, &numbered)?;
    }
    Ok(result)
}

/// Gives the customers their numbers, up to the first who is refused.
fn check<'a>(
    db: &Connection,
    customers: &'a [(Customer, Index)],
    numbered: &mut Vec<Numbered<'a>>,
) -> rusqlite::Result<Result<(), Refusal>> {
    let mut next: i64 =
        db.prepare_cached(&format!("SELECT {NEXT_NUMBER}"))?.query_row([], |row| row.get(0))?;
    let mut stored = db.prepare_cached("SELECT number, version FROM customer WHERE id = ?1")?;
    for (customer, over) in customers {
        let present: Option<(i64, i64)> =
            stored.query_row([customer.id.to_string()], |row| row.try_into()).optional()?;
        if present.map_or(0, |(_, version)| version as Index) != *over {
            return Ok(Err(Refusal::ChangedMeanwhile(customer.id)));
        }
        if let Some(other) = rows::who_has(db, customer)? {
            return Ok(Err(Refusal::AccountTaken(other)));
        }
        let (number, is_new) = (present.map_or(next, |(number, _)| number), present.is_none());
        next += i64::from(is_new);
        numbered.push(Numbered { customer, number, is_new });
    }
    Ok(Ok(()))
}

fn insert(tx: &Transaction<'_>, customers: &[Numbered<'_>]) -> rusqlite::Result<()> {
    let (mut rows, mut contact_rows) = (Vec::<[Value; 8]>::new(), Vec::<[Value; 4]>::new());
    for &Numbered { customer, number, .. } in customers {
        let Customer { id, account, name, address, class, fields, note, contacts } =
            customer.clone();
        rows.push([
            number.into(),
            id.to_string().into(),
            account.into(),
            name.into(),
            address.into(),
            class.into(),
            json(&fields).into(),
            note.into(),
        ]);
        contact_rows.extend((0_i64..).zip(contacts).map(|(place, contact)| {
            let channel = contact.channel.name().to_owned();
            [number.into(), place.into(), channel.into(), contact.address.into()]
        }));
    }
    tx.insert_all("customer_pending", &rows)?;
    tx.insert_all("customer_pending_contact", &contact_rows)
}

/// FTS5 writes a segment whenever another statement opens a savepoint, so its rows are inserted together, and one by one.
fn index(tx: &Transaction<'_>, customers: &[Numbered<'_>]) -> rusqlite::Result<()> {
    let indexes_once = tx.version()? >= 7;
    for &Numbered { customer, number, is_new } in customers {
        let text = if is_new && indexes_once {
            "INSERT INTO customer_words (rowid, tokens) VALUES (?1, ?2)"
        } else {
            "INSERT INTO customer_pending_words (rowid, tokens) VALUES (?1, ?2)"
        };
        let Customer { name, account, address, .. } = customer;
        tx.run(text, (number, tokens_of(name, account.as_deref(), address.as_deref())))?;
    }
    Ok(())
}

/// FTS5 merges 64 pages for each level of an index in whichever command fills a page. Small pages keep that command short.
fn use_small_pages(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    if tandem_store::cluster_version(tx.db)? < 6 {
        return Ok(());
    }
    for index in ["customer_words", "customer_pending_words", "tandem_customer_text"] {
        if !tx
            .db
            .prepare_cached(&format!("SELECT 1 FROM {index}_config WHERE k = 'pgsz'"))?
            .exists([])?
        {
            tx.run(&format!("INSERT INTO {index} ({index}, rank) VALUES ('pgsz', 1000)"), [])?;
        }
    }
    Ok(())
}

/// The edit that has made the import fail, if there was one.
pub(crate) fn conflict(from: &Connection) -> rusqlite::Result<Option<Refusal>> {
    let text = "SELECT conflict FROM customer_import WHERE conflict IS NOT NULL";
    from.query_row(text, [], |row| of_json(row, 0)).optional()
}

/// Shows all pending customers to readers at once.
pub(crate) fn publish(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    tx.run("UPDATE customer_import SET version = ?1, changed_ms = ?2", (tx.index, tx.at))
}

/// Moves the first published customers into place, and returns how many.
pub(crate) fn move_first(tx: &Transaction<'_>, limit: usize) -> rusqlite::Result<usize> {
    let numbers = first(tx.db, limit)?;
    if let (Some(first), Some(last)) = (numbers.first(), numbers.last()) {
        move_range(tx, [*first, *last])?;
    }
    Ok(numbers.len())
}

/// Deletes the first unpublished customers, and returns how many.
pub(crate) fn discard_first(tx: &Transaction<'_>, limit: usize) -> rusqlite::Result<usize> {
    let numbers = first(tx.db, limit)?;
    if let Some(&last) = numbers.last() {
        let words = "DELETE FROM customer_words WHERE rowid IN (SELECT number FROM customer_pending AS pending
            WHERE number <= ?1 AND NOT EXISTS (SELECT 1 FROM customer WHERE number = pending.number))";
        tx.run(words, [last])?;
        delete_range(tx, [0, last])?;
    }
    Ok(numbers.len())
}

/// Ends an import that has no pending customers left.
pub(crate) fn finish(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    let words = "INSERT INTO customer_pending_words (customer_pending_words) VALUES ('delete-all')";
    tx.run(words, [])?;
    tx.run("DELETE FROM customer_import", [])
}

/// Moves the published customers into place that an edit of this id and account depends on.
pub(crate) fn before_edit(
    tx: &Transaction<'_>,
    id: CustomerId,
    account: Option<&str>,
) -> rusqlite::Result<()> {
    let text = "SELECT number FROM customer_published WHERE number IN
                (SELECT number FROM customer_pending WHERE id = ?1 OR account = ?2
                 UNION SELECT number FROM customer WHERE account = ?2) ORDER BY number";
    let numbers: Vec<i64> = all(tx.db, text, (id.to_string(), account), |row| row.get(0))?;
    numbers.into_iter().try_for_each(|number| move_range(tx, [number, number]))
}

/// Makes an unpublished import fail if it has the customer or the account that was just written.
pub(crate) fn after_edit(
    tx: &Transaction<'_>,
    id: CustomerId,
    account: Option<&str>,
) -> rusqlite::Result<()> {
    let text =
        "SELECT id = ?1 FROM customer_pending WHERE id = ?1 OR account = ?2 ORDER BY id = ?1";
    let refusal = match all(tx.db, text, (id.to_string(), account), |row| row.get(0))?.pop() {
        Some(true) => Refusal::ChangedMeanwhile(id),
        Some(false) => Refusal::AccountTaken(id),
        None => return Ok(()),
    };
    tx.run("UPDATE customer_import SET conflict = ?1 WHERE conflict IS NULL", [json(&refusal)])
}

fn first(from: &Connection, limit: usize) -> rusqlite::Result<Vec<i64>> {
    let text = "SELECT number FROM customer_pending ORDER BY number LIMIT ?1";
    all(from, text, [limit as i64], |row| row.get(0))
}

fn move_range(tx: &Transaction<'_>, range: [i64; 2]) -> rusqlite::Result<()> {
    // FTS5 has a row in `_docsize` for each of its rows (FTS5, section 9.3).
    let changed = "SELECT number, new.name, new.account, new.address, old.id IS NOT NULL
        FROM customer_pending AS new LEFT JOIN customer AS old USING (number) WHERE number BETWEEN ?1 AND ?2
        AND (old.name, old.account, old.address) IS NOT (new.name, new.account, new.address)
        AND (old.id IS NOT NULL OR NOT EXISTS (SELECT 1 FROM customer_words_docsize AS words WHERE words.id = new.number))
        ORDER BY number";
    type Changed = (i64, String, Option<String>, Option<String>, bool);
    let changed: Vec<Changed> = all(tx.db, changed, range, |row| row.try_into())?;
    for text in [
        "INSERT INTO customer SELECT number, id, version, account, name, address, class, fields, note, changed_ms, agent
         FROM customer_import CROSS JOIN customer_pending WHERE number BETWEEN ?1 AND ?2
         ON CONFLICT (number) DO UPDATE SET version = excluded.version, account = excluded.account,
           name = excluded.name, address = excluded.address, class = excluded.class, fields = excluded.fields,
           note = excluded.note, changed_ms = excluded.changed_ms, changed_by = excluded.changed_by",
        "DELETE FROM customer_contact
         WHERE customer IN (SELECT number FROM customer_pending WHERE number BETWEEN ?1 AND ?2)",
        "INSERT INTO customer_contact SELECT * FROM customer_pending_contact WHERE customer BETWEEN ?1 AND ?2",
    ] {
        tx.run(text, range)?;
    }
    delete_range(tx, range)?;
    for (number, ..) in changed.iter().filter(|(.., exists)| *exists) {
        tx.run("DELETE FROM customer_words WHERE rowid = ?1", [number])?;
    }
    for (number, name, account, address, _) in changed {
        let tokens = tokens_of(&name, account.as_deref(), address.as_deref());
        tx.run("INSERT INTO customer_words (rowid, tokens) VALUES (?1, ?2)", (number, tokens))?;
    }
    Ok(())
}

fn delete_range(tx: &Transaction<'_>, range: [i64; 2]) -> rusqlite::Result<()> {
    tx.run("DELETE FROM customer_pending_contact WHERE customer BETWEEN ?1 AND ?2", range)?;
    tx.run("DELETE FROM customer_pending WHERE number BETWEEN ?1 AND ?2", range)
}

fn tokens_of(name: &str, account: Option<&str>, address: Option<&str>) -> String {
    words::tokens(&[name, account.unwrap_or_default(), address.unwrap_or_default()])
}
