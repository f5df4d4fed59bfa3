//! The speech process with real models, as a node uses it.
//!
//! Kokoro spoke the files in `audio/`, and SoX passed them through 300 to 3,400 Hz and A-law.

#![expect(clippy::unwrap_used, reason = "a test fails by a panic, its helpers too")]

mod embedding;
mod process;

use std::fs;
use std::path::Path;
use std::process::Command;

use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use serde_json::Value;
use tandem_media::frame::Rate;
use tandem_media::wav;
use tandem_speech_api::{Event, Expect, Heard, Hints, Listen, STATUS_PATH};
use tokio_tungstenite::tungstenite::Message;

use self::process::{PROGRAM, Process, client, heard, models};

const SECOND: usize = 8_000;
const ENGLISH: [&str; 4] = ["weather", "news", "shares", "a person"];
const CHINESE: [&str; 4] = ["天气", "新闻", "股票", "转人工"];

/// The named files, with a second of silence around each.
fn audio(names: &[&str]) -> Vec<i16> {
    let mut audio = vec![0; SECOND];
    for name in names {
        let file = fs::read(format!("tests/recognition/audio/{name}.wav")).unwrap();
        audio.extend(wav::read(&file).unwrap().to_mono(Rate::Khz8).unwrap());
        audio.extend([0; SECOND]);
    }
    audio
}

fn file(audio: &[i16]) -> Vec<u8> {
    let header = wav::header(SECOND as u32, 1, audio.len() as u64 * 2);
    header.into_iter().chain(audio.iter().flat_map(|sample| sample.to_le_bytes())).collect()
}

/// With the live model alone, so that files and streams give the same text whatever is installed.
fn start(arguments: &[&str]) -> Process {
    Process::with_live_model(arguments)
}

async fn hear(
    process: &Process,
    (expect, language, phrases): (Expect, Option<&str>, &[&str]),
    names: &[&str],
) -> Vec<Heard> {
    heard(process.listen(expect, language, phrases).await.events(&audio(names)).await)
}

fn phrases(heard: &[Heard]) -> Vec<Option<&str>> {
    heard.iter().map(|heard| heard.phrase.as_deref()).collect()
}

#[tokio::test]
async fn callers_choose_from_menus_and_say_numbers() {
    let process = start(&[]);
    let english = (Expect::Choice, Some("en-US"), &ENGLISH[..]);
    let heard = hear(&process, english, &["weather", "person", "question"]).await;
    assert_eq!(phrases(&heard), [Some("weather"), Some("a person"), None], "{heard:?}");

    let chinese = (Expect::Choice, Some("zh"), &CHINESE[..]);
    let heard = hear(&process, chinese, &["weather-zh", "person-zh"]).await;
    assert_eq!(phrases(&heard), [Some("天气"), Some("转人工")], "{heard:?}");

    let heard =
        hear(&process, (Expect::Digits, Some("en"), &["a person"]), &["4729", "person"]).await;
    assert_eq!(heard[0].digits.as_deref(), Some("4729"), "{heard:?}");
    assert_eq!(phrases(&heard), [None, Some("a person")]);

    let heard = hear(&process, (Expect::Digits, Some("zh"), &[]), &["4701-zh"]).await;
    assert_eq!(heard[0].digits.as_deref(), Some("4701"), "{heard:?}");

    let tone = (0..SECOND).map(|at| ((at as f32 * 0.35).sin() * 8_000.0) as i16);
    let tone: Vec<i16> = tone.chain([0; SECOND]).collect();
    let events = process.listen(Expect::Choice, Some("en"), &ENGLISH).await.events(&tone).await;
    assert_eq!(process::heard(events), []);

    // An idle line after lost packets must not lower the prompt.
    let mut random = StdRng::seed_from_u64(1);
    let hiss = (0..2 * SECOND).map(|_| random.random_range(-8..=8));
    let idle: Vec<i16> = [0; 3 * SECOND].into_iter().chain(hiss).collect();
    let events = process.listen(Expect::Choice, Some("en"), &ENGLISH).await.events(&idle).await;
    assert!(events.is_empty(), "{events:?}");
}

#[tokio::test]
async fn calls_and_files_are_transcribed_with_their_times_and_languages() {
    let (process, names) = (start(&[]), ["question", "person-zh"]);
    let lines = hear(&process, (Expect::Transcript, None, &[]), &names).await;
    let [first, second] = &lines[..] else { panic!("{lines:?}") };
    assert!(first.text.contains("office open on Saturday"), "{first:?}");
    assert_eq!([&first.language, &second.language], ["en", "zh"]);
    let first_ends_ms = (audio(&names[..1]).len() - SECOND) as u64 / 8;
    assert!(first.from_ms.abs_diff(1_000) < 200 && first.to_ms.abs_diff(first_ends_ms) < 200);

    let (status, body) =
        process.transcribe(&file(&audio(&names)), &[("response_format", "verbose_json")]).await;
    assert_eq!(status, 200, "{body}");
    let segments = &serde_json::from_str::<Value>(&body).unwrap()["segments"];
    assert_eq!([&segments[0]["text"], &segments[1]["text"]], [&first.text, &second.text]);
    assert_eq!(segments[1]["start"], second.from_ms as f64 / 1e3);
}

