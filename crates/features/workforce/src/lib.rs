//! Shifts and attendance: when people are to work, and when they did.
//!
//! [`shift`] is the plan, and [`attendance`] holds it against the recorded states of agents. `coverage` holds it against the
//! staffing forecast. `shift_file` and `people_file` read spreadsheets.

pub mod attendance;
pub mod command;
mod coverage;
mod errors;
mod feature;
mod http;
mod people_file;
pub mod shift;
mod shift_file;
#[cfg(test)]
mod tests;

use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_store::sheets::sheet::Row;
use tandem_store::words::squeezed;

/// The feature.
#[derive(Debug)]
pub struct Workforce;

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;
const DAY_MS: i64 = 24 * HOUR_MS;

/// Rows of a file below its headings.
const ROWS_MAX: usize = 50_000;

/// Where the first heading stands that is one of these names, which spaces separate.
fn column(head: &Row, names: &str) -> Option<usize> {
    let heading = |cell: &String| squeezed(cell.split(['(', '（']).next().unwrap_or_default());
    head.cells.iter().map(heading).position(|heading| names.split(' ').any(|name| name == heading))
}

fn cell(row: &Row, column: Option<usize>) -> String {
    let cell = column.and_then(|column| row.cells.get(column));
    cell.map(|cell| tandem_store::sheets::escape::plain(cell.trim())).unwrap_or_default()
}

/// The rows of a file from its headings on.
fn table(file: &[u8], is_head: impl Fn(&Row) -> bool) -> Result<Vec<Row>, ErrorBody> {
    let rows = tandem_store::sheets::table(file, is_head, ROWS_MAX + 1);
    let rows = rows.map_err(|error| ErrorBody::new(ErrorCode::BadRequest, error.to_string()))?;
    if rows.len() > ROWS_MAX + 1 { Err(errors::staff_file_too_long(ROWS_MAX)) } else { Ok(rows) }
}
