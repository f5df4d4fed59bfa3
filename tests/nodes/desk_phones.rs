//! What real desk phones do: forwarding, early transfer, display names and codes.
//!
//! baresip dials the codes, and Linphone redirects. Neither transfers a call while the colleague rings, so that phone is scripted.

use std::time::Duration;

use tandem_center::{AgentCommand, AgentId, AgentState, Center, CommandId, QueueId};

use crate::support::inside::Inside;
use crate::support::line::tones::{PCMU, Stream};
use crate::support::line::{Line, PATIENCE};
use crate::support::linphone::Linphone;
use crate::support::network::{Network, OUTSIDE};
use crate::support::office::agent;
use crate::support::person::A_MINUTE;
use crate::support::side::{Side, both_hear};
use crate::support::softphone::Softphone;
use crate::support::wait_until;

const CALLER_HZ: u32 = 1_000;
const ANA_HZ: u32 = 600;
const CUSTOMER: &str = "2025550123";

/// With a country, announcements are in one language and half as long.
const QUEUES: &str = "[numbering]\ncountry_code = '1'\nnational_digits = 10\n\
    [[queue]]\nid = 'sales'\nname = 'Sales'\nwrap_up_seconds = 0\n\
    [[queue]]\nid = 'support'\nwrap_up_seconds = 0\n\
    [[number]]\nnumber = 'sales'\nqueue = 'sales'\n\
    [[number]]\nnumber = 'support'\nqueue = 'support'\n";

const ANA: &str = "[[agent]]\nid = 'ana'\nphone_password = 'ana'\nextension = '201'\n\
    queues = ['sales', 'support']\nvoicemail = true\n";

fn id(agent: &str) -> AgentId {
    AgentId::parse(agent).unwrap()
}

fn is_registered(node: &Inside) -> bool {
    node.node().registrations(&id("ana")).is_some_and(|phone| !phone.bindings.is_empty())
}

/// Ana at a baresip that has registered.
struct Ana<'a> {
    node: &'a Inside,
    phone: Softphone,
}

impl<'a> Ana<'a> {
    fn at(node: &'a Inside, address: &str) -> Self {
        let phone = Softphone::manual("ana", address, node.sip(), ANA_HZ.into());
        wait_until("ana's phone registers", A_MINUTE, || is_registered(node));
        Self { node, phone }
    }

    fn dials(&mut self, code: &str) {
        let calls = |phone: &Softphone| phone.log().matches("Call established").count();
        let before = calls(&self.phone);
        self.phone.types(&format!("/dial sip:{code}@{}\n", self.node.sip()));
        wait_until(&format!("{code} is answered"), PATIENCE, || calls(&self.phone) > before);
    }

    fn hangs_up(&mut self) {
        self.phone.types("/hangup\n");
        self.node.until_no_call();
    }

    fn talks_with(&self, caller: &Side) {
        let mut stream = Stream::new(caller.audio, PCMU, 1);
        stream.hz = CALLER_HZ;
        caller.line.hears_tone(&[ANA_HZ], || caller.line.sends(&mut stream));
        std::thread::scope(|scope| {
            let hearing = scope.spawn(|| self.phone.hears(CALLER_HZ.into(), true));
            while !hearing.is_finished() {
                caller.line.sends(&mut stream);
                std::thread::sleep(Duration::from_millis(20));
            }
        });
    }

    fn transfers(&mut self, number: &str) {
        self.phone.types(&format!("/transfer sip:{number}@{}\n", self.node.sip()));
    }

    fn parks(&self) {
        let call = self.node.looks_at(|center| center.agent(&id("ana")).unwrap().state.call());
        let park = AgentCommand::Park { call: call.unwrap() };
        let park = park.by(id("ana"), CommandId::parse("park").unwrap());
        self.node.node().propose_then(&park, drop);
        self.node.until_state("ana", "ready");
        wait_until("her phone is free", PATIENCE, || self.phone.has_ended_a_call());
    }
}

