//! The thread that speaks and listens for everybody: browsers, callers and SIP phones.
//!
//! It wakes every millisecond, reads the sockets that epoll names, and sends a frame for one stream in twenty. It never waits
//! on a socket, so the node does not pay for waking it.

use std::collections::BTreeSet;
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::{AsFd as _, OwnedFd};
use std::sync::mpsc::{self, TryRecvError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, anyhow, ensure};
use rustix::buffer::spare_capacity;
use rustix::event::{Timespec, epoll};
use tandem_drill::browser::{Page, Peer};
use tandem_media::codec::CodecKind;
use tandem_media::rtp::{HEADER_BYTES, Header, Packet};
use tokio::sync::oneshot;
use tokio::time::sleep;

use crate::speech::{Ear, Speech};
use crate::strain::{Effort, Strain};
use crate::until;

const TICK: Duration = Duration::from_millis(1);
const TICKS_PER_FRAME: usize = 20;

/// Later than a frame, this thread makes gaps of its own.
const LATE_MAX: Duration = Duration::from_millis(20);

/// So far behind, the thread gives up the frames that it has missed.
const BEHIND_MAX: Duration = Duration::from_millis(200);

/// How long everybody is silent after a measurement, so that the last packets arrive.
const DRAIN: Duration = Duration::from_millis(300);

/// Sockets that are read in one tick. The others stay ready for the next.
const READY_MAX: usize = 4_096;

/// One party's audio.
pub(crate) enum Line {
    /// A browser with its phone at the node.
    Page(Box<Page>),
    /// A browser without signalling.
    Peer(Box<Peer>),
    Rtp(UdpSocket, CodecKind, Header),
}

impl Line {
    /// Its SSRC is its port.
    pub(crate) fn rtp(socket: UdpSocket, to: SocketAddr, codec: CodecKind) -> anyhow::Result<Self> {
        socket.connect(to)?;
        socket.set_nonblocking(true)?;
        let payload_type = codec.static_payload_type().context("phones speak G.711")?;
        let ssrc = socket.local_addr()?.port().into();
        let header = Header { marker: false, payload_type, sequence: 0, timestamp: 0, ssrc };
        Ok(Self::Rtp(socket, codec, header))
    }

    fn peer(&mut self) -> Option<&mut Peer> {
        match self {
            Self::Page(page) => Some(&mut page.peer),
            Self::Peer(peer) => Some(peer),
            Self::Rtp(..) => None,
        }
    }
}

/// What arrived during a measurement, in both directions.
pub(crate) struct Heard {
    /// Frames that each stream has sent.
    frames: u64,
    sent: u64,
    pub(crate) lost: u64,
    /// Datagrams that found a socket full. A node that conceals losses hides them from the receivers.
    pub(crate) dropped: u64,
    pub(crate) gap: Duration,
    /// Streams without speech.
    silent: usize,
    browser_codecs: BTreeSet<&'static str>,
    effort: Effort,
}

impl Heard {
    pub(crate) fn is_limited_by_load(&self) -> bool {
        self.effort.is_too_much(LATE_MAX)
    }

    /// All frames of this time were sent, but for those at its edges.
    pub(crate) fn is_complete(&self, length: Duration) -> bool {
        TICK * TICKS_PER_FRAME as u32 * (self.frames as u32 + 2) >= length
    }

    pub(crate) fn require_speech(&self) -> anyhow::Result<()> {
        ensure!(self.silent == 0, "{} streams have no speech; {}", self.silent, self.words());
        Ok(())
    }

    pub(crate) fn words(&self) -> String {
        let Self { sent, lost, dropped, .. } = self;
        let codecs = String::from_iter(self.browser_codecs.iter().map(|name| format!("{name}, ")));
        let (gap, effort) = (self.gap.as_millis(), self.effort.words("audio", LATE_MAX));
        format!(
            "{codecs}longest gap {gap} ms, {lost} of {sent} packets lost, {dropped} dropped by sockets; {effort}"
        )
    }
}

type Order = Box<dyn FnOnce(&mut Streams) + Send>;

/// The thread ends when the last clone is dropped.
#[derive(Clone)]
pub(crate) struct Audio(mpsc::Sender<Order>);

impl Audio {
    pub(crate) fn start() -> anyhow::Result<Self> {
        let (orders, receiver) = mpsc::channel();
        let (speech, epoll) = (Speech::new()?, epoll::create(epoll::CreateFlags::CLOEXEC)?);
        thread::Builder::new().name("audio".to_owned()).spawn(move || {
            // Real phones do not wait for the node's cores. Without the right to this, the thread reports its delay.
            let _refused = rustix::process::setpriority_process(None, -15);
            let (all, strain) = (Vec::new(), Strain::new());
            Streams { all, epoll, speech, strain, frames: 0, is_muted: false, failure: None }
                .run(&receiver);
        })?;
        Ok(Self(orders))
    }

