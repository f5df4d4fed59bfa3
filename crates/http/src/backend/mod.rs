//! What the server knows of the node: a real one, or one in memory for tests.

pub(crate) mod catch_up;
pub mod memory;
pub mod node;
pub mod server_backend;
