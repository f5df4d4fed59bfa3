//! Every kind of outgoing HTTP, from a machine whose only way out is a real proxy that wants a password.

mod internet;

use std::fs;
use std::io::Write as _;
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_http::client::Server;
use tandem_store::Reader;

use self::internet::{Internet, PROXY_PASSWORD, WEB};
use crate::support::line::Line;
use crate::support::network::OUTSIDE;
use crate::support::person::{A_MINUTE, Person, presses};
use crate::support::s3::S3;
use crate::support::{Node, program, wait_until};

const URL_PASSWORD: &str = "url-password";

const BASE: &str = "
[sip]
udp = ['127.0.0.1:5060']
tcp = []
[http]
listen = '127.0.0.1:8080'
[[agent]]
id = 'admin'
password = 'admin'
role = 'administrator'
";

const SERVICES: &str = "
[https]
names = ['calls.example.com']
redirect = '127.0.0.1:8081'
acme = 'https://WEB:14000/dir'
[alarms]
webhook = 'http://WEB/alarms'
[model]
url = 'https://WEB/chat/completions'
[speech]
models = 'MODELS'
recognizer = { url = 'https://WEB/v1' }
synthesizer = { url = 'https://WEB/v1', voices = { en = 'anna' } }
[object_store]
files = 's3://tandem/files'
endpoint = 'https://WEB'
access_key = 'testing'
secret_key = 'testing'
[[queue]]
id = 'support'
[[number]]
number = 'flow'
flow = 'outside'
[[number]]
number = 'program'
service = 'program'
[[service]]
id = 'program'
secret = 'thirty-two bytes of a secret, or more'
webhook = 'https://WEB/program'
fallback = 'flow'
[[credential]]
id = 'crm'
kind = 'oauth2'
origins = ['http://WEB']
token_url = 'https://WEB/token'
client_id = 'tandem'
secret = 'secret'
[[identity_provider]]
id = 'company'
issuer = 'https://WEB'
link_domains = ['example.com']
client_id = 'tandem'
[[partner]]
id = 'province'
webhook = 'https://ana:URL_PASSWORD@WEB/partner'
secret = 'sixteen bytes or more'
[[order_type]]
id = 'fault'
notice = [{ on = 'opened', partner = 'province', text = 'Opened' }]
[[channel]]
id = 'sms'
queue = 'support'
sms = { url = 'https://WEB/sms', form = ['to={to}', 'text={text}'] }
[[channel]]
id = 'busy'
queue = 'support'
sms = { url = 'https://WEB/busy', form = ['to={to}', 'text={text}'] }
[[channel]]
id = 'bridge'
queue = 'support'
secret = 'sixteen bytes or more'
hook = { url = 'https://ana:URL_PASSWORD@WEB/bridge', answers_checks = true }
[[channel]]
id = 'wechat'
queue = 'support'
secret = 'secret'
token = 'token'
aes_key = 'abcdefghijklmnopqrstuvwxyz0123456789ABCDEFG'
wechat = { app_id = 'wx0123456789abcdef', base_url = 'https://WEB' }
[[channel]]
id = 'mail'
queue = 'support'
secret = 'secret'
[channel.mail]
address = 'help@example.com'
oauth_url = 'https://WEB/mail-token'
oauth_client = 'tandem'
imap_host = '127.0.0.1'
imap_port = 1143
imap_security = 'plain'
smtp_host = '127.0.0.1'
";

const FLOW: &str = r#"
start = "pick_up"
[steps]
pick_up = { do = "answer", next = "find" }
find = { do = "http", url = "https://WEB/moved", headers = { X-API-Key = "flow-key" }, timeout_ms = 10000, save = { name = "/name" }, on_ok = "bot", on_error = "sorry" }
bot = { do = "stream", url = "wss://ana:URL_PASSWORD@WEB/bot", save = { wish = "/wish" }, next = "tell", on_error = "sorry" }
tell = { do = "http", url = "http://WEB/done/{name}/{wish}", credential = "crm", timeout_ms = 10000, on_ok = "end", on_error = "sorry" }
sorry = { do = "play", prompts = "Sorry about that", next = "end" }
end = { do = "hang_up" }
"#;

