//! What a row does to a lead that the campaign already has: it corrects the lead, or stops the calls to it. Since version 6.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::cells::is_placeholder;

use super::job::{self, LeadUpdate};
use super::matching::{Keys, Matcher, comparable};
use super::plan::{FIELDS_MAX, FIRST, LeadBody, Planner, Skip, check_sizes, one_line};
use super::report::RowSkipReason::{AlreadyInCampaign, DoNotCall, Duplicate, Finished, Invalid};
use super::report::{ListLeadChange, ListValueChange};
use super::table::Shape;
use super::{errors, zones};
use crate::consent::{self, words, words::Reading};
use crate::leads::{self, CampaignLead, LeadState, NewLead};
use crate::{callbacks, managing};

/// What happens to a row whose lead the campaign already has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ExistingLeads {
    /// The row is skipped. A refusal in it still counts.
    #[default]
    Skip,
    /// The lead takes the row's values, and keeps its list, its state and its calls.
    Update,
    /// The same, and a lead that has used up its retries is called again.
    UpdateAndReset,
}

/// What a list does to the existing leads.
pub(super) struct Updates<'a> {
    existing: ExistingLeads,
    matcher: Matcher<'a>,
    pub(super) shape: Shape,
    /// Whether refusals close leads.
    pub(super) can_close: bool,
    /// The line that has updated each lead.
    lines: HashMap<i64, usize>,
    pub(super) closed: BTreeMap<i64, LeadState>,
}

impl<'a> Updates<'a> {
    pub(super) fn new(
        db: &'a Connection,
        campaign: i64,
        existing: ExistingLeads,
    ) -> rusqlite::Result<Self> {
        Ok(Self {
            existing,
            matcher: Matcher::new(db, campaign),
            shape: Shape::default(),
            can_close: crate::has_version_6(db)?,
            lines: HashMap::new(),
            closed: BTreeMap::new(),
        })
    }

    fn close(&mut self, lead: &CampaignLead, state: LeadState) {
        if self.can_close && job::can_close(lead) {
            // A refusal outranks a final status.
            self.closed
                .entry(lead.number)
                .and_modify(|other| *other = state.max(*other))
                .or_insert(state);
        }
    }
}

/// The update that a row makes, if it changes anything, or why the row is skipped.
pub(super) type Correction = Result<Option<LeadUpdate>, Skip>;

