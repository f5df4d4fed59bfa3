//! An open port: its sockets, its machine, and who hears it.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustix::net::{RecvFlags, SendFlags};
use tandem_media::frame::FRAME_MS;
use tandem_media::port::{Heard, Port, PortKey, PortPlan, PortState, RecordTap, What};
use tandem_media::session::SenderState;
use tandem_settings::clock::unix_ms;

use super::encryption::Encryption;
use super::local::{Local, Shortcut};
use super::ports::Reservation;
use super::recorder::{Packet, Recorder, Tap};

/// Panics of one port before it is left silent until its next plan: one that dies at every
/// packet would cost the others their time.
const DEATHS_MAX: u32 = 16;

/// A round that comes this late after the last one, without a lease: the process was stopped, and
/// what waits in the sockets was said to it then.
pub(super) const STOPPED: Duration = Duration::from_millis(300);

#[derive(Debug)]
pub(super) struct Slot {
    pub(super) key: PortKey,
    pub(super) port: Port,
    pub(super) sockets: Reservation,
    pub(super) encryption: Encryption,
    /// The slots whose source is this port; this one itself for an echo.
    pub(super) listeners: Vec<u32>,
    /// It is in the wheel of the 20 ms clock.
    pub(super) ticking: bool,
    /// Nothing is sent: the peer is another node's, as far as can be known.
    pub(super) muted: bool,
    /// The process was stopped until then: whether the call is still here is not known.
    pub(super) doubted: Option<Instant>,
    /// False for a call that no other node knows, and so none can have taken over.
    pub(super) needs_lease: bool,
    /// The next thing that the machine does panics: a test of the supervision.
    pub(super) panic: bool,
    /// The peer, if it is in this process.
    shortcut: Option<Shortcut>,
    /// The address for which that was looked up.
    remote: Option<SocketAddr>,
    tap: Option<Tap>,
    deaths: u32,
}

impl Slot {
    pub(super) fn new(key: PortKey, sockets: Reservation, port: Port) -> Self {
        Self {
            key,
            port,
            sockets,
            encryption: Encryption::default(),
            listeners: Vec::new(),
            ticking: false,
            muted: false,
            doubted: None,
            needs_lease: true,
            panic: false,
            shortcut: None,
            remote: None,
            tap: None,
            deaths: 0,
        }
    }

    /// Builds the machine again from its plan, after it panicked. The output stream goes on;
    /// everything else is found out anew.
    pub(super) fn rebuild(&mut self, now: Instant) {
        self.deaths += 1;
        self.panic = false;
        let mut plan = self.port.plan().clone();
        if self.deaths > DEATHS_MAX {
            plan = PortPlan { remote: None, ..PortPlan::new(plan.codec) };
        }
        let state = self.port.state();
        self.port = Port::new(plan, new_stream(self.key), now);
        self.port.resume(&state);
    }

    /// Looks for the peer in this process. To be called before the port gets a plan with this address.
    pub(super) fn connect(&mut self, remote: Option<SocketAddr>, local: &Local) {
        if std::mem::replace(&mut self.remote, remote) == remote {
            return;
        }
        if self.shortcut.is_some() {
            // SRTP has not counted the packets that went past it, so it needs a new stream.
            self.encryption = Encryption::default();
        }
        self.shortcut = remote.and_then(|at| local.connect(self.key, self.sockets.local(), at));
    }

    pub(super) fn apply(&mut self, plan: PortPlan, recorder: &mut Recorder, now: Instant) {
        self.deaths = 0;
        self.encryption.follow(&plan, &mut self.port);
        let codec = plan.codec.kind;
        let unchanged = match (&self.tap, &plan.record) {
            (Some(old), Some(new)) => old.is(new),
            (None, None) => true,
            (Some(_), None) | (None, Some(_)) => false,
        };
        if !unchanged {
            self.end_recording(recorder, now);
            self.tap = plan.record.as_ref().map(|RecordTap { path, channel, epoch }| {
                let tap = Tap {
                    path: Arc::from(path.as_path()),
                    channel: *channel,
                    epoch: *epoch,
                    codec,
                    key: self.key,
                };
                recorder.join(&tap, now);
                tap
            });
        }
        self.port.apply(plan, now);
    }

    /// Keeps a packet for the recording.
    pub(super) fn record(
        &self,
        heard: &Heard,
        datagram: &[u8],
        recorder: &mut Recorder,
        now: Instant,
    ) {
        if self.tap.is_some() && matches!(heard.what, What::Audio | What::LateAudio) {
            let (codec, timestamp) = (heard.codec, heard.header.timestamp);
            let packet = Packet { key: self.key, codec, timestamp, arrived: now };
            recorder.write(packet, &datagram[heard.payload.clone()]);
        }
    }

    pub(super) fn end_recording(&mut self, recorder: &mut Recorder, now: Instant) {
        if self.tap.take().is_some() {
            recorder.leave(self.key, now);
        }
    }

    /// A datagram from a socket of the port, if there is one.
    pub(super) fn receive(&self, rtcp: bool, buffer: &mut [u8]) -> Option<(usize, SocketAddr)> {
        let socket = if rtcp { self.sockets.rtcp() } else { self.sockets.rtp() };
        let (taken, _, source) = rustix::net::recvfrom(socket, buffer, RecvFlags::empty()).ok()?;
        Some((taken, source?.try_into().ok()?))
    }

    /// Sends RTP to the peer, unless the process was stopped since it was made: the peer may be
    /// another node's by then. False when the kernel does not take it.
    pub(super) fn send(&mut self, packet: &[u8], made: Instant) -> bool {
        if self.muted || made.elapsed() > STOPPED {
            return true;
        }
        let Some(peer) = self.port.destination() else {
            return false;
        };
        if self.shortcut.as_ref().is_some_and(|shortcut| shortcut.send(peer, packet)) {
            return true;
        }
        self.encryption.send(packet, |packet| {
            rustix::net::sendto(self.sockets.rtp(), packet, SendFlags::empty(), &peer).is_ok()
        })
    }

    /// Sends RTCP to the peer.
    pub(super) fn send_rtcp(&mut self, packet: &[u8]) -> bool {
        if self.muted {
            return true;
        }
        let Some(peer) = self.port.rtcp_destination() else {
            return false;
        };
        self.encryption.send(packet, |packet| {
            rustix::net::sendto(self.sockets.rtcp(), packet, SendFlags::empty(), &peer).is_ok()
        })
    }

    /// Panics if a test asked for it.
    pub(super) fn trip(&mut self) {
        if std::mem::take(&mut self.panic) {
            panic!("a test panics port {:?}", self.key);
        }
    }
}

/// A machine for a port that is opened or adopted.
pub(super) fn new_port(
    key: PortKey,
    plan: PortPlan,
    state: Option<PortState>,
    now: Instant,
) -> Port {
    let mut port = Port::new(plan, new_stream(key), now);
    if let Some(state) = state {
        port.resume(&state);
    }
    port
}

/// The SSRC and the timestamp are random (RFC 3550 §5.1). The sequence number follows the clock, so that after a takeover it
/// is ahead of the old stream's. Otherwise a phone that overlooks the new SSRC may drop every packet as late, as baresip 1.0
/// does until its jitter buffer has filled.
fn new_stream(key: PortKey) -> SenderState {
    let sequence = (key.call % u64::from(u16::MAX) + unix_ms() / u64::from(FRAME_MS)) as u16;
    SenderState { ssrc: rand::random(), sequence, timestamp: rand::random() }
}
