//! The pacer in single situations and simulated days, and the guards against careless pacers.

mod guards;
mod pacing;
mod plans;
