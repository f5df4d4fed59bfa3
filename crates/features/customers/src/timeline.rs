//! Collects a person's timeline from all features, for the customer's page and for the history beside a call or conversation.

use rusqlite::Connection;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::requester::requesters;
use tandem_api::data::records::dial_plan;
use tandem_api::state::Api;
use tandem_center::CustomerId;
use tandem_center::directory::DialPlan;
use tandem_protocol::error::ErrorBody;
use tandem_store::views::{Requester, TimelineItem, TimelineQuery};
use tandem_store::{Catalog, DataSubject};

use crate::subject;

/// Reads timelines with one user's rights.
#[derive(Debug)]
pub struct Timelines {
    /// All features.
    pub catalog: Catalog,
    /// The user's rights in each of them.
    pub requesters: Vec<Requester>,
    /// How numbers are written.
    pub plan: DialPlan,
}

impl Timelines {
    /// For the user of a request.
    pub async fn of(api: &Api, who: &Principal) -> Result<Self, ErrorBody> {
        let (requesters, plan) = (requesters(api, who).await?, dial_plan(api).await?);
        Ok(Self { catalog: api.config.features.catalog(), requesters, plan })
    }

    /// The customer with this id, if there is one.
    pub fn customer(&self, db: &Connection, id: &str) -> rusqlite::Result<Option<DataSubject>> {
        let stored = CustomerId::parse(id).map_or(Ok(None), |id| subject::customer(db, id))?;
        stored.map(|stored| subject::of(db, &self.catalog, &self.plan, stored.customer)).transpose()
    }

    /// The query for a page of `limit` items. One more tells whether there is a next page, and the merge may drop another.
    #[must_use]
    pub fn query<'a>(
        &'a self,
        subject: &'a DataSubject,
        before: (i64, &'a str),
        limit: usize,
    ) -> TimelineQuery<'a> {
        TimelineQuery { subject, requester: &self.requesters[0], before, limit: limit + 2 }
    }

    /// The items of all features, for [`TimelineQuery::merge`].
    pub fn items(
        &self,
        db: &Connection,
        query: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        let mut items = Vec::new();
        for (feature, requester) in self.catalog.features().iter().zip(&self.requesters) {
            items.extend(feature.timeline(db, &TimelineQuery { requester, ..*query })?);
        }
        Ok(items)
    }
}
