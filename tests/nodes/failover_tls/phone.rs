//! A phone behind a strict router: it hears only the node at which it registered last, and its Contact leads nowhere.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};
use tandem_sip::auth::{Credentials, respond};
use tandem_sip::wire::{
    HeaderName, Message, Method, Request, Response, StreamFramer, Transport, Uri,
};

use crate::support::line::PATIENCE;
use crate::support::wait_until;

/// Where the phone believes that it is.
const INSIDE: &str = "127.0.0.250:9";

trait Stream: Read + Write {}
impl<T: Read + Write> Stream for T {}

pub(super) struct Phone {
    user: &'static str,
    transport: Transport,
    authority: PathBuf,
    udp: UdpSocket,
    stream: Option<(Box<dyn Stream>, StreamFramer)>,
    cseq: u32,
    /// The CSeq of its last INVITE.
    invited: u32,
    /// What has come and was not waited for yet.
    unread: Vec<Message>,
    /// The requests that were waited for. Their retransmissions are not new ones.
    known: Vec<String>,
}

/// The headers that name a dialog, as the phone writes them.
pub(super) struct Dialog {
    from: String,
    to: String,
    call_id: String,
}

impl Dialog {
    /// Of a call to the phone.
    pub(super) fn of_invite(invite: &Request) -> Self {
        let [from, to] =
            [HeaderName::To, HeaderName::From].map(|name| invite.header_str(name).unwrap());
        Self { from: format!("{from};tag=phone"), to: to.into(), call_id: invite.call_id().into() }
    }

    /// Of a call that the phone has made.
    pub(super) fn of_answer(answer: &Response) -> Self {
        let [from, to] =
            [HeaderName::From, HeaderName::To].map(|name| answer.header_str(name).unwrap().into());
        Self { from, to, call_id: answer.call_id().into() }
    }
}

impl Phone {
    pub(super) fn new(user: &'static str, transport: Transport, authority: &Path) -> Self {
        let udp = UdpSocket::bind("127.0.0.202:0").unwrap();
        udp.set_read_timeout(Some(Duration::from_millis(100))).unwrap();
        Self {
            user,
            transport,
            authority: authority.into(),
            udp,
            stream: None,
            cseq: 0,
            invited: 0,
            unread: Vec::new(),
            known: Vec::new(),
        }
    }

    /// Connects as soon as the node listens.
    pub(super) fn connect(&mut self, mut node: SocketAddr) {
        if self.transport == Transport::Udp {
            return self.udp.connect(node).unwrap();
        }
        node.set_port(self.transport.default_port());
        let deadline = Instant::now() + 3 * PATIENCE;
        let socket = loop {
            match TcpStream::connect(node) {
                Ok(socket) => break socket,
                Err(error) => assert!(Instant::now() < deadline, "{node}: {error}"),
            }
            std::thread::sleep(Duration::from_millis(1));
        };
        socket.set_read_timeout(Some(PATIENCE)).unwrap();
        let stream: Box<dyn Stream> = if self.transport == Transport::Tls {
            let mut roots = RootCertStore::empty();
            roots.add(CertificateDer::from_pem_file(&self.authority).unwrap()).unwrap();
            let config = ClientConfig::builder_with_provider(tandem_tls::provider().into())
                .with_safe_default_protocol_versions()
                .unwrap()
                .with_root_certificates(roots)
                .with_no_client_auth();
            let tls = ClientConnection::new(Arc::new(config), node.ip().into()).unwrap();
            Box::new(StreamOwned::new(tls, socket))
        } else {
            Box::new(socket)
        };
        self.stream = Some((stream, StreamFramer::new()));
    }

    pub(super) fn register(&mut self, node: SocketAddr) {
        self.connect(node);
        self.send_with_password(Method::Register, self.user);
        assert_eq!(self.response(&Method::Register).status(), 200);
    }

    /// Sends a request outside of a dialog, and again with the answer to its challenge.
    pub(super) fn send_with_password(&mut self, method: Method, to: &str) {
        let dialog = self.new_dialog(to, to);
        self.request(&method, &dialog, "");
        let credentials = Credentials { username: self.user.into(), password: self.user.into() };
        let uri = Uri::parse(format!("sip:{to}@tandem").as_bytes()).unwrap();
        let answer = respond(&self.response(&method), &credentials, &method, &uri, "1").unwrap();
        self.request(&method, &dialog, &format!("Authorization: {}\r\n", answer[0].1));
    }

    pub(super) fn call(&mut self, number: &str) {
        let dialog = self.new_dialog(number, &self.cseq.to_string());
        self.request(&Method::Invite, &dialog, "");
    }

    fn new_dialog(&self, to: &str, name: &str) -> Dialog {
        let (user, to) = (self.user, format!("<sip:{to}@tandem>"));
        Dialog {
            from: format!("<sip:{user}@tandem>;tag=phone"),
            to,
            call_id: format!("{user}.{name}"),
        }
    }

