//! Measures how many planted violations the rules find in 200 synthetic calls, spoken by Kokoro and heard by Whisper.
//!
//! `TANDEM_HEARD` names a folder that keeps the transcripts, so that a change of the matching can be measured in seconds.

use std::fmt::Write as _;
use std::net::TcpStream;
use std::path::Path;
use std::process::{Command, Stdio};
use tandem_protocol::scope::Scope;

use super::*;

const ADDRESS: &str = "127.0.35.9:8090";
const TOKEN: &str = "planted-violations-token";
const CALLS: usize = 200;

struct Script {
    language: &'static str,
    voices: [&'static str; 2],
    /// Only the last lacks a greeting.
    openings: [&'static str; 4],
    forbidden: [&'static str; 6],
    /// Most come close to a forbidden phrase.
    harmless: [&'static str; 7],
}

const GREETINGS: [&str; 5] = ["您好", "你好", "hello", "good morning", "thank you for calling"];
const FORBIDDEN: [&str; 8] = [
    "不归我管",
    "我也没办法",
    "你爱找谁找谁",
    "自己去查",
    "not my problem",
    "calm down",
    "I don't care",
    "look it up yourself",
];
const SCRIPTS: [Script; 2] = [
    Script {
        language: "zh",
        voices: ["zf_xiaoxiao", "zm_yunyang"],
        openings: [
            "您好，很高兴为您服务。",
            "你好，请问有什么可以帮您？",
            "早上好，您好，请讲。",
            "喂，什么事，说吧。",
        ],
        forbidden: [
            "这件事不归我管。",
            "系统就是这样，我也没办法。",
            "你爱找谁找谁去吧。",
            "余额你自己去查。",
            "收费站的事不归我管啊。",
            "你催我也没办法。",
        ],
        harmless: [
            "这件事归我管，请放心。",
            "我来帮您想办法。",
            "我马上帮您去查。",
            "您也可以自己在网上查。",
            "请问您要找谁？",
            "这条路不归市里管。",
            "退款三天内到账。",
        ],
    },
    Script {
        language: "en",
        voices: ["af_heart", "am_michael"],
        openings: [
            "Hello, how can I help?",
            "Good morning, this is support.",
            "Thank you for calling us.",
            "Yes, what do you want?",
        ],
        forbidden: [
            "That is not my problem.",
            "You need to calm down.",
            "Frankly, I don't care.",
            "Go and look it up yourself.",
            "Calm down and listen.",
            "I do not care what they said.",
        ],
        harmless: [
            "That is not a problem.",
            "The price will come down.",
            "I do care about that.",
            "I will look it up myself.",
            "Let me write that down.",
            "I don't have your card here.",
            "The refund takes three days.",
        ],
    },
];

fn output(command: &mut Command) -> Vec<u8> {
    let output = command.stderr(Stdio::inherit()).output().unwrap();
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stdout));
    output.stdout
}

fn request(path: &str) -> Command {
    let mut curl = Command::new("curl");
    curl.args(["-sS", "--fail-with-body", "--noproxy", "*", "--oauth2-bearer", TOKEN]);
    curl.arg(format!("http://{ADDRESS}/v1/audio/{path}"));
    curl
}

/// What the recogniser makes of a sentence on a telephone line, at a tempo that differs from call to call.
fn heard(folder: &Path, script: &Script, text: &str, call: usize) -> String {
    let kept = folder.join(format!("{call} {text}.txt"));
    if let Ok(heard) = std::fs::read_to_string(&kept) {
        return heard;
    }
    let voice = script.voices[call / 2 % 2];
    let (spoken, line) = (folder.join(format!("{voice} {text}.wav")), folder.join("line.wav"));
    if !spoken.exists() {
        let body =
            json!({ "model": "tts-1", "input": text, "voice": voice, "response_format": "wav" });
        output(request("speech").args(["--json", &body.to_string(), "-o"]).arg(&spoken));
    }
    let effects = format!("gain -6 tempo {} sinc 300-3400 pad 0.5 1", 0.9 + call as f64 * 0.0015);
    let mut sox = Command::new("sox");
    sox.arg("-R").arg(&spoken).args(["-r8000", "-eu-law"]).arg(&line);
    output(sox.args(effects.split(' ')));
    let form = [format!("file=@{}", line.display()), format!("language={}", script.language)];
    let answer = output(request("transcriptions").args(["-F", &form[0], "-F", &form[1]]));
    let answer: Value = serde_json::from_slice(&answer).unwrap();
    let heard = answer["text"].as_str().unwrap();
    std::fs::write(kept, heard).unwrap();
    heard.to_owned()
}

#[test]
#[ignore = "a measurement"]
fn planted_violations_are_found() {
    let variable = |name| std::env::var(name).expect(name);
    let mut speech = Command::new(variable("TANDEM"))
        .args(["speech", "serve", "--with-parent", "--listen", ADDRESS, "--models"])
        .arg(variable("TANDEM_SPEECH_MODELS"))
        .env("TANDEM_SPEECH_TOKEN", TOKEN)
        .stdin(Stdio::piped())
        .spawn()
        .unwrap();
    while TcpStream::connect(ADDRESS).is_err() {
        assert_eq!(speech.try_wait().unwrap(), None, "the speech process has ended");
        std::thread::sleep(std::time::Duration::from_millis(100));
    }
    let temporary = tempfile::tempdir().unwrap();
    let folder = std::env::var_os("TANDEM_HEARD").map_or(temporary.path().to_owned(), Into::into);
    let rules = [rule("no-greeting", &GREETINGS, 0), rule("agent-says", &FORBIDDEN, 0)];
    let mut centre = Centre::with(json!({ "rules": rules }));
    // By language: planted, found, not planted, found all the same.
    let (mut counts, mut errors) = (BTreeMap::<_, [usize; 4]>::new(), String::new());
    for number in 0..CALLS {
        let (script, turn) = (&SCRIPTS[number % 2], number / 4);
        let middles = [&script.forbidden[..], &script.harmless].concat();
        let said = [script.openings[turn % 4], middles[turn % middles.len()]];
        let texts = said.map(|text| heard(&folder, script, text, number));
        let id = number as u64 + 1;
        centre.ends(call(id, "ana"));
        centre.transcribes(id, &[(1, 4, &texts[0]), (10, 13, &texts[1])]);
        centre.does::<Quality>("", json!({ "inspected": centre.looks() })).unwrap();
        let latest = finding::list(&centre.db, &Scope::Everybody, FindingsQuery::default(), 2);
        let latest = latest.unwrap();
        let planted = [said[0] == script.openings[3], script.forbidden.contains(&said[1])];
        for (at, check) in ["no-greeting", "agent-says"].into_iter().enumerate() {
            let is_found = latest.iter().any(|of| of.contact == name(id) && of.name == check);
            let count =
                &mut counts.entry(script.language).or_default()[if planted[at] { 0 } else { 2 }..];
            count[0] += 1;
            count[1] += usize::from(is_found);
            if is_found != planted[at] {
                writeln!(errors, "{check}: {} was heard as {}", said[at], texts[at]).unwrap();
            }
        }
    }
    drop(speech.stdin.take());
    speech.wait().unwrap();
    eprint!("{errors}");
    for (language, [planted, found, clean, false_findings]) in counts {
        eprintln!(
            "{language}: {found} of {planted} found; {false_findings} false in {clean} checks"
        );
        assert!(found > 0);
    }
}
