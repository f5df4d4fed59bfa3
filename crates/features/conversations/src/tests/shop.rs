//! A shop without a cluster: the centre, its records, and what a node in charge would do between them.

use std::collections::BTreeMap;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::{
    AgentCommand, AgentId, Center, Command, CommandId, Millis, NodeId, SessionId, WantedState,
};
use tandem_channel_api::Outgoing;
use tandem_cluster::records::Records;
use tandem_knowledge::bot::candidates;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::{Row, Sink};
use tandem_settings::config::Config;
use tandem_store::deadlines::{self, Deadlines};
use tandem_store::outbox::{self, DeliveryAttempt, DeliveryStatus, Outbox, OutboxCommand};
use tandem_store::search::Search;
use tandem_store::{Rules, outcome, tasks};
use tandem_work_orders::Orders;
use tandem_work_orders::command::OrderCommand;

use crate::command::{ConversationCommand, ConversationResult, Found, VisibleQueues};
use crate::conversation::{ChatView, ConversationDetail, MessageSource};
use crate::delivery::{OutboxTask, outgoing, task_of};
use crate::engine::library::Articles;
use crate::engine::written;
use crate::query::{Viewer, of_visitor};
use crate::setup::Setup;
use crate::{Conversations, audit};

pub(super) const MINUTE: i64 = 60_000;
pub(super) const HOUR: i64 = 60 * MINUTE;

pub(super) const CENTRE: &str = r#"
numbering = { country_code = "86", national_prefix = "0", national_digits = 11 }
queue = [{ id = "support" }, { id = "billing" }]
agent = [
  { id = "ana", queues = ["support"] }, { id = "ben", queues = ["support"] }, { id = "cy", queues = ["billing"] },
  { id = "sue", role = "supervisor" }, { id = "admin", role = "administrator" },
]
calendar = [{ name = "day", zone = "Asia/Shanghai", hours = { mon-sun = ["08:00-21:00"] } }]
template = [{ id = "ready", text = "Order {number} is ready.", subject = "Order {number}", registered = "T1" }]
order_type = [
  { id = "complaint", counted_in = "days", confidential = true, notice = [{ channel = "mail", template = "ready" }] },
  { id = "repair", counted_in = "days", checks = ["review"], review_queue = "support", notice = [{ channel = "sms", template = "ready" }] },
]
unit = [{ id = "office", people = ["ana", "ben"], offices = ["reviewer", "dispatcher"] }]

[[channel]]
id = "chat"
queue = "support"
chat = {}

[[channel]]
id = "guided"
queue = "support"
flow = "guide"
chat = {}

[[channel]]
id = "mail"
queue = "support"
secret = "password"
signature = "The shop"
acknowledgement = "We have your mail."
keep_days = 30
mail = { address = "help@example.org", imap_host = "localhost", smtp_host = "localhost" }

[[channel]]
id = "sales"
name = "Sales"
queue = "billing"
secret = "password"
signature = "{agent}, about {conversation}"
mail = { address = "sales@example.org", imap_host = "localhost", smtp_host = "localhost" }

[[channel]]
id = "form"
queue = "billing"
form = { answers_by = "mail" }

[[channel]]
id = "sms"
queue = "support"
secret = "password"
signature = "【店】"
sending_hours = "day"
smpp = { host = "localhost", system_id = "shop", from = "10690" }

[[channel]]
id = "wechat"
queue = "support"
secret = "0123456789abcdef0123456789abcdef"
token = "0123456789abcdef"
wechat = { app_id = "wx0123456789abcdef" }

[[channel]]
id = "fax"
queue = "support"
keep_days = 30
fax = { number = "5550100" }

[[channel]]
id = "hook"
queue = "support"
secret = "sixteen bytes or more"
hook = { url = "http://localhost/", recognises_repetitions = true }
"#;

const GUIDE: &str = r#"
start = "menu"
[steps]
menu = { do = "menu", prompts = ["What is it about?", "1 Invoices", "2 A question", "3 My balance"], choices = { 1 = "who", 2 = "bot", 3 = "look" }, retries = 1, on_failure = "bye" }
who = { do = "ask", text = "Your telephone number?", variable = "phone", next = "billing", on_failure = "billing" }
billing = { do = "enqueue", queue = "billing", priority = 2, data = { said = "{phone}" } }
bot = { do = "bot", next = "bye", on_failure = "person" }
look = { do = "http", url = "http://localhost/{channel}", save = { sum = "/sum" }, on_ok = "tell", on_error = "person" }
tell = { do = "play", prompts = ["It is {sum}."], next = "bye" }
person = { do = "enqueue", queue = "support" }
bye = { do = "hang_up" }
"#;

