//! The made-up documents in `tests/files`, which real programs have written.

use tandem_documents::{Document, read};

use crate::{sample, warnings};

fn document(name: &str) -> Document {
    read(name, &sample(name)).unwrap()
}

#[test]
fn amounts_and_cells_stay_as_they_are_printed() {
    for (name, expected) in [
        ("bold-by-overprint.pdf", "罚款200元\n\n其余情形予以警告。\n"),
        ("filled-form.pdf", "Deposit in yuan: 250\n"),
        ("with-a-picture.pdf", "Stick the device as in the picture:\n\n![](picture:0)\n"),
        (
            "table-empty-cells.pdf",
            "| 车型 | 白天 | 夜间 | 节假日 |\n| --- | --- | --- | --- |\n| 一类客车 | 10 | 8 | 5 |\n\
            | 二类客车 | 15 |  | 12 |\n| 三类客车 |  | 20 | 18 |\n| 四类客车 | 30 | 25 |  |\n",
        ),
        (
            "table-wrapped-cells.pdf",
            "| 业务 | 所需材料 | 时限 |\n| --- | --- | --- |\n\
            | 新办ETC | 身份证原件、行驶证原件、车辆正面照片以及本人名下的银行借记卡一张 | 3个工作日 |\n\
            | 注销 | 身份证原件及电子标签，委托办理的还须提供授权委托书 | 15个工作日 |\n",
        ),
        ("formulas.docx", "refund 1/2 of the fee. The deposit is 10³ yuan. Late fee: (days-3)×5\n"),
        ("symbol-font.docx", "Vehicles ≤ 7 seats are free; ≥ 8 seats pay 2 × the rate.\n"),
    ] {
        let document = document(name);
        assert!(document.markdown.ends_with(expected), "{name}: {}", document.markdown);
        assert_eq!(warnings(&document), "", "{name}");
        assert_eq!(document.pictures.len(), usize::from(expected.contains("picture:0")));
    }
    let text = document("percent.xls").markdown;
    assert!(text.contains("| 95% |") && text.contains("| 2025年5月 |"), "{text}");
}

#[test]
fn the_last_line_of_a_page_is_not_a_footer() {
    let text = document("last-line-of-pages.pdf").markdown;
    for number in ["8116 7011", "8226 7022", "8336 7033", "8446 7044"] {
        assert!(text.contains(&format!("咨询电话：0531-{number}\n")), "{text}");
    }
}

#[test]
fn a_watermark_and_hidden_cells_are_left_out_and_named() {
    let marked = document("watermark.pdf");
    assert_eq!(marked.markdown, "起步价为十三元。\n\n夜间加收百分之二十。\n\n失物请致电热线。\n");
    assert_eq!(warnings(&marked), "A watermark or slanted text was left out: 内部资料");
    let sheet = document("hidden-column.xlsx");
    assert_eq!(sheet.markdown, "| Item | Price |\n| --- | --- |\n| OBU | 200 |\n| Card | 20 |\n");
    assert_eq!(
        warnings(&sheet),
        "Hidden sheets, columns and rows were left out: Sheet!C:C, Sheet!3:3"
    );
}

#[test]
fn scanned_pages_are_recognised_and_marked() {
    for (name, pages, count) in
        [("typed-and-scanned.pdf", "2, 3, 4", 3), ("scan-with-a-mark.pdf", "1, 2", 2)]
    {
        let document = document(name);
        assert_eq!(
            document.markdown.matches("每公里0.45元").count(),
            count,
            "{}",
            document.markdown
        );
        assert!(document.markdown.contains("> ⚠ 第 2 页：由扫描件识别"));
        assert!(warnings(&document).starts_with(&format!("Page {pages}: recognised from a scan")));
    }
}
