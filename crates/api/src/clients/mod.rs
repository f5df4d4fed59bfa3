//! Client addresses, and the limits for anonymous clients.

pub mod address;
pub mod proxy;
pub mod visitors;
