//! Checks a directory as a whole: every name leads somewhere, every number is within bounds.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use super::{
    CallBacks, DIRECTORY_BYTES_MAX, Directory, Distribution, LEVEL_MAX, QUEUES_PER_AGENT_MAX,
    QueueConfig, RINGS_MAX, Route, SKILLS_MAX, Skills, Staffing, Strategy, WEIGHT_MAX,
};
use crate::calendar::{DAY_MINUTES, Hours};
use crate::call::TEXT_BYTES_MAX;
use crate::ids::{AgentId, QueueId, ServiceId};

/// Queues that send overflow on to each other; a longer chain is refused, and with it a circle.
pub const OVERFLOWS_MAX: usize = 8;

/// Queues whose agents one ring borrows. More are refused: each adds a seat to all their agents.
const GUESTS_MAX: usize = 8;

/// Classes of callers. More are refused: each caller is compared with all.
const CLASSES_MAX: usize = 256;

/// Rules for keeping recordings. More are refused: each recording is compared with all.
const RETENTION_RULES_MAX: usize = 64;

/// Days that a rule may keep recordings, a hundred years: more is a mistake, or means for ever.
const RETENTION_DAYS_MAX: u32 = 36_500;

/// Trunks that share a prefix. Each is one more try while a caller waits.
pub const TRUNKS_OF_PREFIX_MAX: usize = 16;

/// Nodes that have a site. More than any cluster has.
const SITES_MAX: usize = 64;

/// Calendars. Each is asked by name, so the bound only tells a mistake.
const CALENDARS_MAX: usize = 1_024;

/// Days of a calendar that are other than their weekday: ten years of them.
const DAYS_MAX: usize = 3_660;

/// Times on one day in which a calendar is open. More are refused: all are looked at for each call.
const HOURS_OF_DAY_MAX: usize = 8;

/// Changes of a zone's clocks that are known: two a year for half a century.
const CHANGES_MAX: usize = 100;

/// Rules of one plan. More are refused: each call is compared with all.
const RULES_MAX: usize = 256;

/// Seconds of any time-out in a directory. A day: longer is a mistake of units.
pub const SECONDS_MAX: u32 = 86_400;

/// Programs. More are refused: a call centre has a handful.
pub const SERVICES_MAX: usize = 256;

