//! Where agents can be offered calls, and how they stand there.
//!
//! A seat is a ring of a queue that an agent belongs to: it follows from the directory alone and
//! is rebuilt with it. An agent who is ready stands in the pool of each of their seats, at the
//! rank that the queue's strategy gives.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::availability::Work;
use crate::directory::{AgentConfig, Member, Strategy, meets};
use crate::queue::{Pool, Rank};
use crate::state::Due;
use crate::turn::Turn;
use crate::{AgentId, AgentState, Center, Millis, QueueId};

/// A ring of a queue that an agent belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Seat {
    pub(crate) queue: QueueId,
    /// The same: see [`crate::queues::Queues`].
    pub(crate) number: usize,
    pub(crate) ring: u8,
    pub(crate) strategy: Strategy,
    pub(crate) age_seconds: u32,
    pub(crate) member: Member,
    /// The sum of the agent's levels in the skills that the queue's first ring asks for.
    pub(crate) level: u32,
}

/// What strategies compare of an agent who can be offered calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Standing {
    pub(crate) idle_since: Millis,
    pub(crate) calls: u32,
    pub(crate) talk_ms: u64,
    pub(crate) penalty: u8,
}

/// How an agent stands in the other indexes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct AgentMarks {
    pub(crate) deadline: Option<Millis>,
    /// Set when the agent can be offered calls.
    pub(crate) standing: Option<Standing>,
    /// What the agent is to the staff of their queues.
    pub(crate) presence: Presence,
}

/// What an agent is to the staff of their queues.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Presence {
    /// Not here.
    #[default]
    Away,
    /// Signed in, and not ready.
    SignedIn,
    /// Signed in, and ready for calls when nothing else holds them.
    Available,
}

impl Presence {
    fn counts(self) -> (u32, u32) {
        match self {
            Self::Away => (0, 0),
            Self::SignedIn => (1, 0),
            Self::Available => (1, 1),
        }
    }
}

/// The seats of every agent, those of one queue beside each other.
pub(crate) fn seats_of(center: &Center) -> BTreeMap<AgentId, Arc<[Seat]>> {
    seats_of_some(center, center.directory.agents.iter())
}

fn seats_of_some<'a>(
    center: &Center,
    people: impl Iterator<Item = (&'a AgentId, &'a AgentConfig)>,
) -> BTreeMap<AgentId, Arc<[Seat]>> {
    let Center { directory, queues, .. } = center;
    let mut guests: BTreeMap<&QueueId, Vec<(&QueueId, u8)>> = BTreeMap::new();
    for (id, config) in &directory.queues {
        for (number, ring) in (0..).zip(&config.distribution.rings) {
            for lender in &ring.queues {
                guests.entry(lender).or_default().push((id, number));
            }
        }
    }
    let seats = people.map(|(agent, person)| {
        let mut places: BTreeMap<(&QueueId, u8), Member> = BTreeMap::new();
        for served in &person.queues {
            let Some(queue) = directory.queues.get(served) else { continue };
            let member = queue.distribution.member(agent);
            for guest in guests.get(served).into_iter().flatten() {
                places.entry(*guest).or_insert(member);
            }
        }
        for served in &person.queues {
            let Some(queue) = directory.queues.get(served) else { continue };
            let rings = (0..).take(queue.distribution.ring_count());
            let member = queue.distribution.member(agent);
            places.extend(rings.map(|ring| ((served, ring), member)));
        }
        let skills = center.skills_of(agent).unwrap_or(&person.skills);
        let seats = places.into_iter().filter_map(|((queue, ring), member)| {
            let config = directory.queues.get(queue)?;
            let (strategy, age_seconds) = (config.strategy, config.distribution.age_seconds);
            let (number, rings) = (queues.number(queue)?, &config.distribution.rings);
            let asks = rings.get(usize::from(ring)).map(|ring| &ring.skills);
            if !asks.is_none_or(|asked| meets(skills, asked)) {
                return None;
            }
            let first = rings.first().into_iter().flat_map(|ring| ring.skills.keys());
            let level = first.filter_map(|skill| skills.get(skill)).copied();
            let level = level.map(u32::from).sum();
            let queue = queue.clone();
            Some(Seat { queue, number, ring, strategy, age_seconds, member, level })
        });
        (agent.clone(), seats.collect())
    });
    seats.collect()
}

/// How good a choice an agent is in one of their seats. Lower is better.
#[must_use]
pub(crate) fn rank(seat: &Seat, standing: &Standing) -> Rank {
    let penalty = u16::from(seat.member.penalty) + u16::from(standing.penalty);
    let idle_since = standing.idle_since.0;
    let (by, then) = match seat.strategy {
        Strategy::LongestIdle | Strategy::RingAll => (idle_since, 0),
        Strategy::FewestCalls => (standing.calls.into(), idle_since),
        Strategy::LeastTalkTime => (standing.talk_ms, idle_since),
        Strategy::RoundRobin | Strategy::Linear => (seat.member.rank.into(), 0),
        Strategy::WeightedRandom => (0, 0),
        Strategy::HighestLevel => (u64::from(u32::MAX - seat.level), idle_since),
    };
    Rank { penalty, by, then }
}

