//! Scanners and call limits on real nodes. Loopback is trusted by default, so these nodes are told not to trust it.

use std::io::Read as _;
use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use serde_json::json;
use tandem_sip::auth::{Credentials, respond};
use tandem_sip::wire::{Message, Method, Response, Uri};

use crate::clock::ctl;
use crate::support::cluster::Cluster;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::wait_until;

const DISTRUST: &str = "\n[scanners]\ntrust_private = false\n";
const BANNED: &str = "tandem_sip_banned_total";
const IGNORED: &str = "tandem_sip_ignored_total";

/// Sends single requests to one of the test's nodes.
struct Sender(UdpSocket);

impl Sender {
    fn at(ip: &str, node: SocketAddr) -> Self {
        let socket = UdpSocket::bind((ip, 0)).unwrap();
        socket.connect(node).unwrap();
        socket.set_read_timeout(Some(A_MINUTE)).unwrap();
        Self(socket)
    }

    fn sends(&self, method: &str, user: &str, headers: &str) {
        let (own, id) = (self.0.local_addr().unwrap(), rand::random::<u64>());
        let uri = if method == "REGISTER" { "tandem".to_owned() } else { format!("{user}@tandem") };
        let text = format!(
            "{method} sip:{uri} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{id}\r\nMax-Forwards: 70\r\n\
             From: <sip:{user}@tandem>;tag=1\r\nTo: <sip:{user}@tandem>\r\nCall-ID: {id}\r\nCSeq: 1 {method}\r\n\
             Contact: <sip:{user}@{own}>\r\n{headers}Content-Length: 0\r\n\r\n"
        );
        self.0.send(text.as_bytes()).unwrap();
    }

    fn asks(&self, method: &str, user: &str, headers: &str) -> Response {
        self.sends(method, user, headers);
        let mut buffer = [0; 4_096];
        let length = self.0.recv(&mut buffer).unwrap();
        Message::parse(&buffer[..length]).unwrap().into_response().unwrap()
    }

    fn registers_ben(&self, password: &str) -> u16 {
        let credentials = Credentials { username: "ben".into(), password: password.into() };
        let (challenge, uri) =
            (self.asks("REGISTER", "ben", ""), Uri::parse(b"sip:tandem").unwrap());
        let answer = respond(&challenge, &credentials, &Method::Register, &uri, "1").unwrap();
        self.asks("REGISTER", "ben", &format!("Authorization: {}\r\n", answer[0].1)).status()
    }

    fn repeats_until(
        &self,
        user: &str,
        (cluster, node): (&Cluster, usize),
        metric: &str,
        more: f64,
    ) {
        let wanted = cluster.metric(node, metric).unwrap() + more;
        wait_until(metric, A_MINUTE, || {
            (0..30).for_each(|_| self.sends("REGISTER", user, ""));
            cluster.metric(node, metric).unwrap() >= wanted
        });
    }
}

fn calls(ip: &str, node: SocketAddr, number: &str) -> Line {
    let mut caller = Line::new(ip, node);
    let offer = caller.sdp("sendrecv");
    caller.calls("caller", number, &offer);
    caller
}

/// How long the echo takes to answer.
fn answer_time(ip: &str, node: SocketAddr) -> Duration {
    let started = Instant::now();
    let mut caller = calls(ip, node, "echo");
    caller.is_told(200);
    let time = started.elapsed();
    caller.acks("");
    caller.hangs_up();
    time
}

#[test]
fn a_scanner_is_banned_everywhere_and_trunks_phones_and_callers_are_not() {
    let [trunk, office, carrier] = ["127.0.137.21", "127.0.137.22", "127.0.137.23"];
    let mut cluster = Cluster::start_with("127.0.137.1", 15, |_, text| {
        text.replace("127.0.0.1:", "127.0.137.20:") + &format!("sources = ['{trunk}']{DISTRUST}")
    });
    let at_first = |ip| Sender::at(ip, cluster.sip(1));
    assert!((0..150).all(|_| at_first(trunk).asks("REGISTER", "100", "").status() == 401));
    let phone = at_first(office);
    assert!((0..5).all(|_| phone.registers_ben("mistyped") == 401));
    assert_eq!(phone.registers_ben("ben"), 200);
    answer_time(carrier, cluster.sip(1));
    assert_eq!(cluster.metric(1, IGNORED), Some(0.0));
    for (ip, user) in [(office, "ben"), (office, "100"), (carrier, "100")] {
        at_first(ip).repeats_until(user, (&cluster, 1), IGNORED, 150.0);
    }
    // A call must not buy the answer to which phones exist. The node answers in order.
    let guesser = at_first(carrier);
    guesser.sends("REGISTER", "ben", "");
    assert_eq!(phone.registers_ben("ben"), 200);
    assert_eq!(guesser.asks("OPTIONS", "100", "").cseq().method, Method::Options);

    // Connections come from this address, too.
    let scanner = "127.0.0.1";
    for node in 1..=2 {
        let ignored = cluster.metric(node, IGNORED);
        Sender::at(scanner, cluster.sip(node)).repeats_until("100", (&cluster, node), BANNED, 1.0);
        assert!(node > 1 || cluster.metric(node, IGNORED) > ignored, "silence comes first");
    }
    let before = cluster.metric(3, BANNED);
    wait_until("a node that it has not scanned closes its connections", A_MINUTE, || {
        let mut stream = TcpStream::connect(cluster.sip(3)).unwrap();
        stream.set_read_timeout(Some(Duration::from_millis(200))).unwrap();
        matches!(stream.read(&mut [0]), Ok(0)) && cluster.metric(3, BANNED) > before
    });
    assert_eq!(phone.registers_ben("ben"), 200);
    answer_time(carrier, cluster.sip(1));

    cluster.nodes[0].kill();
    let listed = ctl(&cluster, 3, &["bans"]);
    let rows: Vec<Vec<_>> =
        listed.lines().skip(1).map(|row| row.split_whitespace().take(2).collect()).collect();
    assert_eq!(rows, [[scanner, "unknown-users"]]);
    let lifts =
        |who| Person::at(cluster.http(2), who).tries("DELETE", &format!("bans/{scanner}"), "").0;
    assert_eq!(lifts("sue"), 403);
    wait_until("the ban is lifted", A_MINUTE, || lifts("admin") == 404);
    calls(scanner, cluster.sip(3), "echo").repeats_until(&[200], A_MINUTE);
}

