//! Tells a file's kind by its bytes, and hands it to its reader. Refuses other kinds with advice.

use std::io::{Cursor, Read as _};

use memchr::memmem;
use zip::ZipArchive;

use crate::office::Application::{self, Calc, Impress, Writer};
use crate::package::Package;
use crate::{
    Document, Error, WarningKind, blocks, html, letters, office, pdf, recognition, sheets, text,
    word,
};

/// Entries of an archive. A node lists them in its own memory.
const ENTRIES_MAX: usize = 20_000;

/// How much of a part is searched for a word.
const SEARCHED_BYTES_MAX: u64 = 8 << 20;

pub(crate) enum Kind {
    Pdf,
    Picture,
    /// With its usual extension. WPS Office writes Microsoft's formats under other extensions.
    Office(Application, &'static str),
    Text,
}

pub(crate) fn read(name: &str, content: &[u8]) -> Result<Document, Error> {
    let mut document = match of(content)? {
        Kind::Pdf => return pdf::read(content, pdf::Origin::Unknown),
        Kind::Picture => return recognition::picture(content),
        Kind::Text => return written(name, content),
        Kind::Office(_, "docx") => return docx(content),
        Kind::Office(_, "xlsb") => {
            return sheets::read(&office::convert(Calc, "xlsb", "xlsx", content)?);
        }
        Kind::Office(Calc, _) => return sheets::read(content),
        Kind::Office(Impress, from) => {
            let mut slides =
                pdf::read(&office::convert(Impress, from, "pdf", content)?, pdf::Origin::Slides)?;
            slides.warnings.add(WarningKind::Slides, "");
            slides
        }
        Kind::Office(application, from) => {
            docx(&office::convert(application, from, "docx", content)?)?
        }
    };
    if let Err(Error::Missing { package }) = Application::Math.program()
        && has_formulas(content)
    {
        document.warnings.add(WarningKind::Formulas, package);
    }
    Ok(document)
}

fn docx(content: &[u8]) -> Result<Document, Error> {
    let mut package = Package::open(content)?;
    let main = package.relations("")?.of_kind("officeDocument");
    word::read(&mut package, &main.ok_or_else(|| Error::damaged("it has no main part"))?)
}

pub(crate) fn of(content: &[u8]) -> Result<Kind, Error> {
    let begins = |start: &[u8]| content.starts_with(start);
    if begins(b"PK\x03\x04") {
        packed(content)
    } else if begins(b"\xd0\xcf\x11\xe0") {
        compound(content)
    } else if is_pdf(content) {
        Ok(Kind::Pdf)
    } else if blocks::is_picture(content) || begins(b"II*\0") || begins(b"MM\0*") {
        Ok(Kind::Picture)
    } else if begins(b"{\\rtf") {
        Ok(Kind::Office(Writer, "rtf"))
    } else {
        Ok(Kind::Text)
    }
}

pub(crate) fn is_pdf(content: &[u8]) -> bool {
    let start = &content[..content.len().min(1_024)];
    start.starts_with(b"%PDF-")
        || (!start.starts_with(b"PK") && has(start, "%PDF-") && has(content, "startxref"))
}

fn has(bytes: &[u8], word: &str) -> bool {
    memmem::find(bytes, word.as_bytes()).is_some()
}

fn part_has(archive: &mut ZipArchive<Cursor<&[u8]>>, name: &str, word: &str) -> bool {
    let mut bytes = Vec::new();
    archive
        .by_name(name)
        .is_ok_and(|part| part.take(SEARCHED_BYTES_MAX).read_to_end(&mut bytes).is_ok())
        && has(&bytes, word)
}

pub(crate) fn has_formulas(content: &[u8]) -> bool {
    let archive = content.starts_with(b"PK\x03\x04").then(|| ZipArchive::new(Cursor::new(content)));
    let Some(Ok(mut archive)) = archive else {
        return has(content, "\\moMath") || has(content, "Equation.3");
    };
    part_has(&mut archive, "word/document.xml", ":oMath>")
        || part_has(&mut archive, "META-INF/manifest.xml", "opendocument.formula")
}

fn packed(content: &[u8]) -> Result<Kind, Error> {
    if memmem::find_iter(content, b"PK\x01\x02").count() > ENTRIES_MAX {
        return Err(Error::too_much(format_args!("{ENTRIES_MAX} parts")));
    }
    let mut archive = ZipArchive::new(Cursor::new(content)).map_err(Error::damaged)?;
    if part_has(&mut archive, "META-INF/manifest.xml", "encryption-data") {
        return Err(Error::locked());
    }
    for (word, application, extension) in [
        ("word/", Writer, "docx"),
        ("xl/workbook.bin", Calc, "xlsb"),
        ("xl/", Calc, "xlsx"),
        ("ppt/", Impress, "pptx"),
        ("opendocument.text", Writer, "odt"),
        ("opendocument.spreadsheet", Calc, "ods"),
        ("opendocument.presentation", Impress, "odp"),
    ] {
        if ["_rels/.rels", "_rels\\.rels", "mimetype"]
            .iter()
            .any(|part| part_has(&mut archive, part, word))
        {
            return Ok(Kind::Office(application, extension));
        }
    }
    Err(Error::because(
        "this archive is not an office document: unpack it, or save the document as PDF",
    ))
}

/// The container of Office before 2007, and of every Office file that has a password.
fn compound(content: &[u8]) -> Result<Kind, Error> {
    // Entries of its directory have 128 bytes and begin with a name in UTF-16 (MS-CFB §2.6).
    let holds = |name: &str| {
        let name: Vec<u8> = name.encode_utf16().chain([0]).flat_map(u16::to_le_bytes).collect();
        content.chunks(128).any(|entry| entry.starts_with(&name))
    };
    if holds("EncryptedPackage") {
        Err(Error::locked())
    } else if holds("WordDocument") {
        Ok(Kind::Office(Writer, "doc"))
    } else if holds("PowerPoint Document") {
        Ok(Kind::Office(Impress, "ppt"))
    } else if holds("Workbook") || holds("Book") {
        Ok(Kind::Office(Calc, "xls"))
    } else {
        Err(Error::because(
            "the file is damaged or in an unknown old format: save it as DOCX, XLSX or PDF",
        ))
    }
}

fn is_named_markdown(name: &str) -> bool {
    [".md", ".markdown"].iter().any(|extension| name.to_lowercase().ends_with(extension))
}

/// Other markup is an error, because its source is not what its author sees.
pub(crate) fn is_html(name: &str, text: &str) -> Result<bool, Error> {
    let start = text.trim_start().chars().take(2_048).collect::<String>().to_lowercase();
    let has_tag = |tags: &[&str]| start.starts_with('<') && tags.iter().any(|t| start.contains(t));
    if start.starts_with("{\\rtf") {
        Err(Error::damaged("its RTF was saved by a text editor"))
    } else if start.contains("mime-version:") && start.contains("multipart/related") {
        Err(Error::because(
            "web pages in one file (MHT) are not read: open it in Word and save it as DOCX",
        ))
    } else if start.starts_with("<?xml") && !has_tag(&["<html"]) {
        Err(Error::because("this is XML: open it in Word or Excel and save it as DOCX or XLSX"))
    } else {
        Ok(start.starts_with("<!doctype html")
            || start.starts_with("<html")
            || (!is_named_markdown(name)
                && has_tag(&["<html", "<meta", "<body", "</", "<p>", "<table"])))
    }
}

fn written(name: &str, content: &[u8]) -> Result<Document, Error> {
    let (text, guessed) = letters::decode(content)?;
    let is_named_text = name.to_lowercase().ends_with(".txt");
    let mut document = if is_html(name, &text)? {
        html::read(&text)?
    } else if is_named_markdown(name) || text::signs(&text) > usize::from(is_named_text) {
        text::markdown(&text)?
    } else {
        text::lines(&text)?
    };
    if let Some(encoding) = guessed {
        document.warnings.add(WarningKind::Encoding, encoding);
    }
    Ok(document)
}
