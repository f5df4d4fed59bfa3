//! What this feature answers and adds: to the store, to the node and to the server.

use rusqlite::Connection;
use tandem_http::endpoint::Endpoint;
use tandem_http::feature::Feature;
use tandem_node::features::Service;
use tandem_store::{Audit, Data, Handler};

use crate::{Calls, http};

impl Data for Calls {
    fn name(&self) -> &'static str {
        "calls"
    }

    fn rules(&self) -> Vec<Handler> {
        Vec::new()
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}

impl Service for Calls {}

impl Feature for Calls {
    fn routes(&self) -> &'static [&'static [Endpoint]] {
        &[http::ROUTES]
    }
}
