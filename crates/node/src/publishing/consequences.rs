//! What a change of the configuration would do, in words. Ordinary changes have no consequences.
//!
//! This file looks at the configuration and at calls. `deletions` counts what retention would delete, and features add
//! what they know of their rows.

mod deletions;

use std::collections::BTreeSet;

use rusqlite::Connection;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::directory::differences;
use tandem_center::objects::{ObjectKey, Objects, PERSON};
use tandem_center::{AgentId, Center, QueueId};
use tandem_host::configuration::{ProposedChange, listed};
use tandem_settings::config::entries::Role;
use tandem_settings::config::permissions::ADMINISTER;
use tandem_settings::config::references::{ObjectUse, title, uses};
use tandem_settings::config::rights::Rights;
use tandem_settings::config::{Config, objects};

use super::{Checked, Current, Draft, Fault, Publisher};

tandem_center::diagnostics! {
    will_lose_own_rights(): "You will no longer be an administrator.", "您将不再是管理员。";
    will_administer(people): "{people} will have an administrator's rights, and can change everything.", "{people} 将成为管理员，可以修改所有设置。";
    will_see_all_queues(people): "{people} will see all queues and everybody's work.", "{people} 将能看到所有队列和所有人的工作。";
    will_lose_emergency_route(numbers): "Emergency calls to {numbers} will have no route.", "紧急号码 {numbers} 将无法拨出。";
    will_guess_emergency_route(): "No trunk will list emergency numbers, so their route will be guessed.", "将没有任何中继设置紧急号码，紧急呼叫的路由只能靠推测。";
    will_stop_answering(numbers): "Calls to {numbers} will no longer be answered.", "号码 {numbers} 将不再接听来电。";
    will_dial_outside(numbers): "Calls are still sent on to {numbers}, which will be dialled as an outside number.", "仍有来电会转到 {numbers}，此后该号码将按外线号码拨出。";
    will_have_no_agents(queues): "Nobody will be left to serve {queues}.", "队列 {queues} 将没有坐席。";
    will_drop_callers(queue, count): "Callers waiting in {queue}: {count}. They will go to its overflow, or be disconnected.", "有 {count} 位来电者正在 {queue} 排队，他们将转到溢出目标或被挂断。";
    will_strand_voicemail(queue, count): "Unhandled voicemails in {queue}: {count}. Its agents will no longer see them.", "{queue} 有 {count} 条留言未处理，其坐席将无法再看到。";
    will_leave_messages(name, count): "Unhandled voicemails and missed calls of {name}: {count}. An administrator can open them under Voicemail.", "{name} 还有 {count} 条留言或未接来电未处理，管理员可在“语音留言”中查看。";
    will_sign_out_in_call(name): "{name} is in a call, and will be signed out.", "{name} 正在通话，将被签出。";
    will_not_ring(name, numbers): "Calls to {numbers} go to {name}, who will not be able to answer.", "{numbers} 的来电会转给 {name}，但此人将无法接听。";
    will_clash_with_emergency(numbers): "Staff who dial the extension {numbers} will reach the emergency service.", "分机号 {numbers} 是紧急号码，拨打它会接通报警或急救电话。";
    will_affect_trunk_calls(trunk, count): "Calls in progress on {trunk}: {count}. The change may interrupt them.", "中继 {trunk} 上有 {count} 个通话正在进行，此修改可能导致通话中断。";
    will_break_users(name, users): "These campaigns or inbox rules still use {name}: {users}.", "以下外呼任务或收件箱规则仍在使用 {name}：{users}。";
    pub will_have_unknown_effects(): "The records cannot be read now, so the effect on stored data is unknown.", "当前无法读取记录，因此无法确定对已存数据的影响。";
}

/// A valid change that has not been made.
pub struct Proposal {
    current: Current,
    checked: Checked,
}

impl std::fmt::Debug for Proposal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Proposal").field("over", &self.current.revision).finish_non_exhaustive()
    }
}

impl Publisher {
    /// Checks edited objects. The errors are those of [`Self::prepare_objects`].
    pub fn propose_objects(
        &self,
        current: Current,
        objects: Objects,
    ) -> Result<Proposal, Vec<Fault>> {
        Ok(Proposal { checked: self.check_objects(&current, objects)?, current })
    }

