//! The events that this feature emits to others. See [`tandem_store::bus`].

/// An edit or a merge has given a customer another name. Since version 7.
#[derive(Clone, Debug)]
pub struct CustomerRenamed {
    /// The customer's id.
    pub customer: String,
    /// The name before.
    pub former: String,
    /// The name now.
    pub name: String,
}
