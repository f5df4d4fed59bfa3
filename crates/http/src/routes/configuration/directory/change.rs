//! Applies one change to the objects, and describes the faults of the result. No I/O.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use tandem_center::Index;
use tandem_center::objects::{Object, ObjectKey, Objects, PERSON};
use tandem_center::publication::Written;
use tandem_node::publishing::{Current, Fault, Publisher};
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::Config;
use tandem_settings::config::credentials::{CREDENTIAL, is_redirected};
use tandem_settings::config::edits::{Edit, Entry, edited};
use tandem_settings::config::entries::{Agent, Queue};
use tandem_settings::config::objects::{
    self, FLOW, Kind, WHOLE, next_position, of_kind, tidy_body,
};
use tandem_settings::config::published::{UNCHANGED, entries, secret_keys};
use tandem_settings::config::staff::Team;
use tandem_settings::config::types::{Dialled, Name};
use tandem_settings::config::url_passwords;
use tandem_settings::passwords::PASSWORD_BYTES_MAX;

use super::place::Place;
use super::{
    entry_invalid, entry_needed, entry_not_found, login_differs_in_case, object_archived,
    object_kind_unknown, object_version_stale,
};

/// Faults that an error names. It counts the others.
const FAULTS_MAX: usize = 10;

/// A section with typed routes.
pub(super) trait Section: DeserializeOwned + Serialize + JsonSchema + 'static {
    /// Its key in the configuration.
    const KEY: &str;
    /// What its schemas are named after.
    const NAME: &str;
}

impl Section for Agent {
    const KEY: &str = "agent";
    const NAME: &str = "Person";
}

impl Section for Team {
    const KEY: &str = "team";
    const NAME: &str = "Team";
}

impl Section for Queue {
    const KEY: &str = "queue";
    const NAME: &str = "Queue";
}

#[derive(Clone)]
pub(super) enum Action {
    /// `null` removes a key.
    Set(Map<String, Value>),
    /// `detach`: also takes it off the objects that list it.
    Archive { detach: bool },
    /// With keys to set, because its login may be taken or its team gone.
    Restore(Map<String, Value>),
}

#[derive(Clone)]
pub(super) struct Change {
    pub(super) key: ObjectKey,
    pub(super) action: Action,
    /// The version that the sender has read.
    pub(super) version: Option<Index>,
    /// The typed routes take a person's login for their id, and can create again what was removed.
    pub(super) is_by_name: bool,
}

/// The objects in force with some changes made.
pub(super) struct Edited<'a> {
    current: &'a Current,
    pub(super) objects: Objects,
    /// The objects of which a sender has read another version, each with its refusal.
    stale: Vec<(ObjectKey, ErrorBody)>,
}

impl<'a> Edited<'a> {
    pub(super) fn of(current: &'a Current) -> Self {
        Self { current, objects: Objects::clone(&current.objects), stale: Vec::new() }
    }

    /// Makes a change, and returns the key of its object. `may_be_done`: an earlier attempt may have been committed.
    pub(super) fn make(
        &mut self,
        change: &Change,
        may_be_done: bool,
    ) -> Result<ObjectKey, ErrorBody> {
        let (current, objects) = (self.current, &mut self.objects);
        let key =
            if change.is_by_name { resolve(current, &change.key)? } else { change.key.clone() };
        let present = objects.get(&key).map_or(0, |object| object.version);
        let Some(given) = change.version.filter(|given| *given != present) else {
            return change.make(current, objects, key, may_be_done);
        };
        let refusal = object_version_stale(&key, given, present);
        self.stale.push((key.clone(), refusal.clone()));
        change.make(current, objects, key, given < present).map_err(|_| refusal)
    }

    /// A stale version is a conflict, unless its change is in force already, as after a lost answer.
    pub(super) fn refuse_stale(&self, publisher: &Publisher) -> Result<(), ErrorBody> {
        let check = |after: &Objects| {
            let found =
                self.stale.iter().find(|(key, _)| differs(key, &self.current.objects, after));
            found.map_or(Ok(()), |(_, refusal)| Err(refusal.clone()))
        };
        let Err(refusal) = check(&self.objects) else { return Ok(()) };
        // Passwords and scopes are stored in another form than they are sent.
        let prepared = publisher.prepare_objects(self.current.clone(), self.objects.clone());
        check(&prepared.map_err(|_| refusal)?.objects)
    }
}

