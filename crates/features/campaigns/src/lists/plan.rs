//! Checks the rows of a list against the numbering plans, the campaign and the do-not-call list, and prepares the input
//! of the job that loads them. Writes nothing, so it is also the preview.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::numbering::Numbering;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::cells::is_placeholder;
use tandem_sheets::{Import, Meaning, Outcome, Row, Table};
use tandem_store::{Failure, json, of_json};

use super::doubts::{Doubts, with_name_remark};
use super::job::{self, LeadUpdate, Part, Repeats};
use super::parts::{Parts, STEP_NUMBERS, size};
use super::report::RowSkipReason::{AlreadyInCampaign, DoNotCall, Duplicate, Finished, Invalid};
use super::report::{ListCounts, ListReport, RowSkipReason, Skipped};
use super::updates::{ExistingLeads, Updates};
use super::{ROWS_MAX, columns, errors, table, zones};
use crate::calling_rules::{RegionalRules, consent_region};
use crate::consent::Tally;
use crate::consent::words::{self, Reading};
use crate::leads::NewLead;
use crate::numbers::{CheckedNumber, Numbers};
use crate::{do_not_call, regions};

/// Numbers and further fields of one lead. A row with more is skipped.
const PHONES_MAX: usize = 10;
pub(super) const FIELDS_MAX: usize = 40;

/// Bytes of a job's input, which this node holds in memory. A larger list is refused.
const INPUT_BYTES_MAX: usize = 384 << 20;

/// Characters of each text of a lead. A row with a longer one is reported.
const TEXT_CHARACTERS_MAX: usize = 1_024;

/// Leads that a report shows.
pub(super) const FIRST: usize = 10;

/// VICIdial's system statuses, as its `MySQL_AST_CREATE_tables.sql` defines them. Others, such as NEW, NA or B, are called.
const FINISHED: [&str; 9] = ["SALE", "XFER", "NI", "DEC", "NP", "DC", "ADC", "AFAX", "MLINAT"];
const CALLBACK: [&str; 3] = ["CALLBK", "CBHOLD", "QCFAIL"];

/// A person to call.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LeadBody {
    /// Up to ten numbers, in the order in which they are tried.
    pub phones: Vec<String>,
    /// The person's name.
    #[serde(default)]
    pub name: String,
    /// IANA time zones, comma-separated. They are added to those of the numbers.
    pub time_zone: Option<String>,
    /// The evidence of consent, such as `web form 2026-03-01`. Put `yes:` before evidence in your own words.
    pub consent: Option<String>,
    /// The person's key in your own system.
    pub reference: Option<String>,
    /// Up to 40 texts for agents and flows. Their names consist of small letters, digits and underscores.
    #[serde(default)]
    pub fields: BTreeMap<String, String>,
}

/// What rows are checked against.
#[derive(Clone, Copy, Debug)]
pub struct Target<'a> {
    /// The campaign.
    pub campaign: i64,
    /// Its time zone, for leads that have no other.
    pub zone: &'a str,
    /// How numbers are written.
    pub numbering: &'a Numbering,
    /// Put before numbers of a file that begin with neither + nor 0. May be empty.
    pub country_code: &'a str,
    /// Whether numbers are loaded that their country's numbering plan does not have.
    pub allow_unknown_numbers: bool,
}

/// A checked list.
#[derive(Debug, Default)]
pub struct Plan {
    /// What will become of the rows.
    pub report: ListReport,
    /// The job's input, as JSON.
    pub parts: Vec<String>,
}

