//! Nodes as containers run them: the image's entry point and settings, names in a real DNS server, and a new IP
//! address at every start.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use serde_json::Value;

use crate::support::line::Line;
use crate::support::network::{Host, Network, OUTSIDE};
use crate::support::softphone::Softphone;
use crate::support::{Node, fresh_directory, get, program, request, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);
const PASSWORD: &str = "kettle-orbit-maple-93";
const CONTAINER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/packaging/container");

/// What a container engine would set up. It ignores the arguments that follow the folder.
const ENGINE: &str = r#"mount --bind "$0/resolv.conf" /etc/resolv.conf && mount -n -t tmpfs tmpfs /run &&
cp -r "$0/secrets" /run && exec "$ENTRYPOINT""#;

/// A network with a name server, in which containers start.
struct Engine {
    net: Network,
    folder: PathBuf,
    dns: Child,
    last_address: u8,
}

struct Container {
    node: Node,
    host: Host,
}

impl Container {
    fn sip(&self) -> SocketAddr {
        SocketAddr::new(self.node.http.ip(), 5060)
    }

    fn waits_because(&self, why: &str) {
        wait_until(why, HALF_A_MINUTE, || {
            get(self.node.http, "/readyz", None)
                .is_ok_and(|(status, text)| status == 503 && text.contains(why))
        });
        assert_eq!(get(self.node.http, "/healthz", None).unwrap().0, 200);
    }

    fn get(&self, path: &str) -> Value {
        let body = format!(r#"{{"user": "admin", "password": "{PASSWORD}"}}"#);
        let (_, session) = request(self.node.http, "POST", "/api/v1/login", None, &body).unwrap();
        let session: Value = serde_json::from_str(&session).unwrap();
        let (_, text) = get(self.node.http, path, session["token"].as_str()).unwrap();
        serde_json::from_str(&text).unwrap()
    }
}

impl Engine {
    fn new() -> Self {
        let (net, folder) = (Network::lay(), fresh_directory("containers"));
        for name in ["secrets", "hosts", "flows"] {
            fs::create_dir(folder.join(name)).unwrap();
        }
        fs::write(folder.join("secrets/cluster-secret"), "0123456789abcdef".repeat(2)).unwrap();
        fs::write(folder.join("secrets/admin-password"), PASSWORD).unwrap();
        let resolver = format!("nameserver {OUTSIDE}\nsearch tandem.test\n");
        fs::write(folder.join("resolv.conf"), resolver).unwrap();
        let dns = Command::new("/usr/sbin/dnsmasq")
            .args([
                "--no-daemon",
                "--conf-file=/dev/null",
                "--no-resolv",
                "--no-hosts",
                "--local=/#/",
            ])
            .arg(format!("--addn-hosts={}", folder.join("hosts").display()))
            .stderr(Stdio::null())
            .spawn()
            .expect("dnsmasq is installed (make test installs it)");
        wait_until("DNS listens", HALF_A_MINUTE, || {
            std::net::TcpStream::connect((OUTSIDE, 53)).is_ok()
        });
        Self { net, folder, dns, last_address: 10 }
    }

    /// Starts the entry point at an address that nobody has had.
    fn run(&mut self, name: &str, variables: &[String]) -> Container {
        self.last_address += 1;
        let host = self.net.host(&format!("198.51.100.{}", self.last_address));
        let (folder, data) = (self.folder.display(), self.folder.join(name));
        let (program, path) = (program(), std::env::var("PATH").unwrap());
        let mut words = host.within();
        words.extend(["unshare", "--mount", "env"].map(String::from));
        words.extend([
            format!("PATH={}:{path}", program.parent().unwrap().display()),
            format!("ENTRYPOINT={CONTAINER}/entrypoint"),
            format!("TANDEM__NODE__DATA={}", data.display()),
            format!("TANDEM__BACKUPS__FOLDERS={folder}/backups"),
            // The callers of these tests have no passwords.
            "TANDEM__SIP__REQUIRE_AUTHENTICATION=false".to_owned(),
        ]);
        words.extend_from_slice(variables);
        words.extend(["sh", "-c", ENGINE, &folder.to_string()].map(String::from));
        let http = format!("{}:8080", host.address);
        Container { node: Node::start_under(&words, Path::new(""), &http, &data), host }
    }

