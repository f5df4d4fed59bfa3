//! Erases a person in the database.
//!
//! The copy may keep rows that the records have expired, and never reads most rows twice. So it is not enough to copy what an
//! erasure changed: the database is searched for the person. Every step may be repeated.

use std::time::Duration;

use tandem_postgres_address::Target;
use tokio::time::{Instant, sleep};
use tokio_postgres::Client;
use tokio_postgres::types::{ToSql, Type};

use crate::database::{self, Error};
use crate::declaration::{Declaration, LoggedText};

/// How long the first step waits for the copy to catch up. Then it fails, and the caller tries again.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Rows of an access log that one step reads.
const SCANNED_ROWS_MAX: usize = 50_000;

const PERSON: &str =
    "WITH person (customer, pseudonyms, addresses) AS (SELECT $1::text, $2::jsonb, $3::text[])";

/// Who is erased.
#[derive(Clone, Debug)]
pub struct Erasure {
    /// The customer's id.
    pub customer: String,
    /// Each of their telephone numbers, with the pseudonym that replaces it.
    pub pseudonyms: Vec<(String, String)>,
    /// Their mail addresses in lower case, and their messenger ids.
    pub addresses: Vec<String>,
    /// The log index up to which the records were erased. Older rows must not be copied after the erasure.
    pub through: i64,
}

/// Where an erasure continues: the step, and the last log index that it has read. It begins at the default.
pub type Position = (usize, i64);

/// Takes one step, and returns the next position unless it was the last.
pub(crate) async fn step(
    target: &Target,
    declared: &[Declaration],
    erasure: &Erasure,
    is_mentioned_in: impl Fn(&str, bool) -> bool,
    (step, after): Position,
) -> Result<Option<Position>, Error> {
    let mut client = database::connect(target).await?;
    let Some(text) = step.checked_sub(1) else {
        // An older node may be the one that copies, and it knows fewer tables.
        database::prepare(&mut client, declared).await?;
        catch_up(&client, erasure.through).await?;
        erase_linked(&mut client, declared, erasure).await?;
        return Ok(Some((1, 0)));
    };
    let mut texts = Vec::from_iter(declared.iter().flat_map(|part| part.texts));
    // Positions are stored, and a released build may continue from one: it takes the tables in this order.
    texts.sort_by_key(|text| std::cmp::Reverse(text.table));
    let Some(LoggedText { table, text, erased }) = texts.get(text) else { return Ok(None) };
    let transaction = database::begin(&mut client).await?;
    // One index may have several rows of `access`; they have the same text.
    let read = format!(
        "SELECT log_index, {text} FROM tandem.{table} WHERE log_index > $1 ORDER BY log_index LIMIT {SCANNED_ROWS_MAX}"
    );
    let rows = transaction.query_typed(&read, &[(&after, Type::INT8)]).await?;
    let found = rows.iter().filter(|row| {
        row.get::<_, Option<&str>>(1).is_some_and(|text| is_mentioned_in(text, row.get(2)))
    });
    let found: Vec<i64> = found.map(|row| row.get(0)).collect();
    let write = format!("UPDATE tandem.{table} SET {erased} WHERE log_index = ANY($1)");
    transaction.execute_typed(&write, &[(&found, Type::INT8_ARRAY)]).await?;
    transaction.commit().await?;
    Ok(match rows.last().filter(|_| rows.len() == SCANNED_ROWS_MAX) {
        Some(last) => Some((step, last.get(0))),
        None => (step < texts.len()).then_some((step + 1, 0)),
    })
}

async fn catch_up(client: &Client, through: i64) -> Result<(), Error> {
    let deadline = Instant::now() + CATCH_UP_TIMEOUT;
    loop {
        let row = client.query_typed_one("SELECT log_index FROM tandem.copy", &[]).await?;
        let copied: i64 = row.get(0);
        if copied >= through {
            return Ok(());
        }
        if Instant::now() > deadline {
            return Err(Error::Database(format!("is at log index {copied}, not yet at {through}")));
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Erases what is linked to a customer who is gone from the nodes, so that only the id is known.
pub(crate) async fn repeat(
    client: &mut Client,
    declared: &[Declaration],
    customer: String,
) -> Result<(), Error> {
    let erasure = Erasure { customer, pseudonyms: Vec::new(), addresses: Vec::new(), through: 0 };
    erase_linked(client, declared, &erasure).await
}

async fn erase_linked(
    client: &mut Client,
    declared: &[Declaration],
    erasure: &Erasure,
) -> Result<(), Error> {
    // A call may have been copied with its pseudonym after its note was copied with the text.
    let pairs = erasure.pseudonyms.iter().flat_map(|(number, new)| [(number, new), (new, new)]);
    let pseudonyms = pairs.map(|(number, new)| (number.clone(), new.as_str().into()));
    let pseudonyms = serde_json::Value::Object(pseudonyms.collect()).to_string();
    let values: [(&(dyn ToSql + Sync), Type); 3] = [
        (&erasure.customer, Type::TEXT),
        (&pseudonyms, Type::TEXT),
        (&erasure.addresses, Type::TEXT_ARRAY),
    ];
    for statement in declared.iter().filter_map(|part| part.erase) {
        let transaction = database::begin(client).await?;
        // Each reads a whole table, which has no index of people.
        transaction.batch_execute("SET LOCAL statement_timeout = '30min'").await?;
        transaction.execute_typed(&format!("{PERSON}, {statement}"), &values).await?;
        transaction.commit().await?;
    }
    Ok(())
}
