//! Replicas compare their rows, and one that differs or is damaged takes a good copy while the log goes on.

use std::collections::BTreeMap;
use std::fs::File;
use std::net::SocketAddr;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tandem_cluster::MembershipChange;
use tandem_cluster::records::comparison::Comparison;
use tandem_cluster::records::{quarantine, repaired_at};
use tandem_cluster::rusqlite::Connection;
use tandem_replica::{ReadError, RecordsHandle};

use crate::counter::{Node, addresses, count, counted, leader, start, steps, stop, wait_for};

#[test]
fn a_changed_row_is_outvoted_and_repaired_while_rows_are_written_and_equal_rows_never_are() {
    let cluster = Cluster::of(3);
    let (mut comparison, is_over) = (Comparison::default(), AtomicBool::new(false));
    std::thread::scope(|scope| {
        let _end = SetOnDrop(&is_over);
        scope.spawn(|| {
            while !is_over.load(Ordering::Relaxed) {
                count(cluster.node(1), "a");
            }
        });
        let mut rounds = 0;
        wait_for("rounds of all nodes", || {
            let round = cluster.records(1).compare_next(&mut comparison);
            assert_eq!(round.differences, []);
            rounds += usize::from(round.nodes.len() == 3);
            rounds == 10
        });
        cluster.sql(2, "UPDATE steps SET step = 'wrong' WHERE step = 'a=1'");
        wait_for("the quarantine", || {
            cluster.records(1).compare_next(&mut comparison);
            cluster.records(2).is_quarantined()
        });
        let why = "table steps differs between nodes 1, 3 and node 2";
        assert_eq!(quarantine::reason(&cluster.file(2)).as_deref(), Some(why));
        assert_eq!(Vec::from_iter(cluster.records(3).quarantined_nodes()), [2]);
        assert_eq!(block_on(cluster.node(2).0.recorded(1)), Err(ReadError::Quarantined));
        assert_eq!(cluster.records(2).repair().unwrap(), 1);
    });
    assert!(repaired_at(&Connection::open(cluster.file(2)).unwrap()).unwrap() > 0);
    cluster.has_every_step();
}

#[test]
fn a_file_that_cannot_be_opened_or_written_is_replaced_and_the_node_goes_on() {
    let mut cluster = Cluster::of(3);
    let damages: [fn(&File); 3] = [
        |file| file.write_all_at(&[0; 4096], 0).unwrap(),
        |file| file.set_len(0).unwrap(),
        // The fourth page is the root of `steps`, which only a write needs.
        |file| file.write_all_at(&[0; 4096], 3 * 4096).unwrap(),
    ];
    for damage in damages {
        // Without a snapshot, an empty file is filled from the log and needs no repair.
        cluster.compact_log(3);
        cluster.restart(3, |file| {
            // Pages in the write-ahead log would hide the damage.
            Connection::open(&file)
                .unwrap()
                .execute_batch("PRAGMA wal_checkpoint(TRUNCATE)")
                .unwrap();
            damage(&File::options().write(true).open(file).unwrap());
        });
        cluster.count_everywhere();
        wait_for("the quarantine", || cluster.records(3).is_quarantined());
        // Neither a snapshot nor a restart loses the rows that were not written.
        cluster.node(3).0.snapshot_soon();
        cluster.restart(3, |_| ());
        assert!(cluster.records(3).is_quarantined());
        cluster.count_everywhere();
        wait_for("the repair", || cluster.records(3).repair().is_ok());
        cluster.has_every_step();
        assert!(!cluster.file(3).with_extension("sqlite.damaged").exists());
    }
}

#[test]
fn two_nodes_that_differ_wait_for_the_operator() {
    let cluster = Cluster::of(2);
    cluster.sql(1, "DELETE FROM steps");
    let found = cluster.records(2).compare_all().differences;
    assert_eq!((found.len(), found[0].has_majority), (1, false));
    assert_eq!((cluster.records(1).fault(), cluster.records(2).fault()), (None, None));
    for (node, from) in [(1, 1), (1, 7), (7, 1)] {
        assert!(cluster.records(2).replace(node, from).is_err());
    }
    cluster.records(2).replace(1, 2).unwrap();
    assert!(cluster.records(2).replace(2, 1).is_err(), "a quarantined node is no source");
    assert_eq!(cluster.records(1).repair().unwrap(), 2);
    cluster.has_every_step();
}

#[test]
fn no_copy_is_taken_while_the_other_nodes_disagree() {
    let cluster = Cluster::of(3);
    cluster.sql(1, "DELETE FROM steps");
    cluster.records(3).report_damage(cluster.records(3).generation(), "a page");
    let refused = cluster.records(3).repair().unwrap_err().to_string();
    assert_eq!(refused, "the other nodes disagree: table steps differs between node 1 and node 2");
    cluster.records(3).replace(1, 2).unwrap();
    assert_eq!([1, 3].map(|node| cluster.records(node).repair().unwrap()), [2, 1]);
    cluster.has_every_step();
}

