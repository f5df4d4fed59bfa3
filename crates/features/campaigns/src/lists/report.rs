//! The report of an import: counts, their explanation, and the skipped rows as a file.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_customers::headings::PROBLEM;
use tandem_protocol::error::ErrorBody;
use tandem_store::sheets::sheet::Row;

pub use super::columns::ListColumn;
use super::plan::LeadBody;

/// Problems that are named one by one.
const PROBLEMS_MAX: usize = 20;

/// Bytes of rows in the file of skipped rows. Further rows are only counted, and the report says so.
const SKIPPED_BYTES_MAX: usize = 16 << 20;

/// Characters of a reason, which may quote a cell.
const REASON_CHARACTERS_MAX: usize = 300;

/// The rows of a list, counted by outcome. `rows` is the sum of the six counts that follow it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct ListCounts {
    /// Rows that were read.
    pub rows: u32,
    /// Rows that became leads.
    pub loaded: u32,
    /// Rows without a valid number, or with another error.
    pub invalid: u32,
    /// Rows whose first number belongs to an earlier row.
    pub duplicates: u32,
    /// Rows whose first number belongs to a lead that the campaign already has.
    pub already_in_campaign: u32,
    /// Rows whose numbers are all on the do-not-call list, or whose status puts them there.
    pub do_not_call: u32,
    /// Rows whose VICIdial status needs no further call, such as SALE.
    pub finished: u32,
    /// Numbers that a status such as DNC added to the do-not-call list.
    pub added_to_do_not_call: u32,
    /// Numbers that were left out of a lead that has others, because they are invalid or on the do-not-call list.
    pub numbers_dropped: u32,
    /// Leads that got the campaign's time zone, because no other is known.
    pub without_time_zone: u32,
    /// Leads that may be in several time zones.
    pub several_time_zones: u32,
    /// Leads without evidence of consent.
    pub without_consent: u32,
    /// Leads that VICIdial had marked for a callback.
    pub callbacks: u32,
}

/// The result of loading a list, or its preview.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListReport {
    /// The new list. None in a preview, while the job runs, and if no row became a lead.
    pub list: Option<i64>,
    /// The job that loads it. None in a preview.
    pub job: Option<i64>,
    /// The rows, counted by outcome.
    pub counts: ListCounts,
    /// A sentence for each count that needs one.
    pub notes: Vec<String>,
    /// How each column of the file is used.
    pub columns: Vec<ListColumn>,
    /// The first 20 rows or numbers that were skipped, each with its line and the reason.
    pub problems: Vec<String>,
    /// The skipped rows as a CSV file with the reason in the first column. It can be corrected and loaded.
    pub skipped_csv: Option<String>,
    /// The first ten leads as they are loaded. Their `time_zone` may have several names.
    pub first: Vec<LeadBody>,
}

impl ListCounts {
    /// Explains the counts that are not zero. `zone` is the campaign's.
    #[must_use]
    pub fn notes(&self, zone: &str, needs_consent: bool) -> Vec<String> {
        let assumed = format!(
            "Leads without a known time zone, which are called by the hours of {zone} (a column `time_zone` corrects that)"
        );
        let notes = [
            (self.invalid, "Rows skipped because they have no valid number, or another error"),
            (self.duplicates, "Rows skipped because an earlier row has their first number"),
            (
                self.already_in_campaign,
                "Rows skipped because the campaign already has their first number",
            ),
            (self.do_not_call, "Rows skipped because their numbers must not be called"),
            (self.finished, "Rows skipped because their VICIdial status needs no further call"),
            (
                self.added_to_do_not_call,
                "Numbers added to the do-not-call list because of their status",
            ),
            (
                self.numbers_dropped,
                "Invalid or do-not-call numbers left out of leads that have another number",
            ),
            (self.without_time_zone, &assumed),
            (
                self.several_time_zones,
                "Leads in several time zones, which are called only when all of them allow it",
            ),
            (
                if needs_consent { self.without_consent } else { 0 },
                "Leads that will not be called because the campaign needs consent and they have none in a column `consent`",
            ),
            (
                self.callbacks,
                "VICIdial callbacks loaded as ordinary leads, because the file does not have their times",
            ),
        ];
        let notes = notes.into_iter().filter(|(count, _)| *count > 0);
        notes.map(|(count, text)| format!("{text}: {count}.")).collect()
    }
}

/// The rows that are not loaded.
#[derive(Debug, Default)]
pub(super) struct Skipped {
    pub(super) problems: Vec<String>,
    rows: Vec<Vec<String>>,
    bytes: usize,
    left_out: u32,
}

impl Skipped {
    /// Names a problem, if it is one of the first.
    pub(super) fn mention(&mut self, line: usize, reason: &str) {
        if self.problems.len() < PROBLEMS_MAX {
            self.problems.push(format!("line {line}: {}", short(reason)));
        }
    }

    pub(super) fn add(&mut self, Row { line, mut cells }: Row, reason: &str) {
        self.mention(line, reason);
        cells.insert(0, short(reason));
        self.bytes += cells.iter().map(|cell| cell.len() + 1).sum::<usize>();
        if self.bytes <= SKIPPED_BYTES_MAX {
            self.rows.push(cells);
        } else {
            self.left_out += 1;
        }
    }

    /// The error for a file in which no row is valid.
    pub(super) fn all_invalid(&self) -> ErrorBody {
        self.problems
            .first()
            .map_or_else(super::errors::list_empty, super::errors::list_all_invalid)
    }

    /// The problems and the file. If the file is cut, the last problem says so.
    pub(super) fn finish(mut self, headings: &[String]) -> (Vec<String>, Option<String>) {
        if self.left_out > 0 {
            let (limit, more) = (SKIPPED_BYTES_MAX >> 20, self.left_out);
            self.problems.push(format!(
                "the file of skipped rows ends at {limit} MiB, and lacks {more} rows"
            ));
        }
        if self.rows.is_empty() {
            return (self.problems, None);
        }
        // A file that was returned before has an old reason, which the new one replaces.
        let is_returned = headings.first().is_some_and(|first| first == PROBLEM);
        let top = std::iter::once(PROBLEM.to_owned()).chain(headings.iter().cloned()).collect();
        let rows = std::iter::once(top).chain(self.rows).map(|mut row: Vec<String>| {
            if is_returned {
                row.remove(1);
            }
            row
        });
        (self.problems, Some(tandem_store::sheets::csv(rows)))
    }
}

fn short(reason: &str) -> String {
    reason.chars().take(REASON_CHARACTERS_MAX).collect()
}
