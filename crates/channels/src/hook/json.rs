//! The bodies of the webhook pair, as `docs/integrate/hook.md` gives them, and their limits.
//!
//! Refuses keys that it does not know: a misspelt `text` would else be a message without its words.

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD};
use serde::Deserialize;
use serde_json::{Value, json};
use tandem_channel_api::{Answer, Attachment, Budget, Delivery, Heard, Incoming, Outgoing};

use super::http::quoted;

/// Of an id, an address, a name, a subject.
const NAME_BYTES_MAX: usize = 1024;

/// Some 20,000 Chinese characters.
const TEXT_BYTES_MAX: usize = 64 << 10;

/// Of one message; also how many parts a bridge may name.
const FILES_MAX: usize = 32;

/// Of all files of a message. In Base64 they fit into a request.
const FILES_BYTES_MAX: usize = 25 << 20;

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum What {
    Message,
    Receipt,
}

/// Both kinds in one, since a tagged enum would copy the files. `null` is as good as nothing.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "one JSON object")]
struct Posted {
    what: What,
    id: Option<Value>,
    from: Option<Value>,
    name: Option<String>,
    subject: Option<String>,
    text: Option<String>,
    files: Option<Vec<File>>,
    is_automatic: Option<bool>,
    is_aside: Option<bool>,
    budget: Option<Budget>,
    status: Option<Delivery>,
    detail: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object with `name` and `content`")]
struct File {
    name: String,
    content: String,
}

/// What a bridge may say in its answer to a message of ours.
pub(super) struct Reply {
    pub(super) ids: Vec<String>,
    pub(super) error: Option<String>,
}

impl Reply {
    pub(super) fn of(body: &[u8]) -> Self {
        let said: Value = serde_json::from_slice(body).unwrap_or_default();
        let ids = said["ids"].as_array().into_iter().flatten().take(FILES_MAX + 1);
        Self {
            ids: ids.filter_map(|id| word("ids", Some(id)).ok()).collect(),
            error: said["error"].as_str().map(quoted).filter(|error| !error.is_empty()),
        }
    }
}

/// What a bridge posted, with its `Tandem-Delivery`, or how it is refused.
pub(super) fn heard(body: &[u8], delivery: &str) -> Result<Heard, Answer> {
    let body = body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body);
    let posted: Posted = serde_json::from_slice(body).map_err(|error| {
        let said: String = error.to_string().chars().take(400).collect();
        Answer::plain(400, format!("the body is no message and no receipt: {said}"))
    })?;
    match posted.what {
        What::Message => message(posted, delivery).map(|message| Heard::Message(message.into())),
        What::Receipt => Ok(Heard::Receipt {
            id: word("id", posted.id.as_ref())?,
            delivery: posted.status.ok_or_else(|| {
                Answer::plain(400, "a receipt needs `status`: delivered, read or failed")
            })?,
            detail: quoted(&posted.detail.unwrap_or_default()),
        }),
    }
}

/// The body of one of our messages. It has no `from`, so it is refused if somebody posts it back.
pub(super) fn told(message: &Outgoing) -> Vec<u8> {
    let file =
        |file: &Attachment| json!({ "name": file.name, "content": STANDARD.encode(&file.content) });
    let template = message.template.as_ref();
    let body = json!({
        "what": "message",
        "id": message.delivery,
        "conversation": message.conversation,
        "to": message.to,
        "subject": message.subject,
        "text": message.text,
        "files": message.files.iter().map(file).collect::<Vec<_>>(),
        "is_automatic": message.is_automatic,
        "template": template.map(|(name, values)| json!({ "name": name, "values": values })),
    });
    body.to_string().into_bytes()
}

fn message(posted: Posted, delivery: &str) -> Result<Incoming, Answer> {
    let message = Incoming {
        from: word("from", posted.from.as_ref())?,
        id: Some(word("id", Some(&posted.id.unwrap_or_else(|| delivery.into())))?),
        name: bounded("name", posted.name, NAME_BYTES_MAX)?,
        subject: bounded("subject", posted.subject, NAME_BYTES_MAX)?,
        text: bounded("text", posted.text, TEXT_BYTES_MAX)?,
        files: files(posted.files.unwrap_or_default())?,
        is_automatic: posted.is_automatic.unwrap_or_default(),
        is_aside: posted.is_aside.unwrap_or_default(),
        budget: posted.budget,
        ..Incoming::default()
    };
    if message.text.is_empty() && message.subject.is_empty() && message.files.is_empty() {
        return Err(Answer::plain(400, "a message needs `text` or `files`"));
    }
    Ok(message)
}

fn files(files: Vec<File>) -> Result<Vec<Attachment>, Answer> {
    if files.len() > FILES_MAX {
        return Err(Answer::plain(413, format!("a message has {FILES_MAX} files at most")));
    }
    let files = files.into_iter().map(file).collect::<Result<Vec<_>, _>>()?;
    if files.iter().map(|file| file.content.len()).sum::<usize>() > FILES_BYTES_MAX {
        let why = format!("the files of a message have {} MiB at most", FILES_BYTES_MAX >> 20);
        return Err(Answer::plain(413, why));
    }
    Ok(files)
}

/// Takes Base64 as tools write it: in lines, with or without padding, in either alphabet.
fn file(file: File) -> Result<Attachment, Answer> {
    let name = bounded("name", Some(file.name), NAME_BYTES_MAX)?;
    let mut letters = file.content.into_bytes();
    letters.retain(|letter| !letter.is_ascii_whitespace());
    letters.truncate(letters.iter().rposition(|letter| *letter != b'=').map_or(0, |last| last + 1));
    for letter in &mut letters {
        match *letter {
            b'-' => *letter = b'+',
            b'_' => *letter = b'/',
            _ => (),
        }
    }
    match STANDARD_NO_PAD.decode(letters) {
        Ok(content) => Ok(Attachment { name, content }),
        Err(error) => Err(Answer::plain(400, format!("`content` of {name} is no Base64: {error}"))),
    }
}

/// An id or an address. Many services give them as numbers.
fn word(key: &str, said: Option<&Value>) -> Result<String, Answer> {
    let word = match said {
        Some(Value::String(word)) => word.trim().to_owned(),
        Some(Value::Number(number)) if !number.is_f64() => number.to_string(),
        _ => String::new(),
    };
    if word.is_empty() || word.contains(char::is_control) {
        return Err(Answer::plain(
            400,
            format!("`{key}` must be a line of text or a whole number"),
        ));
    }
    bounded(key, Some(word), NAME_BYTES_MAX)
}

fn bounded(key: &str, text: Option<String>, bytes_max: usize) -> Result<String, Answer> {
    match text.unwrap_or_default() {
        text if text.len() <= bytes_max => Ok(text),
        _ => Err(Answer::plain(413, format!("`{key}` has {bytes_max} bytes at most"))),
    }
}
