//! A provider made of Kamailio and rtpengine, which asks for a client certificate and for SRTP.

use std::fs;
use std::io::{ErrorKind, Read as _, Write as _};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command};

use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use serde_json::json;

use crate::fax::peers::Gateway;
use crate::support::line::Line;
use crate::support::network::Network;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, program, wait_until};

const NODE: &str = "127.0.37.2";
const PROVIDER: &str = "127.0.37.3";
const CLIENT: &str = "tls_certificate = 'client.pem'\ntls_key = 'client.key'";

/// It connects TLS and SRTP on our side with a plain phone on the other.
const ROUTES: &str = r#"
modparam("tls", "config", "FOLDER/tls.cfg")
modparam("rtpengine", "rtpengine_sock", "udp:127.0.37.3:2223")
request_route {
    if (is_method("OPTIONS")) { sl_send_reply("200", "OK"); exit; }
    if (has_totag()) { loose_route(); t_relay(); exit; }
    if (t_precheck_trans()) { t_check_trans(); exit; }
    if (proto == TLS) {
        if (!search_body("RTP/SAVP")) { sl_send_reply("488", "SRTP Only"); exit; }
        $du = "sip:127.0.37.4:5060;transport=udp";
        rtpengine_offer("RTP/AVP ICE=remove replace-session-connection");
    } else {
        $du = "sip:127.0.37.2:5061;transport=tls";
        rtpengine_offer("RTP/SAVP ICE=remove DTLS=off replace-session-connection");
    }
    record_route();
    t_relay();
}
onreply_route { if (has_body("application/sdp")) rtpengine_answer("ICE=remove replace-session-connection"); }
"#;

struct Kamailio(Child);

impl Kamailio {
    /// TLS is on the ports 5061 to 5069. The last has an expired certificate, and 5068 only TLS 1.2.
    fn start(folder: &Path) -> Self {
        let at = folder.display();
        let section = |name: &str, file: &str, method: &str| {
            format!(
                "[{name}]\nmethod = {method}\ncertificate = {at}/{file}.pem\nprivate_key = {at}/{file}.key\nca_list = {at}/ca.pem\nverify_certificate = yes\nrequire_certificate = yes\n"
            )
        };
        let sections = [
            section("server:default", "provider", "TLSv1.2+"),
            section("client:default", "provider", "TLSv1.2+"),
            section(&format!("server:{PROVIDER}:5068"), "provider", "TLSv1.2"),
            section(&format!("server:{PROVIDER}:5069"), "expired", "TLSv1.2+"),
        ];
        fs::write(folder.join("tls.cfg"), sections.concat()).unwrap();
        let listens: String =
            (5061..=5069).map(|port| format!("listen=tls:{PROVIDER}:{port}\n")).collect();
        let modules = ["tls", "tm", "tmx", "sl", "rr", "pv", "textops", "siputils", "rtpengine"];
        let modules = modules.map(|name| format!("loadmodule \"{name}.so\"\n")).concat();
        let routes = ROUTES.replace("FOLDER", &at.to_string());
        let config = format!(
            "#!KAMAILIO\nchildren=1\ntcp_children=1\nauto_aliases=no\nenable_tls=yes\nlisten=udp:{PROVIDER}:5060\n{listens}{modules}{routes}"
        );
        fs::write(folder.join("kamailio.cfg"), config).unwrap();
        let process = Command::new("kamailio")
            .args([
                "-DD",
                "-E",
                "--atexit=no",
                "-m",
                "64",
                "-Y",
                &at.to_string(),
                "-f",
                &format!("{at}/kamailio.cfg"),
            ])
            .stdout(std::process::Stdio::null())
            .stderr(fs::File::create(folder.join("kamailio.log")).unwrap())
            .spawn();
        let kamailio = Self(process.unwrap());
        wait_until("Kamailio listens", A_MINUTE, || TcpStream::connect((PROVIDER, 5069)).is_ok());
        // It listens seconds before it has loaded its certificates. Only then does it refuse what is not TLS.
        let mut probe = TcpStream::connect((PROVIDER, 5069)).unwrap();
        probe.set_read_timeout(Some(A_MINUTE)).unwrap();
        probe.write_all(b"This is no handshake.").unwrap();
        let refusal = probe.read(&mut [0]).map_err(|error| error.kind());
        assert_ne!(refusal, Err(ErrorKind::WouldBlock), "Kamailio does not answer");
        kamailio
    }
}

