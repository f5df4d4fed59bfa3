//! What was published when and by whom: the history of the configuration.

use std::collections::BTreeMap;

use rusqlite::{Connection, OptionalExtension as _, Transaction, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Index;
use tandem_center::objects::{Object, ObjectKey, Objects, ObjectsChanged};
use tandem_center::publication::{Revision, Written};
use tandem_settings::config::{objects, published};

/// The first line of a revision whose row has only the changed objects. The others are in `object_version`.
const ONLY_CHANGES: &str = "# Only the objects that this revision changed.\n";

/// One version of an object, without its secrets.
#[derive(Debug)]
pub struct ObjectVersion {
    /// When it was made, in Unix milliseconds.
    pub at: u64,
    /// By whom.
    pub by: String,
    /// The object.
    pub object: Object,
}

/// A published revision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RevisionView {
    /// Its number: its place in the log.
    pub revision: u64,
    /// When, in Unix milliseconds.
    pub at: u64,
    /// Who published it.
    pub by: String,
    /// The note of the person who published it.
    pub note: String,
    /// Whether the files of the nodes are in force since then.
    pub is_of_files: bool,
}

/// The published texts, without passwords.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RevisionText {
    /// Queues, agents, numbers and the like, as TOML.
    pub text: String,
    /// The flows, as TOML, by name.
    pub flows: BTreeMap<String, String>,
}

pub(super) fn write(
    to: &Transaction<'_>,
    index: Index,
    revision: &Revision,
) -> rusqlite::Result<()> {
    let flows = serde_json::to_string(&revision.flows).expect("texts have a JSON form");
    to.prepare_cached("INSERT OR IGNORE INTO revision VALUES (?1, ?2, ?3, ?4, ?5, ?6)")?
        .execute(params![
            index as i64,
            revision.at.0 as i64,
            revision.by.as_str(),
            &*revision.note,
            published::shown(&revision.text.0),
            flows,
        ])
        .map(drop)
}

pub(super) fn write_objects(
    to: &Transaction<'_>,
    index: Index,
    changed: ObjectsChanged,
) -> rusqlite::Result<()> {
    let ObjectsChanged { at, by, note, objects: changed } = changed;
    let mut insert = to.prepare_cached(
        "INSERT OR IGNORE INTO object_version VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)",
    )?;
    let mut text = ONLY_CHANGES.to_owned();
    for (key, Object { position, is_archived, body, .. }) in &changed {
        let has_secrets = !published::secret_keys(&key.kind).is_empty();
        let body = if has_secrets { published::shown(&body.0) } else { body.0.to_string() };
        insert.execute((
            &*key.kind,
            &*key.id,
            index as i64,
            at.0 as i64,
            by.as_str(),
            *position as i64,
            is_archived,
            body,
        ))?;
        if *is_archived {
            text += &format!("# Archived: {} {:?}\n", key.kind, key.id);
        }
    }
    let text = Written((text + &objects::text(&changed)).into());
    let flows = objects::flows(&changed).into_iter().map(|(name, text)| (name.into(), text.into()));
    write(to, index, &Revision { at, by, note, text, flows: flows.collect() })
}

/// The versions of an object before this one, the newest first. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn versions(
    connection: &Connection,
    key: &ObjectKey,
    (before, limit): (Option<Index>, usize),
) -> rusqlite::Result<Vec<ObjectVersion>> {
    let query = "SELECT version, position, is_archived, body, at_ms, agent FROM object_version
                 WHERE kind = ?1 AND id = ?2 AND version < ?3 ORDER BY version DESC LIMIT ?4";
    let before = before.map_or(i64::MAX, |before| before as i64);
    let values = (&*key.kind, &*key.id, before, limit as i64);
    tandem_store::all(connection, query, values, object_version)
}

/// The oldest first, all versions of the objects of one kind that have ever contained a text. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn versions_mentioning(
    connection: &Connection,
    kind: &str,
    text: &str,
) -> rusqlite::Result<Vec<(ObjectKey, ObjectVersion)>> {
    let query = "SELECT version, position, is_archived, body, at_ms, agent, id FROM object_version
                 WHERE kind = ?1 AND id IN (SELECT id FROM object_version WHERE kind = ?1 AND instr(body, ?2) > 0)
                 ORDER BY version, id";
    tandem_store::all(connection, query, (kind, text), |row| {
        Ok((ObjectKey::new(kind, &row.get::<_, String>(6)?), object_version(row)?))
    })
}

fn object_version(row: &rusqlite::Row<'_>) -> rusqlite::Result<ObjectVersion> {
    Ok(ObjectVersion { object: object(row)?, at: row.get::<_, i64>(4)? as u64, by: row.get(5)? })
}

fn objects_at(connection: &Connection, revision: Index) -> rusqlite::Result<Objects> {
    // SQLite takes the other columns from the row with the maximum.
    let query = "SELECT max(version), position, is_archived, body, kind, id FROM object_version
                 WHERE version <= ?1 GROUP BY kind, id";
    let found = tandem_store::all(connection, query, [revision as i64], |row| {
        Ok((ObjectKey { kind: row.get(4)?, id: row.get(5)? }, object(row)?))
    });
    found.map(Objects::from_iter)
}

fn object(row: &rusqlite::Row<'_>) -> rusqlite::Result<Object> {
    Ok(Object {
        version: row.get::<_, i64>(0)? as u64,
        position: row.get::<_, i64>(1)? as u64,
        is_archived: row.get(2)?,
        body: Written(row.get(3)?),
    })
}

/// The publications before this one, the newest first. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn list(
    connection: &Connection,
    (before, limit): (Option<Index>, usize),
) -> rusqlite::Result<Vec<RevisionView>> {
    let before = before.map_or(i64::MAX, |before| before as i64);
    let mut statement = connection.prepare(
        "SELECT revision, at_ms, agent, note, text = '' FROM revision WHERE revision < ?1
         ORDER BY revision DESC LIMIT ?2",
    )?;
    let rows = statement.query_map(params![before, limit as i64], |row| {
        Ok(RevisionView {
            revision: row.get::<_, i64>(0)? as u64,
            at: row.get::<_, i64>(1)? as u64,
            by: row.get(2)?,
            note: row.get(3)?,
            is_of_files: row.get(4)?,
        })
    })?;
    rows.collect()
}

/// The whole configuration at a revision. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn text(connection: &Connection, revision: Index) -> rusqlite::Result<Option<RevisionText>> {
    let mut statement =
        connection.prepare("SELECT text, flows FROM revision WHERE revision = ?1")?;
    let read = |row: &rusqlite::Row<'_>| {
        let flows: String = row.get(1)?;
        Ok(RevisionText {
            text: row.get(0)?,
            flows: serde_json::from_str(&flows).unwrap_or_default(),
        })
    };
    let stored = statement.query_row([revision as i64], read).optional()?;
    if !stored.as_ref().is_some_and(|stored| stored.text.starts_with(ONLY_CHANGES)) {
        return Ok(stored);
    }
    let all = objects_at(connection, revision)?;
    Ok(Some(RevisionText { text: objects::text(&all), flows: objects::flows(&all) }))
}
