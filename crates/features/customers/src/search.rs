//! Finds customers by whatever somebody types, the most exact way first. Each way has an index.

use rusqlite::Connection;
use tandem_center::directory::DialPlan;
use tandem_center::numbering::is_number;
use tandem_store::words::{folded, squeezed};
use tandem_store::{all, json};

use crate::pending::WORDS_ARE_CURRENT;
use crate::rows::{self, Lookup};
use crate::words;

/// The last digits of a telephone number that find it.
const LAST_DIGITS_MIN: usize = 4;
const SUBSCRIBER_DIGITS: usize = 9;

/// The numbers of the customers who match, at most `limit`.
pub(crate) fn matches(
    db: &Connection,
    plan: &DialPlan,
    typed: &str,
    limit: usize,
) -> rusqlite::Result<Vec<i64>> {
    let text: String = folded(typed.trim()).collect();
    let mut found: Vec<i64> = Vec::new();
    let mut add = |way: &dyn Fn() -> rusqlite::Result<Vec<i64>>| {
        for number in if found.len() < limit { way()? } else { Vec::new() } {
            found.extend((found.len() < limit && !found.contains(&number)).then_some(number));
        }
        Ok::<_, rusqlite::Error>(found.len())
    };
    let by_sql = |sql: &str, value: &str| {
        all(db, &format!("{sql} LIMIT ?2 + 0"), (value, limit as i64), |row| row.get(0))
    };
    let by_lookup = |lookup| {
        Ok(rows::find(db, &lookup, (0, limit))?.iter().map(|stored| stored.number).collect())
    };
    let mut addresses = if is_number(&text) { plan.meanings(&text) } else { Vec::new() };
    addresses.extend([typed.trim().to_owned(), text.clone()]);
    let contacts = "SELECT customer FROM customer_contact_current WHERE";
    add(&|| {
        addresses
            .iter()
            .map(|of| by_sql(&format!("{contacts} address = ?1"), of))
            .collect::<Result<Vec<_>, _>>()
            .map(|all| all.concat())
    })?;
    add(&|| by_lookup(Lookup::Account(typed.trim().to_owned())))?;
    let bare = "SELECT number FROM customer WHERE account IS NOT NULL
                AND lower(replace(replace(replace(replace(account, '-', ''), ' ', ''), '/', ''), '.', '')) = ?1";
    add(&|| by_sql(bare, &squeezed(&text)))?;
    let digits = squeezed(&text);
    if is_number(&text) && digits.len() >= LAST_DIGITS_MIN {
        let ends = format!(
            "{contacts} substr(address, -4) = substr(?1, -4) AND substr(address, -length(?1)) = ?1"
        );
        // Without a configured country, only the end of a number is the same with every prefix.
        let national = digits.trim_start_matches('0');
        let end = national
            .get(national.len().saturating_sub(SUBSCRIBER_DIGITS)..)
            .filter(|end| end.len() > LAST_DIGITS_MIN);
        if let (0, Some(end)) = (add(&|| by_sql(&ends, &digits))?, end) {
            add(&|| by_sql(&ends, end))?;
        }
    }
    let merged = "SELECT number FROM customer_alias AS alias CROSS JOIN customer ON customer.id = alias.customer
                  WHERE lower(alias.name) = lower(?1)";
    add(&|| by_sql(merged, typed.trim()))?;
    if add(&|| by_lookup(Lookup::Words(text.clone())))? == 0 {
        add(&|| {
            words::other_spellings(&text)
                .map_or(Ok(Vec::new()), |question| by_sql(&by_words(), &question))
        })?;
    }
    if text.chars().count() >= LAST_DIGITS_MIN && text.contains(char::is_alphabetic) {
        add(&|| {
            by_sql(
                &format!(
                    "{contacts} address > ?1 AND address < ?1 || char(1114111) AND +channel = 'email'"
                ),
                &text,
            )
        })?;
    }
    add(&|| by_sql(IN_FIELDS, &words::trigram_question("fields", &text)))?;
    Ok(found)
}

const IN_FIELDS: &str =
    "SELECT rowid FROM tandem_customer_text WHERE tandem_customer_text MATCH ?1";

fn by_words() -> String {
    format!(
        "SELECT rowid FROM customer_words AS words WHERE customer_words MATCH ?1 AND {WORDS_ARE_CURRENT}"
    )
}

/// The same, as something to list.
pub(crate) fn lookup(
    db: &Connection,
    plan: &DialPlan,
    typed: &str,
    limit: usize,
) -> rusqlite::Result<Lookup> {
    Ok(Lookup::Among(json(&matches(db, plan, typed, limit)?)))
}
