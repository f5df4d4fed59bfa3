//! Reads the audit log: people's commands and requests, forced agent states, and every access to recordings, as one list.
//!
//! `customer_access` is not read, because each of its rows has one in `entry`. Most rows of `entry` are the nodes' own work, and an
//! index for each filter would slow every command. So a page scans the log backwards for a limited time, and may come back short.

use std::time::Instant;

use rusqlite::{Connection, Row, named_params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_store::all;
use tandem_store::audit::KEY_MARK;

/// Log indexes that one query covers.
const WINDOW: i64 = 20_000;

const QUERY: &str = "
    SELECT * FROM (
        SELECT log_index, '' AS part, entry.at_ms, coalesce(agent, person) AS person, api_key, address, subject AS area,
               verb AS action, trim(concat_ws(' ', iif(verb IN ('open', 'place'), '#' || (came_to ->> 'number'), NULL), about)) AS about,
               refused, iif(refused, came_to, NULL)
        FROM entry LEFT JOIN entry_origin AS origin USING (log_index)
        WHERE log_index BETWEEN :low AND :index AND (agent IS NOT NULL OR origin.at_ms IS NOT NULL)
        UNION ALL
        SELECT log_index, recording, at_ms, agent, nullif(substr(address, instr(address || :mark, :mark) + length(:mark)), ''),
               nullif(substr(address, 1, instr(address || :mark, :mark) - 1), ''), 'recordings', action,
               trim(recording || ' ' || detail), refused, NULL
        FROM access WHERE log_index BETWEEN :low AND :index
        UNION ALL
        SELECT log_index, '', at_ms, by_agent, NULL, NULL, 'system', replace(state, 'logged-out', 'sign-out'),
               concat_ws(' ', agent, reason), 0, NULL
        FROM forced WHERE log_index BETWEEN :low AND :index
    )
    WHERE (log_index, part) < (:index, :part) AND +at_ms >= :from AND +at_ms < :to
      AND (:person IS NULL OR person = :person) AND (:key IS NULL OR api_key = :key)
      AND (:area IS NULL OR instr(',' || :area || ',', ',' || area || ','))
      AND (:action IS NULL OR instr(',' || :action || ',', ',' || action || ','))
      AND (:refused IS NULL OR refused = :refused)
      AND (:text IS NULL OR instr(lower(concat_ws(' ', about, action, person, api_key, address)), lower(:text)))
    ORDER BY log_index DESC, part DESC LIMIT :limit";

/// Which entries. They match all given conditions, and the newest come first.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct AuditLogQuery {
    /// At or after, in Unix milliseconds.
    from: Option<i64>,
    /// Before, in Unix milliseconds.
    to: Option<i64>,
    /// By or for this login.
    person: Option<String>,
    /// With the API key of this name.
    key: Option<String>,
    /// In one of these areas, separated by commas.
    area: Option<String>,
    /// With one of these actions, separated by commas.
    action: Option<String>,
    /// Only refused entries, or only the others.
    refused: Option<bool>,
    /// Text in `about`, the action, the person, the key or the address.
    q: Option<String>,
    /// Of the list: the number of rows, 1,000 at most; 100 by default. A page may have fewer although more follow.
    pub(crate) limit: Option<usize>,
    /// The `next` of the previous page.
    pub(crate) after: Option<String>,
    /// Of the list: the pages are read for a file, so this request is recorded as an export. Set it for the first page.
    pub(crate) export: Option<bool>,
}

/// Who did what, or was refused.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(crate) struct AuditEntry {
    /// The same on every node.
    pub(crate) id: String,
    /// When, in Unix milliseconds.
    pub(crate) at: i64,
    /// The login. None if the sender is unknown, or if retention deleted a recording.
    pub(crate) person: Option<String>,
    /// The name of the API key that acted for that person.
    pub(crate) key: Option<String>,
    /// The sender's IP address, for requests, sign-ins and recordings.
    pub(crate) address: Option<String>,
    /// The part of the product, such as `system`, `recordings`, `customers` or `orders`.
    pub(crate) area: String,
    /// What was done, such as `sign-in`, `listen` or `searched`.
    pub(crate) action: String,
    /// The item, the route or the search text.
    pub(crate) about: String,
    /// Whether it was refused.
    pub(crate) refused: bool,
    /// Why, if that is known.
    pub(crate) error: Option<ErrorBody>,
}

/// A log index, and a recording where one command concerns several.
pub(crate) type Cursor = (i64, String);

pub(crate) fn cursor(text: &str) -> Option<Cursor> {
    let (index, part) = text.split_once('-')?;
    Some((index.parse().ok()?, part.to_owned()))
}

