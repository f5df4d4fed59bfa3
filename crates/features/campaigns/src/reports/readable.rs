//! Tables for people: names in place of ids and codes, and words in the reader's language.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_api::auth::staff::Staff;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::Scope;
pub use tandem_settings::config::centre::Language;
use tandem_store::all;

use super::compliance::{CampaignRulesUsed, compliance};
use super::results::CampaignGrouping;
use super::sheets::{CampaignSheet, Table};
use super::words::{CODES, HEADINGS, Words};
use super::{Period, Reported};
use crate::calling_rules::{AttemptCap, CallingHoliday, RegionalRules, WEEKDAYS};
use crate::flows::ASKED_FOR_PERSON;
use crate::settings::CampaignSettings;

/// Columns that only programs need: another column has the name of the same thing.
const FOR_PROGRAMS: [&str; 3] = ["key", "question", "result_code"];

/// How a file for people names things.
#[derive(Clone, Debug)]
pub struct Wording {
    /// The reader's language.
    pub language: Language,
    /// People's names by their ids, also of those who have left.
    pub people: BTreeMap<String, String>,
}

/// A row's cells by their headings.
type Row<'a> = BTreeMap<&'a str, String>;

impl Wording {
    /// None without a language: such a file is for programs.
    pub(crate) async fn of(
        api: &Api,
        language: Option<Language>,
    ) -> Result<Option<Self>, ErrorBody> {
        let Some(language) = language else { return Ok(None) };
        let present = Staff::within(api, &Scope::Everybody).await?.people;
        let people = Staff::former(api, &Scope::Everybody).into_iter().chain(present);
        Ok(Some(Self { language, people: people.map(|of| (of.id, of.name)).collect() }))
    }

    fn pick<T>(&self, [english, chinese]: [T; 2]) -> T {
        match self.language {
            Language::En => english,
            Language::Zh => chinese,
        }
    }

    /// The word for a code, or else the code.
    pub(crate) fn word(&self, words: &Words, code: &str) -> String {
        let found = words.iter().find(|(known, _)| *known == code);
        found.map_or(code, |(_, both)| self.pick(*both)).to_owned()
    }

    pub(crate) fn person(&self, id: &str) -> String {
        self.people.get(id).map_or(id, String::as_str).to_owned()
    }

    /// Translates a table of the reports, or a page of it below its headings.
    pub(super) fn translate(
        &self,
        db: &Connection,
        (campaigns, period): (&[Reported], Period),
        (sheet, by): (CampaignSheet, CampaignGrouping),
        mut table: Table,
    ) -> rusqlite::Result<Table> {
        let headings = table.remove(0);
        let reports = if sheet == CampaignSheet::Rules {
            compliance(db, campaigns, period)?
        } else {
            Vec::new()
        };
        let mut rule_sets = reports.iter().flat_map(|report| &report.rule_sets);
        // These tables have a campaign's name beside its number.
        let repeats_name =
            matches!(sheet, CampaignSheet::Days | CampaignSheet::Rules | CampaignSheet::Refusals);
        let shown = headings.iter().map(String::as_str).filter(|heading| match *heading {
            "name" => !repeats_name,
            other => !FOR_PROGRAMS.contains(&other),
        });
        let shown = Vec::from_iter(shown);
        for cells in &mut table {
            let mut row: Row<'_> =
                headings.iter().map(String::as_str).zip(cells.drain(..)).collect();
            self.name_cells(db, campaigns, (sheet, by), &mut row)?;
            if let Some(used) = rule_sets.next() {
                row.extend(self.rule_cells(used));
            }
            cells.extend(shown.iter().map(|heading| row.remove(*heading).unwrap_or_default()));
        }
        table.insert(0, shown.iter().map(|of| self.heading(campaigns, sheet, of)).collect());
        Ok(table)
    }

    fn heading(&self, campaigns: &[Reported], sheet: CampaignSheet, heading: &str) -> String {
        if let Some(name) = heading.strip_prefix("answer: ") {
            let label = campaigns.iter().find_map(|of| question_text(&of.settings, name));
            return label.map_or_else(|| self.removed_question(name), str::to_owned);
        }
        match (heading, sheet) {
            ("answered", CampaignSheet::Attempts) => self.word(HEADINGS, "answered_at"),
            ("name", CampaignSheet::Calls) => self.word(HEADINGS, "lead"),
            _ => heading
                .strip_prefix("lead: ")
                .map_or_else(|| self.word(HEADINGS, heading), str::to_owned),
        }
    }

    /// Only its name is left of a question that the campaign no longer has.
    fn removed_question(&self, name: &str) -> String {
        if name == ASKED_FOR_PERSON { self.word(CODES, name) } else { name.to_owned() }
    }

