//! Nodes come and go: the service addresses of a lost one and the calls on them get new owners,
//! its desks get their grace, and what was its own comes back with it.
//!
//! A drain is a command. If the node decided it alone, the others would go on giving it calls, and
//! after a change of leaders nobody would know.

use super::{at_most, check_wire};
use crate::agent::Link;
use crate::call::Wire;
use crate::event::Happened;
use crate::home::{HOMES_OF_NODE_MAX, Home};
use crate::state::{Files, Node};
use crate::timeline::What;
use crate::turn::Turn;
use crate::version::Reads;
use crate::{Call, CallId, Center, HomeId, LegState, NodeId, Rejected, Reply, SessionId};

/// A node that says that it is up.
#[derive(Debug)]
pub(super) struct Arrival {
    pub(super) node: NodeId,
    pub(super) homes: Vec<(HomeId, Wire)>,
    pub(super) sockets_are_lost: bool,
}

impl Center {
    pub(super) fn node_up(&mut self, turn: &mut Turn, arrival: Arrival) -> Result<Reply, Rejected> {
        let Arrival { node, homes, sockets_are_lost } = arrival;
        at_most("list of homes", homes.len(), HOMES_OF_NODE_MAX)?;
        for (_, address) in &homes {
            check_wire(address)?;
        }
        let known = self.nodes.entry(node).or_default();
        let was_up = std::mem::replace(&mut known.up, true);
        known.witness = false;
        // Whoever was to be stopped has been, and is another process now.
        let has_drained = sockets_are_lost && std::mem::take(&mut known.draining);
        if sockets_are_lost {
            known.reads = Reads::default();
        }
        turn.outcome.touched.nodes.insert(node);
        if sockets_are_lost {
            self.lose_sessions_of(turn, node);
            self.forget_what_it_saw(turn, node);
        }
        let brought_new = self.bring(turn, node, homes);
        if was_up && !brought_new && !has_drained {
            return Ok(Reply::Already);
        }
        if !was_up {
            turn.announce(Happened::NodeChanged { node, up: true });
            self.follow_phones_at(turn, node);
        }
        self.adopt_orphans(turn, 0);
        Ok(Reply::Done)
    }

    pub(super) fn node_lost(&mut self, turn: &mut Turn, node: NodeId, silent_ms: u32) -> Reply {
        let known = self.nodes.entry(node).or_insert(Node { up: true, ..Node::default() });
        if !std::mem::replace(&mut known.up, false) {
            return Reply::Already;
        }
        known.reads = Reads::default();
        turn.outcome.touched.nodes.insert(node);
        turn.announce(Happened::NodeChanged { node, up: false });
        self.follow_phones_at(turn, node);
        self.lose_sessions_of(turn, node);
        self.adopt_orphans(turn, silent_ms);
        Reply::Done
    }

    /// The owner and service address of an outbound call that `node` was asked to place. A node that has drained or just restarted
    /// cannot send SIP while another holds its address, so from version 6 on that one places the call.
    pub(super) fn placement(&self, node: NodeId) -> (NodeId, Option<(HomeId, u32)>) {
        let is_away = self.version() >= 6 && self.home_of(node).is_none();
        let own = self.homes.values().find(|home| home.natural == node && self.is_up(home.holder));
        let owner = own.filter(|_| is_away).map_or(node, |home| home.holder);
        (owner, self.home_of(owner).map(|home| (home, 0)))
    }

    /// The first service address that a node holds, its own before another's.
    fn home_of(&self, node: NodeId) -> Option<HomeId> {
        let held = self.homes.iter().filter(|(_, home)| home.holder == node);
        held.min_by_key(|(id, home)| (home.natural != node, **id)).map(|(id, _)| *id)
    }

    fn lose_sessions_of(&mut self, turn: &mut Turn, node: NodeId) {
        let lost = self.sessions.values().filter(|s| s.node == node && s.link == Link::Live);
        let lost: Vec<SessionId> = lost.map(|session| session.id).collect();
        for id in lost {
            self.lose_session(turn, id);
        }
    }

