//! Emergency calls from a node that has no majority: they get out, and the cluster records them when it is back.

use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::network::{Network, OUTSIDE};
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, wait_until};

const OFFICE: &str = "127.0.213.20";
const SHARED_PHONE: &str = "\n[[phone]]\nname = 'hall'\npassword = 'hall'\n";

/// The provider, and the address of the phones that call it.
struct Office {
    provider: Line,
    phones: &'static str,
    node: SocketAddr,
}

/// A phone that talks to the emergency service.
struct Talk {
    phone: Line,
    /// Where the phone and the provider send their audio.
    audio: [SocketAddr; 2],
}

impl Office {
    fn at(phones: &'static str, node: SocketAddr, sue: &Person) -> Self {
        wait_until("the route is in force", A_MINUTE, || {
            sue.tries("POST", "route", r#"{"from":"","to":"911"}"#).1["outbound"]["loopback"]
                == "911"
        });
        Self { provider: Line::at(format!("{phones}:5090").parse().unwrap(), node), phones, node }
    }

    fn dials(&self, login: (&str, &str), number: &str) -> Line {
        let mut phone = Line::new(self.phones, self.node);
        let offer = phone.sdp("sendrecv");
        phone.calls_as(login, number, &offer);
        phone
    }

    /// The provider's next call is to this number, and it answers.
    fn provider_answers(&mut self, number: &str) -> SocketAddr {
        let invite = self.provider.is_called_within(A_MINUTE);
        assert_eq!(invite.target(), format!("sip:{number}@{}:5090", self.phones));
        let answer = self.provider.sdp("sendrecv");
        self.provider.answers(200, "", &answer);
        self.provider.is_acked();
        invite.audio()
    }

    fn connects(&mut self, user: &str, number: &str) -> Talk {
        let mut phone = self.dials((user, user), number);
        let of_provider = self.provider_answers(number);
        let audio = [phone.is_told(200).audio(), of_provider];
        phone.acks("");
        let mut talk = Talk { phone, audio };
        self.hears_both_ways(&mut talk, 0x31);
        talk
    }

    fn hears_both_ways(&mut self, Talk { phone, audio }: &mut Talk, sample: u8) {
        phone.speaks_until(audio[0], sample, || self.provider.has_come(sample));
        self.provider.speaks_until(audio[1], sample + 1, || phone.has_come(sample + 1));
    }

    fn hangs_up(&mut self, mut talk: Talk) {
        talk.phone.hangs_up();
        self.provider.is_hung_up();
    }
}

fn start() -> (Cluster, Office, Person) {
    let cluster = Cluster::start_with("127.0.213.1", 15, |_, text| {
        let ben = format!("phone_password = \"ben\"\ndevice = \"sip:ben@{OFFICE}:5070\"");
        text.replace("127.0.0.1:5090", &format!("{OFFICE}:5090"))
            .replace("phone_password = \"ben\"", &ben)
            + SHARED_PHONE
    });
    let admin = Person::at(cluster.http(1), "admin");
    let office = Office::at(OFFICE, cluster.sip(1), &admin);
    (cluster, office, admin)
}

/// The numbers that were answered, once there are so many.
fn answered(admin: &Person, count: usize) -> Vec<Value> {
    let mut numbers = Vec::new();
    wait_until("the calls are recorded", A_MINUTE, || {
        let (_, page) = admin.tries("GET", "cdrs", "");
        let calls = page["items"].as_array().into_iter().flatten();
        let calls = calls.filter(|call| call["outcome"] == "answered");
        numbers = calls.rev().map(|call| call["to"].clone()).collect();
        numbers.len() >= count
    });
    numbers
}

#[test]
fn phones_and_programs_get_out_and_their_calls_outlast_the_outage() {
    let (mut cluster, mut office, admin) = start();
    let ben = Person::at(cluster.http(1), "ben");
    cluster.nodes[1].kill();
    cluster.nodes[2].kill();
    // The node still has its lease, so this call is proposed first.
    let first = office.connects("hall", "112");
    wait_until("the node raises the alarm by itself", A_MINUTE, || {
        admin.gets("alarms").to_string().contains("phone hall dialled 112")
    });
    office.hangs_up(first);
    office.dials(("hall", "wrong"), "911").repeats_until(&[401], A_MINUTE);
    let mut ordinary = Line::new(OFFICE, cluster.sip(1));
    let offer = ordinary.sdp("sendrecv");
    ordinary.calls("alice", "echo", &offer);
    ordinary.repeats_until(&[503], A_MINUTE);

    let mut at_desk = Line::at(format!("{OFFICE}:5070").parse().unwrap(), cluster.sip(1));
    let dial = json!({ "id": "help", "command": { "do": "dial", "to": "911" } });
    let reply = ben.posts("commands", &dial);
    assert_eq!(ben.posts("commands", &dial)["result"], reply["result"], "it dials once");
    at_desk.is_called_within(A_MINUTE);
    let answer = at_desk.sdp("sendrecv");
    at_desk.answers(200, "", &answer);
    office.provider_answers("911");
    office.provider.hangs_up();
    at_desk.is_hung_up();

    let mut last = office.connects("ben", "112");
    cluster.starts(2);
    cluster.restart(3);
    let elsewhere = Person::at(cluster.http(3), "admin");
    assert_eq!(answered(&elsewhere, 2), ["112", "911"]);
    wait_until("the others learn of the call in progress", A_MINUTE, || {
        elsewhere.gets("alarms").to_string().contains("Ben (ben) dialled 112")
    });
    office.hears_both_ways(&mut last, 0x41);
    office.hangs_up(last);
    assert_eq!(answered(&elsewhere, 3), ["112", "911", "112"]);
    assert_eq!(office.provider.unasked(), [""; 0], "nothing was dialled late");
    // The journal is compared only with calls that ended 5 s before its last line.
    std::thread::sleep(Duration::from_secs(6));
    ordinary.calls("alice", "echo", &offer);
    ordinary.repeats_until(&[200], A_MINUTE);
    wait_until("the journal has that call", A_MINUTE, || {
        let audit = admin.gets("audit");
        assert_eq!(audit["good"], true, "{audit}");
        !audit.to_string().contains(": 0 callers were answered")
    });
}

#[test]
fn a_node_that_starts_without_a_majority_dials_and_has_kept_its_records() {
    let (mut cluster, mut office, admin) = start();
    cluster.nodes[1].kill();
    cluster.nodes[2].kill();
    let _cut_off = office.connects("hall", "112");
    let folder = cluster.nodes[0].data.join("emergency-calls");
    let saved = || Vec::from_iter(std::fs::read_dir(&folder).into_iter().flatten().flatten());
    let is_answered = |file: &std::fs::DirEntry| {
        let command =
            tandem_center::Command::decode(&std::fs::read(file.path()).unwrap_or_default());
        format!("{command:?}").contains("result: Answered")
    };
    wait_until("the conversation is saved", A_MINUTE, || {
        saved().iter().any(|file| file.path().extension().unwrap() == "call" && is_answered(file))
    });
    cluster.nodes[0].kill();
    cluster.starts(1);
    let talk = office.connects("hall", "911");
    office.hangs_up(talk);

    cluster.starts(2);
    cluster.nodes[0].wait_ready();
    assert_eq!(answered(&admin, 2), ["112", "911"]);
    wait_until("the files are gone", A_MINUTE, || saved().is_empty());
}

/// The kernel withdraws an address that is not renewed, and phones know no other.
#[test]
fn an_address_on_an_interface_stays_unless_another_machine_has_it() {
    let mut network = Network::lay();
    let hosts = [1, 2, 3].map(|node| network.host(&format!("198.51.100.1{node}")));
    let (folder, root) = (fresh_directory("cluster"), env!("CARGO_MANIFEST_DIR"));
    let mut nodes = [1, 2, 3].map(|node| {
        let text =
            std::fs::read_to_string(format!("{root}/config/cluster/node{node}.toml")).unwrap();
        let text = text
            .replace(&format!("127.0.0.1{node}:5060"), &format!("198.51.100.10{node}:5060"))
            .replace("127.0.0.1:5090", &format!("{OUTSIDE}:5090"))
            .replace("127.0.0.1", "198.51.100.1")
            .replace("\"../", &format!("\"{root}/config/"));
        let file = folder.join(format!("node{node}.toml"));
        let takeover = "[takeover]\nmode = 'interface'\ninterface = 'eth0'\n";
        std::fs::write(&file, text + SHARED_PHONE + takeover).unwrap();
        let http = format!("198.51.100.1{node}:8080");
        Node::start_under(&hosts[node - 1].within(), &file, &http, &fresh_directory("member"))
    });
    nodes.iter_mut().for_each(Node::wait_ready);
    let sip: SocketAddr = "198.51.100.101:5060".parse().unwrap();
    let admin = Person::at("198.51.100.11:8080".parse().unwrap(), "admin");
    let mut office = Office::at(OUTSIDE, sip, &admin);
    let has_address =
        |node: usize| hosts[node - 1].inside(|| std::net::UdpSocket::bind((sip.ip(), 0)).is_ok());
    // Longer than an address lasts without a renewal.
    let outage = || std::thread::sleep(Duration::from_secs(4));

    let cut_off = |how| {
        for other in ["198.51.100.12", "198.51.100.13"] {
            hosts[0].run(&format!("iptables {how} INPUT -s {other} -j DROP"));
            hosts[0].run(&format!("iptables {how} OUTPUT -d {other} -j DROP"));
        }
    };
    cut_off("-A");
    wait_until("only another node has it", A_MINUTE, || {
        !has_address(1) && (has_address(2) || has_address(3))
    });
    outage();
    assert!(!has_address(1));
    cut_off("-D");
    wait_until("it has returned", A_MINUTE, || {
        has_address(1) && !has_address(2) && !has_address(3)
    });

    nodes[1].kill();
    nodes[2].kill();
    outage();
    let talk = office.connects("hall", "112");
    office.hangs_up(talk);
}
