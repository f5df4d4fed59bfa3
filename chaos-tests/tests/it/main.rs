//! Three nodes in one process, over a simulated network, disk and clock.

mod boundaries;
mod determinism;
mod legs;
mod mutants;
mod schedules;
mod seeds;
mod stories;
