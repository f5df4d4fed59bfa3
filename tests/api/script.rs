//! The script of a conversation: owns the server, its centre and the clock, plays callers and
//! phones, and hands out clients.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use jsonschema::Validator;
use serde_json::{Value, json};
use tandem_api::backend::Backend as _;
use tandem_api::state::ApiConfig;
use tandem_center::{
    Arrived, CallId, Cause, Command, Index, LegNumber, NodeId, Outcome, Party, Seen, Wire,
};
use tandem_http::backend::memory::MemoryBackend;
use tandem_http::client::{Cti, Server};
use tandem_http::{ApiHandle, serve};
use tandem_protocol::metrics::Metrics;
use tandem_protocol::token::TokenKey;
use tandem_settings::config::Config;
use tandem_settings::config::http::Http;
use tandem_settings::config::types::Secret;

/// The call centre of the conversations. Passwords are the names.
const CENTRE: &str = r#"
[[number]]
number = "sales"
queue = "sales"

[[number]]
number = "booking"
service = "booking"

[[service]]
id = "booking"
secret = "sixteen bytes, no less"
fallback = "sales"

[[queue]]
id = "sales"
name = "Sales"
ring_seconds = 15
wrap_up_seconds = 10

[queue.dispositions]
sold = "Sold"

[reasons]
lunch = "Lunch"

[[agent]]
id = "ana"
password_hash = "$argon2id$v=19$m=8,t=1,p=1$Po7Nlcl1G8U$W2vlsNKyRuNGgl9+PCuI2w"
queues = ["sales"]
answers_on = "desk"

[[agent]]
id = "ben"
password_hash = "$argon2id$v=19$m=8,t=1,p=1$sbBz03fI884$qvqnMSUsEopXmAOZJrwNLw"
queues = ["sales"]
answers_on = "phone"

[[agent]]
id = "sue"
password_hash = "$argon2id$v=19$m=8,t=1,p=1$7ZOBd68eRfA$co3Lcuc7p25B02EybZMoww"
role = "supervisor"

[[agent]]
id = "hal"
password_hash = "$argon2id$v=19$m=8,t=1,p=1$jOUwUSvW9Dk$4orUYz8f3GXVDL7bMDAIDQ"
role = "handler"

[[agent]]
id = "root"
password_hash = "$argon2id$v=19$m=8,t=1,p=1$gq3ksi7dhVw$woAWMuBlxcy1jV6y7Majzw"
role = "administrator"

[[phone]]
name = "desk-1"

[[calendar]]
name = "office"
zone = "Europe/Berlin"
hours = { mon-fri = ["08:00-18:00"] }
closed = ["12-25"]

[[number]]
number = "main"
queue = "sales"
[[number.when]]
closed = "office"
reject = 480

[[trunk]]
name = "carrier"
address = "sip:127.0.0.1:5090"
prefix = "9"
strip_prefix = true
"#;

/// How long a client waits for a frame before the test fails.
const PATIENCE: Duration = Duration::from_secs(30);

pub(crate) struct Script {
    pub(crate) backend: Arc<MemoryBackend>,
    pub(crate) metrics: Metrics,
    pub(crate) key: TokenKey,
    handle: ApiHandle,
}

impl Script {
    pub(crate) fn new() -> Self {
        Self::with(|_| ())
    }

    pub(crate) fn with(change: impl FnOnce(&mut ApiConfig)) -> Self {
        Self::with_more("", change)
    }

    /// With more entries in the configuration.
    pub(crate) fn with_more(more: &str, change: impl FnOnce(&mut ApiConfig)) -> Self {
        let config = Config::parse(&format!("{CENTRE}{more}"), "test.toml".as_ref()).unwrap();
        let backend = MemoryBackend::new(config.directory(Default::default())).unwrap();
        let mut api = tandem::features::api_config(&Http::default());
        api.listen = "127.0.0.1:0".parse().unwrap();
        api.login_failures_max = 3;
        change(&mut api);
        let (metrics, key) = (Metrics::new(), TokenKey::from_secret(b"secret of the tests"));
        let handle = serve(api, backend.clone(), metrics.clone(), key.clone()).unwrap();
        Self { backend, metrics, key, handle }.chosen()
    }

