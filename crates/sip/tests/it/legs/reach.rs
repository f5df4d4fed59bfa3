//! Where requests of a call go: who does not know its own address is reached where its messages come
//! from, and everybody else where they say (RFC 3261 §12.2.1.1, RFC 3581).

use std::net::SocketAddr;

use tandem_sip::{
    leg::{Leg, Outgoing},
    wire::{Peer, Transport},
};

use super::script::{
    ANSWER, HELD, OFFER, Script, Way, each_way, identity, invite_text, outgoing, request, settings,
    some_instant, udp,
};

/// Where the BYE goes of a call that came from `source` and said these of itself.
fn bye_goes_to(source: &str, via: &str, contact: &str, headers: &str) -> String {
    let text = invite_text(Transport::Udp, headers, Some(OFFER))
        .replace("UDP 192.0.2.1:5060", &format!("UDP {via}"))
        .replace("<sip:bob@192.0.2.1:5060>", &format!("<sip:bob@{contact}>"));
    let peer = Peer { remote: source.parse().unwrap(), ..udp() };
    let now = some_instant();
    let mut leg = Leg::incoming(now, &request(&text), peer, identity(settings())).unwrap();
    leg.answer(now, ANSWER.into()).unwrap();
    let ack = text
        .replace("INVITE", "ACK")
        .replace("<sip:tandem@example.com>", "<sip:tandem@example.com>;tag=ours");
    leg.handle_request(now, &request(&ack.replace("far-1", "far-2")), peer);
    leg.hang_up(now);
    let sent = std::iter::from_fn(|| leg.poll_output()).filter_map(|output| match output {
        tandem_sip::leg::Output::Send { peer, bytes } => Some((peer.remote, bytes)),
        tandem_sip::leg::Output::Event(_) => None,
    });
    let (to, bytes) = sent.last().unwrap();
    assert!(bytes.starts_with(b"BYE"), "{}", String::from_utf8_lossy(&bytes));
    to.to_string()
}

const ROUTED: &str = "Record-Route: <sip:203.0.113.7:5080;lr>\r\n";

/// Who calls, from where, what Via and Contact say, further headers, and where it is reached.
const CALLERS: [[&str; 6]; 14] = [
    [
        "a phone that is where it says",
        "192.0.2.1:5060",
        "192.0.2.1:5060;rport",
        "192.0.2.1:5060",
        "",
        "192.0.2.1:5060",
    ],
    [
        "a phone behind a translator",
        "203.0.113.9:40000",
        "192.168.1.5:5060;rport",
        "192.168.1.5:5060",
        "",
        "203.0.113.9:40000",
    ],
    [
        "one that does not ask for rport",
        "203.0.113.9:40000",
        "192.168.1.5:5060",
        "192.168.1.5:5060",
        "",
        "203.0.113.9:40000",
    ],
    [
        "a translator within a company",
        "10.1.0.1:40000",
        "172.17.0.2:5060;rport",
        "172.17.0.2:5060",
        "",
        "10.1.0.1:40000",
    ],
    [
        "a phone that has learnt its address, and has another port now",
        "203.0.113.9:40001",
        "192.168.1.5:5060;rport",
        "203.0.113.9:40000",
        "",
        "203.0.113.9:40001",
    ],
    [
        "a translator that keeps the address",
        "192.0.2.1:40000",
        "192.0.2.1:5060;rport",
        "192.0.2.1:5060",
        "",
        "192.0.2.1:40000",
    ],
    [
        "a gateway that sends from another port than it listens on",
        "192.0.2.1:51000",
        "192.0.2.1:5060",
        "192.0.2.1:5060",
        "",
        "192.0.2.1:5060",
    ],
    [
        "a trunk whose gateway is elsewhere",
        "192.0.2.1:5060",
        "192.0.2.1:5060",
        "198.51.100.77:5070",
        "",
        "198.51.100.77:5070",
    ],
    [
        "a trunk that tells an address of its inner network",
        "192.0.2.1:5060",
        "192.0.2.1:5060",
        "10.0.0.3:5060",
        "",
        "192.0.2.1:5060",
    ],
    [
        "a gateway of our own network behind a proxy",
        "10.0.0.2:5060",
        "10.0.0.2:5060",
        "10.0.0.3:5060",
        "",
        "10.0.0.3:5060",
    ],
    [
        "a phone behind a proxy that stays in the way",
        "203.0.113.7:5080",
        "203.0.113.7:5080",
        "192.168.1.5:5060",
        ROUTED,
        "203.0.113.7:5080",
    ],
    [
        "a proxy that wants to be reached elsewhere",
        "203.0.113.8:5060",
        "203.0.113.8:5060",
        "192.168.1.5:5060",
        ROUTED,
        "203.0.113.7:5080",
    ],
    [
        "a name that cannot be looked up",
        "192.0.2.1:5060",
        "x.invalid",
        "x.invalid",
        "",
        "192.0.2.1:5060",
    ],
    [
        "IPv6 without a translator",
        "[2001:db8::5]:5060",
        "[2001:db8::5]:5060;rport",
        "[2001:db8::5]:5060",
        "",
        "[2001:db8::5]:5060",
    ],
];

