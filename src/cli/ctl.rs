//! `tandem ctl`: asks a node and prints the answer, as a table or as JSON.

use std::path::PathBuf;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, bail};
use clap::{Args, Subcommand};
use serde_json::{Value, json};
use tandem_api::routing::page::Page;
use tandem_http::client::Server;
use tandem_http::{Load, MemberView, NodeView, Status, Trial, TrunkView, WayView};
use tandem_protocol::view::{Agent, CallView, QueueView};
use tandem_protocol::words::word;
use tokio::time::sleep;

use super::configuration::Publishing;
use super::customers::Files;
use super::login::{Login, on_one_thread};
use super::members::Change;
use super::recordings::{self, RecordingAction};
use super::table::{Table, ago};
use super::{
    campaigns, clock, end_call, file_store, health, jobs, phones, records, screen, sip_trace,
};

/// Between two looks at a node that drains.
const LOOK: Duration = Duration::from_millis(100);

#[derive(Debug, Args)]
pub(super) struct Arguments {
    #[command(flatten)]
    login: Login,
    /// Print the node's answer as JSON.
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    what: What,
}

#[derive(Debug, Subcommand)]
enum What {
    /// The node and its cluster in a few numbers.
    Status,
    /// List, add and remove members of the cluster.
    Members {
        #[command(subcommand)]
        change: Option<Change>,
    },
    /// Check that every recording, attachment and prompt has its copies, and make missing ones.
    Files {
        #[command(subcommand)]
        action: Option<file_store::Action>,
    },
    /// Calls in progress.
    Calls,
    /// End a call in any state, for example one that hangs.
    End {
        /// The id of the call, as `calls` shows it.
        call: String,
    },
    /// Show the SIP messages of a live or recent call.
    Trace {
        /// The id of the call.
        call: String,
    },
    /// Agents and their states.
    Agents,
    /// The queues.
    Queues,
    /// The outbound campaigns, and why each one dials or does not.
    Campaigns,
    /// Hand the leadership to a node.
    Transfer {
        /// The node's number.
        node: u64,
    },
    /// The nodes: which take calls, which drain, and what is left on each.
    Nodes,
    /// Move all calls of a node to other nodes, and wait until none is left: then it can be stopped
    /// without losing a call.
    Drain {
        /// The node's number.
        node: u64,
        /// How long to wait. The node continues to drain afterwards.
        #[arg(long, value_name = "SECONDS", default_value_t = 30)]
        within: u64,
    },
    /// The trunks: what each carries and may carry, in and out, and whether it answers.
    Trunks,
    /// The phones that have registered, and those that are refused, with the reason.
    Registrations,
    /// What is wrong now, and what to do.
    Alarms,
    #[command(flatten)]
    Fraud(super::fraud::Fraud),
    /// Let the format version rise after a held upgrade. The old build cannot start afterwards.
    #[command(alias = "finalize-upgrade")]
    FinaliseUpgrade,
    /// Show the cluster's time and the nodes' clocks; confirm or correct that time.
    Clock {
        #[command(subcommand)]
        action: Option<clock::Action>,
    },
    /// List imports, erasures and migrations with their progress; show or cancel one.
    Jobs {
        #[command(subcommand)]
        action: Option<jobs::Action>,
    },
    /// Wait until all nodes take calls and no urgent alarm is active.
    Wait {
        /// How long to wait. After that the command fails and gives the reason.
        #[arg(long, value_name = "SECONDS", default_value_t = 60)]
        within: u64,
    },
    /// Show where a call would go and why, by screening, rules and calendars. No call is made.
    Route {
        /// The number that calls.
        #[arg(long, value_name = "NUMBER")]
        from: String,
        /// The number that is dialled.
        #[arg(long, value_name = "NUMBER")]
        to: String,
        /// When: "2026-12-24 13:00" in the time of the calendars, or 2026-12-24T13:00+01:00. Without
        /// it: now.
        #[arg(long, value_name = "TIME")]
        at: Option<String>,
        /// The site at which the call comes in.
        #[arg(long, value_name = "SITE")]
        site: Option<String>,
    },
    /// List the newest recordings; save, protect or release one.
    Recordings {
        /// Only those whose calls match this condition (JSON, see docs/reference/records.md).
        #[arg(long = "where", value_name = "CONDITION")]
        condition: Option<String>,
        #[command(subcommand)]
        deed: Option<RecordingAction>,
    },
    /// Export and publish the configuration of all nodes, and show its history.
    Configuration {
        #[command(subcommand)]
        publishing: Publishing,
    },
    /// Import and export customers.
    Customers {
        #[command(subcommand)]
        files: Files,
    },
    /// Decide between nodes whose records differ.
    Records {
        #[command(subcommand)]
        action: records::Action,
    },
    /// Let a node that drains take calls again.
    Resume {
        /// The node's number.
        node: u64,
    },
    /// Check a configuration and its flows, without starting a node.
    CheckConfig {
        /// The file; without one, the built-in configuration.
        file: Option<PathBuf>,
    },
}

