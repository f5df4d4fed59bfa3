//! Scores, sampling, who may do what with a review, and what an erasure leaves of it.

use serde_json::{Value, json};
use tandem_center::record::{Segment, SegmentKind};
use tandem_center::{Cdr, QueueId, Side};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::Scope;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;

use super::{Centre, START, call, name, rule, talk};
use crate::card::ScoreCard;
use crate::review::{Review, ReviewState, ReviewsQuery, Viewer};
use crate::{Quality, errors};

/// Its first section weighs 1, with questions of 1 and 3. Its second weighs 3, with one critical question.
fn card() -> Value {
    let manner = json!([{ "text": "Greets", "weight": 1 }, { "text": "Listens", "weight": 3 }]);
    let law = json!([{ "text": "Verifies", "weight": 1, "is_critical": true }]);
    let sections = json!([{ "name": "Manner", "weight": 1, "questions": manner }, { "name": "Law", "weight": 3, "questions": law }]);
    json!({ "name": "Calls", "pass_mark": 85, "sections": sections })
}

impl Centre {
    fn begins(&mut self, agent: &str, reviewers: &[&str]) -> Result<i64, ErrorBody> {
        let (contact, agent, is_calibration) = (name(1), agent.to_owned(), reviewers.len() > 1);
        let review =
            Review { contact, agent, is_calibration, card: 1, began: START, ..Review::default() };
        self.does::<Quality>(
            "sue",
            json!({ "begin": { "review": review, "reviewers": reviewers } }),
        )
    }

    fn steps(&mut self, who: &str, review: i64, step: Value) -> Result<i64, ErrorBody> {
        self.does::<Quality>(who, json!({ "step": { "review": review, "step": step } }))
    }

    /// The numbers and scores that somebody sees, or only of the reviews that wait for them.
    fn shows(&self, person: &str, waiting: bool) -> Vec<(i64, Option<f64>)> {
        let is_supervisor = person.starts_with('s');
        let scope =
            if ["sue", "sam"].contains(&person) { Scope::Everybody } else { Scope::own(person) };
        let viewer = Viewer { person: person.to_owned(), is_supervisor, scope };
        let found = viewer.list(&self.db, ReviewsQuery { waiting, ..ReviewsQuery::default() }, 9);
        found.unwrap().iter().map(|review| (review.number, review.score)).collect()
    }
}

#[test]
fn a_score_follows_weights_critical_questions_and_what_applies() {
    let card: ScoreCard = serde_json::from_value(card()).unwrap();
    let cases = json!([
        [["yes", "yes", "yes"], 100.0],
        [["no", "partly", "yes"], 84.4],
        [["yes", "yes", "partly"], 62.5],
        [["yes", "yes", "no"], 0.0],
        [["no", "yes", "not-applicable"], 75.0],
        [["not-applicable", "partly", "yes"], 87.5],
        [["not-applicable", "not-applicable", "not-applicable"], null],
        [["yes", null, "yes"], null],
        [["yes", "yes"], null],
    ]);
    for (answers, score) in serde_json::from_value::<Vec<(Vec<_>, _)>>(cases).unwrap() {
        assert_eq!(card.score(&answers), score, "{answers:?}");
    }
}

