//! Passwords that people have chosen for themselves, beside those that the administrator gave.
//!
//! One holds only as long as the configuration says what it said when it was chosen: another password
//! there is a reset, and wins. Values only: that is decided in `apply/passwords.rs`.

use serde::{Deserialize, Serialize};

use crate::directory::PasswordHash;

/// A password that somebody has chosen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnPassword {
    /// The configured one, in place of which it holds.
    pub(crate) given: PasswordHash,
    /// The own one.
    pub(crate) own: PasswordHash,
}

/// A change of one's own password.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PasswordChange {
    /// The one that was said to be the present one, and was checked.
    pub from: PasswordHash,
    /// The new one.
    pub to: PasswordHash,
}
