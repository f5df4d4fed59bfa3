//! `[object_store]`: an S3-compatible store for files and backups.
//!
//! Connects to nothing.

use std::fmt;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::types::{HttpUrl, Secret};

/// An S3-compatible store for files and backups: docs/operate/object-store.md. The same on every node.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ObjectStore {
    /// Where recordings, attachments and prompts are stored, as `s3://bucket/prefix`. The bucket must exist, and
    /// no other cluster may use the prefix. Without it, this section serves only `tandem backup --to s3://…`.
    pub files: Option<BucketUrl>,
    /// How many days a node keeps its own copy of a file that is in the store. A longer time needs more disk, and
    /// leaves more files readable while the store is down.
    pub cache_days: u16,
    /// The address of the store, such as `https://s3.example.com`. Without it, Amazon S3 in `region`.
    pub endpoint: Option<HttpUrl>,
    /// The region that requests are signed for. Stores without regions usually accept the default.
    pub region: String,
    /// Put the bucket's name into the host name instead of the path. Some stores accept only that.
    pub virtual_hosted: bool,
    /// The access key ID.
    #[serde(skip_serializing)]
    pub access_key: Option<Secret>,
    /// The secret access key. Prefer `secret_key_file`.
    #[serde(skip_serializing)]
    pub secret_key: Option<Secret>,
    /// A file that holds the secret access key in its first line.
    pub secret_key_file: Option<PathBuf>,
    /// A PEM file with the certificate authority of the store, if this machine does not trust it already.
    pub authority: Option<PathBuf>,
}

impl Default for ObjectStore {
    fn default() -> Self {
        Self {
            files: None,
            cache_days: 7,
            endpoint: None,
            region: "us-east-1".to_owned(),
            virtual_hosted: false,
            access_key: None,
            secret_key: None,
            secret_key_file: None,
            authority: None,
        }
    }
}

impl ObjectStore {
    /// The endpoint for requests to this bucket. `None` means Amazon S3.
    #[must_use]
    pub fn endpoint_of(&self, url: &BucketUrl) -> Option<String> {
        let endpoint = reqwest::Url::parse(self.endpoint.as_ref()?.as_str()).ok()?;
        let endpoint = endpoint.as_str().trim_end_matches('/');
        Some(match self.virtual_hosted {
            true => endpoint.replacen("://", &format!("://{}.", url.bucket()), 1),
            false => endpoint.to_owned(),
        })
    }

    /// What is wrong with the section: the key, and why.
    pub(super) fn problems(&self) -> Vec<(&'static str, &'static str)> {
        let has_secret = self.secret_key.is_some() || self.secret_key_file.is_some();
        let is_used = has_secret || self.files.is_some() || self.endpoint.is_some();
        let endpoint =
            self.endpoint.as_ref().and_then(|url| reqwest::Url::parse(url.as_str()).ok());
        let is_printable = |text: &str| text.bytes().all(|byte| byte.is_ascii_graphic());
        let checks = [
            (is_used && self.access_key.is_none(), "access_key", "access_key is required"),
            (
                (is_used || self.access_key.is_some()) && !has_secret,
                "secret_key",
                "secret_key or secret_key_file is required",
            ),
            (
                self.access_key.as_ref().is_some_and(|key| !is_printable(key.reveal())),
                "access_key",
                "an access key has only ASCII characters, and no spaces",
            ),
            (
                self.region.is_empty()
                    || !self.region.chars().all(|of| of.is_ascii_alphanumeric() || of == '-'),
                "region",
                "a region has only letters, digits and hyphens",
            ),
            (
                endpoint.as_ref().is_some_and(|url| {
                    !url.username().is_empty() || url.query().or(url.fragment()).is_some()
                }),
                "endpoint",
                "an endpoint has no user, query or fragment",
            ),
            (
                self.virtual_hosted && endpoint.is_some_and(|url| url.domain().is_none()),
                "virtual_hosted",
                "virtual_hosted needs a host name in endpoint, not an IP address",
            ),
        ];
        checks.into_iter().filter(|check| check.0).map(|(_, key, why)| (key, why)).collect()
    }
}

