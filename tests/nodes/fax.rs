//! Faxes in both directions over SIP, compared dot for dot. A fax takes its real time, so the cases run side by side.

mod load;
mod office;
pub(crate) mod peers;

use std::net::SocketAddr;
use std::thread::{self, JoinHandle};

use serde_json::{Value, json};
use tandem_modem_api::Page;

use self::office::{Fax, NUMBER, Office, configuration, node_at, number_of, page};
use self::peers::{Gateway, Machine};
use crate::support::Node;
use crate::support::cluster::{Cluster, others};
use crate::support::line::{Line, Message};
use crate::support::person::{A_MINUTE, Person};

#[test]
fn faxes_go_both_ways_by_t38_and_g711_and_survive_their_node() {
    let sip = "127.0.36.9:5060".parse().unwrap();
    let [first, second, third] = [(); 3].map(|()| Line::new("127.0.0.1", sip));
    let (gateway, (node, office)) =
        (Gateway::start("127.0.36.8"), node_at(sip, &[&first, &second, &third]));
    thread::scope(|scope| {
        scope.spawn(a_killed_node_loses_no_confirmed_page_and_repeats_only_the_one_in_progress);
        scope.spawn(|| the_fax_number_offers_t38(&office, sip, &gateway));
        scope.spawn(|| a_t38_offer_in_a_flow_starts_the_fax(&office, sip, &gateway));
        scope.spawn(|| {
            the_tone_in_a_flow_starts_the_fax_and_g711_replaces_refused_t38(&office, sip);
        });
        scope.spawn(|| a_wideband_call_changes_to_g711(&office, sip));
        scope.spawn(|| an_encrypted_fax_stays_on_g711(&office, sip, &gateway));
        scope.spawn(|| the_sender_accepts_t38(&office, first, &gateway));
        scope.spawn(|| the_sender_offers_t38_if_the_receiver_does_not(&office, second, &gateway));
        scope.spawn(|| a_failed_fax_is_retried_without_t38(&office, third, &gateway));
    });
    a_fax_is_one_contact_although_a_call_carries_it(&office, &node);
}

fn a_fax_is_one_contact_although_a_call_carries_it(office: &Office, node: &Node) {
    let (path, customer) = (
        "customers/00000000000000f1",
        json!({ "name": "Ann", "contacts": [{ "channel": "phone", "address": "5551001" }] }),
    );
    assert_eq!(office.0.tries("PUT", path, &customer.to_string()).0, 200);
    let timeline = office.0.gets(&format!("{path}/timeline"));
    let kinds: Vec<_> =
        timeline["items"].as_array().unwrap().iter().map(|item| &item["kind"]).collect();
    assert_eq!(kinds, ["conversation"]);
    let records = rusqlite::Connection::open(node.data.join("replica/records.sqlite")).unwrap();
    let calls =
        records
            .query_row("SELECT count(*) FROM contact WHERE source = 'call'", [], |row| row.get(0));
    assert_eq!(calls, Ok(2), "only those that went through the menu");
}

fn the_fax_number_offers_t38(office: &Office, sip: SocketAddr, gateway: &Gateway) {
    let pages = [page(2), page(2)];
    let machine = Machine::with(&pages);
    let (mut line, _) = calls(sip, ("5551001", NUMBER), &machine.sdp(1));
    accepts_t38(&mut line, gateway, machine).join().unwrap();
    line.is_hung_up();
    is_complete(&office.has_received("5551001"), &pages, true);
}

fn a_t38_offer_in_a_flow_starts_the_fax(office: &Office, sip: SocketAddr, gateway: &Gateway) {
    let pages = [page(2)];
    let machine = Machine::with(&pages);
    let (mut line, _) = calls(sip, ("5551002", "menu"), &machine.sdp(1));
    offers_t38(&mut line, gateway, machine).join().unwrap();
    is_complete(&office.has_received("5551002"), &pages, true);
}