/// Checks a CSV file or workbook.
pub fn of_file(
    db: &Connection,
    target: Target<'_>,
    existing: ExistingLeads,
    file: &mut Import<'_>,
) -> Result<Plan, Failure> {
    let (mut planner, mut columns) = (Planner::new(db, target, existing)?, Vec::new());
    let layout = table::ListLayout::<true> { updates: existing != ExistingLeads::Skip };
    file.read(&layout, |table, row, checked| {
        if planner.skipped.enter(table) {
            (columns, planner.is_vicidial) = (columns::describe(table), table::is_vicidial(table));
            planner.report.columns.extend_from_slice(&columns);
            planner.updates.shape = table::Shape::of(table, &columns);
        }
        let lead = table::lead(table, &columns, row, (target.numbering, target.country_code));
        let must_stay = checked.is_err()
            && lead.as_ref().is_ok_and(|lead| {
                words::of_lead(lead.consent.as_deref(), &lead.fields).0 >= Reading::Objects
            });
        if checked.is_err()
            && !must_stay
            && let Ok(lead) = &lead
        {
            planner.note_doubts(lead)?;
        }
        planner
            .add(if must_stay { lead } else { checked.map_err(|fault| fault.error).and(lead) }, row)
    })?;
    planner.finish()
}

/// Checks leads that a program has sent. Their lines are their positions, from 1.
pub fn of_leads(
    db: &Connection,
    target: Target<'_>,
    existing: ExistingLeads,
    leads: Vec<LeadBody>,
) -> Result<Plan, Failure> {
    let mut planner = Planner::new(db, target, existing)?;
    planner.skipped.table = Table {
        headings: ["phone", "name", "reference"].map(str::to_owned).into(),
        meanings: vec![Meaning::Phone, Meaning::Name, Meaning::Reference],
        ..Table::default()
    };
    for (line, lead) in (1..).zip(leads) {
        let reference = lead.reference.clone().unwrap_or_default();
        let cells = vec![lead.phones.join("; "), lead.name.clone(), reference];
        planner.add(Ok(lead), &Row { line, cells })?;
    }
    planner.finish()
}

/// A row as a lead, or why it is none.
pub type CheckedRow = Result<NewLead, (RowSkipReason, ErrorBody)>;

/// Checks some rows of a source that is read in pages. The report has only `counts`, `first` and `consent_values`.
pub fn of_rows(
    db: &Connection,
    target: Target<'_>,
    repeats: Repeats,
    rows: Vec<LeadBody>,
) -> rusqlite::Result<(ListReport, Vec<CheckedRow>)> {
    let mut planner = Planner { repeats, ..Planner::new(db, target, ExistingLeads::Skip)? };
    let checked =
        (1..).zip(rows).map(|(line, lead)| planner.count(Ok(with_name_remark(lead)), line));
    let checked = checked.collect::<Result<_, _>>()?;
    Ok((ListReport { consent_values: planner.unclear.finish(), ..planner.report }, checked))
}

/// Checks the sizes, numbers and zones of an edited lead. Unlike a row, it is refused for one wrong number.
pub fn of_edit(
    db: &Connection,
    target: Target<'_>,
    number: i64,
    lead: LeadBody,
) -> rusqlite::Result<Result<NewLead, ErrorBody>> {
    let (mut planner, old) =
        (Planner::new(db, target, ExistingLeads::Skip)?, crate::leads::get(db, number)?);
    let named = lead.time_zone.clone().unwrap_or_default();
    Ok(planner.check_edit(lead).and_then(|mut new| {
        if let Some(old) = &old {
            new.zones = planner.corrected_zones(old, &new, Some(&named))?;
        }
        Ok(new)
    }))
}

/// Why a row is skipped.
pub(super) type Skip = (RowSkipReason, ErrorBody);

/// The numbers of a row.
#[derive(Default)]
pub(super) struct Phones {
    /// Those that may be called. At least one.
    pub(super) phones: Vec<String>,
    zones: BTreeSet<String>,
    /// Why the others are left out.
    pub(super) dropped: Vec<ErrorBody>,
}

impl Phones {
    fn add(&mut self, number: CheckedNumber) {
        if !self.phones.contains(&number.phone) {
            self.phones.push(number.phone);
            self.zones.extend(number.zones);
        }
    }
}

