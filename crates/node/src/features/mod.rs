//! Gives the steps of flows to the features that run them.

mod bot;
mod steps;
