//! Which agent gets which waiting task: by the seats, ranks, strategies and precedence that `acd` has for calls.
//!
//! A lane is one medium of one queue, with pools of those who have room for it. It is made when its first task comes, so
//! a centre of calls alone pays nothing. After each command no task waits that somebody may take.
//!
//! No task passes a caller of its queue: it goes to nobody whom it would keep from that call. Without this, who always
//! has one chat left would never be free for a call. All here is an index.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::acd::Field;
use crate::agent::After;
use crate::directory::{LEVEL_MAX, QueueConfig, Skills, meets};
use crate::queue::{Line, Place, Pool, Queue};
use crate::ranked::{Key, Ranked, mix};
use crate::seats::{Seat, Standing, rank};
use crate::state::Due;
use crate::task::{Medium, Roster, Task, TaskId};
use crate::turn::Turn;
use crate::{AgentId, AgentState, CallId, Center, Index, Link, Millis, QueueId, Violation};

/// A task's place, which compares with a caller's [`Place`] by its first two.
type Spot = (u64, Index, TaskId);

/// The number of a queue, and a medium.
pub(crate) type LaneId = (usize, Medium);

/// Where a contact stands for an agent: by their preference of queues, then priority, then the earlier commit.
pub(crate) type Claim = (Reverse<u8>, Reverse<u64>, Index);

impl Key for Spot {
    fn scatter(&self) -> u64 {
        let (TaskId::Conversation(number) | TaskId::Order(number)) = self.2;
        mix(number as u64 ^ self.1.rotate_left(32))
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Lanes {
    /// By the numbers of queues.
    lanes: Vec<[Option<Lane>; 3]>,
    /// Tasks in all of them.
    waiting: usize,
    held: BTreeMap<AgentId, BTreeSet<TaskId>>,
    /// Who has room for something. Kept once there is a lane.
    rooms: BTreeMap<AgentId, Room>,
    /// The skills of those who have certificates, with these.
    skills: BTreeMap<AgentId, Skills>,
}

#[derive(Clone, Debug)]
struct Lane {
    /// By ring and needs. None is empty.
    lines: BTreeMap<(u8, Arc<Skills>), BTreeSet<Spot>>,
    spots: Ranked<Spot>,
    /// For each ring: all who have room, and those of them whom it would keep from no call.
    pools: Vec<[Pool; 2]>,
    during_calls: bool,
}

/// What an agent can be given.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Room {
    standing: Standing,
    is_in_call: bool,
    /// For each medium, in how many of a ring's two pools they stand.
    pools: [usize; 3],
}

/// A task and who is to get it, in the order in which such are done.
type Match = (Claim, TaskId, AgentId);

impl Lane {
    fn pools_of(&mut self, seat: &Seat, room: &Room, medium: Medium) -> &mut [Pool] {
        let count =
            if room.is_in_call && !self.during_calls { 0 } else { room.pools[medium as usize] };
        self.pools.get_mut(usize::from(seat.ring)).map_or(&mut [], |pools| &mut pools[..count])
    }

    fn seat(&mut self, agent: &AgentId, seat: &Seat, room: &Room, medium: Medium) {
        for pool in self.pools_of(seat, room, medium) {
            pool.insert((rank(seat, &room.standing), agent.clone()), seat.member.weight.into());
        }
    }
}

impl Center {
    /// A task, while somebody has to act on it.
    #[must_use]
    pub fn task(&self, id: TaskId) -> Option<&Task> {
        self.tasks.all.get(&id)
    }

    /// All of them.
    pub fn tasks(&self) -> impl ExactSizeIterator<Item = (&TaskId, &Task)> {
        self.tasks.all.iter()
    }

    /// The serial of the last want that was done.
    #[must_use]
    pub fn wants_through(&self) -> u64 {
        self.tasks.through
    }

    /// How much people take.
    #[must_use]
    pub fn roster(&self) -> &Arc<Roster> {
        &self.tasks.roster
    }

