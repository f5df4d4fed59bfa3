//! Workbooks of Excel and LibreOffice.

use rust_xlsxwriter::{Format, Workbook};

use crate::{markdown, refusal, zipped};

#[test]
fn numbers_and_days_are_as_they_are_shown() {
    for (value, format, shown) in [
        (13_800_138_000.0, "General", "13800138000"),
        (0.1 + 0.2, "General", "0.3"),
        (0.955, "0.0%", "95.5%"),
        (2.675, "0.00", "2.68"),
        (1_234_567.5, "\"¥\"#,##0.00_);[Red](0)", "¥1,234,567.50"),
        (-5.0, "0\"元\"", "-5元"),
        (531.0, "0000", "0531"),
        (45_778.0, "m/d/yyyy", "2025-05-01"),
        (45_778.0, "m\"月\"d\"日\"", "5月1日"),
        (45_778.75, "yyyy-mm-dd hh:mm", "2025-05-01 18:00"),
        (23.5 / 24.0, "h:mm", "23:30"),
        (1.5, "[h]:mm", "36:00"),
    ] {
        let mut book = Workbook::new();
        let (sheet, format) = (book.add_worksheet(), Format::new().set_num_format(format));
        sheet.write(0, 0, "a").unwrap().write_with_format(0, 1, value, &format).unwrap();
        assert_eq!(
            markdown(book.save_to_buffer().unwrap()),
            format!("| a | {shown} |\n| --- | --- |\n")
        );
    }
}

#[test]
fn each_sheet_that_is_seen_is_a_table_without_blank_rows_and_columns() {
    let (mut book, plain) = (Workbook::new(), Format::new());
    let sheet = book.add_worksheet().set_name("公交").unwrap();
    sheet.merge_range(1, 1, 1, 3, "时刻表", &plain).unwrap();
    sheet.write_row(3, 1, ["线路", "方向", "末班"]).unwrap();
    sheet.merge_range(4, 1, 5, 1, "12", &plain).unwrap();
    sheet.write_row(4, 2, ["东", "*"]).unwrap().write_row(5, 2, ["西", "a\nb"]).unwrap();
    book.add_worksheet().write(0, 0, "secret").unwrap().set_hidden(true);
    book.add_worksheet();
    book.add_worksheet().set_name("far").unwrap().write(1_000_000, 200, "x").unwrap();
    let expected = "## 公交\n\n时刻表\n\n| 线路 | 方向 | 末班 |\n| --- | --- | --- |\n| 12 | 东 | \\* |\n| 12 | 西 | a b |\n\n## far\n\nx\n";
    assert_eq!(markdown(book.save_to_buffer().unwrap()), expected);
}

#[test]
fn libreoffice_repeats_cells_within_a_limit() {
    let ods = |times: u32| {
        let content = format!(
            "<c><o:spreadsheet><t:table><t:table-row t:number-rows-repeated='{times}'>\
            <t:table-cell o:value='0.5' t:number-columns-repeated='2'><x:p>50%</x:p></t:table-cell>\
            <t:table-cell t:number-columns-repeated='16000'/></t:table-row>\
            <t:table-row t:number-rows-repeated='1048000'><t:table-cell/></t:table-row></t:table></o:spreadsheet></c>"
        );
        zipped(&[
            ("mimetype", b"application/vnd.oasis.opendocument.spreadsheet"),
            ("content.xml", content.as_bytes()),
        ])
    };
    assert_eq!(markdown(ods(2)), "| 50% | 50% |\n| --- | --- |\n| 50% | 50% |\n");
    assert!(refusal(ods(4_000_000_000)).contains("too large"));
}

#[test]
fn a_struck_price_and_a_text_box_are_reported() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    sheet.write_with_format(0, 0, 25, &Format::new().set_font_strikethrough()).unwrap();
    sheet.insert_shape(2, 2, &rust_xlsxwriter::Shape::textbox().set_text("Now 30")).unwrap();
    let document =
        tandem_documents::read("fares.xlsx", &workbook.save_to_buffer().unwrap()).unwrap();
    assert_eq!(crate::warnings(&document), "Strikethrough was removed.\nText boxes were left out.");
}
