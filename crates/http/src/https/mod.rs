//! HTTPS, served by the node itself: a browser gives a page its microphone over nothing else.
//!
//! One address speaks both: the first byte of a connection tells TLS from plain HTTP, so nobody has to
//! know a second port, and whoever comes in clear is led to the same place. Owns the certificate: from
//! files, by ACME, or of an authority of one's own. Knows nothing of what is served.
//!
//! Read in this order: [`identity`] (a certificate), [`shown`] (the one that holds), [`door`]
//! (connections), [`guard`] (what may be asked in clear), [`renewal`] (files and renewal), [`acme`] (an
//! order), [`shared`] (one certificate for all nodes), [`authority`] (for trying), [`front`] (all of it
//! before the API).

pub mod acme;
pub mod authority;
pub mod door;
pub mod front;
pub mod guard;
pub mod renewal;
pub mod shared;
