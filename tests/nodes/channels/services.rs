//! The services of the storm that speak HTTP and mail, and what all of them have in common. They judge nothing.
//!
//! A customer's message reads `in7.`, and one of ours `out7.`. What a service does with it follows from that number.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex, OnceLock, mpsc};

use hmac::{Hmac, KeyInit as _, Mac as _};
use serde_json::{Value, json};
use tandem_channel_settings::mail::{Mail, Security};

use super::PASSWORD;
use super::dovecot::Dovecot;
use crate::support::person::A_MINUTE;
use crate::support::visitor::to_channel;
use crate::support::{request_within, wait_until};

pub(super) trait Service: Sync {
    fn channel(&self) -> &'static str;

    /// The secrets and the table of its channel.
    fn settings(&self) -> String;

    /// A customer writes the message of this number. Answers their address.
    fn brings(&self, nodes: &[SocketAddr], customer: usize, number: usize) -> String;

    /// Whether all of its messages and receipts were acknowledged.
    fn owes_nothing(&self) -> bool {
        true
    }

    fn truth(&self) -> Truth;
}

/// What a service knows.
#[derive(Clone, Default)]
pub(super) struct Truth {
    /// Our messages, each with as many names as its customer has got copies.
    pub taken: BTreeMap<usize, BTreeSet<String>>,
    /// How often it has brought messages that have nothing to be known by.
    pub unrecognisable: BTreeMap<usize, usize>,
    pub gives_receipts: bool,
    /// It passes on no message twice that comes again under its id.
    pub recognises: bool,
    pub tried: BTreeSet<usize>,
}

/// What a service does with a message of ours.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Temper {
    Takes,
    NotNow,
    Refuses,
    TakesAndHangsUp,
    HangsUp,
    TakesAndTalksNonsense,
    Undelivered,
}

impl Temper {
    pub(super) fn of(number: usize) -> Self {
        match number % 101 {
            5 => Self::NotNow,
            10 => Self::Refuses,
            15 => Self::TakesAndHangsUp,
            20 => Self::HangsUp,
            25 => Self::TakesAndTalksNonsense,
            30 => Self::Undelivered,
            _ => Self::Takes,
        }
    }

    pub(super) fn takes(self) -> bool {
        !matches!(self, Self::NotNow | Self::Refuses | Self::HangsUp)
    }
}

impl Truth {
    /// A message of ours has come, maybe with an id. Most tempers hold for its first try only.
    pub(super) fn meets(&mut self, number: usize, temper: Temper, id: Option<&str>) -> Temper {
        let lasts = matches!(temper, Temper::Refuses | Temper::Undelivered);
        let temper = if self.tried.insert(number) || lasts { temper } else { Temper::Takes };
        if temper.takes() {
            let copies = self.taken.entry(number).or_default();
            copies.insert(id.map_or_else(|| copies.len().to_string(), str::to_owned));
        }
        temper
    }
}

/// The number in a text such as `out7.`
pub(super) fn number_in(bytes: &[u8], word: &str) -> Option<usize> {
    let text = String::from_utf8_lossy(bytes);
    text.split(word).skip(1).find_map(|rest| rest.split_once('.')?.0.parse().ok())
}

/// Every fifth message is brought twice.
pub(super) fn times(number: usize) -> usize {
    1 + usize::from(number.is_multiple_of(5))
}

/// To one node after the other until one takes it.
fn push(nodes: &[SocketAddr], number: usize, path: &str, head: &str, body: &str) {
    let mut nodes = nodes.iter().cycle().skip(number % 3);
    for _ in 0..times(number) {
        wait_until(&format!("a node takes {body}"), 2 * A_MINUTE, || {
            to_channel(*nodes.next().unwrap(), ("POST", path), head, body)
                .is_some_and(|(status, _)| status == 200)
        });
    }
}

/// Answers each request with a status and a text, or hangs up.
pub(crate) fn serve_http(
    listener: TcpListener,
    answer: impl Fn(&[u8]) -> Option<(u16, String)> + Clone + Send + 'static,
) {
    let talk = move |stream: TcpStream| -> Option<()> {
        let mut reader = BufReader::new(&stream);
        loop {
            reader.fill_buf().ok()?.first()?;
            let head = (&mut reader).lines().map_while(Result::ok).take_while(|of| !of.is_empty());
            let bytes = head.filter_map(|of| of.strip_prefix("content-length: ")?.parse().ok());
            let mut body = vec![0; bytes.last().unwrap_or(0)];
            reader.read_exact(&mut body).ok()?;
            let (status, text) = answer(&body)?;
            let head = format!("HTTP/1.1 {status} So\r\nContent-Length: {}", text.len());
            (&stream).write_all(format!("{head}\r\n\r\n{text}").as_bytes()).ok()?;
        }
    };
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let talk = talk.clone();
            std::thread::spawn(move || talk(stream));
        }
    });
}

/// A bridge of the webhook pair, or an HTTP gateway for SMS. Their receipts may overtake their answers.
pub(super) struct Web {
    is_bridge: bool,
    at: SocketAddr,
    nodes: OnceLock<Vec<SocketAddr>>,
    truth: Mutex<Truth>,
    owed: AtomicUsize,
}

