//! The node under load: a release build in a process of its own, with `config/bench.toml`.
//!
//! Owns its process and its data directory. What it costs is read from `/proc`.

use std::fs;
use std::io::{Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

/// How long the last transaction of a call may live (64·T1, RFC 3261 §17), and some seconds for
/// what follows it: then nothing of the call is left.
pub(crate) const UNTIL_FORGOTTEN: Duration = Duration::from_secs(40);

/// A node with a fresh data directory.
pub(crate) struct Node {
    child: Child,
    pub(crate) data: PathBuf,
    http: String,
}

impl Node {
    pub(crate) fn start() -> Self {
        Self::start_with(Path::new("config/bench.toml"), "127.0.0.1:8080")
    }

    pub(crate) fn start_with(config: &Path, http: &str) -> Self {
        Self::start_program(&program(), config, http)
    }

    pub(crate) fn start_program(program: &Path, config: &Path, http: &str) -> Self {
        let node = Self::begin(program, config, http);
        node.wait();
        node
    }

    /// Three nodes that are one cluster, on 127.0.0.11 to 13, with these further sections of the configuration.
    pub(crate) fn three_with(sections: &str) -> Vec<Self> {
        let folder = fresh_directory("cluster");
        let begun = (1..=3).map(|id| {
            let config = folder.join(format!("node{id}.toml"));
            fs::write(&config, member(id) + sections).unwrap();
            Self::begin(&program(), &config, &format!("127.0.0.1{id}:8080"))
        });
        let nodes: Vec<Self> = begun.collect();
        nodes.iter().for_each(Self::wait);
        nodes
    }

    fn begin(program: &Path, config: &Path, http: &str) -> Self {
        let data = fresh_directory("node");
        let log = fs::File::create(data.with_extension("log")).unwrap();
        let child = Command::new(program)
            .args(["run", "--config"])
            .arg(config)
            .arg("--data")
            .arg(&data)
            .env("RUST_LOG", "warn")
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap();
        Self { child, data, http: http.to_owned() }
    }

    /// Until it takes calls.
    fn wait(&self) {
        let deadline = Instant::now() + Duration::from_secs(30);
        while std::net::TcpStream::connect(&self.http).is_err() {
            assert!(Instant::now() < deadline, "the node does not start");
            std::thread::sleep(Duration::from_millis(50));
        }
        std::thread::sleep(Duration::from_secs(2));
    }

    /// User and system time of all its threads.
    pub(crate) fn cpu_seconds(&self) -> f64 {
        seconds_of(self.child.id()).expect("the node is there").1
    }

    pub(crate) fn resident_kilobytes(&self) -> f64 {
        let text = fs::read_to_string(format!("/proc/{}/status", self.child.id())).unwrap();
        let line = text.lines().find(|line| line.starts_with("VmRSS:")).unwrap();
        line.split_whitespace().nth(1).unwrap().parse().unwrap()
    }

    /// The sum of a metric over its labels, from `/metrics`.
    pub(crate) fn metric(&self, name: &str) -> f64 {
        let of_name =
            |line: &&str| line.strip_prefix(name).is_some_and(|rest| rest.starts_with([' ', '{']));
        let value = |line: &str| line.rsplit(' ').next().and_then(|word| word.parse::<f64>().ok());
        self.metrics().lines().filter(of_name).filter_map(value).sum()
    }

    fn metrics(&self) -> String {
        let mut stream = std::net::TcpStream::connect(&self.http).unwrap();
        stream
            .write_all(b"GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
            .unwrap();
        let mut text = String::new();
        stream.read_to_string(&mut text).unwrap();
        text
    }
}

/// The build that is measured: this one, or the one that `TANDEM_BIN` names.
pub(crate) fn program() -> PathBuf {
    std::env::var_os("TANDEM_BIN").map_or(env!("CARGO_BIN_EXE_tandem").into(), PathBuf::from)
}

/// The configuration of one of three: `config/bench.toml` with addresses and members of its own.
fn member(id: u8) -> String {
    let common = fs::read_to_string("config/bench.toml").unwrap();
    let [flows, prompts] = ["config/flows/bench", "config/prompts"]
        .map(|folder| Path::new(folder).canonicalize().unwrap());
    let common = common
        .replace("id = 1\n", &format!("id = {id}\n"))
        .replace(
            "[sip]\n",
            &format!("[sip]\nudp = [\"127.0.0.1{id}:5060\"]\ntcp = [\"127.0.0.1{id}:5060\"]\n"),
        )
        .replace("directory = \"flows/bench\"", &format!("directory = {flows:?}"));
    let members = (1..=3).map(|id| {
        let (ip, head) = (format!("127.0.0.1{id}"), "[[cluster.member]]");
        format!("{head}\nid = {id}\naddress = \"{ip}:7000\"\nhttp = \"{ip}:8080\"\n\n")
    });
    let (ip, members) = (format!("127.0.0.1{id}"), members.collect::<String>());
    format!(
        "{common}\n[prompts]\ndirectory = {prompts:?}\n\n\
         [http]\nlisten = \"{ip}:8080\"\n\n\
         [cluster]\nlisten = \"{ip}:7000\"\nsecret = \"for this benchmark only\"\n\n{members}"
    )
}

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        let _ = fs::remove_dir_all(&self.data);
    }
}

/// A process's parent, and its user and system time (proc(5), in ticks of 10 ms); none if it is gone.
pub(crate) fn seconds_of(process: u32) -> Option<(u32, f64)> {
    let text = fs::read_to_string(format!("/proc/{process}/stat")).ok()?;
    let fields: Vec<_> = text.rsplit_once(')')?.1.split_whitespace().collect();
    let ticks = |field: usize| fields[field].parse::<f64>().unwrap();
    Some((fields[1].parse().ok()?, (ticks(11) + ticks(12)) / 100.0))
}

pub(crate) fn fresh_directory(name: &str) -> PathBuf {
    let nanos =
        std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap().as_nanos();
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("bench-{name}-{nanos}"));
    fs::create_dir_all(&directory).unwrap();
    directory
}
