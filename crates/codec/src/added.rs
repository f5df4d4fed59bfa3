//! A field that a type has gained since version 5. It goes last, and is declared like this:
//!
//! `#[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]`
//!
//! The type then still reads and writes its released postcard bytes. While the field is set, postcard refuses the value.

use std::cell::Cell;

use serde::ser::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

thread_local! {
    /// serde does not tell a field which binary format it is in.
    static IS_TAGGED: Cell<bool> = const { Cell::new(false) };
}

/// While it lives, this thread reads and writes added fields.
pub(crate) struct Allowed(bool);

impl Allowed {
    pub(crate) fn enter() -> Self {
        Self(IS_TAGGED.replace(true))
    }
}

impl Drop for Allowed {
    fn drop(&mut self) {
        IS_TAGGED.set(self.0);
    }
}

/// Whether the value that is being read or written has tags.
#[must_use]
pub fn is_tagged() -> bool {
    IS_TAGGED.get()
}

/// Writes a field that is set.
///
/// # Errors
/// The format has no tags.
pub fn serialize<T: Serialize, S: Serializer>(value: &T, serializer: S) -> Result<S::Ok, S::Error> {
    if is_tagged() || serializer.is_human_readable() {
        value.serialize(serializer)
    } else {
        Err(S::Error::custom("this field needs version 6"))
    }
}

/// Reads the field. In a format without tags it is empty, and takes no bytes.
///
/// # Errors
/// Its value is damaged.
pub fn deserialize<'de, T, D>(deserializer: D) -> Result<T, D::Error>
where
    T: Default + Deserialize<'de>,
    D: Deserializer<'de>,
{
    if is_tagged() || deserializer.is_human_readable() {
        T::deserialize(deserializer)
    } else {
        Ok(T::default())
    }
}
