//! Busy lamps and the voicemail lamp: what phones are told, who may subscribe, and what a lost node changes.

#![allow(clippy::print_stdout, reason = "what was measured is to be read")]

use std::collections::VecDeque;
use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;
use tandem_sip::auth::{self, Credentials};
use tandem_sip::wire::{HeaderName, Message, Method, Request, Response, Uri};

use crate::support::cluster::{Cluster, PHONE};
use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::office::agent;
use crate::support::person::{A_MINUTE, Person};
use crate::support::softphone::Softphone;
use crate::support::wait_until;

const DIALOG: &str = "Event: dialog\r\n";

const ENTRIES: &str = r#"
[[number]]
number = "voicemail"
flow = "voicemail"
[[queue]]
id = "support"
[[agent]]
id = "ana"
password = "ana"
phone_password = "ana"
queues = ["support"]
[[agent]]
id = "ben"
phone_password = "ben"
"#;

const VOICEMAIL: &str = r#"
start = "answer"
steps.answer = { do = "answer", next = "message" }
steps.message = { do = "record", queue = "support", next = "end", on_failure = "end" }
steps.end = { do = "hang_up" }
"#;

enum Link {
    Udp(UdpSocket),
    Tcp(TcpStream),
}

/// A key of ben's phone.
struct Key {
    link: Link,
    node: SocketAddr,
    password: &'static str,
    /// `;tag=…` within a subscription.
    to_tag: String,
    cseq: u32,
    last_request: String,
    /// The CSeq of the last NOTIFY.
    notified: u32,
    /// NOTIFYs that came over TCP before a response.
    early: VecDeque<Request>,
}

impl Key {
    fn at(node: SocketAddr) -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        socket.set_read_timeout(Some(A_MINUTE)).unwrap();
        let (to_tag, last_request) = Default::default();
        Self {
            link: Link::Udp(socket),
            node,
            password: "ben",
            to_tag,
            cseq: 0,
            last_request,
            notified: 0,
            early: VecDeque::new(),
        }
    }

    /// Replaces its socket by a new TCP connection.
    fn connects(&mut self) {
        let stream = TcpStream::connect(self.node).unwrap();
        stream.set_read_timeout(Some(A_MINUTE)).unwrap();
        self.link = Link::Tcp(stream);
    }

    fn send(&mut self, bytes: &[u8]) {
        match &mut self.link {
            Link::Udp(socket) => drop(socket.send_to(bytes, self.node).unwrap()),
            Link::Tcp(stream) => stream.write_all(bytes).unwrap(),
        }
    }

    fn receive(&mut self) -> Message {
        let (mut buffer, mut length) = ([0; 4_096], 0);
        match &mut self.link {
            Link::Udp(socket) => length = socket.recv(&mut buffer).unwrap(),
            Link::Tcp(stream) => {
                let is_whole = |bytes: &[u8]| {
                    bytes.ends_with(b"Length: 0\r\n\r\n") || bytes.ends_with(b"</dialog-info>\r\n")
                };
                while !is_whole(&buffer[..length]) {
                    stream.read_exact(&mut buffer[length..=length]).unwrap();
                    length += 1;
                }
            }
        }
        Message::parse(&buffer[..length]).unwrap()
    }

    /// Sends the last request. NOTIFYs that come meanwhile are repeated later, but only over UDP.
    fn repeats(&mut self) -> Response {
        self.send(self.last_request.clone().as_bytes());
        loop {
            match (self.receive(), &self.link) {
                (Message::Response(response), _) => return response,
                (Message::Request(notify), Link::Tcp(_)) => self.early.push_back(notify),
                (Message::Request(_), Link::Udp(_)) => (),
            }
        }
    }

    /// The response to the request with credentials. The one without must be challenged.
    fn asks(&mut self, method: &Method, user: &str, headers: &str) -> Response {
        let uri = Uri::sip(Some(user), "tandem", None).unwrap();
        let credentials = Credentials { username: "ben".into(), password: self.password.into() };
        let mut ask = |authorization: &str| {
            self.cseq += 1;
            let (cseq, to_tag, branch) = (self.cseq, &self.to_tag, rand::random::<u64>());
            self.last_request = format!(
                "{method} {uri} SIP/2.0\r\nVia: SIP/2.0/UDP 127.0.0.1:9;rport;branch=z9hG4bK{branch}\r\n\
                 From: <sip:ben@tandem>;tag=key\r\nTo: <{uri}>{to_tag}\r\nCall-ID: key\r\nCSeq: {cseq} {method}\r\n\
                 Contact: <sip:ben@127.0.0.1:9>\r\n{headers}{authorization}Content-Length: 0\r\n\r\n"
            );
            self.repeats()
        };
        let challenge = ask("");
        assert_eq!(challenge.status(), 401);
        let (name, value) =
            auth::respond(&challenge, &credentials, method, &uri, "c").unwrap().remove(0);
        ask(&format!("{name}: {value}\r\n"))
    }

    fn subscribes(&mut self, user: &str, headers: &str) -> u16 {
        let response = self.asks(&Method::Subscribe, user, headers);
        if response.is_success() {
            self.to_tag = format!(";tag={}", response.to_tag().unwrap());
        }
        response.status()
    }

    /// Answers NOTIFYs until one has this text. As a phone does, it follows their Contact and expects them in order.
    fn shows(&mut self, text: &str) -> Request {
        loop {
            let early = self.early.pop_front();
            let notify = early.unwrap_or_else(|| self.receive().into_request().unwrap());
            let (cseq, contact) = (notify.cseq().number, notify.contact().unwrap().uri());
            self.node = (contact.host_ip().unwrap(), contact.port().unwrap()).into();
            self.send(Response::to_request(&notify, 200, None).build().as_bytes());
            assert!(cseq >= self.notified, "{notify:?}");
            let is_new = std::mem::replace(&mut self.notified, cseq) < cseq;
            if is_new && String::from_utf8_lossy(notify.as_bytes()).contains(text) {
                return notify;
            }
        }
    }
}