/// What is wrong with a directory.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DirectoryError {
    /// A route to a flow that is not there.
    #[error("{from} leads to flow {flow}, which is not configured")]
    NoSuchFlow { from: String, flow: Arc<str> },
    /// A route or an agent names a queue that is not there.
    #[error("{from} leads to queue {queue}, which is not configured")]
    NoSuchQueue { from: String, queue: QueueId },
    /// A route names an agent who is not there.
    #[error("{from} leads to agent {agent}, who is not configured")]
    NoSuchAgent { from: String, agent: AgentId },
    /// An outbound rule names a trunk that is not there.
    #[error("{from} leads to trunk {trunk}, which is not configured")]
    NoSuchTrunk { from: String, trunk: Arc<str> },
    /// Not a status that can refuse (400 to 699).
    #[error("{from} names status {status}; 400 to 699 are possible")]
    Status { from: String, status: u16 },
    /// A time-out out of bounds.
    #[error("{what} is {seconds} s; at most {SECONDS_MAX} are possible, and at least {min}")]
    Seconds { what: String, seconds: u32, min: u32 },
    /// More than all nodes are told at a time.
    #[error(
        "{agents} agents, {numbers} numbers and what stands beside them take {bytes} bytes, at most \
         {DIRECTORY_BYTES_MAX} are possible: 20,000 agents with a number each"
    )]
    TooLarge { agents: usize, numbers: usize, bytes: usize },
    /// More of something than its bound.
    #[error("{what} has {size}, at most {max} are possible")]
    TooMany { what: String, size: usize, max: usize },
    /// A name that is empty, too long or has a control character.
    #[error("{name:?} cannot be the name of a {what}")]
    Name { what: &'static str, name: String },
    /// A skill's level, or a member's weight, out of bounds.
    #[error("{what} is {value}; 1 to {max} are possible")]
    Amount { what: String, value: u16, max: u16 },
    /// The rings of a queue do not begin at once, or not one after the other.
    #[error(
        "ring {ring} of queue {queue} begins after {seconds} s; the first begins after 0 s, and \
         each later than the one before"
    )]
    RingOrder { queue: QueueId, ring: usize, seconds: u32 },
    /// Nothing says what to compare.
    #[error("queue {queue} chooses by level, and its first ring asks for no skill")]
    NoLevel { queue: QueueId },
    /// Callers are to leave who have nobody to wait for, and nothing says where to.
    #[error(
        "queue {queue} sends callers away when no agent is there, but has no number for them: set \
         overflow_empty or overflow"
    )]
    NowhereToGo { queue: QueueId },
    /// Who hears ringing cannot go through a flow.
    #[error("queue {queue} has a waiting_flow but does not answer its callers")]
    NobodyToHear { queue: QueueId },
    /// Recordings are to be kept for no time, or for longer than a century.
    #[error("{what} keeps recordings for {days} days; 1 to {RETENTION_DAYS_MAX} are possible")]
    Days { what: String, days: u32 },
    /// Overflow goes in a circle, or through too many queues.
    #[error("the overflow of queue {queue} passes more than {OVERFLOWS_MAX} queues")]
    OverflowCircle { queue: QueueId },
    /// Something asks a calendar that is not there.
    #[error("{from} asks calendar {calendar}, which is not configured")]
    NoSuchCalendar { from: String, calendar: Arc<str> },
    /// A calendar goes by clocks of which nothing is known.
    #[error("calendar {calendar} has the time zone {zone:?}, which is not known")]
    NoSuchZone { calendar: Arc<str>, zone: Arc<str> },
    /// Hours of a calendar that end before they begin, or last longer than a day.
    #[error("calendar {calendar} has hours from minute {from} to {to} of a day")]
    Hours { calendar: Arc<str>, from: u16, to: u16 },
    /// The changes of a zone's clocks are not in their order.
    #[error("the clocks of {zone} change in another order than in time")]
    ZoneOrder { zone: Arc<str> },
    /// A phone of a desk has the name of an agent, who has a phone of that name.
    #[error("phone {phone} has the name of an agent")]
    PhoneOfAgent { phone: AgentId },
    /// A route goes by a plan that is not there, or from one plan to another.
    #[error("{from} leads to the plan of number {number}, which does not exist")]
    NoSuchPlan { from: String, number: Arc<str> },
    /// A route to a number outside to which no outbound rule leads.
    #[error("{from} leads to {number} outside, and no outbound rule does")]
    NoWayOut { from: String, number: Arc<str> },
    /// A program outside that could say nothing in time, or a caller who would wait for it for ever.
    #[error("service {service} has {ms} ms to answer; 100 to 60000 are possible")]
    Patience { service: ServiceId, ms: u32 },
    /// Who logs in would be one or the other.
    #[error("{service} is a service and an agent")]
    TwoOfOneName { service: ServiceId },
}

impl Directory {
    /// Whether it is small enough to be replicated.
    pub fn check_size(&self) -> Result<(), DirectoryError> {
        let bytes = tandem_codec::canonical(self).len();
        if bytes <= DIRECTORY_BYTES_MAX {
            return Ok(());
        }
        let (agents, numbers) = (self.agents.len(), self.numbers.len());
        Err(DirectoryError::TooLarge { agents, numbers, bytes })
    }

    /// Finds the first thing that is wrong. Flows are parsed elsewhere.
    pub fn check(&self) -> Result<(), DirectoryError> {
        self.check_size()?;
        check_names("number", self.numbers.keys())?;
        check_names("flow", self.flows.keys())?;
        check_names("trunk", self.trunks.keys())?;
        check_names("reason", self.reasons.keys())?;
        check_names("site", self.sites.values())?;
        at_most("the list of sites", self.sites.len(), SITES_MAX)?;
        for (number, route) in &self.numbers {
            self.check_route(|| format!("number {number}"), route)?;
        }
        if self.screening.status != 0 {
            check_status(|| "the screening".to_owned(), self.screening.status)?;
        }
        for blocked in &self.screening.blocked {
            check_status(|| format!("the screening of {:?}", blocked.pattern), blocked.status)?;
        }
        if let Some(phone) = self.phones.keys().find(|name| self.agents.contains_key(*name)) {
            return Err(DirectoryError::PhoneOfAgent { phone: phone.clone() });
        }
        self.check_calendars()?;
        self.check_plans()?;
        for id in self.queues.keys() {
            self.check_queue(id)?;
        }
        self.check_people()?;
        at_most("the list of classes", self.classes.len(), CLASSES_MAX)?;
        for class in &self.classes {
            check_skills(format_args!("class {}", class.name), &class.skills)?;
        }
        for (name, trunk) in &self.trunks {
            check_seconds(|| format!("ring_seconds of trunk {name}"), trunk.ring_seconds, 0)?;
            check_seconds(|| format!("wrap_up_seconds of trunk {name}"), trunk.wrap_up_seconds, 0)?;
            for status in &trunk.failover {
                check_status(|| format!("the failover of trunk {name}"), *status)?;
            }
        }
        at_most("the list of services", self.services.len(), SERVICES_MAX)?;
        for (service, config) in &self.services {
            if self.agents.keys().any(|agent| agent.as_str() == service.as_str()) {
                return Err(DirectoryError::TwoOfOneName { service: service.clone() });
            }
            if !(100..=60_000).contains(&config.patience_ms) {
                let (service, ms) = (service.clone(), config.patience_ms);
                return Err(DirectoryError::Patience { service, ms });
            }
        }
        for rule in &self.outbound {
            if !self.trunks.contains_key(&rule.trunk) {
                let from = format!("the outbound rule for {:?}", rule.prefix);
                return Err(DirectoryError::NoSuchTrunk { from, trunk: rule.trunk.clone() });
            }
            let rewrites = self.trunks[&rule.trunk].rewrites.len();
            at_most(
                format_args!("the rewriting of {}", rule.trunk),
                rewrites,
                super::REWRITES_MAX,
            )?;
            let what = format!("the prefix {:?}", rule.prefix);
            at_most(&what, self.ways(&rule.prefix).count(), TRUNKS_OF_PREFIX_MAX)?;
        }
        self.check_retention()?;
        let grace = self.session_grace_seconds;
        check_seconds(|| "session_grace_seconds".to_owned(), grace, 0)
    }

