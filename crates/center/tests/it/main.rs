//! The integration tests of `center`. `call_flows` is a separate program, because it is compiled without optimisation.

mod calendar;
mod damage;
mod distribution;
mod random;
