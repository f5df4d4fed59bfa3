//! Conversations and work orders in the queues of calls.

use std::collections::BTreeSet;

use tandem_center::directory::{Closing, Distribution, Ring, Staffing, Strategy};
use tandem_center::task::{Ask, Medium, Roster, TaskId, Want, Whom};
use tandem_center::{Center, Command, Record, Reply, Route, WantedState};

use crate::hours::office;
use crate::script::{Script, agent, directory, queue};

impl Script {
    fn ask(&self, medium: Medium) -> Ask {
        let (needs, since, ticket) = (Default::default(), self.now, self.index + 1);
        Ask {
            queue: queue("sales"),
            medium,
            priority: 0,
            needs,
            since,
            ticket,
            whom: Whom::Anybody,
        }
    }

    fn is_wanted(&mut self, number: i64, ask: Option<Ask>) {
        let (serial, task) = (self.center.wants_through() + 1, TaskId::Conversation(number));
        self.gives(Command::Wants(vec![Want { serial, task, ask }]));
    }

    fn writes(&mut self, number: i64) {
        self.is_wanted(number, Some(self.ask(Medium::Chat)));
    }

    fn opens(&mut self, name: &str, number: i64) {
        let ask = self.center.task(TaskId::Conversation(number)).expect("it is there").ask.clone();
        self.is_wanted(number, Some(Ask { whom: Whom::Held(agent(name)), ..ask }));
    }

    /// Of all, by their numbers.
    fn holders(&self) -> Vec<&str> {
        self.center
            .tasks()
            .map(|(_, task)| task.holder.as_ref().map_or("-", |of| of.as_str()))
            .collect()
    }
}

#[test]
fn chats_go_round_until_everybody_is_full_and_the_rest_wait_in_their_order() {
    let mut script = Script::new();
    script.is_ready("ana");
    script.is_ready("bob");
    for number in 1..=8 {
        script.after_seconds(1);
        script.writes(number);
    }
    assert_eq!(script.holders(), ["ana", "bob", "ana", "bob", "ana", "bob", "-", "-"]);
    assert_eq!(script.center.task_position(TaskId::Conversation(8)), Some(2));
    script.is_wanted(2, None);
    assert_eq!(script.holders(), ["ana", "ana", "bob", "ana", "bob", "bob", "-"]);
    let [Record::Moved(moved)] = &script.last.records[..] else {
        panic!("the records are not told")
    };
    assert_eq!((moved.task, moved.holder.clone()), (TaskId::Conversation(7), Some(agent("bob"))));
}

#[test]
fn calls_and_chats_of_a_queue_are_served_in_the_order_in_which_they_came() {
    let mut script = Script::new();
    script.writes(1);
    let call = script.dials("sales");
    script.writes(2);
    assert_eq!(script.center.task_position(TaskId::Conversation(2)), Some(3));
    script.is_ready("ana");
    assert_eq!(
        (script.holders(), script.offered_to(call)),
        (vec!["ana", "-"], None),
        "she stays free for the caller"
    );
    script.is_wanted(1, None);
    assert_eq!((script.holders(), script.offered_to(call).as_deref()), (vec!["-"], Some("ana")));
    script.caller_hangs_up(call);
    assert_eq!(script.holders(), ["ana"]);
}

#[test]
fn a_caller_who_gives_up_holds_no_chat_back_any_more() {
    let mut script = Script::new();
    script.is_ready("ana");
    script.writes(1);
    let call = script.dials("sales");
    script.writes(2);
    assert_eq!(script.holders(), ["ana", "-"]);
    script.caller_hangs_up(call);
    assert_eq!(script.holders(), ["ana", "ana"]);
}

#[test]
fn an_earlier_caller_of_another_queue_comes_before_a_chat() {
    let mut directory = directory();
    directory.agents.remove(&agent("bot"));
    let mut script = Script::with(directory);
    let call = script.dials("quiet");
    script.writes(1);
    script.is_ready("bob");
    assert_eq!((script.holders(), script.offered_to(call).as_deref()), (vec!["-"], Some("bob")));
}

