//! A node joins one that has large records and goes on working. `TANDEM_RECORDS_MB` says how large;
//! the figures are printed, and not judged.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_cluster::MembershipChange;
use tandem_cluster::records::Records;
use tandem_cluster::rusqlite::Connection;
use tandem_protocol::metrics::Metrics;

use crate::counter::{addresses, count, counted, start, steps, stop, wait_for};

#[test]
fn large_records_are_sent_once_and_without_a_copy_while_the_log_moves_on() {
    let megabytes: u32 = std::env::var("TANDEM_RECORDS_MB").map_or(30, |mb| mb.parse().unwrap());
    let data = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let (here, there) = (data.path().join("node1"), data.path().join("node2"));
    let members = addresses(2);
    let only = BTreeMap::from([(1, members[&1])]);
    let sender = start(1, data.path(), &only, |config| {
        (config.snapshot_entries, config.kept_entries) = (2, 0);
        config.cache_every = Duration::from_millis(5);
    })
    .unwrap();
    let past = Connection::open(here.join("records.sqlite")).unwrap();
    past.execute_batch("PRAGMA synchronous = NORMAL; CREATE TABLE past (bytes)").unwrap();
    for _ in 0..megabytes {
        past.execute_batch("INSERT INTO past VALUES (zeroblob(1000000))").unwrap();
    }
    count(&sender, "a");
    let metrics = Arc::<Metrics>::default();
    let receiver = start(2, data.path(), &only, |config| {
        (config.join, config.listen) = (true, Some(members[&2]));
        config.metrics = Arc::clone(&metrics);
    })
    .unwrap();
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    let address = members[&2].to_string().into_bytes();
    runtime.block_on(sender.0.change(MembershipChange::AddLearner { node: 2, address })).unwrap();

    let (began, mut slowest) = (Instant::now(), Duration::ZERO);
    while Records::applied_at(&there.join("records.sqlite")).unwrap() == 0 {
        assert!(began.elapsed().as_secs() < 60 + u64::from(megabytes) / 5, "they do not arrive");
        let proposed = Instant::now();
        if let Ok(answer) = sender.0.propose(b"a".to_vec()).wait() {
            runtime.block_on(sender.0.recorded(answer.index)).unwrap();
        }
        slowest = slowest.max(proposed.elapsed());
        let beside = std::fs::read_dir(here.join("snapshots")).unwrap().flatten();
        let bytes: u64 = beside.flat_map(|file| file.metadata()).map(|file| file.len()).sum();
        assert!(bytes < 100_000, "the sender makes no copy: {bytes}");
    }
    println!("{megabytes} MB in {:?}; the slowest new row took {slowest:?}", began.elapsed());
    let all = count(&sender, "a");
    wait_for("what followed", || counted(&receiver, "a") == all);
    assert_eq!(metrics.snapshots_total.with_label_values(&["installed"]).get(), 1);
    stop(sender);
    stop(receiver);
    assert_eq!(steps(&there), steps(&here));
    let arrived = Connection::open(there.join("records.sqlite")).unwrap();
    let rows = arrived.query_row("SELECT count(*) FROM past", [], |row| row.get(0));
    assert_eq!(rows, Ok(megabytes));
}
