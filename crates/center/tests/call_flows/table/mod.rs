//! Every way to start, move and end a call, against every kind of party and every rule.
//!
//! The rule for desks holds after each single command, because the script audits them.

pub(crate) mod centre;
pub(crate) mod drive;
pub(crate) mod ways;

use std::collections::BTreeSet;

use tandem_center::directory::Rewrite;
use tandem_center::fraud::Scope;
use tandem_center::record::SegmentKind;
use tandem_center::{CallId, CallResult, Command, Directory, Hears, Phase, Seen};

use self::centre::{CUSTOMER, numbering};
use self::ways::{Ending, Move, Start, Take, Way, way_of};
use crate::people::forwarding_of;
use crate::script::{Script, leg, queue};

/// Each kind of party by its number, and whether a conversation with it is recorded.
const PARTIES: [(&str, bool); 5] =
    [("22", false), ("23", false), ("200", true), ("30", false), ("00305551601", true)];

fn row_centre(change: impl FnOnce(&mut Directory)) -> Script {
    let mut script = Script::of_version(7, centre::directory());
    script.skips_formats = true;
    script.with_people(change)
}

/// Names the row that fails.
struct Row(String);

impl Drop for Row {
    #[expect(clippy::print_stderr, reason = "the panic does not know its row")]
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("in the row {}", self.0);
        }
    }
}

/// The customer has called in, or Ana has called them. Returns the call and their leg.
fn customer(script: &mut Script, is_called: bool, has_talked: bool) -> (CallId, u16) {
    if is_called {
        let call = script.agent_dials("ana", "7712345").expect("the trunk takes it");
        (0..2).for_each(|_| script.answers_ringing());
        return (call, 1);
    }
    (if has_talked { script.customer_with_ana() } else { script.comes_in(CUSTOMER, "100") }, 0)
}

/// Each way to move a call, for a customer who has called and one who was called.
fn moves() -> impl Iterator<Item = (Move, bool)> {
    let all = Move::ALL.iter().flat_map(|way| [(*way, false), (*way, true)]);
    all.filter(|(way, is_called)| !(way.is_before_answer() && *is_called))
}

/// Each way to ask a trunk for a number.
fn ways_out() -> impl Iterator<Item = Way> {
    let moves = Move::ALL.iter().copied().map(Way::Move);
    Start::ALL.iter().copied().map(Way::Start).chain(moves)
}

/// Returns the customer's call, if one is on the line.
fn calls_outside(script: &mut Script, way: Way, number: &str) -> Option<CallId> {
    if let Way::Start(start) = way {
        start.play(script, number);
    }
    let Way::Move(way) = way else { return None };
    let (call, _) = customer(script, false, !way.is_before_answer());
    way.begin(script, call, number);
    Some(call)
}

/// The leg with which the customer talks, both ways.
#[track_caller]
fn partner(script: &Script, call: CallId, customer: u16) -> u16 {
    let Some(Hears::Leg(other)) = script.hears(call, customer) else {
        panic!("the customer talks with nobody: {:?}", script.story(call))
    };
    assert_eq!(script.hears(call, other.0), Some(Hears::Leg(leg(customer))));
    other.0
}

/// Nobody answers any more, and everything that is due happens. The customer must then have a person, a queue, a mailbox,
/// or one entry to call back.
#[track_caller]
fn is_not_dropped(script: &mut Script, call: CallId) {
    script.after_seconds(300);
    script.is_told(call);
    let entries = script.entries();
    let (found, story) = (script.call(call), script.story(call));
    let has_somebody = found.conversation().is_some() || found.act().is_some();
    if has_somebody || matches!(found.phase, Phase::Queued { .. }) {
        assert_eq!(entries, [""; 0], "{story:?}");
    } else {
        assert!(found.has_ended() && entries.len() == 1, "{entries:?} {story:?}");
    }
}

