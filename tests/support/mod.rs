//! Real processes for the tests of the node: a `tandem` of its own and SIPp beside it.
//!
//! Every process is started here and ended by its id when the value is dropped.

#![allow(dead_code, reason = "each test file uses its own part of the support")]
#![allow(
    unreachable_pub,
    missing_debug_implementations,
    reason = "a module of several test programs"
)]
#![allow(clippy::unwrap_used, clippy::print_stderr, reason = "a test that cannot go on should end")]

pub mod capture;
pub mod cluster;
pub mod damage;
pub mod desk;
pub mod inside;
pub mod line;
pub mod linphone;
pub mod network;
pub mod office;
pub mod person;
pub mod s3;
pub mod side;
pub mod socket;
pub mod softphone;
pub mod visitor;

use std::cell::Cell;
use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use self::person::A_MINUTE;

/// Most tests call from addresses that are no trunks, and use names as passwords. These keys allow that, unless a
/// test's file sets them.
const OPENED: [(&str, &str); 2] = [
    ("require_authentication", "TANDEM__SIP__REQUIRE_AUTHENTICATION"),
    ("strong_passwords", "TANDEM__HTTP__STRONG_PASSWORDS"),
];

/// For centres that set no country, and dial numbers with a plus.
pub const CALLS_ABROAD: &str = "\n[[call_limit]]\nper = 'trunk'\ninternational = 'allowed'\n";

/// The words before a node that is to have the program's own defaults.
pub fn with_defaults() -> Vec<String> {
    let unset = OPENED.iter().flat_map(|(_, variable)| ["-u", variable]);
    ["env"].into_iter().chain(unset).map(str::to_owned).collect()
}

/// A running node.
pub struct Node {
    child: Child,
    pub http: SocketAddr,
    pub data: PathBuf,
    pub log: PathBuf,
}

impl Node {
    /// Starts a node with this configuration file and a fresh data directory, and waits until it
    /// says that it is ready.
    pub fn start(config: &Path, http: &str) -> Self {
        let data = fresh_directory("node");
        let mut node = Self::start_in(config, http, &data);
        node.wait_ready();
        node
    }

    /// Starts a node on an existing data directory, without waiting.
    pub fn start_in(config: &Path, http: &str, data: &Path) -> Self {
        Self::start_under(&[], config, http, data)
    }

    /// The same, by a program that begins with these words and starts the node.
    pub fn start_under(with: &[String], config: &Path, http: &str, data: &Path) -> Self {
        let log = data.with_extension("log");
        let output = fs::OpenOptions::new().create(true).append(true).open(&log).unwrap();
        let node = program();
        let words: Vec<_> = with.iter().map(AsRef::as_ref).chain([node.as_os_str()]).collect();
        let text = fs::read_to_string(config).unwrap_or_default();
        // A witness takes no calls, and refuses a key of `[sip]`.
        let is_witness = text.contains("witness") && !text.contains("[sip]");
        let opened = OPENED.iter().filter(|(key, _)| !is_witness && !text.contains(key));
        let child = Command::new(words[0])
            .envs(opened.map(|(_, variable)| (variable, "false")))
            .args(&words[1..])
            .args(["run", "--config"])
            .arg(config)
            .arg("--data")
            .arg(data)
            // A busy machine recognises speech late, which would make callers use keys.
            .env("TANDEM_SPEECH_DEADLINE_MS", "60000")
            .stdin(Stdio::null())
            .stdout(output.try_clone().unwrap())
            .stderr(output)
            .spawn()
            .expect("the node starts");
        Self { child, http: http.parse().unwrap(), data: data.into(), log }
    }

    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    /// Waits for `/readyz` to answer 200.
    pub fn wait_ready(&mut self) {
        wait_until("the node is ready", A_MINUTE, || {
            if let Ok(Some(status)) = self.child.try_wait() {
                panic!("the node ended with {status}:\n{}", self.log_text());
            }
            matches!(get(self.http, "/readyz", None), Ok((200, _)))
        });
    }

    /// Waits for the snapshot that follows a few seconds after a new version is agreed. It drops the log before it.
    pub fn wait_first_snapshot(&self) {
        wait_until("the first snapshot", A_MINUTE, || self.log_text().contains("snapshot made"));
    }

    /// SIGKILL, as a power cut would end it.
    pub fn kill(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }

    /// SIGSTOP: the process is there and does nothing.
    pub fn freeze(&self) {
        self.signal(rustix::process::Signal::STOP);
    }

