//! HTTPS, served by the node itself: a browser gives a page its microphone over nothing else.
//!
//! One address speaks both: the first byte of a connection tells TLS from plain HTTP, so nobody has to
//! know a second port, and whoever comes in clear is led to the same place. Owns the certificate: from
//! files, by ACME, or of an authority of one's own. Knows nothing of what is served.
//!
//! [`acceptor`] takes connections, [`guard`] decides what plain HTTP may do, and [`front`] puts both before the API.
//! With `[https]` in the file, [`renewal`] and [`shared`] provide the certificate. Otherwise [`managed`] follows what an
//! administrator has chosen through `routes`. Both use [`acme`] and [`authority`]. `sealing` and `upkeep` protect the stored keys.

pub mod acceptor;
pub mod acme;
mod acme_transport;
pub mod authority;
mod choice;
pub mod front;
pub mod guard;
pub mod managed;
mod ordering;
pub(crate) mod pinned;
mod port_80;
pub mod renewal;
mod routes;
mod sealing;
pub mod shared;
mod upkeep;

pub(crate) use routes::ROUTES;
