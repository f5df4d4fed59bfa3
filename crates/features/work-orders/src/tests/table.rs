//! What the table of orders needs: filters, sorting, counts, views, reopening, deleting and searching.

use serde_json::json;
use tandem_protocol::error::ErrorCode;
use tandem_store::DataSubject;
use tandem_store::testing::{erase, transaction};

use super::catalog;
use super::hotline::{DAY, Hotline};
use crate::order::OrderState;
use crate::{audit, erasure, saved_views, timeline};

#[test]
fn lists_are_filtered_sorted_and_counted_within_the_rights_of_who_asks() {
    let mut line = Hotline::new();
    let [new, major, assigned, closed] =
        [false, true, false, false].map(|major| line.opens(json!({ "major": major })));
    line.plays(assigned, "rui review, rui assign");
    line.plays(closed, "rui refuse");
    assert_eq!(
        [new, closed].map(|number| timeline::status(&line.order(number))),
        ["new", "refused"]
    );
    for (query, expected) in [
        (json!({ "sort": "number" }), vec![new, major, assigned, closed]),
        (json!({ "sort": "number", "descending": true, "offset": 1 }), vec![assigned, major, new]),
        (json!({ "sort": "state" }), vec![assigned, closed, new, major]),
        (json!({ "state": "new", "major": false }), vec![new]),
        (json!({ "state": "closed", "q": "拒载" }), vec![closed]),
    ] {
        assert_eq!(line.lists("sue", query.clone()), expected, "{query}");
    }
    assert_eq!(line.lists("tao", json!({ "sort": "due" })), [assigned]);
    let counts = |who, query| {
        json!(line.viewer(who).counts(&serde_json::from_value(query).unwrap()).unwrap())
    };
    assert_eq!(
        counts("sue", json!({})),
        json!({ "inbox": 2, "due": 0, "back": 0, "open": 3, "all": 4 })
    );
    assert_eq!(counts("sue", json!({ "major": true }))["all"], 1);
    assert_eq!(counts("tao", json!({}))["all"], 1);
}

#[test]
fn an_order_that_was_refused_or_closed_is_reopened_with_its_deadlines() {
    let mut line = Hotline::new();
    let [refused, closed] = [(); 2].map(|()| line.opens(json!({})));
    line.plays(refused, "rui refuse");
    line.plays(closed, "rui review, rui assign, tao sign, rui close");
    let detail = line.sees("rui", refused).unwrap();
    assert!(detail.can_reopen && !json!(detail.verbs).to_string().contains("reopen"));
    assert_eq!(line.tries("tao", "reopen", closed, json!({})), Err(ErrorCode::WrongRole));
    assert_eq!(
        line.tries("rui", "reopen", closed, json!({ "text": "" })),
        Err(ErrorCode::BadRequest)
    );
    for (number, state) in [(refused, OrderState::New), (closed, OrderState::Assigned)] {
        line.plays(number, "rui reopen");
        let order = line.order(number);
        assert_eq!((order.state, order.ending, order.answer), (state, None, None));
    }
    assert_eq!(audit::audit(&line.from).unwrap().1, [""; 0]);
    line.waits_until(line.now + 60 * DAY);
    assert!(line.sees("rui", refused).unwrap().steps.iter().any(|step| step.what == "overdue"));
}

#[test]
fn a_deleted_order_is_closed_and_empty_and_still_counted() {
    let mut line = Hotline::new();
    let [target, merged] = [(); 2].map(|()| line.opens(json!({ "type": "enquiry" })));
    line.tries("rui", "merge", merged, json!({ "into": target })).unwrap();
    let mut deletes = |number: i64| {
        line.says("sue", json!({ "delete": { "number": number } }))
            .map(drop)
            .map_err(|error| error.code)
    };
    assert_eq!(deletes(target), Err(ErrorCode::WrongState));
    line.plays(merged, "rui unmerge");
    line.says("sue", json!({ "delete": { "number": target } })).unwrap();
    let order = line.order(target);
    assert_eq!(
        (order.state, &*order.text, order.reporter.name),
        (OrderState::Closed, "[erased]", None)
    );
    assert_eq!(line.lists("sue", json!({ "q": "王小明" })), [merged]);
    assert_eq!(line.tries("rui", "reopen", target, json!({})), Err(ErrorCode::WrongState));
    assert_eq!(line.column("SELECT file FROM purge"), [""]);
    assert_eq!(audit::audit(&line.from).unwrap().1, [""; 0]);
}

