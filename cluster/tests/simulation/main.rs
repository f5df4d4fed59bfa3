//! The Raft driver in a simulated cluster. These tests are one program, so that the simulation is compiled once.

mod driver;
mod leader_change;
mod lossy_streams;
mod membership_storm;
mod mutant;
mod power_cut;
mod world;
