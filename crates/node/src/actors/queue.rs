//! One actor per queue: its live figures, and the alarms that follow from them.
//!
//! Positions, offers and totals are replicated in [`tandem_center`]. This actor owns what depends on the clock: how
//! long the first caller has waited, and how many callers abandoned recently. A restart resets that count.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ractor::{Actor, ActorProcessingErr, ActorRef};
use tandem_center::QueueId;
use tandem_host::alarms::Condition;
use tandem_protocol::alarm::Kind;
use tandem_settings::clock::unix_ms;

use crate::node::Node;

/// How often a busy queue is looked at. A burst of commits costs one look.
const OBSERVE_EVERY: Duration = Duration::from_secs(1);

/// A wait that raises the alarm: five minutes lose most callers.
const WAIT_MS_MAX: u64 = 300_000;

/// The period over which callers who hang up are counted.
const WINDOW_MS: u64 = 900_000;

/// The share of them that raises the alarm, if more than so many callers came.
const ABANDON_RATIO_MAX: f64 = 0.2;
const CALLERS_MIN: u64 = 20;

/// A message to a queue's actor.
#[derive(Debug)]
pub enum Message {
    /// A commit changed who waits or who is ready.
    Changed,
    /// Time has passed.
    Observe,
    /// Makes the actor panic, to test supervision.
    Panic,
}

/// The behaviour of a queue.
#[derive(Debug)]
pub struct QueueActor;

/// The actor's state.
#[derive(Debug)]
pub struct State {
    node: Arc<Node>,
    queue: QueueId,
    recent: Recent,
    /// A [`Message::Observe`] is on its way.
    observing: bool,
}

/// A queue at one moment.
#[derive(Clone, Copy, Debug, Default)]
struct Sample {
    at: u64,
    first_since: Option<u64>,
    available: u32,
    entered: u64,
    abandoned: u64,
}

/// The samples of the window at which a total had changed, and the last one before it: one a second at most.
#[derive(Debug, Default)]
struct Recent(VecDeque<Sample>);

impl Actor for QueueActor {
    type Msg = Message;
    type State = State;
    type Arguments = (Arc<Node>, QueueId);

    async fn pre_start(
        &self,
        me: ActorRef<Message>,
        (node, queue): Self::Arguments,
    ) -> Result<State, ActorProcessingErr> {
        drop(me.send_message(Message::Changed));
        Ok(State { node, queue, recent: Recent::default(), observing: false })
    }

    async fn post_stop(
        &self,
        _: ActorRef<Message>,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        state.node.alarms.set_of_queue(&state.queue, Vec::new());
        drop(state.node.metrics.queue_abandon_ratio.remove_label_values(&[state.queue.as_str()]));
        Ok(())
    }

    async fn handle(
        &self,
        me: ActorRef<Message>,
        message: Message,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        let is_commit = match message {
            Message::Changed if state.observing => return Ok(()),
            Message::Changed => true,
            Message::Observe => false,
            #[expect(clippy::panic, reason = "the hook that tests of the supervision pull")]
            Message::Panic => panic!("the test hook was pulled"),
        };
        state.observing = state.observe() || is_commit;
        if state.observing {
            drop(me.send_after(OBSERVE_EVERY, || Message::Observe));
        }
        Ok(())
    }
}

impl State {
    /// Publishes the figures and alarms. True while time alone can change them.
    fn observe(&mut self) -> bool {
        let sample = self.node.replica.read_local(|machine| {
            let queue = machine.center().queue(&self.queue)?;
            Some(Sample {
                at: unix_ms(),
                first_since: queue.first_since().map(|since| since.0),
                available: queue.staff().available,
                entered: queue.totals.entered,
                abandoned: queue.totals.abandoned,
            })
        });
        let Some(sample) = sample else { return false };
        // What a starting node replays from its log did not happen now.
        if !self.node.lease.has_held() {
            return true;
        }
        self.recent.add(sample);
        self.node
            .metrics
            .queue_abandon_ratio
            .with_label_values(&[self.queue.as_str()])
            .set(self.recent.abandoned().1);
        self.node
            .alarms
            .set_of_queue(&self.queue, self.recent.conditions(self.queue.as_str(), sample));
        sample.first_since.is_some() || self.recent.0.len() > 1
    }
}

