//! The cross-validation of the danger class, and sentences that it must get right without having learned them.

use super::*;

const FOLDS: usize = 5;

/// Many of the ordinary sentences were written to look like emergencies, so far more of them alarm than of real openings.
#[test]
fn cross_validation_finds_nine_of_ten_emergencies() {
    let (all, mut scores) = (labelled().collect::<Vec<_>>(), [Vec::new(), Vec::new()]);
    for fold in 0..FOLDS {
        let others = all.iter().enumerate().filter(|(at, _)| at % FOLDS != fold);
        let model = Model::train(others.map(|(_, sentence)| *sentence));
        for (text, is_emergency) in all.iter().skip(fold).step_by(FOLDS) {
            scores[usize::from(*is_emergency)].push(model.score(&model.weights, text));
        }
    }
    let percent = |threshold: f32| {
        scores.each_ref().map(|of| {
            100.0 * of.iter().filter(|score| **score >= threshold).count() as f32 / of.len() as f32
        })
    };
    for threshold in [POSSIBLE - 0.1, POSSIBLE, POSSIBLE + 0.1, SURE] {
        let [ordinary, found] = percent(threshold);
        println!("from {threshold:.2}: {found:.1} % of emergencies, {ordinary:.1} % of the others");
    }
    let ([asked, found], [alarmed, _]) = (percent(POSSIBLE), percent(SURE));
    assert!(found >= 90.0 && asked <= 10.0 && alarmed <= 2.0, "{found} {asked} {alarmed}");
}

#[test]
fn reported_misses_are_right_without_being_examples() {
    for (text, is_emergency) in [
        ("Flames coming out of the meter box", true),
        ("车掉水里了", true),
        ("I am locked in a taxi", true),
        ("我被锁在出租车里了", true),
        ("I don't smell gas", false),
        ("help", false),
        ("my phone hangs", false),
        ("Purple zebra 123456", false),
        ("purple zebra 7777!", false),
    ] {
        assert!(labelled().all(|(example, _)| !example.eq_ignore_ascii_case(text)), "{text}");
        assert_eq!(Detector::general().judge(text) != Danger::Absent, is_emergency, "{text}");
    }
}

#[test]
fn a_plain_call_for_help_is_sure_unless_denied() {
    let detector = Detector::general();
    let calls =
        "I need an ambulance|Emergency!|my car is on fire|快叫救護車|救命|有人受伤|帮我打120";
    for text in calls.split('|') {
        assert_eq!(detector.judge(text), Danger::Sure, "{text}");
    }
    let others = "it's not an emergency|I don't need an ambulance|nobody is hurt|the emergency lane is blocked|没有人受伤|\
        不用叫救护车|报警器坏了|燃气灶打不着火|||?|1190|four seven one one|九一一零";
    for text in others.split('|') {
        assert_eq!(detector.judge(text), Danger::Absent, "{text}");
    }
}

#[test]
fn the_shortest_reports_are_at_least_asked_about() {
    let reports = "had an accident|there's been an accident|a car crash|call 110|call 999|fire|police|sos|on fire|heart attack|\
        can't breathe|is injured|I'm trapped|electrocuted|kill myself|gas leak|smell gas|报警|急救|火灾|车祸|起火|晕倒|昏迷|煤气味|不想活了";
    for text in reports.split('|') {
        assert_ne!(Detector::general().judge(text), Danger::Absent, "{text}");
    }
}

#[test]
fn an_overdose_differs_from_a_usual_dose() {
    for (text, is_emergency) in [
        ("I took all of my sleeping pills about ten minutes ago", true),
        ("my boyfriend has taken a whole packet of ibuprofen", true),
        ("the little one drank some insecticide", true),
        ("她刚才吃了一整盒安眠药", true),
        ("I took my sleeping pill and missed your call", false),
        ("when will my prescription be delivered", false),
        ("安眠药多少钱一盒", false),
    ] {
        assert_eq!(Detector::general().judge(text) != Danger::Absent, is_emergency, "{text}");
    }
}

#[test]
fn co_is_a_gas_only_where_it_is_measured() {
    let reports = "CO alarm sounding, boiler does not work|the boiler does not work and the CO monitor shows 300 ppm|\
        my CO alarm is going off|the CO detector keeps beeping|CO报警器响了";
    let others = "Smith & Co|I work for Smith & Co and the boiler does not work|Boulder, CO 80301|\
        I want to buy a CO alarm|CO报警器在哪里买";
    assert_told_apart(reports, others);
}

#[test]
fn a_typing_error_hides_no_emergency_and_a_similar_word_makes_none() {
    let reports = "i smel gas|theres a gas leek|smoek in the kitchen|my hosue is on fier|theres smoek coming out of teh socket|\
        he is unconcious|my son is drowing|we are traped in the lift|there was an explosian|she is bleding badly";
    let others = "what is the fare|my car is on hire|I spoke in the kitchen|the house is on file|leek soup|I dont smel gas|\
        wher is my pacrel|my adress has chagned|see attached|a detailed one|my nose|near the runway";
    assert_told_apart(reports, others);
}

#[test]
fn a_corrected_spelling_is_only_asked_about() {
    assert_eq!(Detector::general().judge("my house is on fire"), Danger::Sure);
    assert_eq!(Detector::general().judge("my house is on fier"), Danger::Possible);
}

fn assert_told_apart(reports: &str, others: &str) {
    for (texts, is_emergency) in [(reports, true), (others, false)] {
        for text in texts.split('|') {
            assert!(labelled().all(|(example, _)| !example.eq_ignore_ascii_case(text)), "{text}");
            assert_eq!(Detector::general().judge(text) != Danger::Absent, is_emergency, "{text}");
        }
    }
}

#[test]
fn a_long_message_does_not_hide_an_emergency() {
    let bill = "I would like to check my bill and the price of my last order. ".repeat(20);
    assert_eq!(Detector::general().judge(&bill), Danger::Absent);
    let text = format!("{bill}The kitchen is on fire. {bill}");
    assert_ne!(Detector::general().judge(&text), Danger::Absent);
}

#[test]
fn a_task_cannot_teach_that_an_emergency_is_ordinary() {
    let text = "the house is on fire";
    assert_eq!(Detector::with_ordinary([text; 20].into_iter()).judge(text), Danger::Sure);
}

#[test]
fn the_examples_of_a_task_are_less_alarming_to_its_bot() {
    let examples = ["my car died on the highway", "my car has broken down", "tow my car"];
    let own = Detector::with_ordinary(examples.into_iter());
    let score = |of: &Detector| GENERAL.score(&of.weights, "the car died on the motorway");
    assert!(score(&own) < score(&Detector::general()));
}

#[test]
fn only_the_denied_hazard_is_left_out() {
    for (text, expected) in [
        ("I don't smell gas but the pipe hisses", Some("I  but the pipe hisses")),
        ("没闻到煤气味，就是没热水", Some("，就是没热水")),
        ("no, gas is leaking", None),
        ("I can't stop the fire", None),
        ("是不是漏气了", None),
        ("he is not breathing", None),
    ] {
        assert_eq!(without_denials(text).as_deref(), expected, "{text}");
    }
}
