//! Each strategy of distribution with callers at three nodes: who gets whom, as the records say.
//!
//! SIPp is all phones, and callers hang up once they talk. Each queue has three agents of its own, who need no desk.

use std::fmt::Write as _;
use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};

use crate::support::cluster::{Cluster, PHONE};
use crate::support::line::Line;
use crate::support::person::Person;
use crate::support::side::picks_up;
use crate::support::{Sipp, fresh_directory, get, wait_until};

const A_MINUTE: Duration = Duration::from_secs(60);

/// Two rounds of calls, each at another node.
const ROUNDS: usize = 2;

/// A queue of this name and strategy, what else it says, the calls of a round, and who takes them all.
/// `?`: anybody.
type Team = (&'static str, &'static str, &'static str, usize, &'static str);

const TEAMS: [Team; 9] = [
    ("idle", "longest_idle", "", 3, "abcabc"),
    ("turns", "round_robin", "", 2, "abca"),
    ("all", "ring_all", "", 2, "????"),
    ("calls", "fewest_calls", "", 3, "abcabc"),
    ("talk", "least_talk_time", "", 3, "abc???"),
    ("ranks", "linear", "[[queue.member]]\nagent = \"ranks-a\"\nrank = 9\n", 2, "bbbb"),
    (
        "lots",
        "weighted_random",
        "[[queue.member]]\nagent = \"lots-c\"\nweight = 1000\n\
         [[queue.member]]\nagent = \"lots-a\"\npenalty = 1\n\
         [[queue.member]]\nagent = \"lots-b\"\npenalty = 1\n",
        2,
        "cccc",
    ),
    (
        "levels",
        "highest_level",
        "[[queue.ring]]\nafter_seconds = 0\nskills = { tax = 1 }\n",
        2,
        "bbbb",
    ),
    // The same two callers in both rounds: in turn, the third agent would be next.
    ("again", "round_robin", "last_agent_seconds = 20\n", 2, "abab"),
];

fn entries() -> String {
    let mut text = String::new();
    for (team, strategy, more, ..) in TEAMS {
        let (head, tables) = if more.starts_with('[') { ("", more) } else { (more, "") };
        write!(
            text,
            "\n[[number]]\nnumber = \"{team}\"\nqueue = \"{team}\"\n\
             [[queue]]\nid = \"{team}\"\nstrategy = \"{strategy}\"\nwrap_up_seconds = 0\n{head}{tables}"
        )
        .unwrap();
        for (agent, level) in [("a", 20), ("b", 90), ("c", 50)] {
            write!(
                text,
                "\n[[agent]]\nid = \"{team}-{agent}\"\npassword = \"x\"\nqueues = [\"{team}\"]\n\
                 device = \"sip:{team}-{agent}@{PHONE}\"\nalways_ready = true\n\
                 skills = {{ tax = {level} }}\n"
            )
            .unwrap();
        }
    }
    text
}

#[test]
fn every_strategy_gives_callers_of_three_nodes_to_whom_it_says() {
    let cluster = Cluster::start_with("127.0.46.1", 15, |_, text| text + &entries());
    let _phones = Sipp::start("uas_agent.xml", &["-p", "5085", "-cp", "8895", "-d", "600000"]);
    let supervisors = [1, 2, 3].map(|node| Person::at(cluster.http(node), "sue"));
    for round in 0..ROUNDS {
        std::thread::scope(|scope| {
            for team in 0..TEAMS.len() {
                let node = (team + round) % 3 + 1;
                let (to, sue) = (cluster.sip(node), &supervisors[node - 1]);
                scope.spawn(move || calls(to, sue, team));
            }
        });
    }
    let all = TEAMS.iter().map(|(.., calls, _)| calls * ROUNDS).sum();
    for node in 1..=3 {
        cluster.records_are(node, all);
    }
    let taken = TEAMS.map(|(team, ..)| taken_by(&cluster, team));
    for ((team, strategy, .., expected), taken) in TEAMS.iter().zip(&taken) {
        let fits = |(one, other): (char, char)| other == '?' || one == other;
        let is_right =
            taken.len() == expected.len() && taken.chars().zip(expected.chars()).all(fits);
        assert!(
            is_right,
            "{team}, {strategy}: {taken} took the calls, and not {expected}: {taken:?}"
        );
    }
}