#[test]
fn baresip_signs_in_unparks_pauses_picks_up_and_signs_out_by_codes() {
    let ip = "127.0.161.1";
    let bob = agent("bob", (ip, 5071), "extension = '202'\nqueues = ['support']");
    let node = Inside::start(ip, &[QUEUES, ANA, &bob].concat(), &[]);
    let (mut ana, mut bob) = (Ana::at(&node, "127.0.161.2"), node.phone_at(5071));
    assert_eq!(node.state_of("ana"), "logged out");

    ana.dials("*45");
    ana.phone.hears_a_voice();
    ana.hangs_up();
    let mut caller = node.is_dialled(CUSTOMER, "sales").gets_through();
    wait_until("her phone rings", A_MINUTE, || ana.phone.calls_offered() == 1);
    let log = ana.phone.log();
    assert!(log.contains("Sales: ") && log.contains(CUSTOMER), "{log}");
    ana.phone.types("/accept\n");
    ana.talks_with(&caller);

    ana.parks();
    ana.dials("*851");
    ana.talks_with(&caller);
    ana.hangs_up();
    caller.line.is_hung_up();

    ana.dials("*46");
    node.until("she is paused", |center| {
        let state = &center.agent(&id("ana")).unwrap().state;
        matches!(state, AgentState::NotReady { reason, .. } if &**reason == "paused at the phone")
    });
    ana.hangs_up();

    for (number, code) in [("202", "**202"), ("support", "*8")] {
        let caller = node.is_dialled(CUSTOMER, number);
        bob.rings();
        ana.dials(code);
        bob.is_cancelled();
        bob.is_acked();
        let mut caller = caller.gets_through();
        ana.talks_with(&caller);
        ana.hangs_up();
        caller.line.is_hung_up();
        node.until_state("ana", "not ready");
        node.until_state("bob", "ready");
    }

    ana.dials("*47");
    node.until_state("ana", "logged out");
}

#[test]
fn baresip_parks_by_transfer_sends_a_caller_to_voicemail_and_forwards_by_codes() {
    let ip = "127.0.161.9";
    let bob = agent("bob", (ip, 5071), "extension = '202'\nvoicemail = true");
    let node = Inside::start(ip, &[QUEUES, ANA, "always_ready = true\n", &bob].concat(), &[]);
    let (mut ana, mut bob) = (Ana::at(&node, "127.0.161.10"), node.phone_at(5071));
    let forwards_to = |center: &Center| {
        center.agent(&id("ana")).unwrap().forwards_to.as_deref().map(String::from)
    };

    ana.dials("*72202");
    assert_eq!(node.looks_at(forwards_to).as_deref(), Some("bob"));
    ana.hangs_up();
    let caller = node.is_dialled(CUSTOMER, "201");
    let mut deputy = bob.takes_a_call();
    caller.gets_through().line.hangs_up();
    deputy.line.is_hung_up();
    bob = deputy.line;
    ana.dials("*73");
    assert_eq!(node.looks_at(forwards_to), None);
    ana.hangs_up();
    assert_eq!(ana.phone.calls_offered(), 0);

    let caller = node.is_dialled(CUSTOMER, "201");
    wait_until("her phone rings", A_MINUTE, || ana.phone.calls_offered() == 1);
    ana.phone.types("/accept\n");
    let mut caller = caller.gets_through();
    ana.talks_with(&caller);
    ana.transfers("*851");
    node.until("it is parked", |center| center.parked_in(Some(1)).is_some());
    ana.dials("*851");
    ana.talks_with(&caller);

    ana.transfers("*98202");
    node.until_a_call("the mailbox answers", |call| call.transfers == 2 && call.act().is_some());
    caller.line.hangs_up();
    let mailbox = QueueId::mailbox_of(&id("bob")).unwrap();
    node.until("bob has an entry", |center| center.messages(&mailbox).count() == 1);
    assert!(!bob.unasked().iter().any(|request| request.starts_with("INVITE")));
}

#[test]
fn a_code_needs_the_phones_password() {
    let ip = "127.0.161.3";
    let ana = format!("{ANA}device = 'sip:ana@{ip}:5070'\n");
    let node = Inside::start(ip, &[QUEUES, &ana].concat(), &[]);
    let mut phone = node.phone_at(5070);
    for code in ["*45", "*97", "*72201", "*73"] {
        phone.dials("ana", code);
        assert_eq!(phone.is_answered().status(), 401, "{code}");
        phone.acks_refusal();
    }
    // Another phone that only gives her name is a caller, for whom there are no codes.
    assert_eq!(node.is_dialled("ana", "*45").is_answered().status(), 404);
    let offer = phone.sdp("sendrecv");
    phone.calls_as(("ana", "mistyped"), "*45", &offer);
    assert_eq!(phone.is_answered().status(), 401);
    phone.acks_refusal();
    assert_eq!(node.state_of("ana"), "logged out");

    phone.calls_as(("ana", "ana"), "*45", &offer);
    phone.gets_through().hears_a_sound();
    assert_ne!(node.state_of("ana"), "logged out");
}