/// The entries before a cursor, and where to continue if the limit or the deadline was reached.
pub(crate) fn read(
    db: &Connection,
    (query, after): (&AuditLogQuery, Option<Cursor>),
    limit: usize,
    deadline: Instant,
) -> rusqlite::Result<(Vec<AuditEntry>, Option<String>)> {
    let (from, to) = (query.from.unwrap_or(0), query.to.unwrap_or(i64::MAX));
    let first = edges(db, "at_ms >= ?1 ORDER BY at_ms, log_index", from)?.into_iter().min();
    let last = edges(db, "at_ms < ?1 ORDER BY at_ms DESC, log_index DESC", to)?.into_iter().max();
    let (Some(first), Some(last)) = (first, last) else { return Ok((Vec::new(), None)) };
    let (mut index, mut part) =
        after.filter(|after| after.0 <= last).unwrap_or((last + 1, String::new()));
    let mut entries = Vec::new();
    loop {
        let low = index - WINDOW;
        let values = named_params! {
            ":low": low, ":index": index, ":part": part, ":mark": KEY_MARK, ":from": from, ":to": to,
            ":person": query.person, ":key": query.key, ":area": query.area, ":action": query.action,
            ":refused": query.refused, ":text": query.q, ":limit": (limit + 1 - entries.len()) as i64,
        };
        entries.extend(all(db, QUERY, values, entry)?);
        if entries.len() > limit {
            entries.truncate(limit);
            let next = entries.last().map(|entry| entry.id.clone());
            return Ok((entries, next));
        }
        if low <= first || Instant::now() >= deadline {
            return Ok((entries, (low > first).then(|| format!("{low}-"))));
        }
        (index, part) = (low, String::new());
    }
}

/// In each table, the log index of the first row that a clause finds.
fn edges(db: &Connection, clause: &str, time: i64) -> rusqlite::Result<Vec<i64>> {
    let of =
        |table| format!("SELECT * FROM (SELECT log_index FROM {table} WHERE {clause} LIMIT 1)");
    all(db, &["entry", "access", "forced"].map(of).join(" UNION ALL "), [time], |row| row.get(0))
}

fn entry(row: &Row<'_>) -> rusqlite::Result<AuditEntry> {
    let (index, part, at, person, key, address, area, action, about, refused, error) =
        row.try_into()?;
    let (index, part, error): (i64, String, Option<String>) = (index, part, error);
    let error = error.and_then(|error| serde_json::from_str(&error).ok());
    let id = format!("{index}-{part}");
    Ok(AuditEntry { id, at, person, key, address, area, action, about, refused, error })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn pages_of_any_size_have_each_entry_once_even_when_time_runs_out() {
        let db = Connection::open_in_memory().unwrap();
        tandem_store::Catalog::default().create_tables(&db).unwrap();
        db.execute_batch(
            "CREATE TABLE access (log_index, recording, at_ms, agent, address, action, refused, detail);
             CREATE TABLE forced (log_index, at_ms, agent, by_agent, state, reason);
             INSERT INTO forced VALUES (90001, 50, 'ana', 'sue', 'logged-out', NULL);
             INSERT INTO access VALUES (30001, 'a', 20, NULL, '', 'delete', 0, ''), (30001, 'b', 20, NULL, '', 'delete', 0, ''),
                                       (30002, 'c', 30, 'ana', '::1 key=Our CRM', 'listen', 0, 'wav');
             INSERT INTO entry VALUES (1, 10, 'ana', 'customers', 'searched', '100% Li', 0, 'null'),
                                      (2, 10, NULL, 'outbox', 'take', '', 0, 'null'), (90000, 40, NULL, 'system', 'sign-in', '', 1, '{}');
             INSERT INTO entry_origin VALUES (90000, 40, 'ben', NULL, '::1');",
        )
        .unwrap();
        let ids = |query, limit| {
            let (query, mut after, mut ids) =
                (serde_json::from_value(query).unwrap(), None, vec![]);
            loop {
                let (entries, next) = read(&db, (&query, after), limit, Instant::now()).unwrap();
                ids.extend(entries.into_iter().map(|entry| entry.id));
                let Some(next) = next else { return ids.join(" ") };
                after = cursor(&next);
            }
        };
        for limit in 1..=6 {
            assert_eq!(ids(json!({}), limit), "90001- 90000- 30002-c 30001-b 30001-a 1-");
        }
        assert_eq!(ids(json!({ "person": "ana" }), 9), "30002-c 1-");
        assert_eq!(ids(json!({ "key": "Our CRM", "q": "::1" }), 9), "30002-c");
        assert_eq!(ids(json!({ "from": 20, "to": 30 }), 9), "30001-b 30001-a");
        assert_eq!(ids(json!({ "area": "system,customers", "refused": false }), 9), "90001- 1-");
        assert_eq!(ids(json!({ "person": "sue", "action": "sign-out", "q": "ana" }), 9), "90001-");
        assert_eq!(ids(json!({ "q": "% li" }), 9), "1-");
    }
}
