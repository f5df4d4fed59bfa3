//! The XML of a push, as the texts of its innermost elements by their names.
//!
//! Refuses document types and entities of their own. Keeps no tree, so depth costs nothing.

use std::collections::BTreeMap;

use quick_xml::Reader;
use quick_xml::escape::resolve_predefined_entity;
use quick_xml::events::Event;

/// Of two elements with one name the first counts: the sender stands before what the sender typed.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Fields(BTreeMap<String, String>);

impl Fields {
    pub(super) fn read(xml: &[u8]) -> Option<Self> {
        let xml = String::from_utf8_lossy(xml);
        let mut reader = Reader::from_str(&xml);
        let (mut fields, mut depth) = (BTreeMap::new(), 0_usize);
        let mut innermost: Option<String> = None;
        loop {
            let piece = match reader.read_event().ok()? {
                Event::Start(_) => {
                    depth += 1;
                    innermost = Some(String::new());
                    continue;
                }
                Event::End(end) => {
                    depth = depth.checked_sub(1)?;
                    if let Some(text) = innermost.take() {
                        fields.entry(end.name().into_inner().to_owned()).or_insert(text);
                    }
                    if depth == 0 {
                        return Some(Self(fields));
                    }
                    continue;
                }
                Event::Text(text) => text.into_inner(),
                Event::CData(text) => text.into_inner(),
                Event::GeneralRef(name) => match name.resolve_char_ref().ok()? {
                    Some(letter) => letter.to_string().into(),
                    None => resolve_predefined_entity(&name.into_inner())?.into(),
                },
                Event::Empty(_) | Event::Comment(_) | Event::Decl(_) | Event::PI(_) => continue,
                Event::DocType(_) | Event::Eof => return None,
            };
            if let Some(text) = &mut innermost {
                text.push_str(&piece);
            }
        }
    }

    /// Empty if there is none.
    pub(super) fn get(&self, name: &str) -> &str {
        self.0.get(name).map_or("", |text| text.trim())
    }
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _};

    use super::*;

    const PUSH: &str = "\u{feff}<?xml version=\"1.0\"?>\n<xml>\n <From><![CDATA[o1]]></From><Empty/>\n \
        <Content><![CDATA[a]]]]><![CDATA[><b>]]> &amp; &#x4F60;好</Content>\
        <Info><Result>7</Result></Info><From>o2</From></xml>";

    #[test]
    fn texts_are_read_whole_and_the_first_counts() {
        let fields = [("From", "o1"), ("Content", "a]]><b> & 你好"), ("Result", "7")];
        let fields = fields.map(|(name, text)| (name.to_owned(), text.to_owned()));
        assert_eq!(Fields::read(PUSH.as_bytes()), Some(Fields(fields.into())));
    }

    #[test]
    fn what_is_no_whole_plain_document_is_refused() {
        for xml in ["", "{}", "<xml><a>1</a>", "<xml>&x;</xml>", "<!DOCTYPE x><xml></xml>", "</a>"]
        {
            assert_eq!(Fields::read(xml.as_bytes()), None, "{xml}");
        }
    }

    #[test]
    fn damaged_pushes_are_read_or_refused() {
        let mut random = rand::rngs::StdRng::seed_from_u64(22);
        let mut refused = 0;
        for _ in 0..5_000 {
            let mut xml = PUSH.as_bytes().to_vec();
            for _ in 0..random.random_range(1..4) {
                let (at, from) =
                    (random.random_range(0..xml.len()), random.random_range(0..xml.len()));
                match random.random_range(0..3) {
                    0 => xml[at] = random.random(),
                    1 => xml.insert(at, xml[from]),
                    _ => drop(xml.remove(at)),
                }
            }
            refused += usize::from(Fields::read(&xml).is_none());
        }
        assert!((1..5_000).contains(&refused), "{refused}");
    }
}
