//! Recordings of three nodes in a cluster at version 4, which copy, fetch and delete them over HTTP.

mod deletion;

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tandem_api::backend::Backend as _;
use tandem_api::state::ApiConfig;
use tandem_audio::recordings::{
    Download, Format, Gap, GapReason, NoRecording, Part, PartId, Recordings,
};
use tandem_center::{Directory, RecordingId};
use tandem_files::{Asked, Cluster, Files, PeerKey, Received};
use tandem_keyring::Keyring;
use tandem_media::wav::{self, Stamp};
use tandem_node::files::PartRows;
use tandem_protocol::metrics::Metrics;
use tandem_protocol::token::TokenKey;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::http::Http;
use tandem_store::Reader;
use tokio::time::sleep;

use crate::ApiHandle;
use crate::backend::memory::MemoryBackend;
use crate::https::acceptor::TlsAcceptor;
use crate::https::front::Front;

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

async fn until(mut holds: impl FnMut() -> bool) {
    for _ in 0..3_000 {
        if holds() {
            return;
        }
        sleep(Duration::from_millis(10)).await;
    }
    panic!("not within 30 s");
}

fn keyring(node: u64) -> Keyring {
    Keyring::new(node, &[b"secret of the cluster"], None)
}

/// Three nodes: their HTTP servers and their recordings, without telephony.
struct Site {
    folder: tempfile::TempDir,
    nodes: Vec<(ApiHandle, Arc<MemoryBackend>)>,
    members: Vec<(u64, Option<SocketAddr>)>,
}

impl Site {
    fn new() -> Self {
        let nodes: Vec<_> = (1..=3)
            .map(|node| {
                let listen = SocketAddr::from(([127, 0, 0, 1], 0));
                let backend = MemoryBackend::new(Directory::default()).unwrap();
                let config = ApiConfig { listen, ..ApiConfig::from(&Http::default()) };
                let key = TokenKey::random();
                let mut front = Front::default();
                front.acceptor = Some(Arc::new(TlsAcceptor::new(Arc::default(), &keyring(node))));
                (
                    crate::serve_behind(config, front, backend.clone(), Metrics::new(), key)
                        .unwrap(),
                    backend,
                )
            })
            .collect();
        let members = nodes.iter().zip(1..).map(|((api, _), id)| (id, Some(api.address)));
        let members = members.collect();
        Self { folder: tempfile::tempdir().unwrap(), nodes, members }
    }

    fn place(&self, node: u64) -> PathBuf {
        self.folder.path().join(node.to_string()).join("r")
    }

    fn fills_up(&self, node: u64) {
        self.nodes[node as usize - 1].1.files().set_full(true);
    }

    fn starts(&self, node: u64) -> Arc<Recordings> {
        let key = PeerKey::from_secret(b"secret of the cluster");
        let cluster =
            Cluster { members: self.members.clone(), key, keyring: Arc::new(keyring(node)) };
        let data = self.folder.path().join(node.to_string());
        fs::create_dir_all(&data).unwrap();
        let files = Files::open(node, &data, Some(cluster));
        let rows = Arc::new(PartRows::read_only(Reader::of_node(&data)));
        let opened =
            Recordings::open(files.clone(), rows, self.place(node), &data, Default::default());
        let (recordings, backend) = (opened.unwrap(), &self.nodes[node as usize - 1].1);
        backend.serve_files(files);
        backend.serve_recordings(Arc::clone(&recordings));
        tokio::spawn(Arc::clone(&recordings).maintain());
        recordings
    }
}

#[tokio::test]
async fn a_part_that_a_crash_left_is_copied_and_the_copy_serves_when_the_first_is_gone() {
    let site = Site::new();
    let pcm = voice(400_000, 3);
    part(&site.place(1), "r.0.wav", (1, BEGAN), 8_000, &pcm);
    let (two, three) = (site.starts(2), site.starts(3));
    let one = site.starts(1);
    until(|| one.copies() == (1, 0)).await;
    assert_eq!(
        fs::read(site.place(2).join("r.0.wav")).unwrap(),
        fs::read(site.place(1).join("r.0.wav")).unwrap()
    );
    until(|| three.known("r").unwrap().iter().any(|part| part.places == [1, 2].into())).await;

    let sum = one.known("r").unwrap()[0].sha256.clone();
    assert!(sum.is_some());

    // The disk of node 1 is gone, and node 1 with it.
    fs::remove_dir_all(site.place(1)).unwrap();
    site.nodes[0].0.stop().await;
    for recordings in [&two, &three] {
        let download = recordings.get(&r()).await.unwrap();
        assert_eq!(wav::read(&whole(&download).await).unwrap().samples(), pcm);
        assert_eq!(download.parts()[0].sha256, sum);
    }

    // Node 2, too: node 3 knows who has it, and that it does not have it itself.
    site.nodes[1].0.stop().await;
    let down = NoRecording::Down { part: "r.0.wav".into(), nodes: [1, 2].into() };
    assert_eq!(three.get(&r()).await.unwrap_err(), down);
    let other = RecordingId("other".into());
    assert_eq!(three.get(&other).await.unwrap_err(), NoRecording::Unsure(vec![1, 2]));
}

#[tokio::test]
async fn peaks_are_measured_by_a_node_that_has_the_part() {
    let site = Site::new();
    part(&site.place(1), "r.0.wav", (1, BEGAN), 8_000, &[256, -512].repeat(9_600));
    let (_two, three) = (site.starts(2), site.starts(3));
    let one = site.starts(1);
    until(|| one.copies() == (1, 0)).await;
    let peaks = three.get(&r()).await.unwrap().peaks().await.unwrap();
    assert_eq!(peaks.levels(), [[2, 4]; 480]);
    assert!(site.folder.path().join("1/converted/peaks/r.0.wav.9600.peaks").exists());
}

