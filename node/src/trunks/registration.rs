//! The registration with a provider (RFC 3261 §10.2): a pure machine.
//!
//! Owns when to register and again, the answers to challenges, and what a refusal means. Owns no socket
//! and no clock, and does not know which node is to register.

use std::time::{Duration, Instant};

use tandem_sip::auth::{self, Credentials};
use tandem_sip::transaction::{Clock, NonInviteClient, Output};
use tandem_sip::wire::{
    HeaderName, Method, NameAddr, RequestBuilder, RequestParts, Response, Uri, Via,
};

/// Registrations of ours at other addresses that are taken back, after one success.
const STRAYS_MAX: usize = 4;

/// From a failure of the provider, or silence, to the next try: doubled each time, to the second one.
const AFTER_FAILURE: [Duration; 2] = [Duration::from_secs(5), Duration::from_secs(300)];

/// The same after a refusal, which says that something is configured wrongly: providers lock accounts that
/// try wrong passwords.
const AFTER_REFUSAL: [Duration; 2] = [Duration::from_secs(60), Duration::from_secs(1_800)];

/// The longest time that a provider may ask for before the next try (RFC 3261 §20.33).
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3_600);

/// Who registers, and as what.
#[derive(Clone, Debug)]
pub(super) struct Account {
    /// The domain that keeps registrations.
    pub(super) registrar: Uri,
    /// The address-of-record.
    pub(super) address: Uri,
    /// Where calls are to be sent.
    pub(super) contact: Uri,
    /// The proxies that requests pass.
    pub(super) routes: Vec<String>,
    /// What challenges are answered with.
    pub(super) credentials: Option<Credentials>,
}

/// What identifies one request.
#[derive(Debug)]
pub(super) struct Names<'a> {
    /// The same for all requests of a registration (RFC 3261 §10.2).
    pub(super) call_id: &'a str,
    /// Ours.
    pub(super) via: &'a Via,
    /// Anything that was not used before.
    pub(super) tag: &'a str,
}

/// What is known of a registration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    /// Nothing yet.
    Unknown,
    /// The provider sends calls here.
    Registered,
    /// It does not, and why.
    Failed(String),
}

/// See the file.
#[derive(Debug)]
pub(super) struct Registration {
    /// How long it is to hold.
    asks_for: Duration,
    state: State,
    cseq: u32,
    /// The answer to the last challenge, for the next request.
    authorization: Vec<(HeaderName, String)>,
    /// Contacts of ours at addresses that are another node's, or nobody's.
    strays: Vec<Uri>,
    /// Tries that failed, one after the other.
    failures: u32,
    /// Until when the provider has us.
    until: Option<Instant>,
    standing: Standing,
    /// It is being taken back, or was.
    is_leaving: bool,
}

#[derive(Debug)]
enum State {
    Resting { until: Instant },
    Asking { clock: Clock, client: Box<NonInviteClient>, begun: Instant, of: Option<Uri> },
}

impl Registration {
    /// It begins at once.
    pub(super) fn new(now: Instant, asks_for: Duration) -> Self {
        Self {
            asks_for,
            state: State::Resting { until: now },
            cseq: 0,
            authorization: Vec::new(),
            strays: Vec::new(),
            failures: 0,
            until: None,
            standing: Standing::Unknown,
            is_leaving: false,
        }
    }

    /// Whether it is time for a request.
    pub(super) fn is_due(&self, now: Instant) -> bool {
        let is_over = self.is_leaving && self.strays.is_empty();
        matches!(self.state, State::Resting { until } if until <= now) && !is_over
    }

    /// Takes the registration back: nobody takes calls here any more.
    pub(super) fn leave(&mut self, now: Instant, contact: &Uri) {
        if !std::mem::replace(&mut self.is_leaving, true) && self.standing == Standing::Registered {
            (self.strays, self.state) = (vec![contact.clone()], State::Resting { until: now });
        }
    }

    /// Whether that is done, or nothing is to be done.
    pub(super) fn has_left(&self) -> bool {
        let is_resting = matches!(self.state, State::Resting { .. });
        self.is_leaving && self.strays.is_empty() && is_resting
    }

    /// What is known.
    pub(super) fn standing(&self) -> &Standing {
        &self.standing
    }