    fn name_cells(
        &self,
        db: &Connection,
        campaigns: &[Reported],
        (sheet, by): (CampaignSheet, CampaignGrouping),
        row: &mut Row<'_>,
    ) -> rusqlite::Result<()> {
        // The table of calls has names in place of numbers already.
        let number = row.get("campaign").filter(|_| sheet != CampaignSheet::Calls);
        let number = number.and_then(|number| number.parse::<i64>().ok());
        let settings = campaigns.iter().find(|of| Some(of.number) == number).map(|of| &of.settings);
        let key = row.get("key").or(row.get("question")).cloned().unwrap_or_default();
        for (heading, cell) in row {
            *cell = match (*heading, settings) {
                ("campaign", Some(settings)) => settings.name.clone(),
                ("result", Some(settings)) => settings.result_label(cell).to_owned(),
                (table @ ("list" | "lead"), Some(_)) => {
                    let select = format!("SELECT name FROM campaign_{table} WHERE number = ?1");
                    all(db, &select, [cell.as_str()], |row| row.get(0))?.pop().unwrap_or_default()
                }
                ("agent", _) => self.person(cell),
                ("name", _) if sheet == CampaignSheet::Results => self.group(by, &key, cell),
                ("text", _) if cell.is_empty() => self.removed_question(&key),
                ("answer", _) if cell.as_str() == "(other answers)" => self.word(CODES, cell),
                ("remark", _) => match cell.split_once(": ").filter(|_| key == "total") {
                    Some((what, count)) => format!("{}: {count}", self.word(CODES, what)),
                    None => self.word(CODES, cell),
                },
                (
                    "outcome"
                    | "rule"
                    | "purpose"
                    | "abandoned"
                    | "counts_for_caps"
                    | "within_limit"
                    | "needs_consent"
                    | "callbacks_keep_limits",
                    _,
                ) => self.word(CODES, cell),
                _ => continue,
            };
        }
        Ok(())
    }

    fn group(&self, by: CampaignGrouping, key: &str, name: &str) -> String {
        use CampaignGrouping as By;
        if key == "total" && name.is_empty() {
            return self.word(CODES, key);
        }
        match by {
            By::Campaign | By::List | By::Result => name.to_owned(),
            By::Script => format!("{name} ({})", key.rsplit('.').next().unwrap_or(key)),
            By::Agent => self.person(key),
            By::Hour | By::Day | By::Weekday | By::WeekdayHour | By::Outcome => {
                Vec::from_iter(key.split(' ').map(|part| self.word(CODES, part))).join(" ")
            }
        }
    }

    fn rule_cells(&self, used: &CampaignRulesUsed) -> [(&'static str, String); 4] {
        let rules = &used.rules;
        let purposes =
            rules.recorded_needs_consent.iter().map(|of| self.word(CODES, &crate::word(of)));
        [
            ("hours", self.hours(&rules.hours).join(", ")),
            ("recorded_needs_consent", Vec::from_iter(purposes).join("\n")),
            ("caps", self.caps(&rules.caps).join("\n")),
            ("regions", Vec::from_iter(rules.regions.iter().map(|of| self.region(of))).join("\n")),
        ]
    }

    fn hours(&self, hours: &BTreeMap<String, String>) -> Vec<String> {
        let line = |day: &&str| Some(format!("{} {}", self.word(CODES, day), hours.get(*day)?));
        WEEKDAYS.iter().filter_map(line).collect()
    }

    fn caps(&self, caps: &[AttemptCap]) -> Vec<String> {
        let line = |AttemptCap { attempts, days }: &AttemptCap| {
            self.pick([format!("{attempts} in {days} days"), format!("{days} 天内 {attempts} 次")])
        };
        caps.iter().map(line).collect()
    }

    fn region(&self, region: &RegionalRules) -> String {
        let holiday = |day: &CallingHoliday| {
            format!("{} {} {}", day.date, day.name, day.hours).trim().to_owned()
        };
        let mut parts = [self.hours(&region.hours), self.caps(&region.caps)].concat();
        parts.extend(region.holidays.iter().map(holiday));
        parts.extend(region.needs_consent.then(|| self.word(HEADINGS, "needs_consent")));
        format!("{}: {}", region.regions.join(", "), parts.join("; "))
    }
}

fn question_text<'a>(settings: &'a CampaignSettings, name: &str) -> Option<&'a str> {
    let asked = settings.questions.iter().map(|question| (&question.name, &question.text));
    let mut all = asked.chain(settings.form.iter().map(|field| (&field.name, &field.label)));
    all.find(|(known, _)| *known == name).map(|(_, text)| text.as_str())
}
