//! The rows that were not imported, as a CSV file that can be corrected and imported again.

use crate::headings::PROBLEM;
use crate::{Meaning, Row, Table};

/// Bytes of the rows. Further rows are only counted.
const BYTES_MAX: usize = 16 << 20;

/// Rows with the reason in the first column. Sheets share the columns that mean the same.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rejects {
    columns: Vec<(Meaning, String)>,
    /// The sheet of the last row, and where its columns go.
    places: Option<(String, Vec<Option<usize>>)>,
    rows: Vec<Vec<String>>,
    bytes: usize,
    left_out: usize,
}

impl Rejects {
    pub fn add(&mut self, table: &Table, row: &Row, reason: &str) {
        self.bytes +=
            self.columns.len() + reason.len() + row.cells.iter().map(String::len).sum::<usize>();
        if self.bytes > BYTES_MAX {
            self.left_out += 1;
            return;
        }
        let known = self.places.take().filter(|(sheet, _)| *sheet == table.sheet);
        let (sheet, places) = known.unwrap_or_else(|| (table.sheet.clone(), self.place(table)));
        let mut cells = Vec::new();
        let beyond = (self.columns.len()..).map(Some);
        for (cell, place) in row.cells.iter().zip(places.iter().copied().chain(beyond)) {
            let Some(place) = place else { continue };
            cells.resize(cells.len().max(place + 1), String::new());
            cells[place].clone_from(cell);
        }
        cells.insert(0, reason.to_owned());
        self.rows.push(cells);
        self.places = Some((sheet, places));
    }

    fn place(&mut self, table: &Table) -> Vec<Option<usize>> {
        let mut places = Vec::new();
        for (meaning, heading) in table.meanings.iter().zip(&table.headings) {
            let same = self.columns.iter().enumerate().position(|(at, known)| {
                known.0 == *meaning
                    && (!meaning.is_repeatable() || known.1 == *heading)
                    && !places.contains(&Some(at))
            });
            // A file that was returned before has an old reason, which the new one replaces.
            places.push((heading != PROBLEM).then(|| {
                same.unwrap_or_else(|| {
                    self.columns.push((*meaning, heading.clone()));
                    self.columns.len() - 1
                })
            }));
        }
        places
    }

    /// Says so if the file is cut.
    pub fn shortfall(&self) -> Option<String> {
        let (limit, more) = (BYTES_MAX >> 20, self.left_out);
        (more > 0)
            .then(|| format!("the file of skipped rows ends at {limit} MiB, and lacks {more} rows"))
    }

    /// The file, unless it has no rows.
    pub fn csv(&self) -> Option<String> {
        let headings =
            [PROBLEM].into_iter().chain(self.columns.iter().map(|(_, heading)| &**heading));
        let rows =
            [headings.map(str::to_owned).collect()].into_iter().chain(self.rows.iter().cloned());
        (!self.rows.is_empty()).then(|| tandem_store::sheets::csv(rows))
    }
}
