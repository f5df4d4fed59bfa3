//! Calls that go on through a trunk or come back by it: its REFER, who is shown as forwarding, mobiles and emergency call backs.

use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::line::tones::{PCMU, Stream};
use crate::support::office::agent;
use crate::support::person::A_MINUTE;
use crate::support::side::both_hear;
use crate::support::softphone::Softphone;
use crate::support::wait_until;

const CUSTOMER: &str = "2025550123";
const CALLER_ID: &str = "2025550100";
const ANAS_NUMBER: &str = "2025550101";
const MOBILE: &str = "2025550188";

/// A node with ana at port 5070 and a trunk at port 5090, each with further keys. Returns the lines of both.
fn start(ip: &str, ana: &str, trunk: &str) -> (Inside, Line, Line) {
    let entries = format!(
        "[numbering]\ncountry_code = '1'\nnational_digits = 10\n{}\
         [[number]]\nnumber = '{ANAS_NUMBER}'\nagent = 'ana'\n\
         [[number]]\nnumber = '2025550102'\noutside = '9{MOBILE}'\n\
         [[trunk]]\nname = 'carrier'\naddress = 'sip:{ip}:5090'\nsources = ['{ip}:5090']\n\
         prefix = '9'\nstrip_prefix = true\nshows = '{CALLER_ID}'\n\
         headers_in = {{ X-Case = 'case' }}\nheaders_out = {{ X-Ticket = 'case' }}\n{trunk}\n",
        agent("ana", (ip, 5070), ana)
    );
    let node = Inside::start(ip, &entries, &[]);
    node.until("the version is agreed", |center| center.version() >= 7);
    let (ana, trunk) = (node.phone_at(5070), node.phone_at(5090));
    (node, ana, trunk)
}

/// A customer's call, on another line of the trunk.
fn brings(node: &Inside, trunk: &Line, number: &str) -> Line {
    let mut line = trunk.another(node.sip());
    line.dials(CUSTOMER, number);
    line
}

#[test]
fn a_trunk_hears_how_its_transfer_ends_and_stays_if_it_fails_3515() {
    let ip = "127.0.163.1";
    let (node, ana, mut back) = start(ip, "", "trusted = true");
    let pbx = brings(&node, &back, ANAS_NUMBER);
    let mut ana = ana.takes_a_call();
    let mut pbx = pbx.gets_through();
    let mut cseq = 0;
    let mut is_notified = |line: &mut Line, status: &str| {
        let notify = line.is_asked("NOTIFY", cseq);
        line.replies(&notify, 200, "");
        cseq = notify.cseq();
        assert!(notify.body().starts_with(&format!("SIP/2.0 {status}")), "{notify:?}");
    };

    pbx.line.refers(&format!("sip:4711@{ip}?X-Case=A%2D7"), "b: <sip:operator@pbx>\r\n");
    pbx.line.is_told(202);
    is_notified(&mut pbx.line, "100");
    let invite = back.rings();
    assert_eq!(invite.header("X-Ticket"), "A-7");
    assert_eq!(invite.header("Referred-By"), "<sip:operator@pbx>");
    back.answers(486, "", "");
    back.is_acked();
    is_notified(&mut pbx.line, "486");
    both_hear(&mut pbx, &mut ana);

    pbx.line
        .refers(&format!("sip:4712@{ip}?User-to-User=0441%3Bencoding%3Dhex"), "X-Case: B-8\r\n");
    pbx.line.is_told(202);
    is_notified(&mut pbx.line, "100");
    let invite = back.rings();
    assert_eq!(invite.header("X-Ticket"), "B-8");
    assert_eq!(invite.header("User-to-User"), "0441;encoding=hex");
    assert_eq!(invite.header("Referred-By"), "");
    let mut target = back.accepts(&invite);
    is_notified(&mut pbx.line, "200");
    pbx.line.is_hung_up();
    target.voice = pbx.voice + 1;
    both_hear(&mut target, &mut ana);
}

