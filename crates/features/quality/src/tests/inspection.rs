//! Each kind of check, and what becomes of findings.

use serde_json::{Value, json};
use tandem_center::{Cdr, Side};
use tandem_conversations::Conversations;
use tandem_host::language_model::ModelError;
use tandem_protocol::scope::Scope;
use tandem_work_orders::Orders;

use super::{Centre, START, call, name, rule, talk};
use crate::activity::Detector;
use crate::checks::Verdict;
use crate::contact::{Contact, ContactKind};
use crate::finding::Inspection;
use crate::phrases::Matching::{Lenient, Sound, Spelling};
use crate::phrases::Words;
use crate::worker::{Inspector, pending};
use crate::{Quality, errors, model, trial};

const NONE: [&str; 0] = [];

#[test]
fn phrases_match_by_words_and_chinese_by_sound() {
    // Whether it is found by spelling, by sound and leniently.
    let cases = [
        ("I DON’T know, sir", "do not know", [true; 3]),
        ("a classic", "ass", [false; 3]),
        ("这个我不知道。", "不知道", [true; 3]),
        ("这个我不资到", "不知道", [false, true, true]),
        ("我要头诉", "投诉", [false, true, true]),
        ("我要偷速", "投诉", [false, false, true]),
        ("很高兴给您服务", "很高兴为您服务", [false, false, true]),
        ("thanks for your call", "thank you for calling", [false; 3]),
        ("办理ＥＴＣ卡", "etc卡", [true; 3]),
    ];
    for (said, phrase, expected) in cases {
        let found =
            [Spelling, Sound, Lenient].map(|how| Words::of(said).has(&Words::of(phrase), how));
        assert_eq!(found, expected, "{phrase} in {said}");
    }
}

#[test]
fn checks_of_words_find_their_line_and_an_omission_needs_the_whole_text() {
    let rules = [
        rule("agent-says", &["不知道", "shut up"], 0),
        rule("customer-says", &["lawyer"], 0),
        rule("never-says", &["recorded"], 0),
        rule("no-greeting", &["hello"], 0),
        rule("no-closing", &["goodbye"], 0),
        rule("speed", &[], 30),
    ];
    let mut centre = Centre::with(json!({ "rules": rules }));
    centre.hears(1, (0, 3, "Goodbye"));
    [1, 2].into_iter().for_each(|number| centre.ends(call(number, "ana")));
    assert_eq!(centre.inspects(), NONE);
    let bad = [
        (0, 3, "Goodbye"),
        (4, 5, "> My lawyer, hello"),
        (6, 9, "Yes"),
        (10, 13, "我不资到"),
        (14, 17, "Hello"),
    ];
    centre.transcribes(1, &bad);
    centre.transcribes(
        2,
        &[(0, 9, "Hello, recorded"), (10, 11, "> Shut up"), (12, 19, "Lawyer? Goodbye")],
    );
    let expected = [
        "1 agent-says ana 10-13 不知道",
        "1 customer-says ana 4-5 lawyer",
        "1 never-says ana 0-3",
        "1 no-greeting ana 0-3",
        "1 no-closing ana 14-17",
        "1 speed ana 10-13 35/min",
    ];
    assert_eq!(centre.inspects(), expected);
    centre.ends(call(3, "ana"));
    let [rule, _] = [0, 1].map(|at| serde_json::from_value(rules[at].clone()).unwrap());
    let tried = [Scope::Everybody, Scope::own("ben")]
        .map(|scope| trial::run(&centre.db, &rule, &scope, 0).unwrap());
    assert_eq!(tried.map(|of| (of.tried, of.unchecked, of.found)), [(3, 1, 1), (0, 0, 0)]);
}