    /// Sends the next request: see [`Self::poll_transmit`]. `reliable` is the transport.
    pub(super) fn ask(
        &mut self,
        now: Instant,
        account: &Account,
        names: &Names<'_>,
        reliable: bool,
    ) {
        self.cseq += 1;
        let stray = self.strays.pop();
        let (contact, seconds) = match &stray {
            Some(stray) => (stray, 0),
            None => (&account.contact, self.asks_for.as_secs()),
        };
        let address = NameAddr::new(&account.address);
        let parts = RequestParts {
            method: &Method::Register,
            uri: &account.registrar,
            via: names.via,
            from: &address.with_tag(names.tag),
            to: &address,
            call_id: names.call_id,
            cseq: self.cseq,
        };
        let contact = NameAddr::new(contact).with_param("expires", &seconds.to_string());
        let mut request = RequestBuilder::new(parts)
            .header(HeaderName::Contact, contact.as_bytes())
            .header(HeaderName::Expires, seconds.to_string());
        for route in &account.routes {
            request = request.header(HeaderName::Route, route);
        }
        for (name, value) in &self.authorization {
            request = request.header(*name, value);
        }
        let clock = Clock::start(now);
        let bytes = request.build().to_bytes();
        let client = Box::new(NonInviteClient::new(clock.read(now), bytes, reliable));
        self.state = State::Asking { clock, client, begun: now, of: stray };
    }

    /// What is to be sent, first time or again.
    pub(super) fn poll_transmit(&mut self) -> Option<Vec<u8>> {
        let State::Asking { client, .. } = &mut self.state else { return None };
        match client.poll_output()? {
            Output::Transmit(bytes) => Some(bytes),
            // 32 s, the longest time that may be configured for an answer.
            Output::TimedOut => None,
        }
    }

    /// The provider answers. `cnonce` is anything that was not used before.
    pub(super) fn handle_response(
        &mut self,
        now: Instant,
        account: &Account,
        response: &Response,
        cnonce: &str,
    ) {
        let State::Asking { clock, client, of, .. } = &mut self.state else { return };
        let status = response.status();
        let is_ours = response.cseq().number == self.cseq;
        if !is_ours || !client.handle_response(clock.read(now), status) || status < 200 {
            return;
        }
        let of = of.take();
        match status {
            401 | 407 if self.answers(account, response, cnonce) => {
                self.strays.extend(of);
                self.state = State::Resting { until: now };
            }
            // Of another address of ours nothing is to be known.
            _ if of.is_some() => self.rest(now),
            200..=299 => self.registered(now, account, response),
            423 if self.asks_longer(response) => self.state = State::Resting { until: now },
            _ => {
                let why = format!("{status} {}", response.reason());
                let is_refusal = (300..500).contains(&status) && status != 408 || status >= 600;
                let again = if is_refusal { AFTER_REFUSAL } else { AFTER_FAILURE };
                self.fail(now, why.trim_end().to_owned(), (again, retry_after(response)));
            }
        }
    }

    /// Nobody could be reached, or nobody has answered in time. `at_once`: there is another address.
    pub(super) fn handle_silence(&mut self, now: Instant, why: &str, at_once: bool) {
        self.fail(now, why.to_owned(), (AFTER_FAILURE, None));
        if at_once {
            self.state = State::Resting { until: now };
        }
    }

    /// Time passed. Whether an answer is overdue that was to be there within this time.
    pub(super) fn handle_timeout(&mut self, now: Instant, answers_within: Duration) -> bool {
        let State::Asking { clock, client, begun, .. } = &mut self.state else { return false };
        client.handle_timeout(clock.read(now));
        now >= *begun + answers_within
    }

    fn registered(&mut self, now: Instant, account: &Account, response: &Response) {
        let contacts = response.contacts();
        let is_ours = |contact: &&NameAddr| is_same(&contact.uri(), &account.contact);
        let own = contacts.iter().find(is_ours).and_then(|own| own.param("expires")?.parse().ok());
        let granted = own.or_else(|| response.expires()).map(|it| Duration::from_secs(it.into()));
        let granted = granted.filter(|it| !it.is_zero()).unwrap_or(self.asks_for);
        let others =
            contacts.iter().map(NameAddr::uri).filter(|uri| !is_same(uri, &account.contact));
        let others = others.filter(|uri| uri.user() == account.contact.user());
        self.strays = others.take(STRAYS_MAX).collect();
        (self.failures, self.standing) = (0, Standing::Registered);
        self.until = Some(now + granted);
        self.rest(now);
    }