impl Arguments {
    pub(super) fn run(self) -> anyhow::Result<()> {
        if let What::CheckConfig { file } = &self.what {
            return super::check::run(file.as_ref(), None);
        }
        let lines = on_one_thread(self.ask())?;
        lines.iter().for_each(|line| screen::say(line));
        Ok(())
    }

    async fn ask(&self) -> anyhow::Result<Vec<String>> {
        if let What::Wait { within } = &self.what {
            health::wait(&self.login, *within).await?;
            return Ok(vec!["all nodes take calls, and no urgent alarm is active".to_owned()]);
        }
        let server = self.login.server().await?;
        let answer: Value = match &self.what {
            What::Status => server.get("/api/v1/status?linear=false").await?,
            What::Members { change: None } => server.get("/api/v1/members").await?,
            What::Members { change: Some(change) } => change.make(&server).await?,
            What::Files { action } => file_store::ask(&server, *action).await?,
            What::Calls => all_calls(&server).await?,
            What::End { call } => end_call::end(&server, call).await?,
            What::Trace { call } => sip_trace::ask(&server, call).await?,
            What::Agents => server.get("/api/v1/agents").await?,
            What::Queues => server.get("/api/v1/queues").await?,
            What::Transfer { node } => {
                server.post("/api/v1/leader", &json!({ "node": node })).await?
            }
            What::Nodes => server.get("/api/v1/nodes").await?,
            What::Trunks => server.get("/api/v1/trunks").await?,
            What::Registrations => server.get("/api/v1/registrations").await?,
            What::Alarms => server.get("/api/v1/alarms").await?,
            What::Fraud(fraud) => fraud.ask(&server).await?,
            What::FinaliseUpgrade => server.post("/api/v1/upgrade/finalise", &()).await?,
            What::Clock { action } => clock::ask(&server, *action).await?,
            What::Campaigns => server.get(campaigns::PATH).await?,
            What::Jobs { action } => jobs::ask(&server, *action).await?,
            What::Route { from, to, at, site } => {
                let (from, to, at, site) = (from.clone(), to.clone(), at.clone(), site.clone());
                server.post("/api/v1/route", &Trial { from, to, at, site }).await?
            }
            What::Recordings { deed: Some(deed), .. } => deed.make(&server).await?,
            What::Recordings { condition, .. } => {
                recordings::list(&server, condition.as_deref()).await?
            }
            What::Configuration { publishing } => publishing.make(&server).await?,
            What::Customers { files } => files.make(&server).await?,
            What::Records { action } => action.make(&server).await?,
            What::Drain { node, within } => drain(&server, *node, *within).await?,
            What::Resume { node } => {
                server.post(&format!("/api/v1/nodes/{node}/resume"), &json!({})).await?
            }
            What::CheckConfig { .. } | What::Wait { .. } => Value::Null,
        };
        if self.json {
            return Ok(vec![serde_json::to_string_pretty(&answer)?]);
        }
        self.show(answer).context("the node's answer is not understood")
    }

    fn show(&self, answer: Value) -> Result<Vec<String>, serde_json::Error> {
        let now =
            SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |now| now.as_millis() as u64);
        Ok(match &self.what {
            What::Status => status(&serde_json::from_value(answer)?),
            What::Members { .. } => members(&serde_json::from_value(answer)?),
            What::Files { .. } => file_store::show(&serde_json::from_value(answer)?),
            What::Calls => calls(&serde_json::from_value(answer)?, now),
            What::End { call } => vec![format!("call {call} has ended")],
            What::Trace { .. } => sip_trace::show(&serde_json::from_value(answer)?),
            What::Agents => agents(&serde_json::from_value(answer)?, now),
            What::Queues => queues(&serde_json::from_value(answer)?, now),
            What::Transfer { node } => vec![format!("node {node} was asked to lead")],
            What::Nodes => nodes(&serde_json::from_value(answer)?),
            What::Trunks => trunks(&serde_json::from_value(answer)?, now),
            What::Registrations => phones::table(&serde_json::from_value(answer)?, now),
            What::Alarms => health::alarms(&serde_json::from_value(answer)?, now),
            What::Fraud(fraud) => fraud.show(answer, now)?,
            What::FinaliseUpgrade => vec![format!("version {} is final", answer["version"])],
            What::Clock { action } => clock::show(*action, answer)?,
            What::Campaigns => campaigns::show(answer, now)?,
            What::Jobs { action } => jobs::show(*action, answer, now)?,
            What::Route { .. } => way(serde_json::from_value(answer)?),
            What::Recordings { deed: Some(deed), .. } => vec![deed.done(&answer)],
            What::Recordings { .. } => recordings::table(&serde_json::from_value(answer)?, now),
            What::Configuration { publishing } => publishing.show(answer, now)?,
            What::Customers { files } => files.show(answer)?,
            What::Records { action } => vec![action.done()],
            What::Drain { node, .. } => {
                vec![format!(
                    "node {node} is drained: it has no address and no call left, and can be stopped"
                )]
            }
            What::Resume { node } => vec![format!("node {node} takes calls again")],
            What::CheckConfig { .. } | What::Wait { .. } => Vec::new(),
        })
    }
}

