//! Trunks as providers sell them: a registration, an account in From, identities, an outbound proxy,
//! redirections.

use std::collections::BTreeSet;
use std::fs;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, AtomicU16, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use crate::support::cluster::Cluster;
use crate::support::inside::Inside;
use crate::support::line::{Line, Message};
use crate::support::{fresh_directory, get, program, wait_until};

const SOON: Duration = Duration::from_secs(20);

const OUT: &str = "start = \"out\"\n[steps.out]\ndo = \"transfer\"\nnumber = \"94711\"\n";

fn account(address: SocketAddr, more: &str) -> String {
    format!(
        "[[number]]\nnumber = \"out\"\nflow = \"out\"\n[[number]]\nnumber = \"+4930999\"\necho = true\n\
         [[number]]\nnumber = \"on\"\noutside = \"94712\"\n\
         [[trunk]]\nname = \"home\"\naddress = \"sip:{address}\"\nprefix = \"9\"\nstrip_prefix = true\n\
         user = \"acc1\"\npassword = \"secret\"\n{more}\n"
    )
}

#[test]
fn a_node_registers_and_is_called_by_number_from_any_address_of_the_provider_10_2() {
    let ip = "127.0.84.51";
    let provider = Provider::start(ip);
    let node =
        Inside::start(ip, &account(provider.address, "register_seconds = 60"), &[("out", OUT)]);
    wait_until("it is registered", SOON, || provider.contacts().len() == 1);
    let request = provider.last();
    assert_eq!(request.header("To"), format!("<sip:acc1@{ip}>"));
    assert!(request.header("Authorization").contains("username=\"acc1\""), "{request:?}");
    let standing = || node.looks_at(|center| center.trunk_standing("home").cloned());
    wait_until("the cluster knows", SOON, || standing().is_some());
    let registered = || node.node().metrics.trunk_registered.with_label_values(&["home"]).get();
    assert_eq!(registered(), 1);

    let contact = provider.contacts().into_iter().next().unwrap();
    let socket = UdpSocket::bind(("127.0.84.52", 0)).unwrap();
    let answer = brings(&socket, node.sip(), (&contact, "+4930999;npdi"), "");
    assert_eq!(answer.status(), 200, "{answer:?}");
    let came_by =
        node.looks_at(|center| center.calls().next().and_then(|call| call.came_by.clone()));
    assert_eq!(came_by.as_deref(), Some("home"));

    provider.refuses.store(403, Ordering::Relaxed);
    wait_until("it is told what the matter is", Duration::from_secs(60), || {
        let alarms = node.node().alarms.standing();
        alarms.iter().any(|of| of.name == "trunk-unregistered" && of.detail.contains("home (403"))
    });
    assert_eq!(registered(), 0);
}

#[test]
fn the_provider_hears_the_account_who_calls_and_who_forwards_3325_5806() {
    let ip = "127.0.84.53";
    let trunk = "from_user = \"acc1\"\nfrom_domain = \"provider.test\"\nidentity = \"asserted\"\n\
         forwarded = \"diversion\"\ntrusted = true\nsources = [\"127.0.84.54/31\"]";
    let address = SocketAddr::new(ip.parse().unwrap(), 5091);
    let node = Inside::start(ip, &account(address, trunk), &[("out", OUT)]);
    let mut trunk = node.phone_at(5091);
    let mut caller = Line::new("127.0.84.55", node.sip());
    let offer = caller.sdp("sendrecv");
    caller.calls("0301234", "on", &offer);
    let invite = trunk.is_invited();
    assert_eq!(invite.target(), format!("sip:4712@{ip}:5091"));
    assert!(invite.header("From").starts_with("<sip:acc1@provider.test>;tag="), "{invite:?}");
    assert_eq!(invite.header("P-Asserted-Identity"), "<sip:0301234@provider.test>");
    assert_eq!(invite.header("Diversion"), "<sip:on@provider.test>;reason=unconditional");
    trunk.answers(486, "", "");
    trunk.is_acked();
    caller.is_told(486);

    // Who hides and is known to the network stays hidden, and the provider is asked to hide them, too.
    let socket = UdpSocket::bind(("127.0.84.54", 0)).unwrap();
    let hidden = "P-Asserted-Identity: <sip:+4930777@x>\r\nPrivacy: id\r\n";
    let call = std::thread::spawn({
        let to = node.sip();
        move || brings(&socket, to, ("on", "on"), hidden)
    });
    let invite = trunk.is_invited();
    assert!(
        invite.header("From").starts_with("\"Anonymous\" <sip:acc1@provider.test>"),
        "{invite:?}"
    );
    assert_eq!(invite.header("P-Asserted-Identity"), "<sip:acc1@provider.test>");
    assert_eq!(invite.header("Privacy"), "id");
    trunk.answers(486, "", "");
    trunk.is_acked();
    assert_eq!(call.join().unwrap().status(), 486);
}

