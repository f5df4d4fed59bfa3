//! Cheap password hashes. A node hashes each clear password at its start, which is half of the start's CPU time.

use argon2::password_hash::PasswordHasher as _;
use argon2::{Argon2, Params, PasswordHash};

/// The configuration with a hash in place of each person's password. All nodes get the same hashes.
pub(super) fn hashed_cheaply(config: &str) -> String {
    let argon2 = Argon2::from(Params::new(Params::MIN_M_COST, 1, 1, None).unwrap());
    let mut table = "";
    let lines = config.lines().map(|line| {
        if line.starts_with('[') {
            table = line;
        }
        let password = line.strip_prefix("password = \"").and_then(|rest| rest.strip_suffix('"'));
        let Some(password) = password.filter(|_| table == "[[agent]]") else {
            return format!("{line}\n");
        };
        let hash: PasswordHash =
            argon2.hash_password_with_salt(password.as_bytes(), b"the same salt").unwrap();
        format!("password_hash = \"{hash}\"\n")
    });
    lines.collect()
}
