//! The text of PDF files. `pages` prepares them for the library, which tells where each letter is;
//! `layout` finds the paragraphs. Takes no pictures, and recognises no text in them.

mod layout;
mod pages;

use std::io::{Read as _, copy, sink};

use pdf_extract::{Dictionary, Document as Pdf, LoadOptions, Object, ObjectId, Stream};

use crate::blocks::Store;
use crate::package::{UNPACKED_BYTES_MAX, too_large};
use crate::{Document, Unreadable, markdown};

const PAGES_MAX: usize = 2_000;

pub(crate) fn read(bytes: &[u8]) -> Result<Document, Unreadable> {
    let locked = || Unreadable::because("the PDF has a password: save it without one");
    let mut pdf = match Pdf::load_mem_with_options(bytes, LoadOptions::with_filter(lighten)) {
        Ok(pdf) if pdf.is_encrypted() => return Err(locked()),
        Ok(pdf) => pdf,
        Err(_) if bytes.windows(8).any(|word| word == b"/Encrypt") => return Err(locked()),
        Err(error) => return Err(Unreadable::damaged(error)),
    };
    let mut room = UNPACKED_BYTES_MAX;
    for stream in pdf.objects.values().filter_map(|object| object.as_stream().ok()) {
        if !is_picture(stream) {
            room = room.checked_sub(unpacked_bytes(stream, room)).ok_or_else(too_large)?;
        }
    }
    match pdf.page_iter().count() {
        0 => return Err(Unreadable::damaged("it has no pages")),
        1..=PAGES_MAX => pages::simplify(&mut pdf)?,
        _ => return Err(Unreadable::too_much(format_args!("{PAGES_MAX} pages"))),
    }
    let mut lines = layout::Lines::default();
    pdf_extract::output_doc(&pdf, &mut lines).map_err(Unreadable::damaged)?;
    // The title among its properties is mostly "untitled" or the name of another file.
    markdown::write("", &lines.into_blocks()?, Store::default())
}

fn is_picture(stream: &Stream) -> bool {
    stream.dict.get(b"Subtype").and_then(Object::as_name).is_ok_and(|name| name == b"Image")
}

/// Empties pictures, and drops a stream of objects that is too large before the library unpacks it.
fn lighten(id: ObjectId, object: &mut Object) -> Option<(ObjectId, Object)> {
    let Ok(stream) = object.as_stream_mut() else { return Some((id, object.clone())) };
    if is_picture(stream) {
        stream.set_plain_content(b" ".to_vec());
    }
    let room = UNPACKED_BYTES_MAX / 16;
    let fits = !stream.dict.has_type(b"ObjStm") || unpacked_bytes(stream, room) <= room;
    fits.then(|| (id, object.clone()))
}

/// How large a stream gets, or more than `room`. The library unpacks without a limit.
fn unpacked_bytes(stream: &Stream, room: u64) -> u64 {
    let (filters, mut content) = (stream.filters().unwrap_or_default(), stream.content.clone());
    for (number, filter) in filters.iter().enumerate() {
        if *filter == b"FlateDecode" {
            let size = inflated_bytes(&content, room);
            if size > room || number + 1 == filters.len() {
                return size;
            }
        }
        let step = Dictionary::from_iter([("Filter", Object::Name(filter.to_vec()))]);
        content = Stream::new(step, content).decompressed_content().unwrap_or_default();
    }
    content.len() as u64
}

/// Counts a zlib stream as the entry of a ZIP archive, which has the same deflate behind another head.
fn inflated_bytes(zlib: &[u8], room: u64) -> u64 {
    let deflated = zlib.get(2..).unwrap_or_default();
    let sizes = [deflated.len() as u32, u32::MAX - 1].map(u32::to_le_bytes).concat();
    let head =
        [&b"PK\x03\x04\x14\0\0\0\x08\0\0\0\0\0\0\0\0\0"[..], &sizes, b"\x01\0\0\0a"].concat();
    let mut archive = head.as_slice().chain(deflated);
    let Ok(Some(entry)) = zip::read::read_zipfile_from_stream(&mut archive) else { return 0 };
    let mut entry = entry.take(room + 1);
    // It ends in an error, since the head has no checksum.
    drop(copy(&mut entry, &mut sink()));
    room + 1 - entry.limit()
}
