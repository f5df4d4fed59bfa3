//! What of this node's addresses follows the machine that it runs on.

pub mod follow;
mod machine_itself;