#[test]
fn a_caller_is_reached_where_it_says_unless_that_leads_nowhere_12_2_1_1() {
    for [who, source, via, contact, headers, wanted] in CALLERS {
        assert_eq!(bye_goes_to(source, via, contact, headers), wanted, "{who}");
    }
}

/// A phone that registered from behind a translator: its URI leads nowhere.
fn phone(way: Way) -> Script {
    let target = "sip:bob@192.168.1.5:5060".into();
    let peer = Peer { remote: "203.0.113.9:40000".parse().unwrap(), ..udp() };
    way.caller_with(&Outgoing { target, peer, ..outgoing(settings()) })
}

fn went_to(call: &Script) -> SocketAddr {
    call.sent.last().unwrap().0.remote
}

#[test]
fn a_phone_that_is_called_where_it_registered_from_is_reached_there_for_the_whole_call() {
    each_way(|way| {
        for contact in
            ["<sip:bob@192.168.1.5:5060>", "<sip:bob@203.0.113.9:39999>", "<sip:bob@10.8.0.2>"]
        {
            let mut call = phone(way);
            call.far_contact(contact).far_says("INVITE", 200, "", ANSWER);
            call.gives(&["INVITE+sdp", "ACK", "Answered+sdp"]);
            assert_eq!(went_to(&call).to_string(), "203.0.113.9:40000");
            call.does(|leg, now| leg.reoffer(now, HELD.into()).unwrap()).gives(&["INVITE+sdp"]);
            assert_eq!(went_to(&call).to_string(), "203.0.113.9:40000");
            call.far_says("INVITE", 200, "", ANSWER).hangs_up();
            assert_eq!(went_to(&call).to_string(), "203.0.113.9:40000");
        }
    });
}

#[test]
fn a_phone_that_gets_another_port_in_the_middle_of_a_call_is_followed() {
    each_way(|way| {
        let mut call = phone(way);
        call.far_contact("<sip:bob@192.168.1.5:5060>").far_says("INVITE", 200, "", ANSWER);
        let moved = Peer { remote: "203.0.113.9:41111".parse().unwrap(), ..udp() };
        call.peer = moved;
        call.far_asks("OPTIONS", "", "").hangs_up();
        assert_eq!(went_to(&call).to_string(), "203.0.113.9:41111");
    });
}

