//! The distribution's MariaDB, in a folder of its own, on a free port of the loopback.

use std::fs;
use std::net::TcpListener;
use std::path::PathBuf;
use std::process::{Child, Command};

use crate::support::person::A_MINUTE;
use crate::support::{fresh_directory, wait_until};

const OPTIONS: [&str; 4] = [
    "--no-defaults",
    "--innodb-log-file-size=4M",
    "--innodb-buffer-pool-size=16M",
    "--innodb-flush-method=nosync",
];

/// A server that ends with this value.
pub(super) struct Server {
    folder: PathBuf,
    pub(super) port: u16,
    process: Option<Child>,
}

impl Server {
    /// With the database `shop`, in which it has run these statements, and the user `ivr`, who may do anything.
    pub(super) fn start(password: &str, statements: &str) -> Self {
        let folder = fresh_directory("mariadb");
        fs::create_dir_all(folder.join("data/mysql")).unwrap();
        // `mariadb-install-db` needs programs of the package that starts a service.
        let tables = [
            "/usr/share/mysql/mysql_system_tables.sql",
            "/usr/share/mariadb/mariadb_system_tables.sql",
        ];
        let tables = tables
            .iter()
            .find_map(|file| fs::read_to_string(file).ok())
            .expect("apt-get install mariadb-server-core");
        let setup = format!(
            "USE mysql;\n{tables}\nFLUSH PRIVILEGES;\nGRANT ALL ON *.* TO ivr IDENTIFIED BY '{password}';\nSET NAMES utf8mb4;\n\
             CREATE DATABASE shop CHARACTER SET utf8mb4;\nUSE shop;\nSET default_storage_engine = InnoDB;\n{statements}\n"
        );
        fs::write(folder.join("setup.sql"), setup).unwrap();
        let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let mut server = Self { folder, port, process: None };
        let setup = fs::File::open(server.folder.join("setup.sql")).unwrap();
        let made = server.command().arg("--bootstrap").stdin(setup).output().unwrap();
        assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
        server.go_on(&["--skip-ssl".to_owned()]);
        server
    }

    fn command(&self) -> Command {
        let mut command = Command::new("/usr/sbin/mariadbd");
        // It ignores `--user` unless it runs as root.
        command.args(OPTIONS).args(["--user=root", "--datadir"]).arg(self.folder.join("data"));
        command
    }

    pub(super) fn go_on(&mut self, options: &[String]) {
        let (mut command, log) = (self.command(), self.folder.join("log"));
        command.args([
            "--bind-address=127.0.0.1",
            "--skip-name-resolve",
            "--socket=socket",
            "--pid-file=pid",
        ]);
        command.arg(format!("--port={}", self.port)).args(options);
        let process =
            self.process.insert(command.stderr(fs::File::create(&log).unwrap()).spawn().unwrap());
        wait_until("MariaDB is ready", A_MINUTE, || {
            let log = fs::read_to_string(&log).unwrap();
            assert!(process.try_wait().unwrap().is_none(), "{log}");
            log.contains("ready for connections")
        });
    }

    pub(super) fn crash(&mut self) {
        if let Some(mut process) = self.process.take() {
            drop((process.kill(), process.wait()));
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.crash();
        drop(fs::remove_dir_all(&self.folder));
    }
}
