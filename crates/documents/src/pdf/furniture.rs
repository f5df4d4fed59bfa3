//! Removes what is printed on a page but is not its content: watermarks, headers, footers and page numbers. A warning
//! quotes whatever is removed.

use std::collections::BTreeMap;

use super::page::{self, Area, Page, Word};
use crate::{WarningKind, Warnings};

/// The share of a page's height, at its top and at its bottom, in which headers and footers are.
const MARGIN: f64 = 0.12;

pub(super) fn remove(pages: &mut [Page], warnings: &mut Warnings) {
    let candidates: Vec<_> = pages.iter().map(candidates).collect();
    let mut counts = BTreeMap::new();
    for (_, key, _) in candidates.iter().flatten() {
        *counts.entry(key).or_insert(0) += 1;
    }
    let (often, mut seen) = ((pages.len() / 2).max(1), Vec::new());
    for (page, candidates) in pages.iter_mut().zip(&candidates) {
        for (kind, key, words) in candidates.iter().filter(|(_, key, _)| counts[key] > often) {
            let is_first = !seen.contains(&key);
            if is_first {
                seen.push(key);
                let more = if matches!(key, Key::PageNumber(_)) { " …" } else { "" };
                warnings.add(*kind, &(page::text(words) + more));
            }
            // A footer may have the only telephone number, so it stays once.
            if !(is_first && *kind == WarningKind::Margins && matches!(key, Key::Text(..))) {
                page.words.retain(|word| words.iter().all(|other| other.area != word.area));
            }
        }
    }
}

/// What has to be equal on most pages.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    /// With its height on the page. Lines that differ in a digit are different.
    Text(String, i64),
    /// The printed number minus the page's own.
    PageNumber(i64),
}

fn candidates(page: &Page) -> Vec<(WarningKind, Key, Vec<Word>)> {
    let key = |words: &[Word]| Key::Text(page::text(words), page::area(words).top as i64);
    let is_huge = |word: &Word| {
        word.size.min(word.area.width()) >= 36.0
            && (0.3..0.7).contains(&(word.area.y() / page.height))
    };
    let (huge, others): (Vec<_>, Vec<_>) = page.words.iter().cloned().partition(is_huge);
    let (rows, mut found) = (page::rows(others), Vec::new());
    if !huge.is_empty() && !rows.is_empty() {
        found.push((WarningKind::Watermark, key(&huge), huge));
    }
    let last = rows.len().saturating_sub(1);
    for (row, neighbour) in
        [(0, 1), (last, last.saturating_sub(1))].into_iter().filter(|_| last > 0)
    {
        let (row, area) = (&rows[row], page::area(&rows[row]));
        let is_apart = area.shared_height(page::area(&rows[neighbour])) < -row[0].size;
        let is_in_table = page
            .rules
            .iter()
            .any(|rule| rule.width() == 0.0 && rule.shared_height(area) >= area.height());
        if is_apart && !is_in_table && !(MARGIN..1.0 - MARGIN).contains(&(area.y() / page.height)) {
            for phrase in page::phrases(row) {
                let number = page_number(&page::text(phrase))
                    .map(|number| Key::PageNumber(number - page.number as i64));
                found.push((
                    WarningKind::Margins,
                    number.unwrap_or_else(|| key(phrase)),
                    phrase.to_vec(),
                ));
            }
        }
    }
    found
}

fn page_number(text: &str) -> Option<i64> {
    let text = text.to_lowercase().replace("page", " ").replace("of", " ");
    let parts = text.split(|c| " -—–/第页共,，".contains(c)).filter(|part| !part.is_empty());
    let numbers: Vec<i64> =
        parts.map(|part| part.parse().ok().filter(|_| part.len() < 4)).collect::<Option<_>>()?;
    numbers.first().copied().filter(|_| numbers.len() <= 2)
}

/// Poppler gives slanted text as single characters that form a staircase. Its own `-nodiag` also drops the text after them.
pub(super) fn slanted(page: &mut Page, characters: Vec<(char, Area)>, warnings: &mut Warnings) {
    let slope = |a: Area, b: Area| {
        let rise = b.top - a.top;
        let is_step = (a.height() - b.height()).abs() < 0.01
            && a.shared_width(b).abs() < 0.05
            && (0.04..0.8).contains(&(rise.abs() / a.height()));
        is_step.then_some((rise > 0.0) == (b.left > a.left))
    };
    let step = |a: Area, b: Area| slope(a, b).or_else(|| slope(a.transposed(), b.transposed()));
    let is_straight = |stairs: &&[(char, Area)]| {
        stairs.len() > 1
            && stairs
                .windows(3)
                .all(|three| step(three[0].1, three[1].1) == step(three[1].1, three[2].1))
    };
    let mut stairs: Vec<_> =
        characters.chunk_by(|a, b| step(a.1, b.1).is_some()).filter(is_straight).collect();
    // Two small characters may be a formula.
    if stairs.iter().all(|stairs| stairs.len() == 2) {
        stairs.retain(|stairs| stairs[0].1.height() > 24.0);
    }
    for stairs in stairs {
        warnings.add(
            WarningKind::Watermark,
            &stairs.iter().map(|(character, _)| character).collect::<String>(),
        );
        page.words.retain(|word| {
            let parts =
                stairs.iter().map(|(_, area)| *area).filter(|area| word.area.has_centre_of(*area));
            parts.reduce(Area::union) != Some(word.area)
        });
    }
}