fn stored(data: &Path) -> u32 {
    let db = tandem_store::Reader::of_node(data).connect().unwrap();
    db.query_row("SELECT count(*) FROM sip_subscription", [], |row| row.get(0)).unwrap()
}

/// Ben watches ana at node 1, while node 2 has her call.
fn a_busy_lamp_follows_a_call_although_its_node_dies(prefix: &str, more: &str) -> (Cluster, Key) {
    let mut cluster = Cluster::start_with(prefix, 15, |_, text| {
        text.replace("answers_on = \"phone\"", "answers_on = \"phone\"\nalways_ready = true")
            + "\n[[number]]\nnumber = \"201\"\nagent = \"ana\"\n"
            + more
    });
    let mut key = Key::at(cluster.sip(1));
    assert_eq!(key.subscribes("201", DIALOG), 200);
    key.shows("version=\"0\" state=\"full\" entity=\"sip:201@tandem\">\r\n<dialog id=\"line\"><state>terminated<");

    let mut ana = Line::at(PHONE.parse().unwrap(), cluster.sip(2));
    let mut caller = Line::new("127.0.0.1", cluster.sip(2));
    let (offer, answer) = (caller.sdp("sendrecv"), ana.sdp("sendrecv"));
    caller.calls("zelda", "201", &offer);
    ana.is_invited();
    ana.answers(180, "", "");
    key.shows("direction=\"recipient\"><state>early<");
    ana.answers(200, "", &answer);
    caller.is_told(200);
    caller.acks("");
    assert!(!String::from_utf8_lossy(key.shows("<state>confirmed<").body()).contains("zelda"));

    wait_until("it is stored", A_MINUTE, || stored(&cluster.nodes[1].data) == 1);
    cluster.nodes[0].kill();
    let killed = Instant::now();
    key.shows("<state>confirmed<");
    println!("another node served the lamp after {:?}", killed.elapsed());
    caller.hangs_up();
    key.shows("<state>terminated<");
    assert_eq!(key.subscribes("201", DIALOG), 200);
    key.shows("Subscription-State: active");
    (cluster, key)
}