    /// A second server over the same centre, as another node has it.
    pub(crate) fn another_server(&self) -> Self {
        let mut api = tandem::features::api_config(&Http::default());
        api.listen = "127.0.0.1:0".parse().unwrap();
        let (metrics, key) = (Metrics::new(), self.key.clone());
        let handle = serve(api, self.backend.clone(), metrics.clone(), key.clone()).unwrap();
        Self { backend: self.backend.clone(), metrics, key, handle }
    }

    fn chosen(self) -> Self {
        let script = self;
        Server::new(&script.base()).unwrap(); // Chooses the cryptography for all clients.
        script
    }

    pub(crate) fn base(&self) -> String {
        format!("http://{}", self.handle.address)
    }

    pub(crate) fn api(&self) -> &ApiHandle {
        &self.handle
    }

    /// Somebody who has logged in.
    pub(crate) async fn logged_in(&self, user: &str) -> Server {
        let mut server = Server::new(&self.base()).unwrap();
        server.log_in(user, &Secret::new(user)).await.unwrap();
        server
    }

    /// A connection that has not said hello.
    pub(crate) async fn connected(&self) -> Desk {
        let cti = Server::new(&self.base()).unwrap().connect().await.unwrap();
        Desk::new(cti, "")
    }

    /// A connection that says hello as `user`, with more fields; the welcome was received.
    pub(crate) async fn hello(&self, user: &str, more: Value) -> (Desk, Value) {
        let token = self.logged_in(user).await.token().unwrap().to_owned();
        let mut hello = json!({ "type": "hello", "version": 1, "token": token });
        hello.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let mut desk = self.connected().await;
        desk.name = user.to_owned();
        desk.sends(hello).await;
        let welcome = desk.receives("welcome").await;
        (desk, welcome)
    }

    /// A desk that is signed in and has its snapshot.
    pub(crate) async fn desk(&self, user: &str) -> Desk {
        let (mut desk, _) = self.hello(user, json!({})).await;
        desk.receives("snapshot").await;
        desk
    }

    /// A connection like that of the desk's pages, which has its snapshot.
    pub(crate) async fn page(&self, user: &str) -> Desk {
        let server = self.logged_in(user).await;
        let cti = server.connect_at("/cti?team=true").await.unwrap();
        let mut desk = Desk::new(cti, user);
        desk.sends(json!({ "type": "hello", "version": 1, "token": server.token() })).await;
        desk.receives("welcome").await;
        desk.receives("snapshot").await;
        desk
    }

    /// A connection that gets views and says hello with more fields; the welcome was received.
    pub(crate) async fn viewer(&self, user: &str, more: Value) -> (Desk, Value) {
        let server = self.logged_in(user).await;
        let mut desk = Desk::new(server.connect_at("/cti?views=true").await.unwrap(), user);
        let mut hello = json!({ "type": "hello", "version": 1, "token": server.token() });
        hello.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        desk.sends(hello).await;
        let welcome = desk.receives("welcome").await;
        (desk, welcome)
    }

    /// A desk whose agent is ready.
    pub(crate) async fn ready_desk(&self, user: &str) -> Desk {
        let mut desk = self.desk(user).await;
        desk.does(json!({ "do": "ready" })).await;
        desk.happens("agent-state", json!({ "state": "ready" })).await;
        desk
    }

    // --- callers and phones, whom a node would speak to ---

    pub(crate) fn gives(&self, command: Command) -> (Index, Outcome) {
        self.backend.apply(command).unwrap()
    }

    /// Alice calls the queue.
    pub(crate) fn alice_calls(&self, called: &str) -> CallId {
        self.calls("Alice", called)
    }

    pub(crate) fn calls(&self, name: &str, called: &str) -> CallId {
        let (call, salt) = self.backend.new_call();
        self.gives(Command::Arrived(Box::new(Arrived {
            call,
            salt,
            owner: NodeId(1),
            home: None,
            trunk: None,
            phone: None,
            caller: Party { number: "+4930123".into(), name: Some(name.into()) },
            called: called.into(),
            wire: Wire::default(),
            answer_ready: true,
            variables: Default::default(),
            is_stranger: false,
        })));
        call
    }

