//! What a gateway pushes: messages and receipts, in a query, a form or JSON, alone or in lists.
//!
//! Nothing is read without the token, and success is answered only after the commit.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Map, Value};
use sha2::{Digest, Sha256};
use tandem_channel_api::{Answer, Delivery, Heard, Inbox, Incoming, Push};
use tandem_channel_settings::sms::Gateway;

use super::Account;
use super::fields::{self, field, is_among};
use super::media::{self, Downloads};
use super::provider::Provider;
use crate::sms::number;

const BYTES_MAX: usize = 1024 * 1024;
const RECORDS_MAX: usize = 1000;
/// Of an id or a sender.
const NAME_BYTES_MAX: usize = 128;

pub(super) async fn take(account: &Account, push: &Push, inbox: &dyn Inbox) -> Answer {
    let Account { settings, secrets, .. } = account;
    if !has_token(push, &secrets.token) {
        return Answer::plain(401, "the token is missing or wrong");
    }
    if push.body.len() > BYTES_MAX {
        return Answer::plain(413, "a push may have 1 MiB");
    }
    let records = match records(settings, push) {
        Ok(records) if records.len() <= RECORDS_MAX => records,
        Ok(_) => return Answer::plain(413, format!("a push may have {RECORDS_MAX} records")),
        Err(why) => return Answer::plain(400, why),
    };
    let (mut heard, mut unread) = (Vec::new(), None);
    let downloads = Downloads::new(account);
    for record in &records {
        match read(settings, record) {
            Ok(Some(Heard::Message(mut message))) => {
                let addresses = media::addresses(record, &settings.media_field);
                downloads.attach(&mut message, &addresses).await;
                heard.push(Heard::Message(message));
            }
            Ok(receipt) => heard.extend(receipt),
            Err(why) => unread = Some(why),
        }
    }
    // A record that cannot be read does not keep the others out.
    if !heard.is_empty()
        && let Err(error) = inbox.take(heard, None).await
    {
        tracing::warn!(%error, "SMS are not committed, and must come again");
        return Answer::plain(503, "not stored: send it again");
    }
    if let Some(why) = unread {
        tracing::warn!(why, "a push of the SMS gateway cannot be read");
        return Answer::plain(400, why);
    }
    let answer = Answer::plain(200, &settings.push_answer);
    let is_json = answer.body.starts_with('{');
    Answer { media_type: if is_json { "application/json" } else { answer.media_type }, ..answer }
}

/// In the query, as a bearer token, or as the password of basic authentication.
fn has_token(push: &Push, token: &str) -> bool {
    let header = push.headers.get("authorization").and_then(|it| it.split_once(' '));
    let in_header = header.and_then(|(scheme, value)| {
        if !scheme.eq_ignore_ascii_case("basic") {
            return Some(value.to_owned());
        }
        let pair = String::from_utf8(BASE64_STANDARD.decode(value).ok()?).ok()?;
        pair.split_once(':').map(|(_, password)| password.to_owned())
    });
    // Digests are compared, so that the time which it takes tells nothing.
    let is_it = |said: &String| Sha256::digest(said) == Sha256::digest(token);
    !token.is_empty() && push.query.get("token").into_iter().chain(&in_header).any(is_it)
}

fn records(settings: &Gateway, push: &Push) -> Result<Vec<Value>, String> {
    // Gateways name their types carelessly, so the body says what it is.
    let text = fields::text(&push.body);
    let mut whole = if text.trim_start().starts_with(['{', '[']) {
        serde_json::from_str(&text).map_err(|error| format!("the body is not JSON: {error}"))?
    } else {
        Value::Object(fields::form(push.body.trim_ascii()))
    };
    if let Value::Object(own) = &mut whole {
        for (name, value) in push.query.iter().filter(|(name, _)| *name != "token") {
            own.entry(name).or_insert(value.as_str().into());
        }
    }
    let mut lists = Vec::new();
    for name in &settings.list_fields {
        match fields::at(&whole, name) {
            Some(Value::String(text)) => {
                // Some escape it twice.
                let twice = |_| serde_json::from_str(&fields::unescaped(text.as_bytes()));
                let list = serde_json::from_str(text).or_else(twice);
                lists.push(list.map_err(|_| format!("the field {name} is not JSON"))?);
            }
            list => lists.extend(list.cloned()),
        }
    }
    // With nothing in it, a console is trying the address.
    if lists.is_empty() && !whole.as_object().is_some_and(Map::is_empty) {
        lists.push(whole);
    }
    let each = |list| if let Value::Array(all) = list { all } else { vec![list] };
    Ok(lists.into_iter().flat_map(each).collect())
}

/// None: a receipt that is no end.
fn read(settings: &Gateway, record: &Value) -> Result<Option<Heard>, String> {
    let name =
        |path| field(record, path).filter(|it| (1..=NAME_BYTES_MAX).contains(&it.trim().len()));
    let missing = |what, path| format!("{what} lacks the field {path}");
    let status = name(&settings.status_field).filter(|it| !it.eq_ignore_ascii_case("received"));
    if let Some(status) = status {
        let failure = Provider::of(settings).and_then(|provider| provider.failure(&status));
        let delivery = match &status {
            it if is_among(it, &settings.delivered_values) => Delivery::Delivered,
            it if is_among(it, &settings.failed_values) || failure.is_some() => Delivery::Failed,
            _ => return Ok(None),
        };
        let id = name(&settings.receipt_id_field);
        let id = id.ok_or_else(|| missing("a receipt", &settings.receipt_id_field))?;
        let detail = field(record, &settings.detail_field).filter(|it| !it.is_empty());
        let detail = format!("{:.200}", detail.as_deref().or(failure).unwrap_or(&status));
        return Ok(Some(Heard::Receipt { id, delivery, detail }));
    }
    let from =
        name(&settings.from_field).ok_or_else(|| missing("a message", &settings.from_field))?;
    let has_files = || !media::addresses(record, &settings.media_field).is_empty();
    let text = field(record, &settings.text_field).or_else(|| has_files().then(String::new));
    let text = text.ok_or_else(|| missing("a message", &settings.text_field))?;
    let (id, from) =
        (name(&settings.message_id_field), number::heard(&from, &settings.omitted_prefix));
    Ok(Some(Heard::Message(Box::new(Incoming { id, from, text, ..Incoming::default() }))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damaged_pushes_are_read_or_refused() {
        let settings = Gateway { list_fields: vec!["all".into()], ..Gateway::default() };
        let sample = b"all=%5B%7B%22from%22:%2213800138000%22,%22text%22:%22%E5%A5%BD+a%22%7D%5D";
        let is_read = |body: Vec<u8>| {
            let records = records(&settings, &Push { body, ..Push::default() }).unwrap_or_default();
            records.iter().any(|record| read(&settings, record).is_ok())
        };
        assert!(is_read(sample.to_vec()));
        let read = crate::sms::mutations(sample).map(is_read).filter(|&it| it).count();
        assert!((1..4_000).contains(&read));
    }

    #[test]
    fn damaged_lists_of_files_are_read_as_far_as_they_go() {
        let sample = br#"{"m": ["a", {"url": "b"}, 7], "m0": "c", "m1": ["d"], "m3": "e"}"#;
        let found =
            |body: &[u8]| media::addresses(&serde_json::from_slice(body).unwrap_or_default(), "m");
        assert_eq!(found(sample), ["a", "b", "c", "d"]);
        assert!(crate::sms::mutations(sample).all(|body| found(&body).len() <= 5));
    }
}
