//! The loop on the job leader that keeps running campaigns dialling. It only proposes: the centre decides.

mod calling_back;

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use rusqlite::Connection;
use tandem_center::dialer::{DialerCommand, Refusal};
use tandem_center::{AgentId, Center, Command, Index, Millis, Reply};
use tandem_dialer::Pacer;
use tandem_host::Host;
use tandem_settings::clock::unix_ms;

use crate::callbacks::dispatch;
use crate::campaign::{self, Campaign, CampaignStage};
use crate::command::{CampaignCommand, Campaigns};
use crate::dialing::{self, CallerIds, Egresses};
use crate::handover::{self, Claims, LeadOffer};
use crate::leads::LeadState;
use crate::picking::{self, Picked};
use crate::results::Busy;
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
    /// The leads whose callbacks stand aside, and until when.
    refused_callbacks: BTreeMap<i64, i64>,
    claims: Claims,
    watched: i64,
    calls: usize,
}

/// A running campaign, and what one round has read about it.
struct Round {
    campaign: Arc<Campaign>,
    egress: Egresses,
    /// The centre's index from before any row was read: it refuses a batch if a guard has changed since.
    seen: Index,
    /// One time for the whole tick. With a later one, a lead could fall due and overtake a callback of the same moment.
    now: i64,
    fingerprint: i64,
    /// It has leads that were handed over.
    needs_agents: bool,
    /// The calls that it may still start in this tick.
    calls_max: usize,
}

pub(crate) async fn run(node: Weak<dyn Host>) {
    let mut memory = Memory::default();
    loop {
        let Some(node) = node.upgrade() else { return };
        let is_busy = if node.is_job_leader() {
            memory.tick(&*node).await.unwrap_or_else(|error| {
                tracing::warn!(%error, "campaigns could not be read");
                watch::reset(&*node, &[format!("The dialer fails: {error}.")], &[]);
                memory.watched = 0;
                false
            })
        } else {
            memory = Memory::default();
            watch::reset(&*node, &[], &[]);
            false
        };
        drop(node);
        let pause =
            if is_busy { tokio::time::sleep(TICK) } else { tandem_host::workers::tick(IDLE_TICK) };
        pause.await;
    }
}

pub(crate) fn read<T>(node: &dyn Host, reader: impl FnOnce(&Center) -> T) -> T {
    node.read(|center| reader(center))
}

async fn propose(node: &dyn Host, command: DialerCommand) -> anyhow::Result<Reply> {
    Ok(node.propose(&Command::Dialer(command)).await?.reply?)
}

impl Round {
    /// Picks leads, without those who are talking with us or cannot be routed.
    async fn pick(
        &self,
        node: &dyn Host,
        pick: impl FnOnce(&Connection, &Campaign) -> rusqlite::Result<Picked> + Send + 'static,
    ) -> anyhow::Result<Picked> {
        let (campaign, busy) = (Arc::clone(&self.campaign), read(node, Busy::of));
        let picked = node.ask(move |db| {
            let mut picked = pick(db, &campaign)?;
            busy.postpone(db, &mut picked, unix_ms() as i64)?;
            Ok(picked)
        });
        let mut picked = picked.await?;
        read(node, |center| picked.hold_unroutable(center, &self.egress));
        Ok(picked)
    }

    /// Takes the leads that cannot be called out of the way.
    async fn set_aside(&self, node: &dyn Host, picked: Picked) -> anyhow::Result<()> {
        for command in picked.into_commands(self.fingerprint) {
            node.execute::<Campaigns>(&command).await?;
        }
        Ok(())
    }
}

impl Memory {
    /// Answers whether any campaign runs.
    async fn tick(&mut self, node: &dyn Host) -> anyhow::Result<bool> {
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
        self.waits_until.retain(|_, until| *until > now);
        self.counted.retain(|_, at| (now - *at).abs() < COUNT_MS);
        // Campaigns that share agents or trunks take turns at being first.
        let first = rand::random_range(0..running.len());
        running.rotate_left(first);
        running.retain(|campaign| !self.waits_until.contains_key(&campaign.number));
        self.serve(node, running, seen, now).await?;
        Ok(true)
    }

    async fn serve(
        &mut self,
        node: &dyn Host,
        running: Vec<Campaign>,
        seen: Index,
        now: i64,
    ) -> anyhow::Result<()> {
        let (caller_ids, mut rounds) = (CallerIds::of_config(&node.in_force().config), Vec::new());
        for campaign in running {
            let (number, campaign) = (campaign.number, Arc::new(campaign));
            self.errors.remove(&number);
            // The campaign's status says why not.
            let Some(egress) = caller_ids.egress(&campaign.settings) else { continue };
            let fingerprint = read(node, |center| holds::fingerprint(center, &campaign, &egress));
            let mut round = Round {
                campaign,
                egress,
                seen,
                now,
                fingerprint,
                needs_agents: false,
                calls_max: 0,
            };
            match self.prepare(node, &mut round).await {
                Ok(()) => rounds.push(round),
                Err(error) => self.fail(number, &error),
            }
        }
        self.call_back(node, &mut rounds, now).await?;
        for round in rounds.iter().filter(|round| round.calls_max > 0) {
            if let Err(error) = self.dial(node, round).await {
                self.fail(round.campaign.number, &error);
            }
        }
        Ok(())
    }

    fn fail(&mut self, campaign: i64, error: &anyhow::Error) {
        tracing::warn!(campaign, %error, "a campaign could not dial");
        self.errors
            .insert(campaign, error.to_string().chars().take(ERROR_CHARACTERS_MAX).collect());
        self.waits_until.insert(campaign, unix_ms() as i64 + BACK_OFF_MS);
    }

