//! The loop on the job leader that keeps running campaigns dialling. It only proposes: the centre decides.

use std::collections::BTreeMap;
use std::sync::Weak;
use std::time::Duration;

use tandem_center::dialer::{DialerCommand, Refusal};
use tandem_center::{Center, Command, Index, Millis, Reply};
use tandem_dialer::Pacer;
use tandem_node::node::Node;
use tandem_settings::clock::unix_ms;

use crate::campaign::{self, Campaign, CampaignStage};
use crate::command::{CampaignCommand, Campaigns};
use crate::dialing::{self, CallerIds};
use crate::picking::{self, Picked, RefusedLead};

pub(crate) const TICK: Duration = Duration::from_millis(100);

/// The tick while no campaign runs, and after an error.
const IDLE_TICK: Duration = Duration::from_millis(500);

/// How long a campaign waits after a batch that started nothing, so that full trunks do not fill the log.
const BACK_OFF_MS: i64 = 1_000;

/// What is lost when the job leader changes.
#[derive(Default)]
struct Memory {
    pacer: Pacer,
    /// The leads that each campaign has picked, which mixes its lists.
    turns: BTreeMap<i64, u64>,
    waits_until: BTreeMap<i64, i64>,
    calls: usize,
}

pub(crate) async fn run(node: Weak<Node>) {
    let mut memory = Memory::default();
    loop {
        let Some(node) = node.upgrade() else { return };
        let is_busy = if node.version() >= crate::VERSION && node.is_job_leader() {
            memory.tick(&node).await.unwrap_or_else(|error| {
                tracing::warn!(%error, "campaigns could not be read");
                false
            })
        } else {
            memory = Memory::default();
            false
        };
        drop(node);
        tokio::time::sleep(if is_busy { TICK } else { IDLE_TICK }).await;
    }
}

fn read<T>(node: &Node, reader: impl FnOnce(&Center) -> T) -> T {
    node.replica.read_local(|machine| reader(machine.center()))
}

async fn propose(node: &Node, command: DialerCommand) -> anyhow::Result<Reply> {
    Ok(node.propose(&Command::Dialer(command)).await?.reply?)
}

impl Memory {
    /// Answers whether any campaign runs.
    async fn tick(&mut self, node: &Node) -> anyhow::Result<bool> {
        // Taken before any row is read: the centre refuses a batch if a guard has changed since.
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
            Ok((campaign::running(db)?, finished))
        });
        let (mut running, finished) = rows.await?;
        for campaign in finished {
            propose(node, DialerCommand::Forget { campaign }).await?;
            self.turns.remove(&campaign);
        }
        let now = unix_ms() as i64;
        running.retain(|campaign| campaign.dials_at(now));
        if running.is_empty() {
            return Ok(false);
        }
        read(node, |center| self.pacer.observe(center, Millis(now as u64)));
        let caller_ids = CallerIds::of_config(&node.in_force().config);
        self.waits_until.retain(|_, until| *until > now);
        // Campaigns that share agents or trunks take turns at being first.
        let first = rand::random_range(0..running.len());
        running.rotate_left(first);
        running.retain(|campaign| !self.waits_until.contains_key(&campaign.number));
        for campaign in running {
            let number = campaign.number;
            if let Err(error) = self.dial(node, campaign, &caller_ids, seen).await {
                tracing::warn!(campaign = number, %error, "a campaign could not dial");
                self.waits_until.insert(number, now + BACK_OFF_MS);
            }
        }
        Ok(true)
    }

    async fn dial(
        &mut self,
        node: &Node,
        campaign: Campaign,
        caller_ids: &CallerIds,
        seen: Index,
    ) -> anyhow::Result<()> {
        // The campaign's status says why not.
        let Some(egress) = caller_ids.egress(&campaign.settings) else { return Ok(()) };
        if !read(node, |center| dialing::has_terms(center, &campaign, &egress)) {
            propose(node, dialing::set_terms(&campaign, egress)).await?;
        }
        let now = unix_ms() as i64;
        let (plan, owners) = read(node, |center| {
            (dialing::plan(center, &self.pacer, &campaign, now), dialing::owners(center))
        });
        let takers = plan.map(|plan| plan.takers).unwrap_or_default();
        if takers.is_empty() || owners.is_empty() {
            return Ok(());
        }
        let turn = self.turns.entry(campaign.number).or_default();
        let first = *turn;
        let picked =
            node.ask(move |db| Ok((picking::pick(db, &campaign, &takers, now, first)?, campaign)));
        let (Picked { leads, mut refused }, campaign) = picked.await?;
        if !leads.is_empty() {
            let batch = dialing::batch(&campaign, &leads, (seen, now), || {
                self.calls = self.calls.wrapping_add(1);
                (node.new_call_id(), rand::random(), owners[self.calls % owners.len()])
            });
            let calls: Vec<_> = batch.tickets.iter().map(|ticket| ticket.call).collect();
            let reply = propose(node, DialerCommand::Dial(Box::new(batch))).await?;
            let Reply::Dialed { started, refused: refusal } = reply else {
                anyhow::bail!("the centre replied {reply:?}")
            };
            *turn += u64::from(started);
            if refusal == Some(Refusal::NoRoute) {
                // The lead would stay the first of its list for ever.
                let at = read(node, |center| {
                    calls.iter().position(|call| center.campaign_call(*call).is_none())
                });
                refused.extend(at.map(|at| &leads[at].lead).map(|lead| RefusedLead {
                    lead: lead.number,
                    due_ms: lead.due_ms,
                    refusal: Refusal::NoRoute,
                }));
            }
            let is_brief = matches!(
                refusal,
                Some(Refusal::Stale | Refusal::Rate | Refusal::InProgress | Refusal::Budget)
            );
            if started == 0 && !is_brief {
                self.waits_until.insert(campaign.number, now + BACK_OFF_MS);
            }
        }
        if !refused.is_empty() {
            node.execute::<Campaigns>(&CampaignCommand::Refuse { leads: refused }).await?;
        }
        Ok(())
    }
}
