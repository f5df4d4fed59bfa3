//! What this feature answers and adds: to the store, to the node and to the server.

use rusqlite::Connection;
use std::sync::Arc;
use tandem_center::AgentId;
use tandem_center::task::Roster;
use tandem_http::endpoint::Endpoint;
use tandem_http::feature::Feature;
use tandem_node::features::Service;
use tandem_store::{Audit, Data, Handler};

use crate::{Learning, certified, http};

impl Data for Learning {
    fn name(&self) -> &'static str {
        "training"
    }

    fn rules(&self) -> Vec<Handler> {
        vec![Handler::of::<Self>()]
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}

impl Service for Learning {
    fn amend_roster(&self, db: &Connection, roster: &mut Roster) -> rusqlite::Result<()> {
        let passed = certified(db)?.into_iter().filter_map(|(person, names)| {
            Some((AgentId::parse(&person).ok()?, names.into_iter().map(Arc::from).collect()))
        });
        roster.certified = passed.collect();
        Ok(())
    }
}

impl Feature for Learning {
    fn routes(&self) -> &'static [&'static [Endpoint]] {
        &[http::ROUTES]
    }
}
