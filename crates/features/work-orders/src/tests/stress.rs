//! Random verbs by twenty units while time passes, senders die and units are removed; two more nodes follow the log,
//! crash and apply it again. Faults that are built into the tables show that each promise is watched.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::catch_unwind;

use rusqlite::Connection;
use rusqlite::types::Value as Cell;
use serde_json::json;
use tandem_cluster::records::Records;
use tandem_protocol::words::word;
use tandem_records::Sink;
use tandem_store::outbox::{self, DeliveryStatus, Outbox, OutboxCommand};
use tandem_store::testing::Random;
use tandem_store::{all, events};

use super::hotline::{DAY, Hotline, shipped};
use crate::audit::audit;
use crate::order::{self, WorkOrder};
use crate::rights::fits;
use crate::settings::Verb;
use crate::setup::Setup;

const KEPT: i64 = 20 * DAY;

/// Each fault as a trigger, and the promise that it breaks.
const FAULTS: [(&str, &str); 12] = [
    ("BEFORE INSERT ON deadline WHEN new.kind LIKE 'overdue%' BEGIN SELECT RAISE(IGNORE)", "without a deadline"),
    (
        "AFTER INSERT ON order_step WHEN new.what = 'warning' BEGIN
         INSERT INTO deadline VALUES ('orders', new.work_order, 'warning ' || new.detail, new.at_ms + 1)",
        "fired twice",
    ),
    ("AFTER INSERT ON outbox BEGIN UPDATE outbox SET repeats = 1", "is sent twice"),
    ("BEFORE INSERT ON outbox WHEN new.occasion = 'opened' BEGIN SELECT RAISE(IGNORE)", "every caller is written to"),
    (
        "AFTER INSERT ON work_order BEGIN
         UPDATE work_order SET body = json_set(body, '$.version', 1) WHERE number = new.number",
        "an old version is refused",
    ),
    ("AFTER INSERT ON work_order BEGIN UPDATE work_order SET reference = NULL", "a repetition opens nothing"),
    ("BEFORE INSERT ON entry WHEN new.refused BEGIN SELECT RAISE(IGNORE)", "in the access log"),
    ("AFTER INSERT ON work_order BEGIN UPDATE work_order SET unit = 'u1' WHERE unit IS NULL", "sees its own"),
    ("BEFORE INSERT ON news WHEN new.what = 'assign' BEGIN SELECT RAISE(IGNORE)", "desks are told"),
    ("BEFORE INSERT ON written WHEN new.about % 3 = 0 BEGIN SELECT RAISE(IGNORE)", "its words find it"),
    ("BEFORE INSERT ON file_use BEGIN SELECT RAISE(IGNORE)", "has its files"),
    ("BEFORE INSERT ON deadline WHEN new.kind = 'forget' BEGIN SELECT RAISE(IGNORE)", "goes after its time"),
];

#[test]
fn every_promise_holds_in_storms_and_all_nodes_have_the_same_rows() {
    let mut done = BTreeSet::new();
    for seed in 1..=std::env::var("TANDEM_SEEDS").map_or(2, |seeds| seeds.parse().unwrap()) {
        let mut stress = StressTest::blow(seed, 1_500, None);
        for node in ["second", "third"] {
            stress.is_followed_by(node);
        }
        done.append(&mut stress.done);
    }
    assert_eq!(done, Verb::ALL.iter().map(word).collect(), "every verb was done");
}

#[test]
fn a_fault_in_each_promise_is_found() {
    for (fault, promise) in FAULTS {
        let found =
            catch_unwind(|| drop(StressTest::blow(1, 1_500, Some(fault)))).expect_err(promise);
        let said = found
            .downcast_ref::<String>()
            .map_or_else(|| *found.downcast_ref().unwrap(), String::as_str);
        assert!(said.contains(promise), "{promise}: {said}");
    }
}

struct StressTest {
    line: Hotline,
    lot: Random,
    /// When each order was opened, and a version of it that is old.
    opened: BTreeMap<i64, i64>,
    old: BTreeMap<i64, i64>,
    sent: BTreeSet<String>,
    done: BTreeSet<String>,
}

