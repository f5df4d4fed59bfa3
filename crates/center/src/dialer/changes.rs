//! The only ways to change the dialer's state. They keep its counts and indexes, and note what is to be stored.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tandem_codec::Format;

use super::state::Ended;
use super::{Budget, CampaignCall, CampaignId, Dialer, Progress};
use crate::clock::Jump;
use crate::store::{decode, unpack};
use crate::trunk::Bucket;
use crate::turn::Turn;
use crate::{CallId, Index, LoadError, Millis};

/// How long an ended call is remembered, in seconds. Far longer than a batch is on its way.
const ENDED_SECONDS: u32 = 10;

/// The longest day, when clocks are put back.
const DAY_SECONDS_MAX: u32 = 26 * 3_600;

/// Names one stored value of the dialer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Key {
    /// The index before which batches are void.
    Horizon,
    /// A campaign's terms.
    Terms(CampaignId),
    /// A campaign's counts.
    Campaign(CampaignId),
    /// A call in progress.
    Call(CallId),
    /// A call that has just ended.
    Ended(Index, CallId),
}

impl Dialer {
    pub(crate) fn start(&mut self, turn: &mut Turn, id: CallId, call: CampaignCall) {
        let campaign = self.campaigns.entry(call.campaign).or_default();
        campaign.lines += 1;
        campaign.budget.open += u64::from(call.is_open());
        self.numbers.insert(Arc::clone(&call.number), Self::IN_PROGRESS);
        self.leads.insert(call.lead, Self::IN_PROGRESS);
        turn.outcome.touched.dialer.extend([Key::Campaign(call.campaign), Key::Call(id)]);
        self.calls.insert(id, call);
    }

    /// Changes anything but the progress of a call.
    pub(crate) fn edit(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        edit: impl FnOnce(&mut CampaignCall),
    ) {
        let Some(call) = self.calls.get_mut(&id) else { return };
        edit(call);
        turn.outcome.touched.dialer.insert(Key::Call(id));
    }

    pub(crate) fn advance(&mut self, turn: &mut Turn, id: CallId, progress: Progress) {
        let Some(call) = self.calls.get_mut(&id) else { return };
        let was_open = call.is_open();
        let before = std::mem::replace(&mut call.progress, progress);
        turn.outcome.touched.dialer.extend([Key::Campaign(call.campaign), Key::Call(id)]);
        let budget = self.campaigns.get_mut(&call.campaign).map(|campaign| &mut campaign.budget);
        let Some(budget) = budget.filter(|budget| budget.day_ends == call.day_ends) else { return };
        budget.open = budget.open.saturating_sub((was_open && !call.is_open()).into());
        // A supposed person can turn out to be a mailbox.
        budget.answered = budget.answered.saturating_sub(before.is_answered().into());
        budget.abandoned = budget.abandoned.saturating_sub(before.is_abandoned().into());
        budget.answered += u64::from(progress.is_answered());
        budget.abandoned += u64::from(progress.is_abandoned());
    }

    pub(crate) fn end(&mut self, turn: &mut Turn, id: CallId) -> Option<CampaignCall> {
        let call = self.calls.remove(&id)?;
        if let Some(campaign) = self.campaigns.get_mut(&call.campaign) {
            let is_counted = call.is_open() && call.day_ends == campaign.budget.day_ends;
            campaign.budget.open = campaign.budget.open.saturating_sub(is_counted.into());
            campaign.lines = campaign.lines.saturating_sub(1);
        }
        self.forget_ended(turn);
        let (lead, number) = (call.lead, Arc::clone(&call.number));
        self.numbers.insert(Arc::clone(&number), turn.index);
        self.leads.insert(lead, turn.index);
        self.ended.insert((turn.index, id), Ended { lead, number, at: turn.at });
        let keys = [Key::Campaign(call.campaign), Key::Call(id), Key::Ended(turn.index, id)];
        turn.outcome.touched.dialer.extend(keys);
        Some(call)
    }

