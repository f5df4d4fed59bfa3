//! Encryption at rest: the format, repairs, changing the key, and keys that are missing.

use super::*;

/// Each key is one digit, repeated.
fn keyring(current: Option<char>, others: &str) -> FileKeys {
    let folder = tempfile::tempdir().unwrap();
    let file = |digit: char| {
        let path = folder.path().join(digit.to_string());
        fs::write(&path, digit.to_string().repeat(64)).unwrap();
        path
    };
    let others: Vec<_> = others.chars().map(file).collect();
    FileKeys::read(current.map(file).as_deref(), &others).unwrap()
}

fn encrypted(keys: &FileKeys, name: &Path, content: &[u8]) -> Vec<u8> {
    let mut stored = Vec::new();
    keys.write(name, content.len() as u64, content, &mut stored).unwrap();
    stored
}

fn key_on_disk(data: &Path, hash: Hash) -> Option<KeyId> {
    key_of(&path(data, hash), &fs::read(path(data, hash)).ok()?)
}

#[tokio::test]
async fn any_range_is_read_from_a_bucket_but_nothing_changed_and_nothing_plain_that_should_not_be()
{
    let (folder, bucket) = (tempfile::tempdir().unwrap(), Arc::new(MemoryBucket::default()));
    let plain: Vec<u8> = (0..140_000).map(|at| (at % 251) as u8).collect();
    let key = Key { name: Some("r.0.wav".into()), hash: Hash::of(&plain) };
    let stores =
        |object: Vec<u8>| lock(&bucket.objects).insert("recordings/r.0.wav".into(), object);
    let node = |current| {
        let files = Files::alone(folder.path());
        files.use_keys(keyring(current, ""));
        files.use_bucket(bucket.clone(), Duration::ZERO);
        files
    };
    let edges = [0, 1, 65_535, 65_536, 65_537, 131_072, 139_999];
    for files in [node(None), node(Some('a'))] {
        stores(encrypted(files.keys(), Path::new("r.0.wav"), &plain));
        for (from, bytes) in edges.iter().flat_map(|from| edges.map(|bytes| (*from, bytes))) {
            let read = files.read_in_bucket(&key, from as u64, bytes as u64).await.unwrap();
            assert!(read == plain[from..(from + bytes).min(plain.len())], "{from} {bytes}");
        }
    }
    let refusal = node(None).read_in_bucket(&key, 0, 0).await.unwrap_err();
    assert!(MissingKey::behind(&refusal).is_some());
    let files = node(Some('a'));
    let mut changed = encrypted(files.keys(), Path::new("r.0.wav"), &plain);
    changed[100] ^= 1;
    for object in [changed, plain] {
        stores(object);
        let refusal = files.read_in_bucket(&key, 0, 10).await.unwrap_err();
        assert_eq!(refusal.kind(), io::ErrorKind::InvalidData);
    }
}

#[test]
fn any_range_of_any_length_is_read_back() {
    let (keys, folder) = (keyring(Some('a'), ""), tempfile::tempdir().unwrap());
    let file = folder.path().join("r.0.wav");
    let edges = [0, 1, 65_535, 65_536, 65_537, 131_072, 140_000];
    for length in edges {
        let plain: Vec<u8> = (0..length).map(|at| (at % 251) as u8).collect();
        let stored = encrypted(&keys, &file, &plain);
        assert!(stored != encrypted(&keys, &file, &plain), "each file has its own salt");
        fs::write(&file, &stored).unwrap();
        let content = keys.open(&file).unwrap();
        assert_eq!(content.checksum().unwrap(), Hash::of(&plain));
        assert!(keys.decrypt(&file, stored).unwrap() == plain);
        for (from, bytes) in edges.iter().flat_map(|from| edges.map(|bytes| (*from, bytes))) {
            let wanted = &plain[from.min(length)..(from + bytes).min(length)];
            assert!(content.read_at(from as u64, bytes as u64).unwrap() == wanted);
        }
        assert!(content.read_at(u64::MAX, u64::MAX).unwrap().is_empty());
    }
}

/// The bytes were made from the description of the format, with the crypto module of Node.js.
#[test]
fn the_format_stays_readable() {
    let stored = hex::decode(
        "54414e44454d45318fd035588d291fbd01010101010101010101010101010101\
         010101010101010101010101010101010000000000000007655f79278f24b8f7\
         72b0f6d385cae5a0397ddfd08d554798870b7f5ffb7bd8922cffdc63124e5c",
    )
    .unwrap();
    let (keys, name) = (keyring(Some('a'), ""), Path::new("r.0.wav"));
    assert_eq!(key_of(name, &stored), keys.current());
    assert_eq!(keys.decrypt(name, stored).unwrap(), b"a voice");
}

