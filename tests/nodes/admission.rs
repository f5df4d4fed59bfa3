//! Admission of callers under `require_authentication`, their announcements, and configuration warnings.

use serde_json::json;

use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::wait_until;

const CARRIER: &str = "127.0.138.2";
const UNLISTED: &str = "127.0.138.3";
const DEVICE: &str = "127.0.138.4:5070";
const STRANGER: &str = "127.0.138.5";

fn start(own: &str) -> Inside {
    let entries = format!(
        "[http]\nlisten = '{own}:8080'\n\
         [[number]]\nnumber = '+49301234567'\necho = true\n\
         [[number]]\nnumber = 'night'\noutside = '90305551234'\n\
         [[number]]\nnumber = 'sales'\nqueue = 'sales'\n\
         [[queue]]\nid = 'sales'\nanswer = false\nwait_seconds_max = 1\n\
         [[agent]]\nid = 'ana'\npassword = 'ana'\nphone_password = 'secret'\n\
         [[agent]]\nid = 'door'\npassword = 'door'\ndevice = 'sip:door@{DEVICE}'\n\
         [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n\
         [[call_limit]]\nper = 'trunk'\nminutes_per_day = 60\n\
         [[trunk]]\nname = 'a'\naddress = 'sip:{CARRIER}:5090'\nprefix = '9'\nsources = ['{CARRIER}']\n\
         [[trunk]]\nname = 'b'\naddress = 'sip:{UNLISTED}:5090'\nprefix = '8'\n"
    );
    Inside::start_with(own, "require_authentication = true", &entries, &[])
}

fn calls(mut line: Line, from: &str, number: &str) -> Line {
    let offer = line.sdp("sendrecv");
    line.calls(from, number, &offer);
    line
}

#[test]
fn only_trunks_and_authenticated_phones_get_in() {
    let own = "127.0.138.11";
    let node = start(own);
    let at = |ip| Line::new(ip, node.sip());
    for (ip, from) in [(STRANGER, "alice"), (STRANGER, "ana"), (STRANGER, "door"), (own, "alice")] {
        for number in ["+49301234567", "night", "unknown"] {
            calls(at(ip), from, number).is_told(401);
        }
    }
    assert_eq!(node.looks_at(|center| center.calls().count()), 0);
    for number in ["+49301234567", "49301234567", "0301234567"] {
        calls(at(CARRIER), "anonymous", number).is_told(200);
    }
    calls(at(CARRIER), "alice", "0301234568").is_told(404);
    calls(at(UNLISTED), "alice", "+49301234567").is_told(200);
    calls(Line::at(DEVICE.parse().unwrap(), node.sip()), "door", "+49301234567").is_told(200);
    for (password, status) in [("wrong", 401), ("secret", 200)] {
        let mut phone = at(STRANGER);
        let offer = phone.sdp("sendrecv");
        phone.calls_as(("ana", password), "+49301234567", &offer);
        phone.is_told(status);
    }
}

#[test]
fn a_refused_call_stays_refused_when_its_retransmission_finds_room() {
    let entries = "[limits]\ncalls_max = 1\n[[number]]\nnumber = 'echo'\necho = true\n";
    let node = Inside::start("127.0.138.14", entries, &[]);
    let mut first = calls(node.phone(), "alice", "echo");
    first.is_told(200);
    first.acks("");
    let mut refused = calls(node.phone(), "bob", "echo");
    refused.is_told(503);
    first.hangs_up();
    wait_until("there is room", A_MINUTE, || node.node().admit().is_ok());

    assert_eq!(refused.repeats_until(&[100, 200, 503], A_MINUTE).status(), 503);
    let offer = refused.sdp("sendrecv");
    refused.tries_again("echo", &offer);
    refused.repeats_until(&[200], A_MINUTE);
}

#[test]
fn a_caller_who_has_waited_too_long_hears_speech_before_the_end() {
    let node = start("127.0.138.12");
    let mut caller = calls(Line::new(CARRIER, node.sip()), "alice", "sales");
    let (since, answer) = (std::time::Instant::now(), caller.is_told(200));
    caller.acks("");
    let voice = caller.voice(answer.audio());
    voice.hears_speech_after(since);
    wait_until("the call ends", A_MINUTE, || {
        node.looks_at(|center| center.calls().all(|call| call.has_ended()))
    });
    caller.is_hung_up();
}

#[test]
fn administrators_see_refused_addresses_and_warnings_about_what_was_published() {
    let own = "127.0.138.13";
    let node = start(own);
    let _http = node.serves_http();
    let person = |name| Person::at(format!("{own}:8080").parse().unwrap(), name);
    assert_eq!(person("ana").tries("GET", "configuration/warnings", "").0, 403);
    let admin = person("admin");
    let warns = |words: &str| admin.gets("configuration/warnings").to_string().contains(words);
    calls(Line::new(STRANGER, node.sip()), "alice", "0301234567").is_told(401);
    assert!(warns(&format!("{STRANGER} to 0301234567")) && warns("country_code"));
    assert!(!warns("hide their number"));

    let present = admin.gets("configuration");
    let text = present["text"].as_str().unwrap().to_owned()
        + "\n[[screen]]\npattern = 'anonymous'\naction = 'deny'\n";
    let body = json!({ "over": present["revision"], "draft": { "text": text, "flows": present["flows"] }, "note": "screen" });
    let (status, answer) = admin.tries("PUT", "configuration", &body.to_string());
    assert_eq!(status, 200, "{answer}");
    wait_until("the warning", A_MINUTE, || warns("hide their number"));
}

/// In a flood, a retransmission waits in the socket while the call's ACK and BYE pass it.
#[test]
fn a_retransmission_that_comes_after_the_call_has_ended_begins_no_other() {
    let node = start("127.0.138.15");
    let mut caller = calls(Line::new(CARRIER, node.sip()), "alice", "+49301234567");
    let invite = caller.last_request().to_owned();
    caller.is_told(200);
    caller.acks("");
    caller.hangs_up();
    wait_until("the call is forgotten", A_MINUTE, || {
        node.looks_at(|center| center.calls().count()) == 0
    });

    let late = std::net::UdpSocket::bind((CARRIER, 0)).unwrap();
    late.send_to(invite.as_bytes(), node.sip()).unwrap();
    calls(Line::new(CARRIER, node.sip()), "bob", "+49301234567").is_told(200);
    assert_eq!(node.node().metrics.calls_total.with_label_values(&["inbound"]).get(), 2);
}
