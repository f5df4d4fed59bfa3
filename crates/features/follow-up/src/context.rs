//! What the duties of a source work with: the records, the log, and this node's configuration.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use tandem_api::auth::principal::Principal;
use tandem_center::Direction;
use tandem_center::numbering::Numbering;
use tandem_database::settings::Database;
use tandem_host::Host;
use tandem_host::service::Later;
use tandem_postgres_address::Target;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::clock::unix_ms;
use tandem_settings::config::permissions::ADMINISTER;
use tandem_store::Reader;

use crate::command::{FollowUp, FollowUpCommand};

/// Records that can be read.
pub trait Records: Sync {
    /// Runs a query.
    fn query<T: Send + 'static>(
        &self,
        query: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Later<'_, Result<T, ErrorBody>>;
}

/// Records that can be changed.
pub trait Log: Records {
    /// Commits a node's command, and gives its result.
    fn commit(&self, command: FollowUpCommand) -> Later<'_, Result<i64, ErrorBody>>;
}

impl Records for Reader {
    fn query<T: Send + 'static>(
        &self,
        query: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Later<'_, Result<T, ErrorBody>> {
        Box::pin(async move { Ok(self.ask(query).await?) })
    }
}

impl Records for dyn Host {
    fn query<T: Send + 'static>(
        &self,
        query: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Later<'_, Result<T, ErrorBody>> {
        Box::pin(async move { Ok(self.ask(query).await?) })
    }
}

impl Log for dyn Host {
    fn commit(&self, command: FollowUpCommand) -> Later<'_, Result<i64, ErrorBody>> {
        Box::pin(async move {
            self.execute::<FollowUp>(&command).await.map_err(|error| {
                let other = |error: anyhow::Error| {
                    ErrorBody::new(ErrorCode::Unavailable, error.to_string())
                };
                error.downcast().unwrap_or_else(other)
            })
        })
    }
}

/// What is not in the records, at one moment.
#[derive(Clone, Debug)]
pub struct Context {
    /// Unix milliseconds.
    pub now: i64,
    /// How numbers are written.
    pub numbering: Numbering,
    /// The configured databases, by id.
    pub databases: BTreeMap<String, Target>,
    /// The numbers of those who are calling us. The records have a call only once it has ended.
    pub callers: BTreeSet<String>,
}

impl Context {
    /// For the sources that exist.
    pub(crate) fn of(node: &dyn Host) -> Self {
        Self::with_databases(node, |_| true)
    }

    /// For a request. It has only the databases whose accounts this person may use.
    pub(crate) fn of_person(node: &dyn Host, who: &Principal) -> Self {
        Self::with_databases(node, |of| of.is_open_to_planners() || who.may(ADMINISTER))
    }

    fn with_databases(node: &dyn Host, is_allowed: impl Fn(&Database) -> bool) -> Self {
        let config = &node.in_force().config;
        let databases =
            config.all::<Database>().iter().filter(|of| of.serves_campaigns() && is_allowed(of));
        Self {
            now: unix_ms() as i64,
            numbering: config.numbering().rule(),
            databases: databases.map(|of| (of.id.to_string(), of.target(config))).collect(),
            callers: BTreeSet::new(),
        }
    }

    /// Only missed calls need them.
    pub(crate) fn add_callers(&mut self, node: &dyn Host) {
        node.read(|center| {
            let inbound = center.calls().filter(|call| call.direction == Direction::Inbound);
            self.callers.extend(inbound.map(|call| call.caller.number.to_string()));
        });
    }
}
