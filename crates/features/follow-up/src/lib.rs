//! Campaign lists from records and other databases, and what follows their calls.

mod feature;

/// The feature.
#[derive(Debug)]
pub struct FollowUp;
