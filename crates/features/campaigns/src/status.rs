//! Why a campaign dials or does not, in one sentence. Any node can tell from its rows and its centre.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Center;
use tandem_center::directory::MOBILE;
use tandem_center::fraud::Scope;
use tandem_dialer::{Pacer, Wait};

use crate::breaker::{self, Tripped};
use crate::callbacks::listing;
use crate::calling_rules::CallingRules;
use crate::campaign::{self, Campaign, CampaignStage};
use crate::dialing::{self, CallerIds};
use crate::holds::{self, LeadHold, LeadHoldCause};
use crate::leads::{self, CampaignLead, LeadState};
use crate::settings::DialingMode;
use crate::{outage, picking, regions};

/// A campaign that could dial and has started no call for so long is held up.
const LATELY_MS: i64 = 10_000;

/// Why a campaign dials or does not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CampaignStatus {
    /// For programs. Later releases add codes.
    pub code: String,
    /// In English.
    pub text: String,
    /// In Chinese.
    pub text_zh: String,
    /// When that ends by itself, if it is known.
    pub until_ms: Option<i64>,
    /// It cannot dial until a person removes the cause.
    #[serde(default)]
    pub needs_attention: bool,
}

/// A campaign in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CampaignSummary {
    /// Its number.
    pub number: i64,
    /// Its name.
    pub name: String,
    /// How its calls are started.
    pub mode: DialingMode,
    /// Its queue.
    pub queue: Option<String>,
    /// How far it is.
    pub state: CampaignStage,
    /// Its calls in progress.
    pub calls: u32,
    /// Its leads that are still to be dialled.
    pub leads_waiting: i64,
    /// Its leads that were handed over and wait for an agent.
    pub leads_for_agents: i64,
    /// Its leads that are on hold.
    pub leads_held: i64,
    /// Its promised callbacks that have not been made.
    #[serde(default)]
    pub callbacks_open: i64,
    /// Those of them that are more than a minute overdue.
    #[serde(default)]
    pub callbacks_late: i64,
    /// All its leads, by state.
    pub leads: BTreeMap<LeadState, i64>,
    /// Why it dials or does not.
    pub status: CampaignStatus,
}

macro_rules! reasons {
    ($($name:ident: $code:literal, $english:literal, $chinese:literal;)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        enum Reason {
            $($name),*
        }

        impl Reason {
            fn status(self, until_ms: Option<i64>) -> CampaignStatus {
                let (code, text, text_zh) = match self {
                    $(Self::$name => ($code, $english, $chinese)),*
                };
                CampaignStatus { code: code.into(), text: text.into(), text_zh: text_zh.into(), until_ms, needs_attention: self.needs_attention() }
            }
        }
    };
}

