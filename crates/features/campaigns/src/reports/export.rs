//! The tables of the reports as exports. Those of attempts and calls are read one campaign after the other, in spans of time.

use rusqlite::{Connection, OptionalExtension as _};
use tandem_store::Failure;
use tandem_store::sheets::{FieldColumns, Head, Kind, Page, Row, Source};

use super::compliance::whole_days;
use super::readable::Wording;
use super::results::CampaignGrouping;
use super::sheets::{self, CampaignSheet};
use super::{Period, Reported, calls};

/// One table of the reports.
#[derive(Debug)]
pub struct ReportExport {
    campaigns: Vec<Reported>,
    period: Period,
    sheet: CampaignSheet,
    by: CampaignGrouping,
    wording: Option<Wording>,
    /// The place of the campaign that is being read, and the time at which its next span begins.
    next: (usize, i64),
    fields: FieldColumns,
    count: usize,
    /// The headings for programs.
    headings: Row,
    /// The rows of a table of figures.
    figures: Vec<Row>,
}

impl ReportExport {
    /// Without a wording, the file is for programs.
    #[must_use]
    pub fn new(
        campaigns: Vec<Reported>,
        period: Period,
        (sheet, by): (CampaignSheet, CampaignGrouping),
        wording: Option<Wording>,
    ) -> Self {
        let (fields, count, headings, figures) = Default::default();
        let next = (0, i64::MIN);
        Self { campaigns, period, sheet, by, wording, next, fields, count, headings, figures }
    }

    /// The place of a campaign and its next span, which has about `limit` attempts and as many returned calls at most.
    fn advance(
        &mut self,
        db: &Connection,
        limit: usize,
    ) -> rusqlite::Result<Option<(usize, Period)>> {
        let (place, from) = self.next;
        let is_paged = matches!(self.sheet, CampaignSheet::Attempts | CampaignSheet::Calls);
        let Some(campaign) = self.campaigns.get(place).filter(|_| is_paged) else {
            return Ok(None);
        };
        // The same whole days as in the compliance report, so that its figures can be counted again from the attempts.
        let (first, end) = match self.sheet == CampaignSheet::Attempts {
            true => whole_days(&campaign.zone, self.period),
            false => self.period,
        };
        let (from, mut to) = (from.max(first), end);
        for table in ["campaign_attempt", "campaign_return"] {
            let mut select = db.prepare_cached(&format!(
                "SELECT started_ms + 1 FROM {table} WHERE campaign = ?1 AND started_ms >= ?2 AND started_ms < ?3
                 ORDER BY started_ms LIMIT 1 OFFSET ?4"
            ))?;
            let values = [campaign.number, from, to, limit as i64 - 1];
            to = select.query_row(values, |row| row.get(0)).optional()?.unwrap_or(to);
        }
        self.next = if to < end { (place, to) } else { (place + 1, i64::MIN) };
        Ok(Some((place, (from, to))))
    }

    /// The headings and these rows, in the reader's language.
    fn translated(&self, db: &Connection, mut rows: Vec<Row>) -> rusqlite::Result<(Row, Vec<Row>)> {
        rows.insert(0, self.headings.clone());
        if let Some(wording) = &self.wording {
            let of = (&self.campaigns[..], self.period);
            rows = wording.translate(db, of, (self.sheet, self.by), rows)?;
        }
        Ok((rows.remove(0), rows))
    }
}

impl Source for ReportExport {
    fn survey(&mut self, db: &Connection, limit: usize) -> Result<Option<Head>, Failure> {
        if let Some((place, span)) = self.advance(db, limit)? {
            let campaign = &self.campaigns[place];
            self.count += match self.sheet == CampaignSheet::Calls {
                true => calls::survey(db, campaign, span, &mut self.fields)?,
                false => sheets::count_attempts(db, campaign, span)?,
            };
            return Ok(None);
        }
        let mut table = sheets::table(db, &self.campaigns, self.period, self.sheet, self.by)?;
        (self.headings, self.next) = (table.remove(0), (0, i64::MIN));
        self.headings.extend(self.fields.names().map(str::to_owned));
        let (headings, figures) = self.translated(db, table)?;
        self.figures = figures;
        let head = Head::new(&self.sheet.file_name(), headings).counting(self.count);
        let numbers = if self.wording.is_some() { calls::READABLE_NUMBERS } else { calls::NUMBERS };
        Ok(Some(match self.sheet == CampaignSheet::Calls {
            true => head.with(Kind::Minute, calls::TIMES).with(Kind::Number, numbers),
            false => head,
        }))
    }

    fn page(&mut self, db: &Connection, limit: usize) -> Result<Page, Failure> {
        let Some((place, span)) = self.advance(db, limit)? else {
            return Ok(Page { rows: std::mem::take(&mut self.figures), is_last: true });
        };
        let campaign = &self.campaigns[place];
        let rows = match self.sheet == CampaignSheet::Calls {
            true => calls::rows(db, campaign, span, &self.fields, self.wording.as_ref())?,
            false => sheets::attempt_rows(db, campaign, span)?,
        };
        Ok(Page { rows: self.translated(db, rows)?.1, is_last: false })
    }
}
