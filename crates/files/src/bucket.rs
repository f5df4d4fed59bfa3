//! The optional object store. A file that is in it needs no second copy on a node, and the nodes'
//! disks are a cache. The client is implemented elsewhere.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use crate::Files;
use crate::key::Key;
use crate::keyring::MissingKey;
use crate::owners::Pending;

/// The folder of objects that are named by their hash.
pub(crate) const HASHED: &str = "files";

/// The folder of objects that keep their name.
pub(crate) const NAMED: &str = "recordings";

/// How long a download waits for another one of the same file.
const SLOT_TIMEOUT: Duration = Duration::from_secs(30);

/// An object store. Objects are `files/<hash>` and `recordings/<name>`. Every call needs a timeout.
pub trait Bucket: Debug + Send + Sync {
    /// Stores a local file as an object.
    fn upload<'a>(&'a self, object: &'a str, from: &'a Path) -> Pending<'a, io::Result<()>>;

    /// Writes an object to a local file. Fails with [`io::ErrorKind::NotFound`] if there is none.
    fn download<'a>(&'a self, object: &'a str, to: &'a Path) -> Pending<'a, io::Result<()>>;

    /// A range that begins within an object; shorter at its end. Fails with [`io::ErrorKind::NotFound`] if there is none.
    fn read<'a>(&'a self, object: &'a str, range: Range<u64>) -> Pending<'a, io::Result<Vec<u8>>>;

    /// Deletes an object if it exists.
    fn delete<'a>(&'a self, object: &'a str) -> Pending<'a, io::Result<()>>;

    /// Up to 1,000 objects in `folder` whose full names sort after `after`, ascending, with the
    /// times of their upload. Empty at the end.
    fn list<'a>(
        &'a self,
        folder: &'a str,
        after: &'a str,
    ) -> Pending<'a, io::Result<Vec<(String, SystemTime)>>>;
}

/// Walks the bucket's listing beside the needed files, which come in the same order.
#[derive(Debug, Default)]
pub(crate) struct Listing {
    folder: &'static str,
    page: VecDeque<String>,
    after: String,
    has_ended: bool,
}

impl Listing {
    /// Whether the bucket has a file. Keys must be asked in ascending order.
    pub(crate) async fn has(&mut self, bucket: &dyn Bucket, key: &Key) -> io::Result<bool> {
        if self.folder != folder(key) {
            *self = Self { folder: folder(key), ..Self::default() };
        }
        let object = object(key);
        loop {
            match self.page.front() {
                Some(next) if *next < object => drop(self.page.pop_front()),
                Some(next) => return Ok(*next == object),
                None if self.has_ended => return Ok(false),
                None => {
                    let page = bucket.list(self.folder, &self.after).await?;
                    self.page = page.into_iter().map(|(name, _)| name).collect();
                    self.has_ended = self.page.is_empty();
                    self.after = self.page.back().cloned().unwrap_or_default();
                }
            }
        }
    }
}

fn folder(key: &Key) -> &'static str {
    if key.name.is_some() { NAMED } else { HASHED }
}

fn object(key: &Key) -> String {
    format!("{}/{key}", folder(key))
}

impl Files {
    /// Whether there is an object store.
    pub fn has_bucket(&self) -> bool {
        self.bucket.get().is_some()
    }

    /// Whether there is a bucket, and it has the file.
    pub(crate) async fn bucket_has(&self, key: &Key) -> io::Result<bool> {
        let Some((bucket, _)) = self.bucket.get() else { return Ok(false) };
        let mut after = object(key);
        after.pop();
        Listing { folder: folder(key), after, ..Listing::default() }.has(&**bucket, key).await
    }

    /// Uploads this node's copy after verifying it. False if there is no bucket or no good copy.
    pub(crate) async fn upload(self: &Arc<Self>, key: &Key) -> io::Result<bool> {
        let Some((bucket, _)) = self.bucket.get() else { return Ok(false) };
        match self.is_good_here(key).await {
            Ok(true) => (),
            Err(error) if MissingKey::behind(&error).is_none() => return Err(error),
            // A missing key is no failure of the bucket.
            Ok(false) | Err(_) => return Ok(false),
        }
        let own = key.clone();
        self.blocking(move |files| files.rekey_file(&own)).await?;
        bucket.upload(&object(key), &self.disk.path(key)?).await.map(|()| true)
    }

    /// Bytes of a file's content straight from the bucket; fewer at its end. They cannot be compared with the file's hash.
    ///
    /// # Errors
    /// The file is not there or cannot be decrypted, or it is plain although this node encrypts.
    pub async fn read_in_bucket(&self, key: &Key, from: u64, bytes: u64) -> io::Result<Vec<u8>> {
        let (bucket, _) = self.bucket.get().ok_or(io::ErrorKind::NotFound)?;
        let object = object(key);
        let stored = |range| bucket.read(&object, range);
        self.keys().read_remote(Path::new(&object), from..from + bytes, stored).await
    }

    /// Brings a file from the bucket to this node's disk. False if there is no bucket, or the file
    /// is not in it.
    ///
    /// # Errors
    /// The bucket or the disk fails, or the object has the wrong hash.
    pub async fn download(self: &Arc<Self>, key: &Key) -> io::Result<bool> {
        let Some((bucket, _)) = self.bucket.get() else { return Ok(false) };
        let slot = tokio::time::timeout(SLOT_TIMEOUT, async {
            loop {
                match self.slot(key) {
                    Some(slot) => return slot,
                    None => tokio::time::sleep(Duration::from_millis(50)).await,
                }
            }
        });
        let slot = slot.await?;
        if self.is_good_here(key).await? {
            return Ok(true);
        }
        if self.is_full() {
            return Err(io::ErrorKind::StorageFull.into());
        }
        let partial = self.on_disk(key, |disk, key| disk.partial(key)).await?;
        match bucket.download(&object(key), &partial).await {
            Ok(()) => (),
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(false),
            Err(error) => return Err(error),
        }
        slot.accept(None).await.map(|()| true)
    }
}