    /// Checks a whole draft.
    pub fn propose_draft(&self, draft: &Draft) -> Result<Proposal, Vec<Fault>> {
        let current = self.current();
        Ok(Proposal { checked: self.import(&current, draft)?, current })
    }

    /// The consequences for rights, routing and calls, if `author` makes the change.
    pub fn consequences(&self, change: &Proposal, author: &str) -> Vec<Diagnostic> {
        let mut found = change.of_rights(&self.node.rights_under(&change.current.stored), author);
        found.extend(
            self.node.features.services.iter().flat_map(|service| service.warnings(change)),
        );
        found.extend(change.of_routing());
        let mut keys = change.withdrawn();
        let changed = differences(&*change.current.objects, &change.checked.objects);
        keys.extend(changed.map(|(key, _)| key).filter(|key| &*key.kind == "trunk"));
        for key in &keys {
            let name = change.title(key);
            found.extend(self.node.replica.read_local(|of| of_calls(of.center(), key, &name)));
        }
        found
    }

    /// The consequences for stored data.
    pub fn stored_consequences(
        &self,
        db: &Connection,
        change: &Proposal,
    ) -> rusqlite::Result<Vec<Diagnostic>> {
        let mut found = Vec::from_iter(deletions::of_recordings(&self.node, db, change)?);
        found.extend(deletions::of_records(db, change)?);
        for service in &self.node.features.services {
            found.extend(service.consequences(db, change)?);
        }
        for key in change.withdrawn() {
            let users = self.stored_uses(db, &key)?.into_iter().filter_map(|of| of.name);
            let users = listed(BTreeSet::from_iter(users));
            found.extend(users.map(|users| will_break_users(change.title(&key), users)));
        }
        Ok(found)
    }

    /// The features' rows that refer to an object.
    pub fn stored_uses(
        &self,
        db: &Connection,
        key: &ObjectKey,
    ) -> rusqlite::Result<Vec<ObjectUse>> {
        let mut found = Vec::new();
        for service in &self.node.features.services {
            found.extend(service.uses(db, key)?);
        }
        Ok(found)
    }
}

impl ProposedChange for Proposal {
    fn before(&self) -> &Config {
        &self.current.in_force.config
    }

    fn after(&self) -> &Config {
        &self.checked.config
    }

    fn title(&self, key: &ObjectKey) -> String {
        title(&self.checked.objects, key)
    }

    fn withdrawn(&self) -> BTreeSet<ObjectKey> {
        let [before, after] = [self.before(), self.after()].map(|config| {
            let suspended = config.agent.iter().filter(|person| person.suspended);
            BTreeSet::from_iter(suspended.map(|person| ObjectKey::new(PERSON, person.id.as_str())))
        });
        let archived = self.checked.objects.iter().filter(|(_, of)| of.is_archived);
        let all = archived.map(|(key, _)| key).chain(after.difference(&before));
        all.filter(|key| self.current.objects.get(*key).is_some_and(|of| !of.is_archived))
            .cloned()
            .collect()
    }
}

