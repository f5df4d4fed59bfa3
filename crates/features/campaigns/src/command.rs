//! The commands of campaigns. They go into the log under one of two subjects: [`Guards`] if they can forbid a call, which
//! makes the centre refuse the leads that were read before, and [`Campaigns`] otherwise.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use tandem_center::dialer;
use tandem_center::directory::Role;
use tandem_center::entry::Care;
use tandem_store::bus::Event;
use tandem_store::jobs::JobKind;
use tandem_store::{Failure, Rules, Transaction};

use crate::bus::CampaignEvent;
use crate::campaign::{self, CampaignStage};
use crate::handover::{self, LeadOffer};
use crate::holds::{self, HeldLead};
use crate::lists::do_not_call_file::DoNotCallImport;
use crate::lists::job::ListImport;
use crate::picking::{self, RefusedLead};
use crate::results::{ReturnedCall, saving, transfers};
use crate::settings::CampaignSettings;
use crate::work::{self, CampaignCallResult};
use crate::{VERSION, consent, do_not_call, ensure, errors, events, leads};

/// What can be done. Settings, numbers and queues are checked before the log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case")]
pub enum CampaignCommand {
    /// Makes a draft.
    Create { settings: Box<CampaignSettings> },
    /// Replaces the settings of this revision.
    Change { campaign: i64, revision: i64, settings: Box<CampaignSettings> },
    /// Approves, starts, pauses or finishes.
    SetState { campaign: i64, revision: Option<i64>, state: CampaignStage },
    /// Pauses, resumes or weights a list.
    ChangeList { campaign: i64, list: i64, paused: Option<bool>, weight: Option<u32> },
    /// Nobody calls this number again.
    AddDoNotCall { phone: String, source: String },
    /// Takes a number off the do-not-call list.
    RemoveDoNotCall { phone: String },
    /// The lead is not called again.
    WithdrawConsent { campaign: i64, lead: i64 },
    /// Says what the unclear consent value with this [`consent::key`] means. From version 6.
    DecideConsent { campaign: i64, key: i64, is_consent: bool },
    /// Keeps a lead for the agent.
    Claim { lead: i64 },
    /// Gives a claimed lead back.
    Unclaim { lead: i64 },
    /// Gives a personal callback to another agent, or to anybody.
    Reassign { campaign: i64, lead: i64, agent: Option<String> },
    /// An agent's result. `is_talking`: the centre has them in that call. `opts_out`: the result is a do-not-call.
    SaveResult {
        call: String,
        result: Box<CampaignCallResult>,
        is_talking: bool,
        opts_out: bool,
        #[serde(default, skip_serializing_if = "crate::is_default")]
        live_agents: BTreeSet<String>,
    },
    /// An agent's result of a call that the campaign did not dial. The route has checked that they talked. From version 6.
    SaveReturnedResult {
        call: ReturnedCall,
        result: Box<CampaignCallResult>,
        opts_out: bool,
        #[serde(default, skip_serializing_if = "crate::is_default")]
        live_agents: BTreeSet<String>,
    },
    /// Blocks or postpones leads that a rule forbids. Only nodes give it.
    Refuse { leads: Vec<RefusedLead> },
    /// Puts leads on hold under a fingerprint. Only nodes give it, like those that follow.
    Hold { leads: Vec<HeldLead>, under: i64 },
    /// Releases some leads that were held under another fingerprint.
    Release { campaign: i64, under: i64 },
    /// Gives leads that need a person to idle agents.
    Offer { campaign: i64, offers: Vec<LeadOffer> },
    /// The dialer has failed, or works again.
    NoteError { campaign: i64, error: Option<String> },
}

impl CampaignCommand {
    /// Whether it must go into the log under [`Guards`].
    #[must_use]
    pub fn can_forbid_calls(&self) -> bool {
        match self {
            Self::Change { .. }
            | Self::SetState { .. }
            | Self::ChangeList { .. }
            | Self::AddDoNotCall { .. }
            | Self::DecideConsent { .. }
            | Self::WithdrawConsent { .. } => true,
            Self::SaveResult { opts_out, .. } | Self::SaveReturnedResult { opts_out, .. } => {
                *opts_out
            }
            Self::Create { .. }
            | Self::RemoveDoNotCall { .. }
            | Self::Claim { .. }
            | Self::Unclaim { .. }
            | Self::Reassign { .. }
            | Self::Refuse { .. }
            | Self::Hold { .. }
            | Self::Release { .. }
            | Self::Offer { .. }
            | Self::NoteError { .. } => false,
        }
    }

