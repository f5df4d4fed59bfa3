//! The loop on the job leader that keeps running campaigns dialling. It only proposes: the centre decides.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_center::dialer::{DialerCommand, Refusal};
use tandem_center::{AgentId, Center, Command, Index, Millis, Reply};
use tandem_dialer::Pacer;
use tandem_node::node::Node;
use tandem_settings::clock::unix_ms;

use crate::campaign::{self, Campaign, CampaignStage};
use crate::command::{CampaignCommand, Campaigns};
use crate::dialing::{self, CallerIds, Egress};
use crate::handover::{self, Claims};
use crate::leads::LeadState;
use crate::picking::{self, Picked};
use crate::settings::DialingMode;
use crate::{answers, holds, outage, watch};

pub(crate) const TICK: Duration = Duration::from_millis(100);

/// The tick while no campaign runs, and after an error.
const IDLE_TICK: Duration = Duration::from_millis(500);

/// How long a campaign waits after a batch that started nothing, so that full trunks do not fill the log.
const BACK_OFF_MS: i64 = 1_000;

/// How often alarms and metrics are brought up to date.
const WATCH_MS: i64 = 2_000;

/// How often a campaign's answers are counted. An older count only gives a smaller budget.
const COUNT_MS: i64 = 1_000;

/// Characters of an error that a campaign's status shows. The log has all of it.
const ERROR_CHARACTERS_MAX: usize = 200;

/// What is lost when the job leader changes.
#[derive(Default)]
struct Memory {
    pacer: Pacer,
    /// The leads that each campaign has picked, which mixes its lists.
    turns: BTreeMap<i64, u64>,
    waits_until: BTreeMap<i64, i64>,
    /// When the answers of each campaign were counted, if that is recent.
    counted: BTreeMap<i64, i64>,
    /// The errors of campaigns whose last round failed.
    errors: BTreeMap<i64, String>,
    /// When each agent was last offered a lead, so that two absent agents do not pass it back and forth.
    offered: BTreeMap<AgentId, i64>,
    claims: Claims,
    watched: i64,
    calls: usize,
}

/// A running campaign, and what one round has read about it.
struct Round {
    campaign: Arc<Campaign>,
    egress: Egress,
    /// The centre's index from before any row was read: it refuses a batch if a guard has changed since.
    seen: Index,
    fingerprint: i64,
}

pub(crate) async fn run(node: Weak<Node>) {
    let mut memory = Memory::default();
    loop {
        let Some(node) = node.upgrade() else { return };
        let is_busy = if node.version() >= crate::VERSION && node.is_job_leader() {
            memory.tick(&node).await.unwrap_or_else(|error| {
                tracing::warn!(%error, "campaigns could not be read");
                watch::reset(&node, &[format!("The dialer fails: {error}.")], &[]);
                memory.watched = 0;
                false
            })
        } else {
            memory = Memory::default();
            watch::reset(&node, &[], &[]);
            false
        };
        drop(node);
        let pause =
            if is_busy { tokio::time::sleep(TICK) } else { tandem_node::workers::tick(IDLE_TICK) };
        pause.await;
    }
}

pub(crate) fn read<T>(node: &Node, reader: impl FnOnce(&Center) -> T) -> T {
    node.replica.read_local(|machine| reader(machine.center()))
}

async fn propose(node: &Node, command: DialerCommand) -> anyhow::Result<Reply> {
    Ok(node.propose(&Command::Dialer(command)).await?.reply?)
}

impl Round {
    /// Takes the leads that cannot be called out of the way.
    async fn set_aside(&self, node: &Node, picked: Picked) -> anyhow::Result<()> {
        for command in picked.into_commands(self.fingerprint) {
            node.execute::<Campaigns>(&command).await?;
        }
        Ok(())
    }
}

impl Memory {
    /// Answers whether any campaign runs.
    async fn tick(&mut self, node: &Node) -> anyhow::Result<bool> {
        let now = unix_ms() as i64;
        if (now - self.watched).abs() >= WATCH_MS {
            watch::look(node, &self.errors, now).await?;
            self.watched = now;
        }
        let (seen, idle) = read(node, |center| {
            let idle = center.campaigns().filter(|(_, state)| state.lines == 0).map(|(id, _)| id);
            (center.index(), idle.collect::<Vec<_>>())
        });
        let rows = node.ask(move |db| {
            let mut is_finished =
                db.prepare_cached("SELECT 1 FROM campaign WHERE number = ?1 AND state = ?2")?;
            let mut finished = Vec::new();
            for number in idle {
                if is_finished.exists((number, crate::word(&CampaignStage::Finished)))? {
                    finished.push(number);
                }
            }
            Ok((campaign::running(db)?, finished, handover::claims(db, now)?))
        });
        let (mut running, finished, claims) = rows.await?;
        self.claims = claims;
        for campaign in finished {
            propose(node, DialerCommand::Forget { campaign }).await?;
            self.turns.remove(&campaign);
        }
        let now = unix_ms() as i64;
        running.retain(|campaign| campaign.dials_at(now));
        self.errors.retain(|number, _| running.iter().any(|campaign| campaign.number == *number));
        if running.is_empty() {
            return Ok(false);
        }
        read(node, |center| self.pacer.observe(center, Millis(now as u64)));
        let caller_ids = CallerIds::of_config(&node.in_force().config);
        self.waits_until.retain(|_, until| *until > now);
        self.counted.retain(|_, at| (now - *at).abs() < COUNT_MS);
        // Campaigns that share agents or trunks take turns at being first.
        let first = rand::random_range(0..running.len());
        running.rotate_left(first);
        running.retain(|campaign| !self.waits_until.contains_key(&campaign.number));
        for campaign in running {
            let number = campaign.number;
            self.errors.remove(&number);
            // The campaign's status says why not.
            let Some(egress) = caller_ids.egress(&campaign.settings) else { continue };
            let fingerprint = read(node, |center| holds::fingerprint(center, &campaign, &egress));
            let round = Round { campaign: Arc::new(campaign), egress, seen, fingerprint };
            if let Err(error) = self.serve(node, &round).await {
                tracing::warn!(campaign = number, %error, "a campaign could not dial");
                self.errors
                    .insert(number, error.to_string().chars().take(ERROR_CHARACTERS_MAX).collect());
                self.waits_until.insert(number, now + BACK_OFF_MS);
            }
        }
        Ok(true)
    }

