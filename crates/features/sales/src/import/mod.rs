//! The import of past sales orders: its route, and the job that places them. Since version 6.

pub(crate) mod file;

use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::data::jobs::{self, Upload};
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::MaybeJob;
use tandem_api::routing::body::{RawBody, whole};
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::state::Api;
use tandem_campaigns::permissions::MANAGE_CAMPAIGNS;
use tandem_center::CustomerId;
use tandem_center::directory::Role;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::{Clock, FileOptions, FileReport, Import};
use tandem_store::jobs::{Job, NewJob, Next, Step};
use tandem_store::{Failure, Transaction};

use crate::command::NewSalesOrder;
use crate::{errors, placing};

const FILE: (usize, &str) = (8 << 20, "a file");

/// How long reading and checking a file may take.
const TIMEOUT: Duration = Duration::from_secs(120);

/// Orders of one step.
const STEP_ORDERS: usize = 25;

pub(crate) static ROUTES: &[Endpoint] =
    &[post("/api/v1/sales/import", "Adds the past sales orders of a spreadsheet", &import)
        .named("importSalesOrders")
        .needs(MANAGE_CAMPAIGNS)];

/// How to import a file of past sales orders. An order that comes again is skipped.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct SalesImportQuery {
    #[serde(flatten)]
    options: FileOptions,
    /// The time zone of its times; by default the centre's, or else UTC.
    zone: Option<String>,
    /// Answers 202 with the job as soon as it has started, instead of waiting for the result.
    background: bool,
    /// As for an edit.
    command: Option<String>,
}

/// The result of an import of sales orders, or its preview.
#[derive(Debug, Serialize, JsonSchema)]
struct SalesImported {
    /// The number of new orders.
    added: usize,
    /// The result for each sheet, column and row.
    file: FileReport,
}

async fn import(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<SalesImportQuery>,
    RawBody(payload): RawBody,
) -> Result<MaybeJob<SalesImported>, ErrorBody> {
    let SalesImportQuery { options, zone, background, command } = query.into_inner();
    let clock = Clock { zone: api.time_zone(zone.as_deref())?, now: api.backend.now().0 as i64 };
    let (bytes, numbering, is_preview) =
        (whole(&who, payload, FILE).await?, api.numbering(), options.preview);
    jobs::wait_for_earlier::<SalesImport>(&api).await?;
    let records = reader(&api, true).await?;
    let read = records.ask_within(TIMEOUT, move |db| {
        let mut file = Import::new(&bytes, options);
        let orders = file::orders(db, &mut file, &numbering, &clock);
        file.finish_query(orders)
    });
    let (orders, file) = read.await??;
    if !is_preview {
        let mut upload = Upload::new(&api, &who);
        for part in orders.chunks(STEP_ORDERS) {
            upload
                .add(&Vec::from_iter(part.iter().map(|order| (order, CustomerId(rand::random())))))
                .await?;
        }
        let job =
            upload.start(NewJob::of::<SalesImport>("", orders.len() as i64, &0), command).await?;
        if background {
            return jobs::accepted(&api, job).await;
        }
        jobs::wait::<SalesImport>(&api, job).await?;
    }
    Ok(MaybeJob::Done(SalesImported { added: orders.len(), file }))
}

/// The job. It stops at an order that the rules refuse despite the preview, and a repeated import goes on from there.
#[derive(Debug)]
pub(crate) struct SalesImport;

impl Job for SalesImport {
    const KIND: &str = "sales-import";
    const CAN_CANCEL: bool = false;
    const ROLE: Role = Role::Supervisor;
    /// The next part of the input.
    type Cursor = u32;
    type Output = ();

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        part: &mut u32,
    ) -> Result<Next<()>, Failure> {
        let orders: Option<Vec<(NewSalesOrder, CustomerId)>> = step.part(tx, *part)?;
        let Some(orders) = orders else { return Ok(Next::Done(())) };
        for (order, new_customer) in orders {
            let reference = order.reference.clone().unwrap_or_default();
            if let Err(error) = tx.atomically(|| placing::place(tx, order, new_customer, None))? {
                return Err(Failure::Noted(errors::sales_import_stopped(reference, error.message)));
            }
            step.done += 1;
        }
        *part += 1;
        Ok(Next::Continue)
    }
}