impl Change {
    pub(super) fn new(kind: &str, id: &str, action: Action) -> Result<Self, ErrorBody> {
        let kind = kind_named(kind)?;
        if let Action::Set(keys) | Action::Restore(keys) = &action {
            check_keys(kind, keys)?;
        }
        Ok(Self { key: ObjectKey::new(kind.name, id), action, version: None, is_by_name: false })
    }

    pub(super) fn is_removal(&self) -> bool {
        matches!(self.action, Action::Archive { .. })
    }

    fn make(
        &self,
        current: &Current,
        objects: &mut Objects,
        key: ObjectKey,
        may_be_done: bool,
    ) -> Result<ObjectKey, ErrorBody> {
        match (&self.action, objects.get(&key).map(|object| object.is_archived)) {
            (Action::Set(keys), Some(false)) | (Action::Restore(keys), Some(_)) => {
                self.set(objects, &key, keys)?;
            }
            (Action::Set(keys), _) => return self.create(current, objects, keys.clone()),
            (Action::Archive { detach }, Some(false)) => {
                archive(objects, &key);
                if *detach {
                    super::detach::detach(objects, &key)?;
                }
            }
            (Action::Archive { .. }, _) if may_be_done => (),
            (Action::Archive { .. } | Action::Restore(_), _) => {
                return Err(entry_not_found(&key.kind, &key.id));
            }
        }
        Ok(key)
    }

    fn create(
        &self,
        current: &Current,
        objects: &mut Objects,
        mut keys: Map<String, Value>,
    ) -> Result<ObjectKey, ErrorBody> {
        let mut key = self.key.clone();
        check_id(kind_named(&key.kind)?, &key.id)?;
        let was_removed =
            current.was_removed(&key) || objects.get(&key) != current.objects.get(&key);
        if was_removed && !self.is_by_name && !kind_named(&key.kind)?.is_whole() {
            return Err(object_archived(&key));
        }
        if &*key.kind == PERSON {
            // Other systems often ignore case, and would otherwise create the same person twice.
            let mut people = of_kind(objects, PERSON).filter(|(_, of)| !of.is_archived);
            if let Some((other, _)) = people.find(|(of, _)| of.id.eq_ignore_ascii_case(&key.id)) {
                return Err(login_differs_in_case(&other.id));
            }
            if was_removed {
                keys.entry("login").or_insert_with(|| json!(key.id));
                let mut ids = (2_u64..)
                    .map(|number| ObjectKey::new(PERSON, &format!("{:.56}-{number}", self.key.id)));
                key = ids
                    .find(|key| !objects.contains_key(key))
                    .expect("there are fewer objects than numbers");
            }
        }
        let position = next_position(objects, &key.kind);
        objects.insert(key.clone(), Object { position, ..Object::default() });
        self.set(objects, &key, &keys)?;
        Ok(key)
    }

    fn set(
        &self,
        objects: &mut Objects,
        key: &ObjectKey,
        keys: &Map<String, Value>,
    ) -> Result<(), ErrorBody> {
        let mut keys = keys.clone();
        if &*key.kind == FLOW
            && let Some(flow) = keys.remove("flow")
        {
            let before = objects.get(key).map_or("", |object| &*object.body.0);
            keys.insert("text".to_owned(), flow_text(before, &flow)?.into());
        }
        if let Some(id_key) = kind_named(&key.kind)?.id_key
            && let Some(given) = keys.insert(id_key.to_owned(), json!(key.id))
            && given != *key.id
            && given != *self.key.id
        {
            return Err(entry_invalid("the id in the body differs from that in the path"));
        }
        keys.retain(|name, value| {
            !(value == UNCHANGED && secret_keys(&key.kind).contains(&name.as_str()))
        });
        if &*key.kind == CREDENTIAL && !keys.contains_key("secret") {
            let body = objects.get(key).map_or("", |object| &*object.body.0);
            let before = kind_named(CREDENTIAL)?.value_of(body);
            let mut after = before.clone();
            if before["secret"].is_string() {
                set(&mut after, &keys);
            }
            if is_redirected(&before, &after) {
                return Err(super::credential_secret_required(&key.id));
            }
        }
        let keys = with_url_passwords(objects, key, keys)?;
        rewrite(objects, key, |entry| {
            let could_supervise = may_supervise(entry);
            set(entry, &keys);
            // Released routes keep their default, which is everybody.
            if &*key.kind == PERSON
                && !self.is_by_name
                && !could_supervise
                && may_supervise(entry)
                && entry["scope"].is_null()
            {
                entry["scope"] = json!("limited");
            }
        })
    }
}

