//! Mails of each kind, written for these tests, and what is heard of them.

mod bodies;
mod envelopes;
mod history;
mod outgoing;
mod threads;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use tandem_channel_api::{Heard, Incoming, Secrets};
use tandem_channel_settings::mail::Mail;

use super::{Account, read};

const HEAD: &str = "From: Ana <ana@example.com>\nMessage-ID: <1@example.com>\n";

fn account() -> Account {
    let aliases = ["Billing@example.org", "help@bücher.example"].map(str::to_owned).to_vec();
    let settings = Mail { address: "help@example.org".to_owned(), aliases, ..Mail::default() };
    Account::new(&settings, &Secrets::default(), b"key")
}

fn hear(mail: &str) -> Heard {
    read::read(&account(), mail.replace('\n', "\r\n").as_bytes(), false)
}

fn message(mail: &str) -> Incoming {
    of_bytes(mail.replace('\n', "\r\n").as_bytes())
}

fn of_bytes(mail: &[u8]) -> Incoming {
    match read::read(&account(), mail, false) {
        Heard::Message(message) => *message,
        receipt @ Heard::Receipt { .. } => panic!("{receipt:?}"),
    }
}

fn multipart(kind: &str, parts: &[&str]) -> String {
    let boundary = format!("=_{}", kind.len());
    let parts: String = parts.iter().map(|part| format!("--{boundary}\n{part}\n")).collect();
    format!("Content-Type: multipart/{kind}; boundary=\"{boundary}\"\n\n{parts}--{boundary}--\n")
}

fn encoded(kind: &str, content: &[u8]) -> String {
    let content = STANDARD.encode(content);
    format!("Content-Type: {kind}\nContent-Transfer-Encoding: base64\n\n{content}")
}

fn gb(text: &str) -> Vec<u8> {
    encoding_rs::GB18030.encode(text).0.into_owned()
}
