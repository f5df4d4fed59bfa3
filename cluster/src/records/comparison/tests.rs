//! Comparisons of real files, written by a sink whose rows are SQL.

use rusqlite::{Connection, Transaction};

use super::*;
use crate::records::digest::{digests, table_names};
use crate::records::{RecordSink, Records};

/// 1.2 MB in each of two tables, so that a slow pass takes several rounds.
const FILL: &str = "
    WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1200)
    INSERT INTO pair SELECT 'k' || (i % 7), i, zeroblob(1000) FROM n;
    INSERT INTO plain SELECT b, value FROM pair;
    INSERT INTO words (rowid, text) VALUES (1, 'one'), (2, 'two');";

#[test]
fn any_change_of_an_old_row_outvotes_its_node_in_a_slow_pass() {
    for (table, change) in [
        ("pair", "UPDATE pair SET value = 'x' WHERE b = 1199"),
        ("pair", "DELETE FROM pair"),
        ("pair", "INSERT INTO pair VALUES ('z', 1, NULL)"),
        ("plain", "UPDATE plain SET number = CAST(number AS TEXT) WHERE number = 1100"),
        ("words", "DELETE FROM words WHERE rowid = 2"),
    ] {
        let mut nodes = Nodes::filled(3);
        nodes.tamper(2, change);
        let found = (0..6).map(|_| nodes.round(&[1, 2, 3])).find(|found| !found.is_empty());
        let found = found.unwrap_or_else(|| panic!("{change}"));
        assert_eq!((found.len(), &*found[0].table, found[0].outvoted()), (1, table, vec![2]));
        assert!(!nodes.comparison.is_fast());
    }
}

#[test]
fn a_new_row_that_differs_is_found_in_the_next_round_wherever_it_is() {
    let mut nodes = Nodes::filled(3);
    nodes.write("UPDATE pair SET value = 'new' WHERE b = 1195");
    nodes.tamper(3, "UPDATE pair SET value = 'wrong' WHERE b = 1195");
    let found = nodes.round(&[1, 2, 3]);
    assert_eq!(found[0].to_string(), "table pair differs between nodes 1, 2 and node 3");
    assert_eq!(found[0].outvoted(), [3]);
}

#[test]
fn different_writes_count_only_if_they_leave_different_rows() {
    for (rule, outvoted) in [("value = value", vec![]), ("value = 1", vec![1])] {
        let mut nodes = Nodes::filled(3);
        let own = format!("UPDATE pair SET {rule} WHERE b = 1195");
        nodes.write_each(|node| if node == 1 { &own } else { "" });
        assert_eq!(nodes.round(&[1, 2, 3]), []);
        assert!(nodes.comparison.is_fast());
        let found = nodes.round(&[1, 2, 3]);
        assert_eq!(found.iter().flat_map(Difference::outvoted).collect::<Vec<_>>(), outvoted);
    }
}

#[test]
fn rows_that_a_node_lost_while_it_was_stopped_are_found_in_its_first_round() {
    let mut nodes = Nodes::filled(3);
    nodes.tamper(1, "DELETE FROM plain WHERE number = 1200");
    nodes.generation += 1;
    assert_eq!(nodes.round(&[1, 2, 3])[0].outvoted(), [1]);
}

#[test]
fn what_may_differ_between_healthy_nodes_is_no_difference() {
    let mut nodes = Nodes::filled(3);
    nodes.tamper(
        1,
        "UPDATE plain SET rowid = rowid + 10000; INSERT INTO words (words) VALUES ('optimize');
         CREATE INDEX own ON pair (b); CREATE TABLE newer (a); INSERT INTO newer VALUES (1);
         INSERT INTO tandem_received VALUES (1, 1); INSERT INTO pair VALUES ('unscoped', 1, 1);",
    );
    nodes.generation += 1;
    for _ in 0..6 {
        nodes.write("INSERT INTO plain VALUES (1, 2); DELETE FROM plain WHERE number = 7");
        assert_eq!(nodes.round(&[1, 2, 3]), []);
    }
    assert!(!nodes.comparison.is_fast());
    nodes.tamper(2, "ALTER TABLE pair ADD COLUMN added DEFAULT 1");
    nodes.generation += 1;
    assert_eq!(nodes.round(&[1, 2, 3]), []);
    assert_eq!(Vec::from_iter(nodes.comparison.incomparable()), ["newer", "pair"]);
}

