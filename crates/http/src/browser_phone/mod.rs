//! Phones in browsers: WebRTC on the page's side, SIP on the call's.
//!
//! To a call, a page's phone is a phone like any other: it registers, rings and is called by SIP, and
//! whatever holds for phones holds for it: queues, transfers, takeovers. Between the two sides audio
//! goes on as it is. What must survive is kept by the page: when the node of a phone dies, the page
//! opens one at another node and hands it the dialog, and the call learns the new address by a re-INVITE.
//!
//! Owns the socket to which all browsers send, and who is behind which of them. Read in this order:
//! `frames` (what page and phone say), `session` (one phone), `peer` and `line` (its two sides),
//! `kept`, `registering`, `seam`, `tcp`, `turn`.
//!
//! WebRTC in the media engine would be a second kind of leg, which every takeover would have to restore
//! with keys that may not be used twice. SIP in the page (RFC 7118) would need a registration that
//! follows the page from node to node.

mod audio_watch;
mod crypto;
pub(crate) mod frames;
mod line;
mod peer;
mod registering;
mod saved;
mod seam;
mod session;
mod tcp;
mod turn;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};

use bytes::Bytes;
use str0m::net::Protocol;
use tandem_center::{AgentId, AgentState};
use tandem_node::node::Node;
use tandem_protocol::token::kept_secret;
use tandem_sip::sdp::CodecKind;
use thiserror::Error;
use tokio::net::UdpSocket;
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, mpsc, oneshot};

pub use self::crypto::provider as crypto_provider;
use self::frames::{PageSays, PhoneSays};
pub use self::peer::PeerError;
use self::peer::{Peer, Ways};
use self::saved::Seal;
use self::session::{Ringing, Session};

/// Datagrams that wait for one phone: a second and more of audio. Full: the newest is lost, as on any
/// network.
const DATAGRAMS_MAX: usize = 128;

/// Frames that wait for a page or its phone. Neither says more than a few for each call.
const FRAMES_MAX: usize = 32;

/// Addresses that one browser may send from: networks change, and each interface is tried.
const SOURCES_MAX: usize = 16;

/// Addresses that a browser is told: a machine has one or two, and one outside.
const WAYS_MAX: usize = 8;

/// Bytes of a datagram: no network that browsers are in takes longer ones.
const DATAGRAM_BYTES_MAX: usize = 2_048;

/// A browser's end of a path.
type Remote = (Protocol, SocketAddr);

/// A datagram from a browser.
type Datagram = (Remote, Bytes);

/// See the file.
#[derive(Debug)]
pub struct BrowserPhones {
    node: Arc<Node>,
    socket: Arc<UdpSocket>,
    ways: Ways,
    seal: Seal,
    open: Mutex<Open>,
    tcp_places: Semaphore,
    runtime: Handle,
}

/// The phones that are there.
#[derive(Debug, Default)]
struct Open {
    /// By the name that a browser's checks begin with.
    phones: BTreeMap<String, Entry>,
    /// The names of those that were heard, by address.
    sources: BTreeMap<SocketAddr, String>,
}

#[derive(Debug)]
struct Entry {
    agent: AgentId,
    datagrams: mpsc::Sender<Datagram>,
    sources: Vec<SocketAddr>,
    /// Its TCP connections, which end when they are dropped here.
    connections: BTreeMap<SocketAddr, mpsc::Sender<Vec<u8>>>,
    /// The call on it, for a page that has lost what it kept.
    kept: Option<String>,
    /// The call that rings on it, handed over when another page takes the phone.
    ringing: oneshot::Receiver<Ringing>,
}

/// A phone that was opened for a page.
#[derive(Debug)]
pub(crate) struct Opened {
    /// What the page says goes here. The phone waits a while when it is dropped.
    pub(crate) page: mpsc::Sender<PageSays>,
    /// What the phone says, until it is over.
    pub(crate) phone: mpsc::Receiver<PhoneSays>,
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
        source: std::io::Error,
    },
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