impl Recent {
    fn add(&mut self, now: Sample) {
        let totals = |sample: &Sample| (sample.entered, sample.abandoned);
        if self.0.back().map(totals) != Some(totals(&now)) {
            self.0.push_back(now);
        }
        while self.0.get(1).is_some_and(|second| second.at + WINDOW_MS <= now.at) {
            self.0.pop_front();
        }
    }

    /// How many callers came within the window, and the share that hung up.
    fn abandoned(&self) -> (u64, f64) {
        let Some((first, last)) = self.0.front().zip(self.0.back()) else { return (0, 0.0) };
        let entered = last.entered.saturating_sub(first.entered);
        let abandoned = last.abandoned.saturating_sub(first.abandoned).min(entered);
        (entered, abandoned as f64 / entered.max(1) as f64)
    }

    fn conditions(&self, queue: &str, now: Sample) -> Vec<Condition> {
        // The same at every node, so that the webhook's receiver sees one alarm.
        let mark = now.first_since.unwrap_or(now.at / WINDOW_MS);
        let condition = |kind, detail| Condition { kind, about: None, detail, mark: Some(mark) };
        let waited = now.first_since.map(|since| now.at.saturating_sub(since));
        let (entered, ratio) = self.abandoned();
        if waited.is_some() && now.available == 0 {
            vec![condition(
                Kind::QueueUnserved,
                format!("callers wait in {queue}, and no agent serves it"),
            )]
        } else if let Some(ms) = waited.filter(|ms| *ms > WAIT_MS_MAX) {
            vec![condition(
                Kind::CallersWait,
                format!("a caller has waited in {queue} for {} minutes", ms / 60_000),
            )]
        } else if entered > CALLERS_MIN && ratio > ABANDON_RATIO_MAX {
            let percent = (ratio * 100.0).round();
            vec![condition(
                Kind::CallersWait,
                format!("{percent}% of the last {entered} callers of {queue} hung up"),
            )]
        } else {
            Vec::new()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_queue_without_agents_and_a_long_wait_are_alarms() {
        let waiting = Sample { first_since: Some(0), available: 1, ..Sample::default() };
        let mut recent = Recent::default();
        assert_eq!(sees(&mut recent, Sample { at: 300_000, ..waiting }), [""; 0]);
        assert_eq!(
            sees(&mut recent, Sample { at: 300_001, ..waiting }),
            ["a caller has waited in sales for 5 minutes"]
        );
        assert_eq!(
            sees(&mut recent, Sample { at: 300_002, available: 0, ..waiting }),
            ["callers wait in sales, and no agent serves it"]
        );
    }

    #[test]
    fn callers_who_hung_up_count_for_a_quarter_of_an_hour() {
        let mut recent = Recent::default();
        let mut at = |at, entered, abandoned| {
            sees(&mut recent, Sample { at, entered, abandoned, ..Sample::default() })
        };
        assert_eq!(at(0, 1_000, 900), [""; 0], "what was before the start");
        assert_eq!(at(1_000, 1_020, 920), [""; 0], "too few to tell");
        assert_eq!(at(2_000, 1_040, 920), ["50% of the last 40 callers of sales hung up"]);
        assert_eq!(at(900_999, 1_040, 920).len(), 1);
        assert_eq!(at(901_000, 1_040, 920), [""; 0]);
    }

    fn sees(recent: &mut Recent, sample: Sample) -> Vec<String> {
        recent.add(sample);
        recent.conditions("sales", sample).into_iter().map(|of| of.detail).collect()
    }
}