/// Every page of calls as one.
async fn all_calls(server: &Server) -> anyhow::Result<Value> {
    let mut items = Vec::new();
    let mut after = String::new();
    loop {
        let page: Page<Value> = server.get(&format!("/api/v1/calls?limit=1000{after}")).await?;
        items.extend(page.items);
        match page.next {
            Some(next) => after = format!("&after={next}"),
            None => return Ok(json!({ "items": items, "next": null })),
        }
    }
}

/// Orders the drain, and waits until the node has nothing any more.
async fn drain(server: &Server, node: u64, within: u64) -> anyhow::Result<Value> {
    let () = server.post(&format!("/api/v1/nodes/{node}/drain"), &json!({})).await?;
    wait_drained(server, node, within).await
}

/// Waits until a node that drains has nothing any more.
pub(super) async fn wait_drained(server: &Server, node: u64, within: u64) -> anyhow::Result<Value> {
    let deadline = Instant::now() + Duration::from_secs(within);
    loop {
        let page: Page<NodeView> = server.get("/api/v1/nodes").await?;
        let Some(view) = page.items.into_iter().find(|view| view.node == node) else {
            bail!("node {node} is not known any more");
        };
        if view.is_drained() {
            return Ok(serde_json::to_value(view)?);
        }
        if Instant::now() > deadline {
            bail!(
                "node {node} still has {} addresses and {} calls{}",
                view.homes,
                view.calls,
                if view.leader { ", and leads" } else { "" }
            );
        }
        sleep(LOOK).await;
    }
}

fn nodes(page: &Page<NodeView>) -> Vec<String> {
    let mut table =
        Table::new(&["NODE", "UP", "CALLS", "ADDRESSES", "LEADS", "DRAINING", "READS", "SITE"]);
    let yes = |is: bool| if is { "yes" } else { "no" }.to_owned();
    for node in &page.items {
        let [oldest, newest] = node.reads;
        table.add(vec![
            node.node.to_string(),
            if node.witness { "witness".to_owned() } else { yes(node.up) },
            node.calls.to_string(),
            node.homes.to_string(),
            yes(node.leader),
            yes(node.draining),
            format!("{oldest} to {newest}"),
            node.site.clone().unwrap_or_default(),
        ]);
    }
    table.lines()
}

fn trunks(page: &Page<TrunkView>, now: u64) -> Vec<String> {
    let mut table = Table::new(&[
        "TRUNK",
        "PREFIX",
        "PRIORITY",
        "IN",
        "IN/S",
        "OUT",
        "OUT/S",
        "ANSWERS",
        "REGISTERED",
        "RESTS",
    ]);
    let of = |is: u32, max: u32| if max == 0 { is.to_string() } else { format!("{is} of {max}") };
    let calls = |load: &Load| of(load.calls, load.calls_max);
    let pace = |load: &Load| of(load.per_second, load.per_second_max);
    for trunk in &page.items {
        let unreached: Vec<_> = trunk.unreached_by.iter().map(ToString::to_string).collect();
        let rests = trunk.rests_until.map(|until| until.saturating_sub(now).div_ceil(1_000));
        table.add(vec![
            trunk.name.clone(),
            trunk.prefix.clone(),
            trunk.priority.to_string(),
            calls(&trunk.incoming),
            pace(&trunk.incoming),
            calls(&trunk.outgoing),
            pace(&trunk.outgoing),
            match &*unreached {
                [] => "yes".to_owned(),
                nodes => format!("not node {}", nodes.join(", ")),
            },
            match (&trunk.unregistered, trunk.registers) {
                (Some(why), _) => format!("no: {why}"),
                (None, Some(node)) => format!("node {node}"),
                (None, None) => String::new(),
            },
            rests.map(|seconds| format!("{seconds} s")).unwrap_or_default(),
        ]);
    }
    let errors = page.items.iter().filter_map(|trunk| {
        let error = trunk.last_error.as_ref()?;
        Some(format!("{}, {} ago: {}", trunk.name, ago(now, error.at), error.reason))
    });
    table.lines().into_iter().chain(errors).collect()
}

