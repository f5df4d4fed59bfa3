//! The recorder's rounds on a clock of the test's own, and what a crash leaves of them.

use std::fs;
use std::path::PathBuf;
use std::sync::Mutex;
use std::time::Duration;

use tandem_media::codec::g711::alaw_decode;
use tandem_media::wav::{self, PART_HEADER_BYTES};
use tempfile::TempDir;

use super::*;
use crate::journal;
use crate::recordings::recovery::replay;

/// Frames of 20 ms in a round.
const ROUND: u32 = 20;

struct Rig {
    folder: TempDir,
    writer: Writer,
    events: Arc<Mutex<Vec<PortEvent>>>,
    began: Instant,
    frame: u32,
}

/// What a leg says. No two legs have a byte in common.
fn payload(key: PortKey, frame: u32) -> [u8; 160] {
    let first = key.call as u8 * 64 + key.leg as u8 * 32;
    std::array::from_fn(|at| first + ((frame as usize + at) % 31) as u8)
}

fn legs(call: u64) -> [PortKey; 2] {
    [0, 1].map(|leg| PortKey { call, leg })
}

impl Rig {
    fn with_calls(calls: &[u64]) -> Self {
        let events = Arc::new(Mutex::new(Vec::new()));
        let told = Arc::clone(&events);
        let tell = Arc::new(move |event| told.lock().unwrap().push(event));
        let (writer, folder) = (Writer::new(1, tell, Arc::default()), tempfile::tempdir().unwrap());
        let mut rig = Self { folder, writer, events, began: Instant::now(), frame: 0 };
        for key in calls.iter().copied().flat_map(legs) {
            let (path, channel) = (rig.path(key.call).into(), key.leg as u8);
            let tap = Tap { path, channel, epoch: 0, codec: CodecKind::Pcma, key };
            rig.writer.handle(Order::Join { tap, at: rig.began });
        }
        rig
    }

    fn path(&self, call: u64) -> PathBuf {
        self.folder.path().join(format!("{call}.0.wav"))
    }

    fn now(&self) -> Instant {
        self.began + Duration::from_millis(20) * self.frame
    }

    /// Both legs of these calls speak for so many rounds.
    fn talk(&mut self, calls: &[u64], rounds: u32) {
        for _ in 0..rounds * ROUND {
            let mut batch = Batch::default();
            for key in calls.iter().copied().flat_map(legs) {
                let (timestamp, arrived) = (self.frame * 160, self.now());
                batch
                    .packets
                    .push((Packet { key, codec: CodecKind::Pcma, timestamp, arrived }, 160));
                batch.payloads.extend(payload(key, self.frame));
            }
            self.writer.handle(Order::Write(batch));
            self.frame += 1;
            if self.frame.is_multiple_of(ROUND) {
                self.writer.round(self.now());
            }
        }
    }

    fn end(&mut self, call: u64) {
        for key in legs(call) {
            self.writer.handle(Order::Leave { key, at: self.now() });
        }
        self.writer.round(self.now());
        let ended = PortEvent::RecordingEnded { key: legs(call)[1], path: self.path(call) };
        assert_eq!(self.events.lock().unwrap().last(), Some(&ended));
    }

    fn segments(&self) -> Vec<PathBuf> {
        journal::segments(self.folder.path()).unwrap()
    }

    fn recover(&self) {
        replay(self.folder.path(), &self.segments(), &|_| true);
    }

    /// A power cut leaves only so many frames in the call's file.
    fn cut(&self, call: u64, frames: u32) {
        let file = fs::File::options().write(true).open(self.path(call)).unwrap();
        file.set_len(PART_HEADER_BYTES as u64 + u64::from(frames) * 640).unwrap();
    }

    /// Whether the call's file is exactly its first frames.
    fn holds(&self, call: u64, frames: u32) -> bool {
        let file = fs::read(self.path(call)).unwrap();
        assert!(wav::read_part(&file, file.len() as u64).is_some());
        let said = (0..frames).flat_map(|frame| {
            let [left, right] = legs(call).map(|key| payload(key, frame));
            left.into_iter().zip(right).flat_map(|(left, right)| [left, right])
        });
        said.flat_map(|code| alaw_decode(code).to_le_bytes())
            .eq(file[PART_HEADER_BYTES..].iter().copied())
    }

