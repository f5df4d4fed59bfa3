//! What a feature does on a running node. The node depends on no feature: the program passes it a list at startup.

use std::any::Any;
use std::collections::BTreeSet;
use std::pin::Pin;
use std::sync::{Arc, Mutex};

use rusqlite::Connection;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::entry::Entry;
use tandem_center::flow::{BotTurn, Expected, Flow, StepName, Utterance};
use tandem_center::objects::ObjectKey;
use tandem_center::task::Roster;
use tandem_center::{AgentId, Directory};
use tandem_history::declaration;
use tandem_protocol::alarm::{Alarm, Kind};
use tandem_settings::config::Config;
use tandem_settings::config::references::ObjectUse;
use tandem_settings::config::types::{HttpUrl, Secret};
use tandem_store::clock::FutureRows;
use tandem_store::jobs::JobRow;
use tandem_store::outbox::{DeliveryAttempt, DeliveryStatus, Destination, OutboundDelivery};
use tandem_store::{Catalog, Data};
use tokio::sync::watch;

use crate::Host;
use crate::alarms::Condition;
use crate::configuration::ProposedChange;
use crate::steps::{BotCall, Step, StepResult};
use crate::workers::Worker;

/// A future that may run on any thread.
pub type Later<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// A feature on a node. It overrides what it needs.
pub trait Service: Data {
    /// What it keeps in this node's memory, for [`Features::state`]. A restart loses it.
    fn state(&self) -> Option<Box<dyn Any + Send + Sync>> {
        None
    }

    /// Its background loops.
    fn workers(&self) -> Vec<Worker> {
        Vec::new()
    }

    /// Runs a step of a flow, if the step is its own. The result's fields become variables of the flow.
    fn step<'a>(&self, _node: &'a dyn Host, _step: &'a Step) -> Option<Later<'a, StepResult>> {
        None
    }

    /// Runs the dialogue engine for one turn of a call.
    fn bot_turn<'a>(
        &self,
        _node: &'a dyn Host,
        _call: &'a BotCall,
    ) -> Option<Later<'a, Result<BotTurn, String>>> {
        None
    }

    /// Prepares a caller's words for the log, at a bot that takes secrets. It must not wait for I/O.
    fn screen_utterance(&self, _flow: &Flow, _expected: &Expected, _said: &mut Utterance) {}

    /// Why a new or changed flow must not be published. It is asked at a preview too.
    fn check_flow<'a>(
        &self,
        _node: &'a dyn Host,
        _flow: &'a Arc<Flow>,
    ) -> Option<Later<'a, Vec<Diagnostic>>> {
        None
    }

    /// The steps of a flow that name something which this configuration lacks.
    fn broken_references(&self, _flow: &Flow, _config: &Config) -> Vec<(StepName, Diagnostic)> {
        Vec::new()
    }

    /// Sends or receives the fax of a call on this node. The future runs to its end, and then the call is hung up.
    fn fax(
        &self,
        _node: &Arc<dyn Host>,
        _call: &crate::fax::FaxCall,
    ) -> Option<Later<'static, ()>> {
        None
    }

    /// Something was said in a recorded call on this node. It must not block.
    fn transcribed(&self, _node: &Arc<dyn Host>, _line: &crate::speech::Line) {}

    /// The destination of an outbox partner's deliveries, if it needs other slots than a webhook does, or shares them.
    fn destination(&self, _node: &dyn Host, _partner: &str) -> Option<Destination> {
        None
    }

    /// Makes one attempt at a delivery of the outbox, unless that is a webhook for a partner.
    fn deliver(
        &self,
        _node: &Arc<dyn Host>,
        _attempt: DeliveryAttempt,
        _delivery: &OutboundDelivery,
    ) -> Option<Later<'static, DeliveryStatus>> {
        None
    }

    /// Does the I/O that the next step of a job needs, if the job is its own. The step gets the bytes, 512 KiB at most.
    /// This may run twice for one step, and an error is shown and retried.
    fn prepare_step(
        &self,
        _node: &Arc<dyn Host>,
        _job: &JobRow,
    ) -> Option<Later<'static, anyhow::Result<Vec<u8>>>> {
        None
    }

    /// The command that gives its rows this configuration; none if they have it.
    fn setup(
        &self,
        _db: &Connection,
        _configured: &Configured<'_>,
    ) -> rusqlite::Result<Option<Entry>> {
        Ok(None)
    }

    /// Why a change of the configuration must not be made, although its result is valid.
    fn check_change(&self, _before: &Config, _after: &Config) -> Vec<Diagnostic> {
        Vec::new()
    }

    /// What a risky change of the configuration would mean, as far as the settings alone show it.
    fn warnings(&self, _change: &dyn ProposedChange) -> Vec<Diagnostic> {
        Vec::new()
    }

    /// The secrets in its sections that all nodes' files must agree on.
    fn secrets<'a>(&self, _config: &'a Config) -> Vec<&'a Secret> {
        Vec::new()
    }

    /// The address of a partner of the outbox that takes signed POSTs, and the secret to sign them with.
    fn partner_webhook(
        &self,
        _config: &Config,
        _partner: &str,
    ) -> Option<(HttpUrl, Option<Secret>)> {
        None
    }

    /// Whether this id is that of a web chat, for which the server has a page.
    fn has_chat(&self, _config: &Config, _id: &str) -> bool {
        false
    }

    /// What a risky change of the configuration would mean for its rows.
    fn consequences(
        &self,
        _db: &Connection,
        _change: &dyn ProposedChange,
    ) -> rusqlite::Result<Vec<Diagnostic>> {
        Ok(Vec::new())
    }

    /// The settings in its rows that refer to an object of the configuration.
    fn uses(&self, _db: &Connection, _target: &ObjectKey) -> rusqlite::Result<Vec<ObjectUse>> {
        Ok(Vec::new())
    }

    /// Its part of a node's configuration file, as bytes. Nodes whose bytes differ do not set it up.
    fn fingerprint(&self, _config: &Config) -> Vec<u8> {
        Vec::new()
    }

    /// Adds what the ACD must know of people from its rows.
    fn amend_roster(&self, _db: &Connection, _roster: &mut Roster) -> rusqlite::Result<()> {
        Ok(())
    }

    /// Whether it still reads the rows of this old call, which then does not move to the archive.
    fn needs_call(&self, _db: &Connection, _call: &str) -> rusqlite::Result<bool> {
        Ok(false)
    }

    /// What the copy in PostgreSQL has of its rows.
    fn copied(&self) -> Option<declaration::Declaration> {
        None
    }

    /// Adds its rows that are dated after this time, in Unix milliseconds.
    fn count_future(
        &self,
        _db: &Connection,
        _now: i64,
        _rows: &mut FutureRows,
    ) -> rusqlite::Result<()> {
        Ok(())
    }

    /// Alarms about its rows at this time, in Unix milliseconds. The job leader asks every ten seconds.
    fn problems(&self, _db: &Connection, _now: i64) -> rusqlite::Result<Vec<(Kind, String)>> {
        Ok(Vec::new())
    }

    /// An alarm that this node reports was raised or cleared. This may be repeated, and must not block.
    fn alarm_changed(&self, _node: &dyn Host, _alarm: &Alarm, _is_raised: bool) {}

    /// Alarms about what this node has in memory. Every node asks often.
    fn alarms(&self, _node: &dyn Host) -> Vec<Condition> {
        Vec::new()
    }
}

