//! Orders as the rows of an export. CSV, XLSX and JSON have the same columns, which another organisation can import.

use std::collections::BTreeSet;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use tandem_protocol::words::word;

use super::order::WorkOrder;
use super::setup::squeezed;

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

/// The columns that hold times.
pub const TIMES: [u16; 2] = [10, 11];

/// The headings and the rows. `for_unit`: without the reporters that units may not know.
#[must_use]
pub fn rows(orders: Vec<WorkOrder>, for_unit: bool, zone: &TimeZone) -> Vec<Vec<String>> {
    let fields: BTreeSet<String> =
        orders.iter().flat_map(|order| order.fields.keys().cloned()).collect();
    let time = |ms| {
        let at = Timestamp::from_millisecond(ms).ok()?.to_zoned_datetime(zone.clone());
        Some(format!("{} {:02}:{:02}", at.date(), at.hour(), at.minute()))
    };
    let row = |order: WorkOrder| {
        let mut order = if for_unit { order.for_unit() } else { order };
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
        cells
            .into_iter()
            .chain(fields.iter().map(|id| order.fields.remove(id)))
            .map(Option::unwrap_or_default)
            .collect()
    };
    let head =
        COLUMNS.iter().map(|(name, _)| (*name).to_owned()).chain(fields.iter().cloned()).collect();
    [head].into_iter().chain(orders.into_iter().map(row)).collect()
}

/// The column of an export that has this heading.
pub(crate) fn column(heading: &str) -> Option<&'static str> {
    let written = squeezed(heading);
    let known = COLUMNS.iter().find(|(name, others)| {
        name.replace('_', "") == written || others.split(' ').any(|of| of == written)
    });
    known.map(|(name, _)| *name)
}
