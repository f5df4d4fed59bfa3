//! A node inside the test's own process, on an address of its own, for hand-made calls and the scenarios of features.
//!
//! The test can look at its state and skip time. The clock is that of the process, so such a test has one node.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use tandem::start::{serve, start};
use tandem_center::Command;
use tandem_http::ApiHandle;
use tandem_node::node::Node;
use tandem_node::running::Running;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_settings::config::types::DelayMs;

use super::line::Line;
use super::person::{A_MINUTE, Person};
use super::{CALLS_ABROAD, fresh_directory, get, wait_until};

static LOG: LazyLock<PathBuf> = LazyLock::new(|| fresh_directory("log").join("inside.log"));

/// See the file.
pub struct Inside {
    running: Running,
    /// Where its flows are.
    pub flows: PathBuf,
    ip: String,
    api: Option<ApiHandle>,
    // Last, so that the actors end before what they run on.
    runtime: tokio::runtime::Runtime,
}

impl Inside {
    /// Starts a node with these entries of the configuration and these flows, and waits until it takes calls.
    pub fn start(ip: &str, entries: &str, flows: &[(&str, &str)]) -> Self {
        Self::start_with(ip, "", entries, flows)
    }

    /// The same with the API at port 8080, as `tandem run` serves it. It also writes a log.
    pub fn serving(ip: &str, entries: &str, flows: &[(&str, &str)]) -> Self {
        let file = fs::File::create(&*LOG).unwrap();
        let log = tracing_subscriber::fmt().with_env_filter("info,raft_engine=off");
        drop(log.with_ansi(false).with_writer(file).try_init());
        // Inline tables end at the first heading, and those of the node come first.
        let mut entries: toml::Table = entries.parse().unwrap();
        let http = entries.entry("http").or_insert_with(|| toml::Table::new().into());
        http.as_table_mut().unwrap().insert("listen".into(), format!("{ip}:8080").into());
        let mut inside = Self::start(ip, &entries.to_string(), flows);
        inside.api = Some(inside.serves_http());
        wait_until("the node is ready", A_MINUTE, || {
            matches!(get(inside.http(), "/readyz", None), Ok((200, _)))
        });
        inside
    }

    /// The same with further lines in `[sip]`.
    pub fn start_with(ip: &str, sip: &str, entries: &str, flows: &[(&str, &str)]) -> Self {
        let prompts = Path::new(env!("CARGO_MANIFEST_DIR")).join("config/prompts");
        Self::start_with_prompts(ip, sip, entries, flows, &prompts)
    }

    /// The same with this folder of prompts.
    pub fn start_with_prompts(
        ip: &str,
        sip: &str,
        entries: &str,
        flows: &[(&str, &str)],
        prompts: &Path,
    ) -> Self {
        let folder = fresh_directory("inside");
        let place = folder.join("flows");
        fs::create_dir(&place).unwrap();
        for (name, text) in flows {
            fs::write(place.join(format!("{name}.toml")), text).unwrap();
        }
        // Most callers of these tests are no trunks.
        let open = if sip.contains("require_authentication") {
            ""
        } else {
            "require_authentication = false"
        };
        let is_closed = entries.contains("[[trunk]]") && !entries.contains("per = 'trunk'");
        let abroad = if is_closed { CALLS_ABROAD } else { "" };
        let text = format!(
            "[node]\nid = 1\ndata = {:?}\n[sip]\nudp = [\"{ip}:5060\"]\ntcp = [\"{ip}:5060\"]\n\
             {sip}\n{open}\n[media]\naddress = \"{ip}\"\n[prompts]\ndirectory = {prompts:?}\n\
             [flows]\ndirectory = {place:?}\nreload_seconds = 1\n{entries}{abroad}",
            folder.join("data"),
        );
        let mut config = Config::parse(&text, Path::new("inside.toml")).unwrap();
        // Their people have their names as passwords.
        config.http.strong_passwords = entries.contains("strong_passwords = true");
        if !entries.contains("task_delay_ms_max") {
            // This turns the limit off. Otherwise the node would refuse calls on a busy machine.
            config.limits.task_delay_ms_max = DelayMs::of::<1_000>();
        }
        // A test that holds up applying also holds up whoever wants to look: some must be left.
        let mut runtime = tokio::runtime::Builder::new_multi_thread();
        let runtime = runtime.worker_threads(8).enable_all().build().unwrap();
        let running = runtime.block_on(start(config)).unwrap();
        let inside = Self { running, flows: place, ip: ip.into(), api: None, runtime };
        // A node's announcement marks all its sessions as lost, so no test may sign in before it.
        wait_until("the node is configured and announced", A_MINUTE, || {
            inside.node().has_joined() && inside.looks_at(|center| !center.directory().is_unset())
        });
        inside
    }