    /// SIGCONT.
    pub fn thaw(&self) {
        self.signal(rustix::process::Signal::CONT);
    }

    /// SIGTERM; waits until the node has ended in order.
    pub fn end(&mut self) {
        self.begin_end();
        wait_until("the node ends", Duration::from_secs(30), || self.has_ended());
    }

    /// SIGTERM.
    pub fn begin_end(&self) {
        self.signal(rustix::process::Signal::TERM);
    }

    pub fn has_ended(&mut self) -> bool {
        self.child.try_wait().is_ok_and(|status| status.is_some())
    }

    fn signal(&self, signal: rustix::process::Signal) {
        let pid = rustix::process::Pid::from_child(&self.child);
        rustix::process::kill_process(pid, signal).unwrap();
    }

    pub fn log_text(&self) -> String {
        fs::read_to_string(&self.log).unwrap_or_default()
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
        if std::thread::panicking() {
            let text = self.log_text();
            let tail: Vec<_> = text.lines().rev().take(60).collect();
            eprintln!("--- the node's last lines");
            tail.iter().rev().for_each(|line| eprintln!("{line}"));
        }
    }
}

/// A SIPp process of one scenario in `tests/scenarios`.
pub struct Sipp {
    child: Child,
    name: String,
    output: PathBuf,
}

impl Sipp {
    /// Starts SIPp with this scenario and these further arguments.
    pub fn start(scenario: &str, arguments: &[&str]) -> Self {
        let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/scenarios");
        let output = fresh_directory("sipp");
        let file = fs::File::create(output.join("screen")).unwrap();
        let child = Command::new("sipp")
            .current_dir(&directory)
            .args(["-sf", scenario])
            .args(["-i", "127.0.0.1", "-bind_local", "-mi", "127.0.0.1", "-ci", "127.0.0.1"])
            .args(["-nostdin", "-buff_size", "4194304", "-timeout", "120", "-trace_err"])
            .arg("-error_file")
            .arg(output.join("errors"))
            .args(arguments)
            .stdin(Stdio::null())
            .stdout(file.try_clone().unwrap())
            .stderr(file)
            .spawn()
            .expect("sipp is installed (make test installs it)");
        Self { child, name: scenario.into(), output }
    }