#[tokio::test]
async fn transcripts_keep_the_language_of_the_call_and_the_terms_of_the_centre() {
    let (process, audio) = (start(&[]), audio(&["wei", "etc-zh"]));
    let vocabulary = vec![("ETC".to_owned(), Vec::new())];
    let hints = Hints { likely_language: Some("zh".into()), vocabulary };
    let listen = Listen { expect: Expect::Transcript, language: None, phrases: Vec::new(), hints };
    let lines = heard(process.open(listen).await.events(&audio).await);
    assert!(lines[0].text.contains('喂') && lines[1].text.contains("ETC"), "{lines:?}");

    // A file shows its language by itself.
    let hints = ("hints", r#"{"vocabulary": [["ETC", []]]}"#);
    let (_, text) = process.transcribe(&file(&audio), &[hints, ("response_format", "text")]).await;
    assert!(text.starts_with('喂') && text.contains("ETC"), "{text}");
}

#[tokio::test]
async fn an_outside_server_recognises_and_its_loss_is_reported() {
    let outside = start(&[]);
    let process = start(&["--recognizer", &format!("http://{}/v1", outside.address)]);
    let english = (Expect::Choice, Some("en"), &ENGLISH[..]);
    assert_eq!(phrases(&hear(&process, english, &["person"]).await), [Some("a person")]);

    drop(outside);
    let mut stream = process.listen(Expect::Choice, Some("en"), &ENGLISH).await;
    let events = stream.events(&audio(&["weather"])).await;
    let Some(Event::Skipped { reason, .. }) = events.last() else { panic!("{events:?}") };
    assert!(reason.contains("the recognizer does not answer"), "{reason}");
}

#[tokio::test]
async fn a_late_turn_is_skipped_and_bad_input_is_told_its_fault() {
    let never_answers = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", never_answers.local_addr().unwrap());
    let mut process = start(&["--deadline-ms", "50", "--recognizer", &url]);
    let mut stream = process.listen(Expect::Sentence, Some("en"), &[]).await;
    let events = stream.events(&audio(&["weather"])).await;
    let Some(Event::Skipped { reason, .. }) = events.last() else { panic!("{events:?}") };
    assert!(reason.contains("did not finish in time"), "{reason}");

    for (messages, fault) in [
        (vec![Message::binary(vec![0; 320])], "must be text"),
        (vec![r#"{"expect": "song"}"#.into()], "unknown variant `song`"),
        (vec![r#"{"expect": "choice", "language": "de"}"#.into()], "zh or en"),
        (vec![r#"{"expect": "choice"}"#.into(), Message::binary(vec![0; 3])], "two bytes"),
    ] {
        let mut stream = process.connect().await;
        for message in messages {
            stream.send(message).await;
        }
        let event = stream.next().await;
        assert!(matches!(&event, Event::Refused { reason } if reason.contains(fault)), "{event:?}");
    }
    for (file, field, fault) in [
        (b"ID3".to_vec(), ("model", "live"), "WAV"),
        (file(&[0; 160]), ("model", "large"), "live or accurate"),
        (file(&[0; 160]), ("hints", "ETC"), "`hints` is not valid"),
        (file(&[0; 160]), ("response_format", "srt"), "verbose_json"),
    ] {
        let (status, body) = process.transcribe(&file, &[field]).await;
        assert!(status == 400 && body.contains(fault), "{status} {body}");
    }
    let request = client().get(format!("http://{}{STATUS_PATH}", process.address));
    assert_eq!(request.bearer_auth("another").send().await.unwrap().status(), 401);

    // This closes its standard input, as the death of a node does.
    process.child.wait().unwrap();
}

#[test]
fn an_installation_refuses_a_damaged_file_and_repairs_its_own() {
    let install = |from: &Path, to: &Path| {
        let mut command = Command::new(PROGRAM);
        command.args(["install", "--live", "none", "--accurate", "none", "--no-voices"]);
        command.arg("--from").arg(from).arg("--models").arg(to).output().unwrap()
    };
    let [first, second] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let (first, second, silero) = (first.path(), second.path(), "silero/silero_vad.onnx");
    assert!(install(&models(), first).status.success());
    fs::write(first.join(silero), "damaged").unwrap();

    let refused = String::from_utf8(install(first, second).stderr).unwrap();
    assert!(refused.contains(silero) && refused.contains("SHA-256"), "{refused}");
    assert!(!second.join(silero).exists() && !second.join("installed.json").exists());

    assert!(install(&models(), first).status.success());
    assert!(fs::read(first.join(silero)).unwrap() == fs::read(models().join(silero)).unwrap());
}
