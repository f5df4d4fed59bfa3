//! What operators learn about a call: its SIP trace, its audio quality, its verstat, and the copies for Homer.

use std::fs;
use std::net::{TcpStream, UdpSocket};
use std::path::PathBuf;
use std::process::{Child, Command};

use serde_json::{Value, json};

use crate::support::cluster::{Cluster, PHONE};
use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::side::picks_up;
use crate::support::softphone::Softphone;
use crate::support::{fresh_directory, get, program, wait_until};

const CALLER: &str = "+12025550101;verstat=TN-Validation-Passed";

const KEY: &str = "c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0";

const ENTRIES: &str = r#"
[[number]]
number = "201"
agent = "ana"
[[trunk]]
name = "carrier"
address = "sip:127.0.114.9:5090"
prefix = "8"
sources = ["127.0.114.9"]
"#;

/// A key in a stream that is declined, so that the audio stays plain.
fn offer_with_key(line: &mut Line) -> String {
    format!(
        "{}m=video 0 RTP/SAVP 31\r\na=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:{KEY}\r\n",
        line.sdp("sendrecv")
    )
}

/// Each message as its direction and the beginning of its text.
fn outline(trace: &Value, is_wanted: impl Fn(&Value) -> bool) -> Vec<String> {
    let messages =
        trace["messages"].as_array().unwrap().iter().filter(|message| is_wanted(message));
    let line = |of: &Value| {
        let first =
            of["text"].as_str().unwrap().trim_start_matches("SIP/2.0 ").split(' ').next().unwrap();
        format!("{} {first}", of["direction"].as_str().unwrap())
    };
    messages.map(line).collect()
}

