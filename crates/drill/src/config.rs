//! The configuration of the cluster under test: files in the drill's folder, made for its cast.

use std::fmt::Write as _;
use std::fs;
use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use tandem_media::wav;
use tandem_settings::config::types::Secret;
use tandem_settings::passwords::hash as hash_password;

use super::addresses::{Addresses, NODES};
use super::audio::rising_tone;
use super::cast::Cast;
use super::encryption::TLS_PORT;
use super::means::Means;
use super::phases::{AT_HOME, Dials, KEYS, PATIENT, Person, SUPERVISED, URGENT};

/// The password of everybody who logs in. The nodes are on loopback and end with the drill.
pub(crate) const PASSWORD: &str = "drill";

/// Who sees everything.
pub(crate) const SUPERVISOR: &str = "observer";

/// Who moves the leadership.
pub(crate) const ADMINISTRATOR: &str = "operator";

/// How long the rising tone lasts; no drill is longer.
const TONE_SECONDS: u32 = 115;

/// The queues, and whether their conversations are recorded.
const QUEUES: [(&str, bool); 14] = [
    (URGENT, false),
    (PATIENT, false),
    ("bridge", false),
    ("recorded", true),
    ("offer", false),
    ("phonehold", false),
    ("desk", false),
    ("transfer", false),
    ("consult", false),
    ("conference", false),
    (SUPERVISED, false),
    (AT_HOME, false),
    ("wait", false),
    ("probe", false),
];

pub(crate) const SIP_PORT: u16 = 5060;
pub(crate) const HTTP_PORT: u16 = 8080;
pub(crate) const CLUSTER_PORT: u16 = 7000;

/// The secret of the nodes.
pub(crate) const SECRET: &str = "for this drill only";

/// Writes everything into `folder`; the files of the nodes' configurations. Of all nodes the first
/// `with_calls` have calls, and the others are witnesses.
pub(crate) fn write(
    folder: &Path,
    (addresses, with_calls): (Addresses, usize),
    cast: &Cast,
    web: SocketAddr,
) -> io::Result<Vec<PathBuf>> {
    fs::create_dir_all(folder.join("flows"))?;
    fs::create_dir_all(folder.join("prompts"))?;
    addresses.means.write(folder)?;
    let tone = tone_file();
    fs::write(folder.join("prompts/rise.wav"), &tone)?;
    fs::write(folder.join("music.wav"), &tone)?;
    for (name, text) in flows(web) {
        fs::write(folder.join(format!("flows/{name}.toml")), text)?;
    }
    let shared = shared(cast, &hash_password(&Secret::new(PASSWORD)));
    let file = |node: usize| {
        let file = folder.join(format!("node{}.toml", node + 1));
        let shared = if node < with_calls { shared.as_str() } else { "" };
        fs::write(&file, format!("{}{shared}", own(folder, (addresses, with_calls), node)))?;
        Ok(file)
    };
    (0..NODES).map(file).collect()
}

fn tone_file() -> Vec<u8> {
    let samples = rising_tone(TONE_SECONDS);
    let mut file = wav::header(8_000, 1, samples.len() as u64 * 2).to_vec();
    file.extend(samples.iter().flat_map(|sample| sample.to_le_bytes()));
    file
}