#[test]
fn a_redirection_is_followed_and_a_circle_ends_8_1_3_4() {
    let ip = "127.0.84.57";
    // Ported, and so another number of the same domain (RFC 4694); then somewhere else.
    let contacts =
        [format!("<sip:4711;npdi;rn=49@{ip}>"), format!("<sip:desk@{ip}:5093>;q=0.5")].to_vec();
    let trunk = Redirector::start(ip, contacts);
    let node = Inside::start(ip, &account(trunk.address, ""), &[("out", OUT)]);
    let (mut caller, mut other) = (node.phone(), node.phone_at(5093));
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "out", &offer);
    assert_eq!(other.is_invited().target(), format!("sip:desk@{ip}:5093"));
    let domain = trunk.address;
    let targets = [format!("sip:4711@{domain}"), format!("sip:4711;npdi;rn=49@{domain}")];
    assert_eq!(trunk.invited(), targets);
    let answer = other.sdp("sendrecv");
    other.answers(200, "", &answer);
    caller.is_told(200);
    caller.acks("");
    other.is_acked();
    caller.hangs_up();
    other.is_hung_up();

    // From here on it sends every call back to itself.
    let mut caller = node.phone();
    let offer = caller.sdp("sendrecv");
    caller.calls("bob", "out", &offer);
    caller.is_told(480);
    assert_eq!(trunk.invited().len(), 2 + 1 + 1, "no target is called twice");
}

#[test]
fn another_node_registers_when_the_one_in_charge_is_lost() {
    let provider = Provider::start("127.0.0.1");
    let trunk = format!(
        "\n[[trunk]]\nname = \"home\"\naddress = \"sip:{}\"\nprefix = \"98\"\nuser = \"acc1\"\n\
         password = \"secret\"\nregister_seconds = 60\n",
        provider.address
    );
    let mut cluster = Cluster::start_with("127.0.85.", 15, |_, text| text + &trunk);
    wait_until("one of them is registered", SOON, || provider.contacts().len() == 1);
    let token = cluster.log_in(1, "sue").unwrap();
    let in_charge = |http| {
        let (_, text) = get(http, "/api/v1/trunks", Some(&token)).unwrap_or_default();
        let page: serde_json::Value = serde_json::from_str(&text).unwrap_or_default();
        let items = page["items"].as_array().cloned().unwrap_or_default();
        let home = items.into_iter().find(|trunk| trunk["name"] == "home")?;
        home["registers"].as_u64().filter(|_| home["unregistered"].is_null())
    };
    let mut node = 0;
    wait_until("all know which", SOON, || {
        node = in_charge(cluster.http(1)).unwrap_or(0) as usize;
        node > 0
    });
    let output = Command::new(program())
        .args([
            "ctl",
            "--server",
            &format!("http://{}", cluster.http(1)),
            "--user",
            "sue",
            "trunks",
        ])
        .env("TANDEM_PASSWORD", "sue")
        .output()
        .unwrap();
    let table = String::from_utf8(output.stdout).unwrap();
    let line = table.lines().find(|line| line.starts_with("home")).expect("a line of it");
    assert!(line.contains(&format!("node {node}")), "{table}");

    let before = provider.registered();
    cluster.nodes[node - 1].kill();
    let lost = Instant::now();
    let left = if node == 1 { 2 } else { 1 };
    wait_until("another one does it", SOON, || {
        let now = in_charge(cluster.http(left));
        now.is_some_and(|now| now as usize != node) && provider.registered() > before
    });
    println!("registered again {:?} after the loss", lost.elapsed());
    // Its address has moved, so the provider's calls find their way all the time.
    let contacts = provider.contacts();
    assert_eq!(contacts.len(), 1, "{contacts:?}");
}

#[test]
fn requests_pass_the_providers_proxy_and_name_its_domain() {
    let ip = "127.0.84.61";
    let proxy = Kamailio::start(ip, 5071);
    let trunk = format!("proxy = \"sip:{ip}:5071\"");
    // The domain is where the proxy finds it.
    let address = SocketAddr::new(ip.parse().unwrap(), 5091);
    let node = Inside::start(ip, &account(address, &trunk), &[("out", OUT)]);
    let (mut caller, mut trunk) = (node.phone(), Line::at(address, proxy.address));
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "out", &offer);
    let invite = trunk.is_invited();
    assert_eq!(invite.target(), format!("sip:4711@{ip}:5091"));
    assert!(invite.header("Record-Route").contains(":5071"), "{invite:?}");
    let answer = trunk.sdp("sendrecv");
    trunk.answers(200, "", &answer);
    caller.is_told(200);
    caller.acks("");
    trunk.is_acked();
    caller.hangs_up();
    trunk.is_hung_up();
}