    pub fn node(&self) -> &Arc<Node> {
        &self.running.node
    }

    /// Serves the interface for desks where the configuration says.
    pub fn serves_http(&self) -> ApiHandle {
        let _inside = self.runtime.enter();
        serve(&self.running).unwrap()
    }

    pub fn http(&self) -> SocketAddr {
        self.node().config.http.listen
    }

    /// Signs in somebody whose password is their name.
    pub fn person(&self, name: &str) -> Person {
        Person::at(self.http(), name)
    }

    /// The log of a node that is [`Self::serving`].
    pub fn log_text(&self) -> String {
        fs::read_to_string(&*LOG).unwrap()
    }

    pub fn data(&self) -> &Path {
        &self.node().config.node.data
    }

    /// Lets time pass at once, for the wall clock, the log and the workers. The timers of calls and sockets do not notice.
    pub fn skips(&self, time: Duration) {
        self.jumps(time);
        if self.node().clock_jump().is_some() {
            self.block_on(self.node().set_clock()).unwrap();
        }
    }

    /// The same, but more than a week stays unconfirmed, as when a node starts after that long.
    pub fn jumps(&self, time: Duration) {
        // The log goes first, because it refuses what a worker finds due too early. `SetClock` would postpone deadlines.
        let tick = Command::Tick.encode(self.node().version()).unwrap();
        let to = unix_ms() + time.as_millis() as u64;
        self.block_on(self.node().replica.propose_time(to, tick)).unwrap();
        tandem_host::workers::skip(time);
    }

    /// Runs the clock a hundred times as fast until a condition holds, for workers that need several rounds.
    pub fn skips_until(&self, what: &str, mut holds: impl FnMut() -> bool) {
        let sending = "SELECT EXISTS (SELECT 1 FROM outbox WHERE state = 'sending')";
        wait_until(what, A_MINUTE, || {
            // Otherwise the lease of a delivery would end while a busy machine sends it.
            let asked = self.node().ask(move |db| db.query_row(sending, [], |row| row.get(0)));
            if matches!(self.block_on(asked), Ok(false)) {
                self.skips(Duration::from_secs(10));
            }
            std::thread::sleep(Duration::from_millis(100));
            holds()
        });
    }

    pub fn block_on<T>(&self, work: impl Future<Output = T>) -> T {
        self.runtime.block_on(work)
    }

    /// Reads the replicated state.
    pub fn looks_at<T>(&self, look: impl FnOnce(&tandem_center::Center) -> T) -> T {
        self.node().replica.read_local(|machine| look(machine.center()))
    }

    pub fn sip(&self) -> SocketAddr {
        format!("{}:5060", self.ip).parse().unwrap()
    }

    /// A phone beside it, at any port.
    pub fn phone(&self) -> Line {
        Line::new(&self.ip, self.sip())
    }

    /// A phone beside it, at this port.
    pub fn phone_at(&self, port: u16) -> Line {
        Line::at(format!("{}:{port}", self.ip).parse().unwrap(), self.sip())
    }
}
