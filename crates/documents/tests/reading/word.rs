//! DOCX, as Word and WPS write it.

use tandem_documents::read;

use crate::{PNG, markdown, refusal, warnings, zipped};

pub(crate) const MERGED: &str = r#"<w:tbl>
<w:tr><w:tc><w:tcPr><w:gridSpan w:val="3"/></w:tcPr>{票价表}</w:tc></w:tr>
<w:tr><w:tc>{车型}</w:tc><w:tc>{白天}</w:tc><w:tc>{夜间}</w:tc></w:tr>
<w:tr><w:tc><w:tcPr><w:vMerge w:val="restart"/></w:tcPr>{小车}</w:tc><w:tc>{5|6}{起}</w:tc><w:tc>{7}</w:tc></w:tr>
<w:tr><w:tc><w:tcPr><w:vMerge/></w:tcPr><w:p/></w:tc><w:tc><w:tcPr><w:gridSpan w:val="2"/></w:tcPr>{免费}</w:tc></w:tr>
<w:tr><w:trPr><w:del/></w:trPr><w:tc>{gone}</w:tc></w:tr></w:tbl>"#;

#[test]
fn headings_are_told_by_their_styles_in_any_language() {
    let body =
        [("a3", "乘车须知"), ("2", "总则"), ("x", "票价"), ("own", "夜间"), ("circle", "# 文")];
    let body = body.map(|(style, text)| paragraph(&format!("<w:pStyle w:val='{style}'/>"), text));
    let document = read("a.docx", &docx(&body.concat())).unwrap();
    assert_eq!(document.markdown, "# 乘车须知\n\n# 总则\n\n## 票价\n\n### 夜间\n\n\\# 文\n");
    assert_eq!(document.title, "乘车须知");
}

#[test]
fn lists_count_as_word_shows_them() {
    let items = [
        (1, 0, "a"),
        (1, 1, "b"),
        (1, 0, "c"),
        (0, 0, "d"),
        (1, 0, "e"),
        (2, 0, "f"),
        (2, 0, "g"),
        (3, 0, "h"),
    ];
    let body = items.map(|(list, level, text)| {
        paragraph(
            &format!("<w:numPr><w:ilvl w:val='{level}'/><w:numId w:val='{list}'/></w:numPr>"),
            text,
        )
    });
    let expected = "1. a\n   - b\n2. c\n\nd\n\n3. e\n\n第十条 f\n\n第十一条 g\n\n1. h\n";
    assert_eq!(markdown(docx(&body.concat())), expected);
}

#[test]
fn a_merged_cell_stands_in_each_of_its_places() {
    let table = "票价表\n\n| 车型 | 白天 | 夜间 |\n| --- | --- | --- |\n| 小车 | 5\\|6 起 | 7 |\n| 小车 | 免费 | 免费 |\n";
    assert_eq!(markdown(docx(MERGED)), table);
}

#[test]
fn changes_are_accepted_and_bold_holds_beside_chinese_punctuation() {
    let body = "<w:p><w:pPr><w:rPr><w:del/></w:rPr></w:pPr><w:r><w:rPr><w:b/></w:rPr><w:t>注</w:t></w:r>\
        <w:r><w:rPr><w:b/></w:rPr><w:t>意：</w:t></w:r></w:p>\
        <w:p><w:del><w:r><w:delText>五</w:delText></w:r></w:del><w:ins><w:r><w:t>三</w:t></w:r></w:ins>\
        <w:r><w:rPr><w:vanish/></w:rPr><w:t>hidden</w:t></w:r>\
        <w:r><w:rPr><w:i/><w:b w:val='0'/></w:rPr><w:t>天</w:t></w:r>\
        <w:r><w:footnoteReference w:id='5'/></w:r></w:p>";
    assert_eq!(markdown(docx(body)), "**注意**：三*天*\\[1\\]\n\n\\[1\\] 工作日\n");
}

