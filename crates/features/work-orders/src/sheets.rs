//! Orders as the rows of an export. CSV, XLSX and JSON have the same columns, which another organisation can import.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_settings::config::centre::Language;
use tandem_store::sheets::{FieldColumns, Row};

use super::order::WorkOrder;
use super::sales::BUILT_IN;
use super::setup::{Setup, squeezed};

/// The columns before those of fields, each with its other names in format version 4. Add none: stored
/// references are hashes over these names. New headings belong into `tandem_sheets::headings`.
const COLUMNS: [(&str, &str); 14] = [
    ("number", "no 序号"),
    ("reference", "id 编号 工单编号"),
    ("their_reference", "对方编号"),
    ("type", "类型 工单类型"),
    ("text", "description content 内容 诉求内容"),
    ("name", "caller 姓名 来电人"),
    ("phone", "telephone phonenumber mobile 电话 联系电话 手机"),
    ("email", "邮箱"),
    ("state", "status 状态"),
    ("unit", "承办单位"),
    ("opened", "受理时间"),
    ("due", "办理期限"),
    ("answer", "result 答复 办理结果"),
    ("rating", "满意度"),
];

/// The headings of [`COLUMNS`] for people, in English and Chinese. An import knows each of them.
const HEADINGS: [[&str; 2]; COLUMNS.len()] = [
    ["Number", "序号"],
    ["Reference", "工单编号"],
    ["Their reference", "对方编号"],
    ["Type", "工单类型"],
    ["Description", "内容"],
    ["Name", "姓名"],
    ["Phone", "电话"],
    ["Email", "邮箱"],
    ["Status", "状态"],
    ["Unit", "承办单位"],
    ["Opened", "受理时间"],
    ["Due", "办理期限"],
    ["Answer", "答复"],
    ["Rating", "满意度"],
];

/// States and endings as the desk calls them, which a test compares.
pub(crate) const STATES: [(&str, [&str; 2]); 13] = [
    ("new", ["Pending review", "待审核"]),
    ("approval", ["Pending approval", "待批准"]),
    ("unassigned", ["Unassigned", "待派单"]),
    ("split", ["Split", "已拆分"]),
    ("assigned", ["Assigned", "待签收"]),
    ("working", ["In progress", "办理中"]),
    ("replied", ["Replied", "待审结"]),
    ("callback", ["Pending callback", "待回访"]),
    ("closed", ["Closed", "已关闭"]),
    ("answered", ["Solved directly", "直接答复"]),
    ("refused", ["Rejected", "不予受理"]),
    ("merged", ["Merged", "已合并"]),
    ("finished", ["Solved", "已办结"]),
];

/// The places of the type, the state and the unit among the columns.
const NAMED: [usize; 3] = [3, 8, 9];

/// The columns that hold times.
pub(crate) const TIMES: [usize; 2] = [10, 11];

/// The headings for programs.
pub(crate) fn headings(fields: &FieldColumns) -> Row {
    COLUMNS.iter().map(|(name, _)| *name).chain(fields.names()).map(str::to_owned).collect()
}

/// An order's cells. `for_unit`: without the reporters that units may not know.
pub(crate) fn row(
    order: WorkOrder,
    fields: &FieldColumns,
    for_unit: bool,
    zone: &TimeZone,
) -> Result<Row, ErrorBody> {
    let time = |ms| {
        let at = Timestamp::from_millisecond(ms).ok()?.to_zoned_datetime(zone.clone());
        Some(format!("{} {:02}:{:02}", at.date(), at.hour(), at.minute()))
    };
    let order = if for_unit { order.for_unit() } else { order };
    let cells: [_; COLUMNS.len()] = [
        Some(order.number.to_string()),
        Some(order.handed_as()),
        order.reference.filter(|_| !for_unit && order.source != "desk"),
        Some(order.kind),
        Some(order.text),
        order.reporter.name,
        order.reporter.phone,
        order.reporter.email,
        Some(order.ending.map_or(word(&order.state), |ending| word(&ending))),
        order.unit,
        time(order.opened),
        time(order.due.at),
        order.answer,
        order.rating.map(|rating| rating.to_string()),
    ];
    let cells = cells.into_iter().map(Option::unwrap_or_default);
    Ok(cells.chain(fields.cells(order.fields)?).collect())
}

/// Replaces the ids in the headings and the rows below them by names. What is no longer configured keeps its id.
pub(crate) fn translate(rows: &mut [Vec<String>], setup: &Setup, language: Language) {
    let Some((head, rows)) = rows.split_first_mut() else { return };
    let is_chinese = language == Language::Zh;
    let rename = |cell: &mut String, name: &Option<String>, chinese: &Option<String>| {
        if let Some(name) = chinese.as_ref().filter(|_| is_chinese).or(name.as_ref()) {
            cell.clone_from(name);
        }
    };
    let types = || setup.types.iter().chain([&*BUILT_IN]);
    let [type_at, state_at, unit_at] = NAMED;
    for row in rows {
        if let Some(kind) = types().find(|of| of.id.as_str() == row[type_at]) {
            for (id, cell) in head.iter().zip(row.iter_mut()).skip(COLUMNS.len()) {
                let field = kind.field.iter().find(|of| is_chinese && of.id.as_str() == id);
                let mut values =
                    field.into_iter().flat_map(|of| of.values.iter().zip(&of.values_zh));
                if let Some((_, chinese)) = values.find(|(value, _)| **value == *cell) {
                    cell.clone_from(chinese);
                }
            }
            rename(&mut row[type_at], &kind.name, &kind.name_zh);
        }
        if let Some((_, words)) = STATES.iter().find(|(state, _)| *state == row[state_at]) {
            words[usize::from(is_chinese)].clone_into(&mut row[state_at]);
        }
        if let Some(unit) = setup.unit(Some(&row[unit_at])) {
            rename(&mut row[unit_at], &unit.name, &unit.name_zh);
        }
    }
    for (place, cell) in head.iter_mut().enumerate() {
        if let Some(words) = HEADINGS.get(place) {
            words[usize::from(is_chinese)].clone_into(cell);
        } else if let Some(field) =
            types().flat_map(|of| &of.field).find(|of| of.id.as_str() == cell.as_str())
        {
            rename(cell, &field.name, &field.name_zh);
        }
    }
}

/// The state that a file for people calls so, or else the text itself.
pub(crate) fn state(written: &str) -> &str {
    STATES.iter().find(|(_, words)| words.contains(&written)).map_or(written, |(state, _)| state)
}

/// The column of an export that has this heading.
pub(crate) fn column(heading: &str) -> Option<&'static str> {
    let written = squeezed(heading);
    let known = COLUMNS.iter().find(|(name, others)| {
        name.replace('_', "") == written || others.split(' ').any(|of| of == written)
    });
    known.map(|(name, _)| *name)
}