#[test]
fn a_review_keeps_its_cards_version_through_an_appeal_and_each_step_has_its_person() {
    let mut centre = Centre::with(json!({ "cards": [card()] }));
    assert_eq!(centre.begins("sam", &["sam"]), Err(errors::quality_own_work()));
    assert_eq!(centre.begins("ana", &["sam"]), Ok(1));
    assert_eq!(centre.begins("ana", &["sue"]), Err(errors::quality_review_exists(1)));
    let mut lenient = card();
    (lenient["id"], lenient["pass_mark"]) = (1.into(), 50.into());
    for _ in 0..2 {
        centre.sets_up(json!({ "cards": [lenient] })).unwrap();
    }
    assert_eq!(centre.texts("SELECT card || '.' || version FROM quality_card"), ["1.1", "1.2"]);
    assert_eq!(["ana", "sam", "sue"].map(|person| centre.shows(person, true).len()), [0, 1, 0]);
    let submit = json!({ "do": "submit", "answers": ["no", "partly", "yes"] });
    let appeal = json!({ "do": "appeal", "text": "I did greet" });
    let resolve =
        json!({ "do": "resolve", "answers": ["yes", "partly", "yes"], "text": "She did" });
    let (not_yours, moved_on) =
        (Err(errors::quality_review_not_yours()), Err(errors::quality_review_moved_on()));
    assert_eq!(centre.steps("ana", 1, appeal.clone()), moved_on);
    assert_eq!(centre.steps("sue", 1, submit.clone()), not_yours);
    assert_eq!(
        centre.steps("sam", 1, json!({ "do": "submit", "answers": ["yes"] })),
        Err(errors::quality_answers_missing())
    );
    centre.steps("sam", 1, submit).unwrap();
    assert_eq!(Review::read(&centre.db, 1).unwrap().unwrap().has_passed, Some(false));
    assert_eq!(
        ["ana", "ben", "sid"].map(|person| centre.shows(person, true)),
        [vec![(1, Some(84.4))], vec![], vec![]]
    );
    assert_eq!(centre.steps("ben", 1, appeal.clone()), not_yours);
    centre.steps("ana", 1, appeal.clone()).unwrap();
    assert_eq!(centre.steps("ana", 1, resolve.clone()), not_yours);
    centre.steps("sue", 1, resolve).unwrap();
    assert_eq!(centre.steps("ana", 1, appeal), moved_on);
    let Review { state, first_score, score, has_passed, card_version, .. } =
        Review::read(&centre.db, 1).unwrap().unwrap();
    assert_eq!(
        (state, first_score, score, has_passed, card_version),
        (ReviewState::Resolved, Some(84.4), Some(90.6), Some(true), 1)
    );
}

#[test]
fn a_mistaken_review_is_corrected_moved_or_withdrawn_with_a_trace() {
    let mut centre = Centre::with(json!({ "cards": [card()] }));
    let counted = |centre: &Centre| {
        let verdicts = crate::verdict::of(&centre.db, Source::Call, &name(1)).unwrap();
        json!(Vec::from_iter(verdicts.into_iter().map(|verdict| (verdict.person, verdict.score))))
    };
    let correct = |text| json!({ "do": "correct", "answers": ["yes", "yes", "yes"], "text": text });
    let withdraw =
        |agent: Option<&str>| json!({ "do": "withdraw", "agent": agent, "text": "Not hers" });
    centre.begins("ana", &["sam"]).unwrap();
    assert_eq!(centre.steps("sam", 1, correct("Early")), Err(errors::quality_review_moved_on()));
    centre.steps("sam", 1, json!({ "do": "submit", "answers": ["yes", "yes", "no"] })).unwrap();
    centre.steps("ana", 1, json!({ "do": "accept" })).unwrap();
    assert_eq!(centre.steps("ana", 1, withdraw(None)), Err(errors::quality_review_not_yours()));
    assert_eq!(centre.steps("sam", 1, correct(" ")), Err(errors::quality_text_missing()));
    centre.steps("sam", 1, correct("Misclick")).unwrap();
    assert_eq!(counted(&centre), json!([["ana", 100.0]]));
    assert_eq!(centre.shows("ana", true), [(1, Some(100.0))]);

    assert_eq!(centre.steps("sue", 1, withdraw(Some("sue"))), Err(errors::quality_own_work()));
    assert_eq!(
        centre.steps("sue", 1, withdraw(Some("ana"))),
        Err(errors::quality_review_exists(1))
    );
    centre.steps("sue", 1, withdraw(Some("ben"))).unwrap();
    assert_eq!(counted(&centre), json!([["ben", 100.0]]));
    assert_eq!(
        ["ana", "ben"].map(|agent| centre.shows(agent, false)),
        [[(1, None)], [(2, Some(100.0))]]
    );
    let review = Review::read(&centre.db, 1).unwrap().unwrap();
    let trace = review.corrections.iter().zip(review.comments(&centre.db).unwrap());
    let trace = trace.map(|(change, reason)| (&change.by, change.former_score, reason.text));
    assert_eq!(
        json!(Vec::from_iter(trace)),
        json!([["sam", 0.0, "Misclick"], ["sue", 100.0, "Not hers"]])
    );
    assert_eq!(centre.steps("sam", 1, correct("Late")), Err(errors::quality_review_moved_on()));

    centre.steps("sue", 2, withdraw(None)).unwrap();
    assert_eq!(counted(&centre), json!([]));
    assert_eq!(centre.begins("ana", &["sam"]), Ok(3));
}