    /// Brings the campaign's terms and holds up to date, and finds out how many calls its trunks can take.
    async fn prepare(&mut self, node: &dyn Host, round: &mut Round) -> anyhow::Result<()> {
        let (campaign, egress) = (&round.campaign, &round.egress);
        let is_current = read(node, |center| {
            dialing::has_terms(center, campaign, egress)
                && (center.version() < 6 || dialing::has_flows(center, campaign))
        });
        if !is_current {
            propose(node, dialing::set_terms(campaign, egress.clone())).await?;
        }
        let (number, under, now) = (campaign.number, round.fingerprint, round.now);
        let rows = node.ask(move |db| {
            let needs_agents = !picking::groups(db, number, LeadState::NeedsAgent)?.is_empty();
            Ok((
                holds::any_outdated(db, number, under)?,
                needs_agents,
                outage::next_trial(db, number, now)?,
                dispatch::coming(db, number, now)?,
            ))
        });
        let (has_outdated, needs_agents, next_trial, coming) = rows.await?;
        if has_outdated {
            node.execute::<Campaigns>(&CampaignCommand::Release { campaign: number, under })
                .await?;
        }
        let are_down =
            read(node, |center| outage::owners_reaching(center, &egress.usual).is_empty());
        if are_down || next_trial.is_some_and(|trial| now < trial) {
            return Ok(());
        }
        if let Some(queue) = &campaign.settings.queue {
            *self.claims.coming.entry(queue.clone()).or_default() += coming;
        }
        round.needs_agents = needs_agents;
        round.calls_max = if next_trial.is_some() { 1 } else { usize::MAX };
        Ok(())
    }

    /// Gives leads that need a person to idle agents, before the pacer can take those.
    async fn offer(&mut self, node: &dyn Host, round: &Round) -> anyhow::Result<()> {
        let (campaign, now) = (&round.campaign, round.now);
        let mut idle =
            read(node, |center| handover::idle(center, &campaign.settings, &self.claims));
        if idle.is_empty() {
            return Ok(());
        }
        idle.sort_by_key(|agent| self.offered.get(agent).copied());
        let agents = idle.clone();
        let picked = round
            .pick(node, move |db, campaign| handover::pick(db, campaign, &agents, now))
            .await?;
        self.give(node, campaign.number, handover::offers(&picked, idle)).await?;
        round.set_aside(node, picked).await
    }

    async fn give(
        &mut self,
        node: &dyn Host,
        number: i64,
        offers: Vec<LeadOffer>,
    ) -> anyhow::Result<()> {
        let now = unix_ms() as i64;
        for offer in &offers {
            self.offered.extend(AgentId::parse(&offer.agent).map(|agent| (agent, now)));
            self.claims.agents.insert(offer.agent.clone());
            self.claims.handed.insert(offer.agent.clone(), number);
        }
        if !offers.is_empty() {
            node.execute::<Campaigns>(&CampaignCommand::Offer { campaign: number, offers }).await?;
        }
        Ok(())
    }

    async fn dial(&mut self, node: &dyn Host, round: &Round) -> anyhow::Result<()> {
        if round.needs_agents {
            self.offer(node, round).await?;
        }
        let (campaign, now) = (&round.campaign, round.now);
        if matches!(campaign.settings.mode, DialingMode::Power | DialingMode::Predictive)
            && !self.counted.contains_key(&campaign.number)
        {
            let shared = Arc::clone(campaign);
            let answers = node.ask(move |db| answers::today(db, &shared, now)).await?;
            self.pacer.confirm_answers(campaign.number, answers.confirmed.into());
            self.counted.insert(campaign.number, now);
        }
        let plan = read(node, |center| {
            dialing::plan_around(center, &self.pacer, campaign, now, &self.claims)
        });
        let mut takers = plan.map(|plan| plan.takers).unwrap_or_default();
        takers.truncate(round.calls_max);
        if takers.is_empty() {
            return Ok(());
        }
        let mut turn = self.turns.get(&campaign.number).copied().unwrap_or(0);
        let picked = round
            .pick(node, move |db, campaign| picking::pick(db, campaign, &takers, now, turn))
            .await?;
        if !picked.leads.is_empty() {
            let (started, refusal) = self.start(node, round, &picked).await?;
            turn += u64::from(started);
            let is_brief = matches!(
                refusal,
                Some(Refusal::Stale | Refusal::Rate | Refusal::InProgress | Refusal::Budget)
            );
            if started == 0 && !is_brief {
                self.waits_until.insert(campaign.number, now + BACK_OFF_MS);
            }
        }
        // So that a list without routes does not keep its turn.
        self.turns.insert(campaign.number, turn + picked.held.len() as u64);
        round.set_aside(node, picked).await
    }

    /// Proposes the calls. Answers how many have started, and the first refusal.
    async fn start(
        &mut self,
        node: &dyn Host,
        round: &Round,
        picked: &Picked,
    ) -> anyhow::Result<(u16, Option<Refusal>)> {
        let owners = read(node, |center| outage::owners_reaching(center, &round.egress.usual));
        if owners.is_empty() {
            return Ok((0, Some(Refusal::NoNode)));
        }
        let batch =
            dialing::batch(&round.campaign, &picked.leads, (round.seen, unix_ms() as i64), || {
                self.calls = self.calls.wrapping_add(1);
                (node.new_call_id(), rand::random(), owners[self.calls % owners.len()])
            });
        let reply = propose(node, DialerCommand::Dial(Box::new(batch))).await?;
        let Reply::Dialed { started, refused } = reply else {
            anyhow::bail!("the centre replied {reply:?}")
        };
        Ok((started, refused))
    }
}
