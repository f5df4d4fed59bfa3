//! A jump of the log's time deletes nothing and fires no deadline until it is confirmed, and a correction disturbs no call.

use tandem_center::clock::{GAP_MS_MAX, Jump};
use tandem_center::entry::{Care, DEADLINES, Entry};
use tandem_center::record::Period;
use tandem_center::version::Reads;
use tandem_center::{Center, Command, Millis, Record, Reply, Wire};

use crate::script::{NODE, Script};

const YEAR_MS: u64 = 365 * 86_400_000;

fn of_version(version: u8) -> Script {
    let mut script = Script::new();
    script.gives(Command::NodeUp { node: NODE, homes: Vec::new(), sockets_are_lost: true });
    script.gives(Command::Reads { node: NODE, reads: Reads::HERE, witness: false });
    script.gives(Command::Agree { version, nodes: vec![NODE] });
    script
}

/// The time by which the records are asked to fire deadlines.
fn deadline_time(script: &mut Script) -> Millis {
    let (id, subject) = (script.next_command(), DEADLINES.into());
    let entry = Entry::new(None, id, Care::Repeatable, subject, Wire::default());
    script.gives(Command::Entry(Box::new(entry)));
    let [Record::Entry(entered)] = &script.last.records[..] else { panic!("one entry") };
    entered.at
}

#[test]
fn after_a_jump_deadlines_and_deletions_wait_for_its_confirmation() {
    let mut script = of_version(5);
    let jump = Jump { from: script.now, to: script.now.plus_ms(YEAR_MS) };
    let period = Period { from: Millis(0), before: jump.from };
    let expire = Command::Expire { period, due: jump.from.plus_seconds(86_400) };
    script.now = jump.to;
    assert_eq!(script.gives(expire.clone()), Reply::Already, "the very first command");
    assert_eq!(deadline_time(&mut script), jump.from);
    assert_eq!(Center::load(&script.center.save()).unwrap().clock_jump(), Some(jump));
    script.gives(Command::SetClock);
    assert_eq!((script.center.clock_jump(), deadline_time(&mut script)), (None, jump.to));
    assert_eq!(script.gives(expire), Reply::Done);
}

#[test]
fn a_week_is_no_jump_and_version_4_knows_none() {
    for (version, gap) in [(5, GAP_MS_MAX), (4, YEAR_MS)] {
        let mut script = of_version(version);
        script.now = script.now.plus_ms(gap);
        assert_eq!((deadline_time(&mut script), script.center.clock_jump()), (script.now, None));
    }
    assert!(Command::SetClock.encode(4).is_err());
}

#[test]
fn a_conversation_keeps_its_length_and_a_caller_their_timeout_when_the_time_is_set() {
    for step in [-YEAR_MS.cast_signed(), -20_000, YEAR_MS.cast_signed()] {
        let mut script = of_version(5);
        script.signs_in("ana", 11);
        script.is_ready("ana");
        let talking = script.talks_with("ana");
        let waiting = script.dials("sales");
        script.after_seconds(30);
        script.gives(Command::Tick);
        script.now = Millis(script.now.0.saturating_add_signed(step));
        script.gives(Command::SetClock);
        assert_eq!((script.center.at(), script.center.clock_jump()), (script.now, None));
        script.after_seconds(89);
        assert!(!script.call(waiting).has_ended(), "it may wait for 120 s");
        script.after_seconds(1);
        assert!(script.call(waiting).has_ended());
        script.caller_hangs_up(talking);
        assert_eq!((script.cdr().talk_ms, script.cdr().ended), (120_000, script.now));
    }
}

#[test]
fn ten_hours_with_the_cluster_off_count_for_no_state_from_version_6_on() {
    for (version, expected) in [(6, [120, 150]), (5, [36_120, 36_150])] {
        let mut script = of_version(version);
        for (name, session) in [("ana", 11), ("cyd", 12)] {
            script.signs_in(name, session);
            script.is_ready(name);
        }
        script.after_seconds(120);
        script.gives(Command::Tick);
        script.now = script.now.plus_seconds(36_000);
        assert!(script.tries(Command::Drain { node: NODE }).is_err());
        script.signs_out("ana");
        let mut records = script.last.records.clone();
        script.after_seconds(30);
        script.signs_out("cyd");
        records.append(&mut script.last.records);
        let seconds = ["ana", "cyd"].map(|name| {
            let own = records.iter().filter_map(|record| {
                let Record::Stint(stint) = record else { return None };
                (stint.agent.as_str() == name).then(|| stint.ended.since_ms(stint.began))
            });
            own.sum::<u64>() / 1_000
        });
        assert_eq!(seconds, expected);
    }
}
