//! baresip as a person's phone: it plays a tone for a voice, and keeps what it hears.
//!
//! An agent's phone registers and answers by itself; a caller's only calls.

use std::fs;
use std::io::Write as _;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use super::network::Host;
use super::person::A_MINUTE;
use super::{fresh_directory, wait_until};

/// Samples a second of G.711, which is all that these phones speak.
const RATE: f64 = 8_000.0;

/// Half a second of what was heard.
const LATELY_BYTES: usize = 8_000;

/// How much of what is heard has to be the tone: three may speak at once.
const HEARD_SHARE: f64 = 0.15;

pub struct Softphone {
    child: Child,
    home: PathBuf,
}

impl Softphone {
    /// The phone of this agent, whose password is the name. Each phone has an address of its own:
    /// baresip takes several ports, and those of 127.0.0.1 are everybody's.
    pub fn of_agent(name: &str, address: &str, node: SocketAddr, hertz: f64) -> Self {
        let account = format!("auth_user={name};auth_pass={name};answermode=auto;regint=60");
        Self::start((name, &account), address, node, hertz)
    }

    /// The same, but it rings until `/accept` is typed.
    pub fn manual(name: &str, address: &str, node: SocketAddr, hertz: f64) -> Self {
        let account = format!("auth_user={name};auth_pass={name};regint=60");
        Self::start((name, &account), address, node, hertz)
    }

    /// The phone of this agent on another machine, over `udp` or `tcp`.
    pub fn of_agent_on(
        host: &Host,
        name: &str,
        node: SocketAddr,
        transport: &str,
        hertz: f64,
    ) -> Self {
        let account = format!("auth_user={name};auth_pass={name};answermode=auto;regint=60");
        let to = format!("{node};transport={transport}");
        Self::start_under(&host.within(), (name, &account), &host.address, &to, hertz)
    }

    /// The same, but it rings until `/accept` is typed. Over `tls` it insists on SRTP.
    pub fn manual_on(
        host: &Host,
        name: &str,
        node: SocketAddr,
        transport: &str,
        hertz: f64,
    ) -> Self {
        let account = format!("auth_user={name};auth_pass={name};regint=60");
        let to = format!("{node};transport={transport}");
        Self::start_under(&host.within(), (name, &account), &host.address, &to, hertz)
    }

    /// A phone on another machine that only calls.
    pub fn of_caller_on(
        host: &Host,
        number: &str,
        node: SocketAddr,
        transport: &str,
        hertz: f64,
    ) -> Self {
        let to = format!("{node};transport={transport}");
        Self::start_under(&host.within(), (number, "regint=0"), &host.address, &to, hertz)
    }

    /// A phone that only calls.
    pub fn of_caller(number: &str, address: &str, node: SocketAddr, hertz: f64) -> Self {
        Self::start((number, "regint=0"), address, node, hertz)
    }

    fn start(account: (&str, &str), address: &str, node: SocketAddr, hertz: f64) -> Self {
        Self::start_under(&[], account, address, &node.to_string(), hertz)
    }

    /// By a program that begins with these words and starts the phone.
    fn start_under(
        within: &[String],
        (name, account): (&str, &str),
        address: &str,
        node: &str,
        hertz: f64,
    ) -> Self {
        let home = fresh_directory(name);
        let voice = voice(&home, hertz);
        let config = format!(
            "module_path /usr/lib/baresip/modules\nsip_listen {address}:5060\n\
             net_interface {address}\naudio_source aufile,{}\naudio_alert aufile,/dev/null\n\
             snd_path {}\nmodule stdio.so\nmodule g711.so\nmodule aufile.so\nmodule sndfile.so\n\
             module srtp.so\nmodule account.so\nmodule menu.so\n",
            voice.display(),
            home.display(),
        );
        fs::write(home.join("config"), config).unwrap();
        let srtp = if node.ends_with("=tls") { ";mediaenc=srtp-mand" } else { "" };
        let account = format!("<sip:{name}@{node}>;{account}{srtp};audio_codecs=pcma,pcmu\n");
        fs::write(home.join("accounts"), account).unwrap();
        fs::write(home.join("contacts"), "").unwrap();
        let log = fs::File::create(home.join("phone.log")).unwrap();
        let words: Vec<_> = within.iter().map(String::as_str).chain(["baresip"]).collect();
        let child = Command::new(words[0])
            .args(&words[1..])
            .args(["-f".as_ref(), home.as_os_str()])
            .stdin(Stdio::piped())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .expect("baresip is installed (make test installs it)");
        Self { child, home }
    }

