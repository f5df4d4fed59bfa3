//! The ZIP archives of XML that Office and LibreOffice write. Resolves no entity and no address
//! outside of the archive, and believes no size that it declares.

use std::collections::BTreeMap;
use std::io::{self, Cursor, Read as _};

use quick_xml::events::{BytesStart, Event};
use quick_xml::{XmlVersion, escape};

use crate::{DEPTH_MAX, Error};

/// Bytes of all that is unpacked of a file.
const UNPACKED_BYTES_MAX: u64 = 256 << 20;

/// Elements and attributes of one part. A page of Word has a few thousand.
const NODES_MAX: usize = 4_000_000;

fn too_large() -> Error {
    Error::too_much(format_args!("{} MiB when it is unpacked", UNPACKED_BYTES_MAX >> 20))
}

pub(crate) struct Package<'a> {
    archive: zip::ZipArchive<Cursor<&'a [u8]>>,
    room: u64,
}

/// What a part refers to, by id: the last word of the kind, and a part or an address.
#[derive(Default)]
pub(crate) struct Relations(BTreeMap<String, (String, String)>);

impl Relations {
    pub(crate) fn get(&self, id: &str) -> Option<&str> {
        self.0.get(id).map(|(_, target)| target.as_str())
    }

    pub(crate) fn of_kind(&self, wanted: &str) -> Option<String> {
        self.all_of_kind(wanted).next()
    }

    pub(crate) fn all_of_kind(&self, wanted: &str) -> impl Iterator<Item = String> {
        self.0.values().filter(move |(kind, _)| kind == wanted).map(|(_, target)| target.clone())
    }
}

impl<'a> Package<'a> {
    pub(crate) fn open(bytes: &'a [u8]) -> Result<Self, Error> {
        let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(Error::damaged)?;
        let mut room = UNPACKED_BYTES_MAX;
        for number in 0..archive.len() {
            let part = archive.by_index(number).map_err(Error::damaged)?;
            let size = io::copy(&mut part.take(room + 1), &mut io::sink());
            room = room.checked_sub(size.map_err(Error::damaged)?).ok_or_else(too_large)?;
        }
        Ok(Self { archive, room: UNPACKED_BYTES_MAX })
    }

    pub(crate) fn bytes(&mut self, name: &str) -> Result<Option<Vec<u8>>, Error> {
        let index = |name: &str| self.archive.index_for_name(name);
        let Some(number) = index(name).or_else(|| index(&name.replace('/', "\\"))) else {
            return Ok(None);
        };
        let mut bytes = Vec::new();
        let mut part = self.archive.by_index(number).map_err(Error::damaged)?;
        let size = part.read_to_end(&mut bytes).map_err(Error::damaged)?;
        self.room = self.room.checked_sub(size as u64).ok_or_else(too_large)?;
        Ok(Some(bytes))
    }

    /// The root of a part; an empty element if there is none.
    pub(crate) fn xml(&mut self, name: &str) -> Result<Element, Error> {
        let bytes = self.bytes(name)?.unwrap_or_default();
        parse(&encoding_rs::UTF_8.decode(&bytes).0)
    }

    pub(crate) fn relations(&mut self, part: &str) -> Result<Relations, Error> {
        let (folder, file) = part.split_at(part.rfind('/').map_or(0, |slash| slash + 1));
        let mut relations = Relations::default();
        for relation in self.xml(&format!("{folder}_rels/{file}.rels"))?.children {
            let text = |name| relation.get(name).unwrap_or_default();
            let (kind, target) = (text("Type").rsplit('/').next(), text("Target"));
            let target = match target.strip_prefix('/').or(target.strip_prefix("../")) {
                Some(from_root) => from_root.to_owned(),
                None if text("TargetMode") == "External" => target.to_owned(),
                None => format!("{folder}{}", target.trim_start_matches("./")),
            };
            relations.0.insert(text("Id").into(), (kind.unwrap_or_default().into(), target));
        }
        Ok(relations)
    }
}

