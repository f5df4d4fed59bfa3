//! Tandem beside another PBX: headers in and out of flows, and T.38 passed through.

use std::fs;
use std::net::{SocketAddr, UdpSocket};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use tandem_center::version::NEWEST;
use tandem_settings::config::Config;

use crate::support::cluster::{Cluster, others};
use crate::support::line::{Line, Message};
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, wait_until};

const NODE: &str = "127.0.61.1:5060";
const PBX: &str = "127.0.61.8";
const ADAPTER: &str = "127.0.61.9";

const ENTRIES: &str = r#"
[[number]]
number = "fax"
target = "sip:fax@127.0.61.9:5070"
[[number]]
number = "ivr"
flow = "ivr"
[[trunk]]
name = "pbx"
address = "sip:127.0.61.8:5090"
sources = ["127.0.61.8"]
prefix = "8"
trusted = true
srtp = "optional"
headers_in = { X-Customer = "customer", User-to-User = "case", X-Tier = "tier", Subject = "topic", X-Token = "token" }
headers_out = { X-Seen = "seen", User-to-User = "answer", X-Pin = "pin", X-Lines = "lines", X-Token = "token" }
"#;

const FLOW: &str = r#"
start = "pick_up"
variables = { customer = "nobody", case = "none", tier = "usual", topic = "none" }
[steps]
pick_up = { do = "answer", next = "pin" }
pin = { do = "collect", secret_input = true, prompts = ["PIN?"], variable = "pin", digits_max = 1, first_digit_ms = 60000, next = "copy", on_failure = "copy" }
copy = { do = "set", variables = { seen = "{customer}/{tier}/{topic}", answer = "{case}!", lines = "a\r\nX-Added: b" }, next = "back" }
back = { do = "transfer", number = "84711" }
"#;

/// The tier is too long, the subject has its compact name, and the case is "A-7".
fn headers() -> String {
    format!(
        "x-customer: 李 4711\r\nUser-to-User: 00412d37;encoding=hex\r\nX-Tier: {}\r\ns: bills\r\nX-Token: ~secret~00~\r\n",
        "g".repeat(257)
    )
}

fn lines(node: SocketAddr) -> (Line, Line) {
    let at = |ip: &str, port| Line::at(SocketAddr::new(ip.parse().unwrap(), port), node);
    (at(PBX, 5090), at(ADAPTER, 5070))
}

fn flows() -> PathBuf {
    let folder = fresh_directory("flows");
    for (name, text) in tandem_node::flows::BUILT_IN.into_iter().chain([("ivr", FLOW)]) {
        fs::write(folder.join(format!("{name}.toml")), text).unwrap();
    }
    folder
}

/// A node, the PBX and the fax adapter.
fn start(media: &str) -> (Node, Line, Line) {
    let file = fresh_directory("pbx").join("node.toml");
    let config = format!(
        "[sip]\nudp = ['{NODE}']\ntcp = []\n[http]\nlisten = '127.0.61.1:8080'\n[media]\n{media}\n\
         [flows]\ndirectory = {:?}\n[[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n{ENTRIES}",
        flows()
    );
    fs::write(&file, config).unwrap();
    let node = Node::start(&file, "127.0.61.1:8080");
    Person::at(node.http, "admin").sees("status", "/agreed", NEWEST);
    let (pbx, adapter) = lines(NODE.parse().unwrap());
    (node, pbx, adapter)
}

/// Three nodes, and one of them that does not lead.
fn cluster(takeover: &str) -> (Cluster, usize) {
    let flows = flows();
    let cluster = Cluster::start_with("127.0.61.1", 15, |_, text| {
        text.replace("[flows]\n", &format!("[flows]\ndirectory = {flows:?}\n# "))
            + takeover
            + ENTRIES
    });
    let [owner, _] = others(cluster.leader());
    Person::at(cluster.http(owner), "admin").sees("status", "/agreed", NEWEST);
    wait_until("each node may act", A_MINUTE, || {
        (1..=3).all(|node| cluster.metric(node, "tandem_lease_held") == Some(1.0))
    });
    (cluster, owner)
}

