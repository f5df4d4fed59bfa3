//! Deadlines for the first answer and the resolution, counted in a calendar's working hours.
//!
//! Both clocks start when a conversation first waits for a person. That of the resolution stops while it is the customer's turn.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Millis;
use tandem_center::calendar::{Calendar, Wall, Zone};
use tandem_protocol::error::ErrorBody;
use tandem_store::Failure;

use super::conversation::{Conversation, ConversationState as State, ServiceStatus};
use super::help_desk::{HelpDesk, check_minutes};
use super::setup;
use super::update::{self, ConversationUpdate, Step};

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
    /// The working time until the resolution, if a merge has brought a deadline.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    allowed_ms: Option<i64>,
}

impl Clock {
    fn started_at(started: i64) -> Self {
        Self { started, running_since: Some(started), spent_ms: 0, allowed_ms: None }
    }
}

fn least(one: Option<i64>, other: Option<i64>) -> Option<i64> {
    one.into_iter().chain(other).min()
}

/// The open hours of a calendar. None: all hours.
#[derive(Debug)]
pub struct WorkingHours(pub Option<(Calendar, Zone)>);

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

    /// The open time between two moments, in milliseconds.
    #[must_use]
    pub fn between(&self, from: i64, until: i64) -> i64 {
        let passed = self.periods(from).take_while(|(start, _)| *start < until);
        passed.map(|(start, end)| end.min(until) - start).sum()
    }
}

impl ConversationUpdate<'_> {
    /// The deadlines that can still be missed: that of the first answer, and that of the resolution.
    fn open_deadlines(&self) -> [Option<i64>; 2] {
        let is_running = self.lifecycle.clock.is_some_and(|clock| clock.running_since.is_some());
        let service = self.it.service.filter(|_| is_running).unwrap_or_default();
        let is_unanswered = |by: &i64| {
            service.is_answer_owed || self.it.first_answered.is_none_or(|answered| answered > *by)
        };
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
            None if is_ours && tx.version()? >= 5 => Clock::started_at(started),
            Some(_) | None => return Ok(false),
        };
        let [answer, resolution] = self.open_deadlines().map(|by| by.is_some_and(|by| by <= tx.at));
        let mut service = self.it.service.unwrap_or_default();
        service.is_answer_late |= answer;
        service.is_resolution_late |= resolution;
        for (_, what) in [(answer, "answer"), (resolution, "resolution")].iter().filter(|of| of.0) {
            self.event(format!("overdue {what}"))?;
        }

        let (level, hours) = self.level(settings)?;
        let since = *clock.running_since.get_or_insert(tx.at);
        let ms = |minutes: u32| i64::from(minutes) * 60_000;
        if self.it.first_answered.is_none() {
            let own =
                level.and_then(|level| Some(hours.after(clock.started, ms(level.answer_minutes?))));
            service.answer_by = least(own, service.answer_by.filter(|_| service.is_answer_owed));
        }
        let allowed =
            least(level.and_then(|level| level.resolution_minutes).map(ms), clock.allowed_ms);
        service.resolve_by =
            allowed.map(|allowed| hours.after(since, (allowed - clock.spent_ms).max(0)));
        if !is_ours {
            service.is_answer_owed = false;
            clock.spent_ms += hours.between(since, tx.at);
            clock.running_since = None;
        }
        self.lifecycle.clock = Some(clock);
        self.it.service = Some(service).filter(|service| *service != ServiceStatus::default());
        Ok(is_ours && (answer || resolution))
    }

    /// Takes the deadlines of a waiting conversation that is merged into this one, where they are earlier.
    pub(super) fn adopt_deadlines(&mut self, merged: &ConversationUpdate<'_>) -> Step {
        let (Some(theirs), Some(_), Some(due_since)) =
            (merged.it.service, merged.it.due_since, self.it.due_since)
        else {
            return Ok(());
        };
        if let Some(by) = theirs.answer_by.filter(|_| merged.it.lacks_first_answer()) {
            let mut service = self.it.service.unwrap_or_default();
            let own = service.answer_by.filter(|_| self.it.lacks_first_answer());
            (service.answer_by, service.is_answer_owed) = (least(own, Some(by)), true);
            self.it.service = Some(service);
        }
        if let Some(by) = theirs.resolve_by {
            let (_, hours) = self.level(&HelpDesk::read(self.tx.db)?)?;
            let clock = self.lifecycle.clock.get_or_insert(Clock::started_at(due_since));
            let left = hours.between(clock.running_since.unwrap_or(self.tx.at), by);
            clock.allowed_ms = least(clock.allowed_ms, Some(clock.spent_ms + left));
        }
        Ok(())
    }

    /// The service level that applies, and the hours that it counts.
    fn level<'a>(
        &self,
        settings: &'a HelpDesk,
    ) -> Result<(Option<&'a ServiceLevel>, WorkingHours), Failure> {
        let level = level_of(settings, &self.it, self.queue());
        let calendar = level.and_then(|level| level.calendar.as_ref());
        let calendar = calendar.map(|name| setup::calendar(self.tx.db, name)).transpose()?;
        Ok((level, WorkingHours(calendar.flatten())))
    }
}

fn level_of<'a>(
    settings: &'a HelpDesk,
    it: &Conversation,
    queue: &str,
) -> Option<&'a ServiceLevel> {
    settings.service_levels.iter().find(|level| {
        level.queue.as_ref().is_none_or(|only| only == queue)
            && level.channel.as_ref().is_none_or(|channel| *channel == it.channel)
            && level.label.as_ref().is_none_or(|label| it.labels.contains(label))
    })
}

/// The calendar of a conversation's service level.
///
/// # Errors
/// The rows cannot be read.
pub fn calendar_of(db: &Connection, number: i64) -> rusqlite::Result<Option<String>> {
    let Some((it, _)) = update::read(db, number)? else { return Ok(None) };
    let (settings, queue) = (HelpDesk::read(db)?, it.queue.as_deref().unwrap_or_default());
    Ok(level_of(&settings, &it, queue).and_then(|level| level.calendar.clone()))
}
