//! Campaigns on three nodes, with SIPp and baresip as customers and agents.

mod callbacks;
mod entrances;
mod mailbox;
pub(crate) mod network;
mod survey;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use rusqlite::{Connection, OpenFlags};
use serde_json::{Value, json};

use crate::support::cluster::{Cluster, PHONE, others};
use crate::support::line::Line;
use crate::support::person::Person;
use crate::support::softphone::Softphone;
use crate::support::{Sipp, fresh_directory, program, wait_until};

const TWO_MINUTES: Duration = Duration::from_secs(120);

const CALLER_ID: &str = "+493055500000";

const LEADS: usize = 40;

/// Ana has a registered phone, three more agents share SIPp, and the trunk at this port takes every number.
fn cluster(prefix: &str, trunk_port: u16) -> Cluster {
    let agent = |id| {
        format!(
            "[[agent]]\nid = \"{id}\"\nalways_ready = true\nqueues = [\"sales\"]\ndevice = \"sip:{id}@{PHONE}\"\n"
        )
    };
    let agents = ["cyd", "dan", "eve"].map(agent).concat();
    Cluster::start_with(prefix, 15, |_, text| {
        text.replace(
            &format!("device = \"sip:ana@{PHONE}\""),
            "always_ready = true\nphone_password = \"ana\"",
        )
        .replace("prefix = \"9\"\nstrip_prefix = true", &format!("shows = \"{CALLER_ID}\""))
        .replace("127.0.0.1:5090", &format!("127.0.0.1:{trunk_port}"))
        .replacen("[[trunk]]", &format!("{agents}[[trunk]]"), 1)
    })
}

fn number(lead: usize) -> String {
    format!("+4930555{:05}", 10_000 + lead)
}

/// Makes a campaign that may call at any hour, loads a list, and answers the campaign's path.
pub(crate) fn plans(sue: &Person, mut settings: Value, csv: &str) -> String {
    let days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
    let hours: BTreeMap<_, _> = days.into_iter().map(|day| (day, "00:00-24:00")).collect();
    settings["rules"] = json!({ "hours": hours, "needs_consent": true, "abandon_percent": 20 });
    let path = format!("campaigns/{}", sue.posts("campaigns", &settings)["number"]);
    let (status, answer) = sue.tries("POST", &format!("{path}/lists/import?name=First"), csv);
    assert_eq!(status, 200, "{answer}");
    sue.sees(&path, "/status/code", "draft");
    path
}

pub(crate) fn starts(sue: &Person, campaign: &str) {
    for state in ["approved", "running"] {
        sue.posts(&format!("{campaign}/state"), &json!({ "state": state }));
    }
}

fn count(data: &Path, rows: &str) -> usize {
    let file = data.join("replica/records.sqlite");
    let records = Connection::open_with_flags(file, OpenFlags::SQLITE_OPEN_READ_ONLY).unwrap();
    let count: i64 =
        records.query_row(&format!("SELECT count(*) FROM {rows}"), [], |row| row.get(0)).unwrap();
    count as usize
}

/// If the test fails, prints the leads that are still open, with their attempts.
struct OpenLeads<'a>(&'a Path);

impl Drop for OpenLeads<'_> {
    fn drop(&mut self) {
        let open = "SELECT group_concat(json_array(lead.number, lead.state, lead.due_ms, attempt.outcome, attempt.trunk_fault,
                      attempt.sip_status, attempt.ended_ms), char(10))
                    FROM campaign_lead lead LEFT JOIN campaign_attempt attempt ON attempt.call = lead.last_call
                    WHERE lead.state IN ('waiting', 'calling')";
        if std::thread::panicking() {
            let file = self.0.join("replica/records.sqlite");
            let leads = Connection::open_with_flags(file, OpenFlags::SQLITE_OPEN_READ_ONLY)
                .and_then(|records| {
                    records.query_row(open, [], |row| row.get::<_, Option<String>>(0))
                });
            drop(std::io::Write::write_all(
                &mut std::io::stderr(),
                format!("open leads: {leads:?}\n").as_bytes(),
            ));
        }
    }
}

/// The Call-IDs of the INVITEs that the trunk got for each number. A repeated INVITE is the same call.
fn invitations(trace: &Path) -> BTreeMap<String, BTreeSet<String>> {
    let (text, mut calls) =
        (std::fs::read_to_string(trace).unwrap(), BTreeMap::<_, BTreeSet<_>>::new());
    for invite in text.split("\nINVITE sip:").skip(1) {
        let header = |name| invite.lines().find_map(|line| line.strip_prefix(name)).unwrap();
        let (number, _) = header("To:").split_once("sip:").unwrap().1.split_once('@').unwrap();
        assert!(header("From:").contains(CALLER_ID), "{invite}");
        calls.entry(number.to_owned()).or_default().insert(header("Call-ID:").trim().to_owned());
    }
    calls
}

