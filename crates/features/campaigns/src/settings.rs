//! What a planner says about a campaign. A name and a queue are enough. `checks` has the limits.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Directory;

use crate::calling_rules::CallingRules;
use crate::handover::CampaignHandover;
use crate::opt_outs::CallPurpose;
use crate::outcome::CampaignOutcome;
use crate::surveys::{AnswerRange, QuestionBranch, TO_AGENT};

/// How a campaign calls.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct CampaignSettings {
    /// Its name, which customers never hear.
    pub name: String,
    /// How calls are started.
    pub mode: DialingMode,
    /// In power mode: calls for each free agent, from 1 to 10.
    pub ratio: f64,
    /// The queue whose agents take the calls. Only an agentless campaign needs none.
    pub queue: Option<String>,
    /// The number that customers see. Empty: the one that the first trunk shows.
    pub caller_id: String,
    /// The IANA time zone of the campaign's days. Empty: saving fills in that of the first calendar, or UTC.
    pub time_zone: String,
    /// Nothing is dialled before this time, in Unix milliseconds.
    pub from_ms: Option<i64>,
    /// Nothing is dialled from this time on.
    pub until_ms: Option<i64>,
    /// Its own copy of a rule set.
    pub rules: CallingRules,
    /// How long a customer's phone rings.
    pub ring_seconds: u32,
    /// How long an agent has after a call.
    pub wrap_up_seconds: u32,
    /// Calls at a time. 0: no limit, or 10 in an agentless campaign.
    pub lines: u32,
    /// New calls a second. 0: no limit.
    pub calls_per_second: u32,
    /// Agents who are kept free for inbound calls.
    pub inbound_reserve: u32,
    /// Whether to listen for mailboxes and call screening before a call goes to an agent or the message.
    pub detects_machines: bool,
    /// The language in which its texts are spoken.
    pub language: CampaignLanguage,
    /// What a person hears if no agent is free, after the organisation, the opt-out and the caller ID.
    pub abandoned_text: String,
    /// What is said to a mailbox that is detected, or that an agent has reached. Empty: the call ends.
    pub mailbox_text: String,
    /// What is said to a call screening if no agent takes the call. Empty: it is treated as a person.
    pub screening_text: String,
    /// What an agentless call says first.
    pub message: String,
    /// What an agentless call asks.
    pub questions: Vec<CampaignQuestion>,
    /// A configured flow that an agentless call runs in place of the message and the questions.
    pub flow: Option<String>,
    /// What agents read. Here and in spoken texts, `{name}`, `{phone}` and `{column}` stand for the lead's values.
    pub script: String,
    /// What agents fill in.
    pub form: Vec<CampaignField>,
    /// What agents choose from after a call. Empty: one of each kind, in the campaign's language.
    pub results: Vec<CampaignResult>,
    /// When a lead is called again. A lead is not called again after an outcome without a rule, except that
    /// `not-heard` and `partial` then follow the rule of `hung-up`, and `switched-off` and `suspended` that of `no-answer`.
    /// A suspended line then waits at least three days, and is called again only once.
    pub retries: BTreeMap<CampaignOutcome, CampaignRetry>,
    /// Which leads go to an agent.
    pub handover: CampaignHandover,
    /// What calls cost, for the reports.
    pub costs: CampaignCosts,
    /// Why it calls. Without a purpose, every do-not-call entry blocks it, and its opt-outs cover all calls.
    #[serde(skip_serializing_if = "crate::is_default")]
    pub purpose: Option<CallPurpose>,
    /// The name that customers hear first, in the apology for an abandoned call and in an agentless call.
    #[serde(skip_serializing_if = "crate::is_default")]
    pub organisation: String,
    /// Whether agents' phones answer by themselves before the customer is dialled. Left out: by each agent's setting.
    #[serde(skip_serializing_if = "crate::is_default")]
    pub auto_answer: Option<bool>,
    /// Caller IDs by region. The first that covers a lead is shown in place of `caller_id`.
    #[serde(skip_serializing_if = "crate::is_default")]
    pub caller_ids: Vec<RegionalCallerId>,
    /// The key from 0 to 8 that transfers an agentless call to an agent of the queue.
    #[serde(skip_serializing_if = "crate::is_default")]
    pub transfer_key: Option<char>,
}

/// One of the centre's numbers, and the leads who see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RegionalCallerId {
    /// A number that a trunk allows.
    pub caller_id: String,
    /// Number prefixes such as `+1212`, or codes such as `US-CA`.
    pub regions: Vec<String>,
}