    fn least_role(&self) -> Option<Role> {
        match self {
            Self::Refuse { .. }
            | Self::Hold { .. }
            | Self::Release { .. }
            | Self::Offer { .. }
            | Self::NoteError { .. } => None,
            Self::AddDoNotCall { .. }
            | Self::Unclaim { .. }
            | Self::Claim { .. }
            | Self::SaveReturnedResult { .. }
            | Self::SaveResult { .. } => Some(Role::Agent),
            Self::Create { .. }
            | Self::Change { .. }
            | Self::SetState { .. }
            | Self::ChangeList { .. }
            | Self::Reassign { .. }
            | Self::DecideConsent { .. }
            | Self::WithdrawConsent { .. } => Some(Role::Supervisor),
            Self::RemoveDoNotCall { .. } => Some(Role::Administrator),
        }
    }

    fn care(&self) -> Care {
        self.least_role().map_or(Care::Repeatable, |_| Care::Once)
    }

    fn describe(&self) -> (String, String) {
        let (verb, about) = match self {
            Self::Create { settings } => ("create".to_owned(), settings.name.clone()),
            Self::Change { campaign, .. } => ("change".to_owned(), campaign.to_string()),
            Self::SetState { campaign, state, .. } => (crate::word(state), campaign.to_string()),
            Self::ChangeList { list, .. } => ("change-list".to_owned(), list.to_string()),
            // The list itself says who added a number. A removal leaves no other trace.
            Self::AddDoNotCall { .. } => ("add-do-not-call".to_owned(), String::new()),
            Self::RemoveDoNotCall { phone } => ("remove-do-not-call".to_owned(), phone.clone()),
            Self::WithdrawConsent { lead, .. } => ("withdraw-consent".to_owned(), lead.to_string()),
            Self::DecideConsent { campaign, is_consent, .. } => {
                let verb = if *is_consent { "accept" } else { "reject" };
                (format!("{verb}-consent-value"), campaign.to_string())
            }
            Self::Claim { lead } => ("claim".to_owned(), lead.to_string()),
            Self::SaveResult { call, .. } => ("save-result".to_owned(), call.clone()),
            Self::SaveReturnedResult { call, .. } => ("save-result".to_owned(), call.call.clone()),
            Self::Refuse { leads } => ("refuse".to_owned(), leads.len().to_string()),
            Self::Unclaim { lead } => ("unclaim".to_owned(), lead.to_string()),
            Self::Reassign { lead, .. } => ("reassign-callback".to_owned(), lead.to_string()),
            Self::Hold { leads, .. } => ("hold".to_owned(), leads.len().to_string()),
            Self::Release { campaign, .. } => ("release".to_owned(), campaign.to_string()),
            Self::Offer { campaign, .. } => ("offer".to_owned(), campaign.to_string()),
            Self::NoteError { campaign, .. } => ("note-error".to_owned(), campaign.to_string()),
        };
        (verb, about)
    }

