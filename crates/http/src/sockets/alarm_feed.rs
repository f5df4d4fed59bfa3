//! Tracks the alarms that were sent to a supervisor's connection, and the changes since.
//!
//! Alarms are not in the log, so they have no index to resume from. A new connection gets all active alarms, and then the
//! differences from what it was sent. Nothing is queued for a slow connection.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_node::alarms::Alarms;
use tandem_node::events::Scope;
use tandem_protocol::alarm::{Alarm, Kind};
use tandem_protocol::frame::{AlarmCleared, ServerFrame};
use tokio::sync::watch;

/// The alarm feed of one connection.
#[derive(Debug)]
pub(crate) struct AlarmFeed {
    alarms: Arc<Alarms>,
    changes: watch::Receiver<u64>,
    /// The ids of the active alarms, as far as the client knows.
    told: BTreeSet<String>,
}

impl AlarmFeed {
    /// Only for clients that see everything; agents have no use for alarms.
    pub(crate) fn for_scope(scope: &Scope, alarms: &Arc<Alarms>) -> Option<Self> {
        match scope {
            Scope::Agent(_) | Scope::Service(_) => None,
            Scope::Everything => Some(Self {
                alarms: Arc::clone(alarms),
                changes: alarms.follow(),
                told: BTreeSet::new(),
            }),
        }
    }

    /// Signals that the alarms may have changed.
    pub(crate) fn changes(&self) -> watch::Receiver<u64> {
        self.changes.clone()
    }

    /// The frames to send now.
    pub(crate) fn news(&mut self, sees_everybody: bool) -> Vec<ServerFrame> {
        self.changes.borrow_and_update();
        let standing = self.alarms.standing();
        let stands = |id: &String| standing.iter().any(|alarm| alarm.id == *id);
        let over: Vec<String> = self.told.iter().filter(|id| !stands(id)).cloned().collect();
        self.told.retain(|id| stands(id));
        let new = standing.iter().filter(|alarm| self.told.insert(alarm.id.clone()));
        let raised: Vec<_> =
            new.map(|alarm| ServerFrame::AlarmRaised(as_seen(alarm, sees_everybody))).collect();
        let cleared = over.into_iter().map(|id| ServerFrame::AlarmCleared(AlarmCleared { id }));
        cleared.chain(raised).collect()
    }
}

/// Call limits name the people who have reached them, who may be in other teams. An emergency call concerns everybody.
pub(crate) fn as_seen(alarm: &Alarm, sees_everybody: bool) -> Alarm {
    let names_people = [Kind::CallLimitReached, Kind::CallLimitWarning]
        .iter()
        .any(|kind| kind.facts().name == alarm.name);
    match names_people && !sees_everybody {
        true => Alarm {
            detail: "an administrator can see whose limit it is".to_owned(),
            ..alarm.clone()
        },
        false => alarm.clone(),
    }
}

#[cfg(test)]
mod tests {
    use tandem_center::AgentId;
    use tandem_protocol::alarm::Severity;

    use super::*;

    fn alarm(id: &str) -> Alarm {
        Alarm {
            id: id.into(),
            name: "disk-low".into(),
            severity: Severity::Page,
            about: None,
            node: 1,
            since: 7,
            detail: "it is".into(),
            action: "make room".into(),
        }
    }

    #[test]
    fn only_who_sees_everybody_reads_whose_call_limit_is_reached() {
        let limit =
            Alarm { name: "call-limit-reached".into(), detail: "agent ben".into(), ..alarm("a") };
        assert_eq!(as_seen(&limit, true), limit);
        assert!(!as_seen(&limit, false).detail.contains("ben"));
        assert_eq!(as_seen(&alarm("b"), false), alarm("b"));
    }

    #[test]
    fn a_supervisor_is_told_what_stands_and_then_what_changes_and_an_agent_nothing() {
        let alarms = Arc::new(Alarms::default());
        alarms.stand(vec![alarm("a"), alarm("b")]);
        let mut feed = AlarmFeed::for_scope(&Scope::Everything, &alarms).unwrap();
        let raised = |id| ServerFrame::AlarmRaised(alarm(id));
        let cleared = |id: &str| ServerFrame::AlarmCleared(AlarmCleared { id: id.into() });
        assert_eq!(feed.news(true), [raised("a"), raised("b")]);
        assert_eq!(feed.news(true), []);
        assert!(!feed.changes().has_changed().unwrap());
        alarms.stand(vec![alarm("b")]);
        alarms.stand(vec![alarm("b"), alarm("c")]);
        assert!(feed.changes().has_changed().unwrap());
        assert_eq!(feed.news(true), [cleared("a"), raised("c")]);
        let agent = Scope::Agent(AgentId::parse("ana").unwrap());
        assert!(AlarmFeed::for_scope(&agent, &alarms).is_none());
    }
}
