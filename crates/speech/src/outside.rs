//! Sends utterances to a server that has OpenAI's transcription API.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use reqwest::Url;
use tandem_media::wav;
use tandem_outgoing::{Refusal, follow};
use tandem_speech_text::Language;
use tandem_timing::Backoff;
use tokio::sync::Semaphore;

use crate::transcriptions::PATH;
use crate::whisper::SAMPLE_RATE;

const KEY_VARIABLE: &str = "TANDEM_SPEECH_RECOGNIZER_KEY";
/// Requests at once. Further utterances wait, until their deadline.
const REQUESTS_MAX: usize = 32;
const TIMEOUT: Duration = Duration::from_secs(60);
/// An utterance has at most 15 seconds, so a longer answer is not its text.
const ANSWER_BYTES_MAX: usize = 64 << 10;
const TEXT_CHARACTERS_MAX: usize = 1_000;
/// How long an utterance of a file waits for a busy server. Then the file fails, and the node tries it again later.
const BUSY_WAIT_MAX: Duration = Duration::from_secs(300);
const BOUNDARY: &str = "tandem-7c1f4e0b9a52d8366e41b07f";

pub(crate) struct Outside {
    client: reqwest::Client,
    url: Url,
    model: String,
    key: Option<String>,
    requests: Semaphore,
}

#[derive(serde::Deserialize)]
struct Transcription {
    text: String,
}

impl Outside {
    /// `url` is a host alone, a base such as `…/v1`, or the whole address.
    pub(crate) fn new(mut url: Url, model: &str) -> anyhow::Result<Self> {
        ensure!(
            ["http", "https"].contains(&url.scheme()),
            "the recognizer's URL must begin with http:// or https://"
        );
        let path = match url.path().trim_end_matches('/') {
            "" => PATH.to_owned(),
            whole if whole.ends_with("/transcriptions") => whole.to_owned(),
            base => format!("{base}/audio/transcriptions"),
        };
        url.set_path(&path);
        Ok(Self {
            client: tandem_outgoing::client(TIMEOUT).build()?,
            url,
            model: model.to_owned(),
            key: std::env::var(KEY_VARIABLE).ok().filter(|key| !key.is_empty()),
            requests: Semaphore::new(REQUESTS_MAX),
        })
    }

    /// The audio has 16 kHz, the only rate that every server takes.
    pub(crate) async fn transcribe(
        &self,
        audio: &[i16],
        language: Option<Language>,
        prompt: &str,
    ) -> anyhow::Result<String> {
        let _permit = self.requests.acquire().await?;
        let mut request = self
            .client
            .post(self.url.clone())
            .header("content-type", format!("multipart/form-data; boundary={BOUNDARY}"))
            .body(self.form(audio, language, prompt));
        if let Some(key) = &self.key {
            request = request.bearer_auth(key);
        }
        let response = follow(&self.client, request.build()?).await;
        let response = response.context("the recognizer does not answer")?;
        if !response.status().is_success() {
            return Err(Refusal::read(response).await).context("the recognizer refused");
        }
        let body = tandem_outgoing::body(response, ANSWER_BYTES_MAX).await;
        let body = body.context("the recognizer failed")?;
        let Transcription { text } = serde_json::from_slice(&body)
            .context("the recognizer's answer is not JSON with a `text`")?;
        ensure!(
            text.chars().count() <= TEXT_CHARACTERS_MAX,
            "the recognizer's text is too long for the audio"
        );
        Ok(text)
    }

    fn form(&self, audio: &[i16], language: Option<Language>, prompt: &str) -> Vec<u8> {
        let part = format!("--{BOUNDARY}\r\nContent-Disposition: form-data; name=");
        let fields = [
            ("model", self.model.as_str()),
            ("response_format", "json"),
            ("language", language.map_or("", Language::tag)),
            ("prompt", prompt.trim()),
        ];
        let mut form = Vec::new();
        for (name, value) in fields.into_iter().filter(|(_, value)| !value.is_empty()) {
            form.extend(format!("{part}\"{name}\"\r\n\r\n{value}\r\n").bytes());
        }
        form.extend(
            format!("{part}\"file\"; filename=\"speech.wav\"\r\nContent-Type: audio/wav\r\n\r\n")
                .bytes(),
        );
        form.extend(wav::header(SAMPLE_RATE as u32, 1, audio.len() as u64 * 2));
        form.extend(audio.iter().flat_map(|sample| sample.to_le_bytes()));
        form.extend(format!("\r\n--{BOUNDARY}--\r\n").bytes());
        form
    }
}

/// Repeats a request while the server is busy, no sooner than it asks. For files, where no caller waits.
pub(crate) async fn retry_while_busy<T, F: Future<Output = anyhow::Result<T>>>(
    request: impl Fn() -> F,
) -> anyhow::Result<T> {
    let mut waited = Duration::ZERO;
    let mut backoff = Backoff::new(Duration::from_millis(250), Duration::MAX);
    loop {
        let result = request().await;
        let refusal = result.as_ref().err().and_then(anyhow::Error::downcast_ref::<Refusal>);
        // A 500 may be about this audio, and then comes every time.
        let busy = refusal.filter(|refusal| refusal.is_temporary() && refusal.status != 500);
        let pause = busy.map(|busy| busy.retry_after.unwrap_or_default().max(backoff.next_pause()));
        let Some(pause) = pause.filter(|pause| waited + *pause <= BUSY_WAIT_MAX) else {
            return result;
        };
        tokio::time::sleep(pause).await;
        waited += pause;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_file_waits_for_a_busy_server_within_a_limit() {
        use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let outside = Outside::new(url.parse().unwrap(), "small").unwrap();
        tokio::spawn(async move {
            for (status, seconds) in [(429, 0), (200, 0), (429, 3_600), (401, 0)] {
                let (mut stream, mut request) = (listener.accept().await.unwrap().0, Vec::new());
                while !request.ends_with(b"--\r\n") {
                    assert_ne!(stream.read_buf(&mut request).await.unwrap(), 0);
                }
                let head = format!("HTTP/1.1 {status} So\r\nRetry-After: {seconds}\r\n\r\n");
                stream.write_all((head + r#"{"text":"Hello"}"#).as_bytes()).await.unwrap();
            }
        });
        let ask = || retry_while_busy(|| outside.transcribe(&[0; 16], None, ""));
        assert_eq!(ask().await.unwrap(), "Hello");
        for status in [429, 401] {
            assert_eq!(ask().await.unwrap_err().downcast::<Refusal>().unwrap().status, status);
        }
    }

    #[test]
    fn the_vocabulary_is_sent_as_the_prompt() {
        let outside = Outside::new("http://127.0.0.1".parse().unwrap(), "m").unwrap();
        let form = |prompt| String::from_utf8_lossy(&outside.form(&[], None, prompt)).into_owned();
        assert!(form(" ETC.").contains("name=\"prompt\"\r\n\r\nETC.\r\n"));
        assert!(!form("").contains("prompt"));
    }
}
