//! A copy of the records in PostgreSQL: for reports, and for a longer history than the nodes keep.
//!
//! Every node starts a [`Copier`] with the path of its records and the address of the database. One of
//! them copies, the others stand by: who does is a lease in the database, so it is always one that
//! reaches it. Up to which row each table is copied stands there, too, and changes in the transaction
//! that brings the rows. So nothing is lost or doubled, whoever dies, and two that both believe that it
//! is their turn spoil nothing.
//!
//! Each feature gives a [`declaration`] of what is copied, and [`tables`] is that of the records.
//! [`rows`] reads the records, [`database`]
//! writes, [`erasure`] removes a person, and [`expiry`] applies retention periods. Changes nothing in the records, and no call ever waits for the copy.

pub mod copier;
pub mod database;
pub mod declaration;
pub mod erasure;
pub mod expiry;
pub mod rows;
pub mod tables;
mod tls;

pub use copier::{Copier, Progress};
