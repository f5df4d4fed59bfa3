//! From letters and their places to headings, paragraphs, lists and simple tables. Keeps the order in
//! which the file has them. Distances are in sizes of the font.

use std::collections::BTreeMap;

use pdf_extract::{MediaBox, OutputDev, OutputError, Transform};

use crate::blocks::{Block, Cell, Span};
use crate::letters::{is_chinese, raised};
use crate::{MARKDOWN_BYTES_MAX, Unreadable};

const BULLETS: [char; 12] =
    ['•', '●', '▪', '■', '◆', '◦', '➢', '·', '\u{f0b7}', '\u{f06c}', '\u{f0a7}', '\u{f0d8}'];

#[derive(Default)]
pub(super) struct Lines {
    pages: Vec<(f64, Vec<Line>)>,
    letters: usize,
    /// Those of which the font does not say what they are.
    unknown: usize,
}

#[derive(Default)]
struct Line {
    /// A tab stands for a wide gap.
    text: String,
    left: f64,
    right: f64,
    y: f64,
    size: f64,
    /// Where the lines of its column end; never, if it is too narrow for running text.
    margin: f64,
    page: usize,
}

impl OutputDev for Lines {
    fn begin_page(
        &mut self,
        _: u32,
        paper: &MediaBox,
        _: Option<(f64, f64, f64, f64)>,
    ) -> Result<(), OutputError> {
        self.pages.push((paper.urx - paper.llx, Vec::new()));
        Ok(())
    }

    fn output_character(
        &mut self,
        at: &Transform,
        width: f64,
        spacing: f64,
        size: f64,
        letter: &str,
    ) -> Result<(), OutputError> {
        self.letters += letter.len().max(1);
        self.unknown += usize::from(letter.is_empty() || letter.contains(['\0', '\u{fffd}']));
        let page = self.pages.len();
        let Some((_, lines)) = self.pages.last_mut().filter(|_| self.letters <= MARKDOWN_BYTES_MAX)
        else {
            return Ok(());
        };
        // Along and across the direction of writing, since a page may lie on its side.
        let scale = at.m11.hypot(at.m12).max(f64::MIN_POSITIVE);
        let (cos, sin) = (at.m11 / scale, at.m12 / scale);
        let (x, y) = (at.m31 * cos + at.m32 * sin, at.m32 * cos - at.m31 * sin);
        let (right, size) = (x + (width * size + spacing) * scale, (size * scale).abs());
        let is_beside = |line: &&mut Line| (line.y - y).abs() < 0.6 * size.max(line.size);
        match lines.last_mut().filter(is_beside) {
            Some(line) if letter.trim().is_empty() && !letter.is_empty() => line.text.push(' '),
            Some(line) => {
                let gap = (x - line.right) / size;
                let chinese = line.text.ends_with(is_chinese) || letter.starts_with(is_chinese);
                if gap > 1.5 {
                    line.text.push('\t');
                } else if gap > if chinese { 0.6 } else { 0.15 } {
                    line.text.push(' ');
                }
                // The mark of a footnote would become a digit of the number before it.
                let is_raised = size < 0.85 * line.size && y > line.y + 0.15 * line.size;
                let letters = letter.chars().map(|c| raised(c).filter(|_| is_raised).unwrap_or(c));
                line.text.extend(letters.map(usual));
                (line.right, line.size) = (right, line.size.max(size));
            }
            None if letter.trim().is_empty() => {}
            None => {
                let text = letter.chars().map(usual).collect();
                lines.push(Line { text, left: x, right, y, size, margin: f64::INFINITY, page });
            }
        }
        Ok(())
    }

    fn end_page(&mut self) -> Result<(), OutputError> {
        if let Some((width, lines)) = self.pages.last_mut() {
            find_margins(*width, lines);
        }
        Ok(())
    }

    fn begin_word(&mut self) -> Result<(), OutputError> {
        Ok(())
    }

    fn end_word(&mut self) -> Result<(), OutputError> {
        Ok(())
    }

    fn end_line(&mut self) -> Result<(), OutputError> {
        Ok(())
    }
}

/// Fonts name some glyphs by a ligature or a Kangxi radical, which nobody types into a search.
fn usual(letter: char) -> String {
    const RADICALS: &str = "\
        一丨丶丿乙亅二亠人儿入八冂冖冫几凵刀力勹匕匚匸十卜卩厂厶又口囗土士夂夊夕大女子宀寸小尢\
        尸屮山巛工己巾干幺广廴廾弋弓彐彡彳心戈户手支攴文斗斤方无日曰月木欠止歹殳毋比毛氏气水火\
        爪父爻爿片牙牛犬玄玉瓜瓦甘生用田疋疒癶白皮皿目矛矢石示禸禾穴立竹米糸缶网羊羽老而耒耳聿\
        肉臣自至臼舌舛舟艮色艸虍虫血行衣襾見角言谷豆豕豸貝赤走足身車辛辰辵邑酉釆里金長門阜隶隹\
        雨靑非面革韋韭音頁風飛食首香馬骨高髟鬥鬯鬲鬼魚鳥鹵鹿麥麻黃黍黑黹黽鼎鼓鼠鼻齊齒龍龜龠";
    match letter {
        '\u{fb00}'..='\u{fb04}' => {
            ["ff", "fi", "fl", "ffi", "ffl"][letter as usize - 0xfb00].into()
        }
        '\u{2f00}'..='\u{2fd5}' => {
            RADICALS.chars().nth(letter as usize - 0x2f00).unwrap_or(letter).into()
        }
        _ => letter.into(),
    }
}

