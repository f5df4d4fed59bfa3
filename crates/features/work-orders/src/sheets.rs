//! Orders in files: CSV, XLSX and JSON with the same columns, so that what one organisation exports another imports.
//!
//! Says only what a file has in which line. Whether that is an order is decided with the rows, for the whole file.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde_json::Value;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::word;
use tandem_store::files::StoredFile;
use tandem_store::json;
use tandem_store::sheets::digits::counted;
use tandem_store::sheets::escape::plain;
use tandem_store::sheets::sheet::{self, Row, Rows, SheetError};
use tandem_store::sheets::workbook;

use super::command::{Line, NewOrder, PartnerMessage};
use super::order::{Reporter, WorkOrder};
use super::setup::squeezed;
use crate::errors;

/// Lines of a file that comes in. Lists of orders wait while they are written.
pub const LINES_MAX: usize = 10_000;

/// Rows among which the headings are: above them stand titles.
const TITLES_MAX: usize = 10;

/// The columns before those of fields, each with what else people call it.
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

type Cells = BTreeMap<String, String>;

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

/// What a file says: new orders, or feedback on those that were handed out.
///
/// # Errors
/// It is no table of orders.
pub fn lines(file: &[u8], is_feedback: bool) -> Result<Vec<Line>, ErrorBody> {
    let rows = cells(file, if is_feedback { "answer" } else { "text" })?;
    if rows.len() > LINES_MAX {
        return Err(errors::order_import_too_large(LINES_MAX));
    }
    let (mut lines, mut seen) = (Vec::new(), BTreeMap::new());
    for (line, mut cells) in rows {
        // A row without a reference is known by what it says, when the file comes again.
        let content = StoredFile::of(json(&cells).as_bytes()).hash;
        let [_, reference, theirs, kind, text, name, phone, email, state, _, _, _, answer, _] =
            COLUMNS.map(|(column, _)| cells.remove(column));
        if is_feedback {
            let (reference, refused) =
                (theirs.or(reference).unwrap_or_default(), state.is_some_and(|of| of == "refused"));
            lines.extend(
                answer
                    .map(|answer| (line, PartnerMessage::Feedback { reference, answer, refused })),
            );
            continue;
        }
        let reference = reference.unwrap_or_else(|| content[..16].to_owned());
        if let Some((first, _)) =
            seen.insert(reference.clone(), (line, content.clone())).filter(|(_, of)| *of != content)
        {
            return Err(errors::order_import_duplicate(line, first));
        }
        let (kind, text, reference) =
            (kind.unwrap_or_default(), text.unwrap_or_default(), Some(reference));
        let phone = phone.map(|phone| counted(&phone).into_owned());
        let reporter = Reporter { name, phone, email, ..Reporter::default() };
        let order = NewOrder {
            kind,
            text,
            reference,
            fields: cells,
            reporter,
            answer,
            ..NewOrder::default()
        };
        lines.push((line, PartnerMessage::Order { order: Box::new(order) }));
    }
    Ok(lines)
}

/// The cells that are filled, by line and column.
fn cells(file: &[u8], needed: &str) -> Result<Vec<(usize, Cells)>, ErrorBody> {
    let bad = |error: SheetError| ErrorBody::new(ErrorCode::BadRequest, error.to_string());
    let is_head = |row: &Row| row.cells.iter().any(|cell| column(cell) == needed);
    let rows = if workbook::is_one(file) {
        workbook::rows(file, |rows| rows.iter().take(TITLES_MAX).any(is_head)).map_err(bad)?.ok()
    } else {
        let text = sheet::decode(file, None).map_err(bad)?;
        if text.trim_start().starts_with(['[', '{']) {
            return of_json(&text);
        }
        let has_head =
            |rows: &Rows<'_>| rows.clone().take(TITLES_MAX).flatten().any(|row| is_head(&row));
        let rows = Rows::readings(&text).into_iter().find(has_head);
        rows.map(|rows| rows.take(TITLES_MAX + LINES_MAX + 1).collect()).transpose().map_err(bad)?
    };
    let mut rows = rows.into_iter().flatten();
    let Some(head) = rows.find(is_head) else {
        return Err(errors::order_import_heading_missing(needed));
    };
    let columns: Vec<String> = head.cells.iter().map(|cell| column(cell)).collect();
    let read = |Row { line, cells }| {
        let mut named = Cells::new();
        for (at, cell) in
            cells.iter().map(|cell| cell.trim()).enumerate().filter(|(_, cell)| !cell.is_empty())
        {
            let name = columns.get(at).filter(|name| !name.is_empty());
            if name.is_none_or(|name| named.insert(name.clone(), plain(cell)).is_some()) {
                return Err(errors::order_import_heading_invalid(line, at + 1));
            }
        }
        Ok((line, named))
    };
    rows.map(read).filter(|row| !row.as_ref().is_ok_and(|(_, cells)| cells.is_empty())).collect()
}

/// Its lines are the places in the list.
fn of_json(text: &str) -> Result<Vec<(usize, Cells)>, ErrorBody> {
    let bad = |error| errors::order_import_unreadable(error);
    let rows: Vec<BTreeMap<String, Value>> = serde_json::from_str(text).map_err(bad)?;
    let cell = |(name, value): (String, Value)| {
        let text = value.as_str().map_or_else(|| value.to_string(), |text| text.trim().to_owned());
        (!value.is_null() && !text.is_empty()).then(|| (column(&name), text))
    };
    Ok((1..)
        .zip(rows)
        .map(|(line, row)| (line, row.into_iter().filter_map(cell).collect()))
        .collect())
}

fn column(heading: &str) -> String {
    let written = squeezed(heading);
    let known = COLUMNS.iter().find(|(name, others)| {
        squeezed(name) == written || others.split(' ').any(|of| of == written)
    });
    known.map_or(heading.trim(), |(name, _)| name).to_owned()
}
