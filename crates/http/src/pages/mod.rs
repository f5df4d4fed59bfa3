//! The desk and the manual, and what a browser needs before anybody signs in.

pub(crate) mod branding;
pub(crate) mod desk;
pub(crate) mod embedding;
pub(crate) mod manual;
