//! What people type, who may find what, and what the call has to do with the order.

use serde_json::json;

use super::office::{DAY, Office};

fn stocked() -> (Office, [i64; 4]) {
    let mut office = Office::new();
    let numbers = [
        ("zh", "出租车发票补开", "乘客凭车牌号到公司补开，三个工作日内寄出。"),
        ("zh", "ETC 扣费异议", "重复扣费的，核实后退回。发票可在线申请。"),
        ("en", "Refunds for cancelled trains", "Passengers are reimbursed within ten days."),
        ("en", "Lost property", "Ask the depot. There is no refund for what is lost."),
    ];
    let numbers = numbers.map(|(language, title, body)| {
        office.publishes(
            json!({ "language": language }),
            json!({ "title": title, "body": body, "tags": [language] }),
        )
    });
    (office, numbers)
}

#[test]
fn any_two_characters_find_a_text_with_the_index_and_before_there_is_one() {
    let (office, [invoice, toll, trains, lost]) = stocked();
    for _ in 0..2 {
        let body: Vec<char> = "乘客凭车牌号到公司补开".chars().collect();
        for pair in body.windows(2).map(String::from_iter) {
            assert_eq!(office.finds("ana", &pair), [invoice], "{pair}");
        }
        assert_eq!(office.finds("ana", "发票"), [invoice, toll], "the title counts for more");
        assert_eq!(office.finds("ana", "ｅｔｃ扣费"), [toll]);
        assert_eq!(office.finds("ana", "票"), [invoice, toll]);
        assert_eq!(office.finds("ana", "REFUND"), [trains, lost]);
        assert_eq!(office.finds("ana", "请问重复扣费了怎么办"), [toll]);
        assert_eq!(office.finds("ana", &format!("#{lost}")), [lost]);
        assert_eq!(office.lists("ana", json!({ "q": "发票", "tag": "en" })), [0; 0]);
        for nothing in ["飞机", "\"*:( ' OR 1 --%", "what is the weather", "？"] {
            assert_eq!(office.finds("ana", nothing), [0; 0], "{nothing}");
        }
        office.indexes();
    }
    assert!(office.items("ana", json!({ "q": "工作日" }))[0].excerpt.contains("三个工作日"));
}

#[test]
fn typing_errors_and_pinyin_come_near() {
    let (office, [invoice, toll, trains, _]) = stocked();
    office.indexes();
    for (question, wanted) in [
        ("chuzuche", invoice),
        ("fa piao", invoice),
        ("czc", invoice),
        ("出组车", invoice),
        ("koufei", toll),
        ("pasengers", trains),
        ("canceled trians", trains),
        ("reimb", trains),
    ] {
        let found = office.items("ana", json!({ "q": question }));
        assert_eq!(
            found.iter().map(|of| (of.number, of.is_near)).collect::<Vec<_>>(),
            [(wanted, true)],
            "{question}"
        );
    }
}

#[test]
fn what_one_may_not_read_takes_no_place_even_while_the_index_is_behind() {
    let (mut office, [invoice, toll, ..]) = stocked();
    let closed = json!({ "role": "supervisor", "people": ["ben"] });
    let closed = office.sets(0, json!({ "readers": closed, "writers": {} }));
    for _ in 0..140 {
        office.publishes(json!({ "library": closed }), json!({ "title": "发票" }));
    }
    office.indexes();
    assert_eq!(
        (office.finds("ana", "发票"), office.finds("ben", "发票").len()),
        (vec![invoice, toll], 100)
    );
    assert_eq!(office.viewer("ana").libraries().unwrap().len(), 1);
    office.tries("sue", "move", invoice, json!({ "place": { "library": closed } })).unwrap();
    office.saves("sue", toll, json!({ "title": "通行费" })).unwrap();
    assert_eq!([office.finds("ana", "发票"), office.finds("ana", "通行")], [vec![toll], vec![]]);
    office.plays(toll, "sue submit, sue approve, sue publish");
    assert_eq!([office.finds("ana", "发票"), office.finds("ana", "通行")], [vec![], vec![toll]]);
}

