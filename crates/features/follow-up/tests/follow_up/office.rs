//! The records of a node with one campaign, and a clock that stands until it is moved. Calls are written as rows.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_campaigns::bus::CampaignEvent;
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::{Campaigns, campaign};
use tandem_center::directory::Role;
use tandem_center::{AgentId, Millis, Record};
use tandem_conversations::Conversations;
use tandem_conversations::command::ConversationCommand;
use tandem_customers::rows::Customers;
use tandem_follow_up::command::FollowUpCommand;
use tandem_follow_up::context::{Context, Log, Records};
use tandem_follow_up::source::ListSource;
use tandem_follow_up::status::{self, ListSourceStatus, SourceDuty};
use tandem_follow_up::{FollowUp, filling, worker};
use tandem_host::service::Later;
use tandem_protocol::error::ErrorBody;
use tandem_records::{Row, Sink};
use tandem_sales::Sales;
use tandem_settings::config::Config;
use tandem_store::bus::Event;
use tandem_store::{Catalog, Handler, Rules, all, outcome, record};
use tandem_work_orders::Orders;
use tandem_work_orders::command::OrderCommand;

pub(crate) const MINUTE: i64 = 60_000;

const CENTRE: &str = r#"
numbering = { country_code = "1", national_prefix = "1", international_prefix = "011", national_digits = 10 }
queue = [{ id = "support" }, { id = "billing" }]
agent = [{ id = "sue", role = "supervisor" }]
template = [{ id = "missed", text = "Dear {name}, you owe {amount}.", subject = "{campaign}" }]
order_type = [
  { id = "repair", counted_in = "days" }, { id = "question", counted_in = "days" },
  { id = "complaint", counted_in = "days", confidential = true },
]

[[channel]]
id = "sms"
queue = "support"
secret = "password"
smpp = { host = "localhost", system_id = "shop", from = "10690" }

[[channel]]
id = "mail"
queue = "support"
secret = "password"
mail = { address = "help@example.org", imap_host = "localhost", smtp_host = "localhost" }
"#;

struct Files {
    db: Connection,
    records: tandem_cluster::records::Records,
    index: u64,
}

pub(crate) struct Office {
    pub(crate) context: Context,
    files: Mutex<Files>,
    _folder: tempfile::TempDir,
}

pub(crate) fn phone(number: u32) -> String {
    format!("+1312555{number:04}")
}

impl Records for Office {
    fn query<T: Send + 'static>(
        &self,
        query: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Later<'_, Result<T, ErrorBody>> {
        Box::pin(async move { Ok(self.ask(query)) })
    }
}

impl Log for Office {
    fn commit(&self, command: FollowUpCommand) -> Later<'_, Result<i64, ErrorBody>> {
        Box::pin(async move { self.enters::<FollowUp>(None, &command) })
    }
}

impl Office {
    pub(crate) fn new() -> Self {
        Self::at_version(tandem_center::version::NEWEST)
    }

    fn catalog() -> Catalog {
        Catalog::of(&[
            &Customers,
            &Orders,
            &Conversations::WITHOUT_ADAPTERS,
            &Campaigns,
            &Sales,
            &FollowUp,
        ])
        .with(Handler::of::<crate::Eraser>())
    }

    /// Says what a test has done to the campaigns' rows.
    pub(crate) fn emits(&self, event: Event<'_>) {
        Self::catalog()
            .emit(&self.files.lock().unwrap().db, (0, self.context.now), &[event])
            .unwrap();
    }

    /// The number of the newest lead of this name.
    pub(crate) fn lead(&self, name: &str) -> i64 {
        self.texts(&format!("SELECT '' || max(number) FROM campaign_lead WHERE name = '{name}'"))
            .concat()
            .parse()
            .unwrap()
    }