/// What was decided on the way, then where it ends.
fn way(way: WayView) -> Vec<String> {
    let mut lines = way.why;
    let ways_out =
        [("dialled by staff", way.outbound), ("as a customer's number", way.outbound_to_customer)];
    let is_inside = ways_out.iter().all(|(_, trunks)| trunks.is_empty());
    let call = if is_inside { "the call" } else { "an inbound call" };
    lines.push(format!("{call} goes to: {}", way.to));
    for (how, trunks) in ways_out {
        lines.extend(
            trunks
                .iter()
                .map(|(trunk, sent)| format!("{how}, it leaves by trunk {trunk} as {sent}")),
        );
    }
    lines
}

fn status(status: &Status) -> Vec<String> {
    let count = |(name, count): (&String, &usize)| (*count > 0).then(|| format!("{count} {name}"));
    let list = |counts: Vec<String>| {
        if counts.is_empty() { "none".to_owned() } else { counts.join(", ") }
    };
    let ready = if status.ready { "ready".to_owned() } else { status.reasons.join("; ") };
    let leader = status.leader.map_or_else(|| "nobody".to_owned(), |node| format!("node {node}"));
    vec![
        format!("node {}, version {}: {ready}", status.node, status.version),
        format!("led by {leader}, term {}", status.term),
        format!(
            "committed {}, applied {}, in version {}",
            status.committed, status.applied, status.agreed
        ),
        format!("calls: {}", list(status.calls.iter().filter_map(count).collect())),
        format!("agents: {}", list(status.agents.iter().filter_map(count).collect())),
        format!("waiting: {}, desks: {}", status.waiting, status.sessions),
    ]
}

fn members(page: &Page<MemberView>) -> Vec<String> {
    let mut table = Table::new(&["NODE", "ROLE", "REACHED", "ADDRESS", "HTTP", "MATCHED"]);
    for member in &page.items {
        let role = match (member.leader, member.voter, member.witness) {
            (true, _, _) => "leader",
            (false, true, true) => "witness",
            (false, true, false) => "voter",
            (false, false, _) => "learner",
        };
        table.add(vec![
            member.node.to_string(),
            role.to_owned(),
            if member.reachable { "yes" } else { "no" }.to_owned(),
            member.address.clone(),
            member.http.clone().unwrap_or_default(),
            member.matched.map(|index| index.to_string()).unwrap_or_default(),
        ]);
    }
    table.lines()
}

fn calls(page: &Page<CallView>, now: u64) -> Vec<String> {
    let mut table =
        Table::new(&["CALL", "CALLER", "CALLED", "PHASE", "QUEUE", "AGENT", "NODE", "SINCE"]);
    for call in &page.items {
        let agent = call.agent.as_ref().or(call.offered_to.first());
        table.add(vec![
            call.id.clone(),
            call.caller.number.clone(),
            call.called.clone(),
            word(&call.phase),
            call.queue.clone().unwrap_or_default(),
            agent.cloned().unwrap_or_default(),
            call.owner.to_string(),
            ago(now, call.arrived),
        ]);
    }
    table.lines()
}

fn agents(page: &Page<Agent>, now: u64) -> Vec<String> {
    let mut table = Table::new(&["AGENT", "NAME", "STATE", "SINCE", "CALL", "DESK", "QUEUES"]);
    for agent in &page.items {
        let reason = agent.reason.as_ref().map(|reason| format!(" ({reason})"));
        table.add(vec![
            agent.id.clone(),
            agent.name.clone(),
            format!("{}{}", word(&agent.state), reason.unwrap_or_default()),
            ago(now, agent.since),
            agent.call.clone().unwrap_or_default(),
            if agent.signed_in { "yes" } else { "no" }.to_owned(),
            agent.queues.join(", "),
        ]);
    }
    table.lines()
}

fn queues(page: &Page<QueueView>, now: u64) -> Vec<String> {
    let mut table = Table::new(&[
        "QUEUE",
        "WAITING",
        "FIRST",
        "READY",
        "ENTERED",
        "ANSWERED",
        "ABANDONED",
        "OVERFLOWED",
    ]);
    for queue in &page.items {
        table.add(vec![
            queue.id.clone(),
            queue.waiting.to_string(),
            queue.first_since.map(|since| ago(now, since)).unwrap_or_default(),
            queue.ready.to_string(),
            queue.entered.to_string(),
            queue.answered.to_string(),
            queue.abandoned.to_string(),
            queue.overflowed.to_string(),
        ]);
    }
    table.lines()
}
