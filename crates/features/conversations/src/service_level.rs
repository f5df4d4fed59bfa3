//! Deadlines for the first answer and the resolution, counted in a calendar's working hours.
//!
//! Both clocks start when a conversation first waits for a person. That of the resolution stops while it is the customer's turn.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Millis;
use tandem_center::calendar::{Calendar, Wall, Zone};
use tandem_protocol::error::ErrorBody;
use tandem_store::Failure;

use super::conversation::{ConversationState as State, ServiceStatus};
use super::help_desk::{HelpDesk, check_minutes};
use super::setup;
use super::update::ConversationUpdate;

/// Days of a calendar that are looked through. Beyond them, all hours count.
const DAYS_MAX: i64 = 1_000;

/// How soon some conversations are answered and resolved.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "InboxServiceLevel")]
pub struct ServiceLevel {
    /// Its name.
    pub name: String,
    /// Only in this queue.
    pub queue: Option<String>,
    /// Only on this channel.
    pub channel: Option<String>,
    /// Only with this label.
    pub label: Option<String>,
    /// The time until a person's first answer.
    pub answer_minutes: Option<u32>,
    /// The time until it is closed, without the time in which it waits for the customer.
    pub resolution_minutes: Option<u32>,
    /// The calendar whose open hours count. Without it, all hours do.
    pub calendar: Option<String>,
}

impl ServiceLevel {
    pub(super) fn check(&self) -> Result<(), ErrorBody> {
        check_minutes(&self.name, self.answer_minutes.or(self.resolution_minutes))?;
        check_minutes(&self.name, self.resolution_minutes.or(self.answer_minutes))
    }
}

/// The time that a conversation has spent on our side.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Clock {
    started: i64,
    /// None while it is stopped.
    running_since: Option<i64>,
    /// Working time before `running_since`.
    spent_ms: i64,
}

/// None: all hours.
struct WorkingHours(Option<(Calendar, Zone)>);

impl WorkingHours {
    /// The open periods from a time on, in order. The last one has no end.
    fn periods(&self, from: i64) -> impl Iterator<Item = (i64, i64)> {
        let open = self.0.iter().flat_map(move |(calendar, zone)| {
            // Yesterday's night shift may still last.
            let first = zone.wall(Millis(from as u64)).day - 1;
            (first..first + DAYS_MAX).flat_map(move |day| {
                let mut hours = calendar.hours(day).to_vec();
                hours.sort();
                let at = move |minute| zone.when(Wall { day, minute }).0 as i64;
                hours.into_iter().map(move |hours| (at(hours.from), at(hours.to)))
            })
        });
        open.chain([(from, i64::MAX)]).scan(from, |counted, (start, end)| {
            let period = (start.max(*counted), end.max(*counted));
            *counted = period.1;
            Some(period)
        })
    }

    fn after(&self, from: i64, mut left: i64) -> i64 {
        for (start, end) in self.periods(from) {
            if left <= end - start {
                return start + left;
            }
            left -= end - start;
        }
        i64::MAX
    }

    fn between(&self, from: i64, until: i64) -> i64 {
        let passed = self.periods(from).take_while(|(start, _)| *start < until);
        passed.map(|(start, end)| end.min(until) - start).sum()
    }
}

impl ConversationUpdate<'_> {
    /// The deadlines that can still be missed: that of the first answer, and that of the resolution.
    fn open_deadlines(&self) -> [Option<i64>; 2] {
        let is_running = self.lifecycle.clock.is_some_and(|clock| clock.running_since.is_some());
        let service = self.it.service.filter(|_| is_running).unwrap_or_default();
        let is_unanswered = |by: &i64| self.it.first_answered.is_none_or(|answered| answered > *by);
        [
            service.answer_by.filter(|by| !service.is_answer_late && is_unanswered(by)),
            service.resolve_by.filter(|_| !service.is_resolution_late),
        ]
    }

    pub(super) fn becomes_late(&self) -> Option<i64> {
        self.open_deadlines().into_iter().flatten().min()
    }

    /// Brings its clock and its deadlines up to date. Returns whether it has just become late.
    pub(super) fn track_service_level(&mut self, settings: &HelpDesk) -> Result<bool, Failure> {
        let (tx, is_ours) =
            (self.tx, self.it.due_since.is_some() || self.it.state == State::Snoozed);
        let started = self.it.due_since.unwrap_or(tx.at);
        let mut clock = match self.lifecycle.clock {
            Some(clock) if is_ours || clock.running_since.is_some() => clock,
            None if is_ours && tx.version()? >= 5 => {
                Clock { started, running_since: Some(started), spent_ms: 0 }
            }
            Some(_) | None => return Ok(false),
        };
        let [answer, resolution] = self.open_deadlines().map(|by| by.is_some_and(|by| by <= tx.at));
        let mut service = self.it.service.unwrap_or_default();
        service.is_answer_late |= answer;
        service.is_resolution_late |= resolution;
        for (_, what) in [(answer, "answer"), (resolution, "resolution")].iter().filter(|of| of.0) {
            self.event(format!("overdue {what}"))?;
        }

        let level = settings.service_levels.iter().find(|level| self.is_under(level));
        let calendar = level.and_then(|level| level.calendar.as_ref());
        let hours =
            WorkingHours(calendar.map(|name| setup::calendar(tx.db, name)).transpose()?.flatten());
        let since = *clock.running_since.get_or_insert(tx.at);
        let ms = |minutes: u32| i64::from(minutes) * 60_000;
        if self.it.first_answered.is_none() {
            service.answer_by =
                level.and_then(|level| Some(hours.after(clock.started, ms(level.answer_minutes?))));
        }
        let left =
            level.and_then(|level| Some((ms(level.resolution_minutes?) - clock.spent_ms).max(0)));
        service.resolve_by = left.map(|left| hours.after(since, left));
        if !is_ours {
            clock.spent_ms += hours.between(since, tx.at);
            clock.running_since = None;
        }
        self.lifecycle.clock = Some(clock);
        self.it.service = Some(service).filter(|service| *service != ServiceStatus::default());
        Ok(is_ours && (answer || resolution))
    }

    fn is_under(&self, level: &ServiceLevel) -> bool {
        level.queue.as_ref().is_none_or(|queue| queue == self.queue())
            && level.channel.as_ref().is_none_or(|channel| *channel == self.it.channel)
            && level.label.as_ref().is_none_or(|label| self.it.labels.contains(label))
    }
}
