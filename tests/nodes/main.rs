//! Real nodes with real peers, one file a subject. They are one program, since each would link the whole node.
//!
//! Files may use the same addresses. `tests/lanes` runs each in a network of its own, and `cargo test` one test at a time.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should end")]

#[path = "../support/mod.rs"]
mod support;

mod actors_die;
mod addresses;
mod after;
mod agreed;
mod alarms;
mod attachments;
mod audit;
mod backup;
mod bad_input;
mod channels;
mod clock;
mod closing;
mod codec_changes;
mod commands;
mod control;
mod conversation;
mod customers;
mod demo;
mod drain;
mod drill;
mod exam;
mod files_differ;
mod floor;
mod flow_reload;
mod full_disk;
mod hold;
mod hook;
mod https;
mod init;
mod journal;
mod knowledge;
mod let_go;
mod media_engine;
mod members;
mod names;
mod networks;
mod orders;
mod outcomes;
mod outside_of_calls;
mod package;
mod places;
mod programs;
mod providers;
mod publishing;
mod recordings;
mod recover;
mod reinvite;
mod released;
mod replaces;
mod replaces_cluster;
mod retention;
mod ringback;
mod routing;
mod rules;
mod screening;
mod secrets;
mod service_address;
mod services;
mod shared_storage;
mod sipp_scenarios;
mod solutions;
mod strategies;
mod supervision;
mod supervision_stream;
mod takeover;
mod takeover_evidence;
mod takeover_requests;
mod tcp_gone;
mod team;
mod three_nodes;
mod transfer;
mod tries_again;
mod trunk;
mod trunk_dialogs;
mod trunk_probes;
mod trunk_registration;
mod trunks;
mod vanished;
mod virtual_hold;