#[test]
fn a_busy_lamp_moves_with_its_service_address_and_back() {
    let (mut cluster, mut key) =
        a_busy_lamp_follows_a_call_although_its_node_dies("127.0.113.1", "");
    assert_eq!(key.node, cluster.sip(1));
    cluster.restart(1);
    wait_until("only node 1 serves it", A_MINUTE, || {
        [1, 2, 3].map(|node| cluster.metric(node, "tandem_sip_subscriptions"))
            == [1.0, 0.0, 0.0].map(Some)
    });
    key.shows("<state>terminated<");
}

#[test]
fn where_addresses_stay_the_phone_is_told_another_node() {
    let (cluster, mut key) = a_busy_lamp_follows_a_call_although_its_node_dies(
        "127.0.113.2",
        "[takeover]\nmode = \"reinvite\"\n",
    );
    assert_eq!(key.node, cluster.sip(2));
    assert_eq!(key.subscribes("201", "Event: dialog\r\nExpires: 0\r\n"), 200);
    key.shows("Subscription-State: terminated");
    assert_eq!(key.subscribes("201", DIALOG), 481);
    wait_until("its row is gone", A_MINUTE, || stored(&cluster.nodes[2].data) == 0);
}

#[test]
fn subscriptions_need_a_password_and_are_limited() {
    let node = Inside::start("127.0.113.31", ENTRIES, &[("voicemail", VOICEMAIL)]);
    assert_eq!(Key { password: "wrong", ..Key::at(node.sip()) }.subscribes("ana", DIALOG), 401);
    let mut key = Key::at(node.sip());
    for (user, headers, status) in [
        ("nobody", DIALOG, 404),
        ("ana", "Event: presence\r\n", 489),
        ("ana", "Event: dialog\r\nAccept: text/plain\r\n", 406),
        ("ana", "Event: dialog\r\nExpires: 5\r\n", 423),
        ("ana", &format!("Event: dialog;id={}\r\n", "1".repeat(4_096)), 513),
    ] {
        assert_eq!(key.subscribes(user, headers), status);
    }
    let granted = key.asks(&Method::Subscribe, "ana", "Event: dialog;id=7\r\nExpires: 86400\r\n");
    assert_eq!((granted.expires(), key.repeats()), (Some(300), granted));
    let mut unanswered = key.receive().into_request().unwrap();
    assert_eq!(unanswered.header_str(HeaderName::Event), Some("dialog;id=7"));
    // A node that has just started may begin a new NOTIFY before it repeats one.
    while std::mem::replace(&mut unanswered, key.receive().into_request().unwrap()) != unanswered {}
    key.shows("<state>");
    let mut keys = Vec::from_iter((0..255).map(|_| Key::at(node.sip())));
    assert!(keys.iter_mut().all(|key| key.subscribes("ana", DIALOG) == 200));
    assert_eq!(key.subscribes("ana", DIALOG), 403);
}

#[test]
fn a_phone_on_tcp_gets_its_lamps_back_when_it_registers_after_a_restart() {
    let mut cluster = Cluster::alone("127.0.113.4");
    let mut key = Key::at(cluster.sip(1));
    key.connects();
    assert_eq!(key.subscribes("ana", DIALOG), 200);
    key.shows("<state>");
    wait_until("it is stored", A_MINUTE, || stored(&cluster.nodes[0].data) == 1);
    cluster.nodes[0].kill();
    cluster.restart(1);
    key.connects();
    key.to_tag.clear();
    assert_eq!(key.asks(&Method::Register, "ben", "").status(), 200);
    key.shows("<state>terminated<");
}