#[test]
fn a_call_that_moved_has_one_trace_its_quality_and_its_verstat_until_the_caller_is_erased() {
    let mut cluster = Cluster::start_with("127.0.114.1", 15, |_, text| {
        text.replace("answers_on = \"phone\"", "answers_on = \"phone\"\nalways_ready = true")
            + ENTRIES
    });
    let admin = Person::at(cluster.http(3), "admin");
    let mut ana = Line::at(PHONE.parse().unwrap(), cluster.sip(1));
    let mut caller = Line::new("127.0.114.9", cluster.sip(1));
    let offer = offer_with_key(&mut caller);
    caller.calls(CALLER, "201", &offer);
    picks_up(&mut ana);
    let audio = caller.is_told(200).audio();
    caller.acks("");
    admin.sees("calls", "/items/0/variables/caller_verstat", "passed");
    let call = admin.gets("calls")["items"][0]["id"].as_str().unwrap().to_owned();
    let nowhere = UdpSocket::bind("127.0.114.9:0").unwrap();
    for packet in 0..100 {
        caller.speaks(if packet % 10 == 5 { nowhere.local_addr().unwrap() } else { audio }, 0x10);
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    ctl(&cluster, &["drain", "1"]);
    crate::drain::hangs_up(&mut caller);
    ana.is_hung_up();
    quality_is_stored(&cluster, &admin, &call);

    let path = format!("calls/{call}/sip-trace");
    let trace = admin.gets(&path);
    let before = outline(&trace, |message| message["node"] == 1);
    let after = outline(&trace, |message| message["node"] != 1);
    for (seen, expected) in [
        (&before, "in INVITE,out INVITE,in 200,out 200,in ACK,out ACK"),
        (&after, "in BYE,out 200,out BYE,in 200"),
    ] {
        assert!(expected.split(',').all(|one| seen.iter().any(|it| it == one)), "{seen:?}");
    }
    assert_eq!((&trace["unreachable_nodes"], &trace["expired_nodes"]), (&json!([]), &json!([])));
    let printed = ctl(&cluster, &["trace", &call]);
    assert!(printed.contains("inline:XXXX") && !printed.contains(KEY), "{printed}");
    assert!(
        printed.contains(&format!(
            "node 1 udp {} -> {}\nINVITE ",
            caller.address(),
            cluster.sip(1)
        )),
        "{printed}"
    );
    assert_eq!(Person::at(cluster.http(3), "sue").tries("GET", &path, "").0, 403);
    assert_eq!(
        get(cluster.http(1), &format!("/node/v1/sip-traces/{call}"), Some(&admin.token)).unwrap().0,
        401
    );
    cluster.nodes[0].kill();
    assert_eq!(admin.gets(&path)["unreachable_nodes"], json!([1]));
    erasure_removes_traces(&cluster, &admin, &path);
}

/// The caller lost a tenth of the packets, and ana sent none.
fn quality_is_stored(cluster: &Cluster, admin: &Person, call: &str) {
    let path = format!("calls/{call}/audio-quality");
    admin.sees(&path, "/legs/1/agent", "ana");
    let quality = Person::at(cluster.http(3), "ana").gets(&path);
    let (caller, ana) = (&quality["legs"][0], &quality["legs"][1]);
    assert_eq!(
        json!([
            caller["trunk"],
            caller["codec"],
            caller["packets_received"],
            caller["loss_percent"],
            ana["mos"]
        ]),
        json!(["carrier", "PCMU", 90, 10.0, null])
    );
    assert!((3.2..3.37).contains(&quality["mos"].as_f64().unwrap()), "{quality}");
    assert_eq!(Person::at(cluster.http(3), "ben").tries("GET", &path, "").0, 404);
    assert_eq!(cluster.metric(1, "tandem_audio_mos_bucket{party=\"trunk\",le=\"3.6\"}"), Some(1.0));
    let rows = &admin.gets("reports/audio-quality")["items"];
    assert_eq!(
        json!([rows[0]["agent"], rows[0]["silent"], rows[1]["trunk"], rows[1]["poor"]]),
        json!(["ana", 1, "carrier", 1])
    );
}

/// The trace of a second call shows that the memory is cleared.
fn erasure_removes_traces(cluster: &Cluster, admin: &Person, path: &str) {
    let mut other = Line::new("127.0.114.8", cluster.sip(2));
    let offer = other.sdp("sendrecv");
    other.calls(&CALLER.replace("0101", "0199"), "echo", &offer);
    let answer = other.repeats_until(&[200], A_MINUTE);
    other.goes_on(&answer);
    other.acks("");
    other.hangs_up();
    admin.sees("cdrs", "/items/0/to", "echo");
    let record = &admin.gets("cdrs")["items"][0];
    assert_eq!(record["variables"], json!({}), "verstat counts only from a trunk");
    let second = format!("calls/{}/sip-trace", record["call"].as_str().unwrap());
    admin.sees(&second, "/messages/0/node", 2);

    let zelda = "customers/00000000000000a1";
    let body =
        json!({ "name": "Zelda", "contacts": [{ "channel": "phone", "address": "+12025550101" }] });
    assert_eq!(admin.tries("PUT", zelda, &body.to_string()).0, 200);
    let version = json!({ "version": admin.gets(zelda)["version"] });
    admin.tries("POST", &format!("{zelda}/erase?background=true"), &version.to_string());
    admin.sees(path, "/reason/code", "sip-trace-erased");
    admin.sees(&second, "/expired_nodes", json!([2, 3]));
    assert_eq!(admin.gets(&second)["messages"], json!([]));
}

fn ctl(cluster: &Cluster, words: &[&str]) -> String {
    let mut command = Command::new(program());
    command.args(["ctl", "--server", &format!("http://{}", cluster.http(3))]).args(words);
    let output = command.env("TANDEM_PASSWORD", "admin").output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// Logs the SIP message in each HEP packet.
const SIPCAPTURE: &str = r#"#!KAMAILIO
debug=0
children=1
tcp_children=1
auto_aliases=no
listen=127.0.114.22:9060
loadmodule "pv.so"
loadmodule "xlog.so"
loadmodule "db_text.so"
loadmodule "sipcapture.so"
modparam("sipcapture", "db_url", "text://FOLDER")
modparam("sipcapture", "capture_on", 1)
modparam("sipcapture", "hep_capture_on", 1)
request_route { xlog("L_ERR", "$rm $pr $si:$sp\n$mb\n"); drop; }
reply_route { xlog("L_ERR", "$rs $rm $pr $si:$sp\n"); drop; }
"#;

/// Logs the other chunks instead.
const CHUNKS: &str = r#"modparam("sipcapture", "nonsip_hook", 1)
event_route[sipcapture:request] {
    xlog("L_ERR", "HEP$hep(version) $hep(0x003):$hep(0x007) > $hep(0x004):$hep(0x008) type $hep(0x00b) node $hep(0x00c)\n");
}
"#;

/// The process and its log.
struct Kamailio(Child, PathBuf);

impl Kamailio {
    fn start(more: &str) -> Self {
        let folder = fresh_directory("sipcapture");
        let (place, log) = (folder.to_str().unwrap(), folder.join("log"));
        fs::write(folder.join("cfg"), SIPCAPTURE.replace("FOLDER", place) + more).unwrap();
        let mut command = Command::new("kamailio");
        command.args([
            "-f",
            &format!("{place}/cfg"),
            "-Y",
            place,
            "-DD",
            "-E",
            "-m",
            "16",
            "-M",
            "4",
        ]);
        command.stdout(std::process::Stdio::null()).stderr(fs::File::create(&log).unwrap());
        let kamailio = Self(command.spawn().expect("kamailio is installed"), log);
        wait_until("Kamailio listens", A_MINUTE, || {
            TcpStream::connect("127.0.114.22:9060").is_ok()
        });
        kamailio
    }

    fn logs(&self, text: &str) {
        wait_until(text, A_MINUTE, || {
            String::from_utf8_lossy(&fs::read(&self.1).unwrap()).contains(text)
        });
    }
}

impl Drop for Kamailio {
    fn drop(&mut self) {
        // Its first process ends the others, unless it is killed.
        let _ = rustix::process::kill_process(
            rustix::process::Pid::from_child(&self.0),
            rustix::process::Signal::TERM,
        );
        let _ = self.0.wait();
    }
}

#[test]
fn kamailio_reads_the_hep_copies_and_finds_no_secret() {
    let kamailio = Kamailio::start("");
    let entries = "[[number]]\nnumber = \"echo\"\necho = true\n[[agent]]\nid = \"ana\"\nphone_password = \"ana\"\n";
    let node = Inside::start_with("127.0.114.21", "hep = \"127.0.114.22:9060\"", entries, &[]);
    let _phone = Softphone::of_agent("ana", "127.0.114.23", node.sip(), 440.0);
    let mut caller = Line::at("127.0.114.24:5070".parse().unwrap(), node.sip());
    let offer = offer_with_key(&mut caller);
    caller.calls("zelda", "echo", &offer);
    caller.is_told(200);
    caller.acks("");
    kamailio.logs("REGISTER udp 127.0.114.23:5060");
    kamailio.logs("200 INVITE udp 127.0.114.21:5060");
    kamailio.logs(&format!("response=\"{}\"", "X".repeat(32)));
    kamailio.logs(&format!("inline:{}\r\n", "X".repeat(KEY.len())));

    drop(kamailio);
    let kamailio = Kamailio::start(CHUNKS);
    // The first copy may fail, if one was refused while nobody listened.
    caller.presses('1');
    caller.hangs_up();
    kamailio.logs("HEP3 127.0.114.24:5070 > 127.0.114.21:5060 type 1 node 1");
    kamailio.logs("HEP3 127.0.114.21:5060 > 127.0.114.24:5070 type 1 node 1");
}
