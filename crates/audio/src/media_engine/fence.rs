//! Keeps ports silent while it is not known whether their calls are still this node's.

use std::mem;
use std::time::{Duration, Instant};

use super::mailbox::Described;
use super::traffic::Buffers;
use super::worker::Worker;

/// While the node has no lease, a peer that was heard this long ago is still answered. Fifteen
/// packets: more than jitter, and little enough that audio stops when its packets go elsewhere.
const HEARD_WITHIN: Duration = Duration::from_millis(300);

/// How long after that a port sends nothing unless its call is known to be here, and for longer if
/// there is a lease to be confirmed. Without a majority nobody has adopted the call.
const DOUBTED: Duration = Duration::from_secs(1);

impl Worker {
    /// Who describes a port under the present lease knows whose the call is; a description that is
    /// older may be of a call that has moved.
    pub(super) fn settle_doubt(&mut self, index: u32, by: &Described) {
        let is_old = by.confirmed.is_some_and(|confirmed| confirmed < self.lease.confirmed());
        let (holds, now) = (self.lease.holds(), self.now);
        let Some(slot) = self.slot(index) else { return };
        slot.needs_lease = by.confirmed.is_some();
        if is_old {
            slot.doubted = slot.doubted.or(Some(now));
            slot.muted = true;
            self.fenced = true;
        } else if holds || !slot.needs_lease {
            (slot.doubted, slot.muted) = (None, false);
        }
    }

    /// Without a lease, audio goes only to those from whom audio still arrives: packets reach one
    /// holder of an address, and another node may be the one.
    pub(super) fn follow_lease(&mut self) {
        let fenced = !self.lease.holds();
        if !fenced && !self.fenced {
            return;
        }
        self.fenced = fenced;
        let is_regained = mem::replace(&mut self.lease_is_lost, fenced) && !fenced;
        let is_unconfirmed = self.lease.is_unconfirmed();
        for slot in self.slots.iter_mut().flatten().filter(|slot| slot.needs_lease) {
            let lasts = |since: &Instant| is_unconfirmed || self.now - *since < DOUBTED;
            slot.doubted = slot.doubted.filter(lasts);
            // Another node may serve it, and give it back: its packets come here before that is known.
            let is_unheard = fenced && !slot.port.was_heard(HEARD_WITHIN, self.now);
            if is_unheard || is_regained && slot.muted {
                slot.doubted = Some(self.now);
            }
            slot.muted = slot.doubted.is_some();
            self.fenced |= slot.doubted.is_some();
        }
    }

    /// What came while the process was stopped is not passed on now, and nothing is sent until it is
    /// known whose the calls are.
    pub(super) fn throw_away(&mut self, buffers: &mut Buffers) {
        self.fenced = true;
        self.local.take(&mut buffers.local);
        for slot in self.slots.iter_mut().flatten().filter(|slot| slot.needs_lease) {
            (slot.muted, slot.doubted) = (true, Some(self.now));
            for rtcp in [false, true] {
                // A socket's buffer holds no more than this.
                let mut left = super::ports::DRAIN_MAX;
                while left > 0 && slot.receive(rtcp, &mut buffers.datagram).is_some() {
                    left -= 1;
                }
            }
        }
    }
}
