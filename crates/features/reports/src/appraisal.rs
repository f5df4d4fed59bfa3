//! The appraisal of people and teams: five parts from 0 to 100, and their weighted average.
//!
//! Each part is a quotient, and both of its numbers are shown. A team's parts are computed from what people did while they were
//! its members.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_records::presence;
use tandem_store::{all, of_json};
use tandem_workforce::attendance::{Present, punctuality};

use crate::asker::Asker;
use crate::definition::ReportDefinition;
use crate::measure::Measure;
use crate::months::{self, Closing};
use crate::teams::{self, History};
use crate::{HOUR_MS, ensure, errors};

const QUARTER_MS: i64 = HOUR_MS / 4;

const MINIMUM_HOURS_DEFAULT: u16 = 4;

/// The two numbers of each part, by person and team.
pub(crate) type Numbers = BTreeMap<(String, String), [(f64, f64); 5]>;

/// One value for each part of an appraisal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct Parts<T> {
    /// The sum of customers' ratings of calls and conversations, from 0 to 100, by their number.
    pub satisfaction: T,
    /// Handled calls and conversations by hours worked, as a share of the target, up to 100.
    pub efficiency: T,
    /// The sum of review scores by their number.
    pub quality: T,
    /// The sum of each exam's best percentage by the number of exams.
    pub exams: T,
    /// Shifts begun on time by all shifts that were not leave or excused.
    pub attendance: T,
}

impl<T> Parts<T> {
    fn each(self) -> [T; 5] {
        [self.satisfaction, self.efficiency, self.quality, self.exams, self.attendance]
    }

    fn of([satisfaction, efficiency, quality, exams, attendance]: [T; 5]) -> Self {
        Self { satisfaction, efficiency, quality, exams, attendance }
    }
}

/// How an appraisal is computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AppraisalFormula {
    /// From 0 to 100 each. A part without data is left out, and the others share its weight.
    pub weights: Parts<u8>,
    /// The contacts for each hour worked that give 100 in efficiency.
    pub hourly_target: u16,
    /// Somebody who has worked fewer hours in the period gets no score for efficiency, and no overall score. 4 by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minimum_hours: Option<u16>,
}

impl AppraisalFormula {
    const DEFAULT: Self = Self {
        weights: Parts { satisfaction: 25, efficiency: 20, quality: 30, exams: 10, attendance: 15 },
        hourly_target: 10,
        minimum_hours: None,
    };

    pub(crate) fn check(&self) -> Result<(), ErrorBody> {
        let most = self.weights.each().into_iter().max().unwrap_or_default();
        ensure(
            (1..=100).contains(&most) && (1..=1_000).contains(&self.hourly_target),
            errors::appraisal_formula_invalid,
        )
    }

    fn row(&self, id: String, numbers: [(f64, f64); 5]) -> AppraisalRow {
        let factors = [1.0, 100.0 / f64::from(self.hourly_target), 1.0, 1.0, 100.0];
        let lacks_hours =
            numbers[1].1 < f64::from(self.minimum_hours.unwrap_or(MINIMUM_HOURS_DEFAULT));
        let mut parts: [AppraisalPart; 5] = std::array::from_fn(|at| {
            let (sum, count) = numbers[at];
            AppraisalPart {
                sum,
                count,
                score: (count > 0.0).then(|| (factors[at] * sum / count).min(100.0)),
            }
        });
        parts[1].score.take_if(|_| lacks_hours);
        let known = parts
            .iter()
            .zip(self.weights.each())
            .filter_map(|(part, weight)| Some((part.score?, f64::from(weight))));
        let (earned, weights) = known.fold((0.0, 0.0), |(earned, weights), (score, weight)| {
            (earned + score * weight, weights + weight)
        });
        AppraisalRow {
            id,
            parts: Parts::of(parts),
            score: (weights > 0.0 && !lacks_hours).then(|| earned / weights),
            lacks_hours,
        }
    }
}

/// One part of an appraisal.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, JsonSchema)]
pub struct AppraisalPart {
    /// What is divided.
    pub sum: f64,
    /// What it is divided by.
    pub count: f64,
    /// From 0 to 100; null without data.
    pub score: Option<f64>,
}

/// A person or a team.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct AppraisalRow {
    /// The login name, or the team's id.
    pub id: String,
    /// Its parts.
    pub parts: Parts<AppraisalPart>,
    /// Their weighted average.
    pub score: Option<f64>,
    /// Too few hours were worked for an overall score.
    pub lacks_hours: bool,
}

/// The appraisal of a period.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct Appraisal {
    /// How it was computed.
    pub formula: AppraisalFormula,
    /// The people in your scope who have any data.
    pub people: Vec<AppraisalRow>,
    /// The teams that they were in at the time.
    pub teams: Vec<AppraisalRow>,
    /// The names of those people and of whoever closed the month, by id.
    pub names: BTreeMap<String, String>,
    /// The names of the teams, by id.
    pub team_names: BTreeMap<String, String>,
    /// Set if the period is a month that was closed. The figures are then those of that moment.
    pub closed: Option<Closing>,
    /// Whether you may close months, which needs everybody in your scope.
    pub may_close: bool,
}