    /// The place of a waiting task among the callers of its queue and the tasks of its medium, from 1.
    #[must_use]
    pub fn task_position(&self, id: TaskId) -> Option<usize> {
        let ((number, medium), _, spot) = self.spot_of(id, self.task(id)?)?;
        let callers = self.queues.at(number)?.ahead_of(Place {
            after: spot.0,
            ticket: spot.1,
            call: CallId(0),
        });
        Some(callers + self.lane((number, medium))?.spots.before(&spot).0 as usize + 1)
    }

    /// What a person knows, with what they have passed.
    pub(crate) fn skills_of(&self, agent: &AgentId) -> Option<&Skills> {
        self.lanes.skills.get(agent).or_else(|| Some(&self.config_of(agent)?.skills))
    }

    pub(crate) fn held_by(&self, agent: &AgentId) -> impl Iterator<Item = (TaskId, &Task)> {
        let held = self.lanes.held.get(agent).into_iter().flatten();
        held.filter_map(|id| Some((*id, self.task(*id)?)))
    }

    /// The points that a person's tasks take, and how many there are of each medium.
    fn burden(&self, agent: &AgentId) -> (u32, [u16; 3]) {
        let (shares, mut counts) = (self.tasks.roster.capacity(agent).shares, [0u16; 3]);
        let mut points = 0;
        for (_, task) in self.held_by(agent) {
            let medium = task.ask.medium as usize;
            counts[medium] = counts[medium].saturating_add(1);
            points += u32::from(shares[medium].points);
        }
        (points, counts)
    }

    pub(crate) fn has_room_for_call(&self, agent: &AgentId) -> bool {
        !self.lanes.held.contains_key(agent) || {
            let capacity = self.tasks.roster.capacity(agent);
            self.burden(agent).0 + u32::from(capacity.call) <= capacity.points.into()
        }
    }

    /// Whether a person can be given a task of this queue now.
    pub(crate) fn has_room(&self, agent: &AgentId, queue: &QueueId, medium: Medium) -> bool {
        self.room_of(agent).is_some_and(|room| {
            room.pools[medium as usize] > 0
                && (!room.is_in_call || self.is_given_during_calls(queue, medium))
        })
    }

    fn is_given_during_calls(&self, queue: &QueueId, medium: Medium) -> bool {
        self.tasks.roster.during_calls.get(queue).is_some_and(|media| media.contains(&medium))
    }

    fn room_of(&self, id: &AgentId) -> Option<Room> {
        let agent = self.agents.get(id)?;
        let is_in_call =
            agent.state.call().is_some() || matches!(agent.state, AgentState::WrapUp { .. });
        let is_willing = match is_in_call {
            true => agent.after == After::Ready,
            false => matches!(agent.state, AgentState::Ready { .. }),
        };
        if !is_willing || self.sessions.get(&agent.session?)?.link != Link::Live {
            return None;
        }
        let (capacity, (used, counts)) = (self.tasks.roster.capacity(id), self.burden(id));
        let (points, takes_calls) = (u32::from(capacity.points), self.can_ring(id));
        let pools = Medium::ALL.map(|medium| {
            let share = capacity.shares[medium as usize];
            let then = used + u32::from(share.points);
            let hinders =
                takes_calls && share.points > 0 && then + u32::from(capacity.call) > points;
            if counts[medium as usize] >= share.most || then > points {
                0
            } else {
                2 - usize::from(hinders)
            }
        });
        let standing = Standing {
            idle_since: self.tasks.given.get(id).copied().unwrap_or_default().max(agent.idle_since),
            calls: counts.into_iter().map(u32::from).sum(),
            talk_ms: used.into(),
            penalty: agent.shift.penalty,
        };
        (pools != [0; 3]).then_some(Room { standing, is_in_call, pools })
    }

