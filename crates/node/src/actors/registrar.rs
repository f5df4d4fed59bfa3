//! The SIP registrar, which records where phones can be reached.
//!
//! Checks passwords and answers REGISTER. The bindings are replicated, so that every node can call a phone that
//! registered at any of them. A binding is committed before the phone gets its 200. A retransmitted REGISTER gets the
//! same response again (RFC 3261 §8.2.7, §17.2.2), because its nonce count is already used.

use std::sync::Arc;
use std::time::Instant;

use ractor::{Actor, ActorProcessingErr, ActorRef};
use tandem_center::{AgentId, Command, Millis};
use tandem_settings::config::sip::{Digest, Sip};
use tandem_sip::auth::{Algorithm, Authenticator, Denied, Secret};
use tandem_sip::registrar::{Arrival, Registered, Registrar, Rules};
use tandem_sip::wire::{Peer, Request, reason_phrase};

use super::answered::{Answer, Answered, Asked};
use super::sip_transport::{reply_to, tag_of};
use crate::node::Node;
use crate::refused_phones::Refusal;
use crate::registrations;

/// The shortest lifetime of a binding, in seconds. Below it, registrations cost more than calls.
const EXPIRES_SECONDS_MIN: u32 = 30;

/// The most responses that are cached: 32 s of 500 phones a second. Beyond it the oldest is evicted, and its
/// retransmission is challenged again. Only authenticated requests are cached.
const ANSWERED_MAX: usize = 16_384;

/// A message to the registrar.
#[derive(Debug)]
pub enum Message {
    /// A REGISTER.
    Register(Box<Request>, Peer),
    /// A REGISTER whose binding was committed was answered; or it could not be committed.
    Committed(Asked, Option<Answer>),
    /// Makes the actor panic, to test supervision.
    Panic,
}

/// The digest authenticator for phones. A nonce is valid at the node that made it.
#[must_use]
pub fn authenticator(sip: &Sip, nonce_key: &[u8]) -> Authenticator {
    let algorithms = sip.digest.iter().map(|digest| match digest {
        Digest::Md5 => Algorithm::Md5,
        Digest::Sha256 => Algorithm::Sha256,
    });
    Authenticator::new(&sip.realm, nonce_key).with_algorithms(&algorithms.collect::<Vec<_>>())
}

/// The behaviour of the registrar.
#[derive(Debug)]
pub struct RegistrarActor;

/// The registrar's state. A restart loses the nonce counts and cached responses, so phones are challenged again.
#[derive(Debug)]
pub struct State {
    node: Arc<Node>,
    me: ActorRef<Message>,
    authenticator: Authenticator,
    rules: Rules,
    answered: Answered,
}

impl Actor for RegistrarActor {
    type Msg = Message;
    type State = State;
    type Arguments = Arc<Node>;

    async fn pre_start(
        &self,
        me: ActorRef<Message>,
        node: Arc<Node>,
    ) -> Result<State, ActorProcessingErr> {
        let longest = node.config.sip.register_seconds_max.get();
        let rules = Rules {
            expires_usual_seconds: longest,
            expires_min_seconds: EXPIRES_SECONDS_MIN,
            expires_max_seconds: longest,
            ..Rules::default()
        };
        let authenticator = authenticator(&node.config.sip, &node.nonce_key);
        let answered = Answered::with_room(ANSWERED_MAX);
        Ok(State { node, me, authenticator, rules, answered })
    }

    async fn handle(
        &self,
        _: ActorRef<Message>,
        message: Message,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            Message::Register(request, peer) => state.register(&request, peer),
            Message::Committed(asked, Some(answer)) => {
                state.answered.keep(Instant::now(), asked, answer);
            }
            Message::Committed(asked, None) => state.answered.forget(&asked),
            #[expect(clippy::panic, reason = "the hook that tests of the supervision pull")]
            Message::Panic => panic!("the test hook was pulled"),
        }
        Ok(())
    }
}

