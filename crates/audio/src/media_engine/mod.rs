//! The media engine: the threads and sockets behind every leg's audio.
//!
//! Owns the RTP and RTCP sockets, the packet threads, the 20 ms clock and the recorder. What a
//! port says and hears is decided by the machine in [`tandem_media::port`]; what a port should
//! do is decided by the call's actor, which hands down a full [`PortPlan`] as often as it likes.
//! Nothing here must survive: a port is rebuilt from its plan, here after a panic or on another
//! node after an adoption, and continues its output stream from an exported [`PortState`].
//!
//! Read in this order: this file, `event`, `ports`, `mailbox`, `worker`, `slot`,
//! `wheel`, `fence`, `local`, `recorder`, `preparer`.

mod counters;
mod encryption;
mod event;
mod fence;
mod links;
mod local;
mod mailbox;
mod ntp;
mod ports;
mod preparer;
mod recorder;
mod slot;
#[cfg(test)]
mod tests;
mod traffic;
mod wheel;
mod worker;

use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::thread::{self, JoinHandle};

pub use tandem_media::answer_detection::{Awaited, Verdict};
pub use tandem_media::clip::Clip;
pub use tandem_media::codec::CodecKind;
pub use tandem_media::port::{
    CodecSpec, Direction, EventSpec, FaxOutput, Feed, Format, PortKey, PortPlan, PortState,
    RecordTap, SendDigits, Source,
};
use tandem_replica::Lease;
use tandem_replica::directory_lease::DirectoryLease;
use tandem_settings::dscp::Dscp;

pub use self::counters::EngineStats;
pub use self::encryption::SrtpEvent;
pub use self::event::PortEvent;
pub use self::local::{Inlet, LocalAddress, LocalPeer};
pub use self::ports::{DESCRIPTORS_LEFT, Reservation, ReserveError, StartError};

use self::counters::Counters;
use self::local::Peers;
use self::mailbox::{Close, Hold, Mailbox};
use self::ports::PortPool;
use self::preparer::Preparer;
use self::recorder::Recorder;
use self::worker::Worker;

/// How often it is tried to bind the port of a call that came here, in steps of 5 ms. Another call
/// that has it is one whose INVITE will be refused, or that is closing: after a second none is.
const HOLD_TRIES: u16 = 400;

/// How the engine is set up.
#[derive(Clone, Debug)]
pub struct EngineConfig {
    /// The UDP ports for RTP (even) and RTCP (odd), both ends included.
    pub ports: RangeInclusive<u16>,
    /// Packet threads. The legs of a call share one; with several, a port hears no port of
    /// another call, and a conference is one call's.
    pub threads: usize,
    /// Ports may be bound that a process which is stopped holds: on one machine, the kernel gives
    /// datagrams to the socket that was bound last.
    pub shared: bool,
    /// While it does not hold, audio goes only to those from whom audio still arrives: packets
    /// reach one holder of an address.
    pub lease: Lease,
    /// The node, for the stamps of recordings.
    pub node: u64,
    /// While it does not hold, nothing is recorded.
    pub directory: DirectoryLease,
    /// The mark on its packets.
    pub dscp: Dscp,
}

impl Default for EngineConfig {
    fn default() -> Self {
        Self {
            ports: 40_000..=59_999,
            threads: 1,
            shared: false,
            lease: Lease::for_ever(),
            node: 0,
            directory: DirectoryLease::alone(),
            dscp: Dscp::EF,
        }
    }
}

/// A handle to the media engine; clones name the same engine.
#[derive(Clone)]
pub struct Engine {
    shared: Arc<Shared>,
}

struct Shared {
    pool: Arc<PortPool>,
    mailboxes: Vec<Arc<Mailbox>>,
    peers: Arc<Peers>,
    counters: Arc<Counters>,
    /// Dropped before its thread is waited for.
    preparer: Option<Preparer>,
    threads: Mutex<Vec<JoinHandle<()>>>,
}

