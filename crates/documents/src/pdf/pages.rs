//! Rewrites each page to the text operators and fonts that the library reads well. It would follow
//! forms in circles, panic at colours and at Chinese fonts that are not embedded, skip the text of
//! two operators, and misread ranges of widths. Drops all that is drawn.

use std::collections::{BTreeMap, BTreeSet};

use encoding_rs::{BIG5, Encoding, GB18030, UTF_16BE};
use pdf_extract::content::{Content, Operation};
use pdf_extract::{Dictionary, Document as Pdf, Object, Stream, StringFormat};

use crate::Unreadable;
use crate::package::{UNPACKED_BYTES_MAX, too_large};

/// Forms within forms, and nodes above a page.
const DEPTH_MAX: usize = 16;

/// Bytes of one page or form: its operators take fifty times as much in memory.
const CONTENT_BYTES_MAX: usize = 16 << 20;

struct Page<'a> {
    pdf: &'a Pdf,
    operations: Vec<Operation>,
    /// Each font, and the letters that are shown in it if they are recoded to UTF-16.
    fonts: Vec<(&'a Dictionary, BTreeSet<u16>)>,
    font: Option<usize>,
    room: &'a mut u64,
}

pub(super) fn simplify(pdf: &mut Pdf) -> Result<(), Unreadable> {
    let mut room = UNPACKED_BYTES_MAX;
    for id in pdf.get_pages().into_values() {
        let own = pdf.get_dictionary(id).map_err(Unreadable::damaged)?;
        let inherited = |key: &[u8]| {
            let nodes = std::iter::successors(Some(own), |node| dictionary(pdf, node, b"Parent"));
            nodes.take(DEPTH_MAX).find_map(|node| node.get_deref(key, pdf).ok())
        };
        let a4 = || [0, 0, 595, 842].map(Object::from).to_vec().into();
        let paper = inherited(b"MediaBox").cloned().unwrap_or_else(a4);
        let (operations, fonts) = (Vec::new(), Vec::new());
        let mut page = Page { pdf, operations, fonts, font: None, room: &mut room };
        if let Some(resources) = inherited(b"Resources").and_then(|found| found.as_dict().ok()) {
            page.take(&pdf.get_page_content(id).map_err(Unreadable::damaged)?, resources, 0)?;
        }
        let named = page.fonts.iter().enumerate();
        let fonts =
            named.map(|(n, (font, used))| (format!("F{n}"), usable(pdf, font, used).into()));
        let resources = Dictionary::from_iter([("Font", Dictionary::from_iter(fonts).into())]);
        let content =
            Content { operations: page.operations }.encode().map_err(Unreadable::damaged)?;
        let content = pdf.add_object(Stream::new(Dictionary::new(), content));
        let page = pdf.get_dictionary_mut(id).map_err(Unreadable::damaged)?;
        page.set("Contents", content);
        page.set("Resources", resources);
        page.set("MediaBox", paper);
    }
    Ok(())
}

fn dictionary<'a>(pdf: &'a Pdf, parent: &'a Dictionary, key: &[u8]) -> Option<&'a Dictionary> {
    parent.get_deref(key, pdf).and_then(Object::as_dict).ok()
}

impl<'a> Page<'a> {
    fn push(&mut self, operator: &str, operands: Vec<Object>) {
        self.operations.push(Operation::new(operator, operands));
    }

    fn take(
        &mut self,
        content: &[u8],
        resources: &'a Dictionary,
        depth: usize,
    ) -> Result<(), Unreadable> {
        if content.len() > CONTENT_BYTES_MAX {
            return Err(Unreadable::too_much(format_args!(
                "{} MiB on a page",
                CONTENT_BYTES_MAX >> 20
            )));
        }
        *self.room = self.room.checked_sub(content.len() as u64 + 1_024).ok_or_else(too_large)?;
        let (pdf, mut saved, mut known) = (self.pdf, Vec::new(), BTreeMap::new());
        let named = |kind: &[u8], operands: &[Object]| {
            let name = operands.first()?.as_name().ok()?;
            dictionary(pdf, resources, kind)?.get_deref(name, pdf).ok()
        };
        let content = Content::decode(content).map_err(Unreadable::damaged)?;
        for Operation { operator, mut operands } in content.operations {
            match operator.as_str() {
                "Tf" => {
                    let font = named(b"Font", &operands).and_then(|font| font.as_dict().ok());
                    let font = font.ok_or_else(|| Unreadable::damaged("a font is missing"))?;
                    let number = *known.entry(std::ptr::from_ref(font)).or_insert_with(|| {
                        self.fonts.push((font, BTreeSet::new()));
                        self.fonts.len() - 1
                    });
                    (self.font, operands[0]) = (Some(number), format!("F{number}").into());
                }
                "'" | "\"" => {
                    self.push("T*", Vec::new());
                    let mut text = Vec::from_iter(operands.pop());
                    self.recode(&mut text);
                    self.push("Tj", text);
                    continue;
                }
                "Do" => {
                    let form = named(b"XObject", &operands).and_then(|form| form.as_stream().ok());
                    if let Some(form) = form.filter(|form| !super::is_picture(form)) {
                        self.form(form, resources, depth + 1)?;
                    }
                    continue;
                }
                "Tj" | "TJ" => self.recode(&mut operands),
                "q" => saved.push(self.font),
                "Q" => self.font = saved.pop().unwrap_or(self.font),
                "BT" | "ET" | "cm" | "Tc" | "Tw" | "Tz" | "TL" | "Ts" | "Tm" | "Td" | "TD"
                | "T*" => {}
                _ => continue,
            }
            self.push(&operator, operands);
        }
        Ok(())
    }

