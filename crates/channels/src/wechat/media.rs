//! Files to and from the services' store of temporary media.
//!
//! Tries once; `late` tries again. A file's first bytes say what it is, not its name.

use bytes::Bytes;
use reqwest::header::CONTENT_TYPE;
use reqwest::{Client, Url};
use serde::{Deserialize, Serialize};
use tandem_channel_api::Attachment;

use super::api::{Api, BODY_BYTES_MAX, Reply};
use super::codes::{Failure, Service};
use crate::hook::http;

/// What either service takes as a picture.
const PICTURE_BYTES_MAX: usize = 10 << 20;

/// What an official account takes as a voice message.
const VOICE_BYTES_MAX: usize = 2 << 20;

/// A customer's file that the service keeps, for three days.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Stored {
    id: String,
    /// What an agent would call it.
    noun: String,
    /// As its sender called it. Empty if the message does not say.
    name: String,
}

impl Stored {
    /// Of a message of this type, if that has a file.
    pub(super) fn of(kind: &str, id: &str, name: &str) -> Option<Self> {
        let noun = match kind {
            "image" => "picture",
            "video" | "shortvideo" => "video",
            "voice" | "file" => kind,
            _ => return None,
        };
        Some(Self { id: id.into(), noun: noun.into(), name: name.into() })
    }

    /// Such as `picture` or `file bill.pdf`.
    pub(super) fn label(&self) -> String {
        format!("{} {}", self.noun, http::quoted(&self.name)).trim_end().into()
    }

    pub(super) fn is_voice(&self) -> bool {
        self.noun == "voice"
    }

    /// The caller bounds its time.
    pub(super) async fn fetch(&self, api: &Api) -> Result<Attachment, Failure> {
        let (disposition, content) = self.download(api).await?;
        Ok(Attachment { name: self.name(&disposition, &content), content })
    }

    async fn download(&self, api: &Api) -> Result<(String, Vec<u8>), Failure> {
        let get = |client: &Client, url: Url| client.get(url);
        match api.ask("media/get", &[("media_id", &self.id)], get).await? {
            // A file comes with a name, or is of a kind that we know. A proxy's page is neither.
            Reply::File { disposition, content }
                if !disposition.is_empty() || extension(&content).is_some() =>
            {
                Ok((disposition, content))
            }
            Reply::File { .. } => Err(api.nonsense()),
            // An official account's video lies elsewhere. The service names the place, not the push.
            Reply::Json(said) => {
                let url = said["video_url"].as_str().ok_or_else(|| api.nonsense())?;
                let answer = api.client()?.get(url).send().await;
                let answer = answer.map_err(|error| Failure::Unanswered(http::cause(error)))?;
                if !answer.status().is_success() {
                    let refusal = tandem_outgoing::Refusal::read(answer).await;
                    return Err(Failure::Unanswered(format!("its server answered {refusal}")));
                }
                Ok((String::new(), api.body(answer).await?))
            }
        }
    }

    /// Only a file has a name of its sender's; the others are called after their media id.
    fn name(&self, disposition: &str, content: &[u8]) -> String {
        let given = if self.name.is_empty() { file_name(disposition) } else { self.name.clone() };
        let usual = match &*self.noun {
            "picture" => "jpg",
            "voice" => "amr",
            "video" => "mp4",
            _ => "bin",
        };
        match given.rsplit(['/', '\\']).next().map(http::quoted) {
            Some(name) if self.noun == "file" && !name.is_empty() => name,
            _ => format!("{}.{}", self.noun, extension(content).unwrap_or(usual)),
        }
    }
}

/// A file of ours in a form that the service takes.
#[derive(Debug)]
pub(super) struct Upload {
    /// The type of its message.
    pub(super) kind: &'static str,
    name: String,
    content: Vec<u8>,
}

