//! The registration with a provider (RFC 3261 §10.2): a pure state machine.
//!
//! Decides when to register, which server each request goes to, how to answer challenges, and how long to wait after a failure.
//! Whatever a registrar answers, an attempt ends after a limited number of requests, and a pause follows. It has no socket or
//! clock, and does not know which node registers.

mod exchange;
mod grant;

use std::time::{Duration, Instant};

use tandem_center::names::tidied;
use tandem_dns::Hop;
use tandem_sip::auth::Credentials;
use tandem_sip::transaction::{Clock, NonInviteClient, Output};
use tandem_sip::wire::{HeaderName, Response, Uri, Via};

use self::exchange::{Exchange, Purpose};
use self::grant::Grant;

/// The first and the longest pause after a server error or a timeout. It doubles each time.
const AFTER_FAILURE: [Duration; 2] = [Duration::from_secs(5), Duration::from_secs(300)];

/// The same after a refusal, which points to a wrong setting. Providers lock accounts that keep trying a
/// wrong password.
const AFTER_REFUSAL: [Duration; 2] = [Duration::from_secs(60), Duration::from_secs(1_800)];

/// The longest Retry-After that is obeyed (RFC 3261 §20.33).
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3_600);

/// The shortest registration that is accepted. Renewing a shorter one would flood the registrar.
const GRANTED_MIN: Duration = Duration::from_secs(4);

/// The shortest time between two attempts that [`Registration::renew`] brings forward.
const EARLY_ATTEMPT_EVERY: Duration = Duration::from_secs(60);

/// The longest Min-Expires that is obeyed: the limit of `register_seconds`.
const MIN_EXPIRES_MAX: Duration = Duration::from_secs(86_400);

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
    /// A new random value: the From tag, and the client nonce.
    pub(super) tag: &'a str,
}

/// The result of the last attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    /// No attempt has ended yet.
    Unknown,
    /// The provider sends calls here.
    Registered,
    /// The attempt failed for this reason, so the provider may not send calls here.
    Failed(String),
}

/// A registration that the provider has accepted and that has not expired.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Binding {
    /// The server that accepted it.
    pub(super) server: Hop,
    /// The Route values for calls (RFC 3608).
    pub(super) service_route: Vec<String>,
    renew_at: Instant,
    expires_at: Instant,
}

/// The state machine of one registration.
#[derive(Debug)]
pub(super) struct Registration {
    /// The duration that is requested.
    asks_for: Duration,
    state: State,
    cseq: u32,
    standing: Standing,
    binding: Option<Binding>,
    /// Attempts since the last success that ended with a server error or a timeout.
    failures: u32,
    /// Attempts since the last success that were refused.
    refusals: u32,
    /// No attempt is brought forward to before this time.
    early_from: Instant,
    /// False once removing an old contact has removed the current one too.
    removes_old_contacts: bool,
    /// See [`Self::poll_error`].
    error: Option<String>,
}

#[derive(Debug)]
enum State {
    /// Between two attempts. An `early` one was brought forward.
    Waiting { until: Instant, early: bool },
    /// The next request can be sent.
    Ready(Exchange),
    /// It waits for its final response.
    Sent { exchange: Exchange, clock: Clock, client: Box<NonInviteClient>, at: Instant },
    /// Unregistered for good.
    Left,
}

/// Whose fault a failed attempt is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    /// The server's or the network's: another server may work.
    Server,
    /// The account's: every server would answer the same.
    Account,
}

impl Registration {
    /// The first attempt is due at once.
    pub(super) fn new(now: Instant, asks_for: Duration) -> Self {
        Self {
            asks_for,
            state: State::Waiting { until: now, early: false },
            cseq: 0,
            standing: Standing::Unknown,
            binding: None,
            failures: 0,
            refusals: 0,
            early_from: now,
            removes_old_contacts: true,
            error: None,
        }
    }

    /// The result of the last attempt.
    pub(super) fn standing(&self) -> &Standing {
        &self.standing
    }

    /// The registration that the provider holds.
    pub(super) fn binding(&self) -> Option<&Binding> {
        self.binding.as_ref()
    }

    /// Whether it is time to [`Self::begin`] an attempt.
    pub(super) fn is_due(&self, now: Instant) -> bool {
        matches!(self.state, State::Waiting { until, .. } if until <= now)
    }

    /// Whether no attempt is due or in progress.
    pub(super) fn is_idle(&self, now: Instant) -> bool {
        matches!(self.state, State::Waiting { until, .. } if until > now)
    }

    /// Begins an attempt, which tries these servers in order.
    pub(super) fn begin(&mut self, now: Instant, servers: &[Hop]) {
        if matches!(self.state, State::Waiting { early: true, .. }) {
            self.early_from = now + EARLY_ATTEMPT_EVERY;
        }
        match Exchange::register(servers) {
            Some(exchange) => self.state = State::Ready(exchange),
            None => self.give_up(now, "the provider has no server that this node can reach"),
        }
    }