reasons! {
    Draft: "draft", "Its settings wait for approval.", "活动设置等待批准。";
    NotStarted: "not-started", "It is approved, but nobody has started it.", "活动已批准，但尚未启动。";
    Paused: "paused", "It is paused.", "活动已暂停。";
    Refused: "calls-refused", "It has paused itself because many calls in a row were refused. Their leads are waiting again. Check the number format, the caller ID and the account with the carrier, then resume it.", "连续多个呼叫被拒绝，活动已自动暂停，相关号码已退回待拨。请检查号码格式、主叫号码和运营商账户，然后继续活动。";
    Finished: "finished", "It is finished.", "活动已结束。";
    BeforeSchedule: "before-schedule", "Its schedule has not begun.", "尚未到计划开始时间。";
    AfterSchedule: "after-schedule", "Its schedule is over.", "已过计划结束时间。";
    NoLists: "no-lists", "It has no list: add one.", "活动没有名单，请添加。";
    ListsInactive: "lists-inactive", "Its remaining leads are in lists that are paused or still loading.", "剩余号码所在的名单已暂停或仍在导入。";
    NoLeads: "no-leads", "No lead is left to dial.", "没有可拨打的号码了。";
    OnlyCallbacks: "only-callbacks", "Only callbacks are left.", "只剩预约的回呼。";
    OnlyHandovers: "only-handovers", "The dialer has no lead left.", "没有需要自动拨打的号码了。";
    OutsideHours: "outside-hours", "It is outside calling hours where the remaining leads live.", "剩余客户所在地现在不在允许呼叫的时段。";
    Holiday: "holiday", "It is a holiday where the remaining leads live.", "剩余客户所在地今天是节假日。";
    RegionalHours: "regional-hours", "The remaining leads are outside the calling hours of their own region.", "剩余客户现在不在其所在地区规定的呼叫时段内。";
    NoHours: "no-hours", "The time zones of the remaining leads have no calling hours in common.", "剩余号码的各时区没有共同的呼叫时段。";
    NotDue: "not-due", "All remaining leads wait for their next attempt.", "剩余号码都在等待下次重拨时间。";
    NoCallerId: "no-caller-id", "No trunk allows its caller ID: set shows or caller_ids on a trunk.", "没有中继允许其主叫号码，请设置中继的 shows 或 caller_ids。";
    NoQueue: "no-queue", "Its queue is no longer configured.", "活动的队列已不存在。";
    NoFlow: "no-flow", "Its flow is no longer configured.", "活动的流程已不存在。";
    NoNode: "no-node", "No node takes new calls.", "没有节点可以承接新呼叫。";
    NoRoute: "no-route", "No trunk that allows its caller ID leads to the numbers that were due, or a call limit has closed them.", "允许其主叫号码的中继都无法到达待拨号码，或呼出限额未开通这些号码。";
    CallLimit: "call-limit", "Its trunks have reached their daily limit. It continues when that is raised, or at midnight UTC.", "活动的中继已达每日限额，提高限额后或 UTC 零点将自动继续。";
    MissingValues: "missing-values", "The leads that were due lack a value for its spoken texts.", "待拨号码缺少播报文本所需的值。";
    UnclearConsent: "unclear-consent", "The leads that were due have consent values that are not a known yes. Say what they mean.", "待拨号码的同意记录含义不明确，请确认其含义。";
    TrunksDown: "trunks-down", "Its trunks are down or take no calls. It continues when one works again.", "活动的中继已中断或不接受呼叫，恢复后将自动继续。";
    Error: "dialer-error", "The dialer has failed, and tries again every second.", "拨号器出错，每秒重试一次。";
    Starting: "starting", "The dialer is about to start it.", "拨号器即将启动此活动。";
    ByAgents: "agents-dial", "Agents start each call themselves in this mode.", "此模式下由坐席自行发起呼叫。";
    NoAgents: "no-agents", "No agent of its queue is signed in with a phone that can ring.", "其队列中没有已签入且话机可用的坐席。";
    AgentsBusy: "agents-busy", "All its agents are busy or not ready.", "所有坐席都在忙或未就绪。";
    Inbound: "inbound-first", "Inbound calls go first: callers are waiting, or the free agents are reserved for them.", "呼入优先：有来电在排队，或空闲坐席已留给呼入来电。";
    EnoughRinging: "enough-ringing", "Enough calls are ringing for the free agents.", "正在振铃的呼叫已足够空闲坐席接听。";
    Budget: "abandon-limit", "Another call could exceed today's limit on abandoned calls.", "再发起呼叫可能超过今日的呼损上限。";
    LinesFull: "lines-full", "All its lines are in use.", "活动的线路已全部占用。";
    HeldUp: "held-up", "It could dial but has started no call lately: its trunks may be full.", "活动可以拨号，但最近未发起呼叫：中继可能已满。";
    Dialing: "dialing", "It is dialling.", "正在拨号。";
}

impl Reason {
    fn needs_attention(self) -> bool {
        use Reason::{
            CallLimit, Error, MissingValues, NoCallerId, NoFlow, NoHours, NoQueue, NoRoute,
            Refused, TrunksDown, UnclearConsent,
        };
        matches!(
            self,
            NoCallerId
                | NoQueue
                | NoFlow
                | NoRoute
                | NoHours
                | MissingValues
                | TrunksDown
                | UnclearConsent
                | Refused
                | Error
                | CallLimit
        )
    }
}

impl CampaignStatus {
    fn add(&mut self, english: &str, chinese: &str) {
        self.text = format!("{} {english}", self.text);
        self.text_zh += chinese;
    }
}

