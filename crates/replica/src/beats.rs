//! Exchanges heartbeats and clock readings with the other nodes, on a dedicated thread and UDP socket.
//!
//! Owns the socket for [`tandem_cluster::presence`]. It shares nothing with the log's disk or the TCP links, so neither a
//! slow disk nor a long snapshot makes a node look dead. A heartbeat that cannot be sent is dropped, as the network might
//! drop it. Other incoming datagrams are passed to the links without blocking.
//!
//! A node whose disk hangs sends no heartbeats. Its lease ends, and the others take over its calls as if it were cut off.

use std::collections::BTreeMap;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::sync::atomic::Ordering;
use std::sync::{Arc, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

use prometheus::Histogram;
use tandem_cluster::NodeId;
use tandem_cluster::presence::{Beat, Moment};
use tandem_cluster::wire::{COPY_BYTES_MAX, Says, open_beat, open_clock, seal_beat, seal_clock};
use tandem_keyring::OVERHEAD_BYTES;

use super::links::common::Common;
use super::links::senders::Heard;
use super::presence::{Present, moment};

/// The thread's priority (setpriority(2)). Its work takes microseconds, and a late heartbeat looks like a lost one. Needs
/// CAP_SYS_NICE or a limit that allows it; otherwise the thread runs at normal priority.
const NICE: i32 = -15;

/// How often the thread checks whether to stop, if it has nothing to send.
const IDLE: Duration = Duration::from_millis(100);

/// The interval between wall-clock readings that are sent, whatever the heartbeat interval.
const CLOCK_EVERY_MS: u64 = 50;

/// Starts the thread, which ends after [`Present::stop`] and closes its socket. A node without a listening address has no
/// peers to send to. The intervals between a node's heartbeats are recorded in `gaps`.
pub(super) fn start(
    common: Arc<Common>,
    listen: Option<SocketAddr>,
    gaps: Histogram,
) -> io::Result<Option<JoinHandle<()>>> {
    let Some(listen) = listen else { return Ok(None) };
    let socket = UdpSocket::bind(listen)?;
    let beats = Beats { present: Arc::clone(&common.present), socket, common, gaps };
    std::thread::Builder::new().name("presence".to_owned()).spawn(move || beats.run()).map(Some)
}

struct Beats {
    present: Arc<Present>,
    socket: UdpSocket,
    common: Arc<Common>,
    gaps: Histogram,
}

impl Beats {
    fn run(self) {
        // On Linux, "no process" means this thread.
        if let Err(error) = rustix::process::setpriority_process(None, NICE) {
            tracing::info!(%error, "beats have the priority of everything else");
        }
        let mut buffer = [0; COPY_BYTES_MAX + OVERHEAD_BYTES + 1];
        let (mut reported, mut clock_due) = (None, 0);
        // Only members can authenticate a heartbeat, which bounds this map.
        let mut heard: BTreeMap<NodeId, Moment> = BTreeMap::new();
        while !self.present.stopped.load(Ordering::Relaxed) {
            self.send(&mut clock_due);
            let due = self.present.machine().poll_timeout();
            let wait = Duration::from_millis(due.saturating_sub(moment()).max(1)).min(IDLE);
            // A zero time-out is refused, and `wait` is never zero.
            let _ = self.socket.set_read_timeout(Some(wait));
            match self.socket.recv_from(&mut buffer) {
                Ok((length, from)) => {
                    let Some(bytes) = self.common.keyring.open(&buffer[..length]) else { continue };
                    let me = self.present.machine().node();
                    let now = moment();
                    match open_beat(&self.common.secret, me, &bytes) {
                        Some((Says::Beat, node, beat)) => {
                            let is_echo = beat.echo_of == self.present.incarnation();
                            let echo = is_echo.then_some(beat.echo);
                            self.common.senders.note(node, Heard { from, at: now, echo });
                            self.handle_beat(now, (node, from), beat);
                            if let Some(before) = heard.insert(node, now) {
                                self.gaps.observe((now - before) as f64 / 1000.0);
                            }
                        }
                        Some((Says::NoMember, leader, answer)) => {
                            self.handle_dismissal(now, leader, &answer);
                        }
                        None => self.handle_other(me, &bytes),
                    }
                }
                Err(error) if is_usual(&error) => (),
                Err(error) => {
                    let error = error.to_string();
                    if reported.as_ref() != Some(&error) {
                        tracing::warn!(error, "the beats of other nodes cannot be read");
                        reported = Some(error);
                    }
                    std::thread::sleep(wait);
                }
            }
        }
    }

    fn handle_beat(&self, now: Moment, (node, from): (NodeId, SocketAddr), beat: Beat) {
        let answer = self.present.with(|machine| {
            machine.handle_beat(now, node, beat);
            machine.dismisses(now, node, &beat).map(|answer| (machine.node(), answer))
        });
        if let Some((me, answer)) = answer {
            let bytes = seal_beat(&self.common.secret, Says::NoMember, (me, node), &answer);
            self.common.send_datagram(&self.socket, (node, from), &bytes);
        }
    }

    fn handle_other(&self, me: NodeId, bytes: &[u8]) {
        match open_clock(&self.common.secret, (me, self.present.incarnation()), bytes) {
            Some((node, shows)) => self.present.note_clock(node, shows),
            None => self.common.handle_datagram(bytes),
        }
    }

    fn handle_dismissal(&self, now: Moment, leader: NodeId, answer: &Beat) {
        let (before, after) = self.present.with(|machine| {
            let before = machine.is_dismissed(now);
            machine.handle_dismissal(now, answer);
            (before, machine.is_dismissed(now))
        });
        if after && !before {
            tracing::warn!(
                leader,
                "this node is no member of the cluster: it was removed, or waits to be added"
            );
        }
    }

    fn send(&self, clock_due: &mut Moment) {
        let due = self.present.with(|machine| machine.poll_beats(moment()));
        if self.present.disk.hangs() {
            return;
        }
        let Some(now) = due.first().map(|due| due.beat.sent) else { return };
        let sends_clock = now >= *clock_due;
        if sends_clock {
            *clock_due = now + CLOCK_EVERY_MS;
        }
        let me = self.present.machine().node();
        let addresses = self.present.addresses.lock().unwrap_or_else(PoisonError::into_inner);
        for due in due {
            if let Some(address) = addresses.get(&due.to) {
                let bytes = seal_beat(&self.common.secret, Says::Beat, (me, due.to), &due.beat);
                self.common.send_datagram(&self.socket, (due.to, *address), &bytes);
                if !sends_clock {
                    continue;
                }
                let (to, shows) = ((due.to, due.beat.echo_of), self.present.wall_time());
                let bytes = seal_clock(&self.common.secret, me, to, shows);
                self.common.send_datagram(&self.socket, (due.to, *address), &bytes);
            }
        }
    }
}

/// Timeouts, and ICMP errors from earlier sends.
fn is_usual(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::WouldBlock
            | io::ErrorKind::TimedOut
            | io::ErrorKind::Interrupted
            | io::ErrorKind::ConnectionRefused
    )
}