    /// Ends an attempt that cannot be made, for example because the provider's name is unknown.
    pub(super) fn give_up(&mut self, now: Instant, why: &str) {
        self.fail(now, why.to_owned(), Fault::Server, Duration::ZERO);
    }

    /// Brings the next attempt forward, as far as the limit and Retry-After allow. Returns whether an attempt
    /// is due or in progress now.
    pub(super) fn renew(&mut self, now: Instant) -> bool {
        let soonest = self.early_from.max(now);
        // After a failure the pause ends now or not at all, so that no attempt comes unexpectedly later.
        let may = soonest == now || self.standing == Standing::Registered;
        if may && matches!(self.state, State::Waiting { until, .. } if soonest < until) {
            self.state = State::Waiting { until: soonest, early: true };
        }
        !self.is_idle(now)
    }

    /// Unregisters for good: this node takes the provider's calls no longer.
    pub(super) fn leave(&mut self) {
        let in_progress = match &self.state {
            State::Ready(exchange) | State::Sent { exchange, .. } => Some(exchange),
            State::Waiting { .. } | State::Left => None,
        };
        if in_progress.is_some_and(|exchange| matches!(exchange.purpose, Purpose::Leave)) {
            return;
        }
        let server = self.binding.take().map(|binding| binding.server);
        self.state = match server.or(in_progress.map(|exchange| exchange.server)) {
            Some(server) => State::Ready(Exchange::new(Purpose::Leave, server)),
            None => State::Left,
        };
    }

    /// Whether [`Self::leave`] is done.
    pub(super) fn has_left(&self) -> bool {
        matches!(self.state, State::Left)
    }

    /// The server for which [`Self::ask`] should build a request now.
    pub(super) fn next_server(&self) -> Option<Hop> {
        if let State::Ready(exchange) = &self.state { Some(exchange.server) } else { None }
    }

    /// Builds the next request: see [`Self::poll_transmit`].
    pub(super) fn ask(&mut self, now: Instant, account: &Account, names: &Names<'_>) {
        let State::Ready(exchange) = &self.state else { return };
        let mut exchange = exchange.clone();
        self.cseq += 1;
        let bytes = exchange.request(account, names, self.cseq, self.asks_for);
        let (clock, reliable) = (Clock::start(now), exchange.server.transport.is_reliable());
        let client = Box::new(NonInviteClient::new(clock.read(now), bytes, reliable));
        self.state = State::Sent { exchange, clock, client, at: now };
    }

    /// What is to be sent, for the first time or again.
    pub(super) fn poll_transmit(&mut self) -> Option<Vec<u8>> {
        let State::Sent { client, .. } = &mut self.state else { return None };
        match client.poll_output()? {
            Output::Transmit(bytes) => Some(bytes),
            // After 32 s, and `handle_timeout` gives up no later.
            Output::TimedOut => None,
        }
    }

    /// The latest error, once. A server that failed counts even if the next one worked.
    pub(super) fn poll_error(&mut self) -> Option<String> {
        self.error.take()
    }

    /// The provider answers.
    pub(super) fn handle_response(&mut self, now: Instant, account: &Account, response: &Response) {
        let State::Sent { exchange, clock, client, .. } = &mut self.state else { return };
        let status = response.status();
        let is_ours = response.cseq().number == self.cseq;
        if !is_ours || !client.handle_response(clock.read(now), status) || status < 200 {
            return;
        }
        let mut exchange = exchange.clone();
        let repeated = match status {
            200..=299 => return self.accepted(now, account, exchange, response),
            401 | 407 => exchange.take_challenges(account, response),
            423 => self.ask_for_longer(&mut exchange, response),
            // Following it would send the digest of the password to a host that nobody configured.
            300..=399 => Err(response.contact().map_or_else(String::new, |contact| {
                format!("the provider redirects to {}; change `address`", contact.uri())
            })),
            _ => Err(String::new()),
        };
        let Err(hint) = repeated else {
            self.state = State::Ready(exchange);
            return;
        };
        let answer = format!("{status} {}", tidied(&response.reason()));
        let answer = answer.trim_end();
        let why = if hint.is_empty() { answer.to_owned() } else { format!("{answer}: {hint}") };
        let fault = if matches!(status, 408 | 500..=599) { Fault::Server } else { Fault::Account };
        exchange.retry_after = exchange.retry_after.max(retry_after(response));
        self.rejected(now, exchange, why, fault);
    }

    /// The request could not be sent.
    pub(super) fn handle_unreachable(&mut self, now: Instant) {
        self.unanswered(now, "cannot connect to");
    }

    /// Time passed. A server has `answers_within` to answer a request.
    pub(super) fn handle_timeout(&mut self, now: Instant, answers_within: Duration) {
        let expired = self.binding.take_if(|binding| binding.expires_at <= now);
        if expired.is_some() && self.standing == Standing::Registered {
            self.report("the registration expired before the provider renewed it".to_owned());
        }
        let State::Sent { clock, client, at, .. } = &mut self.state else { return };
        client.handle_timeout(clock.read(now));
        if now >= *at + answers_within {
            self.unanswered(now, "no answer from");
        }
    }