#[test]
fn a_predictive_campaign_dials_everybody_once_and_keeps_its_guards_when_the_leader_is_killed() {
    let mut cluster = cluster("127.0.9.1", 5090);
    let leader = cluster.leader();
    let [one, two] = others(leader);
    let (job_leader, other) = (one.min(two), one.max(two));
    let data = cluster.nodes[other - 1].data.clone();
    let trace = fresh_directory("trunk").join("messages");
    let customers = [
        "-p",
        "5090",
        "-mp",
        "6100",
        "-d",
        "1000",
        "-trace_msg",
        "-message_file",
        trace.to_str().unwrap(),
    ];
    let _customers = Sipp::start("uas_agent.xml", &customers);
    let _agents = Sipp::start("uas_answer.xml", &["-p", "5085", "-mp", "6200"]);
    let _ana = Softphone::of_agent("ana", "127.0.9.50", cluster.sip(other), 440.0);

    // The first lead has not consented, and the last one will ask not to be called.
    let mut csv = "phone,name,consent\n".to_owned();
    for lead in 0..LEADS {
        writeln!(
            csv,
            "{},Customer {lead},{}",
            number(lead),
            if lead == 0 { "" } else { "web form" }
        )
        .unwrap();
    }
    let sue = Person::at(cluster.http(other), "sue");
    // Only a lead whose number was not dialled is tried again, after a minute. So each number gets one call.
    // A call that a killed node never sent counts as a fault of the trunk, whose default wait is longer than this test.
    let settings = json!({
        "name": "Spring", "queue": "sales", "mode": "predictive", "wrap_up_seconds": 0,
        "retries": { "congestion": { "after_minutes": 1, "max": 0 } },
    });
    let admin = Person::at(sue.at, "admin");
    crate::webhooks::log_events(&admin, &["campaign.*"]);
    let campaign = plans(&sue, settings, &csv);
    starts(&sue, &campaign);
    sue.posts("campaigns/do-not-call", &json!({ "phone": number(LEADS - 1) }));

    let has_dialled = |calls| {
        wait_until("leads are dialled", TWO_MINUTES, || count(&data, "campaign_attempt") >= calls);
    };
    has_dialled(12);
    cluster.nodes[leader - 1].kill();
    has_dialled(20);
    cluster.restart(leader);
    // The pacer runs there, unless it has just become the leader.
    has_dialled(26);
    cluster.nodes[job_leader - 1].kill();
    let _explains = OpenLeads(&data);
    wait_until("no lead is left", TWO_MINUTES, || {
        count(&data, "campaign_lead WHERE state IN ('waiting', 'calling')") == 0
    });
    sue.sees(&campaign, "/status/code", "no-leads");
    wait_until("all calls have ended", TWO_MINUTES, || {
        count(&data, "campaign_attempt WHERE outcome IS NULL") == 0
    });

    guards_have_held(&data, &trace);
    let events = |name| count(&data, &format!("outbox WHERE occasion = 'campaign.{name}'"));
    assert_eq!(events("attempt_ended"), count(&data, "campaign_attempt"));
    assert_eq!(events("state_changed"), 2);
}

/// By what the trunk has seen, and by the records.
fn guards_have_held(data: &Path, trace: &Path) {
    let calls = invitations(trace);
    assert_eq!(
        calls.keys().cloned().collect::<Vec<_>>(),
        (1..LEADS - 1).map(number).collect::<Vec<_>>()
    );
    assert!(calls.values().all(|calls| calls.len() == 1), "{calls:?}");
    for rule in ["no-consent", "do-not-call"] {
        assert_eq!(count(data, &format!("campaign_refusal WHERE rule = '{rule}'")), 1, "{rule}");
    }
    let answered = count(data, "campaign_attempt WHERE outcome IN ('connected', 'abandoned')");
    assert!(5 * count(data, "campaign_attempt WHERE abandoned") <= answered);
    assert!(
        count(data, "campaign_attempt WHERE agent = 'ana' AND talk_ms > 0") > 0,
        "baresip talked"
    );
    assert!(
        count(data, "cdr WHERE queue = 'sales'") > 0,
        "some customers were dialled before an agent was free"
    );
    let audit = Command::new(program()).args(["audit", "--data"]).arg(data).output().unwrap();
    assert!(audit.status.success(), "{}", String::from_utf8_lossy(&audit.stdout));
}

#[test]
fn a_survey_waits_for_a_person_and_a_key_puts_them_on_the_do_not_call_list() {
    let cluster = cluster("127.0.9.2", 5091);
    let mut trunk = Line::at("127.0.0.1:5091".parse().unwrap(), cluster.sip(1));
    let sue = Person::at(cluster.http(1), "sue");
    let settings = json!({
        "name": "Survey", "mode": "agentless", "detects_machines": true, "message": "This is a short survey.",
    });
    let campaign = plans(&sue, settings, &format!("phone,consent\n{},web form\n", number(1)));
    starts(&sue, &campaign);

    let invite = trunk.is_invited();
    trunk.goes_on_at(&invite);
    let answer = trunk.sdp("sendrecv");
    trunk.answers(200, "", &answer);
    trunk.is_acked();
    // Silence counts as a person. In µ-law, anything below 0x70 is louder than that.
    wait_until("the message is spoken", TWO_MINUTES, || {
        trunk.hears().is_some_and(|samples| samples.iter().any(|sample| (sample & 0x7f) < 0x70))
    });
    trunk.presses('9');
    trunk.is_hung_up();
    sue.sees(&campaign, "/lists/0/leads/blocked", 1);
    assert_eq!(sue.gets(&format!("campaigns/do-not-call/{}", number(1)))["phone"], number(1));
}
