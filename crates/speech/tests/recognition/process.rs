//! Starts a speech process and talks to it as a node does. The benchmark uses this too.

use std::io::{BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use futures_util::{SinkExt as _, StreamExt as _};
use tandem_speech_api::{Event, Expect, Heard, Hints, LISTEN_PATH, Listen};
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream};

pub(crate) const TOKEN: &str = "a token";
pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_speech");

pub(crate) fn models() -> PathBuf {
    let folder = std::env::var_os("TANDEM_SPEECH_MODELS").map(PathBuf::from);
    let folder = folder.filter(|folder| folder.join("installed.json").exists());
    folder.expect("TANDEM_SPEECH_MODELS must name installed models: run `make speech-models`")
}

pub(crate) struct Process {
    pub(crate) child: Child,
    pub(crate) address: String,
}

impl Process {
    /// Its turns have a deadline that a busy machine keeps, unless `arguments` set another.
    pub(crate) fn start(models: &std::path::Path, arguments: &[&str]) -> Self {
        let mut child = Command::new(PROGRAM)
            .args(["serve", "--listen", "127.0.0.1:0", "--with-parent", "--models"])
            .arg(models)
            .args(arguments)
            .envs([("TANDEM_SPEECH_TOKEN", TOKEN), ("TANDEM_SPEECH_RECOGNIZER_KEY", TOKEN)])
            .env("TANDEM_SPEECH_DEADLINE_MS", "120000")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let line = BufReader::new(child.stdout.take().unwrap()).lines().next().unwrap().unwrap();
        Self { child, address: line.strip_prefix("listening on ").unwrap().to_owned() }
    }

    /// As if no accurate model were installed.
    pub(crate) fn with_live_model(arguments: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        for part in ["onnxruntime", "silero", "whisper"] {
            std::os::unix::fs::symlink(models().join(part), folder.path().join(part)).unwrap();
        }
        let installed = std::fs::read(models().join("installed.json")).unwrap();
        let installed: serde_json::Value = serde_json::from_slice(&installed).unwrap();
        let live_only = serde_json::json!({ "live": installed["live"] });
        std::fs::write(folder.path().join("installed.json"), live_only.to_string()).unwrap();
        Self::start(folder.path(), arguments)
    }

    pub(crate) async fn connect(&self) -> Stream {
        let mut request =
            format!("ws://{}{LISTEN_PATH}", self.address).into_client_request().unwrap();
        request.headers_mut().insert("authorization", format!("bearer {TOKEN}").parse().unwrap());
        Stream(tokio_tungstenite::connect_async_with_config(request, None, true).await.unwrap().0)
    }

    pub(crate) async fn listen(
        &self,
        expect: Expect,
        language: Option<&str>,
        phrases: &[&str],
    ) -> Stream {
        let phrases = phrases.iter().map(|phrase| (*phrase).to_owned()).collect();
        let language = language.map(str::to_owned);
        self.open(Listen { expect, language, phrases, hints: Hints::default() }).await
    }

    pub(crate) async fn open(&self, listen: Listen) -> Stream {
        let mut stream = self.connect().await;
        stream.send(Message::text(serde_json::to_string(&listen).unwrap())).await;
        stream
    }

    pub(crate) async fn transcribe(&self, file: &[u8], fields: &[(&str, &str)]) -> (u16, String) {
        let part = "--cut\r\nContent-Disposition: form-data; name=";
        let mut body = format!("{part}\"file\"; filename=\"a.wav\"\r\n\r\n").into_bytes();
        body.extend(file);
        for (name, value) in fields {
            body.extend(format!("\r\n{part}\"{name}\"\r\n\r\n{value}").bytes());
        }
        body.extend(b"\r\n--cut--\r\n");
        let request = client().post(format!("http://{}/v1/audio/transcriptions", self.address));
        let request =
            request.bearer_auth(TOKEN).header("content-type", "multipart/form-data; boundary=cut");
        let response = request.body(body).send().await.unwrap();
        (response.status().as_u16(), response.text().await.unwrap())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

pub(crate) fn client() -> reqwest::Client {
    tandem_outgoing::client(Duration::from_secs(600)).build().unwrap()
}

pub(crate) struct Stream(WebSocketStream<MaybeTlsStream<TcpStream>>);

impl Stream {
    pub(crate) async fn send(&mut self, message: Message) {
        self.0.send(message).await.unwrap();
    }

    pub(crate) async fn play(&mut self, audio: &[i16]) {
        for frame in audio.chunks(160) {
            self.send(Message::binary(Vec::from_iter(
                frame.iter().flat_map(|sample| sample.to_le_bytes()),
            )))
            .await;
        }
    }

    pub(crate) async fn next(&mut self) -> Event {
        self.receive().await.expect("no ping was sent")
    }

    /// Plays the audio, and returns its events once every utterance has its result.
    pub(crate) async fn events(&mut self, audio: &[i16]) -> Vec<Event> {
        self.play(audio).await;
        let mut events = Vec::new();
        loop {
            // The answer to a ping shows that the audio before it was read.
            self.send(Message::Ping(Vec::new().into())).await;
            while let Some(event) = self.receive().await {
                events.push(event);
            }
            if !matches!(events.last(), Some(Event::Started | Event::Continues)) {
                return events;
            }
            events.push(self.next().await);
        }
    }

    /// An event, or nothing for a pong.
    async fn receive(&mut self) -> Option<Event> {
        let message = tokio::time::timeout(Duration::from_secs(180), self.0.next()).await;
        let message = message.unwrap().unwrap().unwrap();
        (!message.is_pong()).then(|| serde_json::from_str(message.to_text().unwrap()).unwrap())
    }
}

/// The utterances among the events.
pub(crate) fn heard(events: Vec<Event>) -> Vec<Heard> {
    let heard = |event| match event {
        Event::Heard(heard) => Some(heard),
        Event::Started | Event::Continues | Event::Nothing => None,
        Event::Skipped { reason, .. } | Event::Refused { reason } => panic!("{reason}"),
    };
    events.into_iter().filter_map(heard).collect()
}
