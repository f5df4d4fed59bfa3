//! Registrations with providers that have several servers, lose registrations or rewrite contacts; the test of a
//! trunk; and the presets of providers.

use std::fs;
use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use hickory_resolver::proto::rr::RData;
use hickory_resolver::proto::rr::rdata::A;
use serde_json::{Value, json};
use tandem_center::trunk::Registered;

use crate::names::{NameServer, srv};
use crate::support::cluster::Cluster;
use crate::support::inside::Inside;
use crate::support::line::{Line, Message};
use crate::support::{fresh_directory, get, request_within, wait_until};

const SOON: Duration = Duration::from_secs(20);

const SERVICE_ROUTE: &str = "<sip:orig@scscf.invalid;lr>";

const PORTS: [u16; 3] = [5091, 5092, 5093];

fn account(address: &str) -> String {
    format!(
        "\n[[number]]\nnumber = \"on\"\noutside = \"984711\"\n\
         [[trunk]]\nname = \"home\"\naddress = \"{address}\"\nprefix = \"98\"\nstrip_prefix = true\n\
         user = \"acc1\"\npassword = \"secret\"\nregister_seconds = 600\n"
    )
}

#[test]
fn calls_of_every_node_follow_the_registration_and_a_403_renews_it_3608() {
    let ip = "127.0.84.71";
    let provider = Provider::start(ip);
    let mut records = PORTS.map(|port| ("_sip._udp.p.test.", srv(1, port, "sip.p.test."))).to_vec();
    records.push(("sip.p.test.", RData::A(A(ip.parse().unwrap()))));
    let dns = NameServer::start("127.0.84.70", &records);
    let cluster = Cluster::start_with("127.0.85.17", 15, |_, text| {
        let sip = format!("[sip]\nname_servers = [\"{}\"]\n", dns.address);
        text.replacen("[sip]\n", &sip, 1) + &account("sip:p.test")
    });
    let token = cluster.log_in(1, "admin").unwrap();
    let home = |node| trunk(cluster.http(node), &token, "home");
    wait_until("every node knows the registration", SOON, || {
        (1..=3).map(home).all(|of| of["registers"].is_u64() && of["unregistered"].is_null())
    });

    let calls = |node, status| {
        let mut caller = Line::new("127.0.84.72", cluster.sip(node));
        let offer = caller.sdp("sendrecv");
        caller.calls("alice", "on", &offer);
        caller.is_told(status);
        caller.acks_refusal();
    };
    (0..9).for_each(|call| calls(call % 3 + 1, 486));

    let other = home(1)["registers"].as_u64().unwrap() as usize % 3 + 1;
    let holder = provider.locked().holder.take();
    provider.locked().registrations = 0;
    calls(other, 403);
    wait_until("it has registered again", SOON, || provider.locked().registrations == 1);
    assert_eq!(provider.locked().holder, holder, "a renewal stays with its server");
    calls(other, 486);
    wait_until("the refusal is shown", SOON, || reason(&home(1)) == "a call was refused: 403 Test");
    assert!(home(1)["last_error"]["at"].as_u64().unwrap() > 1_700_000_000_000);

    let (status, result) = test(cluster.http(other), &token, "home");
    assert_eq!((status, &result["ok"]), (200, &json!(true)), "{result}");
    assert_eq!(steps(&result), [("dns", true), ("reach", true), ("register", true)]);
    (0..20).for_each(|_| assert_eq!(test(cluster.http(other), &token, "home").1, result));
    let state = provider.locked();
    assert_eq!((state.options, state.registrations), (1, 1), "further tests send nothing");
}

