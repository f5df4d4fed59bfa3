//! The commands of the shift plan.

use serde::{Deserialize, Serialize};
use tandem_center::directory::Role;
use tandem_center::entry::Care;
use tandem_store::events::Audience;
use tandem_store::{Failure, Rules, Transaction};

use crate::shift::{self, ShiftChanges, ShiftsChanged};
use crate::{Workforce, errors};

const GRACE_MINUTES_MAX: u8 = 60;

pub(crate) const EVENTS: &[(&str, &str)] =
    &[("planned", "Shifts or the tolerance for lateness have changed.")];

/// A command.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WorkforceCommand {
    /// Changes shifts.
    Plan(ShiftChanges),
    /// Sets the minutes up to which nobody is late.
    SetGrace(u8),
}

impl Rules for Workforce {
    const NAME: &str = "workforce";
    const SCHEMA: &str = include_str!("schema.sql");
    type Command = WorkforceCommand;
    type Output = ShiftsChanged;

    fn care(_: &WorkforceCommand) -> Care {
        Care::Once
    }

    fn describe(command: &WorkforceCommand) -> (String, String) {
        match command {
            WorkforceCommand::Plan(ShiftChanges { remove, add }) => {
                let people = std::collections::BTreeSet::from_iter(
                    remove.iter().chain(add).map(|of| of.person.as_str()),
                );
                ("plan".to_owned(), Vec::from_iter(people).join(" "))
            }
            WorkforceCommand::SetGrace(minutes) => ("set-grace".to_owned(), minutes.to_string()),
        }
    }

    fn apply(tx: &Transaction<'_>, command: WorkforceCommand) -> Result<ShiftsChanged, Failure> {
        match command {
            _ if tx.by.is_none_or(|(_, role)| role < Role::Supervisor) => {
                Err(errors::shifts_forbidden().into())
            }
            WorkforceCommand::Plan(changes) => shift::change(tx, &changes),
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