#[test]
fn an_office_at_a_new_address_renews_its_lamps_and_a_guesser_learns_nothing() {
    let entries = format!(
        "[[number]]\nnumber = 'echo'\necho = true\n[[agent]]\nid = 'ben'\npassword = 'ben'\nphone_password = 'ben'{DISTRUST}"
    );
    let node = crate::support::inside::Inside::start("127.0.137.70", &entries, &[]);
    let ignored = || node.node().metrics.sip_ignored_total.get();
    let signed = |challenge: &Response, password: &str| {
        let credentials = Credentials { username: "ben".into(), password: password.into() };
        let uri = Uri::parse(b"sip:ben@tandem").unwrap();
        let answer = respond(challenge, &credentials, &Method::Subscribe, &uri, "1").unwrap();
        format!("Event: dialog\r\nAuthorization: {}\r\n", answer[0].1)
    };
    assert_eq!(Sender::at("127.0.137.71", node.sip()).registers_ben("ben"), 200);

    // Each lamp has a socket here, so that no NOTIFY is taken for a response.
    let lamps = [(); 120].map(|()| Sender::at("127.0.137.72", node.sip()));
    let challenges = lamps.each_ref().map(|lamp| {
        lamp.asks("OPTIONS", "ben", "");
        lamp.asks("SUBSCRIBE", "ben", "Event: dialog\r\n")
    });
    for (lamp, challenge) in lamps.iter().zip(&challenges) {
        assert_eq!(lamp.asks("SUBSCRIBE", "ben", &signed(challenge, "ben")).status(), 200);
    }
    assert!(!node.node().may_ban("127.0.137.72".parse().unwrap()));
    assert_eq!(ignored(), 0);

    let guesser = Sender::at("127.0.137.73", node.sip());
    let challenge = guesser.asks("SUBSCRIBE", "ben", "");
    for password in std::iter::repeat_n("wrong", 25).chain(["ben"]) {
        guesser.sends("SUBSCRIBE", "ben", &signed(&challenge, password));
    }
    wait_until("all guesses after the twentieth get silence", A_MINUTE, || ignored() == 6);
    assert!(node.node().may_ban("127.0.137.73".parse().unwrap()));
}

#[test]
fn the_lamps_of_one_outdated_phone_do_not_lock_out_its_office() {
    let entries = format!(
        "[[number]]\nnumber = 'echo'\necho = true\n[[agent]]\nid = 'ben'\npassword = 'ben'\nphone_password = 'ben'\n\
         [[agent]]\nid = 'eva'\npassword = 'eva'\nphone_password = 'eva'{DISTRUST}"
    );
    let node = crate::support::inside::Inside::start("127.0.137.80", &entries, &[]);
    let ignored = || node.node().metrics.sip_ignored_total.get();
    // Dan has left, and Eva's password has changed.
    for (office, user) in [("127.0.137.81", "dan"), ("127.0.137.82", "eva")] {
        let (phone, before) = (Sender::at(office, node.sip()), ignored());
        let challenges = [(); 30].map(|()| phone.asks("SUBSCRIBE", user, "Event: dialog\r\n"));
        let credentials = Credentials { username: user.into(), password: "outdated".into() };
        let uri = Uri::parse(format!("sip:{user}@tandem").as_bytes()).unwrap();
        let answer = respond(&challenges[0], &credentials, &Method::Subscribe, &uri, "1").unwrap();
        let signed = format!("Event: dialog\r\nAuthorization: {}\r\n", answer[0].1);
        for round in 1..=6 {
            (0..30).for_each(|_| phone.sends("SUBSCRIBE", user, &signed));
            // Twenty guesses are answered, and one more every five seconds.
            wait_until("further guesses get silence", A_MINUTE, || {
                ignored() - before >= round * 30 - 25
            });
        }
        assert!(ignored() - before <= 160);
        assert_eq!(Sender::at(office, node.sip()).registers_ben("ben"), 200);
    }

    // Each further name counts.
    let (scanner, before) = (Sender::at("127.0.137.83", node.sip()), ignored());
    (0..40).for_each(|name| scanner.sends("SUBSCRIBE", &format!("name{name}"), ""));
    wait_until("the scanner gets silence", A_MINUTE, || ignored() > before);
}

