//! Real calls through a queue to agents, while the sending node and the leader are killed in turn. What the receiver has is then
//! compared with the records of the calls, which know nothing of webhooks.

#![allow(clippy::print_stdout, reason = "a measurement reports its figures")]

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::time::Duration;

use serde_json::{Value, json};

use super::{Receiver, add};
use crate::support::cluster::{Cluster, PHONE, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Sipp, wait_until};

/// Those of a call that the first agent answers.
const EVENTS: [&str; 5] =
    ["call.started", "call.queued", "call.offered", "call.answered", "call.ended"];

#[test]
fn no_event_of_a_call_is_missing_or_out_of_order_when_nodes_are_killed() {
    let delays = run(200, 2, 10);
    assert!(delays.last() < Some(&25_000), "no event waits for the outbox's lease of 30 s");
}

#[test]
#[ignore = "a measurement"]
fn a_hundred_thousand_events() {
    let setting = |name, usual| std::env::var(name).map_or(usual, |set| set.parse().unwrap());
    let delays = run(setting("TANDEM_EVENTS", 100_000), 4, setting("TANDEM_RATE", 50));
    assert!(delays[delays.len() * 99 / 100] <= 250);
}

/// Unless told otherwise, SIPp aborts a call when a retransmission comes late.
fn sipp(scenario: &str, arguments: &str) -> Sipp {
    let arguments = format!("{arguments} -timeout 7200 -default_behaviors all,-abortunexp");
    Sipp::start(scenario, &Vec::from_iter(arguments.split(' ')))
}

/// Answers the sorted milliseconds from each event to its first arrival. `rate` is in calls a second.
fn run(events: usize, kills: usize, rate: usize) -> Vec<u64> {
    let agent = |id| {
        format!(
            "[[agent]]\nid = 'a{id}'\nalways_ready = true\nanswers_on = 'phone'\nqueues = ['load']\ndevice = 'sip:a{id}@{PHONE}'\n"
        )
    };
    let centre = "\n[[number]]\nnumber = 'load'\nqueue = 'load'\n[[queue]]\nid = 'load'\nwrap_up_seconds = 0\n";
    let agents: String = (0..2 * rate).map(agent).collect();
    let mut cluster = Cluster::start_with("127.0.73.3", 15, |_, text| text + centre + &agents);
    let _phones = sipp("uas_agent.xml", "-p 5085 -mp 6200 -d 300");
    let (receiver, hangs) = (Receiver::start(), TcpListener::bind("127.0.0.1:0").unwrap());
    let admin = Person::at(cluster.http(1), "admin");
    admin.posts("webhooks", &json!({ "name": "CRM", "url": receiver.url, "events": EVENTS }));
    add(&admin, &format!("http://{}", hangs.local_addr().unwrap()), "*");

    let calls = events.div_ceil(EVENTS.len() * kills);
    let timeout = A_MINUTE * 2 + Duration::from_secs((calls / rate) as u64);
    for round in 0..kills {
        let leader = cluster.leader();
        let [one, two] = others(leader);
        let (killed, called) = ([one.min(two), leader][round % 2], cluster.sip(one.max(two)));
        let arguments = format!("{called} -s load -p 5086 -mp 6100 -m {calls} -r {rate}");
        let half = receiver.count() + calls * EVENTS.len() / 2;
        let callers = sipp("uac_queue.xml", &arguments);
        wait_until("half of the events have come", timeout, || receiver.count() >= half);
        cluster.nodes[killed - 1].kill();
        callers.finishes(timeout);
        Person::at(cluster.http(one.max(two)), "admin").sees("webhooks", "/items/0/waiting", 0);
        cluster.restart(killed);
    }
    let rows = |node: usize, text: &str| -> Vec<(String, String)> {
        Person::at(cluster.http(node), "admin").sees("webhooks", "/items/0/waiting", 0);
        let file = cluster.nodes[node - 1].data.join("replica/records.sqlite");
        let db = rusqlite::Connection::open(file).unwrap();
        tandem_store::all(&db, text, [], |row| row.try_into()).unwrap()
    };
    let log = |node| {
        rows(
            node,
            "SELECT concat(number, state, tries), body FROM outbox WHERE about = 1 ORDER BY number",
        )
    };
    assert!([2, 3].into_iter().all(|node| log(node) == log(1)), "the nodes' logs differ");
    let timelines = rows(1, "SELECT call, notes FROM timelines");
    assert_eq!(timelines.len(), calls * kills);
    compare(&receiver.events(), &timelines)
}

fn compare(arrivals: &[(u64, Value)], timelines: &[(String, String)]) -> Vec<u64> {
    let (mut first, mut by_call, mut delays) =
        (BTreeMap::new(), BTreeMap::<_, Vec<_>>::new(), Vec::new());
    for (arrived, event) in arrivals {
        let text = |field| event.pointer(field).and_then(Value::as_str).unwrap();
        if let Some(earlier) = first.insert(text("/id"), event) {
            assert_eq!(earlier, event);
            continue;
        }
        by_call.entry(text("/data/call")).or_default().push(text("/type"));
        let happened: u64 = text("/id").split('_').nth(1).unwrap().parse().unwrap();
        delays.push(arrived.saturating_sub(happened));
    }
    for (call, notes) in timelines {
        let offers = vec![EVENTS[2]; notes.matches("offered to").count()];
        let expected = [&EVENTS[..2], &offers, &EVENTS[3..]].concat();
        assert_eq!(by_call.remove(&**call), Some(expected), "{call}: {notes}");
    }
    assert_eq!(by_call, BTreeMap::new());
    delays.sort_unstable();
    let [median, p99, max] = [50, 99, 100].map(|share| delays[(delays.len() - 1) * share / 100]);
    let (events, calls, repeats) = (first.len(), timelines.len(), arrivals.len() - first.len());
    println!(
        "{events} events of {calls} calls: none missing or out of order, {repeats} repeats with the same id"
    );
    println!(
        "event to webhook, failovers included: median {median} ms, p99 {p99} ms, longest {max} ms"
    );
    delays
}
