//! Errors of the API: one body for HTTP and WebSocket, with a code for programs, words for
//! people, and what was and what was needed where a state was wrong.
//!
//! New errors are declared with [`errors!`](crate::errors), which gives them an [`ErrorReason`].

use std::collections::BTreeMap;
use std::fmt;

use actix_web::http::StatusCode;
use actix_web::http::header::RETRY_AFTER;
use actix_web::{HttpResponse, ResponseError};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::diagnostic::{Diagnostic, Reason};
#[doc(hidden)]
pub use tandem_center::fill_diagnostic;
use tandem_center::{ParseIdError, Rejected};
use thiserror::Error;

use super::words::word;

/// Seconds after which a request that was refused for load or for want of a leader may be
/// repeated. Elections take a third of a second.
const RETRY_AFTER_SECONDS: u32 = 1;

/// What went wrong, for programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ErrorCode {
    /// Not JSON, or not of the form that the schema asks for.
    BadRequest,
    /// A type of frame that does not exist.
    UnknownFrame,
    /// A command that does not exist.
    UnknownCommand,
    /// The version of the protocol is not served here.
    WrongVersion,
    /// More bytes than are taken.
    TooLarge,
    /// No token, or one that is wrong or has expired: log in.
    NotLoggedIn,
    /// Wrong name or password.
    WrongPassword,
    /// Too many wrong passwords: wait.
    Locked,
    /// The role does not allow it.
    WrongRole,
    /// No session: send `hello`, and sign in.
    NotSignedIn,
    /// It does not exist, or no longer.
    NotFound,
    /// The call is not with this agent.
    NotYourCall,
    /// The agent's state does not allow it.
    WrongState,
    /// The call's phase does not allow it.
    WrongPhase,
    /// Not one of the configured values.
    NotAllowed,
    /// No rule says how to dial this number, or the agent has no phone.
    CannotDial,
    /// It exists already, with other contents.
    Conflict,
    /// The configuration is wrong.
    BadConfiguration,
    /// Temporarily not possible; repeat it, here or at another node.
    Unavailable,
    /// It may have been done; repeat it with the same id.
    Unknown,
    /// An internal error of the node.
    Internal,
}

/// An error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ErrorBody {
    /// What went wrong, for programs.
    pub code: ErrorCode,
    /// What went wrong, for people.
    pub message: String,
    /// The present state, which does not allow it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<String>,
    /// The state that was needed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub needed: Option<String>,
    /// Exactly which error this is. Not every error has a reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<ErrorReason>>,
}

/// A stable code for one error, with the values that its message contains.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ErrorReason {
    /// One of the codes in `docs/reference/errors.md`. Later releases add codes.
    pub code: String,
    /// The values, by name.
    pub params: BTreeMap<String, String>,
}

impl From<Reason> for ErrorReason {
    fn from(Reason { name, params }: Reason) -> Self {
        let params = params.into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
        Self { code: name.replace('_', "-"), params }
    }
}

