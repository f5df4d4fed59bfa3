//! The same random commands at the newest version, with forwarding that loops, voicemail, mobile agents, codes, and phones that
//! get lost.

use std::collections::BTreeMap;

use tandem_center::audit::check_desks;
use tandem_center::directory::{Forwarding, Mobile};
use tandem_center::flow::IvrResult;
use tandem_center::version::NEWEST;
use tandem_center::{
    AgentId, Call, CallId, Cause, Command, Directory, Hears, LegNumber, Notice, Phase, Route, Seen,
};

use super::World;
use super::directory::{agent, directory, queue};

/// A run has at least so many seeds, and goes on until it has reached everything. `SEEDS=n` runs more, `ONLY_SEED=n` just that one.
const SEEDS: u64 = 12;
const SEEDS_MAX: u64 = 200;
const STEPS: u64 = 1_500;

const CODES: [&str; 14] = [
    "*45", "*45", "*46", "*47", "*8", "*8", "**bob", "*85", "*851", "*97", "*98bob", "*72bob",
    "*73", "*73",
];
const TO_REACH: [&str; 12] = [
    "rang on for a customer",
    "answered on a second phone",
    "kept for a queue",
    "unreachable",
    "forwarded",
    "forwarding stopped",
    "picked up by a code",
    "answered on a mobile",
    "transferred by a trunk",
    "personal voicemail",
    "missed call",
    "callback entry",
];
const NUMBERS: [&str; 9] = ["ana", "bob", "cyd", "0123", "0112", "sales", "menu", "closed", "x"];

/// Ana and bob forward to each other, and `sales` overflows to ana, who forwards to it. Cyd has a mobile phone.
fn with_phones(mut all: Directory) -> Directory {
    let (to, sales) = (|name| Some(Route::Agent(agent(name))), Some(Route::Queue(queue("sales"))));
    let (outside, voicemail) = (Some(Route::Outside("0123".into())), all.phones.len() > 1);
    for (name, forwarding) in [
        (
            "ana",
            Forwarding {
                busy: to("bob"),
                no_answer: sales,
                signed_out: to("bob"),
                voicemail,
                mobile: None,
            },
        ),
        (
            "bob",
            Forwarding {
                busy: to("ana"),
                no_answer: outside,
                signed_out: to("cyd"),
                voicemail,
                mobile: None,
            },
        ),
        ("cyd", Forwarding { voicemail: true, ..Forwarding::default() }),
    ] {
        let person = all.agents.get_mut(&agent(name)).expect("they are always there");
        person.forwarding = Some(Box::new(forwarding));
        if name == "cyd" {
            person.device = "tel:0171".into();
        } else if let Some(forwarding) = &mut person.forwarding {
            forwarding.mobile =
                Some(Mobile { number: "0172".into(), rings_together: name == "ana" });
        }
    }
    all.trunks.values_mut().for_each(|trunk| trunk.failover = vec![503]);
    all.trunks.insert("reserve".into(), all.trunks["carrier"].clone());
    let mut reserve = all.outbound[0].clone();
    reserve.trunk = "reserve".into();
    all.outbound.push(reserve);
    all
}

/// The legs of a customer and of the one agent who talks with them.
fn customer_and_agent(call: &Call) -> Option<(LegNumber, LegNumber)> {
    let (&[a, b], None) = call.conversation()? else { return None };
    let is_agent = |number| call.legs[&number].role.agent().is_some();
    [(a, b), (b, a)].into_iter().find(|(customer, agent)| !is_agent(*customer) && is_agent(*agent))
}

impl World {
    /// A cluster that has begun with the newest version.
    pub(super) fn with_phones(seed: u64) -> Self {
        let mut world = Self::new(seed);
        [&mut world.center, &mut world.replica].into_iter().for_each(|center| center.begin(NEWEST));
        let directory = with_phones(directory(0));
        let hash = directory.hash();
        world.apply(Command::Configure(Box::new(directory)));
        assert_eq!(world.center.directory().hash(), hash, "it is taken");
        world
    }

