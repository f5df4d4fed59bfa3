//! Encrypted recordings: sealed, played, converted and indexed again.

use tandem_files::{FileKeys, MissingKey, key_of};

use super::*;

/// Starts a node with these keys, and stops its workers when everything is sealed.
async fn with_keys(data: &Path, keys: &FileKeys) -> Arc<Recordings> {
    let (files, rows) = (Files::alone(data), Arc::new(Rows::default()));
    files.use_keys(keys.clone());
    let recordings =
        Recordings::open(files, rows, data.join("r"), data, Converting::default()).unwrap();
    tokio::select! {
        () = Arc::clone(&recordings).maintain() => (),
        () = until(|| recordings.folder.unlisted() == 0) => (),
    }
    recordings
}

#[tokio::test]
async fn an_encrypted_recording_plays_as_before_and_outlasts_a_start_without_its_key() {
    let folder = tempfile::tempdir().unwrap();
    let data = folder.path();
    fs::write(data.join("key"), FileKeys::generate().unwrap()).unwrap();
    let (keys, none) = (FileKeys::read(Some(&data.join("key")), &[]).unwrap(), FileKeys::default());
    let keys_in = |name: &str| -> Vec<_> {
        let paths = fs::read_dir(data.join(name)).unwrap().map(|entry| entry.unwrap().path());
        paths.filter_map(|path| Some(key_of(&path, &fs::read(&path).ok()?))).collect()
    };
    let forget_index = || {
        for suffix in ["", "-wal", "-shm"] {
            drop(fs::remove_file(data.join(format!("recordings.sqlite{suffix}"))));
        }
    };
    let play = async |keys: &FileKeys| {
        let download = with_keys(data, keys).await.get(&r()).await.unwrap();
        let gsm = download.clone().in_format(Format::Gsm).await.unwrap();
        assert!(whole(&gsm).await.starts_with(b"RIFF"));
        assert_eq!([keys_in("r"), keys_in("converted")], [[keys.current()]; 2]);
        (download.etag().to_owned(), whole(&download).await, gsm.bytes())
    };
    part(&data.join("r"), "r.0.wav", (1, BEGAN), 8_000, &voice(40_000, 3));
    let plain = play(&none).await;
    forget_index();
    assert!(play(&keys).await == plain);

    let refused = with_keys(data, &none).await.get(&r()).await.unwrap_err();
    assert_eq!(refused, NoRecording::Key(MissingKey(keys.current().unwrap())));
    forget_index();
    assert!(with_keys(data, &FileKeys::default()).await.files.encryption_failure().is_some());
    assert!(play(&keys).await == plain);
}
