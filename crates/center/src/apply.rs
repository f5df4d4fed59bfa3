//! The one way in: applies a committed command, then lets the ACD match what became free.
//!
//! Every command is checked first and mutates after: an `Err` leaves the state as it was. What
//! is late or repeated is no error but [`crate::Reply::Already`]: nodes report what they see, and the
//! state may have moved on.
//!
//! Four rules have one place each, which every way of starting or moving a call passes: `resolve` finds where a number leads,
//! `transfer` moves a call, `availability` (beside this folder) says who can take one, and `recall` what happens when nobody
//! answers. `version_6` has what they replaced, for logs and clusters of that version.
//!
//! `arrive` begins calls and routes them, `enqueue` lets them into queues, `ivr` walks them through flows, `offer` is about agents
//! and calls finding each other, `bridge` about their talking, `legs` hears what nodes report,
//! `end` ends calls and writes their records, `after` follows a conversation with the customer and
//! `wrap_up` with the agent, `desk`, `talk`, `control`, `park` and `dial` obey agents, `phones`
//! knows at which they sit, `refer` obeys their phones, `service` programs outside, `supervise`
//! supervisors, `time` handles what is due, `hours` what depends on calendars, `nodes` and
//! `configure` handle the world changing, `recall` takes back what did not arrive, `trunks` chooses
//! ways out, `failover` the next one after a failure, `wait` is what callers in queues hear and can do, `call_back` lets them go and calls
//! them when it is their turn, `recordings` says what becomes of recordings, `entries` hands on
//! what is for the records, `tasks` takes what these want distributed.
//! `campaigns` guards the calls of campaigns, `campaign_calls` follows them, and `campaign_mailboxes` leaves their messages.
//! `call_limits`, `metering` and `fraud` limit and count outgoing calls, and keep bans.
//! `direct` follows calls to a person, `voicemail` takes and plays their messages, `missed` lists whom to call back, `reconnect` keeps
//! a customer whose agent is lost, `mobile` reaches agents through trunks, `phone_codes` and `pick_up` obey what phones dial.
//! `clock` notices and corrects a wrong time. `registrations`, `passwords` and `served` keep where phones are, what
//! people log in with, and who talked with whom.

mod after;
mod announcement;
mod arrive;
mod bot;
mod bridge;
mod call_back;
mod call_limits;
mod campaign_calls;
mod campaign_mailboxes;
mod campaigns;
mod clock;
mod conference;
mod configure;
mod control;
mod desk;
mod dial;
mod dialled;
mod direct;
mod dispatch;
mod early_transfer;
mod elsewhere;
mod emergency;
mod emergency_call_back;
mod end;
mod enqueue;
mod entries;
mod failover;
mod fax;
mod follow_me;
mod fraud;
mod hours;
mod invite;
mod ivr;
mod legs;
mod local_calls;
mod metering;
mod missed;
mod mobile;
mod nodes;
mod objects;
mod offer;
mod park;
mod passwords;
mod phone_codes;
mod phones;
mod pick_up;
mod publish;
mod recall;
mod reconnect;
mod recordings;
mod refer;
mod registrations;
mod resolve;
mod served;
mod service;
mod session;
mod sites;
mod strangers;
mod supervise;
mod talk;
mod tasks;
mod time;
mod transfer;
mod trunk_refer;
mod trunk_status;
mod trunks;
mod version_6;
mod voicemail;
mod wait;
mod wrap_up;

use std::sync::Arc;

use crate::agent::Remembered;
use crate::call::{TEXT_BYTES_MAX, WIRE_BYTES_MAX, Wire};
use crate::event::{Audience, Event, Happened, Screen};
use crate::record::Ended;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Call, CallId, Center, Command, Index, Millis, Outcome, Record, Rejected};

impl Call {
    /// What an agent's screen shows of its variables. The others may hold a PIN.
    #[must_use]
    pub fn screen_variables(&self) -> std::collections::BTreeMap<String, String> {
        let note = self.variables.iter().filter(|(name, _)| {
            [control::NOTE, control::NOTE_BY, reconnect::CUT_OFF_FROM, crate::flow::CALLER_VERSTAT]
                .contains(name)
        });
        let mut shown = self.data.clone();
        shown.extend(note.map(|(name, value)| (name.to_owned(), value.to_owned())));
        shown
    }
}

impl Center {
    /// Applies one committed command, then lets the ACD match what became free.
    ///
    /// Depends on nothing but its arguments: every replica that applies the same commands holds
    /// the same state. A rejected command changes nothing but the index. `at` is the leader's
    /// clock; should it step back, time stands still here, except for [`Command::SetClock`].
    pub fn apply(
        &mut self,
        index: Index,
        at: Millis,
        command: Command,
    ) -> Result<Outcome, Rejected> {
        let outcome = self.apply_alike(index, at, command)?;
        if cfg!(debug_assertions)
            && let Err(violation) = self.check_invariants()
        {
            panic!("the centre contradicts itself after command {index}: {violation}");
        }
        Ok(outcome)
    }

