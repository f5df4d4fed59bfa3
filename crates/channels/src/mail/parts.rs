//! The text, the HTML and the files among a mail's parts (RFC 2046). A file keeps its bytes; what is left out is named.

use std::collections::BTreeSet;

use mail_parser::decoders::html::html_to_text;
use mail_parser::{Encoding, Message, MessagePart, PartId, PartKind};
use tandem_channel_api::Attachment;

use super::{FILE_BYTES_MAX, charset, html, names, one_line, tnef};

const FILES_MAX: usize = 100;
const TEXT_BYTES_MAX: usize = 1 << 20;
const MEDIA_TYPES: &[(&str, &str)] = &[
    ("jpg", "image/jpeg"),
    ("jpeg", "image/jpeg"),
    ("png", "image/png"),
    ("gif", "image/gif"),
    ("webp", "image/webp"),
    ("pdf", "application/pdf"),
    ("zip", "application/zip"),
    ("mp3", "audio/mpeg"),
    ("wav", "audio/wav"),
    ("mp4", "video/mp4"),
    ("txt", "text/plain"),
    ("csv", "text/csv"),
    ("html", "text/html"),
    ("ics", "text/calendar"),
];

#[derive(Default)]
pub(super) struct Content {
    /// With its quotes.
    pub text: String,
    /// Harmless.
    pub html: String,
    pub files: Vec<Attachment>,
    /// What its reader must be told.
    pub notes: Vec<String>,
    pictures: Vec<Picture>,
}

/// A file that may have a place in the text.
struct Picture {
    /// The number of its part, unless it is written into the HTML.
    part: Option<PartId>,
    content_id: Option<String>,
    /// `[image: NAME]`, which stands in its place.
    marker: String,
}

/// Of a mail that `is_cut`, the file that reaches its end is not whole.
pub(super) fn content(mail: &Message<'_>, is_cut: bool) -> Content {
    let mut content = Content::default();
    let bodies = [Vec::from_iter(mail.text_body()), Vec::from_iter(mail.html_body())];
    let texts = bodies.iter().flat_map(|body| texts_in(mail, body));
    let shown: BTreeSet<_> = texts.map(|part| part.id()).collect();
    let broken = mail.root().parts().last().filter(|_| is_cut).map(|part| part.id());
    let mut packed = Vec::new();
    for part in mail.root().parts() {
        // A multipart without parts could not be opened, and becomes a file.
        let (id, is_container) = (part.id(), part.children().next().is_some());
        if shown.contains(&id) || is_container || broken == Some(id) {
            continue;
        }
        let file = Attachment { name: name_of(&part), content: part.decoded().into_owned() };
        if let Some(unpacked) = tnef::unpack(&file.content) {
            packed.push((file, unpacked));
        } else if type_of(&part).starts_with("image/") || is_picture(&file.name) {
            content.add_picture(file, Some(id), part.content_id());
        } else {
            content.add(file);
        }
    }
    let [mut plain, mut rich] = bodies.map(|body| content.texts(mail, &body));
    for (file, unpacked) in packed {
        if is_blank(&plain) {
            plain = vec![(false, unpacked.text)];
        }
        if !unpacked.html.is_empty() && rich.iter().all(|(is_html, _)| !is_html) {
            rich = vec![(true, unpacked.html)];
        }
        let may_hide_text = unpacked.has_rtf || unpacked.files.is_empty();
        for file in unpacked.files {
            content.add(file);
        }
        if unpacked.has_more || may_hide_text && is_blank(&plain) && is_blank(&rich) {
            content.add(file);
        }
    }
    content.show(plain, rich);
    if content.files.len() > FILES_MAX {
        let more = content.files.drain(FILES_MAX..).count();
        content.notes.push(format!("{more} more files are only in the mailbox."));
    }
    content
}

/// Texts, each with whether it is HTML.
type Bodies = Vec<(bool, String)>;

