//! Conversations with a real distributor and real records, under a clock that stands until it is moved.

mod channels;
mod flows;
mod inbox;
mod shop;
mod stress;
