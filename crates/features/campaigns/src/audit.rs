//! Proves from the rows that every attempt kept the guards, for `tandem audit`.
//!
//! It does not use the centre's checks, so a fault in them shows here. Each attempt is judged by the rules of its own
//! revision. The attempts are read three times, each in the order of an index: by number, by lead and by campaign.

use std::collections::{BTreeMap, VecDeque};

use rusqlite::Connection;
use tandem_store::{Audit, all};

use crate::DAY_MS;
use crate::reports::compliance::{RuleHistory, days};

/// Findings that are named. The others are counted.
const NAMED_MAX: usize = 100;

/// An imported do-not-call entry voids no tickets, so those that were read before it may start until they expire.
const IMPORT_DELAY_MS: i64 = 5_000;

#[derive(Default)]
struct Findings {
    named: Vec<String>,
    more: usize,
}

impl Findings {
    fn add(&mut self, finding: String) {
        if self.named.len() < NAMED_MAX {
            self.named.push(finding);
        } else {
            self.more += 1;
        }
    }

    fn check(&mut self, call: &str, faults: &[(bool, &str)]) {
        for (_, fault) in faults.iter().filter(|(is_found, _)| *is_found) {
            self.add(format!("campaign call {call} {fault}"));
        }
    }
}

pub(crate) fn audit(db: &Connection) -> rusqlite::Result<Audit> {
    if !db.table_exists(None, "campaign_rules")? {
        return Ok(Audit::default());
    }
    let (history, mut findings) = (RuleHistory::read(db)?, Findings::default());
    let attempts = check_numbers(db, &history, &mut findings)?;
    let without_lead = check_leads(db, &history, &mut findings)?;
    for campaign in all(db, "SELECT number FROM campaign", [], |row| row.get(0))? {
        for day in days(db, &history, campaign, (0, i64::MAX))?.iter().filter(|day| !day.guard_held)
        {
            findings.add(format!(
                "campaign {campaign} abandoned {} of {} answered calls on {}, more than {} %",
                day.abandoned, day.answered, day.day, day.limit_percent
            ));
        }
    }
    let Findings { mut named, more } = findings;
    named.extend((more > 0).then(|| format!("campaigns have {more} more findings")));
    let mut proven = format!(
        "from the records: {attempts} campaign attempts kept do-not-call, consent, calling hours, attempt caps, gaps and rests; \
         no number was in two calls at once; no day is above its limit of abandoned calls"
    );
    if without_lead > 0 {
        proven += &format!(
            " (calling hours were not checked for {without_lead} whose leads are deleted)"
        );
    }
    Ok(Audit { proven: (attempts > 0 && named.is_empty()).then_some(proven), findings: named })
}

/// The earlier attempts to one number.
#[derive(Default)]
struct Number {
    phone: String,
    busy_until: i64,
    /// The starts of those that count: the last one, and all of the 24 hours before it.
    starts: VecDeque<i64>,
    abandoned: Option<i64>,
}

/// Returns the number of attempts.
fn check_numbers(
    db: &Connection,
    history: &RuleHistory,
    findings: &mut Findings,
) -> rusqlite::Result<u64> {
    let mut select = db.prepare(
        "SELECT call, phone, campaign, revision, started_ms, ended_ms, counts, abandoned, agent IS NULL,
           at_ms + iif(source LIKE 'import%' OR source = 'list status', ?1, 0)
         FROM campaign_attempt LEFT JOIN do_not_call USING (phone) ORDER BY phone, started_ms, campaign_attempt.rowid",
    )?;
    let (mut rows, mut number, mut attempts) =
        (select.query([IMPORT_DELAY_MS])?, Number::default(), 0);
    while let Some(row) = rows.next()? {
        attempts += 1;
        let (call, phone, at): (String, String, i64) = (row.get(0)?, row.get(1)?, row.get(4)?);
        if phone != number.phone {
            number = Number { phone, ..Number::default() };
        }
        let Some((_, rules)) = history.get(row.get(2)?, row.get(3)?) else {
            findings.check(&call, &[(true, "has no rules on record")]);
            continue;
        };
        let within = |since: Option<i64>, ms: i64| since.is_some_and(|since| at - since < ms);
        let too_soon = within(number.starts.back().copied(), i64::from(rules.gap_minutes) * 60_000);
        let of_day =
            number.starts.len() - number.starts.partition_point(|start| at - start >= DAY_MS);
        let is_resting = within(number.abandoned, i64::from(rules.rest_hours) * 3_600_000);
        let (is_abandoned, had_no_agent): (bool, bool) = (row.get(7)?, row.get(8)?);
        findings.check(
            &call,
            &[
                (
                    row.get::<_, Option<i64>>(9)?.is_some_and(|listed| at > listed),
                    "went to a number on the do-not-call list",
                ),
                (at < number.busy_until, "began during another call to its number"),
                (too_soon, "came too soon after the last attempt to its number"),
                (
                    (1..=of_day).contains(&(rules.attempts_per_day as usize)),
                    "exceeded its number's attempts in 24 hours",
                ),
                (
                    is_resting && had_no_agent,
                    "had no agent during the rest after an abandoned call",
                ),
            ],
        );
        let ended: Option<i64> = row.get(5)?;
        number.busy_until = number.busy_until.max(ended.unwrap_or(i64::MAX));
        number.abandoned = ended.filter(|_| is_abandoned).or(number.abandoned);
        if row.get(6)? {
            number.starts.drain(..number.starts.len() - of_day);
            number.starts.push_back(at);
        }
    }
    Ok(attempts)
}

/// Returns the number of attempts whose lead is deleted.
fn check_leads(
    db: &Connection,
    history: &RuleHistory,
    findings: &mut Findings,
) -> rusqlite::Result<u64> {
    let mut select = db.prepare(
        "SELECT call, lead, attempt.campaign, revision, started_ms, counts, zones, attempt.consent IS NULL
         FROM campaign_attempt AS attempt LEFT JOIN campaign_lead ON number = lead ORDER BY lead, attempt.rowid",
    )?;
    let (mut rows, mut without_lead) = (select.query([])?, 0);
    let (mut lead, mut counted) = (None, 0);
    // The last window of calling hours, by campaign, revision and time zones.
    let mut windows = BTreeMap::<(i64, i64, String), (i64, i64)>::new();
    while let Some(row) = rows.next()? {
        let (call, campaign, revision, at): (String, i64, i64, i64) =
            (row.get(0)?, row.get(2)?, row.get(3)?, row.get(4)?);
        let number: i64 = row.get(1)?;
        if lead.replace(number) != Some(number) {
            counted = 0;
        }
        let earlier = counted;
        counted += row.get::<_, u32>(5)?;
        let Some((_, rules)) = history.get(campaign, revision) else { continue };
        let faults = [
            ((1..=earlier).contains(&rules.attempts_max), "exceeded its lead's attempts"),
            (rules.needs_consent && row.get(7)?, "went to a lead without consent"),
        ];
        findings.check(&call, &faults);
        let Some(zones) = row.get::<_, Option<String>>(6)? else {
            without_lead += 1;
            continue;
        };
        let window = windows.entry((campaign, revision, zones.clone())).or_default();
        if !(window.0..window.1).contains(&at) {
            *window = rules.window(&zones, at).unwrap_or_default();
        }
        findings.check(
            &call,
            &[(!(window.0..window.1).contains(&at), "began outside the calling hours")],
        );
    }
    Ok(without_lead)
}
