//! Checks outside numbers against the do-not-call list before their INVITE leaves. Those that people and programs dial are also
//! checked before their command is proposed, so that they get a clear refusal and a transferred caller stays where they are.
//!
//! The list is in the rows, which `center` cannot read. Emergency numbers and our own are never looked up, so they work without
//! the rows.
//!
//! A campaign's customer is checked here too if an agent was connected first, because the rows may have changed meanwhile.

use std::time::Duration;

use rusqlite::Connection;
use tandem_center::dialer::Progress;
use tandem_center::numbering::dial_string;
use tandem_center::service::Instruction;
use tandem_center::{AgentCommand, Call, CallId, Center, Command, Leg, Seen};
use tandem_protocol::error::Unavailable;
use tandem_store::contact::{Contact, may_contact};

use crate::node::Node;

/// How long a check waits for the rows to catch up. After that it reads them as they are.
const ROWS_WAIT: Duration = Duration::from_secs(1);

/// The same for a campaign's customer, who is not called after that.
const ATTEMPT_WAIT: Duration = Duration::from_secs(5);

/// The first format version in which `center` leaves that check to the node, instead of cancelling all such calls.
const CHECKS_ATTEMPTS: u8 = 7;

/// No entry of the list is shorter.
const DIGITS_MIN: usize = 7;

/// An outside number that is about to be dialled.
#[derive(Clone, Debug)]
pub struct OutsideNumber {
    /// As it was written.
    pub dialled: String,
    /// The numbers in E.164 that it may stand for.
    readings: Vec<String>,
    /// The campaign's call that has to be allowed once more.
    attempt: Option<CallId>,
}

impl OutsideNumber {
    /// The number that this command would call, unless it cannot be on the list.
    #[must_use]
    #[expect(clippy::wildcard_enum_match_arm, reason = "nobody dials a number with the others")]
    pub fn of_command(center: &Center, command: &Command) -> Option<Self> {
        let dialled = match command {
            Command::Desk {
                order:
                    AgentCommand::Dial { to, .. }
                    | AgentCommand::Consult { to, .. }
                    | AgentCommand::Deflect { to, .. }
                    | AgentCommand::Transfer { to: Some(to), .. },
                ..
            }
            | Command::Report {
                seen: Seen::Referred { to, .. } | Seen::ReferredByTrunk { to, .. },
                ..
            } => to,
            Command::Instruct(instruct) => match &instruct.instruction {
                Instruction::Transfer { number } => number,
                _ => return None,
            },
            Command::Arrived(arrived) if center.dials_outside(&arrived.called) => &arrived.called,
            _ => return None,
        };
        Self::of(center, dialled)
    }

    /// The number that this leg calls. Two are not looked up: a lead's, which its campaign judges, and the one from which a caller
    /// has asked for a callback, because that request is newer than any entry.
    #[must_use]
    pub fn of_leg(center: &Center, call: &Call, leg: &Leg) -> Option<Self> {
        let dialled = &leg.attempt.as_ref().filter(|_| !leg.is_emergency())?.outside.number;
        let of_campaign = center.campaign_call(call.id);
        let lead = of_campaign.map(|of| &of.number);
        let allowed = lead.or_else(|| call.call_back().map(|_| &call.caller.number));
        let allowed = allowed.and_then(|allowed| Self::of(center, allowed));
        let number = Self::of(center, dialled).filter(|number| {
            allowed.is_none_or(|it| !number.readings.iter().any(|one| it.readings.contains(one)))
        });
        let had_agent_first = of_campaign
            .is_some_and(|of| of.taker.agent().is_some() && of.progress == Progress::Dialing);
        if !had_agent_first || center.version() < CHECKS_ATTEMPTS {
            return number;
        }
        let readings = number.map(|number| number.readings).unwrap_or_default();
        Some(Self { dialled: dialled.to_string(), readings, attempt: Some(call.id) })
    }

    /// None for a number that cannot be on the list.
    #[must_use]
    pub fn of(center: &Center, dialled: &str) -> Option<Self> {
        let (directory, number) = (center.directory(), dial_string(dialled)?);
        if center.emergency_route(dialled).is_some() || directory.route_of(&number).is_some() {
            return None;
        }
        let numbering = directory.numbering.as_deref().cloned().unwrap_or_default();
        let (country, plan) = (numbering.country.clone(), directory.dial_plan(numbering));
        let sent = center.trunks_to(&number).into_iter().map(|(_, sent)| sent.to_string());
        let mut readings: Vec<String> = sent
            .chain([number.clone()])
            // Some phones send the key that ends the number.
            .flat_map(|written| plan.meanings(written.trim_end_matches('#')))
            // Digits that `[numbering]` does not explain stay as they were dialled, and may lack the country's code.
            .flat_map(|normal| {
                let digits = normal.trim_start_matches(['+', '0']);
                let is_national = !normal.starts_with('+') && digits.len() >= DIGITS_MIN;
                let national = is_national.then(|| format!("+{country}{digits}"));
                national.into_iter().chain([format!("+{digits}")])
            })
            .filter(|reading| reading.len() > DIGITS_MIN)
            .collect();
        readings.sort();
        readings.dedup();
        (!readings.is_empty()).then(|| Self {
            dialled: dialled.to_owned(),
            readings,
            attempt: None,
        })
    }
}

impl Node {
    /// The number that this command would call, if [`Self::may_call`] has to be asked first.
    #[must_use]
    pub fn number_to_check(&self, command: &Command) -> Option<OutsideNumber> {
        self.replica.read_local(|machine| OutsideNumber::of_command(machine.center(), command))
    }

    /// Whether the number's owner has not refused all calls. If the list cannot be read, the call must not be made.
    pub async fn may_call(&self, number: &OutsideNumber) -> Result<bool, Unavailable> {
        if let Some(call) = number.attempt
            && !self.may_go_on(call).await
        {
            return Ok(false);
        }
        if number.readings.is_empty() {
            return Ok(true);
        }
        let (catalog, readings) = (self.features.catalog.clone(), number.readings.clone());
        let question = move |db: &Connection| -> rusqlite::Result<bool> {
            readings.iter().try_fold(true, |may, number| {
                Ok(may && may_contact(catalog.features(), db, Contact::Call { number })?)
            })
        };
        if self.records.is_quarantined() {
            // A node goes on with calls while it fetches a good copy of its rows.
            let records = self.records.clone();
            let answer = tokio::task::spawn_blocking(move || question(&records.connect()?)).await;
            return answer.ok().and_then(Result::ok).ok_or(Unavailable::Quarantined);
        }
        let applied = self.replica.read_local(|machine| machine.center().index());
        let _behind = tokio::time::timeout(ROWS_WAIT, self.replica.recorded(applied)).await;
        self.records.ask(question).await
    }

    /// Whether the customer of this campaign's call may be dialled. Only rows that have all that this node has applied can say yes.
    async fn may_go_on(&self, call: CallId) -> bool {
        let applied = self.replica.read_local(|machine| machine.center().index());
        let caught_up = tokio::time::timeout(ATTEMPT_WAIT, self.replica.recorded(applied)).await;
        let (catalog, id) = (self.features.catalog.clone(), call.to_string());
        let question = move |db: &Connection| {
            may_contact(catalog.features(), db, Contact::Attempt { call: &id })
        };
        if matches!(caught_up, Ok(Ok(())))
            && let Ok(may) = self.records.ask(question).await
        {
            return may;
        }
        tracing::warn!(%call, "the records are behind or cannot be read, so a campaign's customer is not dialled");
        false
    }
}
