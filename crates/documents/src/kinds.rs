//! What a file is, by its bytes, and who reads it. Refuses other kinds with what to do.

use crate::package::Package;
use crate::{Document, Unreadable, blocks, html, letters, pdf, sheets, text, word};

const OLD_WORD: &str = "files of Word 97-2003 (DOC) and WPS are not read: save it as DOCX";
const SLIDES: &str = "slides are not read: save them as PDF";

pub(crate) fn read(name: &str, content: &[u8]) -> Result<Document, Unreadable> {
    let start = &content[..content.len().min(1_024)];
    if start.starts_with(b"PK\x03\x04") {
        packed(content)
    } else if start.starts_with(b"\xd0\xcf\x11\xe0") {
        compound(content)
    } else if start.starts_with(b"%PDF-") || (has(start, b"%PDF-") && has(content, b"startxref")) {
        pdf::read(content)
    } else if blocks::is_picture(start) {
        Err(Unreadable::because("this is a picture: put it into an article, or recognise its text"))
    } else {
        written(name, content)
    }
}

fn has(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}

fn packed(content: &[u8]) -> Result<Document, Unreadable> {
    let mut package = Package::open(content)?;
    let main = package.relations("")?.of_kind("officeDocument").unwrap_or_default();
    let media_type = package.bytes("mimetype")?.unwrap_or_default();
    let refusal = if main.starts_with("word/") {
        return word::read(&mut package, &main);
    } else if main.ends_with(".bin") {
        "binary workbooks (XLSB) are not read: save it as XLSX"
    } else if main.starts_with("xl/") {
        return sheets::xlsx(content);
    } else if has(&media_type, b"opendocument.spreadsheet") {
        return sheets::ods(&mut package);
    } else if has(&media_type, b"opendocument.text") {
        "texts of LibreOffice (ODT) are not read: save it as DOCX"
    } else if main.starts_with("ppt/") || has(&media_type, b"opendocument.presentation") {
        SLIDES
    } else {
        "this archive is neither DOCX, XLSX nor ODS: unpack it, or save the document as DOCX or PDF"
    };
    Err(Unreadable::because(refusal))
}

/// The container of Office before 2007, and of every file of it that has a password.
fn compound(content: &[u8]) -> Result<Document, Unreadable> {
    // Entries of its directory have 128 bytes and begin with a name in UTF-16 (MS-CFB §2.6).
    let holds = |name: &str| {
        let name: Vec<u8> = name.encode_utf16().chain([0]).flat_map(u16::to_le_bytes).collect();
        content.chunks(128).any(|entry| entry.starts_with(&name))
    };
    let refusal = if holds("EncryptedPackage") {
        "the file has a password: save it without one"
    } else if holds("WordDocument") {
        OLD_WORD
    } else if holds("PowerPoint Document") {
        SLIDES
    } else if holds("Workbook") || holds("Book") {
        return sheets::xls(content);
    } else {
        "files of this old kind are not read: save it as DOCX, XLSX or PDF"
    };
    Err(Unreadable::because(refusal))
}

fn written(name: &str, content: &[u8]) -> Result<Document, Unreadable> {
    let text = letters::decode(content)?;
    let start = text.trim_start().chars().take(2_048).collect::<String>().to_lowercase();
    let name = name.to_lowercase();
    let is_named_markdown = name.ends_with(".md") || name.ends_with(".markdown");
    let has_tag = |tags: &[&str]| start.starts_with('<') && tags.iter().any(|t| start.contains(t));
    let refusal = if start.starts_with("{\\rtf") {
        "rich text (RTF) is not read: save it as DOCX"
    } else if start.contains("mime-version:") && start.contains("multipart/related") {
        "web pages in one file (MHT) are not read: open it in Word and save it as DOCX"
    } else if start.starts_with("<?xml") && !has_tag(&["<html"]) {
        "this is XML: open it in Word or Excel and save it as DOCX or XLSX"
    } else if start.starts_with("<!doctype html")
        || start.starts_with("<html")
        || (!is_named_markdown && has_tag(&["<html", "<meta", "<body", "</", "<p>", "<table"]))
    {
        return html::read(&text);
    } else if is_named_markdown || text::signs(&text) > usize::from(name.ends_with(".txt")) {
        return text::markdown(&text);
    } else {
        return text::lines(&text);
    };
    Err(Unreadable::because(refusal))
}