impl Content {
    /// The texts among these parts. Apple Mail cuts a text in two to put a picture between them.
    fn texts(&self, mail: &Message<'_>, body: &[MessagePart<'_>]) -> Bodies {
        let (mut texts, mut before) = (Vec::new(), None);
        for part in texts_in(mail, body) {
            let is_between = |at: PartId| {
                before.is_some_and(|before| (before..part.id()).contains(&at))
                    && body.iter().any(|other| other.id() == at)
            };
            let between = self.pictures.iter().filter(|it| it.part.is_some_and(is_between));
            texts.extend(between.map(|picture| (false, picture.marker.clone())));
            texts.push((is_html(&part), text_of(&part)));
            before = Some(part.id());
        }
        texts
    }

    fn show(&mut self, plain: Bodies, rich: Bodies) {
        let has_html = rich.iter().any(|(is_html, _)| *is_html);
        let has_text = !is_blank(&plain) && plain.iter().all(|(is_html, _)| !is_html);
        let rich = if is_blank(&rich) { plain.clone() } else { rich };
        if has_text {
            self.text = plain.into_iter().map(|(_, text)| text).collect::<Vec<_>>().join("\n");
        }
        if has_html {
            // QQ leaves these in the plain twin of its HTML.
            self.text = self.text.replace("&nbsp;", " ").replace("\n&gt;", "\n>");
        }
        for Picture { content_id, marker, .. } in &self.pictures {
            // Outlook leaves this where a picture stands.
            if let Some(id) = content_id {
                self.text = self.text.replace(&format!("[cid:{id}]"), marker);
            }
        }
        let as_html = |(is_html, text): (bool, String)| match is_html {
            true => text,
            false => html::of_text(&text),
        };
        let mut clean = None;
        if rich.iter().any(|(is_html, _)| *is_html) {
            let whole: String = rich.into_iter().map(as_html).collect();
            let whole = html::replace_pictures(&whole, |source| self.marker(source));
            clean = html::clean(&whole);
            if !has_text {
                self.text = clean.as_deref().map_or_else(|| html_to_text(&whole), html::to_text);
            } else if let Some(clean) = clean.as_ref().filter(|_| !self.pictures.is_empty()) {
                self.prefer_with_pictures(html::to_text(clean));
            }
            if clean.is_none() {
                self.put_aside("mail.html", whole);
            }
        }
        if self.text.len() > TEXT_BYTES_MAX {
            self.put_aside("mail.txt", self.text.clone());
            let end = (0..=TEXT_BYTES_MAX).rfind(|at| self.text.is_char_boundary(*at));
            self.text.truncate(end.unwrap_or(0));
        }
        self.html = clean.unwrap_or_else(|| html::of_text(self.text.trim_end()));
    }

    /// The marker of the picture with this source. One that is written into the HTML becomes a file.
    fn marker(&mut self, source: &str) -> Option<String> {
        let (scheme, rest) = source.trim().split_once(':')?;
        if scheme.eq_ignore_ascii_case("cid") {
            let decoded = names::percent_decoded(rest);
            let is_it = |id: &str| id == rest || id.as_bytes().eq_ignore_ascii_case(&decoded);
            let found = self.pictures.iter().find(|it| it.content_id.as_deref().is_some_and(is_it));
            return found.map(|picture| picture.marker.clone());
        }
        let (kind, data) = source.strip_prefix("data:image/")?.split_once(";base64,")?;
        let name = Some(format!("picture-{}.{kind}", self.files.len() + 1));
        let name = name.filter(|name| is_picture(name))?;
        let file =
            Attachment { name, content: Encoding::Base64.decode(data.as_bytes()).into_owned() };
        Some(self.add_picture(file, None, None).unwrap_or_default())
    }

    /// Takes the HTML's text if only that shows where the pictures stand, unless the plain text says more.
    fn prefer_with_pictures(&mut self, of_html: String) {
        let is_missing =
            |it: &Picture| of_html.contains(&it.marker) && !self.text.contains(&it.marker);
        if self.pictures.iter().any(is_missing) && letters(&of_html) >= letters(&self.text) {
            self.text = of_html;
        }
    }

    fn put_aside(&mut self, name: &str, text: String) {
        let count = self.files.len();
        self.add(Attachment { name: name.to_owned(), content: text.into_bytes() });
        if let Some(Attachment { name, .. }) = self.files.get(count) {
            self.notes.push(format!("This mail is too large to be shown whole: see {name}."));
            self.files.rotate_right(1);
        }
    }

    /// Returns its marker, unless it is beyond a limit.
    fn add_picture(
        &mut self,
        mut file: Attachment,
        part: Option<PartId>,
        content_id: Option<&str>,
    ) -> Option<String> {
        // A bracket would end the marker, and HTML runs blanks together.
        let name = file.name.replace('[', "(").replace(']', ")");
        file.name = name.split_whitespace().collect::<Vec<_>>().join(" ");
        let marker = format!("[image: {}]", self.add(file)?);
        let content_id = content_id.map(str::to_owned);
        self.pictures.push(Picture { part, content_id, marker: marker.clone() });
        Some(marker)
    }

    /// Returns its name, which no other file has, unless it is beyond a limit.
    fn add(&mut self, file: Attachment) -> Option<String> {
        let given = file_name(&file.name).unwrap_or_else(|| "file".to_owned());
        if file.content.len() > FILE_BYTES_MAX {
            self.notes.push(format!("{given} is larger than 25 MiB and is only in the mailbox."));
            return None;
        }
        let (stem, ending) = given.split_at(given.rfind('.').unwrap_or(given.len()));
        let numbered = (2..).map(|number| format!("{stem}-{number}{ending}"));
        let fits = self.files.len() < FILES_MAX;
        let is_free = |name: &String| !fits || self.files.iter().all(|file| file.name != *name);
        let name = [given.clone()].into_iter().chain(numbered).find(is_free)?;
        self.files.push(Attachment { name: name.clone(), content: file.content });
        fits.then_some(name)
    }
}

