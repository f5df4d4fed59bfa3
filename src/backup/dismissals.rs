//! Keeps out of a restored centre the people who were removed or suspended since, and the passwords that were replaced.
//!
//! A removed person is suspended, not removed: the restored settings may still name them, as a team's lead for example.

use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;
use std::path::Path;

use anyhow::Context as _;
use tandem_center::directory::{DirectoryPatch, Role};
use tandem_center::objects::{ChangeSet, ObjectKey, Objects, PERSON};
use tandem_center::{AgentId, Center, Command, CommandId, Directory};
use tandem_node::in_force::own_flows;
use tandem_settings::config::rights::Rights;
use tandem_settings::config::{objects, published};
use tandem_store::restore::Restore;
use toml_edit::{DocumentMut, Item, TableLike};

use super::later::explained;

type People = BTreeSet<AgentId>;

/// `file` is the restored node's file, which may be missing. `later_file` is the text of a later one.
pub(super) fn repeat(
    restore: &mut Restore<'_>,
    file: &Path,
    later_file: &str,
) -> anyhow::Result<()> {
    let later = restore.later;
    let text = match std::fs::read_to_string(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        read => read.with_context(|| file.display().to_string())?,
    };
    let changed = restore.center.take_credentials_from(later);
    restore.count("passwords changed", changed).map_err(explained)?;

    let (before, after) = (active(restore.center, &text), active(later, later_file));
    let demoted = before.iter().filter(|(id, role)| after.get(*id).is_some_and(|now| now < *role));
    warn(restore, demoted.map(|(id, _)| id), "These people have their higher role back");

    let mut gone = People::from_iter(before.keys().filter(|id| !after.contains_key(*id)).cloned());
    let administrators = before.iter().filter(|(_, role)| **role == Role::Administrator);
    let administrators = People::from_iter(administrators.map(|(id, _)| id.clone()));
    if administrators.is_subset(&gone) {
        // Nobody could lift their suspension.
        gone.retain(|id| !administrators.contains(id));
        administrators.iter().for_each(|id| restore.center.clear_password(id));
        let what = "All administrators have left since, so they have no password. Set one with `tandem reset-password`";
        warn(restore, &administrators, what);
    }
    if gone.is_empty() {
        return Ok(());
    }

    let are_files_in_force = restore.center.published().is_none();
    let suspended = if are_files_in_force {
        let (text, suspended) = suspend_in(&text, &gone);
        if !suspended.is_empty() {
            std::fs::write(file, text).with_context(|| file.display().to_string())?;
        }
        let what = "These people are suspended in the restored node.toml. If you use another file, suspend them there too";
        warn(restore, &suspended, what);
        suspended
    } else {
        suspend_objects(restore, &gone)?
    };
    // The node may be started with another file, and a member of a range has no entry to suspend.
    for id in gone.iter().filter(|id| are_files_in_force || !suspended.contains(id)) {
        restore.center.clear_password(id);
    }
    let what = "These people have left or were suspended since. They have no password, but keep their phone and any \
                single sign-on until you remove them from the configuration";
    // The restored file may be a later one, which lacks them already.
    let in_file = Rights::of_text(&text).people;
    let is_configured = |id: &&AgentId| {
        !are_files_in_force || in_file.is_empty() || in_file.contains_key(id.as_str())
    };
    warn(restore, gone.difference(&suspended).filter(is_configured), what);
    for id in &gone {
        restore.audit(format!("lock out {id}")).map_err(explained)?;
    }
    restore.count("removed or suspended people locked out", gone.len()).map_err(explained)
}

/// The people who are not suspended, with their roles. `file` counts if nothing is published.
fn active(center: &Center, file: &str) -> BTreeMap<AgentId, Role> {
    let rights = match center.published() {
        of if of.is_none() => Rights::of_text(file),
        of => Rights::of_text(&published::text_of(of)),
    };
    let is_suspended =
        |id: &AgentId| rights.people.get(id.as_str()).is_some_and(|of| of.is_suspended);
    let people = center.directory().agents.iter().filter(|(id, _)| !is_suspended(id));
    people.map(|(id, person)| (id.clone(), person.role)).collect()
}

/// Publishes the suspensions, and returns who has an object to suspend.
fn suspend_objects(restore: &mut Restore<'_>, people: &People) -> anyhow::Result<People> {
    let (published, old) = (restore.center.published(), restore.center.directory());
    // The first change set replaces a text of version 5.
    let mut changed = Objects::new();
    if !published.has_objects_in_force() {
        let flows = own_flows(old).into_iter().map(|(name, of)| (name.to_string(), of.to_string()));
        changed = objects::imported(&published.objects, &published.text.0, &flows.collect());
    }
    let (mut new, mut suspended) = (Directory::clone(old), People::new());
    for id in people {
        let key = ObjectKey::new(PERSON, id.as_str());
        let object = changed.get(&key).or(published.objects.get(&key));
        let Some(mut object) = object.filter(|of| !of.is_archived).cloned() else { continue };
        let (body, found) = suspend_in(&object.body.0, people);
        object.body = objects::tidy_body(&body);
        changed.insert(key, object);
        suspended.extend(found);
        // The node derives the rest of their entry before it takes calls.
        new.agents.entry(id.clone()).and_modify(|person| person.always_ready = false);
    }
    if !suspended.is_empty() {
        let change = ChangeSet {
            by: AgentId::parse("tandem:restore")?,
            command: CommandId::parse("restore")?,
            over: published.revision,
            note: "They were removed or suspended after the restored moment".into(),
            objects: changed,
            suspended: suspended.iter().cloned().collect(),
            directory: DirectoryPatch::between(old, restore.center.directory_hash(), &new),
            derived: Vec::new(),
            uses_files: false,
        };
        restore.apply(Command::ChangeObjects(Box::new(change))).map_err(explained)?;
    }
    Ok(suspended)
}

/// A configuration text with these people suspended, and those of them whom it has.
fn suspend_in(text: &str, people: &People) -> (String, People) {
    let (mut document, mut found) =
        (text.parse::<DocumentMut>().unwrap_or_default(), People::new());
    let entries: Vec<&mut dyn TableLike> = match document.get_mut(PERSON) {
        Some(Item::ArrayOfTables(tables)) => tables.iter_mut().map(|of| of as _).collect(),
        Some(Item::Value(toml_edit::Value::Array(items))) => {
            items.iter_mut().filter_map(|of| Some(of.as_inline_table_mut()? as _)).collect()
        }
        Some(_) | None => Vec::new(),
    };
    for entry in entries {
        let id = entry.get("id").and_then(Item::as_str).and_then(|id| AgentId::parse(id).ok());
        if let Some(id) = id.filter(|id| people.contains(id)) {
            entry.insert("suspended", toml_edit::value(true));
            found.insert(id);
        }
    }
    (document.to_string(), found)
}

fn warn<'a>(restore: &mut Restore<'_>, people: impl IntoIterator<Item = &'a AgentId>, what: &str) {
    let ids = Vec::from_iter(people.into_iter().map(AgentId::as_str));
    if !ids.is_empty() {
        restore.report.warnings.push(format!("{what}: {}.", ids.join(", ")));
    }
}
