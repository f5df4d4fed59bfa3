//! A start after a crash that left a journal.

use std::time::Instant;

use tandem_media::codec::{CodecKind, g711};
use tandem_media::recording::Side;

use super::*;
use crate::journal::{self, Frame, Journal, Record};

#[tokio::test]
async fn a_part_is_completed_from_the_journal_before_it_is_sealed_and_the_journal_goes() {
    let folder = tempfile::tempdir().unwrap();
    let (place, synced) = (folder.path().join("r"), voice(100, 3));
    part(&place, "r.0.wav", (1, BEGAN), 8_000, &synced);
    let (mut frames, payload) = (Vec::new(), &[0x21; 160]);
    Frame { position: 0, leg: 1, side: Side::Right, codec: CodecKind::Pcmu, payload }
        .write(&mut frames);
    let record = Record { name: "r.0.wav", began_ms: BEGAN, frames: &frames };
    Journal::new(&place, BEGAN).append(&[record], Instant::now()).unwrap();

    let recordings = alone(folder.path()).await;
    let file = fs::read(place.join("r.0.wav")).unwrap();
    let expected = [synced, [0, g711::ulaw_decode(0x21)].repeat(60)].concat();
    assert_eq!(wav::read(&file).unwrap().samples(), expected);
    assert_eq!(recordings.known("r").unwrap()[0].sha256, Some(Hash::of(&file).to_string()));
    assert_eq!(journal::segments(&place).unwrap(), Vec::<PathBuf>::new());
}
