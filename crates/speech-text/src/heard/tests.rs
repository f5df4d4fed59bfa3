//! What a text chooses, which number it gives, and what is masked.

use super::digits::{Masker, mask_lines, read};
use super::phrases::{Candidate, Found, Menu};
use super::{Language, clean, says_nothing};

fn menu(phrases: &str) -> Menu {
    Menu::new(phrases.split('|').map(str::to_owned).collect()).unwrap()
}

fn assert_chooses(phrases: &str, cases: &[(&str, Option<&str>)]) {
    let menu = menu(phrases);
    let chosen = cases.iter().map(|(text, _)| match menu.find(text, false) {
        Found::Phrase(phrase) => (*text, Some(phrase)),
        Found::Unclear | Found::Nothing => (*text, None),
    });
    assert_eq!(chosen.collect::<Vec<_>>(), cases);
}

#[test]
fn a_phrase_is_found_inside_a_sentence_and_by_its_sound() {
    assert_chooses(
        "天气|股票|转人工|九号线|weather|share prices|a person",
        &[
            ("帮我查一下天气吧", Some("天气")),
            ("骨漂", Some("股票")),
            ("我要赚人工。", Some("转人工")),
            ("请帮我战人共", Some("转人工")),
            ("9号线", Some("九号线")),
            ("六号线", None),
            ("今天其实没事", None),
            ("What's the Weather like?", Some("weather")),
            ("The share price, please.", Some("share prices")),
            ("It is a personal matter", None),
        ],
    );
}

#[test]
fn a_negated_phrase_or_two_phrases_choose_nothing() {
    assert_chooses(
        "天气|股票|挂机|weather|news|hang up",
        &[
            ("不要挂机", None),
            ("不要天气要股票", Some("股票")),
            ("能不能查天气", Some("天气")),
            ("天气和股票", None),
            ("Please don't hang up", None),
            ("Not the weather, the news.", Some("news")),
            ("weather or news", None),
        ],
    );
}

#[test]
fn a_wish_for_a_person_survives_being_misheard_as_a_refusal() {
    assert_chooses(
        "转人工|人工服务",
        &[
            ("不要转人工", Some("转人工")),
            ("不要人工服务", Some("人工服务")),
            ("我不要转人工", None),
            ("不用转人工", None),
        ],
    );
}

#[test]
fn yes_and_no_are_not_found_inside_other_words() {
    assert_chooses(
        "是的|对|不是|不对|yes|correct|no|not right|that's right",
        &[
            ("对对对", Some("对")),
            ("不对", Some("不对")),
            ("对不起", None),
            ("对不对", None),
            ("Yes, correct.", Some("yes")),
            ("Yes, that's right.", Some("that's right")),
            ("That's not right.", Some("not right")),
            ("No, that's not right.", Some("not right")),
            ("That is not correct", None),
            ("I have no idea", None),
        ],
    );
}

#[test]
fn a_question_that_mentions_a_phrase_is_no_command() {
    let menu = menu("a person");
    assert_eq!(menu.find("Can I talk to a person, please?", true), Found::Phrase("a person"));
    assert_eq!(menu.find("How does a person apply for a parking permit?", true), Found::Unclear);
}

#[test]
fn only_phrases_of_a_similar_length_are_scored() {
    let menu = menu("news|weather|天气");
    let candidates = menu.candidates("Whether. Whether.", Language::English);
    assert_eq!(Vec::from_iter(candidates.iter().map(Candidate::text)), ["weather", "news"]);
    assert!(menu.candidates("I rang about my bill", Language::English).is_empty());
}

#[test]
fn a_scored_phrase_must_be_probable_or_sound_like_the_text_and_have_no_rival() {
    assert!(menu("a person").candidates("Been hot correct.", Language::English).is_empty());
    let menu = menu("帮助|转账号");
    // The scores are in the order of similarity.
    let choose = |text, scores: [f32; 2], is_likely| {
        Candidate::choose(&menu.candidates(text, Language::Chinese), &scores, is_likely)
    };
    assert_eq!(choose("丹竹", [-4.8, -9.0], true), Some("帮助"));
    assert_eq!(choose("丹竹", [-4.8, -9.0], false), None);
    assert_eq!(choose("丹竹", [-4.8, -4.0], true), None);
    assert_eq!(choose("卓张好", [-6.3, -9.0], true), Some("转账号"));
    assert_eq!(choose("公道", [-9.0, -6.3], true), None);
}

#[test]
fn a_word_that_sounds_different_confirms_nothing_however_probable_a_yes_is() {
    let choose = |phrase, text| {
        let menu = menu(phrase);
        let candidates = menu.candidates(text, Language::of(text));
        Candidate::choose(&candidates, &[-1.0], true).is_some()
    };
    assert!(!choose("正确", "伤害") && !choose("不对", "北京") && !choose("yes", "Six."));
    assert!(choose("正确", "正学") && choose("yes", "Yas."));
    assert!(choose("yes", "Yes absolutely.") && choose("对", "对头"));
}

#[test]
fn two_words_for_yes_need_no_comma() {
    let menu = menu("yes|correct|no|wrong");
    assert_eq!(menu.find("Yes correct.", false), Found::Phrase("yes"));
    assert_eq!(menu.find("Yes no", false), Found::Nothing);
}

#[test]
fn a_card_number_is_masked_although_a_digit_is_heard_as_a_letter() {
    assert_eq!(
        Masker::default().mask("It is 453-I-148, 0343-6467."),
        "It is ***-I-***, ****-6467."
    );
}

