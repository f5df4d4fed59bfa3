//! A caller whose agent is lost, agents on a mobile, a trunk's REFER and a queue's music.

use std::fs;

use serde_json::json;
use tandem_records::interaction::of_call;
use tandem_store::interaction::{QueueEnd, Segment, SegmentKind};

use crate::attachments::put_prompt;
use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::office::agent;
use crate::support::person::{A_MINUTE, Person};
use crate::support::side::{Side, both_hear, is_kept_from};
use crate::support::{fresh_directory, softphone, wait_until};

const SALES: &str = "[[number]]\nnumber = 'sales'\nqueue = 'sales'\n\
    [[queue]]\nid = 'sales'\nwrap_up_seconds = 0\n";

/// What a proxy or a gateway says when it has lost the phone.
const TIMER_EXPIRED: &str = "Q.850;cause=102";

#[test]
fn a_caller_whose_agent_is_lost_gets_them_again_or_the_front_of_the_queue() {
    let ip = "127.0.162.1";
    let ana = format!(
        "[[agent]]\nid = 'ana'\ndevice = 'sip:ana@{ip}:5070'\nphone_password = 'ana'\nqueues = ['sales']\n"
    );
    let bob = agent("bob", (ip, 5071), "queues = ['sales']\nextension = '202'");
    let node = Inside::start(ip, &[SALES, &ana, &bob].concat(), &[]);
    let [mut ana, bob] = [5070, 5071].map(|port| node.phone_at(port));
    let offer = ana.sdp("sendrecv");
    ana.calls_as(("ana", "ana"), "*45", &offer);
    let mut ana = ana.gets_through().line;
    ana.hangs_up();
    node.until_state("ana", "ready");
    let other = node.is_dialled("other", "202");
    let mut bob = bob.takes_a_call();
    let mut other = other.gets_through();
    let mut caller = node.is_dialled("alice", "sales").gets_through();
    let mut ana = ana.takes_a_call();
    both_hear(&mut caller, &mut ana);
    let _later = node.is_dialled("later", "sales").gets_through();
    node.until_a_call("somebody waits", |call| call.phase_name() == "waiting");

    ana.line.hangs_up_because(TIMER_EXPIRED);
    let invite = ana.line.rings();
    assert!(invite.header("From").contains("alice"), "{invite:?}");
    caller.hears_a_sound();
    let mut ana = ana.line.accepts(&invite);
    both_hear(&mut caller, &mut ana);

    // A phone that fails twice is given up.
    ana.line.hangs_up_because(TIMER_EXPIRED);
    node.until_state("ana", "not ready");
    caller.hears_a_sound();
    other.line.hangs_up();
    bob.line.is_hung_up();
    let invite = bob.line.rings();
    assert!(invite.header("From").contains("alice"), "{invite:?}");
    let mut bob = bob.line.accepts(&invite);
    both_hear(&mut caller, &mut bob);
    node.until_a_call("bob sees whose call it was", |call| {
        call.variables.get("cut_off_from") == Some("ana")
    });

    bob.line.hangs_up_because("Q.850;cause=16");
    caller.line.is_hung_up();
}