#[test]
fn calibrators_see_each_others_scores_only_after_their_own_and_the_agent_never() {
    let mut centre = Centre::with(json!({ "cards": [card()] }));
    assert_eq!(centre.begins("ana", &["sam", "sue"]), Ok(2));
    centre.steps("sam", 1, json!({ "do": "submit", "answers": ["yes", "yes", "yes"] })).unwrap();
    assert_eq!(centre.shows("sue", false), [(2, None), (1, None)]);
    assert_eq!(
        centre.steps("sam", 2, json!({ "do": "take" })),
        Err(errors::quality_review_not_yours())
    );
    centre.steps("sue", 2, json!({ "do": "submit", "answers": ["yes", "yes", "no"] })).unwrap();
    assert_eq!(centre.shows("sue", false), [(2, Some(0.0)), (1, Some(100.0))]);
    assert_eq!(centre.shows("ana", false), []);
    assert_eq!(
        centre.steps("ana", 1, json!({ "do": "accept" })),
        Err(errors::quality_review_not_yours())
    );
}

#[test]
fn sampling_keeps_its_share_and_limit_and_spreads_reviews_over_those_who_may() {
    let samplings = json!([
        { "name": "Flagged", "kind": "call", "needs_finding": true, "percent": 100, "weekly_max": 2, "card": "Calls", "reviewers": ["sam", "sid", "sue"] },
        { "name": "Some", "kind": "call", "seconds_min": 30, "percent": 20, "card": "Calls", "reviewers": ["sid"] },
    ]);
    let mut centre = Centre::with(
        json!({ "cards": [card()], "rules": [rule("transfers", &[], 1)], "samplings": samplings }),
    );
    for number in 1..=3 {
        centre.ends(Cdr {
            transfers: 1,
            segments: vec![talk("ana", 0, 5), talk("ben", 5, 9)],
            ..call(number, "ben")
        });
    }
    (4..204).for_each(|number| centre.ends(call(number, "cy")));
    let picked = "SELECT agent || ' ' || coalesce(reviewer, '-') || ' ' || count(*) FROM quality_review GROUP BY agent, reviewer";
    for _ in 0..2 {
        centre.inspects();
        assert_eq!(
            centre.texts(picked),
            ["ana sam 1", "ana sue 1", "cy - 43"],
            "the lot draws 43 of 200"
        );
        let again = "INSERT INTO quality_pending SELECT NULL, 'call', call, 0, 0 FROM cdr";
        centre.db.execute(again, []).unwrap();
    }
}

