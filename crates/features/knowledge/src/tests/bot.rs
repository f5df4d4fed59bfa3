//! What the bot offers, what it never does, and what it learns.

use std::collections::BTreeSet;

use serde_json::json;
use tandem_center::Millis;
use tandem_center::entry::Entered;
use tandem_protocol::error::ErrorCode;
use tandem_store::search::Search;
use tandem_store::testing::Random;
use tandem_store::{Failure, Handler, Rules, Transaction};
use tandem_understanding::embedding::Embedding;

use super::office::{DAY, Office};
use crate::bot::{self, BotOutcome};

/// Another subject, in whose entries the bot hears.
struct Talk;

impl Rules for Talk {
    const NAME: &str = "talk";
    type Command = (String, BotOutcome);
    type Output = ();

    fn describe(_: &Self::Command) -> (String, String) {
        Default::default()
    }

    fn apply(tx: &Transaction<'_>, (question, came_to): Self::Command) -> Result<(), Failure> {
        bot::heard(tx, &question, came_to)
    }
}

fn hears(office: &Office, question: &str, came_to: BotOutcome) {
    let entry = tandem_store::entry::<Talk>(None, &(question.to_owned(), came_to));
    let entered = Entered { at: Millis(office.now as u64), role: None, entry };
    tandem_store::write(
        &office.from,
        &crate::tests::catalog().with(Handler::of::<Talk>()),
        1 << 40,
        &entered,
    )
    .unwrap();
    assert_eq!(tandem_store::outcome::<Talk>(&office.from, 1 << 40), Ok(Some(Ok(()))));
}

/// Lost property is 1 and 2, invoices 3 and 4, each in Chinese and English.
fn stocked() -> Office {
    let mut office = Office::new();
    let samples = json!([
        { "key": "lost", "category": ["出租车", "Taxi"], "faq": true,
          "zh": { "title": "物品遗失在出租车上怎么办", "body": "请提供车牌号。", "phrasings": ["手机落在出租车上了"] },
          "en": { "title": "What if I left something in a taxi?", "body": "Tell us the plate.", "phrasings": ["I lost my phone"] } },
        { "key": "invoice", "tags": ["ETC"],
          "zh": { "title": "ETC 怎么开发票", "body": "在票根网申请电子凭证。" },
          "en": { "title": "How do I get an ETC invoice?", "body": "Apply on line for a receipt." } },
    ]);
    let sampled = office.samples(samples.clone());
    assert_eq!(
        json!(sampled),
        json!({ "taken": 4, "numbers": { "lost": { "zh": 1, "en": 2 }, "invoice": { "zh": 3, "en": 4 } } })
    );
    let again = office.samples(samples);
    assert_eq!((again.taken, again.numbers), (0, sampled.numbers));
    office
}

#[test]
fn it_is_sure_of_a_phrasing_offers_what_is_near_and_else_nothing() {
    let office = stocked();
    for _ in 0..2 {
        assert_eq!(office.offers("你好，手机落在出租车上了。", "en"), [(1, true)]);
        assert_eq!(office.offers("i lost my phone!", "zh"), [(2, true)]);
        assert_eq!(office.offers("钱包落在车上了", "zh"), [(1, true)]);
        assert_eq!(office.offers("电子凭证在哪里", "zh"), [(3, false)], "by the words of its body");
        assert_eq!(
            [office.offers("ETC", "zh"), office.offers("ETC", "en")],
            [[(3, false)], [(4, false)]]
        );
        for nothing in [
            "今天天气怎么样",
            "你好",
            "在吗",
            "手套有几种颜色",
            "How do I get a dog?",
            "what if",
            "",
            "？？",
            "👍",
        ] {
            assert_eq!(office.offers(nothing, "zh"), [], "{nothing}");
        }
        office.indexes();
    }
    assert_eq!(office.offers("I need an invioce", "en"), [(4, true)]);
    assert_eq!(office.offers("kai fapiao", "zh"), [(3, false)]);
    let said = bot::answer(&office.from, 1, office.now).unwrap().unwrap();
    assert_eq!((said.revision, said.text.trim()), (1, "请提供车牌号。"));
}

