//! Objects in an S3-compatible store, below one `s3://bucket/prefix`.
//!
//! Uses only the keys in `[object_store]`: it reads no credentials from the environment, and asks no metadata
//! service. Does not know what the objects are.

mod transport;

use std::error::Error;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _};
use object_store::aws::{AmazonS3Builder, AwsCredential};
use object_store::buffered::BufWriter;
use object_store::path::Path as Key;
use object_store::prefix::PrefixStore;
use object_store::{BackoffConfig, ObjectMeta, ObjectStore, ObjectStoreExt as _, RetryConfig};
use tandem_settings::config::Config;
use tandem_settings::config::object_store::BucketUrl;
use tokio::io::{AsyncWrite, AsyncWriteExt as _};

use crate::transport::Transport;

/// A larger file is uploaded in parts of this size. S3 takes no part below 5 MiB.
const PART_BYTES: usize = 8 << 20;

/// How often a failed request is repeated. After that the caller gets the error.
const RETRIES_MAX: usize = 3;

/// No request is repeated later than this after its first attempt.
const RETRY_TIMEOUT: Duration = Duration::from_secs(20);

/// How long a backup repeats a request while the store answers `503 SlowDown` or is gone. S3 takes a while to scale up. With
/// one more attempt of 65 s, it stays within the three minutes that the lock of backups leaves for a request.
const BACKUP_RETRY_FOR: Duration = Duration::from_secs(90);

/// A longer explanation of a failure is cut.
const REASON_CHARACTERS_MAX: usize = 1_000;

/// A prefix in a bucket. Keys are relative to it, with `/` between their parts.
#[derive(Clone)]
pub struct Bucket {
    url: BucketUrl,
    store: Arc<dyn ObjectStore>,
}

/// What a listing says about an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Object {
    /// Its key.
    pub key: String,
    /// Its size.
    pub bytes: u64,
    /// When it was written, in Unix milliseconds by the store's clock.
    pub modified_ms: i64,
}

/// A request to the store failed.
#[derive(Debug, thiserror::Error)]
#[error("{url}: {reason}")]
pub struct BucketError {
    url: String,
    reason: String,
    is_denied: bool,
}

impl BucketError {
    /// Whether the store answered that these keys may not do that.
    #[must_use]
    pub fn is_denied(&self) -> bool {
        self.is_denied
    }
}

impl std::fmt::Debug for Bucket {
    /// The client's own form would show the access key.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Bucket({})", self.url)
    }
}

impl Bucket {
    /// A client for `url` at the store in `[object_store]`, which gives up on a failing store within seconds. Sends nothing yet.
    ///
    /// # Errors
    /// The configuration has no keys, or its `authority` cannot be read.
    pub fn new(config: &Config, url: &BucketUrl) -> Result<Self, BucketError> {
        Self::open(config, url, Duration::ZERO)
    }