    /// Until half of the time is over: one renewal may be lost, and the next is there in time.
    fn rest(&mut self, now: Instant) {
        self.authorization.clear();
        let left = self.until.map_or(Duration::ZERO, |until| until.saturating_duration_since(now));
        let rests = if self.strays.is_empty() { left / 2 } else { Duration::ZERO };
        self.state = State::Resting { until: now + rests };
    }

    fn fail(
        &mut self,
        now: Instant,
        why: String,
        ([first, most], asked): ([Duration; 2], Option<Duration>),
    ) {
        self.authorization.clear();
        let rests = (first * 2_u32.saturating_pow(self.failures.min(10))).min(most);
        self.failures += 1;
        self.state = State::Resting { until: now + asked.unwrap_or(rests) };
        self.standing = Standing::Failed(why);
    }

    /// Whether there is an answer to a challenge that was not refused already.
    fn answers(&mut self, account: &Account, response: &Response, cnonce: &str) -> bool {
        let is_new = self.authorization.is_empty()
            || auth::challenges(response).iter().any(|challenge| challenge.stale);
        let Some(credentials) = account.credentials.as_ref().filter(|_| is_new) else {
            return false;
        };
        let (method, uri) = (&Method::Register, &account.registrar);
        match auth::respond(response, credentials, method, uri, cnonce) {
            Ok(lines) => self.authorization = lines,
            Err(_) => return false,
        }
        true
    }

    /// RFC 3261 §10.2.8.
    fn asks_longer(&mut self, response: &Response) -> bool {
        let least = response.header_str(HeaderName::MinExpires).and_then(|it| it.parse().ok());
        let least = least.map(Duration::from_secs).filter(|least| *least > self.asks_for);
        let least = least.filter(|least| least.as_secs() <= 86_400);
        self.asks_for = least.unwrap_or(self.asks_for);
        least.is_some()
    }
}

fn is_same(one: &Uri, other: &Uri) -> bool {
    let port = |uri: &Uri| uri.port().unwrap_or(5060);
    one.user() == other.user()
        && one.host().eq_ignore_ascii_case(other.host())
        && port(one) == port(other)
}

fn retry_after(response: &Response) -> Option<Duration> {
    let value = response.header_str(HeaderName::RetryAfter)?;
    let digits = value.split(|character: char| !character.is_ascii_digit()).next()?;
    Some(Duration::from_secs(digits.parse().ok()?).min(RETRY_AFTER_MAX))
}

#[cfg(test)]
mod tests {
    use tandem_sip::wire::{Message, Request, Transport};

    use super::*;

    struct Script {
        machine: Registration,
        account: Account,
        now: Instant,
    }

    impl Script {
        fn new() -> Self {
            let uri = |text: &str| Uri::parse(text.as_bytes()).unwrap();
            let account = Account {
                registrar: uri("sip:p.example"),
                address: uri("sip:acc1@p.example"),
                contact: uri("sip:t0ken@192.0.2.9:5060"),
                routes: vec!["<sip:proxy.p.example;lr>".into()],
                credentials: Some(Credentials { username: "acc1".into(), password: "x".into() }),
            };
            let now = Instant::now();
            Self { machine: Registration::new(now, Duration::from_secs(600)), account, now }
        }

        /// The request that is due now.
        fn asks(&mut self) -> Request {
            assert!(self.machine.is_due(self.now), "{:?}", self.machine);
            let via = Via::new(Transport::Udp, "192.0.2.9:5060".parse().unwrap(), "z9hG4bKx");
            let names = Names { call_id: "c", via: &via, tag: "t" };
            self.machine.ask(self.now, &self.account, &names, false);
            let bytes = self.machine.poll_transmit().unwrap();
            Message::parse(&bytes).unwrap().into_request().unwrap()
        }

        fn gets(
            &mut self,
            request: &Request,
            status: u16,
            headers: &[(HeaderName, &str)],
        ) -> &mut Self {
            let response = Response::to_request(request, status, Some("p"));
            let response =
                headers.iter().fold(response, |it, (name, value)| it.header(*name, value));
            self.machine.handle_response(self.now, &self.account, &response.build(), "cn");
            self
        }

        /// After how many seconds it asks again.
        fn rests(&mut self) -> u64 {
            let State::Resting { until } = self.machine.state else { panic!("{:?}", self.machine) };
            let rests = until.saturating_duration_since(self.now);
            self.now += rests;
            rests.as_secs()
        }
    }