/// The appraisal of everybody in the asker's scope, or why there is none.
///
/// # Errors
/// The rows cannot be read.
pub fn of(
    db: &Connection,
    asker: &Asker,
    period: (i64, i64),
    present: &Present,
) -> rusqlite::Result<Result<Appraisal, ErrorBody>> {
    let _snapshot = tandem_store::snapshot(db)?;
    if let Err(error) = crate::run::check_period(period) {
        return Ok(Err(error));
    }
    let names = teams::names(db, &asker.staff)?;
    if let Some((month, closing)) = months::closed(db, period)? {
        let closer = names[0].get(&closing.by).cloned();
        let mut appraisal = rank(asker, month.formula, month.numbers.into_iter().collect(), names);
        appraisal.names.extend(closer.map(|name| (closing.by.clone(), name)));
        return Ok(Ok(Appraisal { closed: Some(closing), ..appraisal }));
    }
    let formula = formula(db)?;
    Ok(numbers(db, asker, period, present)?.map(|numbers| rank(asker, formula, numbers, names)))
}

pub(crate) fn formula(db: &Connection) -> rusqlite::Result<AppraisalFormula> {
    let stored = all(db, "SELECT body FROM appraisal_formula", [], |row| of_json(row, 0))?.pop();
    Ok(stored.unwrap_or(AppraisalFormula::DEFAULT))
}

/// What the records say now.
pub(crate) fn numbers(
    db: &Connection,
    asker: &Asker,
    (from, to): (i64, i64),
    present: &Present,
) -> rusqlite::Result<Result<Numbers, ErrorBody>> {
    let report = ReportDefinition {
        measures: vec![Measure::Satisfaction, Measure::Rated, Measure::Handled],
        dimensions: vec!["agent".to_owned(), "team".to_owned()],
        // An order mostly comes from a call, which is counted already.
        filters: [(
            "kind".to_owned(),
            ["call", "campaign", "conversation"].map(String::from).to_vec(),
        )]
        .into(),
        ..ReportDefinition::default()
    };
    let contacts = match asker.run(db, &report, (from, to))? {
        Ok(result) => result.rows,
        Err(error) => return Ok(Err(error)),
    };
    let (mut numbers, history) = (Numbers::new(), History::read(db)?);
    for mut row in contacts {
        let [rating, rated, handled] = [0, 1, 2].map(|at| row.values[at].unwrap_or_default());
        let own = numbers.entry((row.keys.remove(0), row.keys.remove(0))).or_default();
        (own[0], own[1].0) = (((rating * rated).round(), rated), handled);
    }
    let mut add = |part: usize, (person, at, sum, count): (String, i64, f64, f64)| {
        let team = history.team_at(&person, at).to_owned();
        let own = &mut numbers.entry((person, team)).or_default()[part];
        *own = (own.0 + sum, own.1 + count);
    };
    // Hours are summed between the quarters in which somebody changed teams.
    let text = "SELECT DISTINCT (since_ms + ?3 - 1) / ?3 * ?3 AS at FROM team_member WHERE since_ms > ?1 AND at < ?2 ORDER BY 1";
    let changes: Vec<i64> = all(db, text, [from, to, QUARTER_MS], |row| row.get(0))?;
    for part in [&[from][..], &changes, &[to]].concat().windows(2) {
        for (person, ms) in presence::worked(db, (part[0], part[1]))? {
            add(1, (person, part[0], 0.0, ms as f64));
        }
    }
    for review in tandem_quality::scores::between(db, (from, to))? {
        add(2, (review.agent, review.at, review.score, 1.0));
    }
    for exam in tandem_training::scores::best_between(db, (from, to))? {
        add(3, (exam.person, exam.at, exam.percent, 1.0));
    }
    for (shift, is_on_time) in punctuality(db, (from, to), present)? {
        add(4, (shift.person, shift.from, is_on_time.into(), 1.0));
    }
    numbers.values_mut().for_each(|own| own[1].1 /= HOUR_MS as f64);
    Ok(Ok(numbers))
}

fn rank(
    asker: &Asker,
    formula: AppraisalFormula,
    numbers: Numbers,
    [mut names, team_names]: [BTreeMap<String, String>; 2],
) -> Appraisal {
    let mut totals: [BTreeMap<String, [(f64, f64); 5]>; 2] = Default::default();
    for ((person, team), own) in numbers {
        if !asker.scope.has_person(&person) && !asker.teams.contains(&team) {
            continue;
        }
        for (totals, id) in totals.iter_mut().zip([person, team]).filter(|(_, id)| !id.is_empty()) {
            for (total, (sum, count)) in totals.entry(id).or_default().iter_mut().zip(own) {
                *total = (total.0 + sum, total.1 + count);
            }
        }
    }
    names.retain(|person, _| totals[0].contains_key(person));
    let [people, teams] = totals.map(|totals| {
        let known =
            totals.into_iter().filter(|(_, own)| own.iter().any(|(sum, count)| sum + count > 0.0));
        let mut rows = Vec::from_iter(known.map(|(id, own)| formula.row(id, own)));
        rows.sort_by(|one, other| {
            other.score.unwrap_or(-1.0).total_cmp(&one.score.unwrap_or(-1.0))
        });
        rows
    });
    Appraisal {
        formula,
        people,
        teams,
        names,
        team_names,
        closed: None,
        may_close: months::may_close(asker),
    }
}
