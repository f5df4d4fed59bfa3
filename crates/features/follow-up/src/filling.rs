//! Fills a list from its source, page by page, through the checks of a file. Also makes the preview.
//!
//! A page and its cursor are one command, which names the source's turn, so a second job leader adds nothing twice.
//! Every row is remembered by a digest, so a later pass takes only the new ones.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rusqlite::{Connection, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tandem_campaigns::campaign::Campaign;
use tandem_campaigns::consent::{ConsentValue, words};
use tandem_campaigns::events;
use tandem_campaigns::leads::{self, NewLead};
use tandem_campaigns::lists::plan::{self, CheckedRow, LeadBody, Target};
use tandem_campaigns::lists::report::{ListCounts, ListReport, RowSkipReason};
use tandem_campaigns::lists::{ROWS_MAX, job};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_store::{Failure, Transaction, json};

use crate::command::FollowUpCommand;
use crate::context::{Context, Log, Records};
use crate::postgres::Table;
use crate::source::{self, Cursor, ListSource, Source, SourceOrigin, SourceState};
use crate::{MINUTE_MS, errors, records};

/// Rows that are read, and written by one command.
pub(crate) const PAGE_ROWS: usize = 100;

/// A command takes no further row once it has so many bytes of leads.
const COMMAND_BYTES: usize = 128 << 10;

/// A preview stops after so many rows or so much time, and says so.
const PREVIEW_ROWS: usize = 2_000;
const PREVIEW_TIME: Duration = Duration::from_secs(5);
const PROBLEMS_MAX: usize = 20;

/// A row of a source, not yet checked.
#[derive(Debug)]
pub(crate) struct SourceRow {
    pub(crate) key: String,
    /// The row counts as new when this changes.
    pub(crate) occasion: Option<String>,
    pub(crate) lead: LeadBody,
}

impl SourceRow {
    /// An invalid row is remembered with its content, so that it is taken once somebody has corrected it.
    fn digest(&self, is_invalid: bool) -> String {
        let hash =
            Sha256::digest(json(&(&self.key, &self.occasion, is_invalid.then_some(&self.lead))));
        hex::encode(&hash[..16])
    }
}

/// Some rows of a source.
#[derive(Debug)]
pub(crate) struct Page {
    pub(crate) rows: Vec<SourceRow>,
    pub(crate) next: Cursor,
    /// Whether it ends a pass.
    pub(crate) is_last: bool,
}

impl Page {
    /// A page of a source whose next pass starts at the beginning.
    pub(crate) fn of_pass(rows: Vec<SourceRow>, next: Cursor, is_last: bool) -> Self {
        Self { rows, next: if is_last { Cursor::default() } else { next }, is_last }
    }
}

/// The new rows of a page, as they go into the log.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CheckedPage {
    turn: i64,
    rows: Vec<NewRow>,
    counts: ListCounts,
    next: Cursor,
    is_last: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct NewRow {
    digest: String,
    key: String,
    lead: Result<NewLead, RowSkipReason>,
}

/// Reads the pages of one source.
struct Pages {
    definition: Arc<ListSource>,
    context: Arc<Context>,
    table: Option<Table>,
}

impl Pages {
    async fn open(context: &Context, definition: &ListSource) -> Result<Self, ErrorBody> {
        let mut table = None;
        if let SourceOrigin::Database(from) = &definition.from {
            table = Some(Table::open(context, from).await?);
        }
        Ok(Self {
            definition: Arc::new(definition.clone()),
            context: Arc::new(context.clone()),
            table,
        })
    }

    async fn read(
        &mut self,
        records: &(impl Records + ?Sized),
        cursor: Cursor,
    ) -> Result<Page, ErrorBody> {
        if let Some(table) = &mut self.table {
            return table.page(&cursor, &self.context.numbering).await;
        }
        let (definition, context) = (Arc::clone(&self.definition), Arc::clone(&self.context));
        let page =
            records.query(move |db| match read_records(db, &definition, &cursor, &context) {
                Ok(page) => Ok(Ok(page)),
                Err(Failure::Refused(error) | Failure::Noted(error)) => Ok(Err(error)),
                Err(Failure::Store(error)) => Err(error),
            });
        page.await?
    }

    /// The checks of a file, for a campaign with this time zone.
    fn checker(&self, campaign: i64, zone: &str) -> Checker {
        let (definition, context) = (Arc::clone(&self.definition), Arc::clone(&self.context));
        Checker { definition, context, campaign, zone: zone.to_owned() }
    }
}

