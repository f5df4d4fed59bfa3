//! Where a client is, and the limits of those who have no login.

pub mod address;
pub mod proxy;
pub mod visitors;