    pub(crate) fn add(&self, line: Line) {
        let _ended = self.0.send(Box::new(|streams: &mut Streams| {
            let added = streams.add(line);
            streams.note(added);
        }));
    }

    /// Runs between two frames. Fails if any stream has failed.
    async fn with<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Streams) -> T + Send + 'static,
    ) -> anyhow::Result<T> {
        let (reply, answer) = oneshot::channel();
        let _ended = self.0.send(Box::new(|streams: &mut Streams| {
            let _gone = reply.send(streams.failure.clone().map_or_else(|| Ok(work(streams)), Err));
        }));
        answer.await?.map_err(|failure| anyhow!("a phone has failed: {failure}"))
    }

    pub(crate) async fn until_connected(&self) -> anyhow::Result<()> {
        let is_connected = |it: &mut Stream| it.line.peer().is_none_or(|peer| peer.is_connected());
        let all = move |streams: &mut Streams| streams.all.iter_mut().all(is_connected);
        until("ICE and DTLS have connected", async || self.with(all).await).await
    }

    /// Both sides of so many calls hear something.
    pub(crate) async fn is_flowing(&self, calls: usize) -> anyhow::Result<bool> {
        let count = |streams: &mut Streams| {
            streams.all.iter().filter(|stream| stream.ear.packets > 0).count()
        };
        Ok(self.with(count).await? == 2 * calls)
    }

    /// What arrives while `work` runs.
    pub(crate) async fn listen<T>(
        &self,
        work: impl Future<Output = anyhow::Result<T>>,
    ) -> anyhow::Result<(Heard, T)> {
        let dropped_before = dropped_datagrams()?;
        self.with(Streams::begin).await?;
        let result = work.await?;
        let mut heard = self.with(Streams::mute).await?;
        sleep(DRAIN).await;
        heard.lost = self.with(Streams::count_losses).await?;
        heard.dropped = dropped_datagrams()? - dropped_before;
        // The next measurement begins with steady streams.
        sleep(DRAIN).await;
        Ok((heard, result))
    }
}

/// Of all UDP sockets in this network namespace.
fn dropped_datagrams() -> anyhow::Result<u64> {
    let text = std::fs::read_to_string("/proc/net/snmp")?;
    let mut rows = text.lines().filter(|row| row.starts_with("Udp: ")).map(|row| row.split(' '));
    let (names, values) = rows.next().zip(rows.next()).context("the kernel counts no UDP")?;
    let count = names.zip(values).find(|(name, _)| *name == "RcvbufErrors");
    Ok(count.context("the kernel counts no drops")?.1.parse()?)
}

struct Stream {
    line: Line,
    ear: Ear,
    /// Its next frame of the speech.
    position: usize,
}

struct Streams {
    all: Vec<Stream>,
    epoll: OwnedFd,
    speech: Speech,
    strain: Strain,
    /// Frames that each stream has sent in this measurement.
    frames: u64,
    is_muted: bool,
    failure: Option<String>,
}

impl Streams {
    fn run(mut self, orders: &mpsc::Receiver<Order>) {
        let (mut due, mut ready) = (Instant::now(), Vec::with_capacity(READY_MAX));
        loop {
            loop {
                match orders.try_recv() {
                    Ok(order) => order(&mut self),
                    Err(TryRecvError::Empty) => break,
                    Err(TryRecvError::Disconnected) => return,
                }
            }
            for tick in 0..TICKS_PER_FRAME {
                thread::sleep(due.saturating_duration_since(Instant::now()));
                self.strain.note(due);
                let done = self.tick(tick, &mut ready);
                self.note(done);
                due = if due.elapsed() > BEHIND_MAX { Instant::now() } else { due + TICK };
            }
            self.frames += u64::from(!self.is_muted);
        }
    }

    fn note(&mut self, result: anyhow::Result<()>) {
        if let Err(error) = result {
            self.failure.get_or_insert_with(|| format!("{error:#}"));
        }
    }

