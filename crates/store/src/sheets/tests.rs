//! Files that are written in pieces.

use std::io::Cursor;

use calamine::{Reader as _, Xlsx};

use super::workbook::Book;
use super::*;

fn row(cells: &[&str]) -> Row {
    cells.iter().map(ToString::to_string).collect()
}

/// Each sheet's name and cells.
fn sheets(file: Vec<u8>) -> Vec<String> {
    let sheets = Xlsx::new(Cursor::new(file)).unwrap().worksheets().into_iter();
    let shown = sheets.map(|(name, sheet)| {
        let cells = sheet.cells().map(|(_, _, cell)| cell.to_string());
        format!("{name}: {}", Vec::from_iter(cells).join(" "))
    });
    shown.collect()
}

#[test]
fn pages_join_to_one_text_file() {
    let pages = [vec![], vec![row(&["=1", "a,b"])], vec![], vec![row(&["2", ""])], vec![]];
    for (format, whole, empty) in [
        (Format::Csv, "\u{feff}x,y\r\n'=1,\"a,b\"\r\n2,\r\n", "\u{feff}x,y\r\n"),
        (Format::Json, r#"[{"x":"=1","y":"a,b"},{"x":"2","y":""}]"#, "[]"),
    ] {
        let begin = || Writer::new(format, Head::new("Table", ["x", "y"])).unwrap();
        let (mut writer, pages) = (begin(), pages.iter().zip(1..));
        let file = pages.flat_map(|(rows, page)| writer.write(rows, page == 5).unwrap());
        assert_eq!(String::from_utf8(file.collect()).unwrap(), whole);
        assert_eq!(begin().write(&[], true).unwrap(), empty.as_bytes());
    }
}

#[test]
fn a_sheet_that_is_full_of_rows_or_bytes_continues_on_the_next() {
    for room in [(3, u64::MAX), (u32::MAX, 200)] {
        let mut book = Book::new(Head::new("Calls", ["call"])).unwrap();
        book.room = room;
        let mut file = book.write(&["a", "b", "c"].map(|call| row(&[call])), false).unwrap();
        file.extend(book.write(&["d", "e"].map(|call| row(&[call])), true).unwrap());
        assert_eq!(sheets(file), ["Calls: call a b", "Calls 2: call c d", "Calls 3: call e"]);
    }
}

#[test]
fn a_workbook_leaves_before_its_last_row_and_cannot_be_opened_without_its_end() {
    let mut writer = Writer::new(Format::Xlsx, Head::new("Table", ["text"])).unwrap();
    let rows = (0..400).map(|row: u64| {
        let numbers = (0..100).map(|place| (row * 100 + place).pow(3).to_string());
        vec![numbers.collect()]
    });
    let begun = writer.write(&Vec::from_iter(rows), false).unwrap();
    let end = writer.write(&[], true).unwrap();
    assert!(begun.len() > end.len(), "{} and {} bytes", begun.len(), end.len());
    assert!(Xlsx::new(Cursor::new(&begun)).is_err());
    assert_eq!(sheets([begun, end].concat())[0].split(' ').count(), 402);
}

#[test]
fn what_does_not_fit_a_cell_or_has_no_column_is_refused_and_not_cut() {
    let long = InMemory::new("Table", [row(&["note"]), row(&[&"x".repeat(32_768)])]);
    assert_eq!(long.file(Format::Xlsx), Err(export_cell_too_long(2, "note")));
    assert_eq!(long.file(Format::Csv).unwrap().len(), 32_768 + 11);

    let mut fields = FieldColumns::default();
    fields.add(row(&["town", "age"])).unwrap();
    let cells = |name: &str, value: &str| fields.cells([(name.into(), value.into())].into());
    assert_eq!(cells("town", "Bonn"), Ok(row(&["", "Bonn"])));
    assert_eq!(cells("street", ""), Ok(row(&["", ""])));
    assert_eq!(cells("street", "High"), Err(export_columns_changed()));
    let many = (0..16_000).map(|name| name.to_string());
    assert_eq!(fields.add(many), Err(export_columns_too_many(16_000)));
}