    /// Notes the addresses that a node brings and gives it those that are its own. True if
    /// anything changed.
    fn bring(&mut self, turn: &mut Turn, node: NodeId, homes: Vec<(HomeId, Wire)>) -> bool {
        let mut changed = false;
        for (id, address) in homes {
            match self.homes.get_mut(&id) {
                Some(home) if home.address == address => {}
                Some(home) => {
                    home.address = address;
                    turn.outcome.touched.homes.insert(id);
                    changed = true;
                }
                None => {
                    let home = Home { natural: node, holder: node, epoch: 0, address };
                    self.homes.insert(id, home);
                    turn.outcome.touched.homes.insert(id);
                    changed = true;
                }
            }
            let holder = self.homes.get(&id).map_or(node, |home| home.holder);
            if holder != node && !self.is_up(holder) && self.takes_calls(node) {
                self.give_home(turn, id, node, 0);
                changed = true;
            }
        }
        changed
    }

    /// Addresses and calls of nodes that are not up go to a live one: an address with all calls on
    /// it to the node that brought it if that takes calls, else as [`Self::taker_for`] says; a call
    /// without an address goes by itself. Without any node that takes calls everything stays as it
    /// is until one does. An address that works on no live node stays, and its calls go without it.
    pub(super) fn adopt_orphans(&mut self, turn: &mut Turn, silent_ms: u32) {
        let orphans = self.homes.iter().filter(|(_, home)| !self.is_up(home.holder));
        let homes: Vec<(HomeId, Home)> = orphans.map(|(id, home)| (*id, home.clone())).collect();
        for (id, home) in homes {
            let natural = home.natural;
            let own = self.takes_calls(natural).then_some(natural);
            match own.or_else(|| self.rescuer_for(natural, Some(&home))) {
                Some(to) => self.give_home(turn, id, to, silent_ms),
                // A holder that was only cut off has to take the address anew.
                None if self.rescuer_for(natural, None).is_some() => self.begin_epoch(turn, id),
                None => return,
            }
        }
        let orphans = self.calls.values().filter(|call| !self.is_up(call.owner));
        let calls: Vec<(CallId, NodeId)> = orphans.map(|call| (call.id, call.owner)).collect();
        for (id, owner) in calls {
            let Some(to) = self.rescuer_for(owner, None) else { return };
            self.give_call_alone(turn, id, to, silent_ms);
        }
    }

    /// Who takes over from a node: of those that take calls one of its own site, and of another site
    /// only when none is left there; of these the one with the fewest calls, then the lowest number.
    /// For a service address, only nodes on which it works count.
    fn taker_for(&self, of: NodeId, home: Option<&Home>) -> Option<NodeId> {
        self.nearest(of, home, |node| node.up && !node.draining)
    }

    /// Who gets what nobody has: where all that are left are to be stopped, one of those. They are
    /// there, and calls cannot wait until one is not to be stopped any more.
    fn rescuer_for(&self, of: NodeId, home: Option<&Home>) -> Option<NodeId> {
        self.taker_for(of, home).or_else(|| self.nearest(of, home, |node| node.up))
    }

    fn nearest(
        &self,
        of: NodeId,
        home: Option<&Home>,
        may: impl Fn(&Node) -> bool,
    ) -> Option<NodeId> {
        let site = |id: &NodeId| self.site_of(*id);
        let works = |id: NodeId| home.is_none_or(|home| self.can_hold(id, home));
        let takers = self.nodes.iter().filter(|(id, node)| may(node) && works(**id));
        let best = takers.min_by_key(|(id, node)| (site(id) != site(&of), node.calls, **id));
        best.map(|(id, _)| *id)
    }

    fn give_home(&mut self, turn: &mut Turn, id: HomeId, to: NodeId, silent_ms: u32) {
        let Some(home) = self.homes.get_mut(&id) else { return };
        home.holder = to;
        home.epoch = home.epoch.saturating_add(1);
        turn.outcome.touched.homes.insert(id);
        let calls = self.calls.values().filter(|call| call.home == Some(id));
        let calls: Vec<CallId> = calls.map(|call| call.id).collect();
        for call in calls {
            self.give_call(turn, call, to, silent_ms);
        }
    }

