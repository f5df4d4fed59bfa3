//! Compressed recordings: what is compressed, how it plays, and what a crash or a restore leaves.

use tandem_files::{FileKeys, key_of};

use super::*;

/// A node that compresses at once. Its workers run only while a test waits for something.
pub(super) fn node(data: &Path, rows: &Arc<Rows>, store_as: StoreAs) -> Arc<Recordings> {
    let (files, key) = (Files::alone(data), data.join("key"));
    files.use_keys(FileKeys::read(key.exists().then_some(&*key), &[]).unwrap());
    let converting = Converting { store_as, compress_after: Duration::ZERO, ..Default::default() };
    Recordings::open(files, rows.clone(), data.join("r"), data, converting).unwrap()
}

pub(super) async fn runs_until(node: &Arc<Recordings>, mut holds: impl FnMut() -> bool) {
    tokio::select! {
        () = Arc::clone(node).maintain() => (),
        () = until(|| node.folder.unlisted() == 0 && holds()) => (),
    }
}

/// The files in the folder, without the tags of their names.
fn files(data: &Path) -> String {
    let names = fs::read_dir(data.join("r")).unwrap().map(|entry| entry.unwrap().file_name());
    let ids: BTreeSet<_> = names.filter_map(|name| PartId::parse(name.to_str()?).ok()).collect();
    let suffix = |id: &PartId| id.opus.map_or("wav", |_| "opus");
    Vec::from_iter(ids.iter().map(|id| format!("{}.{}.{}", id.recording, id.epoch, suffix(id))))
        .join(" ")
}

/// A buzz on one channel, and silence on the other.
pub(super) fn buzz(rate_hz: usize, seconds: usize, side: usize) -> Vec<i16> {
    let sample = |n: usize| (n / 2 * 125 % rate_hz * 8_000 / rate_hz) as i16 - 4_000;
    (0..rate_hz * seconds * 2).map(|n| if n % 2 == side { sample(n) } else { 0 }).collect()
}

fn records(node: &Recordings, data: &Path, name: &str) {
    part(&data.join("r"), name, (1, BEGAN), 8_000, &buzz(8_000, 1, 0));
    let (key, path) = (tandem_media::port::PortKey { call: 1, leg: 0 }, data.join("r").join(name));
    node.hear(&PortEvent::RecordingEnded { key, path });
}

pub(super) async fn compresses(node: &Arc<Recordings>) -> io::Result<Outcome> {
    node.compress_all(&["r".to_owned()]).await.remove(0)
}

#[tokio::test]
async fn an_encrypted_recording_of_two_nodes_keeps_its_length_gaps_sides_ranges_and_formats() {
    let (folder, rows) = (tempfile::tempdir().unwrap(), Arc::<Rows>::default());
    let data = folder.path();
    fs::write(data.join("key"), FileKeys::generate().unwrap()).unwrap();
    part(&data.join("r"), "r.0.wav", (1, BEGAN), 8_000, &buzz(8_000, 17, 0));
    part(&data.join("r"), "r.1.wav", (2, BEGAN + 18_000), 16_000, &buzz(16_000, 2, 1));
    let one = node(data, &rows, StoreAs::Opus);
    runs_until(&one, || true).await;
    let before = one.get(&r()).await.unwrap();
    assert!(matches!(compresses(&one).await, Ok(Outcome::Compressed(600_000..))));
    assert_eq!(whole(&before).await.len() as u64, before.bytes(), "a download that had begun");
    runs_until(&one, || files(data) == "r.0.opus r.1.opus").await;
    assert_eq!(compresses(&one).await.unwrap(), Outcome::Unchanged);

    let after = one.get(&r()).await.unwrap();
    assert_eq!((after.bytes(), after.gaps()), (before.bytes(), before.gaps()));
    assert_ne!(after.etag(), before.etag());
    let path = one.path(&after.parts()[0].id);
    assert!(key_of(&path, &fs::read(&path).unwrap()).is_some());
    let file = whole(&after).await;
    let audio = wav::read(&file).unwrap();
    let peak = |side, second: usize| {
        audio.channel(side).skip(second * 16_000).take(16_000).map(i16::unsigned_abs).max().unwrap()
    };
    assert!(peak(0, 15) > 2_000 && peak(1, 15) <= 8 && peak(0, 19) <= 8 && peak(1, 19) > 2_000);
    // The first block ends after 15.35 seconds.
    for from in [982_001, 7, 1_200_003, 500_002, file.len() - 1] {
        let read = one.get(&r()).await.unwrap().read(from as u64, 5_000).await.unwrap();
        assert!(!read.is_empty() && file[from..].starts_with(&read), "at {from}");
    }
    for format in [Format::Alaw, Format::Opus, Format::Mp3, Format::Gsm, Format::Adpcm] {
        let converted = after.clone().in_format(format).await.unwrap();
        assert!(whole(&converted).await.len() > 20_000, "{format:?}");
    }

    drop((one, before, after));
    for suffix in ["", "-wal", "-shm"] {
        drop(fs::remove_file(data.join(format!("recordings.sqlite{suffix}"))));
    }
    let again = node(data, &rows, StoreAs::Opus);
    runs_until(&again, || true).await;
    assert!(whole(&again.get(&r()).await.unwrap()).await == file, "with a new index");
}

