//! What an agent is offered while a customer talks, and what must not show through it.

use serde_json::{Value, json};
use tandem_store::DataSubject;
use tandem_store::testing::{erase, transaction};

use super::hotline::{Hotline, shipped};
use crate::suggestions::FlowTexts;

const HOTLINE_FLOW: &str = include_str!("../../../../../config/solutions/hotline/flows/main.toml");

const TOLLS: &str = "
agent = [{ id = 'rui', password = 'rui', role = 'handler' }]
unit = [{ id = 'desk', people = ['rui'], offices = ['agent'], types = ['device'] }]
[[order_type]]
id = 'dispute'
name = 'Disputed toll'
name_zh = '扣费争议'
field = [
  { id = 'card', name = 'Card number', name_zh = '卡号' },
  { id = 'day', holds = 'date' },
  { id = 'amount', name_zh = '金额', holds = 'number' },
  { id = 'lane', holds = 'choice', values = ['Truck', 'Coach'], values_zh = ['货车', '客车'] },
  { id = 'plate', holds = 'plate' },
  { id = 'code' },
]
[[order_type]]
id = 'device'
name = 'Broken device'
";

const TOLLS_FLOW: &str = "
start = 'bot'
[steps.bot]
do = 'bot'
tasks = ['dispute']
next = 'end'
on_failure = 'end'
[steps.end]
do = 'hang_up'
[steps.open]
do = 'order'
verb = 'open'
type = 'Disputed toll'
text = 'Disputes the toll of {date}'
fields = { day = '{date}', lane = '{vehicle}', amount = '{sum}' }
phone = '{phone}'
next = 'done'
on_failure = 'end'
[steps.done]
do = 'reply'
text = 'Done.'
next = 'bot'
[tasks.dispute]
title = { en = 'Dispute a charge', zh = '申诉扣费' }
step = 'open'
examples = ['I was charged twice']
slots = [
  { name = 'card', type = 'number', label = 'your card' },
  { name = 'code', type = 'secret', label = 'PIN' },
  { name = 'date', type = 'date', label = { en = 'when', zh = '哪天' } },
  { name = 'sum', type = 'amount', label = 'sum' },
  { name = 'vehicle', type = 'text', label = 'vehicle' },
  { name = 'phone', type = 'phone', label = 'phone number' },
]
";

impl Hotline {
    fn suggests(&self, who: &str, flow: &str, query: Value) -> Value {
        let mut flows = FlowTexts::new();
        if !flow.is_empty() {
            tandem_center::flow::Flow::parse("main", flow).unwrap();
            flows.insert("main".into(), flow.into());
        }
        let (query, today) =
            (serde_json::from_value(query).unwrap(), jiff::civil::date(2026, 9, 28));
        json!(self.viewer(who).suggestions(&self.search, &query, (&flows, today)).unwrap())
    }

    fn suggests_types(&self, who: &str, flow: &str, text: &str) -> Vec<String> {
        let found = self.suggests(who, flow, json!({ "text": text }));
        let types = found["types"].as_array().unwrap().iter();
        types.map(|of| of["type"].as_str().unwrap().to_owned()).collect()
    }

    fn suggests_orders(&self, who: &str, query: Value) -> Value {
        let found = self.suggests(who, "", query);
        let similar = found["similar"].as_array().unwrap().iter();
        assert!(similar.clone().all(|of| of["order"]["reporter"] == json!({ "context": {} })));
        similar.map(|of| json!([of["order"]["number"], of["same"]])).collect()
    }

    fn files(&mut self, kind: &str, text: &str, more: Value) -> i64 {
        let mut order = json!({ "type": kind, "text": text, "fields": {}, "reporter": {} });
        order.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        self.opens(order)
    }
}

#[test]
fn an_empty_centre_knows_its_types_from_their_names_and_the_tasks_that_open_them() {
    let line = Hotline::new();
    assert_eq!(line.suggests_types("ana", "", "This is an emergency"), ["emergency"]);
    for (text, types) in [
        ("Good morning\nThe taxi driver was rude and took a detour\nThanks", &["complaint"][..]),
        ("出租车司机绕路还骂人", &["complaint"]),
        ("建议延长地铁运营时间", &["opinion"]),
        ("Has my complaint been dealt with?", &[]),
        ("Hello, can you hear me?", &[]),
        ("", &[]),
    ] {
        assert_eq!(line.suggests_types("ana", HOTLINE_FLOW, text), types, "{text}");
    }
}

#[test]
fn types_are_learnt_only_from_orders_that_the_asker_sees_and_that_still_exist() {
    let (mut line, text) =
        (Hotline::of(TOLLS), "the gantry scanner misread the windscreen sticker");
    assert_eq!(line.suggests_types("ana", "", text), [""; 0]);
    let reporter = json!({ "reporter": { "name": "Zoe", "phone": "+8613800138000" } });
    let number = line.files("dispute", "The gantry scanner misread her sticker", reporter);
    assert_eq!(line.suggests_types("ana", "", text), ["dispute"]);
    assert_eq!(line.suggests_orders("ana", json!({ "text": text })), json!([[number, "text"]]));

    let query = json!({ "text": text, "type": "dispute", "phone": "+8613800138000" });
    let nothing = json!({ "types": [], "similar": [] });
    assert_eq!(line.suggests("rui", "", query.clone()), nothing);
    assert_eq!(line.suggests_types("rui", "", "my device is broken"), ["device"]);
    assert_eq!(line.suggests("nobody", "", query), nothing);

    let zoe = DataSubject { numbers: ["+8613800138000".into()].into(), ..DataSubject::default() };
    erase(&transaction(&line.from, &super::catalog(), line.now), &zoe).unwrap();
    for text in [text, "[erased]"] {
        assert_eq!(line.suggests("ana", "", json!({ "text": text })), nothing);
    }
}

