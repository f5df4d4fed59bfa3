//! The centre of the table, and what its people and far ends do.
//!
//! Ana has the customer first, in the unrecorded queue `front`. Bob (desk) serves the recorded queue `sales`. Cyd and Dee have
//! phones, and Sue supervises. The trunk `pbx` brings the customer, and `carrier` records.

use std::sync::Arc;

use tandem_center::directory::{
    AgentConfig, AnswersOn, NumberPattern, OutboundRule, QueueConfig, Role as Duty, ServiceConfig,
    TrunkConfig,
};
use tandem_center::numbering::Numbering;
use tandem_center::{
    AgentCommand, Arrived, Call, CallId, Command, Directory, LegNumber, LegState, Party, Rejected,
    Reply, Route, ServiceId,
};

use crate::script::{Script, agent, person, queue};

pub(crate) const CUSTOMER: &str = "0305559002";

pub(crate) fn directory() -> Directory {
    let sales = QueueConfig { record: true, max_wait_seconds: 60, ..QueueConfig::default() };
    let rule = |prefix: &str, trunk: &str, strip| OutboundRule {
        prefix: prefix.into(),
        trunk: trunk.into(),
        strip,
        add: "".into(),
    };
    let program = ServiceConfig {
        patience_ms: 5_000,
        transfer_to: vec![NumberPattern::Prefix("".into())],
        ..ServiceConfig::default()
    };
    let numbers = [
        ("100", Route::Queue(queue("front"))),
        ("200", Route::Queue(queue("sales"))),
        ("21", Route::Agent(agent("ana"))),
        ("22", Route::Agent(agent("bob"))),
        ("23", Route::Agent(agent("cyd"))),
        ("24", Route::Agent(agent("dee"))),
        ("30", Route::Target("sip:expert@127.0.0.1".into())),
    ];
    let people = [
        ("ana", person(AnswersOn::Desk, &["front"])),
        ("bob", person(AnswersOn::Desk, &["sales"])),
        ("cyd", person(AnswersOn::Phone, &[])),
        ("dee", person(AnswersOn::Phone, &[])),
        ("sue", AgentConfig { role: Duty::Supervisor, ..person(AnswersOn::Desk, &[]) }),
    ];
    Directory {
        numbers: numbers.map(|(number, route)| (number.into(), route)).into(),
        queues: [(queue("front"), QueueConfig::default()), (queue("sales"), sales)].into(),
        agents: people.map(|(name, config)| (agent(name), config)).into(),
        trunks: [
            ("carrier".into(), TrunkConfig { record: true, ..TrunkConfig::default() }),
            ("pbx".into(), TrunkConfig::default()),
        ]
        .into(),
        outbound: vec![rule("0", "carrier", 1), rule("77", "pbx", 0)],
        services: [(ServiceId::parse("crm").expect("it is a name"), program)].into(),
        ..Directory::default()
    }
}

pub(crate) fn numbering(country: &str, digits: u8) -> Numbering {
    Numbering { country: country.into(), national: "0".into(), digits, ..Numbering::default() }
}

impl Script {
    /// The centre in Germany, with this change. Everybody is ready.
    pub(crate) fn centre(change: impl FnOnce(&mut Directory)) -> Self {
        Self::of_version(7, directory()).with_people(change)
    }

    pub(crate) fn with_people(mut self, change: impl FnOnce(&mut Directory)) -> Self {
        self.gives(Command::Number(Box::new(numbering("49", 0))));
        self.configures(change);
        ["ana", "bob", "cyd", "dee", "sue"].into_iter().for_each(|name| self.is_ready(name));
        self
    }

    pub(crate) fn configures(&mut self, change: impl FnOnce(&mut Directory)) {
        let mut all = Directory { numbering: None, ..(**self.center.directory()).clone() };
        change(&mut all);
        self.gives(Command::Configure(Box::new(all)));
    }

    pub(crate) fn commands(&mut self, name: &str, order: AgentCommand) -> Result<Reply, Rejected> {
        let id = self.next_command();
        self.tries(order.by(agent(name), id))
    }

    /// A call from this number comes in by the trunk `pbx`.
    pub(crate) fn comes_in(&mut self, from: &str, called: &str) -> CallId {
        let (caller, trunk) = (Party { number: from.into(), name: None }, Some("pbx".into()));
        let arrived = Arrived { caller, trunk, ..self.arrived(called) };
        let call = arrived.call;
        self.gives(Command::Arrived(Box::new(arrived)));
        call
    }

    /// The customer talks with Ana.
    pub(crate) fn customer_with_ana(&mut self) -> CallId {
        let call = self.comes_in(CUSTOMER, "100");
        self.takes("ana", call);
        call
    }

    pub(crate) fn live_calls(&self) -> impl Iterator<Item = &Arc<Call>> {
        self.center.calls().filter(|call| !call.has_ended())
    }

    /// The invited legs of all calls.
    pub(crate) fn invited_legs(&self) -> Vec<(CallId, LegNumber)> {
        let legs =
            self.live_calls().flat_map(|call| call.legs.iter().map(move |leg| (call.id, leg)));
        let is_invited = |state| matches!(state, LegState::Dialing | LegState::Ringing);
        legs.filter(|(_, (_, leg))| is_invited(leg.state))
            .map(|(id, (leg, _))| (id, *leg))
            .collect()
    }

    /// The numbers that trunks are being sent, with the trunks' names.
    pub(crate) fn sent(&self) -> Vec<String> {
        let legs = self.invited_legs().into_iter();
        let ways = legs.filter_map(|(call, leg)| crate::trunks::goes_by(self, call, leg.0));
        ways.map(|(trunk, number)| format!("{trunk}:{number}")).collect()
    }

    /// Everybody whose desk rings accepts.
    pub(crate) fn desks_accept(&mut self) {
        let offers =
            self.live_calls().flat_map(|call| call.offers().iter().map(move |it| (call.id, it)));
        let at_desks = offers.filter(|(_, offer)| offer.stage.leg().is_none());
        for (call, name) in Vec::from_iter(at_desks.map(|(id, it)| (id, it.agent.to_string()))) {
            self.accepts(&name, call).expect("it rings at the desk");
        }
    }

    /// The one desk or phone that rings answers.
    #[track_caller]
    pub(crate) fn answers_ringing(&mut self) {
        self.desks_accept();
        let [(call, leg)] = self.invited_legs()[..] else {
            panic!(
                "not one leg rings: {:?}",
                Vec::from_iter(self.live_calls().map(|it| self.story(it.id)))
            )
        };
        self.answers(call, leg.0);
    }

    pub(crate) fn leg_of(&self, name: &str, call: CallId) -> u16 {
        self.call(call).leg_of(&agent(name)).unwrap_or_else(|| panic!("{:?}", self.story(call))).0
    }

    /// The entries of all mailboxes, except those of Ana's own calls.
    pub(crate) fn entries(&self) -> Vec<String> {
        let names = ["front", "sales", "empty", "@ana", "@bob", "@cyd", "@dee", "@sue"];
        let of = |name| self.mailbox(name).into_iter().map(move |entry| format!("{name} {entry}"));
        names.into_iter().flat_map(of).filter(|entry| !entry.ends_with(" ana")).collect()
    }
}