/// The keys with the passwords that the object's view hides in its URLs.
fn with_url_passwords(
    objects: &Objects,
    key: &ObjectKey,
    keys: Map<String, Value>,
) -> Result<Map<String, Value>, ErrorBody> {
    let mut value = Value::Object(keys.clone());
    if url_passwords::missing(&key.kind, value.clone()).is_none() {
        return Ok(keys);
    }
    let body = objects.get(key).map_or("", |object| &*object.body.0);
    url_passwords::restore(&mut value, kind_named(&key.kind)?.value_of(body));
    let restored = value.as_object().cloned().unwrap_or_default();
    url_passwords::missing(&key.kind, value)
        .map_or(Ok(restored), |it| Err(entry_invalid(it.message)))
}

/// A flow's file with this content. What has not changed keeps its comments and its order.
fn flow_text(before: &str, flow: &Value) -> Result<String, ErrorBody> {
    let names = |old: &Value, new: &Value| -> BTreeSet<String> {
        [old, new].into_iter().filter_map(Value::as_object).flat_map(Map::keys).cloned().collect()
    };
    let (old, mut edits) = (entries(before), Vec::new());
    for key in names(&old, flow) {
        let value = &flow[key.as_str()];
        if key == "steps" && value.is_object() {
            edits.extend(names(&old["steps"], value).into_iter().map(|step| Edit {
                key: key.clone(),
                value: value[step.as_str()].clone(),
                entry: Some(Entry::Name(step)),
            }));
        } else {
            edits.push(Edit { key, entry: None, value: value.clone() });
        }
    }
    edited(before, &edits).map_err(entry_invalid)
}

pub(super) fn may_supervise(person: &Value) -> bool {
    person["role"] == "supervisor" || person["custom_role"].is_string()
}

pub(super) fn kind_named(name: &str) -> Result<&'static Kind, ErrorBody> {
    let known = || Vec::from_iter(Kind::all().map(|kind| kind.name)).join(", ");
    Kind::named(name).ok_or_else(|| object_kind_unknown(name, known()))
}

/// The object in force with this id, or else the person with this login.
pub(super) fn resolve(current: &Current, key: &ObjectKey) -> Result<ObjectKey, ErrorBody> {
    let mut people = current.in_force.config.agent.iter().filter(|_| &*key.kind == PERSON);
    match people.find(|of| of.login() == &*key.id && of.id.as_str() != &*key.id) {
        None => Ok(key.clone()),
        Some(other) if current.objects.get(key).is_some_and(|of| !of.is_archived) => {
            Err(super::person_ambiguous(&key.id, &other.id))
        }
        Some(other) => Ok(ObjectKey::new(PERSON, other.id.as_str())),
    }
}

/// Whether an object means something else in `after`. Writing a default down changes nothing.
pub(super) fn differs(key: &ObjectKey, before: &Objects, after: &Objects) -> bool {
    let meaning = |object: &Object| {
        let written = entries(&object.body.0);
        let secrets = Vec::from_iter(
            secret_keys(&key.kind).iter().map(|name| written[&*key.kind][0][name].clone()),
        );
        let read = Config::meaning(&object.body.0).ok().filter(|_| &*key.kind != FLOW);
        (object.is_archived, secrets, read.ok_or_else(|| object.body.clone()))
    };
    before.get(key).map(meaning) != after.get(key).map(meaning)
}

/// The error for the faults of the edited objects. The sender has not seen their text, so it names entries and not lines.
pub(super) fn refusal(changes: &[Change], objects: &Objects, faults: &[Fault]) -> ErrorBody {
    let text = objects::text(objects);
    let entries = entries(&text);
    let named = faults.iter().take(FAULTS_MAX).map(|fault| {
        let flow = fault.flow.as_ref().map(|flow| format!("flow {flow}: "));
        let place = || Some(format!("{}: ", Place::at(&text, &entries, fault.line?)?));
        flow.or_else(place).unwrap_or_default() + &fault.message
    });
    let more =
        (faults.len() > FAULTS_MAX).then(|| format!("and {} more", faults.len() - FAULTS_MAX));
    let problems = Vec::from_iter(named.chain(more)).join("; ");
    match changes {
        [only] if only.is_removal() => entry_needed(&only.key.id, problems),
        _ => entry_invalid(problems),
    }
}

