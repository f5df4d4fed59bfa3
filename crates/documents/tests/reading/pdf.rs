//! PDF, with a Chinese font that is not embedded and with Courier.

use pdf_extract::{
    Document, EncryptionState, EncryptionVersion, Object, Permissions, Stream, dictionary,
};

use crate::{markdown, refusal};

#[test]
fn paragraphs_are_joined_over_lines_and_pages_without_their_numbers() {
    let expected = format!(
        "# 乘车须知\n\n{}请保管好票据。\n\n一、先下后上。\n\n| 车型 | 票价 |\n| --- | --- |\n| 小车 | 5元 |\n",
        "文".repeat(80)
    );
    assert_eq!(markdown(notice()), expected);
}

#[test]
fn english_lines_are_joined_with_a_space_also_within_a_form() {
    let line = "word ".repeat(14) + "word";
    let form = format!("BT /E 10 Tf 12 TL 60 700 Td ({line}) Tj (ends *here*.) ' (Next.) ' ET");
    assert_eq!(
        markdown(saved(pdf(&["/X Do".into()], &form))),
        format!("{line} ends \\*here\\*.\n\nNext.\n")
    );
}

#[test]
fn the_mark_of_a_footnote_is_no_digit_of_a_fare() {
    let page = "BT /E 10 Tf 60 700 Td (25) Tj /E 6 Tf 4 Ts (1) Tj ET";
    assert_eq!(markdown(saved(pdf(&[page.into()], ""))), "25¹\n");
}

#[test]
fn a_scan_a_circle_and_a_panic_are_refusals() {
    let of = |page: &str, form| refusal(saved(pdf(&[page.into()], form)));
    assert!(of("0 0 9 9 re f", "").contains("as a scan"));
    assert!(of("/X Do", "/X Do").contains("contains itself"));
    assert!(of("BT (no font) Tj ET", "").contains("save it again"));
}

#[test]
fn a_password_is_refused_unless_it_only_forbids_changes() {
    let locked = |user_password| {
        let mut document = pdf(&[text(60, 700, 12, "须知")], "");
        document.trailer.set("ID", vec![Object::string_literal("a"); 2]);
        let version = EncryptionVersion::V2 {
            document: &document,
            owner_password: "owner",
            user_password,
            key_length: 128,
            permissions: Permissions::all(),
        };
        document.encrypt(&EncryptionState::try_from(version).unwrap()).unwrap();
        saved(document)
    };
    assert!(refusal(locked("user")).contains("has a password"));
    assert_eq!(markdown(locked("")), "须知\n");
}

#[test]
fn what_unpacks_to_too_much_is_refused() {
    let mut document = pdf(&[text(60, 700, 12, "须知")], "");
    let mut stream = Stream::new(dictionary! {}, vec![b' '; 1 << 20]);
    stream.compress().unwrap();
    for _ in 0..257 {
        document.add_object(stream.clone());
    }
    assert!(refusal(saved(document)).contains("256 MiB when it is unpacked"));
}

pub(crate) fn notice() -> Vec<u8> {
    let full = "文".repeat(40);
    let first = [
        (250, 780, 20, "乘车须知"),
        (60, 740, 12, &full),
        (60, 722, 12, &full),
        (290, 30, 9, "- 1 -"),
    ];
    let second = [
        (60, 780, 12, "请保管好票据。"),
        (60, 762, 12, "一、先下后上。"),
        (60, 720, 12, "车型"),
        (200, 720, 12, "票价"),
        (60, 702, 12, "小车"),
        (200, 702, 12, "5元"),
        (290, 30, 9, "- 2 -"),
    ];
    let page = |lines: &[(u32, u32, u32, &str)]| {
        lines.iter().map(|(x, y, size, words)| text(*x, *y, *size, words)).collect()
    };
    saved(pdf(&[page(&first), page(&second)], ""))
}

fn text(x: u32, y: u32, size: u32, words: &str) -> String {
    let hex: String =
        encoding_rs::GBK.encode(words).0.iter().map(|byte| format!("{byte:02X}")).collect();
    format!("BT /C {size} Tf {x} {y} Td <{hex}> Tj ET\n")
}

fn pdf(pages: &[String], form: &str) -> Document {
    let mut document = Document::with_version("1.4");
    let tree = document.new_object_id();
    let form = document.add_object(Stream::new(dictionary! { "Subtype" => "Form" }, form.into()));
    let inner = dictionary! { "Subtype" => "CIDFontType0", "FontDescriptor" => dictionary! {} };
    let fonts = dictionary! {
        "E" => dictionary! { "Subtype" => "Type1", "BaseFont" => "Courier" },
        "C" => dictionary! { "Subtype" => "Type0", "BaseFont" => "STSong-Light", "Encoding" => "GBK-EUC-H", "DescendantFonts" => vec![inner.into()] },
    };
    let mut kids: Vec<Object> = Vec::new();
    for page in pages {
        let content = document.add_object(Stream::new(dictionary! {}, page.clone().into()));
        kids.push(
            document
                .add_object(
                    dictionary! { "Type" => "Page", "Parent" => tree, "Contents" => content },
                )
                .into(),
        );
    }
    let resources = dictionary! { "Font" => fonts, "XObject" => dictionary! { "X" => form } };
    document.set_object(
        tree,
        dictionary! { "Type" => "Pages", "Kids" => kids, "Resources" => resources },
    );
    let root = document.add_object(dictionary! { "Type" => "Catalog", "Pages" => tree });
    document.trailer.set("Root", root);
    document
}

fn saved(mut document: Document) -> Vec<u8> {
    let mut bytes = Vec::new();
    document.save_to(&mut bytes).unwrap();
    bytes
}
