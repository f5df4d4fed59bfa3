//! What was left out, guessed or not read, in English and Chinese.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Places that one warning names. Further ones become an ellipsis.
const PLACES_MAX: usize = 100;

/// What a warning is about. The most serious kinds come first.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "DocumentWarningKind")]
pub enum WarningKind {
    UnreadPage,
    MissingPackage,
    Damaged,
    Recognised,
    Characters,
    Overlap,
    Table,
    Formulas,
    Object,
    Drawing,
    CellError,
    Merged,
    Encoding,
    HiddenCells,
    HiddenText,
    Strikethrough,
    TextBoxes,
    Changes,
    Comments,
    Slides,
    Watermark,
    Margins,
}

impl WarningKind {
    /// The English and the Chinese text about these places.
    #[expect(clippy::too_many_lines, reason = "a table with one entry for each kind")]
    pub(crate) fn texts(self, places: &str) -> [String; 2] {
        let texts = match self {
            Self::UnreadPage => {
                ["Page {}: this scan was not read.", "第 {} 页：扫描内容未能读取。"]
            }
            Self::MissingPackage => [
                "To read scans, install the package {} on the server.",
                "如需识别扫描件，请在服务器上安装软件包 {}。",
            ],
            Self::Damaged => [
                "The file has errors, so parts may be missing: {}",
                "文件有错误，内容可能不完整：{}",
            ],
            Self::Recognised => [
                "Page {}: recognised from a scan. Check the text and every number.",
                "第 {} 页：由扫描件识别，请核对文字和所有数字。",
            ],
            Self::Characters => [
                "Some characters could not be read, and are shown as \u{fffd}.",
                "部分字符无法读取，已显示为 \u{fffd}。",
            ],
            Self::Overlap => [
                "Page {}: text overlaps or is stacked, as in a formula. Check it.",
                "第 {} 页：文字有重叠或上下排列（如公式），请核对。",
            ],
            Self::Table => [
                "Page {}: table cells were inferred from the layout. Check them.",
                "第 {} 页：表格的行列由版面推断，请核对。",
            ],
            Self::Formulas => [
                "Formulas were left out, because the server lacks the package {}.",
                "服务器未安装软件包 {}，公式未导入。",
            ],
            Self::Object => [
                "Pictures, charts or embedded objects were not imported: {}",
                "以下图片、图表或嵌入对象未导入：{}",
            ],
            Self::Drawing => [
                "Page {}: a drawing or picture was not imported.",
                "第 {} 页：有图形或图片未导入。",
            ],
            Self::CellError => ["These cells show an error: {}", "以下单元格显示错误值：{}"],
            Self::Encoding => [
                "The encoding was guessed as {}. Check the text.",
                "文件编码推测为 {}，请核对文字。",
            ],
            Self::HiddenCells => [
                "Hidden sheets, columns and rows were left out: {}",
                "隐藏的工作表、列和行未导入：{}",
            ],
            Self::Merged => [
                "Merged cells were split, so these values now appear more than once: {}",
                "合并单元格已拆分，以下数值会重复出现：{}",
            ],
            Self::HiddenText => ["Hidden text was left out.", "隐藏文字未导入。"],
            Self::Strikethrough => ["Strikethrough was removed.", "删除线未保留，请核对。"],
            Self::TextBoxes => ["Text boxes were left out.", "文本框未导入。"],
            Self::Changes => ["Tracked changes were accepted.", "已按接受全部修订导入。"],
            Self::Comments => ["Comments were left out.", "批注未导入。"],
            Self::Slides => [
                "Speaker notes, hidden slides and text outside a slide are not imported.",
                "备注、隐藏的幻灯片和超出页面的文字不会导入。",
            ],
            Self::Watermark => {
                ["A watermark or slanted text was left out: {}", "水印或倾斜的文字未导入：{}"]
            }
            Self::Margins => [
                "Headers, footers and page numbers were left out: {}",
                "页眉、页脚和页码未导入：{}",
            ],
        };
        texts.map(|text| text.replace("{}", places))
    }
}

/// Something that the author should compare with the original.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "DocumentWarning")]
pub struct Warning {
    /// What it is about.
    pub kind: WarningKind,
    /// The message in English, with the pages, cells or names concerned.
    pub en: String,
    /// The message in Chinese.
    pub zh: String,
}

/// The warnings of a document.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Warnings(BTreeMap<WarningKind, Vec<String>>);

impl Warnings {
    pub(crate) fn add(&mut self, kind: WarningKind, place: &str) {
        let places = self.0.entry(kind).or_default();
        let place =
            if places.len() < PLACES_MAX { format!("{:.200}", place.trim()) } else { "…".into() };
        if !places.contains(&place) {
            places.push(place);
        }
    }

    /// One warning for each kind.
    #[must_use]
    pub fn list(&self) -> Vec<Warning> {
        let warning = |(&kind, places): (&WarningKind, &Vec<String>)| {
            let [en, zh] = kind.texts(&places.join(", "));
            Warning { kind, en, zh }
        };
        self.0.iter().map(warning).collect()
    }
}
