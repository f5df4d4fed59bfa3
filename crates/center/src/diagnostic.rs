//! Messages for people that also carry a stable code and parameters, so that a desk can translate them.
//!
//! A message is declared once, in English and Chinese. `web/desk/generate-errors.mjs` collects the
//! declarations for the desk and for `docs/reference/errors.md`. Nothing here is replicated.

use std::fmt;

/// A message in English, with its code if it has one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Diagnostic {
    pub message: String,
    pub reason: Option<Reason>,
}

/// Which declared message this is, and the values in it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reason {
    /// The name of the declaration. The API writes it with dashes.
    pub name: &'static str,
    pub params: Vec<(&'static str, String)>,
}

impl From<String> for Diagnostic {
    fn from(message: String) -> Self {
        Self { message, reason: None }
    }
}

impl From<&str> for Diagnostic {
    fn from(message: &str) -> Self {
        message.to_owned().into()
    }
}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

/// Declares functions that make a [`Diagnostic`]. Errors of the API use `tandem_protocol::errors!`.
///
/// Each line is `visibility name(parameters): "message", "Chinese text";`. An optional third text is
/// what the desk shows in English, where the message is written for somebody who edits a file.
#[macro_export]
macro_rules! diagnostics {
    ($(
        $(#[doc = $doc:literal])*
        $vis:vis $name:ident($($param:ident),*): $message:literal, $chinese:literal $(, $desk:literal)?;
    )*) => {$(
        #[doc = concat!("The message `", stringify!($name), "`.")]
        $(#[doc = $doc])*
        #[must_use]
        $vis fn $name($($param: impl ::std::fmt::Display),*) -> $crate::diagnostic::Diagnostic {
            $crate::fill_diagnostic!($name($($param),*), $message)
        }
    )*};
}

/// The body of a declared function. The precision `.0` lets a message leave out a parameter.
#[doc(hidden)]
#[macro_export]
macro_rules! fill_diagnostic {
    ($name:ident($($param:ident),*), $message:literal) => {{
        $(let $param = $param.to_string();)*
        $crate::diagnostic::Diagnostic {
            message: format!(concat!($message $(, "{", stringify!($param), ":.0}")*) $(, $param = $param)*),
            reason: Some($crate::diagnostic::Reason {
                name: stringify!($name),
                params: vec![$((stringify!($param), $param)),*],
            }),
        }
    }};
}