    /// Keys during a call, or a command: `/dial sip:sales@127.0.0.1` and a line's end.
    pub fn types(&mut self, keys: &str) {
        let keyboard = self.child.stdin.as_mut().expect("stdin is a pipe");
        keyboard.write_all(keys.as_bytes()).unwrap();
        keyboard.flush().unwrap();
    }

    /// Waits until the tone is, or is not, in what comes from now on. Who is sent nothing for a second does
    /// not hear it either.
    pub fn hears(&self, hertz: f64, is_there: bool) {
        until_heard(&self.home, || self.heard(), hertz, is_there);
    }

    /// Waits until somebody speaks in what comes from now on.
    pub fn hears_a_voice(&self) {
        let mut since = self.heard().len();
        wait_until("the phone hears a voice", A_MINUTE, || {
            let heard = self.heard();
            since = since.min(heard.len());
            let samples = heard[since & !1..].as_chunks::<2>().0.iter();
            let loud = samples.filter(|two| i16::from_le_bytes([two[0], two[1]]).abs() > 2_000);
            loud.count() > 1_000
        });
    }

    /// How often it has rung.
    pub fn calls_offered(&self) -> usize {
        self.log().matches("Incoming call").count()
    }

    /// Whether a call that it was in is over, whoever has ended it.
    pub fn has_ended_a_call(&self) -> bool {
        self.log().contains("session closed")
    }

    /// What it has printed.
    pub fn log(&self) -> String {
        fs::read_to_string(self.home.join("phone.log")).unwrap()
    }

    /// What the present call brought, as baresip writes it; nothing before the first.
    fn heard(&self) -> Vec<u8> {
        let files = fs::read_dir(&self.home).unwrap().map(|entry| entry.unwrap().path());
        let is_heard = |file: &PathBuf| file.to_string_lossy().ends_with("-dec.wav");
        let written = |file: &PathBuf| Path::metadata(file).and_then(|data| data.modified()).ok();
        files
            .filter(is_heard)
            .max_by_key(written)
            .map_or(Vec::new(), |file| fs::read(file).unwrap())
    }
}

impl Drop for Softphone {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Three minutes of a tone, which a phone says instead of a voice.
pub fn voice(home: &Path, hertz: f64) -> PathBuf {
    let voice = home.join("voice.wav");
    let made = Command::new("sox")
        .args(["-r", "8000", "-n", "-c", "1", "-b", "16"])
        .arg(&voice)
        .args(["synth", "180", "sine", &hertz.to_string(), "vol", "0.4"])
        .status();
    assert!(made.unwrap().success());
    voice
}

/// Waits until the tone is, or is not, in what a phone keeps of its call: samples of 16 bits, 8,000 a second.
pub fn until_heard(phone: &Path, heard: impl Fn() -> Vec<u8>, hertz: f64, is_there: bool) {
    let mut since = heard().len();
    let (begun, mut reports) = (Instant::now(), 0);
    let what = format!("{} hears {hertz} Hz: {is_there}", phone.display());
    wait_until(&what, A_MINUTE, || {
        let heard = heard();
        // The phone may have begun another file.
        since = since.min(heard.len());
        if heard.len() < since + LATELY_BYTES {
            return !is_there && begun.elapsed() > Duration::from_secs(1);
        }
        let lately = &heard[(heard.len() - LATELY_BYTES) & !1..];
        let samples = lately.as_chunks::<2>().0.iter();
        let samples = samples.map(|two| f64::from(i16::from_le_bytes([two[0], two[1]])));
        let samples: Vec<_> = samples.collect();
        // A failure then tells silence from another sound, and both from a file that no longer grows.
        if begun.elapsed().as_secs() > 5 + reports {
            reports += 1;
            let peak = samples.iter().copied().fold(0.0, f64::max);
            let crossings = samples.windows(2).filter(|two| two[0] * two[1] < 0.0).count();
            eprintln!("{} bytes, lately about {crossings} Hz with a peak of {peak}", heard.len());
        }
        (share(&samples, hertz) > HEARD_SHARE) == is_there
    });
}

/// How much of the signal's power is at this frequency, in windows of 20 ms (Goertzel 1958).
pub fn share(samples: &[f64], hertz: f64) -> f64 {
    let step = 2.0 * (std::f64::consts::TAU * hertz / RATE).cos();
    let (mut at_tone, mut all) = (0.0, 1.0);
    for window in samples.as_chunks::<160>().0 {
        let (mut last, mut before) = (0.0, 0.0);
        for sample in window {
            (last, before) = (sample + step * last - before, last);
            all += sample * sample;
        }
        at_tone += (last * last + before * before - step * last * before) / 80.0;
    }
    at_tone / all
}
