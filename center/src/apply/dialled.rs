//! Numbers in commands, as people wrote and pasted them and phones and trunks sent them.

use std::sync::Arc;

use crate::service::Instruction;
use crate::{Center, Command, Order, Seen};

impl Center {
    /// The command with its numbers as they are dialled and kept: digits, with nothing between them.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "the others have no numbers that people write"
    )]
    pub(super) fn tidied(&self, mut command: Command) -> Command {
        let tidy = |number: &mut Arc<str>| *number = self.directory.tidied(number);
        match &mut command {
            Command::Arrived(arrived) => {
                tidy(&mut arrived.caller.number);
                tidy(&mut arrived.called);
            }
            Command::Desk {
                order:
                    Order::Dial { to, .. }
                    | Order::Consult { to, .. }
                    | Order::Deflect { to, .. }
                    | Order::Transfer { to: Some(to), .. },
                ..
            }
            | Command::Report { seen: Seen::Referred { to, .. }, .. } => tidy(to),
            Command::Instruct(instruct) => {
                if let Instruction::Transfer { number } = &mut instruct.instruction {
                    tidy(number);
                }
            }
            _ => {}
        }
        command
    }
}
