//! Deletions in the records take effect on every node, including one that was down.

use tandem_audio::media_engine::PortEvent;
use tandem_center::Record;
use tandem_center::recordings::{Access, Action};
use tandem_cluster::records::Records;
use tandem_records::{Row, Sink};

use super::*;

impl Site {
    /// Makes a node apply a recording's deletion at this log index.
    fn learns(&self, node: u64, index: u64, recording: &str) {
        let access = Access {
            at: tandem_center::Millis(BEGAN),
            by: None,
            from: "".into(),
            action: Action::Delete,
            refused: false,
            recording: Some(RecordingId(recording.into())),
            detail: "".into(),
        };
        let file = Reader::of_node(&self.folder.path().join(node.to_string()));
        fs::create_dir_all(file.file().parent().unwrap()).unwrap();
        let mut all = Records::open(file.file(), Box::new(Sink::default())).unwrap();
        let row = Row::encode(&Record::Access(Box::new(access)));
        all.write(&[(index, vec![row])], index).unwrap();
    }

    /// What a node has in its folders.
    pub(super) fn files(&self, node: u64) -> Vec<String> {
        let data = self.folder.path().join(node.to_string());
        let folders = [self.place(node), self.place(node).join("incoming"), data.join("converted")];
        let entries = folders.iter().filter_map(|folder| fs::read_dir(folder).ok()).flatten();
        let mut names: Vec<_> =
            entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
        names.retain(|name| name != "incoming");
        names.sort();
        names
    }
}

#[tokio::test]
async fn a_deleted_recording_goes_from_all_nodes_whatever_they_have_of_it() {
    let site = Site::new();
    part(&site.place(1), "r.0.wav", (1, BEGAN), 8_000, &voice(8_000, 3));
    part(&site.place(1), "other.0.wav", (1, BEGAN), 8_000, &voice(8_000, 3));
    fs::write(site.place(1).join("r.3.damaged"), "voices").unwrap();
    let (two, one) = (site.starts(2), site.starts(1));
    until(|| one.copies() == (2, 0)).await;
    for node in [&one, &two] {
        node.get(&r()).await.unwrap().in_format(Format::Opus).await.unwrap();
    }
    for node in [1, 2] {
        site.learns(node, 7, "r");
        until(|| site.files(node) == ["other.0.wav"]).await;
    }
    assert_eq!(one.known("r").unwrap(), []);
    assert_eq!(one.get(&r()).await.unwrap_err(), NoRecording::Unsure(vec![3]));
}

#[tokio::test]
async fn a_node_that_was_down_deletes_when_it_is_back_and_nobody_takes_its_copy() {
    let site = Site::new();
    part(&site.place(1), "r.0.wav", (1, BEGAN), 8_000, &voice(8_000, 3));
    part(&site.place(1), "other.0.wav", (1, BEGAN), 8_000, &voice(8_000, 3));
    fs::create_dir_all(site.place(1).join("incoming")).unwrap();
    fs::write(site.place(1).join("incoming").join("r.1.wav"), "half").unwrap();
    site.learns(2, 7, "r");
    let two = site.starts(2);
    // It is back, and does not know yet what was deleted.
    let one = site.starts(1);
    until(|| site.files(2) == ["other.0.wav"]).await;
    let stale = one.known("r").unwrap().remove(0);
    assert_eq!(fetched(&two, &stale).await, Received::Failed("it was deleted".into()));
    two.told(stale).unwrap();
    assert_eq!(two.known("r").unwrap(), []);
    assert!(site.files(1).contains(&"r.0.wav".to_owned()));
    site.learns(1, 7, "r");
    until(|| site.files(1) == ["other.0.wav"]).await;
}

#[tokio::test]
async fn what_is_completed_after_the_deletion_goes_too() {
    let site = Site::new();
    site.learns(1, 7, "r");
    let one = site.starts(1);
    // The node was frozen while its call went on elsewhere, and writes its last half second now.
    part(&site.place(1), "r.0.wav", (1, BEGAN), 8_000, &voice(4_000, 3));
    let (path, key) =
        (site.place(1).join("r.0.wav"), tandem_media::port::PortKey { call: 1, leg: 0 });
    one.hear(&PortEvent::RecordingEnded { key, path });
    until(|| site.files(1).is_empty()).await;
    assert_eq!(one.known("r").unwrap(), []);
}
