//! Random entries against a small model: answers in any order, deadlines that fire late, marks, revocations.

use std::collections::BTreeMap;

use tandem_protocol::error::ErrorCode;
use tandem_store::all;

use super::super::paper::Random;
use super::*;

const PEOPLE: [&str; 3] = ["ana", "ben", "rui"];
const WORTH: [f64; 4] = [1.0, 2.0, 1.0, 4.0];
const RIGHT: [&[usize]; 3] = [&[1], &[0, 2], &[0]];

#[derive(Default)]
struct Attempt {
    person: &'static str,
    ends: i64,
    answers: [(i64, Vec<usize>); 4],
    /// From when it is handed in.
    points: Option<[Option<f64>; 4]>,
    is_given_back: bool,
    /// Until when, and whether it still holds.
    certificate: Option<(i64, bool)>,
}

impl Attempt {
    fn score(&self) -> Option<f64> {
        self.points?.into_iter().sum()
    }

    fn holds(&self) -> bool {
        self.certificate.is_some_and(|(_, holds)| holds)
    }

    fn ends(&mut self, now: i64) {
        let got = |at: usize| match RIGHT.get(at) {
            Some(right) => Some(if self.answers[at].1 == *right { WORTH[at] } else { 0.0 }),
            None => (self.answers[at].0 == 0).then_some(0.0),
        };
        if self.points.is_none() {
            self.points = Some(std::array::from_fn(got));
            self.is_judged(now);
        }
    }

    fn is_judged(&mut self, now: i64) {
        if self.score() >= Some(4.0) {
            self.certificate.get_or_insert((now + 100 * DAY_MS, true));
        } else if self.holds() {
            self.certificate = None;
        }
    }
}

struct StressTest {
    school: School,
    model: Vec<Attempt>,
    lot: Random,
}

impl StressTest {
    fn starts(&mut self, person: &'static str) {
        let now = self.school.now;
        let own: Vec<&Attempt> = self.model.iter().filter(|of| of.person == person).collect();
        let is_begun = own.iter().any(|of| of.points.is_none());
        let since = own.iter().rev().take_while(|of| of.score() < Some(4.0));
        let may = since.filter(|of| !of.is_given_back).count() < 2
            && own.iter().all(|of| of.score().is_some())
            && own.iter().all(|of| !of.holds() || of.certificate.unwrap().0 <= now + 30 * DAY_MS);
        let done = self.school.tries(person, json!({ "do": "start", "exam": EXAM }));
        assert_eq!(done.is_ok(), is_begun || may);
        if may {
            self.model.push(Attempt { person, ends: now + 10 * MINUTE, ..Attempt::default() });
        }
    }

    fn waits(&mut self, ms: i64) {
        self.school.waits(ms);
        for attempt in &mut self.model {
            if attempt.ends <= self.school.now {
                attempt.ends(self.school.now);
            }
            attempt.certificate.iter_mut().for_each(|of| of.1 &= of.0 > self.school.now);
        }
    }