/// One caller after the other, each when the one before has talked and ended.
fn calls(to: SocketAddr, sue: &Person, team: usize) {
    let (name, _, _, count, _) = TEAMS[team];
    let phase = || {
        std::thread::sleep(Duration::from_millis(100));
        let calls = sue.gets("calls");
        let call = calls["items"].as_array().unwrap().iter().find(|call| call["called"] == name);
        call.map(|call| call["phase"].clone())
    };
    for number in 1..=count {
        let mut caller = Line::new("127.0.0.201", to);
        let offer = caller.sdp("sendrecv");
        caller.calls(&format!("caller{number}"), name, &offer);
        let answer = caller.repeats_until(&[200], A_MINUTE);
        caller.goes_on(&answer);
        caller.acks("");
        wait_until("an agent talks", A_MINUTE, || phase().is_some_and(|phase| phase == "bridged"));
        caller.says_bye();
        caller.repeats_until(&[200], A_MINUTE);
        wait_until("the call is over", A_MINUTE, || phase().is_none());
    }
}

/// The last letters of the agents, in the order of the calls.
fn taken_by(cluster: &Cluster, team: &str) -> String {
    let token = cluster.log_in(3, "sue").unwrap();
    let path = format!("/api/v1/cdrs?limit=100&queue={team}");
    let (_, body) = get(cluster.http(3), &path, Some(&token)).unwrap();
    let body: Value = serde_json::from_str(&body).unwrap();
    let newest_first = body["items"].as_array().unwrap();
    let agents = newest_first.iter().rev().map(|cdr| cdr["agent"].as_str().unwrap_or("nobody: -"));
    agents.filter_map(|agent| agent.chars().last()).collect()
}

/// Runs the recipe of the manual as it is printed there.
#[test]
fn the_best_customer_gets_the_best_agent_and_others_leave_that_agent_free() {
    let manual = include_str!("../../docs/administer/queues.md");
    let (_, recipe) = manual.split_once("## The best agents for the best customers").unwrap();
    let mut blocks = recipe.split("```toml").skip(1).map(|text| text.split_once("```").unwrap().0);
    let flow = blocks.next().unwrap().strip_prefix(" flow").unwrap();
    let entries = blocks.next().unwrap();
    let phones = [("senior", "127.0.59.9:5071"), ("junior", "127.0.59.9:5072")];
    let entries = phones.iter().fold(entries.to_owned(), |text, (agent, phone)| {
        let id = format!("id = \"{agent}\"\n");
        let more = format!("password = 'x'\nalways_ready = true\ndevice = 'sip:{agent}@{phone}'\n");
        text.replace(&id, &format!("{id}{more}"))
    });
    let entries = entries.replace("id = \"shop\"\n", "id = \"shop\"\nwrap_up_seconds = 0\n");
    let flows = fresh_directory("flows");
    std::fs::write(flows.join("by_value.toml"), flow).unwrap();
    let cluster = Cluster::start_with("127.0.59.1", 15, |_, text| {
        let own = text.split_once("[flows]").unwrap().0;
        let sue = "[[agent]]\nid = 'sue'\npassword = 'sue'\nrole = 'supervisor'";
        format!("{own}[flows]\ndirectory = {flows:?}\n{entries}\n{sue}\n")
    });
    let sue = Person::at(cluster.http(1), "sue");
    let product = json!({ "name": "Kettle", "price": 20_000 }).to_string();
    assert_eq!(sue.tries("PUT", "sales/products/kettle", &product).0, 200);
    let callers = [("+4930111", 5), ("+4930222", 1)];
    for (phone, orders) in callers {
        let order = json!({ "phone": phone, "lines": [{ "product": "kettle", "quantity": 1 }] });
        (0..orders).for_each(|_| drop(sue.posts("sales/orders", &order)));
    }
    let sue = Person::at(cluster.http(2), "sue");
    sue.sees("sales/segments/champions/members", "/items/0/phone", "+4930111");
    for (done, ((from, _), (agent, phone))) in callers.into_iter().zip(phones).enumerate() {
        let mut phone = Line::at(phone.parse().unwrap(), cluster.sip(2));
        let mut caller = Line::new("127.0.59.9", cluster.sip(2));
        let offer = caller.sdp("sendrecv");
        caller.calls(from, "2000", &offer);
        caller.is_told(200);
        caller.acks("");
        picks_up(&mut phone);
        caller.hangs_up();
        phone.is_hung_up();
        cluster.records_are(2, done + 1);
        assert_eq!(sue.gets("cdrs")["items"][0]["agent"], agent);
    }
}
