//! What this feature answers and adds: to the store, to the node and to the server.

use futures_util::future::LocalBoxFuture;
use rusqlite::Connection;
use tandem_center::flow::Operation;
use tandem_http::endpoint::Endpoint;
use tandem_http::feature::Feature;
use tandem_http::shared::Api;
use tandem_node::features::Service;
use tandem_node::features::StepResult;
use tandem_node::features::{Later, Step};
use tandem_node::node::Node;
use tandem_protocol::happened::EventView;
use tandem_store::{Audit, Data, Handler};

use crate::rows::Customers;
use crate::{http, step};

impl Data for Customers {
    fn name(&self) -> &'static str {
        "customers"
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

impl Service for Customers {
    fn step<'a>(&self, node: &'a Node, step: &'a Step) -> Option<Later<'a, StepResult>> {
        (step.request.operation == Operation::Customer)
            .then(|| Box::pin(step::run(node, step)) as _)
    }
}

impl Feature for Customers {
    fn routes(&self) -> &'static [&'static [Endpoint]] {
        &[http::ROUTES]
    }

    fn introduce<'a>(
        &self,
        api: &'a Api,
        agent: &'a str,
        events: &'a mut [EventView],
    ) -> LocalBoxFuture<'a, ()> {
        Box::pin(http::introduce(api, agent, events))
    }
}