    /// The same for a replica of a state that is looked at elsewhere: a debug build does not look at
    /// this one, too, which takes longer than the command.
    pub fn apply_alike(
        &mut self,
        index: Index,
        at: Millis,
        command: Command,
    ) -> Result<Outcome, Rejected> {
        self.index = index;
        let given_by = command.given_by().map(|(agent, id)| (agent.clone(), id.clone()));
        if let Some((agent, id)) = &given_by
            && let Some(results) = self.results.get(agent)
        {
            if let Some(reply) = results.get(id) {
                return Ok(Outcome { reply: *reply, ..Outcome::default() });
            }
            if results.may_have_forgotten(id) {
                return Err(Rejected::Late { agent: agent.clone() });
            }
        }
        let sets_clock = matches!(command, Command::SetClock);
        let mut turn = Turn::new(index, if sets_clock { at } else { self.at.max(at) });
        let command = self.tidied(command);
        let reply = self.dispatch(&mut turn, command)?;
        self.skip_outage(&mut turn);
        (self.clock_jump, self.at) = (self.clock_jump_at(turn.at), turn.at);
        self.rehearse();
        turn.outcome.reply = reply;
        if let Some((agent, command)) = given_by
            && self.agents.contains_key(&agent)
        {
            let result = Remembered { command, index, reply };
            let slot = self.results.entry(agent.clone()).or_default().remember(result);
            turn.outcome.touched.results.insert((agent, slot));
        }
        self.settle_supervisions(&mut turn);
        self.settle_calls(&mut turn);
        self.note_deserted(&mut turn);
        self.take_back(&mut turn);
        self.give_tasks(&mut turn, true);
        self.distribute(&mut turn);
        self.give_tasks(&mut turn, false);
        self.settle_charges(&mut turn);
        self.stamp_timelines(&mut turn);
        turn.report_events();
        self.announce_queues(&mut turn);
        Ok(turn.outcome)
    }

    /// The notes of this command get its index, and who ended leaves a timeline behind.
    fn stamp_timelines(&mut self, turn: &mut Turn) {
        for id in &turn.outcome.touched.calls {
            let Some(call) = self.calls.get_mut(id).filter(|call| call.timeline.is_fresh()) else {
                continue;
            };
            Arc::make_mut(call).timeline.stamp(turn.index);
        }
        let ended = turn.outcome.records.iter().filter_map(|record| {
            let Record::Cdr(cdr) = record else { return None };
            self.calls.get(&cdr.call)
        });
        let ended = ended.map(|call| Ended {
            call: call.id,
            timeline: call.timeline.clone(),
            failure: call.dial_failure(),
        });
        let timelines: Vec<_> = ended.map(|ended| Record::Timeline(Box::new(ended))).collect();
        turn.outcome.records.extend(timelines);
    }

    pub(crate) fn looked_up(&self, id: CallId) -> Result<&Arc<Call>, Rejected> {
        self.calls.get(&id).ok_or(Rejected::NoSuchCall { call: id })
    }

    pub(crate) fn note(&mut self, turn: &mut Turn, id: CallId, what: What) {
        let at = turn.at;
        self.edit_call(turn, id, |call| call.timeline.note(at, what));
    }

    /// An offer is a new attempt, so an earlier failure no longer explains the call's end.
    fn note_offer(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        agent: crate::ids::AgentId,
        why: crate::timeline::Why,
    ) {
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.last_dial_failure = None;
            call.timeline.note(at, What::Offered { agent, why });
        });
    }

    /// What a screen shows of a call.
    pub(crate) fn screen(&self, turn: &Turn, call: &Call) -> Box<Screen> {
        let config = call.queue.as_ref().and_then(|queue| self.directory.queues.get(queue));
        Box::new(Screen {
            call: call.id,
            direction: call.direction,
            caller: call.caller.clone(),
            called: call.called.clone(),
            queue: call.queue.clone(),
            queue_label: config.map(|config| config.label.clone()),
            arrived: call.arrived,
            wait_ms: call.wait_ms(turn.at),
            variables: call.screen_variables().into_iter().collect(),
            priority: call.priority,
            call_back: call.call_back().map(|back| Arc::clone(&back.number)),
        })
    }

    fn announce_queues(&self, turn: &mut Turn) {
        for id in &turn.outcome.touched.queues {
            let Some(queue) = self.queues.get(id) else { continue };
            let what = queue.figures();
            if turn.queues_before.get(id) != Some(&what) {
                turn.outcome.events.push(Event { audience: Audience::Supervisors, what });
            }
        }
    }
}

impl crate::Queue {
    /// The event that tells supervisors its present figures.
    fn figures(&self) -> Happened {
        Happened::QueueChanged {
            queue: self.id.clone(),
            waiting: count(self.length()),
            first_since: self.first_since(),
            ready: count(self.ready_count()),
        }
    }
}

pub(crate) fn count(of: usize) -> u32 {
    u32::try_from(of).unwrap_or(u32::MAX)
}

fn check_wire(wire: &Wire) -> Result<(), Rejected> {
    at_most("wire of a leg", wire.0.len(), WIRE_BYTES_MAX)
}

fn check_text(text: &str) -> Result<(), Rejected> {
    at_most("text of a call", text.len(), TEXT_BYTES_MAX)
}

pub(crate) fn at_most(what: &'static str, size: usize, max: usize) -> Result<(), Rejected> {
    if size <= max {
        return Ok(());
    }
    Err(Rejected::TooLarge { what, size, max })
}