    /// Answers the number of a new campaign, and 0 otherwise.
    fn apply(self, tx: &Transaction<'_>) -> Result<i64, Failure> {
        ensure(tx.version()? >= VERSION, errors::campaigns_need_upgrade)?;
        let is_allowed = match (self.least_role(), tx.by) {
            (Some(least), Some((_, role))) => role >= least,
            (least, by) => least.is_none() && by.is_none(),
        };
        ensure(is_allowed, errors::campaign_forbidden)?;
        match self {
            Self::Create { settings } => return campaign::create(tx, &settings),
            Self::Change { campaign, revision, settings } => {
                campaign::change(tx, campaign, revision, &settings)?;
            }
            Self::SetState { campaign, revision, state } => {
                campaign::set_state(tx, campaign, revision, state)?;
            }
            Self::ChangeList { campaign, list, paused, weight } => {
                campaign::change_list(tx, (campaign, list), paused, weight)?;
            }
            Self::AddDoNotCall { phone, source } => {
                do_not_call::add(tx, &phone, &source)?;
            }
            Self::RemoveDoNotCall { phone } => {
                let removed =
                    tx.db.execute("DELETE FROM do_not_call WHERE phone = ?1", [&phone])?;
                ensure(removed > 0, || errors::do_not_call_not_listed(phone))?;
            }
            Self::WithdrawConsent { campaign, lead } => {
                let agent = leads::get(tx.db, lead)?.and_then(|lead| lead.agent);
                events::work(tx, campaign, agent.as_deref())?;
                events::progress(tx, campaign)?;
                let update = "UPDATE campaign_lead SET consent = NULL, state = 'blocked', agent = NULL, \
                    claimed_until_ms = NULL WHERE number = ?1 AND campaign = ?2";
                ensure(tx.db.execute(update, [lead, campaign])? > 0, || {
                    errors::campaign_has_no_lead(lead)
                })?;
                crate::managing::note_withdrawal(tx, lead)?;
                tx.emit(Event::Own(&CampaignEvent::LeadStateChanged {
                    lead,
                    is_exhausted: false,
                }))?;
            }
            Self::DecideConsent { campaign, key, is_consent } => {
                consent::decide(tx, campaign, key, is_consent)?;
            }
            Self::Claim { lead } => work::claim(tx, lead)?,
            Self::SaveResult { call, result, is_talking, opts_out, live_agents } => {
                saving::save(tx, &call, &result, is_talking, opts_out)?;
                transfers::tell_agents(tx, &call, live_agents)?;
            }
            Self::SaveReturnedResult { call, result, opts_out, live_agents } => {
                saving::save_returned(tx, &call, &result, opts_out)?;
                transfers::tell_agents(tx, &call.call, live_agents)?;
            }
            Self::Refuse { leads } => picking::refuse(tx, &leads)?,
            Self::Unclaim { lead } => work::unclaim(tx, lead)?,
            Self::Reassign { campaign, lead, agent } => {
                handover::reassign(tx, (campaign, lead), agent)?;
            }
            Self::Hold { leads, under } => holds::hold(tx, &leads, under)?,
            Self::Release { campaign, under } => holds::release(tx, campaign, under)?,
            Self::Offer { campaign, offers } => handover::offer(tx, campaign, &offers)?,
            Self::NoteError { campaign, error } => {
                tx.run("UPDATE campaign SET error = ?2 WHERE number = ?1", (campaign, error))?;
                events::changed(tx, campaign)?;
            }
        }
        Ok(0)
    }
}

/// The feature, and the subject of the commands that cannot forbid a call.
#[derive(Debug)]
pub struct Campaigns;

impl Rules for Campaigns {
    const NAME: &str = "campaigns";
    const SCHEMA: &str = include_str!("schema.sql");
    const JOBS: &[JobKind] = &[JobKind::of::<ListImport>(), JobKind::of::<DoNotCallImport>()];
    type Command = CampaignCommand;
    type Output = i64;

    fn care(command: &CampaignCommand) -> Care {
        command.care()
    }

    fn describe(command: &CampaignCommand) -> (String, String) {
        command.describe()
    }

    fn apply(tx: &Transaction<'_>, command: CampaignCommand) -> Result<i64, Failure> {
        ensure(!command.can_forbid_calls(), errors::campaign_forbidden)?;
        command.apply(tx)
    }

    fn fire(tx: &Transaction<'_>, lead: i64, _: &str) -> Result<(), Failure> {
        Ok(events::callback_is_due(tx, lead)?)
    }
}

/// The subject of the commands that can forbid a call.
#[derive(Debug)]
pub struct Guards;

impl Rules for Guards {
    const NAME: &str = dialer::GUARDS;
    type Command = CampaignCommand;
    type Output = i64;

    fn care(command: &CampaignCommand) -> Care {
        command.care()
    }

    fn describe(command: &CampaignCommand) -> (String, String) {
        command.describe()
    }

    fn apply(tx: &Transaction<'_>, command: CampaignCommand) -> Result<i64, Failure> {
        command.apply(tx)
    }
}