impl Drop for Shared {
    fn drop(&mut self) {
        self.mailboxes.iter().for_each(|mailbox| mailbox.stop());
        self.preparer = None;
        let threads = self.threads.get_mut().unwrap_or_else(PoisonError::into_inner);
        for handle in threads.drain(..) {
            // The last handle may have been dropped by an event's receiver, on such a thread.
            if handle.thread().id() != thread::current().id() {
                // A thread that panicked has said so.
                let _ = handle.join();
            }
        }
    }
}

impl fmt::Debug for Engine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Engine").field("threads", &self.shared.mailboxes.len()).finish()
    }
}

impl Engine {
    /// Starts the packet threads and the recorder. `events` is called on these threads: it must
    /// not block. The threads end when the last handle is dropped.
    pub fn start(
        config: EngineConfig,
        events: impl Fn(PortEvent) + Send + Sync + 'static,
    ) -> Result<Self, StartError> {
        let system = |what| move |source| StartError::System { what, source };
        let pool = PortPool::new(config.ports.clone(), config.shared, config.dscp)?;
        let events: Arc<dyn Fn(PortEvent) + Send + Sync> = Arc::new(events);
        let counters = Arc::new(Counters::default());
        let (recorder, writer) = Recorder::start(
            config.node,
            Arc::clone(&events),
            Arc::clone(&counters),
            config.directory,
        )
        .map_err(system("a thread to record"))?;
        let peers = Arc::new(Peers::default());
        let (mut mailboxes, mut threads) = (Vec::new(), Vec::new());
        for number in 0..config.threads.max(1) {
            let mailbox = Arc::new(Mailbox::new().map_err(system("an eventfd"))?);
            let worker = Worker::new(
                (Arc::clone(&mailbox), Arc::clone(&pool), Arc::clone(&peers)),
                Arc::clone(&events),
                Arc::clone(&counters),
                recorder.clone(),
                config.lease.clone(),
            );
            let mut worker = worker.map_err(system("an epoll instance"))?;
            let thread = thread::Builder::new().name(format!("media-{number}"));
            let thread = thread.spawn(move || worker.run());
            threads.push(thread.map_err(system("a packet thread"))?);
            mailboxes.push(mailbox);
        }
        let (preparer, encoder) = Preparer::start().map_err(system("a thread to encode"))?;
        threads.push(encoder);
        let preparer = Some(preparer);
        // Joined last: it ends when the packet threads have dropped their handles to it.
        threads.push(writer);
        let threads = Mutex::new(threads);
        Ok(Self {
            shared: Arc::new(Shared { pool, mailboxes, peers, counters, preparer, threads }),
        })
    }

    /// Reserves and binds an RTP port and the RTCP port above it. Dropping the reservation
    /// releases it. Takes some microseconds; never waits for a packet thread.
    pub fn reserve(&self, ip: IpAddr) -> Result<Reservation, ReserveError> {
        self.shared.pool.reserve(ip)
    }

    /// As [`Engine::reserve`], but this very RTP port: the adoption of a call whose SDP names it.
    pub fn reserve_exact(&self, ip: IpAddr, rtp_port: u16) -> Result<Reservation, ReserveError> {
        self.shared.pool.reserve_exact(ip, rtp_port)
    }

    /// These ports on an address that is taken over are those of calls which are about to be served
    /// here: no other call gets them meanwhile. Resting sockets on that address are closed.
    pub fn promise(&self, ip: IpAddr, ports: &[u16]) {
        self.shared.pool.promise(ip, ports);
    }

    /// This address is another node's from now on: no port on it is kept for later.
    pub fn forget(&self, ip: IpAddr) {
        self.shared.pool.forget(ip);
    }

    /// Ports whose peer is at this address hand their packets to `peer` directly. Call it before any SDP names the address.
    pub fn add_local_peer(&self, at: SocketAddr, peer: Weak<dyn LocalPeer>) -> LocalAddress {
        self.shared.peers.add(at, peer)
    }

