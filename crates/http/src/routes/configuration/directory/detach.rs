//! Takes an archived person, queue or team off the objects that list it. Nobody's scope or capacity widens by that.
//! Puts people back into a queue that returns with an earlier revision.

use serde_json::{Value, json};
use tandem_center::objects::{ObjectKey, Objects, PERSON};
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::objects::of_kind;
use tandem_settings::config::published::entries;
use tandem_settings::config::references::{ObjectUse, uses};

use super::change::{archive, may_supervise, rewrite};

/// Other references stay, so the checks refuse the removal and name them.
pub(super) fn detach(objects: &mut Objects, gone: &ObjectKey) -> Result<(), ErrorBody> {
    for ObjectUse { kind, id, key, .. } in uses(objects, gone) {
        let user = ObjectKey::new(&kind, &id);
        match (&*gone.kind, kind.as_str(), key.as_str()) {
            (PERSON, "number", "agent" | "to") => archive(objects, &user),
            // Without people, a capacity would apply to everybody.
            (PERSON, "capacity", _) if lists_only(&entry(objects, &user)["people"], &gone.id) => {
                archive(objects, &user);
            }
            ("queue", PERSON, "supervises") => rewrite(objects, &user, |person| {
                remove(&mut person["supervises"], &gone.id);
                keep_limited(person);
            })?,
            (PERSON, "team" | "unit" | "capacity", _)
            | (PERSON, "queue", "member")
            | ("queue" | "team", PERSON, _) => {
                rewrite(objects, &user, |entry| remove(&mut entry[key.as_str()], &gone.id))?;
            }
            _ => (),
        }
    }
    let lead = entry(objects, gone)["lead"].as_str().map(|id| ObjectKey::new(PERSON, id));
    match lead.filter(|lead| objects.get(lead).is_some_and(|of| !of.is_archived)) {
        Some(lead) => rewrite(objects, &lead, keep_limited),
        None => Ok(()),
    }
}

/// Gives the people of `kept` the queues that they had in `old`, and that were removed from `current`.
pub(crate) fn rejoin(
    kept: &mut Objects,
    current: &Objects,
    old: &Objects,
) -> Result<(), ErrorBody> {
    let is_live = |key: &ObjectKey| current.get(key).is_some_and(|of| !of.is_archived);
    for (queue, _) in of_kind(old, "queue").filter(|(key, _)| !is_live(key)) {
        let served =
            uses(old, queue).into_iter().filter(|of| of.kind == PERSON && of.key == "queues");
        for person in served.map(|of| ObjectKey::new(PERSON, &of.id)).filter(is_live) {
            rewrite(kept, &person, |entry| {
                let mut queues = entry["queues"].as_array().cloned().unwrap_or_default();
                queues.push(json!(&*queue.id));
                entry["queues"] = Value::Array(queues);
            })?;
        }
    }
    Ok(())
}

fn entry(objects: &Objects, key: &ObjectKey) -> Value {
    objects.get(key).map(|of| entries(&of.body.0)[&*key.kind][0].clone()).unwrap_or_default()
}

fn lists_only(list: &Value, id: &str) -> bool {
    list.as_array().is_some_and(|items| items.iter().all(|item| item == id))
}

fn remove(value: &mut Value, id: &str) {
    match value.as_array_mut() {
        Some(items) => items.retain(|item| item != id && item["agent"] != id),
        None => *value = Value::Null,
    }
}

/// A supervisor without teams and queues would otherwise see everybody.
fn keep_limited(person: &mut Value) {
    if may_supervise(person) && person["scope"] != "everybody" {
        person["scope"] = json!("limited");
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use tandem_settings::config::objects::imported;

    use super::*;

    #[test]
    fn only_a_removed_queue_gets_its_agents_back() {
        let read = |text: &str| imported(&Objects::new(), text, &BTreeMap::new());
        let old = read(
            "[[queue]]\nid = 'gone'\n[[queue]]\nid = 'stays'\n\
             [[agent]]\nid = 'ana'\nqueues = ['gone', 'stays']\n[[agent]]\nid = 'left'\nqueues = ['gone']\n",
        );
        let current = read("[[queue]]\nid = 'stays'\n[[agent]]\nid = 'ana'\n");
        let mut kept = current.clone();
        rejoin(&mut kept, &current, &old).unwrap();
        assert_eq!(entry(&kept, &ObjectKey::new(PERSON, "ana"))["queues"], json!(["gone"]));
        assert_eq!(kept.len(), current.len());
    }
}
