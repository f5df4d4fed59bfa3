//! Recordings of one node: parts joined, and cut by crashes.

mod compression;
mod crash;
mod encryption;
mod formats;
mod playback;

use std::collections::BTreeMap;
use std::fs;

use tandem_center::RecordingId;
use tandem_files::{Folder as _, Hash, Pending};
use tandem_media::wav::{self, PART_HEADER_BYTES, Stamp};
use tandem_settings::config::sections::StoreAs;
use tokio::time::sleep;

use super::sealing::repair;
use super::*;

const BEGAN: u64 = 1_780_000_000_000;

/// Samples of both channels that are never 0.
fn voice(frames: usize, seed: i16) -> Vec<i16> {
    (0..frames * 2).map(|n| (n as i16).wrapping_mul(seed).wrapping_add(seed) | 1).collect()
}

fn file_of(rate_hz: u32, stamp: &Stamp, pcm: &[i16]) -> Vec<u8> {
    let mut file = wav::part_header(rate_hz, 2, pcm.len() as u64 * 2, stamp).to_vec();
    file.extend(pcm.iter().flat_map(|sample| sample.to_le_bytes()));
    file
}

/// A part of recording `r`, written by this node at this time.
fn part(folder: &Path, name: &str, (node, began_ms): (u64, u64), rate_hz: u32, pcm: &[i16]) {
    let epoch = PartId::parse(name).unwrap().epoch;
    let stamp = Stamp { node, epoch, began_ms };
    fs::create_dir_all(folder).unwrap();
    fs::write(folder.join(name), file_of(rate_hz, &stamp, pcm)).unwrap();
}

async fn whole(download: &Download) -> Vec<u8> {
    let mut file = Vec::new();
    loop {
        let read = download.read(file.len() as u64, 10_007).await.unwrap();
        if read.is_empty() {
            return file;
        }
        file.extend(read);
    }
}

fn r() -> RecordingId {
    RecordingId("r".into())
}

/// Rows in memory.
#[derive(Debug, Default)]
struct Rows {
    parts: Mutex<Vec<Part>>,
    replaced: Mutex<Vec<PartId>>,
    can_compress: AtomicBool,
    standing: Mutex<BTreeMap<&'static str, Standing>>,
    /// All recordings are.
    is_deleted: AtomicBool,
    /// Replacements fail.
    has_no_leader: AtomicBool,
}

impl Catalog for Rows {
    fn is_deleted(&self, _: &str) -> bool {
        self.is_deleted.load(Ordering::Relaxed)
    }

    fn last_deletion(&self) -> Option<u64> {
        self.is_deleted("").then_some(1)
    }

    fn deleted_after(&self, _: u64) -> Option<(Vec<String>, u64)> {
        None
    }

    fn lists_parts(&self) -> bool {
        true
    }

    fn parts(&self, recording: &str) -> Option<Vec<Part>> {
        Some(
            lock(&self.parts)
                .iter()
                .filter(|part| &*part.id.recording == recording)
                .cloned()
                .collect(),
        )
    }

    fn list(&self, mut parts: Vec<Part>) -> Pending<'_, io::Result<()>> {
        let mut rows = lock(&self.parts);
        parts.retain(|part| !lock(&self.replaced).contains(&part.id));
        rows.retain(|row| parts.iter().all(|part| part.id != row.id));
        rows.extend(parts.into_iter().map(|part| Part { places: BTreeSet::new(), ..part }));
        Box::pin(async { Ok(()) })
    }

    fn can_compress(&self) -> Option<bool> {
        Some(self.can_compress.load(Ordering::Relaxed))
    }

    fn standing(&self, recording: &str) -> Standing {
        lock(&self.standing).get(recording).copied().unwrap_or(Standing::Ended)
    }

    fn replace(&self, original: Part, opus: Part) -> Pending<'_, io::Result<bool>> {
        Box::pin(async move {
            if self.has_no_leader.load(Ordering::Relaxed) {
                return Err(io::Error::other("no leader"));
            }
            let mut rows = lock(&self.parts);
            let Some(row) = rows.iter_mut().find(|row| **row == original) else { return Ok(false) };
            *row = Part { places: BTreeSet::new(), ..opus };
            lock(&self.replaced).push(original.id);
            Ok(true)
        })
    }

    fn replaced_after(&self, index: Option<u64>) -> Option<(Vec<PartId>, u64)> {
        let all = lock(&self.replaced);
        Some((all[index.map_or(all.len(), |index| index as usize)..].to_vec(), all.len() as u64))
    }
}

/// One node over this folder, with what lies there sealed and listed.
async fn alone(folder: &Path) -> Arc<Recordings> {
    converting(folder, Converting::default()).await
}

async fn converting(data: &Path, converting: Converting) -> Arc<Recordings> {
    let rows = Arc::new(Rows::default());
    let opened = Recordings::open(Files::alone(data), rows, data.join("r"), data, converting);
    let recordings = opened.unwrap();
    tokio::spawn(Arc::clone(&recordings).maintain());
    until(|| recordings.folder.unlisted() == 0).await;
    recordings
}