fn read_records(
    db: &Connection,
    source: &ListSource,
    cursor: &Cursor,
    context: &Context,
) -> Result<Page, Failure> {
    match &source.from {
        SourceOrigin::Customers(from) => records::customers(db, from, cursor, context.now),
        SourceOrigin::MissedCalls(from) => Ok(records::missed_calls(db, from, cursor, context)?),
        SourceOrigin::WorkOrders(from) => Ok(records::work_orders(
            db,
            from,
            cursor,
            (context.now, source.every_seconds.is_some()),
        )?),
        SourceOrigin::Database(from) => Err(errors::source_database_unknown(&from.database).into()),
    }
}

struct Checker {
    definition: Arc<ListSource>,
    context: Arc<Context>,
    campaign: i64,
    zone: String,
}

impl Checker {
    fn check(
        &self,
        db: &Connection,
        rows: &[SourceRow],
    ) -> rusqlite::Result<(ListReport, Vec<CheckedRow>)> {
        let target = Target {
            campaign: self.campaign,
            zone: &self.zone,
            numbering: &self.context.numbering,
            country_code: "",
            allow_unknown_numbers: self.definition.allow_unknown_numbers,
        };
        let for_all = self.definition.consent.as_deref().map(words::vouched);
        let leads = rows.iter().map(|row| LeadBody {
            consent: row.lead.consent.clone().or_else(|| for_all.clone()),
            reference: Some(row.key.clone()),
            ..row.lead.clone()
        });
        plan::of_rows(db, target, self.definition.repeats(), leads.collect())
    }

    /// Checks the rows that the list has not had. If they are too large for one command, the cursor stays `at` its place.
    fn check_new(
        &self,
        db: &Connection,
        (list, turn, at): (i64, i64, Cursor),
        Page { rows, mut next, mut is_last }: Page,
    ) -> rusqlite::Result<CheckedPage> {
        let mut is_known = db
            .prepare_cached("SELECT 1 FROM follow_up_row WHERE list = ?1 AND digest IN (?2, ?3)")?;
        let (mut new, mut bytes) = (Vec::new(), 0);
        for row in rows {
            if bytes >= COMMAND_BYTES {
                (next, is_last) = (at, false);
                break;
            }
            if !is_known.exists((list, row.digest(false), row.digest(true)))? {
                bytes += json(&row.lead).len();
                new.push(row);
            }
        }
        let (report, checked) = self.check(db, &new)?;
        let rows = new.into_iter().zip(checked).map(|(row, lead)| {
            let lead = lead.map_err(|(reason, _)| reason);
            NewRow { digest: row.digest(lead == Err(RowSkipReason::Invalid)), key: row.key, lead }
        });
        Ok(CheckedPage { turn, rows: rows.collect(), counts: report.counts, next, is_last })
    }
}

/// Reads a source from its cursor to its end, or until somebody else has changed it.
pub async fn read(
    log: &(impl Log + ?Sized),
    context: &Context,
    source: &Source,
) -> Result<(), ErrorBody> {
    let mut pages = Pages::open(context, &source.definition).await?;
    let (list, mut turn, mut cursor) = (source.list, source.turn, source.cursor.clone());
    loop {
        let page = pages.read(log, cursor.clone()).await?;
        let checker = pages.checker(source.campaign, &source.zone);
        let page = log.query(move |db| checker.check_new(db, (list, turn, cursor), page)).await?;
        let is_last = page.is_last;
        cursor = page.next.clone();
        // A pass that finds nothing goes into the log once a minute, to show that the source works.
        let is_quiet = turn == source.turn
            && cursor == source.cursor
            && source.read_ms.is_some_and(|read| context.now - read < MINUTE_MS);
        if !page.rows.is_empty() || is_last && !is_quiet {
            if log.commit(FollowUpCommand::AddPage { list, page: Box::new(page) }).await? == 0 {
                return Ok(());
            }
            turn += 1;
        }
        if is_last {
            return Ok(());
        }
    }
}