impl BrowserPhones {
    /// Begins to listen, where HTTP does, but by UDP.
    ///
    /// # Errors
    /// Nobody can be heard there.
    pub async fn start(node: Arc<Node>) -> Result<Arc<Self>, StartError> {
        let config = &node.config;
        let at = config.http.listen;
        let socket =
            UdpSocket::bind(at).await.map_err(|source| StartError::Socket { at, source })?;
        config.media.dscp.mark(&socket);
        let codec = CodecKind::from(config.browser_phone.codec);
        // A node of its own keeps one, or the calls of its pages would end with each restart.
        let is_alone = config.cluster.token_secrets().is_empty();
        let kept = is_alone.then(|| kept_secret(&config.node.data).ok()).flatten();
        let secrets =
            kept.as_deref().map_or_else(|| config.cluster.token_secrets(), |own| vec![own]);
        let phones = Arc::new(Self {
            ways: Ways::new(codec)?,
            seal: Seal::new(&secrets),
            socket: Arc::new(socket),
            open: Mutex::default(),
            tcp_places: tcp::places(),
            runtime: Handle::current(),
            node,
        });
        tokio::spawn(Arc::clone(&phones).receive());
        Ok(phones)
    }

    /// Opens a phone for the page of this agent, which is logged in; or for a visitor by this name, who may dial one number.
    ///
    /// # Errors
    /// The offer is none.
    pub(crate) async fn open(
        self: &Arc<Self>,
        (agent, dials): (AgentId, Option<String>),
        (offer, waits_for_audio): (&str, bool),
        kept: Option<&str>,
    ) -> Result<Opened, PeerError> {
        let told = where_browsers_send(&self.node);
        let (peer, answer) = Peer::answer(std::time::Instant::now(), (&self.ways, &told), offer)?;
        let (page, page_says) = mpsc::channel(FRAMES_MAX);
        let (phone_says, phone) = mpsc::channel(FRAMES_MAX);
        let (datagrams, browser) = mpsc::channel(DATAGRAMS_MAX);
        let name = peer.fragment.clone();
        let (successor, ringing) = oneshot::channel();
        let entry = Entry {
            agent: agent.clone(),
            datagrams,
            sources: Vec::new(),
            connections: BTreeMap::new(),
            kept: None,
            ringing,
        };
        let (kept_here, ringing) = self.enter(&name, entry).map(|it| (it.kept, it.ringing)).unzip();
        // The page may have finished that call at another node. Resuming it would refuse the one that rings now.
        let kept_here = kept_here.flatten().filter(|_| !self.has_offer(&agent));
        let kept = kept.map(str::to_owned).or(kept_here);
        let peer = (peer, waits_for_audio);
        let session =
            Session::new(Arc::clone(self), (agent, dials), peer, (page_says, phone_says), browser);
        match session.await {
            Ok(mut session) => {
                if let Some(ringing) = ringing {
                    session.inherit(ringing).await;
                }
                tokio::spawn(session.run(answer, kept, successor));
                Ok(Opened { page, phone })
            }
            Err(error) => {
                self.leave(&name);
                Err(PeerError::Offer(error.to_string()))
            }
        }
    }

    fn has_offer(&self, agent: &AgentId) -> bool {
        self.node.replica.read_local(|machine| {
            let state = machine.center().agent(agent).map(|agent| &agent.state);
            matches!(state, Some(AgentState::Reserved { .. } | AgentState::Ringing { .. }))
        })
    }

    /// The latest page of an agent has the phone. Returns the phone that it replaces.
    fn enter(&self, name: &str, entry: Entry) -> Option<Entry> {
        let mut open = self.locked();
        let is_same = |(_, other): &(&String, &Entry)| other.agent == entry.agent;
        let before: Vec<String> =
            open.phones.iter().filter(is_same).map(|(name, _)| name.clone()).collect();
        let replaced = before.iter().find_map(|name| open.forget(name));
        open.phones.insert(name.to_owned(), entry);
        replaced
    }

    /// What the page of this phone keeps.
    fn keep(&self, name: &str, kept: Option<String>) {
        if let Some(entry) = self.locked().phones.get_mut(name) {
            entry.kept = kept;
        }
    }

    fn leave(&self, name: &str) {
        self.locked().forget(name);
    }