#[test]
fn links_pictures_and_text_boxes_are_kept() {
    let picture = "<w:r><w:drawing><wp:inline><wp:docPr descr='地图'/><a:blip r:embed='png'/></wp:inline></w:drawing></w:r>";
    let body = format!(
        "<w:p><w:hyperlink r:id='web'><w:r><w:t>a</w:t></w:r></w:hyperlink>\
        <w:hyperlink r:id='disk'><w:r><w:t>b</w:t></w:r></w:hyperlink>\
        <w:r><w:fldChar w:fldCharType='begin'/><w:instrText> HYPERLINK \"tel:12328\" </w:instrText>\
        <w:fldChar w:fldCharType='separate'/><w:t>c</w:t><w:fldChar w:fldCharType='end'/><w:t>d</w:t></w:r>\
        {picture}{picture}<w:r><v:imagedata r:id='emf'/>\
        <mc:Choice><w:txbxContent>{{box}}</w:txbxContent></mc:Choice>\
        <mc:Fallback><w:txbxContent>{{box}}</w:txbxContent></mc:Fallback></w:r></w:p>"
    );
    let document = read("a", &docx(&body)).unwrap();
    let expected = "[a](https://example.org/a%20b?c&d)b[c](tel:12328)d![地图](picture:0)![地图](picture:0)\\[2.emf\\]\n\nbox\n";
    assert_eq!((&*document.markdown, document.pictures), (expected, vec![PNG.to_vec()]));
}

#[test]
fn what_is_struck_out_or_raised_keeps_its_sense() {
    let body = "<w:p><w:r><w:rPr><w:strike/></w:rPr><w:t>5</w:t></w:r><w:r><w:t>10</w:t></w:r>\
        <w:r><w:rPr><w:vertAlign w:val='superscript'/></w:rPr><w:t>3</w:t></w:r></w:p>";
    assert_eq!(tandem_documents::plain(&markdown(docx(body))), "~~5~~10³");
}

#[test]
fn formulas_symbols_and_form_fields_keep_their_meaning() {
    let half = "<m:f><m:num><m:t>1</m:t></m:num><m:den><m:t>2</m:t></m:den></m:f>";
    let run = |look: &str, text: &str| format!("<w:r><w:rPr>{look}</w:rPr><w:t>{text}</w:t></w:r>");
    let shifted =
        |to: &str, text| run("", "10") + &run(&format!("<w:vertAlign w:val='{to}'/>"), text);
    for (inner, expected) in [
        (format!("<m:oMath><m:t>1</m:t>{half}</m:oMath>"), "1 1/2"),
        (format!("{}<m:oMath>{half}</m:oMath>", run("", "1")), "1 1/2"),
        (format!("<m:oMath>{half}<m:t>x</m:t></m:oMath>"), "(1/2)x"),
        (format!("<m:oMath>{}</m:oMath>", half.replace('1', "a+1")), "(a+1)/2"),
        ("<m:oMath><m:rad><m:e><m:t>9</m:t></m:e></m:rad></m:oMath>".into(), "√(9)"),
        (shifted("superscript", "-3"), "10⁻³"),
        (shifted("superscript", "1.5"), "10^(1.5)"),
        (shifted("subscript", "2"), "10₂"),
        (run("<w:rFonts w:ascii='Symbol'/>", "³5\u{f0b1}1"), "≥5±1"),
        (
            "<w:fldChar w:fldCharType='begin'><w:checkBox><w:checked/></w:checkBox></w:fldChar>"
                .into(),
            "☑",
        ),
    ] {
        assert_eq!(markdown(docx(&format!("<w:p>{inner}</w:p>"))).trim(), expected);
    }
}

#[test]
fn what_is_left_out_is_named() {
    for (inner, warning) in [
        ("<w:r><w:rPr><w:vanish/></w:rPr><w:t>5</w:t></w:r>", "Hidden text"),
        ("<w:del/>", "Tracked changes"),
        ("<w:commentReference/>", "Comments"),
        ("<v:imagedata r:id='emf'/>", "not imported: 2.emf"),
        ("<o:OLEObject ProgID='Excel.Sheet'/>", "not imported: Excel.Sheet"),
        ("<w:sym w:font='Webdings' w:char='F021'/>", "Some characters"),
    ] {
        let document = read("a", &docx(&format!("{{a}}<w:p>{inner}</w:p>"))).unwrap();
        assert!(warnings(&document).contains(warning), "{document:?}");
    }
}