impl Web {
    pub(super) fn bridge() -> Arc<Self> {
        Self::start(true)
    }

    pub(super) fn gateway() -> Arc<Self> {
        Self::start(false)
    }

    fn start(is_bridge: bool) -> Arc<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let truth = Truth { gives_receipts: true, recognises: is_bridge, ..Truth::default() };
        let (at, nodes) = (listener.local_addr().unwrap(), OnceLock::new());
        let web = Arc::new(Self { is_bridge, at, nodes, truth: truth.into(), owed: 0.into() });
        let lanes = [(); 4].map(|()| {
            let ((lane, receipts), web) = (mpsc::channel(), Arc::clone(&web));
            std::thread::spawn(move || receipts.iter().for_each(|number| web.confirms(number)));
            lane
        });
        let it = Arc::clone(&web);
        serve_http(listener, move |body| {
            let (number, body) = (number_in(body, "out")?, serde_json::from_slice::<Value>(body));
            let (body, temper) = (body.unwrap(), Temper::of(number));
            let temper = it.truth.lock().unwrap().meets(number, temper, body["id"].as_str());
            if temper.takes() {
                it.owed.fetch_add(1, SeqCst);
                lanes[number % lanes.len()].send(number).unwrap();
            }
            let named = json!({ "id": number.to_string(), "ids": [number.to_string()] });
            match temper {
                Temper::Takes | Temper::Undelivered => Some((200, named.to_string())),
                Temper::NotNow => Some((503, String::new())),
                Temper::Refuses => Some((400, String::new())),
                Temper::TakesAndTalksNonsense => Some((502, "<html>".to_owned())),
                Temper::TakesAndHangsUp | Temper::HangsUp => None,
            }
        });
        web
    }

    fn confirms(&self, number: usize) {
        let status = if Temper::of(number) == Temper::Undelivered { "failed" } else { "delivered" };
        self.tells(
            number,
            &json!({ "what": "receipt", "id": number.to_string(), "status": status }),
        );
        self.owed.fetch_sub(1, SeqCst);
    }

    fn tells(&self, number: usize, news: &Value) {
        let body = news.to_string();
        let head = if self.is_bridge {
            let mark = Hmac::<sha2::Sha256>::new_from_slice(PASSWORD.as_bytes()).unwrap();
            let mark = mark.chain_update(&body).finalize().into_bytes();
            let head = "Tandem-Signature: sha256=".to_owned();
            mark.iter().fold(head, |all, byte| format!("{all}{byte:02x}"))
        } else {
            format!("Content-Type: application/json\r\nAuthorization: Bearer {TOKEN}")
        };
        let path = if self.is_bridge { "hook/hook" } else { "sms/hook" };
        push(self.nodes.get().unwrap(), number, path, &head, &body);
    }
}

const TOKEN: &str = "0123456789abcdef";

impl Service for Arc<Web> {
    fn channel(&self) -> &'static str {
        if self.is_bridge { "hook" } else { "sms" }
    }

    fn settings(&self) -> String {
        let url = format!("url = 'http://{}/'", self.at);
        if self.is_bridge {
            format!("secret = '{PASSWORD}'\nhook = {{ {url}, recognises_repetitions = true }}")
        } else {
            let json = r#"json = '{"to": "{to}", "text": "{text}"}'"#;
            format!("token = '{TOKEN}'\nsms = {{ {url}, {json}, id_field = 'id' }}")
        }
    }

    fn brings(&self, nodes: &[SocketAddr], customer: usize, number: usize) -> String {
        self.nodes.get_or_init(|| nodes.to_vec());
        let (from, text) = (format!("+8613600{customer:06}"), format!("in{number}."));
        self.tells(number, &json!({ "what": "message", "id": text, "from": from, "text": text }));
        from
    }

    fn owes_nothing(&self) -> bool {
        self.owed.load(SeqCst) == 0
    }

    fn truth(&self) -> Truth {
        self.truth.lock().unwrap().clone()
    }
}

/// Dovecot for IMAP. Ours go straight to its sink, which can hang up after the last line.
pub(super) struct Mailbox(pub Dovecot);

