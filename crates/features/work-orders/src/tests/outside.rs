//! Two organisations, by requests and by files; and letters of which nobody knows whether they arrived.

use std::io::Cursor;

use calamine::{DataType as _, Reader as _, Xlsx};
use serde_json::{Value, json};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_sheets::Import;
use tandem_store::outbox::{DeliveryStatus, LEASE_MS, Outbox, OutboxCommand};
use tandem_store::sheets::{Format, InMemory, Kind};
use tandem_store::testing::Random;

use super::hotline::{DAY, Hotline, at, shipped};
use crate::import::{self, Origin};
use crate::order::OrderState;
use crate::sheets;

pub(super) fn handed_out(city: &mut Hotline) -> i64 {
    let order = city.opens(
        json!({ "text": "=The train was late,\n\"again\"", "fields": { "sector": "Railway" } }),
    );
    city.plays(order, "rui review");
    city.tries("rui", "assign", order, json!({ "text": "" })).unwrap();
    order
}

fn hears(line: &mut Hotline, partner: &str, message: &Value) -> Result<u32, ErrorCode> {
    let done = line.says("", json!({ "receive": { "partner": partner, "message": message } }));
    done.map(|done| done.taken).map_err(|error| error.code)
}

fn imports(
    line: &mut Hotline,
    partner: Option<&str>,
    file: &[u8],
    is_feedback: bool,
) -> Result<u32, ErrorBody> {
    let origin = Origin { partner: partner.map(str::to_owned), is_feedback, ..Origin::default() };
    super::import::imports(line, file, &origin).map(|(taken, _)| taken)
}

#[test]
fn an_order_is_handed_over_once_however_often_it_comes_and_feedback_closes_the_senders() {
    let (mut city, mut province) =
        (Hotline::of(&shipped().replace(", \"callback\"]", "]")), Hotline::new());
    let order = handed_out(&mut city);
    let handed = city.sends(&DeliveryStatus::Accepted).pop().unwrap();
    assert!(!handed.to_string().contains("小明"), "{handed}");
    assert_eq!([(); 2].map(|()| hears(&mut province, "province", &handed)), [Ok(1), Ok(0)]);
    assert_eq!(hears(&mut province, "sms", &handed), Err(ErrorCode::WrongRole));
    province.plays(1001, "ana answer");
    let feedback = province.sends(&DeliveryStatus::Accepted).pop().unwrap();
    assert_eq!(hears(&mut city, "sms", &feedback), Err(ErrorCode::NotFound));
    assert_eq!([(); 2].map(|()| hears(&mut city, "province", &feedback)), [Ok(1), Ok(0)]);
    assert_eq!(city.order(order).state, OrderState::Closed);
    assert_eq!(city.notices(), ["answered 1001 2026-10-10 answer"]);
}

#[test]
fn what_is_taken_back_is_withdrawn_after_it_was_handed_over_and_late_feedback_moves_nothing() {
    let (mut city, mut province) = (Hotline::new(), Hotline::new());
    let order = handed_out(&mut city);
    city.plays(order, "rui retract, rui assign");
    city.sends(&DeliveryStatus::Later("no connection".to_owned()));
    city.now += DAY;
    for message in
        city.sends(&DeliveryStatus::Accepted).iter().filter(|letter| letter["what"] != "notice")
    {
        assert_eq!(hears(&mut province, "province", message), Ok(1), "{message}");
    }
    assert_eq!(province.lists("rui", json!({ "tray": "open" })), [1002]);
    hears(
        &mut city,
        "province",
        &json!({ "what": "feedback", "reference": "T1001-1", "answer": "Late" }),
    )
    .unwrap();
    assert_eq!(city.order(order).state, OrderState::Working);
}

#[test]
fn of_a_node_that_dies_while_sending_only_what_is_recognised_is_sent_again() {
    let mut city = Hotline::new();
    let order = handed_out(&mut city);
    let taken = [(); 2].map(|()| city.enters::<Outbox>("", &OutboxCommand::Take).unwrap());
    assert_eq!(taken.each_ref().map(Vec::len), [2, 0]);
    city.enters::<Outbox>("", &OutboxCommand::HandOver(taken[0][0])).unwrap();
    city.now += LEASE_MS;
    assert_eq!(city.sends(&DeliveryStatus::Accepted).len(), 0);
    city.now += 2_000;
    assert_eq!(city.sends(&DeliveryStatus::Refused("it answered 422".to_owned())).len(), 1);
    assert_eq!(
        city.column("SELECT partner || ' ' || state FROM outbox"),
        ["sms unknown", "province failed"]
    );
    assert_eq!(city.lists("rui", json!({ "tray": "back" })), [order]);
}

