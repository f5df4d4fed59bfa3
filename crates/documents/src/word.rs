//! DOCX of Word and WPS (ECMA-376 part 1 §17), as with all changes accepted. Leaves out hidden text,
//! comments, and headers and footers, each with a warning.

use std::collections::BTreeMap;
use std::rc::Rc;

use crate::blocks::{self, Block, Cell, Look, Span, Store};
use crate::numbering::Numbering;
use crate::package::{Element, Package, Relations};
use crate::{Document, Error, WarningKind, formulas, markdown, symbols};

/// Styles that are based on each other. They may form a circle.
const BASES_MAX: usize = 16;

struct Word<'a, 'b> {
    package: &'a mut Package<'b>,
    relations: Relations,
    styles: BTreeMap<&'a str, &'a Element>,
    numbering: Numbering<'a>,
    store: Store,
    pictures: BTreeMap<String, Option<usize>>,
    /// The instruction of each open field, and the address if it is a link.
    fields: Vec<(String, Option<Rc<str>>)>,
    /// The number that each footnote and endnote has got.
    notes: BTreeMap<(&'a str, &'a str), usize>,
    /// Text boxes of the current paragraph, which follow it.
    boxes: Vec<Block>,
    /// The text of paragraphs whose end is deleted.
    carried: Vec<Span>,
    title: String,
}

pub(crate) fn read(package: &mut Package<'_>, main: &str) -> Result<Document, Error> {
    let (relations, document) = (package.relations(main)?, package.xml(main)?);
    let mut part = |kind| {
        let name = relations.of_kind(kind).unwrap_or_else(|| format!("word/{kind}.xml"));
        package.xml(&name).map(|root| (name, root))
    };
    let ((_, styles), (_, numbering)) = (part("styles")?, part("numbering")?);
    let notes = [part("footnotes")?, part("endnotes")?];
    let mut word = Word {
        package,
        relations,
        styles: styles.all("style").filter_map(|s| Some((s.get("styleId")?, s))).collect(),
        numbering: Numbering::new(&numbering),
        store: Store::default(),
        pictures: BTreeMap::new(),
        fields: Vec::new(),
        notes: BTreeMap::new(),
        boxes: Vec::new(),
        carried: Vec::new(),
        title: String::new(),
    };
    let mut blocks = word.blocks(&document)?;
    word.warn_of_omissions(&document)?;
    for (name, part) in &notes {
        word.relations = word.package.relations(name)?;
        for note in &part.children {
            let key = (&*note.name, note.get("id").unwrap_or_default());
            if let Some(number) = word.notes.get(&key).copied() {
                let spans = blocks::flat(word.blocks(note)?);
                blocks.push(Block::labelled(0, &format!("[{number}]"), spans));
            }
        }
    }
    // The title among its properties is mostly that of the file it was copied from.
    markdown::write(&word.title, &blocks, word.store)
}

