//! What a campaign asks of the centre: its terms, and batches of calls. Nothing here waits or writes.

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::tz::TimeZone;
use tandem_center::dialer::{Batch, DialerCommand, Egress, TICKETS_MAX, Taker, Terms, Ticket};
use tandem_center::flow::{Limit, is_variable_name};
use tandem_center::{CallId, Center, Directory, Index, Millis, NodeId, QueueId};
use tandem_dialer::{Pace, Pacer, Plan, Wait};
use tandem_settings::config::Config;

use crate::campaign::Campaign;
use crate::handover::{self, Claims};
use crate::leads::CampaignLead;
use crate::picking::PickedLead;
use crate::settings::{CampaignSettings, DialingMode};
use crate::{DAY_MS, calling_rules, flows, outage, regions, surveys, texts};

/// How long a batch holds. An imported do-not-call list voids no batch, so it takes effect this much later at most.
const BATCH_MS: i64 = 2_000;

/// Calls at a time of an agentless campaign that does not say. No agents limit it.
const AGENTLESS_LINES: u32 = 10;

/// Calls in one batch of an agentless campaign, whose tickets can carry fields. The rest come with the next.
const AGENTLESS_BATCH_MAX: usize = 32;

/// A call shows this much of a name. The centre would refuse a whole batch for a longer text.
const NAME_CHARACTERS_MAX: usize = 60;

/// A configured flow gets this many of a lead's fields, of at most so many characters each. A mark shows a cut.
const FIELDS_MAX: usize = 32;
const FIELD_LIMIT: Limit = Limit::Characters(256);

/// The numbers that each trunk may show, its usual one first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CallerIds(pub Vec<(Arc<str>, Vec<String>)>);

/// The caller IDs of a campaign, each with the trunks that allow it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Egresses {
    /// For leads in none of the regions.
    pub usual: Egress,
    /// The others with their regions, in the planner's order.
    pub regional: Vec<(Egress, Vec<String>)>,
}

impl Egresses {
    /// The first caller ID for the lead's region whose trunks work and lead to its number, or else the usual one.
    #[must_use]
    pub fn for_lead(&self, center: &Center, lead: &CampaignLead) -> Option<&Egress> {
        let ways = center.trunks_to(&lead.phone);
        self.regional
            .iter()
            .filter(|(_, of)| of.iter().any(|region| regions::covers(region, lead)))
            .map(|(egress, _)| egress)
            .chain([&self.usual])
            .filter(|egress| ways.iter().any(|(trunk, _)| egress.trunks.contains(trunk)))
            .min_by_key(|egress| outage::owners_reaching(center, egress).is_empty())
    }
}

impl CallerIds {
    /// Of the configuration in force.
    #[must_use]
    pub fn of_config(config: &Config) -> Self {
        let trunks = config.trunk.iter().map(|trunk| {
            let shows = trunk.shows.iter().map(|number| number.as_str().to_owned());
            let others = trunk.caller_ids.iter().map(|number| number.as_str().to_owned());
            (trunk.name.as_str().into(), shows.chain(others).collect())
        });
        Self(trunks.collect())
    }

    /// Of a centre without a node, which knows only the number that each trunk shows.
    #[must_use]
    pub fn of_directory(directory: &Directory) -> Self {
        let trunks = directory.trunks.iter();
        Self(
            trunks
                .map(|(name, trunk)| {
                    (name.clone(), trunk.shows.iter().map(|to| to.to_string()).collect())
                })
                .collect(),
        )
    }

    /// None if no trunk allows the campaign's usual caller ID. Regional ones that none allows are left out.
    #[must_use]
    pub fn egress(&self, settings: &CampaignSettings) -> Option<Egresses> {
        let own = Some(&settings.caller_id).filter(|own| !own.is_empty());
        let caller_id = own.or_else(|| self.0.iter().find_map(|(_, numbers)| numbers.first()))?;
        let regional = settings.caller_ids.iter();
        let regional =
            regional.filter_map(|of| Some((self.showing(&of.caller_id)?, of.regions.clone())));
        Some(Egresses { usual: self.showing(caller_id)?, regional: regional.collect() })
    }

