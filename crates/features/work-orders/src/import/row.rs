//! What one row of a file says: an order with its reporter, or an answer.

use tandem_center::numbering::{Numbering, is_number};
use tandem_protocol::error::ErrorBody;
use tandem_sheets::cells::{self, is_among, is_placeholder};
use tandem_sheets::{Clock, Fault, Meaning, Row, Table};

use crate::command::NewOrder;
use crate::order::{Ending, Reporter};
use crate::past::Past;
use crate::setup::squeezed;
use crate::{errors, sheets};

/// How far a row says that its order is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Status {
    Open,
    Answered,
    Refused,
}

const OPEN: &str = "new approval unassigned split assigned working open pending inprogress processing waiting tbd \
    办理中 处理中 正在办理 正在处理 在办 待处理 待办理 待办 未办结 未处理 已受理 已签收 待答复 未答复 待定";
const ANSWERED: &str = "answered replied callback closed merged finished done complete completed resolved solved \
    已办结 办结 已答复 已回复 已完成 完成 已处理 已办理 已解决 已关闭 已结案 待回访";
const REFUSED: &str = "refused rejected declined returned sentback 退回 已退回 退单 已退单 拒绝 已拒绝 驳回 已驳回 不予受理 不受理";

/// By the state, or by an answer that is only a state. An unknown state must not close an order.
pub(super) fn status(table: &Table, row: &Row) -> Result<Status, ErrorBody> {
    let [state, answer] = [Meaning::State, Meaning::Answer].map(|of| table.cell(row, of));
    let says = |words| [state, answer].iter().any(|cell| is_among(&squeezed(cell), words));
    let is_answered = is_among(&squeezed(state), ANSWERED);
    if says(REFUSED) && !is_answered {
        Ok(Status::Refused)
    } else if says(OPEN) || is_placeholder(answer) {
        Ok(Status::Open)
    } else if is_answered || is_placeholder(state) {
        Ok(Status::Answered)
    } else {
        ask_status(table, state)
    }
}

fn ask_status(table: &Table, state: &str) -> Result<Status, ErrorBody> {
    match table.ask("state", state, ["open", "closed", "refused"]).as_deref() {
        Some("open") => Ok(Status::Open),
        Some("closed") => Ok(Status::Answered),
        Some(_) => Ok(Status::Refused),
        None => Err(errors::order_row_state_unknown(format_args!("{state:.40}"))),
    }
}

/// Refusals that end an order. The others mean that a unit has sent it back.
const FINAL_REFUSALS: &str = "refused rejected declined 拒绝 已拒绝 不予受理 不受理";

const RATINGS: &[(&str, &str)] = &[
    ("5", "good verysatisfied 非常满意 好评"),
    ("4", "satisfied 满意"),
    ("3", "neutral 一般 基本满意 中评"),
    ("2", "dissatisfied unsatisfied 不满意"),
    ("1", "bad verydissatisfied 非常不满意 差评"),
    ("unrated", "offered unoffered notoffered unrated 未评价"),
];

/// How one of our own orders has ended, by its state or else by its closing time and its answer.
fn ending(table: &Table, row: &Row) -> Result<Option<Ending>, ErrorBody> {
    let state = sheets::state(table.cell(row, Meaning::State));
    let status = match squeezed(state).as_str() {
        _ if is_placeholder(state) => {
            let is_closed = !is_placeholder(table.cell(row, Meaning::Closed));
            return Ok(
                (is_closed || status(table, row)? == Status::Answered).then_some(Ending::Finished)
            );
        }
        word if is_among(word, OPEN) => Status::Open,
        word if is_among(word, ANSWERED) => Status::Answered,
        word if is_among(word, FINAL_REFUSALS) => Status::Refused,
        word if is_among(word, REFUSED) => Status::Open,
        _ => ask_status(table, state)?,
    };
    Ok(match status {
        Status::Open => None,
        Status::Answered => Some(Ending::Finished),
        Status::Refused => Some(Ending::Refused),
    })
}

/// A number is asked about, because its scale is unknown. Only our own export is known to count from 1 to 5.
fn rating(table: &Table, row: &Row) -> Result<Option<u8>, ErrorBody> {
    let cell = table.cell(row, Meaning::Rating);
    let is_export =
        table.headings.iter().any(|heading| sheets::column(heading) == Some("their_reference"));
    let is_clear = is_placeholder(cell) || is_export && is_among(cell, "1 2 3 4 5");
    Ok(if is_clear { cell } else { table.look_up("rating", cell, RATINGS)? }.parse().ok())
}