/// A bucket and a prefix in it: `s3://bucket` or `s3://bucket/prefix`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(try_from = "String", into = "String")]
#[schemars(with = "String", inline)]
pub struct BucketUrl {
    bucket: String,
    prefix: String,
}

/// A text that is not a [`BucketUrl`].
#[derive(Debug, thiserror::Error)]
#[error("{0:?} is not s3://bucket/prefix: use letters, digits, '.', '-' and '_' in both")]
pub struct NotABucketUrl(String);

impl BucketUrl {
    /// How every such URL begins.
    pub const SCHEME: &str = "s3://";

    /// The name of the bucket.
    #[must_use]
    pub fn bucket(&self) -> &str {
        &self.bucket
    }

    /// The prefix, without slashes at its ends. It may be empty.
    #[must_use]
    pub fn prefix(&self) -> &str {
        &self.prefix
    }
}

impl TryFrom<String> for BucketUrl {
    type Error = NotABucketUrl;

    fn try_from(text: String) -> Result<Self, NotABucketUrl> {
        let is_name = |part: &str| {
            !["", ".", ".."].contains(&part)
                && part.chars().all(|of| of.is_ascii_alphanumeric() || "._-".contains(of))
        };
        let path = text.strip_prefix(Self::SCHEME).map(|path| path.trim_end_matches('/'));
        let Some(path) = path.filter(|path| path.split('/').all(is_name)) else {
            return Err(NotABucketUrl(text));
        };
        let (bucket, prefix) = path.split_once('/').unwrap_or((path, ""));
        Ok(Self { bucket: bucket.to_owned(), prefix: prefix.to_owned() })
    }
}

impl From<BucketUrl> for String {
    fn from(url: BucketUrl) -> Self {
        url.to_string()
    }
}

impl fmt::Display for BucketUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let slash = if self.prefix.is_empty() { "" } else { "/" };
        write!(f, "{}{}{slash}{}", Self::SCHEME, self.bucket, self.prefix)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::super::Config;

    const KEYS: &str = "access_key = 'hidden1'\nsecret_key = 'hidden2'";

    fn parse(section: &str) -> Result<Config, String> {
        Config::parse(&format!("[object_store]\n{section}"), Path::new("node.toml"))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn the_keys_are_never_shown_and_the_bucket_goes_where_the_store_wants_it() {
        let text = format!("{KEYS}\nfiles = 's3://calls/a/b/'\nendpoint = 'https://s3.test:9/'");
        let mut section = parse(&text).unwrap().object_store;
        let shown = format!("{section:?} {}", toml::to_string(&section).unwrap());
        assert!(!shown.contains("hidden") && shown.contains("\"s3://calls/a/b\""), "{shown}");
        let url = section.files.clone().unwrap();
        assert_eq!((url.bucket(), url.prefix()), ("calls", "a/b"));
        assert_eq!(section.endpoint_of(&url).unwrap(), "https://s3.test:9");
        section.virtual_hosted = true;
        assert_eq!(section.endpoint_of(&url).unwrap(), "https://calls.s3.test:9");
    }

    #[test]
    fn what_is_wrong_is_named_without_the_keys() {
        for (text, said) in [
            ("files = 's3://calls'".to_owned(), "access_key is required"),
            ("access_key = 'hidden'".to_owned(), "secret_key or secret_key_file is required"),
            ("access_key = 'hidden'\nsecret_key_file = 'none'".to_owned(), "cannot be read"),
            ("access_key = 'hidden 1'\nsecret_key = 'hidden'".to_owned(), "no spaces"),
            (format!("{KEYS}\nfiles = 'calls'"), "is not s3://bucket/prefix"),
            (format!("{KEYS}\nfiles = 's3://calls/../other'"), "is not s3://bucket/prefix"),
            (format!("{KEYS}\nregion = 'a/b'"), "only letters, digits and hyphens"),
            (format!("{KEYS}\nendpoint = 'http://me:hidden@s3.test'"), "has no user"),
            (format!("{KEYS}\nendpoint = 'http://[::1]'\nvirtual_hosted = true"), "a host name"),
        ] {
            let refused = parse(&text).map(drop).unwrap_err();
            assert!(refused.contains(said) && !refused.contains("hidden"), "{refused}");
        }
    }
}