#[test]
fn the_test_of_a_trunk_names_the_step_that_fails() {
    let ip = "127.0.84.73";
    let dns = NameServer::start(ip, &[]);
    let _kamailio = Kamailio::start(ip);
    let entries = format!(
        "{}[[trunk]]\nname = \"lost\"\naddress = \"sip:nowhere.test\"\nprefix = \"97\"\n\
         [[trunk]]\nname = \"dead\"\naddress = \"sip:{ip}:5099;transport=tcp\"\nprefix = \"96\"\n\
         probe_seconds = 1\nprobe_misses = 1\nuser = \"a\"\npassword = \"b\"\n[http]\nlisten = \"{ip}:8080\"\n\
         [[agent]]\nid = \"admin\"\npassword = \"admin\"\nrole = \"administrator\"\n\
         [[agent]]\nid = \"sue\"\npassword = \"sue\"\nrole = \"supervisor\"\n",
        account(&format!("sip:{ip}:5071")).replace("secret", "wrong")
    );
    let node =
        Inside::start_with(ip, &format!("name_servers = [\"{}\"]", dns.address), &entries, &[]);
    let _api = node.serves_http();
    let http = format!("{ip}:8080").parse().unwrap();
    let token = log_in(http, "admin");
    assert_eq!(test(http, &log_in(http, "sue"), "home").0, 403);
    assert_eq!(test(http, &token, "other").0, 404);

    let wrong = "401 Unauthorized: the user or the password is wrong";
    let (_, result) = test(http, &token, "home");
    assert_eq!(steps(&result), [("dns", true), ("reach", true), ("register", false)]);
    assert_eq!((&result["ok"], &result["steps"][2]["detail"]), (&json!(false), &json!(wrong)));
    assert_eq!(steps(&test(http, &token, "lost").1), [("dns", false)]);
    let dead = test(http, &token, "dead").1;
    assert_eq!(steps(&dead), [("dns", true), ("reach", false), ("register", true)]);
    assert_eq!(
        dead["steps"][2]["detail"],
        "this trunk does not register, so its password was not checked"
    );
    assert_eq!(result["steps"][1]["findings"][0]["reason"]["code"], "trunk-options-answered");
    assert_eq!(dead["steps"][1]["findings"][0]["reason"]["params"]["server"], format!("{ip}:5099"));
    let probes =
        format!("the probes of node 1 fail: {ip}:5099 does not answer OPTIONS, or refuses them");
    wait_until("the errors are shown", SOON, || {
        reason(&trunk(http, &token, "home")) == format!("registration: {wrong}")
            && reason(&trunk(http, &token, "dead")) == probes
    });
}

/// Over TCP our source port is not that of our Contact, so Kamailio rewrites it as it would behind NAT. Its restart
/// replays <https://github.com/pjsip/pjproject/issues/1044>: the registration is lost with its connection.
#[test]
fn kamailio_rewrites_the_contact_and_the_registration_holds_also_after_its_restart() {
    let ip = "127.0.84.74";
    let kamailio = Kamailio::start(ip);
    let node = Inside::start(ip, &account(&format!("sip:{ip}:5071;transport=tcp")), &[]);
    let standing = || node.looks_at(|center| center.trunk_standing("home").cloned());
    let is_registered = || standing().is_some_and(|of| of.registered == Registered::Yes);
    wait_until("it is registered", SOON, is_registered);
    let mut caller = node.phone();
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "on", &offer);
    caller.is_told(486);
    let contact = kamailio.contact();
    assert!(contact.contains(&format!("@{ip}:")) && !contact.contains(":5060"), "{contact}");

    drop(kamailio);
    let kamailio = Kamailio::start(ip);
    wait_until("it has registered again", SOON, || !kamailio.contact().is_empty());
}

#[test]
fn an_unsaved_trunk_is_tested_without_touching_the_live_registration() {
    let ip = "127.0.84.79";
    let kamailio = Kamailio::start(ip);
    let (_node, _api, [root]) =
        crate::scope::start(ip, &account(&format!("sip:{ip}:5071")), ["root"]);
    root.sees("checklist", "/items/1/done", true);
    let contact = kamailio.contact();
    for (value, code) in [
        (json!({ "password": "wrong" }), "trunk-account-wrong"),
        (json!({ "address": format!("sip:{ip}:5071;transport=tcp") }), "trunk-account-accepted"),
        (json!({ "address": format!("sip:{ip}:5099;transport=tcp") }), "trunk-register-unanswered"),
    ] {
        let test = root
            .posts("configuration/test", &json!({ "kind": "trunk", "id": "home", "value": value }));
        assert_eq!(test["steps"][2]["reason"]["code"], code, "{test}");
    }
    assert_eq!(kamailio.contact(), contact);
    assert_eq!(reason(&trunk(root.at, &root.token, "home")), "");
}