#[test]
fn a_question_becomes_a_phrasing_only_when_somebody_approves_it() {
    let mut office = stocked();
    hears(&office, "报销要的单子", BotOutcome::Nothing);
    hears(&office, "报销要的单子", BotOutcome::SentByAgent(3));
    hears(&office, "ETC怎么开发票？", BotOutcome::Chosen(3));
    hears(&office, "ETC 坏了", BotOutcome::Chosen(3));
    hears(&office, "ETC 坏了", BotOutcome::NotHelped(3));
    hears(&office, "of what is gone", BotOutcome::Helped(99));
    let proposed = |office: &Office, who| -> Vec<String> {
        office.viewer(who).proposals().unwrap().into_iter().map(|of| of.text).collect()
    };
    assert_eq!(
        [proposed(&office, "sue"), proposed(&office, "ana")],
        [vec!["报销要的单子"], vec![]]
    );
    assert_eq!(office.offers("报销要的单子", "zh"), []);
    let verdict = |approved| json!({ "judge": { "article": 3, "text": "报销要的单子", "approved": approved } });
    assert_eq!(office.says("ana", verdict(true)), Err(ErrorCode::WrongRole));
    office.says("sue", verdict(true)).unwrap();
    assert_eq!(office.offers("报销要的单子", "zh"), [(3, true)]);
    office.says("sue", verdict(false)).unwrap();
    hears(&office, "报销要的单子", BotOutcome::Chosen(3));
    assert_eq!((office.offers("报销要的单子", "zh"), proposed(&office, "sue")), (vec![], vec![]));
    let figures = office.viewer("sue").figures(1).unwrap();
    let used = &figures.most_used[0];
    assert_eq!(
        (figures.missed, figures.asked, used.chosen, used.sent, used.unhelpful),
        (1, 4, 3, 1, 1)
    );
}

/// A third of the questions each: without an index, with one that is behind, and with one that is not.
#[test]
fn in_ten_thousand_questions_it_names_nothing_but_what_is_published_valid_and_public() {
    let (mut office, mut lot) = (Office::new(), Random(5));
    let [public, closing] = [(); 2].map(|()| office.sets(0, json!({ "public": true })));
    let mut character = || char::from_u32(0x5000 + lot.below(900) as u32).unwrap();
    let titles: Vec<String> = (0..40).map(|_| (0..5).map(|_| character()).collect()).collect();
    let (mut sayable, now) = (BTreeSet::new(), office.now);
    for (at, title) in titles.iter().enumerate() {
        let place = json!({ "library": ([public, public, public, public, public, public, 1, closing][at % 8]) });
        let (from, until) =
            ((at % 8 == 4).then_some(now + 9 * DAY), (at % 8 == 5).then_some(now + DAY));
        let number = office.writes(
            "ana",
            place,
            json!({ "title": title, "body": "Yes", "from": from, "until": until }),
        );
        match at % 8 {
            1 => (),
            2 => office.plays(number, "ana submit, sue approve"),
            _ => office.plays(number, "ana submit, sue approve, sue publish"),
        }
        if at % 8 == 0 {
            office.saves("ana", number, json!({ "title": titles[at + 1], "body": "No" })).unwrap();
            sayable.insert(number);
        }
    }
    office.indexes();
    (4..=40).step_by(8).for_each(|number| office.plays(number, "sue archive"));
    office.sets(closing, json!({ "public": false }));
    office.now += DAY;
    let behind = std::mem::replace(
        &mut office.search,
        Search::beside(&office.path.join("none"), crate::tests::catalog()),
    );
    let (mut behind, mut offered) = (Some(behind), BTreeSet::new());
    for round in 0..10_000 {
        match round {
            3_333 => office.search = behind.take().unwrap(),
            6_666 => office.indexes(),
            _ => (),
        }
        let title = &titles[lot.below(40) as usize];
        let question: String = title.chars().skip(lot.below(3) as usize).collect();
        offered.extend(office.offers(&question, "zh").into_iter().map(|(article, _)| article));
    }
    assert_eq!(offered, sayable);
    for number in 0..=41 {
        let said = bot::answer(&office.from, number, office.now).unwrap();
        assert_eq!(
            said.map(|of| of.text.trim().to_owned()),
            sayable.contains(&number).then(|| "Yes".to_owned())
        );
    }
}

#[test]
fn it_understands_synonyms_and_is_sure_of_a_question_that_is_very_near_one_article() {
    let office = stocked();
    office.indexes();
    assert_eq!(office.offers("forgot something in the cab", "en"), [(2, true)]);
    assert_eq!(office.offers("I left something in the taxi", "en"), [(2, true)]);
    assert_eq!(office.offers("do taxis accept foreign coins", "en"), [(2, false)]);
    assert_eq!(office.offers("mobile", "en"), [(2, false)]);
    assert_eq!(office.offers("我的手机落在出租车上", "zh"), [(1, true)]);
}

