//! The natural voice against engines that the tests control: slow, failing and gone.

use std::path::Path;
use std::sync::Arc;

use serde_json::{Value, json};

use tandem_media::wav;
use tandem_settings::config::speech::Synthesizer;
use tandem_settings::config::types::Secret;
use tandem_speech_api::Status;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::tests::{Counting, text, until};
use super::*;

/// The samples of the natural voice. Those of the fallback are 7.
const NATURAL: i16 = 1_000;
const FALLBACK: i16 = 7;

#[tokio::test]
async fn a_late_sentence_is_heard_in_the_fallback_and_is_natural_for_the_next_caller() {
    let node = Fixture::own().await;
    assert_eq!(node.hears("Hello.").await, [FALLBACK]);
    let request = node.request().await;
    assert_eq!(request.head[0], "POST /v1/audio/speech HTTP/1.1");
    assert!(request.head.contains(&"authorization: Bearer secret".to_owned()));
    let body =
        json!({ "model": "m1", "voice": "af_heart", "input": "Hello.", "response_format": "wav" });
    assert_eq!(request.body, body);
    request.speak().await;
    until(|| node.files("spoken") == 1).await;
    assert_eq!(node.hears("Hello.").await, [NATURAL]);
    assert_eq!(node.hears("Hello. You owe $5. Hello.").await, [NATURAL, FALLBACK, NATURAL]);
    assert_eq!(node.store.fallbacks(), 2);
}

#[tokio::test]
async fn published_prompts_outlive_the_process_the_node_and_an_erasure() {
    let mut node = Fixture::own().await;
    let prompts = [text("One. Two."), text("Two.")];
    assert_eq!(tokio::join!(node.store.warm(prompts.clone()), node.speak(2)).0, 0);
    tokio::join!(node.hears("Hello, Ana."), node.speak(1));
    until(|| {
        node.files("spoken") == 1
            && node.folder.path().join("voices").metadata().is_ok_and(|it| it.len() > 0)
    })
    .await;
    node.store.erase().await.unwrap();

    node.process.set(None);
    node.restart();
    assert_eq!(node.hears("One. Two.").await, [NATURAL]);
    assert_eq!(node.hears("Hello, Ana.").await, [FALLBACK]);
    assert_eq!(node.natural().failure(), None);

    node.run("m1");
    assert_eq!(node.store.warm(prompts).await, 0);
    assert_eq!(node.natural().rendered(), 0);
    node.run("m2");
    assert_eq!(node.hears("One. Two.").await, [FALLBACK]);
}

#[tokio::test]
async fn a_new_sentence_is_joined_from_published_pieces() {
    let node = Fixture::own().await;
    let keep = node.store.keep_pieces("en", "Card\nfour\nseven\n, is blocked.");
    assert_eq!(tokio::join!(keep, node.speak(4)).0.unwrap(), 4 * 1_600);
    assert_eq!(node.hears("Card 474 is blocked.").await, [NATURAL, 0].repeat(5));
    assert_eq!(node.hears("Card 475 is blocked.").await, [FALLBACK]);
}

#[tokio::test]
async fn texts_with_variables_do_not_pile_up() {
    let node = Fixture::own().await;
    let prompts: Vec<_> = (0..40).map(|n| text(&format!("You are number {n}."))).collect();
    assert!(node.store.clips(&prompts).await.iter().all(Result::is_ok));
    let warm = node.store.warm([text("Welcome.")]);
    // Sixteen are accepted, and a published prompt always is.
    assert_eq!(tokio::join!(warm, node.speak(17)).0, 0);
    until(|| node.natural().rendered() == 17).await;
    assert_eq!(node.hears("Welcome.").await, [NATURAL]);
}

#[tokio::test]
async fn a_failure_is_reported_without_the_text_until_the_engine_recovers() {
    let node = Fixture::outside("http://{}/v1/").await;
    let refuse = async {
        let request = node.request().await;
        assert_eq!(request.head[0], "POST /v1/audio/speech HTTP/1.1");
        assert_eq!(request.body["input"], "Ana owes five dollars.");
        let error = json!({ "error": { "message": "no credit for: Ana owes five dollars." } });
        request.answer(402, error.to_string().as_bytes()).await;
    };
    assert_eq!(tokio::join!(node.hears("Ana owes $5."), refuse).0, [FALLBACK]);
    until(|| node.natural().failure().is_some()).await;
    let failure = node.natural().failure().unwrap();
    assert!(
        failure.ends_with("HTTP 402 Payment Required: no credit for: … (voice anna)"),
        "{failure}"
    );

    tokio::join!(node.store.warm([]), node.speak(1));
    assert_eq!((node.natural().failure(), node.natural().rendered()), (None, 1));
}

#[tokio::test]
async fn one_bad_sentence_does_not_keep_the_others_from_being_rendered() {
    let node = Fixture::outside("http://{}").await;
    let answers = async {
        node.request().await.answer(200, b"<html>").await;
        node.speak(1).await;
    };
    assert_eq!(tokio::join!(node.store.warm([text("Bad. Good.")]), answers).0, 1);
    assert!(node.natural().failure().unwrap().contains("not a WAV file"));
    assert_eq!(node.hears("Good.").await, [NATURAL]);
}

