//! `tandem ctl alarms` and `tandem ctl wait`: what is wrong now, and until nothing is.
//!
//! Owns what scripts take for healthy. Changes nothing.

use std::time::{Duration, Instant};

use anyhow::bail;
use serde_json::Value;
use tandem_api::routing::page::Page;
use tandem_http::client::Server;
use tandem_http::{MemberView, NodeView, Status};
use tandem_protocol::alarm::{Alarm, Kind, Severity};
use tokio::time::sleep;

use super::login::Login;
use super::table::{Table, ago};

/// Between two questions.
const LOOK: Duration = Duration::from_millis(500);

pub(super) fn alarms(page: &Page<Alarm>, now: u64) -> Vec<String> {
    if page.items.is_empty() {
        return vec!["nothing is wrong, as this node sees it".to_owned()];
    }
    let mut table = Table::new(&["ALARM", "", "NODE", "SINCE", "DETAIL"]);
    for alarm in &page.items {
        let severity = match alarm.severity {
            Severity::Page => "now",
            Severity::Ticket => "soon",
        };
        table.add(vec![
            alarm.name.clone(),
            severity.to_owned(),
            alarm.about.unwrap_or(alarm.node).to_string(),
            ago(now, alarm.since),
            alarm.detail.clone(),
        ]);
    }
    let what = page.items.iter().map(|alarm| format!("{}: {}", alarm.name, alarm.action));
    let mut what: Vec<String> = what.collect();
    what.dedup();
    [table.lines(), vec![String::new()], what].concat()
}

/// Until the node is ready, every node is there and takes calls, and no alarm stands that cannot wait. Logs in
/// when the node takes it: it may be starting.
pub(super) async fn wait(login: &Login, within: u64) -> anyhow::Result<Value> {
    let deadline = Instant::now() + Duration::from_secs(within);
    let mut server = None;
    loop {
        let why = match &server {
            Some(server) => ails(server).await,
            None => match login.server().await {
                Ok(there) => {
                    server = Some(there);
                    continue;
                }
                Err(error) => vec![format!("{error:#}")],
            },
        };
        if why.is_empty() {
            return Ok(Value::Null);
        }
        if Instant::now() > deadline {
            bail!("not healthy after {within} s: {}", why.join("; "));
        }
        sleep(LOOK).await;
    }
}

/// What is in the way of being healthy.
async fn ails(server: &Server) -> Vec<String> {
    match look(server).await {
        Ok(why) => why,
        Err(error) => vec![format!("{error:#}")],
    }
}

async fn look(server: &Server) -> anyhow::Result<Vec<String>> {
    let status: Status = server.get("/api/v1/status?linear=false").await?;
    let members: Page<MemberView> = server.get("/api/v1/members").await?;
    let nodes: Page<NodeView> = server.get("/api/v1/nodes").await?;
    let alarms: Page<Alarm> = server.get("/api/v1/alarms").await?;
    let mut why = status.reasons;
    let silent = members.items.iter().filter(|member| !member.reachable);
    why.extend(silent.map(|member| format!("node {} is not heard", member.node)));
    let takes_calls = |node: &&NodeView| node.witness || node.up && !node.draining;
    let away = nodes.items.iter().filter(|node| !takes_calls(node));
    why.extend(away.map(|node| format!("node {} takes no calls", node.node)));
    // An emergency call says nothing about the nodes.
    let is_fault = |alarm: &Alarm| alarm.name != Kind::EmergencyCall.facts().name;
    let pages = alarms.items.into_iter().filter(|it| it.severity == Severity::Page && is_fault(it));
    why.extend(pages.map(|alarm| format!("{}: {}", alarm.name, alarm.detail)));
    Ok(why)
}