#[test]
fn starter_topics_are_the_articles_that_helped_lately_and_then_the_faq() {
    let mut office = stocked();
    let topics = |office: &Office, language| -> Vec<i64> {
        let topics = bot::topics(&office.from, language, office.now).unwrap();
        topics.into_iter().map(|of| of.article).collect()
    };
    assert_eq!([topics(&office, "zh"), topics(&office, "en")], [[1], [2]]);
    hears(&office, "receipt", BotOutcome::Helped(4));
    hears(&office, "phone", BotOutcome::NotHelped(2));
    assert_eq!(topics(&office, "en"), [4, 2]);
    office.now += 31 * DAY;
    assert_eq!(topics(&office, "en"), [2]);
    office.plays(2, "ada archive");
    assert_eq!(topics(&office, "en"), [0; 0]);
}

/// Adds lost cards as 5 and 6, and in English alone taxi fares, bus fares and bus times as 7 to 9.
fn with_fares() -> Office {
    let mut office = stocked();
    office.samples(json!([
        { "key": "card",
          "zh": { "title": "卡丢了怎么补", "body": "新卡 20 元，3 天寄到。" },
          "en": { "title": "Replacing a card", "body": "It is 20 yuan, and arrives in 3 days." } },
        { "key": "taxi", "en": { "title": "Taxi fares", "body": "10 yuan, or 12 at night." } },
        { "key": "bus", "en": { "title": "Bus fares", "body": "2 yuan." } },
        { "key": "times", "en": { "title": "Bus timetable", "body": "None runs at night." } },
    ]));
    office.indexes();
    office
}

fn first(office: &Office, asked: (&str, &str), topic: Option<i64>) -> Option<(i64, bool)> {
    let found = bot::follow_up(&office.from, &office.search, asked, topic, office.now).unwrap();
    found.first().map(|of| (of.article, of.is_sure))
}

#[test]
fn a_follow_up_refers_to_the_last_article_and_a_new_question_does_not() {
    let mut office = with_fares();
    for (topic, asked, expected) in [
        (6, ("and how much does that cost?", "en"), Some((6, true))),
        (5, ("那要多久", "zh"), Some((5, true))),
        (6, ("大概多少钱", "zh"), Some((5, true))),
        (4, ("how long does that take?", "en"), Some((4, false))),
        (7, ("and at night?", "en"), Some((7, true))),
        (7, ("and the bus?", "en"), Some((8, true))),
        (6, ("and how do I get an invoice?", "en"), Some((4, true))),
        (6, ("how much is a pizza?", "en"), None),
        (5, ("那明天天气呢", "zh"), None),
        (6, ("thank you", "en"), None),
    ] {
        assert_eq!(first(&office, asked, Some(topic)), expected, "{asked:?}");
    }
    office.plays(6, "ada archive");
    assert_eq!(first(&office, ("how long does that take?", "en"), Some(6)), None);
}

#[test]
fn customers_get_their_own_language_if_the_library_has_it() {
    let office = with_fares();
    assert_eq!(first(&office, ("I lost my phone", "zh"), None), Some((1, true)));
    assert_eq!(first(&office, ("bus timetable", "zh"), None), None);
    assert_eq!(first(&office, ("bus timetable", "fr"), None), Some((9, true)));
    let listed = bot::shortlist(&office.from, &office.search, ("发票", "zh"), office.now).unwrap();
    assert_eq!((listed[0].0, listed.len()), (3, 3));
}

#[test]
fn sayable_articles_begin_with_the_faq() {
    let mut office = stocked();
    office.plays(4, "ada archive");
    let listed = bot::sayable(&office.from, office.now, 3).unwrap();
    assert_eq!(listed, [(2, 1, "en".into()), (1, 1, "zh".into()), (3, 1, "zh".into())]);
}

#[test]
fn an_embedding_finds_an_article_without_a_shared_word_but_only_to_offer_it() {
    let office = stocked();
    office.indexes();
    let along = |axis| Embedding::new(&[0, 1].map(|of| f32::from(of == axis))).unwrap();
    let versions = bot::versions(&office.from, office.now, 10).unwrap();
    assert!(bot::texts(&office.from, 2, office.now).unwrap().unwrap()[0].contains("my phone"));
    // 99 is an article that has been withdrawn since its embedding was learnt.
    let known = versions.iter().map(|of| of.0).chain([99]);
    let articles = known.map(|number| (number, along(i32::from(number > 2)))).collect();
    let found = |meaning| {
        let (records, asked) = ((&office.from, &office.search), ("proof of expenses", "en"));
        let found = bot::scored_follow_up(records, asked, meaning, None, office.now).unwrap();
        Vec::from_iter(found.into_iter().map(|(of, _)| (of.article, of.is_sure)))
    };
    let question = along(1);
    assert_eq!((found(None), found(Some((&question, &articles)))), (vec![], vec![(4, false)]));
}
