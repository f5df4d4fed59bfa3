//! A change takes effect at one log index: in routing, limits, the features' rows and the calls that it moves.

use serde_json::{Value, json};
use tandem_center::{AgentId, Center, CommandId, Happened, Record};
use tandem_node::publishing::{Author, Draft, Publisher};

use super::{outcome, sets};
use crate::scope::start;
use crate::support::inside::Inside;
use crate::support::person::A_MINUTE;
use crate::support::wait_until;

/// Applies the publication of these further entries to a copy of the state, which no worker can amend.
fn applied(node: &Inside, more: &str) -> (Center, tandem_center::Outcome) {
    let publisher = Publisher::new(node.node().clone());
    let current = publisher.current();
    let Draft { text, flows } = publisher.export(&current).draft;
    let ready = publisher.prepare(&Draft { text: format!("{text}\n{more}"), flows }).unwrap();
    let (by, command) = (AgentId::parse("root").unwrap(), CommandId::parse("one").unwrap());
    let author = Author { by, command, over: current.revision, note: "".into() };
    let command = node.block_on(publisher.command(ready, author));
    let mut center = node.looks_at(Center::clone);
    let sent = tandem_center::Command::decode(&command.encode(center.version()).unwrap()).unwrap();
    let outcome = center.apply(center.index() + 1, center.at(), sent).unwrap();
    (center, outcome)
}

#[test]
fn one_command_carries_emergency_routes_limits_sites_capacities_and_the_features_rows() {
    let (node, _api, [root]) = start("127.0.56.18", "", ["root"]);
    sets(&root, "queue/first", &json!({}));
    let (center, outcome) = applied(
        &node,
        "[[trunk]]\nname = 'main'\naddress = 'sip:127.0.56.9'\nemergency_numbers = ['4711']\nsite = 'north'\n\
         [[call_limit]]\nper = 'agent'\ncalls_per_day = 7\n\
         [[capacity]]\nid = 'chatty'\npeople = ['ana']\nchats = 5\n\
         [[order_type]]\nid = 'repair'\ncounted_in = 'days'\n\
         [[channel]]\nid = 'chat'\nqueue = 'support'\nchat = {}\n\
         [[agent]]\nid = 'zoe'\nteam = 'day'",
    );
    assert!(center.emergency_route("4711").is_some());
    assert_eq!(
        center.call_limits()[&tandem_center::fraud::Scope::Agent.account("")].calls,
        Some(7)
    );
    assert_eq!(&*center.sites().assignments.trunks["main"], "north");
    assert_eq!(center.roster().people[&AgentId::parse("ana").unwrap()].shares[0].most, 5);
    let mut rows = Vec::from_iter(outcome.records.iter().filter_map(|record| {
        let Record::Entry(entered) = record else { return None };
        Some(&*entered.entry.subject)
    }));
    rows.sort_unstable();
    assert_eq!(rows, ["conversation", "orders", "reports"]);
}

#[test]
fn a_new_person_changes_no_queues_figures_so_none_are_announced() {
    let (node, _api, [root]) = start("127.0.56.19", "", ["root"]);
    sets(
        &root,
        "agent/ben",
        &json!({ "always_ready": true, "device": "sip:ben@127.0.56.19:5070" }),
    );
    let announced = |more: &str| {
        let events = applied(&node, more).1.events.into_iter();
        Vec::from_iter(events.filter_map(|event| {
            let Happened::QueueChanged { queue, ready, .. } = event.what else { return None };
            Some((queue.to_string(), ready))
        }))
    };
    let zoe = "[[agent]]\nid = 'zoe'\nqueues = ['billing']\n";
    assert_eq!(announced(zoe), []);
    let is_ready = "always_ready = true\ndevice = 'sip:zoe@127.0.56.19:5071'";
    assert_eq!(announced(&format!("{zoe}{is_ready}")), [("billing".to_owned(), 2)]);
}

/// The node needs a while to read so many people, and the caller is sent on at once.
#[test]
fn a_waiting_caller_reaches_the_trunk_that_the_same_change_adds() {
    let (node, _api, [root]) = start("127.0.56.20", "", ["root"]);
    let (mut caller, mut provider) = (node.phone(), node.phone_at(5070));
    let offer = caller.sdp("sendrecv");
    caller.calls("nora", "support", &offer);
    caller.is_told(200);
    caller.acks("");
    let set = |kind: &str, id: &str, value: Value| json!({ "action": "set", "kind": kind, "id": id, "value": value });
    let mut changes = vec![
        set("trunk", "main", json!({ "address": "sip:127.0.56.20:5070", "prefix": "9" })),
        set("number", "night", json!({ "outside": "95550100" })),
        set("queue", "support", json!({ "stay_needs": "signed_in", "overflow": "night" })),
    ];
    changes.extend((0..300).map(|number| set("agent", &format!("p{number}"), json!({}))));
    let body = json!({ "changes": changes }).to_string();
    assert_eq!(outcome(root.tries("POST", "configuration/changes", &body)), "done");
    assert!(provider.is_invited().target().contains("5550100@127.0.56.20"));
}

#[test]
fn somebody_who_was_removed_from_the_files_keeps_their_id() {
    let (node, _api, [root]) = start("127.0.56.21", "", ["root"]);
    let rows = rusqlite::Connection::open(node.node().records.file()).unwrap();
    rows.busy_timeout(A_MINUTE).unwrap();
    rows.execute("INSERT INTO stint VALUES (1, 'olga', 'ready', NULL, NULL, 1000, 2000)", [])
        .unwrap();
    assert_eq!(root.gets("configuration")["archived"], json!({ "agent": ["olga"] }));
    let (status, made) = root.tries("PUT", "configuration/people/olga", "{}");
    assert_eq!((status, &made["id"]), (200, &json!("olga-2")), "{made}");
    wait_until("the archive has her", A_MINUTE, || {
        root.gets("team/former")["people"] == json!({ "olga": "olga" })
    });
}
