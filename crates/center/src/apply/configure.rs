//! A new directory takes the place of the present one, with calls in progress.
//!
//! Conversations, dialling and flows go on as they began. Callers in a queue that is gone are
//! sent where it overflowed to, or let go; offers to agents who are gone return; agents who are
//! gone leave when their call ends.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::end::End;
use crate::agent::reasons;
use crate::call::FlowKey;
use crate::directory::differences;
use crate::event::{Happened, SessionEnd};
use crate::flow::{Flow, Surroundings};
use crate::numbering::Numbering;
use crate::state::{Due, FlowEntry};
use crate::timeline::Returned;
use crate::turn::Turn;
use crate::{
    Agent, AgentId, AgentState, CallId, CallResult, Cause, Center, Directory, Phase, Queue,
    QueueId, Rejected, Reply, Route, Side,
};

/// A directory that can replace the present one.
pub(super) struct Checked {
    directory: Directory,
    hash: u64,
    flows: BTreeMap<FlowKey, FlowEntry>,
}

impl Center {
    pub(crate) fn configure(
        &mut self,
        turn: &mut Turn,
        directory: Directory,
    ) -> Result<Reply, Rejected> {
        let Some(checked) = self.check_directory(directory)? else { return Ok(Reply::Already) };
        turn.outcome.touched.directory = true;
        turn.announce(Happened::Reconfigured { hash: checked.hash });
        self.replace_directory(turn, checked, false);
        Ok(Reply::Done)
    }

    /// None if it equals the present one.
    pub(super) fn check_directory(
        &self,
        mut directory: Directory,
    ) -> Result<Option<Checked>, Rejected> {
        directory.numbering.clone_from(&self.directory.numbering);
        let hash = directory.hash();
        if hash == self.directory_hash {
            return Ok(None);
        }
        directory.check()?;
        Ok(Some(Checked { flows: self.parse_flows(&directory)?, directory, hash }))
    }

    /// `keeps_rest`: only people and numbers have changed.
    pub(super) fn replace_directory(
        &mut self,
        turn: &mut Turn,
        checked: Checked,
        keeps_rest: bool,
    ) {
        let Checked { directory, hash, flows } = checked;
        let old = std::mem::replace(&mut self.directory, Arc::new(directory));
        self.directory_hash = hash;
        let (new, touched) = (&self.directory, &mut turn.outcome.touched);
        let changed = Vec::from_iter(differences(&old.agents, &new.agents).map(|(id, _)| id));
        touched.people.extend(changed.iter().cloned());
        touched.numbers.extend(differences(&old.numbers, &new.numbers).map(|(number, _)| number));
        let is_local = keeps_rest && changed.iter().all(|id| self.is_only_in_seats(id));
        let people = if is_local { changed } else { new.agents.keys().cloned().collect() };
        for (key, entry) in flows {
            turn.outcome.touched.flows.insert(key.clone());
            self.flows.insert(key, entry);
        }
        self.forget_missing_phones(turn, &old);
        self.add_new(turn, &people);
        self.open_new_accounts(turn, &old, &people);
        if is_local {
            self.reseat(turn, &people);
        } else {
            self.rebuild_indexes(turn);
        }
        self.forget_unused_flows(turn);
        self.forget_unknown_registrations(turn);
        self.forget_reset_passwords(turn);
        self.forget_removed_accounts(turn);
        self.forget_removed_sign_ins(turn);
        self.forget_unknown_trunks(turn);
        self.drain_queues(turn, &old);
        self.drain_supervisors(turn);
        if !is_local {
            self.drain_agents(turn);
        }
        self.heal_agents(turn, &people);
        self.end_forwardings(turn, |center, _, to| {
            old.is_ours(to) != center.directory.is_ours(to)
                || center.forwarding_destination(to).is_err()
        });
        self.settle_rings(turn);
        self.settle_closings(turn);
        turn.restaffed.extend(self.queues.keys().cloned());
        turn.outcome.touched.queues.extend(self.queues.keys().cloned());
    }

    /// From here on numbers are compared by this rule.
    pub(super) fn compare_by(&mut self, turn: &mut Turn, numbering: Numbering) -> Reply {
        if self.directory.numbering.as_deref() == Some(&numbering) {
            return Reply::Already;
        }
        Arc::make_mut(&mut self.directory).numbering = Some(Arc::new(numbering));
        turn.outcome.touched.directory = true;
        Reply::Done
    }