    /// The same for long work that nobody waits for. It sits out a spell of throttling or a short outage.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn for_backups(config: &Config, url: &BucketUrl) -> Result<Self, BucketError> {
        Self::open(config, url, BACKUP_RETRY_FOR)
    }

    fn open(config: &Config, url: &BucketUrl, retry_for: Duration) -> Result<Self, BucketError> {
        let failed = |reason| BucketError { url: url.to_string(), reason, is_denied: false };
        let section = &config.object_store;
        // Without keys, the builder would ask the metadata service of the machine for some.
        let Some((access, secret)) = section.access_key.as_ref().zip(section.secret_key.as_ref())
        else {
            return Err(failed("the configuration has no keys in [object_store]".to_owned()));
        };
        let authority = section.authority.as_ref().map(|file| config.input(file));
        let retry = RetryConfig {
            backoff: BackoffConfig::default(),
            max_retries: RETRIES_MAX,
            retry_timeout: RETRY_TIMEOUT,
        };
        let (key_id, secret_key) = (access.reveal().to_owned(), secret.reveal().to_owned());
        let keys = AwsCredential { key_id, secret_key, token: None };
        let transport = Transport::new(authority.as_deref(), keys, &section.region, retry_for);
        let builder = AmazonS3Builder::new()
            .with_http_connector(transport.map_err(failed)?)
            // The transport signs, so that the signature covers its checksum.
            .with_skip_signature(true)
            .with_retry(retry)
            .with_region(&section.region)
            .with_bucket_name(url.bucket())
            .with_access_key_id(access.reveal())
            .with_secret_access_key(secret.reveal())
            .with_virtual_hosted_style_request(section.virtual_hosted)
            // Not every store has `DeleteObjects`.
            .with_disable_bulk_delete(true);
        let builder = match section.endpoint_of(url) {
            Some(endpoint) => builder.with_endpoint(endpoint),
            None => builder,
        };
        let store = builder.build().map_err(|error| failed(error.to_string()))?;
        Ok(Self { url: url.clone(), store: Arc::new(PrefixStore::new(store, url.prefix())) })
    }

    /// Where it is.
    #[must_use]
    pub fn url(&self) -> &BucketUrl {
        &self.url
    }

    /// Writes an object. The request is signed with the SHA-256 of the content, which the store verifies.
    ///
    /// # Errors
    /// The store cannot be reached, or refuses.
    pub async fn put(&self, key: &str, content: Bytes) -> Result<(), BucketError> {
        let written = self.store.put(&Key::from(key), content.into()).await;
        written.map(drop).map_err(|error| self.failed(&error))
    }

    /// Writes an object from a file of any size. The object appears only when it is complete.
    ///
    /// # Errors
    /// As [`Self::put`], or the file cannot be read.
    pub async fn upload(&self, key: &str, file: &Path) -> Result<(), BucketError> {
        let mut from = tokio::fs::File::open(file).await.map_err(|error| self.failed(&error))?;
        let mut to = BufWriter::with_capacity(Arc::clone(&self.store), Key::from(key), PART_BYTES)
            .with_max_concurrency(1);
        if let Err(error) = tokio::io::copy(&mut from, &mut to).await {
            // The first error is the one to report.
            let _aborted = to.abort().await;
            return Err(self.failed(&error));
        }
        to.shutdown().await.map_err(|error| self.failed(&error))
    }

    /// Reads a small object. `None` if there is none.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn get(&self, key: &str) -> Result<Option<Vec<u8>>, BucketError> {
        let mut content = Vec::new();
        Ok(self.download(key, &mut content).await?.then_some(content))
    }

    /// A range that begins within an object; shorter at its end. `None` if there is no such object.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn range_of(
        &self,
        key: &str,
        range: Range<u64>,
    ) -> Result<Option<Vec<u8>>, BucketError> {
        Ok(self.found(self.store.get_range(&Key::from(key), range).await)?.map(Vec::from))
    }

    /// Copies an object of any size. False if there is none.
    ///
    /// # Errors
    /// As [`Self::put`], or `to` fails.
    pub async fn download(
        &self,
        key: &str,
        to: &mut (impl AsyncWrite + Unpin),
    ) -> Result<bool, BucketError> {
        let Some(object) = self.found(self.store.get(&Key::from(key)).await)? else {
            return Ok(false);
        };
        let mut chunks = object.into_stream();
        while let Some(chunk) = chunks.try_next().await.map_err(|error| self.failed(&error))? {
            to.write_all(&chunk).await.map_err(|error| self.failed(&error))?;
        }
        to.flush().await.map_err(|error| self.failed(&error))?;
        Ok(true)
    }

    /// All objects below `folder`, at any depth. The empty string names the whole prefix.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn list(&self, folder: &str) -> Result<Vec<Object>, BucketError> {
        self.list_after(folder, "", usize::MAX).await
    }

    /// The first `limit` of those whose keys sort after `after`, in that order.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn list_after(
        &self,
        folder: &str,
        after: &str,
        limit: usize,
    ) -> Result<Vec<Object>, BucketError> {
        let object = |found: ObjectMeta| Object {
            key: found.location.into(),
            bytes: found.size,
            modified_ms: found.last_modified.timestamp_millis(),
        };
        let (folder, after) =
            (Key::from(folder), Key::parse(after).map_err(|error| self.failed(&error))?);
        let listing = match after.as_ref() {
            "" => self.store.list(Some(&folder)),
            _ => self.store.list_with_offset(Some(&folder), &after),
        };
        listing.take(limit).map_ok(object).try_collect().await.map_err(|error| self.failed(&error))
    }

    /// Deletes an object, if there is one.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub async fn delete(&self, key: &str) -> Result<(), BucketError> {
        self.found(self.store.delete(&Key::from(key)).await).map(drop)
    }

    /// Writes, lists, reads and deletes a small object, to prove that the keys may do all four. Returns whether the bucket
    /// keeps versions, as every bucket with Object Lock does. Deleting then only hides an object.
    ///
    /// # Errors
    /// The first step that failed.
    pub async fn probe(&self) -> Result<bool, BucketError> {
        let key = format!("probes/{:032x}", rand::random::<u128>());
        let written = self.store.put(&Key::from(&*key), key.clone().into()).await;
        let version = written.map_err(|error| self.failed(&error))?.version;
        let (listed, read) = (self.list("probes").await, self.get(&key).await);
        self.delete(&key).await?;
        if listed?.iter().any(|object| object.key == key)
            && read?.as_deref() == Some(key.as_bytes())
        {
            return Ok(version.is_some_and(|version| version != "null"));
        }
        let reason = "an object that was just written could not be listed and read".to_owned();
        Err(BucketError { url: self.url.to_string(), reason, is_denied: false })
    }

    /// A missing bucket is an error: it must not look like a bucket that lacks this one object.
    fn found<T>(&self, result: object_store::Result<T>) -> Result<Option<T>, BucketError> {
        match result {
            Ok(found) => Ok(Some(found)),
            Err(object_store::Error::NotFound { source, .. })
                if !source.to_string().contains("NoSuchBucket") =>
            {
                Ok(None)
            }
            Err(error) => Err(self.failed(&error)),
        }
    }

    fn failed(&self, error: &(dyn Error + 'static)) -> BucketError {
        let is_denied =
            matches!(error.downcast_ref(), Some(object_store::Error::PermissionDenied { .. }));
        BucketError { url: self.url.to_string(), reason: with_cause(error), is_denied }
    }
}

