//! What this feature answers and adds: to the store, to the node and to the server.

use rusqlite::Connection;
use tandem_http::endpoint::Endpoint;
use tandem_http::feature::Feature;
use tandem_node::features::Service;
use tandem_store::{Audit, Data, Handler};

use crate::{Knowledge, http};

impl Data for Knowledge {
    fn name(&self) -> &'static str {
        "knowledge"
    }

    fn rules(&self) -> Vec<Handler> {
        vec![Handler::of::<Self>()]
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}

impl Service for Knowledge {}

impl Feature for Knowledge {
    fn routes(&self) -> &'static [&'static [Endpoint]] {
        &[http::ROUTES]
    }
}
