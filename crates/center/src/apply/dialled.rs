//! Numbers in commands, as people wrote and pasted them and phones and trunks sent them.

use std::sync::Arc;

use super::call_limits::Bill;
use crate::directory::Destination;
use crate::numbering::dial_string;
use crate::service::Instruction;
use crate::{Center, Command, Order, Seen};

impl Center {
    /// Where a number leads that a desk, a flow or a service dials, or that is called back.
    ///
    /// From version 5 on, a customer's number needs no trunk prefix, and text that is no number never
    /// reaches a trunk. Calls that phones dial use [`crate::Directory::destination`] alone, by which
    /// the node decides whether to ask for the phone's password.
    pub(super) fn destination(&self, number: &str) -> Option<Destination> {
        if self.version() < 5 || self.directory.is_ours(number) {
            return self.directory.destination(number);
        }
        let number = dial_string(number)?;
        let with_prefix = || self.directory.outside_with_prefix(&number).map(Destination::Outside);
        let as_written = self.directory.destination(&number);
        if matches!(&as_written, Some(Destination::Outside(way)) if self.directory.garbles(way)) {
            return with_prefix().or(as_written);
        }
        as_written.or_else(with_prefix)
    }

    /// The trunks by which a desk or a campaign reaches a number, each with the number that it is sent. Those on which
    /// the number is closed are left out.
    #[must_use]
    pub fn trunks_to(&self, number: &str) -> Vec<(Arc<str>, Arc<str>)> {
        let Some(Destination::Outside(outside)) = self.destination(number) else {
            return Vec::new();
        };
        let ways = self.directory.ways(&outside.prefix).filter(|(rule, _)| {
            let limited = self.bill(self.at, &Bill::default(), rule, &outside.number).err();
            limited.is_none_or(|limited| limited.reason.is_daily())
        });
        ways.map(|(rule, _)| (Arc::clone(&rule.trunk), rule.rewrite(&outside.number))).collect()
    }

    /// What a call's timeline says of a number that leads nowhere. It is part of the replicated state,
    /// so older versions keep their words.
    pub(super) fn no_way_to(&self, number: &str) -> String {
        if self.version() < 5 {
            return format!("no rule says how to dial {number:?}");
        }
        format!("cannot dial {number:?}: it is no number here, and no trunk's prefix matches it")
    }

    /// The command with its numbers as they are dialled and kept: digits, with nothing between them.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "the others have no numbers that people write"
    )]
    pub(super) fn tidied(&self, mut command: Command) -> Command {
        let tidy = |number: &mut Arc<str>| *number = self.directory.tidied(number);
        let dialled = |number: &mut Arc<str>| {
            tidy(number);
            if self.version() >= 5
                && !self.directory.is_ours(number)
                && let Some(clean) = dial_string(number)
            {
                *number = clean.into();
            }
        };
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
            | Command::Report { seen: Seen::Referred { to, .. }, .. } => dialled(to),
            Command::Instruct(instruct) => {
                if let Instruction::Transfer { number } = &mut instruct.instruction {
                    dialled(number);
                }
            }
            _ => {}
        }
        command
    }
}
