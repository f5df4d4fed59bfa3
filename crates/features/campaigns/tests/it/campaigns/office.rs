//! A real centre and real records without a node. It does the worker's steps, and speaks for phones and people.

use std::collections::BTreeMap;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_campaigns::callbacks::dispatch;
use tandem_campaigns::campaign::{self, Campaign, CampaignStage};
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::dialing::{self, CallerIds, Egresses};
use tandem_campaigns::handover::{self, LeadOffer};
use tandem_campaigns::leads::{self, CampaignLead, NewLead};
use tandem_campaigns::picking::{self, Picked};
use tandem_campaigns::results::Busy;
use tandem_campaigns::settings::CampaignSettings;
use tandem_campaigns::status::{self, CampaignSummary};
use tandem_campaigns::{Campaigns, Guards, checks, holds};
use tandem_center::dialer::{Batch, DialerCommand, Taker};
use tandem_center::directory::{
    AgentConfig, AnswersOn, OutboundRule, PasswordHash, QueueConfig, Role, TrunkConfig,
};
use tandem_center::version::{NEWEST, Reads};
use tandem_center::{
    AgentCommand, AgentId, CallId, Cause, Center, Command, CommandId, Directory, LegNumber, Millis,
    NodeId, QueueId, Reply, Seen, SessionId, WantedState, Wire,
};
use tandem_cluster::records::Records;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::frame::Change;
use tandem_records::{Row, Sink};
use tandem_store::deadlines::Deadlines;
use tandem_store::{Catalog, Failure, Handler, Rules, Transaction, entry, outcome};

/// Monday, 24 November 2025, 10:00 UTC.
pub(crate) const START: i64 = 1_763_978_400_000;
pub(crate) const MINUTE: i64 = 60_000;
pub(crate) const NODE: NodeId = NodeId(1);

/// Adds a list of campaign 1 with this weight, as an import would.
struct Loader;

impl Rules for Loader {
    const NAME: &str = "loader";
    type Command = (u32, Vec<NewLead>);
    type Output = ();

    fn describe(_: &Self::Command) -> (String, String) {
        ("load".to_owned(), String::new())
    }

    fn apply(tx: &Transaction<'_>, (weight, new): Self::Command) -> Result<(), Failure> {
        tx.run("INSERT INTO campaign_list (campaign, name, weight, state) VALUES (1, 'List', ?1, 'active')", [weight])?;
        let list = tx.db.last_insert_rowid();
        Ok(new.iter().try_for_each(|lead| leads::insert(tx, list, lead).map(drop))?)
    }
}

pub(crate) struct Office {
    pub(crate) center: Center,
    pub(crate) db: Connection,
    pub(crate) now: i64,
    index: u64,
    calls: u16,
    records: Records,
    _folder: tempfile::TempDir,
}

pub(crate) fn agent(name: &str) -> AgentId {
    AgentId::parse(name).unwrap()
}

pub(crate) fn phone(number: u32) -> String {
    format!("+4930555{number:04}")
}

pub(crate) fn lead(number: u32) -> NewLead {
    NewLead {
        phones: vec![phone(number)],
        zones: vec!["Europe/Berlin".to_owned()],
        ..NewLead::default()
    }
}

pub(crate) fn settings(more: &Value) -> CampaignSettings {
    let mut settings = json!({ "name": "Winter", "queue": "sales", "time_zone": "Europe/Berlin" });
    settings.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    serde_json::from_value(settings).unwrap()
}

fn directory() -> Directory {
    let sales = QueueId::parse("sales").unwrap();
    let person = |role| AgentConfig {
        name: "A Person".into(),
        role,
        password: PasswordHash::default(),
        device: "sip:phone@127.0.0.1".into(),
        answers_on: AnswersOn::Desk,
        always_ready: false,
        queues: [sales.clone()].into_iter().collect(),
        shows: None,
        skills: BTreeMap::new(),
        supervises: Vec::new(),
        forwarding: None,
    };
    let people = [("ana", Role::Agent), ("bob", Role::Agent), ("sue", Role::Supervisor)];
    let trunk =
        TrunkConfig { shows: Some("555000".into()), ring_seconds: 40, ..TrunkConfig::default() };
    Directory {
        agents: people.into_iter().map(|(name, role)| (agent(name), person(role))).collect(),
        queues: BTreeMap::from([(sales.clone(), QueueConfig::default())]),
        trunks: BTreeMap::from([("carrier".into(), trunk)]),
        outbound: vec![OutboundRule {
            prefix: "+".into(),
            trunk: "carrier".into(),
            strip: 0,
            add: "".into(),
        }],
        ..Directory::default()
    }
}

