//! The thresholds with few examples, in both languages.

use super::{Classifier, LEAD, POSSIBLE, SURE};
use crate::embedding::Embedding;

const BALANCE: &str = "check my balance|how much is left on my card|what is the balance|查询余额|卡里还有多少钱|余额是多少";
const LOST: &str =
    "I lost my card|my card was stolen|report a lost card|我的卡丢了|我要挂失|帮我挂失";
const COMPLAINT: &str =
    "I want to complain|file a complaint|I have a complaint|我要投诉|我想反映问题|投诉司机";

fn trained(classes: &[&str]) -> Classifier {
    let examples = |class: &&str| class.split_terminator('|').map(str::to_owned).collect();
    Classifier::train(&classes.iter().map(examples).collect::<Vec<_>>())
}

fn sure(classifier: &Classifier, text: &str, is_spoken: bool) -> Option<usize> {
    let ranked = classifier.rank(text, is_spoken);
    let next = ranked.get(1).map_or(0.0, |next| next.score);
    (ranked[0].score >= SURE && ranked[0].score - next >= LEAD).then_some(ranked[0].class)
}

#[test]
fn a_request_is_found_among_details() {
    let classifier = trained(&[BALANCE, LOST, COMPLAINT]);
    for (text, class) in [
        ("Hi, I drive to Nanjing tomorrow, so could you check the balance of card 4701?", 0),
        ("ＢＡＬＡＮＣＥ", 0),
        ("my card is missing", 1),
        ("昨天在服务区把卡弄丢了，要挂失，卡号4701", 1),
        ("我要投诉昨天晚上人民路的烧烤店油烟太大，电话13800138000", 2),
    ] {
        assert_eq!(sure(&classifier, text, false), Some(class), "{text}");
    }
    assert_eq!(classifier.rank("it was stolen", false)[0].example, 1);
}

#[test]
fn off_topic_sentences_are_rejected_even_by_a_single_class() {
    let long = "la ".repeat(100_000);
    for classifier in [trained(&[COMPLAINT]), trained(&[BALANCE, LOST, COMPLAINT])] {
        for text in ["I want to order pizza", "我要点外卖", "请帮我", "4701", "", "？👍", &long]
        {
            assert!(classifier.rank(text, true)[0].score < POSSIBLE, "{text:.30}");
        }
    }
}

#[test]
fn homophones_and_near_sounds_count_in_speech() {
    let classifier = trained(&[BALANCE, LOST, COMPLAINT]);
    for (text, class) in [("查一下鱼额", 0), ("我要瓜丝", 1), ("我要头树", 2)] {
        assert_eq!(sure(&classifier, text, true), Some(class), "{text}");
    }
    assert_eq!(sure(&classifier, "我要头树", false), None);
}

#[test]
fn scores_depend_neither_on_the_training_run_nor_on_a_number() {
    let rank = |text| trained(&[BALANCE, LOST, "card 12"]).rank(text, false);
    assert_eq!(rank("lost card 4701"), rank("lost card nine two five"));
    assert_eq!(rank("挂失4701"), rank("挂失四七零幺"));
}

#[test]
fn an_example_always_wins_unless_two_classes_share_it() {
    let classifier = trained(&[BALANCE, "what is it|help", "help", "your opening hours"]);
    assert_eq!(sure(&classifier, "What is it?", false), Some(1));
    assert_eq!(sure(&classifier, "help", false), None);
    assert_eq!(sure(&classifier, "what are your opening hours", false), Some(3));
}

#[test]
fn empty_classes_and_examples_match_nothing() {
    assert_eq!(trained(&[]).rank("balance", true), []);
    assert_eq!(trained(&[""]).rank("balance", true), []);
    assert_eq!(sure(&trained(&["?"]), "!", true), None);
}

#[test]
fn an_embedding_finds_a_class_without_a_shared_word_and_cannot_overrule_an_example() {
    let classes = [BALANCE, LOST].map(|of| Vec::from_iter(of.split('|').map(str::to_owned)));
    // One direction for each class, one for the background, and one for what is far from all.
    let along = |axis| Embedding::new(&[0, 1, 2, 3].map(|of| f32::from(of == axis))).unwrap();
    let axis = |text: &String| classes.iter().position(|of| of.contains(text)).unwrap_or(2);
    let texts = Classifier::texts_to_embed(&classes).into_iter();
    let embeddings = texts.map(|text| (text.clone(), along(axis(&text)))).collect();
    let classifier = Classifier::train_with(&classes, &embeddings);
    let best = |text, axis| classifier.rank_with((text, Some(&along(axis))), false)[0];

    assert_eq!(sure(&Classifier::train(&classes), "pickpocketed", false), None);
    let meant = best("pickpocketed", 1);
    assert!(meant.class == 1 && meant.score >= SURE, "{meant:?}");
    assert!(best("pickpocketed", 3).score < POSSIBLE);
    assert_eq!(best("check my balance", 1).class, 0);
}

#[test]
fn a_large_bot_embeds_a_share_of_each_class() {
    let class = |name| Vec::from_iter((0..5_000).map(|at| format!("{name} {at}")));
    let texts = Classifier::texts_to_embed(&[class("a"), class("b"), vec!["c".to_owned()]]);
    assert!(
        texts.len() < 2_500
            && ["a 0", "b 4998", "c"].iter().all(|of| texts.contains(&of.to_string()))
    );
}