    pub(crate) fn phone_rings(&self, call: CallId, leg: u16) {
        self.gives(Seen::LegRinging { leg: LegNumber(leg) }.of(call));
    }

    pub(crate) fn phone_answers(&self, call: CallId, leg: u16) {
        self.gives(Seen::LegAnswered { leg: LegNumber(leg), wires: Vec::new() }.of(call));
    }

    pub(crate) fn leg_hangs_up(&self, call: CallId, leg: u16) {
        let (leg, cause) = (LegNumber(leg), Cause::HungUp);
        self.gives(Seen::LegEnded { leg, cause }.of(call));
    }

    /// Waits until the centre is as `it` says; for what clients cause without an answer.
    pub(crate) async fn until(&self, what: &str, it: impl Fn(&tandem_center::Center) -> bool) {
        for _ in 0..3_000 {
            if self.backend.look(&it) {
                return;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        panic!("not in time: {what}");
    }
}

static SCHEMA: LazyLock<Validator> = LazyLock::new(|| {
    let text = std::fs::read_to_string("docs/cti-schema.json").unwrap();
    let mut schema: Value = serde_json::from_str(&text).unwrap();
    schema["anyOf"] = json!([{ "$ref": "#/$defs/ServerFrame" }]);
    jsonschema::validator_for(&schema).unwrap()
});

static COMMANDS: AtomicU32 = AtomicU32::new(0);

/// One WebSocket client. What arrives waits until the script asks for it, in order.
pub(crate) struct Desk {
    cti: Cti,
    waiting: VecDeque<Value>,
    name: String,
    /// The latest view of each call, and how many views have come outside snapshots.
    pub(crate) views: BTreeMap<String, Value>,
    pub(crate) views_received: usize,
}

impl Desk {
    pub(crate) fn new(cti: Cti, name: &str) -> Self {
        let (waiting, views) = (VecDeque::new(), BTreeMap::new());
        Self { cti, waiting, name: name.to_owned(), views, views_received: 0 }
    }

    /// Waits until the view of a call has this value at a JSON pointer. A call that is gone is `null`.
    pub(crate) async fn sees(&mut self, call: CallId, pointer: &str, value: Value) -> Value {
        loop {
            let view = self.views.get(&call.to_string()).cloned().unwrap_or_default();
            if *view.pointer(pointer).unwrap_or(&Value::Null) == value {
                return view;
            }
            println!("{} waits for {pointer} = {value} in {view}", self.name);
            let frame = self.next_or_views().await.unwrap();
            if frame["type"] == "events" {
                self.keep(&frame);
            }
        }
    }

    fn keep_views(&mut self, frame: &Value) {
        let is_snapshot = frame["type"] == "snapshot";
        if is_snapshot || frame["is_complete"] == true {
            self.views.clear();
        }
        for view in
            frame[if is_snapshot { "views" } else { "calls" }].as_array().into_iter().flatten()
        {
            self.views.insert(view["id"].as_str().unwrap().to_owned(), view.clone());
            self.views_received += usize::from(!is_snapshot);
        }
        for gone in frame["gone"].as_array().into_iter().flatten() {
            self.views.remove(gone.as_str().unwrap()).unwrap();
        }
    }

    pub(crate) async fn sends(&mut self, frame: Value) {
        self.sends_text(frame.to_string()).await;
    }

    pub(crate) async fn sends_text(&mut self, text: String) {
        self.cti.send_text(text).await.unwrap();
    }

    async fn next(&mut self) -> Option<Value> {
        loop {
            let frame = self.next_or_views().await?;
            if frame["type"] != "views" {
                return Some(frame);
            }
        }
    }

    /// The next frame that is no sign of life; checks it against the schema.
    async fn next_or_views(&mut self) -> Option<Value> {
        let begun = Instant::now();
        loop {
            // Signs of life go on for ever.
            let left = PATIENCE.saturating_sub(begun.elapsed());
            let text = tokio::time::timeout(left, self.cti.receive_text()).await;
            let text = text.unwrap_or_else(|_| panic!("{}: nothing came", self.name))?;
            let frame: Value = serde_json::from_str(&text).unwrap();
            if let Err(error) = SCHEMA.validate(&frame) {
                panic!("not as the schema says: {error}\n{frame:#}");
            }
            self.keep_views(&frame);
            if frame["type"] != "pong" {
                return Some(frame);
            }
        }
    }

    /// The next frame of this type; events that come before it wait.
    pub(crate) async fn receives(&mut self, kind: &str) -> Value {
        loop {
            let Some(frame) = self.next().await else {
                panic!("{}: the connection ended before {kind}", self.name);
            };
            if frame["type"] == kind {
                return frame;
            }
            assert_eq!(frame["type"], "events", "{}: {frame:#}", self.name);
            self.keep(&frame);
        }
    }

    fn keep(&mut self, frame: &Value) {
        for event in frame["events"].as_array().unwrap() {
            let mut event = event.clone();
            event["index"] = frame["index"].clone();
            self.waiting.push_back(event);
        }
    }

    /// Of the events of the next index, the next of this kind has these fields. The events of one
    /// index are read together, so their order says nothing.
    pub(crate) async fn happens(&mut self, event: &str, fields: Value) -> Value {
        while self.waiting.is_empty() {
            let frame = self.next().await;
            let frame = frame.unwrap_or_else(|| panic!("{}: ended before {event}", self.name));
            assert_eq!(frame["type"], "events", "{}: {frame:#}", self.name);
            self.keep(&frame);
        }
        let index = self.waiting[0]["index"].clone();
        let position =
            self.waiting.iter().position(|is| is["index"] == index && is["event"] == event);
        let Some(position) = position else {
            panic!("{}: no {event} comes next: {:#?}", self.name, self.waiting);
        };
        let is = self.waiting.remove(position).unwrap();
        for (name, value) in fields.as_object().unwrap() {
            assert_eq!(is[name], *value, "{}: {name} of {is:#}", self.name);
        }
        is
    }

    /// The next event of this kind, whatever comes before it.
    pub(crate) async fn happens_at_last(&mut self, event: &str) -> Value {
        loop {
            while let Some(is) = self.waiting.pop_front() {
                if is["event"] == event {
                    return is;
                }
            }
            let frame = self.next().await;
            let frame = frame.unwrap_or_else(|| panic!("{}: ended before {event}", self.name));
            assert_eq!(frame["type"], "events", "{}: {frame:#}", self.name);
            self.keep(&frame);
        }
    }

    /// A command that is done; answers the result.
    pub(crate) async fn does(&mut self, command: Value) -> Value {
        let id = self.gives(command).await;
        let reply = self.receives("reply").await;
        assert_eq!(reply["id"], id);
        reply["result"].clone()
    }

    /// A command that is refused; answers the error.
    pub(crate) async fn is_refused(&mut self, command: Value) -> Value {
        let id = self.gives(command).await;
        let error = self.receives("error").await;
        assert_eq!(error["id"], id);
        error["error"].clone()
    }

    async fn gives(&mut self, command: Value) -> Value {
        // Two desks of one name are two clients, whose ids differ.
        let number = COMMANDS.fetch_add(1, Ordering::Relaxed);
        let id = json!(format!("{}-{number}", self.name));
        self.sends(json!({ "type": "command", "id": id, "command": command })).await;
        id
    }

    /// The connection is ended by the node, for this reason.
    pub(crate) async fn closes_because(mut self, why: &str) {
        let closing = self.receives("closing").await;
        assert_eq!(closing["why"], why);
        assert_eq!(self.next().await, None);
    }

    /// The connection ends without another word.
    pub(crate) async fn ends(mut self) {
        assert_eq!(self.next().await, None);
    }

    /// The client goes, in order.
    pub(crate) async fn leaves(self) {
        self.cti.close().await;
    }

    /// Nothing more arrives until the answer to a ping.
    pub(crate) async fn is_silent(&mut self) {
        self.sends(json!({ "type": "ping" })).await;
        let text = tokio::time::timeout(PATIENCE, self.cti.receive_text()).await.unwrap().unwrap();
        assert!(text.contains("\"pong\"") && self.waiting.is_empty(), "{text} {:?}", self.waiting);
    }
}
