//! `tandem ctl limits` and `tandem ctl bans`.

use std::net::IpAddr;

use clap::Subcommand;
use serde_json::{Value, json};
use tandem_api::routing::page::Page;
use tandem_center::fraud::Scope;
use tandem_http::client::{ClientError, Server};
use tandem_http::routes::telephony::fraud::{BanView, CallLimitsView};

use super::table::{Table, ago};

#[derive(Clone, Debug, Subcommand)]
pub(super) enum Fraud {
    /// Show today's outgoing calls and minutes with their limits; raise a limit.
    Limits {
        #[command(subcommand)]
        action: Option<LimitAction>,
    },
    /// List the banned SIP scanners; lift a ban.
    Bans {
        #[command(subcommand)]
        action: Option<BanAction>,
    },
}

#[derive(Clone, Debug, Subcommand)]
pub(super) enum LimitAction {
    /// Grant the daily calls and minutes once more, for today.
    Raise {
        /// What it is.
        #[arg(value_parser = ["agent", "flow", "trunk"])]
        per: String,
        /// Its name.
        name: String,
    },
}

#[derive(Clone, Debug, Subcommand)]
pub(super) enum BanAction {
    /// End a ban on all nodes.
    Lift {
        /// The banned address.
        address: IpAddr,
    },
}

impl Fraud {
    pub(super) async fn ask(&self, server: &Server) -> Result<Value, ClientError> {
        match self {
            Self::Limits { action: None } => server.get("/api/v1/call-limits").await,
            Self::Limits { action: Some(LimitAction::Raise { per, name }) } => {
                server.post("/api/v1/call-limits/raise", &json!({ "per": per, "name": name })).await
            }
            Self::Bans { action: None } => server.get("/api/v1/bans").await,
            Self::Bans { action: Some(BanAction::Lift { address }) } => {
                server.delete(&format!("/api/v1/bans/{address}")).await
            }
        }
    }

    pub(super) fn show(&self, answer: Value, now: u64) -> serde_json::Result<Vec<String>> {
        Ok(match self {
            Self::Limits { .. } => limits(&serde_json::from_value(answer)?, now),
            Self::Bans { action: None } => bans(serde_json::from_value(answer)?, now),
            Self::Bans { action: Some(BanAction::Lift { address }) } => {
                vec![format!("{address} is no longer banned")]
            }
        })
    }
}

fn limits(view: &CallLimitsView, now: u64) -> Vec<String> {
    let share = |used: u64, max: Option<u32>| {
        max.map_or(used.to_string(), |max| format!("{used} of {max}"))
    };
    let mut table = Table::new(&["TODAY", "CALLS", "MINUTES", "IN PROGRESS", "REFUSED", "LIMIT"]);
    for item in &view.items {
        let raised = item.raised_by.as_ref().map(|by| format!("raised by {by}"));
        table.add(vec![
            Scope::from(item.per).account(&item.name).to_string(),
            share(item.calls.into(), item.calls_max),
            share(item.minutes, item.minutes_max),
            item.in_progress.to_string(),
            item.refused.to_string(),
            if item.reached { "reached".to_owned() } else { raised.unwrap_or_default() },
        ]);
    }
    let mut lines = table.lines();
    lines.push(format!("Counting starts again in {}.", ago(view.resets_at, now)));
    let unlimited = view.unlimited_trunks.iter();
    lines.extend(
        unlimited
            .map(|name| format!("Trunk {name} has no limit of minutes: add a [[call_limit]].")),
    );
    lines
}

fn bans(page: Page<BanView>, now: u64) -> Vec<String> {
    let mut table = Table::new(&["ADDRESS", "REASON", "ENDS IN", "ENFORCED HERE"]);
    for ban in page.items {
        let enforced = if ban.enforced { "yes" } else { "no" };
        table.add(vec![ban.address, ban.reason, ago(ban.until, now), enforced.to_owned()]);
    }
    table.lines()
}