/// Declares functions that make an [`ErrorBody`] with a reason.
///
/// ```
/// tandem_protocol::errors! {
///     fax_not_found(number): NotFound, "there is no fax {number}", "没有传真 {number}";
/// }
/// assert_eq!(fax_not_found(7).message, "there is no fax 7");
/// assert_eq!(fax_not_found(7).reason.unwrap().code, "fax-not-found");
/// ```
///
/// The name is the stable code, and is unique in the project. `make generated` copies the texts to
/// the desk and to `docs/reference/errors.md`.
#[macro_export]
macro_rules! errors {
    ($(
        $(#[doc = $doc:literal])*
        $vis:vis $name:ident($($param:ident),*): $code:ident, $message:literal, $chinese:literal;
    )*) => {$(
        #[doc = concat!("The error `", stringify!($name), "`.")]
        $(#[doc = $doc])*
        #[must_use]
        $vis fn $name($($param: impl ::std::fmt::Display),*) -> $crate::error::ErrorBody {
            $crate::error::ErrorBody::of(
                $crate::error::ErrorCode::$code,
                $crate::error::fill_diagnostic!($name($($param),*), $message),
            )
        }
    )*};
}

impl ErrorBody {
    /// An error without states.
    #[must_use]
    pub fn new(code: ErrorCode, message: impl Into<String>) -> Self {
        Self { code, message: message.into(), state: None, needed: None, reason: None }
    }

    /// An error with the reason of a declared message.
    #[must_use]
    pub fn of(code: ErrorCode, Diagnostic { message, reason }: Diagnostic) -> Self {
        Self { reason: reason.map(|reason| Box::new(reason.into())), ..Self::new(code, message) }
    }

    /// The error as format version 4 stores it.
    #[must_use]
    pub fn without_reason(self) -> Self {
        Self { reason: None, ..self }
    }

    /// With what was and what was needed.
    #[must_use]
    pub fn between(mut self, state: impl Into<String>, needed: impl Into<String>) -> Self {
        self.state = Some(state.into());
        self.needed = Some(needed.into());
        self
    }

    /// Something that is not there.
    #[must_use]
    pub fn not_found(message: impl Into<String>) -> Self {
        Self::new(ErrorCode::NotFound, message)
    }

    /// The HTTP status that goes with the code.
    #[must_use]
    pub fn status(&self) -> StatusCode {
        match self.code {
            ErrorCode::BadRequest
            | ErrorCode::UnknownFrame
            | ErrorCode::UnknownCommand
            | ErrorCode::WrongVersion => StatusCode::BAD_REQUEST,
            ErrorCode::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            ErrorCode::NotLoggedIn | ErrorCode::WrongPassword => StatusCode::UNAUTHORIZED,
            ErrorCode::Locked => StatusCode::TOO_MANY_REQUESTS,
            ErrorCode::WrongRole => StatusCode::FORBIDDEN,
            ErrorCode::NotFound => StatusCode::NOT_FOUND,
            ErrorCode::NotSignedIn
            | ErrorCode::NotYourCall
            | ErrorCode::WrongState
            | ErrorCode::WrongPhase
            | ErrorCode::Conflict => StatusCode::CONFLICT,
            ErrorCode::NotAllowed | ErrorCode::CannotDial | ErrorCode::BadConfiguration => {
                StatusCode::UNPROCESSABLE_ENTITY
            }
            ErrorCode::Unavailable | ErrorCode::Unknown => StatusCode::SERVICE_UNAVAILABLE,
            ErrorCode::Internal => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }
}

impl fmt::Display for ErrorBody {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", word(&self.code), self.message)
    }
}

impl std::error::Error for ErrorBody {}

impl ResponseError for ErrorBody {
    fn status_code(&self) -> StatusCode {
        self.status()
    }

    fn error_response(&self) -> HttpResponse {
        let mut response = HttpResponse::build(self.status());
        if self.status() == StatusCode::SERVICE_UNAVAILABLE {
            response.insert_header((RETRY_AFTER, RETRY_AFTER_SECONDS));
        }
        response.json(self)
    }
}

/// Why a command was not applied, or is not known to be.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum SubmitError {
    /// The centre rejected it; nothing changed. A repetition under the same id is decided anew.
    #[error(transparent)]
    Rejected(#[from] Rejected),
    /// It was certainly not taken: too much waits, or nobody leads. Repeat later.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    /// It may or may not be applied: the leader was lost while it was under way. Repeat it under
    /// the same id.
    #[error("it is not known whether the command was applied; repeat it under the same id")]
    Unknown,
}

/// Why the node cannot serve this now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum Unavailable {
    /// No leader is known: an election, or no majority.
    #[error("no node leads")]
    NoLeader,
    /// More waits than the node takes.
    #[error("too many commands are waiting")]
    Busy,
    /// The node does not have all that the cluster has acknowledged.
    #[error("this node is catching up with the cluster; try again, or use another node")]
    CatchingUp,
    /// The node waits for its disk.
    #[error("the disk of this node does not answer; use another node")]
    DiskHangs,
    /// Not every node reads such a command yet.
    #[error("the cluster is being upgraded: not every node supports this yet")]
    Upgrading,
    /// The node is ending.
    #[error("the node is shutting down")]
    Stopping,
    /// The node votes and does nothing else.
    #[error("this node is a witness and serves no desks; go to another one")]
    Witness,
    /// The node is no member of its cluster any more.
    #[error(
        "this node was removed from its cluster, which has taken over its calls: stop it. It can \
         come back only with a new data directory, [cluster] join = true and `tandem ctl members \
         add`"
    )]
    Removed,
    /// A question to the records took longer than it may.
    #[error("the query took too long; ask for less at a time")]
    Slow,
    /// The node's search index does not cover all records yet.
    #[error("the search index is being built; try again shortly")]
    Indexing,
    /// The store does not answer.
    #[error("the records cannot be read")]
    Store,
    /// The node's records are damaged, or differ from those of the other nodes.
    #[error(
        "the records of this node are out of service until they are repaired; use another node"
    )]
    Quarantined,
    /// The answer needs archived calls, and PostgreSQL is down or lacks them.
    #[error("older calls are archived in PostgreSQL, and cannot be read now")]
    Archive,
    /// A report with its own thresholds, or for single minutes, is computed from rows that have left the nodes.
    #[error(
        "calls of this period are archived; use the usual thresholds and whole quarters of an hour, or a later period"
    )]
    ArchivedPeriod,
}

impl From<ParseIdError> for ErrorBody {
    fn from(error: ParseIdError) -> Self {
        Self::new(ErrorCode::BadRequest, error.to_string())
    }
}
