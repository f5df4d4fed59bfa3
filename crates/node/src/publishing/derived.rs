//! What a change set carries beside its objects, so that all of it takes effect at one log index.
//!
//! The job leader proposes the same commands by themselves (`workers::setup`). That serves the nodes' files and clusters of
//! version 5, and completes a change that was made while this node's rows could not be read.

use std::sync::Arc;
use std::time::Duration;

use tandem_center::Directory;
use tandem_center::objects::Derived;
use tandem_host::service::Configured;
use tandem_settings::config::Config;
use tokio::time::timeout;

use crate::node::Node;

/// How long a change waits for this node's rows. An administrator must be able to change settings while they are damaged.
const ROWS_WAIT_MAX: Duration = Duration::from_secs(5);

/// The parts of the call core's state that this configuration changes.
pub(super) fn of_center(node: &Node, config: &Config) -> Vec<Derived> {
    let (routes, limits, sites) =
        (config.emergency_routes(), config.call_limits(), config.site_assignments());
    node.replica.read_local(|machine| {
        let center = machine.center();
        let changed = [
            (routes != center.emergency().routes).then_some(Derived::EmergencyRoutes(routes)),
            (limits != *center.call_limits()).then_some(Derived::CallLimits(limits)),
            (sites != center.sites().assignments).then_some(Derived::Sites(sites)),
        ];
        changed.into_iter().flatten().collect()
    })
}

/// The features' rows that it changes, and the roster, which depends on rows.
pub(super) async fn of_rows(node: &Node, config: Config, directory: Directory) -> Vec<Derived> {
    let (seen, known) = node.replica.read_local(|machine| {
        (machine.center().index().cast_signed(), Arc::clone(machine.center().roster()))
    });
    let services = node.features.services.clone();
    let asked = node.ask(move |db| {
        let configured = Configured { config: &config, directory: &directory, seen };
        let (mut derived, mut roster) = (Vec::new(), config.roster());
        for service in services {
            derived.extend(service.setup(db, &configured)?.map(Box::new).map(Derived::Rows));
            service.amend_roster(db, &mut roster)?;
        }
        derived.extend((roster != *known).then(|| Derived::Roster(Box::new(roster))));
        Ok(derived)
    });
    timeout(ROWS_WAIT_MAX, asked).await.ok().and_then(Result::ok).unwrap_or_else(|| {
        tracing::warn!("this node's records cannot be read: channels and order types will follow the change later");
        Vec::new()
    })
}
