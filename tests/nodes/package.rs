//! The package on a new Debian machine: installed, configured, called, upgraded, removed and purged.
//!
//! The machine is a root that `mmdebstrap` makes from the sources of this one. systemd cannot run there, so
//! `tests/package/systemctl` starts what the unit says, as it says it.

#![allow(clippy::print_stdout, reason = "what was measured is to be read")]

use std::fs;
use std::os::unix::net::UnixDatagram;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use crate::support::line::Line;
use crate::support::{fresh_directory, get, program, request, wait_until};

const IP: &str = "127.12.1.1";
const VOICE: u8 = 0x2a;

/// The meanings are those of systemd.unit(5) and systemd.kill(5).
#[test]
fn systemd_never_gives_up_on_a_node_and_signals_only_the_node() {
    let unit = include_str!("../../packaging/tandem.service");
    let (general, service) = unit.split_once("\n[Service]\n").unwrap();
    let has = |section: &str, line| section.lines().any(|it| it == line);
    assert!(has(general, "StartLimitIntervalSec=0"));
    assert!(has(service, "Restart=on-failure") && has(service, "KillMode=mixed"));
}

#[test]
fn a_machine_gets_the_package_a_call_an_upgrade_and_is_clean_afterwards() {
    // Making the machine mostly waits for downloads.
    let (machine, old, new) = std::thread::scope(|scope| {
        let machine = scope.spawn(Machine::new);
        let old = package(&fresh_directory("packages"), "0.0.1");
        let new = with_version(&old, "0.0.2");
        (machine.join().unwrap(), old, new)
    });
    let begun = Instant::now();

    // Three commands to a first call: this, `tandem init`, and the phone.
    let said = machine.installs(&old);
    assert!(said.contains("now run 'tandem init'"), "{said}");
    machine.unit_is_good();
    assert!(machine.has("usr/share/man/man1/tandem.1.gz"));
    assert!(machine.has("usr/share/bash-completion/completions/tandem"));
    let said = machine.does(&["tandem", "init", "--address", IP]);
    println!("installed and configured in {:?}", begun.elapsed());
    calls_echo(&said);

    // It is a user of its own, with what the unit gives it.
    let status = machine.status_of_node();
    let value = |key: &str| {
        let line = status.lines().find(|line| line.starts_with(key)).unwrap();
        line.split_whitespace().nth(1).unwrap().to_owned()
    };
    assert_ne!(value("Uid:"), "0");
    // Bits 10, 12 and 13: binding low ports, the network's administration, raw sockets.
    assert_eq!(value("CapEff:"), "0000000000003400");
    let secret = machine.does(&["stat", "-c", "%a %U %G", "/etc/tandem/cluster.secret"]);
    assert_eq!(secret.trim(), "640 root tandem");

    let again = machine.refuses(&["tandem", "init", "--address", IP]);
    assert!(again.contains("/etc/tandem/node.toml exists"), "{again}");
    let checked = machine.does(&["tandem", "check"]);
    assert!(checked.contains("the configuration and its flows are valid"), "{checked}");
    assert!(checked.contains("tesseract-ocr is not") && !checked.contains("poppler"), "{checked}");

    let password = said.split("as admin, password ").nth(1).unwrap().split_whitespace().next();
    let logs_in = || {
        let body = format!(r#"{{"user": "admin", "password": "{}"}}"#, password.unwrap());
        request(http(), "POST", "/api/v1/login", None, &body).unwrap().0
    };
    assert_eq!(logs_in(), 200);
    let before = machine.pid();
    machine.installs(&new);
    assert_ne!(machine.pid(), before, "the new program runs");
    assert!(machine.does(&["dpkg-query", "-W", "tandem"]).contains("0.0.2"));
    assert_eq!(logs_in(), 200);
    calls_echo(&said);

    machine.does(&["apt-get", "remove", "-y", "-qq", "tandem"]);
    assert!(get(http(), "/healthz", None).is_err(), "the node has ended");
    assert!(machine.has("etc/tandem/node.toml") && machine.has("var/lib/tandem/replica"));
    machine.does(&["apt-get", "purge", "-y", "-qq", "tandem"]);
    assert!(!machine.has("etc/tandem") && !machine.has("var/lib/tandem"));
}

fn http() -> std::net::SocketAddr {
    format!("{IP}:8080").parse().unwrap()
}

/// With the phone that `tandem init` has printed.
fn calls_echo(said: &str) {
    let password = said.split_once("user ana, password ").unwrap().1.split(',').next().unwrap();
    let mut line = Line::new("127.0.0.1", format!("{IP}:5060").parse().unwrap());
    let offer = line.sdp("sendrecv");
    line.calls_as(("ana", password), "echo", &offer);
    let answer = line.repeats_until(&[200], Duration::from_secs(30));
    line.goes_on(&answer);
    line.acks("");
    line.hears_itself(answer.audio(), VOICE);
    line.says_bye();
    line.repeats_until(&[200], Duration::from_secs(30));
}

/// The program under test, packed as `make package` packs the release.
fn package(folder: &Path, version: &str) -> PathBuf {
    let built = Command::new("packaging/build")
        .arg(program())
        .arg(folder)
        .arg(version)
        .env("COMPRESSION", "-Znone")
        .env("XZ_LEVEL", "-0")
        .output()
        .unwrap();
    assert!(built.status.success(), "{}", String::from_utf8_lossy(&built.stderr));
    let checked = Command::new("sha256sum").args(["-c", "SHA256SUMS"]).current_dir(folder).output();
    let checked = String::from_utf8(checked.unwrap().stdout).unwrap();
    assert_eq!(
        checked.matches(": OK\n").count(),
        3,
        "the package, the archive and the list: {checked}"
    );
    let listed = fs::read_to_string(folder.join("dependencies.txt")).unwrap();
    let has =
        |name: &str| listed.lines().any(|line| line.starts_with(name) && line.ends_with(": MIT"));
    assert!(has("crate tokio 1.") && has("npm react ") && !has("crate rsip "), "{listed}");
    let said = String::from_utf8(built.stdout).unwrap();
    let package = said.split_whitespace().find(|word| word.ends_with(".deb")).unwrap();
    package.into()
}

/// The same package under another version, which is much quicker than building it again.
fn with_version(package: &Path, version: &str) -> PathBuf {
    let repack = r#"dpkg-deb --raw-extract "$0" "$1.root" &&
        sed -i "s/^Version: .*/Version: $2/" "$1.root/DEBIAN/control" &&
        dpkg-deb -Znone --root-owner-group --build "$1.root" "$1" && rm -r "$1.root""#;
    let new = package.with_file_name(format!("tandem_{version}.deb"));
    let mut shell = Command::new("sh");
    let built = shell.args(["-c", repack]).arg(package).arg(&new).arg(version).output().unwrap();
    assert!(built.status.success(), "{}", String::from_utf8_lossy(&built.stderr));
    new
}

/// A Debian of its own.
struct Machine {
    root: PathBuf,
}

impl Machine {
    fn new() -> Self {
        let root = fresh_directory("machine");
        let made = Command::new("mmdebstrap")
            .args(["--quiet", "--variant=apt", "--skip=cleanup/apt", "bookworm"])
            .arg(&root)
            .output()
            .expect("mmdebstrap is installed (make test installs it)");
        assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
        let machine = Self { root };
        fs::copy("tests/package/systemctl", machine.at("usr/bin/systemctl")).unwrap();
        fs::create_dir_all(machine.at("run/systemd/system")).unwrap();
        fs::copy("/etc/resolv.conf", machine.at("etc/resolv.conf")).unwrap();
        let notified = UnixDatagram::bind(machine.at("run/notify")).unwrap();
        machine.does(&["chmod", "666", "/run/notify"]);
        let ready = machine.at("run/ready");
        std::thread::spawn(move || {
            let mut bytes = [0; 4096];
            while let Ok(length) = notified.recv(&mut bytes) {
                if bytes[..length].starts_with(b"READY=1") {
                    fs::write(&ready, "").unwrap();
                }
            }
        });
        machine
    }

    fn at(&self, path: &str) -> PathBuf {
        self.root.join(path)
    }

    fn has(&self, path: &str) -> bool {
        self.at(path).exists()
    }

    /// Runs a command there; whether it was good, and what it said.
    fn run(&self, words: &[&str]) -> (bool, String) {
        let log = fs::File::create(self.at("run/said")).unwrap();
        // What it starts goes on, so that no pipe would end.
        let status = Command::new("unshare")
            .args(["--mount", "sh", "-c"])
            // In a user namespace, neither a new /proc nor a device can be made.
            .arg(r#"mount --rbind /proc "$0/proc" && mount --rbind /dev "$0/dev" && exec chroot "$0" "$@""#)
            .arg(&self.root)
            .args(words)
            .env("DEBIAN_FRONTEND", "noninteractive")
            .env("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin")
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .status()
            .unwrap();
        (status.success(), fs::read_to_string(self.at("run/said")).unwrap())
    }

    fn does(&self, words: &[&str]) -> String {
        let (is_good, said) = self.run(words);
        assert!(is_good, "{words:?}: {said}");
        said
    }

    fn refuses(&self, words: &[&str]) -> String {
        let (is_good, said) = self.run(words);
        assert!(!is_good, "{words:?}: {said}");
        said
    }

    fn installs(&self, package: &Path) -> String {
        let name = package.file_name().unwrap().to_str().unwrap();
        fs::rename(package, self.at("root").join(name)).unwrap();
        let path = format!("/root/{name}");
        self.does(&["apt-get", "install", "-y", "-qq", "--no-install-recommends", &path])
    }

    /// By systemd itself, with the program where it is on this machine.
    fn unit_is_good(&self) {
        let unit = fs::read_to_string(self.at("lib/systemd/system/tandem.service")).unwrap();
        let file = fresh_directory("unit").join("tandem.service");
        let program = program().display().to_string();
        fs::write(&file, unit.replace("/usr/bin/tandem", &program)).unwrap();
        let mut verify = Command::new("systemd-analyze");
        let judged = verify.args(["verify", "--man=no"]).arg(&file).output().unwrap();
        let said = String::from_utf8_lossy(&judged.stderr).into_owned();
        assert!(judged.status.success() && !said.contains("tandem.service"), "{said}");
    }

    fn pid(&self) -> String {
        fs::read_to_string(self.at("run/pid")).unwrap().trim().to_owned()
    }

    fn status_of_node(&self) -> String {
        fs::read_to_string(format!("/proc/{}/status", self.pid())).unwrap()
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        if let Ok(pid) = fs::read_to_string(self.at("run/pid")) {
            let _ended = Command::new("kill").args(["-9", pid.trim()]).status();
            let place = format!("/proc/{}", pid.trim());
            wait_until("the node has ended", Duration::from_secs(10), || {
                !Path::new(&place).exists()
            });
        }
        let _removed = fs::remove_dir_all(&self.root);
    }
}
