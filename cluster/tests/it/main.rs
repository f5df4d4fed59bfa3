//! The Raft driver and the shared storage under simulated faults.

mod shared_storage;
mod simulation;