#[test]
fn a_node_reaches_every_service_through_the_proxy() {
    let mut internet = Internet::start();
    internet.start_pebble();
    let _s3 = S3::start("127.0.0.1");
    wait_until("Pebble listens", A_MINUTE, || TcpStream::connect("127.0.0.1:14000").is_ok());
    fs::create_dir(internet.folder.join("flows")).unwrap();
    fs::write(internet.folder.join("flows/outside.toml"), filled(FLOW)).unwrap();
    let config = configure(&internet, &(outgoing() + SERVICES));
    internet.host.inside(|| {
        greet_as_imap();
        let node = Node::start(&config, "127.0.0.1:8080");
        let admin = Person::at(node.http, "admin");
        admin.sees("status", "/agreed", tandem_center::version::NEWEST);
        calls(&internet);
        messages(&internet, &node, &admin);
        other_services(&internet, &admin);
        assert_eq!(recognized(&node, &admin), "Heard outside.");
        wait_until("ACME gives a certificate", A_MINUTE, || {
            let saved = fs::read_to_string(node.data.join("certificates/acme.json"));
            saved.is_ok_and(|saved| saved.contains("BEGIN CERTIFICATE"))
        });
        passwords_are_hidden_and_kept(&internet, &admin);
        let log = node.log_text();
        assert!(!log.contains(PROXY_PASSWORD) && !log.contains(URL_PASSWORD), "{log}");
    });
    for request in internet.requests() {
        assert!(request.contains("\r\nuser-agent: "), "{request}");
        assert!(!request.contains("proxy-authorization"), "{request}");
    }
}

fn calls(internet: &Internet) {
    let sip = "127.0.0.1:5060".parse().unwrap();
    presses(sip, ("4711", "flow"), "");
    let last = internet.gets("get /done/wu/tea");
    assert!(last.contains("user-agent: tandem/") && last.contains("bearer granted"), "{last}");
    assert!(internet.gets("get /bot").contains("authorization: basic"));
    let moved = internet.requests().into_iter().filter(|it| it.starts_with("get /moved"));
    let has_key: Vec<_> = moved.map(|request| request.contains("flow-key")).collect();
    assert_eq!(has_key, [true, false], "the key does not follow the redirect");
    assert!(internet.gets("Sorry about that").starts_with("post /v1/audio/speech"));
    let mut caller = Line::new("127.0.0.1", sip);
    caller.dials("4711", "program");
    internet.gets("post /program");
}

fn messages(internet: &Internet, node: &Node, admin: &Person) {
    for (channel, result) in [("sms", "not-checked"), ("bridge", "passed"), ("wechat", "passed")] {
        let test = admin.posts(&format!("channels/{channel}/test"), &json!({}));
        assert_eq!(test["result"], result, "{channel}: {test}");
    }
    let refused = "the gateway answered 429 Too Many Requests: quota used up";
    for (channel, key, outcome) in [("sms", "fate", "accepted"), ("busy", "detail", refused)] {
        let notice = json!({ "channel": channel, "to": "13800138000", "text": "Hello" });
        let path = format!("conversations/{}", admin.posts("notices", &notice)["number"]);
        admin.sees(&path, &format!("/messages/0/{key}"), outcome);
    }
    let records = Connection::open(Reader::of_node(&node.data).file()).unwrap();
    let query = "SELECT next_ms - at_ms FROM outbox WHERE detail = ?1";
    let pause_ms: i64 = records.query_row(query, [refused], |row| row.get(0)).unwrap();
    assert!(pause_ms >= 3_600_000, "the gateway has asked for an hour: {pause_ms}");
    opens_an_order(admin);
    assert!(internet.gets("post /partner").contains("authorization: basic"));
    internet.gets("post /mail-token");
    // The mailbox does no more than greet, which raises an alarm.
    internet.gets("post /alarms");
}

