//! Pages, Markdown and plain text in, and plain text out.

use encoding_rs::{BIG5, GB18030, WINDOWS_1251, WINDOWS_1252};
use tandem_documents::{plain, read};

use crate::{PNG, markdown, refusal};

pub(crate) const PAGE: &str = r#"<!DOCTYPE html><title>须知</title><style>p{}</style><script>a()</script>
<h2>票价</h2><p>第一行
  第二行 <a href="javascript:a()">a</a> <a href="https://example.org">b</a> &lt;i&gt;<span hidden>no</span>
<img src="data:image/png;base64,iVBORw0KGgo=" alt=图><img src="https://example.org/m.png">
<ol start=3><li>c<ul><li>d</ul><li>e</ol>
<table><tr><th>f<th>g<tr><td rowspan=2>h<td>1<tr><td>2</table>"#;

pub(crate) const UNSAFE: &str = "# T\n\nDear <name>, <b>a</b><br>[b](javascript:a()) [c](tel:1)\n\n\
    <script>a()</script>\n\n![d](data:image/png;base64,iVBORw0KGgo=) ![e](picture:7)\n\n| f | g |\n|-|-|\n| 1 | `2` |\n";

#[test]
fn a_page_loses_what_runs_and_keeps_what_is_read() {
    let document = read("a", PAGE.as_bytes()).unwrap();
    let expected = "## 票价\n\n第一行第二行 a [b](https://example.org) \\<i> ![图](picture:0)\
        [\\[m.png\\]](https://example.org/m.png)\n\n3. c\n   - d\n4. e\n\n| f | g |\n| --- | --- |\n| h | 1 |\n| h | 2 |\n";
    assert_eq!(document.markdown, expected);
    assert_eq!((&*document.title, document.pictures), ("须知", vec![PNG.to_vec()]));
}

#[test]
fn a_page_of_word_has_lists_and_its_declared_encoding() {
    let page = "<html xmlns:o='urn:x'><head><meta http-equiv=Content-Type content=\"text/html; charset=big5\">\
        <!--[if gte mso 9]><xml><o:Author>a</o:Author></xml><![endif]--></head><body>\
        <p style='mso-list:l0 level1 lfo1'><![if !supportLists]><span style='mso-list:\nIgnore'>1.<span>&nbsp; </span></span><![endif]>車票<o:p></o:p></p>\
        <p style='mso-list:l0 level2 lfo1'><span style='mso-list:Ignore'>l</span><b style='mso-bidi-font-weight:normal'>發票</b></p><p><o:p>&nbsp;</o:p></p>";
    assert_eq!(markdown(BIG5.encode(page).0), "1. 車票\n   - **發票**\n");
}

#[test]
fn a_list_that_skips_a_number_is_not_renumbered() {
    assert_eq!(markdown("<html><ol><li>a<li value=5>b<li>c</ol>"), "1. a\n5) b\n6) c\n");
}

#[test]
fn nesting_has_a_limit() {
    assert_eq!(markdown(format!("<html>{}a", "<div>".repeat(190))), "a\n");
    for deep in ["<div>".repeat(300), "<div>".repeat(100_000), "<ul><li>".repeat(100_000)] {
        assert!(refusal(format!("<html>{deep}a")).contains("nested"));
    }
    assert!(refusal(format!("# a\n{}b", "> ".repeat(10_000))).contains("nested"));
    assert_eq!(plain(&format!("{}b", "> ".repeat(10_000))), "b");
    assert_eq!(plain("**注意：**带上**身份证**。"), "注意：带上身份证。");
}

#[test]
fn letters_are_read_in_the_encodings_of_windows() {
    let (text, expected) =
        ("热线 12328\r\n全天受理\r\n\r\n谢谢\r\n", "热线 12328\\\n全天受理\n\n谢谢\n");
    let marked = format!("\u{feff}{text}");
    let wide =
        |text: &str, order: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(order).collect();
    for file in [
        text.into(),
        marked.clone().into_bytes(),
        GB18030.encode(text).0.into_owned(),
        wide(&marked, u16::to_le_bytes),
        wide(&marked, u16::to_be_bytes),
        wide(text, u16::to_le_bytes),
    ] {
        assert_eq!(markdown(file), expected);
    }
    assert!(crate::warnings(&read("a", &GB18030.encode(text).0).unwrap()).contains("was guessed"));
    let western = "Grüße aus dem Café – 5 €\n";
    assert_eq!(markdown(WINDOWS_1252.encode(western).0), western);
    assert!(refusal(WINDOWS_1251.encode("Иван Петров").0).contains("save it as UTF-8"));
}

#[test]
fn plain_text_stays_text() {
    let text = "# 键返回\n1. 按 *100*2#\n- a_b <c> [d]\n===";
    let document = read("a.txt", text.as_bytes()).unwrap();
    assert_eq!(plain(&document.markdown), text);
}

#[test]
fn markdown_stays_as_it_is_written_unless_it_is_unsafe() {
    let clean = "Fares\n=====\n\n* a\n\n  > **b** <a@example.org>\n";
    let document = read("a.md", clean.replace('\n', "\r\n").as_bytes()).unwrap();
    assert_eq!((&*document.title, &*document.markdown), ("Fares", clean));
    assert_eq!(read("a.md", b"---\ntitle: 'A'\n---\nb").unwrap().title, "A");
    let safe = "# T\n\nDear \\<name>, **a**\\\nb [c](tel:1)\n\n![d](picture:0) \\[e\\]\n\n| f | g |\n| --- | --- |\n| 1 | `2` |\n";
    assert_eq!(markdown(UNSAFE), safe);
}

#[test]
fn a_telephone_gets_lists_tables_and_addresses() {
    for (markdown, text) in [
        ("# 票价\n\n**注意**：a\\*b\nc\n\n---\n\n![图](picture:0)", "票价\n\n注意：a*b\nc\n\n图"),
        ("a\n\n3. b\n   * c\n\n4. d\n\n   e\n\nf", "a\n\n3. b\n  - c\n4. d\ne\n\nf"),
        (
            "[a](https://x.cn) <https://y.cn> [12328](tel:12328) [b](article:1)",
            "a ( https://x.cn ) https://y.cn 12328 b",
        ),
        ("| 类型 | 时限 |\n|-|-|\n| 咨询 | 3 天 |\n\nz", "类型：时限\n咨询：3 天\n\nz"),
        (
            "| Line | First | Last |\n|-|-|-|\n| 12 | 6:00 | |\n| 5 | 7:00 | 9:00 |",
            "Line: 12; First: 6:00\nLine: 5; First: 7:00; Last: 9:00",
        ),
        ("| a | b | c |\n|-|-|-|", "a; b; c"),
    ] {
        assert_eq!(plain(markdown), text);
    }
}