/// What the rows say of a campaign.
#[derive(Clone, Debug)]
pub struct RowFacts {
    pub(crate) campaign: Campaign,
    /// What the dialer has failed with.
    pub(crate) error: Option<String>,
    leads: BTreeMap<LeadState, i64>,
    /// Why one of its leads is on hold.
    hold: Option<LeadHold>,
    /// What stops it in its leads, and until when.
    obstacle: Option<(Reason, Option<i64>)>,
    has_dialed_lately: bool,
    has_outage: bool,
    /// Its open callbacks, and the late ones.
    callbacks: (i64, i64),
    tripped: Option<Tripped>,
}

/// Reads what the status of a campaign needs from the rows.
pub fn facts(db: &Connection, campaign: Campaign, now: i64) -> rusqlite::Result<RowFacts> {
    let (number, mut leads) = (campaign.number, BTreeMap::<LeadState, i64>::new());
    let lists = campaign::lists(db, number)?;
    for (state, count) in lists.iter().flat_map(|list| &list.leads) {
        *leads.entry(*state).or_default() += count;
    }
    let has = |state| leads.contains_key(&state);
    let lately = |select| db.prepare_cached(select)?.exists([number, now - LATELY_MS]);
    let has_dialed_lately =
        lately("SELECT 1 FROM campaign_attempt WHERE campaign = ?1 AND started_ms > ?2")?;
    let hold = holds::example(db, number)?;
    let held = "SELECT 1 FROM campaign_refusal WHERE campaign = ?1 AND at_ms > ?2 AND rule IN ('no-route', 'missing-value')";
    let only_holds =
        hold.is_some() && !has_dialed_lately && (!has(LeadState::Waiting) || lately(held)?);
    let obstacle = match hold.as_ref().filter(|_| only_holds).map(|hold| hold.cause) {
        Some(LeadHoldCause::NoRoute) => Some((Reason::NoRoute, None)),
        Some(LeadHoldCause::MissingValue)
            if hold.as_ref().is_some_and(LeadHold::is_for_consent) =>
        {
            Some((Reason::UnclearConsent, None))
        }
        Some(LeadHoldCause::MissingValue) => Some((Reason::MissingValues, None)),
        None if lists.is_empty() => Some((Reason::NoLists, None)),
        None if has(LeadState::Waiting) && campaign.dials_at(now) => next_lead(db, &campaign, now)?,
        None if has(LeadState::Waiting) => None,
        None if has(LeadState::NeedsAgent) => Some((Reason::OnlyHandovers, None)),
        None if has(LeadState::Callback) => Some((Reason::OnlyCallbacks, None)),
        None => Some((Reason::NoLeads, None)),
    };
    let error = db
        .prepare_cached("SELECT error FROM campaign WHERE number = ?1")?
        .query_row([number], |row| row.get(0))?;
    let has_outage = outage::next_trial(db, number, now)?.is_some();
    let tripped = breaker::tripped(db, number)?;
    let callbacks = listing::counts(db, number, now)?;
    Ok(RowFacts {
        campaign,
        error,
        leads,
        hold,
        obstacle,
        has_dialed_lately,
        has_outage,
        callbacks,
        tripped,
    })
}

/// What the earliest of the waiting leads waits for; none if one can be dialled now.
fn next_lead(
    db: &Connection,
    campaign: &Campaign,
    now: i64,
) -> rusqlite::Result<Option<(Reason, Option<i64>)>> {
    let groups = picking::groups(db, campaign.number, LeadState::Waiting)?;
    let (rules, mut waits) = (&campaign.settings.rules, Vec::new());
    let mut without_wait =
        if groups.is_empty() { Reason::ListsInactive } else { Reason::OnlyCallbacks };
    for group in &groups {
        let Some(&(due_ms, lead)) = picking::due(db, group, (0, i64::MAX), 1)?.first() else {
            continue;
        };
        without_wait = Reason::NoHours;
        let from = due_ms.max(now);
        waits.extend(rules.window(&group.zones, from).map(|(opens, _)| (opens.max(from), lead)));
    }
    let Some((until, lead)) = waits.into_iter().min() else {
        return Ok(Some((without_wait, None)));
    };
    let lead = leads::get(db, lead)?.filter(|_| until > now);
    Ok(lead.map(|lead| (wait_of(rules, &lead, now), Some(until))))
}

