//! All goes out and in again, and a damaged archive is refused before anything of it is taken.

use std::fs::File;
use std::io::{Read as _, Seek as _, Write as _};

use serde_json::json;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_store::testing::Random;

use super::office::{DAY, Office};
use crate::archive::{self, ArchivePart};

fn stocked() -> (Office, String) {
    let mut office = Office::new();
    office.sets(1, json!({ "name": "Inside", "readers": { "role": "agent" } }));
    let public = office.sets(0, json!({ "public": true }));
    let hash = office.uploads(b"\x89PNG\r\n\x1a\n a map");
    let gone = office.writes("ana", json!({}), json!({ "title": "Gone" }));
    office.plays(gone, "ana delete");
    let content = json!({ "title": "路线图", "body": format!("![](file:{hash})"), "files": [{ "hash": hash, "name": "图.png" }] });
    let map = office
        .publishes(json!({ "library": public, "folder": "公交/线路", "language": "zh" }), content);
    office
        .says("sue", json!({ "judge": { "article": map, "text": "怎么走", "approved": true } }))
        .unwrap();
    office.saves("sue", map, json!({ "title": "新路线图", "from": office.now + DAY })).unwrap();
    office.plays(map, "sue submit, sam approve, sam publish");
    let draft = office.writes("ana", json!({}), json!({ "title": "Draft" }));
    office.plays(draft, "ana submit, sue return");
    (office, hash)
}

fn exported(office: &Office) -> File {
    let mut file = archive::scratch(office.path.parent().unwrap()).unwrap();
    let mut writer = archive::ArchiveWriter::new().unwrap();
    while writer.lacks_articles() {
        file.write_all(&writer.add_articles(&office.from).unwrap()).unwrap();
    }
    while let Some(hash) = writer.next_file() {
        let (_, content) = tandem_store::files::content(&office.from, &hash).unwrap().unwrap();
        file.write_all(&writer.add_file(&hash, &content).unwrap()).unwrap();
    }
    file.write_all(&writer.finish().unwrap()).unwrap();
    file.rewind().unwrap();
    file
}

fn imports(office: &mut Office, file: File) -> Result<u32, ErrorBody> {
    let (mut pieces, mut taken) = (Vec::new(), 0);
    let unpacked = archive::unpack(file, |piece| {
        pieces.push(piece);
        true
    });
    assert!(unpacked.is_ok() || pieces.is_empty());
    for piece in pieces {
        match piece {
            ArchivePart::File(content) => drop(office.uploads(&content)),
            ArchivePart::Batch(batch) => taken += office.imports(&batch)?.taken,
        }
    }
    unpacked.map(|()| taken)
}

#[test]
fn numbers_revisions_history_files_rights_and_dates_arrive_and_only_once() {
    let ((there, hash), mut here) = (stocked(), Office::new());
    assert_eq!([(); 2].map(|()| imports(&mut here, exported(&there))), [Ok(2), Ok(0)]);
    for (number, revision) in [(2, 1), (2, 2), (3, 1)] {
        let [mut theirs, ours] = [&there, &here]
            .map(|of| of.viewer("ada").detail(number, Some(revision)).unwrap().unwrap());
        theirs.article.version = ours.article.version;
        assert_eq!(ours, theirs);
    }
    assert_eq!(here.offers("怎么走", "zh"), [(2, true)]);
    assert_eq!(here.viewer("tao").libraries().unwrap().len(), 1);
    here.waits(2 * DAY);
    assert_eq!(here.reads("ana", 2).unwrap().content.title, "新路线图");
    assert_eq!(here.viewer("ana").file(2, &hash).unwrap().unwrap().media_type, "image/png");
    assert_eq!(here.viewer("ana").file(3, &hash), Ok(None));
}

#[test]
fn nothing_comes_into_a_library_that_more_people_read() {
    let ((there, _), mut here) = (stocked(), Office::new());
    here.writes("ana", json!({}), json!({ "title": "Ours" }));
    assert_eq!(imports(&mut here, exported(&there)).unwrap_err().code, ErrorCode::Conflict);
    here.sets(1, json!({ "readers": { "role": "agent" } }));
    assert_eq!(imports(&mut here, exported(&there)), Ok(2));
}

#[test]
fn a_damaged_archive_is_refused_or_read_and_never_panics() {
    let ((there, _), mut whole, mut lot, mut refused) = (stocked(), Vec::new(), Random(3), 0);
    exported(&there).read_to_end(&mut whole).unwrap();
    let file_of = |bytes: &[u8]| {
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(bytes).and_then(|()| file.rewind()).unwrap();
        file
    };
    let parts = |bytes: &[u8]| {
        let mut parts = Vec::new();
        let unpacked = archive::unpack(file_of(bytes), |part| {
            parts.push(format!("{part:?}"));
            true
        });
        unpacked.map(|()| parts)
    };
    let (mut here, undamaged) = (Office::new(), parts(&whole).unwrap());
    for _ in 0..200 {
        let mut bytes = whole.clone();
        match lot.below(4) {
            0 => bytes.truncate(lot.below(whole.len() as u64) as usize),
            _ => bytes[lot.below(whole.len() as u64) as usize] = lot.below(256) as u8,
        }
        // A ZIP file repeats sizes and checksums in places that no reader looks at.
        match imports(&mut here, file_of(&bytes)) {
            Ok(_) => assert_eq!(parts(&bytes).unwrap(), undamaged),
            Err(_) => refused += 1,
        }
    }
    assert!(refused > 100, "{refused}");
    assert_eq!(here.lists("ada", json!({ "tray": "working" })), [3, 2]);
}
