//! The query parameters that all imports share, and the mapping that a user chooses in the preview.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::de::value::{Error, StrDeserializer};
use serde::{Deserialize, Deserializer};
use tandem_protocol::error::ErrorBody;

use crate::workbook::column_number;
use crate::{Meaning, errors};

/// How a file is read.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub struct FileOptions {
    /// The encoding of a text file, such as `windows-1250`, if it cannot be detected.
    pub encoding: Option<String>,
    /// Choices for sheets and columns, separated by commas. `1.C:phone` imports column C of the first sheet as a phone
    /// number. `2:skip` leaves the second sheet out, `2:read` reads it even if it is hidden, and `2:visible` reads
    /// only its visible rows.
    pub mapping: Option<String>,
    /// The answers to `file.questions` of the preview, as a JSON object: `{"state:parked":"open","date-order":"day-first"}`.
    pub answers: Option<String>,
    /// Changes nothing, and describes the file even if it would be refused: `file.error` then says why.
    #[serde(deserialize_with = "flag")]
    #[schemars(with = "bool")]
    pub preview: bool,
}

/// In a flattened query, every value arrives as text.
fn flag<'de, D: Deserializer<'de>>(from: D) -> Result<bool, D::Error> {
    String::deserialize(from)?.parse().map_err(serde::de::Error::custom)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum SheetChoice {
    Read,
    Visible,
    Skip,
}

/// What the user has chosen for one sheet.
#[derive(Clone, Debug, Default)]
pub(crate) struct Mapping {
    pub(crate) sheet: Option<SheetChoice>,
    pub(crate) columns: BTreeMap<usize, Meaning>,
}

impl FileOptions {
    /// The mapping of each sheet, given their numbers of columns.
    pub(crate) fn mappings(
        &self,
        widths: &[usize],
        allowed: &[Meaning],
    ) -> Result<Vec<Mapping>, ErrorBody> {
        let mut all = vec![Mapping::default(); widths.len()];
        let mut add = |entry: &str| {
            let (place, choice) = entry.trim().split_once(':')?;
            let (sheet, column) = place.split_once('.').unwrap_or((place, ""));
            let sheet = sheet.parse::<usize>().ok()?.checked_sub(1)?;
            let (mapping, choice) = (all.get_mut(sheet)?, StrDeserializer::<Error>::new(choice));
            if column.is_empty() {
                mapping.sheet = Some(SheetChoice::deserialize(choice).ok()?);
            } else {
                let meaning =
                    Meaning::deserialize(choice).ok().filter(|of| allowed.contains(of))?;
                mapping
                    .columns
                    .insert(column_number(column).filter(|at| *at < widths[sheet])?, meaning);
            }
            Some(())
        };
        for entry in self.mapping.iter().flat_map(|text| text.split_terminator(',')) {
            add(entry).ok_or_else(|| errors::sheet_mapping_invalid(format_args!("{entry:.40}")))?;
        }
        Ok(all)
    }
}
