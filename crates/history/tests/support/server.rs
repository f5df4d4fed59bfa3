//! The distribution's PostgreSQL, in a folder of its own, on a free port of the loopback.

use std::net::TcpListener;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tokio_postgres::Client;

/// PostgreSQL refuses to run as root: `nobody` is this user and group on every Linux.
const NOBODY: u32 = 65_534;

const PASSWORD: &str = "p@ss:word/1";

/// A server that ends with this value.
pub(crate) struct Server {
    folder: tempfile::TempDir,
    pub(crate) port: u16,
    pooler: Option<Child>,
    process: Option<Child>,
    options: Vec<String>,
}

impl Server {
    /// Makes a database and starts its server.
    pub(crate) async fn start(options: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        if let Some((user, group)) = other_user() {
            chown(folder.path(), Some(user), Some(group)).unwrap();
        }
        let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let password = folder.path().join("password");
        std::fs::write(&password, PASSWORD).unwrap();
        if let Some((user, group)) = other_user() {
            chown(&password, Some(user), Some(group)).unwrap();
        }
        let data = folder.path().join("data");
        let made = program("initdb")
            .args(["-N", "-U", "tandem", "-A", "scram-sha-256", "-E", "UTF8", "--locale=C", "-D"])
            .arg(&data)
            .arg(format!("--pwfile={}", password.display()))
            .output()
            .unwrap();
        assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
        let options = options.iter().map(|option| (*option).to_owned()).collect();
        let mut server = Self { folder, port, pooler: None, process: None, options };
        server.go_on().await;
        server
    }

    /// A file for the server, readable by it only.
    pub(crate) fn put(&self, name: &str, text: &str) -> PathBuf {
        let path = self.folder.path().join(name);
        std::fs::write(&path, text).unwrap();
        let mode = std::os::unix::fs::PermissionsExt::from_mode(0o600);
        std::fs::set_permissions(&path, mode).unwrap();
        if let Some((user, group)) = other_user() {
            chown(&path, Some(user), Some(group)).unwrap();
        }
        path
    }

    pub(crate) fn set(&mut self, option: String) {
        self.options.push(option);
    }

    /// Starts it again, with all that was committed.
    pub(crate) async fn go_on(&mut self) {
        let mut command = program("postgres");
        command.arg("-D").arg(self.folder.path().join("data"));
        command.args(["-p", &self.port.to_string(), "-k"]).arg(self.folder.path());
        command.args(["-c", "listen_addresses=127.0.0.1", "-c", "fsync=off"]);
        command.args(self.options.iter().flat_map(|option| ["-c", option]));
        let log = std::fs::File::create(self.log()).unwrap();
        self.process = Some(command.stderr(log).stdout(Stdio::null()).spawn().unwrap());
        let began = Instant::now();
        while self.try_ask().await.is_none() {
            let log = std::fs::read_to_string(self.log()).unwrap_or_default();
            assert!(began.elapsed() < Duration::from_secs(20), "{log}");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Puts PgBouncer before it, which shares one connection between all clients. Returns its address.
    pub(crate) async fn start_pooler(&mut self) -> String {
        let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let settings = format!(
            "[databases]\npostgres = host=127.0.0.1 port={} user=tandem password={PASSWORD}\n\
             [pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\n\
             auth_type = any\npool_mode = transaction\ndefault_pool_size = 1\n",
            self.port
        );
        let mut command = Command::new("/usr/sbin/pgbouncer");
        command.arg(self.put("pgbouncer.ini", &settings)).stderr(Stdio::null());
        if let Some((user, group)) = other_user() {
            command.uid(user).gid(group);
        }
        self.pooler = Some(command.spawn().expect("apt-get install pgbouncer"));
        let began = Instant::now();
        while tokio::net::TcpStream::connect(("127.0.0.1", port)).await.is_err() {
            assert!(began.elapsed() < Duration::from_secs(20), "PgBouncer does not start");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        format!("postgres://tandem@127.0.0.1:{port}/postgres")
    }

    fn log(&self) -> PathBuf {
        self.folder.path().join("log")
    }

    /// What a crash leaves: everybody is cut off at once, and nothing is put in order.
    pub(crate) fn crash(&mut self) {
        let Some(mut process) = self.process.take() else { return };
        kill(Pid::from_raw(process.id() as i32), Signal::SIGQUIT).unwrap();
        process.wait().unwrap();
    }

    pub(crate) fn address(&self) -> String {
        format!("postgres://tandem:p%40ss%3Aword%2F1@localhost:{}/postgres", self.port)
    }

    async fn try_ask(&self) -> Option<Client> {
        let address = self.address();
        let connecting = tokio_postgres::connect(&address, tokio_postgres::NoTls);
        let (client, connection) = connecting.await.ok()?;
        tokio::spawn(async move { drop(connection.await) });
        Some(client)
    }

    /// A connection of somebody with a tool.
    pub(crate) async fn ask(&self) -> Client {
        self.try_ask().await.unwrap()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        if let Some(mut pooler) = self.pooler.take() {
            drop((pooler.kill(), pooler.wait()));
        }
        self.crash();
    }
}

fn other_user() -> Option<(u32, u32)> {
    let is_root = std::fs::metadata("/proc/self").unwrap().uid() == 0;
    is_root.then_some((NOBODY, NOBODY))
}

fn program(name: &str) -> Command {
    let versions = std::fs::read_dir("/usr/lib/postgresql").expect("apt-get install postgresql");
    let paths = versions.map(|version| version.unwrap().path().join("bin").join(name));
    let mut command = Command::new(paths.max().unwrap());
    command.current_dir(Path::new("/"));
    if let Some((user, group)) = other_user() {
        command.uid(user).gid(group);
    }
    command
}