    fn check_people(&self) -> Result<(), DirectoryError> {
        for (id, agent) in &self.agents {
            at_most(
                format_args!("the queue list of {id}"),
                agent.queues.len(),
                QUEUES_PER_AGENT_MAX,
            )?;
            at_most(
                format_args!("the list of what {id} supervises"),
                agent.supervises.len(),
                QUEUES_PER_AGENT_MAX,
            )?;
            for queue in agent.queues.iter().chain(&agent.supervises) {
                self.check_has_queue(|| format!("agent {id}"), queue)?;
            }
            check_skills(format_args!("agent {id}"), &agent.skills)?;
            for route in agent.forwarding.iter().flat_map(|forwarding| forwarding.routes()) {
                self.check_route(|| format!("the forwarding of agent {id}"), route)?;
            }
        }
        Ok(())
    }

    fn check_retention(&self) -> Result<(), DirectoryError> {
        at_most("the list of retention rules", self.retention.len(), RETENTION_RULES_MAX)?;
        for (number, rule) in (1..).zip(&self.retention) {
            let what = || format!("retention rule {number}");
            if let Some(queue) = &rule.queue {
                self.check_has_queue(what, queue)?;
            }
            check_names("disposition", rule.disposition.iter())?;
            if let Some(days) = rule.days.filter(|days| !(1..=RETENTION_DAYS_MAX).contains(days)) {
                return Err(DirectoryError::Days { what: what(), days });
            }
        }
        Ok(())
    }

    fn check_queue(&self, id: &QueueId) -> Result<(), DirectoryError> {
        let queue = &self.queues[id];
        check_seconds(|| format!("ring_seconds of queue {id}"), queue.ring_seconds, 1)?;
        check_seconds(|| format!("wrap_up_seconds of queue {id}"), queue.wrap_up_seconds, 0)?;
        check_seconds(|| format!("max_wait_seconds of queue {id}"), queue.max_wait_seconds, 0)?;
        let more = queue.wrap_up_extension_seconds;
        check_seconds(|| format!("wrap_up_extension_seconds of queue {id}"), more, 0)?;
        let waits = queue.disposition_seconds;
        check_seconds(|| format!("disposition_seconds of queue {id}"), waits, 1)?;
        if let Some(opening) = &queue.opening {
            self.check_has_calendar(|| format!("queue {id}"), &opening.calendar)?;
        }
        if let Some(route) = &queue.overflow {
            self.check_route(|| format!("the overflow of queue {id}"), route)?;
        }
        if let Some(flow) = queue.after_flow.as_ref().filter(|flow| !self.flows.contains_key(*flow))
        {
            let from = format!("the after_flow of queue {id}");
            return Err(DirectoryError::NoSuchFlow { from, flow: flow.clone() });
        }
        if let Some(flow) = &queue.waiting_flow {
            self.check_route(|| format!("queue {id}"), &Route::Flow(flow.clone()))?;
            if !queue.answer {
                return Err(DirectoryError::NobodyToHear { queue: id.clone() });
            }
        }
        let CallBacks { retry_seconds, tries, wait_seconds_max } = queue.call_backs;
        check_seconds(|| format!("the rest of call-backs of queue {id}"), retry_seconds, 1)?;
        check_seconds(|| format!("the wait for call-backs of queue {id}"), wait_seconds_max, 1)?;
        amount(|| format!("the tries of call-backs of queue {id}"), tries.into(), u8::MAX.into())?;
        self.check_distribution(id, queue)?;
        for route in queue.distribution.detours.routes() {
            self.check_route(|| format!("a detour of queue {id}"), route)?;
        }
        self.check_ways_on(id)
    }