    pub(super) fn any_command_with_phones(&mut self) -> Command {
        if let Some(command) = self.phone().filter(|_| self.dice.one_in(3)) {
            return command;
        }
        let command = self.any_command();
        let Command::Configure(directory) = command else { return command };
        Command::Configure(Box::new(with_phones(*directory)))
    }

    /// One of the things that this finds in the calls.
    fn any_of<T: Clone>(&mut self, find: impl Fn(&Call) -> Option<T>) -> Option<(CallId, T)> {
        let found = self.center.calls().filter_map(|call| Some((call.id, find(call)?)));
        let found: Vec<_> = found.collect();
        (!found.is_empty()).then(|| self.dice.pick(&found).clone())
    }

    fn phone(&mut self) -> Option<Command> {
        let to: std::sync::Arc<str> = (*self.dice.pick(&NUMBERS)).into();
        let rings = |call: &Call| call.offers().first()?.stage.leg();
        Some(match self.dice.below(19) {
            0..=3 => {
                let (code, by): (_, AgentId) = (*self.dice.pick(&CODES), self.any_agent());
                self.arrives(code, Some(by))
            }
            4 | 5 => {
                let called = *self.dice.pick(&["ana", "bob", "cyd"]);
                let phone = self.dice.one_in(4).then(|| self.any_agent());
                self.arrives(called, phone)
            }
            6 | 7 => {
                let (call, leg) = self.any_of(rings)?;
                Seen::Forwarded { leg, to }.of(call)
            }
            9 => {
                let dials = |call: &Call| {
                    let Phase::Dialing { leg, .. } = call.phase else { return None };
                    Some(leg)
                };
                let (call, leg) = self.any_of(dials)?;
                Seen::LegAnswered { leg, wires: Vec::new() }.of(call)
            }
            8 => {
                let (call, leg) = self.any_of(rings)?;
                Seen::LegAnswered { leg, wires: Vec::new() }.of(call)
            }
            10 => {
                let (call, (_, leg)) = self.any_of(customer_and_agent)?;
                Seen::LegEnded { leg, cause: Cause::Lost }.of(call)
            }
            11 => {
                let (call, ()) = self.any_of(|call| call.conversation().map(drop))?;
                let (leg, unreachable) = (self.any_leg(call), !self.dice.one_in(4));
                Seen::LegUnreachable { leg, unreachable }.of(call)
            }
            12 => {
                let outside = |call: &Call| {
                    let (parties, _) = call.conversation()?;
                    parties.iter().copied().find(|leg| call.legs[leg].trunk().is_some())
                };
                let (call, leg) = self.any_of(outside)?;
                let replaces = self.dice.one_in(3).then(|| "id;to-tag=a;from-tag=b".into());
                Seen::ReferredByTrunk { leg, to, replaces }.of(call)
            }
            13 => self.transfers_early()?,
            14..=16 => self.second_line_or_phone(&to)?,
            _ => {
                let built_in = |call: &Call| {
                    let place = call.in_flow()?;
                    place.flow.name.starts_with("built-in:").then_some(place.act.seq)
                };
                let (call, seq) = self.any_of(built_in)?;
                let digits = IvrResult::Digits { digits: "7".into() };
                let result = if self.dice.one_in(6) { digits } else { IvrResult::Finished };
                Seen::Ivr { seq, result }.of(call)
            }
        })
    }

