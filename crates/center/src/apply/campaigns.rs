//! The dialer's commands: terms come and go, and each ticket passes the guards or is refused.
//!
//! What happens to a call after its start is in `campaign_calls`.

use std::sync::Arc;

use super::call_limits::Bill;
use super::resolve::Origin;
use super::{at_most, check_text};
use crate::dialer::{
    AttemptEvent, Batch, CAMPAIGNS_MAX, CampaignCall, CampaignId, DialerCommand, Key, Progress,
    Refusal, TERMS_BYTES_MAX, TICKETS_MAX, Taker, Terms, Ticket,
};
use crate::directory::Destination;
use crate::event::Happened;
use crate::turn::Turn;
use crate::{Arrived, Call, Center, Direction, LegNumber, Millis, Party, Rejected, Reply, Wire};

/// The customer's leg in a call that no agent has dialled. Leg 0 of an outbound call is always an agent's.
pub(super) const CUSTOMER: LegNumber = LegNumber(1);

impl Center {
    pub(super) fn run_dialer(
        &mut self,
        turn: &mut Turn,
        command: DialerCommand,
    ) -> Result<Reply, Rejected> {
        match command {
            DialerCommand::SetTerms { campaign, terms } => self.set_terms(turn, campaign, *terms),
            DialerCommand::Forget { campaign } => Ok(self.forget_campaign(turn, campaign)),
            DialerCommand::Dial(batch) => self.dial_batch(turn, &batch),
            DialerCommand::LeaveMessage { call, agent } => {
                self.leave_to_mailbox(turn, call, &agent)
            }
        }
    }

    /// The rows may now forbid somebody's call, and only they know whose. From version 7 on, the node asks them again before
    /// it calls the customer of an agent who was being connected.
    pub(super) fn guards_have_changed(&mut self, turn: &mut Turn) {
        let cancels_all = self.version() < 7;
        self.dialer.void_batches(turn, |_| cancels_all);
    }

    fn set_terms(
        &mut self,
        turn: &mut Turn,
        id: CampaignId,
        terms: Terms,
    ) -> Result<Reply, Rejected> {
        let bytes = tandem_codec::canonical(&terms).len();
        at_most("terms of a campaign", bytes, TERMS_BYTES_MAX)?;
        check_text(&terms.caller_id)?;
        match self.dialer.terms.get(&id) {
            Some(held) if held.revision > terms.revision || **held == terms => {
                return Ok(Reply::Already);
            }
            Some(_) => {}
            None => at_most("list of campaigns", self.dialer.terms.len() + 1, CAMPAIGNS_MAX)?,
        }
        self.dialer.terms.insert(id, Arc::new(terms));
        self.dialer.campaigns.entry(id).or_default();
        turn.outcome.touched.dialer.extend([Key::Terms(id), Key::Campaign(id)]);
        Ok(Reply::Done)
    }

    fn forget_campaign(&mut self, turn: &mut Turn, id: CampaignId) -> Reply {
        self.dialer.forget_ended(turn);
        if self.dialer.campaigns.get(&id).is_none_or(|campaign| campaign.lines > 0) {
            return Reply::Already;
        }
        self.dialer.terms.remove(&id);
        self.dialer.campaigns.remove(&id);
        turn.outcome.touched.dialer.extend([Key::Terms(id), Key::Campaign(id)]);
        Reply::Done
    }

    fn dial_batch(&mut self, turn: &mut Turn, batch: &Batch) -> Result<Reply, Rejected> {
        at_most("list of tickets", batch.tickets.len(), TICKETS_MAX)?;
        for ticket in &batch.tickets {
            check_text(&ticket.number)?;
            check_text(ticket.egress.as_ref().map_or("", |egress| &egress.caller_id))?;
            check_text(ticket.name.as_deref().unwrap_or_default())?;
        }
        let is_fresh = (self.dialer.horizon..turn.index).contains(&batch.seen)
            && turn.at <= batch.expires
            && turn.at < batch.day_ends;
        let terms = self.dialer.terms.get(&batch.campaign).cloned();
        let Some(terms) = terms.filter(|terms| is_fresh && terms.revision == batch.revision) else {
            return Ok(Reply::Dialed { started: 0, refused: Some(Refusal::Stale) });
        };
        let campaign = self.dialer.campaigns.entry(batch.campaign).or_default();
        campaign.budget = campaign.budget.at(turn.at, batch.day_ends);
        turn.outcome.touched.dialer.insert(Key::Campaign(batch.campaign));
        let (mut started, mut refused) = (0, None);
        for ticket in &batch.tickets {
            match self.guard(turn.at, batch, &terms, ticket) {
                Ok(destination) => {
                    self.start_attempt(turn, (batch.campaign, &terms), ticket, destination);
                    started += 1;
                }
                Err(refusal) => refused = refused.or(Some(refusal)),
            }
        }
        Ok(Reply::Dialed { started, refused })
    }

