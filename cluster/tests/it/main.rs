//! The Raft driver and the shared storage under simulated faults.

mod build_script;
mod identity;
mod shared_storage;
mod simulation;
