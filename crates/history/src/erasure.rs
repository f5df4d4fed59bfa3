//! Erases a person in the database.
//!
//! The copy keeps rows that the records have expired, and never reads most rows twice. So it is not enough to copy what an
//! erasure changed: the database is searched for the person. Every step may be repeated.

use std::time::Duration;

use tokio::time::{Instant, sleep};
use tokio_postgres::Client;
use tokio_postgres::types::{ToSql, Type};

use crate::database::{self, Error, Target};

/// How long the first step waits for the copy to catch up. Then it fails, and the caller tries again.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Rows of an access log that one step reads.
const SCANNED_ROWS_MAX: usize = 50_000;

/// Statements over the rows that are linked to a person. `person` is the row of [`PERSON`].
const LINKED: [&str; 4] = [
    "theirs AS (UPDATE tandem.cdr SET variables = '{}',
         from_name = CASE direction WHEN 'inbound' THEN NULL ELSE from_name END,
         from_number = CASE direction WHEN 'inbound' THEN pseudonyms ->> from_number ELSE from_number END,
         to_number = CASE direction WHEN 'inbound' THEN to_number ELSE pseudonyms ->> to_number END
       FROM person WHERE pseudonyms ? CASE direction WHEN 'inbound' THEN from_number ELSE to_number END RETURNING call),
     notes AS (UPDATE tandem.disposition SET note = NULL WHERE call IN (SELECT call FROM theirs)),
     steps AS (UPDATE tandem.timelines SET notes = '[]' WHERE call IN (SELECT call FROM theirs))
     UPDATE tandem.message SET number = pseudonyms ->> number, name = NULL FROM person WHERE pseudonyms ? number",
    "theirs AS (UPDATE tandem.conversation SET body = (SELECT jsonb_object_agg(key, value) FROM jsonb_each(body)
         WHERE key IN ('number', 'channel', 'kind', 'state', 'queue', 'agent', 'began', 'first_answered', 'closed', 'merged_into'))
       FROM person WHERE body #>> '{who,customer}' = customer OR body #>> '{who,customer}' IS NULL
         AND (pseudonyms ? (body #>> '{who,phone}') OR body #>> '{who,email}' = ANY(addresses)
              OR body ->> 'kind' = 'wechat' AND body ->> 'address' = ANY(addresses)) RETURNING number)
     UPDATE tandem.said SET body = (SELECT jsonb_object_agg(key, value) FROM jsonb_each(body)
         WHERE key IN ('conversation', 'at', 'by', 'agent')) WHERE conversation IN (SELECT number FROM theirs)",
    "theirs AS (UPDATE tandem.work_order SET body = (SELECT jsonb_object_agg(key, value) FROM jsonb_each(body)
         WHERE key IN ('number', 'type', 'state', 'ending', 'unit', 'handler', 'opened', 'due', 'answered', 'closed', 'rating',
                       'redone', 'parent', 'merged_into'))
       FROM person WHERE pseudonyms ? (body #>> '{reporter,phone}') OR lower(body #>> '{reporter,email}') = ANY(addresses)
       RETURNING number)
     UPDATE tandem.order_step SET text = '' WHERE work_order IN (SELECT number FROM theirs)",
    "theirs AS (SELECT lead FROM tandem.campaign_attempt, person WHERE pseudonyms ? phone)
     UPDATE tandem.campaign_attempt SET phone = coalesce(pseudonyms ->> phone, phone), answers = '{}', note = NULL
       FROM person WHERE lead IN (SELECT lead FROM theirs)",
];

const PERSON: &str =
    "WITH person (customer, pseudonyms, addresses) AS (SELECT $1::text, $2::jsonb, $3::text[])";

/// The texts of access logs: the table, the text with whether it is a search, and the assignment that erases it.
const TEXTS: [(&str, &str, &str); 4] = [
    ("entry", "about, verb = 'searched'", "about = '[erased]'"),
    ("entry", "CASE WHEN refused THEN came_to ->> 'message' END, false", ERASED_ERROR),
    ("customer_access", "question, true", "question = '[erased]'"),
    ("access", "detail, false", "detail = '[erased]'"),
];

const ERASED_ERROR: &str =
    "came_to = jsonb_build_object('code', came_to -> 'code', 'message', '[erased]')";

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
    erasure: &Erasure,
    is_mentioned_in: impl Fn(&str, bool) -> bool,
    (step, after): Position,
) -> Result<Option<Position>, Error> {
    let mut client = database::connect(target).await?;
    let Some(text) = step.checked_sub(1) else {
        catch_up(&client, erasure.through).await?;
        erase_linked(&mut client, erasure).await?;
        return Ok(Some((1, 0)));
    };
    let Some((table, text, erased)) = TEXTS.get(text) else { return Ok(None) };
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
        None => (step < TEXTS.len()).then_some((step + 1, 0)),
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

async fn erase_linked(client: &mut Client, erasure: &Erasure) -> Result<(), Error> {
    // A call may have been copied with its pseudonym after its note was copied with the text.
    let pairs = erasure.pseudonyms.iter().flat_map(|(number, new)| [(number, new), (new, new)]);
    let pseudonyms = pairs.map(|(number, new)| (number.clone(), new.as_str().into()));
    let pseudonyms = serde_json::Value::Object(pseudonyms.collect()).to_string();
    let values: [(&(dyn ToSql + Sync), Type); 3] = [
        (&erasure.customer, Type::TEXT),
        (&pseudonyms, Type::TEXT),
        (&erasure.addresses, Type::TEXT_ARRAY),
    ];
    for statement in LINKED {
        let transaction = database::begin(client).await?;
        // Each reads a whole table, which has no index of people.
        transaction.batch_execute("SET LOCAL statement_timeout = '30min'").await?;
        transaction.execute_typed(&format!("{PERSON}, {statement}"), &values).await?;
        transaction.commit().await?;
    }
    Ok(())
}
