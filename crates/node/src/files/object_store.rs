//! The object store as the file store uses it, and whether it works.
//!
//! A worker keeps probing the store. While that fails, an alarm is active and all requests fail at once, so that uploads go to
//! a second node without waiting for a timeout.

use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::{Arc, Weak};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use tandem_bucket::{Bucket, BucketError};
use tandem_files::{Files, Pending};
use tandem_settings::config::Config;
use tokio::sync::{Notify, watch};
use tokio::time::{sleep, timeout};

use crate::node::Node;

/// How often a working store is asked for an object that does not exist, which is the cheapest request.
const PING_EVERY: Duration = Duration::from_secs(10);

/// The shortest pause between two tries, and the pause while the store fails.
const PROBE_EVERY: Duration = Duration::from_secs(2);

/// A store that takes longer for a try counts as failing.
const PROBE_TIMEOUT: Duration = Duration::from_secs(15);

/// The most objects in one page of a listing.
const PAGE_MAX: usize = 1_000;

/// The object store, with the result of its last probe.
#[derive(Debug)]
pub(crate) struct ObjectStore {
    bucket: Bucket,
    /// Why the last try failed.
    failure: watch::Sender<Option<String>>,
    request_failed: Notify,
}

impl ObjectStore {
    /// The configured store, if there is one. It sends no request yet.
    pub(crate) fn open(config: &Config) -> Result<Option<Arc<Self>>, BucketError> {
        let url = config.object_store.files.as_ref().filter(|_| !config.is_witness());
        let Some(url) = url else { return Ok(None) };
        Ok(Some(Arc::new(Self {
            bucket: Bucket::new(config, url)?,
            failure: watch::Sender::new(None),
            request_failed: Notify::new(),
        })))
    }

    /// Lets `files` use it. A restored centre on trial must not: it would delete the newer files of the original.
    pub(crate) fn attach(self: &Arc<Self>, config: &Config, files: &Files) {
        let cache_for = Duration::from_secs(u64::from(config.object_store.cache_days) * 86_400);
        files.use_bucket(Arc::clone(self) as _, cache_for);
        files.check_soon();
    }

    /// Why it does not work now.
    pub(crate) fn failure(&self) -> Option<String> {
        self.failure.borrow().clone()
    }

    /// Runs a request unless the store is known to fail, and gives it up when that becomes known.
    async fn request<T>(
        &self,
        request: impl Future<Output = Result<T, BucketError>>,
    ) -> io::Result<T> {
        let mut failure = self.failure.subscribe();
        tokio::select! {
            biased;
            why = async { failure.wait_for(Option::is_some).await.ok().and_then(|why| why.clone()) } => {
                Err(io::Error::other(why.unwrap_or_default()))
            }
            result = request => result.map_err(|error| {
                self.request_failed.notify_one();
                io::Error::other(error)
            }),
        }
    }
}

/// Tries the store for as long as the node runs: fully at the start and after any failure, and else by a ping.
pub(crate) async fn watch(node: Weak<Node>) {
    let Some(store) = node.upgrade().and_then(|node| node.object_store.clone()) else { return };
    let mut is_in_doubt = true;
    while let Some(files) = node.upgrade().map(|node| Arc::clone(&node.file_store)) {
        let attempt = async {
            match is_in_doubt {
                true => store.bucket.probe().await.map(drop),
                false => store.bucket.get("probes/none").await.map(drop),
            }
        };
        let failure = match timeout(PROBE_TIMEOUT, attempt).await {
            Ok(result) => result.err().map(|error| error.to_string()),
            Err(_) => Some(format!("{} does not answer", store.bucket.url())),
        };
        let fails = failure.is_some();
        if store.failure.send_replace(failure).is_some() && !fails {
            // It uploads what came during the outage.
            files.check_soon();
        }
        sleep(PROBE_EVERY).await;
        is_in_doubt = fails || timeout(PING_EVERY, store.request_failed.notified()).await.is_ok();
    }
}

impl tandem_files::Bucket for ObjectStore {
    fn upload<'a>(&'a self, object: &'a str, from: &'a Path) -> Pending<'a, io::Result<()>> {
        Box::pin(self.request(self.bucket.upload(object, from)))
    }

    fn download<'a>(&'a self, object: &'a str, to: &'a Path) -> Pending<'a, io::Result<()>> {
        Box::pin(async move {
            let mut file = tokio::fs::File::create(to).await?;
            let is_there = self.request(self.bucket.download(object, &mut file)).await?;
            if is_there { Ok(()) } else { Err(io::ErrorKind::NotFound.into()) }
        })
    }

    fn read<'a>(&'a self, object: &'a str, range: Range<u64>) -> Pending<'a, io::Result<Vec<u8>>> {
        Box::pin(async move {
            let read = self.request(self.bucket.range_of(object, range)).await?;
            read.ok_or_else(|| io::ErrorKind::NotFound.into())
        })
    }

    fn delete<'a>(&'a self, object: &'a str) -> Pending<'a, io::Result<()>> {
        Box::pin(self.request(self.bucket.delete(object)))
    }

    fn list<'a>(
        &'a self,
        folder: &'a str,
        after: &'a str,
    ) -> Pending<'a, io::Result<Vec<(String, SystemTime)>>> {
        Box::pin(async move {
            let page = self.request(self.bucket.list_after(folder, after, PAGE_MAX)).await?;
            let time = |ms: i64| UNIX_EPOCH + Duration::from_millis(ms.try_into().unwrap_or(0));
            Ok(page.into_iter().map(|object| (object.key, time(object.modified_ms))).collect())
        })
    }
}