impl Planner<'_> {
    /// Checks a row against its existing lead. None: the row is to be checked as a new lead.
    pub(super) fn correct(
        &mut self,
        row: &LeadBody,
        number: Option<i64>,
        line: usize,
    ) -> rusqlite::Result<Option<Correction>> {
        let updates = self.updates.existing != ExistingLeads::Skip;
        let may_refuse = || {
            let (reading, value) = words::of_lead(row.consent.as_deref(), &row.fields);
            reading >= Reading::No && !is_placeholder(value)
        };
        if !(updates || self.updates.can_close && may_refuse()) {
            let skip = self.check_exported(number)?;
            return if skip.is_some() { Ok(skip) } else { self.add_flags(row, number, line) };
        }
        let phone = row.phones.iter().find_map(|phone| self.numbers.e164(phone).ok());
        let reference = filled(row.reference.as_deref());
        let keys = Keys { number, reference, phone: phone.as_deref(), name: &row.name };
        let old = match self.updates.matcher.find(keys)? {
            Ok(Some(old)) => old,
            Err(error) if phone.is_none() || !may_refuse() => {
                return Ok(Some(Err((AlreadyInCampaign, error))));
            }
            Ok(None) if self.updates.shape.phone_columns == Some(0) => {
                return Ok(Some(Err((
                    Invalid,
                    errors::lead_reference_unknown(reference.unwrap_or_default()),
                ))));
            }
            Ok(None) | Err(_) => return self.check_exported(number.filter(|_| !may_refuse())),
        };
        let before = consent::without_flags(self.db, &old)?;
        let (reading, value) =
            words::of_lead(filled(row.consent.as_deref()).or(old.consent.as_deref()), &row.fields);
        let says_no = reading == Reading::No && !is_placeholder(value);
        if reading >= Reading::Objects
            || says_no && (before < Reading::No || self.had_consent(row)?)
        {
            self.forbid(row);
            self.updates.close(&old, LeadState::Blocked);
            self.forbidden.extend(old.phones.iter().cloned());
            return Ok(Some(Err((DoNotCall, errors::lead_has_refused(format!("{value:.64}"))))));
        }
        if !updates {
            return self.add_flags(row, number, line);
        }
        Ok(Some(if before >= Reading::Objects || managing::is_withdrawn(self.db, &old)? {
            Err((DoNotCall, errors::lead_not_to_be_called()))
        } else if let Some(status) = self.final_status(row) {
            self.updates.close(&old, LeadState::Done);
            Err((Finished, errors::lead_status_final(status)))
        } else {
            self.update(&old, row, line)?
        }))
    }

    /// Gives an existing lead the flags and the unclear consent of a row that would be skipped, so that they hold it.
    /// None: there are no new ones.
    fn add_flags(
        &mut self,
        row: &LeadBody,
        number: Option<i64>,
        line: usize,
    ) -> rusqlite::Result<Option<Correction>> {
        if !self.updates.can_close
            || consent::doubts(row.consent.as_deref(), &row.fields).is_empty()
        {
            return Ok(None);
        }
        let phone = row.phones.iter().find_map(|phone| self.numbers.e164(phone).ok());
        let reference = filled(row.reference.as_deref());
        let keys = Keys { number, reference, phone: phone.as_deref(), name: &row.name };
        let Ok(Some(old)) = self.updates.matcher.find(keys)? else { return Ok(None) };
        let has_number = phone.is_some_and(|phone| old.phones.contains(&phone));
        let fields = consent::new_flags(self.db, &old, &row.fields)?;
        let consent = consent::new_value(self.db, &old, row.consent.as_deref())?;
        let is_new = consent.is_some() || !fields.is_empty();
        if !has_number || !is_new || consent::of(self.db, &old)? >= Reading::Objects {
            return Ok(None);
        }
        self.note_doubts(row)?;
        // Without the file's shape, its other columns clear nothing.
        let shape = std::mem::take(&mut self.updates.shape);
        let correction =
            self.update(&old, &LeadBody { consent, fields, ..LeadBody::default() }, line);
        self.updates.shape = shape;
        correction.map(Some)
    }

    /// An export must not bring back somebody who was erased, has withdrawn or is on the do-not-call list, in any campaign.
    fn check_exported(&self, number: Option<i64>) -> rusqlite::Result<Option<Correction>> {
        let Some(number) = number else { return Ok(None) };
        if let Some(lead) = leads::get(self.db, number)?
            && self.is_forbidden(&lead.phone)?
        {
            return Ok(Some(Err((DoNotCall, errors::lead_not_to_be_called()))));
        }
        let select = "SELECT 1 FROM campaign_lead WHERE number = ?1 AND phones = '[]'
            UNION ALL SELECT 1 FROM campaign_lead_withdrawal WHERE lead = ?1";
        let is_gone = self.db.prepare_cached(select)?.exists([number])?;
        Ok(is_gone.then(|| Err((DoNotCall, errors::lead_erased_or_withdrawn(number)))))
    }

    fn update(
        &mut self,
        old: &CampaignLead,
        row: &LeadBody,
        line: usize,
    ) -> rusqlite::Result<Correction> {
        if let Some(earlier) = self.updates.lines.get(&old.number) {
            return Ok(Err((Duplicate, errors::lead_repeated(earlier))));
        }
        let mut phones = match self.corrected_phones(old, row, line)? {
            Ok(phones) => phones,
            Err(skip) => return Ok(Err(skip)),
        };
        // The customer may have asked for a callback on a number that the file does not know.
        if !phones.contains(&old.phone) && callbacks::is_promised(self.db, old.number)? {
            phones.push(old.phone.clone());
        }
        let before = job::data_of(old);
        let new = match self.merge(old, row, phones) {
            Ok(new) => new,
            Err(error) => return Ok(Err((Invalid, error))),
        };
        self.updates.lines.insert(old.number, line);
        self.note_state(&row.fields, &new.phones[0], line);
        self.note_lead(&new.phones, &new.fields, new.consent.as_deref(), line)?;
        let wants_reset = self.updates.existing == ExistingLeads::UpdateAndReset
            && old.state == LeadState::Exhausted;
        let resets = wants_reset && managing::can_reset(self.db, old)?;
        let is_changed = new != before;
        let counts = &mut self.report.counts;
        counts.updated += u32::from(is_changed);
        counts.unchanged += u32::from(!is_changed);
        counts.reset += u32::from(resets);
        counts.not_reset += u32::from(wants_reset && !resets);
        if old.state == LeadState::Exhausted && !wants_reset {
            counts.need_reset +=
                u32::from(new.phones.iter().any(|phone| !old.phones.contains(phone)));
        }
        if is_changed && self.report.changes.len() < FIRST {
            let name = if old.name.is_empty() { &old.phone } else { &old.name }.clone();
            let values = differences(&before, &new);
            self.report.changes.push(ListLeadChange { line, lead: old.number, name, values });
        }
        Ok(Ok((is_changed || resets).then(|| LeadUpdate {
            lead: old.number,
            digest: job::digest(old),
            data: is_changed.then_some(new),
            resets,
        })))
    }

    /// The row's numbers replace the lead's, unless they are only some of those and the row could not give the rest.
    fn corrected_phones(
        &mut self,
        old: &CampaignLead,
        row: &LeadBody,
        line: usize,
    ) -> rusqlite::Result<Result<Vec<String>, Skip>> {
        if row.phones.is_empty() {
            return Ok(Ok(old.phones.clone()));
        }
        let checked = match self.check_phones(&row.phones)? {
            Ok(checked) => checked,
            Err(skip) => return Ok(Err(skip)),
        };
        let first = &checked.phones[0];
        if let Some(earlier) = self.seen.get(first).filter(|_| !old.phones.contains(first)) {
            return Ok(Err((Duplicate, errors::lead_duplicate(earlier))));
        }
        self.note_dropped(&checked.dropped, line);
        let lacks_columns = self
            .updates
            .shape
            .phone_columns
            .is_some_and(|columns| columns.max(checked.phones.len()) < old.phones.len());
        let is_partial = (lacks_columns || !checked.dropped.is_empty())
            && checked.phones.iter().all(|phone| old.phones.contains(phone));
        Ok(Ok(if is_partial { old.phones.clone() } else { checked.phones }))
    }

    fn merge(
        &mut self,
        old: &CampaignLead,
        row: &LeadBody,
        phones: Vec<String>,
    ) -> Result<NewLead, ErrorBody> {
        check_sizes(row)?;
        let shape = &self.updates.shape;
        let mut new = NewLead { phones, ..job::data_of(old) };
        // An empty cell clears a field, but does not take back a no.
        new.fields.retain(|name, value| {
            !shape.fields.contains(name)
                || words::is_flag(name)
                || consent::flags::is_suspect_heading(name)
                || consent::flags::is_suspect(name, value)
        });
        new.fields.extend(row.fields.clone());
        if new.fields.len() > FIELDS_MAX {
            return Err(errors::list_too_many_fields(FIELDS_MAX));
        }
        let name = one_line(&row.name);
        if !name.is_empty() {
            new.name = if shape.has_half_a_name { with_half(old, row, name) } else { name };
        }
        let reference = filled(row.reference.as_deref());
        if reference.is_some()
            && reference.map(comparable) != old.reference.as_deref().map(comparable)
        {
            new.reference.clone_from(&row.reference);
        }
        let is_unclear = row.consent.as_deref().map(words::read) == Some(Reading::Unclear);
        if is_unclear || words::of_lead(row.consent.as_deref(), &row.fields).0 < Reading::No {
            new.consent = row.consent.clone().map(words::stored);
        }
        let named = row.time_zone.as_deref().or(shape.has_zone.then_some(""));
        let mut all = BTreeSet::from_iter(self.corrected_zones(old, &new, named)?);
        // One zone is the file's own statement, even if the former number implied it too. Several are those of our export.
        if let Some(zone) = named.filter(|text| !text.contains(',')) {
            all.extend(zones::named(&mut self.numbers, zone, &new.phones[0])?);
        }
        new.zones = Vec::from_iter(all);
        Ok(new)
    }

    /// Unless other zones are named, the lead keeps those zones that did not follow from its former numbers and fields.
    pub(super) fn corrected_zones(
        &mut self,
        old: &CampaignLead,
        new: &NewLead,
        named: Option<&str>,
    ) -> Result<Vec<String>, ErrorBody> {
        let mut all = zones::implied(&mut self.numbers, &new.fields, &new.phones);
        if let Some(text) = named.filter(|text| text.replace(' ', "") != old.zones) {
            all.extend(zones::named(&mut self.numbers, text, &new.phones[0])?);
        } else {
            let former = zones::implied(&mut self.numbers, &old.fields, &old.phones);
            all.extend(
                old.zones.split(',').filter(|zone| !former.contains(*zone)).map(str::to_owned),
            );
        }
        Ok(self.or_campaign_zone(all))
    }
}

