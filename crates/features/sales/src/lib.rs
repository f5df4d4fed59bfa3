//! Sales orders, and the value of customers.

mod feature;

/// The feature.
#[derive(Debug)]
pub struct Sales;