#[tokio::test]
async fn a_copy_goes_on_where_it_stopped_and_is_taken_only_with_the_right_checksum() {
    let site = Site::new();
    let pcm = voice(700_000, 3);
    part(&site.place(1), "r.0.wav", (1, BEGAN), 8_000, &pcm);
    let file = fs::read(site.place(1).join("r.0.wav")).unwrap();
    let two = site.starts(2);
    // Two megabytes came over before node 2 was restarted; they are right.
    let incoming = &site.place(2).join("incoming");
    fs::create_dir_all(incoming).unwrap();
    fs::write(incoming.join("r.0.wav"), &file[..2 << 20]).unwrap();
    let one = site.starts(1);
    until(|| one.copies() == (1, 0)).await;
    assert!(fs::read(site.place(2).join("r.0.wav")).unwrap() == file);
    let part = one.known("r").unwrap().remove(0);
    assert_eq!(two.keep_copy(1, &part).await, Received::Complete);

    // A partial copy that is not of this file: it is thrown away, and the next attempt is good.
    let other = Part { id: part_id("r.5.wav"), ..part };
    fs::copy(one.path(&part_id("r.0.wav")), one.path(&other.id)).unwrap();
    fs::write(incoming.join("r.5.wav"), vec![7; 1 << 20]).unwrap();
    let wrong = Received::Failed("the copy has the wrong hash".into());
    assert_eq!(fetched(&two, &other).await, wrong);
    assert!(!two.path(&other.id).exists());
    assert_eq!(fetched(&two, &other).await, Received::Complete);
    assert!(fs::read(two.path(&other.id)).unwrap() == file);
}

/// Asks for a copy from node 1 for as long as it makes progress.
async fn fetched(by: &Recordings, part: &Part) -> Received {
    loop {
        let received = by.keep_copy(1, part).await;
        if ![Received::Partly, Received::Busy].contains(&received) {
            return received;
        }
        sleep(Duration::from_millis(10)).await;
    }
}

fn part_id(name: &str) -> PartId {
    PartId::parse(name).unwrap()
}

#[tokio::test]
async fn while_no_node_takes_a_copy_the_part_waits_and_the_next_node_gets_it() {
    let site = Site::new();
    part(&site.place(1), "r.0.wav", (1, BEGAN), 8_000, &voice(800, 3));
    let (two, three) = (site.starts(2), site.starts(3));
    site.fills_up(2);
    let one = site.starts(1);
    until(|| one.copies() == (1, 0)).await;
    assert!(!two.path(&part_id("r.0.wav")).exists(), "its disk is full");
    assert!(three.path(&part_id("r.0.wav")).exists());
}

#[tokio::test]
async fn many_parts_that_end_at_once_are_all_copied_without_a_refusal() {
    let site = Site::new();
    for epoch in 0..100 {
        part(&site.place(1), &format!("r.{epoch}.wav"), (1, BEGAN), 8_000, &voice(800, 3));
    }
    let (_two, _three) = (site.starts(2), site.starts(3));
    let one = site.starts(1);
    until(|| one.copies() == (100, 0)).await;
    let copies = [2, 3].map(|node| site.files(node).len());
    assert_eq!(copies, [100, 0], "nobody had to go elsewhere");
}

#[tokio::test]
async fn a_part_of_a_node_that_left_the_cluster_is_marked_as_lost() {
    let site = Site::new();
    let parts = [voice(8_000, 3), voice(8_000, 7)];
    part(&site.place(1), "r.0.wav", (1, BEGAN), 8_000, &parts[0]);
    part(&site.place(1), "r.2.wav", (1, BEGAN + 3_000), 8_000, &parts[1]);
    let one = site.starts(1);
    let _others = [2, 3].map(|node| site.starts(node));
    let lost = Part {
        id: part_id("r.1.wav"),
        node: 9,
        began_ms: BEGAN + 1_500,
        rate_hz: 8_000,
        bytes: 144,
        sha256: None,
        places: [9].into(),
        opus_frames: None,
    };
    one.told(lost).unwrap();
    until(|| one.known("r").unwrap().len() == 3).await;
    let download = one.get(&r()).await.unwrap();
    let gap = Gap { at_ms: 1_000, length_ms: 2_000, reason: GapReason::Lost };
    assert_eq!(download.gaps(), [gap]);
}

#[tokio::test]
async fn strangers_are_told_nothing_and_change_nothing() {
    let site = Site::new();
    part(&site.place(1), "r.0.wav", (1, BEGAN), 8_000, &voice(800, 3));
    let one = site.starts(1);
    let address = site.members[0].1.unwrap();
    let client = tandem_outgoing::client(Duration::from_secs(30)).build().unwrap();
    let stranger = PeerKey::from_secret(b"secret of another");
    for target in ["/node/v1/recordings/r", "/node/v1/parts/r.0.wav?from=0&bytes=100"] {
        let signature = stranger.sign(2, unix_ms(), &Asked { method: "GET", target, body: b"" });
        for signature in [String::new(), "Node 2.0.00".into(), signature] {
            let request = client.get(format!("http://{address}{target}"));
            let answer = request.header("authorization", signature).send().await.unwrap();
            assert_eq!(answer.status(), 401);
        }
    }
    for target in ["/node/v1/told", "/node/v1/copies", tandem_files::ROUTE] {
        let post = client.post(format!("http://{address}{target}")).body("{}");
        assert_eq!(post.send().await.unwrap().status(), 401);
    }
    assert_eq!(one.known("other").unwrap(), []);
}
