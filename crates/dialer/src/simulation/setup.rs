//! The simulated centre's configuration: two nodes, two trunks, and agents who serve an outbound and an inbound queue.

use std::collections::BTreeMap;

use tandem_center::dialer::{FlowSource, Limits, Terms};
use tandem_center::directory::{
    AgentConfig, AnswersOn, OutboundRule, PasswordHash, QueueConfig, Role, TrunkConfig,
};
use tandem_center::version::Reads;
use tandem_center::{AgentCommand, AgentId, Command, Directory, NodeId, QueueId, Route, SessionId};

/// The nodes that are up.
pub const NODES: [NodeId; 2] = [NodeId(1), NodeId(2)];
pub(super) const TRUNKS: [&str; 2] = ["first", "second"];
pub(super) const INBOUND: &str = "inbound";
const OUTBOUND: &str = "outbound";

/// Agents end their wrap-up themselves. The centre ends it after this time.
pub const WRAP_UP_SECONDS_MAX: u32 = 600;

/// The centre ends a call that has rung for this long.
pub const RING_SECONDS_MAX: u32 = 120;

/// The format version whose rules are simulated.
const VERSION: u8 = 6;

pub(super) fn agent(number: u32) -> AgentId {
    AgentId::parse(&format!("a{number}")).expect("a valid name")
}

fn queue(name: &str) -> QueueId {
    QueueId::parse(name).expect("a valid name")
}

pub(super) fn sign_in(agent: u32) -> AgentCommand {
    AgentCommand::SignIn { session: SessionId(u64::from(agent) + 1), node: NODES[0] }
}

/// The terms of a campaign that may abandon 3 % of its calls.
#[must_use]
pub fn terms() -> Terms {
    Terms {
        revision: 1,
        caller_id: "+15550100".into(),
        trunks: TRUNKS.map(Into::into).to_vec(),
        queue: Some(queue(OUTBOUND)),
        ring_seconds: RING_SECONDS_MAX,
        wrap_up_seconds: WRAP_UP_SECONDS_MAX,
        lines_max: 0,
        calls_per_second: 0,
        limits: Limits::default(),
        abandon_limit: 300,
        connect_ms: super::world::CONNECT_MS,
        detects: true,
        agentless_flow: None,
        abandoned_flow: None,
        mailbox_flow: None,
        screening_flow: None,
        auto_answer: None,
    }
}

pub(super) fn apology() -> FlowSource {
    let text = r#"start = "say"
        steps.say = { do = "play", prompts = "We are sorry.", next = "end" }
        steps.end = { do = "hang_up" }"#;
    FlowSource { name: "apology".into(), text: Some(text.into()) }
}

pub(super) fn commands(agents: u32) -> Vec<Command> {
    let up = NODES.map(|node| Command::NodeUp { node, homes: Vec::new(), sockets_are_lost: true });
    let reads = NODES.map(|node| Command::Reads { node, reads: Reads::HERE, witness: false });
    let agree = Command::Agree { version: VERSION, nodes: NODES.to_vec() };
    up.into_iter()
        .chain(reads)
        .chain([agree, Command::Configure(Box::new(directory(agents)))])
        .collect()
}

fn directory(agents: u32) -> Directory {
    let person = AgentConfig {
        name: "Agent".into(),
        role: Role::Agent,
        password: PasswordHash::default(),
        device: "sip:phone@127.0.0.1".into(),
        answers_on: AnswersOn::Phone,
        always_ready: false,
        queues: [OUTBOUND, INBOUND].into_iter().map(queue).collect(),
        shows: None,
        skills: BTreeMap::new(),
        supervises: Vec::new(),
        forwarding: None,
    };
    let config = QueueConfig { wrap_up_seconds: WRAP_UP_SECONDS_MAX, ..QueueConfig::default() };
    let trunk = |priority| TrunkConfig { priority, failover: vec![503], ..TrunkConfig::default() };
    let rule = |trunk: &str| OutboundRule {
        prefix: "+".into(),
        trunk: trunk.into(),
        strip: 0,
        add: "".into(),
    };
    Directory {
        numbers: BTreeMap::from([(INBOUND.into(), Route::Queue(queue(INBOUND)))]),
        queues: [OUTBOUND, INBOUND].into_iter().map(|name| (queue(name), config.clone())).collect(),
        agents: (0..agents).map(|number| (agent(number), person.clone())).collect(),
        trunks: TRUNKS
            .into_iter()
            .zip(0..)
            .map(|(name, priority)| (name.into(), trunk(priority)))
            .collect(),
        outbound: TRUNKS.map(rule).to_vec(),
        ..Directory::default()
    }
}