#[test]
fn orders_are_found_by_long_numbers_plates_phones_addresses_and_file_names() {
    let mut line = Hotline::new();
    let file = json!([{ "hash": line.uploads(b"receipt"), "name": "Quittung-März.pdf" }]);
    let reporter = json!({ "name": "Zoë", "phone": "+8613900139999", "email": "zoe@example.com" });
    let wanted = line.opens(json!({ "type": "enquiry", "text": "订单 202612260001234，车牌京B54321, e-mail", "files": file, "reporter": reporter }));
    line.opens(json!({}));
    for typed in [
        "202612260001234",
        "12260001",
        "B543",
        "139 0013 9999",
        "+86 139-0013-9999",
        "zoe@example.com",
        "quitt",
        "marz.pdf",
        "email",
    ] {
        assert_eq!(line.lists("sue", json!({ "q": typed })), [wanted], "{typed}");
    }
}

#[test]
fn an_order_without_a_number_follows_its_customer_through_a_merge_and_an_erasure() {
    let (mut line, catalog) = (Hotline::new(), catalog());
    let number =
        line.opens(json!({ "reporter": { "name": "李四", "customer": "a1", "conversation": 7 } }));
    let tx = transaction(&line.from, &catalog, line.now);
    assert!(erasure::merge(&tx, "a1", "b2").unwrap());
    assert_eq!(line.sees("sue", number).unwrap().customer.as_deref(), Some("b2"));
    let kept =
        DataSubject { customer: "b2".into(), name: "李四".into(), ..DataSubject::default() };
    assert_eq!(
        timeline::reported_by(&line.from, &kept).unwrap(),
        [(line.order(number).opened, number)]
    );
    assert_eq!(erase(&tx, &kept).unwrap().0.erased["orders"], 1);
    assert_eq!(json!(line.order(number).reporter), json!({ "context": {} }));
}

#[test]
fn views_are_personal_unless_a_supervisor_shares_them_and_are_erased_with_whom_they_search() {
    let (mut line, catalog) = (Hotline::new(), catalog());
    let mut saves = |who, name: &str, shared: bool, q: &str| {
        let view = json!({ "name": name, "shared": shared, "filters": { "q": q } });
        line.says(who, json!({ "save-view": { "view": view, "deletes": false } }))
            .map(drop)
            .map_err(|error| error.code)
    };
    assert_eq!(saves("ana", "Mine", false, "王小明"), Ok(()));
    assert_eq!(saves("sue", "Taxis", true, "taxi"), Ok(()));
    assert_eq!(saves("ana", "Taxis", true, ""), Err(ErrorCode::WrongRole));
    assert_eq!(saves("ana", " ", false, ""), Err(ErrorCode::BadRequest));
    let names = |who| {
        Vec::from_iter(saved_views::of(&line.from, who).unwrap().into_iter().map(|view| view.name))
    };
    assert_eq!(
        (names("ana"), names("tao")),
        (vec!["Taxis".into(), "Mine".into()], vec!["Taxis".into()])
    );
    let wang = DataSubject { name: "王小明".into(), ..DataSubject::default() };
    erase(&transaction(&line.from, &catalog, line.now), &wang).unwrap();
    assert_eq!(names("ana"), ["Taxis"]);
}

#[test]
fn a_person_without_a_unit_gets_empty_lists() {
    let mut line = Hotline::new();
    line.opens(json!({}));
    for tray in ["inbox", "back", "due", "open", "all"] {
        for mut query in
            [json!({}), json!({ "sort": "due" }), json!({ "phone": "1" }), json!({ "q": "拒载" })]
        {
            query["tray"] = json!(tray);
            assert_eq!(line.lists("newcomer", query.clone()), [0_i64; 0], "{query}");
            let counts = line.viewer("newcomer").counts(&serde_json::from_value(query).unwrap());
            assert_eq!(
                json!(counts.unwrap()),
                json!({ "inbox": 0, "due": 0, "back": 0, "open": 0, "all": 0 })
            );
        }
    }
}

#[test]
fn finding_a_customers_orders_uses_only_indexes() {
    let line = Hotline::new();
    let explain = format!("EXPLAIN QUERY PLAN {}", timeline::WITH_CONTACT);
    let values = ("[]", "[]", "a1", "[]");
    let plan: Vec<String> =
        tandem_store::all(&line.from, &explain, values, |row| row.get(3)).unwrap();
    let reads = Vec::from_iter(plan.iter().filter(|step| step.contains("work_order")));
    assert_eq!(reads.len(), 6, "{plan:?}");
    assert!(
        reads.iter().all(|step| step.starts_with("SEARCH") && !step.contains("AUTOMATIC")),
        "{plan:?}"
    );
}
