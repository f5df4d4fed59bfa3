//! The node's part in emergency calls: it commits their routes, recognises their INVITEs, and raises the alarm.
//!
//! A call that cannot be committed becomes a [`local`] call, which [`recording`] reports to the cluster later.

mod local;
mod recording;

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_center::emergency::EmergencyCall;
use tandem_center::{AgentId, Center, Command, Millis};
use tandem_host::alarms::Condition;
use tandem_protocol::alarm::Kind;
use tandem_settings::config::Config;
use tandem_sip::wire::{Peer, Request};

pub(crate) use self::local::{CHECK_EVERY, LocalCall, LocalCalls};
pub(crate) use self::recording::run;
use crate::advice::Advice;
use crate::node::Node;
use crate::trunks::Brought;

/// The alarm outlasts the call, because help arrives later and a call that failed is over at once.
const ALARM_SECONDS: u32 = 15 * 60;

/// After this, a node stops in spite of an emergency call. Without a majority, it would never learn that the call has ended.
const STOP_DELAY_MAX: Duration = Duration::from_secs(30 * 60);

impl Node {
    /// Whether an INVITE is for an emergency number and names one of our phones. It still has to give the password.
    pub(crate) fn is_emergency_call(&self, invite: &Request, peer: &Peer) -> bool {
        let in_force = self.in_force();
        let is_ours =
            |phone| self.replica.read_local(|it| it.center().directory().has_phone(&phone));
        invite.from().uri().user().and_then(|user| AgentId::parse(user).ok()).is_some_and(is_ours)
            && self.is_emergency_number(&Brought::by(&in_force, invite, peer.remote).called)
    }

    /// What can be dialled for an emergency, with and without prefixes.
    #[must_use]
    pub fn emergency_numbers(&self) -> Vec<Arc<str>> {
        self.replica.read_local(|it| it.center().emergency().routes.keys().cloned().collect())
    }

    /// Whether these digits take the emergency route.
    #[must_use]
    pub fn is_emergency_number(&self, dialled: &str) -> bool {
        self.replica.read_local(|machine| machine.center().emergency_route(dialled).is_some())
    }
}

/// Commits the routes of the configuration in force. The first routes do not wait for the nodes' files to agree.
pub(crate) async fn configure(node: &Node) -> anyhow::Result<()> {
    let in_force = node.in_force();
    let routes = in_force.config.emergency_routes();
    let (revision, known) = node.replica.read_local(|machine| {
        (machine.center().published().revision, machine.center().emergency().routes.clone())
    });
    let holds = in_force.revision == revision && (revision > 0 || node.agreed_files().is_some());
    if routes != known && (holds || known.is_empty()) {
        node.propose(&Command::SetEmergencyRoutes(routes)).await?.reply?;
    }
    Ok(())
}

/// What would keep an emergency call from getting through.
pub(crate) fn advice(config: &Config) -> Vec<Advice> {
    let messages = config.emergency_advice().into_iter().filter(|_| !config.is_witness());
    messages.map(|message| Advice::new("[[trunk]] emergency_numbers", message)).collect()
}

/// Waits until this node carries no emergency call, because a planned stop must not cut one.
pub(crate) async fn wait_for_calls(node: &Node) {
    let is_carried = || {
        node.local_calls.all().iter().any(|call| !call.has_ended())
            || node.replica.read_local(|machine| {
                let center = machine.center();
                let mut calls =
                    center.emergency().calls.iter().filter_map(|of| center.call(of.call));
                calls.any(|call| call.owner == node.id)
            })
    };
    let deadline = Instant::now() + STOP_DELAY_MAX;
    if is_carried() {
        tracing::warn!("the node stops when its emergency call has ended");
    }
    while is_carried() && Instant::now() < deadline {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// One alarm for each recent call.
pub(crate) fn alarms(node: &Node) -> Vec<Condition> {
    let now = Millis(node.replica.log_time());
    let local = Vec::from_iter(node.local_calls.all().iter().filter_map(|call| call.dialled()));
    node.replica.read_local(|machine| {
        let known = &machine.center().emergency().calls;
        let calls = known.iter().chain(local.iter().filter(|call| !known.contains(call)));
        let recent = calls.filter(|call| now < call.at.plus_seconds(ALARM_SECONDS));
        let condition = |call: &EmergencyCall| Condition {
            kind: Kind::EmergencyCall,
            about: None,
            detail: describe(machine.center(), call),
            mark: Some(call.index),
        };
        recent.map(condition).collect()
    })
}

fn describe(center: &Center, call: &EmergencyCall) -> String {
    let EmergencyCall { call, by, phone, number, .. } = call;
    let agent = center.directory().agents.get(by);
    let who = agent.map_or_else(|| format!("phone {by}"), |agent| format!("{} ({by})", agent.name));
    let phone = phone.as_ref().map(|phone| format!(" at phone {phone}")).unwrap_or_default();
    let site = center.sites().assignments.agents.get(by);
    let site = site.map(|site| format!(" at site {site}")).unwrap_or_default();
    format!("{who}{phone}{site} dialled {number} in call {call}")
}
