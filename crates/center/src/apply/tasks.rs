//! What happens to tasks: the records want them distributed, agents get them, leave them lying, or go home.
//!
//! A task is never let go: whatever goes wrong, it waits.

use std::sync::Arc;

use super::at_most;
use super::enqueue::closed_or_deserted;
use crate::agent::reasons;
use crate::directory::{OVERFLOWS_MAX, SKILLS_MAX};
use crate::task::{
    Ask, Medium, Moved, ROSTER_BYTES_MAX, Roster, Task, TaskId, WANTS_MAX, Want, Whom,
};
use crate::turn::Turn;
use crate::{AgentId, AgentState, Center, Millis, Record, Rejected, Reply};

impl Center {
    pub(super) fn take_wants(
        &mut self,
        turn: &mut Turn,
        wants: Vec<Want>,
    ) -> Result<Reply, Rejected> {
        at_most("list of wants", wants.len(), WANTS_MAX)?;
        let needs = wants.iter().filter_map(|want| Some(want.ask.as_ref()?.needs.len()));
        at_most("list of skills", needs.max().unwrap_or_default(), SKILLS_MAX)?;
        let mut reply = Reply::Already;
        for Want { serial, task: id, ask } in wants {
            if serial <= self.tasks.through {
                continue;
            }
            (self.tasks.through, reply) = (serial, Reply::Done);
            let before = self.task(id).map(|task| task.ask.queue.clone());
            self.set_task(turn, id, None);
            let Some(mut ask) = ask else { continue };
            let is_here = |agent| self.agents.get(agent).is_some_and(|agent| agent.is_signed_in());
            let (holder, rather) = match &ask.whom {
                Whom::Held(agent) => (Some(agent).filter(|agent| is_here(*agent)).cloned(), None),
                Whom::Rather(agent) if self.has_room(agent, &ask.queue, ask.medium) => {
                    (None, Some(agent.clone()))
                }
                Whom::Rather(_) | Whom::Anybody => (None, None),
            };
            let mut is_news = matches!(ask.whom, Whom::Held(_)) && holder.is_none();
            if holder.is_none() && rather.is_none() && before.as_ref() != Some(&ask.queue) {
                is_news |= self.send_past_closed_doors(&mut ask, turn.at);
            }
            let task = Task { serial, ask, entered: turn.at, ring: 0, holder, until: None };
            match is_news {
                true => self.move_task(turn, id, task),
                false => self.set_task(turn, id, Some(task)),
            }
            rather.inspect(|agent| self.give(turn, id, agent));
        }
        Ok(reply)
    }

    /// A chat that comes to a queue which is closed or lacks agents goes where a caller would, if that ends in a queue which
    /// takes it. Mails and orders can wait for their own people. Says whether it has gone.
    fn send_past_closed_doors(&self, ask: &mut Ask, at: Millis) -> bool {
        let directory = &self.directory;
        let takes = || {
            let mut queue = &ask.queue;
            for _ in 0..=OVERFLOWS_MAX {
                let (config, live) = (directory.queues.get(queue)?, self.queues.get(queue)?);
                match closed_or_deserted(directory, config, live, at) {
                    Some((_, way, _)) => queue = way?.queue()?,
                    None => return Some(queue.clone()),
                }
            }
            None
        };
        let other = takes().filter(|queue| ask.medium == Medium::Chat && *queue != ask.queue);
        other.map(|queue| ask.queue = queue).is_some()
    }

    pub(super) fn take_roster(
        &mut self,
        turn: &mut Turn,
        roster: Roster,
    ) -> Result<Reply, Rejected> {
        let bytes = tandem_codec::canonical(&roster).len();
        at_most("roster", bytes, ROSTER_BYTES_MAX)?;
        if *self.tasks.roster == roster {
            return Ok(Reply::Already);
        }
        self.tasks.roster = Arc::new(roster);
        self.rebuild_indexes(turn);
        turn.outcome.touched.directory = true;
        turn.outcome.touched.queues.extend(self.queues.keys().cloned());
        Ok(Reply::Done)
    }

    pub(crate) fn give(&mut self, turn: &mut Turn, id: TaskId, agent: &AgentId) {
        let Some(task) = self.task(id).cloned() else { return };
        let share = self.tasks.roster.capacity(agent).shares[task.ask.medium as usize];
        let until = Some(turn.at.plus_seconds(share.open_seconds));
        if let Some(queue) = self.queues.get_mut(&task.ask.queue) {
            queue.memory.last_offered = Some(agent.clone());
            turn.outcome.touched.queues.insert(queue.id.clone());
        }
        self.tasks.given.insert(agent.clone(), turn.at);
        turn.outcome.touched.given.insert(agent.clone());
        self.move_task(turn, id, Task { holder: Some(agent.clone()), until, ..task });
    }

    /// Changes a task, and tells the records.
    fn move_task(&mut self, turn: &mut Turn, id: TaskId, task: Task) {
        let (queue, holder) = (task.ask.queue.clone(), task.holder.clone());
        let moved = Moved { task: id, serial: task.serial, queue, holder, at: turn.at };
        turn.outcome.records.push(Record::Moved(Box::new(moved)));
        self.set_task(turn, id, Some(task));
    }

    /// Those who have left give back what they had.
    pub(super) fn take_back(&mut self, turn: &mut Turn) {
        while let Some(agent) = turn.gone.pop_first() {
            if self.agents.get(&agent).is_some_and(|agent| agent.is_signed_in()) {
                continue;
            }
            self.tasks.given.remove(&agent);
            turn.outcome.touched.given.insert(agent.clone());
            let held: Vec<_> = self.held_by(&agent).map(|(id, task)| (id, task.clone())).collect();
            for (id, task) in held {
                self.move_task(turn, id, Task { holder: None, until: None, ..task });
            }
        }
    }

    pub(super) fn task_is_due(&mut self, turn: &mut Turn, id: TaskId) {
        let Some(mut task) = self.task(id).cloned() else { return };
        if let Some(agent) = task.holder.take() {
            // As with a call that rings in vain: it is not to come back at once.
            if self
                .agents
                .get(&agent)
                .is_some_and(|of| matches!(of.state, AgentState::Ready { .. }))
            {
                let (since, reason) = (turn.at, reasons::NO_ANSWER.into());
                self.set_agent(turn, &agent, AgentState::NotReady { since, reason, until: None });
            }
            return self.move_task(turn, id, Task { until: None, ..task });
        }
        let directory = Arc::clone(&self.directory);
        let Some(config) = directory.queues.get(&task.ask.queue) else { return };
        if let Some((_, queue)) = config.sends_on(&task).filter(|(at, _)| *at <= turn.at) {
            (task.ask.queue, task.entered, task.ring) = (queue.clone(), turn.at, 0);
            self.send_past_closed_doors(&mut task.ask, turn.at);
            return self.move_task(turn, id, task);
        }
        task.ring = config.distribution.ring_at(task.entered, turn.at).0;
        self.set_task(turn, id, Some(task));
    }
}