    /// The flows that are not here yet, parsed. All are checked against the new queues.
    fn parse_flows(&self, directory: &Directory) -> Result<BTreeMap<FlowKey, FlowEntry>, Rejected> {
        let (around, mut parsed) = (surroundings(directory), BTreeMap::new());
        if directory.flows == self.directory.flows && around == surroundings(&self.directory) {
            return Ok(parsed);
        }
        for (name, text) in &directory.flows {
            let flow = Flow::parse_in(name, text, &around)
                .map_err(|errors| Rejected::Flow { flow: name.clone(), errors })?;
            let key = FlowKey { name: name.clone(), version: flow.version };
            if !self.flows.contains_key(&key) {
                let entry = FlowEntry { text: text.clone(), flow: Arc::new(flow), calls: 0 };
                parsed.insert(key, entry);
            }
        }
        Ok(parsed)
    }

    fn add_new(&mut self, turn: &mut Turn, people: &[AgentId]) {
        let directory = Arc::clone(&self.directory);
        for id in directory.queues.keys() {
            if !self.queues.contains(id) {
                self.queues.insert(Queue::new(id.clone()));
            }
        }
        for (id, config) in people.iter().filter_map(|id| directory.agents.get_key_value(id)) {
            if !self.agents.contains_key(id) {
                let agent = Agent::new(id.clone(), turn.at, config.always_ready);
                self.agents.insert(id.clone(), Arc::new(agent));
                turn.outcome.touched.agents.insert(id.clone());
            }
        }
    }

    /// A supervisor who is removed stops listening at once.
    fn drain_supervisors(&mut self, turn: &mut Turn) {
        if self.version() < 5 {
            return;
        }
        let people = &self.directory.agents;
        let calls = self.calls.values().filter(|call| {
            call.supervision.as_ref().is_some_and(|of| !people.contains_key(&of.by))
        });
        for call in calls.map(|call| call.id).collect::<Vec<_>>() {
            self.supervision_ends(turn, call, Cause::Reconfigured);
        }
    }

    fn forget_unknown_trunks(&mut self, turn: &mut Turn) {
        let directory = Arc::clone(&self.directory);
        let is_unknown = |name: &&Arc<str>| !directory.trunks.contains_key(*name);
        turn.outcome.touched.trunks.extend(self.trunks.keys().filter(is_unknown).cloned());
        self.trunks.retain(|name, _| directory.trunks.contains_key(name));
        turn.outcome.touched.trunks.extend(self.trunk_standings.keys().filter(is_unknown).cloned());
        self.trunk_standings.retain(|name, _| directory.trunks.contains_key(name));
        turn.outcome.touched.trunks.extend(self.trunk_statuses.keys().filter(is_unknown).cloned());
        self.trunk_statuses.retain(|name, _| directory.trunks.contains_key(name));
    }

    pub(super) fn forget_unused_flows(&mut self, turn: &mut Turn) {
        let unused =
            self.flows.iter().filter(|(key, entry)| entry.calls == 0 && !self.is_configured(key));
        let unused: Vec<FlowKey> = unused.map(|(key, _)| key.clone()).collect();
        for key in unused {
            self.flows.remove(&key);
            turn.outcome.touched.flows.insert(key);
        }
    }

    fn forget_unknown_registrations(&mut self, turn: &mut Turn) {
        let directory = Arc::clone(&self.directory);
        self.registrations.retain(|agent, _| {
            let is_known = directory.has_phone(agent);
            if !is_known {
                turn.outcome.touched.registrations.insert(agent.clone());
            }
            is_known
        });
    }

    fn drain_queues(&mut self, turn: &mut Turn, old: &Directory) {
        let gone = self.queues.keys().filter(|id| !self.directory.queues.contains_key(*id));
        let gone: Vec<QueueId> = gone.cloned().collect();
        for id in gone {
            let waiting = self.queues.get(&id).into_iter().flat_map(Queue::waiting);
            let waiting: Vec<CallId> = waiting.map(|waiting| waiting.call).collect();
            let overflow = old.queues.get(&id).and_then(|queue| queue.overflow.as_ref());
            let overflow = overflow.filter(|route| self.leads_somewhere(route)).cloned();
            for call in waiting {
                turn.routes = 0;
                self.return_offers(turn, call, Returned::Reconfigured);
                let is_away = self.calls.get(&call).is_some_and(|call| call.call_back().is_some());
                match &overflow {
                    // Where nobody is on the line, only another place to wait is of use.
                    Some(route) if !is_away || route.queue().is_some() => {
                        self.route(turn, call, route);
                    }
                    Some(_) | None => {
                        let result =
                            if is_away { CallResult::NotReached } else { CallResult::Failed };
                        let cause = Cause::Reconfigured;
                        self.end_call(turn, call, End(Side::System, cause, result));
                    }
                }
            }
            // Those who were to go on have gone by now.
            if let Some(at) = self.queues.get(&id).and_then(|queue| queue.memory.deserted) {
                self.deadlines.remove(&(at, Due::Queue(id.clone())));
            }
            self.queues.remove(&id);
            turn.outcome.touched.queues.insert(id);
        }
    }