    /// Gives a port its sockets. It begins to work when it also has a plan; the order of the two
    /// does not matter.
    pub fn attach(&self, key: PortKey, reservation: Reservation) {
        self.mailbox(key).attach(key, reservation);
    }

    /// Sees to it that the port has these very sockets, after what was asked before for it: nothing
    /// if it has sockets. Another port of this address that is being closed is waited for.
    pub fn hold(&self, key: PortKey, ip: IpAddr, rtp_port: u16) {
        self.mailbox(key).hold(key, Hold { ip, rtp_port, tries: HOLD_TRIES });
    }

    /// Says what a port should do from now on. Idempotent; never waits. Of plans that follow
    /// each other faster than the packet thread takes them, the last one counts.
    ///
    /// Clips are encoded for the codec by a thread of their own. Until that is done the packet
    /// thread encodes their frames, which costs it little in G.711 and much in Opus: prepare
    /// what many will hear at once ([`Clip::prepare`]) when it is loaded.
    pub fn apply(&self, key: PortKey, plan: PortPlan) {
        self.apply_under(Some(u64::MAX), vec![(key, plan)]);
    }

    /// The same for ports of one call, by somebody who looked whose the call is when so many leases had been confirmed
    /// ([`Lease::confirmed`]). By a description that is older than a stop of this process, or than
    /// the lease that followed it, nothing is sent. `None` is for a call that no other node knows, which needs no lease.
    pub fn apply_under(&self, confirmed: Option<u64>, plans: Vec<(PortKey, PortPlan)>) {
        for (_, plan) in &plans {
            if let Some(((clips, _), preparer)) =
                plan.source.clips().zip(self.shared.preparer.as_ref())
            {
                preparer.prepare(clips, plan.codec.kind);
            }
        }
        if let Some(&(key, _)) = plans.first() {
            self.mailbox(key).apply(plans, confirmed);
        }
    }

    /// The peer of a port has told a key by its signalling. Told back as [`PortEvent::Digit`], and
    /// passed on, unless its audio or an event has told the same press.
    pub fn hear_key(&self, key: PortKey, digit: char) {
        self.mailbox(key).hear_key(key, digit);
    }

    /// Sends a modem's packet, if the port carries a fax.
    pub fn send_fax(&self, key: PortKey, output: FaxOutput) {
        self.mailbox(key).send_fax(key, output);
    }

    /// Continues the output stream of a port that another node exported. Before
    /// [`Engine::attach`].
    pub fn resume(&self, key: PortKey, state: PortState) {
        self.mailbox(key).resume(key, state);
    }

    /// Closes a port and releases its sockets. A port that is not open is closed already.
    pub fn close(&self, key: PortKey) {
        self.mailbox(key).close(key, Close::Told);
    }

    /// The same without a word to the peer, whom another node serves now.
    pub fn abandon(&self, key: PortKey) {
        self.mailbox(key).close(key, Close::Silent);
    }

    /// Asks for what another node needs to continue the port's output stream; `reply` is called
    /// on a packet thread, with `None` when the port is not open.
    pub fn export(&self, key: PortKey, reply: impl FnOnce(Option<PortState>) + Send + 'static) {
        self.mailbox(key).export(key, Box::new(reply));
    }

    /// Makes the port panic at its next packet or tick: a test of the supervision.
    pub fn panic_port(&self, key: PortKey) {
        self.mailbox(key).panic_port(key);
    }

    /// What has been done so far.
    pub fn stats(&self) -> EngineStats {
        EngineStats { pairs_in_use: self.shared.pool.in_use(), ..self.shared.counters.read() }
    }

    fn mailbox(&self, key: PortKey) -> &Mailbox {
        let thread = key.call % self.shared.mailboxes.len() as u64;
        &self.shared.mailboxes[thread as usize]
    }
}