fn the_tone_in_a_flow_starts_the_fax_and_g711_replaces_refused_t38(
    office: &Office,
    sip: SocketAddr,
) {
    let pages = [page(2), page(2)];
    let machine = Machine::with(&pages);
    let (mut line, answer) = calls(sip, ("5551003", "menu"), &machine.sdp(1));
    let sending = machine.starts(answer.body());
    refuses_t38(&mut line);
    sending.join().unwrap();
    is_complete(&office.has_received("5551003"), &pages, false);
}

fn a_wideband_call_changes_to_g711(office: &Office, sip: SocketAddr) {
    let pages = [page(2)];
    let machine = Machine::with(&pages);
    let (mut line, _) =
        calls(sip, ("5551004", NUMBER), &machine.sdp(1).replace("AVP 0", "AVP 9 0"));
    refuses_t38(&mut line);
    let offer = line.is_reinvited();
    assert!(!offer.body().contains("G722"), "{offer:?}");
    line.answers(200, "", &machine.sdp(2));
    machine.starts(offer.body()).join().unwrap();
    is_complete(&office.has_received("5551004"), &pages, false);
}

fn an_encrypted_fax_stays_on_g711(office: &Office, sip: SocketAddr, gateway: &Gateway) {
    let (pages, mut line) = ([page(2)], Line::new("127.0.36.7", sip));
    let machine = Machine::with(&pages);
    line.calls("5551009", NUMBER, &gateway.encrypts("srtp", &machine.sdp(1)));
    let answer = line.repeats_until(&[200], A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    line.reinvites(&gateway.offer("in-clear", &machine.sdp(2)));
    line.is_told(488);
    line.acks_refusal();
    machine.starts(&gateway.answer("srtp", answer.body())).join().unwrap();
    is_complete(&office.has_received("5551009"), &pages, false);
}

fn the_sender_accepts_t38(office: &Office, mut trunk: Line, gateway: &Gateway) {
    let (conversation, machine) = (office.sends("7005550", 2), Machine::with(&[]));
    assert!(picks_up(&mut trunk, &machine).header("From").contains(NUMBER));
    let pages = offers_t38(&mut trunk, gateway, machine).join().unwrap();
    assert_eq!(pages.iter().map(number_of).collect::<Vec<_>>(), [1, 2]);
    is_complete(&office.has_sent(&conversation), &pages, true);
}

fn the_sender_offers_t38_if_the_receiver_does_not(
    office: &Office,
    mut trunk: Line,
    gateway: &Gateway,
) {
    let (conversation, machine) = (office.sends("7015550", 1), Machine::with(&[]));
    picks_up(&mut trunk, &machine);
    let pages = accepts_t38(&mut trunk, gateway, machine).join().unwrap();
    is_complete(&office.has_sent(&conversation), &pages, true);
}

fn a_failed_fax_is_retried_without_t38(office: &Office, mut trunk: Line, gateway: &Gateway) {
    let (conversation, machine) = (office.sends("7025550", 1), Machine::with(&[]));
    picks_up(&mut trunk, &machine);
    refuses_t38(&mut trunk);
    trunk.hangs_up();
    let invite = picks_up(&mut trunk, &machine);
    trunk.reinvites(&gateway.offer("refused", &machine.sdp(2)));
    trunk.is_told(488);
    trunk.acks_refusal();
    let pages = machine.starts(invite.body()).join().unwrap();
    is_complete(&office.has_sent(&conversation), &pages, false);
}

fn a_killed_node_loses_no_confirmed_page_and_repeats_only_the_one_in_progress() {
    let mut trunk = Line::new("127.0.0.1", "127.0.36.1:5060".parse().unwrap());
    let mut cluster =
        Cluster::start_with("127.0.36.", 15, |_, text| text + &configuration(&[&trunk]));
    let conversation = Office(Person::at(cluster.http(1), "admin")).sends("7005550", 3);
    let pages = [page(2), page(2), page(2)];
    let (mut receiver, mut sender) = (Machine::with(&[]), Machine::with(&pages));
    (receiver.stops_after, sender.stops_after) = (2, 2);
    let invite = picks_up(&mut trunk, &receiver);
    let victim = (1..=3).find(|node| cluster.sip(*node).ip() == invite.audio().ip()).unwrap();
    let (mut caller, answer) = calls(cluster.sip(victim), ("5551005", NUMBER), &sender.sdp(1));
    let (receiving, sending) = (receiver.starts(invite.body()), sender.starts(answer.body()));
    refuses_t38(&mut caller);
    refuses_t38(&mut trunk);
    let before = receiving.join().unwrap();
    sending.join().unwrap();
    a_signal_to_the_group_would_spare_the_modems(&cluster.nodes[victim - 1]);
    cluster.nodes[victim - 1].kill();

    let receiver = Machine::with(&[]);
    let invite = picks_up(&mut trunk, &receiver);
    let receiving = receiver.starts(invite.body());
    refuses_t38(&mut trunk);
    let office = Office(Person::at(cluster.http(others(victim)[0]), "admin"));
    let received = office.has_received("5551005");
    assert_eq!(
        (&received.pages[..], &received.status["failure"]),
        (&pages[..2], &json!("interrupted"))
    );
    let after = receiving.join().unwrap();
    assert_eq!(before.iter().chain(&after).map(number_of).collect::<Vec<_>>(), [1, 2, 2, 3]);
    is_complete(&office.has_sent(&conversation), &[&before[..1], &after].concat(), false);
}

/// Ctrl+C signals the node's process group, and faxes go on while the node drains.
fn a_signal_to_the_group_would_spare_the_modems(node: &Node) {
    let mut children = std::process::Command::new("ps");
    children.args(["-o", "pid=,pgid=,args=", "--ppid", &node.pid().to_string()]);
    let children = String::from_utf8(children.output().unwrap().stdout).unwrap();
    let modems: Vec<Vec<_>> = (children.lines().filter(|line| line.ends_with("fax-modem")))
        .map(|line| line.split_whitespace().collect())
        .collect();
    assert!(!modems.is_empty() && modems.iter().all(|ids| ids[0] == ids[1]), "{children}");
}

#[track_caller]
fn is_complete(fax: &Fax, pages: &[Page], t38: bool) {
    let status = ["failure", "pages", "t38", "remote_id"].map(|field| fax.status[field].clone());
    assert_eq!(status, [Value::Null, json!(pages.len()), json!(t38), json!("FAR END")]);
    assert_eq!(fax.pages, pages);
}

fn calls(sip: SocketAddr, (from, to): (&str, &str), sdp: &str) -> (Line, Message) {
    let mut line = Line::new("127.0.0.1", sip);
    line.calls(from, to, sdp);
    let answer = line.repeats_until(&[200], A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    (line, answer)
}

fn picks_up(trunk: &mut Line, machine: &Machine) -> Message {
    let invite = trunk.is_called_within(3 * A_MINUTE);
    trunk.goes_on_at(&invite);
    trunk.answers(200, "", &machine.sdp(1));
    trunk.is_acked();
    invite
}

fn refuses_t38(line: &mut Line) {
    assert!(line.is_reinvited().body().contains(" udptl t38"));
    line.answers(488, "", "");
}

fn accepts_t38(line: &mut Line, gateway: &Gateway, machine: Machine) -> JoinHandle<Vec<Page>> {
    let call = line.address().to_string();
    let audio = gateway.offer(&call, line.is_reinvited().body());
    line.answers(200, "", &gateway.answer(&call, &machine.sdp(2)));
    machine.starts(&audio)
}

fn offers_t38(line: &mut Line, gateway: &Gateway, machine: Machine) -> JoinHandle<Vec<Page>> {
    let call = line.address().to_string();
    line.reinvites(&gateway.offer(&call, &machine.sdp(2)));
    let answer = line.is_told(200);
    line.acks("");
    machine.starts(&gateway.answer(&call, answer.body()))
}