fn find_margins(width: f64, lines: &mut [Line]) {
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
    let is_cut =
        |l: &&Line| l.right > 0.9 * margins[0] && l.text.trim_end().ends_with(char::is_alphabetic);
    let is_narrow = has_columns || lines.iter().filter(is_cut).count() > 4;
    for line in lines.iter_mut().filter(|line| is_wide(line)) {
        let least = if is_narrow { line.right } else { 0.7 * width };
        line.margin = margins[side(line)].max(least);
    }
}

impl Lines {
    pub(super) fn into_blocks(mut self) -> Result<Vec<Block>, Unreadable> {
        if self.letters > MARKDOWN_BYTES_MAX {
            return Err(Unreadable::too_much(format_args!(
                "{} MiB of text",
                MARKDOWN_BYTES_MAX >> 20
            )));
        } else if self.unknown * 10 > self.letters {
            let why = "the fonts of the PDF do not name their letters: bring the original, or recognise its text (OCR)";
            return Err(Unreadable::because(why));
        }
        self.drop_heads_and_feet();
        let lines: Vec<_> = self.pages.into_iter().flat_map(|(_, lines)| lines).collect();
        if lines.is_empty() {
            let why =
                "the PDF has no text, as a scan: bring the original, or recognise its text (OCR)";
            return Err(Unreadable::because(why));
        }
        let mut sizes = BTreeMap::new();
        for line in &lines {
            *sizes.entry(line.size.round() as u32).or_insert(0) += line.text.len();
        }
        let body =
            sizes.into_iter().max_by_key(|(_, letters)| *letters).map_or(1, |(size, _)| size);
        let steps = lines.windows(2).filter(|pair| is_full(&pair[0], &pair[1]));
        let mut steps: Vec<_> =
            steps.map(|pair| step(&pair[0], &pair[1])).filter(|s| *s > 0.0).collect();
        steps.sort_by(f64::total_cmp);
        let leading = steps.get(steps.len() / 4).map_or(1.2, |step| step.min(2.6));
        let groups = lines.chunk_by(|above, line| {
            let columns = |line: &Line| line.text.matches('\t').count();
            if is_row(above) && is_row(line) {
                columns(above) == columns(line)
            } else {
                goes_on(above, line, leading)
            }
        });
        Ok(groups.map(|group| block(group, body.into())).collect())
    }

    /// Drops the numbers of pages, and what most pages have at their top or bottom.
    fn drop_heads_and_feet(&mut self) {
        let key = |line: &Line| (line.y.round() as i64, line.text.replace(char::is_numeric, ""));
        let edges = |lines: &[Line]| {
            let ys = || lines.iter().map(|line| line.y);
            [ys().fold(f64::MIN, f64::max), ys().fold(f64::MAX, f64::min)]
        };
        let mut seen = BTreeMap::new();
        for (_, lines) in &self.pages {
            let edges = edges(lines);
            for line in lines.iter().filter(|line| edges.contains(&line.y)) {
                *seen.entry(key(line)).or_insert(0) += 1;
            }
        }
        let often = (self.pages.len() / 2).max(2);
        for (_, lines) in &mut self.pages {
            let edges = edges(lines);
            // A row of a table, or the last line of a paragraph, stands close to its neighbour.
            let is_apart = |y: f64, size: f64, ys: &[f64]| {
                ys.iter().all(|o| *o == y || (o - y).abs() > 2.0 * size)
            };
            let ys: Vec<_> = lines.iter().map(|line| line.y).collect();
            // "Step 1" and "Step 2" at the top of their pages are headings.
            let body =
                lines.iter().max_by_key(|line| line.text.len()).map_or(0.0, |line| line.size);
            lines.retain(|line| {
                let is_number = line.text.chars().filter(char::is_ascii_digit).count() <= 4
                    && line.text.chars().all(|c| c.is_ascii_digit() || " -—–/第页共".contains(c));
                let is_often = || {
                    line.size < 1.1 * body
                        && seen.get(&key(line)).is_some_and(|times| *times > often)
                };
                !(edges.contains(&line.y)
                    && (is_number || is_often())
                    && is_apart(line.y, line.size, &ys))
            });
        }
    }
}

fn is_row(line: &Line) -> bool {
    line.text.contains('\t') && !begins_item(&line.text)
}

fn step(above: &Line, line: &Line) -> f64 {
    (above.y - line.y) / line.size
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

fn begins_item(text: &str) -> bool {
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
    if lines.len() > 1 && lines.iter().all(is_row) {
        let row = |line: &Line| {
            line.text.split('\t').map(|text| Cell::from([Span::plain(text)])).collect()
        };
        return Block::Table(lines.iter().map(row).collect());
    }
    let mut text = String::new();
    for line in lines.iter().map(|line| line.text.trim()) {
        // A hyphen stays: "e-mail" cannot be told from a word that was divided.
        let is_divided =
            text.strip_suffix('-').is_some_and(|text| text.ends_with(char::is_alphanumeric));
        if !(text.is_empty()
            || is_divided
            || text.ends_with(is_chinese)
            || line.starts_with(is_chinese))
        {
            text.push(' ');
        }
        text.push_str(line);
    }
    let size = lines.first().map_or(body, |line| line.size);
    if size > 1.15 * body && lines.len() <= 3 {
        Block::Heading(if size > 1.45 * body { 1 } else { 2 }, vec![Span::plain(text)])
    } else if let Some(rest) = text.strip_prefix(BULLETS).or(text.strip_prefix("- ")) {
        Block::Item { depth: 0, number: None, spans: vec![Span::plain(rest)] }
    } else if let Some((label, rest)) = text.split_once([' ', '\t']).filter(|_| begins_item(&text))
        && label.ends_with('.')
    {
        Block::labelled(0, label, vec![Span::plain(rest)])
    } else {
        Block::Paragraph(vec![Span::plain(text)])
    }
}