    fn at_version(version: u8) -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let catalog = Self::catalog();
        let records =
            tandem_cluster::records::Records::open(&path, Box::new(Sink::new(catalog))).unwrap();
        let files = Mutex::new(Files { db: Connection::open(&path).unwrap(), records, index: 0 });
        let config =
            Config::parse(CENTRE, "test.toml".as_ref()).unwrap_or_else(|error| panic!("{error}"));
        let context = Context {
            now: 1_800_000_000_000,
            numbering: config.numbering().rule(),
            databases: BTreeMap::new(),
            callers: BTreeSet::new(),
        };
        let office = Self { context, files, _folder };
        office.write(&Record::Agreed { version: 4 });
        office.write(&Record::Agreed { version });
        let directory = config.directory(BTreeMap::new());
        let setup = Box::new(tandem_conversations::setup::Setup::of(&config, &directory));
        let set_up = ConversationCommand::SetUp { setup, seen: 0, key: "key".into() };
        office.enters::<Conversations>(None, &set_up).unwrap();
        let setup = Box::new(tandem_work_orders::setup::Setup::of(&config, &directory));
        office.enters::<Orders>(None, &OrderCommand::SetUp { setup, seen: 0 }).unwrap();
        let settings = json!({
            "name": "Care", "mode": "agentless", "message": "Hello", "time_zone": "America/Denver",
            "questions": [{ "name": "score", "text": "How was it?", "digits": 1 }],
        });
        let settings = serde_json::from_value(settings).unwrap();
        office
            .enters::<Campaigns>(Some(Role::Supervisor), &CampaignCommand::Create { settings })
            .unwrap();
        office
    }

    fn write(&self, record: &Record) -> u64 {
        let Files { records, index, .. } = &mut *self.files.lock().unwrap();
        *index += 1;
        records.write(&[(*index, vec![Row::encode(record)])], *index).unwrap();
        *index
    }

    /// Without a role, a node gives the command.
    pub(crate) fn enters<S: Rules>(
        &self,
        role: Option<Role>,
        command: &S::Command,
    ) -> Result<S::Output, ErrorBody> {
        let by = role.map(|role| (AgentId::parse("sue").unwrap(), role));
        let index = self.write(&record::<S>(Millis(self.context.now as u64), by, command));
        self.ask(|db| outcome::<S>(db, index)).unwrap()
    }

    pub(crate) fn plans(&self, command: &FollowUpCommand) -> Result<i64, ErrorBody> {
        self.enters::<FollowUp>(Some(Role::Supervisor), command)
    }

    pub(crate) fn ask<T>(&self, query: impl FnOnce(&Connection) -> rusqlite::Result<T>) -> T {
        query(&self.files.lock().unwrap().db).unwrap()
    }

    pub(crate) fn run(&self, sql: &str) {
        self.ask(|db| db.execute_batch(sql));
    }

    pub(crate) fn texts(&self, sql: &str) -> Vec<String> {
        self.ask(|db| all(db, sql, [], |row| row.get(0)))
    }

    /// Each lead's name and state.
    pub(crate) fn leads(&self) -> Vec<String> {
        self.texts("SELECT name || ' ' || state FROM campaign_lead ORDER BY number")
    }

    pub(crate) fn campaign(&self) -> campaign::Campaign {
        self.ask(|db| campaign::get(db, 1)).unwrap()
    }

    /// Checks a source as its route does.
    pub(crate) async fn checked(&self, source: Value) -> Result<ListSource, ErrorBody> {
        let source: ListSource = serde_json::from_value(source).unwrap();
        source.check(&self.campaign().settings)?;
        filling::try_out(self, &self.context, &source).await?;
        Ok(source)
    }

    /// Adds a continuous source, and gives its list.
    pub(crate) async fn adds(&self, from: Value) -> i64 {
        let source =
            Box::new(self.checked(json!({ "every_seconds": 5, "from": from })).await.unwrap());
        let (name, stopped) = ("List".into(), false);
        self.plans(&FollowUpCommand::AddSource { campaign: 1, name, weight: 1, source, stopped })
            .unwrap()
    }

    pub(crate) fn status(&self, list: i64) -> ListSourceStatus {
        let campaign = self.campaign();
        self.ask(|db| status::of_campaign(db, &campaign))
            .into_iter()
            .find(|of| of.list == list)
            .unwrap()
    }

    /// Runs all duties of a source once.
    pub(crate) async fn serves(&self, list: i64) -> ListSourceStatus {
        for duty in [SourceDuty::Read, SourceDuty::Check, SourceDuty::Write] {
            worker::serve(self, &self.context, list, duty).await.unwrap();
        }
        self.status(list)
    }

    /// A call to the newest lead of this name, after which that is in this state.
    pub(crate) fn calls(&self, name: &str, (outcome, answers): (&str, Value), state: &str) {
        let (now, lead) = (self.context.now, self.lead(name));
        self.run(&format!(
            "INSERT INTO campaign_attempt (call, campaign, list, lead, revision, phone, caller_id, started_ms)
               SELECT 'c' || (SELECT count(*) FROM campaign_attempt), 1, list, number, 1, phone, '555000', {now}
               FROM campaign_lead WHERE number = {lead};
             UPDATE campaign_lead SET state = 'calling', attempts = attempts + 1 WHERE number = {lead};
             UPDATE campaign_attempt SET outcome = '{outcome}', answers = '{answers}' WHERE outcome IS NULL;
             UPDATE campaign_lead SET state = '{state}' WHERE number = {lead}"
        ));
        self.emits(Event::Own(&CampaignEvent::AttemptEnded { call: String::new(), lead }));
        self.emits(Event::Own(&CampaignEvent::LeadStateChanged {
            lead,
            is_exhausted: state == "exhausted",
        }));
    }
}

#[tokio::test]
async fn a_list_rests_while_its_leads_cannot_be_checked() {
    let office = Office::at_version(5);
    let list = office.adds(json!({ "kind": "missed-calls" })).await;
    let after = async |fails: bool| {
        let error =
            fails.then(|| ErrorBody::new(tandem_protocol::error::ErrorCode::Unavailable, "down"));
        let report = FollowUpCommand::Report { list, duty: SourceDuty::Check, error };
        office.commit(report).await.unwrap();
        office.texts("SELECT state FROM campaign_list").concat()
    };
    assert_eq!([after(true).await, after(false).await], ["active"; 2], "as version 5 did");
    office.write(&Record::Agreed { version: 6 });
    assert_eq!([after(true).await, after(false).await], ["unchecked", "active"]);
    for chosen in ["active", "paused"] {
        after(true).await;
        office.run(&format!("UPDATE campaign_list SET state = '{chosen}'"));
        assert_eq!([after(true).await, after(false).await], [chosen; 2]);
    }
}
