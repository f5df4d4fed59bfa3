//! Password hashing with Argon2, as the configuration stores it. Limiting failed attempts is up to the caller.

use std::sync::LazyLock;

use argon2::password_hash::{PasswordHasher as _, PasswordVerifier as _};
use argon2::{Argon2, PasswordHash};

use crate::config::types::Secret;

/// Bytes of a password. A longer one is wrong without being tried.
pub const PASSWORD_BYTES_MAX: usize = 256;

/// Bytes of a hash as [`hash`] makes it.
pub const HASH_BYTES: usize = 97;

/// The dummy hash that is checked for an unknown name.
static NOBODY: LazyLock<String> = LazyLock::new(|| hash(&Secret::new("nobody has this password")));

/// The Argon2 hash of a password, as the configuration takes it.
#[must_use]
pub fn hash(password: &Secret) -> String {
    let hash = Argon2::default().hash_password(password.reveal().as_bytes());
    hash.expect("the default parameters are valid and the system has randomness").to_string()
}

/// Whether this is the hash of a password.
#[must_use]
pub fn is_password(password: &Secret, hash: &str) -> bool {
    is_right(password, Some(hash))
}

/// The same. Without a hash it takes equally long and returns false.
#[must_use]
pub fn is_right(password: &Secret, stored: Option<&str>) -> bool {
    let known = stored.and_then(|stored| PasswordHash::new(stored).ok());
    let exists = known.is_some();
    let Some(hash) = known.or_else(|| PasswordHash::new(&NOBODY).ok()) else { return false };
    let password = password.reveal().as_bytes();
    let tried = &password[..password.len().min(PASSWORD_BYTES_MAX)];
    let right = Argon2::default().verify_password(tried, &hash).is_ok();
    right && exists && password.len() <= PASSWORD_BYTES_MAX
}
