//! The node's addresses that depend on the machine that it runs on.

pub mod follow;
mod machine_itself;
