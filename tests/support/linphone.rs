//! linphone as a person's phone, as it comes: it prefers Opus and answers by itself.
//!
//! Owns its process and its folder. It plays a tone for a voice, and keeps what it hears.

use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use super::fresh_directory;
use super::network::Host;
use super::softphone::{until_heard, voice};

pub struct Linphone {
    child: Child,
    home: PathBuf,
}

impl Linphone {
    /// The phone of this agent, whose password is the name, on a machine of its own, over `udp` or `tcp`.
    pub fn of_agent_on(host: &Host, name: &str, node: &str, transport: &str, hertz: f64) -> Self {
        Self::start(host, (name, node), (transport, "sip_port=5060"), hertz)
    }

    /// The same over UDP, but it rings until it is told what to do.
    pub fn manual_on(host: &Host, name: &str, node: &str, hertz: f64) -> Self {
        let mut phone = Self::of_agent_on(host, name, node, "udp", hertz);
        phone.types("autoanswer disable");
        phone
    }

    /// The same over TCP, with UDP switched off.
    pub fn tcp_only_on(host: &Host, name: &str, node: &str, hertz: f64) -> Self {
        Self::start(host, (name, node), ("tcp", "sip_port=0"), hertz)
    }

    /// The same over TLS. It checks the node's certificate, and insists on SRTP.
    pub fn encrypted_on(host: &Host, account: (&str, &str), authority: &Path, hertz: f64) -> Self {
        let settings = format!(
            "sip_port=0\nsip_tls_port=-1\nroot_ca={}\nverify_server_cn=0\nmedia_encryption=srtp\nmedia_encryption_mandatory=1",
            authority.display()
        );
        Self::start(host, account, ("tls", &settings), hertz)
    }

    fn start(
        host: &Host,
        (name, node): (&str, &str),
        (transport, settings): (&str, &str),
        hertz: f64,
    ) -> Self {
        let home = fresh_directory(name);
        // It does not start without the folder of its database.
        fs::create_dir_all(home.join(".local/share/linphone")).unwrap();
        let voice = voice(&home, hertz);
        let config = format!(
            "[sip]\n{settings}\nsip_tcp_port=5060\ndefault_proxy=0\n\
             [proxy_0]\nreg_proxy=<sip:{node};transport={transport}>\nreg_identity=<sip:{name}@{node}>\n\
             reg_expires=60\nreg_sendregister=1\n\
             [auth_info_0]\nusername={name}\npasswd={name}\ndomain={node}\n"
        );
        fs::write(home.join("config"), config).unwrap();
        let log = fs::File::create(home.join("log")).unwrap();
        let within = host.within();
        let mut child = Command::new(&within[0])
            .args(&within[1..])
            .args(["linphonec", "-a", "-c"])
            .arg(home.join("config"))
            .env("HOME", &home)
            .stdin(Stdio::piped())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .expect("linphone is installed (make test installs it)");
        let (voice, heard) = (voice.display(), home.join("heard.wav"));
        let files = format!("soundcard use files\nplay {voice}\nrecord {}\n", heard.display());
        child.stdin.as_mut().expect("stdin is a pipe").write_all(files.as_bytes()).unwrap();
        Self { child, home }
    }

    /// Ends its call.
    pub fn hangs_up(&mut self) {
        self.types("terminate");
    }

    /// A command of linphonec.
    pub fn types(&mut self, command: &str) {
        writeln!(self.child.stdin.as_mut().expect("stdin is a pipe"), "{command}").unwrap();
    }

    /// Waits until the tone is, or is not, in what comes from now on.
    pub fn hears(&self, hertz: f64, is_there: bool) {
        until_heard(&self.home, || self.heard(), hertz, is_there);
    }

    /// Whether its screen has shown this word.
    pub fn said(&self, word: &str) -> bool {
        fs::read_to_string(self.home.join("log")).unwrap().contains(word)
    }

    /// What the call brought, at 8,000 samples a second: it keeps as many as the codec has.
    fn heard(&self) -> Vec<u8> {
        let file = fs::read(self.home.join("heard.wav")).unwrap_or_default();
        let Some((header, samples)) = file.split_at_checked(44) else { return Vec::new() };
        let rate = u32::from_le_bytes(header[24..28].try_into().unwrap());
        let every = usize::try_from(rate / 8_000).unwrap().max(1);
        samples.as_chunks::<2>().0.iter().step_by(every).flatten().copied().collect()
    }
}

impl Drop for Linphone {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