#[tokio::test]
async fn wyoming_events_become_a_clip_or_a_named_failure() {
    let node = Fixture::outside("tcp://{}").await;
    let format = r#"{"rate": 8000, "width": 2, "channels": 1, "timestamp": null}"#;
    let chunk = format!(
        "{{\"type\": \"audio-chunk\", \"data_length\": {}, \"payload_length\": 320}}\n{format}",
        format.len()
    );
    let chunk = [chunk.as_bytes(), &NATURAL.to_le_bytes().repeat(160)].concat();
    let whole =
        [b"{\"type\": \"audio-start\"}\n", &chunk[..], b"{\"type\": \"audio-stop\"}\n"].concat();
    for (events, failure) in [
        (
            &br#"{"type": "error", "data": {"code": "VoiceNotFoundError", "text": "x"}}"#[..],
            Some("VoiceNotFoundError x"),
        ),
        (b"HTTP/1.1 400 Bad Request\r\n", Some("does not speak Wyoming")),
        (
            br#"{"type": "audio-chunk", "payload_length": 99999999999}"#,
            Some("more than a sentence"),
        ),
        (&chunk, Some("closed the connection")),
        (&whole, None),
    ] {
        let serve = async {
            let mut stream = BufReader::new(node.listener.accept().await.unwrap().0);
            let mut line = String::new();
            stream.read_line(&mut line).await.unwrap();
            let data = json!({ "text": "Hello.", "voice": { "name": "anna" } });
            assert_eq!(
                line.parse::<Value>().unwrap(),
                json!({ "type": "synthesize", "data": data })
            );
            stream.write_all(events).await.unwrap();
        };
        let missing = tokio::join!(node.store.warm([text("Hello.")]), serve).0;
        assert_eq!(missing, usize::from(failure.is_some()));
        let reported = node.natural().failure().unwrap_or_default();
        assert!(reported.contains(failure.unwrap_or_default()), "{reported}");
    }
    assert_eq!(node.hears("Hello.").await, [NATURAL]);
}

#[tokio::test]
async fn an_engine_without_voices_is_reported() {
    let config = Synthesizer { url: "tcp://127.0.0.1:1".parse().ok(), ..Synthesizer::default() };
    let folder = tempfile::tempdir().unwrap();
    let store = store(folder.path(), &config, Process::default());
    assert!(store.natural().unwrap().failure().unwrap().contains("no `voices`"));
    assert_eq!(store.clip(&text("Hello.")).await.unwrap().pcm()[0], FALLBACK);
}

/// A prompt store, and the socket at which it expects its engine.
struct Fixture {
    store: PromptStore,
    process: Process,
    listener: TcpListener,
    folder: tempfile::TempDir,
}

struct Request {
    head: Vec<String>,
    body: Value,
    stream: BufReader<TcpStream>,
}

impl Fixture {
    async fn own() -> Self {
        let mut node = Self::outside("http://{}").await;
        node.run("m1");
        node.restart();
        node
    }

    async fn outside(url: &str) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = url.replace("{}", &listener.local_addr().unwrap().to_string());
        let voices = [("en".into(), "anna".into())].into();
        let config =
            Synthesizer { url: Some(url.parse().unwrap()), voices, ..Synthesizer::default() };
        let (folder, process) = (tempfile::tempdir().unwrap(), Process::default());
        Self { store: store(folder.path(), &config, process.clone()), process, listener, folder }
    }

    fn run(&self, model: &str) {
        let url = format!("http://{}", self.listener.local_addr().unwrap());
        let status = Status { voice_model: Some(model.into()), ..Status::default() };
        self.process.set(Some(Endpoint {
            url,
            token: Secret::new("secret"),
            status,
            timeout: std::time::Duration::from_secs(5),
        }));
    }

    fn restart(&mut self) {
        self.store = store(self.folder.path(), &Synthesizer::default(), self.process.clone());
    }

    fn natural(&self) -> &Natural {
        self.store.natural().unwrap()
    }

    /// The voices in a prompt, in order.
    async fn hears(&self, words: &str) -> Vec<i16> {
        let mut samples = self.store.clip(&text(words)).await.unwrap().pcm().to_vec();
        samples.dedup();
        samples
    }

    /// The sentences of the natural voice in a cache. Those of the fallback are longer.
    fn files(&self, cache: &str) -> usize {
        let folder = self.folder.path().join(cache);
        let sizes = files_below(&folder)
            .into_iter()
            .filter_map(|name| Some(folder.join(name).metadata().ok()?.len()));
        sizes.filter(|bytes| *bytes < 8_000).count()
    }

    async fn request(&self) -> Request {
        let mut stream = BufReader::new(self.listener.accept().await.unwrap().0);
        let mut head = Vec::new();
        while let Some(line) =
            (&mut stream).lines().next_line().await.unwrap().filter(|it| !it.is_empty())
        {
            head.push(line);
        }
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")).unwrap();
        let mut body = vec![0; length.parse().unwrap()];
        stream.read_exact(&mut body).await.unwrap();
        Request { head, body: serde_json::from_slice(&body).unwrap(), stream }
    }

    async fn speak(&self, sentences: usize) {
        for _ in 0..sentences {
            self.request().await.speak().await;
        }
    }
}

impl Request {
    async fn speak(self) {
        let file = [&wav::header(8_000, 1, 1_600)[..], &NATURAL.to_le_bytes().repeat(800)].concat();
        self.answer(200, &file).await;
    }

    async fn answer(mut self, status: u16, body: &[u8]) {
        let head = format!(
            "HTTP/1.1 {status} X\r\nconnection: close\r\ncontent-length: {}\r\n\r\n",
            body.len()
        );
        self.stream.write_all(&[head.as_bytes(), body].concat()).await.unwrap();
    }
}

fn store(folder: &Path, config: &Synthesizer, process: Process) -> PromptStore {
    let engine = Engine::new(config, process, folder.join("voices"));
    let cache = |name| Some(DiskCache::open(&folder.join(name), 1 << 20).unwrap());
    PromptStore::new(folder.to_owned(), Arc::new(Counting::default()), cache("spoken"))
        .with_natural(engine, cache("fixed"))
}
