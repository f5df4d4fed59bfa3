//! What answers a number: the same keys in a number's entry and in its rules.
//!
//! They become routes and plans of the replicated directory.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::directory::{Plan, Rule};
use tandem_center::{AgentId, QueueId, Route};

use super::Config;
use super::destination::Destination;
use super::distribution::pattern;
use super::entries::Number;
use super::services::Service;
use super::types::{Dialled, Name, Pattern, RefuseStatus, Share, SipUri};

/// A rule about where a number leads at some times, or for some callers. The first matching rule
/// counts, otherwise the number's own entry. A rule matches if all its keys do; what answers is
/// exactly one of `to`, `flow`, `queue`, `agent`, `target`, `echo`, `reject`, `service` and `outside`.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct When {
    /// A calendar that is open.
    pub open: Option<Name>,
    /// A calendar that is closed.
    pub closed: Option<Name>,
    /// The numbers that call: whole ones, beginnings followed by `*`, or `anonymous`. Empty: any.
    #[serde(default)]
    pub callers: Vec<Pattern>,
    /// The site of the node that has the call.
    pub site: Option<Name>,
    /// The percentage of calls to which this rule applies, chosen at random. Rules with 30 and 30
    /// leave 40 for the rest.
    pub share: Option<Share>,
    /// A destination: `queue:ID`, `person:ID`, `flow:NAME`, `voicemail:QUEUE` or a number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<Destination>,
    /// An IVR flow.
    pub flow: Option<Name>,
    /// A queue.
    pub queue: Option<Name>,
    /// One agent's phone, past all queues.
    pub agent: Option<Name>,
    /// Another SIP address, called as it is written.
    pub target: Option<SipUri>,
    /// Sends the caller's own audio back.
    #[serde(default)]
    pub echo: bool,
    /// Refuses with this SIP status.
    pub reject: Option<RefuseStatus>,
    /// A program outside.
    pub service: Option<Name>,
    /// A number outside, as an agent would dial it: an outbound rule leads there.
    pub outside: Option<Dialled>,
}

/// The keys that say what answers.
#[derive(Clone, Copy, Debug)]
pub struct Answers<'a> {
    to: Option<&'a Destination>,
    pub flow: Option<&'a Name>,
    pub(super) queue: Option<&'a Name>,
    pub(super) agent: Option<&'a Name>,
    target: Option<&'a SipUri>,
    echo: bool,
    reject: Option<RefuseStatus>,
    pub(super) service: Option<&'a Name>,
    pub(super) outside: Option<&'a Dialled>,
}

impl Answers<'_> {
    pub(super) const KEYS: [&'static str; 9] =
        ["flow", "queue", "agent", "target", "echo", "reject", "service", "outside", "to"];

    /// Those that are given.
    pub(super) fn given(&self) -> Vec<&'static str> {
        let given = [
            self.flow.is_some(),
            self.queue.is_some(),
            self.agent.is_some(),
            self.target.is_some(),
            self.echo,
            self.reject.is_some(),
            self.service.is_some(),
            self.outside.is_some(),
            self.to.is_some(),
        ];
        let keys = Self::KEYS.into_iter().zip(given);
        keys.filter(|(_, given)| *given).map(|(key, _)| key).collect()
    }

    fn route(&self, config: &Config) -> Route {
        const NAMED: &str = "the characters of a Name are among those of an id";
        let status = self.reject.map_or(404, RefuseStatus::get);
        match self {
            Self { to: Some(to), .. } => config.route_to(to),
            Self { flow: Some(flow), .. } => Route::Flow(flow.as_str().into()),
            Self { queue: Some(queue), .. } => {
                Route::Queue(QueueId::parse(queue.as_str()).expect(NAMED))
            }
            Self { agent: Some(agent), .. } => {
                Route::Agent(AgentId::parse(agent.as_str()).expect(NAMED))
            }
            Self { service: Some(service), .. } => Route::Flow(Service::flow_name(service)),
            Self { target: Some(target), .. } => Route::Target(target.as_str().into()),
            Self { outside: Some(number), .. } => Route::Outside(number.as_str().into()),
            Self { echo: true, .. } => Route::Echo,
            Self { .. } => Route::Reject(status),
        }
    }
}

impl When {
    pub(crate) fn answers(&self) -> Answers<'_> {
        Answers {
            to: self.to.as_ref(),
            flow: self.flow.as_ref(),
            queue: self.queue.as_ref(),
            agent: self.agent.as_ref(),
            target: self.target.as_ref(),
            echo: self.echo,
            reject: self.reject,
            service: self.service.as_ref(),
            outside: self.outside.as_ref(),
        }
    }

    fn rule(&self, config: &Config) -> Rule {
        let name = |name: &Name| name.as_str().into();
        Rule {
            open: self.open.as_ref().map(name),
            closed: self.closed.as_ref().map(name),
            callers: self.callers.iter().map(pattern).collect(),
            site: self.site.as_ref().map(name),
            share: self.share.map(Share::get),
            route: self.answers().route(config),
        }
    }
}

impl Number {
    pub(crate) fn answers(&self) -> Answers<'_> {
        Answers {
            to: self.to.as_ref(),
            flow: self.flow.as_ref(),
            queue: self.queue.as_ref(),
            agent: self.agent.as_ref(),
            target: self.target.as_ref(),
            echo: self.echo,
            reject: self.reject,
            service: self.service.as_ref(),
            outside: self.outside.as_ref(),
        }
    }

    /// All that may answer it.
    pub fn all_answers(&self) -> impl Iterator<Item = Answers<'_>> {
        [self.answers()].into_iter().chain(self.when.iter().map(When::answers))
    }

    /// Where it leads.
    pub(super) fn route(&self, config: &Config) -> Route {
        if self.when.is_empty() {
            return self.answers().route(config);
        }
        Route::Plan(self.number.as_str().into())
    }

    /// What decides where it leads, if it has rules.
    pub(super) fn plan(&self, config: &Config) -> Option<Plan> {
        let rules = self.when.iter().map(|when| when.rule(config)).collect();
        (!self.when.is_empty()).then(|| Plan { rules, otherwise: self.answers().route(config) })
    }
}