/// The configuration in force.
#[derive(Clone, Copy, Debug)]
pub struct Configured<'a> {
    /// Its sections.
    pub config: &'a Config,
    /// What the centre has made of them.
    pub directory: &'a Directory,
    /// The index of the log at which it was read, so that a late command cannot undo a newer one.
    pub seen: i64,
}

impl<'a> Configured<'a> {
    /// A test for the ids of people who can be given no work, because they are suspended or no longer exist.
    pub fn has_left(&self) -> impl Fn(&str) -> bool + use<'a> {
        let suspended = self.config.agent.iter().filter(|person| person.suspended);
        let suspended = BTreeSet::from_iter(suspended.map(|person| person.id.as_str()));
        let people = &self.directory.agents;
        // A program's name has a colon, and is never in the directory.
        move |id: &str| {
            suspended.contains(id)
                || !id.contains(':') && AgentId::parse(id).is_ok_and(|id| !people.contains_key(&id))
        }
    }
}

/// The features of a node.
#[derive(Debug)]
pub struct Features {
    /// Their rules.
    pub catalog: Catalog,
    /// In the order of the program's list.
    pub services: Vec<&'static dyn Service>,
    states: Vec<Box<dyn Any + Send + Sync>>,
    /// What is wrong with their rows, while this node is the job leader.
    pub problems: Mutex<Vec<(Kind, String)>>,
    /// The progress of setting up their rows.
    pub preparation: watch::Sender<Preparation>,
}

impl Features {
    /// For one node.
    #[must_use]
    pub fn new(services: Vec<&'static dyn Service>) -> Self {
        let data: Vec<&'static dyn Data> = services.iter().map(|&service| service as _).collect();
        Self {
            catalog: Catalog::of(&data),
            states: services.iter().filter_map(|service| service.state()).collect(),
            services,
            problems: Mutex::default(),
            preparation: watch::Sender::new(Preparation::Done),
        }
    }

    /// Counts the rows that are dated after `now`, in Unix milliseconds.
    pub fn future_rows(&self, db: &Connection, now: i64) -> rusqlite::Result<FutureRows> {
        let calls =
            db.query_row("SELECT count(*) FROM cdr WHERE arrived_ms > ?1", [now], |row| {
                row.get(0)
            })?;
        let mut rows = FutureRows { calls, ..FutureRows::default() };
        self.services.iter().try_for_each(|service| service.count_future(db, now, &mut rows))?;
        Ok(rows)
    }

    /// The steps of a flow that name something which this configuration lacks, in the order of their names.
    #[must_use]
    pub fn broken_references(&self, flow: &Flow, config: &Config) -> Vec<(StepName, Diagnostic)> {
        let services = self.services.iter();
        let mut all = Vec::from_iter(services.flat_map(|of| of.broken_references(flow, config)));
        all.sort_by(|(one, _), (other, _)| one.cmp(other));
        all
    }

    /// What a feature's [`Service::state`] has made.
    #[must_use]
    pub fn state<T: Any>(&self) -> &T {
        let found = self.states.iter().find_map(|state| state.downcast_ref());
        found.expect("a feature asks only for the state that it has made")
    }
}

/// The progress of setting up channels and order types. It never goes back, so a later change of the configuration does not take
/// the node out of a load balancer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Preparation {
    /// They are expected soon, and the node is not ready.
    Waiting,
    /// They did not come in time. The node is ready, and says that they are missing.
    Overdue,
    /// They are there.
    Done,
}

impl Features {
    /// The progress of setting up channels and order types.
    pub fn preparation(&self) -> Preparation {
        *self.preparation.borrow()
    }
}
