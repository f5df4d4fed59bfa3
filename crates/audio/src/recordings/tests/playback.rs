//! What a player gets: peaks, and audio that is still in the bucket.

use std::ops::Range;
use std::time::SystemTime;

use tandem_files::{Bucket, FileKeys, key_of};

use super::compression::{buzz, compresses, node, runs_until};
use super::*;

fn stored_peaks(data: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(data.join("converted/peaks")).unwrap();
    entries.map(|entry| entry.unwrap().path()).collect()
}

/// Which sides are heard in the middle of each of a recording's four seconds.
async fn heard(node: &Arc<Recordings>) -> [[bool; 2]; 4] {
    let peaks = node.get_at_once(&r()).await.unwrap().peaks().await.unwrap();
    [60, 180, 300, 420].map(|at| peaks.levels()[at].map(|level| level > 8))
}

#[tokio::test]
async fn peaks_follow_parts_and_gaps_are_stored_encrypted_and_go_with_their_recording() {
    let (folder, rows) = (tempfile::tempdir().unwrap(), Arc::<Rows>::default());
    let data = folder.path();
    fs::write(data.join("key"), FileKeys::generate().unwrap()).unwrap();
    part(&data.join("r"), "r.0.wav", (1, BEGAN), 8_000, &buzz(8_000, 2, 0));
    part(&data.join("r"), "r.1.wav", (2, BEGAN + 3_000), 16_000, &buzz(16_000, 1, 1));
    let one = node(data, &rows, StoreAs::Opus);
    runs_until(&one, || true).await;
    let expected = [[true, false], [true, false], [false, false], [false, true]];
    assert_eq!(heard(&one).await, expected);
    let is_encrypted = |path: &PathBuf| key_of(path, &fs::read(path).unwrap()).is_some();
    assert_eq!(Vec::from_iter(stored_peaks(data).iter().map(is_encrypted)), [true; 2]);

    // Stored peaks need no audio.
    let download = one.get(&r()).await.unwrap();
    fs::rename(data.join("r"), data.join("away")).unwrap();
    assert!(download.peaks().await.unwrap().levels()[60][0] > 8);
    fs::rename(data.join("away"), data.join("r")).unwrap();

    compresses(&one).await.unwrap();
    fs::remove_dir_all(data.join("converted")).unwrap();
    assert!(one.get(&r()).await.unwrap().parts().iter().all(|part| part.id.opus.is_some()));
    assert_eq!(heard(&one).await, expected, "from the Opus files");

    rows.is_deleted.store(true, Ordering::Relaxed);
    runs_until(&node(data, &rows, StoreAs::Opus), || stored_peaks(data).is_empty()).await;
}

/// A bucket with one object. A whole download waits for a permit.
#[derive(Debug)]
struct SlowBucket {
    object: Vec<u8>,
    downloads: Semaphore,
}

impl Bucket for SlowBucket {
    fn upload<'a>(&'a self, _: &'a str, _: &'a Path) -> Pending<'a, io::Result<()>> {
        Box::pin(async { Err(io::ErrorKind::PermissionDenied.into()) })
    }

    fn download<'a>(&'a self, _: &'a str, to: &'a Path) -> Pending<'a, io::Result<()>> {
        Box::pin(async move {
            self.downloads.acquire().await.unwrap().forget();
            fs::write(to, &self.object)
        })
    }

    fn read<'a>(&'a self, _: &'a str, range: Range<u64>) -> Pending<'a, io::Result<Vec<u8>>> {
        let end = self.object.len().min(range.end as usize);
        Box::pin(async move { Ok(self.object[range.start as usize..end].to_vec()) })
    }

    fn delete<'a>(&'a self, _: &'a str) -> Pending<'a, io::Result<()>> {
        Box::pin(async { Err(io::ErrorKind::PermissionDenied.into()) })
    }

    fn list<'a>(
        &'a self,
        _: &'a str,
        _: &'a str,
    ) -> Pending<'a, io::Result<Vec<(String, SystemTime)>>> {
        Box::pin(async { Err(io::ErrorKind::PermissionDenied.into()) })
    }
}

#[tokio::test]
async fn an_encrypted_part_in_the_bucket_plays_before_its_copy_has_arrived() {
    for is_compressed in [false, true] {
        let (folder, rows) = (tempfile::tempdir().unwrap(), Arc::<Rows>::default());
        let [data, other] = ["1", "2"].map(|name| folder.path().join(name));
        part(&data.join("r"), "r.0.wav", (1, BEGAN), 8_000, &buzz(8_000, 4, 0));
        fs::create_dir(&other).unwrap();
        fs::write(data.join("key"), FileKeys::generate().unwrap()).unwrap();
        fs::copy(data.join("key"), other.join("key")).unwrap();
        let writer = node(&data, &rows, StoreAs::Opus);
        runs_until(&writer, || true).await;
        if is_compressed {
            compresses(&writer).await.unwrap();
        }
        let original = writer.get(&r()).await.unwrap();
        let id = &original.parts()[0].id;
        let object = fs::read(writer.path(id)).unwrap();
        let bucket = Arc::new(SlowBucket { object, downloads: Semaphore::new(0) });

        let player = node(&other, &rows, StoreAs::Opus);
        player.files.use_bucket(bucket.clone(), Duration::MAX);
        let played = player.get_at_once(&r()).await.unwrap();
        assert!(whole(&played).await == whole(&original).await);
        assert!(!player.path(id).exists());
        bucket.downloads.add_permits(1);
        assert_eq!(heard(&player).await, [[true, false]; 4]);
        assert!(player.path(id).exists());
    }
}