#[test]
fn a_trunk_with_a_caller_id_shows_forwarded_customers_but_not_staff_5806() {
    let ip = "127.0.163.2";
    let (node, ana, mut carrier) = start(ip, "phone_password = 'ana'", "forwarded = 'diversion'");
    let is_called = |carrier: &mut Line, from: &str| {
        let invite = carrier.rings();
        assert!(invite.header("From").contains(from), "{invite:?}");
        invite
    };

    let _forwarded = brings(&node, &carrier, "2025550102");
    let invite = is_called(&mut carrier, CUSTOMER);
    assert!(invite.header("Diversion").starts_with("<sip:2025550102@"), "{invite:?}");

    let caller = brings(&node, &carrier, ANAS_NUMBER);
    let mut ana = ana.takes_a_call().line;
    let mut caller = caller.gets_through().line;
    caller.refers(&format!("sip:{MOBILE}@{ip}"), "X-Case: forged\r\n");
    assert_eq!(caller.is_answered().status(), 403);
    assert!(node.looks_at(|center| center.calls().all(|it| it.variables.get("case").is_none())));
    let headers = "Refer-Sub: false\r\nReferred-By: <sip:ana@office>\r\n";
    ana.refers(&format!("sip:{MOBILE}@{ip}?X-Case=A-7"), headers);
    ana.is_told(202);
    ana.is_hung_up();
    let invite = is_called(&mut carrier, CUSTOMER);
    assert!(invite.header("Diversion").starts_with(&format!("<sip:{ANAS_NUMBER}@")), "{invite:?}");
    assert_eq!((invite.header("X-Ticket"), invite.header("Referred-By")), ("A-7", ""));

    // However it is written, an outside number needs the password.
    for number in [&format!("9{MOBILE}"), MOBILE, "(202)555-0188", "+12025550188"] {
        ana.dials("ana", number);
        assert_eq!(ana.is_answered().status(), 401, "{number}");
        ana.acks_refusal();
    }
    let offer = ana.sdp("sendrecv");
    ana.calls_as(("ana", "ana"), MOBILE, &offer);
    assert_eq!(is_called(&mut carrier, CALLER_ID).header("Diversion"), "");
}

#[test]
fn a_mobile_rings_beside_the_desk_phone_and_takes_the_call_by_a_key() {
    let ana = format!("follow_me = '9{MOBILE}'");
    let (node, mut ana, mut mobile) = start("127.0.163.3", &ana, "forwarded = 'diversion'");
    node.until("the mobile is in force", |center| {
        center.directory().agents.values().any(|person| person.forwarding.is_some())
    });

    // The mobile's mailbox answers, but the call is for whoever picks up at the desk.
    let caller = brings(&node, &mobile, ANAS_NUMBER);
    let (at_desk, invite) = (ana.rings(), mobile.rings());
    assert!(invite.target().contains(MOBILE), "{invite:?}");
    assert!(invite.header("From").contains(CUSTOMER), "{invite:?}");
    mobile = mobile.accepts(&invite).line;
    let mut desk = ana.accepts(&at_desk);
    mobile.is_hung_up();
    let mut caller = caller.gets_through();
    both_hear(&mut caller, &mut desk);
    caller.line.hangs_up();
    desk.line.is_hung_up();
    ana = desk.line;
    node.until_state("ana", "ready");

    let caller = brings(&node, &mobile, ANAS_NUMBER);
    ana.rings();
    let mut mobile = mobile.takes_a_call();
    mobile.line.presses('1');
    ana.is_cancelled();
    both_hear(&mut caller.gets_through(), &mut mobile);
}

#[test]
fn an_emergency_services_call_back_rings_the_shared_phone_that_dialled_7090() {
    const OF_HALL: &str = "2025550109";
    let more = format!(
        "emergency_numbers = ['911']\n\
         [[phone]]\nname = 'hall'\npassword = 'hall'\nemergency_caller_id = '{OF_HALL}'"
    );
    let (node, mut ana, mut service) = start("127.0.163.4", "", &more);
    node.until("the route is in force", |center| {
        center.emergency_route("911").is_some() && center.directory().emergency_caller_ids.is_some()
    });
    let mut hall = Softphone::manual("hall", "127.0.163.5", node.sip(), 600.0);
    let name = tandem_center::AgentId::parse("hall").unwrap();
    wait_until("the phone registers", A_MINUTE, || {
        node.node().registrations(&name).is_some_and(|phone| !phone.bindings.is_empty())
    });
    hall.types(&format!("/dial sip:911@{}\n", node.sip()));
    let invite = service.rings();
    assert!(invite.header("From").contains(OF_HALL), "{invite:?}");
    service = service.accepts(&invite).line;
    service.hangs_up();
    wait_until("the phone is free", A_MINUTE, || hall.has_ended_a_call());

    let marked = "Priority: psap-callback\r\n";
    for (calls, number, headers) in [(1, OF_HALL, ""), (2, ANAS_NUMBER, marked)] {
        let mut back = service.another(node.sip());
        let offer = back.sdp("sendrecv");
        back.calls_with(("2025550199", number), headers, &offer);
        wait_until("the phone rings", A_MINUTE, || hall.calls_offered() == calls);
        hall.types("/accept\n");
        let mut back = back.gets_through();
        let mut stream = Stream::new(back.audio, PCMU, 1);
        back.line.hears_tone(&[600], || back.line.sends(&mut stream));
        back.line.hangs_up();
        node.until_no_call();
    }
    assert_eq!(ana.unasked(), [""; 0]);
}
