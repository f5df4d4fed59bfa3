//! Workbooks, encodings and the account of an import. Each feature tests its own layout.

use std::io::{Cursor, Write as _};

use rust_xlsxwriter::{Format, Workbook};
use tandem_center::numbering::Numbering;

use crate::*;

struct People;

impl Layout for People {
    const MEANINGS: &[Meaning] = &[Meaning::Account, Meaning::Name, Meaning::Phone, Meaning::Field];
    const ROWS_MAX: usize = 5;
    const NEEDS: &str = "name";

    fn is_complete(&self, table: &Table) -> bool {
        table.has(Meaning::Name)
    }
}

fn preview(file: impl AsRef<[u8]>, mapping: &str) -> (Vec<String>, FileReport) {
    let options =
        FileOptions { mapping: Some(mapping.to_owned()), preview: true, ..FileOptions::default() };
    let (mut import, mut rows) = (Import::new(file.as_ref(), options), Vec::new());
    let result = import.read_all(&People, |table, row| {
        rows.push(Vec::from_iter(table.cells(row).map(|(.., cell)| cell)).join("|"));
        Ok(Outcome::Accepted)
    });
    (rows, import.finish(result).unwrap().1)
}

pub(crate) fn zipped(name: &str, content: &str) -> Vec<u8> {
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    archive.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
    archive.write_all(content.as_bytes()).unwrap();
    archive.finish().unwrap().into_inner()
}

#[test]
fn a_cell_is_shown_with_its_format_and_imported_without_loss() {
    for (value, format, shown, data) in [
        (4_930_123_456_789.0, "General", "4930123456789", "4930123456789"),
        (0.955, "0.0%", "95.5%", "95.5%"),
        (1_234.567, "\"¥\"#,##0.00", "¥1,234.57", "1234.567"),
        (531.0, "0000", "0531", "0531"),
        (1_065_529_988.0, "000\\-00000000", "010-65529988", "010-65529988"),
        (45_778.0, "m\"月\"d\"日\"", "5月1日", "2025-05-01"),
        (45_778.75, "m/d/yy h:mm", "2025-05-01 18:00", "2025-05-01 18:00:00"),
        (1.0, "h:mm", "24:00", "24:00"),
        (1.38e10, "0.00E+00", "13800000000", "1.38E+10"),
        (1.101_011_990_030_71e17, "General", "110101199003071000", "1.10101199003071E+17"),
    ] {
        let mut book = Workbook::new();
        book.add_worksheet()
            .write_with_format(0, 0, value, &Format::new().set_num_format(format))
            .unwrap();
        let sheets = workbook::read(&book.save_to_buffer().unwrap()).unwrap();
        let cell = &sheets[0].rows[0].cells[0];
        assert_eq!((cell.shown(), cell.data()), (shown, data));
    }
}

#[test]
fn every_sheet_column_and_row_is_accounted_for_in_each_format() {
    for format in ["xlsx", "xls", "ods"] {
        let file = std::fs::read(format!("{}/samples/people.{format}", env!("CARGO_MANIFEST_DIR")))
            .unwrap();
        let (rows, report) = preview(&file, "");
        assert_eq!(
            rows,
            ["0042|Ann|95%|2025-05-01", "0043|王芳|95%|24:00", "0044|Hidden||", "Second"],
            "{format}"
        );
        let counts =
            report.sheets.iter().map(|of| (&*of.name, of.accepted, of.skipped, of.refused));
        assert_eq!(
            Vec::from_iter(counts),
            [("Old", 0, 2, 0), ("May", 3, 2, 0), ("Sums", 0, 2, 0), ("June", 1, 0, 1)]
        );
        let warnings = [
            errors::sheet_hidden(),
            errors::sheet_hidden_rows(1),
            errors::sheet_columns_unused("E (Cost)"),
            errors::sheet_without_table("name"),
        ];
        assert_eq!(Vec::from_iter(report.sheets.into_iter().flat_map(|of| of.warnings)), warnings);
        assert_eq!(
            report.error.unwrap().message,
            "line 3 (June), column 1: the cell has the error #DIV/0!"
        );
        let (rows, report) = preview(&file, "1:read,2:visible,2.D:nothing,2.E:field,4:skip");
        assert_eq!(
            (rows.join(" "), report.error),
            ("Former 0042|Ann|95%|7 0043|王芳|95%|".to_owned(), None)
        );
        assert!(
            workbook::read(&file[..file.len() / 2]).unwrap_err().message.contains("cannot be read")
        );
    }
}