impl Upload {
    /// # Errors
    /// Why the service would not take it, in words for an agent.
    pub(super) fn of(service: Service, file: Attachment) -> Result<Self, String> {
        let Attachment { name, content } = file;
        let named = |extension: &str| format!("media.{extension}");
        let (kind, name) = match (service, extension(&content), content.len()) {
            (_, Some(it @ ("jpg" | "png")), ..=PICTURE_BYTES_MAX)
            | (Service::WeChat, Some(it @ "gif"), ..=PICTURE_BYTES_MAX) => ("image", named(it)),
            (Service::WeChat, Some(it @ ("amr" | "mp3")), ..=VOICE_BYTES_MAX) => {
                ("voice", named(it))
            }
            (Service::WeChat, ..) => {
                return Err(format!(
                    "{name} cannot be sent: an official account sends only pictures (JPEG, PNG, GIF) up to 10 MB \
                     and sound (MP3, AMR) up to 2 MB"
                ));
            }
            (Service::WeCom, _, 6..=BODY_BYTES_MAX) => ("file", name),
            (Service::WeCom, ..) => {
                return Err(format!(
                    "{name} cannot be sent: WeCom takes files of 6 bytes to 20 MB"
                ));
            }
        };
        Ok(Self { kind, name, content })
    }

    /// Gives its media id. The customer sees nothing yet.
    pub(super) async fn store(self, api: &Api) -> Result<String, Failure> {
        let boundary = format!("{:032x}", rand::random::<u128>());
        let name =
            self.name.replace(|letter: char| letter.is_control() || "\"\\".contains(letter), "_");
        let head = format!(
            "--{boundary}\r\nContent-Disposition: form-data; name=\"media\"; filename=\"{name}\"; filelength={}\r\n\
             Content-Type: application/octet-stream\r\n\r\n",
            self.content.len()
        );
        let tail = format!("\r\n--{boundary}--\r\n");
        let body = Bytes::from([head.as_bytes(), &self.content, tail.as_bytes()].concat());
        let form = format!("multipart/form-data; boundary={boundary}");
        let request = |client: &Client, url: Url| {
            client.post(url).header(CONTENT_TYPE, &form).body(body.clone())
        };
        let id = match api.ask("media/upload", &[("type", self.kind)], request).await? {
            Reply::Json(said) => said["media_id"].as_str().map(str::to_owned),
            Reply::File { .. } => None,
        };
        id.ok_or_else(|| api.nonsense())
    }
}

fn extension(content: &[u8]) -> Option<&'static str> {
    Some(match content {
        [0xFF, 0xD8, 0xFF, ..] => "jpg",
        [0x89, b'P', b'N', b'G', ..] => "png",
        [b'G', b'I', b'F', b'8', ..] => "gif",
        [b'#', b'!', b'A', b'M', b'R', ..] => "amr",
        [b'I', b'D', b'3', ..] | [0xFF, 0xE2 | 0xE3 | 0xF2 | 0xF3 | 0xFA | 0xFB, ..] => "mp3",
        [_, _, _, _, b'f', b't', b'y', b'p', ..] => "mp4",
        _ => return None,
    })
}

/// The name in a `Content-Disposition` (RFC 6266), also where the plain form is escaped like the extended one.
fn file_name(disposition: &str) -> String {
    let after = |key: &str| disposition.split_once(key).map(|(_, rest)| rest);
    let extended = after("filename*=").and_then(|rest| rest.splitn(3, '\'').nth(2));
    let said = extended.or_else(|| after("filename=")).unwrap_or_default();
    let said = match said.strip_prefix('"') {
        Some(quoted) => quoted.split('"').next(),
        None => said.split(';').next(),
    };
    let mut pieces = said.unwrap_or_default().split('%');
    let mut name = Vec::from(pieces.next().unwrap_or_default());
    for piece in pieces {
        let escaped = piece.split_at_checked(2);
        match escaped.and_then(|(hex, rest)| Some((u8::from_str_radix(hex, 16).ok()?, rest))) {
            Some((byte, rest)) => name.extend([byte].into_iter().chain(rest.bytes())),
            None => name.extend(b"%".iter().copied().chain(piece.bytes())),
        }
    }
    String::from_utf8_lossy(&name).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_read_in_each_form_and_however_they_are_cut() {
        for (disposition, name) in [
            ("attachment; filename=\"a; b.pdf\"", "a; b.pdf"),
            ("attachment; filename=发票 100%.pdf; size=3", "发票 100%.pdf"),
            ("attachment; filename*=utf-8''%E5%8F%91%E7%A5%A8+1.pdf; filename=\"x\"", "发票+1.pdf"),
            ("inline", ""),
        ] {
            assert_eq!(file_name(disposition), name);
            for (cut, _) in disposition.char_indices() {
                assert!(file_name(&disposition[..cut]).len() <= disposition.len());
            }
        }
    }
}
