//! English words as Kokoro's phonemes, from espeak-ng. It runs as a separate program because of its licence.

use std::process::Stdio;
use std::time::Duration;

use anyhow::Context as _;
use tandem_speech_text::Language;
use tokio::{io::AsyncWriteExt as _, process::Command};

/// It needs some milliseconds, but inherits the thread's low priority.
const TIMEOUT: Duration = Duration::from_secs(60);

/// From espeak-ng's IPA, with `^` between the halves of a phoneme, to the symbols that Kokoro was trained on. In order.
const SYMBOLS: [(&str, &str); 22] = [
    ("ʔˌn\u{329}", "tn"),
    ("ʔn\u{329}", "tn"),
    ("n\u{329}", "ᵊn"),
    ("ə^l", "ᵊl"),
    ("a^ɪ", "I"),
    ("a^ʊ", "W"),
    ("e^ɪ", "A"),
    ("o^ʊ", "O"),
    ("ɔ^ɪ", "Y"),
    ("d^ʒ", "ʤ"),
    ("t^ʃ", "ʧ"),
    ("^", ""),
    ("ɚ", "əɹ"),
    ("ɜː", "ɜɹ"),
    ("ɹɹ", "ɹ"),
    ("ː", ""),
    ("o", "ɔ"),
    ("r", "ɹ"),
    ("x", "k"),
    ("ɾ", "T"),
    ("ʔ", "t"),
    ("ʲ", ""),
];

/// The phonemes of some words in a sentence of this language.
pub(super) async fn phonemes(words: &str, sentence: Language) -> anyhow::Result<String> {
    let ipa = tokio::time::timeout(TIMEOUT, espeak(&prepared(words, sentence))).await;
    let ipa = ipa.context("espeak-ng did not answer")??;
    let ipa = ipa.split_whitespace().collect::<Vec<_>>().join(" ");
    Ok(SYMBOLS.iter().fold(ipa, |ipa, (from, to)| ipa.replace(from, to)))
}

/// Marks what is spelled, which espeak-ng would read as the article "a" or as "et cetera". Leaves out other scripts, whose
/// characters it would describe, and brackets, which it would take for phonemes.
fn prepared(words: &str, sentence: Language) -> String {
    let is_read = |c: char| c < '\u{250}' && !c.is_control() && !"[]*_".contains(c) || c == '’';
    let words: String = words.chars().map(|c| if is_read(c) { c } else { ' ' }).collect();
    let words: Vec<&str> = words.split_whitespace().collect();
    let marked = words.iter().enumerate().map(|(n, word)| {
        let is_capitals = word.len() <= 4 && word.chars().all(|c| c.is_ascii_uppercase());
        let is_letter = *word == "A" && (n > 0 || words.get(1).is_none_or(|next| next.len() == 1));
        if is_letter || *word == "ETC" || is_capitals && sentence == Language::Chinese {
            word.chars().flat_map(|letter| [letter, '-']).collect()
        } else {
            (*word).to_owned()
        }
    });
    marked.collect::<Vec<_>>().join(" ")
}

async fn espeak(text: &str) -> anyhow::Result<String> {
    let mut child = Command::new("espeak-ng")
        .args(["-q", "--ipa", "--tie=^", "-b", "1", "-v", "en-us", "--stdin"])
        // It looks for a sound server even when it plays nothing, which leaves folders behind.
        .env("PULSE_SERVER", "")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .context("English words need espeak-ng, which cannot be started")?;
    let mut stdin = child.stdin.take().expect("it is piped");
    let write = async move { stdin.write_all(text.as_bytes()).await };
    let (written, output) = tokio::join!(write, child.wait_with_output());
    let output = output?;
    anyhow::ensure!(
        output.status.success(),
        "espeak-ng failed with {}: {}",
        output.status,
        String::from_utf8_lossy(&output.stderr).trim()
    );
    written?;
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
