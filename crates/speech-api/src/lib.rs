//! The messages between a node and the speech process.
//!
//! A node opens a WebSocket at [`LISTEN_PATH`] for each turn of a dialogue, and for each side of a transcribed call. It sends
//! [`Listen`] as text, then audio as binary messages: 8 kHz, mono, signed 16 bits, little-endian. The process answers with
//! [`Event`]s as text. Times count the audio that was sent, so the node fills gaps with silence. Nothing outlives the connection.

use serde::{Deserialize, Serialize};

/// The WebSocket for live audio.
pub const LISTEN_PATH: &str = "/v1/listen";

/// Answers [`Status`] once the models are loaded.
pub const STATUS_PATH: &str = "/v1/status";

/// Takes [`Embed`] by POST, and answers [`Embeddings`].
pub const EMBEDDINGS_PATH: &str = "/v1/embeddings";

/// Texts in one request. More are refused.
pub const EMBEDDINGS_MAX: usize = 64;

/// A request with at most this many texts goes before longer ones.
pub const EMBEDDINGS_URGENT_MAX: usize = 8;

/// The size of one request. A larger one is refused.
pub const EMBEDDINGS_BYTES_MAX: usize = 1 << 20;

/// Samples in a second of live audio.
pub const SAMPLE_RATE: u32 = 8_000;

/// What the process can do.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Status {
    /// The model for live audio. Without one, nothing is recognised.
    pub live_model: Option<String>,
    /// The model for recordings.
    pub accurate_model: Option<String>,
    /// The model that speaks. Its name changes whenever its sound does.
    pub voice_model: Option<String>,
    /// The voices of that model.
    pub voices: Vec<String>,
    /// The sentence embedding. Its name changes whenever its vectors do.
    pub embedding_model: Option<String>,
}

/// Asks for the vectors of texts, as in OpenAI's API.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Embed {
    pub input: Texts,
}

/// One text, or up to [`EMBEDDINGS_MAX`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged, expecting = "`input` must be a text or a list of texts")]
pub enum Texts {
    One(String),
    Many(Vec<String>),
}

/// The answer to [`Embed`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "object", rename = "list")]
pub struct Embeddings {
    /// In the order of the texts.
    pub data: Vec<Embedding>,
    /// [`Status::embedding_model`].
    pub model: String,
}

/// The vector of one text. It does not depend on the other texts of the request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "object", rename = "embedding")]
pub struct Embedding {
    pub index: usize,
    /// 384 numbers, whose squares add up to 1.
    pub embedding: Vec<f32>,
    /// The text was too long, and only its beginning counts: 128 tokens, and 8 KiB at most.
    #[serde(default)]
    pub truncated: bool,
}

/// The first message of a stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listen {
    pub expect: Expect,
    /// `zh` or `en`, possibly with a region. Without it, the process detects the language.
    #[serde(default)]
    pub language: Option<String>,
    /// A menu's phrases. With digits or a sentence, the phrases that may be said instead, such as "a person".
    #[serde(default)]
    pub phrases: Vec<String>,
    #[serde(default)]
    pub hints: Hints,
}

/// What the node knows beforehand. A file brings it as JSON in the form field `hints`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Hints {
    /// Where the language is detected, short utterances are taken for this one until a sentence shows the speaker's own.
    pub likely_language: Option<String>,
    /// The centre's terms, the most important first, each with the forms in which it is misheard.
    pub vocabulary: Vec<(String, Vec<String>)>,
}

/// What the speaker is expected to say. It decides which pause ends an utterance, and who is served first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Expect {
    /// One of the phrases, alone or inside a sentence.
    Choice,
    /// A number, digit by digit.
    Digits,
    /// A short sentence.
    Sentence,
    /// One side of a conversation. It yields to the other three.
    Transcript,
}

/// What the process tells the node. Each `Started` is followed by one `Heard`, `Nothing` or `Skipped`, and the stream goes on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum Event {
    /// Somebody has begun to speak.
    Started,
    /// They have spoken for too long to be coughing or agreeing.
    Continues,
    /// It was a noise, or a word like "mhm".
    Nothing,
    /// An utterance.
    Heard(Heard),
    /// An utterance could not be recognised in time, or the engine failed. A short turn learns this within 800 ms of its end.
    Skipped { from_ms: u64, to_ms: u64, reason: String },
    /// The stream is not served, and is closed.
    Refused { reason: String },
}

/// What was said.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Heard {
    pub from_ms: u64,
    pub to_ms: u64,
    /// Chinese is in simplified characters. Card numbers are masked, except in `digits`.
    pub text: String,
    pub language: String,
    /// The one of [`Listen::phrases`] that was said.
    pub phrase: Option<String>,
    /// With [`Expect::Digits`], the number, if the utterance was one.
    pub digits: Option<String>,
    /// How loud it was: the median of the peaks of its seconds.
    pub level: u16,
}
