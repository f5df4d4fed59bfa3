//! Routing plans: rules that say where a number leads, by time, caller and site.
//!
//! Owns which rule fits, for calls and for operators who ask beforehand. What then becomes of the
//! call is decided in `apply`.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Directory, NumberPattern, Route};
use crate::ids::{Millis, QueueId};

/// Where a number leads: by the first rule that fits, else where it always does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    /// The rules in their order.
    pub rules: Vec<Rule>,
    /// Where calls go that no rule fits.
    pub otherwise: Route,
}

/// A rule of a plan. It fits a call for which all that it says holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rule {
    /// This calendar is open.
    pub open: Option<Arc<str>>,
    /// This calendar is closed.
    pub closed: Option<Arc<str>>,
    /// The numbers that call. Empty: any.
    pub callers: Vec<NumberPattern>,
    /// The site of the node that has the call.
    pub site: Option<Arc<str>>,
    /// Of the calls that come to this rule, so many in a hundred, by lot.
    pub share: Option<u8>,
    /// Where such calls go.
    pub route: Route,
}

/// What a plan asks of a call.
#[derive(Clone, Copy, Debug)]
pub struct Asked<'a> {
    /// The caller's number.
    pub caller: &'a str,
    /// The site of the node that has the call, if it has one.
    pub site: Option<&'a str>,
    /// When it is asked.
    pub at: Millis,
}

/// What a plan says of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Choice<'a> {
    /// The number of the rule, counted from 1. None: none fits.
    pub rule: Option<u16>,
    /// Where the call goes.
    pub route: &'a Route,
}

/// Why a rule does not fit a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Misfit<'a> {
    /// The calendar should be open.
    IsClosed(&'a str),
    /// The calendar should be closed.
    IsOpen(&'a str),
    /// Others are meant than this caller.
    Caller,
    /// The call is at another site.
    Site,
}

impl fmt::Display for Misfit<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::IsClosed(calendar) => write!(f, "{calendar} is closed"),
            Self::IsOpen(calendar) => write!(f, "{calendar} is open"),
            Self::Caller => f.write_str("it is for other callers"),
            Self::Site => f.write_str("it is for another site"),
        }
    }
}

impl Rule {
    /// Why it does not fit, if it does not. The lot is not looked at.
    #[must_use]
    pub fn misfit(&self, directory: &Directory, asked: &Asked<'_>) -> Option<Misfit<'_>> {
        let open = self.open.as_deref().filter(|calendar| !directory.is_open(calendar, asked.at));
        let closed =
            self.closed.as_deref().filter(|calendar| directory.is_open(calendar, asked.at));
        let is_theirs = || {
            let caller = directory.number(asked.caller);
            self.callers.iter().any(|pattern| pattern.matches(&caller))
        };
        let is_other = !self.callers.is_empty() && !is_theirs();
        let is_elsewhere = self.site.as_deref().is_some_and(|site| asked.site != Some(site));
        open.map(Misfit::IsClosed)
            .or(closed.map(Misfit::IsOpen))
            .or(is_other.then_some(Misfit::Caller))
            .or(is_elsewhere.then_some(Misfit::Site))
    }
}

impl Plan {
    /// Where a call goes that drew this lot, of which only the remainder by 100 counts.
    #[must_use]
    pub fn choose(&self, directory: &Directory, asked: &Asked<'_>, lot: u64) -> Choice<'_> {
        let lot = lot % 100;
        // Shares are of all calls that come to the first of them: 30 and 30 leave 40.
        let mut drawn = 0;
        for (number, rule) in (1..).zip(&self.rules) {
            if rule.misfit(directory, asked).is_some() {
                continue;
            }
            drawn += u64::from(rule.share.unwrap_or(100));
            if lot < drawn {
                return Choice { rule: Some(number), route: &rule.route };
            }
        }
        Choice { rule: None, route: &self.otherwise }
    }

    /// All that it may lead to.
    pub fn routes(&self) -> impl Iterator<Item = &Route> {
        self.rules.iter().map(|rule| &rule.route).chain([&self.otherwise])
    }
}

impl Directory {
    /// The queues to which a route may lead.
    pub fn queues_of<'a>(&'a self, route: &'a Route) -> impl Iterator<Item = &'a QueueId> {
        let plan = match route {
            Route::Plan(number) => self.plans.get(number),
            Route::Flow(_)
            | Route::Queue(_)
            | Route::Target(_)
            | Route::Echo
            | Route::Agent(_)
            | Route::Outside(_)
            | Route::Reject(_) => None,
        };
        let planned = plan.into_iter().flat_map(Plan::routes);
        planned.chain([route]).filter_map(Route::queue)
    }
}
