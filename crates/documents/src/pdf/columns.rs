//! Tables without rules, inferred from text that lines up in columns. This is a guess, so its caller adds a warning.

use super::layout::begins_item;
use super::page::{self, Area, Word};
use crate::Error;
use crate::blocks::{Block, Cell, Span, Store};

/// A line of running text is at least this many font sizes wide.
const PROSE_WIDTH_MIN: f64 = 13.0;

/// Whether a row has lines of running text side by side.
pub(super) fn is_prose(row: &[Word]) -> bool {
    let is_wide = |phrase: &[Word]| page::area(phrase).width() > PROSE_WIDTH_MIN * phrase[0].size;
    page::phrases(row).count() > 1 && page::phrases(row).all(is_wide)
}

/// How many of the first rows form a table.
pub(super) fn length(rows: &[Vec<Word>], cells_min: usize) -> usize {
    let has_cells = |row: &[Word]| {
        let is_item = row[0].text.chars().count() < 5 && begins_item(&page::text(row));
        page::phrases(row).count() >= cells_min + usize::from(is_item)
            && (cells_min == 2 || !is_prose(row))
    };
    let Some(mut last) = rows.first().filter(|row| has_cells(row)) else { return 0 };
    let (mut length, mut full_rows) = (1, 1);
    for (place, (above, row)) in rows.iter().zip(&rows[1..]).enumerate() {
        let area = page::area(row);
        let gap = (area.top - page::area(above).bottom) / row[0].size;
        let cells_above = || page::phrases(last).map(page::area);
        if gap > 2.5 {
            break;
        } else if has_cells(row) {
            (length, full_rows, last) = (place + 2, full_rows + 1, row);
        } else if cells_above().filter(|cell| cell.shared_width(area) > 0.0).count()
            > page::phrases(row).count()
            || gap > 1.0
        {
            break;
        } else if cells_above().next().is_some_and(|first| first.right < area.left) {
            length = place + 2;
        }
    }
    if full_rows > 1 { length } else { 0 }
}

pub(super) fn table(rows: &[Vec<Word>], store: &mut Store) -> Result<Block, Error> {
    let columns = columns(rows);
    let mut texts: Vec<Vec<(String, Area)>> = Vec::new();
    for row in rows {
        let mut cells = vec![(String::new(), Area::default()); columns.len()];
        for phrase in page::phrases(row) {
            let area = page::area(phrase);
            let column = columns.iter().position(|column| column.shared_width(area) >= 0.0);
            let cell = &mut cells[column.unwrap_or(0)];
            *cell = (format!("{} {}", cell.0, page::text(phrase)).trim().to_owned(), area);
        }
        // A line continues the cells above if each of them has filled its column.
        let wraps = |above: &&mut Vec<(String, Area)>| {
            cells[0].0.is_empty()
                && cells.iter().zip(above.iter()).zip(&columns).all(
                    |(((text, _), (_, area)), column)| {
                        let full = (0.7 * column.width()).max(7.0 * row[0].size);
                        text.is_empty() || (!page::is_number(text) && area.width() > full)
                    },
                )
        };
        let Some(above) = texts.last_mut().filter(wraps) else {
            texts.push(cells);
            continue;
        };
        for (above, (text, area)) in above.iter_mut().zip(cells) {
            page::append_line(&mut above.0, &text);
            above.1 = area;
        }
    }
    let mut table = vec![Vec::new(); texts.len()];
    for (row, texts) in table.iter_mut().zip(texts) {
        for (column, (text, _)) in texts.into_iter().enumerate() {
            store.put(row, column, &Cell::from([Span::plain(text)]))?;
        }
    }
    Ok(Block::Table(table))
}

/// The fullest rows decide, so that a heading above several columns does not join them.
fn columns(rows: &[Vec<Word>]) -> Vec<Area> {
    let mut rows: Vec<Vec<_>> =
        rows.iter().map(|row| page::phrases(row).map(page::area).collect()).collect();
    rows.sort_by_key(|row| std::cmp::Reverse(row.len()));
    let mut columns: Vec<Area> = Vec::new();
    // If the two fullest rows have as many cells, they match in order, however each is aligned.
    if let [first, second, ..] = &rows[..]
        && first.len() == second.len()
    {
        columns = first.iter().zip(second).map(|(a, b)| a.union(*b)).collect();
        if columns.windows(2).any(|pair| pair[0].right >= pair[1].left) {
            columns.clear();
        }
    }
    for cell in rows.into_iter().flatten() {
        let mut touched = columns.iter_mut().filter(|column| column.shared_width(cell) >= 0.0);
        match (touched.next(), touched.next()) {
            (Some(column), None) => *column = column.union(cell),
            (None, _) => columns.push(cell),
            (Some(_), Some(_)) => {}
        }
    }
    columns.sort_by(|a, b| a.left.total_cmp(&b.left));
    columns
}
