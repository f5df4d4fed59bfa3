//! Why an address was not moved, with messages that tell the operator what to do.
//!
//! Nothing is retried here.

use std::io;
use std::net::IpAddr;
use std::path::PathBuf;
use std::time::Duration;

use rustix::io::Errno;
use thiserror::Error;

/// Why an address was not taken, renewed or given up.
#[derive(Debug, Error)]
pub enum AddressError {
    /// An address that is not a loopback address.
    #[error("{address} is no loopback address: only 127.0.0.0/8 and ::1 need no interface")]
    NotLoopback {
        /// The address.
        address: IpAddr,
    },
    /// There is no interface of this name.
    #[error("there is no interface {name:?}; there are {}", exist.join(", "))]
    NoSuchInterface {
        /// The name.
        name: String,
        /// The interfaces that there are.
        exist: Vec<String>,
    },
    /// Nothing can be sent through the interface.
    #[error("the interface {name} is down: nobody would reach the address")]
    InterfaceDown {
        /// The interface.
        name: String,
    },
    /// The system forbids it.
    #[error(
        "{what} needs {capability}: start as root, with AmbientCapabilities=CAP_NET_ADMIN \
         CAP_NET_RAW in the systemd unit, or after setcap cap_net_admin,cap_net_raw+ep on the \
         program"
    )]
    NotPermitted {
        /// What was tried.
        what: String,
        /// What is missing.
        capability: &'static str,
    },
    /// The address is configured permanently on this machine by somebody else.
    #[error(
        "{address} is configured on {interface} as {address}/{prefix}, where nothing would take \
         it from a frozen node: remove it there"
    )]
    NotOurs {
        /// The address.
        address: IpAddr,
        /// Its prefix length.
        prefix: u8,
        /// Where it is.
        interface: String,
    },
    /// These addresses expired before they were renewed.
    #[error("not renewed in time and withdrawn: {addresses:?}")]
    Lapsed {
        /// The addresses.
        addresses: Vec<IpAddr>,
    },
    /// The system failed.
    #[error("{what}: {source}")]
    Failed {
        /// What was tried.
        what: String,
        /// The system's error.
        source: io::Error,
    },
    /// The program cannot be started.
    #[error("the program {program:?} does not start: {source}")]
    HookDoesNotStart {
        /// The program.
        program: PathBuf,
        /// The system's error.
        source: io::Error,
    },
    /// The program failed.
    #[error("{program:?} {verb} {address}: {status}: {said}")]
    HookFailed {
        /// The program.
        program: PathBuf,
        /// What it was to do.
        verb: &'static str,
        /// With which address.
        address: IpAddr,
        /// How it ended.
        status: std::process::ExitStatus,
        /// The beginning of what it wrote to standard error.
        said: String,
    },
    /// The program took too long and was ended.
    #[error("{program:?} {verb} {address} was ended after {} ms: {said}", bound.as_millis())]
    HookTooSlow {
        /// The program.
        program: PathBuf,
        /// What it was to do.
        verb: &'static str,
        /// With which address.
        address: IpAddr,
        /// How long it may take.
        bound: Duration,
        /// The beginning of what it wrote to standard error.
        said: String,
    },
}

impl AddressError {
    pub(super) fn failed(what: impl Into<String>, source: io::Error) -> Self {
        Self::Failed { what: what.into(), source }
    }

    /// A failure of the system, which may be that this needs a capability.
    pub(super) fn refused(
        source: io::Error,
        capability: &'static str,
        what: impl Fn() -> String,
    ) -> Self {
        match Errno::from_io_error(&source) {
            Some(Errno::PERM | Errno::ACCESS) => Self::NotPermitted { what: what(), capability },
            Some(_) | None => Self::Failed { what: what(), source },
        }
    }
}