#[test]
fn a_caller_leaves_voicemail_which_baresip_plays_and_marks_as_done() {
    let node = Inside::start("127.0.161.4", &[QUEUES, ANA].concat(), &[]);
    let mailbox = QueueId::mailbox_of(&id("ana")).unwrap();
    let mut ana = Ana::at(&node, "127.0.161.5");
    let mut caller = node.is_dialled("7", "201").gets_through();
    caller.hears_a_sound();
    let mut stream = Stream::new(caller.audio, PCMU, 1);
    stream.hz = CALLER_HZ;
    // The message is two seconds long.
    let mut packets = 0;
    wait_until("the caller has spoken", A_MINUTE, || {
        caller.line.sends(&mut stream);
        std::thread::sleep(Duration::from_millis(10));
        packets += u32::from(node.looks_at(|center| center.calls().any(|call| call.has_spoken())));
        packets == 100
    });
    caller.line.hangs_up();
    node.until("a message waits", |center| center.message_count(&mailbox) == 1);
    assert_eq!(node.looks_at(|center| center.messages(&mailbox).count()), 1, "no missed call");

    ana.dials("*97");
    ana.phone.hears(CALLER_HZ.into(), true);
    ana.phone.types("7");
    node.until("it is done", |center| center.message_count(&mailbox) == 0);
    node.until_no_call();
}

/// A caller who talks with ana and is held, while her phone's second line has dialled bob.
fn ana_dials_bob(node: &Inside, ana: Line) -> (Side, Side, Line) {
    let mut caller = node.is_dialled(CUSTOMER, "sales").gets_through();
    let mut ana = ana.takes_a_call();
    both_hear(&mut caller, &mut ana);
    let hold = ana.line.sdp("sendonly");
    ana.line.reinvites(&hold);
    ana.line.is_told(200);
    ana.line.acks("");
    let mut second = ana.line.another(node.sip());
    second.dials("ana", "202");
    (caller, ana, second)
}

fn transfers(node: &Inside, ana: &mut Line, second: &Line) {
    ana.refers(&format!("sip:202@{}?{}", node.sip(), second.as_replaces()), "Refer-Sub: false\r\n");
    ana.is_told(202);
    ana.is_hung_up();
}

#[test]
fn a_transfer_shows_the_customer_whether_the_colleague_has_answered_or_still_rings() {
    let ip = "127.0.161.6";
    let ana = agent("ana", (ip, 5070), "queues = ['sales']");
    let bob = agent("bob", (ip, 5071), "extension = '202'");
    let node = Inside::start(ip, &[QUEUES, &ana, &bob].concat(), &[]);

    let bob = node.phone_at(5071);
    let (mut caller, mut ana, second) = ana_dials_bob(&node, node.phone_at(5070));
    let mut bob = bob.takes_a_call();
    let mut second = second.gets_through();
    transfers(&node, &mut ana.line, &second.line);
    second.line.is_hung_up();
    let update = bob.line.is_told_another_address();
    assert!(update.header("P-Asserted-Identity").contains(CUSTOMER), "{update:?}");
    let mut bob = bob.line.accepts(&update);
    both_hear(&mut caller, &mut bob);
    caller.line.hangs_up();
    bob.line.is_hung_up();
    node.until_no_call();
    node.until_state("bob", "ready");

    let (mut caller, mut ana, mut second) = ana_dials_bob(&node, ana.line);
    let mut bob = bob.line;
    let invite = bob.rings();
    assert!(invite.header("From").contains("ana"));
    second.is_told(180);
    transfers(&node, &mut ana.line, &second);
    second.is_refused();
    second.acks_refusal();
    // His phone rings on, and the answer to that same INVITE connects the customer.
    node.until_a_call("ana has left", |call| call.rings_for.is_some() && call.legs.len() == 1);
    caller.hears_a_sound();
    assert!(!bob.unasked().iter().any(|request| request.starts_with("CANCEL")));
    let mut bob = bob.accepts(&invite).line;
    let update = bob.is_told_another_address();
    assert!(update.header("P-Asserted-Identity").contains(CUSTOMER), "{update:?}");
    let mut bob = bob.accepts(&update);
    both_hear(&mut caller, &mut bob);
    bob.line.hangs_up();
    caller.line.is_hung_up();
    node.until_no_call();
}