    fn journal_has(&self, call: u64) -> bool {
        let said = payload(legs(call)[0], 0);
        let has = |segment| fs::read(segment).unwrap().windows(31).any(|it| *it == said[..31]);
        self.segments().into_iter().any(has)
    }
}

#[test]
fn a_power_cut_takes_nothing_from_before_the_last_round() {
    let mut rig = Rig::with_calls(&[1, 2]);
    // The files are synced in the first round, and not again within 8 s.
    rig.talk(&[1, 2], 15);
    assert_eq!(rig.segments().len(), 2);
    rig.cut(1, ROUND);
    for _ in 0..2 {
        rig.recover();
        assert!(rig.holds(1, 15 * ROUND) && rig.holds(2, 15 * ROUND));
    }
}

#[test]
fn the_journal_stays_short_and_reaches_back_to_the_last_sync_of_the_file() {
    let mut rig = Rig::with_calls(&[1]);
    rig.talk(&[1], 1);
    let mut synced = ROUND;
    for _ in 0..100 {
        rig.talk(&[1], 1);
        // Only a sync writes the second that is still open.
        if fs::metadata(rig.path(1)).unwrap().len() > u64::from(rig.frame) * 640 {
            synced = rig.frame;
        }
        assert!(rig.segments().len() <= 6);
    }
    assert!(synced > 50 * ROUND);
    rig.cut(1, synced);
    rig.recover();
    assert!(rig.holds(1, rig.frame));
}

#[test]
fn a_torn_journal_gives_its_whole_records() {
    let mut rig = Rig::with_calls(&[1]);
    rig.talk(&[1], 3);
    let segment = rig.segments().remove(0);
    let whole = fs::read(&segment).unwrap();
    let third = whole.len() / 3 * 2;
    for length in [third, third + 3, third + 8, third + 500, whole.len() - 1] {
        for tail in [&[][..], &[0; 4_096], &[0xFF; 4_096]] {
            fs::write(&segment, [&whole[..length], tail].concat()).unwrap();
            rig.cut(1, ROUND);
            rig.recover();
            assert!(rig.holds(1, 2 * ROUND), "{length}");
        }
    }
}

#[test]
fn the_journal_keeps_no_audio_of_a_part_that_has_ended() {
    let mut rig = Rig::with_calls(&[1, 2]);
    rig.talk(&[1, 2], 15);
    assert!(rig.journal_has(1));
    rig.end(1);
    assert!(rig.holds(1, 15 * ROUND) && !rig.journal_has(1));
    // The other call's records lie between the overwritten ones.
    rig.cut(2, ROUND);
    rig.recover();
    assert!(rig.holds(2, 15 * ROUND));
    rig.end(2);
    assert!(!rig.folder.path().join(journal::FOLDER).exists());
}

#[test]
fn recovery_leaves_deleted_sealed_and_other_parts_alone() {
    let mut rig = Rig::with_calls(&[1, 2, 3]);
    rig.talk(&[1, 2, 3], 3);
    fs::remove_file(rig.path(1)).unwrap();
    let other = wav::part_header(8_000, 2, 0, &wav::Stamp { node: 1, epoch: 0, began_ms: 7 });
    fs::write(rig.path(2), other).unwrap();
    rig.cut(3, ROUND);
    replay(rig.folder.path(), &rig.segments(), &|name| name != "3.0.wav");
    assert!(!rig.path(1).exists() && rig.holds(2, 0) && rig.holds(3, ROUND));
}

#[test]
fn while_the_journal_cannot_be_written_every_round_goes_to_the_files() {
    let mut rig = Rig::with_calls(&[1]);
    let obstacle = rig.folder.path().join(journal::FOLDER);
    fs::write(&obstacle, "").unwrap();
    rig.talk(&[1], 3);
    assert!(rig.holds(1, 3 * ROUND));
    fs::remove_file(obstacle).unwrap();
    rig.talk(&[1], 3);
    rig.cut(1, 3 * ROUND);
    rig.recover();
    assert!(rig.holds(1, 6 * ROUND));
    rig.end(1);
    assert_eq!(rig.events.lock().unwrap().len(), 2, "it began and ended, and did not fail");
}
