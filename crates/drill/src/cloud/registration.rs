//! The registration of an agent's SIP phone, with digest authentication (RFC 3261 §10, §22.4).
//!
//! It outlasts a round and is never refreshed. So only a phone whose connection breaks notices that its node is lost.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use md5::{Digest as _, Md5};

use crate::config::PASSWORD;
use crate::message::Message;

/// The pause before a REGISTER that has not succeeded is sent again.
const RETRY: Duration = Duration::from_secs(1);

/// See the file.
#[derive(Debug)]
pub(super) struct Registration {
    user: String,
    /// The nodes, in the order in which they are tried.
    servers: Vec<SocketAddr>,
    cseq: u32,
    /// The realm and the nonce of a challenge that is still to be answered.
    challenge: Option<(String, String)>,
    /// None once the phone is registered.
    due: Option<Instant>,
}

impl Registration {
    pub(super) fn new(user: String, servers: Vec<SocketAddr>) -> Self {
        Self { user, servers, cseq: 0, challenge: None, due: Some(Instant::now()) }
    }

    pub(super) fn is_done(&self) -> bool {
        self.due.is_none()
    }

    /// The connection is lost: the next node is tried at once.
    pub(super) fn fail_over(&mut self, now: Instant) {
        self.servers.rotate_left(1);
        (self.challenge, self.due) = (None, Some(now));
    }

    pub(super) fn handle(&mut self, response: &Message, now: Instant) {
        if response.cseq() != Some((self.cseq, "REGISTER")) {
            return;
        }
        let field = |name: &str| {
            let (_, rest) = response.header("WWW-Authenticate").split_once(name)?;
            rest.split('"').nth(1).map(str::to_owned)
        };
        if response.status() == Some(200) {
            self.due = None;
        } else if let Some(challenge) = field("realm=").zip(field("nonce=")) {
            (self.challenge, self.due) = (Some(challenge), Some(now));
        }
    }

    /// The request that is due, and where it goes.
    pub(super) fn poll(
        &mut self,
        (transport, here): (&str, SocketAddr),
        now: Instant,
    ) -> Option<(SocketAddr, String)> {
        self.due.filter(|due| *due <= now)?;
        (self.cseq, self.due) = (self.cseq + 1, Some(now + RETRY));
        let (user, cseq, server) = (&self.user, self.cseq, self.servers[0]);
        let (host, branch) = (server.ip(), rand::random::<u64>());
        let authorization = self.challenge.take().map_or_else(String::new, |(realm, nonce)| {
            let secret = md5(&format!("{user}:{realm}:{PASSWORD}"));
            let request = md5(&format!("REGISTER:sip:{host}"));
            let response = md5(&format!("{secret}:{nonce}:00000001:{branch}:auth:{request}"));
            format!(
                "Authorization: Digest username=\"{user}\", realm=\"{realm}\", nonce=\"{nonce}\", \
                 uri=\"sip:{host}\", response=\"{response}\", algorithm=MD5, qop=auth, \
                 nc=00000001, cnonce=\"{branch}\"\r\n"
            )
        });
        let text = format!(
            "REGISTER sip:{host} SIP/2.0\r\n\
             Via: SIP/2.0/{transport} {here};branch=z9hG4bK{branch:x};rport\r\n\
             From: <sip:{user}@{host}>;tag={user}\r\nTo: <sip:{user}@{host}>\r\n\
             Call-ID: register-{user}\r\nCSeq: {cseq} REGISTER\r\nMax-Forwards: 70\r\n\
             Contact: <sip:{user}@{here};transport={}>\r\nExpires: 300\r\n\
             {authorization}Content-Length: 0\r\n\r\n",
            transport.to_lowercase()
        );
        Some((server, text))
    }
}

fn md5(text: &str) -> String {
    format!("{:032x}", u128::from_be_bytes(Md5::digest(text).into()))
}