    async fn serve(&mut self, node: &Node, round: &Round) -> anyhow::Result<()> {
        let Round { campaign, egress, .. } = round;
        if !read(node, |center| dialing::has_terms(center, campaign, egress)) {
            propose(node, dialing::set_terms(campaign, egress.clone())).await?;
        }
        let (number, under, now) = (campaign.number, round.fingerprint, unix_ms() as i64);
        let rows = node.ask(move |db| {
            let needs_agents = !picking::groups(db, number, LeadState::NeedsAgent)?.is_empty();
            Ok((
                holds::any_outdated(db, number, under)?,
                needs_agents,
                outage::next_trial(db, number, now)?,
            ))
        });
        let (has_outdated, needs_agents, next_trial) = rows.await?;
        if has_outdated {
            node.execute::<Campaigns>(&CampaignCommand::Release { campaign: number, under })
                .await?;
        }
        let are_down = read(node, |center| outage::owners_reaching(center, egress).is_empty());
        if are_down || next_trial.is_some_and(|trial| now < trial) {
            return Ok(());
        }
        if needs_agents {
            self.offer(node, round).await?;
        }
        self.dial(node, round, if next_trial.is_some() { 1 } else { usize::MAX }).await
    }

    /// Gives leads that need a person to idle agents, before the pacer can take those.
    async fn offer(&mut self, node: &Node, round: &Round) -> anyhow::Result<()> {
        let (campaign, now) = (Arc::clone(&round.campaign), unix_ms() as i64);
        let number = campaign.number;
        let mut idle =
            read(node, |center| handover::idle(center, &campaign.settings, &self.claims));
        if idle.is_empty() {
            return Ok(());
        }
        idle.sort_by_key(|agent| self.offered.get(agent).copied());
        let agents = idle.clone();
        let mut picked = node.ask(move |db| handover::pick(db, &campaign, &agents, now)).await?;
        read(node, |center| picked.hold_unroutable(center, &round.egress));
        let offers = handover::offers(&picked, idle);
        for offer in &offers {
            self.offered.extend(AgentId::parse(&offer.agent).map(|agent| (agent, now)));
            self.claims.agents.insert(offer.agent.clone());
            self.claims.handed.insert(offer.agent.clone(), number);
        }
        if !offers.is_empty() {
            node.execute::<Campaigns>(&CampaignCommand::Offer { campaign: number, offers }).await?;
        }
        round.set_aside(node, picked).await
    }

    async fn dial(&mut self, node: &Node, round: &Round, calls_max: usize) -> anyhow::Result<()> {
        let (campaign, now) = (&round.campaign, unix_ms() as i64);
        if matches!(campaign.settings.mode, DialingMode::Power | DialingMode::Predictive)
            && !self.counted.contains_key(&campaign.number)
        {
            let shared = Arc::clone(campaign);
            let answers = node.ask(move |db| answers::today(db, &shared, now)).await?;
            self.pacer.confirm_answers(campaign.number, answers.confirmed.into());
            self.counted.insert(campaign.number, now);
        }
        let (plan, owners) = read(node, |center| {
            let plan = dialing::plan_around(center, &self.pacer, campaign, now, &self.claims);
            (plan, outage::owners_reaching(center, &round.egress))
        });
        let mut takers = plan.map(|plan| plan.takers).unwrap_or_default();
        takers.truncate(calls_max);
        if takers.is_empty() || owners.is_empty() {
            return Ok(());
        }
        let turn = self.turns.entry(campaign.number).or_default();
        let (first, shared) = (*turn, Arc::clone(campaign));
        let mut picked =
            node.ask(move |db| picking::pick(db, &shared, &takers, now, first)).await?;
        read(node, |center| picked.hold_unroutable(center, &round.egress));
        if !picked.leads.is_empty() {
            let batch = dialing::batch(campaign, &picked.leads, (round.seen, now), || {
                self.calls = self.calls.wrapping_add(1);
                (node.new_call_id(), rand::random(), owners[self.calls % owners.len()])
            });
            let reply = propose(node, DialerCommand::Dial(Box::new(batch))).await?;
            let Reply::Dialed { started, refused: refusal } = reply else {
                anyhow::bail!("the centre replied {reply:?}")
            };
            *turn += u64::from(started);
            let is_brief = matches!(
                refusal,
                Some(Refusal::Stale | Refusal::Rate | Refusal::InProgress | Refusal::Budget)
            );
            if started == 0 && !is_brief {
                self.waits_until.insert(campaign.number, now + BACK_OFF_MS);
            }
        }
        // So that a list without routes does not keep its turn.
        *turn += picked.held.len() as u64;
        round.set_aside(node, picked).await
    }
}
