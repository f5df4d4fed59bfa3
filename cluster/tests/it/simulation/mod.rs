//! The Raft driver in a simulated cluster.

mod driver;
mod leader_change;
mod lossy_streams;
mod membership_storm;
mod mutant;
mod power_cut;
mod world;