#[test]
fn a_phone_that_dies_in_a_call_is_noticed_in_seconds_and_the_caller_counts_once() {
    let ip = "127.0.162.5";
    let people = [("ana", 5070), ("bob", 5071)].map(|(id, port)| {
        agent(id, (ip, port), &format!("queues = ['sales']\nextension = '{port}'"))
    });
    let node = Inside::start(ip, &[SALES, &people.concat()].concat(), &[]);
    let [ana, bob] = [5070, 5071].map(|port| node.phone_at(port));
    let other = node.is_dialled("other", "5071");
    let mut bob = bob.takes_a_call();
    let mut other = other.gets_through();
    let mut caller = node.is_dialled("alice", "sales").gets_through();
    let ana = ana.takes_a_call();
    other.line.hangs_up();
    bob.line.is_hung_up();

    // Her phone sends audio for a while, and then neither that nor any response.
    ana.line.says(ana.audio, 400);
    let invite = bob.line.is_called_within(A_MINUTE);
    let mut bob = bob.line.accepts(&invite);
    both_hear(&mut caller, &mut bob);
    let id = node.looks_at(|center| center.calls().find(|call| !call.has_ended()).unwrap().id);
    caller.line.hangs_up();

    let segments = || {
        let read = node.node().ask(move |db| of_call(db, &id.to_string(), 0));
        node.block_on(read).unwrap().map(|interaction| interaction.segments)
    };
    wait_until("the call has its record", A_MINUTE, || segments().is_some());
    let mut segments = segments().unwrap();
    segments.retain(Segment::counts);
    let [wait, first, second] = &segments[..] else { panic!("{segments:?}") };
    assert!(matches!(wait.kind, SegmentKind::Queue { end: QueueEnd::Answered, .. }), "{wait:?}");
    let talk = SegmentKind::Talk { held_ms: 0, is_transferred: false };
    for (segment, person) in [(first, "ana"), (second, "bob")] {
        assert_eq!((segment.kind, &*segment.queue, &*segment.person), (talk, "sales", person));
    }
    assert!(first.to - first.from < 50_000, "sooner than the usual check of a silent phone");
}

#[test]
fn a_mobile_is_called_through_the_trunk_and_gets_the_customer_only_after_key_1() {
    let ip = "127.0.162.2";
    let entries = format!(
        "{SALES}[[agent]]\nid = 'ana'\nmobile = '92025550188'\nalways_ready = true\nqueues = ['sales']\n\
         [[trunk]]\nname = 'carrier'\naddress = 'sip:{ip}:5090'\nprefix = '9'\nstrip_prefix = true\n\
         shows = '2025550100'\nidentity = 'asserted'\n"
    );
    let node = Inside::start(ip, &entries, &[]);
    let mut carrier = node.phone_at(5090);
    let mut caller = node.is_dialled("alice", "sales").gets_through();
    let invite = carrier.rings();
    assert!(invite.target().starts_with("sip:2025550188@"), "{invite:?}");
    for header in ["From", "P-Asserted-Identity"] {
        assert!(invite.header(header).contains("sip:2025550100@"), "{invite:?}");
    }

    // So far it may be her mailbox.
    let mut mobile = carrier.accepts(&invite);
    mobile.hears_a_sound();
    mobile.line.presses('2');
    is_kept_from(&mut caller, &mut mobile);
    is_kept_from(&mut mobile, &mut caller);
    assert_eq!(node.state_of("ana"), "ringing");

    mobile.line.presses('1');
    both_hear(&mut caller, &mut mobile);
    assert_eq!(node.state_of("ana"), "talking");
    caller.line.hangs_up();
    mobile.line.is_hung_up();

    // A mailbox hangs up in the end, and the caller goes on waiting.
    let mut caller = node.is_dialled("carol", "sales").gets_through();
    let mut mailbox = mobile.line.takes_a_call();
    mailbox.hears_a_sound();
    mailbox.line.hangs_up();
    node.until("the offer is over", |center| center.calls().all(|call| call.offers().is_empty()));
    node.until_a_call("carol waits", |call| call.phase_name() == "waiting");
    caller.hears_a_sound();
    assert_eq!(caller.line.unasked(), [""; 0]);
}

/// A caller whose number leads to this trunk, and the party who answers there.
fn talks_through(node: &Inside, trunk: Line, number: &str) -> (Side, Side) {
    let caller = node.is_dialled("alice", number);
    let mut far = trunk.takes_a_call();
    let mut caller = caller.gets_through();
    both_hear(&mut caller, &mut far);
    (caller, far)
}

