//! Messages through every adapter while nodes die and services repeat, hang up and lie. What the services have is then
//! compared with the records of each node. `TANDEM_MESSAGES` says how many there are; half come in, and half go out.

#![allow(clippy::print_stdout, reason = "a long run reports its figures")]

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::{Duration, Instant};

use rusqlite::Connection;
use serde_json::json;

use super::centres::{Centre, Dialect};
use super::services::{Mailbox, Service, Temper, WeChat, Web, number_in};
use super::{dovecot::Dovecot, nodes, shop};
use crate::support::cluster::{Cluster, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::{request, request_within, wait_until};

/// Of each channel. Then they write again.
const CUSTOMERS: usize = 2_000;

/// Customers of a channel who write at the same time.
const LANES: usize = 16;

/// For all that a lost node or a service that has hung up delays.
const PATIENCE: Duration = Duration::from_secs(300);

#[tokio::test(flavor = "multi_thread")]
async fn no_message_is_lost_or_sent_twice_and_no_fate_is_a_lie() {
    let (mailbox, wechat, wecom) =
        (Mailbox(Dovecot::start().await), WeChat::official(), WeChat::wecom());
    let (smpp, cmpp) = (Centre::start(Dialect::Smpp), Centre::start(Dialect::Cmpp));
    let (hook, gateway) = (Web::bridge(), Web::gateway());
    let services: [&dyn Service; 7] = [&mailbox, &wechat, &wecom, &smpp, &cmpp, &hook, &gateway];
    let channels = services.map(|of| {
        format!("[[channel]]\nid = '{}'\nqueue = 'support'\n{}\n", of.channel(), of.settings())
    });
    let mut cluster = shop("127.0.22.6", &channels.concat());
    let messages = std::env::var("TANDEM_MESSAGES").map_or(840, |many| many.parse().unwrap());
    let (each, begun) = (usize::div_ceil(messages, 2 * services.len()), Instant::now());

    let kills = write_while_nodes_die(&mut cluster, &services, each);
    let all = each * services.len();
    let is_over = |node| {
        let text = "SELECT NOT EXISTS (SELECT 1 FROM outbox WHERE next_ms IS NOT NULL) AND
                    (SELECT count(DISTINCT channel || (said.body ->> 'text')) FROM said
                     JOIN conversation AS its ON its.number = conversation WHERE who <> 'event') = ?1";
        records(&cluster, node).query_row(text, [2 * all as i64], |row| row.get(0)) == Ok(true)
    };
    let patience = PATIENCE.max(begun.elapsed());
    wait_until("all has come and gone, and the services owe nothing", patience, || {
        std::thread::sleep(patience / 600);
        is_over(1) && services.iter().all(|of| of.owes_nothing())
    });

    println!("{} messages in {:.0?}, {kills} nodes killed", 2 * all, begun.elapsed());
    for node in 1..=3 {
        // A search is an entry: it is answered when the node's records have all before it.
        let admin = Person::at(cluster.http(node), "admin");
        wait_until("the node answers a search", PATIENCE, || {
            admin.tries("GET", "conversations?q=nothing", "").0 == 200
        });
        let audit = ("GET", "/api/v1/audit");
        let (_, audit) =
            request_within(PATIENCE, cluster.http(node), audit, Some(&admin.token), "").unwrap();
        assert!(audit.contains(r#""good":true"#), "{audit}");
        let figures = services.map(|of| compare(&records(&cluster, node), of, each));
        println!("node {node}:\n{}", figures.join("\n"));
    }
}

/// Kills the leader and the node that sends in turn: after each third of the messages, and every minute.
fn write_while_nodes_die(cluster: &mut Cluster, services: &[&dyn Service], each: usize) -> usize {
    // A long run outlasts a token.
    let servers = nodes(cluster);
    let logs_in = || Person::at(servers[0], "admin").token;
    let token = Mutex::new(logs_in());
    let (done, all) = (AtomicUsize::new(0), each * services.len());
    let lane = |service: &dyn Service, lane: usize| {
        for number in (lane..each).step_by(LANES) {
            let to = service.brings(&servers, number % CUSTOMERS, number);
            let token = token.lock().unwrap().clone();
            notify(&servers, &token, (service.channel(), &to), number);
            done.fetch_add(1, Relaxed);
        }
    };
    std::thread::scope(|scope| {
        let lanes = services.iter().flat_map(|of| (0..LANES).map(move |number| (*of, number)));
        let lanes: Vec<_> =
            lanes.map(|(of, number)| scope.spawn(move || lane(of, number))).collect();
        let (mut kills, mut last) = (0, Instant::now());
        while kills < 2 || !lanes.iter().all(|lane| lane.is_finished()) {
            let is_far = kills < 2 && 3 * done.load(Relaxed) >= (kills + 1) * all;
            if is_far || last.elapsed() > A_MINUTE {
                let leader = cluster.leader();
                let node = [leader, others(leader).into_iter().min().unwrap()][kills % 2];
                (kills, last) = (kills + 1, Instant::now());
                println!("node {node} is killed after {} messages", 2 * done.load(Relaxed));
                cluster.nodes[node - 1].kill();
                cluster.starts(node);
                wait_until("it is back", PATIENCE, || {
                    assert!(!cluster.nodes[node - 1].has_ended());
                    std::thread::sleep(Duration::from_millis(100));
                    matches!(request(servers[node - 1], "GET", "/readyz", None, ""), Ok((200, _)))
                });
                let new = logs_in();
                *token.lock().unwrap() = new;
            }
            std::thread::sleep(Duration::from_millis(20));
        }
        kills
    })
}

/// At any node, again until it is taken: some channels reach a customer only once their message has come.
fn notify(servers: &[SocketAddr], token: &str, (channel, to): (&str, &str), number: usize) {
    let text = format!("out{number}.");
    let notice = json!({ "channel": channel, "to": to, "reference": text, "text": text });
    let mut servers = servers.iter().cycle().skip(number % 3);
    wait_until(&format!("{notice} is taken"), PATIENCE, || {
        let (at, notice) = (*servers.next().unwrap(), notice.to_string());
        matches!(request(at, "POST", "/api/v1/notices", Some(token), &notice), Ok((200, _)))
    });
}

fn records(cluster: &Cluster, node: usize) -> Connection {
    Connection::open(cluster.nodes[node - 1].data.join("replica/records.sqlite")).unwrap()
}

/// Answers the figures of the service's channel.
fn compare(records: &Connection, service: &dyn Service, each: usize) -> String {
    let text = "SELECT said.body ->> 'text', coalesce(outbox.state, said.body ->> 'fate', 'received'), coalesce(tries, 0)
                FROM conversation AS its JOIN said ON conversation = its.number LEFT JOIN outbox ON outbox.number = letter
                WHERE channel = ?1 AND who <> 'event'";
    let (channel, truth) = (service.channel(), service.truth());
    let (mut heard, mut sent) = (vec![0; each], vec![0; each]);
    let mut figures = BTreeMap::<String, usize>::new();
    let mut rows = records.prepare(text).unwrap();
    for row in rows.query_map([channel], |row| <(String, String, i64)>::try_from(row)).unwrap() {
        let (text, fate, tries) = row.unwrap();
        if fate == "received" {
            heard[number_in(text.as_bytes(), "in").unwrap()] += 1;
        } else {
            let number = number_in(text.as_bytes(), "out").unwrap();
            let has = truth.taken.get(&number).map_or(0, std::collections::BTreeSet::len);
            let is_undelivered = truth.gives_receipts && Temper::of(number) == Temper::Undelivered;
            let fitting: &[&str] = match has {
                0 => &["failed", "unknown"],
                1 if is_undelivered => &["failed", "unknown"],
                1 if truth.gives_receipts => &["delivered", "unknown"],
                1 => &["accepted", "unknown"],
                _ => &[],
            };
            assert!(fitting.contains(&&*fate), "{channel}: {text} is {fate}, and came {has} times");
            // A mail has one repetition, and a node may die during that too.
            let is_spent = !truth.recognises || channel == "mail" && tries > 1;
            assert!(fate != "unknown" || is_spent, "{channel}: {text} was not repeated");
            sent[number] += 1;
        }
        *figures.entry(fate).or_default() += 1;
    }
    for number in 0..each {
        let most = truth.unrecognisable.get(&number).copied().unwrap_or(1);
        assert!((1..=most).contains(&heard[number]), "{channel}: in{number}. {}", heard[number]);
        assert_eq!(sent[number], 1, "{channel}: out{number}.");
    }
    assert!(!truth.taken.is_empty(), "{channel} has sent nothing");
    format!("{channel}: {each} each way, {figures:?}")
}
