//! The centre's rule for phone numbers, kept in the rows so that rules find customers who were stored before it was set.

use rusqlite::Connection;
use tandem_center::entry::Entry;
use tandem_center::numbering::Numbering;
use tandem_store::{Failure, Rules, Transaction, all, cluster_version, json, of_json};

/// The rules. Since version 6.
#[derive(Debug)]
pub struct CustomerNumbering;

impl Rules for CustomerNumbering {
    const NAME: &str = "customer-numbering";
    const SCHEMA: &str = "CREATE TABLE IF NOT EXISTS customer_numbering (
        only INTEGER PRIMARY KEY CHECK (only = 1),
        rule TEXT NOT NULL -- JSON
    )";
    type Command = Numbering;
    type Output = ();

    fn describe(rule: &Numbering) -> (String, String) {
        ("set".to_owned(), rule.country.clone())
    }

    fn apply(tx: &Transaction<'_>, rule: Numbering) -> Result<(), Failure> {
        Ok(tx.run("INSERT OR REPLACE INTO customer_numbering VALUES (1, ?1)", [json(&rule)])?)
    }
}

fn stored(db: &Connection) -> rusqlite::Result<Option<Numbering>> {
    Ok(all(db, "SELECT rule FROM customer_numbering", [], |row| of_json(row, 0))?.pop())
}

/// The command that stores this rule, if the rows need it.
pub(crate) fn setup(db: &Connection, rule: &Numbering) -> rusqlite::Result<Option<Entry>> {
    let differs = stored(db)?.map_or(!rule.country.is_empty(), |stored| stored != *rule);
    Ok((differs && cluster_version(db)? >= 6)
        .then(|| tandem_store::entry::<CustomerNumbering>(None, rule)))
}

/// All forms in which a number may be stored, its normal one first.
pub fn forms(db: &Connection, normal: &str) -> rusqlite::Result<Vec<String>> {
    let others = stored(db)?.map(|rule| rule.writings(normal)).unwrap_or_default();
    Ok([vec![normal.to_owned()], others].concat())
}
