//! Leads as a table that can be corrected and loaded again. The import knows a lead by `tandem_lead`, and ignores the
//! other columns with that prefix.

use jiff::Timestamp;
use rusqlite::Connection;
use tandem_protocol::error::ErrorBody;
use tandem_store::sheets::{FieldColumns, Head, Page, Row, Source, field_names};
use tandem_store::{Failure, all, json};

use super::filter::{LastAttempt, LeadFilter};
use super::view::{LeadView, LeadViews};
use crate::campaign::Campaign;
use crate::reports::readable::Wording;
use crate::reports::words::{CODES, LEAD_REASONS, LEAD_STATES};
use crate::settings::CampaignSettings;
use crate::word;

const FIRST: [&str; 6] = ["tandem_lead", "name", "phone", "reference", "time_zone", "consent"];
const LAST: [&str; 9] = [
    "tandem_list",
    "tandem_state",
    "tandem_attempts",
    "tandem_last_called",
    "tandem_outcome",
    "tandem_result",
    "tandem_reason",
    "tandem_reason_detail",
    "tandem_waits_until",
];

/// The matching leads of a campaign, by number. It has none that are added after its survey.
#[derive(Debug)]
pub struct LeadExport {
    campaign: Campaign,
    filter: LeadFilter,
    now: i64,
    wording: Option<Wording>,
    fields: FieldColumns,
    /// How many leads the survey has found, and the last one.
    count: usize,
    last: i64,
    /// The numbers up to which leads were surveyed, and sent.
    surveyed: i64,
    sent: i64,
}

impl LeadExport {
    /// Without a wording, the file has codes.
    #[must_use]
    pub fn new(campaign: Campaign, filter: LeadFilter, now: i64, wording: Option<Wording>) -> Self {
        let fields = FieldColumns::default();
        Self { campaign, filter, now, wording, fields, count: 0, last: 0, surveyed: 0, sent: 0 }
    }

    /// Looks at the next `limit` numbers in which the campaign has leads. Returns the matching leads, and the last of those numbers.
    fn next(
        &self,
        db: &Connection,
        after: i64,
        limit: usize,
    ) -> rusqlite::Result<Option<(Vec<i64>, i64)>> {
        let lists = self.filter.lists(db, self.campaign.number)?;
        let mut first_of = db.prepare_cached(
            "SELECT min(number) FROM campaign_lead INDEXED BY campaign_lead_by_list WHERE list = ?1 AND number > ?2",
        )?;
        let mut firsts = Vec::new();
        for (list, _) in lists {
            let first = first_of.query_row([list, after], |row| row.get::<_, Option<i64>>(0))?;
            firsts.extend(first.map(|first| (first, list)));
        }
        let Some((first, _)) = firsts.iter().min() else { return Ok(None) };
        let (until, mut numbers) = (first - 1 + limit as i64, Vec::new());
        for (_, list) in firsts.iter().filter(|(first, _)| *first <= until) {
            let within = (LastAttempt::Indexed, *list);
            numbers.extend(self.filter.in_list(db, within, (after, until), limit)?);
        }
        numbers.sort_unstable();
        Ok(Some((numbers, until)))
    }
}

impl Source for LeadExport {
    fn survey(&mut self, db: &Connection, limit: usize) -> Result<Option<Head>, Failure> {
        let Some((numbers, until)) = self.next(db, self.surveyed, limit)? else {
            let headings = FIRST.into_iter().chain(self.fields.names()).chain(LAST);
            return Ok(Some(Head::new("leads", headings).counting(self.count)));
        };
        let select = "SELECT fields FROM json_each(?1) CROSS JOIN campaign_lead ON number = value";
        for names in all(db, select, [json(&numbers)], |row| field_names(row, 0))? {
            self.fields.add(names)?;
        }
        (self.surveyed, self.count) = (until, self.count + numbers.len());
        self.last = numbers.last().copied().unwrap_or(self.last);
        Ok(None)
    }

    fn page(&mut self, db: &Connection, limit: usize) -> Result<Page, Failure> {
        let Some((numbers, until)) = self.next(db, self.sent, limit)? else { return Ok(Page::END) };
        self.sent = until;
        let (settings, mut rows) = (self.campaign.settings_with_retired(), Vec::new());
        let mut views = LeadViews::new(db, &self.campaign, self.now);
        for number in numbers.into_iter().filter(|number| *number <= self.last) {
            let Some(view) = views.get(number)? else { continue };
            let mut cells = row(view, &self.fields)?;
            if let Some(wording) = &self.wording {
                name_cells(&mut cells, &settings, wording);
            }
            rows.push(cells);
        }
        Ok(Page { rows, is_last: until >= self.last })
    }
}

/// Puts words in place of the codes in a lead's last cells. The headings stay, because the import knows the columns by them.
fn name_cells(cells: &mut [String], settings: &CampaignSettings, wording: &Wording) {
    if let [.., state, _, _, outcome, result, reason, detail, _] = cells {
        *state = wording.word(LEAD_STATES, state);
        *outcome = wording.word(CODES, outcome);
        *result = settings.result_label(result).to_owned();
        *reason = wording.word(LEAD_REASONS, reason).replace("{detail}", detail);
    }
}

fn row(view: LeadView, fields: &FieldColumns) -> Result<Row, ErrorBody> {
    let lead = view.lead;
    let time = |ms: Option<i64>| Some(Timestamp::from_second(ms? / 1_000).ok()?.to_string());
    let (code, detail, until) = view
        .reason
        .map(|reason| (Some(word(&reason.code)), reason.detail, reason.until_ms))
        .unwrap_or_default();
    let mut cells = vec![
        lead.number.to_string(),
        lead.name,
        lead.phones.join("; "),
        lead.reference.unwrap_or_default(),
        lead.zones,
        lead.consent.unwrap_or_default(),
    ];
    cells.extend(fields.cells(lead.fields)?);
    cells.extend([view.list_name, word(&lead.state), lead.attempts.to_string()]);
    cells.extend(
        [time(view.called_ms), view.outcome, view.result, code, detail, time(until)]
            .map(Option::unwrap_or_default),
    );
    Ok(cells)
}
