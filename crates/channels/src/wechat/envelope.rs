//! Whether a push is WeChat's, and what is in it: signature, age, cipher, app id.
//!
//! With a key, only what is encrypted is believed: the signature of a plain push does not cover its body. Nothing is
//! decrypted before its signature holds, so refusals tell nothing about the padding. Our answers are never encrypted.

use std::fmt;

use aes::Aes256;
use aes::cipher::{Array, BlockCipherDecrypt as _, KeyInit as _};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sha1::{Digest as _, Sha1};
use tandem_channel_api::{Answer, Push, Secrets};
use tandem_channel_settings::wechat::aes_key;

use super::xml::Fields;
use crate::hook::http::is_same;

/// How far the time of a push may be from ours. Its repetitions come within 15 s.
const AGE_SECONDS_MAX: u64 = 300;

/// A push holds one message without its media, in compatible mode twice.
const BODY_BYTES_MAX: usize = 256 << 10;

/// WeChat pads to this, not to the 16 bytes of a block.
const PADDING_BYTES_MAX: usize = 32;

pub(super) struct Envelope {
    /// The app id or the company's, with which every encrypted text ends.
    receiver: String,
    token: String,
    keys: Vec<[u8; 32]>,
}

/// Why a push is not believed.
#[derive(Debug, thiserror::Error)]
pub(super) enum Refusal {
    #[error("the signature does not fit `token`")]
    Signature,
    #[error("the push's time is more than {AGE_SECONDS_MAX} s from this node's clock")]
    Age,
    #[error("`aes_key` is set, but the push is not encrypted: choose the safe mode")]
    Plain,
    #[error("the push is encrypted, but no `aes_key` is set")]
    Encrypted,
    #[error("neither `aes_key` nor `previous_aes_key` decrypts the push")]
    Key,
    #[error("the push is for another `app_id` or `corp_id`")]
    Receiver,
    #[error("the body is not the XML of a push")]
    Form,
    #[error("a push has {BODY_BYTES_MAX} bytes at most")]
    Size,
}

impl Refusal {
    pub(super) fn answer(&self) -> Answer {
        let status = match self {
            Self::Signature | Self::Age | Self::Plain | Self::Key | Self::Receiver => 403,
            Self::Encrypted | Self::Form => 400,
            Self::Size => 413,
        };
        match self {
            // Anybody can cause these, so they must not fill the log.
            Self::Signature | Self::Size | Self::Form => {
                tracing::debug!(why = %self, "a push is refused");
            }
            Self::Age | Self::Plain | Self::Encrypted | Self::Key | Self::Receiver => {
                tracing::warn!(why = %self, "a push of WeChat is refused");
            }
        }
        Answer::plain(status, self.to_string())
    }
}

impl Envelope {
    pub(super) fn new(receiver: &str, secrets: &Secrets) -> Self {
        let keys = [&secrets.aes_key, &secrets.previous_aes_key];
        let keys = keys.into_iter().filter_map(|text| aes_key(text.trim())).collect();
        Self { receiver: receiver.into(), token: secrets.token.trim().into(), keys }
    }

    /// What an official account's check of our address wants to hear. It is plain in every mode.
    pub(super) fn plain_echo(&self, push: &Push) -> Result<String, Refusal> {
        self.check(push, "signature", "")?;
        Ok(query(push, "echostr").into())
    }

    /// What WeCom's check of our address wants to hear.
    pub(super) fn encrypted_echo(&self, push: &Push) -> Result<String, Refusal> {
        // A `+` of Base64 that was not escaped on its way has become a space.
        let encrypted = query(push, "echostr").replace(' ', "+");
        self.check(push, "msg_signature", &encrypted)?;
        Ok(String::from_utf8_lossy(&self.decrypt(&encrypted)?).into())
    }

    /// What a POST says.
    pub(super) fn open(&self, push: &Push) -> Result<Fields, Refusal> {
        if push.body.len() > BODY_BYTES_MAX {
            return Err(Refusal::Size);
        }
        let outer = Fields::read(&push.body).ok_or(Refusal::Form)?;
        let encrypted = outer.get("Encrypt");
        if !self.keys.is_empty() && !encrypted.is_empty() {
            self.check(push, "msg_signature", encrypted)?;
            return Fields::read(&self.decrypt(encrypted)?).ok_or(Refusal::Form);
        }
        self.check(push, "signature", "")?;
        if !self.keys.is_empty() {
            Err(Refusal::Plain)
        } else if !encrypted.is_empty() && outer.get("MsgType").is_empty() {
            Err(Refusal::Encrypted)
        } else {
            Ok(outer)
        }
    }

    fn check(&self, push: &Push, signature: &str, encrypted: &str) -> Result<(), Refusal> {
        let time = query(push, "timestamp");
        let mut signed = [self.token.as_str(), time, query(push, "nonce"), encrypted];
        signed.sort_unstable();
        if !is_same(&hex::encode(Sha1::digest(signed.concat())), query(push, signature)) {
            return Err(Refusal::Signature);
        }
        match time.parse::<i64>() {
            Ok(time) if time.abs_diff(jiff::Timestamp::now().as_second()) <= AGE_SECONDS_MAX => {
                Ok(())
            }
            _ => Err(Refusal::Age),
        }
    }

    fn decrypt(&self, encrypted: &str) -> Result<Vec<u8>, Refusal> {
        let encrypted = STANDARD.decode(encrypted).map_err(|_| Refusal::Form)?;
        let opened = self.keys.iter().find_map(|key| decrypt(key, &encrypted));
        let (text, receiver) = opened.ok_or(Refusal::Key)?;
        if receiver == self.receiver.as_bytes() { Ok(text) } else { Err(Refusal::Receiver) }
    }
}

impl fmt::Debug for Envelope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Envelope").field("receiver", &self.receiver).finish_non_exhaustive()
    }
}

/// AES-256-CBC with the key's first half as IV, over 16 random bytes, a length, the text and its receiver.
fn decrypt(key: &[u8; 32], encrypted: &[u8]) -> Option<(Vec<u8>, Vec<u8>)> {
    let (blocks, []) = encrypted.as_chunks::<16>() else { return None };
    let cipher = Aes256::new(&Array::from(*key));
    let mut plain = Vec::with_capacity(encrypted.len());
    for (block, before) in blocks.iter().zip(key.first_chunk::<16>().into_iter().chain(blocks)) {
        let mut block = Array::from(*block);
        cipher.decrypt_block(&mut block);
        plain.extend(block.iter().zip(before).map(|(byte, before)| byte ^ before));
    }
    let padding =
        Some(usize::from(*plain.last()?)).filter(|n| (1..=PADDING_BYTES_MAX).contains(n))?;
    let (length, rest) = plain.get(16..plain.len().checked_sub(padding)?)?.split_first_chunk()?;
    let (text, receiver) = rest.split_at_checked(u32::from_be_bytes(*length).try_into().ok()?)?;
    Some((text.into(), receiver.into()))
}

fn query<'a>(push: &'a Push, name: &str) -> &'a str {
    push.query.get(name).map_or("", String::as_str)
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _};

    use super::*;

    #[test]
    fn noise_of_any_length_is_no_message() {
        let mut random = rand::rngs::StdRng::seed_from_u64(22);
        for length in (0..4_000).map(|round| round % 7 * 16 + round % 11 / 10) {
            let noise: Vec<u8> = (0..length).map(|_| random.random()).collect();
            assert_eq!(decrypt(&random.random(), &noise), None);
        }
    }
}