    const CHALLENGE: (HeaderName, &str) =
        (HeaderName::WwwAuthenticate, "Digest realm=\"p\", nonce=\"n\", algorithm=MD5");

    #[test]
    fn a_registration_answers_its_challenge_and_is_renewed_at_half_its_time_10_2() {
        let mut script = Script::new();
        let first = script.asks();
        assert_eq!(first.uri().as_str(), "sip:p.example");
        assert_eq!(first.header_str(HeaderName::To), Some("<sip:acc1@p.example>"));
        assert_eq!(first.header_str(HeaderName::Route), Some("<sip:proxy.p.example;lr>"));
        let contact = Some("<sip:t0ken@192.0.2.9:5060>;expires=600");
        assert_eq!(first.header_str(HeaderName::Contact), contact);
        assert_eq!(script.gets(&first, 401, &[CHALLENGE]).rests(), 0);
        let second = script.asks();
        assert!(second.header(HeaderName::Authorization).is_some());
        assert_eq!((second.cseq().number, second.call_id()), (2, "c"));
        let granted = (HeaderName::Contact, "<sip:t0ken@192.0.2.9>;expires=120");
        assert_eq!(script.gets(&second, 200, &[granted]).rests(), 60);
        assert_eq!(*script.machine.standing(), Standing::Registered);
        assert!(script.asks().header(HeaderName::Authorization).is_none());
    }

    #[test]
    fn what_a_lost_node_left_there_is_taken_back() {
        let mut script = Script::new();
        let first = script.asks();
        let both = "<sip:t0ken@192.0.2.9:5060>;expires=600, <sip:t0ken@192.0.2.8:5060>;expires=99, \
                    <sip:phone@192.0.2.7>";
        assert_eq!(script.gets(&first, 200, &[(HeaderName::Contact, both)]).rests(), 0);
        let taken = script.asks();
        let gone = Some("<sip:t0ken@192.0.2.8:5060>;expires=0");
        assert_eq!(taken.header_str(HeaderName::Contact), gone);
        assert_eq!(script.gets(&taken, 401, &[CHALLENGE]).rests(), 0);
        let taken = script.asks();
        assert_eq!(taken.header_str(HeaderName::Contact), gone);
        assert_eq!(script.gets(&taken, 200, &[]).rests(), 300);
        assert_eq!(*script.machine.standing(), Standing::Registered);
    }

    #[test]
    fn who_stops_takes_the_registration_back_10_2_2() {
        let mut script = Script::new();
        let first = script.asks();
        script.gets(&first, 200, &[]);
        let contact = script.account.contact.clone();
        script.machine.leave(script.now, &contact);
        let last = script.asks();
        assert_eq!(last.expires(), Some(0));
        assert!(!script.machine.has_left());
        script.gets(&last, 200, &[]);
        script.now += Duration::from_secs(900);
        assert!(script.machine.has_left() && !script.machine.is_due(script.now));
    }

    #[test]
    fn a_wrong_password_is_not_tried_again_and_again() {
        let mut script = Script::new();
        let first = script.asks();
        script.gets(&first, 401, &[CHALLENGE]);
        let second = script.asks();
        assert_eq!(script.gets(&second, 401, &[CHALLENGE]).rests(), 60);
        assert_eq!(*script.machine.standing(), Standing::Failed("401 Unauthorized".into()));
        let third = script.asks();
        assert_eq!(script.gets(&third, 403, &[]).rests(), 120);
        let fourth = script.asks();
        assert_eq!(script.gets(&fourth, 503, &[(HeaderName::RetryAfter, "7")]).rests(), 7);
        let fifth = script.asks();
        assert_eq!(script.gets(&fifth, 423, &[(HeaderName::MinExpires, "900")]).rests(), 0);
        assert_eq!(script.asks().expires(), Some(900));
    }

    #[test]
    fn silence_is_followed_by_the_next_address_or_a_pause() {
        let mut script = Script::new();
        script.asks();
        script.now += Duration::from_secs(5);
        assert!(script.machine.handle_timeout(script.now, Duration::from_secs(5)));
        script.machine.handle_silence(script.now, "no answer", true);
        assert_eq!(script.rests(), 0);
        script.asks();
        script.machine.handle_silence(script.now, "no answer", false);
        assert_eq!(script.rests(), 10);
        assert_eq!(*script.machine.standing(), Standing::Failed("no answer".into()));
    }
}