fn calls_the_flow(pbx: &mut Line) {
    let offer = pbx.sdp("sendrecv");
    pbx.calls_with(("0301234", "ivr"), &headers(), &offer);
    pbx.is_told(200);
    pbx.acks("");
}

/// The caller enters the PIN, and the flow sends the call back to the PBX.
fn comes_back_with_the_variables(caller: &mut Line, pbx: &mut Line) {
    caller.presses('7');
    let invite = pbx.is_invited();
    assert_eq!(invite.header("X-Seen"), "李 4711/usual/bills");
    assert_eq!(invite.header("User-to-User"), "04412D3721;encoding=hex");
    let text = format!("{invite:?}");
    assert_eq!(text.matches("User-to-User").count(), 1, "{text}");
    for absent in ["X-Pin", "X-Lines", "X-Added", "X-Token"] {
        assert!(!text.contains(absent), "{text}");
    }
}

#[test]
fn headers_pass_through_a_flow_and_what_is_dropped_is_logged() {
    let (node, mut pbx, _) = start("");
    let mut caller = Line::new(PBX, NODE.parse().unwrap());
    calls_the_flow(&mut caller);
    let admin = Person::at(node.http, "admin");
    admin.sees("calls", "/items/0/variables/case", "A-7");
    assert!(!admin.gets("calls").to_string().contains("<headers"));
    comes_back_with_the_variables(&mut caller, &mut pbx);
    for (header, reason) in [
        ("X-Tier", "longer than 256 bytes"),
        ("X-Token", "secret input"),
        ("X-Pin", "secret input"),
        ("X-Lines", "line break"),
    ] {
        wait_until(header, A_MINUTE, || {
            node.log_text().lines().any(|line| line.contains(header) && line.contains(reason))
        });
    }

    let mut stranger = Line::new("127.0.61.7", NODE.parse().unwrap());
    calls_the_flow(&mut stranger);
    wait_until("a stranger's headers are ignored", A_MINUTE, || {
        admin.gets("calls").to_string().contains(r#""customer":"nobody""#)
    });
}

#[test]
fn a_table_of_headers_that_cannot_work_is_refused_with_the_reason() {
    let many: Vec<_> = (0..9).map(|number| format!("X-{number} = 'a'")).collect();
    for (keys, reason) in [
        ("headers_in = { X-A = 'caller_number' }", "sets the variable caller_number itself"),
        ("headers_in = { X-A = '_hearing' }", "sets the variable _hearing itself"),
        ("headers_in = { X-A = 'Customer' }", "is not a variable"),
        ("headers_in = { Authorization = 'a' }", "holds credentials"),
        ("headers_in = { 'X A' = 'a' }", "a header name has only"),
        ("headers_in = { X-A = 'a', x-a = 'b' }", "listed twice"),
        (&format!("headers_in = {{ {} }}", many.join(", ")), "at most 8"),
        ("headers_out = { Contact = 'a' }", "writes this header itself"),
        ("headers_out = { Replaces = 'a' }", "writes this header itself"),
        ("headers_out = { X-A = 'a' }\nheaders = ['x-a: 1']", "`headers_out` already writes"),
        ("headers_out = { Privacy = 'a' }\nidentity = 'asserted'", "`identity` already writes"),
    ] {
        let text = format!("[[trunk]]\nname = 'pbx'\naddress = 'sip:192.0.2.1'\n{keys}\n");
        let error = Config::parse(&text, Path::new("test.toml")).unwrap_err().to_string();
        assert!(error.contains(reason), "{keys}: {error}");
    }
}

#[test]
fn an_attended_transfer_of_the_pbx_goes_back_to_it_with_replaces_3891() {
    let (_node, mut back, mut phone) = start("");
    let mut pbx = Line::new(PBX, NODE.parse().unwrap());
    connect(&mut pbx, &mut phone);
    pbx.refers(&format!("sip:4711@{PBX}?Replaces=abc%3Bto-tag%3D1%3Bfrom-tag%3D2"), "");
    pbx.is_told(202);
    let invite = back.is_invited();
    assert_eq!(invite.header("Replaces"), "abc;to-tag=1;from-tag=2");
    assert_eq!(invite.header("Require"), "replaces");
}

#[test]
fn the_pbx_hears_of_its_failed_transfer_from_the_node_that_takes_the_call_over() {
    let (mut cluster, owner) = cluster("");
    let (mut back, mut phone) = lines(cluster.sip(owner));
    let mut pbx = Line::new(PBX, cluster.sip(owner));
    let ports = connect(&mut pbx, &mut phone);
    pbx.refers(&format!("sip:4711@{PBX}"), "");
    pbx.is_told(202);
    let trying = pbx.is_notified();
    back.is_invited();
    cluster.nodes[owner - 1].kill();
    // The next owner repeats the INVITE, and gets this answer again.
    back.answers(486, "", "");
    back.is_acked();
    let outcome = pbx.is_asked("NOTIFY", trying.cseq());
    assert!(outcome.body().starts_with("SIP/2.0 486"), "{outcome:?}");
    talk(&mut pbx, &mut phone, ports, 0x21);
}

/// The T.38 side of a line.
struct Fax {
    socket: UdpSocket,
    parameters: &'static str,
}

impl Fax {
    fn of(line: &Line) -> Self {
        let socket = UdpSocket::bind((line.address().ip(), 0)).unwrap();
        socket.set_read_timeout(Some(Duration::from_millis(20))).unwrap();
        let parameters = match line.address().ip().to_string().as_str() {
            PBX => "a=T38MaxBitRate:14400\r\na=T38FaxMaxDatagram:316\r\na=T38FaxFillBitRemoval\r\n",
            _ => "a=T38MaxBitRate:9600\r\na=T38FaxMaxDatagram:176\r\na=T38FaxUdpEC:t38UDPFEC\r\n",
        };
        Self { socket, parameters }
    }

    fn stream(&self) -> String {
        let port = self.socket.local_addr().unwrap().port();
        format!("m=image {port} udptl t38\r\n{}", self.parameters)
    }

    fn sdp(&self, line: &mut Line) -> String {
        line.sdp("sendrecv").split_once("m=audio").unwrap().0.to_owned() + &self.stream()
    }

    /// Sends a datagram until the other side receives it.
    fn reaches(&self, by: SocketAddr, other: &Self, datagram: &[u8]) {
        let mut buffer = [0; 2_048];
        wait_until("the datagram is relayed", A_MINUTE, || {
            self.socket.send_to(datagram, by).unwrap();
            other.socket.recv_from(&mut buffer).is_ok_and(|(length, from)| {
                assert_eq!((from.ip(), buffer[0]), (by.ip(), 0), "only UDPTL, and from the node");
                buffer[..length] == *datagram
            })
        });
    }
}

/// Where a description takes T.38.
fn image(message: &Message) -> SocketAddr {
    Message::read(format!("\r\n\r\n{}", message.body().replace("m=image", "m=audio")).as_bytes())
        .audio()
}

/// The PBX calls the adapter. Returns where each sends its audio.
fn connect(pbx: &mut Line, adapter: &mut Line) -> [SocketAddr; 2] {
    let offer = pbx.sdp("sendrecv");
    connect_with(pbx, adapter, &offer)
}

fn connect_with(pbx: &mut Line, adapter: &mut Line, offer: &str) -> [SocketAddr; 2] {
    pbx.calls("0301234", "fax", offer);
    let (invite, answer) = (adapter.is_invited(), adapter.sdp("sendrecv"));
    adapter.answers(200, "", &answer);
    adapter.is_acked();
    let answered = pbx.is_told(200);
    pbx.acks("");
    [answered.audio(), invite.audio()]
}

/// One side asks for T.38, and the other accepts.
fn switch(one: &mut Line, other: &mut Line) -> [(Fax, SocketAddr); 2] {
    let (ones, others) = (Fax::of(one), Fax::of(other));
    let (offer, answer) = (ones.sdp(one), others.sdp(other));
    one.reinvites(&offer);
    let offered = other.is_reinvited();
    assert!(offered.body().ends_with(ones.parameters), "{offered:?}");
    other.answers(200, "", &answer);
    other.is_acked();
    let answered = one.is_told(200);
    one.acks("");
    assert!(answered.body().ends_with(others.parameters), "{answered:?}");
    let sides = [(ones, image(&answered)), (others, image(&offered))];
    exchange(&sides, 1);
    sides
}

fn exchange([one, other]: &[(Fax, SocketAddr); 2], sequence: u8) {
    one.0.reaches(one.1, &other.0, &[0, sequence, 1, 2, 0, 0]);
    other.0.reaches(other.1, &one.0, &[&[0, sequence][..], &[7; 170]].concat());
}

/// Accepts the node's offer of audio, and returns where that goes.
fn takes_audio(line: &mut Line) -> SocketAddr {
    let (offer, answer) = (line.is_told_another_address(), line.sdp("sendrecv"));
    line.answers(200, "", &answer);
    line.is_acked();
    offer.audio()
}

fn talk(pbx: &mut Line, adapter: &mut Line, ports: [SocketAddr; 2], sample: u8) {
    pbx.speaks_until(ports[0], sample, || adapter.has_heard(sample));
    adapter.speaks_until(ports[1], sample, || pbx.has_heard(sample));
}

#[test]
fn t38_passes_through_whichever_side_asks_and_the_call_returns_to_audio() {
    let (_node, mut pbx, mut adapter) = start("");
    let ports = connect(&mut pbx, &mut adapter);
    talk(&mut pbx, &mut adapter, ports, 0x21);
    let sides = switch(&mut adapter, &mut pbx);
    // Late audio is not taken for T.38, and a refresh changes nothing.
    (0..40).for_each(|_| pbx.speaks(ports[0], 0x22));
    adapter.reinvites("");
    assert_eq!(image(&adapter.is_told(200)), ports[1]);
    let same = sides[0].0.sdp(&mut adapter);
    adapter.acks(&same);
    exchange(&sides, 2);

    let audio = pbx.sdp("sendrecv");
    pbx.reinvites(&audio);
    pbx.is_told(200);
    pbx.acks("");
    takes_audio(&mut adapter);
    talk(&mut pbx, &mut adapter, ports, 0x23);

    switch(&mut pbx, &mut adapter);
    let audio = adapter.sdp("sendrecv");
    adapter.reinvites(&audio);
    adapter.is_told(200);
    adapter.acks("");
    pbx.is_reinvited();
    pbx.answers(488, "", "");
    pbx.is_hung_up();
    adapter.is_hung_up();
}

#[test]
fn a_refusal_of_t38_is_passed_back_and_the_call_stays_in_audio() {
    let (_node, mut pbx, mut adapter) = start("");
    let ports = connect(&mut pbx, &mut adapter);
    let fax = Fax::of(&pbx);
    for (status, sample) in [(488, 0x21), (200, 0x22)] {
        let offer = fax.sdp(&mut pbx);
        pbx.reinvites(&offer);
        adapter.is_reinvited();
        let declined = adapter.sdp("sendrecv").split_once("m=audio").unwrap().0.to_owned();
        let declined = declined + "m=image 0 udptl t38\r\n";
        adapter.answers(status, "", if status == 200 { &declined } else { "" });
        pbx.is_told(488);
        pbx.acks_refusal();
        if status == 200 {
            takes_audio(&mut adapter);
        }
        talk(&mut pbx, &mut adapter, ports, sample);
    }
    // Both offer at once, and the first offer has audio too.
    let (both, crossing) =
        (pbx.sdp("sendrecv") + &fax.stream(), Fax::of(&adapter).sdp(&mut adapter));
    pbx.reinvites(&both);
    adapter.is_reinvited();
    adapter.answers(491, "", "");
    adapter.is_acked();
    adapter.reinvites(&crossing);
    adapter.is_told(491);
    adapter.acks_refusal();
    adapter.is_reinvited();
    adapter.answers(606, "", "");
    let answer = pbx.is_told(200);
    pbx.acks("");
    assert!(answer.says("m=image 0 udptl t38") && answer.audio() == ports[0], "{answer:?}");
    talk(&mut pbx, &mut adapter, ports, 0x23);
}

#[test]
fn an_encrypted_call_refuses_t38_from_either_side() {
    let (_node, mut pbx, mut adapter) = start("");
    let key = format!("a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:{}\r\n", "A".repeat(40));
    let offer = pbx.sdp("sendrecv").replace("RTP/AVP", "RTP/SAVP") + &key;
    connect_with(&mut pbx, &mut adapter, &offer);
    for line in [&mut pbx, &mut adapter] {
        let offer = Fax::of(line).sdp(line);
        line.reinvites(&offer);
        line.is_told(488);
        line.acks_refusal();
    }
    assert_eq!([pbx.unasked(), adapter.unasked()], [[""; 0]; 2]);
}

#[test]
fn a_silent_receiver_is_left_alone_and_a_fax_that_stands_still_is_checked() {
    let (_node, mut pbx, mut adapter) = start("silence_talking_seconds = 2");
    connect(&mut pbx, &mut adapter);
    let sides = switch(&mut pbx, &mut adapter);
    let page_ends = Instant::now() + Duration::from_secs(4);
    while Instant::now() < page_ends {
        sides[0].0.reaches(sides[0].1, &sides[1].0, &[0, 9, 1, 2, 0, 0]);
        std::thread::sleep(Duration::from_millis(20));
    }
    assert_eq!([pbx.unasked(), adapter.unasked()], [[""; 0]; 2]);
    for (line, (fax, port)) in [&mut pbx, &mut adapter].into_iter().zip(&sides) {
        assert_eq!(image(&line.is_reinvited()), *port);
        let same = fax.sdp(line);
        line.answers(200, "", &same);
    }
    exchange(&sides, 2);
}

#[test]
fn t38_goes_on_when_its_address_moves_to_another_node() {
    let (mut cluster, owner) = cluster("");
    let (mut pbx, mut adapter) = lines(cluster.sip(owner));
    connect(&mut pbx, &mut adapter);
    let sides = switch(&mut pbx, &mut adapter);
    cluster.nodes[owner - 1].kill();
    exchange(&sides, 2);
    pbx.says_bye();
    pbx.repeats_until(&[200], A_MINUTE);
    adapter.is_hung_up();
}

#[test]
fn after_a_takeover_by_reinvite_a_fax_returns_to_audio_and_headers_are_still_sent() {
    let (mut cluster, owner) = cluster("\n[takeover]\nmode = 'reinvite'\n");
    let (mut pbx, mut adapter) = lines(cluster.sip(owner));
    let mut caller = Line::new(PBX, cluster.sip(owner));
    calls_the_flow(&mut caller);
    let mut sender = Line::new(PBX, cluster.sip(owner));
    connect(&mut sender, &mut adapter);
    switch(&mut sender, &mut adapter);
    cluster.nodes[owner - 1].kill();
    let ports = [takes_audio(&mut sender), takes_audio(&mut adapter)];
    takes_audio(&mut caller);
    talk(&mut sender, &mut adapter, ports, 0x21);
    sender.hangs_up();
    adapter.is_hung_up();
    comes_back_with_the_variables(&mut caller, &mut pbx);
}