    fn run_member(&mut self, node: usize) -> Container {
        let variables = [
            format!("TANDEM_CONFIG={CONTAINER}/cluster.toml"),
            format!("TANDEM__NODE__ID={node}"),
            format!("TANDEM__FLOWS__DIRECTORY={}/flows", self.folder.display()),
        ];
        self.run(&format!("node{node}"), &variables)
    }

    fn publish(&self, node: usize, container: &Container) {
        let record = format!("{} node{node}.tandem.test\n", container.host.address);
        fs::write(self.folder.join(format!("hosts/{node}")), record).unwrap();
        let dns = rustix::process::Pid::from_child(&self.dns);
        rustix::process::kill_process(dns, rustix::process::Signal::HUP).unwrap();
    }

    fn cluster(&mut self) -> Vec<Container> {
        let mut nodes: Vec<_> = (1..=3).map(|node| self.run_member(node)).collect();
        (1..=2).for_each(|node| self.publish(node, &nodes[node - 1]));
        nodes[0].waits_because("node 3 does not answer (node3:7000");
        self.publish(3, &nodes[2]);
        nodes.iter_mut().for_each(|container| container.node.wait_ready());
        nodes
    }

    /// Replaces the container of a member that has ended.
    fn replace(&mut self, nodes: &mut [Container], node: usize) {
        nodes[node - 1] = self.run_member(node);
    }
}

impl Drop for Engine {
    fn drop(&mut self) {
        let _ = self.dns.kill();
        let _ = self.dns.wait();
    }
}

/// A call to the echo, and where its audio goes.
fn call(at: &Container) -> (Line, SocketAddr) {
    let mut line = Line::new(OUTSIDE, at.sip());
    let offer = line.sdp("sendrecv");
    line.calls("4711", "echo", &offer);
    let answer = line.repeats_until(&[200], HALF_A_MINUTE);
    line.goes_on(&answer);
    line.acks("");
    line.hears_itself(answer.audio(), 0x20);
    (line, answer.audio())
}

#[test]
fn no_answered_call_is_lost_while_each_node_restarts_with_a_new_address() {
    let mut engine = Engine::new();
    let mut nodes = engine.cluster();
    let mut calls: Vec<_> = nodes.iter().flat_map(|node| [call(node), call(node)]).collect();
    let desk = engine.net.host("198.51.100.200");
    let mut phone = Softphone::of_caller_on(&desk, "4712", nodes[0].sip(), "udp", 600.0);
    phone.types(&format!("/dial sip:echo@{}\n", nodes[0].sip()));
    phone.hears(600.0, true);

    for node in 1..=3 {
        nodes[node - 1].node.begin_end();
        let old = nodes[node - 1].sip().ip();
        let mut moving: Vec<_> = calls.iter_mut().filter(|(_, audio)| audio.ip() == old).collect();
        for (line, audio) in &mut moving {
            *audio = line.is_told_another_address().audio();
            let answer = line.sdp("sendrecv");
            line.answers(200, "", &answer);
            line.is_acked();
        }
        wait_until("the node ends", HALF_A_MINUTE, || nodes[node - 1].node.has_ended());
        engine.replace(&mut nodes, node);
        // DNS still gives the old address, as a cache would.
        nodes[node - 1].node.wait_ready();
        engine.publish(node, &nodes[node - 1]);
        calls.push(call(&nodes[node - 1]));
        for (line, audio) in &mut calls {
            line.hears_itself(*audio, 0x20 + node as u8);
        }
    }

    phone.hears(600.0, true);
    assert!(!phone.has_ended_a_call(), "{}", phone.log());
    phone.types("/hangup\n");
    calls.iter_mut().for_each(|(line, _)| line.hangs_up());
    let mut records = Vec::new();
    wait_until("each call has its record", HALF_A_MINUTE, || {
        records.clone_from(nodes[0].get("/api/v1/cdrs")["items"].as_array().unwrap());
        records.len() >= 10
    });
    assert_eq!(records.len(), 10);
    assert!(records.iter().all(|call| call["ended_by"] == "caller"), "{records:?}");

    // After a power cut nobody knows anybody's address, until DNS does.
    nodes.iter_mut().for_each(|container| container.node.kill());
    (1..=3).for_each(|node| engine.replace(&mut nodes, node));
    nodes.iter().for_each(|container| container.waits_because("no leader"));
    (1..=3).for_each(|node| engine.publish(node, &nodes[node - 1]));
    nodes.iter_mut().for_each(|container| container.node.wait_ready());
    call(&nodes[1]);
}

#[test]
fn empty_disks_found_no_second_cluster_and_a_replaced_node_joins_by_name() {
    let mut engine = Engine::new();
    let mut nodes = engine.cluster();
    let (disk, aside) = (engine.folder.join("node2"), engine.folder.join("unmounted"));
    nodes.iter_mut().for_each(|container| container.node.kill());
    fs::rename(&disk, &aside).unwrap();
    fs::remove_dir_all(engine.folder.join("node3")).unwrap();
    for node in 2..=3 {
        engine.replace(&mut nodes, node);
        engine.publish(node, &nodes[node - 1]);
    }
    // The two would be a majority.
    nodes[1..].iter().for_each(|container| container.waits_because("node 1 does not answer"));
    engine.replace(&mut nodes, 1);
    engine.publish(1, &nodes[0]);
    nodes[1..].iter().for_each(|container| container.waits_because("data directory is empty"));

    wait_until("the survivor says why it is alone", HALF_A_MINUTE, || {
        nodes[0].node.log_text().contains("its data directory is empty")
    });

    nodes[1].node.end();
    fs::remove_dir_all(&disk).unwrap();
    fs::rename(&aside, &disk).unwrap();
    engine.replace(&mut nodes, 2);
    engine.publish(2, &nodes[1]);
    nodes[..2].iter_mut().for_each(|container| container.node.wait_ready());
    for change in ["remove 3 --accept-loss", "add 3 node3:7000 --http node3:8080"] {
        let resolver = engine.folder.join("resolv.conf");
        let ctl = format!(
            "mount --bind {} /etc/resolv.conf && exec \"$0\" ctl --server http://node1:8080 --user admin \
             members {change} --yes",
            resolver.display()
        );
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-c", &ctl]).arg(program()).env("TANDEM_PASSWORD", PASSWORD);
        let output = command.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }
    nodes[2].node.wait_ready();
    call(&nodes[2]);
    // As cron would run it, without the service's variables.
    let mut backup = Command::new(program());
    backup
        .args(["backup", "--create", "--data", "node3", "--to", "kept"])
        .current_dir(&engine.folder);
    let said = backup.output().unwrap();
    assert!(said.stdout.starts_with(b"Backed up node 3 "), "{said:?}");
    assert_eq!(nodes[2].get("/api/v1/members")["items"][2]["address"], "node3:7000");
}

#[test]
fn a_single_node_takes_calls_after_its_address_has_changed() {
    let mut engine = Engine::new();
    let settings = engine.folder.join("settings");
    fs::create_dir(&settings).unwrap();
    let variables = [format!("TANDEM_CONFIG={}/node.toml", settings.display())];
    let mut first = engine.run("single", &variables);
    first.node.wait_ready();
    first.node.end();
    drop(first);

    let mut again = engine.run("single", &variables);
    again.node.wait_ready();
    assert_eq!(call(&again).1.ip(), again.sip().ip());
    // Also while it runs.
    again.host.run("ip address flush dev eth0");
    again.host.run("ip address add 198.51.100.99/24 dev eth0");
    again.node.http = "198.51.100.99:8080".parse().unwrap();
    assert_eq!(call(&again).1.ip(), again.sip().ip());
    let invite = again.host.inside(|| {
        Command::new(program())
            .args(["invite", "--config"])
            .arg(settings.join("node.toml"))
            .output()
    });
    let said = String::from_utf8(invite.unwrap().stdout).unwrap();
    assert!(said.contains("tandem init --join 198.51.100.99\n"), "{said}");
}
