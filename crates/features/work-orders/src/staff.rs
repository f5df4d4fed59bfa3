//! What orders know of the staff: where a person gets notices, and who is suspended or removed. Since version 7.

use std::collections::BTreeSet;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::Directory;
use tandem_conversations::command::NewNotice;
use tandem_conversations::notices::{NoticeOutcome, send};
use tandem_host::service::Configured;
use tandem_protocol::words::word;
use tandem_store::{Failure, all, cluster_version};

use super::order::{OrderState, WorkOrder};
use super::setup::Setup;
use super::update::{OrderUpdate, Step};
use crate::settings::{Occasion, Office, Unit};

/// The first version of the cluster whose setup has addresses and leavers.
pub(super) const KNOWS_STAFF: u8 = 7;

/// People to whom a channel sends one notice. The order's history names the others.
const RECIPIENTS_MAX: usize = 30;

/// A person's addresses.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Addresses {
    mobile: Option<String>,
    email: Option<String>,
}

/// Whether a notice of this occasion is meant for the staff, and not for the requester.
pub(super) fn is_for_staff(on: Occasion) -> bool {
    match on {
        Occasion::Opened | Occasion::Extended | Occasion::Answered | Occasion::Refused => false,
        Occasion::Assigned
        | Occasion::Urged
        | Occasion::Warning
        | Occasion::Overdue
        | Occasion::Escalation => true,
    }
}

/// A person's number is written as it is dialled, and an SMS must not carry the trunk's prefix.
fn without_prefix(directory: &Directory, dialled: &str) -> String {
    let rules = directory.outbound.iter().filter(|rule| dialled.starts_with(&*rule.prefix));
    let Some(rule) = rules.max_by_key(|rule| rule.prefix.len()) else { return dialled.to_owned() };
    let rest = dialled.get(usize::from(rule.strip)..).unwrap_or_default();
    // Anything else that a trunk adds is a code for its carrier.
    if rule.add.starts_with('+') && !rest.starts_with('+') {
        format!("{}{rest}", rule.add)
    } else {
        rest.to_owned()
    }
}

impl Setup {
    /// Adds the leavers and the addresses.
    pub(super) fn with_staff(
        mut self,
        db: &Connection,
        of: &Configured<'_>,
    ) -> rusqlite::Result<Self> {
        if cluster_version(db)? < KNOWS_STAFF {
            return Ok(self);
        }
        let members: BTreeSet<&str> = self.units.iter().flat_map(Unit::members).collect();
        let text = "SELECT DISTINCT handler FROM work_order INDEXED BY order_open
                    WHERE holder IS NOT NULL AND holder GLOB 'unit *' AND handler IS NOT NULL";
        let handlers: Vec<String> = all(db, text, [], |row| row.get(0))?;
        let people = members.iter().copied().chain(handlers.iter().map(String::as_str));
        let has_left = of.has_left();
        self.leavers = people.filter(|id| has_left(id)).map(str::to_owned).collect();
        let mut notices = self.types.iter().flat_map(|kind| &kind.notice);
        if notices.any(|notice| notice.channel.is_some() && is_for_staff(notice.on)) {
            for person in of.config.agent.iter().filter(|of| members.contains(of.id.as_str())) {
                let mobile = person
                    .mobile
                    .as_ref()
                    .map(|number| without_prefix(of.directory, number.as_str()));
                let addresses = Addresses { mobile, email: person.email.clone() };
                self.addresses.insert(person.id.to_string(), addresses);
            }
        }
        Ok(self)
    }

    /// Whether all members of a unit are suspended. One without members may answer on paper, through a dispatcher.
    pub(super) fn is_deserted(&self, unit: &Unit) -> bool {
        unit.members().next().is_some() && self.has_nobody(unit)
    }

    fn has_nobody(&self, unit: &Unit) -> bool {
        unit.partner.is_none() && unit.members().all(|id| self.leavers.contains(id))
    }
}

impl OrderUpdate<'_> {
    /// Takes an order from a handler or a unit that can no longer work on it. Says whether it has, and then it is saved.
    pub(super) fn take_from_leavers(&self, order: &mut WorkOrder) -> Result<bool, Failure> {
        let unit = self.setup.unit(order.unit.as_deref()).filter(|_| order.is_with_unit());
        let Some(unit) = unit else { return Ok(false) };
        let leaver = order.handler.clone().filter(|id| self.setup.leavers.contains(id));
        if self.setup.is_deserted(unit) || leaver.is_some() && self.setup.has_nobody(unit) {
            self.leave_deserted(order, unit)?;
            self.commit(order, "deserted")?;
            return Ok(true);
        }
        let Some(leaver) = leaver else { return Ok(false) };
        self.step(order.number, "released", &leaver, "")?;
        order.handler = None;
        if unit.partner.is_none() {
            // Only the time to sign starts again. The stage and the unit's deadline stay.
            (order.state, order.assigned) = (OrderState::Assigned, Some(self.tx.at));
            self.tx.publish(order.number, "released", &self.audience(order, &[Office::Unit]))?;
            self.notify(order, Occasion::Assigned, &self.people(Office::Unit, order))?;
        }
        order.version = self.tx.index;
        self.save(order)?;
        Ok(true)
    }

    /// The order goes to the dispatcher, because nobody in this unit can work on it.
    pub(super) fn leave_deserted(&self, order: &mut WorkOrder, unit: &Unit) -> Step {
        self.step(order.number, "deserted", unit.id.as_str(), "")?;
        self.unassign(order)
    }

    /// Sends a notice to each of these people. The order's history names those whom it does not reach.
    pub(super) fn send_to_staff(
        &self,
        (number, on): (i64, Occasion),
        people: &BTreeSet<String>,
        notice: &NewNotice,
        is_confidential: bool,
    ) -> Step {
        let mut failures = Vec::new();
        if people.is_empty() {
            failures.push("there is nobody to notify".to_owned());
        }
        let mut sent = 0;
        for person in people {
            if sent == RECIPIENTS_MAX {
                failures
                    .push(format!("{person}: a notice goes to {RECIPIENTS_MAX} people at most"));
                continue;
            }
            let Addresses { mobile, email } =
                self.setup.addresses.get(person).cloned().unwrap_or_default();
            let to = (mobile.as_deref(), email.as_deref());
            let why = match send(self.tx, to, notice.clone(), is_confidential)? {
                NoticeOutcome::Queued(_) => {
                    sent += 1;
                    continue;
                }
                NoticeOutcome::NoAddress => format!("no address for channel {}", notice.channel),
                NoticeOutcome::OptedOut => "opted out".to_owned(),
                NoticeOutcome::Undeliverable(why) | NoticeOutcome::Refused(why) => why,
            };
            failures.push(format!("{person}: {why}"));
        }
        if failures.is_empty() {
            return Ok(());
        }
        self.step(number, "undelivered", &word(&on), &failures.join("\n"))
    }
}