    /// Every guard on one call. Answers the way to its number.
    fn guard(
        &self,
        at: Millis,
        batch: &Batch,
        terms: &Terms,
        ticket: &Ticket,
    ) -> Result<Destination, Refusal> {
        let require = |holds: bool, refusal| if holds { Ok(()) } else { Err(refusal) };
        let last = [self.dialer.numbers.get(&ticket.number), self.dialer.leads.get(&ticket.lead)];
        require(last.into_iter().flatten().all(|ended| *ended <= batch.seen), Refusal::InProgress)?;
        terms.limits.check(&ticket.history, at, ticket.taker.agent().is_some())?;

        let campaign = self.dialer.campaigns.get(&batch.campaign).ok_or(Refusal::Stale)?;
        let has_budget = campaign.budget.room(terms.abandon_limit) > 0;
        require(has_budget || ticket.taker != Taker::Queue, Refusal::Budget)?;
        require(terms.lines_max == 0 || campaign.lines < terms.lines_max, Refusal::LinesFull)?;
        require(campaign.rate.has_room(at, terms.calls_per_second), Refusal::Rate)?;
        require(self.has_taker(terms, &ticket.taker), Refusal::NobodyToTalk)?;
        self.check_new_call(ticket.call, ticket.owner).map_err(|_| Refusal::NoNode)?;

        let Some(Destination::Outside(outside)) = self.resolve(Origin::Customer, &ticket.number)
        else {
            return Err(Refusal::NoRoute);
        };
        let (_, trunks) = terms.egress(ticket.egress.as_ref());
        let ways = self.directory.ways(&outside.prefix);
        let ways: Vec<_> = ways.filter(|(rule, _)| trunks.contains(&rule.trunk)).collect();
        require(!ways.is_empty(), Refusal::NoRoute)?;
        let payers = Bill::of_campaign(&ticket.taker);
        if let Some(limited) = self.limit_on(at, &payers, &outside, Some(trunks)) {
            return Err(if limited.reason.is_daily() {
                Refusal::CallLimit
            } else {
                Refusal::NumberClosed
            });
        }
        let is_free = ways.iter().any(|(rule, trunk)| {
            self.takes_one_out(at, &rule.trunk, trunk)
                && self.bill(at, &payers, rule, &outside.number).is_ok()
        });
        require(is_free, Refusal::TrunksFull)?;
        Ok(Destination::Outside(outside))
    }

    fn has_taker(&self, terms: &Terms, taker: &Taker) -> bool {
        let can_dial = |agent| {
            self.config_of(agent).is_some()
                && self.can_dial(agent).is_ok()
                && self.connected_phone(agent).is_ok()
        };
        match taker {
            Taker::Queue => {
                terms.queue.as_ref().is_some_and(|queue| self.directory.queues.contains_key(queue))
            }
            // A ready agent has no inbound call waiting: the ACD would have offered it.
            Taker::Ready(agent) => {
                let marks = self.agent_marks.get(agent);
                marks.is_some_and(|marks| marks.standing.is_some()) && can_dial(agent)
            }
            Taker::Asking(agent) => can_dial(agent),
            Taker::Flow => terms.agentless_flow.as_ref().is_some_and(|flow| {
                flow.text.is_some() || self.flow_versions.contains_key(&flow.name)
            }),
        }
    }

    fn start_attempt(
        &mut self,
        turn: &mut Turn,
        (id, terms): (CampaignId, &Terms),
        ticket: &Ticket,
        destination: Destination,
    ) {
        let (call, lead, agent) = (ticket.call, ticket.lead, ticket.taker.agent().cloned());
        let (shown, _) = terms.egress(ticket.egress.as_ref());
        let (number, caller_id) = (Arc::clone(&ticket.number), Arc::clone(shown));
        let campaign = self.dialer.campaigns.entry(id).or_default();
        campaign.rate.take(turn.at, terms.calls_per_second);
        let attempt = CampaignCall {
            campaign: id,
            lead,
            number: Arc::clone(&number),
            taker: ticket.taker.clone(),
            progress: if agent.is_some() { Progress::Preparing } else { Progress::Dialing },
            answered: None,
            greeted: None,
            day_ends: campaign.budget.day_ends,
            dial_by: ticket.history.hours.1,
            egress: ticket.egress.clone(),
        };
        self.dialer.start(turn, call, attempt);
        let started = AttemptEvent::Started {
            call,
            campaign: id,
            lead,
            number,
            caller_id,
            agent: agent.clone(),
        };
        turn.attempts.push(started);

        let describe = |call: &mut Call| {
            call.caller.number = Arc::clone(shown);
            call.data.extend(ticket.name.iter().map(|name| ("name".to_owned(), name.to_string())));
            for (name, value) in &ticket.variables {
                call.variables.set(name, value);
            }
        };
        if let Some(agent) = agent {
            let to = Arc::clone(&ticket.number);
            self.dial(turn, agent, (call, ticket.salt, ticket.owner), to)
                .expect("the guards have checked the agent, the number and the call");
            return self.edit_call(turn, call, describe);
        }
        let mut new = Call::new(&self.as_arrival(ticket), turn.at, Direction::Outbound);
        (new.served, new.next_leg) = (CUSTOMER, CUSTOMER.0);
        describe(&mut new);
        turn.announce(Happened::CallBegan { call: self.screen(turn, &new) });
        self.insert_call(turn, new);
        self.send_to(turn, call, destination);
    }

    fn as_arrival(&self, ticket: &Ticket) -> Arrived {
        let (owner, home) = self.placement(ticket.owner);
        Arrived {
            call: ticket.call,
            salt: ticket.salt,
            owner,
            home,
            trunk: None,
            phone: None,
            caller: Party::default(),
            called: Arc::clone(&ticket.number),
            wire: Wire::default(),
            answer_ready: false,
            variables: Default::default(),
            is_stranger: false,
        }
    }
}
