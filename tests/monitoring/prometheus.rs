//! The distribution's Prometheus and Alertmanager with the shipped configuration, and whoever is woken by them.
//!
//! Owns what is changed in the copies of the shipped files: addresses, and how often they look. Where a test
//! counts pages, rules that wait for minutes wait for a tenth of that.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::support::{fresh_directory, get, wait_until};

pub(crate) const MINUTE: Duration = Duration::from_secs(60);

pub(crate) fn grafana() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("grafana")
}

/// Replaces each of these, all of which have to be there.
fn changed(text: &str, changes: &[(&str, &str)]) -> String {
    changes.iter().fold(text.to_owned(), |text, (shipped, ours)| {
        assert!(text.contains(shipped), "{shipped}");
        text.replace(shipped, ours)
    })
}

pub(crate) struct Prometheus {
    _process: Process,
    http: SocketAddr,
}

impl Prometheus {
    /// Looks at these nodes every second, with the rules as they are shipped.
    pub(crate) fn start(nodes: &[String]) -> Self {
        let rules = grafana().join("alerts.yml");
        Self::start_with(nodes, &rules, "127.0.0.1:9")
    }

    /// The same with rules that wait for a tenth of their minutes, and somebody to be told.
    pub(crate) fn start_hasty(nodes: &[String], alertmanager: &Alertmanager) -> Self {
        let shipped = fs::read_to_string(grafana().join("alerts.yml")).unwrap();
        let hasty = (1..=20).rev().fold(shipped, |text, minutes| {
            text.replace(&format!("for: {minutes}m\n"), &format!("for: {}s\n", minutes * 6))
        });
        let rules = fresh_directory("rules").join("alerts.yml");
        fs::write(&rules, hasty.replace("[2m]", "[12s]")).unwrap();
        Self::start_with(nodes, &rules, &alertmanager.http.to_string())
    }

    fn start_with(nodes: &[String], rules: &Path, alertmanager: &str) -> Self {
        let shipped = fs::read_to_string(grafana().join("prometheus.yml")).unwrap();
        let config = changed(
            &shipped,
            &[
                ("scrape_interval: 5s", "scrape_interval: 1s"),
                ("evaluation_interval: 5s", "evaluation_interval: 1s"),
                ("127.0.0.1:8080", &nodes.join("\n          - ")),
                ("127.0.0.1:9093", alertmanager),
                ("- alerts.yml", &format!("- {}", rules.display())),
            ],
        );
        let process = Process::start("prometheus", "prometheus.yml", &config, "/-/ready", &[]);
        Self { http: process.http, _process: process }
    }

    pub(crate) fn waits_for(&self, expression: &str, what: &str) {
        wait_until(what, MINUTE, || !self.ask(expression).is_empty());
    }

    /// Those of the expressions that have no data within a minute. One late scrape hides all series until the next.
    pub(crate) fn never_answers<'a>(&self, mut expressions: Vec<&'a str>) -> Vec<&'a str> {
        let began = Instant::now();
        loop {
            expressions.retain(|expression| self.ask(expression).is_empty());
            if expressions.is_empty() || began.elapsed() > MINUTE {
                return expressions;
            }
            std::thread::sleep(Duration::from_millis(250));
        }
    }

    /// The series that an instant query answers.
    pub(crate) fn ask(&self, expression: &str) -> Vec<Value> {
        let answer = self.get(&format!("/api/v1/query?query={}", escape(expression)));
        assert_eq!(answer["status"], "success", "{expression}: {answer}");
        answer["data"]["result"].as_array().expect("an instant vector").clone()
    }

    pub(crate) fn get(&self, path: &str) -> Value {
        let (_, body) = get(self.http, path, None).unwrap();
        serde_json::from_str(&body).unwrap_or_else(|error| panic!("{path}: {error}\n{body}"))
    }

    pub(crate) fn all_figures(&self) -> String {
        let series = self.ask(r#"{__name__=~"tandem_.*",le=""}"#);
        let line = |one: &Value| format!("{} {}", one["metric"], one["value"][1]);
        series.iter().map(line).collect::<Vec<_>>().join("\n")
    }
}

/// Groups and holds back as shipped, and tells the pager.
pub(crate) struct Alertmanager {
    _process: Process,
    http: SocketAddr,
}

