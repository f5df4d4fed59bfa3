//! Reads a form with files (RFC 7578).
//!
//! The fields are also read from a body that is too large or is refused, so that the visitor does not have to type them again.
//! For that the rest of such a body is received and dropped: a browser shows no answer before it has sent everything.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::future::ready;

use actix_web::http::header::CONTENT_TYPE;
use actix_web::web::{self, Bytes};
use actix_web::{FromRequest as _, dev};
use futures_util::{StreamExt as _, stream};
use tandem_api::errors::bad_request;
use tandem_api::routing::body::{Whole, whole_of};
use tandem_protocol::error::ErrorBody;

use crate::visit::Visit;

/// Bytes of the fields, which come before the files, and of the headers of all parts.
pub(crate) const FIELDS_BYTES_MAX: usize = 256 << 10;

/// Bytes that are received. After them the connection is closed.
const RECEIVED_BYTES_MAX: usize = 512 << 20;

/// Parts that are read.
const PARTS_MAX: usize = 200;

pub(crate) struct Upload {
    fields: BTreeMap<String, String>,
    /// Their names and contents.
    pub(crate) files: Vec<(String, Bytes)>,
    /// Whether the body was well-formed and was read to its end.
    pub(crate) is_complete: bool,
    /// What was kept. It counts against its network's share of memory until it is dropped.
    pub(crate) body: Whole,
}

impl Upload {
    /// Keeps at most so many bytes of the body.
    pub(crate) async fn read(
        visit: &Visit,
        payload: web::Payload,
        bytes_max: usize,
    ) -> Result<Self, ErrorBody> {
        let media_type = visit.request.headers().get(CONTENT_TYPE).and_then(|of| of.to_str().ok());
        let boundary = multer::parse_boundary(media_type.unwrap_or_default())
            .map_err(|error| bad_request(&error))?;
        let beginning = payload.scan(0, move |received: &mut usize, chunk| {
            let chunk = chunk.map(|bytes| {
                let room = bytes_max.saturating_sub(*received);
                *received += bytes.len();
                bytes.slice(..room.min(bytes.len()))
            });
            ready((*received <= RECEIVED_BYTES_MAX).then_some(chunk))
        });
        let mut beginning: dev::Payload = dev::Payload::Stream { payload: Box::pin(beginning) };
        let beginning = web::Payload::from_request(&visit.request, &mut beginning).await;
        let beginning = beginning.map_err(|error| bad_request(&error))?;
        let body = whole_of(visit.network(), beginning, (bytes_max, "a form")).await?;
        let mut upload =
            Self { fields: BTreeMap::new(), files: Vec::new(), is_complete: false, body };
        upload.is_complete = upload.parse(boundary).await.unwrap_or(false);
        Ok(upload)
    }

    /// It is empty if it is missing.
    pub(crate) fn field(&self, name: &str) -> &str {
        self.fields.get(name).map_or("", String::as_str)
    }

    /// Returns whether all parts were read.
    async fn parse(&mut self, boundary: String) -> multer::Result<bool> {
        let content = ready(Ok::<_, Infallible>(Bytes::copy_from_slice(&self.body)));
        let mut parts = multer::Multipart::new(stream::once(content), boundary);
        for _ in 0..PARTS_MAX {
            let Some(part) = parts.next_field().await? else { return Ok(true) };
            let (name, file) =
                (part.name().unwrap_or_default().to_owned(), part.file_name().map(file_name));
            let content = part.bytes().await?;
            match file {
                // Browsers send this if no file was chosen.
                Some(file) if file.is_empty() && content.is_empty() => (),
                Some(file) => self.files.push((if file.is_empty() { name } else { file }, content)),
                None if content.len() > FIELDS_BYTES_MAX => break,
                None => {
                    self.fields.insert(
                        name,
                        String::from_utf8_lossy(&content).trim().replace("\r\n", "\n"),
                    );
                }
            }
        }
        Ok(false)
    }
}

/// Without its folder, and without the marks of direction that would show "fdp.exe" as "exe.pdf".
fn file_name(sent: &str) -> String {
    let is_hidden = |of: char| {
        of.is_control() || matches!(of, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let name = sent.rsplit(['/', '\\']).next().unwrap_or_default().replace("%22", "\"");
    name.chars().filter(|of| !is_hidden(*of)).take(255).collect()
}
