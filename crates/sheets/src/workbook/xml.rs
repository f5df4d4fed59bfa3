//! Streams the XML parts of a ZIP archive. Resolves no external entity, and believes no size that the archive declares.

use std::io::{self, BufReader, Cursor, Read as _};

use quick_xml::events::{BytesStart, Event};
use quick_xml::{XmlVersion, escape};
use tandem_protocol::error::ErrorBody;

use crate::errors::{self, workbook_unreadable as unreadable};

/// A workbook that unpacks into more is refused. A usual one of 32 MiB has about 200 MiB.
const UNPACKED_BYTES_MAX: u64 = 512 << 20;

pub(super) struct Package<'a>(zip::ZipArchive<Cursor<&'a [u8]>>);

/// A piece of XML. Names have no prefix.
pub(super) enum Node<'a> {
    Start(&'a str, Tag<'a>),
    End(&'a str),
    Text(&'a str),
}

pub(super) struct Tag<'a>(&'a BytesStart<'a>);

impl Tag<'_> {
    /// The last attribute of this name, because LibreOffice writes its own after the standard one.
    pub(super) fn get(&self, name: &str) -> Option<String> {
        let mut all = self.0.attributes();
        let all = all.with_checks(false).map_while(Result::ok);
        let found = all.filter(|of| of.key.local_name().into_inner() == name).last()?;
        Some(found.normalized_value(XmlVersion::Implicit1_0).ok()?.into_owned())
    }

    pub(super) fn number(&self, name: &str) -> Option<usize> {
        self.get(name)?.parse::<u32>().ok().map(|number| number as usize)
    }

    pub(super) fn is(&self, name: &str, values: &[&str]) -> bool {
        self.get(name).is_some_and(|value| values.contains(&&*value))
    }
}

impl<'a> Package<'a> {
    pub(super) fn open(bytes: &'a [u8]) -> Result<Self, ErrorBody> {
        Self::within(bytes, UNPACKED_BYTES_MAX)
    }

    fn within(bytes: &'a [u8], mut room: u64) -> Result<Self, ErrorBody> {
        let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(unreadable)?;
        for number in 0..archive.len() {
            let part = archive.by_index(number).map_err(unreadable)?;
            let size = io::copy(&mut part.take(room + 1), &mut io::sink()).map_err(unreadable)?;
            room = room.checked_sub(size).ok_or_else(errors::workbook_too_large)?;
        }
        Ok(Self(archive))
    }

    fn index(&self, part: &str) -> Option<usize> {
        [part.to_owned(), part.replace('/', "\\"), part.to_lowercase()]
            .iter()
            .find_map(|name| self.0.index_for_name(name))
    }

    pub(super) fn has(&self, part: &str) -> bool {
        self.index(part).is_some()
    }

    /// Visits a part, if there is one of this name.
    pub(super) fn walk(
        &mut self,
        part: &str,
        mut visit: impl FnMut(Node<'_>) -> Result<(), ErrorBody>,
    ) -> Result<(), ErrorBody> {
        let Some(index) = self.index(part) else { return Ok(()) };
        let part = BufReader::new(self.0.by_index(index).map_err(unreadable)?);
        let (mut reader, mut buffer) = (quick_xml::Reader::from_reader(part), Vec::new());
        reader.config_mut().expand_empty_elements = true;
        loop {
            buffer.clear();
            match reader.read_event_into(&mut buffer).map_err(unreadable)? {
                Event::Start(tag) => visit(Node::Start(tag.local_name().into_inner(), Tag(&tag)))?,
                Event::End(tag) => visit(Node::End(tag.local_name().into_inner()))?,
                Event::Text(text) => visit(Node::Text(&text.xml10_content()))?,
                Event::CData(text) => visit(Node::Text(&text.xml10_content()))?,
                Event::GeneralRef(name) => {
                    let reference = format!("&{};", name.xml10_content());
                    visit(Node::Text(&escape::unescape(&reference).map_err(unreadable)?))?;
                }
                Event::Eof => return Ok(()),
                Event::Empty(_)
                | Event::Comment(_)
                | Event::Decl(_)
                | Event::PI(_)
                | Event::DocType(_) => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_unpacked_size_is_counted() {
        let small = crate::tests::zipped("xl/workbook.xml", &" ".repeat(1 << 20));
        assert!(small.len() < 10_000 && Package::within(&small, 1 << 20).is_ok());
        assert_eq!(
            Package::within(&small, (1 << 20) - 1).err(),
            Some(errors::workbook_too_large())
        );
    }
}
