//! The frames of the agents' WebSocket, version 1: what clients send and what they receive.
//!
//! One JSON object a text frame. `docs/cti-schema.json` is made from these types; `docs/integrate/cti.md`
//! explains the conversation. Frames from clients are read by [`read_client_frame`], which tells
//! bad JSON, unknown frames and unknown commands apart.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use schemars::{JsonSchema, SchemaGenerator};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use tandem_center::Reply;

pub use super::client_command::*;
use super::desk_view::{DeskCall, ViewsFrame};
use super::error::{ErrorBody, ErrorCode};
use super::happened::EventView;
use super::instructions::WhatNext;
use super::subscription::Subscription;
use super::team::TeamFrame;
use super::view::{Agent, CallView, QueueView};
use super::words::SessionEnded;
use crate::alarm::Alarm;

/// The version of the protocol that this program speaks.
pub const VERSION: u32 = 1;

/// Bytes of a frame from a client: room for the longest note, with every character escaped. A larger one ends the connection.
pub const FRAME_BYTES_MAX: usize = 64 << 10;

/// A frame from a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub enum ClientFrame {
    /// The first frame of a connection.
    Hello(Hello),
    /// Do something.
    Command(CommandFrame),
    /// Answered with `pong`, for clients that cannot send a ping of the WebSocket.
    Ping(Nothing),
    /// Change what this client receives. A snapshot of it follows.
    Subscribe(Subscription),
}

/// The first frame of a connection: who connects, and from where to resume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Hello {
    /// The version of this protocol: 1.
    pub version: u32,
    /// The token of the log-in, unless the upgrade request had it in `Authorization`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    /// The session of an earlier connection, to continue it: the agent's state stays.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<String>,
    /// The last index whose events were received: later ones follow. Without it, or when it is too
    /// long ago, a snapshot comes first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resume_from: Option<u64>,
    /// Whether the agent signs in at this desk. Without it agents do, and those with another
    /// role only watch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sign_in: Option<bool>,
    /// What to receive; without it everything that the role may see. When resuming, the same as
    /// before: events that were not subscribed then do not follow.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subscribe: Option<Subscription>,
    /// Asks for `changes` frames: the `through` of the last one that was received, at any node, or -1 to begin now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub changes_from: Option<i64>,
}

/// A command with the id that the client gives it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CommandFrame {
    /// Different for each command of an agent, 1 to 64 bytes, such as a random UUID. A command that
    /// is repeated with the same id, here or at another node, is not done again and gets the first
    /// result.
    pub id: String,
    /// The last index that the client had received when it gave the command: of a reply, events, a
    /// snapshot or a pong. A node that was frozen or cut off may read the command much later, after
    /// it was repeated elsewhere and 64 other commands followed. Its first result is no longer
    /// known then, and only this field shows that it is late. Repeat it unchanged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<u64>,
    /// What to do.
    pub command: ClientCommand,
}

/// A frame to a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub enum ServerFrame {
    /// The answer to hello.
    Welcome(Welcome),
    /// Everything, as of an index. Replaces what the client knew.
    Snapshot(Box<Snapshot>),
    /// What happened at an index: all of it in one frame.
    Events(Events),
    /// A command was done.
    Reply(ReplyFrame),
    /// A command failed, or a frame was not valid.
    Error(ErrorFrame),
    /// The answer to ping, and a sign of life every few seconds. Everything up to its index has
    /// been sent, so the client can resume from there.
    Pong(Pong),
    /// An alarm begins; for supervisors. Alarms that are already active follow the snapshot.
    AlarmRaised(Alarm),
    /// An alarm has ended.
    AlarmCleared(AlarmCleared),
    /// What happened to work orders and the like, if hello asked for it.
    Changes(ChangesFrame),
    /// What has changed among colleagues and in the own queues, if the connection was opened as `/cti?team=true`.
    Team(Box<TeamFrame>),
    /// The calls that look different now, if the connection was opened as `/cti?views=true`.
    Views(ViewsFrame),
    /// The kinds of data that anybody has written, if the connection was opened as `/cti?written=true`.
    Written(WrittenFrame),
    /// The connection ends after this.
    Closing(Closing),
}