/// The lead's name with its first or last name corrected.
fn with_half(old: &CampaignLead, row: &LeadBody, half: String) -> String {
    let field = ["first_name", "last_name"].into_iter().find(|name| row.fields.contains_key(*name));
    let former = field.and_then(|field| old.fields.get(field));
    if let Some(rest) = former.and_then(|former| old.name.strip_prefix(former)) {
        format!("{half}{rest}")
    } else if let Some(rest) = former.and_then(|former| old.name.strip_suffix(former)) {
        format!("{rest}{half}")
    } else if old.name.contains(&half) {
        old.name.clone()
    } else {
        half
    }
}

fn filled(text: Option<&str>) -> Option<&str> {
    text.filter(|text| !is_placeholder(text))
}

fn differences(old: &NewLead, new: &NewLead) -> Vec<ListValueChange> {
    let names = BTreeSet::from_iter(old.fields.keys().chain(new.fields.keys()));
    let [old, new] = [old, new].map(|lead| {
        let own = [
            ("name", lead.name.clone()),
            ("phone", lead.phones.join(", ")),
            ("time_zone", lead.zones.join(", ")),
            ("consent", lead.consent.clone().unwrap_or_default()),
            ("reference", lead.reference.clone().unwrap_or_default()),
        ];
        let fields = names
            .iter()
            .map(|name| (name.as_str(), lead.fields.get(*name).cloned().unwrap_or_default()));
        Vec::from_iter(own.into_iter().chain(fields))
    });
    let changed = old.into_iter().zip(new).filter(|(old, new)| old != new);
    changed
        .map(|((field, before), (_, after))| ListValueChange {
            field: field.to_owned(),
            before,
            after,
        })
        .collect()
}