/// Twenty units of one person each, but for one.
fn configuration(without: u64) -> String {
    let more = "\ndue = 5\nkeep_days = 20\nstage = [{ id = 'begun' }]";
    let unit =
        |at| format!("[[agent]]\nid = 'u{at}'\n[[unit]]\nid = 'u{at}'\npeople = ['u{at}']\n");
    shipped().replace("\ndue = 5", more)
        + &(0..20).filter(|at| *at != without).map(unit).collect::<String>()
}

impl StressTest {
    fn blow(seed: u64, steps: u32, fault: Option<&str>) -> Self {
        let (opened, old, sent, done) = Default::default();
        let mut stress = Self {
            line: Hotline::of(&configuration(20)),
            lot: Random(seed),
            opened,
            old,
            sent,
            done,
        };
        if let Some(fault) = fault {
            stress.line.from.execute_batch(&format!("CREATE TRIGGER fault {fault}; END")).unwrap();
        }
        for step in 1..=steps {
            match stress.lot.below(200) {
                0 => stress.line.publishes(&configuration(2 + stress.lot.below(18))),
                1..12 => {
                    stress
                        .line
                        .waits_until(stress.line.now + stress.lot.below(2 * DAY as u64) as i64);
                }
                12..20 => stress.send(),
                20..36 => stress.open(step),
                _ => stress.act(),
            }
            if step % 100 == 0 {
                stress.check();
            }
        }
        stress
    }

    fn open(&mut self, step: u32) {
        let file = json!({ "hash": self.line.uploads(&step.to_be_bytes()), "name": "photo" });
        let major = self.lot.below(4) == 0;
        let order = json!({ "reference": step.to_string(), "text": format!("w{step} 王小明"), "major": major, "files": [file] });
        let number = self.line.opens(order.clone());
        assert_eq!(self.line.opens(order), number, "a repetition opens nothing");
        let letters = self.line.column(&format!(
            "SELECT body FROM outbox WHERE about = {number} AND occasion = 'opened'"
        ));
        assert_eq!(letters.len(), 1, "every caller is written to");
        self.opened.insert(number, self.line.now);
        self.done.insert("open".to_owned());
    }

    fn any<T: Clone>(&mut self, of: &[T]) -> Option<T> {
        of.get(self.lot.below(of.len().max(1) as u64) as usize).cloned()
    }

    fn act(&mut self) {
        let among = if self.lot.below(8) == 0 { "1" } else { "ending IS NULL" };
        let latest = self.line.column(&format!(
            "SELECT number || '' FROM work_order WHERE {among} ORDER BY number DESC LIMIT 6"
        ));
        let Some((number, other)) = self.any(&latest).zip(self.any(&latest)) else { return };
        let (number, other): (i64, i64) = (number.parse().unwrap(), other.parse().unwrap());
        let (before, (_, setup)) =
            (self.line.order(number), Setup::latest(&self.line.from).unwrap());
        // Mostly what can be done, and seldom what ends it early.
        let (is_wild, is_rash) = (self.lot.below(8) == 0, self.lot.below(5) == 0);
        let rash = [
            Verb::Answer,
            Verb::Refuse,
            Verb::Close,
            Verb::Merge,
            Verb::Split,
            Verb::Retract,
            Verb::Return,
            Verb::Note,
            Verb::Urge,
            Verb::Edit,
        ];
        let may = |verb: &Verb| {
            is_wild || fits(*verb, &before, &setup.types[0]) && (is_rash || !rash.contains(verb))
        };
        let Some(verb) = self.any(&Verb::ALL.iter().copied().filter(may).collect::<Vec<_>>())
        else {
            return;
        };
        let unit = self.any(&setup.units).unwrap().id.to_string();
        let mut more = json!({
            "unit": unit, "into": other, "stage": "begun", "score": 1 + self.lot.below(5), "parts": ["one", "two"],
            "edited": { "text": format!("w{} 王小明", self.lot.below(99)), "reporter": before.reporter },
        });
        let adds = [Verb::Note, Verb::Urge, Verb::Call].contains(&verb)
            || before.merged_into.is_some() && verb == Verb::Reply;
        let old = self.old.get(&number).copied().filter(|_| !adds && self.lot.below(10) == 0);
        more["version"] = old.unwrap_or(before.version).into();
        let told = events::latest(&self.line.from).unwrap();
        for who in [before.unit.as_ref().unwrap_or(&unit), "sue"] {
            if self.line.tries(who, &word(&verb), number, more.clone()).is_ok() {
                assert_eq!(old, None, "an old version is refused");
                assert!(
                    events::latest(&self.line.from).unwrap() > told,
                    "desks are told of {verb:?}"
                );
                self.old.extend((!adds).then_some((number, before.version)));
                self.done.insert(word(&verb));
                return;
            }
            assert_eq!(self.line.order(number), before, "what is refused changes nothing");
        }
    }

