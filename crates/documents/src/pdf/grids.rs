//! Tables that have rules. A word's cell is bounded by the nearest rule on each side, so empty, wrapped and merged
//! cells need no guess.

use std::collections::BTreeMap;

use super::page::{self, Area, Page, Word};
use crate::Error;
use crate::blocks::{Block, Cell, Span, Store};

/// Rules that are closer than this, in points, touch or are the two edges of one.
const TOLERANCE: f64 = 2.0;

/// Takes the words of each table out of the page, and returns them with the table.
pub(super) fn take(page: &mut Page, store: &mut Store) -> Result<Vec<(Vec<Word>, Block)>, Error> {
    let mut tables = Vec::new();
    for rules in connected(&page.rules) {
        let frame = rules.iter().copied().reduce(Area::union).unwrap_or_default();
        let words: Vec<_> =
            page.words.iter().filter(|word| frame.has_centre_of(word.area)).cloned().collect();
        let (rows, columns) = (
            Axis::new(rules.iter().copied(), frame),
            Axis::new(rules.iter().map(|rule| rule.transposed()), frame.transposed()),
        );
        let mut cells = BTreeMap::<_, Vec<Word>>::new();
        for word in &words {
            cells
                .entry((rows.span(word.area), columns.span(word.area.transposed())))
                .or_default()
                .push(word.clone());
        }
        if let Some(table) = table(cells, store)? {
            page.words.retain(|word| !frame.has_centre_of(word.area));
            tables.push((words, table));
        }
    }
    Ok(tables)
}

/// The groups of rules that cross each other. An underline crosses at most one rule, and is left out.
fn connected(all: &[Area]) -> Vec<Vec<Area>> {
    let cross = |a: Area, b: Area| {
        (a.height() == 0.0) != (b.height() == 0.0)
            && a.shared_width(b) > -TOLERANCE
            && a.shared_height(b) > -TOLERANCE
    };
    let is_held = |rule: &Area| {
        let places = all.iter().filter(|other| cross(*rule, **other));
        let mut places =
            places.map(|other| if rule.height() == 0.0 { other.left } else { other.top });
        places.next().is_some_and(|first| {
            rule.width() > 200.0 || places.any(|place| (place - first).abs() > 3.0 * TOLERANCE)
        })
    };
    let (mut rest, mut groups) =
        (all.iter().copied().filter(is_held).collect::<Vec<_>>(), Vec::new());
    while let Some(first) = rest.pop() {
        let (mut group, mut done) = (vec![first], 0);
        while let Some(&rule) = group.get(done) {
            group.extend(rest.extract_if(.., |other| cross(rule, *other)));
            done += 1;
        }
        groups.push(group);
    }
    groups
}

/// The horizontal rules of a table from top to bottom, each with the number of the boundary that it is on.
struct Axis(Vec<(Area, usize)>);

/// The first row or column of a cell, and the one after its last.
type Extent = (usize, usize);

impl Axis {
    fn new(rules: impl Iterator<Item = Area>, frame: Area) -> Self {
        // Many tables are open at their sides.
        let sides = [Area { bottom: frame.top, ..frame }, Area { top: frame.bottom, ..frame }];
        let mut rules: Vec<_> = rules.filter(|rule| rule.height() == 0.0).chain(sides).collect();
        rules.sort_by(|a, b| a.top.total_cmp(&b.top));
        let boundaries = rules.chunk_by(|a, b| b.top - a.top < 1.5 * TOLERANCE).enumerate();
        Self(
            boundaries
                .flat_map(|(number, rules)| rules.iter().map(move |rule| (*rule, number)))
                .collect(),
        )
    }

    fn span(&self, word: Area) -> Extent {
        let (above, below) =
            self.0.split_at(self.0.partition_point(|(rule, _)| rule.top < word.y()));
        let passes = |(rule, _): &&(Area, usize)| (rule.left..=rule.right).contains(&word.x());
        let first = above.iter().rfind(passes).map_or(0, |(_, number)| *number);
        (first, below.iter().find(passes).map_or(0, |(_, number)| *number).max(first + 1))
    }
}

/// `None` if the rules are a frame or a chart, or do not separate all values.
fn table(
    cells: BTreeMap<(Extent, Extent), Vec<Word>>,
    store: &mut Store,
) -> Result<Option<Block>, Error> {
    // A boundary at which no text begins, such as the edge of shading, adds no row or column.
    let (mut tops, mut lefts): (Vec<_>, Vec<_>) =
        cells.keys().map(|(rows, columns)| (rows.0, columns.0)).unzip();
    for starts in [&mut tops, &mut lefts] {
        starts.sort_unstable();
        starts.dedup();
    }
    if lefts.len() < 2 || cells.len() < 3 {
        return Ok(None);
    }
    let within = |starts: &[usize], (first, end): Extent| {
        starts.partition_point(|at| *at < first)..starts.partition_point(|at| *at < end)
    };
    let mut table = vec![Vec::<Cell>::new(); tops.len()];
    for ((rows, columns), words) in cells {
        let lines = page::rows(words);
        let phrases = lines.iter().flat_map(|line| page::phrases(line));
        if phrases.filter(|phrase| page::is_number(&page::text(phrase))).count() > 2 {
            return Ok(None);
        }
        let mut text = String::new();
        lines.iter().for_each(|line| page::append_line(&mut text, &page::text(line)));
        let cell = Cell::from([Span::plain(text)]);
        for row in &mut table[within(&tops, rows)] {
            for column in within(&lefts, columns) {
                if row.get(column).is_some_and(|taken| !taken.is_empty()) {
                    return Ok(None);
                }
                store.put(row, column, &cell)?;
            }
        }
    }
    Ok(Some(Block::Table(table)))
}
