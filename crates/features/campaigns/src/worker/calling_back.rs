//! The first step of each tick: the due callbacks of all campaigns get agents before any other lead does.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::AgentId;
use tandem_center::dialer::Refusal;
use tandem_host::Host;

use super::{BACK_OFF_MS, Memory, Round, read};
use crate::callbacks::dispatch::{self, DueCallback};
use crate::callbacks::leavers;
use crate::dialing;
use crate::handover::LeadOffer;

/// Callbacks that one tick starts. Each is a command of its own, so that its refusal is known.
const CALLBACKS_MAX: usize = 32;

/// How long a callback stands aside after a refusal that may last, so that it holds nobody up.
const REFUSED_MS: i64 = 5_000;

/// Whether a refused callback keeps its place and its agent.
fn is_brief(refusal: Refusal) -> bool {
    // The callback has passed these rules by this node's clock, which can be a little ahead of the cluster's.
    let is_early = matches!(
        refusal,
        Refusal::OutsideHours { .. } | Refusal::DailyLimit { .. } | Refusal::TooSoon { .. }
    );
    is_early || matches!(refusal, Refusal::Stale | Refusal::Rate | Refusal::LinesFull)
}

impl Memory {
    pub(super) async fn call_back(
        &mut self,
        node: &dyn Host,
        rounds: &mut [Round],
        now: i64,
    ) -> anyhow::Result<()> {
        let numbers: Vec<_> = rounds.iter().map(|round| round.campaign.number).collect();
        let mut due = node.ask(move |db| dispatch::due(db, &numbers, now)).await?;
        self.refused_callbacks.retain(|_, until| *until > now);
        due.retain(|callback| !self.refused_callbacks.contains_key(&callback.lead));
        for Round { campaign, .. } in &*rounds {
            for callback in due.iter_mut().filter(|of| of.campaign == campaign.number) {
                callback.release_if(|agent| leavers::has_left(node, &campaign.settings, agent));
            }
        }
        let (mut free, mut staffs, mut tried) = (BTreeMap::new(), BTreeMap::new(), 0);
        for callback in &due {
            let number = callback.campaign;
            let Some(round) = rounds.iter_mut().find(|round| round.campaign.number == number)
            else {
                continue;
            };
            let campaign = Arc::clone(&round.campaign);
            let settings = &campaign.settings;
            if callback.is_left_to_owner(settings) || round.calls_max == 0 {
                continue;
            }
            let agents = free.entry(number).or_insert_with(|| {
                let mut agents =
                    read(node, |center| dispatch::free_agents(center, settings, &self.claims));
                agents.sort_by_key(|agent| self.offered.get(agent).copied());
                agents
            });
            let agent =
                (tried < CALLBACKS_MAX).then(|| callback.agent_among(settings, agents, &due));
            if let Some(agent) = agent.flatten() {
                tried += 1;
                free.clear();
                if let Err(error) = self.make_callback(node, round, callback, agent).await {
                    self.fail(number, &error);
                    round.calls_max = 0;
                }
                continue;
            }
            // An agent who becomes free later in this tick must not get another lead.
            let staff = staffs
                .entry(number)
                .or_insert_with(|| read(node, |center| dispatch::staff(center, settings)));
            let wanted = staff
                .extract_if(.., |id| callback.owner().is_none_or(|owner| owner == id.as_str()));
            let wanted = Vec::from_iter(
                wanted.filter(|id| !dispatch::is_occupied(settings, &self.claims, id)),
            );
            self.claims.kept.extend(wanted);
        }
        Ok(())
    }

    async fn make_callback(
        &mut self,
        node: &dyn Host,
        round: &mut Round,
        callback: &DueCallback,
        agent: AgentId,
    ) -> anyhow::Result<()> {
        let (is_automatic, now) = (dispatch::is_automatic(&round.campaign.settings), round.now);
        if is_automatic && read(node, |center| dialing::free_lines(center, &round.campaign)) == 0 {
            // The next free line is the callback's.
            round.calls_max = 0;
            return Ok(());
        }
        let (due, taker) = (callback.clone(), agent.clone());
        let picked =
            round.pick(node, move |db, campaign| due.pick(db, campaign, taker, now)).await?;
        if picked.leads.is_empty() {
            self.claims.kept.insert(agent);
            self.refused_callbacks.insert(callback.lead, now + BACK_OFF_MS);
            return round.set_aside(node, picked).await;
        }
        if !is_automatic {
            let offer = LeadOffer { lead: callback.lead, agent: agent.to_string() };
            return self.give(node, callback.campaign, vec![offer]).await;
        }
        let (_, refusal) = self.start(node, round, &picked).await?;
        // The call in which it was booked has ended during this tick.
        let has_just_ended = refusal == Some(Refusal::InProgress)
            && read(node, |center| {
                let phone = picked.leads[0].lead.phone.as_str();
                center
                    .campaign_calls()
                    .all(|(_, call)| call.lead != callback.lead && &*call.number != phone)
            });
        if refusal.is_none() {
            round.calls_max -= 1;
        } else if has_just_ended || refusal.is_some_and(is_brief) {
            round.calls_max = 0;
            self.claims.kept.insert(agent);
        } else if refusal == Some(Refusal::TrunksFull) {
            round.calls_max = 0;
            self.waits_until.insert(callback.campaign, now + BACK_OFF_MS);
        } else {
            // The cause may be the agent's, so another one is asked first next time.
            self.offered.insert(agent, now);
            let is_race = matches!(refusal, Some(Refusal::NobodyToTalk | Refusal::InProgress));
            let wait_ms = if is_race { BACK_OFF_MS } else { REFUSED_MS };
            self.refused_callbacks.insert(callback.lead, now + wait_ms);
        }
        Ok(())
    }
}