#[test]
fn the_printed_presets_call_out_with_their_caller_id_and_rate() {
    let page = fs::read_to_string("docs/administer/trunks.md").unwrap();
    for (place, (name, prefix, rate)) in
        [("telnyx", "001", 20), ("twilio", "0001", 1), ("sinch", "001", 1)].into_iter().enumerate()
    {
        let ip = format!("127.0.84.{}", 75 + place);
        let preset = page.split("\n\n").find(|block| block.contains(&format!("name = \"{name}\"")));
        // The proxy keeps every request on this machine.
        let entries = format!(
            "{}\nproxy = \"sip:{ip}:5091\"\n[[number]]\nnumber = \"on\"\noutside = \"{prefix}2025550199\"\n",
            preset.unwrap()
        );
        let node = Inside::start(&ip, &entries, &[]);
        let (mut caller, mut provider) = (node.phone(), node.phone_at(5091));
        let offer = caller.sdp("sendrecv");
        caller.calls("alice", "on", &offer);
        let invite = provider.is_invited();
        assert!(invite.target().starts_with("sip:+12025550199@"), "{invite:?}");
        assert!(invite.header("From").starts_with("<sip:+12025550100@"), "{invite:?}");
        let limits = node.looks_at(|center| center.directory().trunks[name].outgoing);
        assert_eq!(limits.per_second, rate, "{name}");
    }
}

fn log_in(http: SocketAddr, user: &str) -> String {
    let body = json!({ "user": user, "password": user }).to_string();
    let (_, text) = request_within(SOON, http, ("POST", "/api/v1/login"), None, &body).unwrap();
    serde_json::from_str::<Value>(&text).unwrap()["token"].as_str().unwrap().to_owned()
}

fn trunk(http: SocketAddr, token: &str, name: &str) -> Value {
    let (_, text) = get(http, "/api/v1/trunks", Some(token)).unwrap();
    let page: Value = serde_json::from_str(&text).unwrap();
    let mut items = page["items"].as_array().into_iter().flatten();
    items.find(|trunk| trunk["name"] == name).cloned().unwrap_or_default()
}

fn reason(trunk: &Value) -> &str {
    trunk["last_error"]["reason"].as_str().unwrap_or_default()
}

fn test(http: SocketAddr, token: &str, name: &str) -> (u16, Value) {
    let path = format!("/api/v1/trunks/{name}/test");
    let (status, text) = request_within(SOON, http, ("POST", &path), Some(token), "").unwrap();
    (status, serde_json::from_str(&text).unwrap())
}

fn steps(result: &Value) -> Vec<(&str, bool)> {
    let steps = result["steps"].as_array().unwrap().iter();
    steps.map(|of| (of["step"].as_str().unwrap(), of["ok"].as_bool().unwrap())).collect()
}

/// Servers that share neither nonces nor registrations. The first one that is asked to register is out of order.
/// A call is busy if it comes to the server that holds the registration, with its route; otherwise forbidden.
struct Provider(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    broken: Option<u16>,
    holder: Option<u16>,
    registrations: u32,
    options: u32,
    /// The last request and its answer, for retransmissions.
    last: (String, String),
}

impl Provider {
    fn start(ip: &str) -> Self {
        let state = Arc::<Mutex<State>>::default();
        for port in PORTS {
            let socket = UdpSocket::bind((ip, port)).unwrap();
            socket.set_read_timeout(Some(Duration::from_millis(50))).unwrap();
            let state = Arc::downgrade(&state);
            std::thread::spawn(move || {
                let mut buffer = [0; 65_536];
                while state.strong_count() > 0 {
                    let Ok((length, from)) = socket.recv_from(&mut buffer) else { continue };
                    let request = Message::read(&buffer[..length]);
                    let answer =
                        state.upgrade().and_then(|of| of.lock().unwrap().answer(port, &request));
                    if let Some(answer) = answer {
                        socket.send_to(answer.as_bytes(), from).unwrap();
                    }
                }
            });
        }
        Self(state)
    }

    fn locked(&self) -> std::sync::MutexGuard<'_, State> {
        self.0.lock().unwrap()
    }
}