#[test]
fn a_queue_says_what_is_given_during_a_call_and_points_say_what_goes_with_one() {
    let mut script = Script::new();
    let mut roster = Roster::default();
    roster.during_calls.insert(queue("sales"), BTreeSet::from([Medium::Mail]));
    roster.usual.call = 50;
    script.gives(Command::Roster(Box::new(roster)));
    script.is_ready("ana");
    script.writes(1);
    let call = script.dials("sales");
    assert_eq!(script.offered_to(call).as_deref(), Some("ana"), "30 and 50 are less than 100");
    script.writes(2);
    script.is_wanted(3, Some(script.ask(Medium::Mail)));
    assert_eq!(script.holders(), ["ana", "-", "ana"]);
}

#[test]
fn who_signs_out_gives_back_what_they_have_to_its_first_place() {
    let mut script = Script::new();
    script.is_ready("ana");
    (1..=4).for_each(|number| script.writes(number));
    script.opens("ana", 2);
    script.signs_out("ana");
    assert_eq!(script.holders(), ["-"; 4]);
    script.is_ready("bob");
    assert_eq!(script.holders(), ["bob", "bob", "bob", "-"]);
    script.opens("ana", 4);
    assert!(matches!(&script.last.records[..], [Record::Moved(moved)] if moved.holder.is_none()));
}

#[test]
fn a_chat_that_nobody_opens_goes_to_another_and_one_that_was_opened_stays() {
    let mut script = Script::new();
    script.is_ready("ana");
    script.writes(1);
    script.writes(2);
    script.opens("ana", 1);
    script.is_ready("bob");
    script.after_seconds(60);
    assert_eq!(
        (script.holders(), script.reason("ana").as_str()),
        (vec!["ana", "bob"], "no answer")
    );
}

#[test]
fn who_writes_again_gets_their_agent_if_that_has_room() {
    let mut script = Script::new();
    script.is_ready("ana");
    script.is_ready("bob");
    let again = |script: &Script| {
        Some(Ask { whom: Whom::Rather(agent("bob")), ..script.ask(Medium::Chat) })
    };
    script.is_wanted(1, again(&script));
    script.becomes("bob", WantedState::NotReady { reason: "lunch".into() });
    script.is_wanted(2, again(&script));
    assert_eq!(script.holders(), ["bob", "ana"]);
}

#[test]
fn rings_widen_and_queues_overflow_as_for_callers_but_nothing_is_let_go() {
    let mut directory = directory();
    let sales = directory.queues.get_mut(&queue("sales")).unwrap();
    let tax = Ring { skills: [("tax".into(), 1)].into(), ..Ring::default() };
    sales.distribution.rings = vec![tax, Ring { after_seconds: 30, ..Ring::default() }];
    let mut script = Script::with(directory.clone());
    script.is_ready("ana");
    script.writes(1);
    script.after_seconds(29);
    assert_eq!(script.holders(), ["-"]);
    script.after_seconds(1);
    assert_eq!(script.holders(), ["ana"]);
    script.signs_out("ana");
    script.after_seconds(600);
    assert_eq!(script.holders(), ["-"], "a caller would have been let go");
    directory.queues.get_mut(&queue("sales")).unwrap().overflow =
        Some(Route::Queue(queue("quiet")));
    script.gives(Command::Configure(Box::new(directory)));
    script.after_seconds(1);
    assert_eq!(script.center.task(TaskId::Conversation(1)).unwrap().ask.queue, queue("quiet"));
}

#[test]
fn a_chat_at_night_goes_to_the_night_queue_if_somebody_is_there_and_a_mail_waits_for_the_morning() {
    let mut directory = office(Closing::Serve);
    directory.agents.remove(&agent("bot"));
    let mut distribution = |of, change: fn(&mut Distribution)| {
        change(&mut directory.queues.get_mut(&queue(of)).unwrap().distribution);
    };
    distribution("sales", |of| of.detours.closed = Some(Route::Queue(queue("quiet"))));
    distribution("quiet", |of| {
        (of.join_needs, of.detours.empty) = (Staffing::SignedIn, Some(Route::Echo));
    });
    let mut script = Script::with(directory);
    script.writes(1);
    script.after_seconds(3 * 3_600);
    script.writes(2);
    script.is_ready("bob");
    script.becomes("bob", WantedState::NotReady { reason: "lunch".into() });
    script.writes(3);
    let [Record::Moved(moved)] = &script.last.records[..] else {
        panic!("the records are not told")
    };
    assert_eq!(moved.queue, queue("quiet"));
    script.is_wanted(4, Some(script.ask(Medium::Mail)));
    let queues: Vec<_> = script.center.tasks().map(|(_, task)| task.ask.queue.as_str()).collect();
    assert_eq!(queues, ["sales", "sales", "quiet", "sales"]);
}