#[test]
fn a_phone_that_registers_anew_is_followed_and_told_what_it_has_missed() {
    each_way(|way| {
        let mut peer = super::script::peer(Transport::Tcp);
        peer.remote = "203.0.113.9:40000".parse().unwrap();
        let target = "sip:bob@192.168.1.5:5060;transport=tcp".into();
        let mut call = way.caller_with(&Outgoing { target, peer, ..outgoing(settings()) });
        call.far_contact("<sip:bob@192.168.1.5:5060;transport=tcp>");
        call.far_says("INVITE", 200, "", ANSWER).gives(&["INVITE+sdp", "ACK", "Answered+sdp"]);
        // Its connection is gone, and there is no other way to it than one that it opens.
        call.hangs_up().gives(&["BYE"]);
        let again =
            Peer { remote: "203.0.113.9:40555".parse().unwrap(), connection: Some(8), ..peer };
        call.does(|leg, _| leg.is_at(again)).gives(&["BYE"]);
        assert_eq!(call.sent.last().unwrap().0, again);
        call.far_says("BYE", 200, "", "").gives(&["Ended WeHungUp"]);
    });
}

#[test]
fn our_contact_names_the_transport_that_the_far_end_is_to_use() {
    each_way(|way| {
        let peer = super::script::peer(Transport::Tcp);
        let mut call = way.callee_over(peer, "", Some(OFFER), settings());
        call.answers();
        let contact = call.last_response().contact().unwrap();
        assert_eq!(contact.uri().as_str(), "sip:leg@198.51.100.9:5060;transport=tcp");
    });
    let mut call = Way::Straight.callee();
    call.answers();
    assert_eq!(call.last_response().contact().unwrap().uri().param("transport"), None);
}

#[test]
fn every_contact_in_a_call_over_tcp_names_tcp_also_after_a_move_19_1_1() {
    each_way(|way| {
        let peer = super::script::peer(Transport::Tcp);
        let credentials = Some(super::script::credentials());
        let outgoing = Outgoing { peer, credentials, ..outgoing(settings()) };
        let mut call = way.caller_with(&outgoing);
        call.far_says("INVITE", 407, super::challenged::CHALLENGE, "");
        call.far_says("INVITE", 180, "", "").far_asks("UPDATE", "", "");
        call.far_says("INVITE", 200, "", ANSWER);
        call.far_asks("OPTIONS", "", "").far_asks("INVITE", "", ANSWER).far_acks("");
        call.far_asks("REFER", "Refer-To: <sip:x@192.0.2.9>\r\n", "");
        call.does(|leg, now| leg.accept_refer(now).unwrap());
        let there = "198.51.100.8:5060";
        call.does(|leg, now| {
            leg.move_to(now, format!("sip:leg@{there}"), there.into(), there.parse().unwrap());
            leg.reoffer(now, OFFER.into()).unwrap();
        });
        let contacts: Vec<_> = (call.sent.iter())
            .filter_map(|(_, message)| Some(message.head().contact()?.uri().as_str().to_owned()))
            .collect();
        // Two INVITEs; the answers to UPDATE, OPTIONS, re-INVITE and REFER; the NOTIFY.
        let mut wanted = vec!["sip:leg@198.51.100.9:5060;transport=tcp"; 7];
        wanted.push("sip:leg@198.51.100.8:5060;transport=tcp");
        assert_eq!(contacts, wanted);
    });
}

#[test]
fn a_dialog_over_tls_stays_on_tls_whatever_the_contact_says() {
    let peer = super::script::peer(Transport::Tls);
    for (contact, remote) in [
        ("<sip:bob@192.0.2.7;transport=udp>", peer.remote),
        ("<sips:bob@192.0.2.7;transport=tcp>", "192.0.2.7:5061".parse().unwrap()),
    ] {
        let mut call = Way::Straight.caller_with(&Outgoing { peer, ..outgoing(settings()) });
        call.far_contact(contact).far_says("INVITE", 200, "", ANSWER).hangs_up();
        let (to, _) = call.sent.last().unwrap();
        assert_eq!((to.transport, to.remote), (Transport::Tls, remote), "{contact}");
    }
}

#[test]
fn a_sips_request_gets_a_sips_contact() {
    let contact = |target| identity(settings()).for_target(target).contact;
    assert_eq!(contact("sips:bob@example.com"), "sips:leg@198.51.100.9:5060");
    assert_eq!(contact("sip:bob@example.com;transport=tls"), "sip:leg@198.51.100.9:5060");
}