impl Center {
    /// Whether this person is in the directory, and no other index than the seats depends on their entry.
    pub(crate) fn is_only_in_seats(&self, id: &AgentId) -> bool {
        self.directory.agents.contains_key(id)
            && !self.agent_marks.contains_key(id)
            && !self.roster().certified.contains_key(id)
    }

    /// Follows a change of people who are [only in the seats](Self::is_only_in_seats).
    pub(crate) fn reseat(&mut self, turn: &mut Turn, people: &[AgentId]) {
        let entries = people.iter().filter_map(|id| self.directory.agents.get_key_value(id));
        let seats = seats_of_some(self, entries);
        self.seats.extend(seats);
        people.iter().for_each(|id| self.move_agent(turn, id));
        self.seat_freed(turn);
    }

    /// Brings the indexes up to date with an agent, their session and their configuration.
    pub(crate) fn move_agent(&mut self, turn: &mut Turn, id: &AgentId) {
        self.move_room(turn, id);
        let after = self.marks_of(id);
        let before = self.agent_marks.get(id).copied().unwrap_or_default();
        if before == after {
            return;
        }
        if after == AgentMarks::default() {
            self.agent_marks.remove(id);
        } else {
            self.agent_marks.insert(id.clone(), after);
        }
        self.move_deadline(|| Due::Agent(id.clone()), before.deadline, after.deadline);
        if before.presence != after.presence {
            self.count_staff(turn, id, before.presence, after.presence);
        }
        if before.standing == after.standing {
            return;
        }
        if let Some(standing) = before.standing
            && !turn.unseated.remove(id)
        {
            self.each_pool(turn, id, |pool, rank, _| {
                pool.remove(&(rank(&standing), id.clone()));
            });
        }
        if after.standing.is_some() {
            turn.freed.insert(id.clone());
            turn.unseated.insert(id.clone());
        }
    }

    /// Lets those who became free stand in the pools of their seats, each in their place.
    pub(crate) fn seat_freed(&mut self, turn: &mut Turn) {
        for id in std::mem::take(&mut turn.unseated) {
            let marks = self.agent_marks.get(&id);
            let Some(standing) = marks.and_then(|marks| marks.standing) else { continue };
            self.each_pool(turn, &id, |pool, rank, weight| {
                pool.insert((rank(&standing), id.clone()), weight);
            });
        }
    }

    /// Changes the pool of each seat of an agent, who is ranked and weighted there like this.
    fn each_pool(
        &mut self,
        turn: &mut Turn,
        id: &AgentId,
        change: impl Fn(&mut Pool, &dyn Fn(&Standing) -> Rank, u32),
    ) {
        let Some(seats) = self.seats.get(id).cloned() else { return };
        for seat in seats.iter() {
            let queue = self.queues.at_mut(seat.number);
            let Some(pool) = queue.and_then(|queue| queue.pool_mut(seat.ring)) else { continue };
            change(pool, &|standing| rank(seat, standing), seat.member.weight.into());
            if seat.ring == 0 {
                turn.outcome.touched.queues.insert(seat.queue.clone());
            }
        }
    }

    /// An agent came, left, or went on a break: their queues have other staff, and may have too
    /// little for their callers to stay.
    fn count_staff(&mut self, turn: &mut Turn, id: &AgentId, before: Presence, after: Presence) {
        let directory = Arc::clone(&self.directory);
        let Some(config) = directory.agents.get(id) else { return };
        let ((here, free), (here_now, free_now)) = (before.counts(), after.counts());
        for served in &config.queues {
            let Some(queue) = self.queues.get_mut(served) else { continue };
            queue.staff.signed_in = queue.staff.signed_in + here_now - here;
            queue.staff.available = queue.staff.available + free_now - free;
            turn.restaffed.insert(served.clone());
        }
    }

    fn marks_of(&self, id: &AgentId) -> AgentMarks {
        let Some(agent) = self.agents.get(id) else { return AgentMarks::default() };
        let standing = self.availability(agent, Work::Queue).is_ok().then_some(Standing {
            idle_since: agent.idle_since,
            calls: agent.shift.calls,
            talk_ms: agent.shift.talk_ms,
            penalty: agent.shift.penalty,
        });
        let presence = match agent.state {
            AgentState::LoggedOut { .. } => Presence::Away,
            AgentState::NotReady { .. } => Presence::SignedIn,
            AgentState::Ready { .. }
            | AgentState::Reserved { .. }
            | AgentState::Ringing { .. }
            | AgentState::Talking { .. }
            | AgentState::Held { .. }
            | AgentState::WrapUp { .. } => Presence::Available,
        };
        AgentMarks { deadline: agent.deadline(), standing, presence }
    }
}
