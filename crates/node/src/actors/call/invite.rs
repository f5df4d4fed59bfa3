//! Starts an outgoing leg: its route, its port, its INVITE, and the report if the INVITE cannot be sent.
//!
//! Builds the headers of the first INVITE, but does not choose whom to call. It never blocks on DNS: a leg whose host
//! is being looked up starts when the lookup ends.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_audio::media_engine::{PortKey, ReserveError};
use tandem_center::numbering::digits;
use tandem_center::{CallId, Center, Direction, LegNumber, Party, Role, Seen};
use tandem_dns::Wanted;
use tandem_settings::config::trunk::Forwarded;
use tandem_sip::b2bua::{relayed_headers, relayed_status};
use tandem_sip::leg::{Leg, Outgoing};
use tandem_sip::sdp::{self, Versions};
use tandem_sip::wire::{Peer, Request};

use super::leg::{Audio, Here, LiveLeg, capabilities, local, prefer};
use super::referral::REFERRED_BY;
use super::wire::LegNames;
use super::{Message, State};
use crate::actors::agent::look_for_phone;
use crate::call_encryption::Failure;
use crate::node::Node;
use crate::routes::{RouteError, Way};
use crate::trunks::{CallerIdentity, Forwarding, Trunk, is_hidden};

/// What an outgoing leg is made from.
#[derive(Debug)]
pub(super) struct Invite<'a> {
    pub(super) names: LegNames,
    pub(super) key: PortKey,
    pub(super) invitation: Invitation<'a>,
    /// The leg that it will talk to: its codec is offered first, so that nothing is transcoded.
    pub(super) other: Option<&'a LiveLeg>,
    /// The headers that it gets from the REFER that has asked for it.
    pub(super) referred: &'a [(String, String)],
}

/// Whom to call, and how.
#[derive(Debug, Clone, Copy)]
pub(super) struct Invitation<'a> {
    pub(super) role: &'a Role,
    pub(super) target: &'a str,
    pub(super) shows: &'a Party,
    pub(super) auto_answer: bool,
}

/// A leg's routing details besides its dialog. They are not committed, so after a takeover new legs are not told who
/// forwarded the call before it reached us.
#[derive(Debug, Default)]
pub(super) struct Onward {
    /// Headers of its INVITE that are relayed to the legs called on its behalf.
    relayed: Vec<(String, String)>,
    /// Where our INVITE went, and the name that resolved to that address.
    pub(super) hop: Option<(Peer, Wanted)>,
    /// Whether our INVITE got a 180 or early media.
    pub(super) rang: bool,
    /// The browser phones that our INVITE went to.
    pub(super) browsers: std::collections::BTreeSet<std::net::SocketAddr>,
}

impl Onward {
    /// The details of a caller's leg, from its INVITE.
    pub(super) fn said_by(invite: &Request) -> Self {
        Self { relayed: relayed_headers(invite), ..Self::default() }
    }
}

