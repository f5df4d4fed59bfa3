//! A Dovecot of its own for one test, in a temporary folder, with a private authority.

use std::fs::{self, File, Permissions};
use std::net::TcpListener;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, SystemTime};

use tandem_channel_settings::mail::{Mail, Security};

use super::sink::Sink;
use super::{PASSWORD, until};

pub(crate) struct Dovecot {
    process: Child,
    folder: tempfile::TempDir,
    /// IMAP and SMTP with STARTTLS, then both with TLS.
    ports: [u16; 4],
    authority: String,
    delivered: AtomicU32,
    pub sink: Sink,
}

impl Dovecot {
    pub(crate) async fn start() -> Self {
        Self::with("").await
    }

    pub(crate) async fn with(more: &str) -> Self {
        // Another test may take a port between our choice and Dovecot's start.
        let mut log = String::new();
        for _ in 0..5 {
            let mut dovecot = Self::spawn(more).await;
            let mut has_ended = false;
            until("Dovecot starts", || {
                has_ended = dovecot.process.try_wait().unwrap().is_some();
                log = fs::read_to_string(dovecot.folder.path().join("log")).unwrap();
                has_ended || log.contains("starting up")
            })
            .await;
            if !has_ended {
                return dovecot;
            }
        }
        panic!("Dovecot does not start: {log}");
    }

    async fn spawn(more: &str) -> Self {
        let (folder, sink) = (tempfile::tempdir().unwrap(), Sink::start().await);
        let path = folder.path();
        for box_folder in ["", "mail", "mail/new", "mail/cur", "mail/tmp"] {
            fs::create_dir_all(path.join(box_folder)).unwrap();
            fs::set_permissions(path.join(box_folder), Permissions::from_mode(0o777)).unwrap();
        }
        let own = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        fs::write(path.join("cert"), own.cert.pem()).unwrap();
        fs::write(path.join("key"), own.signing_key.serialize_pem()).unwrap();
        let users = format!("help@example.org:{{PLAIN}}{PASSWORD}\nzh:{{PLAIN}}密码\n");
        fs::write(path.join("users"), users).unwrap();
        let listeners = [(); 4].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
        let ports = listeners.map(|listener| listener.local_addr().unwrap().port());
        let is_root = path.metadata().unwrap().uid() == 0;
        let config = config(&path.display().to_string(), ports, sink.port, is_root);
        fs::write(path.join("conf"), format!("{config}\n{more}\n")).unwrap();
        let process = Command::new("/usr/sbin/dovecot")
            .args(["-F", "-c"])
            .arg(path.join("conf"))
            .stdout(Stdio::null())
            .stderr(File::options().append(true).create(true).open(path.join("log")).unwrap())
            .spawn()
            .expect("dovecot-imapd and dovecot-submissiond are installed");
        let (authority, delivered) = (own.cert.pem(), AtomicU32::new(0));
        Self { process, folder, ports, authority, delivered, sink }
    }

    pub(crate) fn settings(&self, security: Security) -> Mail {
        let first = if security == Security::Tls { 2 } else { 0 };
        Mail {
            address: "help@example.org".to_owned(),
            imap_host: "127.0.0.1".to_owned(),
            imap_port: self.ports[first],
            imap_security: security,
            smtp_host: "127.0.0.1".to_owned(),
            smtp_port: self.ports[first + 1],
            smtp_security: security,
            ca_pem: self.authority.clone(),
            // Longer than any test waits, so that only IDLE brings news.
            poll_seconds: 600,
            first_days: 1,
            ..Mail::default()
        }
    }

    pub(crate) fn maildir(&self) -> PathBuf {
        self.folder.path().join("mail")
    }

    /// A mail with this subject arrives.
    pub(crate) fn gets(&self, subject: &str) {
        self.got(&mail(subject), 0);
    }

    pub(crate) fn got(&self, mail: &str, days_ago: u64) {
        let name =
            format!("{}.test", 1_000_000_000 + self.delivered.fetch_add(1, Ordering::SeqCst));
        let draft = self.folder.path().join(&name);
        fs::write(&draft, mail).unwrap();
        fs::set_permissions(&draft, Permissions::from_mode(0o666)).unwrap();
        let arrived = SystemTime::now() - Duration::from_secs(days_ago * 86_400);
        File::open(&draft).unwrap().set_modified(arrived).unwrap();
        fs::rename(draft, self.maildir().join("new").join(name)).unwrap();
    }
}

pub(crate) fn mail(subject: &str) -> String {
    let id = format!("Message-ID: <{subject}@example.com>");
    format!("From: ana@example.com\r\n{id}\r\nSubject: {subject}\r\n\r\nWords\r\n")
}

impl Drop for Dovecot {
    fn drop(&mut self) {
        if self.process.try_wait().unwrap().is_none() {
            // A killed Dovecot would leave its children. It takes a second to end, which no test waits for.
            let stop = format!("kill {}", self.process.id());
            Command::new("sh").args(["-c", &stop]).status().unwrap();
        }
        if std::thread::panicking() {
            eprintln!("{}", fs::read_to_string(self.folder.path().join("log")).unwrap_or_default());
        }
        // It may still write while its folder is removed.
        (0..10).find(|_| fs::remove_dir_all(self.folder.path()).is_ok());
    }
}

fn config(path: &str, [imap, smtp, imaps, smtps]: [u16; 4], sink: u16, is_root: bool) -> String {
    let id =
        |flag| String::from_utf8(Command::new("id").arg(flag).output().unwrap().stdout).unwrap();
    let (user, group) = (id("-un"), id("-gn"));
    let (user, group) = if is_root { ("nobody", "nogroup") } else { (user.trim(), group.trim()) };
    format!(
        "base_dir = {path}/run
        state_dir = {path}/state
        log_path = {path}/log
        listen = 127.0.0.1
        hostname = mail.example.org
        protocols = imap submission
        default_login_user = {user}
        default_internal_user = {user}
        default_internal_group = {group}
        first_valid_uid = 1
        ssl_cert = <{path}/cert
        ssl_key = <{path}/key
        auth_failure_delay = 0
        mail_location = maildir:{path}/mail
        mail_fsync = never
        mailbox_idle_check_interval = 1s
        submission_relay_host = 127.0.0.1
        submission_relay_port = {sink}
        passdb {{\n driver = passwd-file\n args = {path}/users\n }}
        userdb {{\n driver = static\n args = uid={user} gid={group} home={path}/mail\n }}
        service anvil {{\n chroot =\n unix_listener anvil-auth-penalty {{\n mode = 0\n }}\n }}
        service imap-login {{\n chroot =
            inet_listener imap {{\n port = {imap}\n }}
            inet_listener imaps {{\n port = {imaps}\n }}
        }}
        service submission-login {{\n chroot =
            inet_listener submission {{\n port = {smtp}\n }}
            inet_listener submissions {{\n port = {smtps}\n ssl = yes\n }}
        }}"
    )
}
