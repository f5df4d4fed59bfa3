//! Phones in browsers: WebRTC on the page's side, SIP on the call's.
//!
//! To a call, a page's phone is a phone like any other. It registers, rings and is called by SIP, so queues, transfers
//! and takeovers work as they do for any phone. The page keeps what must survive: when the phone's node dies, the page
//! opens a phone at another node and hands it the dialog, and the call learns the new address from a re-INVITE.
//!
//! Signalling runs in one task for each phone (`session`, with `line` for SIP). Audio never passes that task: `threads`
//! and the media engine take it through the phone's `bridge`, whose two sides are `peer` and `call_audio`. Nothing is
//! decoded here; `codec_choice` says when the media engine should transcode.
//!
//! WebRTC in the media engine would be a second kind of leg, which every takeover would have to restore
//! with keys that may not be used twice. SIP in the page (RFC 7118) would need a registration that
//! follows the page from node to node.

mod audio_watch;
mod bridge;
mod call_audio;
mod codec_choice;
mod crypto;
pub mod frames;
mod line;
mod loss;
mod peer;
mod registering;
mod registry;
mod saved;
mod seam;
mod session;
mod tcp;
#[cfg(test)]
mod tests;
mod threads;
mod turn;

use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use rand::seq::IndexedRandom as _;
use socket2::{Domain, Socket, Type};
use str0m::net::Protocol;
use tandem_center::{AgentId, AgentState};
use tandem_node::node::Node;
use tandem_protocol::token::kept_secret;
use tandem_sip::sdp::CodecKind;
use thiserror::Error;
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, mpsc, oneshot};

use self::bridge::Bridge;
use self::codec_choice::CodecChoice;
pub use self::crypto::provider as crypto_provider;
use self::frames::{PageSays, PhoneSays};
pub use self::peer::PeerError;
use self::peer::{Peer, Ways};
use self::registry::{Entry, Registry};
use self::saved::Seal;
use self::session::{Audio, Session};
use self::threads::{Reading, Threads};
pub use self::turn::IceServer;

/// Checks and handshake messages that wait for one phone. Further ones are lost, as on any network.
const DATAGRAMS_MAX: usize = 32;

/// Frames that wait for a page or its phone. Neither says more than a few for each call.
const FRAMES_MAX: usize = 32;

/// Addresses that a browser is told: a machine has one or two, and one outside.
const WAYS_MAX: usize = 8;

/// Bytes of a datagram: no network that browsers are in takes longer ones.
const DATAGRAM_BYTES_MAX: usize = 2_048;

/// Sockets on the browsers' port for each thread, and the buffers that each asks for. Linux usually grants 208 kB. With
/// one socket, 600 calls would overflow that if their thread were held up for 20 ms.
const SOCKETS_A_THREAD: usize = 8;
const SOCKET_BYTES: usize = 1 << 20;

/// Calls that may change to Opus at a time, for each packet thread. An overloaded node loses packets itself, and
/// would otherwise answer that by transcoding every call.
const OPUS_CALLS_A_THREAD: usize = 20;

/// A browser's end of a path.
type Remote = (Protocol, SocketAddr);

/// A datagram from a browser.
type Datagram = (Remote, Bytes);

/// The browser phones of a node.
#[derive(Debug)]
pub struct BrowserPhones {
    node: Arc<Node>,
    /// All are bound to the same address. The kernel gives each browser's packets to one of them.
    sockets: Vec<(Arc<UdpSocket>, Reading)>,
    threads: Threads,
    registry: Arc<Registry>,
    ways: Ways,
    seal: Seal,
    /// Handshakes compute for milliseconds, and all browsers of a lost node come at once.
    handshakes: Semaphore,
    opus_places: Arc<Semaphore>,
    tcp_places: Semaphore,
    runtime: Handle,
}

/// What a page asks for when it opens its phone.
#[derive(Clone, Copy, Debug)]
pub struct Hello<'a> {
    /// The browser's SDP.
    pub offer: &'a str,
    /// The call that the page's last phone had.
    pub kept: Option<&'a str>,
    /// The phone gets no calls before its audio has connected.
    pub waits_for_audio: bool,
    /// The page takes several codecs, and sends the one that [`PhoneSays::Codec`] names.
    pub switches_codecs: bool,
    /// The page understands [`PhoneSays::Answered`].
    pub keeps_answers: bool,
}

/// A phone that was opened for a page.
#[derive(Debug)]
pub struct Opened {
    /// What the page says goes here. The phone waits a while when it is dropped.
    pub page: mpsc::Sender<PageSays>,
    /// What the phone says, until it is over.
    pub phone: mpsc::Receiver<PhoneSays>,
}