fn check_id(kind: &Kind, id: &str) -> Result<(), ErrorBody> {
    let problem = match (kind.name, kind.id_key) {
        ("number", _) => id.parse::<Dialled>().err().map(|error| error.to_string()),
        (FLOW, _) | (_, Some(_)) => id.parse::<Name>().is_err().then(|| {
            "an id has 1 to 64 Latin letters, digits, '.', '_' or '-'; names and logins take any text"
                .to_owned()
        }),
        (name, None) => {
            (id != WHOLE).then(|| format!("{name} is one object, with the id `{WHOLE}`"))
        }
    };
    problem.map_or(Ok(()), |problem| Err(entry_invalid(problem)))
}

fn check_keys(kind: &Kind, keys: &Map<String, Value>) -> Result<(), ErrorBody> {
    // These would vanish before the configuration's check sees them.
    let is_unknown = |key: &str, value: &Value| match kind.id_key {
        Some(_) => value.is_null() && !kind.has_key(key),
        None if kind.name == FLOW && key == "flow" => false,
        None => kind.value_of("").get(key).is_none(),
    };
    if let Some((key, _)) = keys.iter().find(|(key, value)| is_unknown(key, value)) {
        return Err(entry_invalid(format!("unknown key `{key}`")));
    }
    if kind.name == FLOW && keys.get("flow").is_some_and(|flow| !flow.is_object() || keys.len() > 1)
    {
        return Err(entry_invalid("send either `text`, or a table as `flow`"));
    }
    let password = keys.get("password").and_then(Value::as_str);
    if password.is_some_and(|password| !(1..=PASSWORD_BYTES_MAX).contains(&password.len())) {
        return Err(entry_invalid(format!("a password has 1 to {PASSWORD_BYTES_MAX} bytes")));
    }
    Ok(())
}

pub(super) fn archive(objects: &mut Objects, key: &ObjectKey) {
    objects.entry(key.clone()).and_modify(|object| object.is_archived = true);
}

/// Edits an object as JSON, and puts it in force. An entry keeps its comments.
pub(super) fn rewrite(
    objects: &mut Objects,
    key: &ObjectKey,
    change: impl FnOnce(&mut Value),
) -> Result<(), ErrorBody> {
    let (kind, object) = (kind_named(&key.kind)?, objects.entry(key.clone()).or_default());
    let before = kind.value_of(&object.body.0);
    let mut value = if before.is_null() { json!({}) } else { before.clone() };
    change(&mut value);
    object.is_archived = false;
    let edit = |entry: Option<usize>, value: &Value| Edit {
        key: kind.name.to_owned(),
        entry: entry.map(Entry::Number),
        value: value.clone(),
    };
    let body = match (kind.id_key, &value["entries"]) {
        _ if value == before => return Ok(()),
        _ if kind.name == FLOW => {
            object.body = Written(value["text"].as_str().unwrap_or_default().into());
            return Ok(());
        }
        (Some(_), _) => edited(&object.body.0, &[edit(Some(0), &value)]),
        (None, Value::Array(all)) => {
            edited("", &Vec::from_iter(all.iter().enumerate().map(|(at, of)| edit(Some(at), of))))
        }
        (None, table @ Value::Object(_)) => edited("", &[edit(None, table)]),
        (None, _) => return Err(entry_invalid("`entries` must be a list or a table")),
    };
    object.body = tidy_body(&body.map_err(entry_invalid)?);
    Ok(())
}

fn set(entry: &mut Value, keys: &Map<String, Value>) {
    let Some(entry) = entry.as_object_mut() else { return };
    // These are two forms of one value.
    let forms = ["password", "password_hash"];
    if forms.iter().any(|form| keys.contains_key(*form)) {
        entry.retain(|key, _| !forms.contains(&key.as_str()));
    }
    // A custom role overrides the preset, so a demotion would otherwise have no effect.
    if keys.contains_key("role") {
        entry.remove("custom_role");
    }
    entry.extend(keys.clone());
    entry.retain(|_, value| !value.is_null());
}
