//! The natural voice against engines that the tests control: slow, failing and gone.

use std::path::Path;
use std::sync::{Arc, Mutex};

use futures_util::future::join_all;
use serde_json::{Value, json};

use tandem_center::flow::Prompt;
use tandem_media::{clip::Clip, wav};
use tandem_settings::config::speech::Synthesizer;
use tandem_settings::config::types::Secret;
use tandem_speech_api::Status;
use tandem_speech_text::{Language, normalize};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::tests::{Counting, text, until};
use super::*;

/// The samples of the natural voice. Those of the fallback are 7.
const NATURAL: i16 = 1_000;
const FALLBACK: i16 = 7;

#[tokio::test]
async fn a_caller_waits_for_a_new_sentence_and_the_next_one_does_not() {
    let node = Fixture::own().await;
    let serve = async {
        let request = node.request().await;
        assert_eq!(request.head[0], "POST /v1/audio/speech HTTP/1.1");
        assert!(request.head.contains(&"authorization: Bearer secret".to_owned()));
        let body = json!({ "model": "m1", "voice": "af_heart", "input": "Hello.", "response_format": "wav" });
        assert_eq!(request.body, body);
        request.speak().await;
    };
    assert_eq!(tokio::join!(node.hears("Hello."), serve).0, [NATURAL]);
    until(|| node.files("spoken") == 1).await;
    assert_eq!(node.hears("Hello.").await, [NATURAL]);
    assert_eq!((node.natural().rendered(), node.store.fallbacks()), (1, 0));

    node.process.set(None);
    assert_eq!(node.hears("Hello. You owe $5. Hello.").await, [FALLBACK]);
    assert_eq!(node.store.fallbacks(), 1);
}

#[tokio::test]
async fn what_is_ready_is_played_while_the_rest_is_rendered_before_published_texts() {
    let node = Fixture::own().await;
    tokio::join!(node.store.keep_pieces("en", "Place"), node.speak(1)).0.unwrap();
    let (offer, mut offered) = tokio::sync::mpsc::unbounded_channel();
    let early = move |clips: Vec<Clip>| offer.send(clips.len()).is_ok();
    let prompts = [text("Place: the station\nGate two")];
    let serve = async {
        for (expected, clips) in [("the station.", 1), ("Gate two", 2)] {
            let request = node.request().await;
            assert_eq!(
                (&request.body["input"], offered.recv().await),
                (&json!(expected), Some(clips))
            );
            request.speak().await;
        }
        node.speak(1).await;
    };
    let (call, publish) = (node.store.clips(&prompts, &early), node.store.keep("en", "Later."));
    let ((clips, errors), kept, ()) = tokio::join!(biased; call, publish, serve);
    assert_eq!((clips.len(), errors.len(), kept.unwrap()), (3, 0, 1_600));
}

#[tokio::test]
async fn callers_stop_waiting_for_an_engine_that_is_late_until_it_is_in_time() {
    let node = Fixture::outside("http://{}").await;
    let heard = tokio::join!(node.hears("One."), node.hears("One."));
    assert_eq!(heard, (vec![FALLBACK], vec![FALLBACK]));
    let _never_answered = node.request().await;
    assert_eq!(node.hears("Two.").await, [FALLBACK]);
    node.speak(1).await;
    until(|| node.natural().rendered() == 1).await;
    assert_eq!(tokio::join!(node.hears("Two. Three."), node.speak(1)).0, [NATURAL]);
    assert_eq!(node.store.fallbacks(), 3);
}

