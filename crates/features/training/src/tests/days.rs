//! What single people do, and what they may not.

use super::super::attempt::SittingState;
use super::super::items::{Exam, ExamBank};
use super::super::{analysis, bank, setup};
use super::*;
use tandem_center::Record;
use tandem_protocol::scope::Scope;

#[test]
fn a_late_repetition_leaves_the_later_answer_and_the_deadline_hands_in_once() {
    let mut school = School::with(&json!({ "shuffles": false }));
    let sitting = school.starts("ana");
    let says =
        |order: i64, text: &str| answers(sitting, 3, &json!({ "order": order, "text": text }));
    assert_eq!(
        [5, 9, 5].map(|order| school.does("ana", says(order, &format!("第{order}")))),
        [5, 9, 9]
    );
    school.is_refused("ana", says(9, "Other"), "has this order");
    assert_eq!(school.starts("ana"), sitting, "a second window goes on");
    school.is_refused("ben", says(10, "Mine"), "you have no sitting");

    school.now += 10 * MINUTE;
    school.is_refused("ana", says(10, "Before the deadline has fired"), "is over");
    assert_eq!([school.waits(5), school.waits(5)], [1, 0]);
    assert_eq!(school.does("ana", says(9, "第9")), 9);
    school.does("ana", json!({ "do": "hand-in", "sitting": sitting }));
    let SittingPaper { sitting, questions, .. } = school.paper("ana", sitting);
    assert_eq!((sitting.state, sitting.handed_in), (SittingState::Marking, Some(sitting.ends)));
    assert_eq!(questions[3].answer.text, "第9");
}

#[test]
fn nothing_that_is_right_reaches_who_sits_be_it_a_trainer() {
    let mut school = School::with(&json!({ "shuffles": false }));
    for who in ["ana", "sue"] {
        let sitting = school.starts(who);
        let during = json!([json!(school.paper(who, sitting)), json!(school.file(who))]);
        school.does(who, json!({ "do": "hand-in", "sitting": sitting }));
        let seen = json!([during, school.paper(who, sitting), school.file(who)]).to_string();
        assert!(["right", "Secret", "got"].iter().all(|word| !seen.contains(word)), "{seen}");
        assert_eq!(
            school.paper("sam", sitting).questions[0].key.as_ref().unwrap().explanation,
            "Secret"
        );
        assert!(paper::read(&school.from, ("ben", role("ben").into()), sitting).unwrap().is_none());
    }
    school.is_refused("sue", marks(2, 0, 1.0), "another trainer");
    school.is_refused("ben", marks(1, 0, 1.0), "your role");
}

#[test]
fn a_paper_stays_as_it_was_drawn_whatever_trainers_change() {
    let mut school = School::with(&json!({}));
    let sitting = school.starts("ana");
    let before = json!(school.paper("ana", sitting));
    let other = json!({ "kind": "true-false", "text": "New?", "right": [1] });
    let change = json!({ "do": "save-question", "bank": BANK, "number": 1, "version": 1, "question": other });
    school.does("sue", change.clone());
    school.is_refused("sam", change, "somebody else has changed");
    school.is_refused("sue", json!({ "do": "remove", "number": BANK }), "the exam “Tolls” needs");
    for number in [EXAM, BANK] {
        school.does("sue", json!({ "do": "remove", "number": number }));
    }
    assert_eq!(json!(school.paper("ana", sitting)), before);
    school.waits(10 * MINUTE);
    assert_eq!(school.paper("ana", sitting).sitting.score, Some(0.0));
}

#[test]
fn papers_differ_and_a_bank_keeps_enough_for_them() {
    let mut school = School::with(&json!({ "parts": [{ "bank": BANK, "count": 3 }] }));
    let mut first = |who: usize| {
        let sitting = school.starts(&format!("a{who}"));
        let questions = school.paper("sue", sitting).questions;
        let texts: std::collections::BTreeSet<_> = questions.iter().map(|of| &of.text).collect();
        assert_eq!((texts.len(), questions.len()), (3, 3));
        (questions[0].text.clone(), questions[0].options.clone())
    };
    assert!((0..40).map(&mut first).collect::<std::collections::BTreeSet<_>>().len() > 8);
    let removes = |number: i64| json!({ "do": "remove-question", "bank": BANK, "number": number });
    school.does("sue", removes(1));
    school.is_refused("sue", removes(2), "needs 3 from “Tolls”, not 2");
    assert_eq!(bank::read(&school.from, BANK).unwrap().unwrap().len(), 3);
}

