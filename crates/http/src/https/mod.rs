//! HTTPS, served by the node itself, because browsers allow microphone access only over HTTPS.
//!
//! One port serves both protocols: the first byte of a connection distinguishes TLS from plain HTTP, so nobody has to know a
//! second port, and plain requests are redirected to the same address. This module manages the certificate, which comes from
//! files, ACME or a private authority. It is independent of what is served.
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