#[test]
fn nesting_and_width_have_limits() {
    let nested = |depth| {
        "<w:tbl><w:tr><w:tc>".repeat(depth) + "{a}" + &"</w:tc></w:tr></w:tbl>".repeat(depth)
    };
    assert_eq!(markdown(docx(&nested(64))), "a\n");
    assert!(refusal(docx(&nested(70))).contains("nested more than 200"));
    assert!(refusal(docx(&MERGED.replace("\"3\"", "\"99999999999\""))).contains("256 columns"));
}

fn paragraph(properties: &str, text: &str) -> String {
    format!("<w:p><w:pPr>{properties}</w:pPr><w:r><w:t>{text}</w:t></w:r></w:p>")
}

/// Braces in the body stand for a paragraph.
pub(crate) fn docx(body: &str) -> Vec<u8> {
    let body = body.replace('{', "<w:p><w:r><w:t>").replace('}', "</w:t></w:r></w:p>");
    let styles = "<w:styles><w:style w:styleId='a3'><w:name w:val='Title'/></w:style>\
        <w:style w:styleId='2'><w:name w:val='heading 1'/></w:style>\
        <w:style w:styleId='x'><w:name w:val='标题 2'/></w:style>\
        <w:style w:styleId='third'><w:pPr><w:outlineLvl w:val='2'/></w:pPr></w:style>\
        <w:style w:styleId='own'><w:basedOn w:val='third'/></w:style>\
        <w:style w:styleId='circle'><w:basedOn w:val='circle'/></w:style></w:styles>";
    let numbering = "<w:numbering><w:abstractNum w:abstractNumId='0'>\
        <w:lvl w:ilvl='0'><w:numFmt w:val='decimal'/><w:lvlText w:val='%1.'/></w:lvl>\
        <w:lvl w:ilvl='1'><w:numFmt w:val='bullet'/></w:lvl></w:abstractNum>\
        <w:abstractNum w:abstractNumId='1'><w:lvl w:ilvl='0'><w:start w:val='10'/>\
        <w:numFmt w:val='chineseCounting'/><w:lvlText w:val='第%1条'/></w:lvl></w:abstractNum>\
        <w:num w:numId='1'><w:abstractNumId w:val='0'/></w:num>\
        <w:num w:numId='2'><w:abstractNumId w:val='1'/></w:num>\
        <w:num w:numId='3'><w:abstractNumId w:val='0'/>\
        <w:lvlOverride w:ilvl='0'><w:startOverride w:val='1'/></w:lvlOverride></w:num></w:numbering>";
    let relations = "<Relationships><Relationship Id='png' Target='media/1.png'/>\
        <Relationship Id='emf' Target='media/2.emf'/>\
        <Relationship Id='web' Target='https://example.org/a b?c&amp;d' TargetMode='External'/>\
        <Relationship Id='disk' Target='file:///C:/a.doc' TargetMode='External'/></Relationships>";
    let notes = format!(
        "<w:footnotes><w:footnote w:id='5'>{}</w:footnote></w:footnotes>",
        paragraph("", "工作日")
    );
    let root = "<Relationships><Relationship Id='1' Type='x/officeDocument' Target='word/document.xml'/></Relationships>";
    zipped(&[
        ("_rels/.rels", root.as_bytes()),
        (
            "word/document.xml",
            format!("<w:document><w:body>{body}</w:body></w:document>").as_bytes(),
        ),
        ("word/_rels/document.xml.rels", relations.as_bytes()),
        ("word/styles.xml", styles.as_bytes()),
        ("word/numbering.xml", numbering.as_bytes()),
        ("word/footnotes.xml", notes.as_bytes()),
        ("word/media/1.png", PNG),
        ("word/media/2.emf", b"\x01\0\0\0"),
    ])
}