#[test]
fn checks_of_events_need_no_transcript_and_name_the_right_agent() {
    let rules =
        [rule("long-hold", &[], 20), rule("transfers", &[], 1), rule("agent-hangs-up", &[], 10)];
    let mut centre = Centre::with(json!({ "rules": rules }));
    let text = "INSERT INTO stint VALUES (0, 'ana', 'held', NULL, ?1, ?2, ?2 + ?3)";
    for (number, length_ms) in [(1, 20_000), (2, 19_999)] {
        centre.db.execute(text, (name(number), START + 5_000, length_ms)).unwrap();
    }
    let segments = vec![talk("ana", 0, 50), talk("ben", 52, 60)];
    centre.ends(Cdr { segments, transfers: 1, ended_by: Side::Agent, ..call(1, "ben") });
    centre.ends(Cdr { ended_by: Side::Agent, ..call(2, "ana") });
    assert_eq!(
        centre.inspects(),
        [
            "1 long-hold ana 5-25 20 s",
            "1 transfers ana 50-50 1 ×",
            "1 agent-hangs-up ben 55-60 8 s"
        ]
    );
}

/// A minute at 1 kHz, with faint noise, in which each channel is loud during these seconds.
fn audio(voices: [&[(i64, i64)]; 2]) -> Detector {
    let sample = |ms: i64| {
        let [[a, b], [c, d]] = voices.map(|spans| {
            let level: i16 = if spans.iter().any(|(from, to)| (*from..*to).contains(&(ms / 1_000)))
            {
                3_000
            } else {
                40
            };
            (if ms % 2 == 0 { level } else { -level }).to_le_bytes()
        });
        [a, b, c, d]
    };
    let mut detector = Detector::new(1_000, START);
    Vec::from_iter((0..60_000).map(sample)).chunks(777).for_each(|part| detector.take(part));
    detector
}

#[test]
fn silence_and_talking_over_are_found_in_the_audio_except_on_hold_and_in_pauses() {
    let mut centre =
        Centre::with(json!({ "rules": [rule("silence", &[], 15), rule("talk-over", &[], 3)] }));
    let text = "INSERT INTO stint VALUES (0, 'ana', 'held', NULL, ?1, ?2 + 20000, ?2 + 35000)";
    centre.db.execute(text, (name(2), START)).unwrap();
    let notes = json!([
        [START + 20_000, 1, "ana pauses the recording"],
        [START + 35_000, 2, "ana resumes the recording"]
    ]);
    centre
        .db
        .execute("INSERT INTO timelines VALUES (?1, 0, ?2, 0, x'')", [name(3), notes.to_string()])
        .unwrap();
    (1..=3).for_each(|number| centre.ends(call(number, "ana")));
    assert_eq!(centre.inspects(), NONE);
    centre.now += 3_000;
    let slow = pending(&centre.db, true, centre.now, 9).unwrap();
    // In an outbound call the channels are the other way round, and it is the customer who interrupts.
    let read = slow.into_iter().zip([false, true, true]).map(|(blank, is_outbound)| {
        let activity = audio([&[(0, 10), (40, 60)], &[(6, 15)]]).finish(START, is_outbound);
        Inspection { activity: Some(activity), again: vec![(false, 0)], ..blank }
    });
    centre.does::<Quality>("", json!({ "inspected": Vec::from_iter(read) })).unwrap();
    assert_eq!(centre.inspects(), ["1 silence ana 15-40 25 s", "1 talk-over ana 6-10 4 s"]);
    assert_eq!(centre.texts("SELECT contact FROM quality_pending"), NONE);
}

#[test]
fn a_promised_order_has_ten_minutes() {
    let mut centre =
        Centre::with(json!({ "rules": [rule("promised-order", &["open a ticket"], 0)] }));
    for number in [1, 2] {
        centre.ends(call(number, "ana"));
        centre.transcribes(number, &[(5, 8, "I'll open a ticket")]);
    }
    assert_eq!(centre.inspects(), NONE);
    let order = json!({ "type": "repair", "text": "It leaks", "reporter": { "call": name(2) } });
    centre.does::<Orders>("ana", json!({ "open": { "source": "desk", "order": order } })).unwrap();
    centre.now = START + 660_000;
    assert_eq!(centre.inspects(), ["1 promised-order ana 5-8 open a ticket"]);
}

#[test]
fn a_slow_inspection_does_not_put_off_a_newer_change() {
    let mut centre = Centre::with(json!({ "rules": [rule("silence", &[], 15)] }));
    centre.ends(call(1, "ana"));
    centre.inspects();
    let slow = pending(&centre.db, true, i64::MAX, 1).unwrap().remove(0);
    centre.transcribes(1, &[(0, 40, "Hello")]);
    let later = Inspection { again: vec![(false, START + 660_000)], ..slow };
    centre.does::<Quality>("", json!({ "inspected": [later] })).unwrap();
    assert_eq!(centre.inspects(), ["1 silence ana 40-60 20 s"]);
}

