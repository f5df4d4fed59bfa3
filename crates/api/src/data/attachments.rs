//! Uploads and downloads of attached files, and who may attach one.
//!
//! Knowing a hash gives no right to a file. A person may attach a file that they have uploaded, or one that they can
//! download already. That is decided here, before the log.

use std::collections::BTreeSet;
use std::ops::Deref;

use actix_web::HttpResponse;
use actix_web::http::header;
use tandem_host::attachments;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_store::files::{self, StoredFile};
use tokio::task::spawn_blocking;

use crate::auth::principal::Principal;
use crate::data::submit::{reader, submit};
use crate::errors;
use crate::routing::answer::Download;
use crate::state::Api;

/// How many of the items that use a file are tried, newest first, to find one in which a person can read it. If
/// they can read it only in an older one, they have to upload it again.
const ITEMS_TRIED_MAX: usize = 100;

/// Stores a file that can then be attached. The access log notes who uploaded it.
pub async fn store<'a>(
    api: &Api,
    who: impl Into<Option<&'a Principal>>,
    content: impl Deref<Target = [u8]> + Send + 'static,
) -> Result<StoredFile, ErrorBody> {
    if content.is_empty() {
        return Err(errors::upload_empty());
    }
    // `content` counts against the uploader's share of memory until it is stored.
    let hashed = spawn_blocking(move || (StoredFile::of(&content), content)).await;
    let (file, content) = hashed.map_err(|_| Unavailable::Stopping)?;
    api.backend.files().put(content.to_vec()).await?;
    submit::<files::Files>(api, who.into(), None, &file.in_store()).await?;
    Ok(file)
}

/// A file for somebody, which their browser saves and never runs.
pub async fn download(api: &Api, found: Option<StoredFile>) -> Result<Download, ErrorBody> {
    let file = found.ok_or_else(errors::attachment_not_found)?;
    let content =
        attachments::read(&reader(api, false).await?, &api.backend.files(), &file.hash).await?;
    Ok(Download(
        HttpResponse::Ok()
            .content_type(file.media_type)
            .insert_header((header::CONTENT_DISPOSITION, "attachment"))
            .insert_header((header::X_CONTENT_TYPE_OPTIONS, "nosniff"))
            .insert_header((header::CONTENT_SECURITY_POLICY, "sandbox; default-src 'none'"))
            .body(content),
    ))
}

/// Fails unless this person may attach all of these files. Every route that takes hashes from a person calls this.
///
/// `target` is the existing item that gets them, by the name of its rules and its number. The error is that of a file
/// that does not exist, so it does not tell whether somebody else has uploaded this content.
pub async fn require_attachable<'a>(
    api: &Api,
    who: &Principal,
    target: Option<(&str, i64)>,
    hashes: impl IntoIterator<Item = &'a String>,
) -> Result<(), ErrorBody> {
    let hashes: BTreeSet<&String> = hashes.into_iter().collect();
    if hashes.is_empty() {
        return Ok(());
    }
    // The upload may have gone to another node.
    let records = reader(api, true).await?;
    for hash in hashes {
        let (asked, person) = (hash.clone(), who.agent.clone());
        let items = records.ask(move |from| {
            let is_own = files::is_upload_of_person(from, &asked, &person)?;
            (!is_own).then(|| files::items_with(from, &asked, ITEMS_TRIED_MAX)).transpose()
        });
        let Some(items) = items.await? else { continue };
        let items = items.iter().map(|(rules, number)| (rules.as_str(), *number));
        if !can_read(api, who, hash, target.into_iter().chain(items)).await? {
            return Err(files::file_gone());
        }
    }
    Ok(())
}

async fn can_read(
    api: &Api,
    who: &Principal,
    hash: &str,
    items: impl Iterator<Item = (&str, i64)>,
) -> Result<bool, ErrorBody> {
    for (rules, number) in items {
        let mut features = api.config.features.0.iter();
        let owner = features.find(|feature| feature.rules().iter().any(|of| of.name == rules));
        if let Some(owner) = owner
            && owner.can_read_file(api, &who.in_area(owner.area()), number, hash).await?
        {
            return Ok(true);
        }
    }
    Ok(false)
}