async fn until(mut holds: impl FnMut() -> bool) {
    for _ in 0..3_000 {
        if holds() {
            return;
        }
        sleep(Duration::from_millis(10)).await;
    }
    panic!("not within 30 s");
}

#[tokio::test]
async fn parts_of_two_nodes_are_one_file_with_the_gap_between_them_marked() {
    let folder = tempfile::tempdir().unwrap();
    let (before, after) = (voice(8_000, 3), voice(4_000, 5));
    part(&folder.path().join("r"), "r.0.wav", (1, BEGAN), 8_000, &before);
    // Node 1 died; node 2 heard the first packet 1.74 s after the first part began.
    part(&folder.path().join("r"), "r.1.wav", (2, BEGAN + 1_740), 8_000, &after);
    let recordings = alone(folder.path()).await;
    let download = recordings.get(&r()).await.unwrap();
    let gap = Gap { at_ms: 1_000, length_ms: 740, reason: GapReason::Takeover };
    assert_eq!(download.gaps(), [gap]);
    let file = whole(&download).await;
    assert_eq!(file.len() as u64, download.bytes());
    let audio = wav::read(&file).unwrap();
    assert_eq!((audio.rate_hz(), audio.channels()), (8_000, 2));
    let silence = vec![0; 5_920 * 2];
    assert_eq!(audio.samples(), [&before[..], &silence, &after].concat());
    let said = b"began_ms=1780000000000 gap=1000+740:takeover";
    assert!(file[..200].windows(said.len()).any(|words| words == said), "the file says so itself");
}

#[tokio::test]
async fn a_pause_in_one_epoch_is_a_gap_and_parts_that_overlap_follow_each_other() {
    let folder = tempfile::tempdir().unwrap();
    let place = folder.path().join("r");
    let parts = [voice(8_000, 3), voice(800, 5), voice(800, 7)];
    part(&place, "r.0.wav", (1, BEGAN), 8_000, &parts[0]);
    part(&place, "r.0.2.wav", (1, BEGAN + 61_000), 8_000, &parts[1]);
    // The clock of node 2 is behind.
    part(&place, "r.1.wav", (2, BEGAN + 60_000), 8_000, &parts[2]);
    let recordings = alone(folder.path()).await;
    let download = recordings.get(&r()).await.unwrap();
    let gap = Gap { at_ms: 1_000, length_ms: 60_000, reason: GapReason::Pause };
    assert_eq!(download.gaps(), [gap]);
    let audio = wav::read(&whole(&download).await).unwrap();
    assert_eq!(audio.frames(), 8_000 + 60 * 8_000 + 800 + 800);
    assert!(audio.samples().ends_with(&parts.concat()[8_000 * 2..]));
}