/// Rates in whole units of the currency, from 0 to 100,000.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct CampaignCosts {
    /// For each number that is dialled.
    pub per_attempt: f64,
    /// For each minute from the answer to the end of a call.
    pub per_minute: f64,
    /// For each hour that an agent is on the line.
    pub per_agent_hour: f64,
}

/// How calls are started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum DialingMode {
    /// An agent chooses a lead and dials it.
    Manual,
    /// An agent is given the next lead, reads it and dials it.
    Preview,
    /// One call for each ready agent, who is on the line first.
    Progressive,
    /// A fixed number of calls for each free agent.
    Power,
    /// As many calls as the pacer expects agents for.
    Predictive,
    /// A message or questions, without agents.
    Agentless,
}

/// The language of spoken texts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CampaignLanguage {
    /// English.
    En,
    /// Chinese.
    Zh,
}

/// A question that is answered with keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CampaignQuestion {
    /// The name of its answer: lower-case letters, digits and `_`.
    pub name: String,
    /// What is said.
    pub text: String,
    /// Keys from 0 to 8, and the answer that each stands for. Empty: the answer is a number.
    #[serde(default)]
    pub choices: BTreeMap<String, String>,
    /// The most digits of that number, unless it has a range.
    #[serde(default)]
    pub digits: u8,
    /// The numbers that are accepted. After any other, the question is asked again.
    #[serde(default, skip_serializing_if = "crate::is_default")]
    pub range: Option<AnswerRange>,
    /// The first branch that fits the answer says what follows. If none does, the next question follows.
    #[serde(default, skip_serializing_if = "crate::is_default")]
    pub branches: Vec<QuestionBranch>,
}

/// A field of the agents' form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CampaignField {
    /// The name of its answer: lower-case letters, digits and `_`.
    pub name: String,
    /// What agents see.
    pub label: String,
    /// What may be entered. Empty: any text.
    #[serde(default)]
    pub choices: Vec<String>,
    /// A sale cannot be saved without it.
    #[serde(default)]
    pub required: bool,
}

/// A result that an agent can choose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CampaignResult {
    /// What is stored.
    pub code: String,
    /// What agents see.
    pub label: String,
    /// What it does to the lead.
    pub kind: CampaignResultKind,
    /// The letter or digit that chooses it at the desk.
    #[serde(default, skip_serializing_if = "crate::is_default")]
    pub key: Option<char>,
}

/// What a result does to its lead.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CampaignResultKind {
    /// It is done, and counts as sold.
    Sale,
    /// It is done.
    Done,
    /// It is called again by the retry rule of `connected`.
    Retry,
    /// It is called again at an agreed time.
    Callback,
    /// The agent was connected to a mailbox. That becomes the outcome, and its retry rule applies.
    Mailbox,
    /// All its numbers go on the do-not-call list.
    DoNotCall,
    /// The call was passed on, and the next agent's result decides.
    PassedOn,
}

/// When a lead is called again after an outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CampaignRetry {
    /// The least wait.
    pub after_minutes: u32,
    /// How often a lead is called again after this outcome.
    pub max: u32,
    /// Its next number is dialled, if it has several.
    #[serde(default)]
    pub next_number: bool,
    /// The wait is made longer until the time of day differs by at least three hours.
    #[serde(default)]
    pub other_time_of_day: bool,
}

/// A line is usually suspended for an unpaid bill, which takes days to settle.
const SUSPENDED_MINUTES: u32 = 3 * 1_440;

/// The outcomes of an agentless call that was cut short.
const INCOMPLETE: [CampaignOutcome; 2] = [CampaignOutcome::NotHeard, CampaignOutcome::Partial];

impl CampaignSettings {
    /// When a lead is called again after this outcome.
    #[must_use]
    pub fn retry_rule(&self, outcome: CampaignOutcome) -> Option<CampaignRetry> {
        self.retries.get(&outcome).copied().or_else(|| {
            if outcome.is_announced() {
                let mut rule = *self.retries.get(&CampaignOutcome::NoAnswer)?;
                if outcome == CampaignOutcome::Suspended {
                    rule.after_minutes = rule.after_minutes.max(SUSPENDED_MINUTES);
                    rule.max = rule.max.min(1);
                }
                return Some(rule);
            }
            let rule = self.retries.get(&CampaignOutcome::HungUp)?;
            INCOMPLETE.contains(&outcome).then_some(CampaignRetry { next_number: false, ..*rule })
        })
    }

    /// Whether a listener can be transferred to an agent during the message or the questions.
    pub(crate) fn transfers(&self) -> bool {
        let mut branches = self.questions.iter().flat_map(|question| &question.branches);
        self.mode == DialingMode::Agentless
            && self.flow.is_none()
            && (self.transfer_key.is_some() || branches.any(|branch| branch.to == TO_AGENT))
    }

