//! The reporter of a confidential order stays hidden. Each changed rule is shown at version 4 and at version 5.

use serde_json::{Value, json};
use tandem_protocol::error::ErrorCode::{TooLarge, WrongRole};
use tandem_store::outbox::DeliveryStatus::Accepted;

use super::hotline::{Hotline, shipped};
use crate::query::listed;

const TEXT: &str = "王小明 (138 0013 8000, wang@example.com) 投诉司机拒载";
const PHONE: &str = "+8613800138000";

/// Ana takes calls, and belongs to the unit of this person.
fn with_ana_beside(colleague: &str, version: u8) -> Hotline {
    let people = format!("people = [\"{colleague}\"");
    Hotline::at_version(&shipped().replace(&people, &format!("{people}, \"ana\"")), version)
}

fn names_reporter(seen: &Value) -> bool {
    ["小明", "0013 8000", "00138000", "wang@"].iter().any(|part| seen.to_string().contains(part))
}

impl Hotline {
    fn opens_complaint(&mut self) -> i64 {
        let reporter = json!({ "name": "王小明", "phone": PHONE, "email": "wang@example.com" });
        self.opens(json!({ "text": TEXT, "reporter": reporter }))
    }

    fn edits_reporter(&mut self, number: i64, reporter: &Value) {
        let order = self.order(number);
        let edited = json!({ "text": order.text, "fields": order.fields, "reporter": reporter });
        self.tries("sue", "edit", number, json!({ "edited": edited })).unwrap();
    }

    /// Whether somebody learns the reporter from the order, from a list, by searching the name, and by searching the number.
    fn tells(&self, who: &str, number: i64) -> [bool; 4] {
        let all = self.viewer(who).list(&self.search, &Default::default(), 100).unwrap();
        let finds = |query| self.lists(who, query).contains(&number);
        [
            names_reporter(&json!(self.sees(who, number).unwrap())),
            all.into_iter()
                .any(|order| order.number == number && names_reporter(&json!(listed(order)))),
            finds(json!({ "q": "小明" })),
            finds(json!({ "phone": PHONE })),
        ]
    }
}

#[test]
fn a_reporter_who_is_emptied_or_corrected_stays_masked() {
    for reporter in [json!({}), json!({ "name": "李四", "phone": "+8613900139999" })] {
        for version in [4, 5] {
            let mut line = Hotline::at_version(&shipped(), version);
            let order = line.opens_complaint();
            line.tries("ana", "note", order, json!({ "text": TEXT })).unwrap();
            line.edits_reporter(order, &reporter);
            line.plays(order, "rui review, rui assign");
            let is_old = version == 4;
            assert_eq!(line.tells("tao", order), [is_old, is_old, is_old, false]);
            let file = line.sheet(order, true);
            assert_eq!(names_reporter(&json!(file)), is_old);
            assert_eq!(line.column("SELECT body FROM work_order")[0].contains("former"), !is_old);
            line.plays(order, "rui retract");
            line.sends(&Accepted);
            line.tries("rui", "assign", order, json!({ "unit": "province" })).unwrap();
            assert_eq!(names_reporter(&line.sends(&Accepted)[0]), is_old);
            assert_eq!(line.sees("rui", order).unwrap().order.text, TEXT, "the centre reads all");
        }
    }
}

#[test]
fn parts_keep_the_former_reporters_and_an_order_keeps_fifty() {
    let mut line = Hotline::new();
    let order = line.opens_complaint();
    for count in 0..50 {
        line.edits_reporter(order, &json!({ "name": format!("N{count}") }));
    }
    let edited = json!({ "edited": { "text": TEXT } });
    assert_eq!(line.tries("sue", "edit", order, edited), Err(TooLarge));
    line.tries("rui", "split", order, json!({ "parts": [TEXT, TEXT] })).unwrap();
    line.plays(order + 1, "rui assign");
    assert_eq!(line.tells("tao", order + 1), [false; 4]);
}

#[test]
fn an_agent_of_the_accused_unit_never_sees_the_reporter() {
    for version in [4, 5] {
        let mut line = with_ana_beside("tao", version);
        let order = line.opens_complaint();
        line.tries("sue", "urge", order, json!({ "call": "the-call" })).unwrap();
        assert_eq!(line.tells("ana", order), [false; 4]);
        for step in ["rui review", "rui assign", "ana return"] {
            line.plays(order, step);
            assert_eq!(line.tells("ana", order), [false; 4], "after {step}");
        }
        assert!(!json!(line.sees("ana", order)).to_string().contains("the-call"));
        let reporter = line.order(order).reporter;
        let edited = json!({ "edited": { "text": TEXT, "reporter": reporter } });
        let refusal = line.tries("ana", "edit", order, edited).err();
        assert_eq!(refusal, (version == 5).then_some(WrongRole));
        line.tries("rui", "assign", order, json!({ "unit": "bus" })).unwrap();
        line.plays(order, "bo reply, rui accept");
        assert_eq!(line.tells("ana", order), [false; 4], "her unit has had it");
        assert_eq!(line.tells("rui", order), [true, true, false, true]);
    }
}