/// The message, with the innermost cause ("connection refused") if the message leaves that out.
fn with_cause(error: &(dyn Error + 'static)) -> String {
    let message = error.to_string();
    let cause = std::iter::successors(error.source(), |&error| error.source()).last();
    let cause = cause.map(ToString::to_string).filter(|cause| !message.contains(cause));
    let whole = cause.map_or_else(|| message.clone(), |cause| format!("{message}: {cause}"));
    // The rest of the store's answer may quote the access key.
    let (request, answer) = whole.split_once('<').unwrap_or((&whole, ""));
    let field = |tag: &str| answer.split_once(tag)?.1.split('<').next();
    let parts = [Some(request), field("Code>"), field("Message>")];
    let words: Vec<&str> = parts.into_iter().flatten().flat_map(str::split_whitespace).collect();
    words.join(" ").chars().take(REASON_CHARACTERS_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_has_the_code_and_message_of_the_answer_and_not_the_access_key() {
        let answer = "403: <?xml?>\n<Error><Code>InvalidAccessKeyId</Code><Message>No such\nkey.</Message>\
                      <AWSAccessKeyId>hidden</AWSAccessKeyId></Error>";
        assert_eq!(
            with_cause(&std::io::Error::other(answer)),
            "403: InvalidAccessKeyId No such key."
        );
    }
}