pub(super) struct Planner<'a> {
    pub(super) db: &'a Connection,
    pub(super) target: Target<'a>,
    regional: Vec<RegionalRules>,
    is_vicidial: bool,
    repeats: Repeats,
    pub(super) numbers: Numbers<'a>,
    /// The line of each number so far.
    pub(super) seen: HashMap<String, usize>,
    /// The lines that give consent, or may turn out to.
    consenting: BTreeSet<usize>,
    /// Numbers whose status puts them on the do-not-call list.
    pub(super) forbidden: BTreeSet<String>,
    pub(super) new_leads: Parts<NewLead>,
    pub(super) updated_leads: Parts<LeadUpdate>,
    skipped: Skipped,
    pub(super) unclear: Tally,
    pub(super) doubts: Doubts,
    pub(super) report: ListReport,
    pub(super) updates: Updates<'a>,
}

impl<'a> Planner<'a> {
    fn new(
        db: &'a Connection,
        target: Target<'a>,
        existing: ExistingLeads,
    ) -> rusqlite::Result<Self> {
        let regional = "SELECT coalesce(max(settings -> '$.rules.regions'), '[]') FROM campaign WHERE number = ?1";
        Ok(Self {
            db,
            target,
            regional: db.query_row(regional, [target.campaign], |row| of_json(row, 0))?,
            is_vicidial: false,
            repeats: Repeats::Never,
            numbers: Numbers::new(target.numbering),
            seen: HashMap::new(),
            consenting: BTreeSet::new(),
            forbidden: BTreeSet::new(),
            new_leads: Parts::new(Part::Leads),
            updated_leads: Parts::new(Part::Updates),
            skipped: Skipped::default(),
            unclear: Tally::default(),
            doubts: Doubts::new(),
            report: ListReport::default(),
            updates: Updates::new(db, target.campaign, existing)?,
        })
    }

    fn add(&mut self, lead: Result<LeadBody, ErrorBody>, row: &Row) -> Result<Outcome, Failure> {
        if self.report.counts.rows >= ROWS_MAX {
            return Err(errors::list_too_many_rows(ROWS_MAX).into());
        }
        if self.new_leads.bytes + self.updated_leads.bytes > INPUT_BYTES_MAX {
            return Err(errors::list_too_large(INPUT_BYTES_MAX >> 20).into());
        }
        let lead = lead.map(with_name_remark);
        let read = lead.as_ref().ok().cloned();
        match self.keep(lead, row)? {
            Ok(()) => Ok(Outcome::Accepted),
            Err((reason, error)) => {
                if let Some(read) = read.filter(|_| reason != DoNotCall) {
                    self.note_doubts(&read)?;
                }
                self.skipped.add(row, &error);
                Ok(if reason == Invalid {
                    Outcome::Refused(error.into())
                } else {
                    Outcome::Skipped(error)
                })
            }
        }
    }

    /// Adds a row to the job's input, as an update or as a new lead.
    fn keep(
        &mut self,
        lead: Result<LeadBody, ErrorBody>,
        row: &Row,
    ) -> rusqlite::Result<Result<(), Skip>> {
        if let Ok(lead) = &lead
            && let Some(correction) =
                self.correct(lead, self.updates.shape.lead_number(row), row.line)?
        {
            self.report.counts.rows += 1;
            match correction {
                Ok(Some(update)) => {
                    self.updated_leads.add(update.data.as_ref().map_or((1, 0), size), update);
                }
                Ok(None) => {}
                Err(skip) => {
                    *self.report.counts.skipped(skip.0) += 1;
                    return Ok(Err(skip));
                }
            }
            return Ok(Ok(()));
        }
        Ok(self.count(lead, row.line)?.map(|lead| self.new_leads.add(size(&lead), lead)))
    }

    /// Checks a new lead, and enters it in the report.
    fn count(
        &mut self,
        lead: Result<LeadBody, ErrorBody>,
        line: usize,
    ) -> rusqlite::Result<CheckedRow> {
        self.report.counts.rows += 1;
        let judged = match lead {
            Ok(lead) => self.judge(lead, line)?,
            Err(error) => Err((Invalid, error)),
        };
        match &judged {
            Ok(lead) => {
                self.report.counts.loaded += 1;
                if self.report.first.len() < FIRST {
                    let NewLead { phones, name, zones, consent, fields, reference } = lead.clone();
                    let time_zone = Some(zones.join(","));
                    let first = LeadBody { phones, name, time_zone, consent, reference, fields };
                    self.report.first.push(first);
                }
            }
            Err((reason, _)) => *self.report.counts.skipped(*reason) += 1,
        }
        Ok(judged)
    }

