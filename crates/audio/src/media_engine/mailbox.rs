//! What a packet thread is to do next, by port.
//!
//! Requests for one port merge: of two plans the later one counts, and a close undoes what came
//! before it. So the mailbox holds at most one entry for each port, is bounded by the number of
//! ports, and nobody who posts ever waits.
//!
//! A thread that sleeps is woken for a plan, and not for what can wait until it looks by itself: waking it for each
//! port that opens or closes costs more than the port.

use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::mem;
use std::net::IpAddr;
use std::os::fd::OwnedFd;
use std::sync::{Mutex, MutexGuard, PoisonError};

use rustix::event::EventfdFlags;
use tandem_media::port::{FaxOutput, PortKey, PortPlan, PortState};

use super::ports::Reservation;

/// Keys that wait for the thread, which looks every few milliseconds. Further ones are dropped.
const KEYS_MAX: usize = 32;

/// Packets of a fax modem that wait for the thread: two seconds. Further ones are lost, as on a network.
const FAX_PACKETS_MAX: usize = 100;

/// Called with the exported state of a port.
pub(super) type ExportReply = Box<dyn FnOnce(Option<PortState>) + Send>;

/// How a port is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Close {
    /// Its peer is told by RTCP that the stream ends.
    Told,
    /// Another node serves the peer: it hears nothing from here.
    Silent,
}

/// A plan, and how many leases had been confirmed when it was seen whose the call is. A call that no other node can take
/// over needs no lease.
#[derive(Debug)]
pub(super) struct Described {
    pub(super) plan: PortPlan,
    pub(super) confirmed: Option<u64>,
}

/// The very RTP port that a leg's far end knows.
#[derive(Clone, Copy, Debug)]
pub(super) struct Hold {
    pub(super) ip: IpAddr,
    pub(super) rtp_port: u16,
    /// How often it is tried again.
    pub(super) tries: u16,
}

/// Requests for one port since the thread last looked, in the order of the fields.
#[derive(Default)]
pub(super) struct Request {
    pub(super) close: Option<Close>,
    pub(super) resume: Option<PortState>,
    pub(super) attach: Option<Reservation>,
    pub(super) hold: Option<Hold>,
    pub(super) plan: Option<Described>,
    /// Keys that the peer told by its signalling.
    pub(super) keys: Vec<char>,
    pub(super) fax: Vec<FaxOutput>,
    pub(super) panic: bool,
    pub(super) export: Option<ExportReply>,
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Request")
            .field("close", &self.close)
            .field("resume", &self.resume)
            .field("attach", &self.attach)
            .field("hold", &self.hold)
            .field("plan", &self.plan)
            .field("keys", &self.keys.len())
            .field("panic", &self.panic)
            .finish_non_exhaustive()
    }
}

/// Where a packet thread looks for requests.
#[derive(Debug)]
pub(super) struct Mailbox {
    inner: Mutex<Inner>,
    /// Written when the thread is to look. It is watched for edges, so nobody has to read it.
    waker: OwnedFd,
}

#[derive(Debug, Default)]
struct Inner {
    requests: BTreeMap<PortKey, Request>,
    /// The thread was woken since it last looked.
    woken: bool,
    stop: bool,
}

/// How soon the thread is to look.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Look {
    Now,
    /// With what comes next, or when it keeps house.
    Soon,
}

/// What the thread took out.
#[derive(Debug)]
pub(super) struct Taken {
    pub(super) requests: BTreeMap<PortKey, Request>,
    pub(super) stop: bool,
}

impl Mailbox {
    pub(super) fn new() -> io::Result<Self> {
        let waker = rustix::event::eventfd(0, EventfdFlags::CLOEXEC | EventfdFlags::NONBLOCK)?;
        Ok(Self { inner: Mutex::default(), waker })
    }

    pub(super) fn attach(&self, key: PortKey, reservation: Reservation) {
        // Sockets without a plan do nothing.
        self.post(key, Look::Soon, |request| request.attach = Some(reservation));
    }

    pub(super) fn hold(&self, key: PortKey, hold: Hold) {
        self.post(key, Look::Now, |request| request.hold = Some(hold));
    }

    pub(super) fn apply(&self, plans: Vec<(PortKey, PortPlan)>, confirmed: Option<u64>) {
        let mut inner = self.lock();
        for (key, plan) in plans {
            inner.requests.entry(key).or_default().plan = Some(Described { plan, confirmed });
        }
        self.wake(inner);
    }

    pub(super) fn resume(&self, key: PortKey, state: PortState) {
        self.post(key, Look::Now, |request| request.resume = Some(state));
    }

    pub(super) fn close(&self, key: PortKey, how: Close) {
        let mut before = Request { close: Some(how), ..Request::default() };
        let look = if how == Close::Told { Look::Soon } else { Look::Now };
        self.post(key, look, |request| mem::swap(request, &mut before));
        if let Some(reply) = before.export {
            reply(None);
        }
    }

    pub(super) fn export(&self, key: PortKey, reply: ExportReply) {
        let mut before = Some(reply);
        self.post(key, Look::Now, |request| mem::swap(&mut request.export, &mut before));
        if let Some(overtaken) = before {
            overtaken(None);
        }
    }

    pub(super) fn hear_key(&self, key: PortKey, digit: char) {
        self.post(key, Look::Now, |request| {
            if request.keys.len() < KEYS_MAX {
                request.keys.push(digit);
            }
        });
    }

    pub(super) fn send_fax(&self, key: PortKey, output: FaxOutput) {
        self.post(key, Look::Now, |request| {
            if request.fax.len() < FAX_PACKETS_MAX {
                request.fax.push(output);
            }
        });
    }

    pub(super) fn panic_port(&self, key: PortKey) {
        self.post(key, Look::Now, |request| request.panic = true);
    }

    /// Ends the thread after it has done what was asked before.
    pub(super) fn stop(&self) {
        let mut inner = self.lock();
        inner.stop = true;
        self.wake(inner);
    }

    /// Is written when something is asked.
    pub(super) fn waker(&self) -> &OwnedFd {
        &self.waker
    }

    /// Takes everything; called when the waker was written, and when the thread keeps house.
    pub(super) fn take(&self) -> Taken {
        let mut inner = self.lock();
        inner.woken = false;
        Taken { requests: mem::take(&mut inner.requests), stop: inner.stop }
    }

    fn post(&self, key: PortKey, look: Look, change: impl FnOnce(&mut Request)) {
        let mut inner = self.lock();
        change(inner.requests.entry(key).or_default());
        if look == Look::Now {
            self.wake(inner);
        }
    }

    /// Unlocks first, or the thread would wake only to wait for the lock.
    fn wake(&self, mut inner: MutexGuard<'_, Inner>) {
        if !mem::replace(&mut inner.woken, true) {
            drop(inner);
            // It fails only when its 64 bits overflow.
            let _ = rustix::io::write(&self.waker, &1_u64.to_ne_bytes());
        }
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
