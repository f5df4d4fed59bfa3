//! Tables of customers over HTTP: a file comes in as a whole or not at all, and goes out.

use std::time::Duration;

use actix_web::{HttpResponse, web};
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::customer::{Customer, Edit, PART_BYTES_MAX, Reading};
use tandem_center::{CustomerId, Index};
use tokio::time::timeout;

use super::backend::Unavailable;
use super::body::whole;
use super::commands::require;
use super::customers::{done, note, reader, submit};
use super::error::{ErrorBody, ErrorCode};
use super::records::{FileFormat, not_written};
use super::routes::Who;
use super::server::Api;
use super::words::Role;
use crate::customers::export;
use crate::customers::import::{self, CUSTOMERS_MAX, ImportError};
use crate::customers::store::{self, Done, Kept, Wanted};

/// Bytes of a file. A hundred thousand customers have about ten million.
const FILE_BYTES_MAX: usize = 32 << 20;

/// How long reading a file and comparing it may take, and how long writing it.
const PATIENCE: Duration = Duration::from_secs(120);

/// The customers of a file are in memory while they are compared or written: one at a time, in or out.
static ONE_FILE: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

/// Bytes of the customers of a file that goes out, and how many are read at a time.
const EXPORTED_BYTES_MAX: usize = 256 << 20;
const READ_AT_ONCE: usize = 1_000;

/// What a file is.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ImportQuery {
    /// The encoding by its name, such as `windows-1252`, where it is neither Unicode nor GB18030.
    encoding: Option<String>,
    /// As for an edit.
    command: Option<String>,
}

/// What an import did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Imported {
    /// Customers that are new.
    pub added: u32,
    /// Customers that were there and are changed.
    pub changed: u32,
    /// Customers that were as the file says.
    pub unchanged: u32,
}

pub(super) async fn imported(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<ImportQuery>,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Supervisor)?;
    let bytes = whole(&who.0, payload, (FILE_BYTES_MAX, "a file")).await?;
    // Not before: how long that takes is up to whoever sends it.
    let _alone = timeout(PATIENCE, ONE_FILE.lock()).await.map_err(|_| Unavailable::Busy)?;
    let ImportQuery { encoding, command } = query.into_inner();
    // Compared with everything that is committed: else it would be refused in the end.
    let reader = reader(&api, true).await?;
    let numbering = api.config.numbering.clone();
    let plan = reader.ask_within(PATIENCE, move |from| {
        let file = (&*bytes, encoding.as_deref());
        import::plan(from, file, &numbering, || CustomerId(rand::random()))
    });
    let import::Plan { customers, unchanged } = plan.await??;
    let import: u64 = rand::random();
    let mut parts = 0;
    for customers in in_parts(customers) {
        let edit = Edit::Stage { import, part: parts, customers };
        submit(&api, &who.0, "part", edit).await?;
        parts += 1;
    }
    let edit = Edit::Import { import, parts };
    let (_, Done { added, changed }) = done(&api, &who.0, command, edit, PATIENCE).await?;
    Ok(HttpResponse::Ok().json(Imported { added, changed, unchanged }))
}

/// As few parts as the centre takes.
fn in_parts(customers: Vec<(Customer, Index)>) -> Vec<Vec<(Customer, Index)>> {
    let (mut parts, mut bytes) = (vec![Vec::new()], 0);
    for (customer, over) in customers {
        bytes += customer.bytes();
        if bytes > PART_BYTES_MAX {
            bytes = customer.bytes();
            parts.push(Vec::new());
        }
        parts.last_mut().expect("there is a first one").push((customer, over));
    }
    parts
}

/// What an exported file is.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CustomersExportQuery {
    /// CSV if nothing is said.
    format: FileFormat,
}

pub(super) async fn exported(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CustomersExportQuery>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Supervisor)?;
    let _alone = ONE_FILE.try_lock().map_err(|_| Unavailable::Busy)?;
    note(&api, &who.0, Reading::Export, "").await?;
    let format = query.format;
    let reader = reader(&api, false).await?;
    let file = reader.ask_within(PATIENCE, move |from| {
        let customers = all(from)?;
        Ok(customers.map(|customers| match format {
            FileFormat::Csv => Ok(export::csv(&customers).into_bytes()),
            FileFormat::Xlsx => export::xlsx(&customers),
        }))
    });
    let too_many = || {
        let message = "these are too many customers for a file; read them in pages";
        ErrorBody::new(ErrorCode::TooLarge, message)
    };
    let file = file.await?.ok_or_else(too_many)?.map_err(|error| not_written(&error))?;
    Ok(format.answer("customers", file))
}

/// All customers, unless they are too many for a file.
fn all(from: &Connection) -> rusqlite::Result<Option<Vec<Kept>>> {
    // Of one moment, however many questions it takes.
    let _moment = from.unchecked_transaction()?;
    let (mut all, mut bytes): (Vec<Kept>, _) = (Vec::new(), 0);
    loop {
        let after = all.last().map_or(0, |last| last.number);
        let more = store::find(from, &Wanted::All, (after, READ_AT_ONCE))?;
        if more.is_empty() {
            return Ok(Some(all));
        }
        bytes += more.iter().map(|kept| kept.customer.bytes()).sum::<usize>();
        all.extend(more);
        if all.len() > CUSTOMERS_MAX || bytes > EXPORTED_BYTES_MAX {
            return Ok(None);
        }
    }
}

impl From<ImportError> for ErrorBody {
    fn from(error: ImportError) -> Self {
        let code = match error {
            ImportError::TooMany => ErrorCode::TooLarge,
            ImportError::Sheet(_)
            | ImportError::NoNames
            | ImportError::Twice(_)
            | ImportError::Rows(_) => ErrorCode::BadRequest,
        };
        Self::new(code, error.to_string())
    }
}
