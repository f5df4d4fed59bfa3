//! The saves of an object. A queue's agents are stored with each person, so its own versions tell only a part of its history.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::Index;
use tandem_center::objects::{ObjectKey, Objects, PERSON};
use tandem_records::revisions::{self, ObjectVersion};
use tandem_settings::config::objects::Kind;
use tandem_settings::config::references::{ObjectUse, uses};

use super::change::kind_named;
use super::objects::{ObjectPath, ObjectView};
use crate::routes::configuration::drafts::RevisionsQuery;

/// A kind, the kind of its members, and their key that names it.
const MEMBERS: &[(&str, &str, &str)] =
    &[("queue", PERSON, "queues"), ("team", PERSON, "team"), ("calendar", "queue", "calendar")];

/// The same for other references that a removal takes away. They are listed only where the object has changed too.
const DETACHED: &[(&str, &str, &str)] = &[
    ("queue", PERSON, "supervises"),
    (PERSON, "team", "lead"),
    (PERSON, "unit", "people"),
    (PERSON, "unit", "leaders"),
    (PERSON, "capacity", "people"),
];

/// A revision that changed an object or its members. The newest comes first.
#[derive(Serialize, JsonSchema)]
pub(super) struct ObjectSave {
    /// Its number.
    revision: u64,
    /// When it was made, in Unix milliseconds.
    at: u64,
    /// By whom.
    by: String,
    /// The object after it.
    object: ObjectView,
    /// The members that it added, each with its key that names the object.
    joined: Vec<ObjectUse>,
    /// The members that it removed. A removal also lists the supervisors, teams, units and capacities that it changed.
    left: Vec<ObjectUse>,
}

#[derive(Default)]
struct Moves {
    at: u64,
    by: String,
    joined: Vec<ObjectUse>,
    left: Vec<ObjectUse>,
}

pub(super) async fn saves(
    api: web::Data<Api>,
    path: ObjectPath,
    query: web::Query<RevisionsQuery>,
) -> Answer<Page<ObjectSave>> {
    let (kind, key) = (kind_named(&path.0)?, ObjectKey::new(&path.0, &path.1));
    let (after, limit) = (query.after, rows(query.limit));
    let records = reader(&api, true).await?;
    let page = records.ask(move |db| {
        let own = revisions::versions(db, &key, (after, limit + 1))?;
        let users = MEMBERS.iter().chain(DETACHED).filter(|(of, ..)| *of == kind.name);
        let mut others = Vec::new();
        for user in users.map(|(_, user, _)| *user).collect::<BTreeSet<_>>() {
            others.extend(revisions::versions_mentioning(db, user, &key.id)?);
        }
        let found = newest_first(kind, &key, &own, others)
            .filter(|save| after.is_none_or(|after| save.revision < after));
        Ok(Page::of(found, limit, |save| save.revision.to_string()))
    });
    Ok(Json(page.await?))
}

/// `own` has the newest version first, and `others` the oldest.
fn newest_first(
    kind: &Kind,
    key: &ObjectKey,
    own: &[ObjectVersion],
    others: Vec<(ObjectKey, ObjectVersion)>,
) -> impl Iterator<Item = ObjectSave> {
    let mut all: BTreeMap<Index, Moves> = own
        .iter()
        .map(|of| (of.object.version, Moves { at: of.at, by: of.by.clone(), ..Moves::default() }))
        .collect();
    let mut known: BTreeMap<ObjectKey, Vec<ObjectUse>> = BTreeMap::new();
    for (user, ObjectVersion { at, by, object }) in others {
        let revision = object.version;
        let is_own = own.binary_search_by(|of| revision.cmp(&of.object.version)).is_ok();
        let missing = |from: &[ObjectUse], among: &[ObjectUse]| -> Vec<ObjectUse> {
            let gone = among.iter().filter(|one| from.iter().all(|other| other.key != one.key));
            let listed = gone.filter(|one| {
                let reference = (kind.name, one.kind.as_str(), one.key.as_str());
                MEMBERS.contains(&reference) || (is_own && DETACHED.contains(&reference))
            });
            listed.cloned().collect()
        };
        let now = uses(&Objects::from([(user.clone(), object)]), key);
        let earlier = known.insert(user, now.clone()).unwrap_or_default();
        let (joined, left) = (missing(&earlier, &now), missing(&now, &earlier));
        if !joined.is_empty() || !left.is_empty() {
            let moves = all.entry(revision).or_insert_with(|| Moves { at, by, ..Moves::default() });
            moves.joined.extend(joined);
            moves.left.extend(left);
        }
    }
    all.into_iter().rev().filter_map(move |(revision, Moves { at, by, joined, left })| {
        let version = own.iter().find(|of| of.object.version <= revision)?;
        let object = ObjectView::of(kind, &key.id, &version.object);
        Some(ObjectSave { revision, at, by, object, joined, left })
    })
}

#[cfg(test)]
mod tests {
    use tandem_center::objects::Object;
    use tandem_center::publication::Written;

    use super::*;

    fn version(version: Index, body: &str) -> ObjectVersion {
        let object = Object { version, body: Written(body.into()), ..Object::default() };
        ObjectVersion { at: version, by: "root".to_owned(), object }
    }

    fn person(revision: Index, id: &str, keys: &str) -> (ObjectKey, ObjectVersion) {
        let body = format!("[[agent]]\nid = \"{id}\"\n{keys}\n");
        (ObjectKey::new(PERSON, id), version(revision, &body))
    }

    #[test]
    fn a_queue_has_its_agents_in_its_history() {
        let body = "[[queue]]\nid = \"sales\"\n";
        let own = [version(9, body), version(1, body)];
        let others = vec![
            person(1, "ann", "queues = [\"sales\"]"),
            person(2, "bob", "queues = [\"sales\"]"),
            person(3, "bob", "name = \"Bob\"\nqueues = [\"sales\", \"sales-2\"]"),
            person(4, "sue", "supervises = [\"sales\"]"),
            person(5, "bob", "queues = [\"sales-2\"]"),
            person(9, "ann", ""),
            person(9, "sue", ""),
        ];
        let (kind, key) = (Kind::named("queue").unwrap(), ObjectKey::new("queue", "sales"));
        let saves = Vec::from_iter(newest_first(kind, &key, &own, others).map(|save| {
            let [joined, left] = [save.joined, save.left]
                .map(|all| Vec::from_iter(all.into_iter().map(|one| one.id)).join(" "));
            format!("{} +{joined} -{left}", save.revision)
        }));
        assert_eq!(saves, ["9 + -ann sue", "5 + -bob", "2 +bob -", "1 +ann -"]);
    }
}
