//! The person who asks for a report, and the contacts that they may count.

use std::collections::BTreeSet;

use jiff::tz::TimeZone;
use tandem_api::auth::staff::Staff;
use tandem_center::numbering::Numbering;
use tandem_protocol::scope::Scope;
use tandem_settings::config::Config;
use tandem_work_orders::settings::OrderType;

/// Who asks, and where and when.
#[derive(Clone, Debug)]
pub struct Asker {
    /// The queues and people whose work they see, whenever it was done.
    pub scope: Scope,
    /// The teams that they lead. They see what people did while they were members.
    pub teams: BTreeSet<String>,
    /// The queues whose conversations they see in the inbox, and so count here, but without other teams' reviews and findings.
    pub inbox: BTreeSet<String>,
    /// The configured choices of orders' fields. Any other value of a confidential order may name its reporter.
    pub choices: BTreeSet<String>,
    /// Everybody.
    pub staff: Staff,
    /// How telephone numbers are written.
    pub numbering: Numbering,
    /// The zone of days and months.
    pub zone: TimeZone,
    /// The time, in Unix milliseconds.
    pub now: i64,
}

impl Asker {
    /// Somebody who sees this scope and no more.
    #[must_use]
    pub fn new(scope: Scope, staff: Staff, zone: TimeZone, now: i64) -> Self {
        let (teams, inbox, choices, numbering) = Default::default();
        Self { scope, teams, inbox, choices, staff, numbering, zone, now }
    }

    /// All notations of a telephone number. The first is the same for each of them.
    pub(crate) fn notations(&self, number: &str) -> Vec<String> {
        let all = self.numbering.writings(&self.numbering.normal(number));
        if all.iter().any(|notation| notation == number) { all } else { vec![number.to_owned()] }
    }

    /// For sums of the whole centre that need no names and no calendar.
    pub(crate) fn of_everything() -> Self {
        Self::new(Scope::Everybody, Staff::default(), TimeZone::UTC, 0)
    }

    /// The same for a supervisor. Their teams take the place of today's members.
    pub(crate) fn supervising(mut self, person: &str, config: &Config) -> Self {
        let fields = config.all::<OrderType>().iter().flat_map(|of| &of.field);
        self.choices = fields.flat_map(|field| field.values.clone()).collect();
        let Scope::Only(only) = &mut self.scope else { return self };
        let led = config
            .team
            .iter()
            .filter(|team| team.lead.as_ref().is_some_and(|lead| lead.as_str() == person));
        self.teams = led.map(|team| team.id.to_string()).collect();
        for one in &self.staff.people {
            if one.id == person || one.team.as_ref().is_some_and(|team| self.teams.contains(team)) {
                self.inbox.extend(one.queues.iter().cloned());
                if one.id != person && !one.queues.iter().any(|queue| only.queues.contains(queue)) {
                    only.agents.remove(&one.id);
                }
            }
        }
        self
    }
}
