//! A node inside the test's own process, on an address of its own, for hand-made calls.
//!
//! Its state can be looked at, and nothing else of it is touched from outside.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tandem::start::start;
use tandem_http::backend::node::NodeBackend;
use tandem_http::{ApiHandle, serve};
use tandem_node::node::Node;
use tandem_node::running::Running;
use tandem_protocol::token::TokenKey;
use tandem_settings::config::Config;

use super::line::Line;
use super::{CALLS_ABROAD, fresh_directory, wait_until};

/// See the file.
pub struct Inside {
    running: Running,
    /// Where its flows are.
    pub flows: PathBuf,
    ip: String,
    // Last, so that the actors end before what they run on.
    runtime: tokio::runtime::Runtime,
}

impl Inside {
    /// Starts a node with these entries of the configuration and these flows, and waits until it takes calls.
    pub fn start(ip: &str, entries: &str, flows: &[(&str, &str)]) -> Self {
        Self::start_with(ip, "", entries, flows)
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
        // A test that holds up applying also holds up whoever wants to look: some must be left.
        let mut runtime = tokio::runtime::Builder::new_multi_thread();
        let runtime = runtime.worker_threads(8).enable_all().build().unwrap();
        let running = runtime.block_on(start(config)).unwrap();
        let inside = Self { running, flows: place, ip: ip.into(), runtime };
        // A node's announcement marks all its sessions as lost, so no test may sign in before it.
        wait_until("the node is configured and announced", Duration::from_secs(10), || {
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
        let (config, metrics) = (&self.node().config.http, (*self.node().metrics).clone());
        let backend = Arc::new(NodeBackend::new(&self.running.node));
        serve(tandem::features::api_config(config), backend, metrics, TokenKey::random()).unwrap()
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