impl<'a> Word<'a, '_> {
    fn warn_of_omissions(&mut self, document: &Element) -> Result<(), Error> {
        for (name, kind) in [
            ("del", WarningKind::Changes),
            ("ins", WarningKind::Changes),
            ("commentReference", WarningKind::Comments),
        ] {
            if document.find(name).is_some() {
                self.store.warnings.add(kind, "");
            }
        }
        for part in self.relations.all_of_kind("header").chain(self.relations.all_of_kind("footer"))
        {
            let (part, mut texts) = (self.package.xml(&part)?, Vec::new());
            within(&part, "t", &mut texts);
            let text: String = texts.into_iter().map(Element::words).collect();
            if !text.trim().is_empty() {
                self.store.warnings.add(WarningKind::Margins, &text);
            }
            if let Some(text) = part.find("textpath").and_then(|shape| shape.get("string")) {
                self.store.warnings.add(WarningKind::Watermark, text);
            }
        }
        Ok(())
    }

    fn blocks(&mut self, parent: &'a Element) -> Result<Vec<Block>, Error> {
        let mut blocks = Vec::new();
        for child in &parent.children {
            match &*child.name {
                "p" => {
                    blocks.extend(self.paragraph(child)?);
                    blocks.append(&mut self.boxes);
                }
                "tbl" => blocks.push(self.table(child)?),
                "oMath" | "oMathPara" => {
                    blocks.push(Block::Paragraph(vec![Span::plain(formulas::text(child))]));
                }
                "altChunk" => {
                    let why = "the file has another one inside: open it in Word and save it again";
                    return Err(Error::because(why));
                }
                "del" | "moveFrom" | "Fallback" => {}
                _ => blocks.extend(self.blocks(child)?),
            }
        }
        if !self.carried.is_empty() && matches!(&*parent.name, "body" | "tc") {
            blocks.push(Block::Paragraph(std::mem::take(&mut self.carried)));
        }
        Ok(blocks)
    }

    /// An element, then its style, then what that is based on.
    fn styled(&self, element: &'a Element, path: &[&'static str]) -> Vec<&'a Element> {
        let style = |id: Option<&str>| self.styles.get(id?).copied();
        let bases =
            std::iter::successors(style(element.value(path)), |s| style(s.value(&["basedOn"])));
        [element].into_iter().chain(bases.take(BASES_MAX)).collect()
    }

    fn paragraph(&mut self, paragraph: &'a Element) -> Result<Option<Block>, Error> {
        let mut spans = std::mem::take(&mut self.carried);
        self.spans(paragraph, &Look::default(), &mut spans)?;
        let end = paragraph.child("pPr").and_then(|properties| properties.child("rPr"));
        if end.is_some_and(|end| end.child("del").or(end.child("moveFrom")).is_some()) {
            self.carried = spans;
            return Ok(None);
        }
        let styled = self.styled(paragraph, &["pPr", "pStyle"]);
        // Chinese Word and WPS number the ids of styles, so the name tells more.
        let name = styled.get(1).and_then(|style| style.value(&["name"]));
        let name = name.or(paragraph.value(&["pPr", "pStyle"])).unwrap_or_default();
        let name = name.to_lowercase().replace(' ', "");
        let number = |path: &[_]| styled.iter().find_map(|element| element.number(path));
        let depth = number(&["pPr", "numPr", "ilvl"]).unwrap_or(0);
        let list = styled.iter().find_map(|element| element.value(&["pPr", "numPr", "numId"]));
        let label = list.and_then(|list| self.numbering.next(list, depth));
        let after =
            |starts: &[&str]| starts.iter().find_map(|s| name.strip_prefix(s)?.parse().ok());
        let is_title = matches!(name.as_str(), "title" | "标题" | "標題");
        if is_title && self.title.is_empty() {
            self.title = spans.iter().map(Span::words).collect();
        }
        let outline = number(&["pPr", "outlineLvl"]).filter(|level| *level < 9).map(|l| l + 1);
        let level = after(&["heading", "标题", "標題"]).or(outline).or(is_title.then_some(1));
        Ok(Some(match (level, label) {
            _ if blocks::is_blank(&spans) => return Ok(None),
            (Some(level), label) => {
                spans.splice(..0, label.map(|label| Span::plain(label + " ")));
                Block::Heading(level, spans)
            }
            (None, Some(label)) => {
                let by_style = after(&["listbullet", "listnumber"]).unwrap_or(1_usize);
                Block::labelled(depth.max(by_style.saturating_sub(1)), &label, spans)
            }
            (None, None) if name.ends_with("quote") || name.ends_with("引用") => {
                Block::Quote(spans)
            }
            (None, None) => Block::Paragraph(spans),
        }))
    }

    fn spans(
        &mut self,
        parent: &'a Element,
        look: &Look,
        spans: &mut Vec<Span>,
    ) -> Result<(), Error> {
        for child in &parent.children {
            let linked =
                |link: Option<_>| Look { link: link.or(look.link.clone()), ..look.clone() };
            let text = match &*child.name {
                "t" => self.text(parent, child),
                "oMath" | "oMathPara" => {
                    // Digits beside a formula are not part of it.
                    let follows_digit =
                        spans.last().is_some_and(|span| span.words().ends_with(char::is_numeric));
                    format!("{}{}", if follows_digit { " " } else { "" }, formulas::text(child))
                }
                "OLEObject" => self.store.skip(child.get("ProgID").unwrap_or("object")),
                "textpath" => child.get("string").unwrap_or_default().to_owned(),
                "fldChar" | "instrText" => self.field(child),
                "tab" | "ptab" => " ".to_owned(),
                "br" | "cr" => "\n".to_owned(),
                "noBreakHyphen" => "-".to_owned(),
                "sym" => symbols::of(child).into(),
                "footnoteReference" | "endnoteReference" => {
                    let kind = child.name.trim_end_matches("Reference");
                    let (id, next) = (child.get("id").unwrap_or_default(), self.notes.len() + 1);
                    format!("[{}]", self.notes.entry((kind, id)).or_insert(next))
                }
                other => {
                    match other {
                        "pPr" | "rPr" | "del" | "moveFrom" | "Fallback" | "rt" => {}
                        "r" => self.run(child, look, spans)?,
                        "hyperlink" => self.spans(child, &linked(self.address(child)), spans)?,
                        "fldSimple" => {
                            self.spans(child, &linked(child.get("instr").and_then(link)), spans)?;
                        }
                        "blip" | "imagedata" => spans.extend(self.picture(child, "")?),
                        "inline" | "anchor" if child.find("txbxContent").is_none() => {
                            self.drawing(child, spans)?;
                        }
                        "txbxContent" => {
                            let before = std::mem::take(&mut self.boxes);
                            let inner = self.blocks(child)?;
                            self.boxes = before;
                            self.boxes.extend(inner);
                        }
                        _ => self.spans(child, look, spans)?,
                    }
                    continue;
                }
            };
            spans.push(Span::Text(text, linked(self.fields.last().and_then(|f| f.1.clone()))));
        }
        Ok(())
    }

    fn text(&self, run: &'a Element, text: &Element) -> String {
        let styled = self.styled(run, &["rPr", "rStyle"]);
        let font =
            styled.iter().find_map(|element| element.child("rPr")?.child("rFonts")?.get("ascii"));
        text.words()
            .chars()
            .map(|character| symbols::in_font(font.unwrap_or_default(), character))
            .collect()
    }

    fn run(&mut self, run: &'a Element, look: &Look, to: &mut Vec<Span>) -> Result<(), Error> {
        let styled = self.styled(run, &["rPr", "rStyle"]);
        let is = |name| {
            let switch = styled.iter().find_map(|element| element.child("rPr")?.child(name));
            switch.is_some_and(|switch| !matches!(switch.get("val"), Some("0" | "false" | "off")))
        };
        if is("vanish") {
            self.store.warnings.add(WarningKind::HiddenText, "");
            return Ok(());
        }
        let (bold, italic, struck) = (is("b"), is("i"), is("strike") || is("dstrike"));
        let position = styled.iter().find_map(|element| element.value(&["rPr", "vertAlign"]));
        let (raised, lowered) = (position == Some("superscript"), position == Some("subscript"));
        self.spans(run, &Look { bold, italic, struck, raised, lowered, ..look.clone() }, to)
    }

    fn address(&self, hyperlink: &Element) -> Option<Rc<str>> {
        let address = self.relations.get(hyperlink.get("id")?)?;
        let anchor = hyperlink.get("anchor").map(|anchor| format!("#{anchor}"));
        blocks::link(&format!("{address:.4096}{}", anchor.unwrap_or_default()))
    }

    /// Follows fields, and returns the text of those that store no result. WPS writes links as fields.
    fn field(&mut self, part: &Element) -> String {
        match (part.get("fldCharType"), self.fields.last_mut()) {
            (Some("begin"), _) => {
                self.fields.push((String::new(), None));
                return form_value(part).unwrap_or_default().to_owned();
            }
            (Some("separate"), Some((instruction, address))) => *address = link(instruction),
            (Some("end"), _) => {
                let (instruction, _) = self.fields.pop().unwrap_or_default();
                let name = instruction.split_whitespace().next().unwrap_or_default().to_uppercase();
                if name == "EQ" || name == "SYMBOL" {
                    return self.store.skip(instruction.trim());
                }
            }
            (_, Some((instruction, _))) => instruction.push_str(&part.words()),
            (_, None) => {}
        }
        String::new()
    }

    fn drawing(&mut self, drawing: &'a Element, spans: &mut Vec<Span>) -> Result<(), Error> {
        let described = |key| drawing.child("docPr").and_then(|properties| properties.get(key));
        let mut pictures = Vec::new();
        within(drawing, "blip", &mut pictures);
        for picture in pictures {
            spans.extend(self.picture(picture, described("descr").unwrap_or_default())?);
        }
        if drawing.find("chart").or(drawing.find("relIds")).is_some() {
            spans.push(Span::plain(self.store.skip(described("name").unwrap_or("chart"))));
        }
        Ok(())
    }

    fn picture(&mut self, picture: &Element, text: &str) -> Result<Option<Span>, Error> {
        let id = ["embed", "id", "link"].iter().find_map(|key| picture.get(key));
        let Some(part) = id.and_then(|id| self.relations.get(id)) else { return Ok(None) };
        if !self.pictures.contains_key(part) {
            let number = self.package.bytes(part)?.and_then(|bytes| self.store.keep(bytes));
            self.pictures.insert(part.to_owned(), number);
        }
        Ok(Some(match self.pictures[part] {
            Some(number) => Span::Picture(text.to_owned(), number),
            None => Span::plain(self.store.skip(part.rsplit('/').next().unwrap_or(part))),
        }))
    }

    fn table(&mut self, table: &'a Element) -> Result<Block, Error> {
        let (mut rows, mut lines): (Vec<Vec<Cell>>, _) = Default::default();
        within(table, "tr", &mut lines);
        for line in lines {
            if line.child("trPr").is_some_and(|properties| properties.child("del").is_some()) {
                continue;
            }
            let (mut row, mut cells) = (Vec::new(), Vec::new());
            let mut column = line.number(&["trPr", "gridBefore"]).unwrap_or(0);
            within(line, "tc", &mut cells);
            for cell in cells {
                let goes_on = |name| {
                    let merge = cell.child("tcPr").and_then(|properties| properties.child(name));
                    merge.is_some_and(|merge| merge.get("val") != Some("restart"))
                };
                let above = rows.last().and_then(|row| row.get(column));
                let merged = above.filter(|_| goes_on("vMerge"));
                let content = match merged.or(row.last().filter(|_| goes_on("hMerge"))) {
                    Some(content) => Rc::clone(content),
                    None => blocks::flat(self.blocks(cell)?).into(),
                };
                for _ in 0..cell.number(&["tcPr", "gridSpan"]).unwrap_or(1).max(1) {
                    self.store.put(&mut row, column, &content)?;
                    column += 1;
                }
            }
            rows.push(row);
        }
        Ok(Block::Table(rows))
    }
}

/// The outermost elements of a name: content controls may stand around rows and cells.
fn within<'a>(parent: &'a Element, name: &str, found: &mut Vec<&'a Element>) {
    for child in &parent.children {
        if &*child.name == name { found.push(child) } else { within(child, name, found) }
    }
}

fn link(instruction: &str) -> Option<Rc<str>> {
    let rest = instruction.trim().strip_prefix("HYPERLINK")?;
    blocks::link(rest.split('"').nth(1).unwrap_or(rest))
}

/// The state of a form's check box, or the choice in its list.
fn form_value(field: &Element) -> Option<&str> {
    if let Some(list) = field.find("ddList") {
        let chosen = list.number(&["result"]).or(list.number(&["default"])).unwrap_or(0);
        return list.all("listEntry").nth(chosen)?.get("val");
    }
    let check_box = field.find("checkBox")?;
    let state = check_box.child("checked").or(check_box.child("default"));
    let is_checked =
        state.is_some_and(|state| !matches!(state.get("val"), Some("0" | "false" | "off")));
    Some(if is_checked { "☑" } else { "☐" })
}
