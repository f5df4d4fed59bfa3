//! One message of ours as the service's messages: its text, then each file.
//!
//! Everything that can fail without the customer seeing it comes first: the checks, the uploads. Once a part is out,
//! no failure says "later", which would send that part twice.

use std::time::Duration;

use serde_json::{Value, json};
use sha1::{Digest as _, Sha1};
use tandem_channel_api::{Attachment, Outgoing, Sent, WECHAT_TEXT_BYTES_MAX};

use super::api::Api;
use super::codes::Failure;
use super::media::Upload;
use super::words::MESSAGES_BOUGHT;

/// Leaves time for the messages themselves before a try is dropped, and so becomes unknown.
const UPLOADING_MAX: Duration = Duration::from_secs(12);

/// Of WeCom's `msgid`.
const ID_BYTES_MAX: usize = 32;

/// Posts each part to `path`. `address` adds to a part, given its id, what the service needs beside `touser`.
pub(super) async fn send(
    api: &Api,
    path: &str,
    message: Outgoing,
    address: impl Fn(&mut Value, &str),
) -> Sent {
    let parts = match parts(api, &message.text, message.files).await {
        Ok(parts) => parts,
        Err(sent) => return sent,
    };
    let (mut ids, all) = (Vec::new(), parts.len());
    for (done, mut part) in parts.into_iter().enumerate() {
        let id = part_id(&message.delivery, done);
        part["touser"] = message.to.as_str().into();
        address(&mut part, &id);
        match api.post(path, &part).await {
            Ok(said) => {
                ids.push(said["msgid"].as_str().filter(|id| !id.is_empty()).map_or(id, Into::into));
            }
            Err(failure) if done == 0 => return failure.sent(),
            Err(failure) => {
                return Sent::Unknown(format!(
                    "{done} of its {all} parts went out, and then: {failure}"
                ));
            }
        }
    }
    Sent::Accepted(ids)
}

async fn parts(api: &Api, text: &str, files: Vec<Attachment>) -> Result<Vec<Value>, Sent> {
    let service = api.service;
    if text.len() > WECHAT_TEXT_BYTES_MAX {
        return Err(Sent::Refused(format!(
            "the text has {} bytes and {service} takes {WECHAT_TEXT_BYTES_MAX}, which is {} Chinese characters",
            text.len(),
            WECHAT_TEXT_BYTES_MAX / 3
        )));
    }
    let mut parts = Vec::new();
    if !text.trim().is_empty() {
        parts.push(json!({ "msgtype": "text", "text": { "content": text } }));
    }
    match parts.len() + files.len() {
        0 => return Err(Sent::Refused("the message is empty".into())),
        all if all > MESSAGES_BOUGHT as usize => {
            return Err(Sent::Refused(format!(
                "the text and each file count as one message: these are {all}, and {service} allows {MESSAGES_BOUGHT}"
            )));
        }
        _ => (),
    }
    let uploads = files.into_iter().map(|file| Upload::of(service, file));
    let uploads = uploads.collect::<Result<Vec<_>, _>>().map_err(Sent::Refused)?;
    let uploading = async {
        for upload in uploads {
            let kind = upload.kind;
            let id = upload.store(api).await?;
            parts.push(json!({ "msgtype": kind, kind: { "media_id": id } }));
        }
        Ok(parts)
    };
    match tokio::time::timeout(UPLOADING_MAX, uploading).await {
        Ok(Ok(parts)) => Ok(parts),
        Ok(Err(Failure::Unanswered(why))) => Err(Sent::Later(why)),
        Ok(Err(failure)) => Err(failure.sent()),
        Err(_) => Err(Sent::Later(format!("{service} took too long to take the files"))),
    }
}

/// The same for each repetition. No delivery has a `_`.
fn part_id(delivery: &str, part: usize) -> String {
    let id = if part == 0 { delivery.into() } else { format!("{delivery}_{part}") };
    if id.len() <= ID_BYTES_MAX { id } else { hex::encode(&Sha1::digest(id)[..ID_BYTES_MAX / 2]) }
}
