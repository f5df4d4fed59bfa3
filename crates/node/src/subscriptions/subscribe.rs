//! Answers SUBSCRIBE: who may subscribe, to what, for how long, and how often.

use std::collections::BTreeMap;
use std::sync::PoisonError;
use std::time::{Duration, Instant};

use tandem_settings::clock::unix_ms;
use tandem_sip::auth::Secret;
use tandem_sip::dialog::{Dialog, Stray};
use tandem_sip::wire::{HeaderName, Peer, Request, Response};

use super::lamp::{EVENTS, Topic};
use super::subscription::{Stored, Subscription, contact};
use super::{Table, cluster_time_ms};
use crate::actors::answered::{Answer, Asked};
use crate::actors::sip_transport::{reply_to, tag_of};
use crate::node::Node;

/// Subscriptions that a node accepts. Further ones get 503.
const SUBSCRIPTIONS_MAX: usize = 20_000;

/// Subscriptions under one phone's name at a node: enough for a console with expansion modules. Further ones get 403.
const PER_PHONE_MAX: usize = 256;

/// A longer request gets 513, because most of it would have to be kept.
const REQUEST_BYTES_MAX: usize = 4_096;

const EXPIRES_SECONDS_MIN: u32 = 30;

/// The status and the reason phrase.
type Refusal = (u16, &'static str);

const UNKNOWN: Refusal = (481, "Subscription Does Not Exist");

impl Node {
    /// Answers a SUBSCRIBE. Its NOTIFY follows at the next tick.
    pub(crate) fn subscribe(&self, request: &Request, peer: Peer) {
        // The phone repeats it, here or at the node that has the address by then.
        if !self.knows_dialogs_at(peer.local) {
            return;
        }
        let (asked, now, back) = (Asked::of(request), Instant::now(), reply_to(request, &peer));
        let mut table = self.subscriptions.lock();
        if let Some(Answer::Sent(peer, bytes)) = table.answered.get(now, &asked) {
            return self.send_sip(peer, bytes.clone());
        }
        let phone = match self.subscriber(request) {
            Ok(phone) => phone,
            Err(challenge) => return self.send_sip(&back, challenge),
        };
        let response =
            table.accept(self, request, peer, &phone).unwrap_or_else(|(status, reason)| {
                tracing::debug!(phone, uri = %request.uri(), reason, "a subscription is refused");
                let response =
                    Response::to_request(request, status, Some(&tag_of(request))).reason(reason);
                match status {
                    423 => response
                        .header(HeaderName::MinExpires, EXPIRES_SECONDS_MIN.to_string())
                        .build(),
                    489 => response.header(HeaderName::AllowEvents, EVENTS).build(),
                    _ => response.build(),
                }
            });
        self.send_sip(&back, response.to_bytes());
        table.answered.keep(now, asked, Answer::Sent(back, response.to_bytes()));
    }

    /// The phone's name, or the challenge.
    fn subscriber(&self, request: &Request) -> Result<String, Vec<u8>> {
        let (in_force, now_ms) = (self.in_force(), unix_ms());
        let password = |user: &str| in_force.phones.get(user).cloned().map(Secret::Password);
        let mut authenticator = self.dial_out.lock().unwrap_or_else(PoisonError::into_inner);
        authenticator.verify(request, now_ms, password).map_err(|denied| {
            authenticator.deny(request, denied, now_ms, &tag_of(request)).to_bytes()
        })
    }
}

impl Table {
    fn accept(
        &mut self,
        node: &Node,
        request: &Request,
        peer: Peer,
        phone: &str,
    ) -> Result<Response, Refusal> {
        if request.as_bytes().len() > REQUEST_BYTES_MAX {
            return Err((513, "Message Too Large"));
        }
        let seconds =
            request.expires().unwrap_or(u32::MAX).min(node.config.sip.register_seconds_max.get());
        if (1..EXPIRES_SECONDS_MIN).contains(&seconds) {
            return Err((423, "Interval Too Brief"));
        }
        let expires = Instant::now() + Duration::from_secs(seconds.into());
        let tag = request
            .to_tag()
            .map_or_else(|| format!("{:032x}", rand::random::<u128>()), str::to_owned);
        if request.to_tag().is_some() {
            self.renew(node, request, peer, phone)?.refresh(expires);
        } else {
            let stored = read(node, request, peer, phone, &tag)?;
            self.check_room(phone)?;
            self.active.insert(tag.clone(), Subscription::new(stored, expires));
            self.unsaved.insert(tag.clone());
        }
        Ok(Response::to_request(request, 200, Some(&tag))
            .copy(request, HeaderName::RecordRoute)
            .header(HeaderName::Contact, contact(node, &peer))
            .header(HeaderName::Expires, seconds.to_string())
            .build())
    }

    fn check_room(&self, phone: &str) -> Result<(), Refusal> {
        if self.active.len().max(self.unsaved.len()) >= SUBSCRIPTIONS_MAX {
            return Err((503, "Too Many Subscriptions"));
        }
        if self.active.values().filter(|of| of.stored.phone == phone).count() >= PER_PHONE_MAX {
            return Err((403, "Too Many Subscriptions For This Phone"));
        }
        Ok(())
    }

    /// Finds the subscription that a request refreshes, and notes where its phone is now.
    fn renew(
        &mut self,
        node: &Node,
        request: &Request,
        peer: Peer,
        phone: &str,
    ) -> Result<&mut Subscription, Refusal> {
        let tag = request.to_tag().unwrap_or_default();
        let subscription =
            self.active.get_mut(tag).filter(|of| !of.is_terminated()).ok_or(UNKNOWN)?;
        let stored = &mut subscription.stored;
        if stored.phone != phone
            || stored.dialog.call_id() != request.call_id()
            || package(&stored.event) != package(event(request))
        {
            return Err(UNKNOWN);
        }
        stored.dialog.admit(request).map_err(|stray| match stray {
            Stray::OtherDialog => UNKNOWN,
            Stray::OutOfOrder => (500, "CSeq Out Of Order"),
        })?;
        let target = stored.dialog.target().clone();
        stored.dialog.refresh_target(request);
        if stored.peer != peer || *stored.dialog.target() != target {
            stored.move_to(node, peer);
            self.unsaved.insert(tag.to_owned());
        }
        Ok(subscription)
    }
}

fn event(request: &Request) -> &str {
    request.header_str(HeaderName::Event).unwrap_or_default()
}

fn package(event: &str) -> &str {
    event.split(';').next().unwrap_or_default().trim()
}

/// Reads a new subscription. NOTIFYs go to where it came from, whatever its Contact says.
fn read(
    node: &Node,
    request: &Request,
    peer: Peer,
    phone: &str,
    tag: &str,
) -> Result<Stored, Refusal> {
    let uri = Some(request.uri())
        .filter(|uri| uri.user().is_some())
        .unwrap_or_else(|| request.to().uri());
    let topic = match package(event(request)) {
        "dialog" => Topic::Dialog(
            String::from_utf8_lossy(&uri.user_unescaped().unwrap_or_default()).into_owned(),
        ),
        // Phones name their account or a voicemail number. They get their own count in any case.
        "message-summary" => Topic::Voicemail(phone.to_owned()),
        _ => return Err((489, "Bad Event")),
    };
    let is_ours = |value: &[u8]| {
        let name = value.split(|byte| *byte == b';').next().unwrap_or_default().trim_ascii();
        [topic.content_type(), "application/*", "*/*"]
            .iter()
            .any(|own| name.eq_ignore_ascii_case(own.as_bytes()))
    };
    if request.header(HeaderName::Accept).is_some()
        && !request.values(HeaderName::Accept).any(is_ours)
    {
        return Err((406, "Not Acceptable"));
    }
    node.replica
        .read_local(|machine| topic.lamp(machine.center(), &BTreeMap::new()))
        .ok_or((404, "No Such Extension"))?;
    Ok(Stored {
        phone: phone.to_owned(),
        topic,
        event: event(request).to_owned(),
        entity: uri.to_string(),
        dialog: Dialog::uas(request, tag, 0).map_err(|_| (400, "Bad Contact Or Record-Route"))?,
        peer,
        node: node.id,
        home: node.stations.at(peer.local).home,
        began_ms: cluster_time_ms(node),
    })
}
