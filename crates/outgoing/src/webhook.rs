//! One attempt to post a webhook: its headers, its signatures, and what the answer means.
//!
//! Endpoints, alarms, partners and bridges all send through [`Post`]. Each chooses the headers that its receivers were promised,
//! its timeout, and when to try again.

use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use hmac::{Hmac, KeyInit as _, Mac as _};
use reqwest::header::{AUTHORIZATION, CONTENT_TYPE};
use reqwest::{RequestBuilder, Response};
use sha2::Sha256;

use crate::Refusal;

/// The signature of the body: `sha256=` and the hexadecimal HMAC-SHA-256 (RFC 2104).
pub const SIGNATURE: &str = "tandem-signature";

/// The same for every repetition of a message, and for no other message.
pub const DELIVERY: &str = "tandem-delivery";

/// So much of a credential identifies it in a text that may have been cut short.
const RECOGNISED_BYTES: usize = 8;

/// A POST of JSON.
#[derive(Debug)]
#[must_use]
pub struct Post {
    request: RequestBuilder,
    body: Vec<u8>,
    /// Values of headers that must not be shown if the receiver quotes them.
    credentials: Vec<String>,
}

/// Why a message was not accepted.
#[derive(Debug)]
pub enum Failure {
    /// The receiver was not reached, or did not answer.
    Unanswered(reqwest::Error),
    /// Its answer, and the beginning of that answer's body.
    Answered(Refusal, Vec<u8>),
}

/// What a failure says about the message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It was not taken, and may be taken later.
    Later,
    /// It will never be taken.
    Refused,
    /// It may have been taken.
    Unknown,
}

impl Post {
    /// The request has the URL and the timeout.
    pub fn new(request: RequestBuilder, body: impl Into<Vec<u8>>) -> Self {
        Self { request, body: body.into(), credentials: Vec::new() }
    }

    /// Adds a header that the receiver asks for.
    pub fn credential(mut self, name: &str, value: &str) -> Self {
        self.credentials.push(value.to_owned());
        self.header(name, value)
    }

    /// Adds the headers of Standard Webhooks, with one signature for each key.
    pub fn standard(self, id: &str, unix_seconds: u64, keys: &[impl AsRef<[u8]>]) -> Self {
        let head = format!("{id}.{unix_seconds}.");
        let sign = |key: &[u8]| {
            let mac = hmac(key, head.as_bytes()).chain_update(&self.body).finalize();
            format!("v1,{}", BASE64_STANDARD.encode(mac.into_bytes()))
        };
        let signatures = Vec::from_iter(keys.iter().map(|key| sign(key.as_ref()))).join(" ");
        let post =
            self.header("webhook-id", id).header("webhook-timestamp", &unix_seconds.to_string());
        if keys.is_empty() { post } else { post.header("webhook-signature", &signatures) }
    }

    /// Adds [`DELIVERY`].
    pub fn delivery(self, id: &str) -> Self {
        self.header(DELIVERY, id)
    }

    /// Adds [`SIGNATURE`].
    pub fn signed(self, secret: &str) -> Self {
        let mac = hmac(secret.as_bytes(), &self.body).finalize().into_bytes();
        self.header(SIGNATURE, &format!("sha256={}", hex::encode(mac)))
    }

    /// Sends it once. The body of a successful answer is not read.
    ///
    /// # Errors
    /// There is no answer with a status of 2xx.
    pub async fn send(self) -> Result<Response, Failure> {
        let request = self.request.header(CONTENT_TYPE, "application/json").body(self.body);
        let (client, request) = request.build_split();
        let request = request.map_err(Failure::Unanswered)?;
        // A login in the URL has become this header.
        let login = request.headers().get(AUTHORIZATION).cloned();
        let answer = client.execute(request).await.map_err(Failure::Unanswered)?;
        if answer.status().is_success() {
            return Ok(answer);
        }
        let (mut refusal, body) = Refusal::read_with_body(answer).await;
        let login = login.iter().filter_map(|value| value.to_str().ok());
        refusal.text = hide(refusal.text, self.credentials.iter().map(String::as_str).chain(login));
        Err(Failure::Answered(refusal, body))
    }

    fn header(self, name: &str, value: &str) -> Self {
        Self { request: self.request.header(name, value.as_bytes()), ..self }
    }
}

impl Failure {
    /// Whether the message may be sent again without the risk of a duplicate.
    #[must_use]
    pub fn fate(&self) -> Fate {
        match self {
            Self::Unanswered(error) if error.is_connect() => Fate::Later,
            Self::Unanswered(_) => Fate::Unknown,
            Self::Answered(refusal, _) => match refusal.status.as_u16() {
                // A wrong address or secret is corrected within the day. 407 comes from our proxy.
                300..=399 | 401 | 407 | 408 | 429 | 503 => Fate::Later,
                400..=499 => Fate::Refused,
                _ => Fate::Unknown,
            },
        }
    }

    /// How long the receiver asks us to wait.
    #[must_use]
    pub fn retry_after(&self) -> Option<Duration> {
        if let Self::Answered(refusal, _) = self { refusal.retry_after } else { None }
    }
}

/// Whether `said` is the [`SIGNATURE`] of this body. The time that it takes tells nothing about the right one.
#[must_use]
pub fn is_signed(secret: &str, body: &[u8], said: &str) -> bool {
    let said = said.trim().to_ascii_lowercase();
    let said = said.strip_prefix("sha256=").and_then(|digits| hex::decode(digits).ok());
    said.is_some_and(|said| hmac(secret.as_bytes(), body).verify_slice(&said).is_ok())
}

fn hmac(key: &[u8], content: &[u8]) -> Hmac<Sha256> {
    let mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC takes a key of any length");
    mac.chain_update(content)
}

/// Removes these header values from a receiver's answer. Of `Bearer abc`, the secret is `abc`.
fn hide<'a>(mut text: String, values: impl Iterator<Item = &'a str>) -> String {
    for secret in values.filter_map(|value| value.split_whitespace().last()) {
        let start = secret.get(..RECOGNISED_BYTES).unwrap_or(secret);
        let (mut shown, mut rest) = (String::new(), text.as_str());
        while let Some(at) = rest.find(start) {
            let same = rest[at..].chars().zip(secret.chars()).take_while(|(a, b)| a == b);
            let length: usize = same.map(|(character, _)| character.len_utf8()).sum();
            shown.extend([&rest[..at], "***"]);
            rest = &rest[at + length..];
        }
        text = shown + rest;
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_is_signed_as_rfc_4231_has_it() {
        // Test case 2 of RFC 4231 §4.3.
        let body = b"what do ya want for nothing?";
        let known = "sha256=5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843";
        let client = crate::client(Duration::ZERO).build().unwrap();
        let post = Post::new(client.post("http://localhost/"), &body[..]).signed("Jefe");
        assert_eq!(post.request.build().unwrap().headers()[SIGNATURE], known);
        assert!(is_signed("Jefe", body, known) && is_signed("Jefe", body, &known.to_uppercase()));
        for wrong in ["", "sha256=", &known[7..], &known[..39], &known.replace('5', "6")] {
            assert!(!is_signed("Jefe", body, wrong), "{wrong}");
        }
    }

    #[test]
    fn a_receiver_that_repeats_a_credential_does_not_reveal_it() {
        let answer = "no Bearer token abcdefghij, nor abcdefghi…".to_owned();
        let hidden = hide(answer, ["Bearer abcdefghij"].into_iter());
        assert_eq!(hidden, "no Bearer token ***, nor ***…");
    }
}