impl Alertmanager {
    pub(crate) fn start(pager: &Pager) -> Self {
        let shipped = fs::read_to_string(grafana().join("alertmanager.yml")).unwrap();
        let receiver = |name: &str| {
            let url = format!("http://{}/{name}", pager.address);
            format!("- name: {name}\n    webhook_configs: [{{ url: {url:?} }}]\n")
        };
        let config = changed(
            &shipped,
            &[
                ("- name: on-call\n", &receiver("on-call")),
                ("- name: tickets\n", &receiver("tickets")),
                ("group_interval: 1m", "group_interval: 5s"),
            ],
        );
        let alone = ["--cluster.listen-address="];
        let process = Process::start(
            "prometheus-alertmanager",
            "alertmanager.yml",
            &config,
            "/-/ready",
            &alone,
        );
        Self { http: process.http, _process: process }
    }
}

/// One of the two programs: they are started alike.
struct Process {
    child: Child,
    http: SocketAddr,
}

impl Process {
    fn start(program: &str, file: &str, config: &str, ready: &str, more: &[&str]) -> Self {
        let directory = fresh_directory(program);
        let file = directory.join(file);
        fs::write(&file, config).unwrap();
        let log = fs::File::create(directory.join("log")).unwrap();
        let free = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let storage =
            if program == "prometheus" { "--storage.tsdb.path" } else { "--storage.path" };
        let child = Command::new(program)
            .arg(format!("--config.file={}", file.display()))
            .arg(format!("{storage}={}", directory.join("data").display()))
            .arg(format!("--web.listen-address={free}"))
            .args(more)
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap_or_else(|error| panic!("{program}: {error} (make test installs it)"));
        let mut started = Self { child, http: free };
        wait_until("it is ready", MINUTE, || {
            if let Ok(Some(status)) = started.child.try_wait() {
                let said = fs::read_to_string(directory.join("log")).unwrap();
                panic!("{program} ended with {status}:\n{said}");
            }
            matches!(get(started.http, ready, None), Ok((200, _)))
        });
        started
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Whoever is on call: counts each message, as a telephone would ring.
pub(crate) struct Pager {
    address: SocketAddr,
    messages: Arc<Mutex<Vec<(String, Value)>>>,
}

impl Pager {
    pub(crate) fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let messages: Arc<Mutex<Vec<_>>> = Arc::default();
        let shared = Arc::clone(&messages);
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                let shared = Arc::clone(&shared);
                std::thread::spawn(move || {
                    let mut reader = BufReader::new(stream.unwrap());
                    while let Some(message) = receive(&mut reader) {
                        shared.lock().unwrap().push(message);
                    }
                });
            }
        });
        Self { address, messages }
    }

    /// What woke somebody, in its order: the alert, and the alarm or queue that it is about.
    pub(crate) fn pages(&self) -> Vec<String> {
        self.told("on-call", "firing")
    }

    /// What is over, in its order.
    pub(crate) fn over(&self) -> Vec<String> {
        self.told("on-call", "resolved")
    }

    /// What can wait until the morning.
    pub(crate) fn tickets(&self) -> Vec<String> {
        self.told("tickets", "firing")
    }

    fn told(&self, receiver: &str, status: &str) -> Vec<String> {
        let messages = self.messages.lock().unwrap();
        let of =
            |(_, body): &&(String, Value)| body["receiver"] == receiver && body["status"] == status;
        let words = |(_, body): &(String, Value)| {
            let labels = ["alertname", "name", "queue"].map(|label| &body["groupLabels"][label]);
            labels.into_iter().filter_map(Value::as_str).collect::<Vec<_>>().join(" ")
        };
        messages.iter().filter(of).map(words).collect()
    }
}

/// One request, which is answered; nothing at the end of the connection.
fn receive(reader: &mut BufReader<TcpStream>) -> Option<(String, Value)> {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        if reader.read_line(&mut head).unwrap_or(0) == 0 {
            return None;
        }
    }
    let length = head.lines().find_map(|line| line.strip_prefix("Content-Length: "))?;
    let mut body = vec![0; length.parse().unwrap()];
    reader.read_exact(&mut body).ok()?;
    reader.get_mut().write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n").ok()?;
    Some((head, serde_json::from_slice(&body).unwrap()))
}

/// Percent-encodes a query (RFC 3986 §2.1).
fn escape(text: &str) -> String {
    let byte = |byte: u8| match byte {
        b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' => char::from(byte).to_string(),
        other => format!("%{other:02X}"),
    };
    text.bytes().map(byte).collect()
}
