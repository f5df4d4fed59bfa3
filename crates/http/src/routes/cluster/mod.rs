//! The routes with which an operator runs the cluster.

pub(crate) mod clock;
pub(crate) mod file_store;
pub mod invitation;
pub(crate) mod members;
pub(crate) mod nodes;
pub(crate) mod repair;
pub mod upgrade;