    /// Whether any leads go to agents. Those whose transfer finds nobody always do.
    pub(crate) fn hands_over(&self) -> bool {
        self.handover.is_used() || self.transfers()
    }

    /// Its queue, if the centre has none of that name.
    pub(crate) fn unknown_queue(&self, directory: &Directory) -> Option<&str> {
        self.queue
            .as_deref()
            .filter(|name| !directory.queues.keys().any(|queue| queue.as_str() == *name))
    }

    /// Its flow, if the centre has none of that name.
    pub(crate) fn unknown_flow(&self, directory: &Directory) -> Option<&str> {
        self.flow.as_deref().filter(|name| !directory.flows.keys().any(|flow| **flow == **name))
    }

    /// What people see for the result of this code.
    pub(crate) fn result_label<'a>(&'a self, code: &'a str) -> &'a str {
        self.results.iter().find(|result| result.code == code).map_or(code, |result| &result.label)
    }

    /// Labels the results in the campaign's language, unless the planner has written their own.
    pub fn translate_default_results(&mut self) {
        let defaults = [CampaignLanguage::En, CampaignLanguage::Zh].map(default_results);
        if self.results.is_empty() || defaults.contains(&self.results) {
            self.results = default_results(self.language);
        }
    }

    /// What the result of this code does.
    pub(crate) fn result_kind(&self, code: &str) -> Option<CampaignResultKind> {
        self.results.iter().find(|result| result.code == code).map(|result| result.kind)
    }
}

impl Default for CampaignSettings {
    fn default() -> Self {
        Self {
            name: String::new(),
            mode: DialingMode::Progressive,
            ratio: 1.5,
            queue: None,
            caller_id: String::new(),
            time_zone: String::new(),
            from_ms: None,
            until_ms: None,
            rules: CallingRules::default(),
            ring_seconds: 25,
            wrap_up_seconds: 30,
            lines: 0,
            calls_per_second: 0,
            inbound_reserve: 0,
            detects_machines: false,
            language: CampaignLanguage::En,
            abandoned_text: String::new(),
            mailbox_text: String::new(),
            screening_text: String::new(),
            message: String::new(),
            questions: Vec::new(),
            flow: None,
            script: String::new(),
            form: Vec::new(),
            results: default_results(CampaignLanguage::En),
            retries: default_retries(),
            handover: CampaignHandover::default(),
            costs: CampaignCosts::default(),
            purpose: None,
            organisation: String::new(),
            auto_answer: None,
            caller_ids: Vec::new(),
            transfer_key: None,
        }
    }
}

fn default_results(language: CampaignLanguage) -> Vec<CampaignResult> {
    use CampaignResultKind::{Callback, DoNotCall, Done, Mailbox, Retry, Sale};
    let results = [
        ("sale", "Sale", "成交", Sale),
        ("not-interested", "Not interested", "无意向", Done),
        ("try-again", "Try again", "稍后再拨", Retry),
        ("callback", "Callback", "预约回呼", Callback),
        ("mailbox", "Mailbox", "语音信箱", Mailbox),
        ("do-not-call", "Do not call", "禁止呼叫", DoNotCall),
    ];
    let result = |(code, english, chinese, kind): (&str, &str, &str, _)| CampaignResult {
        code: code.to_owned(),
        label: if language == CampaignLanguage::Zh { chinese } else { english }.to_owned(),
        kind,
        key: None,
    };
    results.map(result).into()
}

fn default_retries() -> BTreeMap<CampaignOutcome, CampaignRetry> {
    use CampaignOutcome as Outcome;
    let same = |after_minutes, max| CampaignRetry {
        after_minutes,
        max,
        next_number: false,
        other_time_of_day: false,
    };
    let next = |minutes, max| CampaignRetry { next_number: true, ..same(minutes, max) };
    let later = |minutes, max| CampaignRetry { other_time_of_day: true, ..next(minutes, max) };
    BTreeMap::from([
        (Outcome::Connected, same(1_440, 3)),
        (Outcome::Abandoned, same(1_440, 2)),
        (Outcome::HungUp, later(1_440, 1)),
        (Outcome::Mailbox, later(240, 3)),
        (Outcome::Screening, later(1_440, 1)),
        (Outcome::Unavailable, next(240, 2)),
        (Outcome::Busy, same(30, 4)),
        (Outcome::NoAnswer, later(180, 4)),
        (Outcome::Rejected, later(1_440, 1)),
        (Outcome::Congestion, same(5, 10)),
        (Outcome::Failed, next(15, 5)),
    ])
}
