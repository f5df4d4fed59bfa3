//! Finds the rules of tables, and other drawings, in a rendered page. So it does not matter how the file draws them.

use super::page::{Area, Page};

/// The difference in grey that makes an edge, and that of a drawing's edge. Watermarks are paler than drawings.
const RULE_CONTRAST: u8 = 16;
const DRAWING_CONTRAST: u8 = 80;

/// The shortest rule, and the widest gap in one, in pixels. Rules have gaps where they cross.
const RULE_PIXELS_MIN: usize = 12;
const GAP_PIXELS_MAX: usize = 4;

/// More pixels on edges that are not straight are a drawing, and so are more rules.
const STRAY_PIXELS_MAX: usize = 300;
const RULES_MAX: usize = 2_000;

#[derive(Clone, Copy, PartialEq)]
enum Pixel {
    Free,
    NearText,
    Covered,
}

/// Sets the rules, `has_drawing` and the size as displayed. Returns `None` unless `pgm` is a picture in that format.
pub(super) fn inspect(page: &mut Page, pgm: &[u8], pictures: &[Area]) -> Option<()> {
    let mut header = pgm.splitn(5, u8::is_ascii_whitespace).skip(1);
    let mut number = || std::str::from_utf8(header.next()?).ok()?.parse::<usize>().ok();
    let (width, height) = (number()?, number()?);
    let greys = header.nth(1).filter(|greys| Some(greys.len()) == width.checked_mul(height))?;
    let scale = width.max(height) as f64 / page.width.max(page.height).max(1.0);
    (page.width, page.height) = (width as f64 / scale, height as f64 / scale);
    let mut pixels = vec![Pixel::Free; greys.len()];
    let mut fill = |area: Area, wider: f64, taller: f64, pixel| {
        let at = |points: f64, limit: usize| ((points * scale).round() as usize).min(limit);
        let (left, right) = (at(area.left - wider, width), at(area.right + wider, width));
        for y in at(area.top - taller, height)..at(area.bottom + taller, height) {
            pixels[y * width + left..y * width + right].fill(pixel);
        }
    };
    page.words.iter().for_each(|word| fill(word.area, 3.0, 3.0, Pixel::NearText));
    // A watermark must not hide the rules beneath it.
    for word in page.words.iter().filter(|word| word.area.height().min(word.area.width()) < 24.0) {
        // A word's box is higher than its letters, and may reach over a rule.
        let (width, height) = (word.area.width(), word.area.height());
        let (wider, taller) = if word.is_sideways() {
            (-0.1 * width.min(12.0), 0.0)
        } else {
            (0.0, -0.1 * height.min(12.0))
        };
        fill(word.area, wider, taller, Pixel::Covered);
    }
    for picture in pictures.iter().filter(|area| area.width().min(area.height()) > 3.0) {
        fill(*picture, 1.0, 1.0, Pixel::Covered);
    }
    let (horizontal, stray) = edges(greys, &pixels, (width, 1), (height, width), scale);
    let (vertical, more) = edges(greys, &pixels, (height, width), (width, 1), scale);
    page.rules = horizontal.into_iter().chain(vertical.into_iter().map(Area::transposed)).collect();
    page.has_drawing = stray + more > STRAY_PIXELS_MAX || page.rules.len() > RULES_MAX;
    if page.rules.len() > RULES_MAX {
        page.rules.clear();
    }
    Some(())
}

/// The straight edges in one direction, and the pixels of other edges. Each direction is a count and a stride.
fn edges(
    greys: &[u8],
    pixels: &[Pixel],
    along: (usize, usize),
    across: (usize, usize),
    scale: f64,
) -> (Vec<Area>, usize) {
    let (mut rules, mut stray, mut found) = (Vec::new(), 0, Vec::new());
    for line in 1..across.0 {
        found.clear();
        for place in 0..along.0 {
            let at = line * across.1 + place * along.1;
            let (grey, before) = (greys[at], greys[at - across.1]);
            if grey != before
                && grey.abs_diff(before) > RULE_CONTRAST
                && pixels[at] != Pixel::Covered
            {
                found.push((
                    place,
                    grey.abs_diff(before) > DRAWING_CONTRAST && pixels[at] == Pixel::Free,
                ));
            }
        }
        for run in found.chunk_by(|a, b| b.0 - a.0 <= GAP_PIXELS_MAX) {
            if run.len() >= RULE_PIXELS_MIN {
                let [left, right, y] =
                    [run[0].0, run[run.len() - 1].0 + 1, line].map(|n| n as f64 / scale);
                rules.push(Area { left, top: y, right, bottom: y });
            } else {
                stray += run.iter().filter(|(_, is_drawn)| *is_drawn).count();
            }
        }
    }
    (rules, stray)
}
