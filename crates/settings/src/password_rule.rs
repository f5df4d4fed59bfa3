//! The rule for new passwords. It asks for length and refuses the obvious, without rules of composition (NIST SP 800-63B §5.1.1.2).

use tandem_center::diagnostic::Diagnostic;

use crate::config::Config;
use crate::config::types::Secret;
use crate::passwords::PASSWORD_BYTES_MAX;

/// Characters of a new password.
pub const PASSWORD_CHARS_MIN: usize = 8;

/// A password must not be a part of one of these, forwards or backwards.
const SEQUENCES: [&str; 5] = [
    "01234567890123456789",
    "abcdefghijklmnopqrstuvwxyz",
    "qwertyuiopasdfghjkl",
    "1q2w3e4r5t6y",
    "1qaz2wsx3edc",
];

/// Nor are these, even with digits and punctuation after them.
const WORDS: [&str; 8] =
    ["password", "p@ssw0rd", "admin", "tandem", "welcome", "changeme", "qwerty", "abc"];

tandem_center::diagnostics! {
    password_weak(name, key, min, max):
        "choose another {key} for {name}: it needs at least {min} characters and at most {max} bytes, and must not be the name or as obvious as 12345678",
        "请为 {name} 另选密码（{key}）：至少 {min} 个字符，最多 {max} 字节，不能与名称相同，也不能像 12345678 这样容易猜到";
}

/// Why a password is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weakness {
    /// Fewer than [`PASSWORD_CHARS_MIN`] characters.
    Short,
    /// More than [`PASSWORD_BYTES_MAX`] bytes.
    Long,
    /// The same as the login.
    Name,
    /// Among the first that somebody would guess.
    Obvious,
}

/// What is wrong with this password for this login.
#[must_use]
pub fn weakness(password: &str, name: &str) -> Option<Weakness> {
    if password.chars().count() < PASSWORD_CHARS_MIN {
        Some(Weakness::Short)
    } else if password.len() > PASSWORD_BYTES_MAX {
        Some(Weakness::Long)
    } else if password.eq_ignore_ascii_case(name) {
        Some(Weakness::Name)
    } else {
        is_obvious(&password.to_lowercase(), name).then_some(Weakness::Obvious)
    }
}

/// The same as a message that states the rule. `key` says which of the login's passwords it is.
#[must_use]
pub fn problem(password: &str, name: &str, key: &str) -> Option<Diagnostic> {
    weakness(password, name)
        .map(|_| password_weak(name, key, PASSWORD_CHARS_MIN, PASSWORD_BYTES_MAX))
}

/// A password in a configuration that breaks the rule.
#[derive(Debug)]
pub struct WeakPassword<'a> {
    /// The person, phone or service.
    pub owner: &'a str,
    /// The password.
    pub password: &'a Secret,
    /// What to tell an administrator.
    pub problem: Diagnostic,
}

/// The weak passwords of people, phones and services. Hashes cannot be checked.
pub fn weak_in(config: &Config) -> impl Iterator<Item = WeakPassword<'_>> {
    let people = config.agent.iter().flat_map(|of| {
        [
            (&of.password, of.id.as_str(), "password"),
            (&of.phone_password, of.id.as_str(), "phone_password"),
        ]
    });
    let phones = config.phone.iter().map(|of| (&of.password, of.name.as_str(), "password"));
    let services = config.service.iter().map(|of| (&of.secret, of.id.as_str(), "secret"));
    people.chain(phones).chain(services).filter_map(|(password, owner, key)| {
        let password = password.as_ref()?;
        Some(WeakPassword { owner, password, problem: problem(password.reveal(), owner, key)? })
    })
}

/// Whether the node listens only on loopback, so that other machines cannot guess its passwords.
#[must_use]
pub fn is_trial(config: &Config) -> bool {
    let mut addresses = config.sip.udp.iter().chain(&config.sip.tcp).chain([&config.http.listen]);
    addresses.all(|address| address.ip().is_loopback())
}

fn is_obvious(password: &str, name: &str) -> bool {
    let reversed: String = password.chars().rev().collect();
    let repeats = |period| password.chars().zip(password.chars().skip(period)).all(|(a, b)| a == b);
    let word = password.trim_end_matches(|letter: char| !letter.is_alphabetic());
    (1..=4).any(repeats)
        || SEQUENCES.iter().any(|of| of.contains(password) || of.contains(&reversed))
        || WORDS.contains(&word)
        || word.eq_ignore_ascii_case(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_and_obvious_passwords_are_refused() {
        let of = |password: &str| weakness(password, "annamaria");
        assert_eq!(["a long one", "密码是八个字符的", "80417395"].map(of), [None; 3]);
        assert_eq!(["", "1", "密码是七个字符"].map(of), [Some(Weakness::Short); 3]);
        assert_eq!(of(&"x".repeat(257)), Some(Weakness::Long));
        assert_eq!(of("AnnaMaria"), Some(Weakness::Name));
        let obvious =
            ["12345678", "87654321", "        ", "123123123", "Password1!", "annamaria26"];
        assert_eq!(obvious.map(of), [Some(Weakness::Obvious); 6]);
    }
}