    fn judge(&mut self, mut lead: LeadBody, line: usize) -> rusqlite::Result<CheckedRow> {
        lead.consent = lead.consent.map(words::stored);
        let (reading, value) = words::of_lead(lead.consent.as_deref(), &lead.fields);
        // Before any other check: a flaw in the row must not lose the request.
        if reading == Reading::DoNotCall || words::is_do_not_call(value) {
            return Ok(Err(self.forbid(&lead)));
        }
        let says_no = reading == Reading::No && !is_placeholder(value);
        if reading == Reading::Objects || says_no && self.had_consent(&lead)? {
            self.note_refusal(&lead, line);
            return Ok(Err((DoNotCall, errors::lead_has_refused(format!("{value:.64}")))));
        }
        if let Some(status) = self.final_status(&lead) {
            return Ok(Err((Finished, errors::lead_status_final(status))));
        }
        if let Err(error) = check_sizes(&lead) {
            return Ok(Err((Invalid, error)));
        }
        let mut checked = match self.check_phones(&lead.phones)? {
            Ok(checked) => checked,
            Err(skip) => return Ok(Err(skip)),
        };
        if let Err(error) = self.add_stated_zones(&lead, &mut checked) {
            return Ok(Err((Invalid, error)));
        }
        let first = &checked.phones[0];
        if let Some(&line) = self.seen.get(first) {
            return Ok(Err((Duplicate, errors::lead_duplicate(line))));
        }
        if job::is_in_campaign(self.db, self.target.campaign, first, self.repeats)? {
            return Ok(Err((AlreadyInCampaign, errors::lead_already_in_campaign())));
        }
        self.note_dropped(&checked.dropped, line);
        self.note_state(&lead.fields, first, line);
        let inherited = self.inherited(&lead, &checked.phones)?;
        lead.fields.extend(inherited);
        self.note_lead(&checked.phones, &lead.fields, lead.consent.as_deref(), line)?;
        let counts = &mut self.report.counts;
        counts.without_time_zone += u32::from(checked.zones.is_empty());
        counts.several_time_zones += u32::from(checked.zones.len() > 1);
        counts.callbacks +=
            u32::from(self.is_vicidial && CALLBACK.contains(&status(&lead).as_str()));
        counts.called_before += u32::from(self.is_vicidial && called_count(&lead.fields) > 0);
        let consent = lead
            .consent
            .filter(|text| reading != Reading::No || words::read(text) == Reading::Unclear);
        Ok(Ok(self.new_lead(LeadBody { consent, ..lead }, checked)))
    }

    fn new_lead(&self, lead: LeadBody, Phones { phones, zones, .. }: Phones) -> NewLead {
        let LeadBody { name, consent, reference, fields, .. } = lead;
        let (name, zones) = (one_line(&name), self.or_campaign_zone(zones));
        NewLead { phones, name, zones, consent, fields, reference }
    }

    fn check_edit(&mut self, mut lead: LeadBody) -> Result<NewLead, ErrorBody> {
        lead.consent = lead.consent.map(words::stored);
        check_sizes(&lead)?;
        let mut checked = Phones::default();
        for written in &lead.phones {
            checked.add(self.check(written)?);
        }
        self.add_stated_zones(&lead, &mut checked)?;
        Ok(self.new_lead(lead, checked))
    }

    pub(super) fn check_phones(
        &mut self,
        phones: &[String],
    ) -> rusqlite::Result<Result<Phones, Skip>> {
        let (mut checked, mut is_forbidden) = (Phones::default(), false);
        for written in phones {
            match self.check(written) {
                Ok(CheckedNumber { phone, .. }) if self.is_forbidden(&phone)? => {
                    is_forbidden = true;
                    checked.dropped.push(errors::lead_number_forbidden(phone));
                }
                Ok(number) => checked.add(number),
                Err(error) => checked.dropped.push(error),
            }
        }
        Ok(if !checked.phones.is_empty() {
            Ok(checked)
        } else if is_forbidden {
            Err((DoNotCall, errors::lead_not_to_be_called()))
        } else {
            Err((
                Invalid,
                checked.dropped.into_iter().next().unwrap_or_else(errors::lead_without_number),
            ))
        })
    }

