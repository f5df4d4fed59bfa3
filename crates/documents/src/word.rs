//! DOCX of Word and WPS (ECMA-376 part 1 §17), as with all changes accepted. Leaves out hidden text,
//! comments, and the heads and feet of pages.

use std::collections::BTreeMap;
use std::rc::Rc;

use crate::blocks::{self, Block, Cell, Look, Span, Store};
use crate::numbering::Numbering;
use crate::package::{Element, Package, Relations};
use crate::{Document, Unreadable, markdown};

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

pub(crate) fn read(package: &mut Package<'_>, main: &str) -> Result<Document, Unreadable> {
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
    fn blocks(&mut self, parent: &'a Element) -> Result<Vec<Block>, Unreadable> {
        let mut blocks = Vec::new();
        for child in &parent.children {
            match &*child.name {
                "p" => {
                    blocks.extend(self.paragraph(child)?);
                    blocks.append(&mut self.boxes);
                }
                "tbl" => blocks.push(self.table(child)?),
                "altChunk" => {
                    let why = "the file has another one inside: open it in Word and save it again";
                    return Err(Unreadable::because(why));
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

    fn paragraph(&mut self, paragraph: &'a Element) -> Result<Option<Block>, Unreadable> {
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
    ) -> Result<(), Unreadable> {
        for child in &parent.children {
            let linked =
                |link: Option<_>| Look { link: link.or(look.link.clone()), ..look.clone() };
            let text = match &*child.name {
                "t" => child.words(),
                "tab" | "ptab" => " ".to_owned(),
                "br" | "cr" => "\n".to_owned(),
                "noBreakHyphen" => "-".to_owned(),
                "sym" => symbol(child).to_owned(),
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
                        "fldChar" | "instrText" => self.field(child),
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

    fn run(&mut self, run: &'a Element, look: &Look, to: &mut Vec<Span>) -> Result<(), Unreadable> {
        let styled = self.styled(run, &["rPr", "rStyle"]);
        let is = |name| {
            let switch = styled.iter().find_map(|element| element.child("rPr")?.child(name));
            switch.is_some_and(|switch| !matches!(switch.get("val"), Some("0" | "false" | "off")))
        };
        if is("vanish") {
            return Ok(());
        }
        let (bold, italic, struck) = (is("b"), is("i"), is("strike") || is("dstrike"));
        let raised = run.value(&["rPr", "vertAlign"]) == Some("superscript");
        self.spans(run, &Look { bold, italic, struck, raised, ..look.clone() }, to)
    }

    fn address(&self, hyperlink: &Element) -> Option<Rc<str>> {
        let address = self.relations.get(hyperlink.get("id")?)?;
        let anchor = hyperlink.get("anchor").map(|anchor| format!("#{anchor}"));
        blocks::link(&format!("{address:.4096}{}", anchor.unwrap_or_default()))
    }

    /// WPS writes links as fields.
    fn field(&mut self, part: &Element) {
        match (part.get("fldCharType"), self.fields.last_mut()) {
            (Some("begin"), _) => self.fields.push((String::new(), None)),
            (Some("separate"), Some((said, address))) => *address = link(&std::mem::take(said)),
            (Some("end"), _) => drop(self.fields.pop()),
            (_, Some((said, _))) => said.push_str(&part.words()),
            (_, None) => {}
        }
    }

    fn drawing(&mut self, drawing: &'a Element, spans: &mut Vec<Span>) -> Result<(), Unreadable> {
        let described = |key| drawing.child("docPr").and_then(|properties| properties.get(key));
        let mut pictures = Vec::new();
        within(drawing, "blip", &mut pictures);
        for picture in pictures {
            spans.extend(self.picture(picture, described("descr").unwrap_or_default())?);
        }
        if drawing.find("chart").or(drawing.find("relIds")).is_some() {
            spans.push(Span::plain(format!("[{}]", described("name").unwrap_or("chart"))));
        }
        Ok(())
    }

    fn picture(&mut self, picture: &Element, text: &str) -> Result<Option<Span>, Unreadable> {
        let id = ["embed", "id", "link"].iter().find_map(|key| picture.get(key));
        let Some(part) = id.and_then(|id| self.relations.get(id)) else { return Ok(None) };
        if !self.pictures.contains_key(part) {
            let number = self.package.bytes(part)?.and_then(|bytes| self.store.keep(bytes));
            self.pictures.insert(part.to_owned(), number);
        }
        Ok(Some(match self.pictures[part] {
            Some(number) => Span::Picture(text.to_owned(), number),
            None => Span::plain(format!("[{:.100}]", part.rsplit('/').next().unwrap_or(part))),
        }))
    }

    fn table(&mut self, table: &'a Element) -> Result<Block, Unreadable> {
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

/// The ticks and boxes of forms, which are letters of Wingdings.
fn symbol(symbol: &Element) -> &'static str {
    let code = symbol.get("char").and_then(|code| u16::from_str_radix(code, 16).ok());
    match (symbol.get("font").unwrap_or_default(), code.unwrap_or(0) & 0xff) {
        ("Wingdings", 0xfc) | ("Wingdings 2", 0x50) => "✓",
        ("Wingdings", 0xfb) | ("Wingdings 2", 0x4f) => "✗",
        ("Wingdings", 0xfe) | ("Wingdings 2", 0x52) => "☑",
        ("Wingdings", 0xa8 | 0x6f) | ("Wingdings 2", 0xa3) => "☐",
        ("Wingdings", 0xe0 | 0xe8) => "→",
        _ => "\u{fffd}",
    }
}