    pub(super) fn request(&mut self, method: &Method, dialog: &Dialog, headers: &str) {
        self.cseq += u32::from(*method != Method::Ack);
        if *method == Method::Invite {
            self.invited = self.cseq;
        }
        let (Dialog { from, to, call_id }, cseq, user) = (dialog, self.cseq, self.user);
        let (target, via) = (to.split(['<', '>']).nth(1).unwrap(), self.transport.via_name());
        let head = format!(
            "{method} {target} SIP/2.0\r\nVia: SIP/2.0/{via} {INSIDE};rport;branch=z9hG4bK{user}{method}{cseq}\r\n\
             Max-Forwards: 70\r\nFrom: {from}\r\nTo: {to}\r\nCall-ID: {call_id}\r\nCSeq: {cseq} {method}\r\n{headers}"
        );
        self.send(&head, *method == Method::Invite);
    }

    pub(super) fn respond(&mut self, request: &Request, status: u16) {
        let header = |name| request.header_str(name).unwrap();
        let (via, from, to) =
            (header(HeaderName::Via), header(HeaderName::From), header(HeaderName::To));
        let tag = if request.to_tag().is_none() { ";tag=phone" } else { "" };
        let head = format!(
            "SIP/2.0 {status} Test\r\nVia: {via}\r\nFrom: {from}\r\nTo: {to}{tag}\r\nCall-ID: {}\r\nCSeq: {}\r\n",
            request.call_id(),
            request.cseq()
        );
        self.send(&head, status == 200 && *request.method() == Method::Invite);
    }

    /// Answers an INVITE, and waits for its ACK.
    pub(super) fn answer(&mut self, invite: &Request) {
        self.respond(invite, 200);
        self.request_where(&Method::Ack, |ack| ack.cseq().number == invite.cseq().number);
    }

    pub(super) fn hang_up(&mut self, dialog: &Dialog) {
        self.request(&Method::Bye, dialog, "");
        assert_eq!(self.response(&Method::Bye).status(), 200);
    }

    fn send(&mut self, head: &str, has_sdp: bool) {
        let audio = match self.transport {
            Transport::Tls => {
                format!("SAVP 0\r\na=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:{}", "A".repeat(40))
            }
            Transport::Udp | Transport::Tcp | Transport::Sealed => "AVP 0".into(),
        };
        let sdp = format!(
            "v=0\r\no=- 1 1 IN IP4 127.0.0.250\r\ns=-\r\nc=IN IP4 127.0.0.250\r\nt=0 0\r\nm=audio 4000 RTP/{audio}\r\n"
        );
        let (kind, body) =
            if has_sdp { ("Content-Type: application/sdp\r\n", &*sdp) } else { ("", "") };
        let text = format!(
            "{head}Contact: <sip:{}@{INSIDE};transport={}>\r\n{kind}Content-Length: {}\r\n\r\n{body}",
            self.user,
            self.transport.uri_name(),
            body.len()
        );
        match &mut self.stream {
            Some((stream, _)) => stream.write_all(text.as_bytes()).unwrap(),
            None => assert_eq!(self.udp.send(text.as_bytes()).unwrap(), text.len()),
        }
    }

    pub(super) fn request_where(
        &mut self,
        method: &Method,
        is_it: impl Fn(&Request) -> bool,
    ) -> Request {
        let name = |request: &Request| format!("{} {}", request.call_id(), request.cseq());
        let known = self.known.clone();
        let is_new =
            |request: &Request| request.method() == method && !known.contains(&name(request));
        let found = self.receive(method.as_str(), |message| {
            matches!(message, Message::Request(request) if is_new(request) && is_it(request))
        });
        let request = found.into_request().unwrap();
        self.known.push(name(&request));
        request
    }

    pub(super) fn invite(&mut self) -> Request {
        self.request_where(&Method::Invite, |invite| invite.to_tag().is_none())
    }

    pub(super) fn reinvite(&mut self) -> Request {
        self.request_where(&Method::Invite, |invite| invite.to_tag().is_some())
    }

    /// The next final response to a request of this method. The 200 of an earlier INVITE may be repeated, also over TCP.
    pub(super) fn response(&mut self, method: &Method) -> Response {
        let invited = self.invited;
        self.response_where(|response| {
            let is_stale = *method == Method::Invite && response.cseq().number != invited;
            response.cseq().method == *method && !response.is_provisional() && !is_stale
        })
    }

    pub(super) fn response_where(&mut self, is_it: impl Fn(&Response) -> bool) -> Response {
        let found =
            self.receive("a response", |it| matches!(it, Message::Response(it) if is_it(it)));
        found.into_response().unwrap()
    }

    fn receive(&mut self, what: &str, is_it: impl Fn(&Message) -> bool) -> Message {
        let (what, mut buffer) = (format!("{} gets {what}", self.user), [0; 8_192]);
        wait_until(&what, PATIENCE, || {
            if !self.unread.iter().any(&is_it) {
                match &mut self.stream {
                    Some((stream, framer)) => {
                        let length = stream.read(&mut buffer).expect(&what);
                        framer.push(&buffer[..length]);
                        self.unread.extend(std::iter::from_fn(|| framer.next().unwrap()));
                    }
                    None => {
                        let length = self.udp.recv(&mut buffer).ok();
                        self.unread.extend(
                            length.map(|length| Message::parse(&buffer[..length]).unwrap()),
                        );
                    }
                }
            }
            self.unread.iter().any(&is_it)
        });
        self.unread.remove(self.unread.iter().position(is_it).unwrap())
    }
}
