//! The files and the text in Outlook's winmail.dat ([MS-OXTNEF]). Reads no RTF and no embedded object.

use encoding_rs::{Encoding, UTF_16LE};
use tandem_channel_api::Attachment;

use super::charset;

const SIGNATURE: &[u8] = &[0x78, 0x9f, 0x3e, 0x22];
const FILES_MAX: usize = 1000;

// Attributes, without their types.
const BODY: u16 = 0x800c;
const FILE_DATA: u16 = 0x800f;
const FILE_TITLE: u16 = 0x8010;
const FILE_START: u16 = 0x9002;
const MESSAGE_PROPERTIES: u16 = 0x9003;
const FILE_PROPERTIES: u16 = 0x9005;
const CODE_PAGE: u16 = 0x9007;

// Properties ([MS-OXPROPS]) and their types.
const TEXT: u16 = 0x1000;
const RTF: u16 = 0x1009;
const HTML: u16 = 0x1013;
const DATA: u16 = 0x3701;
const LONG_NAME: u16 = 0x3707;
const OBJECT: u16 = 0x000d;
const UNICODE: u16 = 0x001f;
const MANY: u16 = 0x1000;

#[derive(Debug, Default)]
pub(super) struct Unpacked {
    pub files: Vec<Attachment>,
    pub text: String,
    pub html: String,
    pub has_rtf: bool,
    /// Something in it is not among these, such as an attached Outlook item.
    pub has_more: bool,
    encoding: Option<&'static Encoding>,
}

/// None if this is no winmail.dat, or a damaged one.
pub(super) fn unpack(bytes: &[u8]) -> Option<Unpacked> {
    let mut reader = Reader(bytes.strip_prefix(SIGNATURE)?.get(2..)?);
    let mut found = Unpacked::default();
    // Some end with a line break.
    while reader.0.len() > 2 && found.files.len() <= FILES_MAX {
        let (_level, id, _kind) = (reader.take(1)?, reader.short()?, reader.short()?);
        let length = reader.long()?;
        let (value, _checksum) = (reader.take(length)?, reader.short()?);
        match id {
            CODE_PAGE => found.encoding = encoding(Reader(value).long()?),
            BODY => found.text = found.string(value, 0),
            FILE_START => found.files.push(Attachment::default()),
            FILE_TITLE => found.files.last_mut()?.name = found.string(value, 0),
            FILE_DATA => found.files.last_mut()?.content = value.to_vec(),
            MESSAGE_PROPERTIES | FILE_PROPERTIES => {
                found.has_more |= found.read_properties(Reader(value)).is_none();
            }
            _ => (),
        }
    }
    found.files.retain(|file| !file.content.is_empty());
    (reader.0.len() <= 2).then_some(found)
}

impl Unpacked {
    fn read_properties(&mut self, mut reader: Reader<'_>) -> Option<()> {
        for _ in 0..reader.long()? {
            let (kind, id) = (reader.short()?, reader.short()?);
            if id >= 0x8000 {
                // A named property: a GUID, then a number or a string.
                reader.take(16)?;
                let (is_string, length) = (reader.long()? == 1, reader.long()?);
                reader.padded(if is_string { length } else { 0 })?;
            }
            let size = match kind & !MANY {
                0x0001..=0x0004 | 0x000a | 0x000b => Some(4),
                0x0005..=0x0007 | 0x0014 | 0x0040 => Some(8),
                0x0048 => Some(16),
                OBJECT | 0x001e | UNICODE | 0x0102 => None,
                _ => return None,
            };
            let count = if size.is_none() || kind & MANY != 0 { reader.long()? } else { 1 };
            for _ in 0..count {
                let length = size.or_else(|| reader.long())?;
                let value = reader.padded(length)?;
                match id {
                    TEXT => self.text = self.string(value, kind),
                    HTML if kind == UNICODE => self.html = self.string(value, kind),
                    HTML => self.html = charset::body(&self.string(value, kind), value),
                    RTF => self.has_rtf = true,
                    DATA if kind == OBJECT => self.has_more = true,
                    DATA => self.files.last_mut()?.content = value.to_vec(),
                    LONG_NAME => self.files.last_mut()?.name = self.string(value, kind),
                    _ => (),
                }
            }
        }
        Some(())
    }

    fn string(&self, bytes: &[u8], kind: u16) -> String {
        let text = match if kind == UNICODE { Some(UTF_16LE) } else { self.encoding } {
            Some(encoding) => encoding.decode_without_bom_handling(bytes).0.into_owned(),
            None => charset::guess(bytes),
        };
        text.trim_end_matches('\0').to_owned()
    }
}

fn encoding(code_page: usize) -> Option<&'static Encoding> {
    match code_page {
        932 => Some(encoding_rs::SHIFT_JIS),
        936 | 54936 => Some(encoding_rs::GB18030),
        949 => Some(encoding_rs::EUC_KR),
        950 => Some(encoding_rs::BIG5),
        _ => Encoding::for_label(format!("windows-{code_page}").as_bytes()),
    }
}

struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    fn take(&mut self, count: usize) -> Option<&'a [u8]> {
        self.0.split_off(..count)
    }

    fn padded(&mut self, count: usize) -> Option<&'a [u8]> {
        Some(&self.take(count.checked_next_multiple_of(4)?)?[..count])
    }

    fn short(&mut self) -> Option<u16> {
        Some(u16::from_le_bytes(self.take(2)?.try_into().ok()?))
    }

    fn long(&mut self) -> Option<usize> {
        Some(u32::from_le_bytes(self.take(4)?.try_into().ok()?) as usize)
    }
}