/// Why a lead is not dialled now. One that its region's rules have postponed is due just when their hours begin.
fn wait_of(rules: &CallingRules, lead: &CampaignLead, now: i64) -> Reason {
    let stated = regions::stated(&lead.fields);
    let zones = regions::all_zones(&lead.zones, stated, &lead.phone);
    let opens = |rules: &CallingRules, zones: &str| {
        rules.window(zones, now).map_or(i64::MAX, |(opens, _)| opens)
    };
    let mut local = rules.in_region(stated, &lead.phone).into_owned();
    let local_opens = opens(&local, &zones);
    local.holidays.clear();
    if local_opens <= now || lead.due_ms > now && lead.due_ms != local_opens {
        Reason::NotDue
    } else if opens(&local, &zones) <= now {
        Reason::Holiday
    } else if opens(rules, &lead.zones) <= now {
        Reason::RegionalHours
    } else {
        Reason::OutsideHours
    }
}

impl RowFacts {
    /// Adds what the centre knows.
    #[must_use]
    pub fn summary(&self, center: &Center, caller_ids: &CallerIds, now: i64) -> CampaignSummary {
        let Campaign { number, state, ref settings, .. } = self.campaign;
        let (reason, until_ms) = match state {
            CampaignStage::Draft => (Reason::Draft, None),
            CampaignStage::Approved => (Reason::NotStarted, None),
            CampaignStage::Paused if self.tripped.is_some() => (Reason::Refused, None),
            CampaignStage::Paused => (Reason::Paused, None),
            CampaignStage::Finished => (Reason::Finished, None),
            CampaignStage::Running if settings.until_ms.is_some_and(|until| until <= now) => {
                (Reason::AfterSchedule, None)
            }
            CampaignStage::Running => match self.fault(center, caller_ids) {
                Some(fault) => (fault, None),
                None if !self.campaign.dials_at(now) => (Reason::BeforeSchedule, settings.from_ms),
                None => {
                    self.obstacle.unwrap_or_else(|| (self.in_center(center, caller_ids, now), None))
                }
            },
        };
        let mut status = self.explain(reason, until_ms);
        let mut regional = settings.caller_ids.iter().map(|of| of.caller_id.as_str());
        if state != CampaignStage::Finished
            && let Some(lost) = regional.find(|id| caller_ids.showing(id).is_none())
        {
            status.add(
                &format!("No trunk allows its regional caller ID {lost}, so that is not used."),
                &format!("没有中继允许其地区主叫号码 {lost}，因此不会使用该号码。"),
            );
        }
        if state != CampaignStage::Finished
            && let Some(name) = self.agent_on_mobile(center)
        {
            status.needs_attention = true;
            status.add(
                &format!("{name} works on a mobile, which rings only after the customer has answered, so calls will be abandoned. Use the progressive mode or another queue."),
                &format!("{name} 使用手机接听，客户接听后手机才开始振铃，会造成呼损。请改用渐进式外呼或其他队列。"),
            );
        }
        CampaignSummary {
            number,
            name: settings.name.clone(),
            mode: settings.mode,
            queue: settings.queue.clone(),
            state,
            calls: center.campaign(number).map_or(0, |state| state.lines),
            leads_waiting: self.count(LeadState::Waiting),
            leads_for_agents: self.count(LeadState::NeedsAgent),
            leads_held: self.count(LeadState::Held),
            leads: self.leads.clone(),
            callbacks_open: self.callbacks.0,
            callbacks_late: self.callbacks.1,
            status,
        }
    }