/// Adds a page's rows, unless the source has moved on. Duplicates and forbidden numbers are looked for again.
pub(crate) fn add_page(
    tx: &Transaction<'_>,
    list: i64,
    page: CheckedPage,
) -> Result<bool, Failure> {
    let CheckedPage { turn, rows, mut counts, next, is_last } = page;
    let is_current = |source: &Source| source.turn == turn && source.reads();
    let Some(mut source) = source::get(tx.db, list)?.filter(is_current) else { return Ok(false) };
    if source.counts.rows + counts.rows > ROWS_MAX {
        return Err(errors::source_too_many_rows(ROWS_MAX).into());
    }
    for NewRow { digest, key, mut lead } in rows {
        if let Ok(new) = &lead
            && let Some(reason) =
                job::recheck(tx.db, source.campaign, new, source.definition.repeats())?
        {
            counts.loaded -= 1;
            *counts.skipped(reason) += 1;
            lead = Err(reason);
        }
        let writes = source.definition.writes(lead.is_ok());
        let (number, key, skipped) = match lead {
            Ok(lead) => (Some(leads::insert(tx, list, &lead)?), None, None),
            Err(reason) => (None, Some(key), Some(word(&reason))),
        };
        // A caller who was turned away by two queues in one call has two rows with one key.
        tx.run(
            "INSERT OR IGNORE INTO follow_up_row (list, digest, lead, key, skipped, writes, changes) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
            params![list, digest, number, key, skipped, writes, writes && number.is_none()],
        )?;
    }
    if counts.loaded > 0 {
        events::progress(tx, source.campaign)?;
    }
    source.counts.include(&counts);
    if is_last {
        let is_continuous = source.definition.every_seconds.is_some();
        source.state = if is_continuous { SourceState::Watching } else { SourceState::Done };
        source.read_ms = Some(tx.at);
    }
    tx.run(
        "UPDATE follow_up_source SET turn = turn + 1, cursor = ?2, state = ?3, read_ms = ?4, counts = ?5 WHERE list = ?1",
        params![list, json(&next), word(&source.state), source.read_ms, json(&source.counts)],
    )?;
    Ok(true)
}

/// What a source would add now.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct SourcePreview {
    /// The rows, counted by outcome.
    pub counts: ListCounts,
    /// A sentence for each count that needs one.
    pub notes: Vec<String>,
    /// The same in Chinese.
    pub notes_zh: Vec<String>,
    /// The first 20 rows that would be skipped.
    pub problems: Vec<SourceProblem>,
    /// The first ten leads.
    pub first: Vec<LeadBody>,
    /// The consent values that are neither a known yes nor a known no.
    pub consent_values: Vec<ConsentValue>,
    /// Whether the source has more rows than were read: 2,000, or what five seconds allow.
    pub is_partial: bool,
}

/// A row that would be skipped.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct SourceProblem {
    /// Its key.
    pub key: String,
    /// Why.
    pub reason: RowSkipReason,
    /// The details. A line is a position among the rows that were read.
    pub error: ErrorBody,
}

/// Reads the first page, so that a source with a wrong name or value is refused at once.
pub async fn try_out(
    records: &(impl Records + ?Sized),
    context: &Context,
    source: &ListSource,
) -> Result<(), ErrorBody> {
    if let SourceOrigin::WorkOrders(from) = &source.from {
        records::check_types(&records.query(records::order_types).await?, from)?;
    }
    let mut pages = Pages::open(context, source).await?;
    let parts =
        if let SourceOrigin::Customers(from) = &source.from { from.segments.len() } else { 0 };
    for major in 0..parts.max(1) as i64 {
        pages.read(records, Cursor { major, ..Cursor::default() }).await?;
    }
    Ok(())
}

/// Reads and checks the first rows of a source, and changes nothing.
pub async fn preview(
    records: &(impl Records + ?Sized),
    context: &Context,
    campaign: &Campaign,
    source: &ListSource,
) -> Result<SourcePreview, ErrorBody> {
    let (began, mut pages) = (Instant::now(), Pages::open(context, source).await?);
    let (mut rows, mut cursor) = (Vec::new(), Cursor::default());
    let is_partial = loop {
        let page = pages.read(records, cursor).await?;
        rows.extend(page.rows);
        cursor = page.next;
        if page.is_last || rows.len() >= PREVIEW_ROWS || began.elapsed() >= PREVIEW_TIME {
            break !page.is_last;
        }
    };
    let settings = &campaign.settings;
    let checker = pages.checker(campaign.number, &settings.time_zone);
    let checked = records.query(move |db| Ok((checker.check(db, &rows)?, rows)));
    let ((ListReport { counts, first, consent_values, .. }, checked), rows) = checked.await?;
    let problems = rows.iter().zip(checked).filter_map(|(row, lead)| {
        let (reason, error) = lead.err()?;
        Some(SourceProblem { key: row.key.clone(), reason, error })
    });
    let problems = problems.take(PROBLEMS_MAX).collect();
    let [notes, notes_zh] = counts.notes(&settings.time_zone, settings.needs_consent());
    Ok(SourcePreview { counts, notes, notes_zh, problems, first, consent_values, is_partial })
}
