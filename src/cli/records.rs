//! `tandem ctl records`: the operator's choice between nodes whose records differ.

use clap::Subcommand;
use serde_json::{Value, json};
use tandem_http::client::{ClientError, Server};

#[derive(Clone, Copy, Debug, Subcommand)]
pub(super) enum Action {
    /// Discard the records of a node, and give it a copy of another node's. Its calls go on.
    Replace {
        /// The node whose records are wrong.
        node: u64,
        /// The node whose records are right.
        #[arg(long, value_name = "NODE")]
        from: u64,
    },
}

impl Action {
    pub(super) async fn make(self, server: &Server) -> Result<Value, ClientError> {
        let Self::Replace { node, from } = self;
        server.post("/api/v1/records/replace", &json!({ "node": node, "from": from })).await
    }

    pub(super) fn done(self) -> String {
        let Self::Replace { node, from } = self;
        format!("node {node} is fetching the records of node {from}; its alarm shows the progress")
    }
}