#[test]
fn a_confidential_reporter_cannot_be_found_by_trying_names_or_numbers() {
    let people = "people = [\"tao\"";
    let mut line = Hotline::of(&shipped().replace(people, &format!("{people}, \"ana\"")));
    let reporter = json!({ "name": "Quentin Zabriskie", "phone": "+8613800138000" });
    let number = line.opens(json!({ "text": "Quentin Zabriskie: meter", "reporter": reporter }));
    let by_name = json!({ "text": "Quentin Zabriskie meter" });
    let by_number = json!({ "phone": "+8613800138000" });
    assert_eq!(line.suggests_orders("sue", by_name.clone()), json!([[number, "text"]]));
    assert_eq!(line.suggests_orders("sue", by_number.clone()), json!([[number, "reporter"]]));
    assert_eq!(
        [by_name, by_number].map(|of| line.suggests_orders("ana", of)),
        [json!([]), json!([])]
    );
    assert_eq!(line.suggests_types("ana", "", "Quentin Zabriskie"), [""; 0]);
}

#[test]
fn fields_are_read_from_the_text_in_both_languages_and_secrets_are_not() {
    let line = Hotline::of(TOLLS);
    let fields = json!({
        "card": "4701236851", "day": "2026-09-27", "amount": "35.5", "lane": "Truck", "plate": "京A12345",
    });
    for text in [
        "My card is 4701236851.\nYesterday I paid 35.50 yuan as a truck, plate 京A12345.\nMy code is 8642. Call me on 13800138000",
        "卡号4701236851，京A12345昨天按货车扣了35.5元，密码是8642，电话13800138000",
    ] {
        let found = line.suggests("ana", "", json!({ "text": text, "type": "dispute" }));
        let order = json!({ "type": "dispute", "fields": fields, "phone": "13800138000", "from_bot": false });
        assert_eq!(found["chosen"], order, "{text}");
    }
    let vague = json!({ "text": "It is about the 4701 thing", "type": "dispute" });
    assert_eq!(line.suggests("ana", "", vague)["chosen"]["fields"], json!({}));
}

#[test]
fn similar_orders_are_open_and_share_the_reporter_an_identifier_or_most_words() {
    let mut line = Hotline::of(TOLLS);
    let of =
        |customer: &str| json!({ "reporter": { "customer": customer, "phone": "+8613900139000" } });
    let own = line.files("device", "It beeps", of("c1"));
    line.files("device", "The number's former owner has a loose holder", of("c2"));
    let plate = line.files("dispute", "Wrong class", json!({ "fields": { "plate": "京A12345" } }));
    let card = line.files("dispute", "Twice", json!({ "fields": { "card": "4701236851" } }));
    let [words, closed] = [(); 2].map(|()| line.files("device", "北站出口的栏杆不抬", json!({})));
    line.plays(closed, "sue close");
    line.files("device", "南站可以开发票吗", json!({}));
    let query = json!({
        "text": "你好\n我是京A12345，刚才到了北站出口，那个栏杆不抬\n后面堵了很多车，麻烦快点派人来看一看",
        "type": "dispute", "fields": { "card": "4701236851" }, "customer": "c1", "phone": "+8613900139000",
    });
    let mut found = line.suggests_orders("ana", query).as_array().unwrap().clone();
    found.sort_by_key(|of| of[0].as_i64());
    let wanted = json!([[own, "reporter"], [plate, "field"], [card, "field"], [words, "text"]]);
    assert_eq!(json!(found), wanted);
}

#[test]
fn an_order_begins_with_what_the_bot_has_collected_unless_the_bot_has_opened_it() {
    let mut collected = json!({
        "bot_task": "申诉扣费", "bot_status": "open", "Your card": "4701236851", "PIN": "8642", "哪天": "2026-09-20",
        "Vehicle": "a bicycle", "Phone number": "13800138000",
    });
    let line = Hotline::of(TOLLS);
    let found = line.suggests("ana", TOLLS_FLOW, json!({ "collected": collected }));
    let fields = json!({ "card": "4701236851", "day": "2026-09-20" });
    let order =
        json!({ "type": "dispute", "fields": fields, "phone": "13800138000", "from_bot": true });
    assert_eq!(found["types"], json!([order]));
    assert_eq!(
        line.suggests("rui", TOLLS_FLOW, json!({ "collected": collected }))["types"],
        json!([])
    );
    collected["bot_status"] = json!("completed");
    let query = json!({ "text": "I was charged twice", "collected": collected });
    assert_eq!(line.suggests("ana", TOLLS_FLOW, query)["types"], json!([]));

    let collected =
        json!({ "bot_task": "File a complaint", "Details": "He smoked", "Place": "Park Road" });
    let found = Hotline::new().suggests("ana", HOTLINE_FLOW, json!({ "collected": collected }));
    let order = &found["types"][0];
    assert_eq!([&order["text"], &order["fields"]["place"]], ["He smoked", "Park Road"]);
}