    /// However callers are sent on from queue to queue, it ends: no way passes more than
    /// [`OVERFLOWS_MAX`], and so none goes in a circle.
    fn check_ways_on(&self, id: &QueueId) -> Result<(), DirectoryError> {
        let mut reached = BTreeSet::from([id]);
        for _ in 0..=OVERFLOWS_MAX {
            let queues = reached.iter().filter_map(|id| self.queues.get(*id));
            let routes = queues
                .flat_map(|queue| queue.overflow.iter().chain(queue.distribution.detours.routes()));
            reached = routes.flat_map(|route| self.queues_of(route)).collect();
        }
        if reached.is_empty() {
            return Ok(());
        }
        Err(DirectoryError::OverflowCircle { queue: id.clone() })
    }

    fn check_distribution(&self, id: &QueueId, config: &QueueConfig) -> Result<(), DirectoryError> {
        let Distribution {
            members,
            rings,
            age_seconds,
            last_agent_seconds,
            no_answer_penalty: _,
            join_needs,
            stay_needs,
            detours,
        } = &config.distribution;
        check_seconds(|| format!("age_seconds of queue {id}"), *age_seconds, 0)?;
        check_seconds(|| format!("last_agent_seconds of queue {id}"), *last_agent_seconds, 0)?;
        for (agent, member) in members {
            if !self.agents.contains_key(agent) {
                let from = format!("queue {id}");
                return Err(DirectoryError::NoSuchAgent { from, agent: agent.clone() });
            }
            amount(|| format!("the weight of {agent} in queue {id}"), member.weight, WEIGHT_MAX)?;
        }
        at_most(format_args!("the list of rings of queue {id}"), rings.len(), RINGS_MAX)?;
        let mut earliest = 0;
        for (number, ring) in rings.iter().enumerate() {
            let seconds = ring.after_seconds;
            check_seconds(|| format!("after_seconds of a ring of queue {id}"), seconds, 0)?;
            if seconds < earliest || (number == 0 && seconds > 0) {
                return Err(DirectoryError::RingOrder { queue: id.clone(), ring: number, seconds });
            }
            earliest = seconds + 1;
            check_skills(format_args!("ring {number} of queue {id}"), &ring.skills)?;
            let guests = format!("the list of queues of ring {number} of queue {id}");
            at_most(&guests, ring.queues.len(), GUESTS_MAX)?;
            for guest in &ring.queues {
                self.check_has_queue(|| format!("ring {number} of queue {id}"), guest)?;
            }
        }
        let needs_nobody = *join_needs == Staffing::Nothing && *stay_needs == Staffing::Nothing;
        if !needs_nobody && detours.empty.is_none() && config.overflow.is_none() {
            return Err(DirectoryError::NowhereToGo { queue: id.clone() });
        }
        let asks = rings.first().is_some_and(|ring| !ring.skills.is_empty());
        if config.strategy == Strategy::HighestLevel && !asks {
            return Err(DirectoryError::NoLevel { queue: id.clone() });
        }
        Ok(())
    }

    fn check_calendars(&self) -> Result<(), DirectoryError> {
        check_names("calendar", self.calendars.keys())?;
        at_most("the list of calendars", self.calendars.len(), CALENDARS_MAX)?;
        for (name, calendar) in &self.calendars {
            if !self.zones.contains_key(&calendar.zone) {
                let (calendar, zone) = (name.clone(), calendar.zone.clone());
                return Err(DirectoryError::NoSuchZone { calendar, zone });
            }
            at_most(format_args!("the days of calendar {name}"), calendar.days.len(), DAYS_MAX)?;
            for hours in calendar.week.iter().chain(calendar.days.values()) {
                at_most(format_args!("a day of calendar {name}"), hours.len(), HOURS_OF_DAY_MAX)?;
                for Hours { from, to } in hours {
                    if *from >= DAY_MINUTES || to <= from || to - from > DAY_MINUTES {
                        let (calendar, from, to) = (name.clone(), *from, *to);
                        return Err(DirectoryError::Hours { calendar, from, to });
                    }
                }
            }
        }
        for (zone, clocks) in &self.zones {
            at_most(format_args!("the changes of zone {zone}"), clocks.changes.len(), CHANGES_MAX)?;
            if !clocks.changes.is_sorted_by(|(a, _), (b, _)| a < b) {
                return Err(DirectoryError::ZoneOrder { zone: zone.clone() });
            }
        }
        Ok(())
    }