#[test]
fn a_phones_302_is_followed_for_direct_calls_within_limits_and_loops_end() {
    let ip = "127.0.161.7";
    let entries = [
        QUEUES,
        &agent("ana", (ip, 5070), "extension = '201'\nqueues = ['sales']"),
        &agent("bob", (ip, 5071), "extension = '202'"),
        &format!("[[trunk]]\nname = 'carrier'\naddress = 'sip:{ip}:5090'\nprefix = '9'\n"),
        "strip_prefix = true\n[[call_limit]]\nper = 'agent'\nclosed_numbers = ['+1303*']\n",
    ];
    let node = Inside::start(ip, &entries.concat(), &[]);
    node.until("the limits are in force", |center| {
        center.call_limits().values().any(|limit| !limit.closed.is_empty())
    });
    let [mut ana, bob, carrier] = [5070, 5071, 5090].map(|port| node.phone_at(port));
    let mut forwards = |called: &str, to: &str| {
        node.until_no_call();
        node.until_state("ana", "ready");
        let caller = node.is_dialled(CUSTOMER, called);
        ana.is_called_within(PATIENCE);
        ana.redirects(to);
        caller
    };
    let [mut bob, mut carrier] = [(bob, "202"), (carrier, "92025550188")].map(|(phone, to)| {
        let caller = forwards("201", to);
        let mut called = phone.takes_a_call();
        let mut caller = caller.gets_through();
        both_hear(&mut caller, &mut called);
        caller.line.hangs_up();
        called.line.is_hung_up();
        called.line
    });

    assert_eq!(forwards("201", "93035550188").is_answered().status(), 480, "a closed number");
    assert_eq!(carrier.unasked(), [""; 0]);

    node.until_state("bob", "ready");
    let mut caller = forwards("201", "202");
    bob.is_called_within(PATIENCE);
    bob.redirects("201");
    assert_eq!(caller.is_answered().status(), 482);

    let _waiting = forwards("sales", "202").gets_through();
    node.until_noted("forwarding stops at ana: a phone forwards only direct calls");
    node.until_a_call("the caller still waits", |call| call.phase_name() == "waiting");
    assert_eq!(bob.unasked(), [""; 0]);
}

#[test]
fn linphone_forwards_a_direct_call_to_a_colleague() {
    let mut net = Network::lay();
    let bob = agent("bob", (OUTSIDE, 5071), "extension = '202'");
    let node = Inside::start(OUTSIDE, &[QUEUES, ANA, "always_ready = true\n", &bob].concat(), &[]);
    let (desk, bob) = (net.host("198.51.100.10"), node.phone_at(5071));
    let mut ana = Linphone::manual_on(&desk, "ana", OUTSIDE, ANA_HZ.into());
    wait_until("ana's phone is there", A_MINUTE, || {
        ana.said("Auto answer disabled") && is_registered(&node)
    });
    let caller = node.is_dialled(CUSTOMER, "201");
    wait_until("it rings", PATIENCE, || ana.said("Receiving new incoming call"));
    ana.types(&format!("redirect all sip:202@{OUTSIDE}"));
    let mut bob = bob.takes_a_call();
    both_hear(&mut caller.gets_through(), &mut bob);
    node.until_noted("ana forwards it to 202");
}

#[test]
fn a_direct_number_forwards_when_busy_unanswered_and_signed_out() {
    let ip = "127.0.161.8";
    let forwarding =
        "extension = '201'\nforward_busy = 'person:bob'\nforward_no_answer = 'queue:sales'";
    let entries = [
        QUEUES,
        &agent("ana", (ip, 5070), forwarding),
        &agent("bob", (ip, 5071), ""),
        &agent("cy", (ip, 5072), "queues = ['sales']"),
        "[[agent]]\nid = 'dan'\nextension = '204'\nforward_signed_out = '201'\n",
        "[[agent]]\nid = 'eva'\nextension = '205'\n",
    ];
    let node = Inside::start(ip, &entries.concat(), &[]);
    let [mut ana, bob, cy] = [5070, 5071, 5072].map(|port| node.phone_at(port));
    let talk = |caller: Line, phone: Line| {
        let mut called = phone.takes_a_call();
        let mut caller = caller.gets_through();
        both_hear(&mut caller, &mut called);
        (caller, called)
    };

    // A phone that has rung for too long says 480.
    let caller = node.is_dialled("1", "201");
    ana.refuses_a_call(480);
    let _with_cy = talk(caller, cy);
    let _with_ana = talk(node.is_dialled("2", "204"), ana);
    let _with_bob = talk(node.is_dialled("3", "201"), bob);

    assert_eq!(node.is_dialled(CUSTOMER, "205").is_answered().status(), 480);
    let mailbox = QueueId::mailbox_of(&id("eva")).unwrap();
    node.until("eva has missed a call", |center| {
        center.messages(&mailbox).any(|entry| entry.from.number.ends_with(CUSTOMER))
    });
    assert_eq!(node.looks_at(|center| center.message_count(&mailbox)), 0, "it is no voicemail");
}