    /// None if no trunk allows this number.
    pub(crate) fn showing(&self, caller_id: &str) -> Option<Egress> {
        let allowing =
            self.0.iter().filter(|(_, numbers)| numbers.iter().any(|of| of == caller_id));
        let trunks: Vec<_> = allowing.map(|(name, _)| name.clone()).collect();
        (!trunks.is_empty()).then(|| Egress { caller_id: caller_id.into(), trunks })
    }
}

fn lines_max(settings: &CampaignSettings) -> u32 {
    if settings.mode == DialingMode::Agentless && settings.lines == 0 {
        AGENTLESS_LINES
    } else {
        settings.lines
    }
}

/// How many more calls the campaign may have at a time.
pub(crate) fn free_lines(center: &Center, campaign: &Campaign) -> usize {
    let used = center.campaign(campaign.number).map_or(0, |state| state.lines);
    let lines = lines_max(&campaign.settings);
    if lines == 0 { usize::MAX } else { lines.saturating_sub(used) as usize }
}

/// Whether the centre has the campaign's present terms.
#[must_use]
pub fn has_terms(center: &Center, campaign: &Campaign, egress: &Egresses) -> bool {
    center.campaign_terms(campaign.number).is_some_and(|terms| {
        terms.revision == campaign.revision as Index
            && terms.caller_id == egress.usual.caller_id
            && terms.trunks == egress.usual.trunks
    })
}

/// Whether its terms also have the flows that this build makes. Only the worker asks, since nodes' builds can differ.
pub(crate) fn has_flows(center: &Center, campaign: &Campaign) -> bool {
    center.campaign_terms(campaign.number).is_some_and(|terms| {
        terms.abandoned_flow == Some(flows::abandoned(&campaign.settings, &terms.caller_id))
    })
}

/// The command that gives the centre the campaign's terms.
#[must_use]
pub fn set_terms(campaign: &Campaign, egress: Egresses) -> DialerCommand {
    let Egress { caller_id, trunks } = egress.usual;
    let settings = &campaign.settings;
    let terms = Terms {
        revision: campaign.revision as Index,
        trunks,
        queue: settings.queue.as_deref().and_then(|queue| QueueId::parse(queue).ok()),
        ring_seconds: settings.ring_seconds,
        wrap_up_seconds: settings.wrap_up_seconds,
        lines_max: lines_max(settings),
        calls_per_second: settings.calls_per_second,
        limits: settings.rules.limits(),
        abandon_limit: settings.rules.abandon_limit(),
        connect_ms: settings.rules.connect_ms,
        detects: settings.detects_machines,
        agentless_flow: flows::agentless(settings),
        abandoned_flow: Some(flows::abandoned(settings, &caller_id)),
        mailbox_flow: flows::announcement(settings, "mailbox", &settings.mailbox_text),
        screening_flow: flows::announcement(settings, "screening", &settings.screening_text),
        caller_id,
        auto_answer: settings.auto_answer,
    };
    DialerCommand::SetTerms { campaign: campaign.number, terms: Box::new(terms) }
}

/// The calls to start now. None if agents start them.
#[must_use]
pub fn plan(center: &Center, pacer: &Pacer, campaign: &Campaign, now: i64) -> Option<Plan> {
    plan_around(center, pacer, campaign, now, &Claims::default())
}

