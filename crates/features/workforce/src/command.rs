//! The commands of the shift plan.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_center::entry::Care;
use tandem_store::bus::Subscriber;
use tandem_store::events::Audience;
use tandem_store::{Failure, Rules, Transaction};

use crate::absence::{self, AbsenceChanges};
use crate::codes::{self, ShiftCode};
use crate::permissions::PLAN_SHIFTS;
use crate::shift::{self, ShiftChanges, ShiftsChanged};
use crate::{Workforce, errors};

const GRACE_MINUTES_MAX: u8 = 60;

pub(crate) const EVENTS: &[(&str, &str)] =
    &[("planned", "Shifts, absences, shift codes or the tolerance for lateness have changed.")];

/// A command.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WorkforceCommand {
    /// Changes shifts.
    Plan(ShiftChanges),
    /// Sets the minutes up to which nobody is late.
    SetGrace(u8),
    /// Changes leave and excused absence. Since format version 6.
    PlanAbsences(AbsenceChanges),
    /// Sets or removes shift codes, by their keys. Since format version 6.
    SetCodes(BTreeMap<String, Option<ShiftCode>>),
}

impl Rules for Workforce {
    const NAME: &str = "workforce";
    const SCHEMA: &str = include_str!("schema.sql");
    const SUBSCRIBER: Option<Subscriber> = Some(absence::expire);
    type Command = WorkforceCommand;
    type Output = ShiftsChanged;

    fn care(_: &WorkforceCommand) -> Care {
        Care::Once
    }

    fn describe(command: &WorkforceCommand) -> (String, String) {
        match command {
            WorkforceCommand::Plan(ShiftChanges { remove, add }) => {
                ("plan".to_owned(), listed(remove.iter().chain(add).map(|shift| &shift.person)))
            }
            WorkforceCommand::PlanAbsences(AbsenceChanges { remove, add }) => (
                "plan-absences".to_owned(),
                listed(remove.iter().chain(add).map(|absence| &absence.person)),
            ),
            WorkforceCommand::SetCodes(codes) => ("set-codes".to_owned(), listed(codes.keys())),
            WorkforceCommand::SetGrace(minutes) => ("set-grace".to_owned(), minutes.to_string()),
        }
    }

    fn apply(tx: &Transaction<'_>, command: WorkforceCommand) -> Result<ShiftsChanged, Failure> {
        match command {
            _ if tx.by.is_none_or(|(_, role)| !role.has(PLAN_SHIFTS)) => {
                Err(errors::shifts_forbidden().into())
            }
            WorkforceCommand::Plan(changes) => shift::change(tx, &changes),
            WorkforceCommand::PlanAbsences(changes) => absence::change(tx, &changes),
            WorkforceCommand::SetCodes(changes) => codes::change(tx, &changes),
            WorkforceCommand::SetGrace(minutes) if minutes > GRACE_MINUTES_MAX => {
                Err(errors::shift_grace_invalid(GRACE_MINUTES_MAX).into())
            }
            WorkforceCommand::SetGrace(minutes) => {
                tx.run("INSERT OR REPLACE INTO shift_grace VALUES (1, ?1)", [minutes])?;
                tx.publish(0, "planned", &Audience::default())?;
                Ok(ShiftsChanged::default())
            }
        }
    }
}

/// Each name once, in order.
fn listed<'a>(names: impl Iterator<Item = &'a String>) -> String {
    Vec::from_iter(BTreeSet::from_iter(names.map(String::as_str))).join(" ")
}
