//! Files of orders and of feedback, as offices keep them.

use serde_json::json;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::Import;
use tandem_store::files::StoredFile;

use super::hotline::Hotline;
use super::outside::handed_out;
use crate::errors;
use crate::import::{self, Origin};
use crate::order::OrderState;

/// How many rows were new, and the warnings and reasons of the report.
pub(super) fn imports(
    line: &mut Hotline,
    file: &[u8],
    origin: &Origin,
) -> Result<(u32, Vec<ErrorBody>), ErrorBody> {
    let mut file = Import::of(file);
    let lines = import::lines(&line.from, &mut file, origin);
    let (lines, report) = file.finish_query(lines).unwrap()?;
    let file = line.uploads(json!(lines).to_string().as_bytes());
    let taken =
        line.says("sue", json!({ "import": { "partner": origin.partner, "file": file } }))?.taken;
    assert_eq!(taken, report.sheets.iter().map(|sheet| sheet.accepted).sum::<u32>());
    let notes = report
        .sheets
        .into_iter()
        .flat_map(|of| of.rows.into_iter().map(|row| row.reason).chain(of.warnings));
    Ok((taken, notes.collect()))
}

fn sample(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/src/tests/samples/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn own(line: &mut Hotline, file: impl AsRef<[u8]>) -> Result<(u32, Vec<ErrorBody>), ErrorBody> {
    imports(line, file.as_ref(), &Origin { kind: Some("enquiry".to_owned()), ..Origin::default() })
}

#[test]
fn each_sample_gives_open_complaints_with_their_reporters() {
    let (mut line, mut numbers) = (Hotline::new(), 1001..);
    for (name, expected, notes) in [
        ("reporter-columns.csv", "司机拒载|孙小梅|13912345678", 0),
        ("week-1.csv", "司机绕路, 公交甩站", 0),
        ("week-2.csv", "路面塌陷, 黑车揽客, 司机拒载", 0),
        ("week-1.csv", "", 2),
        ("week-2.csv", "", 3),
        ("not-answered.csv", "站牌损坏, 计价器不准", 0),
        ("two-sheets.xlsx", "十二月的投诉, 一月的投诉", 0),
        ("hidden-sheet.xlsx", "Of this week", 1),
        ("merged-cells.xlsx", "绕路|张三|13800138000, 不给发票|张三|13800138000", 0),
        ("error-in-other-sheet.xlsx", "The meter was off", 1),
        ("other-headings.csv", "司机绕路", 0),
        ("numbered-form.csv", "车内不洁", 2),
    ] {
        let (taken, noted) = own(&mut line, sample(&format!("orders-{name}"))).unwrap();
        let orders = numbers.by_ref().take(taken as usize).map(|number| {
            let order = line.order(number);
            assert_eq!(
                (&*order.kind, order.state, order.answer),
                ("complaint", OrderState::New, None)
            );
            let parts = [Some(order.text), order.reporter.name, order.reporter.phone];
            Vec::from_iter(parts.into_iter().flatten()).join("|")
        });
        assert_eq!((&*Vec::from_iter(orders).join(", "), noted.len()), (expected, notes), "{name}");
    }
}

#[test]
fn numbers_and_dates_are_never_guessed_and_units_read_nothing_of_the_reporter() {
    let mut line = Hotline::new();
    let mut refusal = |name| own(&mut line, sample(name)).unwrap_err().message;
    assert!(
        refusal("orders-phones.csv")
            .contains("imported\nline 3, column 3: \"1.38E+10\" has lost digits")
    );
    assert!(refusal("orders-date-with-am.csv").contains("line 2: Day: \"12/3/2026 8:00 a.m.\""));
    let file = "类型,内容,电话,回访,投诉人住址\n投诉举报,绕路,13800138000/13900139000,13700137000,东街1号\n";
    assert!(
        own(&mut line, file).unwrap().1[0]
            .message
            .starts_with("column D (回访) seems to hold phone")
    );
    let order = line.order(1001);
    let context = json!({ "电话": "13800138000/13900139000", "回访": "13700137000", "投诉人住址": "东街1号" });
    assert_eq!(json!(order.reporter), json!({ "phone": "13800138000", "context": context }));
    let seen = json!(order.for_unit()).to_string();
    assert!(!seen.contains("13700137000") && !seen.contains("东街"), "{seen}");
}

#[test]
fn a_known_row_is_named_and_not_opened_again() {
    let mut line = Hotline::new();
    own(&mut line, "id,text\n1,Late\n").unwrap();
    line.tries("sue", "edit", 1001, json!({ "edited": { "text": "The bus was late" } })).unwrap();
    assert_eq!(own(&mut line, "id,text\n1,Late\n"), Ok((0, vec![errors::order_row_known(1001)])));
    own(&mut line, "id,text\nA7,Dirty\n").unwrap();
    assert_eq!(
        own(&mut line, "id,text\nA7,Loud\n"),
        Ok((0, vec![errors::order_row_differs(1002)]))
    );
    own(&mut line, "内容,投诉人\n绕路,张三\n").unwrap();
    let released = StoredFile::of(r#"{"text":"绕路","投诉人":"张三"}"#.as_bytes()).hash;
    assert_eq!(line.order(1003).reference.unwrap(), released[..16]);
    for number in ["1.0", "１", "1.00E+00"] {
        assert_eq!(
            own(&mut line, format!("id,text\n{number},Late\n")),
            Ok((0, vec![errors::order_row_known(1001)]))
        );
    }
    own(&mut line, "内容,客户姓名\n甩站,李四\n").unwrap();
    assert_eq!(line.order(1004).reporter.name.unwrap(), "李四");
    assert_eq!(own(&mut line, "[]"), Ok((0, vec![])));
}

#[test]
fn a_refusal_goes_back_to_the_dispatcher_and_progress_is_no_answer() {
    let mut city = Hotline::new();
    let orders = [(); 3].map(|()| handed_out(&mut city));
    let before = city.order(1003).state;
    let origin =
        Origin { partner: Some("province".to_owned()), is_feedback: true, ..Origin::default() };
    let done = imports(&mut city, &sample("feedback-refused.csv"), &origin);
    assert_eq!(done, Ok((2, vec![errors::order_row_unanswered()])));
    let states = orders.map(|number| city.order(number)).map(|of| (of.state, of.answer));
    assert_eq!(
        states,
        [OrderState::Unassigned, OrderState::Unassigned, before].map(|of| (of, None))
    );
    let unknown = imports(&mut city, b"reference,state,answer\nT1003-1,Parked,Later\n", &origin);
    assert!(unknown.unwrap_err().message.contains("line 2: the state \"Parked\" is unknown"));
    imports(&mut city, "编号,办理结果\nT1003-1,退回\n".as_bytes(), &origin).unwrap();
    assert_eq!(city.order(1003).state, OrderState::Unassigned);
}

#[test]
fn a_closed_order_needs_no_answer_and_the_only_type_need_not_be_named() {
    let mut line = Hotline::of(
        "[[agent]]\nid = 'sue'\npassword = 'sue'\nrole = 'supervisor'\n[[order_type]]\nid = 'fault'\n",
    );
    let file = b"Customer,Problem,Status\nAnn,No water,Closed\nBo,No gas,Open\n";
    imports(&mut line, file, &Origin::default()).unwrap();
    let [closed, open] = [1001, 1002].map(|number| line.order(number));
    assert_eq!(
        (&*closed.kind, closed.state, closed.reporter.name.as_deref()),
        ("fault", OrderState::Closed, Some("Ann"))
    );
    assert_eq!((&*open.text, open.answer), ("No gas", None));
}
