//! Call limits and bans over HTTP: today's use, raising a limit, and listing and lifting bans.

use std::cmp::Reverse;
use std::net::IpAddr;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{self, LongJson};
use tandem_api::routing::endpoint::{Endpoint, delete, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::fraud::{Account, FraudCommand, Offence, Scope, day_ends};
use tandem_center::{Center, Command, Millis, Reply};
use tandem_node::scanners::source_of;
use tandem_settings::config::fraud::LimitScope;
use tandem_settings::config::permissions::ADMINISTER;

use crate::server::state::ServerApi as _;

const RAISE_BYTES_MAX: usize = 1_024;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/call-limits", "Today's outgoing calls and minutes, with their limits", &usage)
        .named("getCallLimits")
        .needs(ADMINISTER),
    post("/api/v1/call-limits/raise", "Grants the daily amounts once more, for today", &raise)
        .named("raiseCallLimit")
        .needs(ADMINISTER),
    get("/api/v1/bans", "The banned SIP scanners", &bans).named("listBans").needs(ADMINISTER),
    delete("/api/v1/bans/{address}", "Lifts a ban, and lists the others", &lift)
        .named("liftBan")
        .needs(ADMINISTER),
];

tandem_protocol::errors! {
    ban_address_invalid(): BadRequest, "this is not an IP address", "这不是 IP 地址";
    ban_not_found(address): NotFound, "{address} is not banned", "{address} 未被封禁";
    call_limit_not_found(name): NotFound, "{name} has no daily limit, or has made no call today", "{name} 没有每日限额，或今天尚未呼出";
}

/// Today's outgoing calls.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct CallLimitsView {
    /// When counting starts again, in Unix milliseconds.
    pub resets_at: u64,
    /// The trunks that have no limit of minutes.
    pub unlimited_trunks: Vec<String>,
    /// Those that have reached a limit come first, then those with the most minutes.
    pub items: Vec<CallUsageView>,
}

/// What an agent, flow or trunk has used today.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct CallUsageView {
    /// What it is.
    pub per: LimitScope,
    /// Its name.
    pub name: String,
    /// Calls, answered or not.
    pub calls: u32,
    /// Today's limit of calls.
    pub calls_max: Option<u32>,
    /// Whole minutes, including calls in progress.
    pub minutes: u64,
    /// Today's limit of minutes.
    pub minutes_max: Option<u32>,
    /// Answered calls in progress.
    pub in_progress: u32,
    /// Calls that its limits have refused or ended, also for closed numbers.
    pub refused: u32,
    /// Whether it has reached a daily limit.
    pub reached: bool,
    /// How often its limits were raised today.
    pub raises: u32,
    /// Who did that last.
    pub raised_by: Option<String>,
}

/// Whose limits are raised.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct RaiseCallLimit {
    /// What it is.
    per: LimitScope,
    /// Its name.
    name: String,
    /// The `raises` that you have seen. If it has changed since, nothing happens, so the request can be repeated.
    raises: Option<u32>,
}

/// A banned scanner.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct BanView {
    /// An IPv4 address, or the first address of an IPv6 /64 network.
    pub address: String,
    /// `scanning-tool`, `unknown-users`, `password-guessing`, `unknown-numbers` or `probing`.
    pub reason: String,
    /// When the ban ends, in Unix milliseconds.
    pub until: u64,
    /// False if the answering node lets it in all the same, for example because it has become a trunk.
    pub enforced: bool,
}

impl CallLimitsView {
    fn of(center: &Center, now: Millis) -> Self {
        let items = center.meters(now).map(|(account, meter)| {
            let limit = center.limit_of(account);
            CallUsageView {
                per: match account.scope {
                    Scope::Agent => LimitScope::Agent,
                    Scope::Flow => LimitScope::Flow,
                    Scope::Trunk => LimitScope::Trunk,
                },
                name: account.name.to_string(),
                calls: meter.calls,
                calls_max: meter.allowance(limit.and_then(|limit| limit.calls)),
                minutes: meter.talk_ms / 60_000,
                minutes_max: meter.allowance(limit.and_then(|limit| limit.minutes)),
                in_progress: meter.running,
                refused: meter.refusals,
                reached: center.limit_reached(account, now).is_some(),
                raises: meter.raises,
                raised_by: meter.raised_by.map(|by| by.to_string()),
            }
        });
        let mut items: Vec<_> = items.collect();
        items.sort_by_key(|item| Reverse((item.reached, item.minutes)));
        let trunks = center.directory().trunks.keys().map(ToString::to_string);
        let unlimited = trunks.filter(|name| {
            center.limit_of(&Scope::Trunk.account(name)).is_none_or(|of| of.minutes.is_none())
        });
        Self { resets_at: day_ends(now).0, unlimited_trunks: unlimited.collect(), items }
    }
}

async fn usage(api: web::Data<Api>) -> Answer<CallLimitsView> {
    let now = api.backend.now();
    let view = read(&*api.backend, Freshness::Local, move |center| CallLimitsView::of(center, now));
    Ok(Json(view.await?))
}

async fn raise(
    api: web::Data<Api>,
    who: Who,
    payload: LongJson<RaiseCallLimit>,
) -> Answer<CallLimitsView> {
    let asked = body::json(&who.0, payload, (RAISE_BYTES_MAX, "the request")).await?;
    let account = Scope::from(asked.per).account(&asked.name);
    let (now, wanted) = (api.backend.now(), account.clone());
    let found =
        read(&*api.backend, Freshness::Linear, move |center| raises_of(center, &wanted, now));
    let so_far = found.await?.ok_or_else(|| call_limit_not_found(&asked.name))?;
    let (raises, by) = (asked.raises.unwrap_or(so_far).saturating_add(1), who.0.agent_id());
    tracing::info!(%by, %account, raises, "an administrator raises a call limit");
    api.backend.submit(Command::Fraud(FraudCommand::Raise { account, raises, by })).await?;
    usage(api).await
}

fn raises_of(center: &Center, account: &Account, now: Millis) -> Option<u32> {
    center.limit_of(account).and_then(|limit| limit.calls.or(limit.minutes))?;
    center.meters(now).find(|(of, _)| *of == account).map(|(_, meter)| meter.raises)
}

async fn bans(api: web::Data<Api>) -> Answer<Page<BanView>> {
    let mut bans: Vec<_> =
        read(&*api.backend, Freshness::Local, |center| center.bans().collect()).await?;
    bans.sort_by_key(|(_, ban)| Reverse(ban.until));
    let node = api.node();
    let items = bans.into_iter().map(|(address, ban)| {
        let reason = match ban.offence {
            Offence::ScanningTool => "scanning-tool",
            Offence::UnknownUsers => "unknown-users",
            Offence::PasswordGuessing => "password-guessing",
            Offence::UnknownNumbers => "unknown-numbers",
            Offence::Probing => "probing",
        };
        let enforced = node.as_ref().is_none_or(|node| node.may_ban(address));
        BanView {
            address: address.to_string(),
            reason: reason.to_owned(),
            until: ban.until.0,
            enforced,
        }
    });
    Ok(Json(Page { items: items.collect(), next: None }))
}

async fn lift(api: web::Data<Api>, who: Who, address: web::Path<String>) -> Answer<Page<BanView>> {
    let address: IpAddr = address.parse().map_err(|_| ban_address_invalid())?;
    let command = Command::Fraud(FraudCommand::Lift(source_of(address)));
    if api.backend.submit(command).await?.reply == Reply::Already {
        return Err(ban_not_found(address));
    }
    tracing::info!(by = who.0.agent, %address, "an administrator has lifted a ban");
    bans(api).await
}