    /// The lowest bit of a socket's token says that it is the WebSocket.
    fn add(&mut self, line: Line) -> anyhow::Result<()> {
        let sockets = match &line {
            Line::Page(page) => vec![page.peer.socket().as_fd(), page.socket().as_fd()],
            Line::Peer(peer) => vec![peer.socket().as_fd()],
            Line::Rtp(socket, ..) => vec![socket.as_fd()],
        };
        for (bit, socket) in sockets.into_iter().enumerate() {
            let token = epoll::EventData::new_u64((self.all.len() << 1 | bit) as u64);
            epoll::add(&self.epoll, socket, token, epoll::EventFlags::IN)?;
        }
        self.all.push(Stream { line, ear: Ear::default(), position: self.all.len() });
        Ok(())
    }

    fn tick(&mut self, tick: usize, ready: &mut Vec<epoll::Event>) -> anyhow::Result<()> {
        ready.clear();
        epoll::wait(&self.epoll, spare_capacity(ready), Some(&Timespec::default()))?;
        let now = Instant::now();
        for token in ready.iter().map(|event| { event.data }.u64() as usize) {
            let stream = &mut self.all[token >> 1];
            match &mut stream.line {
                Line::Page(page) if token & 1 == 1 => page.signal(now)?,
                Line::Page(_) | Line::Peer(_) | Line::Rtp(..) => {
                    stream.receive(&mut self.speech, now)?;
                }
            }
        }
        for stream in self.all.iter_mut().skip(tick).step_by(TICKS_PER_FRAME) {
            stream.send((!self.is_muted).then_some(&self.speech), now)?;
        }
        Ok(())
    }

    fn begin(&mut self) {
        (self.strain, self.frames) = (Strain::new(), 0);
        self.all.iter_mut().for_each(|stream| stream.ear = Ear::expecting(Instant::now()));
    }

    fn mute(&mut self) -> Heard {
        self.is_muted = true;
        self.all.iter_mut().for_each(|stream| stream.ear.end_gap(Instant::now()));
        let ears = || self.all.iter().map(|stream| &stream.ear);
        let browsers = self.all.iter().filter(|stream| !matches!(stream.line, Line::Rtp(..)));
        let codecs = browsers.filter_map(|stream| stream.ear.codec);
        Heard {
            frames: self.frames,
            sent: self.frames * self.all.len() as u64,
            lost: 0,
            dropped: 0,
            gap: ears().map(|ear| ear.gap).max().unwrap_or_default(),
            silent: ears().filter(|ear| !ear.has_heard_speech()).count(),
            browser_codecs: codecs.map(CodecKind::encoding_name).collect(),
            effort: self.strain.effort(),
        }
    }

    /// Packets from before the measurement can make up for lost ones in the count, but not in the sequence numbers.
    fn count_losses(&mut self) -> u64 {
        self.is_muted = false;
        let lost = |ear: &Ear| self.frames.saturating_sub(ear.packets).max(ear.skipped);
        self.all.iter().map(|stream| lost(&stream.ear)).sum()
    }
}

impl Stream {
    /// One packet. If more wait, epoll names the socket again, which saves a read that finds nothing.
    fn receive(&mut self, speech: &mut Speech, now: Instant) -> anyhow::Result<()> {
        if let Line::Rtp(socket, ..) = &self.line {
            let mut buffer = [0; 2_048];
            if let Ok(length) = socket.recv(&mut buffer)
                && let Ok(Packet { header, payload }) = Packet::parse(&buffer[..length])
                && let Some(codec) = CodecKind::from_static_payload_type(header.payload_type)
            {
                self.ear.hear((codec, header.sequence, &buffer[payload]), speech, now);
            }
        } else if let Some(peer) = self.line.peer()
            && let Some(heard) = peer.receive(now)?
        {
            self.ear.hear((heard.codec, heard.sequence, &heard.payload), speech, now);
        }
        Ok(())
    }

    /// Without speech, only the timers run.
    fn send(&mut self, mut speech: Option<&Speech>, now: Instant) -> anyhow::Result<()> {
        self.position += 1;
        let peer = match &mut self.line {
            Line::Rtp(socket, codec, header) => {
                let Some(speech) = speech else { return Ok(()) };
                header.sequence = header.sequence.wrapping_add(1);
                header.timestamp = header.timestamp.wrapping_add(160);
                let mut head = [0; HEADER_BYTES];
                header.write(&mut head);
                // The receiver counts what is lost.
                let _lost = socket.send(&[&head[..], speech.frame(*codec, self.position)].concat());
                return Ok(());
            }
            Line::Page(page) => {
                if page.next_ping() <= now {
                    page.signal(now)?;
                }
                speech = speech.filter(|_| page.is_talking());
                &mut page.peer
            }
            Line::Peer(peer) => &mut **peer,
        };
        match speech {
            Some(speech) => peer.speak(speech.frame(peer.codec(), self.position).clone(), now),
            None => peer.handle_timeout(now),
        }
    }
}