/// None for a new order, which has neither a date nor a state that ends it.
pub(super) fn past(table: &Table, row: &Row, clock: &Clock) -> Result<Option<Past>, Fault> {
    // Every cell is read before the first error, so that the preview asks its questions together.
    let [opened, closed] =
        [Meaning::Opened, Meaning::Closed].map(|meaning| table.past_time(row, meaning, clock));
    let (ending, rating) = (ending(table, row), rating(table, row));
    let (opened, ending) = (opened?, ending?);
    let mut closed = closed?.filter(|_| ending.is_some());
    if let Some((from, to)) = opened.zip(closed).filter(|(from, to)| to <= from) {
        // A day without a time does not say how long an order of that same day took.
        if !table.cell(row, Meaning::Closed).contains(':') && from - to < super::DAY_MS {
            closed = None;
        } else if to < from {
            return Err(errors::order_row_closed_early().into());
        }
    }
    let is_past = opened.or(closed).is_some()
        || ending.is_some() && !is_placeholder(table.cell(row, Meaning::State));
    Ok(is_past.then_some(Past { opened, closed, ending, rating: rating? }))
}

pub(super) fn order(
    table: &Table,
    row: &Row,
    numbering: &Numbering,
    past: Option<Past>,
) -> Result<NewOrder, Fault> {
    // An export writes `refused` for an order that has ended so.
    let has_ended = match past {
        Some(past) => past.ending.is_some(),
        None => {
            status(table, row)? == Status::Answered || table.cell(row, Meaning::State) == "refused"
        }
    };
    let filled = |meaning| Some(table.cell(row, meaning)).filter(|of| !is_placeholder(of));
    let answer = filled(Meaning::Answer);
    // Other systems export closed orders without their answers. Those must not be worked on again.
    let closed = filled(Meaning::State).filter(|state| {
        past.is_none()
            && is_among(&squeezed(state), ANSWERED)
            && table.cell(row, Meaning::Answer).is_empty()
    });
    // What the order has no place for joins the text, such as an interim answer.
    let is_field = |meaning| {
        meaning == Meaning::Field
            || meaning == Meaning::Answer && answer.is_some() && !has_ended
            || meaning == Meaning::Opened && past.is_none()
            || [Meaning::Closed, Meaning::Rating].contains(&meaning)
                && !(past.is_some() && has_ended)
    };
    let fields =
        table.cells(row).filter(|(_, meaning, cell)| is_field(*meaning) && !cell.is_empty());
    Ok(NewOrder {
        kind: filled(Meaning::Type).unwrap_or_default().to_owned(),
        text: table.cell(row, Meaning::Text).to_owned(),
        reference: filled(Meaning::Reference).map(str::to_owned),
        fields: fields.map(|(at, _, cell)| (table.headings[at].clone(), cell.to_owned())).collect(),
        reporter: reporter(table, row, numbering)?,
        answer: answer.filter(|_| has_ended).or(closed).map(str::to_owned),
        ..NewOrder::default()
    })
}

/// A reporter has one number and one address. Further ones are kept among their details.
fn reporter(table: &Table, row: &Row, numbering: &Numbering) -> Result<Reporter, Fault> {
    let personal = [Meaning::Reporter, Meaning::Phone, Meaning::Email, Meaning::ReporterDetail];
    let mut cells = Vec::from_iter(
        table.cells(row).filter(|of| personal.contains(&of.1) && !is_placeholder(of.2)),
    );
    // `Phone` goes before `Office phone`.
    cells.sort_by_cached_key(|(at, ..)| sheets::column(&table.headings[*at]).is_none());
    let mut reporter = Reporter::default();
    for (at, meaning, cell) in cells {
        let mut has_more = true;
        if meaning == Meaning::Reporter {
            (reporter.name, has_more) = (Some(cell.to_owned()), false);
        } else if meaning == Meaning::Email && reporter.email.is_none() {
            reporter.email = cells::entries(cell).next().map(str::to_owned);
            has_more = cells::entries(cell).count() > 1;
        } else if meaning == Meaning::Phone {
            let phones = cells::check_digits(cell).and_then(|()| cells::phones(cell, numbering));
            let phones = phones.map_err(|error| Fault::at(at, error))?;
            if let ([(first, extension), others @ ..], None) = (&phones[..], &reporter.phone) {
                reporter.phone =
                    Some(if is_number(first) { numbering.normal(first) } else { first.clone() });
                has_more = extension.is_some() || !others.is_empty();
            }
        }
        if has_more {
            let details = reporter.context.entry(table.headings[at].clone());
            details
                .and_modify(|text| *text = format!("{text}; {cell}"))
                .or_insert_with(|| cell.to_owned());
        }
    }
    Ok(reporter)
}
