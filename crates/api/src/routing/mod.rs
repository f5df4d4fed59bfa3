//! How a route is declared, and what its handler takes and gives.

pub mod answer;
pub mod body;
pub mod endpoint;
pub mod json;
pub mod page;
pub mod parameters;
pub mod request_ids;
pub mod signature;
pub mod time_filters;
pub mod transfer_speed;