#[test]
fn an_agent_of_another_unit_sees_the_reporter_once_her_unit_cannot_get_the_order() {
    let mut line = with_ana_beside("bo", 5);
    let order = line.opens_complaint();
    line.plays(order, "rui review, rui assign, tao reply");
    assert_eq!(line.tells("ana", order), [false; 4]);
    line.plays(order, "rui accept, ana call");
    assert_eq!(line.tells("ana", order), [true, true, false, true]);
}

#[test]
fn the_whole_order_does_not_name_the_reporter_to_the_unit_of_a_part() {
    let mut line = with_ana_beside("bo", 5);
    let order = line.opens_complaint();
    line.tries("rui", "split", order, json!({ "parts": ["The bus", "The taxi"] })).unwrap();
    line.tries("rui", "assign", order + 1, json!({ "unit": "bus" })).unwrap();
    line.plays(order + 1, "bo reply, rui accept");
    line.plays(order + 2, "rui assign, tao reply, rui accept");
    line.plays(order, "rui accept");
    assert_eq!([order, order + 2].map(|of| line.tells("ana", of)), [[false; 4]; 2]);
}

#[test]
fn revealing_holds_for_one_unit_while_it_has_the_order() {
    for version in [4, 5] {
        let mut line = with_ana_beside("bo", version);
        let order = line.opens_complaint();
        line.plays(order, "rui review, rui assign, sue reveal");
        assert_eq!(["tao", "ana"].map(|who| line.tells(who, order)), [[true; 4], [false; 4]]);
        line.plays(order, "tao return");
        assert_eq!(
            (line.order(order).concealed, line.tells("ana", order)),
            (version == 5, [false; 4])
        );
    }
}

#[test]
fn the_reporter_of_a_merged_order_is_named_to_no_unit_partner_or_other_caller() {
    for version in [4, 5] {
        let mut line = Hotline::at_version(&shipped(), version);
        let merged = line.opens_complaint();
        let [target, third] = ["李四", "张三"].map(|name| {
            line.opens(json!({ "reporter": { "name": name, "phone": "+8613900139999" } }))
        });
        for order in [merged, third] {
            line.tries("rui", "merge", order, json!({ "into": target })).unwrap();
        }
        line.plays(target, "rui review");
        line.sends(&Accepted);
        line.tries("rui", "assign", target, json!({ "unit": "province", "text": TEXT })).unwrap();
        assert_eq!(names_reporter(&line.sends(&Accepted)[0]), version == 4);
        line.plays(target, "rui retract, rui assign, tao reply");
        assert_eq!(line.tells("tao", target), [false; 4]);
        line.tries("rui", "accept", target, json!({ "text": TEXT })).unwrap();
        let mut file = [line.order(target)];
        line.viewer("sue").mask_related(&mut file).unwrap();
        assert!(!names_reporter(&json!(file)));
        let answers = [target, third].map(|of| names_reporter(&json!(line.order(of).answer)));
        assert_eq!(answers, [version == 4; 2]);
    }
}

#[test]
fn the_upgrade_recovers_a_reporter_whom_version_4_forgot() {
    let mut line = Hotline::at_version(&shipped(), 4);
    let orders: Vec<i64> = (0..60).map(|_| line.opens_complaint()).collect();
    let (untouched, edited) = (line.order(orders[0]), orders[59]);
    line.edits_reporter(edited, &json!({}));
    line.plays(edited, "rui review, rui assign");
    assert_eq!(line.tells("tao", edited), [true, true, true, false]);
    line.upgrades();
    assert_eq!((line.tells("tao", edited), line.order(orders[0])), ([false; 4], untouched));
}

#[test]
fn the_text_for_a_fax_is_masked_even_for_a_supervisor() {
    let mut line = Hotline::at_version(&shipped(), 5);
    let order = line.opens_complaint();
    line.plays(order, "rui review, rui assign");
    let seen = line.sees("sue", order).unwrap();
    assert_eq!(seen.order.text, TEXT);
    assert!(!names_reporter(&json!(seen.masked_text)));
    assert_eq!(seen.masked_text, Some(line.sees("tao", order).unwrap().order.text));
}