#[test]
fn a_certificate_is_a_skill_for_calls_and_chats() {
    let mut directory = directory();
    let passed = Ring { skills: [("toll".into(), 100)].into(), ..Ring::default() };
    directory.queues.get_mut(&queue("sales")).unwrap().distribution.rings = vec![passed];
    let mut script = Script::with(directory);
    script.is_ready("ana");
    script.is_ready("bob");
    let call = script.dials("sales");
    assert_eq!(script.offered_to(call), None);
    let certified = [(agent("bob"), ["toll".into()].into())].into();
    script.gives(Command::Roster(Box::new(Roster { certified, ..Roster::default() })));
    assert_eq!(script.offered_to(call).as_deref(), Some("bob"));
}

#[test]
fn a_want_that_comes_again_changes_nothing() {
    let mut script = Script::new();
    let want = Want { serial: 1, task: TaskId::Order(1), ask: Some(script.ask(Medium::Order)) };
    script.gives(Command::Wants(vec![want.clone(), Want { serial: 2, ask: None, ..want.clone() }]));
    assert_eq!(
        (script.gives(Command::Wants(vec![want])), script.holders().len()),
        (Reply::Already, 0)
    );
}

/// The centre checks after each command that nothing waits in vain; a replica that was just loaded must choose alike.
#[test]
fn whatever_happens_a_loaded_replica_does_the_same() {
    let strategies = [
        Strategy::LongestIdle,
        Strategy::RoundRobin,
        Strategy::WeightedRandom,
        Strategy::FewestCalls,
    ];
    for (seed, strategy) in (1u64..=24).zip(strategies.into_iter().cycle()) {
        let mut directory = directory();
        directory.queues.values_mut().for_each(|config| config.strategy = strategy);
        let (mut script, mut bits, mut calls) = (Script::with(directory), seed, Vec::new());
        let mut dice = |sides: u64| {
            bits = bits
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            (bits >> 33) % sides
        };
        for _ in 0..200 {
            let (name, number) = (["ana", "bob", "cyd"][dice(3) as usize], dice(12) as i64);
            let mut ask = script.ask(Medium::ALL[dice(3) as usize]);
            (ask.queue, ask.priority) =
                (queue(["sales", "quiet"][dice(2) as usize]), dice(2) as u8);
            match dice(9) {
                0 | 1 if script.state(name) == "logged out" => script.is_ready(name),
                0 if script.agent(name).state.call().is_none() => script.signs_out(name),
                1 => drop(script.becomes(name, WantedState::Ready)),
                2 => calls.push(script.dials("sales")),
                3 => calls
                    .pop()
                    .filter(|call| script.center.call(*call).is_some())
                    .into_iter()
                    .for_each(|call| script.caller_hangs_up(call)),
                4 => script.after_seconds(dice(40) as u32),
                5 => script.is_wanted(number, Some(Ask { whom: Whom::Held(agent(name)), ..ask })),
                kind => {
                    let mut loaded = Center::load(&script.center.save()).unwrap();
                    let (serial, task) = (loaded.wants_through() + 1, TaskId::Conversation(number));
                    let command =
                        Command::Wants(vec![Want { serial, task, ask: (kind > 6).then_some(ask) }]);
                    script.gives(command.clone());
                    let outcome = loaded.apply(script.index, script.now, command).unwrap();
                    assert_eq!(
                        (outcome, loaded.state_hash()),
                        (script.last.clone(), script.center.state_hash())
                    );
                }
            }
        }
    }
}