#[tokio::test]
async fn a_new_recording_is_compressed_after_its_call_and_a_restart_but_no_old_or_held_one() {
    let (folder, rows) = (tempfile::tempdir().unwrap(), Arc::<Rows>::default());
    let data = folder.path();
    rows.can_compress.store(true, Ordering::Relaxed);
    lock(&rows.standing).extend([("r", Standing::InCall), ("held", Standing::Held)]);
    part(&data.join("r"), "old.0.wav", (1, BEGAN), 8_000, &buzz(8_000, 1, 0));
    let one = node(data, &rows, StoreAs::Opus);
    ["r.0.wav", "held.0.wav"].into_iter().for_each(|name| records(&one, data, name));
    runs_until(&one, || one.folder.index.due(u64::MAX >> 1, 9).unwrap() == ["r"]).await;
    assert_eq!(files(data), "held.0.wav old.0.wav r.0.wav");

    lock(&rows.standing).remove("r");
    let one = node(data, &rows, StoreAs::Opus);
    runs_until(&one, || files(data) == "held.0.wav old.0.wav r.0.opus").await;
    let download = one.get(&r()).await.unwrap().in_format(Format::Opus).await.unwrap();
    let path = one.path(&download.parts()[0].id);
    assert!(whole(&download).await == fs::read(&path).unwrap());
    let said = std::process::Command::new("opusinfo").arg(path).output().unwrap();
    let text = String::from_utf8_lossy(&said.stdout);
    assert!(said.status.success() && text.contains("Playback length: 0m:01.000s"), "{text}");
}

#[tokio::test]
async fn nothing_is_compressed_by_the_lossless_choice_or_while_older_nodes_are_there() {
    for (can_compress, chosen, count) in
        [(true, StoreAs::Lossless, 0), (false, StoreAs::Opus, 0), (true, StoreAs::Opus, 1)]
    {
        let (folder, rows) = (tempfile::tempdir().unwrap(), Arc::<Rows>::default());
        rows.can_compress.store(can_compress, Ordering::Relaxed);
        let one = node(folder.path(), &rows, chosen);
        records(&one, folder.path(), "r.0.wav");
        assert_eq!(one.next_batch().unwrap().len(), count, "{can_compress} {chosen:?}");
    }
}

#[tokio::test]
async fn an_interrupted_compression_shows_and_loses_nothing_and_a_deletion_finds_both_files() {
    for is_deleted in [false, true] {
        let (folder, rows) = (tempfile::tempdir().unwrap(), Arc::<Rows>::default());
        let data = folder.path();
        rows.can_compress.store(true, Ordering::Relaxed);
        rows.has_no_leader.store(true, Ordering::Relaxed);
        let one = node(data, &rows, StoreAs::Opus);
        records(&one, data, "r.0.wav");
        runs_until(&one, || one.backlog().0.failure.is_some()).await;
        assert_eq!((one.backlog().0.recordings, &*files(data)), (1, "r.0.wav r.0.opus"));
        let served = wav::read(&whole(&one.get(&r()).await.unwrap()).await).unwrap();
        assert!(served.samples() == buzz(8_000, 1, 0), "the original still counts");

        rows.has_no_leader.store(false, Ordering::Relaxed);
        rows.is_deleted.store(is_deleted, Ordering::Relaxed);
        let left = if is_deleted { "" } else { "r.0.opus" };
        runs_until(&node(data, &rows, StoreAs::Opus), || files(data) == left).await;
    }
}

#[tokio::test]
async fn an_original_that_comes_back_is_removed_unless_it_is_all_that_is_left() {
    let (folder, rows) = (tempfile::tempdir().unwrap(), Arc::<Rows>::default());
    let data = folder.path();
    let brings_original =
        || part(&data.join("r"), "r.0.wav", (1, BEGAN), 8_000, &buzz(8_000, 1, 0));
    brings_original();
    let one = node(data, &rows, StoreAs::Opus);
    runs_until(&one, || true).await;
    compresses(&one).await.unwrap();
    // The first start follows a crash after the commit.
    for _ in 0..2 {
        runs_until(&node(data, &rows, StoreAs::Opus), || files(data) == "r.0.opus").await;
        brings_original();
    }
    fs::remove_file(one.path(&rows.parts("r").unwrap()[0].id)).unwrap();
    let one = node(data, &rows, StoreAs::Opus);
    runs_until(&one, || true).await;
    assert!(one.settle(&PartId::first(&r(), 0)).await.is_err());
    let served = wav::read(&whole(&one.get(&r()).await.unwrap()).await).unwrap();
    assert!(served.samples() == buzz(8_000, 1, 0));
}