    fn locked(&self) -> std::sync::MutexGuard<'_, Open> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn receive(self: Arc<Self>) {
        let mut buffer = [0; DATAGRAM_BYTES_MAX];
        loop {
            // An error is about something that was sent before: a browser that is gone.
            let Ok((length, source)) = self.socket.recv_from(&mut buffer).await else { continue };
            let datagram = &buffer[..length];
            let to = self.locked().find(source, datagram);
            if let Some(to) = to {
                let _full_or_gone =
                    to.try_send(((Protocol::Udp, source), Bytes::copy_from_slice(datagram)));
            }
        }
    }
}

impl Open {
    /// Whose datagram this is: that of an address which was heard, or named by a check.
    fn find(&mut self, source: SocketAddr, datagram: &[u8]) -> Option<mpsc::Sender<Datagram>> {
        let name = match named(datagram) {
            Some(name) => name,
            None => self.sources.get(&source)?,
        };
        let entry = self.phones.get_mut(name)?;
        if !entry.sources.contains(&source) {
            if entry.sources.len() == SOURCES_MAX {
                return None;
            }
            entry.sources.push(source);
            let name = name.to_owned();
            self.sources.insert(source, name);
        }
        Some(entry.datagrams.clone())
    }

    fn forget(&mut self, name: &str) -> Option<Entry> {
        let entry = self.phones.remove(name)?;
        for source in &entry.sources {
            if self.sources.get(source).is_some_and(|of| of == name) {
                self.sources.remove(source);
            }
        }
        Some(entry)
    }
}

/// Which of us a binding request is for: the first half of its USERNAME (RFC 8445 §7.2.2, RFC 8489
/// §14.3).
fn named(datagram: &[u8]) -> Option<&str> {
    const BINDING_REQUEST: [u8; 2] = [0, 1];
    const MAGIC: [u8; 4] = [0x21, 0x12, 0xa4, 0x42];
    const USERNAME: u16 = 6;
    if datagram.get(..2)? != BINDING_REQUEST || datagram.get(4..8)? != MAGIC {
        return None;
    }
    let mut rest = datagram.get(20..)?;
    loop {
        let kind = u16::from_be_bytes([*rest.first()?, *rest.get(1)?]);
        let length = usize::from(u16::from_be_bytes([*rest.get(2)?, *rest.get(3)?]));
        let value = rest.get(4..4 + length)?;
        if kind == USERNAME {
            return std::str::from_utf8(value).ok()?.split(':').next();
        }
        // Values are filled up to four bytes.
        rest = rest.get(4 + length.next_multiple_of(4)..)?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(name: &str) -> Vec<u8> {
        let mut bytes = vec![0, 1, 0, 0, 0x21, 0x12, 0xa4, 0x42];
        bytes.extend([7; 12]);
        bytes.extend([0x80, 0x22, 0, 3, b'a', b'b', b'c', 0]);
        bytes.extend([0, 6, 0, name.len() as u8]);
        bytes.extend(name.as_bytes());
        bytes.resize(bytes.len().next_multiple_of(4), 0);
        bytes
    }

    #[test]
    fn a_check_names_its_phone_and_other_packets_come_from_a_known_address() {
        let mut open = Open::default();
        let (datagrams, _receiver) = mpsc::channel(1);
        let agent = AgentId::parse("ana").unwrap();
        let entry = Entry {
            agent,
            datagrams,
            sources: Vec::new(),
            connections: BTreeMap::new(),
            kept: None,
            ringing: oneshot::channel().1,
        };
        open.phones.insert("here".to_owned(), entry);
        let source = "127.0.0.9:4000".parse().unwrap();
        assert!(open.find(source, &[0x80, 0, 1]).is_none(), "nobody knows the address yet");
        assert!(open.find(source, &check("elsewhere:there")).is_none());
        assert!(open.find(source, &check("here:there")).is_some());
        assert!(open.find(source, &[0x80, 0, 1]).is_some());
        open.forget("here");
        assert!(open.find(source, &[0x80, 0, 1]).is_none());
        assert!(open.sources.is_empty());
    }

    #[test]
    fn no_datagram_is_read_past_its_end() {
        let whole = check("here:there");
        assert_eq!(named(&whole), Some("here"));
        for length in 0..whole.len() - 2 {
            assert_eq!(named(&whole[..length]), None, "{length}");
        }
        for at in 0..whole.len() {
            for byte in 0..=u8::MAX {
                let mut changed = whole.clone();
                changed[at] = byte;
                let _any_answer = named(&changed);
            }
        }
    }
}
