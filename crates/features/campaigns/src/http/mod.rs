//! Campaigns over HTTP: what the routes share, and who may see which campaign.

pub(crate) mod agents;
pub(crate) mod consent;
pub(crate) mod do_not_call;
pub(crate) mod planning;
pub(crate) mod supervising;
pub(crate) mod work_view;

use tandem_api::auth::level::Level as _;
use tandem_api::auth::principal::Principal;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{done, reader};
use tandem_api::state::Api;
use tandem_center::AgentId;
use tandem_protocol::error::ErrorBody;

use crate::campaign::{self, Campaign};
use crate::command::{CampaignCommand, Campaigns, Guards};
use crate::dialing::CallerIds;
use crate::permissions::MANAGE_CAMPAIGNS;
use crate::settings::CampaignSettings;
use crate::{ensure, errors};

/// Bytes of a request: the largest settings in Chinese.
pub(crate) const BODY: (usize, &str) = (512 << 10, "a request");

/// The queues whose campaigns somebody may plan or work in.
#[derive(Clone, Debug, Default)]
pub(crate) struct CampaignQueues {
    plans_all: bool,
    supervises: Vec<String>,
    serves: Vec<String>,
}

impl CampaignQueues {
    pub(crate) async fn of(api: &Api, who: &Principal) -> Result<Self, ErrorBody> {
        let serves = Self::of_agent(api, who.agent_id()).await?;
        if !who.role.has(MANAGE_CAMPAIGNS) {
            return Ok(serves);
        }
        let scope = who.scope();
        let supervises = scope.limits().into_iter().flat_map(|only| only.shown_queues());
        Ok(Self {
            plans_all: scope.limits().is_none(),
            supervises: supervises.cloned().collect(),
            ..serves
        })
    }

    /// Only the queues that they serve.
    async fn of_agent(api: &Api, agent: AgentId) -> Result<Self, ErrorBody> {
        let serves = read(&*api.backend, Freshness::Local, move |center| {
            let own = center.directory().agents.get(&agent).into_iter().flat_map(|of| &of.queues);
            own.chain(center.queues_of([&agent].into_iter())).map(ToString::to_string).collect()
        });
        Ok(Self { serves: serves.await?, ..Self::default() })
    }

    pub(crate) fn plans(&self, settings: &CampaignSettings) -> bool {
        self.plans_all
            || settings.queue.as_ref().is_some_and(|queue| self.supervises.contains(queue))
    }

    pub(crate) fn works_in(&self, settings: &CampaignSettings) -> bool {
        settings.queue.as_ref().is_some_and(|queue| self.serves.contains(queue))
    }
}

/// The campaign as of all that is committed.
pub(crate) async fn find(api: &Api, number: i64) -> Result<Campaign, ErrorBody> {
    let found = reader(api, true).await?.ask(move |db| campaign::get(db, number)).await?;
    found.ok_or_else(|| errors::campaign_not_found(number))
}

/// The campaign, if this person may plan it.
pub(crate) async fn planned(
    api: &Api,
    who: &Principal,
    number: i64,
) -> Result<Campaign, ErrorBody> {
    who.require(MANAGE_CAMPAIGNS)?;
    let campaign = find(api, number).await?;
    ensure(
        CampaignQueues::of(api, who).await?.plans(&campaign.settings),
        errors::campaign_not_yours,
    )?;
    Ok(campaign)
}

/// Gives a command under the subject that it needs.
pub(crate) async fn execute(
    api: &Api,
    who: Option<&Principal>,
    id: Option<String>,
    command: &CampaignCommand,
) -> Result<i64, ErrorBody> {
    if command.can_forbid_calls() {
        done::<Guards>(api, who, id, command).await
    } else {
        done::<Campaigns>(api, who, id, command).await
    }
}

pub(crate) async fn caller_ids(api: &Api) -> Result<CallerIds, ErrorBody> {
    if let Some(node) = api.backend.running() {
        return Ok(CallerIds::of_config(&node.in_force().config));
    }
    Ok(read(&*api.backend, Freshness::Local, |center| CallerIds::of_directory(center.directory()))
        .await?)
}

pub(crate) fn now(api: &Api) -> i64 {
    api.backend.now().0 as i64
}