/// The fixed parts are in brackets. What is in angle brackets is rendered during the call.
const SOLUTIONS: [(&str, &str); 2] = [
    (
        "en",
        "[Please check: Dispute a charge.]
        [Card number]: 4 7 0 1 2 3 6 8 5 1
        [Date]: 2027-01-03
        [Amount]: 35.5
        [Phone number]: [the one you are calling from]
        [Details]: <the driver took a detour and charged me twice>
        [The balance of card] 4 7 0 1 2 3 6 8 5 1 [is] 86.40 [yuan.]
        [Card] 4 7 0 2 5 9 8 1 6 3 [is now blocked.]
        [Your complaint is filed as order] 1 0 0 4[. We will answer by] 2027-01-31 17:05.
        [Order] 1 0 0 1 [is being worked on, and is due on] 2027-02-12 09:00.
        [Order] 1 0 0 1 [has been answered.] <The fare was refunded.>
        [Account] 4 7 0 2 [has] 212.00 [to pay by] <next Friday.>
        [Your reading is recorded as order] 1 0 0 2.
        [Welcome,] <Ana Lee.>
        <Sample weather for Shanghai: rain, 11 degrees.>",
    ),
    (
        "zh",
        "[请您核对：扣费申诉。]
        [卡号]：<4 7 0> <1 2 3> <6 8 5 1>
        [日期]：<2027-01-03>
        [金额]：<35.5>
        [投诉内容]：<司机绕路还多收了钱>
        [卡号] 4 7 0 1 2 3 6 8 5 1 [的余额是] <86.40 元>。
        [卡号] <4 7 2> <5 9 8> <1 6 3 0> [已挂失，您可以到服务网点补办新卡。]
        [您的报修已受理，工单号] <1 0 0 4>[，将在] <2027-01-31> [前处理。]
        [户号] <4 7 0 2 应缴 212> [元，请在]<下周五>[前缴清。]
        <李明>[，欢迎您。]
        <示例新闻：环路已恢复通行。>",
    ),
];

#[tokio::test]
async fn the_read_backs_and_results_of_the_solutions_have_one_voice() {
    let node = Fixture::own().await;
    let asked = Mutex::new(Vec::new());
    let serve = async {
        loop {
            let request = node.request().await;
            asked.lock().unwrap().push(request.body["input"].as_str().unwrap().to_owned());
            request.speak().await;
        }
    };
    let bare = |text: &str, tag: &str| {
        normalize(text, Language::parse(tag).unwrap()).replace(|c: char| !c.is_alphanumeric(), "")
    };
    let call = async {
        for (language, lines) in SOLUTIONS {
            let numbers = node.store.number_words(language);
            for piece in numbers.iter().map(String::as_str).chain(marked(lines, ['[', ']'])) {
                node.store.keep_pieces(language, piece).await.unwrap();
            }
            asked.lock().unwrap().clear();
            for line in lines.lines() {
                let prompt = Prompt::text(language.into(), &line.replace(['[', ']', '<', '>'], ""));
                let clip = node.store.clip(&prompt.unwrap()).await.unwrap();
                assert!(clip.pcm().contains(&NATURAL) && !clip.pcm().contains(&FALLBACK), "{line}");
            }
            let rendered: Vec<_> =
                asked.lock().unwrap().iter().map(|it| bare(it, language)).collect();
            assert_eq!(
                rendered,
                marked(lines, ['<', '>']).map(|it| bare(it, language)).collect::<Vec<_>>()
            );
        }
        node.process.set(None);
        let balance = Prompt::text("zh".into(), "卡号 9 9 0 0 的余额是 1024.35 元。").unwrap();
        assert!(node.store.clip(&balance).await.unwrap().pcm().contains(&NATURAL));
    };
    tokio::select! {
        () = call => assert_eq!(node.store.fallbacks(), 0),
        () = serve => (),
    }
}

fn marked(text: &str, marks: [char; 2]) -> impl Iterator<Item = &str> {
    text.split(marks).skip(1).step_by(2)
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
    assert_eq!(tokio::join!(node.hears("One. Two."), node.speak(2)).0, [NATURAL]);
    assert_eq!(node.natural().rendered(), 2);
}

#[tokio::test]
async fn a_new_sentence_is_joined_from_published_pieces() {
    let node = Fixture::own().await;
    let keep = node.store.keep_pieces("en", "Card\nfour\nseven\n, is blocked.");
    assert_eq!(tokio::join!(keep, node.speak(4)).0.unwrap(), 4 * 1_600);
    assert_eq!(node.hears("Card 474 is blocked.").await, [NATURAL, 0].repeat(5));
    assert_eq!((node.natural().rendered(), node.files("spoken")), (4, 0));
    node.process.set(None);
    assert_eq!(node.hears("Card 475 is blocked.").await, [FALLBACK]);
}

#[tokio::test]
async fn texts_with_variables_do_not_pile_up() {
    let node = Fixture::own().await;
    let prompts: Vec<_> = (0..40).map(|n| text(&format!("You are number {n}."))).collect();
    // Those who wait hang up once the others have been turned away.
    tokio::select! {
        _ = join_all(prompts.iter().map(|prompt| node.store.clip(prompt))) => panic!("nobody waits"),
        () = until(|| node.store.fallbacks() == 24) => (),
    }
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
