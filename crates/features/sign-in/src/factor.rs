//! One person's second factor: time-based codes (RFC 6238), recovery codes, and the lock after wrong guesses. No I/O.

use data_encoding::BASE32_NOPAD;
use ring::{digest, hmac};
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use unicode_normalization::UnicodeNormalization as _;

use crate::errors;

/// RFC 6238 §5.2. The step before and the step after the present one count too.
const STEP_SECONDS: u64 = 30;

const RECOVERY_CODES: usize = 10;

/// Wrong codes in a row before the first lock. Each further one doubles the lock, up to 17 hours.
const FAILURES_MAX: u32 = 5;
const LOCK_SECONDS: u64 = 60;
const DOUBLINGS_MAX: u32 = 10;

/// Times are in Unix seconds.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Factor {
    /// 160 bits (RFC 4226 §4).
    secret: [u8; 20],
    /// The last step whose code was used. Only later ones are accepted.
    used_step: u64,
    /// The hashes of the unused recovery codes. They have 80 random bits, so they need neither a slow hash nor a lock.
    recovery: Vec<String>,
    failures: u32,
    locked_until: u64,
}

/// Which kind of code was right.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Proof {
    App,
    RecoveryCode,
}

impl Factor {
    /// A new factor and its recovery codes, if `code` shows that the app has the secret.
    pub(crate) fn new(
        secret: &str,
        code: &str,
        now: u64,
    ) -> Result<(Self, Vec<String>), ErrorBody> {
        let secret =
            BASE32_NOPAD.decode(secret.as_bytes()).ok().and_then(|bytes| bytes.try_into().ok());
        let secret = secret.ok_or_else(errors::second_factor_secret_invalid)?;
        let used_step =
            step_of(&secret, code, now).ok_or_else(errors::second_factor_unconfirmed)?;
        let codes: Vec<_> = (0..RECOVERY_CODES).map(|_| recovery_code()).collect();
        let recovery = codes.iter().map(|code| hash(code)).collect();
        Ok((Self { secret, used_step, recovery, failures: 0, locked_until: 0 }, codes))
    }

    pub(crate) fn recovery_codes_left(&self) -> usize {
        self.recovery.len()
    }

    /// Uses up a code, or counts a wrong one. Store the factor before you show the inner result, so that no guess is free.
    /// After the outer error, nothing has changed.
    pub(crate) fn spend(
        &mut self,
        code: &str,
        now: u64,
    ) -> Result<Result<Proof, ErrorBody>, ErrorBody> {
        let hash = hash(code);
        let proof = if let Some(at) = self.recovery.iter().position(|known| *known == hash) {
            self.recovery.remove(at);
            Proof::RecoveryCode
        } else if now < self.locked_until {
            return Err(errors::second_factor_locked(self.locked_until - now));
        } else if let Some(step) = step_of(&self.secret, code, now) {
            if step <= self.used_step {
                return Err(errors::second_factor_replayed());
            }
            self.used_step = step;
            Proof::App
        } else {
            self.failures = self.failures.saturating_add(1);
            if let Some(doublings) = self.failures.checked_sub(FAILURES_MAX) {
                self.locked_until = now + (LOCK_SECONDS << doublings.min(DOUBLINGS_MAX));
            }
            return Ok(Err(errors::second_factor_wrong()));
        };
        (self.failures, self.locked_until) = (0, 0);
        Ok(Ok(proof))
    }
}

/// The latest step around now that has this code.
fn step_of(secret: &[u8; 20], code: &str, now: u64) -> Option<u64> {
    let code: u32 = Some(normalized(code)).filter(|code| code.len() == 6)?.parse().ok()?;
    let step = now / STEP_SECONDS;
    (step.saturating_sub(1)..=step + 1).rfind(|step| hotp(secret, *step) == code)
}

/// RFC 4226 §5.3.
fn hotp(secret: &[u8], counter: u64) -> u32 {
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, secret);
    let tag = hmac::sign(&key, &counter.to_be_bytes());
    let offset = usize::from(tag.as_ref()[19] & 0xf);
    let word = u32::from_be_bytes(std::array::from_fn(|at| tag.as_ref()[offset + at]));
    (word & 0x7fff_ffff) % 1_000_000
}

fn recovery_code() -> String {
    let letters = BASE32_NOPAD.encode(&rand::random::<[u8; 10]>()).to_lowercase();
    [0, 4, 8, 12].map(|at| &letters[at..at + 4]).join("-")
}

fn hash(code: &str) -> String {
    BASE32_NOPAD.encode(digest::digest(&digest::SHA256, normalized(code).as_bytes()).as_ref())
}

/// Apps show codes with a space, and Chinese input methods type full-width digits.
fn normalized(code: &str) -> String {
    code.nfkc().filter(char::is_ascii_alphanumeric).collect::<String>().to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The secret, times and codes are those of RFC 6238, appendix B.
    fn factor() -> (Factor, Vec<String>) {
        Factor::new(&BASE32_NOPAD.encode(b"12345678901234567890"), "287082", 59).unwrap()
    }

    #[test]
    fn a_code_works_once_and_only_near_its_time() {
        let (mut factor, _) = factor();
        assert_eq!(factor.spend("287082", 59), Err(errors::second_factor_replayed()));
        assert_eq!(factor.spend("050 471", 1_111_111_111), Ok(Ok(Proof::App)));
        assert_eq!(factor.spend("081804", 1_111_111_109), Err(errors::second_factor_replayed()));
        for (code, late) in [("005924", 60), ("5924", 0), ("", 0)] {
            assert_eq!(
                factor.spend(code, 1_234_567_890 + late),
                Ok(Err(errors::second_factor_wrong()))
            );
        }
        assert_eq!(factor.spend("００５９２４", 1_234_567_890 + 59), Ok(Ok(Proof::App)));
    }

    #[test]
    fn guesses_lock_for_ever_longer_and_a_recovery_code_unlocks_once() {
        let ((mut factor, codes), now) = (factor(), 2_000_000_000);
        for at in [now - 60; 5].into_iter().chain([now]) {
            assert_eq!(factor.spend("000000", at), Ok(Err(errors::second_factor_wrong())));
        }
        assert_eq!(factor.spend("279037", now), Err(errors::second_factor_locked(120)));
        assert_eq!(factor.spend(&codes[3].to_uppercase(), now), Ok(Ok(Proof::RecoveryCode)));
        assert_eq!(factor.spend(&codes[3], now), Ok(Err(errors::second_factor_wrong())));
        assert_eq!(factor.spend("279037", now), Ok(Ok(Proof::App)));
    }
}