#[test]
fn unknown_headings_are_shown_and_can_be_mapped() {
    let file = "Our list\nWho;Reach;Born\nAnn;138 0013 8000;1990-05-17\n";
    let (_, report) = preview(file, "");
    assert_eq!(
        report.error,
        Some(errors::sheet_headings_missing("name", r#""Who", "Reach", "Born""#))
    );
    assert_eq!(report.sheets[0].columns[0].samples, ["Ann"]);
    assert_eq!(
        preview(file, "1.A:name").1.sheets[0].warnings,
        [errors::sheet_column_of_phones("B (Reach)")]
    );
    assert_eq!(preview(file, "1.A:name,1.B:phone").1.sheets[0].warnings, []);
    for wrong in ["2:skip", "1.D:name", "1.A:login", "name"] {
        assert_eq!(preview(file, wrong).1.error, Some(errors::sheet_mapping_invalid(wrong)));
    }
    let counted = preview("account,name\n1,Ann\n2,Bo\n", "").1;
    assert_eq!(counted.sheets[0].warnings, [errors::sheet_column_counts_rows("A (account)")]);
}

#[test]
fn damaged_cells_refuse_their_rows() {
    let (rows, report) =
        preview("name;account;card\nA;1,38E+10\nB;7;1E+17\nM\u{fffd}ller\nD;#N/A\nE;1E10\n", "");
    let reasons = [
        errors::cell_digits_lost("1,38E+10"),
        errors::cell_digits_lost("1E+17"),
        errors::cell_garbled(),
        errors::cell_has_error("#N/A"),
    ];
    assert_eq!(Vec::from_iter(report.sheets[0].rows.iter().map(|row| row.reason.clone())), reasons);
    assert_eq!(rows, ["E|1E10"]);
    let phones = |cell| cells::phones(cell, &Numbering::default()).map(|all| all.len());
    assert_eq!(phones("6552998\u{3000}6552999/13800138000"), Ok(3));
    assert_eq!(phones("010-65529988/89"), Err(errors::cell_numbers_joined("010-65529988/89")));
}

#[test]
fn sizes_are_limited() {
    assert_eq!(preview("name\na\nb\nc\nd\ne\nf\n", "").1.error, Some(errors::sheet_too_long(5)));
    let mut book = Workbook::new();
    book.add_worksheet().write(0, 0, "name").unwrap().write(1, 16_383, "far").unwrap();
    assert_eq!(
        preview(book.save_to_buffer().unwrap(), "").1.error,
        Some(errors::sheet_too_wide(2, 256))
    );
    let rows = "<table><table-row number-rows-repeated='4000000000'><table-cell value='1'/></table-row></table>";
    assert_eq!(
        workbook::read(&zipped("content.xml", rows)).unwrap_err(),
        errors::workbook_too_large()
    );
}

#[test]
fn an_encoding_is_guessed_openly_or_not_at_all() {
    let mut wrong = Vec::new();
    for (label, text, is_guessed) in [
        ("gb18030", "name\r\n王小明", true),
        ("gb18030", "name,phone\r\n张伟,1\r\n李娜,2\r\n", true),
        ("gb18030", "姓名,电话\r\n𠮷野㐂,1", true),
        ("windows-1252", "name\r\nMüller", true),
        ("windows-1252", "Name;Ort\r\nPeter Süß;Bonn\r\nAnna Gößl;Köln\r\ncréée;Straße", true),
        ("windows-1250", "name\r\nAntonín Dvořák", false),
        ("windows-1250", "name\r\nLech Wałęsa", false),
        ("windows-1251", "имя\r\nИван Петров", false),
        ("koi8-r", "name\r\nиван петров", false),
        ("euc-kr", "name\r\n김민준\r\n이서연", false),
        ("big5", "name\r\n陳美麗\r\n黃建國", false),
        ("shift_jis", "name\r\n山田太郎", false),
    ] {
        let bytes = encoding_rs::Encoding::for_label(label.as_bytes()).unwrap().encode(text).0;
        let read = |named| text::decode(&bytes, named).map(|of| (of.text, of.is_guessed));
        assert_eq!(read(Some(label)), Ok((text.to_owned(), false)));
        let expected = if is_guessed {
            Ok((text.to_owned(), true))
        } else {
            Err(errors::sheet_encoding_unclear())
        };
        wrong.extend((read(None) != expected).then_some(text));
    }
    assert!(wrong.is_empty(), "{wrong:?}");
    let text = "姓名\r\n王小明\r\n";
    let wide = Vec::from_iter(format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes));
    for bytes in [&wide, &wide[2..], format!("\u{feff}{text}").as_bytes()] {
        assert_eq!(text::decode(bytes, None).unwrap().text, text);
    }
    let gbk = encoding_rs::GBK.encode(text).0;
    assert_eq!(preview(&gbk, "").1.sheets[0].warnings, [errors::sheet_encoding_guessed("gb18030")]);
    assert_eq!(
        text::decode(&[&gbk, "李娜\n".as_bytes()].concat(), None),
        Err(errors::sheet_encoding_unclear())
    );
    assert_eq!(text::decode(&gbk, Some("utf-8")), Err(errors::sheet_encoding_wrong("UTF-8")));
    assert_eq!(text::decode(&gbk, Some("x")), Err(errors::sheet_encoding_unknown("x")));
}

#[test]
fn phone_numbers_under_a_foreign_heading_are_imported_or_pointed_out() {
    for heading in [
        "Téléphone",
        "Te\u{301}le\u{301}phone",
        "N° de tél.",
        "Teléfono móvil",
        "Телефон",
        "電話番号",
    ] {
        assert!(Meaning::Phone.is_called(heading), "{heading}");
    }
    let warnings =
        |cell| preview(format!("name;Sími\nAnn;{cell}\n"), "").1.sheets.remove(0).warnings;
    for cell in ["555 1234", "612345678", "20 12 34 56", "33612345678", "01.42.68.53.00"] {
        assert_eq!(warnings(cell), [errors::sheet_column_of_phones("B (Sími)")], "{cell}");
    }
    for cell in ["17.05.1990", "19900517", "123456.78", "10115"] {
        assert_eq!(warnings(cell), [], "{cell}");
    }
}

#[test]
fn an_exported_text_is_no_formula_and_is_imported_as_it_was() {
    let texts = ["=HYPERLINK(A1)", "-1+cmd|x", "a;@b", "'=c", "+49 30 5551", "-1.5"];
    let rows = [vec!["heading".to_owned()], texts.map(str::to_owned).to_vec()];
    let table = tandem_store::sheets::InMemory::new("Sheet", rows);
    let file = table.file(tandem_store::sheets::Format::Xlsx);
    let sheets = workbook::read(&file.unwrap()).unwrap();
    let shown = Vec::from_iter(sheets[0].rows[1].cells.iter().map(|cell| cell.shown().to_string()));
    assert_eq!(shown, ["'=HYPERLINK(A1)", "'-1+cmd|x", "a;'@b", "''=c", "+49 30 5551", "-1.5"]);
    assert_eq!(Vec::from_iter(shown.iter().map(|cell| cells::text(cell))), texts);
}
