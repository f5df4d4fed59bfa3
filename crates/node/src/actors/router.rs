//! Which actor serves which call, by the call's id and by the SIP Call-ID of each of its legs.
//!
//! Owns two maps that every transport task reads and every call actor writes. It holds no call state: a restarted actor
//! registers again. A lookup locks one shard briefly, so that transport and calls do not wait for each other.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::hash::{BuildHasher, RandomState};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use ractor::ActorRef;
use tandem_center::CallId;
use tandem_sip::transaction::GIVE_UP_MS;
use tandem_sip::wire::{Peer, Request};

use super::answered::{Answer, Answered, Asked};
use super::call;

/// Shards of each map; a power of two well above the cores of a machine.
const SHARDS: usize = 32;

/// The most responses that are cached: 32 s of 2,000 calls/s. Beyond it the oldest is evicted, and its retransmitted
/// BYE gets a 481, which also ends the far leg.
const LEFT_MAX: usize = 65_536;

/// The most refused arrivals that are remembered, which is more than can pile up in the three seconds before a refusal.
/// Beyond it the oldest is forgotten. If that is committed later, its answer reaches nobody, which ends it.
const REFUSED_MAX: usize = 4_096;

/// The most hung-up callers of moved calls that are remembered: a quarter of a second at 2,000 hang-ups a second.
/// Beyond it the oldest is evicted, and gets 481.
const HUNG_UP_MAX: usize = 512;

/// How long a BYE is repeated (RFC 3261 §17.1.2.2).
pub const BYE_REPEATED: Duration = Duration::from_millis(GIVE_UP_MS);

/// The routing table of one node.
#[derive(Debug)]
pub struct Router {
    hasher: RandomState,
    dialogs: [Mutex<HashMap<Box<[u8]>, CallId>>; SHARDS],
    /// The BYEs of legs that are gone: what remains of a call instead of its actor.
    left: Mutex<Answered>,
    /// SIP Call-IDs of calls that were taken over after their callers had hung up, oldest first. The previous node may
    /// not have answered the BYE.
    hung_up: Mutex<VecDeque<(Instant, Box<[u8]>)>>,
    calls: [Mutex<HashMap<CallId, Served>>; SHARDS],
    /// Of `calls`, those that have ended.
    ended: AtomicUsize,
    /// Arrivals that were refused while nobody knew whether they would be committed.
    refused: Mutex<VecDeque<CallId>>,
}

/// A call that has an actor.
#[derive(Debug)]
struct Served {
    actor: ActorRef<call::Message>,
    /// Its end is committed; the actor only repeats last responses.
    has_ended: bool,
}

impl Default for Router {
    fn default() -> Self {
        Self {
            hasher: RandomState::new(),
            dialogs: std::array::from_fn(|_| Mutex::default()),
            calls: std::array::from_fn(|_| Mutex::default()),
            hung_up: Mutex::default(),
            left: Mutex::new(Answered::with_room(LEFT_MAX)),
            ended: AtomicUsize::new(0),
            refused: Mutex::default(),
        }
    }
}

impl Router {
    /// The actor that owns the dialog with this SIP Call-ID.
    pub fn by_sip_call_id(&self, sip_call_id: &[u8]) -> Option<ActorRef<call::Message>> {
        self.call(self.bound(sip_call_id)?)
    }

    /// The call that messages with this SIP Call-ID go to, whether it has an actor or not.
    pub fn bound(&self, sip_call_id: &[u8]) -> Option<CallId> {
        self.dialogs(sip_call_id).get(sip_call_id).copied()
    }

    /// The actor of a call.
    pub fn call(&self, call: CallId) -> Option<ActorRef<call::Message>> {
        self.calls_of(call).get(&call).map(|served| served.actor.clone())
    }

    /// All calls that have an actor.
    pub fn served(&self) -> Vec<(CallId, ActorRef<call::Message>)> {
        let of = |shard: &Mutex<HashMap<CallId, Served>>| {
            let calls = locked(shard);
            calls.iter().map(|(id, served)| (*id, served.actor.clone())).collect::<Vec<_>>()
        };
        self.calls.iter().flat_map(of).collect()
    }

    /// Messages with this SIP Call-ID go to `call` from now on.
    pub fn bind(&self, sip_call_id: &[u8], call: CallId) {
        self.dialogs(sip_call_id).insert(sip_call_id.into(), call);
    }

    /// Unbinds a leg of `call`, unless its SIP Call-ID belongs to another call by now: the leg moved there, or a
    /// resumed process had read the INVITE of a call that it then took over. A retransmission of the BYE that ended the
    /// leg gets the same response, but a different BYE does not.
    pub fn leave(&self, sip_call_id: &[u8], call: CallId, bye: Option<(Asked, Answer)>) {
        let mut dialogs = self.dialogs(sip_call_id);
        if dialogs.get(sip_call_id) == Some(&call) {
            dialogs.remove(sip_call_id);
        }
        drop(dialogs);
        if let Some((bye, answer)) = bye {
            locked(&self.left).keep(Instant::now(), bye, answer);
        }
    }

    /// What this very BYE was answered with, and where to.
    pub fn last_answer(&self, bye: &Request) -> Option<(Peer, Vec<u8>)> {
        match locked(&self.left).get(Instant::now(), &Asked::of(bye))? {
            Answer::Sent(peer, bytes) => Some((*peer, bytes.clone())),
            Answer::Pending => None,
        }
    }

    /// The caller with this SIP Call-ID had hung up when the call came here.
    pub fn has_hung_up(&self, sip_call_id: &[u8]) {
        let mut hung_up = locked(&self.hung_up);
        if hung_up.len() >= HUNG_UP_MAX {
            hung_up.pop_front();
        }
        hung_up.push_back((Instant::now(), sip_call_id.into()));
    }

