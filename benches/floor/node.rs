//! The node under load: its process, its configuration, and requests of its administrator.

use std::fs;
use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use reqwest::Method;
use serde_json::Value;
use tandem_protocol::token::{Claims, TokenKey};
use tandem_protocol::words::Role;
use tandem_settings::clock::unix_ms;
use tempfile::TempDir;
use tokio::time::sleep;

use crate::options::Options;
use crate::sip::TRUNK;
use crate::{TIMEOUT, until};

pub(crate) const IP: Ipv4Addr = Ipv4Addr::new(127, 0, 44, 1);
pub(crate) const HTTP: SocketAddr = SocketAddr::V4(SocketAddrV4::new(IP, 8080));
pub(crate) const SIP: SocketAddr = SocketAddr::V4(SocketAddrV4::new(IP, 5060));

const SECRET: &str = "for this benchmark only";

/// A process that is measured. It is killed when this is dropped.
pub(crate) struct Process(Child);

impl Process {
    pub(crate) fn start(command: &mut Command, log: &Path) -> anyhow::Result<Self> {
        let log = fs::File::create(log)?;
        let child = command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log).spawn();
        Ok(Self(child.with_context(|| format!("cannot start {:?}", command.get_program()))?))
    }

    pub(crate) fn cpu_seconds(&self) -> anyhow::Result<f64> {
        cpu_seconds(self.0.id())
    }

    /// The cores that it uses while `work` runs.
    pub(crate) async fn cores<T>(&self, work: impl Future<Output = T>) -> anyhow::Result<(f64, T)> {
        let (began, before) = (Instant::now(), self.cpu_seconds()?);
        let result = work.await;
        Ok(((self.cpu_seconds()? - before) / began.elapsed().as_secs_f64(), result))
    }

    /// The cores that it uses without work: the least of several looks, because its start goes on for a while.
    pub(crate) async fn idle_cores(&self) -> anyhow::Result<f64> {
        let mut least = f64::MAX;
        for _ in 0..3 {
            least = least.min(self.cores(sleep(Duration::from_secs(3))).await?.0);
        }
        Ok(least)
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ended_already = self.0.kill();
        let _status = self.0.wait();
    }
}

/// User and system time of a process and of its ended children (proc(5), in ticks of 10 ms).
pub(crate) fn cpu_seconds(process: u32) -> anyhow::Result<f64> {
    let text = fs::read_to_string(format!("/proc/{process}/stat"))?;
    let fields = text.rsplit_once(") ").context("/proc has an unknown form")?.1;
    ensure!(!fields.starts_with('Z'), "the process has ended");
    let ticks = fields.split(' ').skip(11).take(4).map(str::parse::<f64>);
    Ok(ticks.sum::<Result<f64, _>>()? / 100.0)
}

pub(crate) struct Node {
    pub(crate) process: Process,
    http: reqwest::Client,
    _folder: TempDir,
}

impl Node {
    /// With a trunk, administrators, and these sections. `sessions` raises the limit of WebSockets.
    ///
    /// Settings can be changed only while some administrator has a password, so `owner` has one.
    pub(crate) async fn start(
        options: &Options,
        sections: &str,
        sessions: Option<usize>,
    ) -> anyhow::Result<Self> {
        let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR"))?;
        let (config, data) = (folder.path().join("node.toml"), folder.path().join("data"));
        let sessions = sessions.map(|count| format!("sessions_max = {count}\n"));
        let text = format!(
            "[node]\nid = 1\ndata = {data:?}\n[sip]\nudp = ['{SIP}']\ntcp = []\nrequire_authentication = false\n\
             [http]\nlisten = '{HTTP}'\n{}[cluster]\nsecret = '{SECRET}'\n\
             [[call_limit]]\nper = 'trunk'\ncalls_per_day = 0\nminutes_per_day = 0\ninternational = 'allowed'\n\
             [[call_limit]]\nper = 'agent'\ncalls_per_day = 0\nminutes_per_day = 0\n\
             [[trunk]]\nname = 'provider'\naddress = 'sip:{TRUNK}'\nsources = ['{TRUNK}']\nprefix = '0'\n\
             [[agent]]\nid = 'admin'\nrole = 'administrator'\n\
             [[agent]]\nid = 'owner'\nrole = 'administrator'\npassword = '{SECRET}'\n{sections}{}",
            sessions.unwrap_or_default(),
            options.settings
        );
        fs::write(&config, text)?;
        let mut command = options.command(program());
        command.args(["run", "--config"]).arg(config).env("RUST_LOG", "warn");
        let (process, http) = (Process::start(&mut command, &log())?, client().build()?);
        until("the node is ready", async || {
            process.cpu_seconds().context("the node does not start")?;
            let answer = http.get(format!("http://{HTTP}/readyz")).send().await;
            Ok(answer.is_ok_and(|answer| answer.status().is_success()))
        })
        .await?;
        Ok(Self { process, http, _folder: folder })
    }

    /// The value of a metric without labels.
    pub(crate) async fn metric(&self, name: &str) -> anyhow::Result<f64> {
        let text = self.http.get(format!("http://{HTTP}/metrics")).send().await?.text().await?;
        let value = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        Ok(value.with_context(|| format!("the node has no metric {name}"))?.parse()?)
    }

    pub(crate) async fn ask(
        &self,
        method: Method,
        path: &str,
        body: Option<Value>,
    ) -> anyhow::Result<Value> {
        let mut request = self.http.request(method, format!("http://{HTTP}/api/v1/{path}"));
        if let Some(body) = body {
            request = request.json(&body);
        }
        let answer = request.bearer_auth(token("admin", Role::Administrator)).send().await?;
        ensure!(answer.status().is_success(), "{path}: {}", answer.text().await?);
        Ok(answer.json().await?)
    }
}

/// It drops idle connections before the node does, and leaves responses compressed.
pub(crate) fn client() -> reqwest::ClientBuilder {
    let builder = reqwest::Client::builder().no_proxy().no_gzip().tls_certs_only([]);
    builder.pool_idle_timeout(Duration::from_secs(4)).timeout(TIMEOUT)
}

/// A token for somebody without a password. Hashing thousands would take minutes.
pub(crate) fn token(name: &str, role: Role) -> String {
    let claims = Claims::new(name.to_owned(), role, unix_ms() / 1_000 + 86_400);
    TokenKey::from_secret(SECRET.as_bytes()).sign(&claims)
}

pub(crate) fn program() -> PathBuf {
    std::env::var_os("TANDEM").map_or(env!("CARGO_BIN_EXE_tandem").into(), PathBuf::from)
}

/// That of the latest node.
pub(crate) fn log() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("floor.log")
}