fn is_picture(name: &str) -> bool {
    media_type(name).starts_with("image/")
}

/// How many letters a text has outside the brackets in which mailers put links and pictures.
fn letters(text: &str) -> usize {
    let pieces = text.split_inclusive([']', '>']);
    let outside = pieces.map(|piece| match piece.ends_with([']', '>']) {
        true => piece.rsplit_once(['[', '<']).map_or(piece, |(before, _)| before),
        false => piece,
    });
    outside.flat_map(str::chars).filter(|c| c.is_alphabetic()).count()
}

fn is_blank(bodies: &Bodies) -> bool {
    bodies.iter().all(|(_, text)| text.trim().is_empty())
}

/// The texts among a body's parts.
fn texts_in<'a>(mail: &'a Message<'_>, body: &[MessagePart<'a>]) -> Vec<MessagePart<'a>> {
    // The parser finds no body where a boundary is missing: then all is one text.
    if body.is_empty() && mail.parts().len() == 1 && mail.attachment_name().is_none() {
        return mail.parts().filter(|part| part.is_text() || part.is_multipart()).collect();
    }
    body.iter().copied().filter(MessagePart::is_text).collect()
}

fn is_html(part: &MessagePart<'_>) -> bool {
    matches!(part.kind(), PartKind::Html)
}

pub(super) fn text_of(part: &MessagePart<'_>) -> String {
    let bytes = part.decoded();
    let declared = part.content_type().and_then(|kind| kind.attribute("charset"));
    // Mailers write `us-ascii` where they know no better.
    let is_unnamed = declared.is_none_or(|name| name.eq_ignore_ascii_case("us-ascii"));
    let by_meta = (is_unnamed && is_html(part)).then(|| charset::by_meta(&bytes)).flatten();
    let text = by_meta.unwrap_or_else(|| match part.text() {
        Some(text) => charset::body(&text, &bytes),
        None => charset::guess(&bytes),
    });
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\0', "")
}

fn name_of(part: &MessagePart<'_>) -> String {
    let name = names::of_header(part.raw_headers());
    let name = name.as_deref().and_then(file_name);
    if let Some(inner) = part.nested() {
        let name = name.or_else(|| file_name(&inner.subject()?.replace(['/', '\\'], "-")));
        return format!("{}.eml", name.as_deref().unwrap_or("mail").trim_end_matches(".eml"));
    }
    name.unwrap_or_else(|| {
        let kind = type_of(part);
        let known = MEDIA_TYPES.iter().find(|(_, known)| *known == kind);
        let is_text =
            part.is_text() || kind.starts_with("message/") || kind.starts_with("multipart/");
        let other = if is_text { "txt" } else { "bin" };
        format!("file-{}.{}", part.id(), known.map_or(other, |(ending, _)| ending))
    })
}

/// A part's media type, in small letters.
pub(super) fn type_of(part: &MessagePart<'_>) -> String {
    let name = |kind: mail_parser::ContentType<'_>| {
        format!("{}/{}", kind.ctype(), kind.subtype().unwrap_or_default()).to_lowercase()
    };
    part.content_type().map(name).unwrap_or_default()
}

/// A file's name without folders, on one line and of at most 120 characters with its ending.
pub(super) fn file_name(name: &str) -> Option<String> {
    let name = name.rsplit(['/', '\\']).next()?;
    let name = match name.rsplit_once('.') {
        Some((stem, ending)) if ending.len() < 10 => {
            format!("{}.{}", one_line(stem, 110), one_line(ending, 9))
        }
        _ => one_line(name, 120),
    };
    name.contains(|c| c != '.').then_some(name)
}

pub(super) fn media_type(name: &str) -> &'static str {
    let ending = name.rsplit('.').next().unwrap_or_default();
    let known = MEDIA_TYPES.iter().find(|(known, _)| known.eq_ignore_ascii_case(ending));
    known.map_or("application/octet-stream", |(_, kind)| kind)
}
