//! A hotline without a cluster: the records of nodes, the log before them, and a clock that stands until it is moved.

use std::path::PathBuf;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::directory::Role;
use tandem_center::{AgentId, Directory, Millis};
use tandem_cluster::records::{Records, Rows};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::{Row, Sink};
use tandem_settings::config::Config;
use tandem_settings::zones::Zones;
use tandem_store::deadlines::Deadlines;
use tandem_store::files::{Files, StoredFile};
use tandem_store::outbox::{self, DeliveryStatus, Outbox, OutboxCommand};
use tandem_store::search::Search;
use tandem_store::{Rules, all, outcome, record};

use crate::Orders;
use crate::command::{OrderCommand, OrderResult};
use crate::order::{self, WorkOrder};
use crate::query::{OrderDetail, Viewer};
use crate::setup::Setup;

pub(super) const DAY: i64 = 86_400_000;

/// As it is shipped, with a gateway for SMS, and the province on line.
pub(super) fn shipped() -> String {
    let notices = ["opened", "extended", "answered", "refused", "warning", "overdue", "escalation"];
    let notices = notices.map(|on| {
        format!("{{ on = '{on}', partner = 'sms', text = '{on} {{number}} {{due}} {{answer}}' }}")
    });
    let webhook = "webhook = 'http://partner.example'\nsecret = 'sixteen bytes or more'";
    let text = include_str!("../../../../../config/solutions/hotline/centre.toml");
    let text = text.replace(
        "confidential = true",
        &format!("confidential = true\nnotice = [{}]", notices.join(", ")),
    );
    format!("{text}{webhook}\n[[partner]]\nid = 'sms'\n{webhook}\n")
}

/// A time in Shanghai.
pub(super) fn at(time: &str) -> i64 {
    format!("{time}:00+08:00").parse::<jiff::Timestamp>().unwrap().as_millisecond()
}

/// With the clocks of the years from 2017 on, whenever the test runs.
pub(super) fn read(text: &str) -> (Config, Directory) {
    let config =
        Config::parse(text, "test.toml".as_ref()).unwrap_or_else(|error| panic!("{error}"));
    let mut directory = config.directory_before_hashing(Default::default());
    for (name, zone) in &mut directory.zones {
        *zone = Zones::latest().zone(name, Millis(at("2018-06-01 00:00") as u64));
    }
    (config, directory)
}

pub(super) struct Hotline {
    pub(super) now: i64,
    pub(super) log: Vec<Rows>,
    pub(super) from: Connection,
    pub(super) search: Search,
    pub(super) path: PathBuf,
    records: Records,
    _folder: tempfile::TempDir,
}

impl Hotline {
    /// On the Monday before the week of National Day.
    pub(super) fn new() -> Self {
        Self::of(&shipped())
    }

    pub(super) fn of(text: &str) -> Self {
        Self::at_version(text, tandem_center::version::NEWEST)
    }

