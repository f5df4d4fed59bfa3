//! Phones that keep their own way open (RFC 5626): who may be told that they are understood.
//!
//! Such a phone names itself and each of its ways here, and sends keep-alives once it has read that
//! we know what they are for. So that is said only where they are answered: on our own sockets, or by
//! a proxy that says so.

use crate::wire::{HeaderName, NameAddr, Request};

/// Whether the 200 to this REGISTER says `Require: outbound` (RFC 5626 §6).
pub(super) fn is_kept(request: &Request) -> bool {
    let names_its_way = |contact: &NameAddr| {
        contact.param("+sip.instance").is_some() && contact.param("reg-id").is_some()
    };
    let is_asked = request.lists(HeaderName::Supported, "outbound")
        && request.contacts().iter().any(names_its_way);
    is_asked && (request.vias().count() == 1 || is_kept_by_a_proxy(request))
}

/// The first proxy keeps the phone's way open, and says so in its Path (RFC 5626 §5.1).
fn is_kept_by_a_proxy(request: &Request) -> bool {
    let first = request.addresses(HeaderName::Path).into_iter().next_back();
    first.is_some_and(|first| first.uri().param("ob").is_some())
}