/// Phones in browsers cannot be served.
#[derive(Debug, Error)]
pub enum StartError {
    /// The address is taken, or not ours.
    #[error("browsers' audio cannot be received at {at} (UDP): {source}")]
    Socket {
        /// The address.
        at: SocketAddr,
        /// What the system says.
        source: io::Error,
    },
    /// The system refuses a thread.
    #[error("the threads for browsers' audio cannot be started: {0}")]
    Threads(#[source] io::Error),
    /// There is no certificate, or no address for browsers.
    #[error(transparent)]
    Peer(#[from] PeerError),
}

/// Every address under which a browser may reach the socket, inside and outside: it tries them all.
fn where_browsers_send(node: &Node) -> Vec<SocketAddr> {
    let listen = node.config.http.listen;
    let ips = match node.config.browser_phone.address {
        Some(ip) => vec![ip],
        None => node.browser_ips(),
    };
    let at = |ip| SocketAddr::new(ip, listen.port());
    ips.into_iter().take(WAYS_MAX).map(at).collect()
}

/// One of several sockets on the same address.
///
/// The first allows sharing only once it is bound, or it would quietly share the port with another node on this machine. A probe that
/// is closed again would not do: a process that is being started keeps a copy of it, and so the port, for a moment.
fn bind_shared(at: SocketAddr, is_first: bool) -> io::Result<UdpSocket> {
    let socket = Socket::new(Domain::for_address(at), Type::DGRAM, None)?;
    socket.set_reuse_port(!is_first)?;
    socket.set_recv_buffer_size(SOCKET_BYTES)?;
    socket.set_send_buffer_size(SOCKET_BYTES)?;
    socket.bind(&at.into())?;
    socket.set_reuse_port(true)?;
    Ok(socket.into())
}

impl BrowserPhones {
    /// Listens on the address of the HTTP server, by UDP. The phones' sessions run on the caller's runtime.
    ///
    /// # Errors
    /// The address cannot be used.
    pub fn start(node: Arc<Node>) -> Result<Arc<Self>, StartError> {
        let config = &node.config;
        let at = config.http.listen;
        let count = config.media.thread_count().div_ceil(2);
        let threads = Threads::start(count).map_err(StartError::Threads)?;
        let registry = Arc::new(Registry::default());
        let listen = |number| {
            let socket = Arc::new(bind_shared(at, number == 0)?);
            let registry = Arc::clone(&registry);
            config.media.dscp.mark(&*socket);
            let reading =
                threads.read(&socket, move |bytes, from| registry.receive(bytes, from))?;
            Ok((socket, reading))
        };
        let sockets = (0..count * SOCKETS_A_THREAD)
            .map(listen)
            .collect::<io::Result<_>>()
            .map_err(|source| StartError::Socket { at, source })?;
        // A node of its own keeps one, or the calls of its pages would end with each restart.
        let is_alone = config.cluster.token_secrets().is_empty();
        let kept = is_alone.then(|| kept_secret(&config.node.data).ok()).flatten();
        let secrets =
            kept.as_deref().map_or_else(|| config.cluster.token_secrets(), |own| vec![own]);
        let fixed = config.browser_phone.codec.map(CodecKind::from);
        Ok(Arc::new(Self {
            ways: Ways::new(fixed, &node.capabilities.codecs)?,
            seal: Seal::new(&secrets),
            sockets,
            threads,
            registry,
            handshakes: Semaphore::new(count),
            opus_places: Arc::new(Semaphore::new(
                config.media.thread_count() * OPUS_CALLS_A_THREAD,
            )),
            tcp_places: tcp::places(),
            runtime: Handle::current(),
            node,
        }))
    }

    /// Opens a phone for the page of this agent, which is logged in; or for a visitor by this name, who may dial one number.
    ///
    /// # Errors
    /// The offer is unusable, or the node has no sockets left.
    pub fn open(
        self: &Arc<Self>,
        (agent, dials): (AgentId, Option<String>),
        hello: Hello<'_>,
    ) -> Result<Opened, PeerError> {
        let told = where_browsers_send(&self.node);
        let offer = (hello.offer, hello.switches_codecs);
        let (peer, answer) = Peer::answer(Instant::now(), (&self.ways, &told), offer)?;
        let places = Arc::clone(&self.opus_places);
        let codecs = CodecChoice::new(peer.codecs(), self.ways.single, places);
        let audio = self.connect(peer).map_err(PeerError::Socket)?;
        let (page, page_says) = mpsc::channel(FRAMES_MAX);
        let (phone_says, phone) = mpsc::channel(FRAMES_MAX);
        let (datagrams, browser) = mpsc::channel(DATAGRAMS_MAX);
        let (successor, ringing) = oneshot::channel();
        let bridge = Arc::clone(&audio.bridge);
        let session = Session::new(
            Arc::clone(self),
            (agent.clone(), dials),
            (audio, codecs, hello),
            (page_says, phone_says),
            browser,
        )
        .map_err(PeerError::Socket)?;
        let entry = Entry {
            agent: agent.clone(),
            bridge,
            datagrams,
            sources: Vec::new(),
            kept: None,
            ringing,
        };
        let (kept_here, ringing) =
            self.registry.enter(entry).map(|it| (it.kept, it.ringing)).unzip();
        // The page may have finished that call at another node. Resuming it would refuse the one that rings now.
        let kept_here = kept_here.flatten().filter(|_| !self.has_offer(&agent));
        let kept = hello.kept.map(str::to_owned).or(kept_here);
        self.runtime.spawn(session.run(answer, kept, (ringing, successor)));
        Ok(Opened { page, phone })
    }

    /// Gives a browser's connection its two ways to calls.
    fn connect(&self, peer: Peer) -> io::Result<Audio> {
        let rtp = Arc::new(UdpSocket::bind((self.node.machine_ip(), 0))?);
        self.node.config.media.dscp.mark(&*rtp);
        let address = rtp.local_addr()?;
        let (udp, _) = self.sockets.choose(&mut rand::rng()).expect("every thread has sockets");
        let bridge = Arc::new(Bridge::new(peer, Arc::clone(udp), Arc::clone(&rtp)));
        let receiver = Arc::clone(&bridge);
        Ok(Audio {
            _reading: self.threads.read(&rtp, move |bytes, _| receiver.receive_from_call(bytes))?,
            _local: self.node.engine.add_local_peer(address, Arc::<Bridge>::downgrade(&bridge)),
            bridge,
            address,
        })
    }

    fn has_offer(&self, agent: &AgentId) -> bool {
        self.node.replica.read_local(|machine| {
            let state = machine.center().agent(agent).map(|agent| &agent.state);
            matches!(state, Some(AgentState::Reserved { .. } | AgentState::Ringing { .. }))
        })
    }
}
