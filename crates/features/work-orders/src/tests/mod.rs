//! The shipped hotline under virtual time: the days of single orders, calendars, partners, files, and storms.

mod calendars;
mod days;
mod hotline;
mod outside;
mod stress;
