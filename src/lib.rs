//! The program: its command line, and how a node starts.
//!
//! The rooms, from the ground up; each uses those before it only:
//!
//! | room | what is in it |
//! |---|---|
//! | `sip`, `media` | SIP and audio as values and bytes, without sockets |
//! | `center` | the call centre: one pure function of commands |
//! | `cluster` | Raft, the log, and what is kept on the disk |
//! | `settings` | what people configure, and the machine's addresses |
//! | `protocol` | what is told to people and programs outside |
//! | `replica` | a node's copy of log and state |
//! | `records` | calls, customers, reports, the audit |
//! | `history` | a copy of the records in PostgreSQL |
//! | `audio` | ports, voices, recordings |
//! | `node` | the actors of a running node |
//! | `api` | HTTP, desks, phones in browsers |
//! | `drill` | simulated callers, for proofs and demonstrations |

pub mod backup;
pub mod cli;
pub mod log_lines;
pub mod shared;
pub mod start;
