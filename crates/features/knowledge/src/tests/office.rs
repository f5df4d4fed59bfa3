//! An office without a cluster: the records of a node, the log before them, and a clock that stands until it is moved.
//!
//! Ada administers, Sue and Sam supervise, Tao handles orders, and all others are agents.

use std::path::PathBuf;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::directory::Role;
use tandem_center::{AgentId, Millis};
use tandem_cluster::records::{Records, Rows};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::{Row, Sink};
use tandem_store::deadlines::Deadlines;
use tandem_store::files::{Files, StoredFile};
use tandem_store::search::Search;
use tandem_store::{Rules, outcome, record};

use crate::command::{KnowledgeCommand, KnowledgeResult};
use crate::query::{ArticleDetail, ArticleItem, Viewer};
use crate::samples::{self, KnowledgeSampled};
use crate::{Knowledge, article, bot, library};

pub(super) const DAY: i64 = 86_400_000;

pub(super) struct Office {
    pub(super) now: i64,
    pub(super) log: Vec<Rows>,
    pub(super) from: Connection,
    pub(super) search: Search,
    pub(super) path: PathBuf,
    pub(super) records: Records,
    _folder: tempfile::TempDir,
}

pub(super) fn role(who: &str) -> Role {
    match who {
        "ada" => Role::Administrator,
        "sue" | "sam" => Role::Supervisor,
        "tao" => Role::Handler,
        _ => Role::Agent,
    }
}

pub(super) fn with(mut usual: Value, more: Value) -> Value {
    usual.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    usual
}

impl Office {
    pub(super) fn new() -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(crate::tests::catalog()))).unwrap();
        let (from, search) =
            (Connection::open(&path).unwrap(), Search::beside(&path, crate::tests::catalog()));
        Self { now: 20_000 * DAY, log: Vec::new(), from, search, path, records, _folder }
    }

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
            done.as_ref().err().is_none_or(|of| of.code != ErrorCode::Internal),
            "entry {index} failed"
        );
        done
    }

    pub(super) fn says(&mut self, who: &str, entry: Value) -> Result<KnowledgeResult, ErrorCode> {
        self.enters::<Knowledge>(who, &serde_json::from_value(entry).unwrap()).map_err(|of| of.code)
    }

    /// Changes a library, or with number 0 makes one.
    pub(super) fn sets(&mut self, number: i64, more: Value) -> i64 {
        let before =
            library::read(&self.from, number).map_or(json!({ "name": "More" }), |of| json!(of));
        self.says("ada", json!({ "library": with(before, more) })).unwrap().number
    }

    pub(super) fn writes(&mut self, who: &str, place: Value, content: Value) -> i64 {
        self.says(who, json!({ "write": { "place": place, "content": content } })).unwrap().number
    }

    pub(super) fn publishes(&mut self, place: Value, content: Value) -> i64 {
        let number = self.writes("ada", place, content);
        self.plays(number, "ada submit, ada approve, ada publish");
        number
    }

    /// On the version that there is, with some words.
    pub(super) fn tries(
        &mut self,
        who: &str,
        verb: &str,
        number: i64,
        more: Value,
    ) -> Result<(), ErrorCode> {
        let version = article::read(&self.from, number).unwrap().map(|of| of.version);
        let usual = json!({ "verb": verb, "version": version, "text": verb });
        self.says(who, json!({ "act": { "number": number, "act": with(usual, more) } })).map(drop)
    }

    pub(super) fn saves(
        &mut self,
        who: &str,
        number: i64,
        content: Value,
    ) -> Result<(), ErrorCode> {
        self.tries(who, "save", number, json!({ "content": content }))
    }

    /// Steps such as "ana submit, sue approve".
    #[track_caller]
    pub(super) fn plays(&mut self, number: i64, steps: &str) {
        for (who, verb) in steps.split(", ").map(|step| step.split_once(' ').unwrap()) {
            assert_eq!(self.tries(who, verb, number, json!({})), Ok(()), "{who} {verb}");
        }
    }

    pub(super) fn waits(&mut self, ms: i64) {
        self.now += ms;
        assert!(
            (0..50).any(|_| self.enters::<Deadlines>("", &()) == Ok(0)),
            "deadlines fire for ever"
        );
    }

    pub(super) fn uploads(&mut self, content: &[u8]) -> String {
        let file = StoredFile::of(content);
        file.parts(content).for_each(|part| self.enters::<Files>("ada", &part).unwrap());
        file.hash
    }

    pub(super) fn imports(&mut self, batch: &[u8]) -> Result<KnowledgeResult, ErrorBody> {
        let file = self.uploads(batch);
        self.enters::<Knowledge>("ada", &KnowledgeCommand::Import { file })
    }

    pub(super) fn samples(&mut self, samples: Value) -> KnowledgeSampled {
        let mut sampled = KnowledgeSampled::default();
        for batch in samples::batches(serde_json::from_value(samples).unwrap(), "ada").unwrap() {
            sampled.add(self.imports(&batch).unwrap());
        }
        sampled
    }

    pub(super) fn indexes(&self) {
        while self.search.follow(&self.from).unwrap() {}
    }

    pub(super) fn viewer<'a>(&'a self, who: &'a str) -> Viewer<'a> {
        Viewer::new(&self.from, (who, role(who).into()), self.now).unwrap()
    }

    pub(super) fn reads(&self, who: &str, number: i64) -> Option<ArticleDetail> {
        self.viewer(who).detail(number, None).unwrap()
    }

    pub(super) fn items(&self, who: &str, query: Value) -> Vec<ArticleItem> {
        let query = serde_json::from_value(query).unwrap();
        self.viewer(who).list(&self.search, (&query, ""), 100).unwrap()
    }

    pub(super) fn lists(&self, who: &str, query: Value) -> Vec<i64> {
        self.items(who, query).iter().map(|of| of.number).collect()
    }

    pub(super) fn finds(&self, who: &str, question: &str) -> Vec<i64> {
        self.lists(who, json!({ "q": question }))
    }

    /// The articles that the bot offers, each with whether it is sure.
    pub(super) fn offers(&self, question: &str, language: &str) -> Vec<(i64, bool)> {
        let found =
            bot::candidates(&self.from, &self.search, question, language, self.now).unwrap();
        found.iter().map(|of| (of.article, of.is_sure)).collect()
    }
}
