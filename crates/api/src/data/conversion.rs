//! Reads a document in a child process, so that no file can take the node's memory or stop it.
//!
//! The child is this program again, in the converters' sandbox. The upload and the pictures are files there, so the node
//! holds only the text and one picture at a time.

use std::{fs, io};

use actix_web::web::Payload;
use futures_util::StreamExt as _;
use serde::{Deserialize, Serialize};
use tandem_documents::{Document, Error, Program, Sandbox, Warning};
use tandem_protocol::error::ErrorBody;
use tandem_store::files::FILE_BYTES_MAX;
use tokio::io::AsyncWriteExt as _;
use tokio::sync::{Mutex, MutexGuard, Semaphore};

use crate::errors::{self, bad_request};

/// Text of one document. The child refuses more, so that the node never holds it.
const TEXT_BYTES_MAX: usize = 2 << 20;

/// Uploads that are on disk at once. Further ones are refused.
static UPLOADS: Semaphore = Semaphore::const_new(16);

/// Imports take one of the sandbox's two slots, which leaves one for faxes.
static ONE_AT_A_TIME: Mutex<()> = Mutex::const_new(());

/// A [`Document`] without the content of its pictures.
#[derive(Debug, Serialize, Deserialize)]
pub struct Converted {
    pub title: String,
    pub markdown: String,
    pub picture_count: usize,
    pub warnings: Vec<Warning>,
}

/// The pictures of a converted document. The next import waits until this is dropped.
#[derive(Debug)]
pub struct Pictures {
    sandbox: Sandbox,
    _turn: MutexGuard<'static, ()>,
}

impl Pictures {
    /// The content of `picture:number`.
    pub async fn read(&self, number: usize) -> Result<Vec<u8>, ErrorBody> {
        self.sandbox.read(&format!("picture-{number}")).await.map_err(refusal)
    }
}

/// The answer to a request whose document was not converted.
#[must_use]
pub fn refusal(error: Error) -> ErrorBody {
    match error {
        Error::Missing { package } => errors::converter_missing(package),
        Error::Unreadable(_) | Error::Failed { .. } => errors::document_unreadable(error),
        Error::Limit(limit) => errors::document_too_complex(limit),
        Error::Unavailable(error) => {
            tracing::error!(%error, "documents cannot be converted");
            errors::conversion_unavailable(error)
        }
    }
}

/// Reads an upload as an article's content. Dropping the future ends the child.
pub async fn convert(name: &str, payload: Payload) -> Result<(Converted, Pictures), ErrorBody> {
    let _place = UPLOADS
        .try_acquire()
        .map_err(|_| errors::conversion_unavailable("too many are waiting"))?;
    let sandbox = Sandbox::new().map_err(refusal)?;
    sandbox.write("name", name.as_bytes()).await.map_err(refusal)?;
    receive(payload, &sandbox).await?;
    let turn = ONE_AT_A_TIME.lock().await;
    let output = sandbox.run(Program::OWN, &["convert-document"]).await.map_err(refusal)?;
    let converted: Result<Converted, ErrorBody> =
        serde_json::from_slice(&output).map_err(errors::conversion_unavailable)?;
    Ok((converted?, Pictures { sandbox, _turn: turn }))
}

async fn receive(mut payload: Payload, sandbox: &Sandbox) -> Result<(), ErrorBody> {
    let of_disk = |error: io::Error| refusal(error.into());
    let mut file = tokio::fs::File::create(sandbox.path().join("input")).await.map_err(of_disk)?;
    let mut bytes = 0;
    while let Some(chunk) = payload.next().await {
        let chunk = chunk.map_err(|error| bad_request(&error))?;
        bytes += chunk.len();
        if bytes > FILE_BYTES_MAX {
            return Err(errors::body_too_large("a file", format!("{} MiB", FILE_BYTES_MAX >> 20)));
        }
        file.write_all(&chunk).await.map_err(of_disk)?;
    }
    file.flush().await.map_err(of_disk)
}

/// The child's side. Its working directory is the sandbox.
///
/// # Errors
/// The result cannot be written.
pub fn serve() -> anyhow::Result<()> {
    Ok(serde_json::to_writer(io::stdout().lock(), &read_input().map_err(refusal))?)
}

fn read_input() -> Result<Converted, Error> {
    let Document { title, markdown, pictures, warnings } =
        tandem_documents::read(&fs::read_to_string("name")?, &fs::read("input")?)?;
    if markdown.len() > TEXT_BYTES_MAX {
        return Err(Error::Limit(format!("{} MiB of text", TEXT_BYTES_MAX >> 20)));
    }
    for (number, picture) in pictures.iter().enumerate() {
        fs::write(format!("picture-{number}"), picture)?;
    }
    Ok(Converted { title, markdown, picture_count: pictures.len(), warnings: warnings.list() })
}
