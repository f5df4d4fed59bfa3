//! The commands that set and raise call limits, and that ban scanners. Nodes decide who is a scanner.

use std::net::IpAddr;

use super::{at_most, check_text};
use crate::fraud::{
    BANS_MAX, Ban, FraudCommand, Key, LIMITS_BYTES_MAX, Limits, NEW_BANS_MAX, encoded_bytes,
};
use crate::state::Due;
use crate::turn::Turn;
use crate::{Center, Rejected, Reply};

impl Center {
    /// The limits in force.
    #[must_use]
    pub fn call_limits(&self) -> &Limits {
        &self.fraud.limits
    }

    /// The bans in force, each under the first address of its source.
    pub fn bans(&self) -> impl Iterator<Item = (IpAddr, Ban)> {
        self.fraud.bans.iter().map(|(source, ban)| (*source, *ban))
    }

    pub(super) fn run_fraud_command(
        &mut self,
        turn: &mut Turn,
        command: FraudCommand,
    ) -> Result<Reply, Rejected> {
        if self.version() < 5 {
            return Ok(Reply::Already);
        }
        match command {
            FraudCommand::SetLimits(limits) => {
                at_most("list of call limits", encoded_bytes(&limits), LIMITS_BYTES_MAX)?;
                self.fraud.limits = limits;
                turn.outcome.touched.fraud.insert(Key::Limits);
                let accounts: Vec<_> = self.meters(turn.at).map(|(of, _)| of.clone()).collect();
                accounts.iter().for_each(|account| self.edit_meter(turn, account, |_| ()));
            }
            FraudCommand::Raise { account, raises, by } => {
                check_text(&account.name)?;
                if raises != self.meter(&account, turn.at).raises.saturating_add(1) {
                    return Ok(Reply::Already);
                }
                self.edit_meter(turn, &account, |meter| {
                    (meter.raises, meter.raised_by) = (raises, Some(by));
                });
            }
            FraudCommand::Refused(limited) => {
                check_text(&limited.account.name)?;
                self.count_refusal(turn, &limited);
            }
            FraudCommand::Ban { sources, seconds } => {
                at_most("list of bans", sources.len(), NEW_BANS_MAX)?;
                let until = turn.at.plus_seconds(seconds);
                for (source, offence) in sources {
                    self.ban(turn, source, Ban { offence, until });
                }
            }
            FraudCommand::Lift(source) => return Ok(self.lift_ban(turn, source)),
        }
        Ok(Reply::Done)
    }

    fn ban(&mut self, turn: &mut Turn, source: IpAddr, ban: Ban) {
        self.lift_ban(turn, source);
        if self.fraud.bans.len() >= BANS_MAX
            && let Some((first, _)) = self.bans().min_by_key(|(_, ban)| ban.until)
        {
            self.lift_ban(turn, first);
        }
        self.fraud.bans.insert(source, ban);
        self.deadlines.insert((ban.until, Due::Ban(source)));
        turn.outcome.touched.fraud.insert(Key::Ban(source));
    }

    pub(super) fn lift_ban(&mut self, turn: &mut Turn, source: IpAddr) -> Reply {
        let Some(ban) = self.fraud.bans.remove(&source) else { return Reply::Already };
        self.deadlines.remove(&(ban.until, Due::Ban(source)));
        turn.outcome.touched.fraud.insert(Key::Ban(source));
        Reply::Done
    }

    pub(crate) fn rebuild_fraud_deadlines(&mut self) {
        let (meters, bans) = (self.fraud.meters.iter(), self.fraud.bans.iter());
        self.deadlines
            .extend(meters.filter_map(|(of, meter)| Some((meter.due?, Due::Meter(of.clone())))));
        self.deadlines.extend(bans.map(|(source, ban)| (ban.until, Due::Ban(*source))));
    }
}