/// The kinds of data that were written since the last such frame. It names no item and no person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WrittenFrame {
    /// `calls`, `configuration`, or a subject of the audit log, such as `orders`.
    pub topics: Vec<String>,
}

/// What happened to things in the records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangesFrame {
    /// Where to resume from after having seen this.
    pub through: i64,
    /// What happened, in order.
    pub changes: Vec<Change>,
}

/// Something happened to a thing in the records, which can be read by HTTP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Change {
    /// Its place among all changes.
    pub number: i64,
    /// When, in Unix milliseconds.
    pub at: i64,
    /// The kind of thing: `orders`.
    pub subject: String,
    /// The number of the thing; 0 for what is configured of them all.
    pub about: i64,
    /// The verb, or the deadline that has come.
    pub what: String,
    /// Whether it is this person's turn to do something about it.
    pub asks_you: bool,
}

/// The answer to hello.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Welcome {
    /// The version of the protocol.
    pub version: u32,
    /// The node that serves this connection.
    pub node: u64,
    /// The person who logged in.
    pub agent: String,
    /// The session, to be sent when connecting again. The client has to keep it secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub session: Option<String>,
    /// Whether the session is the one that hello named.
    pub resumed: bool,
    /// How long the session waits for the client when the connection is lost.
    pub grace_seconds: u32,
    /// The addresses of all nodes, to connect to another one if this one fails.
    pub servers: Vec<String>,
    /// Whether this connection gets the views of calls. A node of release 1.0.0 sends none.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub views: bool,
}

/// Everything that a client sees, as of an index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Snapshot {
    /// The index.
    pub index: u64,
    /// The leader's clock then.
    pub at: u64,
    /// Agents: only the own one, or for supervisors all.
    pub agents: Vec<Agent>,
    /// Calls: only the own ones, or for supervisors all.
    pub calls: Vec<CallView>,
    /// The calls in place of `calls`, if this connection gets views.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub views: Option<Vec<DeskCall>>,
    /// Queues: only those that the agent serves, or for supervisors all.
    pub queues: Vec<QueueView>,
    /// Why an agent can be not ready: code and name. Empty: anything.
    pub reasons: BTreeMap<String, String>,
    /// For programs of services: their open questions, as in the event `asked`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub asked: Vec<WhatNext>,
}

/// What happened at an index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Events {
    /// The index: where to resume from after having seen this.
    pub index: u64,
    /// The leader's clock then.
    pub at: u64,
    /// What happened, in order.
    pub events: Vec<EventView>,
}

/// A command was done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReplyFrame {
    /// The client's id of the command.
    pub id: String,
    /// The index at which it was done, or was found to be done. Its events may come before or
    /// after this.
    pub index: u64,
    /// The result.
    pub result: ResultView,
}

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "is", rename_all = "kebab-case")]
pub enum ResultView {
    /// Done.
    Done,
    /// There was nothing to do.
    Already,
    /// The call that was begun.
    Dialing(OfCall),
    /// Signed in.
    SignedIn,
    /// It takes effect after the present call and its wrap-up.
    Afterwards,
    /// The call waits in this slot.
    Parked(Slot),
}

impl From<Reply> for ResultView {
    fn from(reply: Reply) -> Self {
        match reply {
            Reply::Done | Reply::Recorded { .. } | Reply::Dialed { .. } => Self::Done,
            Reply::Already => Self::Already,
            Reply::Dialing { call } => Self::Dialing(OfCall { call: call.to_string() }),
            Reply::SignedIn { .. } => Self::SignedIn,
            Reply::Afterwards => Self::Afterwards,
            Reply::Parked { slot } => Self::Parked(Slot { slot }),
        }
    }
}

/// Something was not done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ErrorFrame {
    /// The client's id of the command, if it could be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The error.
    pub error: ErrorBody,
}

/// A sign of life.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Pong {
    /// Everything up to here has been sent.
    pub index: u64,
}

/// An alarm has ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AlarmCleared {
    /// The alarm's id.
    pub id: String,
}

/// Why the connection ends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Closing {
    /// Why.
    pub why: CloseReason,
}