#[test]
fn what_one_exports_the_other_imports_and_so_the_answers_come_back() {
    for is_workbook in [false, true] {
        let file = |line: &Hotline, for_unit| {
            let format = if is_workbook { Format::Xlsx } else { Format::Csv };
            let table = InMemory::new("Orders", line.sheet(1001, for_unit));
            table.with(Kind::Minute, sheets::TIMES).file(format).unwrap()
        };
        let (mut city, mut province) = (Hotline::new(), Hotline::new());
        let order = handed_out(&mut city);
        let taken =
            [(); 2].map(|()| imports(&mut province, Some("province"), &file(&city, true), false));
        assert_eq!(taken, [Ok(1), Ok(0)]);
        let (sent, come) = (city.order(order), province.order(1001));
        assert_eq!((come.text, come.fields, come.reporter.name), (sent.text, sent.fields, None));
        province.plays(1001, "ana answer");
        assert_eq!(imports(&mut city, Some("province"), &file(&province, false), true), Ok(1));
        assert_eq!(city.order(order).answer.unwrap(), "answer");
    }
}

#[test]
fn a_workbook_has_times_that_compute() {
    let mut line = Hotline::new();
    line.now = at("2026-09-01 10:00");
    line.opens(json!({}));
    let file = line.exports("sue", &json!({}), 1).file(Format::Xlsx);
    let sheet = Xlsx::new(Cursor::new(file.unwrap())).unwrap().worksheet_range("Orders").unwrap();
    let time = |heading: &str| {
        let column = sheet.headers().unwrap().iter().position(|of| of == heading).unwrap();
        sheet[(1, column)].get_datetime().unwrap().to_ymd_hms_milli()
    };
    assert_eq!(
        [time("opened"), time("due")],
        [(2026, 9, 1, 2, 0, 0, 0), (2026, 9, 8, 9, 30, 0, 0)]
    );
}

#[test]
fn a_column_that_is_no_field_joins_the_text_and_a_number_stays_the_same() {
    let mut line = Hotline::new();
    let file = "type,text,phone,Remarks\nenquiry,When?,13800138000.0,Calls back at noon\n";
    assert_eq!(imports(&mut line, None, file.as_bytes(), false), Ok(1));
    let order = line.order(1001);
    assert_eq!(order.text, "When?\nRemarks: Calls back at noon");
    assert_eq!(order.reporter.phone.unwrap(), "13800138000");
}

const BROUGHT: &str = "十二月工单\r\n序号;类型;内容;联系电话;类别;发生日期\r\n1;投诉举报;司机绕路;13800138000;服务价格;2026/9/1\r\n\
                       2;信息咨询;末班车几点;;;\r\n;;;;;\r\n";

#[test]
fn a_file_with_wrong_rows_names_them_and_nothing_is_half_done() {
    let mut line = Hotline::new();
    let wrong = format!("{BROUGHT}3;表扬;很好;;;\r\n4;投诉举报;拒载;;;昨天\r\n");
    let said = imports(&mut line, None, wrong.as_bytes(), false).unwrap_err().message;
    assert!(
        said.contains("line 6: there is no type \"表扬\"")
            && said.contains("line 7: Day: \"昨天\""),
        "{said}"
    );
    assert_eq!((line.lists("sue", json!({})).len(), line.notices().len()), (0, 0));
    assert_eq!(imports(&mut line, None, &encoding_rs::GB18030.encode(BROUGHT).0, false), Ok(2));
    assert_eq!(
        json!(line.order(1001).fields),
        json!({ "category": "Service quality / Price", "day": "2026-09-01" })
    );
    assert_eq!(
        imports(
            &mut line,
            None,
            br#"[{"type": "enquiry", "text": "When?", "phone": 4711}]"#,
            false
        ),
        Ok(1)
    );
}

#[test]
fn no_file_breaks_the_reader() {
    let (mut lot, mut read, line) = (Random(3), 0, Hotline::new());
    let origin = Origin { partner: Some("province".to_owned()), ..Origin::default() };
    for _ in 0..std::env::var("TANDEM_MUTATIONS").map_or(1_000, |many| many.parse().unwrap()) {
        let mut letters: Vec<char> = BROUGHT.chars().collect();
        for _ in 0..=lot.below(3) {
            let at = lot.below(letters.len() as u64) as usize;
            letters[at] = ['"', ';', '\n', ',', '[', '\0', '\'', '='][lot.below(8) as usize];
        }
        read += import::lines(&line.from, &mut Import::of(&String::from_iter(letters)), &origin)
            .map_or(0, |lines| lines.len());
    }
    assert!(read > 500, "{read}");
}