    pub(super) fn at_version(text: &str, version: u8) -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(crate::tests::catalog()))).unwrap();
        let (from, search) =
            (Connection::open(&path).unwrap(), Search::beside(&path, crate::tests::catalog()));
        let mut hotline = Self {
            now: at("2026-09-28 10:00"),
            log: Vec::new(),
            from,
            search,
            path,
            records,
            _folder,
        };
        hotline.agrees_on(version);
        hotline.publishes(text);
        hotline
    }

    /// The cluster reaches version 5, and the jobs of its migrations run to their end.
    pub(super) fn upgrades(&mut self) {
        self.agrees_on(5);
        self.finishes_jobs();
    }

    pub(super) fn finishes_jobs(&mut self) {
        while let Some(step) = tandem_store::jobs::next_step(&self.from).unwrap() {
            self.enters::<tandem_store::jobs::Jobs>("", &step).unwrap();
            let errors = "SELECT group_concat(error) FROM job";
            assert_eq!(self.from.query_row(errors, [], |row| row.get(0)), Ok(None::<String>));
        }
    }

    fn agrees_on(&mut self, version: u8) {
        let index = self.log.len() as u64 + 1;
        self.log.push((index, vec![Row::encode(&tandem_center::Record::Agreed { version })]));
        self.records.write(&self.log[index as usize - 1..], index).unwrap();
    }

    pub(super) fn publishes(&mut self, text: &str) {
        let (config, directory) = read(text);
        let setup = Box::new(Setup::of(&config, &directory).in_centre_zone(&config));
        let seen = self.log.len() as i64;
        self.enters::<Orders>("", &OrderCommand::SetUp { setup, seen }).unwrap();
    }

    /// Without a name, a node does.
    pub(super) fn enters<S: Rules>(
        &mut self,
        who: &str,
        entry: &S::Command,
    ) -> Result<S::Output, ErrorBody> {
        let (by, index) =
            (AgentId::parse(who).ok().map(|id| (id, role(who))), self.log.len() as u64 + 1);
        self.log.push((index, vec![Row::encode(&record::<S>(Millis(self.now as u64), by, entry))]));
        self.records.write(&self.log[index as usize - 1..], index).unwrap();
        let done =
            outcome::<S>(&self.from, index).unwrap().expect("every entry is in the access log");
        assert!(
            done.as_ref().err().is_none_or(|error| error.code != ErrorCode::Internal),
            "entry {index} failed"
        );
        done
    }

    pub(super) fn appends(&mut self, row: Vec<u8>) {
        let index = self.log.len() as u64 + 1;
        self.log.push((index, vec![row]));
        self.records.write(&self.log[index as usize - 1..], index).unwrap();
    }

    pub(super) fn says(&mut self, who: &str, entry: Value) -> Result<OrderResult, ErrorBody> {
        self.enters::<Orders>(who, &serde_json::from_value(entry).unwrap())
    }

    /// Ana writes down a complaint about a taxi, or what is said instead.
    pub(super) fn tries_to_open(&mut self, instead: Value) -> Result<OrderResult, ErrorBody> {
        let usual = json!({
            "type": "complaint", "text": "出租车司机拒载", "fields": { "sector": "Taxi" },
            "reporter": { "name": "王小明", "phone": "+8613800138000" },
        });
        self.says("ana", json!({ "open": { "source": "desk", "order": with(usual, instead) } }))
    }

    pub(super) fn opens(&mut self, instead: Value) -> i64 {
        self.tries_to_open(instead).unwrap().number
    }

    /// On the version that there is, with some words.
    pub(super) fn tries(
        &mut self,
        who: &str,
        verb: &str,
        number: i64,
        more: Value,
    ) -> Result<OrderResult, ErrorCode> {
        let usual = json!({ "verb": verb, "version": self.order(number).version, "text": if verb == "accept" { "" } else { verb } });
        self.says(who, json!({ "act": { "number": number, "act": with(usual, more) } }))
            .map_err(|error| error.code)
    }

    /// Steps such as "rui review, rui assign".
    #[track_caller]
    pub(super) fn plays(&mut self, number: i64, steps: &str) {
        for (who, verb) in steps.split(", ").map(|step| step.split_once(' ').unwrap()) {
            assert_eq!(self.tries(who, verb, number, json!({})).err(), None, "{who} {verb}");
        }
    }

    pub(super) fn waits_until(&mut self, time: i64) {
        self.now = time;
        let has_ended = (0..500).any(|_| self.enters::<Deadlines>("", &()) == Ok(0));
        assert!(has_ended, "deadlines fire for ever");
    }

    /// Sends what is due, each with this fate.
    pub(super) fn sends(&mut self, fate: &DeliveryStatus) -> Vec<Value> {
        let mut sent = Vec::new();
        while outbox::next(&self.from).unwrap().is_some_and(|next| next <= self.now) {
            let taken = self.enters::<Outbox>("", &OutboxCommand::Take).unwrap();
            let letters = outbox::letters(&self.from, &taken).unwrap();
            sent.extend(
                letters
                    .iter()
                    .map(|(_, delivery)| serde_json::from_str::<Value>(&delivery.body).unwrap()),
            );
            self.enters::<Outbox>(
                "",
                &OutboxCommand::Report(taken.into_iter().map(|of| (of, fate.clone())).collect()),
            )
            .unwrap();
        }
        sent
    }

    /// The texts of the notices since the last look.
    pub(super) fn notices(&mut self) -> Vec<String> {
        let sent = self.sends(&DeliveryStatus::Accepted);
        sent.iter()
            .filter_map(|delivery| Some(delivery["text"].as_str()?.trim().to_owned()))
            .collect()
    }

    pub(super) fn uploads(&mut self, content: &[u8]) -> String {
        let file = StoredFile::of(content);
        file.parts(content).for_each(|part| self.enters::<Files>("ana", &part).unwrap());
        file.hash
    }

    pub(super) fn order(&self, number: i64) -> WorkOrder {
        order::read(&self.from, number).unwrap().expect("no order is lost")
    }

    pub(super) fn viewer(&self, who: &str) -> Viewer<'_> {
        while self.search.follow(&self.from).unwrap() {}
        Viewer::new(&self.from, (who, role(who).into()), self.now).unwrap()
    }

    pub(super) fn sees(&self, who: &str, number: i64) -> Option<OrderDetail> {
        self.viewer(who).detail(&self.search, number).unwrap()
    }

    pub(super) fn lists(&self, who: &str, query: Value) -> Vec<i64> {
        let found = self
            .viewer(who)
            .list(&self.search, &serde_json::from_value(query).unwrap(), 100_000)
            .unwrap();
        found.iter().map(|order| order.number).collect()
    }

    pub(super) fn column(&self, question: &str) -> Vec<String> {
        all(&self.from, question, [], |row| row.get(0)).unwrap()
    }
}

fn role(who: &str) -> Role {
    match who {
        "ana" => Role::Agent,
        "sue" => Role::Supervisor,
        _ => Role::Handler,
    }
}

fn with(mut usual: Value, mut instead: Value) -> Value {
    usual.as_object_mut().unwrap().append(instead.as_object_mut().unwrap());
    usual
}