    /// Forgets the ended calls that every valid batch knows of, and voids the batches that do not know of old ones.
    pub(crate) fn forget_ended(&mut self, turn: &mut Turn) {
        while let Some(first) = self.ended.first_entry()
            && (first.key().0 <= self.horizon
                || first.get().at.plus_seconds(ENDED_SECONDS) <= turn.at)
        {
            let ((index, id), call) = first.remove_entry();
            if self.numbers.get(&call.number) == Some(&index) {
                self.numbers.remove(&call.number);
            }
            if self.leads.get(&call.lead) == Some(&index) {
                self.leads.remove(&call.lead);
            }
            self.horizon = self.horizon.max(index);
            turn.outcome.touched.dialer.extend([Key::Ended(index, id), Key::Horizon]);
        }
    }

    /// Something may forbid a call from now on. No batch that was read before is dialled. Of the calls whose agent's phone is
    /// already being connected, those that `cancels` are not dialled either.
    pub(crate) fn void_batches(
        &mut self,
        turn: &mut Turn,
        cancels: impl Fn(&CampaignCall) -> bool,
    ) {
        self.horizon = turn.index;
        turn.outcome.touched.dialer.insert(Key::Horizon);
        self.forget_ended(turn);
        let is_cancelled =
            |call: &CampaignCall| call.progress == Progress::Preparing && cancels(call);
        for (id, call) in self.calls.iter_mut().filter(|(_, call)| is_cancelled(call)) {
            call.dial_by = Millis(0);
            turn.outcome.touched.dialer.insert(Key::Call(*id));
        }
    }

    /// The log's time was set. Calling hours were looked up by the old one.
    pub(crate) fn follow_clock(&mut self, turn: &mut Turn, jump: Jump) {
        for call in self.calls.values_mut() {
            call.answered.iter_mut().chain(&mut call.greeted).for_each(|time| jump.shift(time));
        }
        for campaign in self.campaigns.values_mut() {
            campaign.rate = Bucket::default();
            if campaign.budget.day_ends > turn.at.plus_seconds(DAY_SECONDS_MAX) {
                campaign.budget = Budget::default();
            }
        }
        if !self.campaigns.is_empty() {
            self.void_batches(turn, |_| true);
        }
    }

    pub(crate) fn keys(&self) -> impl Iterator<Item = Key> {
        let campaigns = self.campaigns.keys().flat_map(|id| [Key::Terms(*id), Key::Campaign(*id)]);
        let ended = self.ended.keys().map(|(index, id)| Key::Ended(*index, *id));
        let calls = self.calls.keys().copied().map(Key::Call);
        campaigns.chain(calls).chain(ended).chain((self.horizon > 0).then_some(Key::Horizon))
    }

    pub(crate) fn stored(&self, format: Format, key: Key) -> Option<Vec<u8>> {
        match key {
            Key::Horizon => Some(format.encode(&self.horizon)),
            Key::Terms(id) => self.terms.get(&id).map(|value| format.encode(value)),
            Key::Campaign(id) => self.campaigns.get(&id).map(|value| format.encode(value)),
            Key::Call(id) => self.calls.get(&id).map(|value| format.encode(value)),
            Key::Ended(index, id) => self.ended.get(&(index, id)).map(|value| format.encode(value)),
        }
    }

    pub(crate) fn load(
        &mut self,
        format: Format,
        key: &[u8],
        value: &[u8],
    ) -> Result<(), LoadError> {
        match unpack("key of the dialer", key)? {
            Key::Horizon => self.horizon = decode(format, "horizon", value)?,
            Key::Terms(id) => drop(self.terms.insert(id, decode(format, "terms", value)?)),
            Key::Campaign(id) => {
                self.campaigns.insert(id, decode(format, "campaign", value)?);
            }
            Key::Call(id) => drop(self.calls.insert(id, decode(format, "campaign call", value)?)),
            Key::Ended(index, id) => {
                drop(self.ended.insert((index, id), decode(format, "ended call", value)?));
            }
        }
        Ok(())
    }
}