fn flows(web: SocketAddr) -> [(&'static str, String); 4] {
    let play = "[steps.play]\ndo = \"play\"\nprompts = { file = \"rise.wav\" }\n\
                barge_in = false\nnext = \"end\"\n\n[steps.end]\ndo = \"hang_up\"\n\n";
    let wrong = "[steps.wrong]\ndo = \"hang_up\"\ncause = \"failure\"\n";
    let begin = |next: &str| {
        format!("start = \"pick_up\"\n\n[steps.pick_up]\ndo = \"answer\"\nnext = \"{next}\"\n\n")
    };
    let digits = format!(
        "{}[steps.ask]\ndo = \"collect\"\nvariable = \"keys\"\ndigits_min = 4\ndigits_max = 4\n\
         terminator = \"\"\nfirst_digit_ms = 60000\nretries = 0\nnext = \"which\"\n\
         on_failure = \"wrong\"\n\n[steps.which]\ndo = \"branch\"\n\
         cases = [{{ variable = \"keys\", equals = \"{KEYS}\", next = \"play\" }}]\n\
         otherwise = \"wrong\"\n\n{play}{wrong}",
        begin("ask")
    );
    let asks = format!(
        "{}[steps.ask]\ndo = \"http\"\nurl = \"http://{web}/?caller={{caller_number}}\"\n\
         timeout_ms = 30000\non_ok = \"play\"\non_error = \"wrong\"\n\n{play}{wrong}",
        begin("ask")
    );
    // Who was not answered yet would be refused, and not called back.
    let home = format!(
        "start = \"music\"\n\n[steps.music]\ndo = \"music\"\nseconds = 1\nnext = \"let_go\"\n\n\
         [steps.let_go]\ndo = \"call_back\"\non_failure = \"wrong\"\n\n{wrong}"
    );
    let prompt = format!("{}{play}", begin("play"));
    [("prompt", prompt), ("digits", digits), ("web", asks), (AT_HOME, home)]
}

/// Where a node has its data.
pub(crate) fn data(folder: &Path, node: usize) -> PathBuf {
    folder.join(format!("data{}", node + 1))
}

/// What is different at each node.
pub(crate) fn own(
    folder: &Path,
    (addresses, with_calls): (Addresses, usize),
    node: usize,
) -> String {
    let (ip, service) = (addresses.node(node), addresses.service(node));
    let mut text = format!(
        "[node]\nid = {}\ndata = {:?}\ndrain_seconds = 0\n\n\
         [http]\nlisten = \"{ip}:{HTTP_PORT}\"\n\n",
        node + 1,
        data(folder, node),
    );
    if node < with_calls {
        let tls = if matches!(addresses.means, Means::Encrypted | Means::Cloud) {
            format!("tls_port = {TLS_PORT}\n")
        } else {
            String::new()
        };
        let (bound, advertised, music) = if addresses.means == Means::Cloud {
            (ip, format!("advertised = \"{service}\"\n"), "")
        } else {
            (service, String::new(), "music = \"music.wav\"\n")
        };
        let _ = write!(
            text,
            "[sip]\n{tls}{advertised}udp = [\"{bound}:{SIP_PORT}\"]\ntcp = [\"{bound}:{SIP_PORT}\"]\n\n\
             [media]\ncodecs = [\"pcmu\"]\n{music}\n"
        );
    }
    let _ = write!(text, "[cluster]\nlisten = \"{ip}:{CLUSTER_PORT}\"\nsecret = \"{SECRET}\"\n\n");
    if addresses.is_fast {
        text.push_str("failover = \"fast\"\n\n");
    }
    if node < with_calls {
        text.push_str(&addresses.means.section(folder));
    }
    for member in 0..NODES {
        let ip = addresses.node(member);
        let role = if member < with_calls { "calls" } else { "witness" };
        let _ = write!(
            text,
            "[[cluster.member]]\nid = {}\naddress = \"{ip}:{CLUSTER_PORT}\"\n\
             http = \"{ip}:{HTTP_PORT}\"\nrole = \"{role}\"\n\n",
            member + 1
        );
        if addresses.means == Means::Sites {
            let _ = writeln!(text, "site = \"site{}\"\n", member + 1);
        }
    }
    text
}

/// What is the same at all nodes.
fn shared(cast: &Cast, hash: &str) -> String {
    let mut text = String::from(
        "[flows]\ndirectory = \"flows\"\n\n[prompts]\ndirectory = \"prompts\"\n\n\
         [[number]]\nnumber = \"echo\"\necho = true\n\n",
    );
    for flow in ["prompt", "digits", "web"] {
        let _ = write!(text, "[[number]]\nnumber = \"{flow}\"\nflow = \"{flow}\"\n\n");
    }
    for (number, target) in &cast.targets {
        let _ = write!(
            text,
            "[[number]]\nnumber = \"{number}\"\ntarget = \"sip:{number}@{target}\"\n\n"
        );
    }
    for (queue, record) in QUEUES {
        // Who asks for a decision is answered by the agent and not by the queue: the answer then
        // says when the decision was carried out.
        let answer = queue != "probe" && queue != "offer";
        let priority = if queue == URGENT { 5 } else { 0 };
        let waiting = if queue == AT_HOME { "waiting_flow = \"home\"\n" } else { "" };
        let _ = write!(
            text,
            "[[number]]\nnumber = \"{queue}\"\nqueue = \"{queue}\"\n\n\
             [[queue]]\nid = \"{queue}\"\nring_seconds = 120\nwrap_up_seconds = 0\n\
             answer = {answer}\nrecord = {record}\npriority = {priority}\n{waiting}\n"
        );
    }
    for agent in &cast.agents {
        let way_in = if agent.desk {
            format!("password_hash = \"{hash}\"")
        } else {
            "always_ready = true".to_owned()
        };
        let role = if agent.is_supervisor() { "supervisor" } else { "agent" };
        let _ = write!(
            text,
            "[[agent]]\nid = \"{0}\"\nqueues = {1:?}\ndevice = \"sip:{0}@{2}\"\nrole = \"{role}\"\n\
             {way_in}\n\n",
            agent.id, agent.queues, agent.phone
        );
    }
    text + &people(cast) + &observers(hash)
}

/// Those who are called directly, each with their number.
fn people(cast: &Cast) -> String {
    let mut text = String::new();
    for (index, call) in cast.calls.iter().enumerate() {
        let Dials::Person(person) = call.plan.dials else { continue };
        let (id, phone) = (&call.dials, format!("phone{index:04}"));
        let keys = match person {
            Person::OnMobile => format!("mobile = '8{index:04}555'\nalways_ready = true"),
            Person::HasVoicemail => "voicemail = true".to_owned(),
            Person::Forwards => format!("forward_signed_out = '{phone}'"),
        };
        let _ = write!(
            text,
            "[[number]]\nnumber = '{id}'\nagent = '{id}'\n\n[[agent]]\nid = '{id}'\n{keys}\n\n"
        );
        let is_mobile = |(number, _): &&(String, _)| person == Person::OnMobile && *number == phone;
        if let Some((_, address)) = cast.targets.iter().find(is_mobile) {
            // A callee tells the calls apart by the number that it is shown.
            let _ = write!(
                text,
                "[[trunk]]\nname = '{phone}'\naddress = 'sip:{address}'\nprefix = '8{index:04}'\nshows = '{}'\n\n",
                call.number
            );
        }
    }
    if !text.is_empty() {
        // With a voice, each round would wait ten seconds for the voicemail's greeting to end.
        text.push_str("[speech]\ncommand = 'false'\n\n");
    }
    text
}

/// The supervisor and the administrator, with this hash of their password.
pub(crate) fn observers(hash: &str) -> String {
    let mut text = String::new();
    for (name, role) in [(SUPERVISOR, "supervisor"), (ADMINISTRATOR, "administrator")] {
        let _ = write!(
            text,
            "[[agent]]\nid = \"{name}\"\npassword_hash = \"{hash}\"\nrole = \"{role}\"\n\n"
        );
    }
    text
}

#[cfg(test)]
mod tests {
    use tandem_settings::config::Config;

    use super::*;

    #[test]
    fn a_node_takes_what_is_written() {
        let folder = tempfile::tempdir().unwrap();
        let addresses = Addresses { first: 31, means: Means::Loopback, is_fast: true };
        let cast = Cast::new(addresses, None, 26).unwrap();
        let web = "127.0.0.43:9".parse().unwrap();
        let files = write(folder.path(), (addresses, 2), &cast, web).unwrap();
        assert!(Config::load(&files[2]).unwrap().is_witness());
        for file in &files[..2] {
            let config = Config::load(file).unwrap();
            assert_eq!(config.queue.len(), QUEUES.len());
            assert_eq!(config.agent.iter().filter(|agent| agent.always_ready).count(), 18);
        }
    }
}