#[test]
fn two_nodes_that_differ_are_in_dispute_until_a_third_one_answers() {
    let mut nodes = Nodes::filled(3);
    nodes.tamper(2, "DELETE FROM words WHERE rowid = 1");
    for _ in 0..6 {
        assert!(nodes.round(&[1, 2]).iter().all(|found| found.outvoted().is_empty()));
    }
    assert_eq!(nodes.comparison.disputes().count(), 1);
    assert_eq!(nodes.round(&[1, 2, 3])[0].outvoted(), [2]);
    assert_eq!(nodes.comparison.disputes().count(), 0);
}

#[test]
fn nobody_is_outvoted_without_most_voters_or_without_a_good_copy() {
    let mut nodes = Nodes::filled(5);
    nodes.tamper(1, "DELETE FROM words");
    nodes.generation += 1;
    assert!(!nodes.round(&[1, 2, 3])[0].has_majority);

    let mut nodes = Nodes::filled(3);
    for (node, table) in [(1, "words"), (2, "pair"), (3, "plain")] {
        nodes.tamper(node, &format!("DELETE FROM {table}"));
    }
    let found = nodes.round(&[1, 2, 3]);
    assert_eq!(found.iter().map(|found| found.has_majority).collect::<Vec<_>>(), [false; 3]);
}

#[test]
fn a_slow_pass_reads_large_records_in_eight_hours() {
    let mut nodes = Nodes::filled(2);
    let tables = BTreeSet::from(["pair".to_owned()]);
    let large = Participant { generation: 0, tables, bytes: 100 << 30 };
    nodes.comparison.begin(&BTreeMap::from([(1, large)]));
    assert_eq!(nodes.comparison.question(1).slice_bytes, (100 << 30) / (8 * 720));
}

struct Sql;

impl RecordSink for Sql {
    fn prepare(&mut self, transaction: &Transaction<'_>) -> rusqlite::Result<()> {
        transaction.execute_batch(
            "CREATE TABLE pair (a, b, value, PRIMARY KEY (a, b)) WITHOUT ROWID;
             CREATE TABLE plain (number, value);
             CREATE VIRTUAL TABLE words USING fts5(text, content = '', contentless_delete = 1);",
        )
    }

    fn write(&mut self, to: &Transaction<'_>, _: Index, row: &[u8]) -> rusqlite::Result<()> {
        to.execute_batch(&String::from_utf8_lossy(row))
    }
}

struct Nodes {
    folder: tempfile::TempDir,
    records: BTreeMap<NodeId, Records>,
    comparison: Comparison,
    generation: u64,
}

impl Nodes {
    /// Equal nodes after their first, fast pass.
    fn filled(count: NodeId) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let open = |node: NodeId| {
            (node, Records::open(&folder.path().join(node.to_string()), Box::new(Sql)).unwrap())
        };
        let records = (1..=count).map(open).collect();
        let mut nodes = Self { folder, records, comparison: Comparison::default(), generation: 0 };
        nodes.write(FILL);
        assert_eq!(nodes.round(&Vec::from_iter(1..=count)), []);
        assert!(!nodes.comparison.is_fast());
        nodes
    }

    fn write(&mut self, text: &str) {
        self.write_each(|_| text);
    }

    fn write_each<'a>(&mut self, text: impl Fn(NodeId) -> &'a str) {
        for (node, records) in &mut self.records {
            let index = records.applied() + 1;
            records.write(&[(index, vec![text(*node).into()])], index).unwrap();
        }
    }

    fn connect(&self, node: NodeId) -> Connection {
        Connection::open(self.folder.path().join(node.to_string())).unwrap()
    }

    fn tamper(&self, node: NodeId, text: &str) {
        self.connect(node).execute_batch(text).unwrap();
    }

    fn round(&mut self, nodes: &[NodeId]) -> Vec<Difference> {
        let participant = |node: &NodeId| {
            self.records[node].written().enable();
            let tables = table_names(&self.connect(*node)).unwrap();
            (*node, Participant { generation: self.generation, tables, bytes: 0 })
        };
        let participants = nodes.iter().map(participant).collect();
        self.comparison.begin(&participants);
        let answer = |node: &NodeId| {
            let (question, records) = (self.comparison.question(*node), &self.records[node]);
            let written = question
                .since
                .and_then(|since| records.written().between(since, records.applied()));
            let scope = |_: &Connection, table: &str| {
                Ok((table == "pair").then(|| "a != 'unscoped'".to_owned()))
            };
            (*node, digests(&self.connect(*node), scope, &question, written.as_ref()).unwrap())
        };
        let answers = nodes.iter().map(answer).collect();
        self.comparison.judge(&self.records.keys().copied().collect(), &answers)
    }
}