/// Why a leg does not begin.
#[derive(Debug, thiserror::Error)]
pub(super) enum InviteError {
    /// There is no route to the target.
    #[error(transparent)]
    Route(#[from] RouteError),
    /// No RTP port is free.
    #[error(transparent)]
    Port(#[from] ReserveError),
}

impl InviteError {
    /// The SIP status that is reported, as if the far end had refused.
    pub(super) fn status(&self) -> u16 {
        match self {
            Self::Route(error) => error.status(),
            Self::Port(_) => 503,
        }
    }
}

/// Begins an outgoing leg.
pub(super) fn invite(
    now: Instant,
    here: Here<'_>,
    make: Invite<'_>,
) -> Result<LiveLeg, InviteError> {
    let Here { node, station } = here;
    let Invite { names, key, invitation, other, referred } = make;
    // Until the cluster has agreed on its numbering, numbers come as they were typed.
    let is_spaced = matches!(invitation.role, Role::Trunk(_))
        && invitation.target.contains(char::is_whitespace);
    let number = digits(invitation.target).filter(|_| is_spaced);
    let way =
        node.way(invitation.role, number.as_deref().unwrap_or(invitation.target), station.sip)?;
    if node.lacks_tls(&way.peer, way.trunk.as_deref()) {
        let reason = "it was not called, because TLS is required";
        node.encryption_failed(Failure::Plain, (way.peer.remote, way.trunk.as_deref()), reason);
        return Err(RouteError::NoTls(way.target).into());
    }
    let station = &station.toward(&way.peer);
    let port = node.open_port(key, station.media_ip)?;
    let mut capabilities = capabilities(node, way.trunk.as_deref());
    capabilities.srtp = node.sdes(way.trunk.as_deref(), way.peer.transport, &[]);
    let capabilities = prefer(&capabilities, other.and_then(LiveLeg::codec));
    let mut audio = Audio { versions: Versions::after(1), ..Audio::none() };
    audio.local = sdp::offer(&capabilities, &local(station, port, key, audio.versions.last()));
    let of_caller = other.into_iter().flat_map(|other| &other.onward.relayed);
    let of_caller = of_caller.filter(|(name, _)| referred.iter().all(|(newer, _)| newer != name));
    let relayed = Vec::from_iter(of_caller.chain(referred).cloned());
    let here = Here { node, station };
    let CallerIdentity { from, mut headers } = says(here, key, (invitation, &way, &relayed));
    headers.extend(replaces(node, key).map(|dialog| ("Replaces".into(), dialog)));
    if invitation.auto_answer {
        // Two spellings that phones know; RFC 5373 has a third, which few do.
        headers.push(("Call-Info".into(), format!("<sip:{}>;answer-after=0", station.host)));
        headers
            .push(("Alert-Info".into(), "<http://127.0.0.1>;info=alert-autoanswer;delay=0".into()));
    }
    let outgoing = Outgoing {
        identity: node.identity(&names, station).for_target(&way.target),
        call_id: names.sip_call_id.clone(),
        from,
        to: format!("<{}>", way.target),
        target: way.target,
        routes: way.routes,
        peer: way.peer,
        sdp: audio.local.clone(),
        credentials: way.credentials,
        headers,
        max_forwards: other.map_or(70, |other| other.dialog.hops_left()),
    };
    let mut dialog = Leg::outgoing(now, &outgoing);
    dialog.hold_ack();
    let mut leg = LiveLeg::new(dialog, station.sip, port, audio);
    leg.set_trunk(way.trunk);
    let within = way.answers_within.or_else(|| response_time_of_redirect(node, key));
    leg.unheard_until = within.map(|within| now + within);
    leg.onward.hop = way.found_by.map(|name| (way.peer, name));
    Ok(leg)
}

/// A contact that a trunk redirected the call to has as long to respond as the trunk itself.
fn response_time_of_redirect(node: &Node, key: PortKey) -> Option<Duration> {
    let trunk = node.read_center_of(CallId(key.call), |center| {
        let call = center.call(CallId(key.call))?;
        call.legs.get(&LegNumber(key.leg))?.trunk().cloned()
    })?;
    Some(node.in_force().routes.trunk(&trunk)?.answers_within)
}

/// The dialog that a leg is to replace at its far end (RFC 3891). The leg adds `Require: replaces` itself.
fn replaces(node: &Node, key: PortKey) -> Option<String> {
    node.replica.read_local(|machine| {
        let call = machine.center().call(CallId(key.call))?;
        call.legs.get(&LegNumber(key.leg))?.replaces.as_deref().map(str::to_owned)
    })
}

/// The caller's identity, and the other headers that tell the callee how the call arrived.
fn says(
    here: Here<'_>,
    key: PortKey,
    (invitation, way, relayed): (Invitation<'_>, &Way, &[(String, String)]),
) -> CallerIdentity {
    let Here { node, station } = here;
    let Some(trunk) = &way.trunk else {
        let from = node.from_header(invitation.shows, station);
        return CallerIdentity { from, headers: relayed.to_vec() };
    };
    let forwarded = node.replica.read_local(|machine| {
        let is_open = node.config.sip.require_authentication == Some(false);
        forwards(machine.center(), key, trunk, is_open)
    });
    let shows = forwarded.as_ref().map_or(invitation.shows, |(caller, _)| caller);
    let mut said = trunk.says(shows, &station.host);
    let of_variables = node.headers_out(CallId(key.call), trunk);
    let is_uui = |(name, _): &&(String, String)| name.eq_ignore_ascii_case("User-to-User");
    // The caller's other headers are for people, and make the INVITE larger than a datagram should be.
    if !of_variables.iter().any(|header| is_uui(&header)) {
        said.headers.extend(relayed.iter().filter(is_uui).cloned());
    }
    said.headers.extend(of_variables);
    // It names a phone of ours, which is no business of a carrier.
    let referrer = relayed.iter().filter(|(name, _)| trunk.trusted && name == REFERRED_BY);
    said.headers.extend(referrer.cloned());
    // IMS networks say whether their early media is to be played only if asked (RFC 5009).
    if !said.headers.iter().any(|(name, _)| name.eq_ignore_ascii_case("P-Early-Media")) {
        said.headers.push(("P-Early-Media".into(), "supported".into()));
    }
    if let Some((_, by)) = forwarded {
        let call = Forwarding { by: &by, to: &way.target, before: relayed };
        said.headers.extend(trunk.hears_who_forwards(call, &station.host));
    }
    said
}

/// The caller whom this leg shows, and the number of ours that forwards them, if the trunk is to be told that.
/// `is_open`: callers need no trunk to be let in.
fn forwards(
    center: &Center,
    key: PortKey,
    trunk: &Trunk,
    is_open: bool,
) -> Option<(Party, Arc<str>)> {
    let (call, number) = (center.call(CallId(key.call))?, LegNumber(key.leg));
    let leg = call.legs.get(&number)?;
    let is_inbound = call.direction == Direction::Inbound && call.dialled_by.is_none();
    if trunk.forwarded == Forwarded::Unsaid || !is_inbound || call.call_back().is_some() {
        return None;
    }
    if leg.is_emergency() || center.is_emergency_number(&leg.target) {
        return None;
    }
    if leg.shows == call.caller {
        return Some((call.caller.clone(), Arc::clone(&call.called)));
    }
    // The leg would show a caller ID of ours. That stays unless a caller from outside waits for it.
    let is_outside = call.came_by.is_some() || is_open && digits(&call.caller.number).is_some();
    let waits = call.legs.get(&LegNumber::FIRST).is_some_and(|leg| leg.state.is_alive())
        && (call.conversation().is_none()
            || call.transferring_leg().is_some_and(|by| by != LegNumber::FIRST));
    // A provider accepts only its own numbers as the one that forwards.
    let is_its_own = call.came_by.as_ref() == Some(&trunk.name);
    let by = if is_its_own { &call.called } else { &leg.shows.number };
    (is_outside && waits && !is_hidden(&call.caller)).then(|| (call.caller.clone(), Arc::clone(by)))
}

impl State {
    /// An invited leg does not begin, or not yet.
    pub(super) fn not_invited(&mut self, number: LegNumber, error: &InviteError) {
        if let InviteError::Route(RouteError::NotYet(name)) = error {
            let (node, call) = (Arc::clone(&self.node), self.id);
            let names = Arc::clone(self.node.in_force().routes.names());
            return names.when_known(name, call.0, move || look_again(&node, call));
        }
        tracing::info!(call = %self.id, leg = number.0, %error, "leg not invited");
        if let (Some(Role::Agent(agent)), InviteError::Route(_)) = (self.role_of(number), error) {
            look_for_phone(&self.node, agent);
        }
        let (call, status) = (self.id, error.status());
        // A 503 says that we are overloaded (RFC 3261 §16.7), which we are only without a port.
        let relayed = match error {
            InviteError::Route(_) => relayed_status(status),
            InviteError::Port(_) => status,
        };
        self.propose(match self.role_of(number) {
            Some(Role::Trunk(_) | Role::Target) => {
                let retry_after_seconds = None;
                Seen::TrunkFailed { leg: number, status, relayed, retry_after_seconds }.of(call)
            }
            Some(Role::Caller | Role::Agent(_)) | None => {
                Seen::LegFailed { leg: number, status: relayed }.of(call)
            }
        });
    }

    pub(super) fn role_of(&self, number: LegNumber) -> Option<&Role> {
        Some(&self.call.as_ref()?.legs.get(&number)?.role)
    }
}

/// Makes the call reconcile again after a DNS lookup has succeeded or failed. The state is read and sent under one
/// lock, so that updates arrive in order.
fn look_again(node: &Node, call: CallId) {
    node.read_center_of(call, |center| {
        if let (Some(actor), Some(call)) = (node.router.call(call), center.call(call)) {
            drop(actor.send_message(Message::Changed(Arc::clone(call))));
        }
    });
}
