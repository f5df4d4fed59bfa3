//! Emergency calls on real nodes, to a provider that the test plays.

use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::wait_until;

const OFFICE: &str = "127.0.211.20";
const SHARED_PHONE: &str = "\n[[phone]]\nname = 'hall'\npassword = 'hall'\n";

fn calls(cluster: &Cluster, from: &str, number: &str) -> Line {
    let mut phone = Line::new(OFFICE, cluster.sip(1));
    let offer = phone.sdp("sendrecv");
    phone.calls(from, number, &offer);
    phone
}

/// A phone that has not registered dials, and answers the challenge.
fn dials(cluster: &Cluster, login: (&str, &str), number: &str) -> Line {
    let mut phone = Line::new(OFFICE, cluster.sip(1));
    let offer = phone.sdp("sendrecv");
    phone.calls_as(login, number, &offer);
    phone
}

#[test]
fn a_file_without_emergency_numbers_sends_911_whole_from_a_full_node_and_alerts_supervisors() {
    let cluster = Cluster::start_with("127.0.211.1", 15, |_, text| {
        let text = text.replace("emergency_numbers = [\"112\", \"911\"]", "calls_out_max = 1");
        text.replace("127.0.0.1:5090", &format!("{OFFICE}:5090"))
            + SHARED_PHONE
            + "[limits]\ncalls_max = 1\n"
    });
    let mut service = Line::at(format!("{OFFICE}:5090").parse().unwrap(), cluster.sip(1));
    let sue = Person::at(cluster.http(1), "sue");
    wait_until("the route is in force", A_MINUTE, || {
        sue.tries("POST", "route", r#"{"from":"","to":"911"}"#).1["outbound"]["loopback"] == "911"
    });
    calls(&cluster, "stranger", "911").repeats_until(&[401], A_MINUTE);
    dials(&cluster, ("hall", "wrong"), "911").repeats_until(&[401], A_MINUTE);
    let mut lines = Vec::new();
    for (user, dialled, sent) in
        [("ben", "911", "911"), ("hall", "112", "112"), ("hall", "9911", "911")]
    {
        let mut phone = dials(&cluster, (user, user), dialled);
        phone.repeats_until(&[100], A_MINUTE);
        assert_eq!(
            service.is_called_within(A_MINUTE).target(),
            format!("sip:{sent}@{OFFICE}:5090")
        );
        let answer = service.sdp("sendrecv");
        service.answers(200, "", &answer);
        phone.is_told(200);
        phone.acks("");
        lines.push(phone);
    }
    calls(&cluster, "ben", "echo").is_told(503);
    calls(&cluster, "stranger", "911").is_told(503);
    let elsewhere = Person::at(cluster.http(2), "sue");
    wait_until("another node has an alarm for each call", A_MINUTE, || {
        let alarms = elsewhere.gets("alarms").to_string();
        ["phone hall dialled 911", "phone hall dialled 112", "Ben (ben) dialled 911"]
            .iter()
            .all(|it| alarms.contains(it))
    });
}

#[test]
fn a_single_node_that_is_stopped_waits_for_an_emergency_call() {
    let mut cluster = Cluster::alone("127.0.211.1");
    cluster.nodes[0].wait_ready();
    cluster.nodes[0].end();
    cluster.edit(1, |text| {
        let text = text.lines().filter(|line| !line.starts_with("drain_seconds"));
        let text = Vec::from_iter(text).join("\n").replace("[node]", "[node]\ndrain_seconds = 0");
        text.replace("127.0.0.1:5090", &format!("{OFFICE}:5090"))
    });
    cluster.restart(1);
    let mut service = Line::at(format!("{OFFICE}:5090").parse().unwrap(), cluster.sip(1));
    let sue = Person::at(cluster.http(1), "sue");
    wait_until("the route is in force", A_MINUTE, || {
        sue.tries("POST", "route", r#"{"from":"","to":"911"}"#).1["outbound"]["loopback"] == "911"
    });
    let mut phone = dials(&cluster, ("ben", "ben"), "911");
    phone.repeats_until(&[100], A_MINUTE);
    service.is_called_within(A_MINUTE);
    let answer = service.sdp("sendrecv");
    service.answers(200, "", &answer);
    let audio = phone.is_told(200).audio();
    phone.acks("");

    let node = &mut cluster.nodes[0];
    node.begin_end();
    wait_until("the node says why it waits", A_MINUTE, || {
        node.log_text().contains("stops when its emergency call has ended")
    });
    phone.speaks_until(audio, 0x31, || service.has_come(0x31));
    assert!(!node.has_ended());
    phone.hangs_up();
    wait_until("the node ends", A_MINUTE, || node.has_ended());
}
