//! A replica whose shared directory goes to another machine.

use std::collections::BTreeMap;
use std::fs;
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

use tandem_cluster::shared::active::Active;
use tandem_replica::directory_lease::{DirectoryLease, lock, moment};
use tandem_timing::LeaseTiming;

use crate::counter::{count, start};

#[test]
fn a_replica_that_has_lost_its_lease_does_not_truncate_its_log() {
    let data = tempfile::tempdir().unwrap();
    let timing = LeaseTiming { heartbeat_ms: 1_000, lease_ms: 600_000, takeover_ms: 700_000 };
    let active = Arc::new(Mutex::new(Active::new(timing, moment())));
    let (sender, failures) = mpsc::channel();
    let node = start(1, data.path(), &BTreeMap::new(), |config| {
        config.directory = DirectoryLease::of(Arc::clone(&active));
        config.fatal = Arc::new(move |why| drop(sender.send(why.to_owned())));
    })
    .unwrap();
    count(&node, "a");
    let sizes = || -> BTreeMap<_, _> {
        let files = fs::read_dir(data.path().join("node1/log")).unwrap().flatten();
        files.map(|file| (file.file_name(), file.metadata().unwrap().len())).collect()
    };
    let before = sizes();
    assert!(before.values().any(|size| *size > 1 << 20), "space is allocated ahead: {before:?}");

    lock(&active).handle_lost();
    node.0.propose_then(b"a".to_vec(), drop);
    let why = failures.recv_timeout(Duration::from_secs(20)).unwrap();
    assert_eq!(why, "the lease of the shared directory has ended");
    node.1.join();
    assert_eq!(sizes(), before);
}