    /// Brings the pools of lanes up to date with an agent.
    pub(crate) fn move_room(&mut self, turn: &mut Turn, id: &AgentId) {
        let has_some = self.lanes.held.contains_key(id) || self.tasks.given.contains_key(id);
        if has_some && !self.agents.get(id).is_some_and(|agent| agent.is_signed_in()) {
            turn.gone.insert(id.clone());
        }
        if self.lanes.lanes.is_empty() {
            return;
        }
        let after = self.room_of(id);
        let before = match after {
            Some(room) => self.lanes.rooms.insert(id.clone(), room),
            None => self.lanes.rooms.remove(id),
        };
        let Some(seats) = self.seats.get(id).filter(|_| before != after) else { return };
        for seat in seats.iter() {
            let Some(lanes) = self.lanes.lanes.get_mut(seat.number) else { continue };
            for (medium, lane) in Medium::ALL.into_iter().zip(lanes) {
                let Some(lane) = lane else { continue };
                if let Some(room) = &before {
                    for pool in lane.pools_of(seat, room, medium) {
                        pool.remove(&(rank(seat, &room.standing), id.clone()));
                    }
                }
                if let Some(room) = &after {
                    lane.seat(id, seat, room, medium);
                    if !lane.lines.is_empty() {
                        turn.stirred.insert((seat.number, medium));
                    }
                }
            }
        }
    }

    fn lane(&self, (number, medium): LaneId) -> Option<&Lane> {
        self.lanes.lanes.get(number)?[medium as usize].as_ref()
    }

    fn open_lane(&mut self, (number, medium): LaneId, queue: &QueueId) -> &mut Lane {
        if self.lanes.lanes.is_empty() {
            let rooms = self.agents.keys().filter_map(|id| Some((id.clone(), self.room_of(id)?)));
            self.lanes.rooms = rooms.collect();
        }
        if self.lanes.lanes.len() <= number {
            self.lanes.lanes.resize(number + 1, Default::default());
        }
        let rings = self.directory.queues.get(queue).map_or(1, |of| of.distribution.ring_count());
        let during_calls = self.is_given_during_calls(queue, medium);
        self.lanes.lanes[number][medium as usize].get_or_insert_with(|| {
            let pools = vec![Default::default(); rings];
            let mut lane =
                Lane { lines: BTreeMap::new(), spots: Ranked::default(), pools, during_calls };
            for (agent, room) in &self.lanes.rooms {
                let seats = self.seats.get(agent).into_iter().flat_map(|seats| seats.iter());
                seats
                    .filter(|seat| seat.number == number)
                    .for_each(|seat| lane.seat(agent, seat, room, medium));
            }
            lane
        })
    }

    /// Where a task waits. One whose queue is configured no more stands nowhere, until somebody moves it.
    fn spot_of(&self, id: TaskId, task: &Task) -> Option<(LaneId, (u8, Arc<Skills>), Spot)> {
        let ask = &task.ask;
        let config = self.directory.queues.get(&ask.queue).filter(|_| task.holder.is_none())?;
        let ring = task.ring.min(config.distribution.ring_count() as u8 - 1);
        let Line::Ring(ring, needs) = config.line(ring, &ask.needs) else { return None };
        let place = Place::new(ask.priority.saturating_add(config.priority), ask.ticket, CallId(0));
        let after = place.aged(ask.since, config.distribution.age_seconds).after;
        Some((
            (self.queues.number(&ask.queue)?, ask.medium),
            (ring, needs),
            (after, ask.ticket, id),
        ))
    }

    fn deadline_of(&self, task: &Task) -> Option<Millis> {
        let Some(config) =
            self.directory.queues.get(&task.ask.queue).filter(|_| task.holder.is_none())
        else {
            return task.until;
        };
        let next = config.distribution.rings.get(usize::from(task.ring) + 1);
        let widens = next.map(|ring| task.entered.plus_seconds(ring.after_seconds));
        widens.into_iter().chain(config.sends_on(task).map(|(at, _)| at)).min()
    }

