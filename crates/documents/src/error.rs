//! Why a document was not converted, in words for the person who brought it.

use std::fmt::Display;

use crate::DEPTH_MAX;

/// Why a document was not converted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// An optional program is not installed.
    #[error("this file needs the package {package}, which is not installed on the server")]
    Missing {
        /// The Debian package.
        package: &'static str,
    },
    /// The file is damaged, locked, empty or of an unknown kind.
    #[error("{0}")]
    Unreadable(String),
    /// The conversion reached this limit.
    #[error("the file needs more than {0} to be read: divide it into several")]
    Limit(String),
    /// A converter reported a failure.
    #[error("{program} could not convert the file: {message}")]
    Failed {
        /// The converter.
        program: &'static str,
        /// Its last message.
        message: String,
    },
    /// This machine cannot run converters now.
    #[error("documents cannot be converted now: {0}")]
    Unavailable(String),
}

impl From<std::io::Error> for Error {
    fn from(error: std::io::Error) -> Self {
        Self::Unavailable(error.to_string())
    }
}

impl Error {
    pub(crate) fn because(why: &str) -> Self {
        Self::Unreadable(why.to_owned())
    }

    pub(crate) fn locked() -> Self {
        Self::because("the file has a password: save it without one")
    }

    pub(crate) fn damaged(cause: impl Display) -> Self {
        Self::Unreadable(format!("the file is damaged ({cause}): open it and save it again"))
    }

    pub(crate) fn too_much(than: impl Display) -> Self {
        Self::Unreadable(format!("the file has more than {than}: divide it into several"))
    }

    pub(crate) fn too_deep() -> Self {
        let advice = "copy its text into a new one";
        Self::Unreadable(format!("the file is nested more than {DEPTH_MAX} deep: {advice}"))
    }
}
