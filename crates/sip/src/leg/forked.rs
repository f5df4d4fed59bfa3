//! Several phones of one person that ring together (RFC 3261 §16.6, §16.7, as a forking proxy
//! would).
//!
//! All are called with the same Call-ID and tag, each by an INVITE of its own, so that a phone that
//! is registered twice finds out and rings once (§8.2.2.2). They are one leg: who answers first is
//! in the call, and the others are told that it was answered elsewhere. That is settled in
//! `calling`, as is which of several refusals counts; which INVITEs wait is known to `line`. This
//! file owns what their INVITEs say.

use std::{io::Write as _, time::Instant};

use super::{
    Identity, Leg, Phase, WrongState, compose,
    identity::contact_over,
    line::{Line, News, Purpose},
};
use crate::{
    dialog::{push_line, request_uri},
    wire::{HeaderName, Message, NameAddr, Peer, Request, Uri},
};

/// Another place where who is called can be reached.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Callee {
    /// The Request-URI.
    pub target: String,
    /// Route values to begin with, such as the path by which it registered (RFC 3327).
    pub routes: Vec<String>,
    /// The next hop.
    pub peer: Peer,
    /// The URI in our Contact, as it is reached from there.
    pub contact: String,
    /// Our host and port in a Via.
    pub sent_by: String,
    /// Our offer: the same as the others', but for the address that is reached from there.
    pub sdp: Vec<u8>,
}

impl Leg {
    /// Our INVITEs without a final response, and where each went.
    pub fn unanswered_invites(&self) -> impl Iterator<Item = (Request, Peer)> {
        let parse = |(invite, peer)| Some((Message::parse(invite).ok()?.into_request()?, peer));
        self.line.unanswered_invites().filter_map(parse)
    }

    /// Outgoing: calls this one, too, with what the first INVITE says. To be said before anything
    /// was answered.
    pub fn ring_too(&mut self, now: Instant, callee: &Callee) -> Result<(), WrongState> {
        let now = self.clock.read(now);
        let wrong = WrongState { command: "another phone", is: self.status() };
        let Phase::Calling(calling) = &self.phase else { return Err(wrong) };
        let (first, _) = self.unanswered_invites().next().ok_or(wrong)?;
        let branch = self.line.next_branch();
        let Some(invite) = invite(&self.line, &first, callee, &branch) else { return Ok(()) };
        let news = News { purpose: Purpose::Invite, cseq: calling.cseq() };
        self.line.start(now, news, &branch, (callee.peer, invite));
        Ok(())
    }
}

/// The same INVITE for somebody else. None if the address is none.
fn invite(line: &Line, first: &Request, callee: &Callee, branch: &str) -> Option<Vec<u8>> {
    let target = Uri::parse(callee.target.as_bytes()).ok()?.without_headers();
    let read = |route: &String| NameAddr::parse(route.as_bytes()).ok();
    let routes: Vec<NameAddr> = callee.routes.iter().filter_map(read).collect();
    let strict = routes.first().filter(|route| route.uri().param("lr").is_none());
    let uri = strict.map_or_else(|| target.clone(), |route| request_uri(&route.uri()));
    let transport = callee.peer.transport;
    let identity = Identity {
        contact: contact_over(&callee.contact, transport),
        sent_by: callee.sent_by.clone(),
        ..line.identity.clone()
    };
    let via = compose::via(&identity, transport, branch);
    let mut out = Vec::with_capacity(first.as_bytes().len() + 256);
    let _ = write!(out, "INVITE {uri} SIP/2.0\r\nVia: {via}\r\n");
    for route in &routes[usize::from(strict.is_some())..] {
        push_line(&mut out, "Route", route.as_bytes());
    }
    if strict.is_some() {
        let _ = write!(out, "Route: <{target}>\r\n");
    }
    for (name, text, value) in first.headers() {
        // All others are of the call, and not of the way to one phone.
        let is_its_own = [HeaderName::Via, HeaderName::Route, HeaderName::ContentLength];
        if name == HeaderName::Contact {
            compose::push_contact(&mut out, &identity);
        } else if !is_its_own.contains(&name) {
            push_line(&mut out, text, value);
        }
    }
    let _ = write!(out, "Content-Length: {}\r\n\r\n", callee.sdp.len());
    out.extend_from_slice(&callee.sdp);
    Some(out)
}
