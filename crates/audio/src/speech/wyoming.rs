//! The client of the Wyoming protocol, which Piper's server speaks.
//!
//! An event is a line of JSON, then optionally more JSON (`data_length` bytes) and a payload (`payload_length` bytes). We send
//! `synthesize`, and read `audio-chunk` until `audio-stop`. Each sentence has its own connection.

use std::io;

use serde::Deserialize;
use serde_json::{Map, Value, json};
use tandem_media::wav;
use tokio::io::{
    AsyncBufRead, AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader,
};
use tokio::net::TcpStream;

use super::engine::AUDIO_BYTES_MAX;

/// Bytes of JSON in either part of an event. More is an error.
const JSON_BYTES_MAX: usize = 64 * 1024;

#[derive(Deserialize)]
struct Event {
    #[serde(rename = "type")]
    kind: String,
    data: Option<Map<String, Value>>,
    data_length: Option<usize>,
    payload_length: Option<usize>,
}

/// A WAV file of the text.
pub(super) async fn speak(address: &str, voice: &str, text: &str) -> io::Result<Vec<u8>> {
    let mut stream = BufReader::new(TcpStream::connect(address).await?);
    let request =
        json!({ "type": "synthesize", "data": { "text": text, "voice": { "name": voice } } });
    stream.write_all(format!("{request}\n").as_bytes()).await?;
    let (mut pcm, mut format) = (Vec::new(), None);
    loop {
        let (kind, data, payload) = read_event(&mut stream, AUDIO_BYTES_MAX - pcm.len()).await?;
        match kind.as_str() {
            "audio-chunk" => {
                let [rate, width, channels] =
                    ["rate", "width", "channels"].map(|key| data[key].as_u64());
                let (Some(rate @ ..=192_000), Some(2), Some(channels @ 1..=2)) =
                    (rate, width, channels)
                else {
                    return Err(io::Error::other(format!("its audio is not 16-bit PCM: {data}")));
                };
                format = Some((rate as u32, channels as u16));
                pcm.extend(payload);
            }
            "audio-stop" => {
                let (rate, channels) = format.ok_or_else(|| refusal("it sent no audio"))?;
                return Ok(
                    [&wav::header(rate, channels, pcm.len() as u64), pcm.as_slice()].concat()
                );
            }
            "error" => {
                let [code, text] =
                    ["code", "text"].map(|key| data[key].as_str().unwrap_or_default());
                return Err(refusal(format!("{code} {text}").trim()));
            }
            _ => (),
        }
    }
}

async fn read_event(
    stream: &mut (impl AsyncBufRead + Unpin),
    payload_max: usize,
) -> io::Result<(String, Value, Vec<u8>)> {
    let mut line = Vec::new();
    if (&mut *stream).take(JSON_BYTES_MAX as u64).read_until(b'\n', &mut line).await? == 0 {
        return Err(io::Error::other("it closed the connection before the end of the audio"));
    }
    let foreign = |error| io::Error::other(format!("it does not speak Wyoming: {error}"));
    let event: Event = serde_json::from_slice(&line).map_err(foreign)?;
    let (data_length, payload_length) =
        (event.data_length.unwrap_or(0), event.payload_length.unwrap_or(0));
    if data_length > JSON_BYTES_MAX || payload_length > payload_max {
        return Err(io::Error::other("it sent more than a sentence can have"));
    }
    let mut rest = vec![0; data_length + payload_length];
    stream.read_exact(&mut rest).await?;
    let payload = rest.split_off(data_length);
    let mut data = event.data.unwrap_or_default();
    if !rest.is_empty() {
        data.extend(serde_json::from_slice::<Map<String, Value>>(&rest).map_err(foreign)?);
    }
    Ok((event.kind, data.into(), payload))
}

fn refusal(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, why)
}