    fn check_plans(&self) -> Result<(), DirectoryError> {
        for (number, plan) in &self.plans {
            let from = || format!("the plan of number {number}");
            at_most(from(), plan.rules.len(), RULES_MAX)?;
            for calendar in plan.rules.iter().flat_map(|rule| rule.open.iter().chain(&rule.closed))
            {
                self.check_has_calendar(from, calendar)?;
            }
            for route in plan.routes() {
                if let Route::Plan(number) = route {
                    return Err(DirectoryError::NoSuchPlan {
                        from: from(),
                        number: number.clone(),
                    });
                }
                self.check_route(from, route)?;
            }
        }
        Ok(())
    }

    fn check_has_calendar(
        &self,
        from: impl Fn() -> String,
        calendar: &Arc<str>,
    ) -> Result<(), DirectoryError> {
        if self.calendars.contains_key(calendar) {
            return Ok(());
        }
        Err(DirectoryError::NoSuchCalendar { from: from(), calendar: calendar.clone() })
    }

    fn check_route(&self, from: impl Fn() -> String, route: &Route) -> Result<(), DirectoryError> {
        match route {
            Route::Flow(flow) if !self.flows.contains_key(flow) => {
                Err(DirectoryError::NoSuchFlow { from: from(), flow: flow.clone() })
            }
            Route::Agent(agent) if !self.agents.contains_key(agent) => {
                Err(DirectoryError::NoSuchAgent { from: from(), agent: agent.clone() })
            }
            Route::Plan(number) if !self.plans.contains_key(number) => {
                Err(DirectoryError::NoSuchPlan { from: from(), number: number.clone() })
            }
            Route::Outside(number) if self.outside(number).is_none() => {
                Err(DirectoryError::NoWayOut { from: from(), number: number.clone() })
            }
            Route::Queue(queue) => self.check_has_queue(from, queue),
            Route::Reject(status) => check_status(from, *status),
            Route::Flow(_)
            | Route::Agent(_)
            | Route::Target(_)
            | Route::Echo
            | Route::Plan(_)
            | Route::Outside(_) => Ok(()),
        }
    }

    fn check_has_queue(
        &self,
        from: impl Fn() -> String,
        queue: &QueueId,
    ) -> Result<(), DirectoryError> {
        if self.queues.contains_key(queue) {
            return Ok(());
        }
        Err(DirectoryError::NoSuchQueue { from: from(), queue: queue.clone() })
    }
}

fn check_names<'a>(
    what: &'static str,
    names: impl Iterator<Item = &'a Arc<str>>,
) -> Result<(), DirectoryError> {
    for name in names {
        let is_good = (1..=TEXT_BYTES_MAX).contains(&name.len());
        if !is_good || name.chars().any(char::is_control) {
            let name = name.chars().take(40).collect();
            return Err(DirectoryError::Name { what, name });
        }
    }
    Ok(())
}

fn check_skills(of: fmt::Arguments<'_>, skills: &Skills) -> Result<(), DirectoryError> {
    at_most(format_args!("the list of skills of {of}"), skills.len(), SKILLS_MAX)?;
    check_names("skill", skills.keys())?;
    for (skill, level) in skills {
        let what = || format!("the level of {skill} of {of}");
        amount(what, u16::from(*level), u16::from(LEVEL_MAX))?;
    }
    Ok(())
}

fn amount(what: impl Fn() -> String, value: u16, max: u16) -> Result<(), DirectoryError> {
    if (1..=max).contains(&value) {
        return Ok(());
    }
    Err(DirectoryError::Amount { what: what(), value, max })
}

fn check_status(from: impl Fn() -> String, status: u16) -> Result<(), DirectoryError> {
    if (400..=699).contains(&status) {
        return Ok(());
    }
    Err(DirectoryError::Status { from: from(), status })
}

fn check_seconds(what: impl Fn() -> String, seconds: u32, min: u32) -> Result<(), DirectoryError> {
    if (min..=SECONDS_MAX).contains(&seconds) {
        return Ok(());
    }
    Err(DirectoryError::Seconds { what: what(), seconds, min })
}

fn at_most(what: impl fmt::Display, size: usize, max: usize) -> Result<(), DirectoryError> {
    if size <= max {
        return Ok(());
    }
    Err(DirectoryError::TooMany { what: what.to_string(), size, max })
}
