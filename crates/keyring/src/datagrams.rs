//! Encrypted datagrams: `session (8 bytes) | counter (8) | ciphertext | tag (16)`.
//!
//! The keys are exported from a TLS connection (RFC 8446 §7.5), one for each direction, and outlive it. So a secret that is stolen
//! later opens no recorded datagram, and none is valid after a restart. The cipher is ChaCha20-Poly1305 because, unlike AES-GCM,
//! its key need not change on a link that stays up for years (RFC 8446 §5.5).

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use rustls::Connection;

use crate::random;

const LABEL: &[u8] = b"EXPORTER-tandem-datagrams-1";

const HEADER_BYTES: usize = 16;

/// What encryption adds to a datagram.
pub const OVERHEAD_BYTES: usize = HEADER_BYTES + 16;

/// A datagram that is overtaken by this many others may be dropped as a replay.
pub(crate) const WINDOW: usize = 1024;

/// Sessions that are kept for each peer. Past it, the oldest is forgotten.
const SESSIONS_MAX: usize = 8;

/// The datagram keys of one TLS connection.
#[derive(Debug)]
pub struct Session {
    pub(crate) peer: u64,
    id: [u8; 8],
    sealing: LessSafeKey,
    opening: LessSafeKey,
    next: AtomicU64,
    /// The highest counter that was accepted, by its remainder modulo [`WINDOW`].
    accepted: Vec<AtomicU64>,
}

impl Session {
    pub(crate) fn new(peer: u64, tls: &Connection) -> Result<Self, rustls::Error> {
        let key = |sender: &[u8]| tls.export_keying_material([0; 32], LABEL, Some(sender));
        let keys = match tls {
            Connection::Client(_) => [key(b"client")?, key(b"server")?],
            Connection::Server(_) => [key(b"server")?, key(b"client")?],
        };
        let id = tls.export_keying_material([0; 8], LABEL, Some(b"id"))?;
        Ok(Self::with_keys(peer, id, keys))
    }

    fn with_keys(peer: u64, id: [u8; 8], keys: [[u8; 32]; 2]) -> Self {
        let [sealing, opening] = keys.map(|key| {
            LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, &key).expect("it has 32 bytes"))
        });
        let accepted = (0..WINDOW).map(|_| AtomicU64::new(0)).collect();
        Self { peer, id, sealing, opening, next: AtomicU64::new(1), accepted }
    }

    pub(crate) fn seal(&self, bytes: &[u8]) -> Option<Vec<u8>> {
        let counter = self.next.fetch_add(1, Ordering::Relaxed).to_le_bytes();
        let mut datagram = [&self.id[..], &counter, bytes, &[0; 16]].concat();
        let (content, tag) = datagram[HEADER_BYTES..].split_at_mut(bytes.len());
        let sealed = self.sealing.seal_in_place_separate_tag(nonce(counter), Aad::empty(), content);
        tag.copy_from_slice(sealed.ok()?.as_ref());
        Some(datagram)
    }

    pub(crate) fn open(&self, datagram: &[u8]) -> Option<Vec<u8>> {
        let (counter, sealed) = datagram.strip_prefix(&self.id)?.split_first_chunk()?;
        let mut bytes = sealed.to_vec();
        let length =
            self.opening.open_in_place(nonce(*counter), Aad::empty(), &mut bytes).ok()?.len();
        bytes.truncate(length);
        let counter = u64::from_le_bytes(*counter);
        let highest =
            self.accepted[counter as usize % WINDOW].fetch_max(counter, Ordering::Relaxed);
        (counter > highest).then_some(bytes)
    }
}

fn nonce(counter: [u8; 8]) -> Nonce {
    let mut nonce = [0; NONCE_LEN];
    nonce[4..].copy_from_slice(&counter);
    Nonce::assume_unique_for_key(nonce)
}

/// The sessions with all peers. Only nodes that have the secret get one.
pub(crate) struct Sessions {
    /// The newest with each peer, whichever side dialled: a peer that has restarted knows no other.
    pub(crate) sending: BTreeMap<u64, Arc<Session>>,
    receiving: BTreeMap<u64, VecDeque<Arc<Session>>>,
}

impl Sessions {
    /// Begins with a session for what the node sends to itself.
    pub(crate) fn new(node: u64) -> Self {
        let own = Arc::new(Session::with_keys(node, random(), [random(); 2]));
        Self {
            sending: [(node, Arc::clone(&own))].into(),
            receiving: [(node, [own].into())].into(),
        }
    }

    pub(crate) fn add(&mut self, session: Arc<Session>) {
        let of_peer = self.receiving.entry(session.peer).or_default();
        of_peer.push_front(session);
        of_peer.truncate(SESSIONS_MAX);
    }

    pub(crate) fn remove(&mut self, peer: u64) {
        self.sending.remove(&peer);
        self.receiving.remove(&peer);
    }

    pub(crate) fn of(&self, datagram: &[u8]) -> Option<Arc<Session>> {
        self.receiving.values().flatten().find(|session| datagram.starts_with(&session.id)).cloned()
    }
}
