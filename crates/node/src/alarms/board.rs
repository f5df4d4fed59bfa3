//! Decides when an alarm is raised and cleared: a pure state machine without a clock.
//!
//! A condition raises an alarm once it has lasted as long as its kind requires, and clears it once it has been absent for a
//! while. Each time the same alarm returns soon, that delay doubles. A flapping condition thus stays raised instead of waking
//! somebody every minute.

use std::collections::BTreeMap;

use tandem_host::alarms::Condition;
use tandem_protocol::alarm::{Alarm, Kind};

/// How long a condition must be absent before its alarm is cleared: initially, and at most.
const CLEAR_AFTER_MS: u64 = 3_000;
const CLEAR_AFTER_MAX_MS: u64 = 300_000;

/// An alarm that stays clear for this long is forgotten, which resets its delay.
const FORGIVEN_AFTER_MS: u64 = 600_000;

/// The most alarms that are tracked. Alarms concern kinds, nodes and channels, so this is never reached. Beyond it, new alarms
/// are not raised.
const KNOWN_MAX: usize = 4_096;

/// Which alarm a condition belongs to. Each failing channel and emergency call has its own, so that the second one is announced too.
fn key_of(condition: &Condition) -> (Kind, Option<u64>) {
    let is_each = matches!(condition.kind, Kind::ChannelFailing | Kind::EmergencyCall);
    (condition.kind, if is_each { condition.mark } else { condition.about })
}

/// A change of an alarm's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Raised(Kind, Alarm),
    Cleared(Kind, Alarm),
}

/// The state of all tracked alarms.
#[derive(Debug)]
pub(super) struct Board {
    node: u64,
    known: BTreeMap<(Kind, Option<u64>), Known>,
}

#[derive(Debug)]
struct Known {
    /// How often it was raised since it was last forgotten.
    raises: u32,
    state: State,
}

#[derive(Debug)]
enum State {
    /// The condition has held since this time, but the alarm is not raised yet.
    Coming { since: u64 },
    /// The alarm is raised. `gone` is when its condition disappeared, if it has.
    Raised { alarm: Alarm, gone: Option<u64> },
    /// The alarm was cleared at this time.
    Quiet { since: u64 },
}

impl Board {
    pub(super) fn new(node: u64) -> Self {
        Self { node, known: BTreeMap::new() }
    }

    /// Takes all conditions that hold now. `now` is monotonic; `wall` is for display.
    pub(super) fn observe(
        &mut self,
        (now, wall): (u64, u64),
        conditions: &[Condition],
    ) -> Vec<Change> {
        let mut changes = Vec::new();
        for condition in conditions {
            changes.extend(self.holds((now, wall), condition));
        }
        for (key, known) in &mut self.known {
            if !conditions.iter().any(|condition| key_of(condition) == *key) {
                changes.extend(known.is_gone(now, key.0));
            }
        }
        self.known.retain(|_, known| match &known.state {
            State::Quiet { since } => now - since < FORGIVEN_AFTER_MS,
            State::Coming { .. } | State::Raised { .. } => true,
        });
        changes
    }

    /// Everything that is raised, by kind.
    pub(super) fn raised(&self) -> impl Iterator<Item = (Kind, &Alarm)> {
        self.known.iter().filter_map(|((kind, _), known)| match &known.state {
            State::Raised { alarm, .. } => Some((*kind, alarm)),
            State::Coming { .. } | State::Quiet { .. } => None,
        })
    }

    fn holds(&mut self, (now, wall): (u64, u64), condition: &Condition) -> Option<Change> {
        let (node, facts) = (self.node, condition.kind.facts());
        let key = key_of(condition);
        if self.known.len() >= KNOWN_MAX && !self.known.contains_key(&key) {
            return None;
        }
        let new = || Known { raises: 0, state: State::Coming { since: now } };
        let known = self.known.entry(key).or_insert_with(new);
        if let State::Quiet { .. } = known.state {
            known.state = State::Coming { since: now };
        }
        match &mut known.state {
            State::Coming { since } if now - *since >= facts.raise_after_ms => {
                let since = wall.saturating_sub(now - *since);
                let alarm = alarm(node, condition, since);
                known.raises = known.raises.saturating_add(1);
                known.state = State::Raised { alarm: alarm.clone(), gone: None };
                Some(Change::Raised(condition.kind, alarm))
            }
            State::Raised { alarm, gone } => {
                alarm.detail.clone_from(&condition.detail);
                *gone = None;
                None
            }
            State::Coming { .. } | State::Quiet { .. } => None,
        }
    }
}

impl Known {
    fn is_gone(&mut self, now: u64, kind: Kind) -> Option<Change> {
        match &mut self.state {
            State::Coming { .. } => {
                self.state = State::Quiet { since: now };
                None
            }
            State::Quiet { .. } => None,
            State::Raised { alarm, gone } => {
                let since = *gone.get_or_insert(now);
                let twice = self.raises.saturating_sub(1).min(16);
                let after = (CLEAR_AFTER_MS << twice).min(CLEAR_AFTER_MAX_MS);
                if now - since < after {
                    return None;
                }
                let alarm = alarm.clone();
                self.state = State::Quiet { since: now };
                Some(Change::Cleared(kind, alarm))
            }
        }
    }
}