/// A call from a provider's server to what was registered, with the offer beside another part. The last
/// answer to it.
fn brings(
    socket: &UdpSocket,
    node: SocketAddr,
    (user, to): (&str, &str),
    headers: &str,
) -> Message {
    let here = socket.local_addr().unwrap();
    let sdp = format!(
        "v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\nm=audio 4000 RTP/AVP 0\r\n",
        ip = here.ip()
    );
    let body = format!(
        "--b\r\nContent-Type: application/isup\r\n\r\n\x01\r\n--b\r\nContent-Type: application/sdp\r\n\
         \r\n{sdp}\r\n--b--\r\n"
    );
    let uri = if user.starts_with("sip:") { user.to_owned() } else { format!("sip:{user}@{node}") };
    let invite = format!(
        "INVITE {uri} SIP/2.0\r\nVia: SIP/2.0/UDP {here};branch=z9hG4bK{port}\r\nMax-Forwards: 70\r\n\
         From: <sip:+4930111@provider.test>;tag=a{port}\r\nTo: <sip:{to}@provider.test>\r\n\
         Call-ID: b{port}\r\nCSeq: 1 INVITE\r\nContact: <sip:{here}>\r\n{headers}\
         Content-Type: multipart/mixed;boundary=b\r\nContent-Length: {}\r\n\r\n{body}",
        body.len(),
        port = here.port(),
    );
    socket.set_read_timeout(Some(SOON)).unwrap();
    socket.send_to(invite.as_bytes(), node).unwrap();
    let mut buffer = [0; 65_536];
    loop {
        let (length, _) = socket.recv_from(&mut buffer).expect("an answer");
        let answer = Message::read(&buffer[..length]);
        if answer.status() >= 200 {
            return answer;
        }
    }
}