    /// Whether this BYE is from a caller who is already known to have hung up.
    pub fn is_known_to_hang_up(&self, bye: &Request) -> bool {
        let mut hung_up = locked(&self.hung_up);
        while hung_up.front().is_some_and(|(since, _)| since.elapsed() > BYE_REPEATED) {
            hung_up.pop_front();
        }
        hung_up.iter().any(|(_, known)| **known == *bye.call_id().as_bytes())
    }

    /// Frees expired responses. Call it periodically, because after a busy hour no further BYE may come to trigger that.
    pub fn forget_answers(&self) {
        locked(&self.left).forget_old(Instant::now());
    }

    /// Unbinds the dialogs of calls that have no actor and are not known, as after an actor that was given up. A new call is bound
    /// a moment before it has an actor, so only `suspects` are unbound. Returns the suspects for the next time.
    pub fn forget_orphans(
        &self,
        suspects: &BTreeSet<CallId>,
        is_known: impl Fn(CallId) -> bool,
    ) -> BTreeSet<CallId> {
        let mut orphans = BTreeSet::new();
        for shard in &self.dialogs {
            let calls: Vec<CallId> = locked(shard).values().copied().collect();
            orphans.extend(
                calls.into_iter().filter(|call| self.call(*call).is_none() && !is_known(*call)),
            );
            locked(shard).retain(|_, call| !(orphans.contains(call) && suspects.contains(call)));
        }
        orphans
    }

    /// Registers the actor that `start` starts for `call`. However soon it runs, it cannot look itself up, end or
    /// release the call before it is registered.
    ///
    /// # Errors
    /// The error of `start`.
    pub fn serve<E>(
        &self,
        call: CallId,
        start: impl FnOnce() -> Result<ActorRef<call::Message>, E>,
    ) -> Result<(), E> {
        let mut calls = self.calls_of(call);
        let before = calls.insert(call, Served { actor: start()?, has_ended: false });
        self.uncount(before);
        Ok(())
    }

    /// This arrival was refused. If it is committed after all, nobody waits for an answer any more.
    pub fn refuse(&self, call: CallId) {
        let mut refused = locked(&self.refused);
        if refused.len() == REFUSED_MAX {
            refused.pop_front();
        }
        refused.push_back(call);
    }

    /// Whether this arrival was refused.
    pub fn was_refused(&self, call: CallId) -> bool {
        locked(&self.refused).contains(&call)
    }

    /// Marks `call` as ended or refused, so that it no longer counts against the call limit. Its actor stays until no
    /// more of its messages can appear.
    pub fn end(&self, call: CallId) {
        if let Some(served) = self.calls_of(call).get_mut(&call)
            && !std::mem::replace(&mut served.has_ended, true)
        {
            self.ended.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Nobody serves `call` any more, unless another actor than `actor` has taken it over.
    pub fn release(&self, call: CallId, actor: ractor::ActorId) {
        let mut calls = self.calls_of(call);
        if calls.get(&call).is_some_and(|served| served.actor.get_id() == actor) {
            self.uncount(calls.remove(&call));
        }
    }

    fn uncount(&self, served: Option<Served>) {
        if served.is_some_and(|served| served.has_ended) {
            self.ended.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// The call that this actor serves: asked when an actor has died.
    pub fn call_of_actor(&self, actor: ractor::ActorId) -> Option<CallId> {
        self.calls.iter().find_map(|shard| {
            let shard = locked(shard);
            shard.iter().find(|(_, served)| served.actor.get_id() == actor).map(|(call, _)| *call)
        })
    }

    /// Calls that have an actor on this node.
    pub fn calls_active(&self) -> usize {
        self.calls.iter().map(|shard| locked(shard).len()).sum()
    }

    /// Calls whose end is committed and whose actor still waits: for an ACK that does not come,
    /// or for an answer to our BYE.
    pub fn calls_ended(&self) -> usize {
        self.ended.load(Ordering::Relaxed)
    }

    /// SIP Call-IDs that lead to a call.
    pub fn dialogs_bound(&self) -> usize {
        self.dialogs.iter().map(|shard| locked(shard).len()).sum()
    }

    /// The ids of all calls that have an actor on this node.
    pub fn call_ids(&self) -> Vec<CallId> {
        self.calls
            .iter()
            .flat_map(|shard| locked(shard).keys().copied().collect::<Vec<_>>())
            .collect()
    }

    fn dialogs(&self, sip_call_id: &[u8]) -> MutexGuard<'_, HashMap<Box<[u8]>, CallId>> {
        locked(&self.dialogs[self.hasher.hash_one(sip_call_id) as usize % SHARDS])
    }

    fn calls_of(&self, call: CallId) -> MutexGuard<'_, HashMap<CallId, Served>> {
        locked(&self.calls[self.hasher.hash_one(call) as usize % SHARDS])
    }
}

/// A shard is valid after a panic of another holder: each change is one map operation.
fn locked<T>(shard: &Mutex<T>) -> MutexGuard<'_, T> {
    shard.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_dialogs_of_a_call_that_is_gone_are_unbound_at_the_second_look() {
        let (router, is_known) = (Router::default(), |call| call == CallId(2));
        router.bind(b"gone", CallId(1));
        router.bind(b"known", CallId(2));
        let suspects = router.forget_orphans(&BTreeSet::new(), is_known);
        assert_eq!(router.dialogs_bound(), 2);
        router.bind(b"arriving", CallId(3));
        router.forget_orphans(&suspects, is_known);
        let bound = ["gone", "known", "arriving"].map(|name| router.bound(name.as_bytes()));
        assert_eq!(bound, [None, Some(CallId(2)), Some(CallId(3))]);
    }
}
