//! What the handlers that read rows share: the reader, phone numbers, time zones and kinds of files.

use std::path::{Path, PathBuf};

use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::directory::DialPlan;
use tandem_center::numbering::is_number;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_store::sheets::Format;

use crate::backend::{Freshness, catch_up, read};
use crate::errors;
use crate::state::Api;

/// A kind of file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FileFormat {
    /// RFC 4180.
    #[default]
    Csv,
    /// An Excel workbook.
    Xlsx,
}

/// The records of this node, with what it has applied.
pub async fn reader(api: &Api) -> Result<tandem_store::Reader, Unavailable> {
    catch_up(&*api.backend).await?;
    api.backend.records().ok_or(Unavailable::Store)
}

/// Where temporary files are written: on the disk of the records.
pub fn beside(reader: &tandem_store::Reader) -> PathBuf {
    reader.file().parent().map_or_else(PathBuf::new, Path::to_owned)
}

pub fn not_written(error: &dyn std::fmt::Display) -> ErrorBody {
    tracing::error!(%error, "a file for a spreadsheet cannot be written");
    Unavailable::Store.into()
}

impl From<FileFormat> for Format {
    fn from(format: FileFormat) -> Self {
        match format {
            FileFormat::Csv => Self::Csv,
            FileFormat::Xlsx => Self::Xlsx,
        }
    }
}

/// A zone by its name in the tz database; UTC by default.
pub fn read_zone(name: Option<&str>) -> Result<TimeZone, ErrorBody> {
    let Some(name) = name else { return Ok(TimeZone::UTC) };
    let wrong = |_| errors::time_zone_unknown(name);
    TimeZone::get(name).map_err(wrong)
}

impl Api {
    /// The zone that a request names, or else the centre's, or else UTC.
    pub fn time_zone(&self, name: Option<&str>) -> Result<TimeZone, ErrorBody> {
        read_zone(name.or(self.centre_zone().as_deref()))
    }
}

/// Numbers are stored and compared in one form. Text that is not a number stays unchanged.
pub fn normalise(api: &Api, phone: &mut Option<String>) {
    if let Some(phone) = phone.as_mut().filter(|phone| is_number(phone)) {
        *phone = api.numbering().normal(phone);
    }
}

/// How customers' numbers relate to the dialled numbers in the records.
pub async fn dial_plan(api: &Api) -> Result<DialPlan, Unavailable> {
    let numbering = api.numbering();
    read(&*api.backend, Freshness::Local, move |center| center.directory().dial_plan(numbering))
        .await
}
