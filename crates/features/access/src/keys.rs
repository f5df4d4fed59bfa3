//! The table of API keys and its commands. Neither holds a secret, only its hash.

use rusqlite::{Connection, Row};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tandem_center::entry::Care;
use tandem_settings::config::permissions::Permission;
use tandem_store::bus::{Event, Subscriber};
use tandem_store::restore::Restore;
use tandem_store::{Failure, Rules, Transaction, all, json, of_json};

use crate::Access;

const KEYS_MAX: i64 = 1_000;
pub(crate) const DAY_MS: i64 = 86_400_000;

/// The alarm begins this long before a key expires, or a quarter of its life if that is less.
const WARNING_MS: i64 = 14 * DAY_MS;
/// A key that was not used for this long raises none.
const IN_USE_MS: i64 = 35 * DAY_MS;

const SELECT: &str = "SELECT key, number, last_used_ms, owner_removed FROM api_key";

/// An API key, without its secret.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct ApiKeyView {
    /// Its id.
    pub number: i64,
    /// Its name in the audit log.
    pub name: String,
    /// The first characters of its secret.
    pub prefix: String,
    /// The person that it acts as without `Tandem-Act-As`.
    pub owner: String,
    /// Whether that person was removed or has lost access at the identity provider, which has ended the key.
    pub owner_removed: bool,
    /// What it may do, as far as the person may.
    pub scopes: Vec<Permission>,
    /// Whether it may only read within its scopes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub read_only: bool,
    /// The logins that it may name in `Tandem-Act-As`; `*` is everybody.
    pub acts_for: Vec<String>,
    /// When it was created, in Unix milliseconds.
    pub created: i64,
    /// When it expires, in Unix milliseconds.
    pub expires: i64,
    /// When a request last came with it, even a refused one, to the minute.
    pub last_used: Option<i64>,
}

/// A change of the keys.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KeyCommand {
    /// Stores a key.
    Create { key: ApiKeyView, hash: String },
    /// Deletes a key.
    Revoke { number: i64, name: String },
    /// Ends keys whose owners are gone, so that a new person with the same login does not revive them.
    Disown(Vec<i64>),
}

fn note_use(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let Event::ApiKeyUsed { key } = event else { return Ok(()) };
    tx.run("UPDATE api_key SET last_used_ms = ?2 WHERE name = ?1", (key, tx.at))
}

impl Rules for Access {
    const NAME: &str = "api-keys";
    const SCHEMA: &str = include_str!("schema.sql");
    const VERSION_5_TRIGGERS: &str = include_str!("version_5.sql");
    const SUBSCRIBER: Option<Subscriber> = Some(note_use);
    type Command = KeyCommand;
    /// The number of a new key.
    type Output = i64;

    fn care(command: &KeyCommand) -> Care {
        match command {
            KeyCommand::Create { .. } | KeyCommand::Revoke { .. } => Care::OfAdministrator,
            KeyCommand::Disown(_) => Care::Repeatable,
        }
    }

    fn describe(command: &KeyCommand) -> (String, String) {
        match command {
            KeyCommand::Create { key, .. } => {
                let ApiKeyView { name, prefix, owner, scopes, acts_for, .. } = key;
                let (scopes, acts_for) = (json(scopes), json(acts_for));
                (
                    "create".into(),
                    format!("{name} {prefix}… owner={owner} scopes={scopes} acts_for={acts_for}"),
                )
            }
            KeyCommand::Revoke { name, .. } => ("revoke".into(), name.clone()),
            KeyCommand::Disown(numbers) => ("disown".into(), json(numbers)),
        }
    }