#[test]
fn every_way_sends_a_trunk_the_number_in_its_form() {
    let other_towns = Rewrite {
        pattern: "1[3-9]XXXXXXXXX".into(),
        except: ["1381010".into()].into(),
        add: "0".into(),
        ..Rewrite::default()
    };
    // The country, the trunk's prefix and what replaces it, the number from staff and from a customer, and what is sent.
    let rows = [
        ("49", ("0", ""), "00305551601", "0305551601", "0305551601"),
        ("49", ("0", ""), "+49305551601", "+49305551601", "0305551601"),
        ("", ("0", ""), "00305551601", "0305551601", "0305551601"),
        ("49", ("0", "+49"), "0305551601", "0305551601", "+49305551601"),
        ("86", ("", "+86"), "+8613800138000", "+8613800138000", "+8613800138000"),
        ("86", ("", "+86"), "01065529988", "01065529988", "+861065529988"),
        ("86", ("9", "0000"), "901065529988", "+861065529988", "000001065529988"),
        ("86", ("9", ""), "913800138000", "13800138000", "013800138000"),
        ("86", ("9", ""), "+8613810101234", "+8613810101234", "13810101234"),
        ("86", ("9", ""), "+864008001234", "+864008001234", "4008001234"),
        ("86", ("9", ""), "913810101234", "13810101234", "13810101234"),
    ];
    for (country, (prefix, add), by_staff, by_customer, sent) in rows {
        // A trunk's REFER is in that trunk's own notation, and goes back to it as it is.
        for way in ways_out().filter(|way| *way != Way::Move(Move::ReferByTrunk)) {
            let is_customers = matches!(way, Way::Start(start) if start.has_customers_number());
            let number = if is_customers { by_customer } else { by_staff };
            let _row = Row(format!("{way:?} {number} behind {prefix:?}"));
            let mut script = row_centre(|all| {
                let rule = &mut all.outbound[0];
                (rule.prefix, rule.strip, rule.add) =
                    (prefix.into(), prefix.len() as u8, add.into());
                all.trunks.get_mut("carrier").unwrap().rewrites = vec![other_towns.clone()];
            });
            script.gives(Command::Number(Box::new(numbering(
                country,
                11 * u8::from(country == "86"),
            ))));
            calls_outside(&mut script, way, number);
            assert_eq!(script.sent(), [format!("carrier:{sent}")]);
            // A click on the number that the desk shows calls the same customer.
            let directory = script.center.directory();
            if let Some(shown) = directory.customer_behind_prefix(by_staff) {
                let again = script.center.dial_string_of_customer(&shown).unwrap();
                assert_eq!(directory.way_of_dialled(&again), directory.way_of_dialled(by_staff));
            }
        }
    }
}

#[test]
fn no_way_sends_a_trunk_our_codes_or_a_customers_extension() {
    for way in ways_out().filter(|way| *way != Way::Move(Move::ReferByTrunk)) {
        let is_customers = matches!(way, Way::Start(start) if start.has_customers_number() && start != Start::Link);
        for number in
            ["*851", "*97", "**99", "*9899"].into_iter().chain(is_customers.then_some("20"))
        {
            let _row = Row(format!("{way:?} {number}"));
            let mut script = row_centre(|all| {
                (all.outbound[0].prefix, all.outbound[0].strip) = ("".into(), 0);
            });
            calls_outside(&mut script, way, number);
            assert_eq!(script.sent(), [""; 0]);
        }
    }
}

#[test]
fn no_way_passes_a_call_limit_or_drops_the_customer_at_one() {
    for way in ways_out() {
        let _row = Row(format!("{way:?}"));
        let mut script = row_centre(|_| ());
        script.limits(Scope::Trunk, crate::fraud::closed());
        let is_customers = matches!(way, Way::Start(start) if start.has_customers_number());
        let call = calls_outside(
            &mut script,
            way,
            if is_customers { "+881612345678" } else { "000881612345678" },
        );
        assert_eq!(script.sent(), [""; 0]);
        call.into_iter().for_each(|call| is_not_dropped(&mut script, call));
    }
}

#[test]
fn every_way_lets_the_node_stop_a_listed_number_and_keeps_the_customer() {
    for way in ways_out() {
        let _row = Row(format!("{way:?}"));
        let mut script = row_centre(|_| ());
        let call = calls_outside(&mut script, way, "+49305551601");
        let [(id, leg)] = script.invited_legs()[..] else { panic!("one leg is invited") };
        let attempt =
            script.call(id).legs[&leg].attempt.clone().expect("the node checks its number");
        assert!(attempt.outside.number.ends_with("305551601"));
        script.gives(Seen::OnDoNotCallList { leg }.of(id));
        assert_eq!(script.sent(), [""; 0]);
        call.into_iter().for_each(|call| is_not_dropped(&mut script, call));
    }
}

/// The rules for a customer who has reached somebody.
fn talks_and_ends(
    mut script: Script,
    (call, customer): (CallId, u16),
    (is_recorded, in_sales): (bool, bool),
    ending: Ending,
) {
    let other = partner(&script, call, customer);
    assert_eq!(script.call(call).wants().record.is_some(), is_recorded, "recording");
    assert_eq!((script.live_calls().count(), script.agent("ana").state.call()), (1, None));
    // The far end follows a leg that has moved.
    script.gives(Seen::WireChanged { leg: leg(other), wire: Default::default() }.of(call));
    script.now = script.now.plus_seconds(10);
    ending.play(&mut script, call, (customer, other));
    let record = script.record_of(call);
    assert_eq!(record.result, CallResult::Answered);
    assert_eq!(record.queue == Some(queue("sales")), in_sales);
    let totals = script.center.queue(&queue("sales")).expect("it is there").totals;
    let segments = script.ledger.ended().flat_map(|row| &row.cdr.segments);
    let visits = segments.filter(|it| it.kind == SegmentKind::Queue(queue("sales"))).count();
    assert_eq!([totals.entered, totals.answered, visits as u64], [u64::from(in_sales); 3]);
    assert!(script.entries().len() <= usize::from(ending == Ending::CustomerLost));
}