/// Its reporter gets a notice through the partner.
fn opens_an_order(admin: &Person) {
    let reporter = json!({ "phone": "13800138000" });
    admin.posts("orders", &json!({ "type": "fault", "text": "No water", "reporter": reporter }));
}

fn other_services(internet: &Internet, admin: &Person) {
    // A node writes, lists and reads an object when it starts.
    for request in ["put /tandem/files/probes/", "get /tandem/files/probes/"] {
        internet.gets(request);
    }
    let url = format!("https://{WEB}/events");
    admin.posts("webhooks", &json!({ "name": "CRM", "url": url, "events": ["order.*"] }));
    admin.posts("webhooks/1/test", &json!({}));
    admin.sees("webhooks/1/deliveries", "/items/0/state", "delivered");
    let providers = admin.gets("sign-in/providers");
    assert_eq!(providers[0]["problem"], Value::Null, "{providers}");
    internet.gets("get /keys");
    let text = "start = 'bot'\nsteps.end = { do = 'hang_up' }\n\
                steps.bot = { do = 'bot', next = 'end', on_failure = 'end' }";
    admin.posts(
        "flows/try/chat",
        &json!({ "text": text, "model": true, "lines": ["Do zebras swim?"] }),
    );
    assert!(internet.gets("zebras").starts_with("post /chat/completions"));
}

fn passwords_are_hidden_and_kept(internet: &Internet, admin: &Person) {
    let partner = "configuration/objects/partner/province";
    let moved = |to: &str| json!({ "value": { "webhook": format!("https://ana:***@{to}") } });
    assert_eq!(admin.gets(partner)["value"]["webhook"], format!("https://ana:***@{WEB}/partner"));
    let (status, refusal) = admin.tries("PUT", partner, &moved("other.example.com/").to_string());
    assert!(status == 422 && refusal.to_string().contains("enter it again"), "{status} {refusal}");
    let (status, done) = admin.tries("PUT", partner, &moved(&format!("{WEB}/new")).to_string());
    assert_eq!(status, 200, "{done}");
    // What an editor has read can be saved again, whole or as one object.
    let read = admin.gets("configuration");
    let draft = json!({ "text": read["text"], "flows": read["flows"] });
    let whole = json!({ "over": read["revision"], "draft": draft });
    let flow = "configuration/objects/flow/outside";
    let mut edited = admin.gets(flow)["flow"].take();
    edited["steps"]["bot"]["seconds_max"] = json!(60);
    for (path, body) in [("configuration", whole), (flow, json!({ "value": { "flow": edited } }))] {
        let (status, answer) = admin.tries("PUT", path, &body.to_string());
        assert_eq!(status, 200, "{path}: {answer}");
    }
    opens_an_order(admin);
    let authorization = |request: String| {
        request.lines().find(|line| line.starts_with("authorization")).unwrap().to_owned()
    };
    let [old, new] = ["post /partner", "post /new"].map(|it| authorization(internet.gets(it)));
    assert_eq!(new, old);
    let revision = format!("configuration/revisions/{}", done["revision"]);
    let history = format!("{partner}/versions");
    for path in [
        "configuration",
        "configuration/objects",
        &revision,
        &history,
        "audit-log",
        "channels",
        "alarms",
    ] {
        let answer = admin.gets(path).to_string();
        assert!(!answer.contains(URL_PASSWORD), "{path}: {answer}");
    }
}