    pub(super) fn note_dropped(&mut self, dropped: &[ErrorBody], line: usize) {
        for error in dropped {
            self.skipped.mention(line, error, Some("the lead has another number"));
        }
        self.report.counts.numbers_dropped += dropped.len() as u32;
    }

    /// Only North America has rules by state in the presets.
    pub(super) fn note_state(
        &mut self,
        fields: &BTreeMap<String, String>,
        phone: &str,
        line: usize,
    ) {
        if let Some(state) = regions::stated(fields).filter(|_| phone.starts_with("+1"))
            && regions::stated_zones(state, phone).is_empty()
        {
            self.skipped.mention(
                line,
                &errors::lead_state_unknown(format!("{state:.64}")),
                Some("the lead is loaded"),
            );
        }
    }

    /// Remembers an accepted row's numbers and consent.
    pub(super) fn note_lead(
        &mut self,
        phones: &[String],
        fields: &BTreeMap<String, String>,
        consent: Option<&str>,
        line: usize,
    ) -> rusqlite::Result<()> {
        for phone in phones {
            self.seen.entry(phone.clone()).or_insert(line);
        }
        let has_consent = self.unclear.add_lead(self.db, self.target.campaign, consent, fields)?;
        let reading = words::of_lead(consent, fields).0;
        self.consenting.extend((reading < Reading::No).then_some(line));
        self.report.counts.without_consent += u32::from(!has_consent);
        if !has_consent && !self.regional.is_empty() {
            let region = consent_region(&self.regional, regions::stated(fields), &phones[0]);
            self.report.counts.without_regional_consent += u32::from(region.is_some());
        }
        Ok(())
    }

    /// Whether an earlier row or an open lead gives consent for this lead's first number.
    pub(super) fn had_consent(&self, lead: &LeadBody) -> rusqlite::Result<bool> {
        let first = lead.phones.iter().find_map(|phone| self.numbers.e164(phone).ok());
        let Some(phone) = first else { return Ok(false) };
        let Some(line) = self.seen.get(&phone) else {
            return crate::consent::is_given(self.db, self.target.campaign, &phone);
        };
        Ok(self.consenting.contains(line))
    }

    /// Lists the numbers of a row with an opt-out, or a later file would load them.
    fn note_refusal(&mut self, lead: &LeadBody, line: usize) {
        for phone in lead.phones.iter().filter_map(|phone| self.numbers.e164(phone).ok()) {
            self.forbidden.insert(phone.clone());
            self.seen.entry(phone).or_insert(line);
        }
    }

    /// Notes a row's numbers for the do-not-call list, and returns why the row is skipped.
    pub(super) fn forbid(&mut self, lead: &LeadBody) -> Skip {
        let mut phones = Vec::from_iter(lead.phones.iter().map(|phone| self.numbers.e164(phone)));
        self.forbidden.extend(phones.iter().flatten().cloned());
        if phones.iter().any(Result::is_ok) {
            return (DoNotCall, errors::lead_not_to_be_called());
        }
        (Invalid, phones.pop().and_then(Result::err).unwrap_or_else(errors::lead_without_number))
    }

    fn check(&mut self, written: &str) -> Result<CheckedNumber, ErrorBody> {
        match self.numbers.check(written) {
            Err(_) if self.target.allow_unknown_numbers => {
                Ok(CheckedNumber { phone: self.numbers.e164(written)?, zones: Vec::new() })
            }
            checked => checked,
        }
    }

    pub(super) fn is_forbidden(&self, phone: &str) -> rusqlite::Result<bool> {
        Ok(self.forbidden.contains(phone)
            || job::is_forbidden(self.db, self.target.campaign, phone)?)
    }

