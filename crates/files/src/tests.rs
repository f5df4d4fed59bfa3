//! Stores of several nodes: putting, getting, repairing, moving and deleting files.

mod encryption;
mod site;
mod sites;

use std::fs::{self, File};

use self::site::{MemoryBucket, Site};
use super::*;

const NOBODY: [u64; 0] = [];

async fn until(holds: impl Fn() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(30);
    while !holds() {
        assert!(Instant::now() < deadline, "not within 30 s");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

#[tokio::test]
async fn a_file_of_any_length_is_on_two_nodes_when_put_returns_and_any_node_reads_it() {
    let site = Site::of(3).await;
    for length in [0, 1, CHUNK_BYTES - 1, CHUNK_BYTES] {
        let content: Vec<u8> = (0..length).map(|at| (at % 251) as u8).collect();
        let stored = site.at(3).put(content.clone()).await.unwrap();
        assert_eq!(stored, Stored { hash: Hash::of(&content), is_safe: true });
        assert_eq!(site.holders(stored.hash), [1, 3]);
        assert!(site.at(2).get(stored.hash).await.unwrap() == content);
    }
    assert_eq!(list(&site.data(1)).unwrap().len(), 4);
    let single = Files::alone(&site.data(9));
    assert!(single.put(b"one".to_vec()).await.unwrap().is_safe);
}

#[tokio::test]
async fn a_put_without_a_second_node_says_so_and_is_copied_when_one_is_back() {
    let site = Site::of(3).await;
    site.set_down(2, true);
    site.at(3).set_full(true);
    assert!(matches!(site.at(3).put(vec![1]).await, Err(FileError::Full)));
    let stored = site.at(1).put(b"mail".to_vec()).await.unwrap();
    site.commit(stored.hash, Need::Needed);
    assert_eq!((stored.is_safe, site.at(1).figures().waiting), (false, 1));
    site.set_down(2, false);
    tokio::spawn(Arc::clone(site.at(1)).maintain());
    until(|| site.at(1).figures().waiting == 0).await;
    assert_eq!(site.holders(stored.hash), [1, 2]);
}

#[tokio::test]
async fn a_damaged_copy_is_never_served_and_lost_is_told_from_unavailable() {
    let site = Site::of(3).await;
    let hash = site.put(1, b"contract").await;
    site.damage(1, hash);
    assert_eq!(site.at(1).get(hash).await.unwrap(), b"contract");
    site.set_down(2, true);
    assert!(
        matches!(site.at(3).get(hash).await, Err(FileError::Unavailable(nodes)) if nodes == [2])
    );
    site.set_down(2, false);
    fs::remove_file(path(&site.data(2), hash)).unwrap();
    assert!(matches!(site.at(3).get(hash).await, Err(FileError::Lost)));
}

#[tokio::test]
async fn a_large_copy_that_is_changed_right_after_its_verification_is_not_served() {
    let site = Site::of(2).await;
    let content = vec![7; 2 * CHUNK_BYTES as usize];
    let hash = site.put(1, &content).await;
    assert_eq!(site.at(1).read_here(&hash.into(), 0, 1).await.unwrap(), Some(vec![7]));
    site.damage(1, hash);
    assert_eq!(site.at(1).read_here(&hash.into(), 0, 1).await.unwrap(), None);
}

#[tokio::test]
async fn the_scrub_finds_a_flipped_bit_and_the_repair_loop_replaces_the_copy() {
    let site = Site::of(2).await;
    let hash = site.put(1, b"contract").await;
    site.put(1, b"other").await;
    site.damage(2, hash);
    site.at(2).scrub_round().await.unwrap();
    let figures = Figures { damaged: 1, waiting: 1, scrubbed_bytes: 5, ..Figures::default() };
    assert_eq!(site.at(2).figures(), figures);
    let copy = path(&site.data(2), hash);
    assert!(copy.with_extension("damaged").exists());
    tokio::spawn(Arc::clone(site.at(2)).maintain());
    until(|| copy.exists() && !copy.with_extension("damaged").exists()).await;
    assert_eq!(fs::read(copy).unwrap(), b"contract");
}

#[tokio::test]
async fn the_pause_of_the_scrub_depends_on_the_files_and_not_on_a_stall() {
    let site = Site::of(1).await;
    site.put(1, b"contract").await;
    *lock(&site.rows(1).delay) = Duration::from_millis(200);
    assert_eq!(site.at(1).scrub_round().await.unwrap(), Duration::from_secs(10));
    site.put(1, &vec![0; 1_000_000 - 8]).await;
    // A hundred times 125 ms for the bytes and 2 ms for the files.
    assert_eq!(site.at(1).scrub_round().await.unwrap(), Duration::from_millis(12_700));
}

#[tokio::test]
async fn a_copy_continues_where_it_stopped_and_a_wrong_beginning_is_discarded() {
    let site = Site::of(2).await;
    for (content, beginning) in [("first file", "first"), ("second file", "wrong")] {
        let key = Key::from(site.at(1).put_here(content.as_bytes()).unwrap());
        fs::write(site.at(2).disk.partial(&key).unwrap(), beginning).unwrap();
        let copied = site.at(1).copy(&key, (1, 2), Purpose::New).await;
        assert_eq!(copied.is_ok(), content.starts_with(beginning));
        assert_eq!(site.holders(key.hash).contains(&2), copied.is_ok());
        site.at(1).copy(&key, (1, 2), Purpose::New).await.unwrap();
        assert_eq!(fs::read(path(&site.data(2), key.hash)).unwrap(), content.as_bytes());
    }
}

#[tokio::test]
async fn no_file_is_lost_when_every_node_is_replaced_and_the_cluster_shrinks_to_one() {
    let mut site = Site::of(3).await;
    let mut all = Vec::new();
    for old in 1..=3 {
        site.add(old + 3).await;
        for number in 0..8_u8 {
            let content = vec![old as u8, number];
            all.push((site.put(old + u64::from(number % 4), &content).await, content));
        }
        assert_eq!(site.pass(old + 1, Some(old)).await.not_moved, 0);
        // Other passes do not drop the third copies before the member has left.
        for node in old..=old + 3 {
            site.pass(node, None).await;
        }
        site.remove(old);
        assert!(all.iter().all(|(hash, _)| site.holders(*hash).len() == 2));
    }
    for old in [4, 5] {
        assert_eq!(site.pass(6, Some(old)).await.not_moved, 0);
        site.remove(old);
    }
    for (hash, content) in all {
        assert_eq!(site.at(6).get(hash).await.unwrap(), content);
    }
    assert_eq!(site.pass(6, None).await, Report { needed: 24, ..Report::default() });
}

#[tokio::test]
async fn the_last_copy_is_verified_before_the_other_holder_leaves() {
    let mut site = Site::of(2).await;
    let hash = site.put(1, b"contract").await;
    site.damage(2, hash);
    assert_eq!(site.pass(2, Some(1)).await.not_moved, 0);
    site.remove(1);
    assert_eq!(site.at(2).get(hash).await.unwrap(), b"contract");
}

#[tokio::test]
async fn a_removal_counts_what_cannot_be_moved_and_a_loss_is_reported_until_it_is_accepted() {
    let mut site = Site::of(3).await;
    let twice = site.put(1, b"on nodes 1 and 2").await;
    let once = site.at(1).put_here(b"on node 1").unwrap();
    site.commit(once, Need::Needed);
    [2, 3].into_iter().for_each(|node| site.at(node).set_full(true));
    assert_eq!(site.pass(2, Some(1)).await.not_moved, 2);

    [2, 3].into_iter().for_each(|node| site.at(node).set_full(false));
    site.set_down(1, true);
    let report = site.pass(2, Some(1)).await;
    assert_eq!((report.not_moved, report.lost_files), (1, vec![Key::from(once)]));
    assert_eq!(site.holders(twice), [1, 2, 3]);
    let report = site.pass(2, None).await;
    assert_eq!((report.unreachable, report.lost, report.silent), (1, 0, vec![1]));

    site.remove(1);
    assert_eq!(site.pass(2, None).await.lost_examples, [once.to_string()]);
    assert_eq!(last_report(&site.data(2)).unwrap().unwrap().lost, 1);
    site.commit(once, Need::LossAccepted);
    assert_eq!(
        site.pass(2, None).await,
        Report { needed: 2, loss_accepted: 1, ..Report::default() }
    );
}

#[tokio::test]
async fn files_of_a_silent_member_are_copied_only_after_a_while_and_third_copies_go_later() {
    let site = Site::of(3).await;
    site.put(1, b"contract").await;
    site.set_down(2, true);
    let waits = Report { needed: 1, under_replicated: 1, silent: vec![2], ..Report::default() };
    assert_eq!(site.pass(1, None).await, waits);

    let mut site = Site::empty();
    site.timing.absence = Duration::ZERO;
    let site = site.with(3).await;
    let hash = site.put(1, b"contract").await;
    site.set_down(2, true);
    assert_eq!(site.pass(1, None).await, Report { copied: 1, under_replicated: 0, ..waits });
    assert_eq!(site.holders(hash), [1, 2, 3]);
    site.set_down(2, false);
    tokio::join!(site.pass(1, None), site.pass(2, None), site.pass(3, None));
    assert_eq!(site.holders(hash).len(), 2);
}

#[tokio::test]
async fn an_unused_file_is_deleted_only_by_trusted_rows_that_another_member_confirms() {
    let site = Site::of(3).await;
    let hash = site.put(1, b"contract").await;
    // The rows of node 1 are wrong.
    lock(&site.rows(1).needed).clear();
    site.at(1).clean_up().await.unwrap();
    [2, 3].into_iter().for_each(|node| site.set_down(node, true));
    site.at(1).clean_up().await.unwrap();
    assert_eq!(site.holders(hash), [1, 2]);

    // Node 2 is away when the file stops being needed, and cannot trust its rows at first.
    site.set_down(3, false);
    site.commit(hash, Need::Unused);
    site.at(1).clean_up().await.unwrap();
    site.rows(2).are_in_doubt.store(true, Ordering::Relaxed);
    site.at(2).clean_up().await.unwrap_err();
    assert_eq!(site.holders(hash), [2]);
    site.rows(2).are_in_doubt.store(false, Ordering::Relaxed);
    site.at(2).clean_up().await.unwrap();
    assert_eq!(site.holders(hash), NOBODY);
}

#[tokio::test]
async fn putting_a_file_again_saves_it_from_deletion_on_both_nodes() {
    let mut site = Site::empty();
    site.timing.unused = Duration::from_secs(3_600);
    let site = site.with(2).await;
    let (again, old) = (site.put(1, b"again").await, site.put(1, b"old").await);
    for (node, hash) in [(1, again), (2, again), (1, old), (2, old)] {
        site.commit(hash, Need::Unused);
        File::open(path(&site.data(node), hash)).unwrap().set_modified(UNIX_EPOCH).unwrap();
    }
    site.at(1).put(b"again".to_vec()).await.unwrap();
    for node in [1, 2] {
        site.at(node).clean_up().await.unwrap();
        assert_eq!(list(&site.data(node)).unwrap(), [again]);
    }
}

#[tokio::test]
async fn with_a_bucket_disks_are_a_cache_and_a_second_node_stands_in_while_it_fails() {
    let (site, bucket) = (Site::of(2).await, Arc::new(MemoryBucket::default()));
    [1, 2].into_iter().for_each(|node| site.at(node).use_bucket(bucket.clone(), Duration::ZERO));
    let mut hashes = Vec::new();
    for number in 0..10 {
        hashes.push(site.put(1, &[number]).await);
    }
    assert_eq!(site.holders(hashes[0]), [1]);
    bucket.is_down.store(true, Ordering::Relaxed);
    let late = site.put(1, b"late").await;
    assert_eq!(site.holders(late), [1, 2]);
    assert_eq!(site.pass(1, None).await.bucket_error.as_deref(), Some("down"));

    bucket.is_down.store(false, Ordering::Relaxed);
    for node in [1, 1, 2] {
        assert_eq!(site.pass(node, None).await, Report { needed: 11, ..Report::default() });
    }
    assert_eq!([1, 2].map(|node| list(&site.data(node)).unwrap().len()), [0, 0]);
    assert_eq!(site.at(2).get(late).await.unwrap(), b"late");

    hashes.into_iter().for_each(|hash| site.commit(hash, Need::Unused));
    site.at(1).clean_up().await.unwrap();
    assert_eq!(
        lock(&bucket.objects).keys().cloned().collect::<Vec<_>>(),
        [format!("files/{late}")]
    );
}

#[tokio::test]
async fn a_requested_check_goes_on_when_its_caller_stops_waiting() {
    let site = Site::of(3).await;
    let hash = site.put(1, b"contract").await;
    let running = site.at(2).check(Some(1), Duration::ZERO).await;
    assert_eq!(running, Err(CheckError::Running { checked: 0, copied: 0 }));
    tokio::spawn(Arc::clone(site.at(2)).maintain());
    until(|| site.holders(hash) == [1, 2, 3]).await;
    assert_eq!(site.at(2).check(Some(1), Duration::from_secs(30)).await.unwrap().not_moved, 0);
}

#[tokio::test]
async fn malformed_requests_are_refused() {
    let site = Site::of(1).await;
    let key = format!(r#"{{"name":"../outside","hash":"{}"}}"#, Hash::of(b""));
    for body in ["", "{}", &format!(r#"{{"read":{{"key":{key},"from":0}}}}"#)] {
        let error = site.at(1).answer(body.as_bytes()).await.unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::InvalidInput);
    }
}