    fn apply(tx: &Transaction<'_>, command: KeyCommand) -> Result<i64, Failure> {
        match command {
            KeyCommand::Create { key, hash } => {
                let text = "SELECT count(*), total(name = ?1) > 0 FROM api_key";
                let (count, is_taken): (i64, bool) =
                    tx.db.query_row(text, [&key.name], |row| row.try_into())?;
                if is_taken {
                    return Err(api_key_name_taken(&key.name).into());
                }
                if count >= KEYS_MAX {
                    return Err(api_keys_too_many(KEYS_MAX).into());
                }
                let values = (tx.index, &key.name, hash, json(&key));
                tx.run("INSERT INTO api_key VALUES (?1, ?2, ?3, ?4, NULL, 0)", values)?;
            }
            KeyCommand::Revoke { number, .. } => {
                tx.run("DELETE FROM api_key WHERE number = ?1", [number])?;
            }
            KeyCommand::Disown(numbers) => {
                for number in numbers {
                    tx.run("UPDATE api_key SET owner_removed = 1 WHERE number = ?1", [number])?;
                }
            }
        }
        Ok(tx.index)
    }
}

/// Ends the restored keys that have ended since. They are known by their secrets, because a name can be used again.
pub(crate) fn revoke_again(restore: &mut Restore<'_>) -> Result<(), Failure> {
    let sql = "SELECT number, name, hash, owner_removed FROM api_key";
    let keys: Vec<(i64, String, String, bool)> = all(restore.db, sql, [], |row| row.try_into())?;
    let mut ended = 0;
    for (number, name, hash, owner_removed) in keys {
        let command = match by_hash(restore.later_db, &hash)? {
            None => KeyCommand::Revoke { number, name: name.clone() },
            Some(key) if key.owner_removed && !owner_removed => KeyCommand::Disown(vec![number]),
            Some(_) => continue,
        };
        restore.audit(format!("revoke API key {name}"))?;
        Access::apply(&restore.transaction(Access::NAME), command)?;
        ended += 1;
    }
    restore.count("API keys revoked", ended)
}

pub(crate) fn hash(secret: &str) -> String {
    hex::encode(Sha256::digest(secret))
}

fn view(row: &Row<'_>) -> rusqlite::Result<ApiKeyView> {
    let (number, last_used, owner_removed) = (row.get(1)?, row.get(2)?, row.get(3)?);
    Ok(ApiKeyView { number, last_used, owner_removed, ..of_json(row, 0)? })
}

pub(crate) fn list(db: &Connection) -> rusqlite::Result<Vec<ApiKeyView>> {
    all(db, &format!("{SELECT} ORDER BY name"), [], view)
}

pub(crate) fn by_hash(db: &Connection, hash: &str) -> rusqlite::Result<Option<ApiKeyView>> {
    Ok(all(db, &format!("{SELECT} WHERE hash = ?1"), [hash], view)?.pop())
}

impl ApiKeyView {
    /// Whether a program still uses it although it ends soon, or has ended.
    pub(crate) fn needs_replacing(&self, now: i64) -> bool {
        let warning_ms = WARNING_MS.min((self.expires - self.created) / 4);
        self.last_used.is_some_and(|used| now - used < IN_USE_MS)
            && (self.owner_removed || self.expires - now < warning_ms)
    }
}

tandem_protocol::errors! {
    api_key_name_taken(name): Conflict, "an API key named \"{name}\" already exists", "已存在名为“{name}”的 API 密钥";
    api_keys_too_many(max): NotAllowed, "there are {max} API keys already; revoke one first", "API 密钥已达 {max} 个，请先吊销一个";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_key_in_use_raises_the_alarm_before_it_expires() {
        let is_raised = |life: i64, used: Option<i64>, today: i64| {
            let (expires, last_used) = (life * DAY_MS, used.map(|day| day * DAY_MS));
            ApiKeyView { expires, last_used, ..ApiKeyView::default() }
                .needs_replacing(today * DAY_MS)
        };
        assert_eq!(
            [351, 352, 366, 385].map(|day| is_raised(365, Some(350), day)),
            [false, true, true, false]
        );
        assert_eq!([1, 7].map(|day| is_raised(8, Some(0), day)), [false, true]);
        assert!(!is_raised(365, None, 364));
    }
}
