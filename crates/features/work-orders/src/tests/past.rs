//! Old tickets from another system.

use jiff::tz::TimeZone;
use serde_json::{Value, json};
use tandem_protocol::scope::Scope;
use tandem_sheets::{Clock, FileOptions, FileReport, Import};
use tandem_store::interaction::SegmentKind;

use super::hotline::{Hotline, at, shipped};
use crate::import::{self, Origin};
use crate::order::Ending;
use crate::{audit, errors, interaction, reports, satisfaction};

const EXPORT: &str = include_str!("samples/orders-helpdesk-export.csv");

/// Imports nothing if the report has an error.
fn imports(line: &mut Hotline, file: &str, answers: &Value) -> FileReport {
    let clock = Clock { zone: TimeZone::get("Asia/Shanghai").unwrap(), now: line.now };
    let origin = Origin { kind: Some("complaint".to_owned()), clock, ..Origin::default() };
    let options =
        FileOptions { answers: Some(answers.to_string()), preview: true, ..FileOptions::default() };
    let mut file = Import::new(file.as_bytes(), options);
    let lines = import::lines(&line.from, &mut file, &origin);
    let (lines, report) = file.finish_query(lines).unwrap().unwrap();
    let file = line.uploads(json!(lines).to_string().as_bytes());
    line.says("sue", json!({ "import": { "file": file } })).unwrap();
    report
}

/// The orders that were accepted in these 30 days, and those that were in time.
fn figures(line: &Hotline, from: &str) -> (u32, u32) {
    let query = json!({ "from": at(from), "to": at(from) + 30 * 86_400_000, "by": "type" });
    let query = serde_json::from_value(query).unwrap();
    let figures =
        reports::figures(&line.from, &query, &TimeZone::UTC, (&Scope::Everybody, line.now))
            .unwrap()
            .unwrap();
    figures.groups.first().map_or((0, 0), |group| (group.now.accepted, group.now.in_time))
}

#[test]
fn old_tickets_keep_their_reporters_dates_and_ratings() {
    let mut line = Hotline::at_version(&shipped(), 6);
    assert_eq!(imports(&mut line, EXPORT, &json!({})).error, None);
    for (number, name, email, opened, closed, rating) in [
        (1001, "Ann Lee", "ann@example.org", "2025-03-01 09:00", "2025-03-09 10:00", 1),
        (1002, "Bo Park", "bo@example.org", "2025-03-02 09:00", "2025-03-03 10:00", 5),
    ] {
        let order = line.order(number);
        assert_eq!(json!(order.reporter), json!({ "name": name, "email": email, "context": {} }));
        assert!(!order.text.contains(name) && !order.text.contains(email));
        assert_eq!(
            (order.opened, order.closed, order.rating),
            (at(opened), Some(at(closed)), Some(rating))
        );
        let wait = &interaction::of(&line.from, number).unwrap().unwrap().segments[0];
        assert_eq!((wait.from, wait.to, &*wait.person), (at(opened), at(closed), ""));
    }
    assert_eq!(
        [figures(&line, "2025-03-01 00:00").0, figures(&line, "2026-09-28 00:00").0],
        [2, 0]
    );
    assert_eq!(imports(&mut line, EXPORT, &json!({})).sheets[0].skipped, 2);
    let before_upgrade = imports(&mut Hotline::at_version(&shipped(), 5), EXPORT, &json!({}));
    assert_eq!(before_upgrade.sheets[0].rows[0].reason, errors::order_row_needs_upgrade());
}

#[test]
fn nobody_is_notified_and_missing_times_are_not_counted() {
    let mut line = Hotline::at_version(&shipped(), 6);
    let head = "Text,Phone,Sector,Status,Created,Closed at\n";
    let rows = "A,13800138000,Taxi,Open,2026-03-02,\nB,13800138000,,Closed,2026-03-02 09:00,2026-03-02\nC,13800138000,,Closed,,\n";
    assert_eq!(imports(&mut line, &[head, rows].concat(), &json!({})).error, None);
    line.waits_until(line.now + 1_000);
    assert_eq!(line.notices(), [""; 0]);
    assert_eq!(satisfaction::closed_after(&line.from, (0, 0), 9).unwrap(), []);
    assert_eq!(audit::audit(&line.from).unwrap().1, [""; 0]);
    let [open, untimed, undated] =
        [1001, 1002, 1003].map(|number| interaction::of(&line.from, number).unwrap());
    let untimed = untimed.unwrap();
    assert_eq!((&*open.unwrap().outcome, undated), ("open", None));
    assert_eq!((untimed.segments[0].kind, untimed.resolved), (SegmentKind::Unattended, None));
    assert_eq!(
        [figures(&line, "2026-03-01 00:00"), figures(&line, "2026-09-28 00:00")],
        [(2, 0), (0, 0)]
    );
    imports(&mut line, &format!("{head}D,13800138000,Taxi,Open,,\n"), &json!({}));
    assert_eq!(line.notices().len(), 1, "a new order is announced");
    let wrong = format!("{head}E,,,Closed,2026-03-02,2026-02-01\nF,,,Closed,2031-01-01,\n");
    assert_eq!(imports(&mut line, &wrong, &json!({})).sheets[0].refused, 2);
}

#[test]
fn unknown_words_and_the_order_of_dates_are_asked_about_once() {
    let mut line = Hotline::at_version(&shipped(), 6);
    let file = "Text,Type,Sector,Status,Created,CSAT\nA,Gripe,Cab,Binned,03/04/2026,3\nB,Gripe,Cab,BINNED,05/04/2026,3\n";
    let report = imports(&mut line, file, &json!({ "state:binned": "no such choice" }));
    let words = report.questions.iter().flat_map(|question| &question.words);
    assert_eq!(
        Vec::from_iter(words.map(|word| &*word.key)),
        ["date-order", "state:binned", "rating:3"]
    );
    assert_eq!(report.sheets[0].refused, 2);
    let answers = json!({
        "date-order": "day-first", "state:binned": "refused", "rating:3": "5",
        "type:gripe": "complaint", "field.complaint.sector:cab": "Taxi",
    });
    assert_eq!(imports(&mut line, file, &answers).error, None);
    let order = line.order(1002);
    assert_eq!(
        (order.opened, order.ending, order.rating),
        (at("2026-04-05 00:00"), Some(Ending::Refused), Some(5))
    );
    assert_eq!(order.fields["sector"], "Taxi");
}
