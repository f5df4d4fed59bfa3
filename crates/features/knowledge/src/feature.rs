//! What this feature answers and adds: to the store, to the node and to the server.

use futures_util::future::LocalBoxFuture;
use rusqlite::Connection;
use tandem_http::endpoint::Endpoint;
use tandem_http::feature::Feature;
use tandem_http::shared::Api;
use tandem_node::features::Service;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::token::Claims;
use tandem_store::{Audit, Data, Handler};

use crate::{Knowledge, http};

impl Data for Knowledge {
    fn name(&self) -> &'static str {
        "knowledge"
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

impl Service for Knowledge {}

impl Feature for Knowledge {
    fn routes(&self) -> &'static [&'static [Endpoint]] {
        &[http::ROUTES]
    }

    fn can_read_file<'a>(
        &self,
        api: &'a Api,
        who: &'a Claims,
        number: i64,
        hash: &'a str,
    ) -> LocalBoxFuture<'a, Result<bool, ErrorBody>> {
        Box::pin(http::can_read_file(api, who, number, hash.to_owned()))
    }
}