    /// Adds the zones that a lead states to those of its numbers.
    fn add_stated_zones(&mut self, lead: &LeadBody, checked: &mut Phones) -> Result<(), ErrorBody> {
        let phone = checked.phones.first().ok_or_else(errors::lead_without_number)?;
        let named = lead.time_zone.as_deref().unwrap_or_default();
        checked.zones.extend(zones::named(&mut self.numbers, named, phone)?);
        checked.zones.extend(zones::of_fields(&mut self.numbers, &lead.fields, phone));
        Ok(())
    }

    pub(super) fn or_campaign_zone(&self, zones: BTreeSet<String>) -> Vec<String> {
        if zones.is_empty() { vec![self.target.zone.to_owned()] } else { Vec::from_iter(zones) }
    }

    /// A VICIdial status that needs no further call.
    pub(super) fn final_status(&self, lead: &LeadBody) -> Option<String> {
        self.is_vicidial.then(|| status(lead)).filter(|status| FINISHED.contains(&status.as_str()))
    }

    fn finish(mut self) -> Result<Plan, Failure> {
        let ListCounts { rows, invalid, .. } = self.report.counts;
        if invalid == rows {
            return Err(self.skipped.all_invalid().into());
        }
        self.pass_on_doubts()?;
        let forbidden = Vec::from_iter(self.forbidden);
        for phone in &forbidden {
            self.report.counts.added_to_do_not_call +=
                u32::from(!do_not_call::contains(self.db, phone)?);
        }
        let closed = Vec::from_iter(self.updates.closed);
        self.report.counts.closed = closed.len() as u32;
        let mut parts = self.new_leads.finish();
        parts.extend(
            forbidden.chunks(STEP_NUMBERS).map(|phones| json(&Part::DoNotCall(phones.to_vec()))),
        );
        parts.extend(self.updated_leads.finish());
        parts.extend(closed.chunks(STEP_NUMBERS).map(|leads| json(&Part::Close(leads.to_vec()))));
        self.report.consent_values = self.unclear.finish();
        self.report.problem_details = std::mem::take(&mut self.skipped.details);
        (self.report.problems, self.report.skipped_csv) = self.skipped.finish();
        Ok(Plan { report: self.report, parts })
    }
}

fn status(lead: &LeadBody) -> String {
    lead.fields.get("status").map_or_else(String::new, |of| of.to_uppercase())
}

/// How often VICIdial has called a lead.
pub(super) fn called_count(fields: &BTreeMap<String, String>) -> u16 {
    fields.get("called_count").and_then(|count| count.parse().ok()).unwrap_or(0)
}

/// A name is spoken, sent in messages and shown on one line, so control characters become spaces.
pub(super) fn one_line(name: &str) -> String {
    let parts = name.split(char::is_control).map(str::trim).filter(|part| !part.is_empty());
    parts.collect::<Vec<_>>().join(" ")
}

pub(super) fn check_sizes(lead: &LeadBody) -> Result<(), ErrorBody> {
    if lead.phones.len() > PHONES_MAX {
        return Err(errors::lead_too_many_numbers(PHONES_MAX));
    }
    if lead.fields.len() > FIELDS_MAX {
        return Err(errors::list_too_many_fields(FIELDS_MAX));
    }
    if let Some(name) = lead.fields.keys().find(|name| !columns::is_field_name(name)) {
        return Err(errors::list_field_name_invalid(name));
    }
    let own = [
        ("name", Some(&lead.name)),
        ("time_zone", lead.time_zone.as_ref()),
        ("consent", lead.consent.as_ref()),
        ("reference", lead.reference.as_ref()),
    ];
    let fields = lead.fields.iter().map(|(name, text)| (name.as_str(), Some(text)));
    let is_long = |text: &String| text.chars().count() > TEXT_CHARACTERS_MAX;
    let long = own.into_iter().chain(fields).find(|(_, text)| text.is_some_and(is_long));
    long.map_or(Ok(()), |(name, _)| Err(errors::lead_text_too_long(name, TEXT_CHARACTERS_MAX)))
}