impl State {
    fn register(&mut self, request: &Request, peer: Peer) {
        let asked = Asked::of(request);
        match self.answered.get(Instant::now(), &asked) {
            Some(Answer::Sent(peer, bytes)) => return self.node.send_sip(peer, bytes.clone()),
            Some(Answer::Pending) => return,
            None => (),
        }
        let now_ms = tandem_settings::clock::unix_ms();
        if self.node.lacks_tls(&peer, None) {
            self.refused(request, peer, now_ms, "TLS is required".to_owned());
            return self.node.refuse_plain(request, &peer, None);
        }
        let to_tag = tag_of(request);
        let in_force = self.node.in_force();
        let phones = &in_force.phones;
        let password =
            |user: &str| phones.get(user).map(|password| Secret::Password(password.clone()));
        let user = match self.authenticator.verify(request, now_ms, password) {
            Ok(user) => user,
            Err(denied) => {
                let response = self.authenticator.deny(request, denied, now_ms, &to_tag);
                if denied == Denied::Wrong {
                    self.refused(request, peer, now_ms, "wrong password".to_owned());
                }
                // The challenge is not cached: it used no nonce count, and anybody can trigger one.
                self.node.send_sip(&reply_to(request, &peer), response.to_bytes());
                return;
            }
        };
        let Ok(agent) = AgentId::parse(&user) else { return };
        let before = self.node.registrations(&agent);
        let paths = registrations::paths_are_kept(self.node.version());
        let rules = Rules { paths, ..self.rules.clone() };
        let mut registrar = Registrar::restore(rules, Self::named(request, &before));
        let arrival = Arrival { now_ms, peer, user: Some(&user), to_tag: &to_tag };
        let response = registrar.handle_register(request, arrival);
        let mut after =
            Vec::from_iter(registrar.export().flat_map(|registered| registered.bindings));
        for binding in after.iter_mut().filter(|binding| binding.updated_at_ms == now_ms) {
            self.node.mark_binding(binding);
        }
        if response.status() == 200 {
            self.node.refused_phones.forget(&user);
        } else {
            let why = format!("{} {}", response.status(), reason_phrase(response.status()));
            self.refused(request, peer, now_ms, why);
        }
        if response.status() != 200
            || before.as_ref().is_some_and(|before| before.bindings == after)
        {
            let (peer, bytes) = (reply_to(request, &peer), response.to_bytes());
            self.node.send_sip(&peer, bytes.clone());
            return self.answered.keep(Instant::now(), asked, Answer::Sent(peer, bytes));
        }
        self.answered.keep(Instant::now(), asked.clone(), Answer::Pending);
        let until = after.iter().map(|binding| binding.expires_at_ms).max().unwrap_or(0);
        let registered = Registered { address: user.clone(), bindings: after };
        let contacts = registrations::encode(&registered);
        let command = Command::Registered { agent, contacts, until: Millis(until) };
        let (node, me) = (Arc::clone(&self.node), self.me.clone());
        let (peer, bytes) = (reply_to(request, &peer), response.to_bytes());
        self.node.propose_then(&command, move |outcome| {
            // Without a commit the phone hears nothing and asks again, here or elsewhere.
            let is_committed = outcome.is_ok_and(|answer| answer.reply.is_ok());
            let answer = is_committed.then(|| {
                node.send_sip(&peer, bytes.clone());
                Answer::Sent(peer, bytes)
            });
            drop(me.send_message(Message::Committed(asked, answer)));
        });
    }

    /// Records why a known phone was refused, for diagnosis. Unknown users are not recorded.
    fn refused(&self, request: &Request, peer: Peer, at_ms: u64, why: String) {
        let uri = request.to().uri();
        let known = self.node.in_force();
        if let Some(phone) = uri.user().filter(|user| known.phones.contains_key(*user)) {
            self.node.refused_phones.note(phone, Refusal { at_ms, from: peer.remote, why });
        }
    }

    /// The stored bindings under this request's address of record. Phones use the node's address or the realm, as
    /// configured, for the same user.
    fn named(request: &Request, kept: &Option<Registered>) -> Option<Registered> {
        let address = request.to().uri().address_of_record()?;
        kept.clone().map(|kept| Registered { address, ..kept })
    }
}
