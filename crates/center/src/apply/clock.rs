//! Notices an outage or a jump of the log's time, and sets that time without disturbing what is in progress.

use std::sync::Arc;

use crate::clock::{GAP_MS_MAX, Jump, OUTAGE_MS};
use crate::trunk::Bucket;
use crate::turn::Turn;
use crate::{Center, Link, Millis, Record, Reply};

impl Center {
    /// The jump that nobody has confirmed or corrected yet.
    #[must_use]
    pub fn clock_jump(&self) -> Option<Jump> {
        self.clock_jump
    }

    /// The same as a command of this time finds it: that command may be the first one after the jump.
    pub(super) fn clock_jump_at(&self, at: Millis) -> Option<Jump> {
        let is_new = self.version() >= 5 && self.at.0 > 0 && at.since_ms(self.at) > GAP_MS_MAX;
        self.clock_jump.or(is_new.then_some(Jump { from: self.at, to: at }))
    }

    /// The latest time that is known to have come. Deletions and the deadlines of the records go by it.
    pub(super) fn certain_time(&self, turn: &Turn) -> Millis {
        self.clock_jump_at(turn.at).map_or(turn.at, |jump| jump.from)
    }

    /// When the cluster stopped, if this command is the first after an outage.
    pub(super) fn outage_began(&self, turn: &Turn) -> Option<Millis> {
        (turn.at.since_ms(self.at) > OUTAGE_MS && self.version() >= 6).then_some(self.at)
    }

    /// Records the agents' states up to an outage, and lets them begin again after it.
    pub(super) fn skip_outage(&mut self, turn: &mut Turn) {
        if self.outage_began(turn).is_none() {
            return;
        }
        let at = turn.at;
        let signed_in = self.agents.values().filter(|agent| agent.is_signed_in());
        for id in signed_in.map(|agent| agent.id.clone()).collect::<Vec<_>>() {
            self.end_stint(turn, &id);
            self.edit_agent(turn, &id, |agent| agent.entered = at);
        }
    }

    /// The command's own time is right, even if it is earlier than the last one.
    pub(super) fn set_clock(&mut self, turn: &mut Turn) -> Reply {
        let jump = Jump { from: self.at, to: turn.at };
        (self.at, self.clock_jump) = (turn.at, None);
        let adjust = |time: &mut Millis| jump.adjust(time);
        for call in self.calls.values_mut() {
            Arc::make_mut(call).times_mut().into_iter().for_each(|time| jump.shift(time));
        }
        for agent in self.agents.values_mut() {
            Arc::make_mut(agent).times_mut().into_iter().for_each(adjust);
        }
        for session in self.sessions.values_mut() {
            adjust(&mut session.since);
            if let Link::Lost { since, until } = &mut session.link {
                [since, until].into_iter().for_each(adjust);
            }
        }
        for queue in self.queues.rows_mut() {
            queue.memory.next_since.iter_mut().chain(&mut queue.memory.deserted).for_each(adjust);
        }
        for task in self.tasks.all.values_mut() {
            task.until.iter_mut().chain([&mut task.entered, &mut task.ask.since]).for_each(adjust);
        }
        self.tasks.given.values_mut().for_each(adjust);
        for trunk in self.trunks.values_mut() {
            (trunk.incoming, trunk.outgoing) = (Bucket::default(), Bucket::default());
            trunk.rests_until.iter_mut().for_each(adjust);
        }
        self.trunk_standings.values_mut().for_each(|standing| adjust(&mut standing.since));
        self.dialer.follow_clock(turn, jump);
        self.shift_meters_and_bans(jump);
        self.rebuild_indexes(turn);
        self.settle_closings(turn);
        turn.outcome.touched.merge(&self.everything());
        turn.outcome.records.push(Record::ClockSet(jump));
        Reply::Done
    }
}
