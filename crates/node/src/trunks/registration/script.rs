//! A registration with a virtual clock, for tests that play the registrar.

use std::net::SocketAddr;

use tandem_sip::wire::{Message, Request, Transport};

use super::*;

pub(super) type Header<'a> = (HeaderName, &'a str);

pub(super) const CHALLENGE: Header<'static> =
    (HeaderName::WwwAuthenticate, "Digest realm=\"p\", nonce=\"n\", algorithm=MD5");

pub(super) const OURS: &str = "<sip:t0ken@192.0.2.9:5060>;expires=600";

pub(super) const ANSWERS_WITHIN: Duration = Duration::from_secs(5);

pub(super) struct Script {
    pub(super) machine: Registration,
    pub(super) account: Account,
    pub(super) now: Instant,
    /// What DNS returns, by the last byte of the address.
    pub(super) servers: Vec<u8>,
    /// Where the last request went.
    pub(super) server: u8,
    /// Where the registrar sees requests come from.
    pub(super) source: SocketAddr,
}

impl Script {
    pub(super) fn new() -> Self {
        let uri = |text: &str| Uri::parse(text.as_bytes()).unwrap();
        let account = Account {
            registrar: uri("sip:p.example"),
            address: uri("sip:acc1@p.example"),
            contact: uri("sip:t0ken@192.0.2.9:5060"),
            routes: vec!["<sip:proxy.p.example;lr>".into()],
            credentials: Some(Credentials { username: "acc1".into(), password: "x".into() }),
        };
        let now = Instant::now();
        let machine = Registration::new(now, Duration::from_secs(600));
        let source = "192.0.2.9:5060".parse().unwrap();
        Self { machine, account, now, servers: vec![1], server: 0, source }
    }

    pub(super) fn hop(server: u8) -> Hop {
        Hop { transport: Transport::Udp, address: ([198, 51, 100, server], 5060).into() }
    }

    /// The request that is due now.
    pub(super) fn asks(&mut self) -> Request {
        if self.machine.is_due(self.now) {
            let servers: Vec<Hop> = self.servers.iter().copied().map(Self::hop).collect();
            self.machine.begin(self.now, &servers);
        }
        let server = self.machine.next_server().expect("a request is due");
        self.server = (0..=u8::MAX).find(|last| Self::hop(*last) == server).unwrap();
        let via = Via::new(Transport::Udp, "192.0.2.9:5060".parse().unwrap(), "z9hG4bKx");
        self.machine.ask(self.now, &self.account, &Names { call_id: "c", via: &via, tag: "t" });
        let bytes = self.machine.poll_transmit().unwrap();
        Message::parse(&bytes).unwrap().into_request().unwrap().with_source(self.source)
    }

    pub(super) fn gets(&mut self, to: &Request, status: u16, headers: &[Header<'_>]) -> &mut Self {
        let response = Response::to_request(to, status, Some("p"));
        let response = headers.iter().fold(response, |it, (name, value)| it.header(*name, value));
        self.machine.handle_response(self.now, &self.account, &response.build());
        self
    }

    /// The request that is due gets this answer.
    pub(super) fn is_told(&mut self, status: u16, headers: &[Header<'_>]) -> &mut Self {
        let request = self.asks();
        self.gets(&request, status, headers)
    }

    /// The request that is due gets a 200 with these contacts.
    pub(super) fn is_listed(&mut self, contacts: &str) -> &mut Self {
        self.is_told(200, &[(HeaderName::Contact, contacts)])
    }

    /// The request that is due gets no answer.
    pub(super) fn is_ignored(&mut self) -> &mut Self {
        self.asks();
        self.after(ANSWERS_WITHIN.as_secs())
    }

    pub(super) fn after(&mut self, seconds: u64) -> &mut Self {
        self.now += Duration::from_secs(seconds);
        self.machine.handle_timeout(self.now, ANSWERS_WITHIN);
        self
    }

    /// Waits for the next request, and returns how many seconds that took.
    pub(super) fn rests(&mut self) -> u64 {
        let State::Waiting { until, .. } = self.machine.state else {
            assert!(self.machine.next_server().is_some(), "{:?}", self.machine);
            return 0;
        };
        let rests = until.saturating_duration_since(self.now);
        self.now += rests;
        self.after(0);
        rests.as_secs()
    }

    /// Why it is not registered; empty if it is.
    pub(super) fn failure(&self) -> &str {
        match self.machine.standing() {
            Standing::Unknown => "unknown",
            Standing::Registered => "",
            Standing::Failed(why) => why,
        }
    }

    pub(super) fn service_route(&self) -> Vec<String> {
        self.machine.binding().map(|binding| binding.service_route.clone()).unwrap_or_default()
    }
}