/// A registrar that wants a password and grants what it is asked for.
struct Provider {
    address: SocketAddr,
    /// What it answers instead of 200; 0: nothing else.
    refuses: Arc<AtomicU16>,
    heard: Arc<Mutex<Vec<Message>>>,
    /// The URIs that are registered.
    contacts: Arc<Mutex<BTreeSet<String>>>,
    ends: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Provider {
    fn start(ip: &str) -> Self {
        let socket = UdpSocket::bind((ip, 0)).unwrap();
        socket.set_read_timeout(Some(Duration::from_millis(50))).unwrap();
        let address = socket.local_addr().unwrap();
        let (refuses, ends) = (Arc::new(AtomicU16::new(0)), Arc::new(AtomicBool::new(false)));
        let heard = Arc::<Mutex<Vec<Message>>>::default();
        let contacts = Arc::<Mutex<BTreeSet<String>>>::default();
        let (says, ended, hears) = (Arc::clone(&refuses), Arc::clone(&ends), Arc::clone(&heard));
        let bound = Arc::clone(&contacts);
        let thread = std::thread::spawn(move || {
            let mut buffer = [0; 65_536];
            while !ended.load(Ordering::Relaxed) {
                let Ok((length, from)) = socket.recv_from(&mut buffer) else { continue };
                let message = Message::read(&buffer[..length]);
                if message.method() != "REGISTER" {
                    continue;
                }
                let refusal = says.load(Ordering::Relaxed);
                let answer = match refusal {
                    0 if message.header("Authorization").is_empty() => {
                        let challenge = "WWW-Authenticate: Digest realm=\"p\", nonce=\"n\"\r\n";
                        with(&message.answer(401), challenge)
                    }
                    0 => {
                        let (uri, expires) = message.header("Contact").split_once('>').unwrap();
                        let uri = uri.trim_start_matches('<').to_owned();
                        let mut bound = bound.lock().unwrap();
                        if expires == ";expires=0" {
                            bound.remove(&uri)
                        } else {
                            bound.insert(uri)
                        };
                        // So that it is renewed every two seconds. All are listed (RFC 3261 §10.3).
                        let granted =
                            bound.iter().map(|uri| format!("Contact: <{uri}>;expires=4\r\n"));
                        let granted: String = granted.collect();
                        hears.lock().unwrap().push(message.clone());
                        with(&message.answer(200), &granted)
                    }
                    refusal => message.answer(refusal),
                };
                socket.send_to(answer.as_bytes(), from).unwrap();
            }
        });
        Self { address, refuses, heard, contacts, ends, thread: Some(thread) }
    }

    /// The last request that it granted.
    fn last(&self) -> Message {
        self.heard.lock().unwrap().last().cloned().unwrap()
    }

    /// How many it granted.
    fn registered(&self) -> usize {
        self.heard.lock().unwrap().len()
    }

    /// The URIs that are registered.
    fn contacts(&self) -> BTreeSet<String> {
        self.contacts.lock().unwrap().clone()
    }
}

/// A trunk that sends each call on: to these, and then always back to itself.
struct Redirector {
    address: SocketAddr,
    heard: Arc<Mutex<Vec<Message>>>,
    ends: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Redirector {
    fn start(ip: &str, contacts: Vec<String>) -> Self {
        let socket = UdpSocket::bind((ip, 0)).unwrap();
        socket.set_read_timeout(Some(Duration::from_millis(50))).unwrap();
        let address = socket.local_addr().unwrap();
        let (heard, ends) =
            (Arc::<Mutex<Vec<Message>>>::default(), Arc::new(AtomicBool::new(false)));
        let (hears, ended, back) = (Arc::clone(&heard), Arc::clone(&ends), format!("<sip:1@{ip}>"));
        let thread = std::thread::spawn(move || {
            let mut buffer = [0; 65_536];
            while !ended.load(Ordering::Relaxed) {
                let Ok((length, from)) = socket.recv_from(&mut buffer) else { continue };
                let message = Message::read(&buffer[..length]);
                if message.method() != "INVITE" {
                    continue;
                }
                let mut heard = hears.lock().unwrap();
                let is_same = |of: &Message| of.header("Call-ID") == message.header("Call-ID");
                let place = heard.iter().position(is_same).unwrap_or(heard.len());
                if place == heard.len() {
                    heard.push(message.clone());
                }
                let contact = contacts.get(place).unwrap_or(&back);
                let answer = with(&message.answer(302), &format!("Contact: {contact}\r\n"));
                socket.send_to(answer.as_bytes(), from).unwrap();
            }
        });
        Self { address, heard, ends, thread: Some(thread) }
    }

    /// The Request-URIs of all calls that came; one that is repeated is one.
    fn invited(&self) -> Vec<String> {
        self.heard.lock().unwrap().iter().map(|message| message.target().to_owned()).collect()
    }
}

impl Drop for Redirector {
    fn drop(&mut self) {
        self.ends.store(true, Ordering::Relaxed);
        drop(self.thread.take().map(JoinHandle::join));
    }
}

/// An answer with a header more.
fn with(answer: &str, header: &str) -> String {
    answer.replacen("Content-Length", &format!("{header}Content-Length"), 1)
}

impl Drop for Provider {
    fn drop(&mut self) {
        self.ends.store(true, Ordering::Relaxed);
        drop(self.thread.take().map(JoinHandle::join));
    }
}

/// Kamailio as a proxy that stays in the way.
struct Kamailio {
    address: SocketAddr,
    process: Child,
}

impl Kamailio {
    fn start(ip: &str, port: u16) -> Self {
        let folder = fresh_directory("kamailio");
        let config = format!(
            "#!KAMAILIO\ndebug=1\nlog_stderror=yes\nfork=no\nchildren=2\nauto_aliases=no\n\
             listen=udp:{ip}:{port}\n\
             loadmodule \"sl.so\"\nloadmodule \"tm.so\"\nloadmodule \"rr.so\"\nloadmodule \"pv.so\"\nloadmodule \"siputils.so\"\n\
             loadmodule \"textops.so\"\n\
             request_route {{\n\
             loose_route();\n\
             if (is_method(\"INVITE\") && !has_totag()) record_route();\n\
             t_relay();\n}}\n"
        );
        let file = folder.join("kamailio.cfg");
        fs::write(&file, config).unwrap();
        let log = fs::File::create(folder.join("log")).unwrap();
        let child = Command::new("kamailio")
            .args(["-f", file.to_str().unwrap(), "-DD", "-E", "-m", "16", "-M", "4"])
            .args(["-Y", folder.to_str().unwrap()])
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .expect("kamailio is installed");
        let address = SocketAddr::new(ip.parse().unwrap(), port);
        let proxy = Self { address, process: child };
        // Trying to bind the port could take it from Kamailio.
        let octets = ip.parse::<Ipv4Addr>().unwrap().octets();
        let local = format!(": {:08X}:{port:04X} ", u32::from_ne_bytes(octets));
        wait_until("Kamailio has its socket", SOON, || {
            fs::read_to_string("/proc/net/udp").unwrap().contains(&local)
        });
        proxy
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