    /// Callers who wait stand in the rings that their queues have now.
    fn settle_rings(&mut self, turn: &mut Turn) {
        let waiting = self.calls.values().filter(|call| matches!(call.phase, Phase::Queued { .. }));
        let waiting: Vec<CallId> = waiting.map(|call| call.id).collect();
        for call in waiting {
            self.settle_ring(turn, call);
        }
    }

    pub(super) fn leads_somewhere(&self, route: &Route) -> bool {
        match route {
            Route::Flow(flow) => self.directory.flows.contains_key(flow),
            Route::Queue(queue) => self.directory.queues.contains_key(queue),
            Route::Agent(agent) => self.directory.agents.contains_key(agent),
            Route::Plan(number) => self.directory.plans.contains_key(number),
            Route::Outside(number) => self.directory.outside(number).is_some(),
            Route::Target(_) | Route::Echo | Route::Reject(_) => true,
        }
    }

    fn drain_agents(&mut self, turn: &mut Turn) {
        let gone = self.agents.keys().filter(|id| !self.directory.agents.contains_key(*id));
        let gone: Vec<AgentId> = gone.cloned().collect();
        for id in gone {
            let Some(agent) = self.agents.get(&id).cloned() else { continue };
            if let Some(session) = agent.session {
                self.log_out(turn, session, SessionEnd::Reconfigured, reasons::SIGNED_OUT);
            } else if let Some(call) = self.offer_of(&agent) {
                self.return_offer(turn, call, &id, Returned::Reconfigured);
            }
            if self.agents.get(&id).is_some_and(|agent| agent.state.call().is_none()) {
                self.forget_agent(turn, &id);
            }
        }
    }

    /// Removes an agent who is not configured any more and whom nothing holds.
    pub(super) fn forget_agent(&mut self, turn: &mut Turn, id: &AgentId) {
        self.end_stint(turn, id);
        let agent = self.agents.remove(id);
        self.seated.retain(|_, by| by != id);
        turn.outcome.touched.agents.insert(id.clone());
        if let Some(session) = agent.and_then(|agent| agent.session) {
            self.end_session(turn, session, SessionEnd::Reconfigured);
        }
        self.move_agent(turn, id);
        if let Some(results) = self.results.remove(id) {
            let slots = results.slots();
            turn.outcome.touched.results.extend(slots.map(|slot| (id.clone(), slot)));
        }
    }

    /// Agents who became always ready, or are it no more.
    fn heal_agents(&mut self, turn: &mut Turn, people: &[AgentId]) {
        let directory = Arc::clone(&self.directory);
        for (id, config) in people.iter().filter_map(|id| directory.agents.get_key_value(id)) {
            let Some(agent) = self.agents.get(id) else { continue };
            if agent.is_attended() || agent.state.call().is_some() {
                continue;
            }
            let is_logged_out = matches!(agent.state, AgentState::LoggedOut { .. });
            if config.always_ready && is_logged_out {
                self.become_ready(turn, id);
            } else if !config.always_ready && !is_logged_out {
                let (since, reason) = (turn.at, reasons::SIGNED_OUT.into());
                self.set_agent(turn, id, AgentState::LoggedOut { since, reason });
            }
        }
    }
}

/// What the flows of a directory may name.
fn surroundings(directory: &Directory) -> Surroundings {
    let names = |of: &mut dyn Iterator<Item = String>| Some(of.collect());
    Surroundings {
        queues: names(&mut directory.queues.keys().map(ToString::to_string)),
        calendars: names(&mut directory.calendars.keys().map(ToString::to_string)),
        services: names(&mut directory.services.keys().map(ToString::to_string)),
        called: Some(directory.called_flows()),
        ..Surroundings::default()
    }
}
