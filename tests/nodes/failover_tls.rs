//! Calls over TLS and TCP that are unanswered or restored when their node is lost, and phones that only another node reaches.

mod phone;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use tandem_center::version::NEWEST;
use tandem_http::https::authority;
use tandem_node::actors::sip_sockets::Inbound as _;
use tandem_sip::wire::{Method, Request, Transport};

use self::phone::{Dialog, Phone};
use crate::support::cluster::Cluster;
use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::person::A_MINUTE;
use crate::support::{fresh_directory, get, wait_until};

/// Three nodes, and the authority of their certificate. Of `help`'s agents, kim is asked before lee.
fn cluster(prefix: &str, mode: &str) -> (Cluster, PathBuf) {
    let names = (1..=3).map(|node| format!("{prefix}{node}")).collect();
    let made = authority::make(&fresh_directory("tls"), &names).unwrap();
    let sections = format!(
        "[takeover]\nmode = '{mode}'\n[https]\ncertificate = {:?}\nkey = {:?}\n[sip]\ntls_port = 5061\n",
        made.certificate, made.key
    );
    let agent = |id: &str, rank: u8| {
        format!(
            "[[queue.member]]\nagent = '{id}'\nrank = {rank}\n\
             [[agent]]\nid = '{id}'\nphone_password = '{id}'\nqueues = ['help']\nalways_ready = true\n"
        )
    };
    let entries = format!(
        "[[number]]\nnumber = 'help'\nqueue = 'help'\n[[queue]]\nid = 'help'\nstrategy = 'linear'\n\
         ring_seconds = 60\nwrap_up_seconds = 0\nanswer = false\n{}{}",
        agent("kim", 1),
        agent("lee", 2)
    );
    let cluster = Cluster::start_with(prefix, 15, |_, text| {
        format!("{}\n{entries}", text.replacen("[sip]\n", &sections, 1))
    });
    for node in 1..=3 {
        wait_until("the node acts, in the newest version", A_MINUTE, || {
            let token = cluster.log_in(node, "admin");
            let (_, status) =
                get(cluster.http(node), "/api/v1/status", token.as_deref()).unwrap_or_default();
            serde_json::from_str::<serde_json::Value>(&status).unwrap_or_default()["agreed"]
                == NEWEST
                && cluster.metric(node, "tandem_lease_held") == Some(1.0)
        });
    }
    (cluster, made.authority)
}

fn caller(cluster: &Cluster, node: usize, number: &str) -> Line {
    let mut caller = Line::new("127.0.0.201", cluster.sip(node));
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", number, &offer);
    caller
}

/// A caller at this node talks to the phone.
fn conversation(cluster: &Cluster, node: usize, phone: &mut Phone) -> (Line, Dialog) {
    let mut alice = caller(cluster, node, "help");
    let invite = phone.invite();
    phone.answer(&invite);
    alice.is_told(200);
    alice.acks("");
    (alice, Dialog::of_invite(&invite))
}

fn follow(caller: &mut Line) {
    caller.is_told_another_address();
    let answer = caller.sdp("sendrecv");
    caller.answers(200, "", &answer);
    caller.is_acked();
}

fn assert_audio_at(cluster: &Cluster, node: usize, invite: &Request) {
    let sdp = String::from_utf8_lossy(invite.body());
    assert!(sdp.contains(&format!("c=IN IP4 {}\r\n", cluster.sip(node).ip())), "{sdp}");
}

#[test]
fn a_call_and_its_adopter_reach_a_phone_through_the_node_at_which_it_registered() {
    for transport in [Transport::Udp, Transport::Tls] {
        let (mut cluster, authority) = cluster("127.0.61.1", "reinvite");
        let mut kim = Phone::new("kim", transport, &authority);
        kim.register(cluster.sip(3));
        let (mut alice, dialog) = conversation(&cluster, 2, &mut kim);
        cluster.nodes[1].kill();
        follow(&mut alice);
        let reinvite = kim.reinvite();
        assert_audio_at(&cluster, 1, &reinvite);
        kim.answer(&reinvite);
        kim.hang_up(&dialog);
        alice.is_hung_up();
    }
}

#[test]
fn a_phone_that_was_lost_with_the_node_of_its_call_is_reinvited_when_it_registers_at_any_other() {
    for (transport, node) in [(Transport::Udp, 1), (Transport::Tls, 3)] {
        let (mut cluster, authority) = cluster("127.0.61.2", "reinvite");
        let mut kim = Phone::new("kim", transport, &authority);
        kim.register(cluster.sip(2));
        let (mut alice, _) = conversation(&cluster, 2, &mut kim);
        cluster.nodes[1].kill();
        follow(&mut alice);
        kim.register(cluster.sip(node));
        let reinvite = kim.reinvite();
        assert_audio_at(&cluster, 1, &reinvite);
        kim.answer(&reinvite);
        alice.hangs_up();
        kim.request_where(&Method::Bye, |_| true);
    }
}

#[test]
fn a_phone_whose_node_is_lost_gets_no_calls_until_it_registers_again() {
    let (mut cluster, authority) = cluster("127.0.61.3", "reinvite");
    let [mut kim, mut lee] =
        ["kim", "lee"].map(|user| Phone::new(user, Transport::Udp, &authority));
    kim.register(cluster.sip(3));
    lee.register(cluster.sip(2));
    let mut first = caller(&cluster, 1, "help");
    let rang = kim.invite();
    kim.respond(&rang, 180);
    first.is_told(180);

    // The queue would let kim's phone ring for a minute.
    cluster.nodes[2].kill();
    let invite = lee.invite();
    lee.answer(&invite);
    first.is_told(200);
    first.acks("");
    lee.hang_up(&Dialog::of_invite(&invite));
    first.is_hung_up();
    let _second = conversation(&cluster, 1, &mut lee);

    let mut third = caller(&cluster, 2, "help");
    kim.register(cluster.sip(1));
    let invite = kim.invite();
    kim.answer(&invite);
    third.is_told(200);
}

