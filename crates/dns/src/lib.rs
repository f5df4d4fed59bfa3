//! Finds the servers of SIP URIs and web services without blocking a thread.
//!
//! `lookup` asks the name servers, `names` caches the answers, and `servers` puts them in the order of RFC 2782.

mod lookup;
mod names;
mod servers;

pub use self::lookup::{Dns, Nowhere, Wanted};
pub use self::names::{HostNames, Names, NoAddress};
pub use self::servers::Hop;