#[test]
fn content_that_is_cut_reordered_renamed_or_plain_is_refused() {
    let (keys, name) = (keyring(Some('a'), ""), Path::new("one"));
    let stored = encrypted(&keys, name, &vec![7; 131_072]);
    let (header, blocks) = stored.split_at(HEADER_BYTES as usize);
    let (first, second) = blocks.split_at(blocks.len() / 2);
    for wrong in [[header, first].concat(), [header, second, first].concat(), vec![7; 100]] {
        assert!(keys.decrypt(name, wrong).is_err());
    }
    assert!(keys.decrypt(Path::new("two"), stored.clone()).is_err());
    assert!(keyring(Some('b'), "").decrypt(name, stored).is_err());
}

#[tokio::test]
async fn a_changed_bit_anywhere_is_damage_and_is_repaired_with_an_encrypted_copy() {
    let (site, keys) = (Site::of(2).await, keyring(Some('a'), ""));
    [1, 2].into_iter().for_each(|node| site.at(node).use_keys(keys.clone()));
    let hash = site.put(1, b"contract").await;
    let file = path(&site.data(2), hash);
    let good = fs::read(&file).unwrap();
    for at in 0..good.len() {
        let mut changed = good.clone();
        changed[at] ^= 1;
        fs::write(&file, changed).unwrap();
        assert_eq!(site.at(2).get(hash).await.unwrap(), b"contract");
        assert_eq!(site.at(2).figures().damaged, at as u64 + 1);
    }
    assert_eq!(site.pass(1, None).await.copied, 1);
    assert_eq!([1, 2].map(|node| key_on_disk(&site.data(node), hash)), [keys.current(); 2]);
    assert_eq!(fs::read_dir(site.data(2).join("files/incoming")).unwrap().count(), 0);
    assert_eq!(site.at(2).encryption_failure(), None);
}

#[tokio::test]
async fn a_missing_or_wrong_key_is_reported_and_the_scrub_keeps_the_file() {
    for wrong in [None, Some('b')] {
        let (site, right) = (Site::of(1).await, keyring(Some('a'), ""));
        let (before, files) = (Files::alone(&site.data(1)), site.at(1));
        before.use_keys(right.clone());
        let hash = before.put_here(b"contract").unwrap();
        site.commit(hash, Need::Needed);
        files.use_keys(keyring(wrong, ""));
        files.scrub_round().await.unwrap();
        let missing = MissingKey(right.current().unwrap());
        assert_eq!(files.encryption_failure(), Some(format!("files are {missing}")));
        files.rekey_round().await.unwrap();
        files.clean_up().await.unwrap();
        assert!(matches!(files.get(hash).await, Err(FileError::Key(key)) if key == missing));
        assert_eq!((files.figures().damaged, site.pass(1, None).await.lost), (0, 0));
        assert_eq!(before.get(hash).await.unwrap(), b"contract");

        // An erasure needs no key.
        site.commit(hash, Need::Unused);
        files.delete_erased(hash, Duration::ZERO).await.unwrap();
        assert_eq!(site.holders(hash), NOBODY);
    }
}

#[tokio::test]
async fn stored_files_follow_the_current_key_and_keep_their_age() {
    let data = tempfile::tempdir().unwrap();
    // An upload that is itself an encrypted file is content like any other.
    let upload = encrypted(&keyring(Some('c'), ""), Path::new("other"), b"contract");
    let hash = Files::alone(data.path()).put_here(&upload).unwrap();
    let file = path(data.path(), hash);
    File::open(&file).unwrap().set_modified(UNIX_EPOCH).unwrap();
    for keys in [keyring(Some('a'), ""), keyring(Some('b'), "a"), keyring(None, "b")] {
        let files = Files::alone(data.path());
        files.use_keys(keys.clone());
        files.set_full(true);
        assert!(files.rekey_round().await.unwrap_err().to_string().contains("cannot be rewritten"));
        assert_eq!(files.get(hash).await.unwrap(), upload);
        files.set_full(false);
        files.rekey_round().await.unwrap();
        assert_eq!(key_on_disk(data.path(), hash), keys.current());
        assert_eq!(file.metadata().unwrap().modified().unwrap(), UNIX_EPOCH);
    }
    assert_eq!(fs::read(file).unwrap(), upload);
}