#[test]
fn a_limit_holds_on_all_nodes_and_raises_an_alarm_until_it_is_raised() {
    let ip = "127.0.137.40";
    let more = "[[number]]\nnumber = 'night'\noutside = '90305551234'\n\
                [[call_limit]]\nper = 'trunk'\nonly = 'loopback'\ncalls_per_day = 1\n";
    let cluster = Cluster::start_with("127.0.137.3", 15, |_, text| {
        text.replace("127.0.0.1:5090", &format!("{ip}:5090")) + more
    });
    let mut provider = Line::at(format!("{ip}:5090").parse().unwrap(), cluster.sip(1));
    let admin = Person::at(cluster.http(2), "admin");
    admin.sees("call-limits", "/unlimited_trunks", json!([]));
    // A count that began just before midnight would not last.
    wait_until("the day has a minute left", 2 * A_MINUTE, || {
        tandem_settings::clock::unix_ms() % 86_400_000 < 86_340_000
    });
    let _first = calls(ip, cluster.sip(1), "night");
    provider.is_invited();
    provider.answers(180, "", "");
    calls(ip, cluster.sip(2), "night").is_told(403);
    let alarms = || admin.gets("alarms").to_string();
    wait_until("the alarm", A_MINUTE, || {
        alarms().contains("trunk loopback has reached its daily limit of calls")
    });
    let raised = ctl(&cluster, 3, &["limits", "raise", "trunk", "loopback"]);
    assert!(
        ["1 of 2", "0 of 40000", "raised by admin"].iter().all(|it| raised.contains(it)),
        "{raised}"
    );
    wait_until("the alarm ends", A_MINUTE, || !alarms().contains("call-limit-reached"));
    let _second = calls(ip, cluster.sip(3), "night");
    admin.sees("call-limits", "/items/0/calls", 2);
    assert_eq!(admin.tries("POST", "call-limits/raise", r#"{"per":"agent","name":"x"}"#).0, 404);
}

/// Rounds with and without the scanner alternate, so that both meet the same disk. Each has a new address, so the time
/// before the ban is measured too.
#[test]
#[ignore = "a measurement, which `make bench` runs"]
fn new_calls_are_answered_as_fast_while_a_scanner_sends() {
    const BETWEEN_REQUESTS: Duration = Duration::from_micros(500);
    let mut cluster = Cluster::alone("127.0.137.5");
    cluster.nodes[0].end();
    cluster.edit(1, |text| text + DISTRUST);
    cluster.restart(1);
    let node = cluster.sip(1);
    let round = || {
        (0..200).map(|_| {
            std::thread::sleep(Duration::from_millis(10));
            answer_time("127.0.137.60", node)
        })
    };
    round().for_each(drop);
    let (mut quiet, mut scanned, mut sent) = (Vec::new(), Vec::new(), 0);
    for host in 100..110 {
        quiet.extend(round());
        let (scanner, is_over) =
            (Sender::at(&format!("127.0.137.{host}"), node), AtomicBool::new(false));
        std::thread::scope(|scope| {
            scope.spawn(|| {
                let (started, mut due) = (Instant::now(), Duration::ZERO);
                while !is_over.load(Ordering::Relaxed) && due < A_MINUTE {
                    scanner.sends(
                        ["REGISTER", "INVITE", "OPTIONS"][sent % 3],
                        &format!("7{sent}"),
                        "",
                    );
                    (sent, due) = (sent + 1, due + BETWEEN_REQUESTS);
                    std::thread::sleep(due.saturating_sub(started.elapsed()));
                }
            });
            scanned.extend(round());
            is_over.store(true, Ordering::Relaxed);
        });
    }
    let [quiet, scanned] = [quiet, scanned].map(|mut times| {
        times.sort_unstable();
        [50, 99].map(|percent| times[times.len() * percent / 100])
    });
    let [ignored, banned] = [IGNORED, BANNED].map(|name| cluster.metric(1, name).unwrap());
    let ratio = scanned[1].div_duration_f64(quiet[1]);
    println!(
        "INVITE to 200, p50 and p99: {quiet:.2?} quiet, {scanned:.2?} scanned; p99 {ratio:.2} times"
    );
    println!("{sent} requests at 2,000 a second: {ignored} ignored, {banned} dropped unread");
    assert!(ratio <= 1.5);
}