    /// The name of an agent on a mobile, if this campaign dials before its agents are on the line.
    fn agent_on_mobile<'a>(&self, center: &'a Center) -> Option<&'a str> {
        let settings = &self.campaign.settings;
        let dials_ahead = matches!(settings.mode, DialingMode::Power | DialingMode::Predictive);
        let queue = settings.queue.as_deref().filter(|_| dials_ahead)?;
        let mut agents = center.directory().agents.values();
        let found = agents.find(|agent| {
            agent.device.starts_with(MOBILE) && agent.queues.iter().any(|own| own.as_str() == queue)
        });
        found.map(|agent| &*agent.name)
    }

    fn count(&self, state: LeadState) -> i64 {
        self.leads.get(&state).copied().unwrap_or(0)
    }

    /// The reason's sentence, and those about leads that wait for somebody.
    fn explain(&self, reason: Reason, until_ms: Option<i64>) -> CampaignStatus {
        let mut status = reason.status(until_ms);
        if let Some(error) = self.error.as_ref().filter(|_| reason == Reason::Error) {
            status.add(&format!("The error: {error}."), &format!("错误：{error}。"));
        }
        if let (Reason::Refused, Some(Tripped { sip_status: Some(code) })) = (reason, self.tripped)
        {
            status.add(
                &format!("The carrier answered SIP {code}."),
                &format!("运营商返回 SIP {code}。"),
            );
        }
        if reason == Reason::Finished {
            if let (open @ 1.., _) = self.callbacks {
                status.needs_attention = true;
                status.add(
                    &format!("Promised callbacks that will not be made: {open}. Move their leads to another campaign, or cancel them."),
                    &format!("有 {open} 个已预约的回呼不会拨出，请将其名单记录移到其他活动，或取消回呼。"),
                );
            }
            return status;
        }
        if let (_, late @ 1..) = self.callbacks {
            let callbacks = if late == 1 { "callback is" } else { "callbacks are" };
            status.add(&format!("{late} {callbacks} late."), &format!("{late} 个回呼已逾期。"));
        }
        let leads = |count: i64| {
            if count == 1 { "1 lead is".to_owned() } else { format!("{count} leads are") }
        };
        let (handed, held) = (self.count(LeadState::NeedsAgent), self.count(LeadState::Held));
        if handed > 0 {
            status.add(
                &format!("{} waiting for an agent.", leads(handed)),
                &format!("{handed} 个号码等待坐席跟进。"),
            );
        }
        if let Some(hold) = &self.hold {
            let (english, chinese) = match &hold.field {
                Some(_) if hold.is_for_consent() => {
                    ("clear consent".to_owned(), "明确的同意记录".to_owned())
                }
                Some(field) => (format!("a value for {{{field}}}"), format!(" {{{field}}} 的值")),
                None => ("a route".to_owned(), "路由".to_owned()),
            };
            let (example, example_zh) =
                if held > 1 { (", for example", "例如") } else { ("", "") };
            status.add(
                &format!("{} on hold{example} for lack of {english}.", leads(held)),
                &format!("{held} 个号码已搁置，{example_zh}缺少{chinese}。"),
            );
        }
        status
    }

    /// A cause that needs a person. It is named first, since it would still be there when the other waits are over.
    fn fault(&self, center: &Center, caller_ids: &CallerIds) -> Option<Reason> {
        let (settings, directory) = (&self.campaign.settings, center.directory());
        let Some(egress) = caller_ids.egress(settings) else { return Some(Reason::NoCallerId) };
        let egress = egress.usual;
        let is_cut_off = outage::owners_reaching(center, &egress).is_empty()
            && !dialing::owners(center).is_empty();
        let is_limited = egress
            .trunks
            .iter()
            .all(|name| center.limit_reached(&Scope::Trunk.account(name), center.at()).is_some());
        let faults = [
            (settings.unknown_queue(directory).is_some(), Reason::NoQueue),
            (settings.unknown_flow(directory).is_some(), Reason::NoFlow),
            (self.error.is_some(), Reason::Error),
            (is_cut_off || self.has_outage, Reason::TrunksDown),
            (is_limited, Reason::CallLimit),
        ];
        faults.into_iter().find_map(|(holds, reason)| holds.then_some(reason))
    }

    fn in_center(&self, center: &Center, caller_ids: &CallerIds, now: i64) -> Reason {
        let egress = caller_ids.egress(&self.campaign.settings);
        if dialing::owners(center).is_empty() {
            return Reason::NoNode;
        } else if !egress.is_some_and(|egress| dialing::has_terms(center, &self.campaign, &egress))
        {
            return Reason::Starting;
        }
        // A pacer that has learnt nothing gives the same reasons, though it may plan other numbers.
        let Some(plan) = dialing::plan(center, &Pacer::default(), &self.campaign, now) else {
            return Reason::ByAgents;
        };
        match plan.wait {
            Some(Wait::NoAgents) => Reason::NoAgents,
            Some(Wait::AgentsBusy) => Reason::AgentsBusy,
            Some(Wait::Inbound) => Reason::Inbound,
            Some(Wait::EnoughRinging) => Reason::EnoughRinging,
            Some(Wait::Budget) => Reason::Budget,
            Some(Wait::LinesFull) => Reason::LinesFull,
            None if self.has_dialed_lately => Reason::Dialing,
            None => Reason::HeldUp,
        }
    }
}