#[test]
fn a_live_finding_alerts_once_and_a_better_transcript_withdraws_it_unless_it_was_decided() {
    let mut alerting = rule("customer-says", &["lawyer"], 0);
    alerting["alerts"] = true.into();
    let mut centre =
        Centre::with(json!({ "rules": [alerting, rule("agent-says", &["hello"], 0)] }));
    for number in [1, 2] {
        centre.hears(number, (0, 1, "Hello"));
        centre.hears(number, (2, 3, "> My lawyer"));
    }
    let (stale, live) =
        (centre.looks(), ["1 customer-says ana 2-3 lawyer", "2 customer-says ana 2-3 lawyer"]);
    assert_eq!(centre.inspects(), live);
    centre.hears(1, (4, 5, "> Yes, my lawyer"));
    assert_eq!(centre.inspects(), live);
    let decide = |is_right: bool| json!({ "decide": { "finding": 2, "decision": { "is_right": is_right } } });
    assert_eq!(
        centre.does::<Quality>("ana", decide(false)),
        Err(errors::quality_review_not_yours())
    );
    centre.does::<Quality>("sue", decide(false)).unwrap();
    for number in [1, 2] {
        centre.ends(call(number, "ana"));
        centre.transcribes(number, &[(2, 3, "> My lower bill")]);
    }
    assert_eq!(centre.inspects(), live[1..]);
    centre.does::<Quality>("", json!({ "inspected": stale })).unwrap();
    assert_eq!(
        centre.texts("SELECT state || ' ' || queue FROM quality_finding"),
        ["overruled support"]
    );
    let told =
        centre.texts("SELECT what || (audience ->> 'asked') FROM news WHERE subject = 'quality'");
    assert_eq!(
        told,
        ["set-up[]", r#"found["sam","sue"]"#, r#"found["sam","sue"]"#, "decided[]", "withdrawn[]"]
    );
}

#[test]
fn a_live_finding_alerts_the_lead_before_the_agent_has_spoken() {
    let mut alerting = rule("customer-says", &["lawyer"], 0);
    alerting["alerts"] = true.into();
    let mut centre = Centre::with(json!({ "rules": [alerting] }));
    centre.hears(1, (0, 1, "> My lawyer"));
    let leads =
        [("sue", "ben"), ("sam", "ana")].map(|(lead, of)| (lead.to_owned(), Scope::own(of)));
    let inspector = Inspector::new(&centre.db, leads.into(), centre.now).unwrap();
    let live = [(name(1), ("support".to_owned(), vec!["ben".to_owned()]))].into();
    let due = pending(&centre.db, false, centre.now, 9).unwrap();
    let done = inspector.batch(&centre.db, due, &live).unwrap();
    centre.does::<Quality>("", json!({ "inspected": done })).unwrap();
    assert_eq!(centre.inspects(), ["1 customer-says ben 0-1 lawyer"]);
    assert_eq!(
        centre.texts("SELECT audience ->> 'asked' FROM news WHERE what = 'found'"),
        [r#"["sue"]"#]
    );
}

#[test]
fn conversations_and_orders_are_inspected_by_spelling_when_they_close() {
    let mut rude = rule("agent-says", &["不知道"], 0);
    rude["kinds"] = json!(["conversation", "order"]);
    let mut centre = Centre::with(json!({ "rules": [rude] }));
    for (number, text) in [(1, "不资到"), (2, "不知道")] {
        let message = json!({ "message": { "id": text, "from": text, "text": "不知道" } });
        centre
            .does::<Conversations>("", json!({ "hear": { "channel": "chat", "news": [message] } }))
            .unwrap();
        for act in [
            json!({ "verb": "take" }),
            json!({ "verb": "say", "seen": 99, "text": text, "closes": true }),
        ] {
            centre
                .does::<Conversations>("ana", json!({ "act": { "number": number, "act": act } }))
                .unwrap();
        }
    }
    let order = json!({ "type": "repair", "text": "When?", "answer": "我不知道" });
    centre.does::<Orders>("ben", json!({ "open": { "source": "desk", "order": order } })).unwrap();
    assert_eq!(
        centre.inspects(),
        ["2 agent-says ana 61-61 不知道", "1 agent-says ben 61-61 不知道"]
    );
}

#[test]
fn a_models_yes_counts_only_with_a_quotation_that_exists() {
    let mut centre = Centre::with(json!({}));
    centre.ends(call(1, "ana"));
    centre.transcribes(1, &[(0, 1, "Hello"), (2, 4, "I promise you a full refund.")]);
    let contact = Contact::load(&centre.db, ContactKind::Call, &name(1)).unwrap().unwrap();
    let answers = [
        (
            "```json\n{\"yes\": true, \"quote\": \"Agent: I promise you a FULL refund\"}\n```",
            "at 2000",
        ),
        (r#"{"yes": false}"#, "passed"),
        (r#"{"yes": true, "quote": "You get your money back"}"#, "quote-not-found"),
        (r#"{"yes": true, "quote": "you"}"#, "quote-not-found"),
        ("} Yes {", "model-failed"),
    ];
    for (answer, expected) in answers {
        let verdict = match model::checked(&contact, answer) {
            Verdict::Found(evidence) if evidence.is_unclear => evidence.detail,
            Verdict::Found(evidence) => format!("at {}", evidence.from - START),
            other @ (Verdict::Passed | Verdict::Unchecked | Verdict::Later(_)) => {
                format!("{other:?}").to_lowercase()
            }
        };
        assert_eq!(verdict, expected, "{answer}");
    }
}

#[tokio::test]
async fn a_busy_model_is_asked_again_when_it_says_and_only_what_is_still_open() {
    let mut centre = Centre::with(json!({}));
    centre.ends(call(1, "ana"));
    centre.transcribes(1, &[(0, 1, "Hello")]);
    let contact = Contact::load(&centre.db, ContactKind::Call, &name(1)).unwrap().unwrap();
    let (ended, mut questions) = (contact.ended.unwrap(), model::Questions::default());
    let busy = |seconds: Option<u64>| {
        let retry_after = seconds.map(std::time::Duration::from_secs);
        Err(ModelError::Unavailable { why: "429".to_owned(), retry_after })
    };
    let passes = || Ok(Verdict::Passed);
    let [waits, fails] = ["model-waiting", "model-failed"].map(|why| model::unclear(&contact, why));
    for (second, question, answer, verdict, again) in [
        (0, "a", passes(), &Verdict::Passed, None),
        (0, "b", busy(Some(90)), &waits, Some(90)),
        // The model is not asked during its pause, nor for what it has answered.
        (1, "c", passes(), &waits, Some(90)),
        (90, "a", busy(None), &Verdict::Passed, None),
        (90, "b", passes(), &Verdict::Passed, None),
        (400, "c", busy(None), &waits, Some(500)),
        (500, "d", Err(ModelError::Unusable("400".to_owned())), &fails, None),
        (3 * 86_400, "c", busy(None), &fails, None),
    ] {
        let at = |second: i64| ended + second * 1_000;
        let decided = questions.decide(question, &contact, || at(second), async { answer }).await;
        assert_eq!(decided, (verdict.clone(), again.map(at)), "{question} at {second}");
    }
}

#[test]
fn a_rule_that_cannot_work_is_refused() {
    let mut centre = Centre::with(json!({}));
    let mut of_orders = rule("silence", &[], 5);
    of_orders["kinds"] = json!(["order"]);
    let refusals: [(Value, _); 4] = [
        (rule("agent-says", &["?!"], 0), errors::quality_rule_needs_phrases("agent-says")),
        (rule("silence", &[], 0), errors::quality_rule_needs_limit("silence", 3_600)),
        (of_orders, errors::quality_rule_only_calls("silence")),
        (rule("question", &[], 0), errors::quality_text_missing()),
    ];
    for (rule, refusal) in refusals {
        assert_eq!(centre.sets_up(json!({ "rules": [rule] })), Err(refusal));
    }
    assert_eq!(centre.sets_up(json!({ "version": 0 })), Err(errors::quality_setup_changed()));
}