#[test]
fn a_quarantined_leader_lets_another_node_send_the_snapshot() {
    let mut cluster = Cluster::of(3);
    let leads = leader(&cluster.nodes.values().collect::<Vec<_>>()) as u64 + 1;
    cluster.sql(leads, "DELETE FROM steps");
    assert_eq!(cluster.records(leads).compare_all().differences[0].outvoted(), [leads]);
    let address = addresses(1)[&1];
    let joins = start(4, cluster.data.path(), &cluster.members, |config| {
        (config.join, config.listen) = (true, Some(address));
    });
    cluster.nodes.insert(4, joins.unwrap());
    let add = MembershipChange::AddLearner { node: 4, address: address.to_string().into_bytes() };
    block_on(cluster.node(leads).0.change(add)).unwrap();
    wait_for("the records", || steps(&cluster.home(4)) == ["a=1"]);
    assert!(!cluster.node(leads).0.status().role.leading);
}

#[test]
fn a_single_node_serves_damaged_records_until_it_cannot_write_them() {
    let mut cluster = Cluster::of(1);
    let records = cluster.records(1).clone();
    records.report_damage(records.generation().wrapping_add(1), "of other records");
    assert_eq!(records.fault(), None);
    records.report_damage(records.generation(), "a page");
    assert!(records.fault().is_some() && !records.is_quarantined());
    records.report_sound();
    assert_eq!(records.fault(), None);
    cluster.sql(1, "DROP TABLE steps");
    assert_eq!(count(cluster.node(1), "a"), 2);
    wait_for("the quarantine", || records.is_quarantined());
    assert_eq!(count(cluster.node(1), "a"), 3);
    assert!(records.repair().is_err());
    cluster.restart(1, |_| ());
    wait_for("the rows from the log", || steps(&cluster.home(1)) == ["a=2", "a=3"]);
}

struct SetOnDrop<'a>(&'a AtomicBool);

impl Drop for SetOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

fn block_on<T>(work: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(work)
}

struct Cluster {
    nodes: BTreeMap<u64, Node>,
    members: BTreeMap<u64, SocketAddr>,
    data: tempfile::TempDir,
}

impl Cluster {
    /// Nodes that hear each other and have written one step.
    fn of(count: u64) -> Self {
        let (members, data) = (addresses(count), tempfile::tempdir().unwrap());
        let mut cluster = Self { nodes: BTreeMap::new(), members, data };
        (1..=count).for_each(|node| cluster.start(node));
        cluster.count_everywhere();
        cluster.has_every_step();
        cluster
    }

    fn start(&mut self, node: u64) {
        let started = start(node, self.data.path(), &self.members, |config| {
            config.cache_every = Duration::from_millis(10);
        });
        self.nodes.insert(node, started.unwrap());
    }

    fn restart(&mut self, node: u64, meanwhile: impl FnOnce(PathBuf)) {
        stop(self.nodes.remove(&node).unwrap());
        meanwhile(self.file(node));
        self.start(node);
    }

    fn node(&self, node: u64) -> &Node {
        &self.nodes[&node]
    }

    fn records(&self, node: u64) -> &RecordsHandle {
        self.node(node).0.records()
    }

    fn home(&self, node: u64) -> PathBuf {
        self.data.path().join(format!("node{node}"))
    }

    fn file(&self, node: u64) -> PathBuf {
        self.home(node).join("records.sqlite")
    }

    fn sql(&self, node: u64, text: &str) {
        Connection::open(self.file(node)).unwrap().execute_batch(text).unwrap();
    }

    fn count_everywhere(&self) {
        let total = count(self.node(1), "a");
        wait_for("all nodes", || self.nodes.values().all(|node| counted(node, "a") >= total));
    }

    /// Makes a snapshot, and waits until the log has noted it. Only then are older snapshots removed.
    fn compact_log(&self, node: u64) {
        let folder = std::fs::read_dir(self.home(node).join("snapshots")).unwrap();
        let mut older: Vec<_> = folder.map(|file| file.unwrap().path()).collect();
        older.retain(|file| file.extension().is_some_and(|ending| ending == "snapshot"));
        assert!(!older.is_empty());
        self.count_everywhere();
        wait_for("a snapshot", || {
            self.node(node).0.snapshot_soon();
            !older.iter().any(|file| file.exists())
        });
    }

    /// All nodes are sound, and have one row for each count.
    fn has_every_step(&self) {
        for node in self.nodes.keys() {
            wait_for("every step once", || {
                let mut steps = steps(&self.home(*node));
                steps.retain(|step| step.starts_with("a="));
                let expected = (1..=counted(self.node(1), "a")).map(|count| format!("a={count}"));
                steps == expected.collect::<Vec<_>>()
            });
            assert_eq!(self.records(*node).fault(), None);
            assert_eq!(quarantine::reason(&self.file(*node)), None);
        }
        wait_for("a comparison of all", || {
            let all = self.records(1).compare_all();
            assert_eq!(all.differences, []);
            all.nodes.len() == self.nodes.len()
        });
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        std::mem::take(&mut self.nodes).into_values().for_each(stop);
    }
}
