//! One REGISTER to one server, with its repetitions after challenges (RFC 3261 §22).
//!
//! Owns the request, the challenges that it answers, and the limits on repeating it. A nonce is valid only at
//! the server that made it, so an exchange never changes its server.

use std::time::Duration;

use tandem_dns::Hop;
use tandem_sip::auth::{self, Challenge, Use};
use tandem_sip::wire::{HeaderName, Method, NameAddr, RequestBuilder, RequestParts, Response, Uri};

use super::{Account, Names};

/// Servers that one attempt tries. The next attempt draws them again.
const SERVERS_MAX: usize = 8;

/// Requests of one exchange. A proxy's and a registrar's challenge, before and after a 423, need six.
const REQUESTS_MAX: u32 = 6;

/// Repetitions of one exchange for a stale nonce or a 423. One more fails the attempt.
const REPEATS_MAX: u32 = 2;

/// What the request is for.
#[derive(Clone, Debug)]
pub(super) enum Purpose {
    /// To add or renew our contact.
    Register,
    /// To remove the last of these contacts, which are ours at addresses that are no longer in use.
    RemoveOld(Vec<Uri>),
    /// To remove our contact.
    Leave,
}

/// One REGISTER to one server, with its repetitions.
#[derive(Clone, Debug)]
pub(super) struct Exchange {
    pub(super) purpose: Purpose,
    pub(super) server: Hop,
    /// The longest Retry-After of this attempt's servers.
    pub(super) retry_after: Duration,
    /// The servers that are tried if this one fails.
    others: Vec<Hop>,
    /// The challenges to answer, and how many requests have answered each.
    challenges: Vec<(Challenge, u32)>,
    requests: u32,
    repeats: u32,
}

impl Exchange {
    /// With one server only.
    pub(super) fn new(purpose: Purpose, server: Hop) -> Self {
        let (others, challenges) = (Vec::new(), Vec::new());
        let retry_after = Duration::ZERO;
        Self { purpose, server, retry_after, others, challenges, requests: 0, repeats: 0 }
    }

    /// Registers with the first of these servers. None if there is none.
    pub(super) fn register(servers: &[Hop]) -> Option<Self> {
        let (first, others) = servers[..servers.len().min(SERVERS_MAX)].split_first()?;
        Some(Self { others: others.to_vec(), ..Self::new(Purpose::Register, *first) })
    }

    /// The exchange that follows if this server fails.
    pub(super) fn at_next_server(&self) -> Option<Self> {
        Some(Self { retry_after: self.retry_after, ..Self::register(&self.others)? })
    }

    /// The next request. A registration asks for `duration`.
    pub(super) fn request(
        &mut self,
        account: &Account,
        names: &Names<'_>,
        cseq: u32,
        duration: Duration,
    ) -> Vec<u8> {
        self.requests += 1;
        let (contact, seconds) = match &self.purpose {
            Purpose::Register => (&account.contact, duration.as_secs()),
            Purpose::RemoveOld(contacts) => (contacts.last().expect("the list is not empty"), 0),
            Purpose::Leave => (&account.contact, 0),
        };
        let address = NameAddr::new(&account.address);
        let (method, uri) = (&Method::Register, &account.registrar);
        let parts = RequestParts {
            method,
            uri,
            via: names.via,
            from: &address.with_tag(names.tag),
            to: &address,
            call_id: names.call_id,
            cseq,
        };
        let contact = NameAddr::new(contact).with_param("expires", &seconds.to_string());
        let mut request = RequestBuilder::new(parts)
            .header(HeaderName::Contact, contact.as_bytes())
            .header(HeaderName::Expires, seconds.to_string())
            // RFC 3327 §5.1: otherwise a registrar may refuse the Path that the provider's own proxy adds.
            .header(HeaderName::Supported, "path");
        for route in &account.routes {
            request = request.header(HeaderName::Route, route);
        }
        if let Some(credentials) = &account.credentials {
            for (challenge, count) in &mut self.challenges {
                *count += 1;
                let once = Use { cnonce: names.tag, count: *count };
                let (name, value) = challenge.answer(credentials, method, uri, once);
                request = request.header(name, value);
            }
        }
        request.build().to_bytes()
    }

    /// Takes the challenges of a 401 or 407 for the next request. The error says why there is no next one.
    pub(super) fn take_challenges(
        &mut self,
        account: &Account,
        response: &Response,
    ) -> Result<(), String> {
        let challenges = auth::challenges(response);
        if account.credentials.is_none() {
            return Err("the trunk needs `user` and `password`".to_owned());
        }
        if challenges.is_empty() {
            return Err("the provider asks for an unsupported kind of authentication".to_owned());
        }
        let mut is_repeat = false;
        for new in challenges {
            let is_same = |old: &Challenge| old.proxy == new.proxy && old.realm == new.realm;
            if let Some(place) = self.challenges.iter().position(|(old, _)| is_same(old)) {
                let (_, count) = self.challenges.remove(place);
                // Many servers take a nonce only once and do not call it stale afterwards.
                if count == 1 && !new.stale {
                    return Err("the user or the password is wrong".to_owned());
                }
                is_repeat = true;
            }
            self.challenges.push((new, 0));
        }
        self.repeats += u32::from(is_repeat);
        self.check_limits("the provider challenges every answer again (stale nonce)")
    }

    /// After a 423: the next request has no credentials, because their nonce is used up.
    pub(super) fn start_over(&mut self) -> Result<(), String> {
        self.challenges.clear();
        self.repeats += 1;
        self.check_limits("the provider keeps raising its minimum")
    }

    fn check_limits(&self, otherwise: &str) -> Result<(), String> {
        let is_within = self.repeats <= REPEATS_MAX && self.requests < REQUESTS_MAX;
        if is_within { Ok(()) } else { Err(otherwise.to_owned()) }
    }
}