#[test]
fn every_move_to_every_party_is_recorded_counted_and_ended_alike() {
    for (way, is_called) in moves() {
        for (to, is_recorded) in PARTIES {
            for ending in Ending::ALL {
                let _row = Row(format!("{way:?} to {to}, called {is_called}, ended by {ending:?}"));
                let mut script = row_centre(|_| ());
                let (call, leg) = customer(&mut script, is_called, !way.is_before_answer());
                way.begin(&mut script, call, to);
                script.answers_ringing();
                if way.waits_for_answer() {
                    way.leave(&mut script, call);
                }
                let goes_back = way == Move::ReferByTrunk && to.starts_with('0');
                talks_and_ends(
                    script,
                    (call, leg),
                    (is_recorded && !goes_back, to == "200"),
                    *ending,
                );
            }
        }
    }
}

#[test]
fn every_way_to_take_a_call_is_recorded_counted_and_ended_alike() {
    for way in Take::ALL {
        for (is_called, ending) in Ending::ALL.iter().flat_map(|it| [(false, it), (true, it)]) {
            let _row = Row(format!("{way:?}, called {is_called}, ended by {ending:?}"));
            let mut script = row_centre(|_| ());
            let (call, leg) = customer(&mut script, is_called, true);
            let name = way.play(&mut script, call);
            assert_eq!(partner(&script, call, leg), script.leg_of(name, call));
            let in_sales = *way == Take::MoveToQueue;
            talks_and_ends(script, (call, leg), (in_sales, in_sales), *ending);
        }
    }
}

#[test]
fn no_move_drops_a_customer_whom_nobody_answers() {
    for (way, is_called) in moves() {
        // A queue's own settings say what follows its longest wait.
        for (to, _) in PARTIES.into_iter().filter(|(to, _)| *to != "200") {
            for (is_busy, has_voicemail) in [(false, false), (true, false), (false, true)] {
                let _row = Row(format!(
                    "{way:?} to {to}, called {is_called}, busy {is_busy}, voicemail {has_voicemail}"
                ));
                let mut script = row_centre(|all| {
                    for name in ["ana", "dee"] {
                        forwarding_of(all, name).voicemail = has_voicemail;
                    }
                });
                let (call, _) = customer(&mut script, is_called, !way.is_before_answer());
                way.begin(&mut script, call, to);
                if is_busy {
                    script.desks_accept();
                    let (id, leg) = script.invited_legs()[0];
                    script.fails(id, leg.0, 486);
                }
                is_not_dropped(&mut script, call);
            }
        }
    }
}

#[test]
fn a_customer_who_gives_up_during_any_move_leaves_nothing_ringing_and_one_entry_at_most() {
    for (way, is_called) in moves().filter(|(way, _)| *way != Move::ReferAttended) {
        for (to, _) in PARTIES {
            let _row = Row(format!("{way:?} to {to}, called {is_called}"));
            let mut script = row_centre(|_| ());
            let (call, leg) = customer(&mut script, is_called, !way.is_before_answer());
            way.begin(&mut script, call, to);
            script.ends(call, leg);
            assert_eq!(script.live_calls().count(), 0);
            assert!(script.entries().len() <= 1, "{:?}", script.entries());
            assert!(script.center.agents().all(|agent| agent.state.call().is_none()));
        }
    }
}

#[test]
fn each_way_gives_the_command_for_which_it_is_entered() {
    let mut given = BTreeSet::new();
    let mut note = |way: Way, script: &Script| {
        given.extend(script.given.iter().filter_map(way_of).map(|of| (of, of == way)));
    };
    for way in ways_out() {
        let mut script = row_centre(|_| ());
        let call = calls_outside(&mut script, way, "+49305551601");
        if let (Way::Move(way), Some(call)) =
            (way, call.filter(|_| matches!(way, Way::Move(it) if it.waits_for_answer())))
        {
            script.answers_ringing();
            way.leave(&mut script, call);
        }
        note(way, &script);
    }
    for way in Take::ALL {
        let mut script = row_centre(|_| ());
        let call = script.customer_with_ana();
        way.play(&mut script, call);
        note(Way::Take(*way), &script);
    }
    for way in Ending::ALL {
        let mut script = row_centre(|_| ());
        let call = script.customer_with_ana();
        way.play(&mut script, call, (0, 1));
        note(Way::Ending(*way), &script);
    }
    let unplayed = given.iter().filter(|(way, _)| !given.contains(&(*way, true)));
    assert_eq!(Vec::from_iter(unplayed), [&(Way::Start(Start::Desk), true); 0]);
}
