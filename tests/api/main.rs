//! The API as clients see it: a real server on loopback, real HTTP and WebSocket clients, and a
//! centre in memory on a virtual clock. Every frame and answer that arrives is checked against
//! the published schemas.

mod browser;
mod campaign_reports;
mod conventions;
mod customers;
mod desk;
mod exports;
mod http;
mod messages;
mod recordings;
mod records;
mod route_trial;
mod script;
mod services;
mod socket;
mod team;
mod terminal;
mod views;
