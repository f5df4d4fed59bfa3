//! Joins the lines of a PDF into headings, paragraphs and lists. Distances are in font sizes.

use std::collections::BTreeMap;

use super::page::{self, Word, append_line};
use crate::blocks::{Block, Span};
use crate::letters::is_chinese;

const BULLETS: [char; 8] = ['•', '●', '▪', '■', '◆', '◦', '➢', '·'];

/// A part of a document, in reading order.
pub(super) enum Item {
    Line(Line),
    Block(Block),
}

pub(super) struct Line {
    text: String,
    left: f64,
    right: f64,
    y: f64,
    size: f64,
    /// Where the lines of its column end; never, if it is too narrow for running text.
    margin: f64,
    page: usize,
}

impl Line {
    pub(super) fn new(words: &[Word], page: usize) -> Self {
        let size = words.iter().max_by_key(|word| word.text.len()).map_or(1.0, |word| word.size);
        // What follows a very wide gap does not fill the line.
        let start = words.chunk_by(|a, b| b.area.left - a.area.right < 4.0 * size).next();
        let (text, area) = (page::text(words), page::area(start.unwrap_or(words)));
        Self {
            text,
            left: area.left,
            right: area.right,
            y: area.bottom,
            size,
            margin: f64::INFINITY,
            page,
        }
    }
}

pub(super) fn find_margins(width: f64, page: &mut [Item]) {
    let mut lines: Vec<_> = page
        .iter_mut()
        .filter_map(|item| if let Item::Line(line) = item { Some(line) } else { None })
        .collect();
    let is_wide = |line: &Line| line.right - line.left > 0.25 * width;
    let side = |line: &Line| usize::from(line.left > 0.45 * width);
    let mut margins = [0.0_f64; 2];
    let has_columns = lines.iter().any(|line| is_wide(line) && side(line) == 1);
    for line in lines.iter().filter(|line| is_wide(line)) {
        if !has_columns || side(line) == 1 || line.right < 0.55 * width {
            margins[side(line)] = margins[side(line)].max(line.right);
        }
    }
    // The longest of some short lines is no margin, unless sentences are cut there.
    let is_cut = |l: &&&mut Line| {
        l.right > 0.9 * margins[0] && l.text.trim_end().ends_with(char::is_alphabetic)
    };
    let is_narrow = has_columns || lines.iter().filter(is_cut).count() > 4;
    for line in lines.iter_mut().filter(|line| is_wide(line)) {
        let least = if is_narrow { line.right } else { 0.7 * width };
        line.margin = margins[side(line)].max(least);
    }
}

pub(super) fn blocks(items: Vec<Item>) -> Vec<Block> {
    let lines: Vec<_> = items
        .iter()
        .filter_map(|item| if let Item::Line(line) = item { Some(line) } else { None })
        .collect();
    let mut sizes = BTreeMap::new();
    for line in &lines {
        *sizes.entry(line.size.round() as u32).or_insert(0) += line.text.len();
    }
    let body = sizes.into_iter().max_by_key(|(_, letters)| *letters).map_or(1, |(size, _)| size);
    let steps = lines.windows(2).filter(|pair| is_full(pair[0], pair[1]));
    let mut steps: Vec<_> = steps.map(|pair| step(pair[0], pair[1])).filter(|s| *s > 0.0).collect();
    steps.sort_by(f64::total_cmp);
    let leading = steps.get(steps.len() / 4).map_or(1.2, |step| step.min(2.6));
    let paragraphs = |lines: Vec<Line>| {
        let groups = lines.chunk_by(|above, line| goes_on(above, line, leading));
        groups.map(|group| block(group, body.into())).collect::<Vec<_>>()
    };
    let (mut blocks, mut lines) = (Vec::new(), Vec::new());
    for item in items {
        match item {
            Item::Line(line) => lines.push(line),
            Item::Block(block) => {
                blocks.extend(paragraphs(std::mem::take(&mut lines)).into_iter().chain([block]));
            }
        }
    }
    blocks.extend(paragraphs(lines));
    blocks
}

fn step(above: &Line, line: &Line) -> f64 {
    (line.y - above.y) / line.size
}

/// Whether the first word of a line had no room in the one above.
fn is_full(above: &Line, line: &Line) -> bool {
    let word = line.text.chars().take_while(|c| !c.is_whitespace() && !is_chinese(*c)).count();
    above.right + line.size * (0.6 * word as f64).max(1.5) + line.size > above.margin
}

fn goes_on(above: &Line, line: &Line, leading: f64) -> bool {
    let is_below = above.page == line.page && step(above, line) > 0.0;
    let has_ended =
        above.text.trim_end().ends_with(['.', '。', '!', '！', '?', '？', ':', '：', ';', '；']);
    let is_indented = line.left > above.left + line.size && !begins_item(&above.text);
    let is_near = if is_below {
        step(above, line) < 1.25 * leading && !(is_indented && has_ended)
    } else {
        !has_ended
    };
    is_near
        && is_full(above, line)
        && (above.size - line.size).abs() < 0.1 * line.size
        && !(begins_item(&line.text) && (has_ended || !line.text.starts_with('第')))
}

pub(super) fn begins_item(text: &str) -> bool {
    let is_digit =
        |letter: char| letter.is_ascii_digit() || "一二三四五六七八九十百零".contains(letter);
    let number = text.trim_start_matches(['(', '（', '第']);
    let rest = number.trim_start_matches(is_digit);
    let is_dot =
        rest.strip_prefix('.').is_some_and(|rest| rest.starts_with(|c: char| !c.is_ascii_digit()));
    let is_label = is_dot
        || rest.starts_with(['、', ')', '）', '．'])
        || text.starts_with('第') && rest.starts_with(['条', '章']);
    text.starts_with(BULLETS)
        || text.starts_with("- ")
        || (1..=9).contains(&(number.len() - rest.len())) && is_label
}

fn block(lines: &[Line], body: f64) -> Block {
    let mut text = String::new();
    lines.iter().for_each(|line| append_line(&mut text, &line.text));
    let size = lines.first().map_or(body, |line| line.size);
    // A dash before a number may be a minus sign.
    let dashed = text.strip_prefix("- ").filter(|rest| !rest.starts_with(char::is_numeric));
    if size > 1.15 * body && lines.len() <= 3 {
        Block::Heading(if size > 1.45 * body { 1 } else { 2 }, vec![Span::plain(text)])
    } else if let Some(rest) = text.strip_prefix(BULLETS).or(dashed) {
        Block::Item { depth: 0, number: None, spans: vec![Span::plain(rest)] }
    } else if let Some((label, rest)) = text.split_once(' ').filter(|_| begins_item(&text))
        && label.ends_with('.')
        && !label.starts_with('0')
    {
        Block::labelled(0, label, vec![Span::plain(rest)])
    } else {
        Block::Paragraph(vec![Span::plain(text)])
    }
}