#[test]
fn a_phone_picks_up_a_call_of_another_node_over_its_own_connection() {
    for (prefix, mode) in [("127.0.61.4", "reinvite"), ("127.0.61.5", "loopback")] {
        let (cluster, authority) = cluster(prefix, mode);
        let [mut kim, mut lee] =
            ["kim", "lee"].map(|user| Phone::new(user, Transport::Tls, &authority));
        kim.register(cluster.sip(2));
        lee.register(cluster.sip(3));
        let mut alice = caller(&cluster, 1, "help");
        let rang = kim.invite();
        kim.respond(&rang, 180);
        alice.is_told(180);

        lee.send_with_password(Method::Invite, "*8");
        let answer = lee.response(&Method::Invite);
        assert_eq!(answer.status(), 200);
        let dialog = Dialog::of_answer(&answer);
        lee.request(&Method::Ack, &dialog, "");
        let reinvite = lee.reinvite();
        assert_audio_at(&cluster, 1, &reinvite);
        lee.answer(&reinvite);
        kim.request_where(&Method::Cancel, |_| true);
        alice.is_told(200);
        alice.acks("");
        lee.hang_up(&dialog);
        alice.is_hung_up();
    }
}

#[test]
fn an_unanswered_call_between_tls_phones_goes_on_over_their_new_connections() {
    let (mut cluster, authority) = cluster("127.0.61.6", "loopback");
    let [mut kim, mut ben] =
        ["kim", "ben"].map(|user| Phone::new(user, Transport::Tls, &authority));
    kim.register(cluster.sip(2));
    ben.register(cluster.sip(2));
    ben.call("help");
    let invite = kim.invite();
    kim.respond(&invite, 180);
    ben.response_where(|response| response.status() == 180);

    cluster.nodes[1].kill();
    cluster.wait_for_owned_call(&[1, 3]);
    kim.register(cluster.sip(2));
    kim.answer(&invite);
    ben.register(cluster.sip(2));
    let answer = ben.response(&Method::Invite);
    assert_eq!(answer.status(), 200);
    let dialog = Dialog::of_answer(&answer);
    ben.request(&Method::Ack, &dialog, "");
    ben.hang_up(&dialog);
    kim.request_where(&Method::Bye, |_| true);
}

#[test]
fn a_bye_over_tcp_waits_for_its_call_to_be_restored() {
    let mut cluster = Cluster::alone("127.0.61.7");
    let mut trunk = Phone::new("alice", Transport::Tcp, Path::new(""));
    trunk.connect(cluster.sip(1));
    let call = |_| {
        trunk.call("echo");
        let dialog = Dialog::of_answer(&trunk.response(&Method::Invite));
        trunk.request(&Method::Ack, &dialog, "");
        dialog
    };
    let dialogs = Vec::from_iter((0..5).map(call));
    cluster.nodes[0].kill();
    cluster.starts(1);
    trunk.connect(cluster.sip(1));
    dialogs.iter().for_each(|dialog| trunk.request(&Method::Bye, dialog, ""));
    let statuses = Vec::from_iter(dialogs.iter().map(|_| trunk.response(&Method::Bye).status()));
    assert_eq!(statuses, [200; 5]);
    cluster.records_are(1, 5);
}

#[test]
fn an_adopter_does_not_repeat_a_200_that_was_acknowledged() {
    let (mut cluster, _) = cluster("127.0.61.8", "loopback");
    let mut alice = caller(&cluster, 2, "echo");
    let audio = alice.is_told(200).audio();
    let applied = || cluster.metric(2, "tandem_proposals_total{result=\"applied\"}").unwrap();
    let before = applied();
    alice.acks("");
    // The ACK is committed a second after it came.
    let acked = Instant::now();
    for sample in (0x21..0x70).cycle().take_while(|_| acked.elapsed() < Duration::from_secs(2)) {
        alice.hears_itself(audio, sample);
    }
    wait_until("the ACK is committed", A_MINUTE, || {
        applied() > before && cluster.metric(2, "tandem_proposals_waiting") == Some(0.0)
    });
    alice.left();
    cluster.nodes[1].kill();
    cluster.wait_for_owned_call(&[1, 3]);
    alice.hears_itself(audio, 0x71);
    assert_eq!(alice.left(), [""; 0]);
    alice.hangs_up();
}

#[test]
fn a_backlog_of_datagrams_refuses_calls_over_udp_but_not_over_tcp() {
    let entries = "[limits]\ntask_delay_ms_max = 400\n[[number]]\nnumber = 'echo'\necho = true\n";
    let node = Inside::start("127.0.61.9", entries, &[]);
    let dispatcher = node.node().dispatcher();
    let (_flooding, ended) = std::sync::mpsc::channel::<()>();
    // What the reader of a flooded socket reports.
    std::thread::spawn(move || {
        while ended.recv_timeout(Duration::from_millis(2))
            == Err(std::sync::mpsc::RecvTimeoutError::Timeout)
        {
            dispatcher.backlog(Duration::from_secs(1));
        }
    });
    wait_until("the node is overloaded", A_MINUTE, || node.node().admit().is_err());
    let mut udp = node.phone();
    let offer = udp.sdp("sendrecv");
    udp.calls("alice", "echo", &offer);
    udp.is_told(503);
    let mut tcp = Phone::new("bob", Transport::Tcp, Path::new(""));
    tcp.connect(node.sip());
    tcp.call("echo");
    assert_eq!(tcp.response(&Method::Invite).status(), 200);
}