/// Why the node ends a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CloseReason {
    /// The agent signed out.
    SignedOut,
    /// The agent signed in, or continued the session, elsewhere: do not connect again.
    SignedInElsewhere,
    /// The session ended while the client was disconnected.
    ConnectionLost,
    /// The agent is not configured any more.
    Reconfigured,
    /// A supervisor signed the agent out: do not connect again automatically.
    ForcedOut,
    /// The node is stopping: connect to another one at once.
    GoingAway,
    /// The client did not read: connect again and resume.
    TooSlow,
    /// Nothing was heard from the client.
    Silent,
    /// Too many frames were wrong.
    TooManyErrors,
    /// The log-in or hello failed; the error came before.
    Refused,
}

impl From<SessionEnded> for CloseReason {
    fn from(end: SessionEnded) -> Self {
        match end {
            SessionEnded::SignedOut => Self::SignedOut,
            SessionEnded::SignedInElsewhere => Self::SignedInElsewhere,
            SessionEnded::ConnectionLost => Self::ConnectionLost,
            SessionEnded::Reconfigured => Self::Reconfigured,
            SessionEnded::ForcedOut => Self::ForcedOut,
        }
    }
}

/// The types of frames that clients can send.
static CLIENT_FRAMES: LazyLock<Vec<String>> = LazyLock::new(|| names::<ClientFrame>("type"));

/// What commands can say in `do`.
static COMMANDS: LazyLock<Vec<String>> = LazyLock::new(|| names::<ClientCommand>("do"));

/// What the variants of an enum have under their tag.
fn names<T: JsonSchema>(tag: &str) -> Vec<String> {
    let schema = T::json_schema(&mut SchemaGenerator::default()).to_value();
    let variants = schema["oneOf"].as_array().into_iter().flatten();
    variants.filter_map(|of| of["properties"][tag]["const"].as_str().map(str::to_owned)).collect()
}

/// Reads a frame from a client. The error names the id of the command if it can be read.
pub fn read_client_frame(text: &str) -> Result<ClientFrame, ErrorFrame> {
    let bad = |message: String| ErrorFrame {
        id: None,
        error: ErrorBody::new(ErrorCode::BadRequest, message),
    };
    let value: Value =
        serde_json::from_str(text).map_err(|error| bad(format!("not JSON: {error}")))?;
    let object = value.as_object().ok_or_else(|| bad("a frame is a JSON object".to_owned()))?;
    let id = object.get("id").and_then(Value::as_str).map(str::to_owned);
    if let Some(error) = unknown(object) {
        return Err(ErrorFrame { id, error });
    }
    serde_json::from_value(value).map_err(|error| ErrorFrame {
        id,
        error: ErrorBody::new(ErrorCode::BadRequest, error.to_string()),
    })
}

/// What no version of this protocol has, told apart from what is only wrong in its fields.
fn unknown(frame: &Map<String, Value>) -> Option<ErrorBody> {
    let kind = frame.get("type").and_then(Value::as_str).unwrap_or_default();
    if !CLIENT_FRAMES.iter().any(|known| known == kind) {
        let message =
            format!("no frame has the type {kind:?}; there are {}", CLIENT_FRAMES.join(", "));
        return Some(ErrorBody::new(ErrorCode::UnknownFrame, message));
    }
    let command = frame.get("command").filter(|_| kind == "command")?;
    let name = command.get("do").and_then(Value::as_str).unwrap_or_default();
    if COMMANDS.iter().any(|known| known == name) {
        return None;
    }
    let message = format!("there is no command {name:?}; there are {}", COMMANDS.join(", "));
    Some(ErrorBody::new(ErrorCode::UnknownCommand, message))
}

/// The JSON Schema of both directions, as `docs/cti-schema.json` holds it.
#[must_use]
pub fn schema() -> Value {
    let mut generator = SchemaGenerator::default();
    let client = generator.subschema_for::<ClientFrame>();
    let server = generator.subschema_for::<ServerFrame>();
    serde_json::json!({
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "$id": "tandem-cti-1",
        "title": "Frames of the agents' WebSocket, version 1",
        "description": "A client sends ClientFrame and receives ServerFrame.",
        "anyOf": [client, server],
        "$defs": generator.take_definitions(true),
    })
}