#[test]
fn commands_and_a_distant_speech_process_use_the_proxy_of_the_environment() {
    let mut internet = Internet::start();
    let mut process = Command::new(program());
    process
        .args(["speech", "serve", "--recognizer", "http://127.0.0.1/v1", "--models"])
        .arg(models());
    process.env("TANDEM_SPEECH_TOKEN", "sixteen bytes or more");
    internet.spawn("speech", process.env("TANDEM_SPEECH_DEADLINE_MS", "60000"));
    let config =
        configure(&internet, "[speech]\nurl = 'http://WEB:8090'\ntoken = 'sixteen bytes or more'");
    let authority = format!("TANDEM_AUTHORITIES={}/authority.pem", internet.folder.display());
    let proxy = |password| format!("ALL_PROXY=http://tandem:{password}@{OUTSIDE}:3128");
    let good = [proxy(PROXY_PASSWORD), authority.clone()];
    internet.host.inside(|| {
        let with = [&["env".to_owned()], &good[..]].concat();
        let data = internet.folder.join("data");
        let mut node = Node::start_under(&with, &config, "127.0.0.1:8080", &data);

        let server = format!("https://{WEB}");
        let status = ["ctl", "--server", &server, "--user", "admin", "status"];
        for (variables, complaint) in [
            (&good[..], "answered 403 Forbidden: Ask the help desk"),
            (&good[..1], "UnknownIssuer"),
            (&[proxy("wrong"), authority], "(through the proxy 198.51.100.1:3128)"),
        ] {
            let said = complaint_of(variables, &status);
            assert!(said.contains(complaint) && !said.contains("tandem:wrong"), "{said}");
        }
        downloads_a_model(&internet, &good);

        node.wait_ready();
        assert_eq!(recognized(&node, &Person::at(node.http, "admin")), "Heard outside.");
    });
}

/// The vocabulary is the first file that is missing, and the only one that the mirror has.
fn downloads_a_model(internet: &Internet, variables: &[String]) {
    let folder = internet.folder.join("models");
    fs::create_dir(&folder).unwrap();
    for name in ["onnxruntime", "silero"] {
        std::os::unix::fs::symlink(models().join(name), folder.join(name)).unwrap();
    }
    let mirror = format!("HF_ENDPOINT=https://ana:{URL_PASSWORD}@{WEB}");
    let install = ["speech", "install", "--no-voices", "--models", folder.to_str().unwrap()];
    let said = complaint_of(&[variables, &[mirror]].concat(), &install);
    assert!(folder.join("whisper/vocab.json").exists(), "{said}");
    assert!(
        said.contains("403 Forbidden: Ask the help desk") && !said.contains(URL_PASSWORD),
        "{said}"
    );
}

fn complaint_of(variables: &[String], arguments: &[&str]) -> String {
    let mut command = Command::new("env");
    command.args(variables).arg(program()).args(arguments).env("TANDEM_PASSWORD", "admin");
    let Output { status, stderr, .. } = command.output().unwrap();
    assert!(!status.success());
    String::from_utf8(stderr).unwrap()
}

/// What the node's speech process makes of a sentence.
fn recognized(node: &Node, admin: &Person) -> Value {
    wait_until("speech is ready", A_MINUTE, || node.log_text().contains("speech process is ready"));
    let mut server = Server::new(&node.http.to_string()).unwrap();
    server.set_token(admin.token.clone());
    let path = "/api/v1/flows/try/speech?language=en&expect=sentence";
    let heard = server.post_file::<Value>(path, fs::read(words()).unwrap());
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(heard).unwrap()["text"].take()
}

/// A mailbox asks for its token after the server's greeting.
fn greet_as_imap() {
    let listener = TcpListener::bind("127.0.0.1:1143").unwrap();
    std::thread::spawn(move || {
        listener.incoming().flatten().for_each(|mut stream| drop(stream.write_all(b"* OK\r\n")));
    });
}

fn outgoing() -> String {
    format!(
        "[outgoing]\nproxy = 'http://tandem:{PROXY_PASSWORD}@{OUTSIDE}:3128'\nauthorities = 'authority.pem'\n"
    )
}

fn configure(internet: &Internet, sections: &str) -> PathBuf {
    let file = internet.folder.join("node.toml");
    fs::write(&file, BASE.to_owned() + &filled(sections)).unwrap();
    file
}

fn filled(text: &str) -> String {
    let text = text.replace("WEB", WEB).replace("URL_PASSWORD", URL_PASSWORD);
    text.replace("MODELS", models().to_str().unwrap())
}

fn models() -> PathBuf {
    std::env::var_os("TANDEM_SPEECH_MODELS").expect("`make test` installs the models").into()
}

fn words() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/nodes/speech/words/weather.wav")
}