#[test]
fn a_text_waits_for_a_person_whose_correction_takes_the_certificate_back() {
    let mut school = School::with(&json!({ "pass_percent": 75, "shuffles": false }));
    let sitting = school.starts("ana");
    school.knows("ana", sitting);
    school.does("ana", answers(sitting, 3, &json!({ "order": 1, "text": "Because." })));
    school.is_refused("sue", marks(sitting, 3, 2.0), "not handed in");
    school.does("ana", json!({ "do": "hand-in", "sitting": sitting }));
    school.is_refused("ana", json!({ "do": "start", "exam": EXAM }), "not marked yet");
    let to_mark = |scope| setup::read(&school.from, &scope).unwrap().to_mark.len();
    assert_eq!([Scope::Everybody, Scope::own("nobody")].map(to_mark), [1, 0]);
    school.is_refused("sue", marks(sitting, 3, 4.5), "0 to 4 points");
    school.does("sue", marks(sitting, 3, 2.0));
    assert_eq!(school.certified(), json!({ "ana": ["tolls"] }), "6 of 8 are 75 %");
    assert_eq!(school.paper("ana", sitting).questions[3].comment, "Short.");
    school.does("sam", marks(sitting, 3, 1.5));
    assert_eq!((school.certified(), school.waits(200 * DAY_MS)), (json!({}), 0));
}

#[test]
fn attempts_end_and_a_certificate_is_renewed_expires_and_is_revoked() {
    let mut school = School::with(&json!({ "shuffles": false }));
    let start = json!({ "do": "start", "exam": EXAM });
    let [failed, _] = [false; 2].map(|knows| school.sits("ana", knows));
    school.is_refused("ana", start.clone(), "no attempt left");
    school.does("sue", json!({ "do": "give-back", "sitting": failed }));
    school.sits("ana", true);
    school.sits("ben", true);
    school.is_refused("ana", start, "you have passed");
    school.waits(70 * DAY_MS);
    assert_eq!(school.file("ana").exams[0].attempts_left, Some(2));
    let renewed = school.sits("ana", true);
    school.does("sue", json!({ "do": "revoke", "sitting": renewed, "reason": "Copied" }));
    school.does("sue", marks(renewed, 3, 4.0));
    assert_eq!(school.certified(), json!({ "ben": ["tolls"] }), "the earlier one goes, too");
    assert_eq!([school.waits(30 * DAY_MS - 1), school.waits(1)], [0, 1]);
    assert_eq!(school.certified(), json!({}));
}

#[test]
fn a_plan_opens_its_exam_to_a_role_and_to_people_within_its_days() {
    let now = School::new().now;
    let (opens, closes) = (now + DAY_MS, now + DAY_MS + 3 * MINUTE);
    let mut school = School::with(
        &json!({ "for_all": false, "shuffles": false, "opens": opens, "closes": closes }),
    );
    let steps = [7, 8].map(|article| json!({ "article": article, "title": "Fares" }));
    let course = school.makes(&json!({ "course": { "title": "Start", "steps": steps } }));
    let plan = json!({ "title": "New", "roles": ["agent"], "people": ["rui"], "courses": [course], "exams": [EXAM], "due": closes });
    school.makes(&json!({ "plan": plan }));
    let start = json!({ "do": "start", "exam": EXAM });
    school.is_refused("sue", start.clone(), "none of your plans");
    school.is_refused("rui", start.clone(), "not open yet");
    school.waits(DAY_MS);
    let sitting = school.sits("ana", true);
    assert_eq!(school.paper("ana", sitting).sitting.ends, closes);
    for (who, article) in [("ana", 7), ("ana", 8), ("rui", 7), ("rui", 7)] {
        school.does(who, json!({ "do": "read", "course": course, "article": article }));
    }
    school.waits(DAY_MS);
    school.is_refused("rui", start, "has closed");
    let far = |who| {
        school.file(who).plans.iter().map(|of| (of.done, of.steps, of.overdue)).collect::<Vec<_>>()
    };
    assert_eq!(["ana", "rui", "sue"].map(far), [vec![(3, 3, false)], vec![(1, 3, true)], vec![]]);
}

