//! A person's orders in an erasure and an export.

use serde_json::json;
use tandem_protocol::scope::Scope;
use tandem_protocol::words::Role;
use tandem_store::testing::{erase, transaction};
use tandem_store::views::Requester;
use tandem_store::{DataSubject, PersonalData};

use super::catalog;
use super::hotline::{DAY, Hotline};
use crate::{audit, timeline};

fn person(name: &str, phone: &str) -> DataSubject {
    DataSubject { name: name.into(), numbers: [phone.into()].into(), ..DataSubject::default() }
}

#[test]
fn a_reporter_is_erased_also_from_corrected_orders_and_from_those_that_theirs_were_merged_into() {
    let (mut line, catalog) = (Hotline::new(), catalog());
    let li = json!({ "name": "李四", "phone": "+8613900139999" });
    let own: Vec<i64> = (0..12).map(|_| line.opens(json!({ "text": "王小明投诉" }))).collect();
    let corrected = line.opens(json!({ "text": "王小明 13800138000 代李四投诉" }));
    let edited = json!({ "text": line.order(corrected).text, "reporter": li });
    line.tries("sue", "edit", corrected, json!({ "edited": edited })).unwrap();
    let target = line.opens(json!({ "reporter": li }));
    line.tries("rui", "merge", own[0], json!({ "into": target })).unwrap();
    line.tries("sue", "note", target, json!({ "text": "王小明也投诉" })).unwrap();

    let (role, now) = (Role::Administrator, line.now);
    let admin =
        Requester { user: "admin".into(), role, queues: None, scope: Scope::Everybody, now };
    let mut data = PersonalData::default();
    timeline::export(&line.from, &person("李四", "+8613900139999"), &admin, &mut data).unwrap();
    let text = json!(data).to_string();
    assert_eq!((data.sections["orders"].len(), text.contains("王小明")), (2, false), "{text}");

    let wang = person("王小明", "+8613800138000");
    let (report, steps) = erase(&transaction(&line.from, &catalog, now), &wang).unwrap();
    assert_eq!((report.erased["orders"], report.erased["former-reporters"], steps), (12, 1, 2));
    assert_eq!(report.kept["open-order"].items.len(), 11);
    let texts = "SELECT body FROM work_order UNION ALL SELECT text FROM order_step UNION ALL SELECT body FROM outbox";
    let texts = line.column(texts).concat();
    assert_eq!(["王小明", "13800138000"].map(|trace| texts.contains(trace)), [false; 2]);
    assert_eq!(line.order(corrected).text, "*** *********** 代李四投诉");
    assert_eq!(line.lists("sue", json!({ "q": "王小明" })), [0; 0]);
    // Erased orders keep their deadlines, and can be closed.
    line.plays(own[1], "sue close");
    line.waits_until(now + 30 * DAY);
    assert_eq!(audit::audit(&line.from).unwrap().1, [""; 0]);
}

#[test]
fn an_order_with_only_the_same_name_is_kept_and_reported() {
    let (mut line, catalog) = (Hotline::new(), catalog());
    let [named, _other] =
        ["王小明", "李四"].map(|name| line.opens(json!({ "reporter": { "name": name } })));
    let wang = person("王小明", "+8613800138000");
    let (report, _) = erase(&transaction(&line.from, &catalog, line.now), &wang).unwrap();
    assert_eq!(report.kept["same-name"].items, [named.to_string()]);
    assert_eq!(line.order(named).reporter.name.as_deref(), Some("王小明"));
}