/// An element with names without their prefixes, or a text, which has no name.
#[derive(Debug, Default)]
pub(crate) struct Element {
    pub name: Box<str>,
    pub text: String,
    pub children: Vec<Self>,
    attributes: Vec<(Box<str>, Box<str>)>,
}

impl Element {
    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|(key, _)| &**key == name).map(|(_, value)| &**value)
    }

    pub(crate) fn all(&self, name: &'static str) -> impl Iterator<Item = &Self> {
        self.children.iter().filter(move |child| &*child.name == name)
    }

    pub(crate) fn child(&self, name: &'static str) -> Option<&Self> {
        self.all(name).next()
    }

    /// The first of this name at any depth.
    pub(crate) fn find(&self, name: &str) -> Option<&Self> {
        self.children.iter().find_map(|c| if &*c.name == name { Some(c) } else { c.find(name) })
    }

    /// The `val` at the end of a path of children.
    pub(crate) fn value(&self, path: &[&'static str]) -> Option<&str> {
        path.iter().try_fold(self, |element, name| element.child(name))?.get("val")
    }

    pub(crate) fn number(&self, path: &[&'static str]) -> Option<usize> {
        self.value(path)?.parse().ok()
    }

    pub(crate) fn words(&self) -> String {
        self.all("").map(|child| child.text.as_str()).collect()
    }
}

pub(crate) fn parse(xml: &str) -> Result<Element, Error> {
    let mut reader = quick_xml::Reader::from_str(xml);
    reader.config_mut().expand_empty_elements = true;
    let (mut open, mut current, mut nodes) = (Vec::new(), Element::default(), 0);
    loop {
        let text = match reader.read_event().map_err(Error::damaged)? {
            Event::Start(_) if open.len() >= DEPTH_MAX => return Err(Error::too_deep()),
            Event::Start(start) => {
                open.push(std::mem::replace(&mut current, element(&start)?));
                nodes += 1 + current.attributes.len();
                if nodes > NODES_MAX {
                    return Err(Error::too_much(format_args!("{NODES_MAX} pieces of XML")));
                }
                continue;
            }
            Event::End(_) => {
                let parent = open.pop().ok_or_else(|| Error::damaged("a stray tag"))?;
                let mut child = std::mem::replace(&mut current, parent);
                child.children.shrink_to_fit();
                current.children.push(child);
                continue;
            }
            Event::Text(text) => text.xml10_content().into_owned(),
            Event::CData(text) => text.xml10_content().into_owned(),
            Event::GeneralRef(name) => {
                let reference = format!("&{};", name.xml10_content());
                escape::unescape(&reference).map_err(Error::damaged)?.into_owned()
            }
            Event::Eof if !open.is_empty() => return Err(Error::damaged("it ends early")),
            Event::Eof => break,
            Event::Empty(_)
            | Event::Comment(_)
            | Event::Decl(_)
            | Event::PI(_)
            | Event::DocType(_) => continue,
        };
        match current.children.last_mut().filter(|last| last.name.is_empty()) {
            Some(last) => last.text.push_str(&text),
            None => current.children.push(Element { text, ..Element::default() }),
        }
    }
    Ok(current.children.into_iter().find(|child| !child.name.is_empty()).unwrap_or_default())
}

fn element(start: &BytesStart<'_>) -> Result<Element, Error> {
    let mut attributes = Vec::new();
    for attribute in start.attributes().with_checks(false).take(256) {
        let attribute = attribute.map_err(Error::damaged)?;
        let value = attribute.normalized_value(XmlVersion::Implicit1_0);
        let value = value.map_err(Error::damaged)?;
        attributes.push((attribute.key.local_name().into_inner().into(), value.into()));
    }
    attributes.shrink_to_fit();
    Ok(Element { name: start.local_name().into_inner().into(), attributes, ..Element::default() })
}