#[test]
fn a_trusted_trunk_transfers_by_refer_and_another_is_refused() {
    let ip = "127.0.162.3";
    let entries = format!(
        "[[number]]\nnumber = 'office'\noutside = '84711'\n\
         [[number]]\nnumber = 'out'\noutside = '94711'\n\
         [[trunk]]\nname = 'pbx'\naddress = 'sip:{ip}:5090'\nprefix = '8'\ntrusted = true\n\
         sources = ['{ip}:5090']\n\
         [[trunk]]\nname = 'carrier'\naddress = 'sip:{ip}:5091'\nprefix = '9'\n{}",
        agent("bob", (ip, 5071), "extension = '202'")
    );
    let node = Inside::start(ip, &entries, &[]);
    let [pbx, carrier, bob] = [5090, 5091, 5071].map(|port| node.phone_at(port));
    let refers = |far: &mut Side, to: &str| {
        far.line.refers(&format!("sip:{to}@{ip}"), "Refer-Sub: false\r\n");
        far.line.is_answered().status()
    };

    let (mut caller, mut far) = talks_through(&node, carrier, "out");
    assert_eq!(refers(&mut far, "202"), 403);
    both_hear(&mut caller, &mut far);

    // A number that is not ours goes back to the same trunk.
    let (mut caller, mut far) = talks_through(&node, pbx, "office");
    assert_eq!(refers(&mut far, "4712"), 202);
    let invite = far.line.rings();
    assert!(invite.target().starts_with("sip:4712@"), "{invite:?}");
    let mut far = far.line.accepts(&invite);
    both_hear(&mut caller, &mut far);

    assert_eq!(refers(&mut far, "202"), 202);
    both_hear(&mut caller, &mut bob.takes_a_call());
}

#[test]
fn callers_hear_the_music_of_their_queue_while_they_wait_and_on_hold() {
    let (ip, prompts) = ("127.0.162.4", fresh_directory("music"));
    for (name, hertz) in [("jazz.wav", 500.0), ("waltz.wav", 800.0)] {
        fs::rename(softphone::voice(&prompts, hertz), prompts.join(name)).unwrap();
    }
    let entries = format!(
        "{SALES}music = 'jazz.wav'\n[[number]]\nnumber = 'support'\nqueue = 'support'\n\
         [[queue]]\nid = 'support'\nmusic = 'waltz.wav'\n{}",
        agent("ana", (ip, 5070), "queues = ['sales']")
    );
    let node = Inside::start_with_prompts(ip, "", &entries, &[], &prompts);
    let ana = node.phone_at(5070);
    let [mut first, second] =
        ["sales", "support"].map(|queue| node.is_dialled("alice", queue).gets_through());
    first.line.hears_tone(&[500], || ());
    second.line.hears_tone(&[800], || ());

    let mut ana = ana.takes_a_call();
    both_hear(&mut first, &mut ana);
    let hold = ana.line.sdp("sendonly");
    ana.line.reinvites(&hold);
    ana.line.is_told(200);
    ana.line.acks("");
    first.line.hears_tone(&[500], || ());
}

#[test]
fn music_cannot_be_deleted_while_a_queue_plays_it() {
    let ip = "127.0.162.6";
    let boss = "[[agent]]\nid = 'boss'\npassword = 'boss'\nrole = 'administrator'";
    let node = Inside::start(ip, &format!("{SALES}{boss}\n[http]\nlisten = '{ip}:8080'"), &[]);
    let _api = node.serves_http();
    let at = node.node().config.http.listen;
    put_prompt(at, "old.wav");
    let boss = Person::at(at, "boss");
    for (music, status) in [(json!("old.wav"), 400), (json!(null), 204)] {
        let change =
            json!({ "action": "set", "kind": "queue", "id": "sales", "value": { "music": music } });
        boss.posts("configuration/changes", &json!({ "changes": [change] }));
        let (found, answer) = boss.tries("DELETE", "prompts/old.wav", "");
        assert_eq!(found, status, "{answer}");
    }
}