#[test]
fn the_call_ranks_and_what_was_not_found_is_counted() {
    let mut office = Office::new();
    let [bus, taxi, ferry] = ["Bus fares", "Taxi fares", "Ferry fares"]
        .map(|of| office.publishes(json!({}), json!({ "title": of })));
    office.indexes();
    let first = |office: &Office, query| office.lists("ana", query)[0];
    assert_eq!(first(&office, json!({ "q": "fares", "queue": "bus" })), bus);
    assert_eq!(first(&office, json!({ "q": "fares", "answers": "sector=taxi" })), taxi);
    let query = serde_json::from_value(json!({ "caller": "+861" })).unwrap();
    let of_orders =
        office.viewer("ana").list(&office.search, (&query, "The taxi was late"), 5).unwrap();
    assert_eq!(of_orders.iter().map(|of| of.number).collect::<Vec<_>>(), [taxi]);

    let opened = json!({ "what": "opened", "article": bus, "question": "Fares", "caller": "+861", "queue": "night" });
    office.says("ana", json!({ "note": opened })).unwrap();
    assert_eq!(first(&office, json!({ "q": "fares" })), ferry);
    assert_eq!(first(&office, json!({ "q": "fares", "caller": "+861" })), bus);
    assert_eq!(office.lists("ben", json!({ "queue": "night" })), [bus]);

    for question in ["Tram", "tram "] {
        office.says("ana", json!({ "note": { "what": "missed", "question": question } })).unwrap();
    }
    office.says("ana", json!({ "note": { "what": "unhelpful", "article": taxi } })).unwrap();
    let figures = office.viewer("sue").figures(1).unwrap();
    assert_eq!((figures.asked, figures.missed, &*figures.not_found[0].text), (3, 2, "tram"));
    assert_eq!([figures.most_used[0].number, figures.unhelpful[0].number], [bus, taxi]);
    let of_agent = office.viewer("ana").figures(1).unwrap();
    assert_eq!((of_agent.asked, of_agent.most_used.len()), (0, 0));
    office.now += 91 * DAY;
    office.says("ana", json!({ "note": { "what": "helped", "article": taxi } })).unwrap();
    assert_eq!(office.viewer("sue").figures(365).unwrap().asked, 0);
    assert_eq!(office.lists("ana", json!({ "caller": "+861" })), [0; 0]);
}

#[test]
fn the_index_is_built_again_when_the_records_were_repaired() {
    let (mut office, [.., lost]) = stocked();
    let good = office.path.with_extension("good");
    office.from.execute("VACUUM INTO ?1", [good.to_str().unwrap()]).unwrap();
    office.from.execute("DELETE FROM written WHERE about = ?1", [lost - 1]).unwrap();
    office.indexes();
    assert_eq!(office.finds("ana", "refund"), [lost]);
    office.records.repair(&good).unwrap();
    office.indexes();
    assert_eq!(office.finds("ana", "refund"), [lost - 1, lost]);
}

#[test]
fn the_search_and_the_bot_ignore_hyphens_and_the_form_of_accents() {
    for (one, other) in [("wifi", "Wi-Fi"), ("E404", "E-404"), ("Zürich", "Zu\u{308}rich")] {
        for (typed, written) in [(one, other), (other, one)] {
            let (mut office, article) = (Office::new(), 2);
            office.samples(json!([{ "key": "fault", "zh": { "title": "故障", "body": "请重启。" },
                "en": { "title": format!("{written} trouble"), "body": "Restart it." } }]));
            office.indexes();
            let found = office.items("ana", json!({ "q": typed }));
            assert_eq!(
                (found.len(), found[0].number, found[0].is_near),
                (1, article, false),
                "{typed}"
            );
            assert_eq!(
                office.offers(typed, "en").first().map(|offer| offer.0),
                Some(article),
                "{typed}"
            );
        }
    }
}