pub(super) struct Shop {
    pub(super) now: i64,
    pub(super) center: Center,
    pub(super) from: Connection,
    pub(super) search: Search,
    /// The `name` of every mailbox.
    pub(super) mailbox_name: Option<String>,
    records: Records,
    count: u64,
    _folder: tempfile::TempDir,
}

impl Shop {
    /// At ten in the morning in Shanghai, with nobody at a desk.
    pub(super) fn new() -> Self {
        Self::at_version(tandem_center::version::NEWEST)
    }

    pub(super) fn at_version(version: u8) -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(crate::tests::catalog()))).unwrap();
        let (from, search) =
            (Connection::open(&path).unwrap(), Search::beside(&path, crate::tests::catalog()));
        let now = "2054-03-02T10:00:00+08:00".parse::<jiff::Timestamp>().unwrap().as_millisecond();
        let mut shop = Self {
            now,
            center: Center::new(),
            from,
            search,
            mailbox_name: None,
            records,
            count: 0,
            _folder,
        };
        let config =
            Config::parse(CENTRE, "test.toml".as_ref()).unwrap_or_else(|error| panic!("{error}"));
        let directory = config.directory(BTreeMap::from([("guide".into(), GUIDE.into())]));
        let (setup, of_orders) = (
            Setup::of(&config, &directory),
            tandem_work_orders::setup::Setup::of(&config, &directory),
        );
        shop.center.begin(3);
        shop.gives(Command::NodeUp { node: NodeId(1), homes: Vec::new(), sockets_are_lost: true });
        shop.agrees_on(version);
        shop.gives(Command::Configure(Box::new(directory)));
        shop.enters::<Conversations>(
            "",
            &ConversationCommand::SetUp { setup: Box::new(setup), seen: 0, key: "key".into() },
        )
        .unwrap();
        shop.enters::<Orders>("", &OrderCommand::SetUp { setup: Box::new(of_orders), seen: 0 })
            .unwrap();
        shop
    }

    /// The cluster reaches version 5, and the jobs of its migrations run to their end.
    pub(super) fn upgrades(&mut self) {
        self.agrees_on(5);
        while let Some(step) = tandem_store::jobs::next_step(&self.from).unwrap() {
            self.enters::<tandem_store::jobs::Jobs>("", &step).unwrap();
            let errors = "SELECT group_concat(error) FROM job";
            assert_eq!(self.from.query_row(errors, [], |row| row.get(0)), Ok(None::<String>));
        }
    }

    pub(super) fn agrees_on(&mut self, version: u8) {
        self.gives(Command::Reads {
            node: NodeId(1),
            reads: tandem_center::version::Reads::HERE,
            witness: false,
        });
        self.gives(Command::Agree { version, nodes: vec![NodeId(1)] });
        assert_eq!(tandem_store::cluster_version(&self.from), Ok(version));
    }

    fn gives(&mut self, command: Command) -> u64 {
        let index = self.center.index() + 1;
        let outcome = self.center.apply(index, Millis(self.now as u64), command).unwrap();
        self.records
            .write(&[(index, outcome.records.iter().map(Row::encode).collect())], index)
            .unwrap();
        index
    }

    fn id(&mut self) -> CommandId {
        self.count += 1;
        CommandId::new(&self.count.to_string(), self.center.index()).unwrap()
    }

    /// Without a name, a node does. What the records want of the distributor is not brought to it yet.
    pub(super) fn only_enters<S: Rules>(
        &mut self,
        who: &str,
        entry: &S::Command,
    ) -> Result<S::Output, ErrorBody> {
        let by = AgentId::parse(who).ok().map(|agent| (agent, self.id()));
        let index = self.gives(Command::Entry(Box::new(tandem_store::entry::<S>(by, entry))));
        let done = outcome::<S>(&self.from, index).unwrap().unwrap();
        assert!(
            done.as_ref().err().is_none_or(|error| error.code != ErrorCode::Internal),
            "entry {index} failed"
        );
        done
    }

    pub(super) fn enters<S: Rules>(
        &mut self,
        who: &str,
        entry: &S::Command,
    ) -> Result<S::Output, ErrorBody> {
        let done = self.only_enters::<S>(who, entry);
        self.brings_wants();
        done
    }

    pub(super) fn brings_wants(&mut self) {
        let wants = tasks::after(&self.from, self.center.wants_through()).unwrap();
        if !wants.is_empty() {
            self.gives(Command::Wants(wants));
            self.brings_wants();
        }
    }

    pub(super) fn tries(
        &mut self,
        who: &str,
        entry: Value,
    ) -> Result<ConversationResult, ErrorBody> {
        self.enters::<Conversations>(who, &serde_json::from_value(entry).unwrap())
    }

    fn orders(&mut self, who: &str, order: AgentCommand) {
        let command = order.by(AgentId::parse(who).unwrap(), self.id());
        self.gives(command);
        self.brings_wants();
    }

    pub(super) fn comes(&mut self, who: &str) {
        self.orders(
            who,
            AgentCommand::SignIn { session: SessionId(self.count + 1), node: NodeId(1) },
        );
        self.orders(who, AgentCommand::SetState { state: WantedState::Ready });
    }

    pub(super) fn goes(&mut self, who: &str) {
        if let Some(session) = self.center.agent(&AgentId::parse(who).unwrap()).unwrap().session {
            self.orders(who, AgentCommand::SignOut { session });
        }
    }

    /// With all that is due on the way.
    pub(super) fn after(&mut self, ms: i64) {
        let until = self.now + ms;
        loop {
            let due = [
                deadlines::next(&self.from).unwrap(),
                self.center.next_deadline().map(|at| at.0 as i64),
                // A long gap between two commands would count as a wrong clock, and stop all deadlines.
                Some(self.now + 24 * HOUR),
            ];
            let Some(due) = due.into_iter().flatten().min().filter(|due| *due <= until) else {
                break;
            };
            self.now = self.now.max(due);
            self.gives(Command::Tick);
            self.enters::<Deadlines>("", &()).unwrap();
        }
        self.now = until;
    }

    pub(super) fn hears(&mut self, channel: &str, news: Value) -> ConversationResult {
        self.tries("", json!({ "hear": { "channel": channel, "news": [news] } })).unwrap()
    }

    /// A message with whatever else is said of it. Answers its conversation.
    pub(super) fn gets(
        &mut self,
        (channel, from): (&str, &str),
        text: &str,
        mut more: Value,
    ) -> i64 {
        let id = more.get("id").cloned().unwrap_or_else(|| json!(self.id().as_str()));
        (more["id"], more["from"], more["text"]) = (id, json!(from), json!(text));
        self.hears(channel, json!({ "message": more })).number
    }

    pub(super) fn writes(&mut self, customer: (&str, &str), text: &str) -> i64 {
        self.gets(customer, text, json!({}))
    }

    pub(super) fn reach(&self, who: &str) -> VisibleQueues {
        let queues =
            self.center.directory().agents[&AgentId::parse(who).unwrap()].hears_messages_of();
        queues.map(|queues| queues.into_iter().map(ToString::to_string).collect())
    }

    pub(super) fn acts(
        &mut self,
        who: &str,
        number: i64,
        act: Value,
    ) -> Result<ConversationResult, ErrorBody> {
        self.tries(
            who,
            json!({ "act": { "number": number, "act": act, "reach": self.reach(who) } }),
        )
    }

    /// Having seen everything.
    pub(super) fn says(
        &mut self,
        who: &str,
        number: i64,
        text: &str,
    ) -> Result<ConversationResult, ErrorBody> {
        self.acts(who, number, json!({ "verb": "say", "text": text, "seen": i64::MAX }))
    }

    pub(super) fn asks<T>(
        &self,
        person: &str,
        question: impl FnOnce(&Viewer<'_>) -> rusqlite::Result<T>,
    ) -> T {
        question(&Viewer { from: &self.from, person, reach: &self.reach(person) }).unwrap()
    }

    pub(super) fn detail(&self, number: i64) -> ConversationDetail {
        self.asks("sue", |viewer| viewer.detail(number, None)).unwrap()
    }

    pub(super) fn it(&self, number: i64) -> crate::view::ConversationView {
        self.detail(number).conversation
    }

    /// Its state, and who has it.
    pub(super) fn is(&self, number: i64) -> String {
        let it = self.it(number);
        format!("{:?} {}", it.state, it.agent.unwrap_or_default()).trim().to_lowercase()
    }

    /// Of our messages.
    pub(super) fn fates(&self, number: i64) -> Vec<String> {
        self.detail(number).messages.into_iter().filter_map(|message| message.fate).collect()
    }

    pub(super) fn sees(&self, visitor: (&str, &str)) -> ChatView {
        of_visitor(&self.from, visitor, None, self.now).unwrap().unwrap()
    }

    /// What a machine has said last.
    pub(super) fn told(&self, number: i64) -> String {
        self.detail(number)
            .messages
            .into_iter()
            .rfind(|message| message.by == MessageSource::Bot)
            .map(|message| message.text)
            .unwrap_or_default()
    }

    /// Takes the letters that are due. Errands are done: a web service knows a sum, or fails.
    pub(super) fn takes(&mut self, sum: Option<&str>) -> Vec<(DeliveryAttempt, Outgoing)> {
        let (taken, mut messages) =
            (self.enters::<Outbox>("", &OutboxCommand::Take).unwrap(), Vec::new());
        for (of, delivery) in outbox::letters(&self.from, &taken).unwrap() {
            let (number, step, found) = match task_of(&delivery.partner, &delivery.body).unwrap() {
                OutboxTask::Send(message) => {
                    messages.push((
                        of,
                        outgoing(
                            &self.from,
                            message,
                            delivery.delivery,
                            |id| Some(id.to_uppercase()),
                            |_| self.mailbox_name.clone(),
                        )
                        .unwrap()
                        .unwrap()
                        .1,
                    ));
                    continue;
                }
                OutboxTask::Feature { number, step, request }
                    if request.operation == tandem_center::flow::Operation::COMPARE =>
                {
                    let compared = request.compared(|sealed| Some(sealed.to_owned()));
                    let Some(tandem_center::flow::IvrResult::Http { fields, .. }) = compared else {
                        panic!()
                    };
                    (number, step, Found::Fields(Some(fields)))
                }
                OutboxTask::Ask { number, step, .. } | OutboxTask::Feature { number, step, .. } => {
                    (
                        number,
                        step,
                        Found::Fields(sum.map(|sum| [("sum".into(), sum.into())].into())),
                    )
                }
                OutboxTask::Turn { number, step } => (number, step, self.turn(number, step)),
                OutboxTask::Find { number, step, question, language } => {
                    self.search.follow(&self.from).unwrap();
                    (
                        number,
                        step,
                        Found::Articles(
                            candidates(&self.from, &self.search, &question, &language, self.now)
                                .unwrap(),
                        ),
                    )
                }
            };
            let resume = ConversationCommand::Resume { number, step, found, failure: None };
            self.enters::<Conversations>("", &resume).unwrap();
            self.reports(of, DeliveryStatus::Accepted);
        }
        messages
    }

    /// What a worker makes of the turn that a conversation waits for.
    pub(super) fn turn(&self, number: i64, step: u32) -> Found {
        let Some(request) = written::request(&self.from, number, step).unwrap() else {
            return Found::Unavailable;
        };
        self.search.follow(&self.from).unwrap();
        let bot = tandem_dialogue::Bot::new(request.flow.clone(), &request.step).unwrap();
        let articles = Articles::new(&self.from, &self.search, None, self.now);
        let outcome = articles.turn(&bot, &request, jiff::civil::date(2054, 3, 2), None);
        written::found(request.flow.version, outcome.unwrap())
    }

    /// Runs turns and steps until none is left.
    pub(super) fn settles(&mut self) {
        while outbox::next(&self.from).unwrap().is_some_and(|due| due <= self.now) {
            for (of, _) in self.takes(Some("86.40")) {
                self.reports(of, DeliveryStatus::Accepted);
            }
        }
    }

    pub(super) fn publishes(&self, flow: &str) {
        tandem_center::flow::Flow::parse("guide", flow).unwrap();
        let replace = "UPDATE channel_setup SET body = ?1 WHERE name = 'flow guide'";
        assert_eq!(self.from.execute(replace, [json!(flow).to_string()]), Ok(1));
    }

    pub(super) fn reports(&mut self, of: DeliveryAttempt, fate: DeliveryStatus) {
        self.enters::<Outbox>("", &OutboxCommand::Report(vec![(of, fate)])).unwrap();
    }

    /// All that is due, with this fate.
    pub(super) fn sends(&mut self, fate: &DeliveryStatus) -> Vec<Outgoing> {
        let taken = self.takes(None);
        taken.into_iter().map(|(of, message)| (self.reports(of, fate.clone()), message).1).collect()
    }

    /// The audit, and the records against the distributor.
    pub(super) fn is_sound(&self) {
        assert_eq!(audit::audit(&self.from).unwrap().1, [""; 0]);
        let text = "SELECT number, iif(state = 'waiting', NULL, agent) FROM conversation WHERE state IN ('waiting', 'given', 'open')
                    AND body ->> 'is_reserved' IS NULL";
        let kept: Vec<(i64, Option<String>)> =
            tandem_store::all(&self.from, &format!("{text} ORDER BY 1"), [], |row| row.try_into())
                .unwrap();
        let tasks = self.center.tasks().filter_map(|(id, task)| match id {
            tandem_center::task::TaskId::Conversation(number) => {
                Some((*number, task.holder.as_ref().map(ToString::to_string)))
            }
            tandem_center::task::TaskId::Order(_) => None,
        });
        assert_eq!(kept, tasks.collect::<Vec<_>>());
    }
}

impl Drop for Shop {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            self.is_sound();
        }
    }
}
