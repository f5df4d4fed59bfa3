//! The actors of a node. They do the I/O for the replicated state, and make no decisions.
//!
//! Read in this order: [`supervisor`] (restarts and their limits), [`replica`] (applies commits and notifies actors),
//! [`sip_transport`] and [`sip_sockets`] (messages in and out), [`router`] (which call a message is for), [`answered`] (responses
//! kept for retransmissions), [`call`] (a call), [`registrar`], [`queue`], [`agent`], `witness` (a node without calls).

pub mod agent;
pub mod answered;
pub mod call;
pub mod homes;
pub mod queue;
pub mod registrar;
pub mod replica;
pub mod router;
pub mod sip_sockets;
pub mod sip_transport;
pub mod supervisor;
mod version;
mod witness;
pub mod worker;