    /// Does something to a sitting, mostly a recent one.
    fn touches(&mut self) {
        let Self { school, model, lot } = self;
        let back = [4, 4, 12][lot.below(3)];
        let at = model.len() - 1 - lot.below(model.len().min(back));
        let (attempt, sitting, place, now) =
            (&mut model[at], at as i64 + 1, lot.below(4), school.now);
        let (who, act, may) = match lot.below(20) {
            0..12 => {
                // The same order always says the same, as a repetition does.
                let order = 1 + lot.below(9) as i64;
                let right =
                    RIGHT.get(place).map(|of| if order % 4 > 0 { of.to_vec() } else { vec![] });
                let text = if right.is_none() { order.to_string() } else { String::new() };
                let (chosen, is_new) =
                    (right.unwrap_or_default(), order > attempt.answers[place].0);
                let is_open = attempt.points.is_none() && now < attempt.ends;
                let act = answers(
                    sitting,
                    place,
                    &json!({ "order": order, "chosen": chosen, "text": text }),
                );
                if is_new && is_open {
                    attempt.answers[place] = (order, chosen);
                }
                (attempt.person, act, is_open || !is_new)
            }
            12 => {
                attempt.ends(now);
                (attempt.person, json!({ "do": "hand-in", "sitting": sitting }), true)
            }
            13..17 => {
                let (place, given) = (place.max(lot.below(2) * 3), lot.below(9) as f64 / 2.0);
                let may = attempt.points.is_some() && given <= WORTH[place];
                if let Some(points) = attempt.points.as_mut().filter(|_| may) {
                    points[place] = Some(given);
                    attempt.is_judged(now);
                }
                ("sue", marks(sitting, place, given), may)
            }
            17 | 18 => {
                let may = attempt.score().is_some_and(|score| score < 4.0);
                attempt.is_given_back |= may;
                ("sue", json!({ "do": "give-back", "sitting": sitting }), may)
            }
            _ => {
                let (may, person) = (attempt.holds(), attempt.person);
                let own = model.iter_mut().filter(|of| may && of.person == person);
                own.flat_map(|of| &mut of.certificate).for_each(|of| of.1 = false);
                ("sue", json!({ "do": "revoke", "sitting": sitting, "reason": "Copied" }), may)
            }
        };
        let done = school.tries(who, act.clone()).map_err(|error| error.code);
        assert!(done.is_ok() == may && done != Err(ErrorCode::Internal), "{act}: {done:?}");
    }

    fn agrees(&self, from: usize) {
        let holders = self.model.iter().filter(|of| of.holds()).map(|of| (of.person, ["tolls"]));
        assert_eq!(self.school.certified(), json!(holders.collect::<BTreeMap<_, _>>()));
        for (number, attempt) in (1..).zip(&self.model).skip(from) {
            let SittingPaper { sitting, questions, .. } = self.school.paper("sue", number);
            let answers =
                questions.into_iter().map(|of| (of.answer.order, Vec::from_iter(of.answer.chosen)));
            assert_eq!(answers.collect::<Vec<_>>(), attempt.answers);
            assert_eq!(
                (sitting.score, sitting.handed_in.is_some()),
                (attempt.score(), attempt.points.is_some())
            );
        }
    }
}

#[test]
fn a_storm_agrees_with_the_model() {
    let school = School::with(&json!({ "shuffles": false }));
    let mut stress = StressTest { school, model: Vec::new(), lot: Random(23) };
    stress.starts("ana");
    for _ in 0..2_500 {
        let person = PEOPLE[stress.lot.below(PEOPLE.len())];
        match stress.lot.below(100) {
            0 => stress.waits(45 * DAY_MS),
            1 | 2 => stress.waits(2 * MINUTE),
            3 | 4 => stress.school.now += 3 * MINUTE,
            5..20 => stress.starts(person),
            _ => stress.touches(),
        }
        stress.agrees(stress.model.len().saturating_sub(3));
    }
    stress.agrees(0);
    let ends = "SELECT DISTINCT state FROM certificate WHERE state != 'holds' ORDER BY state";
    assert_eq!(
        all(&stress.school.from, ends, [], |row| row.get::<_, String>(0)).unwrap(),
        ["expired", "revoked"]
    );
    assert!(stress.model.len() > 30, "{}", stress.model.len());
}

#[test]
fn another_node_draws_the_same_papers_from_the_same_log() {
    let mut school = School::with(&json!({ "parts": [{ "bank": BANK, "count": 2 }] }));
    let (sittings, mut other) = (PEOPLE.map(|who| school.starts(who)), School::new());
    other.records.write(&school.log, school.log.len() as u64).unwrap();
    let papers = |at: &School| json!(sittings.map(|number| at.paper("sue", number)));
    assert_eq!(papers(&other), papers(&school));
}