    /// The only way to change a task.
    pub(crate) fn set_task(&mut self, turn: &mut Turn, id: TaskId, task: Option<Task>) {
        turn.outcome.touched.tasks.insert(id);
        let before = self.tasks.all.remove(&id);
        if let Some(before) = &before {
            self.move_deadline(|| Due::Task(id), self.deadline_of(before), None);
            if let Some((lane, line, spot)) = self.spot_of(id, before) {
                let lane = self.open_lane(lane, &before.ask.queue);
                lane.spots.remove(&spot);
                remove_from(&mut lane.lines, &line, &spot);
                self.lanes.waiting -= 1;
            }
            before.holder.iter().for_each(|agent| remove_from(&mut self.lanes.held, agent, &id));
        }
        let holder = task.as_ref().and_then(|task| task.holder.clone());
        if let Some(task) = task {
            self.index_task(turn, id, &task);
            self.tasks.all.insert(id, task);
        }
        for agent in before.and_then(|task| task.holder).into_iter().chain(holder) {
            self.move_agent(turn, &agent);
        }
    }

    fn index_task(&mut self, turn: &mut Turn, id: TaskId, task: &Task) {
        self.move_deadline(|| Due::Task(id), None, self.deadline_of(task));
        if let Some(agent) = &task.holder {
            self.lanes.held.entry(agent.clone()).or_default().insert(id);
        } else if let Some((lane, line, spot)) = self.spot_of(id, task) {
            turn.stirred.insert(lane);
            self.lanes.waiting += 1;
            let lane = self.open_lane(lane, &task.ask.queue);
            lane.spots.insert(spot, 1);
            lane.lines.entry(line).or_default().insert(spot);
        }
    }

    /// Forgets all of this but what certificates add, which seats follow from.
    pub(crate) fn clear_lanes(&mut self) {
        let skills = self.tasks.roster.certified.iter().filter_map(|(agent, passed)| {
            let mut skills = self.config_of(agent)?.skills.clone();
            skills.extend(passed.iter().map(|name| (Arc::clone(name), LEVEL_MAX)));
            Some((agent.clone(), skills))
        });
        self.lanes = Lanes { skills: skills.collect(), ..Lanes::default() };
    }

    pub(crate) fn rebuild_lanes(&mut self, turn: &mut Turn) {
        // Those that are held first: they say who has room.
        let mut tasks: Vec<_> = self.tasks().map(|(id, task)| (*id, task.clone())).collect();
        tasks.sort_by_key(|(_, task)| task.holder.is_none());
        tasks.iter().for_each(|(id, task)| self.index_task(turn, *id, task));
    }

    /// Gives tasks until none waits that somebody may take. Before the calls of a command are offered, it leaves an agent
    /// to the caller who comes first for them.
    pub(crate) fn give_tasks(&mut self, turn: &mut Turn, is_before_calls: bool) {
        if self.lanes.waiting == 0 {
            return;
        }
        // A caller who stood before them may be gone.
        let touched = turn.outcome.touched.queues.iter().filter_map(|id| self.queues.number(id));
        let touched = touched.flat_map(|number| Medium::ALL.map(|medium| (number, medium)));
        let stirred: BTreeSet<LaneId> =
            std::mem::take(&mut turn.stirred).into_iter().chain(touched).collect();
        let found = stirred.into_iter().filter_map(|lane| Some((self.match_in(lane)?, lane)));
        let (mut matches, mut left): (BTreeMap<Match, LaneId>, _) =
            (found.collect(), BTreeSet::new());
        while let Some((found, lane)) = matches.pop_first() {
            if self.match_in(lane).as_ref() == Some(&found) {
                let (claim, task, agent) = found;
                if is_before_calls
                    && self.first_call_for(&agent).is_some_and(|(call, ..)| call < claim)
                {
                    left.insert(lane);
                    continue;
                }
                self.give(turn, task, &agent);
            }
            matches.extend(self.match_in(lane).map(|found| (found, lane)));
        }
        turn.stirred = left;
    }