impl Proposal {
    fn titles<'a>(&self, kind: &str, ids: impl Iterator<Item = &'a str>) -> Option<String> {
        listed(ids.map(|id| self.title(&ObjectKey::new(kind, id))))
    }

    fn of_rights(&self, before: &Rights, author: &str) -> Vec<Diagnostic> {
        // The checks have written the scopes into the objects only.
        let after = Rights::of_text(&objects::text(&self.checked.objects));
        let rising_to = |level: Reach| {
            let ids = self.after().agent.iter().map(|person| person.id.as_str());
            let ids = ids.filter(|id| reach(&after, id) == level && reach(before, id) < level);
            self.titles(PERSON, ids)
        };
        let found = [
            (reach(&after, author) < reach(before, author)).then(will_lose_own_rights),
            rising_to(Reach::Administrator).map(will_administer),
            rising_to(Reach::Everybody).map(will_see_all_queues),
        ];
        found.into_iter().flatten().collect()
    }

    fn of_routing(&self) -> Vec<Diagnostic> {
        let (before, after, mut found) = (self.before(), self.after(), Vec::new());
        let [old, new] = [before, after].map(Config::unrouted_emergency_numbers);
        let lost = new.difference(&old).filter(|_| !before.trunk.is_empty());
        found.extend(listed(lost).map(will_lose_emergency_route));
        if found.is_empty() && before.lists_emergency_numbers() && !after.lists_emergency_numbers()
        {
            found.push(will_guess_emergency_route());
        }
        let [old, new] = [before, after].map(|config| {
            let answered =
                config.number.iter().filter(|of| of.reject.is_none() || !of.when.is_empty());
            BTreeSet::from_iter(answered.map(|of| of.number.as_str()))
        });
        found.extend(listed(old.difference(&new)).map(will_stop_answering));
        let is_ours = |number: &str| after.number.iter().any(|of| of.number.as_str() == number);
        let removed = BTreeSet::from_iter(old.difference(&new).copied());
        let targets = after.destinations().into_iter().filter_map(|(_, to)| to.number());
        let left = targets.filter(|to| removed.contains(to) && !is_ours(to));
        found.extend(listed(BTreeSet::from_iter(left)).map(will_dial_outside));
        let [old, new] = [before, after].map(Config::staffed_queues);
        let queues = after.queue.iter().map(|queue| queue.id.as_str());
        let deserted = queues.filter(|id| old.contains(id) && !new.contains(id));
        found.extend(self.titles("queue", deserted).map(will_have_no_agents));
        let [old, new] = [before, after].map(|config| {
            let routes = config.emergency_routes();
            let extensions =
                config.agent.iter().filter_map(|of| Some(of.extension.as_ref()?.as_str()));
            BTreeSet::from_iter(extensions.filter(|number| routes.contains_key(*number)))
        });
        found.extend(listed(new.difference(&old)).map(will_clash_with_emergency));
        let routing = ["number", "flow", "queue"]
            .into_iter()
            .flat_map(|kind| objects::of_kind(&self.checked.objects, kind));
        let routing = Objects::from_iter(routing.map(|(key, of)| (key.clone(), of.clone())));
        for key in self.withdrawn().iter().filter(|key| &*key.kind == PERSON) {
            let own = uses(&routing, key).into_iter().filter(|of| of.key != "member");
            let own = listed(BTreeSet::from_iter(
                own.map(|of| self.title(&ObjectKey::new(&of.kind, &of.id))),
            ));
            found.extend(own.map(|own| will_not_ring(self.title(key), own)));
        }
        found
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    Limited,
    Everybody,
    Administrator,
}

fn reach(rights: &Rights, id: &str) -> Reach {
    let Some(person) = rights.people.get(id).filter(|of| !of.is_suspended) else {
        return Reach::Limited;
    };
    if person.permissions.has(ADMINISTER) {
        Reach::Administrator
    } else if rights.sees_everybody(id)
        || person.permissions.highest_role() == Role::Administrator && !rights.is_limited(id)
    {
        Reach::Everybody
    } else {
        Reach::Limited
    }
}

/// What is going on at a withdrawn queue or person, or on a changed trunk.
fn of_calls(center: &Center, key: &ObjectKey, name: &str) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    match (&*key.kind, QueueId::parse(&key.id), AgentId::parse(&key.id)) {
        ("queue", Ok(id), _) => {
            let waiting = center.queue(&id).map_or(0, |queue| queue.waiting().count());
            let messages = center.message_count(&id);
            found.extend((waiting > 0).then(|| will_drop_callers(name, waiting)));
            found.extend((messages > 0).then(|| will_strand_voicemail(name, messages)));
        }
        (PERSON, _, Ok(id)) => {
            let call = center.agent(&id).and_then(|agent| center.call(agent.state.call()?));
            let leg = call.and_then(|call| call.talking_leg_of(&id));
            found.extend(leg.map(|_| will_sign_out_in_call(name)));
            let messages = QueueId::mailbox_of(&id).map_or(0, |own| center.messages(&own).count());
            found.extend((messages > 0).then(|| will_leave_messages(name, messages)));
        }
        ("trunk", ..) => {
            let calls = center.trunk_calls(&key.id);
            let count = calls.incoming + calls.outgoing;
            found.extend((count > 0).then(|| will_affect_trunk_calls(name, count)));
        }
        _ => (),
    }
    found
}