#[tokio::test]
async fn every_range_of_a_file_of_two_rates_is_what_the_whole_file_has_there() {
    let folder = tempfile::tempdir().unwrap();
    let place = folder.path().join("r");
    let (narrow, wide) = (voice(50, 3), voice(40, 5));
    part(&place, "r.0.wav", (1, BEGAN), 8_000, &narrow);
    part(&place, "r.1.wav", (2, BEGAN + 10), 16_000, &wide);
    let recordings = alone(folder.path()).await;
    let download = recordings.get(&r()).await.unwrap();
    let file = whole(&download).await;
    let audio = wav::read(&file).unwrap();
    assert_eq!((audio.rate_hz(), audio.frames()), (16_000, 2 * 50 + 60 + 40));
    for frame in 0..50 {
        assert_eq!(audio.samples()[4 * frame], narrow[2 * frame], "every other frame is as it was");
    }
    for from in 0..file.len() {
        for length in [1, 2, 3, 5, 8, 64] {
            let read = download.read(from as u64, length).await.unwrap();
            assert!(!read.is_empty() && file[from..].starts_with(&read), "{length} at {from}");
        }
    }
    assert!(download.read(file.len() as u64, 1).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_lost_part_is_a_gap_whether_it_is_the_first_a_middle_or_the_last() {
    let parts = [voice(8_000, 3), voice(8_000, 5), voice(8_000, 7)];
    for lost in 0..3 {
        let folder = tempfile::tempdir().unwrap();
        let place = folder.path().join("r");
        for (epoch, pcm) in (0..).zip(&parts) {
            part(&place, &format!("r.{epoch}.wav"), (1, BEGAN + epoch * 1_000), 8_000, pcm);
        }
        let recordings = alone(folder.path()).await;
        fs::remove_file(place.join(format!("r.{lost}.wav"))).unwrap();
        recordings.folder.removed(&format!("r.{lost}.wav")).unwrap();
        let download = recordings.get(&r()).await.unwrap();
        let gap = Gap { at_ms: lost as u64 * 1_000, length_ms: 1_000, reason: GapReason::Lost };
        assert_eq!(download.gaps(), [gap]);
        let mut expected = parts.clone();
        expected[lost].fill(0);
        assert!(wav::read(&whole(&download).await).unwrap().samples() == expected.concat());
        fs::remove_dir_all(place).unwrap();
        assert_eq!(recordings.get(&r()).await.unwrap_err(), NoRecording::Lost);
    }
}

#[tokio::test]
async fn the_index_of_version_4_is_listed_with_the_parts_that_it_only_heard_of() {
    let folder = tempfile::tempdir().unwrap();
    let known = |epoch: u32| Part {
        id: PartId::first(&r(), epoch),
        node: 2,
        began_ms: BEGAN,
        rate_hz: 8_000,
        bytes: 1_000,
        sha256: Some(Hash::of(&epoch.to_le_bytes()).to_string()),
        places: BTreeSet::new(),
        opus_frames: None,
    };
    let index = Index::open(&folder.path().join("recordings.sqlite"), 1).unwrap();
    (0..250).for_each(|epoch| index.learn(known(epoch)).unwrap());
    let recordings = alone(folder.path()).await;
    let all: Vec<Part> = (0..250).map(known).collect();
    assert_eq!(recordings.folder.catalog.parts("r").unwrap(), all);
}

#[test]
fn a_file_that_was_cut_anywhere_is_repaired_to_all_whole_frames() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("r.0.wav");
    let pcm = voice(100, 3);
    let stamp = Stamp { node: 1, epoch: 0, began_ms: BEGAN };
    let mut file = file_of(8_000, &stamp, &pcm);
    // The header tells of less than there is.
    file[..PART_HEADER_BYTES].copy_from_slice(&wav::part_header(8_000, 2, 8, &stamp));
    for cut in 0..=file.len() {
        fs::write(&path, &file[..cut]).unwrap();
        let header = repair(&path).unwrap();
        if cut < PART_HEADER_BYTES {
            assert!(header.is_none() && !path.exists(), "nothing is left of {cut} bytes");
            continue;
        }
        let left = fs::read(&path).unwrap();
        assert_eq!(header.unwrap().file_bytes(), left.len() as u64);
        let samples = (cut - PART_HEADER_BYTES) / 4 * 2;
        assert_eq!(wav::read(&left).unwrap().samples(), &pcm[..samples], "{cut}");
    }
    fs::write(&path, vec![0; 1_000]).unwrap();
    assert!(repair(&path).unwrap().is_none());
    assert!(folder.path().join("r.0.damaged").exists(), "what is no part is set aside");
}

#[tokio::test]
async fn what_is_being_written_is_served_as_far_as_it_is() {
    let folder = tempfile::tempdir().unwrap();
    let recordings = alone(folder.path()).await;
    assert_eq!(recordings.get(&r()).await.unwrap_err(), NoRecording::Nobody);
    let pcm = voice(800, 3);
    part(&folder.path().join("r"), "r.0.wav", (1, BEGAN), 8_000, &pcm[..160]);
    let path = recordings.path(&PartId::first(&r(), 0));
    let key = tandem_media::port::PortKey { call: 1, leg: 0 };
    recordings.hear(&PortEvent::RecordingBegan { key, path: path.clone() });
    until(|| recordings.known("r").unwrap().len() == 1).await;
    let before = recordings.get(&r()).await.unwrap();
    part(&folder.path().join("r"), "r.0.wav", (1, BEGAN), 8_000, &pcm);
    let after = recordings.get(&r()).await.unwrap();
    assert_ne!(before.etag(), after.etag());
    assert_eq!(wav::read(&whole(&after).await).unwrap().samples(), pcm);
    assert_eq!(after.parts()[0].sha256, None);
    recordings.hear(&PortEvent::RecordingEnded { key, path: path.clone() });
    until(|| recordings.known("r").unwrap()[0].sha256.is_some()).await;
    let hash = Hash::of(&fs::read(&path).unwrap());
    assert_eq!(recordings.known("r").unwrap()[0].sha256, Some(hash.to_string()));
}

#[tokio::test]
async fn for_want_of_room_the_oldest_go_first_without_those_that_must_stay() {
    let folder = tempfile::tempdir().unwrap();
    for (name, began_ms) in [("c", BEGAN + 3), ("a", BEGAN + 1), ("b", BEGAN + 2), ("d", BEGAN + 4)]
    {
        let pcm = voice(8_000, 3);
        part(&folder.path().join("r"), &format!("{name}.0.wav"), (1, began_ms), 8_000, &pcm);
    }
    let one = alone(folder.path()).await;
    // Each has 32 kB.
    let surplus = |kilobytes: u64, limit: usize, stays: &str| -> String {
        let found = one.surplus((kilobytes << 10, limit), |id| &*id.0 == stays).unwrap().0;
        found.iter().map(ToString::to_string).collect()
    };
    assert_eq!(surplus(200, 9, ""), "");
    assert_eq!(surplus(100, 9, ""), "a");
    assert_eq!(surplus(50, 9, "a"), "bcd");
    assert_eq!(surplus(0, 2, ""), "ab");
}
