//! The events that this feature emits to others. See [`tandem_store::bus`].

/// Something that has happened to a campaign or a lead.
#[derive(Clone, Debug)]
pub enum CampaignEvent {
    /// A campaign has a new state.
    StateChanged { campaign: i64 },
    /// A call to a lead has its outcome.
    AttemptEnded { call: String, lead: i64 },
    /// An agent has saved the result of such a call.
    AttemptResultSaved { call: String, lead: i64 },
    /// A lead is no longer in its former state, and is not being called.
    LeadStateChanged { lead: i64, is_exhausted: bool },
    /// An attempt that the trunk had refused was undone, so the lead may still be reached.
    LeadGivenBack { lead: i64 },
    /// A lead's personal data was erased.
    LeadErased { lead: i64 },
}