    fn unanswered(&mut self, now: Instant, what: &str) {
        let State::Sent { exchange, .. } = &self.state else { return };
        let why = format!("{what} {}", exchange.server.address);
        self.rejected(now, exchange.clone(), why, Fault::Server);
    }

    fn accepted(&mut self, now: Instant, account: &Account, sent: Exchange, response: &Response) {
        match sent.purpose {
            Purpose::Register => {
                let grant = Grant::read(response, &account.contact, self.asks_for);
                self.granted(now, &sent, grant);
            }
            // A registrar that finds contacts by Call-ID or by source address has removed ours.
            Purpose::RemoveOld(_) if !grant::lists(response, &account.contact) => {
                self.removes_old_contacts = false;
                self.state = State::Ready(Exchange::new(Purpose::Register, sent.server));
            }
            Purpose::RemoveOld(mut contacts) => {
                contacts.pop();
                self.remove_old(now, contacts);
            }
            Purpose::Leave => self.state = State::Left,
        }
    }

    fn granted(&mut self, now: Instant, sent: &Exchange, grant: Grant) {
        let Grant { duration, old_contacts, service_route, problem } = grant;
        if duration < GRANTED_MIN {
            let why = format!("the provider grants a registration of {} s", duration.as_secs());
            self.binding = None;
            return self.rejected(now, sent.clone(), why, Fault::Server);
        }
        // After half of the time, so that one renewal may fail and the next still comes in time.
        let (renew_at, expires_at) = (now + duration / 2, now + duration);
        self.binding = Some(Binding { server: sent.server, service_route, renew_at, expires_at });
        (self.failures, self.refusals, self.standing) = (0, 0, Standing::Registered);
        if let Some(problem) = problem {
            self.report(problem.to_owned());
        }
        self.remove_old(now, if self.removes_old_contacts { old_contacts } else { Vec::new() });
    }

    /// Removes these contacts, and then waits for the renewal.
    fn remove_old(&mut self, now: Instant, contacts: Vec<Uri>) {
        self.state = match &self.binding {
            Some(binding) if contacts.is_empty() => {
                State::Waiting { until: binding.renew_at, early: false }
            }
            Some(binding) => {
                State::Ready(Exchange::new(Purpose::RemoveOld(contacts), binding.server))
            }
            None => State::Waiting { until: now + AFTER_FAILURE[0], early: false },
        };
    }

    fn rejected(&mut self, now: Instant, exchange: Exchange, why: String, fault: Fault) {
        match exchange.purpose {
            Purpose::Register => match exchange.at_next_server() {
                // RFC 3263 §4.3.
                Some(next) if fault == Fault::Server => {
                    self.error = Some(format!("{why}; trying {} instead", next.server.address));
                    self.state = State::Ready(next);
                }
                Some(_) | None => self.fail(now, why, fault, exchange.retry_after),
            },
            // They expire by themselves.
            Purpose::RemoveOld(_) => self.remove_old(now, Vec::new()),
            Purpose::Leave => self.state = State::Left,
        }
    }

    fn fail(&mut self, now: Instant, why: String, fault: Fault, retry_after: Duration) {
        let (count, [first, longest]) = match fault {
            Fault::Server => (&mut self.failures, AFTER_FAILURE),
            Fault::Account => {
                // RFC 3608 §6.1: the service route ends with a refusal.
                self.binding = None;
                (&mut self.refusals, AFTER_REFUSAL)
            }
        };
        let pause = (first * 2_u32.pow((*count).min(10))).min(longest);
        *count = count.saturating_add(1);
        // Retry-After can only make the pause longer.
        self.state = State::Waiting { until: now + pause.max(retry_after), early: false };
        self.early_from = self.early_from.max(now + retry_after);
        self.report(why);
    }

    fn report(&mut self, why: String) {
        self.error = Some(why.clone());
        self.standing = Standing::Failed(why);
    }

    /// RFC 3261 §10.2.8. The error says why the request is not repeated.
    fn ask_for_longer(&mut self, sent: &mut Exchange, response: &Response) -> Result<(), String> {
        let least = response.header_str(HeaderName::MinExpires).and_then(|it| it.parse().ok());
        let usable = |least: &Duration| *least > self.asks_for && *least <= MIN_EXPIRES_MAX;
        let Some(least) = least.map(Duration::from_secs).filter(usable) else {
            return Err("it names no usable minimum; raise `register_seconds`".to_owned());
        };
        sent.start_over()?;
        self.asks_for = least;
        Ok(())
    }
}

/// Zero without the header.
fn retry_after(response: &Response) -> Duration {
    let value = response.header_str(HeaderName::RetryAfter).unwrap_or_default();
    let digits = value.chars().map_while(|digit| digit.to_digit(10));
    let seconds = digits.fold(0_u32, |sum, digit| sum.saturating_mul(10).saturating_add(digit));
    Duration::from_secs(seconds.into()).min(RETRY_AFTER_MAX)
}

#[cfg(test)]
mod reported_bugs;
#[cfg(test)]
mod script;
#[cfg(test)]
mod tests;