#[cfg(test)]
mod tests {
    use rand::rngs::StdRng;
    use rand::{RngExt as _, SeedableRng as _};

    use super::*;

    fn error(text: &str) -> (Option<String>, ErrorCode, String) {
        let ErrorFrame { id, error } = read_client_frame(text).unwrap_err();
        (id, error.code, error.message)
    }

    #[test]
    fn a_command_is_read() {
        let text = r#"{"type":"command","id":"7","command":{"do":"dial","to":"9123"}}"#;
        let command = ClientCommand::Dial(To { to: "9123".into() });
        let frame = ClientFrame::Command(CommandFrame { id: "7".into(), after: None, command });
        assert_eq!(read_client_frame(text), Ok(frame.clone()));
        assert_eq!(serde_json::to_string(&frame).unwrap(), text);
        let ready = r#"{"type":"command","id":"8","command":{"do":"ready"}}"#;
        let command = ClientCommand::Ready(Whom::default());
        let frame = ClientFrame::Command(CommandFrame { id: "8".into(), after: None, command });
        assert_eq!(read_client_frame(ready), Ok(frame));
    }

    #[test]
    fn what_is_no_frame_is_told_what_it_is() {
        let (_, code, message) = error("{\"type\":");
        assert_eq!((code, message.starts_with("not JSON")), (ErrorCode::BadRequest, true));
        assert_eq!(error("[]").1, ErrorCode::BadRequest);
        assert_eq!(error("{}").1, ErrorCode::UnknownFrame);
        assert_eq!(error(r#"{"type":"helo"}"#).1, ErrorCode::UnknownFrame);
        let unknown = r#"{"type":"command","id":"9","command":{"do":"fly"}}"#;
        let (id, code, message) = error(unknown);
        assert_eq!((id.as_deref(), code), (Some("9"), ErrorCode::UnknownCommand));
        assert!(message.contains("\"fly\"") && message.contains("hang-up"), "{message}");
        let missing = r#"{"type":"command","id":"9","command":{"do":"dial"}}"#;
        let (id, code, message) = error(missing);
        assert_eq!((id.as_deref(), code), (Some("9"), ErrorCode::BadRequest));
        assert!(message.contains("`to`"), "{message}");
        let more = r#"{"type":"command","id":"9","command":{"do":"hold","call":"1","x":1}}"#;
        assert!(error(more).2.contains("unknown field `x`"));
        assert!(error(r#"{"type":"hello","version":1,"tokn":"x"}"#).2.contains("`tokn`"));
    }

    #[test]
    fn no_bytes_make_a_frame_that_breaks_the_reader() {
        let mut random = StdRng::seed_from_u64(7);
        let frames = [
            r#"{"type":"hello","version":1,"token":"a","session":"b","resume_from":7}"#,
            r#"{"type":"command","id":"9","command":{"do":"dispose","call":"1","disposition":"x"}}"#,
        ];
        for round in 0..20_000 {
            let mut bytes = frames[round % frames.len()].as_bytes().to_vec();
            for _ in 0..random.random_range(1..4) {
                let position = random.random_range(0..bytes.len());
                match random.random_range(0..3) {
                    0 => bytes[position] = random.random(),
                    1 => drop(bytes.remove(position)),
                    _ => bytes.insert(position, random.random_range(b' '..b'~')),
                }
            }
            if let Err(error) = read_client_frame(&String::from_utf8_lossy(&bytes)) {
                assert!(!error.error.message.is_empty());
            }
        }
        let deep = "[".repeat(FRAME_BYTES_MAX);
        assert_eq!(error(&deep).1, ErrorCode::BadRequest);
    }

    #[test]
    fn every_frame_and_command_is_known_by_its_name() {
        let schema = schema();
        let words = |name: &str, tag: &str| {
            let variants = schema["$defs"][name]["oneOf"].as_array().unwrap().clone();
            let word = |of: &Value| of["properties"][tag]["const"].as_str().unwrap().to_owned();
            variants.iter().map(word).collect::<Vec<_>>()
        };
        assert_eq!(words("ClientFrame", "type"), *CLIENT_FRAMES);
        assert_eq!(words("Do", "do"), *COMMANDS);
    }
}