impl Service for Mailbox {
    fn channel(&self) -> &'static str {
        "mail"
    }

    fn settings(&self) -> String {
        let (smtp_port, smtp_security) = (self.0.sink.port, Security::Plain);
        let mail =
            Mail { smtp_port, smtp_security, smtp_login: false, ..self.0.settings(Security::Tls) };
        format!("secret = '{PASSWORD}'\n[channel.mail]\n{}", toml::to_string(&mail).unwrap())
    }

    fn brings(&self, _: &[SocketAddr], customer: usize, number: usize) -> String {
        let from = format!("c{customer}@example.com");
        let ids =
            format!("Message-ID: <{number}@example.com>\r\nReferences: <{customer}@example.com>");
        let mail = format!("From: {from}\r\n{ids}\r\nSubject: Lamp\r\n\r\nin{number}.\r\n");
        (0..times(number)).for_each(|_| self.0.got(&mail, 0));
        match Temper::of(number) {
            Temper::Refuses => "gone@example.com".to_owned(),
            Temper::TakesAndHangsUp => "mute@example.com".to_owned(),
            Temper::Takes
            | Temper::NotNow
            | Temper::HangsUp
            | Temper::TakesAndTalksNonsense
            | Temper::Undelivered => from,
        }
    }

    fn truth(&self) -> Truth {
        let mut truth = Truth { recognises: true, ..Truth::default() };
        for mail in self.0.sink.mails() {
            let id = mail.lines().find(|line| line.starts_with("Message-ID:")).unwrap();
            truth.meets(number_in(mail.as_bytes(), "out").unwrap(), Temper::Takes, Some(id));
        }
        truth
    }
}

/// The mock that the adapters' own tests use, which is told its lies beforehand.
pub(super) struct WeChat {
    is_wecom: bool,
    mock: Child,
    at: SocketAddr,
}

const AES_KEY: &str = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFG";

impl WeChat {
    pub(super) fn official() -> Self {
        Self::start(false)
    }

    pub(super) fn wecom() -> Self {
        Self::start(true)
    }

    fn start(is_wecom: bool) -> Self {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/crates/channels/tests/wechat/mock.mjs");
        let mut mock = Command::new("node").arg(script).stdout(Stdio::piped()).spawn().unwrap();
        let said = BufReader::new(mock.stdout.take().unwrap()).lines().next().unwrap().unwrap();
        Self { is_wecom, mock, at: said.rsplit('/').next().unwrap().parse().unwrap() }
    }

    fn does(&self, what: &str, how: &Value) -> Value {
        let path = format!("/do/{what}");
        let answer = request_within(A_MINUTE, self.at, ("POST", &path), None, &how.to_string());
        serde_json::from_str(&answer.unwrap().1).unwrap()
    }

    /// For the next hundred requests.
    fn lies(&self) {
        let lie = |number| match Temper::of(number) {
            Temper::NotNow => json!(45009),
            Temper::Refuses => json!(40003),
            Temper::TakesAndHangsUp => json!("hang up"),
            Temper::TakesAndTalksNonsense => json!({ "says": "<html>" }),
            Temper::Takes | Temper::HangsUp | Temper::Undelivered => Value::Null,
        };
        let (how, paths) =
            (Vec::from_iter((0..101).map(lie)), ["message/custom/send", "kf/send_msg"]);
        self.does("lie", &json!({ "path": paths[usize::from(self.is_wecom)], "how": how }));
        self.does("lie", &json!({ "path": "kf/sync_msg", "how": [null, "hang up"] }));
        self.does("expire", &json!({}));
    }
}

impl Service for WeChat {
    fn channel(&self) -> &'static str {
        if self.is_wecom { "wecom" } else { "wechat" }
    }

    fn settings(&self) -> String {
        let secrets = format!("secret = 's3cret&'\ntoken = 'token'\naes_key = '{AES_KEY}'");
        let account = match self.is_wecom {
            true => "corp_id = 'ww1', open_kfid = 'wk1', poll_seconds = 10",
            false => "app_id = 'wx1'",
        };
        format!("{secrets}\n{} = {{ {account}, base_url = 'http://{}' }}", self.channel(), self.at)
    }

    fn brings(&self, nodes: &[SocketAddr], customer: usize, number: usize) -> String {
        if number.is_multiple_of(101) {
            self.lies();
        }
        let (from, text) = (format!("o{customer}"), format!("in{number}."));
        let (receiver, fields) = if self.is_wecom {
            let said =
                json!({ "external_userid": from, "msgtype": "text", "text": { "content": text } });
            self.does("write", &json!([said]));
            ("ww1", json!({ "Event": "kf_msg_or_event", "Token": "good", "OpenKfId": "wk1" }))
        } else {
            let id = (number + 1).to_string();
            (
                "wx1",
                json!({ "FromUserName": from, "MsgType": "text", "Content": text, "MsgId": id }),
            )
        };
        let made =
            self.does("push", &json!({ "key": AES_KEY, "receiver": receiver, "fields": fields }));
        let query = made["query"].as_object().unwrap().iter();
        let query = query.map(|(name, value)| format!("{name}={}", value.as_str().unwrap()));
        let path = format!("{}/hook?{}", self.channel(), Vec::from_iter(query).join("&"));
        push(nodes, number, &path, "Content-Type: text/xml", made["body"].as_str().unwrap());
        from
    }

    fn truth(&self) -> Truth {
        let mut truth = Truth::default();
        for sent in self.does("seen", &json!({}))["sent"].as_array().unwrap() {
            let number = number_in(sent[2].as_str().unwrap().as_bytes(), "out").unwrap();
            truth.meets(number, Temper::Takes, None);
        }
        truth
    }
}

impl Drop for WeChat {
    fn drop(&mut self) {
        let _ = self.mock.kill();
        let _ = self.mock.wait();
    }
}