    pub(super) fn home_yielded(&mut self, turn: &mut Turn, id: HomeId, epoch: u32) -> Reply {
        let Some(home) = self.homes.get(&id) else { return Reply::Already };
        let stays = home.holder == home.natural && !self.is_draining(home.holder);
        if stays || home.epoch != epoch {
            return Reply::Already;
        }
        match self.heir(home) {
            Some(to) => self.give_home(turn, id, to, 0),
            // It stays, and the holder acts for it again: a repetition must not move it then.
            None => self.begin_epoch(turn, id),
        }
        Reply::Done
    }

    /// Whom the holder of an address is to yield it to: the node that brought it when that takes
    /// calls again, and who takes over from that one when the holder is draining.
    #[must_use]
    pub fn heir(&self, home: &Home) -> Option<NodeId> {
        if home.holder != home.natural && self.takes_calls(home.natural) {
            return Some(home.natural);
        }
        self.is_draining(home.holder).then(|| self.taker_for(home.natural, Some(home))).flatten()
    }

    /// The node that takes over from this one, if this one drains and another takes calls.
    #[must_use]
    pub fn successor(&self, node: NodeId) -> Option<NodeId> {
        self.is_draining(node).then(|| self.taker_for(node, None)).flatten()
    }

    /// The node to which a draining node can hand this call now. A call on a service address moves
    /// with that address if it can. Any other moves by re-INVITE, which would cancel a leg that still
    /// rings, so it stays until all its legs are answered.
    #[must_use]
    pub fn next_owner(&self, call: &Call) -> Option<NodeId> {
        let is_settled =
            |state| matches!(state, LegState::Answered { .. } | LegState::Ended { .. });
        let stays = |id| self.homes.get(&id).is_some_and(|home| self.stays_behind(home));
        let can_move = call.home.is_none_or(stays)
            && !call.has_ended()
            && call.legs.values().all(|leg| is_settled(leg.state));
        can_move.then(|| self.successor(call.owner)).flatten()
    }

    pub(super) fn handed_over(&mut self, turn: &mut Turn, id: CallId) -> Reply {
        let Some(to) = self.calls.get(&id).and_then(|call| self.next_owner(call)) else {
            return Reply::Already;
        };
        self.give_call_alone(turn, id, to, 0);
        Reply::Done
    }

    pub(super) fn drain(&mut self, turn: &mut Turn, id: NodeId) -> Result<Reply, Rejected> {
        let node = *self.nodes.get(&id).ok_or(Rejected::NoSuchNode { node: id })?;
        if node.draining {
            return Ok(Reply::Already);
        }
        if !node.up {
            return Err(Rejected::NodeIsLost { node: id });
        }
        let mut others = self.nodes.iter().filter(|(other, _)| **other != id);
        if self.nodes.len() == 1 {
            return Err(Rejected::OnlyNode { node: id });
        }
        if others.clone().all(|(_, other)| !other.up) {
            return Err(Rejected::LastNode { node: id });
        }
        if others.all(|(other, _)| !self.takes_calls(*other)) {
            return Err(Rejected::NobodyTakesOver { node: id });
        }
        self.set_draining(turn, id, true);
        Ok(Reply::Done)
    }

    pub(super) fn resume(&mut self, turn: &mut Turn, id: NodeId) -> Result<Reply, Rejected> {
        let node = self.nodes.get(&id).ok_or(Rejected::NoSuchNode { node: id })?;
        if !node.draining {
            return Ok(Reply::Already);
        }
        self.set_draining(turn, id, false);
        // What it was about to yield stays: that may be on its way.
        let held = self.homes.iter().filter(|(_, home)| home.holder == id);
        for home in held.map(|(home, _)| *home).collect::<Vec<_>>() {
            self.begin_epoch(turn, home);
        }
        self.adopt_orphans(turn, 0);
        Ok(Reply::Done)
    }

