//! Removes an account's secrets from text that people will read. Services often quote the request that they refuse.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD_NO_PAD;

use crate::Secrets;

const MASK: &str = "…";

/// The start of a secret is removed from this length on, because long error messages are cut off.
const PREFIX_BYTES_MIN: usize = 8;

impl Secrets {
    /// The text without these secrets: as written, JSON-escaped, percent-encoded or inside Base64.
    #[must_use]
    pub fn redact(&self, text: &str) -> String {
        let mut secrets = [&self.secret, &self.token, &self.aes_key, &self.previous_aes_key]
            .map(|secret| secret.trim());
        // One secret may contain another.
        secrets.sort_by_key(|secret| std::cmp::Reverse(secret.len()));
        let mut text = text.to_owned();
        for secret in secrets.into_iter().filter(|secret| !secret.is_empty()) {
            text = without_base64(&text, secret);
            let json = serde_json::Value::from(secret).to_string();
            let url = percent_encoded(secret);
            for form in [secret, &json[1..json.len() - 1], &url, &url.replace("%20", "+")] {
                text = text.replace(form, MASK);
            }
            if let Some(end) = (PREFIX_BYTES_MIN..secret.len())
                .rfind(|end| secret.get(..*end).is_some_and(|prefix| text.ends_with(prefix)))
            {
                text.replace_range(text.len() - end.., MASK);
            }
        }
        text
    }
}

/// Basic authentication and SASL encode the secret together with the user name.
fn without_base64(text: &str, secret: &str) -> String {
    let has_secret = |word: &&str| {
        let decoded = BASE64_STANDARD_NO_PAD.decode(word).unwrap_or_default();
        decoded.windows(secret.len()).any(|bytes| bytes == secret.as_bytes())
    };
    let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '+' && c != '/');
    words.filter(has_secret).fold(text.to_owned(), |text, word| text.replace(word, MASK))
}

/// Everything but the unreserved characters of RFC 3986 §2.3 is encoded.
fn percent_encoded(text: &str) -> String {
    let encode = |byte: u8| match byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    text.bytes().map(encode).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_removed_in_each_form_that_a_service_may_quote() {
        let (secret, token) = ("p\"ss wörd&1".to_owned(), "0123456789abcdef".to_owned());
        let sasl = BASE64_STANDARD_NO_PAD.encode(format!("\0help\0{secret}"));
        let secrets = Secrets { secret, token, ..Secrets::default() };
        for (said, shown) in [
            ("wrong password p\"ss wörd&1 for help", "wrong password … for help"),
            (r#"{"key":"p\"ss wörd&1"}"#, r#"{"key":"…"}"#),
            ("GET /?key=p%22ss%20w%C3%B6rd%261&to=1", "GET /?key=…&to=1"),
            ("key=p%22ss+w%C3%B6rd%261", "key=…"),
            (&*format!("535 AUTH PLAIN {sasl}= failed"), "535 AUTH PLAIN …= failed"),
            ("cut off at 0123456789a", "cut off at …"),
            ("connection refused", "connection refused"),
        ] {
            assert_eq!(secrets.redact(said), shown);
        }
    }
}