#[test]
fn a_finding_or_a_review_assigns_a_course_if_it_exists() {
    let mut centre =
        Centre::with(json!({ "cards": [card()], "rules": [rule("transfers", &[], 1)] }));
    let course =
        r#"INSERT INTO learning_thing VALUES (1, 'course', 1, '{"title":"Manners","steps":[]}')"#;
    centre.db.execute(course, []).unwrap();
    centre.ends(Cdr { transfers: 1, ..call(1, "ana") });
    centre.inspects();
    let decide = |course: i64| json!({ "decide": { "finding": 1, "decision": { "is_right": true, "course": course } } });
    let refused = centre.does::<Quality>("sue", decide(9)).unwrap_err();
    assert_eq!(refused.code, tandem_protocol::error::ErrorCode::NotFound);
    assert_eq!(centre.texts("SELECT state FROM quality_finding"), ["open"]);
    for _ in 0..2 {
        centre.does::<Quality>("sue", decide(1)).unwrap();
    }
    centre.begins("ben", &["sue"]).unwrap();
    centre
        .steps("sue", 1, json!({ "do": "submit", "answers": ["no", "no", "no"], "course": 1 }))
        .unwrap();
    let plans = centre.texts(
        "SELECT (body ->> 'title') || (body ->> 'people') FROM learning_thing WHERE kind = 'plan'",
    );
    assert_eq!(plans, [r#"Manners["ana","ben"]"#]);
}

#[test]
fn comments_are_erased_with_their_contact_and_scores_stay() {
    let (source, id) = (Source::Call, &*call(1, "ana").call.to_string());
    let erasures = [
        (Event::InteractionErased { source, id }, vec!["transfers"]),
        (Event::InteractionExpiring { source, id, began: START }, vec![]),
    ];
    for (erasure, findings) in erasures {
        let mut centre =
            Centre::with(json!({ "cards": [card()], "rules": [rule("transfers", &[], 1)] }));
        centre.ends(Cdr { transfers: 1, ..call(1, "ana") });
        centre.inspects();
        centre.begins("ana", &["sue"]).unwrap();
        centre
            .steps(
                "sue",
                1,
                json!({ "do": "comment", "text": "Mr Wang was upset", "about": START }),
            )
            .unwrap();
        centre
            .steps("sue", 1, json!({ "do": "submit", "answers": ["yes", "yes", "yes"] }))
            .unwrap();
        Centre::catalog().emit(&centre.db, (0, START), &[erasure]).unwrap();
        assert_eq!(centre.texts("SELECT text FROM quality_comment"), ["[erased]"]);
        assert_eq!(centre.texts("SELECT name FROM quality_finding"), findings);
        assert_eq!(centre.shows("ana", false), [(1, Some(100.0))]);
    }
}

#[test]
fn findings_and_reviews_stay_in_their_agents_queue_after_a_transfer() {
    let mut rules = [rule("agent-says", &["no idea"], 0), rule("agent-hangs-up", &[], 60)];
    rules.iter_mut().for_each(|rule| rule["queues"] = json!(["sales"]));
    let sampling = json!({ "name": "Sales", "kind": "call", "queues": ["sales"], "percent": 100, "card": "Calls", "reviewers": ["sue"] });
    let mut centre =
        Centre::with(json!({ "cards": [card()], "rules": rules, "samplings": [sampling] }));
    let wait = |queue, at| Segment {
        kind: SegmentKind::Queue(QueueId::parse(queue).unwrap()),
        ..talk("", at, at + 1)
    };
    let segments =
        vec![wait("sales", 0), talk("ana", 1, 30), wait("support", 30), talk("ben", 31, 60)];
    centre.ends(Cdr { transfers: 1, segments, ended_by: Side::Agent, ..call(1, "ben") });
    centre.transcribes(1, &[(2, 4, "I have no idea")]);
    centre.inspects();
    centre.steps("sue", 1, json!({ "do": "submit", "answers": ["yes", "yes", "no"] })).unwrap();
    centre.steps("sue", 1, json!({ "do": "withdraw", "agent": "ben", "text": "His" })).unwrap();
    let stored =
        |table| centre.texts(&format!("SELECT agent || ' ' || queue FROM {table} ORDER BY number"));
    assert_eq!(stored("quality_finding"), ["ana sales"], "Ben has hung up, but in another queue");
    assert_eq!(stored("quality_review"), ["ana sales", "ben support"]);
}