impl State {
    fn answer(&mut self, port: u16, request: &Message) -> Option<String> {
        let transaction = format!("{} {}", request.header("Via"), request.header("CSeq"));
        if self.last.0 == transaction {
            return Some(self.last.1.clone());
        }
        let nonce = format!("nonce=\"{port}\"");
        let is_routed = self.holder == Some(port) && request.header("Route") == SERVICE_ROUTE;
        let (status, headers) = match request.method() {
            "REGISTER" if *self.broken.get_or_insert(port) == port => (503, String::new()),
            "REGISTER" if !request.header("Authorization").contains(&nonce) => {
                (401, format!("WWW-Authenticate: Digest realm=\"p\", {nonce}\r\n"))
            }
            "REGISTER" if request.header("Expires") == "0" => (200, String::new()),
            "REGISTER" => {
                (self.holder, self.registrations) = (Some(port), self.registrations + 1);
                let contact = request.header("Contact");
                (200, format!("Contact: {contact}\r\nService-Route: {SERVICE_ROUTE}\r\n"))
            }
            "INVITE" => (if is_routed { 486 } else { 403 }, String::new()),
            "OPTIONS" => {
                self.options += 1;
                (200, String::new())
            }
            _ => return None,
        };
        let with_headers = format!("{headers}Content-Length");
        self.last =
            (transaction, request.answer(status).replacen("Content-Length", &with_headers, 1));
        Some(self.last.1.clone())
    }
}

/// Kamailio as a registrar that checks the password and replaces each Contact's address with the request's source.
/// It answers calls as [`Provider`] does.
struct Kamailio {
    address: SocketAddr,
    process: Child,
}

const KAMAILIO: &str = r#"
request_route {
    force_rport();
    if (is_method("REGISTER")) {
        if (!pv_www_authenticate("p", "secret", "0")) { www_challenge("p", "1"); exit; }
        fix_nated_contact();
        append_to_reply("Service-Route: <sip:orig@scscf.invalid;lr>\r\n");
        save("location");
    } else if (is_method("OPTIONS")) {
        $rU = "acc1";
        if (lookup("location")) append_to_reply("Subject: $ru\r\n");
        sl_send_reply("200", "OK");
    } else if (is_method("INVITE")) {
        if (registered("location", "sip:acc1@p") && $hdr(Route) =~ "orig@scscf") {
            sl_send_reply("486", "Busy Here");
        } else {
            sl_send_reply("403", "Forbidden");
        }
    }
}
"#;

impl Kamailio {
    fn start(ip: &str) -> Self {
        let folder = fresh_directory("kamailio");
        let address: SocketAddr = format!("{ip}:5071").parse().unwrap();
        let modules = ["tm", "sl", "pv", "textops", "usrloc", "registrar", "auth", "nathelper"];
        let modules = modules.map(|name| format!("loadmodule \"{name}.so\"\n")).concat();
        let config = format!(
            "#!KAMAILIO\ndebug=1\nlog_stderror=yes\nchildren=1\ntcp_children=1\nauto_aliases=no\n\
             listen=udp:{address}\nlisten=tcp:{address}\n{modules}{KAMAILIO}"
        );
        let file = folder.join("kamailio.cfg");
        fs::write(&file, config).unwrap();
        let process = Command::new("kamailio")
            .args(["-f", file.to_str().unwrap(), "-DD", "-E", "-m", "16", "-M", "4"])
            .args(["-Y", folder.to_str().unwrap()])
            .stdout(Stdio::null())
            .stderr(fs::File::create(folder.join("log")).unwrap())
            .spawn()
            .expect("kamailio is installed");
        let kamailio = Self { address, process };
        wait_until("Kamailio listens", SOON, || TcpStream::connect(address).is_ok());
        kamailio
    }

    /// The contact that is registered; empty if there is none.
    fn contact(&self) -> String {
        let socket = UdpSocket::bind((self.address.ip(), 0)).unwrap();
        let here = socket.local_addr().unwrap();
        let options = format!(
            "OPTIONS sip:p SIP/2.0\r\nVia: SIP/2.0/UDP {here};branch=z9hG4bK1\r\nFrom: <sip:t@p>;tag=1\r\n\
             To: <sip:p>\r\nCall-ID: {here}\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n"
        );
        socket.set_read_timeout(Some(SOON)).unwrap();
        socket.send_to(options.as_bytes(), self.address).unwrap();
        let mut buffer = [0; 4_096];
        let length = socket.recv(&mut buffer).expect("an answer");
        Message::read(&buffer[..length]).header("Subject").to_owned()
    }
}

impl Drop for Kamailio {
    fn drop(&mut self) {
        // Its first process ends the others; a killed one leaves them.
        let id = rustix::process::Pid::from_child(&self.process);
        let _ = rustix::process::kill_process(id, rustix::process::Signal::TERM);
        let _ = self.process.wait();
    }
}
