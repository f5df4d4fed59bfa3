//! Files as editors bring them, each made here in code, and what is read of them.

#![expect(clippy::unwrap_used, reason = "the makers of files are part of the tests")]

mod pdf;
mod programs;
mod samples;
mod sheets;
mod texts;
mod word;

use std::io::{Cursor, Write as _};

use pulldown_cmark::{Event, Options, Parser, Tag};
use tandem_documents::{BYTES_MAX, Document, read};

const PNG: &[u8] = b"\x89PNG\r\n\x1a\n";

#[test]
fn other_kinds_are_refused_with_what_to_do() {
    let compound = |entry: &str| {
        let mut bytes = b"\xd0\xcf\x11\xe0".to_vec();
        bytes.resize(512, 0);
        bytes.extend(entry.encode_utf16().chain([0]).flat_map(u16::to_le_bytes));
        bytes
    };
    for (file, words) in [
        (&compound("EncryptedPackage")[..], "has a password"),
        (&compound("Visio"), "unknown old format"),
        (b"%PDF-1.7 and no more", "damaged"),
        (&zipped(&[("a.txt", b"a")]), "unpack it"),
        (b"MIME-Version: 1.0\nContent-Type: multipart/related", "(MHT)"),
        (b"\x7fELF\x02\x01\x01\0\0\0\0\0\0", "kind of file is not read"),
        (b" \r\n", "no text"),
        (b"", "no text"),
        (&word::docx("")[..100], "damaged"),
        (&vec![0; BYTES_MAX + 1], "64 MiB"),
    ] {
        assert!(refusal(file).contains(words), "{words}: {}", refusal(file));
    }
}

#[test]
fn the_content_tells_the_kind_and_the_name_gives_a_title_at_last() {
    let file = word::docx("<w:p><w:r><w:t>a</w:t></w:r></w:p>");
    let document = read("C:\\notes\\票价 v1.2.pdf", &file).unwrap();
    assert_eq!((&*document.title, &*document.markdown), ("票价 v1.2", "a\n"));
}

#[test]
fn no_text_becomes_a_mark_whatever_its_look() {
    let parts = [
        "*",
        "_",
        "`",
        "[",
        "]",
        "(",
        ")",
        "!",
        "#",
        "-",
        "+",
        "1",
        ".",
        "|",
        "~",
        "\\",
        "=",
        ":",
        "&lt;",
        ">",
        "&amp;",
        "amp;",
        " ",
        "a",
        "b",
        "中",
        "：",
        "<br>",
        "<b>",
        "</b>",
        "<i>",
        "</i>",
        "<code>",
        "</code>",
        "<a href=http://x>",
        "</a>",
    ];
    let mut random = random();
    for round in 0..6_000 {
        let inner: String = (0..10).map(|_| parts[random(parts.len())]).collect();
        let around = ["<p>", "<h2>", "<ul><li>", "<table><tr><td>h<td>h<tr><td>h<td>"][round % 4];
        let page = format!("<html>{around}{inner}");
        let Ok(document) = read("a", page.as_bytes()) else { continue };
        let tags = parts.iter().filter(|part| part.starts_with('<'));
        let typed = tags.fold(inner, |text, tag| text.replace(tag, ""));
        let typed = typed.replace("&lt;", "<").replace("&amp;", "&").replace(' ', "");
        let words = Parser::new_ext(
            &document.markdown,
            Options::all()
                - Options::ENABLE_SMART_PUNCTUATION
                - Options::ENABLE_DEFINITION_LIST
                - Options::ENABLE_WIKILINKS,
        )
        .filter_map(|event| {
            if let Event::Text(text) | Event::Code(text) = event {
                Some(text.into_string())
            } else {
                None
            }
        });
        assert_eq!(
            words.collect::<String>().replace([' ', 'h'], ""),
            typed,
            "{page}\n{}",
            document.markdown
        );
    }
}

#[test]
fn damaged_files_are_refused_or_give_markdown_that_is_safe() {
    let mut random = random();
    let mut damaged = |bytes: &[u8]| {
        let mut bytes = bytes.to_vec();
        for _ in 0..2 {
            let (to, from) = (random(bytes.len()), random(bytes.len()));
            bytes[to] = bytes[from];
        }
        bytes
    };
    let (pdf, mut taken) = (pdf::notice(), 0);
    for round in 0..150 {
        let body = String::from_utf8_lossy(&damaged(word::MERGED.as_bytes())).into_owned();
        let own =
            [word::docx(&body), damaged(texts::PAGE.as_bytes()), damaged(texts::UNSAFE.as_bytes())];
        for file in &own {
            let outcome = read("a.md", file);
            assert!(
                !outcome.is_err_and(|why| why.to_string().contains("rare way")),
                "a panic of ours"
            );
        }
        // Each PDF starts five programs.
        let pdf = damaged(&pdf);
        let pdf = (round % 15 == 0).then_some(pdf);
        for document in own.into_iter().chain(pdf).filter_map(|f| read("a.md", &f).ok()) {
            taken += 1;
            for event in Parser::new_ext(&document.markdown, Options::ENABLE_TABLES) {
                assert!(!matches!(event, Event::Html(_) | Event::InlineHtml(_)), "{document:?}");
                if let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) =
                    event
                {
                    let scheme = dest_url.split(':').next().unwrap();
                    assert!(["http", "https", "tel", "picture"].contains(&scheme), "{document:?}");
                }
            }
        }
    }
    assert!(taken > 200, "{taken}");
}

fn random() -> impl FnMut(usize) -> usize {
    let mut state = 7_u64;
    move |below| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 33) as usize % below
    }
}

fn markdown(file: impl AsRef<[u8]>) -> String {
    read("file", file.as_ref()).unwrap().markdown
}

fn refusal(file: impl AsRef<[u8]>) -> String {
    read("file", file.as_ref()).unwrap_err().to_string()
}

fn warnings(document: &Document) -> String {
    document.warnings.list().into_iter().map(|warning| warning.en).collect::<Vec<_>>().join("\n")
}

fn sample(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/tests/files/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn zipped(parts: &[(&str, &[u8])]) -> Vec<u8> {
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    let stored =
        zip::write::SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
    for (name, content) in parts {
        archive.start_file(*name, stored).unwrap();
        archive.write_all(content).unwrap();
    }
    archive.finish().unwrap().into_inner()
}