#[test]
fn the_analysis_counts_options_as_the_bank_has_them_however_papers_were_shuffled() {
    let mut school = School::with(
        &json!({ "parts": [{ "bank": BANK, "kind": "many" }, { "bank": BANK, "kind": "one" }] }),
    );
    for (who, knows) in [("a", true), ("b", true), ("c", true), ("d", false)] {
        school.sits(who, knows);
    }
    school.starts("e");
    let found = analysis::read(&school.from, EXAM).unwrap();
    let figures = found.questions.iter().map(|of| (of.asked, of.right, of.blank, &of.chosen[..]));
    assert_eq!(figures.collect::<Vec<_>>(), [(4, 3, 1, &[0, 3, 0][..]), (4, 3, 1, &[3, 0, 3])]);
    assert_eq!(found.sittings.len(), 5);
}

#[test]
fn what_cannot_be_meant_is_refused_with_its_cause() {
    let mut school = School::with(&json!({}));
    for (rules, why) in [
        (json!({ "title": " " }), "title is missing"),
        (json!({ "minutes": 0 }), "1 to 1440"),
        (json!({ "certificate": "热线" }), "like a skill"),
        (json!({ "opens": 5, "closes": 5 }), "closes before"),
        (json!({ "parts": [{ "bank": EXAM }] }), "there is no bank 2"),
        (
            json!({ "parts": [{ "bank": BANK }, { "bank": BANK, "kind": "one" }] }),
            "the same questions",
        ),
    ] {
        school.is_refused("sue", json!({ "do": "save", "thing": exam(&rules) }), why);
    }
    let course = json!({ "course": { "title": "Start", "steps": [{ "article": 7 }] } });
    school.is_refused("sue", json!({ "do": "save", "thing": course }), "there is no article 7");
    let as_bank = json!({ "do": "save", "number": EXAM, "version": 6, "thing": { "bank": { "title": "A" } } });
    school.is_refused("sue", as_bank, "there is no bank");
    let sitting = school.starts("ana");
    school.is_refused("ana", answers(sitting, 4, &json!({ "order": 1 })), "no place 4");
    school.is_refused(
        "ana",
        answers(sitting, 0, &json!({ "order": 1, "chosen": [3] })),
        "no such option",
    );
}

#[test]
fn samples_are_made_once_by_an_administrator() {
    let mut school = School::new();
    let said = |text: &str, options: &[&str]| json!({ "text": text, "options": options, "explanation": "" });
    let samples = json!({
        "title": "热线", "certificate": "hotline", "language": "zh", "articles": { "fares": 7 },
        "questions": [
            { "article": "fares", "kind": "one", "zh": said("哪个？", &["甲", "乙"]), "en": said("Which?", &["a", "b"]), "right": [0] },
            { "article": "fares", "kind": "true-false", "zh": said("对吗？", &["错", "对"]), "right": [0] },
            { "article": "fares", "kind": "text", "en": said("Why?", &[]), "right": [] },
        ],
    });
    let entry = TrainingCommand::Samples(serde_json::from_value(samples).unwrap());
    assert!(school.enters::<Learning>("sue", &entry).is_err());
    let made = [(); 2].map(|()| school.enters::<Learning>("admin", &entry).unwrap().number);
    let exams = setup::every::<Exam>(&school.from).unwrap();
    assert_eq!((made, exams.len()), ([exams[0].number; 2], 1));
    assert_eq!(setup::every::<ExamBank>(&school.from).unwrap().len(), 1);
    let questions = bank::read(&school.from, BANK).unwrap().unwrap();
    assert_eq!((&*questions[0].it.text, &questions[1].it.right), ("哪个？", &[1].into()));
    assert_eq!(school.file("ana").plans[0].steps, 2);
    let sitting = school.does("ana", json!({ "do": "start", "exam": made[0] }));
    assert_eq!(school.paper("ana", sitting).questions.len(), 2);
}

#[test]
fn a_bank_in_use_is_refused_with_only_the_title_of_its_exam_from_version_7_on() {
    let mut school = School::with(&json!({}));
    let reasons = [4, 5, 6, 7].map(|version| {
        let index = school.log.len() as u64 + 1;
        school.log.push((index, vec![Row::encode(&Record::Agreed { version })]));
        school.records.write(&school.log[index as usize - 1..], index).unwrap();
        let error = school.tries("sue", json!({ "do": "remove", "number": BANK })).unwrap_err();
        assert_eq!(error.message, "the exam “Tolls” needs this");
        json!(error.reason)["params"].clone()
    });
    assert_eq!(reasons[2..], [json!({ "user": "the exam “Tolls”" }), json!({ "exam": "Tolls" })]);
}