#[test]
fn baresip_shows_the_voicemail_of_its_agents_queues_until_it_is_handled() {
    let entries = format!("{ENTRIES}[http]\nlisten = \"127.0.113.51:8080\"\n");
    let node = Inside::start("127.0.113.51", &entries, &[("voicemail", VOICEMAIL)]);
    let _api = node.serves_http();
    let mut phone = Softphone::of_caller("lamp", "127.0.113.52", node.sip(), 440.0);
    // This module starts a timer of 1 ms, and baresip 1.0 loops for ever if it has registered before that fires. So the
    // account is typed when the timer is due.
    phone.types("/insmod mwi.so\n");
    wait_until("the module is loaded", A_MINUTE, || phone.log().contains("loaded module"));
    std::thread::sleep(Duration::from_millis(2));
    phone.types(&format!("/uanew <sip:ana@{}>;auth_pass=ana;regint=60\n", node.sip()));
    let shows = |text: &str| {
        wait_until(text, A_MINUTE, || {
            phone.log().rsplit("Voice-Message: ").next().unwrap().starts_with(text)
        });
    };
    shows("0/0");
    let mut caller = node.phone();
    let offer = caller.sdp("sendrecv");
    caller.calls("zelda", "voicemail", &offer);
    let audio = caller.is_told(200).audio();
    caller.acks("");
    caller.speaks_until(audio, 0x10, || {
        node.looks_at(|center| center.calls().any(|call| call.has_spoken()))
    });
    caller.hangs_up();
    shows("1/0");

    let mut ben = Key::at(node.sip());
    assert_eq!(ben.subscribes("ana", "Event: message-summary\r\n"), 200);
    ben.shows("Messages-Waiting: no");

    let ana = Person::at(node.node().config.http.listen, "ana");
    let message = &ana.gets("messages")["items"][0]["id"];
    ana.posts(
        "commands",
        &json!({ "id": "1", "command": { "do": "handle-message", "message": message } }),
    );
    shows("0/0");
}

#[test]
fn the_lamp_counts_a_persons_own_voicemail_but_not_their_missed_calls() {
    let entries = "[numbering]\ncountry_code = '44'\n[[number]]\nnumber = '202'\nagent = 'ben'\n\
        [[agent]]\nid = 'ben'\nphone_password = 'ben'\nvoicemail = true\n";
    let node = Inside::start("127.0.113.61", entries, &[]);
    let mut ben = Key::at(node.sip());
    assert_eq!(ben.subscribes("ben", "Event: message-summary\r\n"), 200);
    ben.shows("Voice-Message: 0/0");
    // Hanging up during the greeting leaves a missed call.
    node.is_dialled("yann", "202").gets_through().line.hangs_up();
    crate::mailboxes::speaks_to(&node, "202").0.hangs_up();
    ben.shows("Voice-Message: 1/0");
    let mailbox = tandem_center::QueueId::parse("@ben").unwrap();
    assert_eq!(node.looks_at(|center| center.messages(&mailbox).count()), 2);
}

#[test]
fn a_slots_lamp_is_lit_while_a_call_is_parked_there() {
    let ip = "127.0.113.71";
    let ben = "[[agent]]\nid = 'ben'\nphone_password = 'ben'\nextension = '202'\n";
    let node = Inside::start(ip, &(agent("ana", (ip, 5070), "extension = '201'") + ben), &[]);
    let mut key = Key::at(node.sip());
    assert_eq!(key.subscribes("*850", DIALOG), 404);
    assert_eq!(key.subscribes("*852", DIALOG), 200);
    key.shows("<state>terminated<");
    let transfers = |ana: &mut Line, number: &str| {
        ana.refers(&format!("sip:{number}@{ip}"), "Refer-Sub: false\r\n");
        ana.is_answered().status()
    };

    let (ana, caller) = (node.phone_at(5070), node.is_dialled("yann", "201"));
    let mut ana = ana.takes_a_call().line;
    let mut parked = caller.gets_through().line;
    assert_eq!(transfers(&mut ana, "*852"), 202);
    ana.is_hung_up();
    key.shows("<state>confirmed<");

    node.until_state("ana", "ready");
    let caller = node.is_dialled("zelda", "201");
    let mut ana = ana.takes_a_call().line;
    let _stays = caller.gets_through();
    assert_eq!(transfers(&mut ana, "*852"), 486, "the slot is taken");
    assert_eq!(transfers(&mut ana, "202"), 480, "ben is signed out");
    parked.hangs_up();
    key.shows("<state>terminated<");
}
