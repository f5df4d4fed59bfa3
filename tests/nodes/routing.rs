//! Numbers that lead elsewhere by the hour and the caller, queues that are closed, and agents who sit
//! down at a phone that registers under its own name. All of it by real SIP.

use std::net::SocketAddr;

use tandem_center::{AgentCommand, AgentId, CommandId, SessionId, WantedState};
use tandem_sip::auth::{self, Credentials};
use tandem_sip::wire::{Message, Method, Response, Uri};

use crate::support::inside::Inside;
use crate::support::line::{Line, PATIENCE};
use crate::support::side::{Side, both_hear, is_over, picks_up};
use crate::support::wait_until;

const ENTRIES: &str = r#"
[[calendar]]
name = "always"
zone = "America/New_York"
hours = { mon-sun = ["00:00-24:00"] }
[[calendar]]
name = "never"
zone = "Asia/Tokyo"
[[number]]
number = "100"
prefix = true
echo = true
[[number.when]]
open = "never"
reject = 486
[[number.when]]
open = "always"
closed = "never"
callers = ["bob*"]
reject = 433
[[number]]
number = "1009"
reject = 410
[[number]]
number = "sales"
queue = "sales"
[[queue]]
id = "sales"
calendar = "never"
overflow_closed = "100"
"#;

#[test]
fn a_number_leads_by_the_hour_and_the_caller() {
    let node = Inside::start("127.0.0.91", ENTRIES, &[]);
    for (from, to, status) in [
        ("alice", "100", 200),
        ("alice", "10055", 200),
        ("bobby", "100", 433),
        ("alice", "1009", 410),
        ("alice", "10", 404),
        ("alice", "sales", 200),
        ("bobby", "sales", 433),
    ] {
        let mut line = node.phone();
        let offer = line.sdp("sendrecv");
        line.calls(from, to, &offer);
        line.is_told(status);
        if status == 200 {
            line.acks("");
            line.hangs_up();
        }
    }
    let mut line = node.phone();
    let offer = line.sdp("sendrecv");
    line.calls("alice", "sales", &offer);
    line.is_told(200);
    let story: Vec<String> = node.looks_at(|center| {
        let call = center.calls().find(|call| !call.has_ended()).unwrap();
        call.timeline.notes().map(|note| note.what.to_string()).collect()
    });
    let said = |words: &str| assert!(story.iter().any(|said| said == words), "{story:?}");
    said("queue sales is closed");
    said("no rule of number 100 matches, it leads to the echo");
    line.acks("");
    line.hangs_up();
}

const DESK: &str = r#"
[[number]]
number = "sales"
queue = "sales"
[[queue]]
id = "sales"
[[agent]]
id = "cyd"
queues = ["sales"]
[[phone]]
name = "desk-1"
password = "of the desk"
"#;

/// Registers the phone of a desk.
fn registers(node: SocketAddr, phone: &mut Line) {
    let from = phone.address();
    let mut asks = |cseq: u32, headers: &str| -> Response {
        let text = format!(
            "REGISTER sip:{node} SIP/2.0\r\nVia: SIP/2.0/UDP {from};branch=z9hG4bK{cseq}\r\n\
             From: <sip:desk-1@{node}>;tag=ours\r\nTo: <sip:desk-1@{node}>\r\nCall-ID: desk\r\n\
             CSeq: {cseq} REGISTER\r\nMax-Forwards: 70\r\nContact: <sip:desk-1@{from}>\r\n\
             {headers}Content-Length: 0\r\n\r\n"
        );
        Message::parse(phone.asks(&text).0.as_bytes()).unwrap().into_response().unwrap()
    };
    let challenge = asks(1, "");
    assert_eq!(challenge.status(), 401);
    let credentials = Credentials { username: "desk-1".into(), password: "of the desk".into() };
    let uri = Uri::parse(format!("sip:{node}").as_bytes()).unwrap();
    let lines = auth::respond(&challenge, &credentials, &Method::Register, &uri, "c").unwrap();
    let headers: String =
        lines.iter().map(|(name, value)| format!("{name}: {value}\r\n")).collect();
    assert_eq!(asks(2, &headers).status(), 200);
}

#[test]
fn an_agent_sits_down_at_a_phone_that_is_nobodys() {
    let node = Inside::start("127.0.0.92", DESK, &[]);
    let (mut caller, mut phone) = (node.phone(), node.phone());
    registers(node.sip(), &mut phone);
    let cyd = AgentId::parse("cyd").unwrap();
    let id = |number| CommandId::parse(&format!("c{number}")).unwrap();
    let (agent, session) = (cyd.clone(), SessionId(7));
    for command in [
        AgentCommand::SignIn { session, node: node.node().id }.by(agent.clone(), id(1)),
        AgentCommand::UsePhone { phone: AgentId::parse("desk-1").ok() }.by(agent.clone(), id(2)),
        AgentCommand::SetState { state: WantedState::Ready }.by(agent, id(3)),
    ] {
        let (sender, receiver) = std::sync::mpsc::channel();
        node.node().propose_then(&command, move |answer| drop(sender.send(answer)));
        receiver.recv_timeout(PATIENCE).unwrap().unwrap().reply.unwrap();
    }

    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "sales", &offer);
    let answered = caller.is_told(200);
    caller.acks("");
    let (audio, _) = picks_up(&mut phone);
    let call = node.looks_at(|center| center.calls().next().unwrap().id);
    let mut caller = Side { line: caller, audio: answered.audio(), voice: 0x11 };
    let mut phone = Side { line: phone, audio, voice: 0x22 };
    both_hear(&mut caller, &mut phone);
    caller.line.hangs_up();
    phone.line.is_hung_up();
    is_over(&node, call);

    // What that phone dials is the agent's.
    let mut phone = phone.line;
    let offer = phone.sdp("sendrecv");
    phone.calls("desk-1", "sales", &offer);
    wait_until("the call is there", PATIENCE, || {
        node.looks_at(|center| center.calls().any(|call| call.dialled_by.as_ref() == Some(&cyd)))
    });
}
