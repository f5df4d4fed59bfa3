//! Conversations with a real distributor and real records, under a clock that stands until it is moved.

mod channels;
mod dialogue;
mod emergency;
mod erasure;
mod fax;
mod flows;
mod help_desk;
mod inbox;
mod leavers;
mod mail;
mod opt_outs;
mod presence;
mod privacy;
mod retention;
mod secret_input;
mod shop;
mod stress;
mod templates;

use tandem_customers::timeline::Timelines;
use tandem_protocol::words::Role;
use tandem_store::views::Requester;

/// The features that add to a history.
fn timelines() -> Timelines {
    let requesters = vec![Requester::with_role("ana", Role::Agent); catalog().features().len()];
    Timelines { catalog: catalog(), requesters, plan: Default::default() }
}

/// This feature, and those that it reads.
pub(crate) fn catalog() -> tandem_store::Catalog {
    tandem_store::Catalog::of(&[
        &tandem_customers::rows::Customers,
        &tandem_work_orders::Orders,
        &crate::Conversations::WITHOUT_ADAPTERS,
        &tandem_knowledge::Knowledge,
    ])
}