/// The same, leaving the agents alone who were handed a lead or whom callbacks need, and keeping a line for the former.
#[must_use]
pub fn plan_around(
    center: &Center,
    pacer: &Pacer,
    campaign: &Campaign,
    now: i64,
    claims: &Claims,
) -> Option<Plan> {
    let settings = &campaign.settings;
    let has_claims = !claims.handed.is_empty() || !claims.kept.is_empty();
    let ready = if has_claims { handover::ready(center, settings) } else { Vec::new() };
    let (taken, free): (Vec<_>, Vec<_>) = ready.into_iter().partition(|agent| {
        claims.handed.contains_key(agent.as_str()) || claims.kept.contains(*agent)
    });
    let coming = settings.queue.as_ref().and_then(|queue| claims.coming.get(queue));
    // A progressive call has its own agent, so a callback cannot leave it without one.
    let coming = coming.filter(|_| settings.mode != DialingMode::Progressive).unwrap_or(&0);
    let reserve = settings.inbound_reserve + taken.len() as u32 + coming;
    let keeps_line =
        lines_max(settings) > 1 && claims.handed.values().any(|of| *of == campaign.number);
    let free_lines = free_lines(center, campaign).saturating_sub(keeps_line.into());
    let paced = |pace| pacer.plan(center, Millis(now as u64), campaign.number, pace, reserve);
    let mut plan = match settings.mode {
        DialingMode::Manual | DialingMode::Preview => return None,
        DialingMode::Progressive => paced(Pace::Progressive),
        DialingMode::Power => paced(Pace::Power { ratio: settings.ratio }),
        DialingMode::Predictive => paced(Pace::Predictive),
        DialingMode::Agentless => {
            let calls = free_lines.min(AGENTLESS_BATCH_MAX);
            Plan { takers: vec![Taker::Flow; calls], wait: (calls == 0).then_some(Wait::LinesFull) }
        }
    };
    let attended = plan.takers.iter_mut().filter(|taker| matches!(taker, Taker::Ready(_)));
    attended.zip(free).for_each(|(taker, agent)| *taker = Taker::Ready(agent.clone()));
    plan.takers.truncate(free_lines);
    // Tickets beyond the rate would only fill the log. There are several batches a second.
    let share = settings.calls_per_second.div_ceil(4) as usize;
    plan.takers.truncate(if share == 0 { TICKETS_MAX } else { share.min(TICKETS_MAX) });
    Some(plan)
}

/// The nodes that can take new calls.
#[must_use]
pub fn owners(center: &Center) -> Vec<NodeId> {
    center.nodes().filter(|(_, node)| node.up && !node.draining).map(|(id, _)| id).collect()
}

/// The batch for these leads. `seen` is the centre's index from before the campaign and the leads were read.
/// `new_call` gives each call its id, its salt and its node.
pub fn batch(
    campaign: &Campaign,
    leads: &[PickedLead],
    (seen, now): (Index, i64),
    mut new_call: impl FnMut() -> (CallId, u64, NodeId),
) -> Batch {
    let settings = &campaign.settings;
    let tickets = leads.iter().map(|PickedLead { lead, history, taker, egress, resumed }| {
        let (call, salt, owner) = new_call();
        let name: String =
            lead.name.chars().filter(|c| !c.is_control()).take(NAME_CHARACTERS_MAX).collect();
        let mut variables = texts::values(settings, lead, taker).unwrap_or_default();
        if *taker == Taker::Flow && settings.flow.is_some() {
            variables.extend(flow_fields(lead));
        }
        variables.extend(resumed.clone());
        Ticket {
            call,
            salt,
            owner,
            lead: lead.number,
            number: lead.phone.as_str().into(),
            name: (!name.is_empty()).then(|| name.into()),
            variables,
            history: history.clone(),
            taker: taker.clone(),
            egress: egress.clone(),
        }
    });
    let zone = TimeZone::get(&settings.time_zone).unwrap_or(TimeZone::UTC);
    Batch {
        campaign: campaign.number,
        revision: campaign.revision as Index,
        seen,
        expires: Millis((now + BATCH_MS).min(settings.until_ms.unwrap_or(i64::MAX)) as u64),
        day_ends: Millis(calling_rules::day_ends(&zone, now).unwrap_or(now + DAY_MS) as u64),
        tickets: tickets.collect(),
    }
}

fn flow_fields(lead: &CampaignLead) -> BTreeMap<String, String> {
    let fields = lead.fields.iter().filter(|(name, _)| {
        is_variable_name(name) && *name != flows::OPT_OUT && !surveys::is_internal(name)
    });
    fields
        .take(FIELDS_MAX)
        .map(|(name, value)| (name.clone(), FIELD_LIMIT.shortened(value)))
        .collect()
}