    fn form(
        &mut self,
        form: &'a Stream,
        around: &'a Dictionary,
        depth: usize,
    ) -> Result<(), Unreadable> {
        if depth > DEPTH_MAX {
            return Err(Unreadable::damaged("a part of a page contains itself"));
        }
        let font = self.font;
        self.push("q", Vec::new());
        if let Ok(matrix) = form.dict.get(b"Matrix").and_then(Object::as_array) {
            self.push("cm", matrix.clone());
        }
        let resources = dictionary(self.pdf, &form.dict, b"Resources").unwrap_or(around);
        self.take(&form.get_plain_content().map_err(Unreadable::damaged)?, resources, depth)?;
        self.push("Q", Vec::new());
        self.font = font;
        Ok(())
    }

    fn recode(&mut self, operands: &mut [Object]) {
        for operand in operands {
            if let Object::Array(parts) = operand {
                self.recode(parts);
            } else if let Object::String(bytes, format) = operand
                && let Some((font, used)) = self.font.map(|number| &mut self.fonts[number])
                && let Some(encoding) = encoding(font)
            {
                let text = encoding.decode_without_bom_handling(bytes).0.into_owned();
                used.extend(text.encode_utf16());
                *bytes = text.encode_utf16().flat_map(u16::to_be_bytes).collect();
                *format = StringFormat::Hexadecimal;
            }
        }
    }
}

/// The encoding of a predefined CMap (ISO 32000-1 table 118).
fn encoding(font: &Dictionary) -> Option<&'static Encoding> {
    match font.get(b"Encoding").and_then(Object::as_name).ok()? {
        [b'U', b'n', b'i', ..] => Some(UTF_16BE),
        [b'G', b'B', ..] => Some(GB18030),
        [b'B', b'5', ..] | [b'E', b'T', b'e', b'n', ..] => Some(BIG5),
        _ => None,
    }
}

fn usable(pdf: &Pdf, original: &Dictionary, used: &BTreeSet<u16>) -> Dictionary {
    let mut font = original.clone();
    let inner = original.get_deref(b"DescendantFonts", pdf).and_then(Object::as_array).ok();
    let inner = inner.and_then(|all| pdf.dereference(all.first()?).ok()?.1.as_dict().ok());
    let Some(mut inner) = inner.cloned() else { return simple(pdf, font) };
    let mut widths =
        inner.get_deref(b"W", pdf).and_then(Object::as_array).cloned().unwrap_or_default();
    if encoding(original).is_some() {
        let pairs: String =
            used.iter().map(|unit| format!("<{unit:04X}> <{unit:04X}>\n")).collect();
        let map = format!("{} beginbfchar\n{pairs}endbfchar\n", used.len());
        font.set("ToUnicode", Stream::new(Dictionary::new(), map.into_bytes()));
        font.set("Encoding", "Identity-H");
        inner.set("DW", 1_000);
        widths = [32, 126, 500].map(Object::from).to_vec();
    }
    inner.set("W", listed(pdf, &widths));
    font.set("DescendantFonts", vec![inner.into()]);
    font
}

/// A font of one byte a letter. The library prefers what a compact font says to the encoding of the
/// file, and panics at a letter that a map lacks unless there is an encoding.
fn simple(pdf: &Pdf, mut font: Dictionary) -> Dictionary {
    let mut descriptor = dictionary(pdf, &font, b"FontDescriptor").cloned().unwrap_or_default();
    let is_compact = descriptor.remove(b"FontFile3").is_some();
    if font.has(b"Encoding") && is_compact {
        font.set("FontDescriptor", descriptor);
    } else if !font.has(b"Encoding") && (is_compact || font.has(b"ToUnicode")) {
        font.set("Encoding", "WinAnsiEncoding");
    }
    font
}

/// Widths with each range written out (ISO 32000-1 §9.7.4.3).
fn listed(pdf: &Pdf, mut widths: &[Object]) -> Vec<Object> {
    let (mut all, mut room) = (Vec::new(), 1 << 16);
    loop {
        widths = match widths {
            [Object::Integer(first), Object::Integer(last), width, rest @ ..] => {
                let count = last.saturating_sub(*first).saturating_add(1).clamp(0, room);
                room -= count;
                all.extend([(*first).into(), vec![width.clone(); count as usize].into()]);
                rest
            }
            [first, list, rest @ ..] => {
                all.extend(
                    [first, pdf.dereference(list).map_or(list, |(_, list)| list)]
                        .map(Object::clone),
                );
                rest
            }
            _ => return all,
        };
    }
}