impl Drop for Kamailio {
    fn drop(&mut self) {
        // It ends its own processes when it is asked to.
        drop(Command::new("kill").arg(self.0.id().to_string()).status());
        drop(self.0.wait());
    }
}

fn write_certificates(folder: &Path) {
    let named = |name: &str, host: &str| {
        let mut params = CertificateParams::new([host.to_owned()]).unwrap();
        params.distinguished_name.push(DnType::CommonName, name);
        params
    };
    let mut authority = named("authority", "ca.example");
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let authority = CertifiedIssuer::self_signed(authority, KeyPair::generate().unwrap()).unwrap();
    // As Notepad saves it.
    fs::write(
        folder.join("saved.pem"),
        format!("\u{feff}{}", authority.pem().replace('\n', "\r\n")),
    )
    .unwrap();
    fs::write(folder.join("ca.pem"), authority.pem()).unwrap();
    for (name, host) in [
        ("node", NODE),
        ("client", NODE),
        ("stranger", NODE),
        ("provider", PROVIDER),
        ("expired", PROVIDER),
    ] {
        let (mut params, key) = (named(name, host), KeyPair::generate().unwrap());
        if name == "expired" {
            params.not_after = rcgen::date_time_ymd(2020, 1, 1);
        }
        let made = if name == "stranger" {
            params.self_signed(&key)
        } else {
            params.signed_by(&key, &authority)
        };
        fs::write(folder.join(format!("{name}.pem")), made.unwrap().pem()).unwrap();
        fs::write(folder.join(format!("{name}.key")), key.serialize_pem()).unwrap();
    }
}

fn start(folder: &Path, entries: &str) -> (Gateway, Kamailio, Node) {
    // This thread gets a network of its own, because both tests use the same addresses.
    let _network = Network::lay();
    write_certificates(folder);
    let config = format!(
        "[sip]\nudp = ['{NODE}:5060']\ntcp = []\ntls_port = 5061\n[http]\nlisten = '{NODE}:8080'\n\
         [https]\nplain = true\ncertificate = 'node.pem'\nkey = 'node.key'\n[[number]]\nnumber = 'echo'\necho = true\n\
         [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n{entries}"
    );
    fs::write(folder.join("node.toml"), config).unwrap();
    (
        Gateway::start(PROVIDER),
        Kamailio::start(folder),
        Node::start(&folder.join("node.toml"), &format!("{NODE}:8080")),
    )
}

#[test]
fn calls_to_and_from_a_provider_are_encrypted_and_its_plain_calls_are_refused() {
    let entries = format!(
        "[[trunk]]\nname = 'out'\naddress = 'sips:{PROVIDER}'\nsources = ['{PROVIDER}']\ntls_authority = 'saved.pem'\n{CLIENT}\n\
         [[number]]\nnumber = 'out'\ntarget = 'sip:5551@{PROVIDER};transport=tls'\n"
    );
    let _running = start(&fresh_directory("provider"), &entries);
    let [node, provider] = [NODE, PROVIDER].map(|ip| format!("{ip}:5060").parse().unwrap());
    let (mut inside, mut outside) =
        (Line::new("127.0.37.5", node), Line::at("127.0.37.4:5060".parse().unwrap(), provider));
    let (offer, answer) = (inside.sdp("sendrecv"), outside.sdp("sendrecv"));
    inside.calls("ana", "out", &offer);
    let invite = outside.is_invited();
    outside.answers(200, "", &answer);
    let answered = inside.is_told(200);
    inside.acks("");
    inside.speaks_until(answered.audio(), 0x21, || outside.has_heard(0x21));
    outside.speaks_until(invite.audio(), 0x22, || inside.has_heard(0x22));
    inside.hangs_up();

    let mut caller = Line::new("127.0.37.4", provider);
    let offer = caller.sdp("sendrecv");
    caller.calls("5552", "echo", &offer);
    let answered = caller.is_told(200);
    assert!(
        answered.header("Contact").ends_with(&format!("{NODE}:5061;transport=tls>")),
        "{answered:?}"
    );
    caller.hears_itself(answered.audio(), 0x23);

    let mut plain = Line::new(PROVIDER, node);
    plain.calls("5553", "echo", &offer);
    plain.is_told(403);
}