#[test]
fn a_menu_has_limits() {
    assert!(Menu::new(vec!["?".to_owned()]).unwrap_err().contains("must have a word"));
    assert!(Menu::new(vec!["a".to_owned(); 1_001]).unwrap_err().contains("the limit is 1000"));
}

#[test]
fn numbers_are_read_digit_by_digit() {
    for (text, number) in [
        ("4, 7, 2-9.", Some("4729")),
        ("It's double five oh twenty-one", Some("55021")),
        ("幺三八，三个零，二十五", Some("13800025")),
        ("one to three for five", Some("12345")),
        ("One moment", None),
        ("12, no, 13", None),
        ("two hundred", None),
        ("Oh.", None),
    ] {
        assert_eq!(read(text).as_deref(), number, "{text}");
    }
}

#[test]
fn card_numbers_are_masked_and_phone_numbers_are_not() {
    let mask = |text| Masker::default().mask(text);
    assert_eq!(mask("It is 4111 1111 1111 1234, ok?"), "It is **** **** **** 1234, ok?");
    assert_eq!(mask("卡号六二二二零二零零一二三四五六七八"), "卡号************五六七八");
    assert_eq!(mask("我的手机是13812345678"), "我的手机是13812345678");
}

#[test]
fn a_card_number_is_followed_from_line_to_line() {
    let lines = ["It is 4111", "2222", "3333", "4444."];
    let mut live = Masker::default();
    assert_eq!(lines.map(|line| live.mask(line)), ["It is ****", "****", "****", "****."]);
    let mut answers = Masker::of_answers();
    assert_eq!(lines.map(|line| answers.mask(line)), ["It is 4111", "2222", "****", "****."]);
    assert_eq!(mask_lines(&lines), ["It is ****", "****", "****", "4444."]);
}

#[test]
fn a_live_line_shows_other_numbers_but_not_the_beginning_of_a_card() {
    let mask = |text| Masker::default().mask(text);
    assert_eq!(mask("4111 2222, hold on"), "**** ****, hold on");
    assert_eq!(mask("My card number is 41"), "My card number is **");
    assert_eq!(mask("卡号是六二二二"), "卡号是****");
    for text in [
        "My order is 4729",
        "订单号是4729",
        "415 555 0100",
        "It is 350",
        "In 2027",
        "一三八零",
        "ETC卡号4701",
    ] {
        assert_eq!(mask(text), text);
    }
}

#[test]
fn emotions_and_descriptions_are_removed() {
    assert_eq!(clean("<|zh|><|ANGRY|>轉人工😡"), "转人工");
    assert_eq!(clean("[music] Hello (laughs)\nthere"), "Hello there");
    assert!(["", "Mhm.", "嗯，啊", "Thanks for watching!"].into_iter().all(says_nothing));
    assert!(!says_nothing("Uh, no."));
}

/// The texts in which a bot with these phrases finds one, or finds none.
fn where_found<'a>(is_found: bool, phrases: &str, texts: &'a str) -> Vec<&'a str> {
    let menu = menu(phrases);
    texts
        .split('|')
        .filter(|text| matches!(menu.find(text, true), Found::Phrase(_)) == is_found)
        .collect()
}

#[test]
fn only_a_clear_goodbye_is_one() {
    let phrases = "没有了|不用了|没问题了|再见|no thanks|that's all|nothing else|goodbye";
    let clear = "没有了|好的，没有了，谢谢，再见|嗯，不用了谢谢你|No, thanks.|That's all, thank you very much. Goodbye!";
    assert_eq!(where_found(false, phrases, clear), [""; 0]);
    let other = "我的卡没有了|钱没有了|我的没有了|没有了吗|这个卡我不用了|没油了|在建|那个号码不用了|Nothing else works|\
                 That's all wrong|That's all?|That's all I get|No thanks to you|Don't say goodbye";
    assert_eq!(where_found(true, phrases, other), [""; 0]);
    for misheard in ["卡没了", "嗯", ""] {
        assert!(menu(phrases).candidates(misheard, Language::Chinese).is_empty(), "{misheard}");
    }
}

#[test]
fn a_request_for_a_person_counts_anywhere_in_a_sentence() {
    let requests = "别说了赶紧给我转人工|别废话赚人工|听不懂转人工|怎么还不给我转人工|能不能找个人跟我说|扣了两次钱我要人工|\
                    发票开不了我要找客服|不要机器人我要真人|救命|快叫救护车|This is useless. Operator!|\
                    I was charged twice and need to speak with somebody about it|That didn't help get me a human now|\
                    Why won't you let me talk to an agent|My wife is hurt, send an ambulance";
    assert_eq!(where_found(false, "转人工|a person", requests), [""; 0]);
    let other = "别给我转人工|不需要转人工|我要人工智能的资料|客服电话是多少|可以转给别人吗|怎么修改联系人|I don't want to talk to a person|\
                 I need an operator licence|The agent was rude|I need someone to fix the road|I don't need an ambulance|\
                 Can I stop in the emergency lane|Can I transfer my card to someone";
    assert_eq!(where_found(true, "转人工|a person", other), [""; 0]);
    assert_chooses(
        "在线客服|天气|不对|别再打|转人工|客服",
        &[
            ("我要找在线客服", Some("在线客服")),
            ("天气查错了，转人工", Some("转人工")),
            ("不对，我要真人", Some("转人工")),
            ("别再打了，我要报警", Some("别再打")),
        ],
    );
}
