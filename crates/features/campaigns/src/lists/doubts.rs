//! Keeps a possible refusal that would be lost: in a skipped row, in a name, or in a lead of another campaign.
//!
//! Each becomes a field that looks like a flag, so it holds its lead until a planner answers.

use std::collections::{BTreeMap, BTreeSet};

use super::job::{self, LeadUpdate, Part};
use super::parts::size;
use super::plan::{LeadBody, Planner};
use crate::consent::flags::{self, OTHER_ROW, REFUSED_IN, UNCLEAR_IN};
use crate::consent::words::{self, Reading};
use crate::consent::{self, requests};
use crate::leads::{self, NewLead};

/// Different doubts that are kept for one number. Any of them holds its lead.
const DOUBTS_MAX: usize = 10;

const WITH_NUMBER: &str = "number IN (SELECT lead FROM campaign_lead_phone WHERE phone = ?1)";

/// What is unclear in the skipped rows of each number.
pub(super) type Doubts = BTreeMap<String, BTreeSet<String>>;

/// Copies a name such as "Ann Lee (do not call)" to a field.
pub(super) fn with_name_remark(mut lead: LeadBody) -> LeadBody {
    if requests::is_request(&lead.name, false) {
        lead.fields.insert("name_remark".to_owned(), lead.name.clone());
    }
    lead
}

impl Planner<'_> {
    /// The fields for a new lead whose numbers have refused elsewhere, or may have, for reasons that its row does not give.
    /// They name only the campaign, whose data this one's people may not be allowed to read.
    pub(super) fn inherited(
        &self,
        row: &LeadBody,
        phones: &[String],
    ) -> rusqlite::Result<BTreeMap<String, String>> {
        let mut fields = BTreeMap::new();
        for phone in phones {
            for other in leads::select(self.db, WITH_NUMBER, [phone])? {
                let name = match consent::of(self.db, &other)? {
                    Reading::Yes | Reading::No => continue,
                    Reading::Unclear => UNCLEAR_IN,
                    Reading::Objects | Reading::DoNotCall => REFUSED_IN,
                };
                let own = consent::doubts(row.consent.as_deref(), &row.fields);
                let theirs = consent::doubts(other.consent.as_deref(), &other.fields);
                if theirs.is_empty() || theirs.iter().any(|doubt| !own.contains(doubt)) {
                    fields.insert(name.to_owned(), other.campaign.to_string());
                }
            }
        }
        Ok(fields)
    }

    /// Remembers what is unclear in a row that may become no lead, unless a planner has said that it allows calls.
    pub(super) fn note_doubts(&mut self, row: &LeadBody) -> rusqlite::Result<()> {
        let stored = row.consent.clone().map(words::stored);
        for doubt in consent::doubts(stored.as_deref(), &row.fields) {
            if consent::decision(self.db, self.target.campaign, &doubt)? == Some(true) {
                continue;
            }
            for phone in row.phones.iter().filter_map(|phone| self.numbers.e164(phone).ok()) {
                let known = self.doubts.entry(phone).or_default();
                if known.len() < DOUBTS_MAX {
                    known.insert(doubt.clone());
                }
            }
        }
        Ok(())
    }

    /// Gives those doubts to the campaign's leads with the same numbers, whether they are new, updated or untouched.
    pub(super) fn pass_on_doubts(&mut self) -> rusqlite::Result<()> {
        let doubts = std::mem::take(&mut self.doubts);
        if doubts.is_empty() {
            return Ok(());
        }
        let (mut questions, mut updated) = (Vec::new(), BTreeSet::new());
        let mut revise = |part: &mut Part| match part {
            Part::Leads(leads) => {
                questions.extend(leads.iter_mut().flat_map(|lead| mark(lead, &doubts)));
            }
            Part::Updates(updates) => {
                for update in updates {
                    let Some(data) = &mut update.data else { continue };
                    updated.insert(update.lead);
                    questions.extend(mark(data, &doubts));
                }
            }
            Part::DoNotCall(_) | Part::Close(_) => {}
        };
        self.new_leads.revise(&mut revise);
        self.updated_leads.revise(&mut revise);
        let can_update = self.updates.can_close;
        for phone in doubts.keys().filter(|_| can_update) {
            for old in leads::select(self.db, WITH_NUMBER, [phone])? {
                if old.campaign != self.target.campaign || !updated.insert(old.number) {
                    continue;
                }
                let mut data = job::data_of(&old);
                let added = mark(&mut data, &doubts);
                if !added.is_empty() && consent::of(self.db, &old)? < Reading::Objects {
                    questions.extend(added);
                    self.report.counts.updated += 1;
                    let (lead, digest, size) = (old.number, job::digest(&old), size(&data));
                    let update = LeadUpdate { lead, digest, data: Some(data), resets: false };
                    self.updated_leads.add(size, update);
                }
            }
        }
        for question in questions {
            self.unclear.add(self.db, self.target.campaign, &question)?;
        }
        Ok(())
    }
}

/// Adds the doubts about its numbers that a lead lacks, and returns the questions that they raise.
fn mark(lead: &mut NewLead, doubts: &Doubts) -> Vec<String> {
    let mut questions = Vec::new();
    for doubt in lead.phones.iter().filter_map(|phone| doubts.get(phone)).flatten() {
        let text = format!("{:.200}", doubt.trim());
        let has_it =
            |(name, value): (&String, &String)| name.starts_with(OTHER_ROW) && *value == text;
        if lead.fields.iter().any(has_it)
            || consent::doubts(lead.consent.as_deref(), &lead.fields).contains(doubt)
        {
            continue;
        }
        let mut name = OTHER_ROW.to_owned();
        let mut number = 1;
        while lead.fields.contains_key(&name) {
            number += 1;
            name = format!("{OTHER_ROW}_{number}");
        }
        questions.push(flags::question(&name, &text));
        lead.fields.insert(name, text);
    }
    questions
}
