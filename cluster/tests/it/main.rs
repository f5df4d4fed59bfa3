//! The Raft driver and the shared storage under simulated faults.

mod build_script;
mod shared_storage;
mod simulation;