impl Office {
    pub(crate) fn of_version(version: u8) -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let catalog = Catalog::of(&[&tandem_customers::rows::Customers, &Campaigns])
            .with(Handler::of::<Loader>());
        let records = Records::open(&path, Box::new(Sink::new(catalog))).unwrap();
        let db = Connection::open(&path).unwrap();
        let mut office =
            Self { center: Center::new(), db, now: START, index: 0, calls: 0, records, _folder };
        office.gives(Command::NodeUp { node: NODE, homes: Vec::new(), sockets_are_lost: true });
        office.gives(Command::Configure(Box::new(directory())));
        office.gives(Command::Reads { node: NODE, reads: Reads::HERE, witness: false });
        office.gives(Command::Agree { version, nodes: vec![NODE] });
        office
    }

    /// With a running campaign and one list.
    pub(crate) fn running(more: &Value, leads: Vec<NewLead>) -> Self {
        Self::running_in(NEWEST, more, leads)
    }

    pub(crate) fn running_in(version: u8, more: &Value, leads: Vec<NewLead>) -> Self {
        let (mut office, settings) = (Self::of_version(version), Box::new(settings(more)));
        checks::check(&settings).unwrap();
        office.tries("sue", &CampaignCommand::Create { settings }).unwrap();
        office.loads(1, leads);
        office.becomes(CampaignStage::Approved).unwrap();
        office.becomes(CampaignStage::Running).unwrap();
        office
    }

    pub(crate) fn upgraded(mut self) -> Self {
        self.gives(Command::Agree { version: NEWEST, nodes: vec![NODE] });
        self
    }

    #[track_caller]
    pub(crate) fn gives(&mut self, command: Command) -> Reply {
        self.index += 1;
        let outcome = self.center.apply(self.index, Millis(self.now as u64), command).unwrap();
        let rows = outcome.records.iter().map(Row::encode).collect();
        self.records.write(&[(self.index, rows)], self.index).unwrap();
        outcome.reply
    }

    pub(crate) fn command_id(&self) -> CommandId {
        CommandId::parse(&format!("c{}", self.index)).unwrap()
    }

    pub(crate) fn enters<S: Rules>(
        &mut self,
        who: &str,
        command: &S::Command,
    ) -> Result<S::Output, ErrorBody> {
        let by = (!who.is_empty()).then(|| (agent(who), self.command_id()));
        self.gives(Command::Entry(Box::new(entry::<S>(by, command))));
        outcome::<S>(&self.db, self.index).unwrap().unwrap()
    }

    pub(crate) fn tries(&mut self, who: &str, command: &CampaignCommand) -> Result<i64, ErrorBody> {
        if command.can_forbid_calls() {
            self.enters::<Guards>(who, command)
        } else {
            self.enters::<Campaigns>(who, command)
        }
    }

    pub(crate) fn loads(&mut self, weight: u32, leads: Vec<NewLead>) {
        self.enters::<Loader>("sue", &(weight, leads)).unwrap();
    }

    pub(crate) fn becomes(&mut self, state: CampaignStage) -> Result<i64, ErrorBody> {
        self.tries("sue", &CampaignCommand::SetState { campaign: 1, revision: None, state })
    }

    pub(crate) fn campaign(&self) -> Campaign {
        campaign::get(&self.db, 1).unwrap().unwrap()
    }

    pub(crate) fn lead(&self, number: i64) -> CampaignLead {
        leads::get(&self.db, number).unwrap().unwrap()
    }

    pub(crate) fn texts(&self, select: &str) -> Vec<String> {
        tandem_store::all(&self.db, select, [], |row| row.get(0)).unwrap()
    }

    pub(crate) fn summary(&self) -> CampaignSummary {
        let facts = status::facts(&self.db, self.campaign(), self.now).unwrap();
        facts.summary(&self.center, &CallerIds::of_directory(self.center.directory()), self.now)
    }

    pub(crate) fn status(&self) -> (String, Option<i64>) {
        let status = self.summary().status;
        (status.code, status.until_ms)
    }

    /// What a person's desk was told. Sue is a supervisor.
    pub(crate) fn changes(&self, who: &str) -> Vec<Change> {
        use tandem_protocol::words::Role::{Agent, Supervisor};
        let events = tandem_store::events::after(&self.db, 0).unwrap();
        events
            .iter()
            .filter_map(|event| {
                event.told(&tandem_store::views::Requester::with_role(
                    who,
                    if who == "sue" { Supervisor } else { Agent },
                ))
            })
            .collect()
    }

    pub(crate) fn fires_deadlines(&mut self) {
        self.enters::<Deadlines>("", &()).unwrap();
    }

    pub(crate) fn configures(&mut self, change: impl FnOnce(&mut Directory)) {
        let mut directory = directory();
        change(&mut directory);
        self.gives(Command::Configure(Box::new(directory)));
    }

    fn egress(&self) -> Egresses {
        CallerIds::of_directory(self.center.directory()).egress(&self.campaign().settings).unwrap()
    }

    fn fingerprint(&self) -> i64 {
        holds::fingerprint(&self.center, &self.campaign(), &self.egress())
    }

    pub(crate) fn sets_aside(&mut self, picked: Picked) {
        for command in picked.into_commands(self.fingerprint()) {
            self.tries("", &command).unwrap();
        }
    }

    /// Whether the worker finds held leads to release.
    pub(crate) fn releases(&mut self) -> bool {
        let under = self.fingerprint();
        let has_any = holds::any_outdated(&self.db, 1, under).unwrap();
        self.tries("", &CampaignCommand::Release { campaign: 1, under }).unwrap();
        has_any
    }

    pub(crate) fn is_ready(&mut self, name: &str) {
        self.gives(
            AgentCommand::SignIn { session: SessionId(self.index), node: NODE }
                .by(agent(name), self.command_id()),
        );
        self.gives(
            AgentCommand::SetState { state: WantedState::Ready }.by(agent(name), self.command_id()),
        );
    }

    /// Sets the terms, and makes a batch for these takers. The refusals are committed.
    pub(crate) fn batch_for(&mut self, takers: &[Taker]) -> Batch {
        let campaign = self.campaign();
        self.gives(Command::Dialer(dialing::set_terms(&campaign, self.egress())));
        let seen = self.center.index();
        let mut picked =
            picking::pick(&self.db, &campaign, takers, self.now, self.calls.into()).unwrap();
        Busy::of(&self.center).postpone(&self.db, &mut picked, self.now).unwrap();
        picked.hold_unroutable(&self.center, &self.egress());
        let batch = self.batch_of(&picked, seen);
        self.sets_aside(picked);
        batch
    }

    pub(crate) fn batch_of(&mut self, picked: &Picked, seen: u64) -> Batch {
        dialing::batch(&self.campaign(), &picked.leads, (seen, self.now), || {
            self.calls += 1;
            (CallId::new(NODE, Millis(self.now as u64), self.calls), 7, NODE)
        })
    }

    pub(crate) fn proposes(&mut self, batch: Batch) -> Reply {
        self.gives(Command::Dialer(DialerCommand::Dial(Box::new(batch))))
    }

    /// The worker's first step: dials or offers the due callbacks. Answers the new calls.
    pub(crate) fn calls_back(&mut self) -> Vec<CallId> {
        self.batch_for(&[]);
        let (campaign, mut calls) = (self.campaign(), Vec::new());
        let due = dispatch::due(&self.db, &[1], self.now).unwrap();
        for callback in &due {
            let claims = handover::claims(&self.db, self.now).unwrap();
            let free = dispatch::free_agents(&self.center, &campaign.settings, &claims);
            let Some(agent) = callback.agent_among(&campaign.settings, &free, &due) else {
                continue;
            };
            let offers = vec![LeadOffer { lead: callback.lead, agent: agent.to_string() }];
            let mut picked = callback.pick(&self.db, &campaign, agent, self.now).unwrap();
            Busy::of(&self.center).postpone(&self.db, &mut picked, self.now).unwrap();
            picked.hold_unroutable(&self.center, &self.egress());
            if picked.leads.is_empty() {
                self.sets_aside(picked);
            } else if dispatch::is_automatic(&campaign.settings) {
                let batch = self.batch_of(&picked, self.center.index());
                calls.push(batch.tickets[0].call);
                assert_eq!(self.proposes(batch), Reply::Dialed { started: 1, refused: None });
            } else {
                self.tries("", &CampaignCommand::Offer { campaign: 1, offers }).unwrap();
            }
        }
        calls
    }

    /// One round of the worker. Answers the new calls, callbacks first.
    pub(crate) fn dials(&mut self) -> Vec<CallId> {
        let callbacks = self.calls_back();
        let plan = dialing::plan(
            &self.center,
            &tandem_dialer::Pacer::default(),
            &self.campaign(),
            self.now,
        );
        let batch = self.batch_for(&plan.unwrap().takers);
        let calls: Vec<_> = batch.tickets.iter().map(|ticket| ticket.call).collect();
        assert_eq!(
            self.proposes(batch),
            Reply::Dialed { started: calls.len() as u16, refused: None }
        );
        [callbacks, calls].concat()
    }

    pub(crate) fn answers(&mut self, call: CallId, leg: u16) {
        let wires = vec![(LegNumber(leg), Wire::from(&b"answer"[..]))];
        self.gives(Seen::LegAnswered { leg: LegNumber(leg), wires }.of(call));
    }

    pub(crate) fn fails(&mut self, call: CallId, status: u16) {
        self.gives(Seen::LegFailed { leg: LegNumber(1), status }.of(call));
    }

    /// Unless the call has ended already.
    pub(crate) fn agent_hangs_up(&mut self, call: CallId) {
        if self.center.call(call).is_some() {
            self.gives(Seen::LegEnded { leg: LegNumber(0), cause: Cause::HungUp }.of(call));
        }
    }

    pub(crate) fn hangs_up(&mut self, call: CallId) {
        self.gives(Seen::LegEnded { leg: LegNumber(1), cause: Cause::HungUp }.of(call));
    }
}