    pub(super) fn reads(
        &mut self,
        turn: &mut Turn,
        (id, witness): (NodeId, bool),
        reads: Reads,
    ) -> Result<Reply, Rejected> {
        if witness {
            let node = self.nodes.entry(id).or_default();
            // One that had calls is to be lost first, so that others have them.
            node.witness = !node.up;
        }
        let node = self.nodes.get_mut(&id).ok_or(Rejected::NoSuchNode { node: id })?;
        if !node.up && !node.witness {
            return Err(Rejected::NodeIsLost { node: id });
        }
        node.reads = reads;
        turn.outcome.touched.nodes.insert(id);
        Ok(Reply::Done)
    }

    pub(super) fn files_say(
        &mut self,
        turn: &mut Turn,
        id: NodeId,
        files: Files,
    ) -> Result<Reply, Rejected> {
        let node = self.nodes.get_mut(&id).ok_or(Rejected::NoSuchNode { node: id })?;
        node.files = files;
        turn.outcome.touched.nodes.insert(id);
        Ok(Reply::Done)
    }

    pub(super) fn agree(&mut self, turn: &mut Turn, version: u8, nodes: &[NodeId]) -> Reply {
        let reads = |node: &NodeId| {
            let known = self.nodes.get(node).filter(|node| node.up || node.witness);
            known.is_some_and(|node| node.reads.includes(version))
        };
        if version <= self.version() || nodes.is_empty() || !nodes.iter().all(reads) {
            return Reply::Already;
        }
        self.version = version;
        for person in
            Vec::from_iter(self.other_lines.keys().cloned()).iter().filter(|_| version >= 7)
        {
            self.move_agent(turn, person);
        }
        turn.outcome.touched.version = true;
        turn.outcome.records.push(crate::Record::Agreed { version });
        Reply::Done
    }

    fn set_draining(&mut self, turn: &mut Turn, id: NodeId, draining: bool) {
        if let Some(node) = self.nodes.get_mut(&id) {
            node.draining = draining;
            turn.outcome.touched.nodes.insert(id);
        }
    }

    fn begin_epoch(&mut self, turn: &mut Turn, id: HomeId) {
        if let Some(home) = self.homes.get_mut(&id) {
            home.epoch = home.epoch.saturating_add(1);
            turn.outcome.touched.homes.insert(id);
        }
    }

    fn takes_calls(&self, node: NodeId) -> bool {
        self.nodes.get(&node).is_some_and(|node| node.up && !node.draining)
    }

    fn is_draining(&self, node: NodeId) -> bool {
        self.nodes.get(&node).is_some_and(|node| node.draining)
    }

    /// Whether a node may own calls.
    #[must_use]
    pub fn is_up(&self, node: NodeId) -> bool {
        self.nodes.get(&node).is_some_and(|node| node.up)
    }

    /// Moves a call without its service address. If it had one, it lives on that of `to` from now on, and so
    /// belongs to the node that holds that.
    fn give_call_alone(&mut self, turn: &mut Turn, id: CallId, mut to: NodeId, silent_ms: u32) {
        let had = self.calls.get(&id).and_then(|call| call.home);
        if had.is_some_and(|home| self.homes.contains_key(&home)) {
            let own = self.homes().find(|(_, home)| home.natural == to && self.is_up(home.holder));
            let home = own.map(|(id, _)| id);
            to = own.map_or(to, |(_, home)| home.holder);
            self.edit_call(turn, id, |call| call.home = home);
        }
        self.give_call(turn, id, to, silent_ms);
    }

    fn give_call(&mut self, turn: &mut Turn, id: CallId, to: NodeId, silent_ms: u32) {
        let at = turn.at;
        let (from, epoch) = self.edit_call(turn, id, |call| {
            let from = std::mem::replace(&mut call.owner, to);
            call.epoch = call.epoch.saturating_add(1);
            call.timeline.note(at, What::TakenOver { from, to, epoch: call.epoch });
            if let Some(place) = call.in_flow_mut() {
                place.changes_node(at, silent_ms);
            }
            (from, call.epoch)
        });
        turn.announce(Happened::CallTakenOver { call: id, from, to, epoch });
    }
}
