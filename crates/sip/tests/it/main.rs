//! Call legs as call flows, the torture messages, and the table of requirements.

mod documented;
mod legs;
mod torture;
mod torture_differential;
mod torture_ipv6;
mod torture_mutations;