    /// Waits for the end; panics unless every call was good.
    pub fn finishes(mut self, within: Duration) {
        let deadline = Instant::now() + within;
        loop {
            if let Some(status) = self.child.try_wait().unwrap() {
                let errors = fs::read_to_string(self.output.join("errors")).unwrap_or_default();
                assert!(
                    status.success(),
                    "{} ended with {status}\n{}",
                    self.name,
                    errors.chars().take(4_000).collect::<String>()
                );
                return;
            }
            assert!(Instant::now() < deadline, "{} did not end within {within:?}", self.name);
            std::thread::sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for Sipp {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The program under test: the one that was built with the tests, or the one that `TANDEM_BIN`
/// names.
pub fn program() -> PathBuf {
    HAS_ASKED.set(true);
    std::env::var_os("TANDEM_BIN").unwrap_or_else(|| env!("CARGO_BIN_EXE_tandem").into()).into()
}

/// The words before a program whose clock is to be so many seconds ahead.
pub fn with_clock(seconds: i64) -> Vec<String> {
    let kind = std::env::consts::ARCH;
    let library = format!("LD_PRELOAD=/usr/lib/{kind}-linux-gnu/faketime/libfaketime.so.1");
    vec![
        "env".into(),
        library,
        format!("FAKETIME={seconds:+}"),
        "FAKETIME_DONT_FAKE_MONOTONIC=1".into(),
    ]
}

/// The wall clock of real nodes, which a test steps while they run.
pub struct SteppedClock(PathBuf);

impl SteppedClock {
    pub fn new() -> Self {
        let clock = Self(fresh_directory("clock").join("offset"));
        clock.set_ahead(0);
        clock
    }

    /// The words before a program that has this clock.
    pub fn words(&self) -> Vec<String> {
        let mut with = with_clock(0);
        with.retain(|word| !word.starts_with("FAKETIME="));
        with.push(format!("FAKETIME_TIMESTAMP_FILE={}", self.0.display()));
        with.push("FAKETIME_CACHE_DURATION=1".to_owned());
        with
    }

    /// The nodes notice it within two seconds.
    pub fn set_ahead(&self, seconds: i64) {
        let next = self.0.with_extension("next");
        fs::write(&next, format!("{seconds:+}")).unwrap();
        fs::rename(next, &self.0).unwrap();
    }
}

/// A new, empty directory under `target/tests`.
pub fn fresh_directory(name: &str) -> PathBuf {
    let unique = format!(
        "{name}-{}-{}",
        std::process::id(),
        std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap().as_nanos()
    );
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(unique);
    fs::create_dir_all(&directory).unwrap();
    directory
}

thread_local! {
    /// Whether this thread has sent a request or started the program since [`wait_until`] last looked.
    static HAS_ASKED: Cell<bool> = const { Cell::new(false) };
}

/// Polls a condition until it holds; panics with its name when it does not in time.
///
/// Requests and processes take the CPU from the nodes, so a condition that needs them is polled less often as time passes.
/// The others keep their pace, because some of them read one packet at a time.
pub fn wait_until(what: &str, within: Duration, mut holds: impl FnMut() -> bool) {
    let start = Instant::now();
    while !holds() {
        assert!(start.elapsed() < within, "not within {within:?}: {what}");
        let pause = if HAS_ASKED.take() { start.elapsed() / 10 } else { Duration::ZERO };
        let pause = pause.min(within.saturating_sub(start.elapsed()));
        std::thread::sleep(pause.clamp(Duration::from_millis(10), Duration::from_millis(250)));
    }
}

/// A plain HTTP GET: the status and the body.
pub fn get(to: SocketAddr, path: &str, token: Option<&str>) -> std::io::Result<(u16, String)> {
    request(to, "GET", path, token, "")
}

/// The status and the bytes of a recording.
pub fn download(http: SocketAddr, id: &str, token: &str) -> (u16, Vec<u8>) {
    get_bytes(http, &format!("/api/v1/recordings/{id}"), token)
}

/// The status and the bytes of any file.
pub fn get_bytes(http: SocketAddr, path: &str, token: &str) -> (u16, Vec<u8>) {
    let mut stream = TcpStream::connect(http).unwrap();
    stream.set_read_timeout(Some(A_MINUTE)).unwrap();
    write!(
        stream,
        "GET {path} HTTP/1.1\r\nHost: {http}\r\nConnection: close\r\n\
         Authorization: Bearer {token}\r\n\r\n"
    )
    .unwrap();
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).unwrap();
    let end = answer.windows(4).position(|bytes| bytes == b"\r\n\r\n").unwrap();
    let head = String::from_utf8_lossy(&answer[..end]).into_owned();
    (head.split(' ').nth(1).unwrap().parse().unwrap(), answer.split_off(end + 4))
}

/// A plain HTTP request with a JSON body: the status and the body.
pub fn request(
    to: SocketAddr,
    method: &str,
    path: &str,
    token: Option<&str>,
    body: &str,
) -> std::io::Result<(u16, String)> {
    request_within(A_MINUTE, to, (method, path), token, body)
}

/// The same with another time limit.
pub fn request_within(
    patience: Duration,
    to: SocketAddr,
    (method, path): (&str, &str),
    token: Option<&str>,
    body: &str,
) -> std::io::Result<(u16, String)> {
    HAS_ASKED.set(true);
    let mut stream = TcpStream::connect_timeout(&to, Duration::from_secs(2))?;
    stream.set_read_timeout(Some(patience))?;
    let authorization =
        token.map(|token| format!("Authorization: Bearer {token}\r\n")).unwrap_or_default();
    let request = format!(
        "{method} {path} HTTP/1.1\r\nHost: {to}\r\nConnection: close\r\n{authorization}\
         Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    // In one write: a server that is stopping could cut it off after the method, and a capture could not tell who sent that.
    stream.write_all(request.as_bytes())?;
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer)?;
    let text = String::from_utf8_lossy(&answer);
    let status = text.split(' ').nth(1).and_then(|code| code.parse().ok()).unwrap_or(0);
    let (head, body) = text.split_once("\r\n\r\n").unwrap_or((&text, ""));
    let body = if head.to_ascii_lowercase().contains("transfer-encoding: chunked") {
        unchunk(body)
    } else {
        body.into()
    };
    Ok((status, body))
}

fn unchunk(mut body: &str) -> String {
    let mut whole = String::new();
    while let Some((size, rest)) = body.split_once("\r\n") {
        let Ok(size) = usize::from_str_radix(size.trim(), 16) else { break };
        if size == 0 || rest.len() < size {
            break;
        }
        whole.push_str(&rest[..size]);
        body = rest[size..].trim_start_matches("\r\n");
    }
    whole
}