    /// A node takes letters and sends them. Sometimes it dies before it says so.
    fn send(&mut self) {
        let taken = self.line.enters::<Outbox>("", &OutboxCommand::Take).unwrap();
        for (of, delivery) in outbox::letters(&self.line.from, &taken).unwrap() {
            if delivery.needs_hand_over {
                self.line.enters::<Outbox>("", &OutboxCommand::HandOver(of)).unwrap();
            }
            assert!(
                self.sent.insert(delivery.delivery) || delivery.partner != "sms",
                "{} is sent twice",
                delivery.body
            );
        }
        let fates = [
            DeliveryStatus::Accepted,
            DeliveryStatus::Accepted,
            DeliveryStatus::Refused(String::new()),
            DeliveryStatus::Unknown(String::new()),
        ];
        let fates = taken.into_iter().map(|of| (of, self.any(&fates).unwrap())).collect();
        if self.lot.below(4) > 0 {
            self.line.enters::<Outbox>("", &OutboxCommand::Report(fates)).unwrap();
        }
    }

    fn check(&mut self) {
        self.line.finishes_jobs();
        self.line.waits_until(self.line.now);
        let (line, (_, setup)) = (&self.line, Setup::latest(&self.line.from).unwrap());
        assert_eq!(audit(&line.from).unwrap().1, [""; 0]);
        let orders = order::those(&line.from, "1 ORDER BY number DESC", []).unwrap();
        let of = |order: &&WorkOrder| order.unit.as_deref() == Some("u1");
        let own: Vec<i64> = orders.iter().filter(of).map(|order| order.number).collect();
        assert_eq!(line.lists("u1", json!({})), own, "a unit sees its own orders");
        for order in orders.iter().filter(of) {
            assert!(
                !order.concealed
                    || !json!(line.sees("u1", order.number)).to_string().contains("小明")
            );
        }
        let viewer = line.viewer("sue");
        for order in &orders {
            assert_eq!(
                order.due.from,
                self.opened[&order.parent.unwrap_or(order.number)],
                "the caller's clock"
            );
            assert!(
                !order.is_with_unit() || setup.unit(order.unit.as_deref()).is_some(),
                "somebody has it"
            );
            let is_root = order.parent.or(order.merged_into).is_none();
            assert!(
                !is_root || order.closed.is_none_or(|at| line.now < at + KEPT),
                "it goes after its time"
            );
            assert!(
                viewer.file(order.number, &order.files[0].hash).unwrap().is_some(),
                "it has its files"
            );
            let query =
                serde_json::from_value(json!({ "q": order.text.split(' ').next() })).unwrap();
            assert!(
                viewer.list(&line.search, &query, 1_000).unwrap().contains(order),
                "its words find it"
            );
        }
    }

    fn is_followed_by(&mut self, node: &str) {
        let (path, log) = (self.line.path.with_file_name(node), &self.line.log);
        let mut through = 0;
        while through < log.len() {
            // It starts again, and is given the log from its beginning.
            through = log.len().min(through + 1 + self.lot.below(400) as usize);
            Records::open(&path, Box::new(Sink::new(crate::tests::catalog())))
                .unwrap()
                .write(&log[..through], through as u64)
                .unwrap();
        }
        let other = Connection::open(path).unwrap();
        for table in self.line.column(
            "SELECT name FROM pragma_table_list WHERE type = 'table' AND name NOT LIKE '%schema'",
        ) {
            let cells = |row: &rusqlite::Row<'_>| {
                Ok((0..).map_while(|at| row.get::<_, Cell>(at).ok()).collect::<Vec<_>>())
            };
            let [here, there] = [&self.line.from, &other]
                .map(|of| all(of, &format!("SELECT * FROM {table}"), [], cells).unwrap());
            assert!(here == there, "{table} differs at the {node} node");
        }
    }
}