fn alarm(node: u64, condition: &Condition, since: u64) -> Alarm {
    let facts = condition.kind.facts();
    let about = condition.about.unwrap_or(node);
    let id = match condition.mark {
        Some(mark) => format!("{}-{about}-{mark}", facts.name),
        None => format!("{}-{about}-by-{node}-{since}", facts.name),
    };
    Alarm {
        id,
        name: facts.name.to_owned(),
        severity: facts.severity,
        about: condition.about,
        node,
        since,
        detail: condition.detail.clone(),
        action: facts.action.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A board and its clock.
    struct Script {
        board: Board,
        now: u64,
    }

    const WALL: u64 = 1_780_000_000_000;

    impl Script {
        fn new() -> Self {
            Self { board: Board::new(2), now: 1_000 }
        }

        /// Advances the clock and observes these conditions. Returns what was raised and cleared.
        fn after_ms(&mut self, ms: u64, conditions: &[Condition]) -> (Vec<String>, Vec<String>) {
            self.now += ms;
            let (mut raised, mut cleared) = (Vec::new(), Vec::new());
            for change in self.board.observe((self.now, WALL + self.now), conditions) {
                match change {
                    Change::Raised(_, alarm) => raised.push(alarm.id),
                    Change::Cleared(_, alarm) => cleared.push(alarm.id),
                }
            }
            (raised, cleared)
        }
    }

    fn condition(kind: Kind, about: Option<u64>, mark: Option<u64>) -> Condition {
        Condition { kind, about, detail: "so it is".into(), mark }
    }

    fn nothing() -> (Vec<String>, Vec<String>) {
        (Vec::new(), Vec::new())
    }

    #[test]
    fn a_missed_node_is_alarmed_in_a_while_and_cleared_when_it_is_back_for_a_while() {
        let mut script = Script::new();
        let missed = [condition(Kind::NodeMissed, Some(3), Some(17))];
        let id = vec!["node-missed-3-17".to_owned()];
        assert_eq!(script.after_ms(0, &missed), nothing());
        assert_eq!(script.after_ms(9_999, &missed), nothing());
        assert_eq!(script.after_ms(1, &missed), (id.clone(), vec![]));
        assert_eq!(script.after_ms(200, &missed), nothing());
        assert_eq!(script.after_ms(200, &[]), nothing());
        assert_eq!(script.after_ms(CLEAR_AFTER_MS - 1, &[]), nothing());
        assert_eq!(script.after_ms(1, &[]), (vec![], id));
        assert_eq!(script.board.raised().count(), 0);
    }

    #[test]
    fn an_election_is_no_alarm_and_a_lasting_want_of_a_leader_is() {
        let mut script = Script::new();
        let none = [condition(Kind::NoLeader, None, None)];
        assert_eq!(script.after_ms(0, &none), nothing());
        assert_eq!(script.after_ms(600, &none), nothing());
        assert_eq!(script.after_ms(200, &[]), nothing());
        assert_eq!(script.after_ms(0, &none), nothing());
        assert_eq!(script.after_ms(9_999, &none), nothing());
        let (raised, _) = script.after_ms(1, &none);
        let began = WALL + 1_800;
        assert_eq!(raised, [format!("no-leader-2-by-2-{began}")]);
        let (_, alarm) = script.board.raised().next().unwrap();
        assert_eq!((alarm.since, alarm.about, alarm.node), (began, None, 2));
    }

    #[test]
    fn what_flaps_has_to_be_gone_for_longer_each_time_and_is_forgiven_in_the_end() {
        let mut script = Script::new();
        let low = [condition(Kind::DiskLow, None, None)];
        for round in 0..4 {
            assert_eq!(script.after_ms(1, &low).0.len(), 1, "round {round}");
            script.after_ms(1, &[]);
            let after = CLEAR_AFTER_MS << round;
            assert_eq!(script.after_ms(after - 1, &[]), nothing(), "round {round}");
            assert_eq!(script.after_ms(1, &[]).1.len(), 1, "round {round}");
        }
        // A condition that comes and goes within that time does not end the alarm.
        script.after_ms(1, &low);
        for _ in 0..20 {
            assert_eq!(script.after_ms(2_000, &[]), nothing());
            assert_eq!(script.after_ms(2_000, &low), nothing());
        }
        script.after_ms(1, &[]);
        assert_eq!(script.after_ms(CLEAR_AFTER_MAX_MS, &[]).1.len(), 1);
        script.after_ms(FORGIVEN_AFTER_MS, &[]);
        script.after_ms(1, &low);
        script.after_ms(1, &[]);
        assert_eq!(script.after_ms(CLEAR_AFTER_MS, &[]).1.len(), 1);
    }

    #[test]
    fn each_failing_channel_has_its_own_alarm() {
        let mut script = Script::new();
        let both = [7, 8].map(|mark| condition(Kind::ChannelFailing, Some(1), Some(mark)));
        script.after_ms(0, &both[..1]);
        assert_eq!(script.after_ms(5_000, &both).0, ["channel-failing-1-7"]);
        assert_eq!(script.after_ms(5_000, &both[1..]).0, ["channel-failing-1-8"]);
        assert_eq!(script.after_ms(CLEAR_AFTER_MS, &both[1..]).1, ["channel-failing-1-7"]);
    }

    #[test]
    fn two_nodes_name_the_same_loss_alike_and_the_next_one_otherwise() {
        let seen_by = |node, mark| {
            let mut board = Board::new(node);
            let missed = [condition(Kind::NodeMissed, Some(3), Some(mark))];
            assert_eq!(board.observe((5, WALL), &missed), []);
            let changes = board.observe((10_005, WALL), &missed);
            match &changes[..] {
                [Change::Raised(_, alarm)] => alarm.id.clone(),
                other => panic!("{other:?}"),
            }
        };
        assert_eq!(seen_by(1, 17), seen_by(2, 17));
        assert_ne!(seen_by(1, 17), seen_by(1, 40));
    }
}