#[test]
fn the_test_of_a_trunk_and_ctl_name_the_reason_for_a_failure_of_tls() {
    let (folder, trusts) = (fresh_directory("provider"), "tls_authority = 'ca.pem'\n");
    let cases = [
        (format!("tls_authority = 'provider.pem'\ntls_name = 'pinned.example'\n{CLIENT}"), ""),
        (format!("tls_authority = 'stranger.pem'\n{CLIENT}"), "from an unknown authority"),
        (format!("{trusts}tls_name = 'other.example'\n{CLIENT}"), "is for another name"),
        (trusts.to_owned(), "asks for a client certificate"),
        (
            format!("{trusts}{}", CLIENT.replace("client.", "stranger.")),
            "does not trust our certificate",
        ),
        (
            format!("{trusts}{}", CLIENT.replace("client.", "expired.")),
            "our certificate has expired",
        ),
        (
            format!("{trusts}{}", CLIENT.replace("client.", "missing.")),
            "missing.pem cannot be read",
        ),
        (format!("{trusts}{CLIENT}"), ""),
        (format!("{trusts}{CLIENT}"), "its certificate has expired"),
    ];
    let trunks: String = (5061..).zip(&cases).map(|(port, (keys, _))| {
        format!("[[trunk]]\nname = 't{port}'\nprefix = '{port}'\naddress = 'sip:{PROVIDER}:{port};transport=tls'\n{keys}\n")
    }).collect();
    let (_rtpengine, _kamailio, node) = start(&folder, &trunks);
    let admin = Person::at(node.http, "admin");
    for (port, (_, reason)) in (5061..).zip(&cases) {
        let result = admin.posts(&format!("trunks/t{port}/test"), &json!({}));
        assert!(
            result["ok"] == reason.is_empty() && result.to_string().contains(reason),
            "{port}: {result}"
        );
    }
    an_unsaved_trunk_is_tested_with_its_own_certificates(&admin);
    wait_until("ctl names every reason", A_MINUTE, || {
        let words =
            ["ctl", "--server", &format!("http://{}", node.http), "--user", "admin", "trunks"];
        let output =
            Command::new(program()).args(words).env("TANDEM_PASSWORD", "admin").output().unwrap();
        cases.iter().all(|(_, reason)| String::from_utf8_lossy(&output.stdout).contains(reason))
    });
    wait_until("the alarm names the certificate", A_MINUTE, || {
        admin.gets("alarms").to_string().contains("trunk t5066: its client certificate has expired")
    });
    a_published_change_is_tested_on_a_new_connection(&admin);
    check_says_that_the_file_is_overridden(&folder.join("node.toml"), &node);
}

fn check_says_that_the_file_is_overridden(file: &Path, node: &Node) {
    fs::write(file, format!("[node]\ndata = {:?}\n", node.data)).unwrap();
    wait_until("check says that the file is overridden", A_MINUTE, || {
        let output =
            Command::new(program()).args(["check", "--config"]).arg(file).output().unwrap();
        String::from_utf8_lossy(&output.stdout).contains("a published configuration is in force")
    });
}

fn a_published_change_is_tested_on_a_new_connection(admin: &Person) {
    let present = admin.gets("configuration");
    let text = present["text"].as_str().unwrap().replace("provider.pem", "stranger.pem");
    let draft = json!({ "over": present["revision"], "note": "", "draft": { "text": text, "flows": present["flows"] } });
    let (status, answer) = admin.tries("PUT", "configuration", &draft.to_string());
    assert_eq!(status, 200, "{answer}");
    wait_until("the trunk that worked fails", A_MINUTE, || {
        admin.posts("trunks/t5061/test", &json!({})).to_string().contains("unknown authority")
    });
}

fn an_unsaved_trunk_is_tested_with_its_own_certificates(admin: &Person) {
    for (authority, finding) in
        [("stranger.pem", "unknown authority"), ("provider.pem", "answers OPTIONS")]
    {
        let trunk =
            json!({ "kind": "trunk", "id": "t5061", "value": { "tls_authority": authority } });
        let test = admin.posts("configuration/test", &trunk).to_string();
        assert!(test.contains(finding), "{test}");
    }
}