    /// The first task of a lane that somebody may take, and the best of them.
    fn match_in(&self, id: LaneId) -> Option<Match> {
        let lane = self.lane(id).filter(|lane| !lane.lines.is_empty())?;
        let queue = self.queues.at(id.0)?;
        let (config, caller) = (self.directory.queues.get(&queue.id)?, first_caller(queue));
        let matches = lane.lines.iter().filter_map(|((ring, needs), spots)| {
            let spot = *spots.first()?;
            let is_behind = caller.is_some_and(|caller| caller < (spot.0, spot.1));
            let pool = &lane.pools.get(usize::from(*ring))?[usize::from(is_behind)];
            let field = Field { pool, needs, center: self };
            let lot = mix(spot.scatter() ^ self.index);
            Some((spot, self.choose_one(queue, config, &field, lot)?.0))
        });
        let ((_, ticket, task), agent) = matches.min()?;
        let (ask, preference) =
            (&self.task(task)?.ask, config.distribution.member(&agent).preference);
        let priority = ask.priority.saturating_add(config.priority);
        let priority = self.aged_priority(priority, ask.since, config.distribution.age_seconds);
        Some(((Reverse(preference), priority, ticket), task, agent))
    }

    /// Every task is with somebody who is signed in, or waits because nobody may take it.
    pub(crate) fn check_tasks(&self) -> Result<(), Violation> {
        let mut seen = BTreeSet::new();
        for (id, task) in self.tasks() {
            let wrong = |is| Err(Violation::Task { task: *id, is });
            if let Some(agent) = &task.holder {
                if !self.agents.get(agent).is_some_and(|agent| agent.is_signed_in()) {
                    return wrong("with somebody who is not here");
                }
                if !self.held_by(agent).any(|(held, _)| held == *id) {
                    return wrong("not among its holder's");
                }
            }
            let Some((lane, (ring, needs), spot)) = self.spot_of(*id, task) else { continue };
            let caller = self.queues.at(lane.0).and_then(first_caller);
            let is_behind = caller.is_some_and(|caller| caller < (spot.0, spot.1));
            let may_take = |(agent, seats): (&AgentId, &Arc<[Seat]>)| {
                seats.iter().any(|seat| (seat.number, seat.ring) == (lane.0, ring))
                    && self.has_room(agent, &task.ask.queue, lane.1)
                    && self
                        .room_of(agent)
                        .is_some_and(|room| room.pools[lane.1 as usize] > is_behind.into())
                    && self.skills_of(agent).is_some_and(|known| meets(known, &needs))
            };
            if seen.insert((lane, ring, Arc::clone(&needs), is_behind))
                && self.seats.iter().any(may_take)
            {
                return wrong("waiting though somebody has room");
            }
        }
        Ok(())
    }
}

impl QueueConfig {
    /// When a waiting task goes on, and to which queue. Where callers would be let go, it stays.
    pub(crate) fn sends_on(&self, task: &Task) -> Option<(Millis, &QueueId)> {
        let route = self.distribution.detours.wait.as_ref().or(self.overflow.as_ref())?;
        let queue = route.queue().filter(|_| self.max_wait_seconds > 0)?;
        Some((task.entered.plus_seconds(self.max_wait_seconds), queue))
    }
}

/// Of the callers who are offered to nobody and whom any agent may take.
fn first_caller(queue: &Queue) -> Option<(u64, Index)> {
    let plain = queue
        .lines
        .iter()
        .filter(|(line, _)| matches!(line, Line::Ring(_, needs) if needs.is_empty()));
    plain.filter_map(|(_, places)| places.first()).map(|place| (place.after, place.ticket)).min()
}

fn remove_from<K: Ord, V: Ord>(sets: &mut BTreeMap<K, BTreeSet<V>>, key: &K, value: &V) {
    if sets.get_mut(key).is_some_and(|set| set.remove(value) && set.is_empty()) {
        sets.remove(key);
    }
}