    fn second_line_or_phone(&mut self, to: &str) -> Option<Command> {
        Some(match self.dice.below(3) {
            0 => {
                let talker =
                    |call: &Call| call.legs[&customer_and_agent(call)?.1].role.agent().cloned();
                let (_, by) = self.any_of(talker)?;
                self.arrives(to, Some(by))
            }
            1 => {
                let second = |call: &Call| {
                    let mut legs = call.legs.iter().filter(|(_, leg)| leg.state.is_alive());
                    legs.find(|(_, leg)| leg.is_second_phone).map(|(number, _)| *number)
                };
                let (call, leg) = self.any_of(second)?;
                if self.dice.one_in(2) {
                    return Some(Seen::LegFailed { leg, status: 503 }.of(call));
                }
                self.reached.push("answered on a second phone");
                Seen::LegAnswered { leg, wires: Vec::new() }.of(call)
            }
            _ => {
                let (call, (_, leg)) = self.any_of(customer_and_agent)?;
                Seen::Referred { leg, to: (*self.dice.pick(&CODES)).into() }.of(call)
            }
        })
    }

    /// A phone transfers its conversation to its other call, which nobody has answered.
    fn transfers_early(&self) -> Option<Command> {
        let mut rings =
            self.center.calls().filter(|call| !call.has_ended() && call.answered.is_none());
        rings.find_map(|other| {
            let agent = other.dialled_by.as_ref()?;
            let call = self.center.agent(agent)?.state.call()?;
            let leg = self.center.call(call)?.talking_leg_of(agent)?;
            Some(Seen::ReferredWith { leg, other: other.id }.of(call))
        })
    }

    /// The call and leg of a queue's customer whom this command leaves without their agent.
    fn cuts_off(&self, command: &Command) -> Option<(CallId, LegNumber)> {
        let Some(Seen::LegEnded { leg, cause: Cause::Lost }) = command.seen() else { return None };
        let Command::Report { call, .. } = command else { return None };
        let call = self.center.call(*call)?;
        self.center.queue(call.queue.as_ref()?)?;
        let (customer, _) = customer_and_agent(call).filter(|(_, agent)| agent == leg)?;
        Some((call.id, customer))
    }

    fn run_with_phones(&mut self) {
        for step in 0..STEPS {
            let command = self.any_command_with_phones();
            let cut_off = self.cuts_off(&command);
            self.apply(command);
            if let Some((call, customer)) = cut_off {
                let call = self.center.call(call).expect("the customer is kept");
                assert!(
                    matches!(call.phase, Phase::Queued { .. } | Phase::Direct { .. }),
                    "{call:?}"
                );
                let hears = call.wants().media.remove(&customer);
                assert!(
                    hears.is_none_or(|it| it == Hears::Notice(Notice::Reconnecting)),
                    "{call:?}"
                );
                self.reached.push("kept for a queue");
            }
            if self.dice.one_in(3) {
                self.now = self.now.plus_ms(self.dice.below(2_000));
            }
            let rings_on = self.center.calls().any(|call| call.rings_for.is_some());
            self.reached.extend(rings_on.then_some("rang on for a customer"));
            if step % 10 == 0 {
                assert_eq!(check_desks(&self.center, "service"), [""; 0]);
            }
            if step % 50 == 0 {
                self.check();
            }
        }
        self.check();
    }
}

#[test]
fn whatever_phones_do_the_state_is_sound_and_a_customer_outlasts_a_lost_agent() {
    let number = |name| std::env::var(name).ok().and_then(|text: String| text.parse::<u64>().ok());
    let (only, seeds) = (number("ONLY_SEED"), number("SEEDS").unwrap_or(SEEDS));
    let mut seen = BTreeMap::<&str, u64>::new();
    for seed in only.map_or(0..seeds.max(SEEDS_MAX), |seed| seed..seed + 1) {
        println!("ONLY_SEED={seed}");
        let mut world = World::with_phones(seed);
        world.run_with_phones();
        world.reached.into_iter().for_each(|reached| *seen.entry(reached).or_default() += 1);
        let has_all = TO_REACH.iter().all(|what| seen.get(what).is_some_and(|n| *n > 2));
        if only.is_some() || has_all && seed + 1 >= seeds {
            return;
        }
    }
    panic!("too little was reached: {seen:?}");
}
