//! Keeps the campaigns of a demonstration going: starts them, and loads more leads while somebody looks. Simulated
//! agents dial the leads that are handed to them, and save results and sales orders. All by HTTP, as people do.

use std::time::Duration;

use anyhow::Context as _;
use jiff::Timestamp;
use rand::seq::IndexedRandom as _;
use serde_json::{Map, Value, json};
use tandem_http::client::Server;
use tokio::sync::watch;

use super::behaviour::Behaviour;
use super::desks::Desks;
use super::people::Cast;
use crate::solutions::Solution;
use crate::solutions::campaigns::{Installed, Use, items};

const TURN: Duration = Duration::from_secs(2);

/// The leads of a list. The next list is loaded when fewer than [`LEADS_LOW`] have not been dialled.
const LIST_LEADS: usize = 100;
const LEADS_LOW: usize = 10;

/// Turns between two looks at the lists.
const LOOK_TURNS: usize = 5;

/// Campaigns that have not started by this turn are reported, and tried further.
const WARNS_AT_TURN: usize = 5;

const CALLBACK_AFTER_MS: i64 = 10 * 60_000;
const DAY_MS: i64 = 86_400_000;

struct Campaigns {
    solution: Solution,
    cast: &'static Cast,
    desks: Desks,
    /// Those that get made-up leads, each with how many lists it has had. None until they run.
    fed: Option<Vec<(Installed, usize)>>,
    /// The leads that were made up so far.
    leads: usize,
}

/// Plays until `watched` has no sender. It says whether somebody looks.
pub(super) async fn play(solution: Solution, servers: Vec<String>, watched: watch::Receiver<bool>) {
    let (cast, desks) = (Cast::of(Some(solution)), Desks::new(servers));
    let mut campaigns = Campaigns { solution, cast, desks, fed: None, leads: 0 };
    let mut turn = 0_usize;
    while watched.has_changed().is_ok() && solution.campaigns.is_some() {
        let adds_leads = *watched.borrow() && turn.is_multiple_of(LOOK_TURNS);
        if let Err(error) = campaigns.feed(adds_leads).await {
            if campaigns.fed.is_none() && turn == WARNS_AT_TURN {
                tracing::warn!(%error, "the campaigns of the demonstration do not start");
            }
            campaigns.desks.recover_from(&error);
        }
        for agent in Cast::outbound_agents(Some(solution)) {
            let worked = async { work(campaigns.desks.of(agent.id).await?, cast).await };
            if let Err(error) = worked.await {
                campaigns.desks.recover_from(&error);
            }
        }
        turn += 1;
        tokio::time::sleep(TURN).await;
    }
}

impl Campaigns {
    async fn feed(&mut self, adds_leads: bool) -> anyhow::Result<()> {
        if self.fed.is_none() {
            self.start().await?;
        }
        let admin = self.desks.of("admin").await?;
        for (campaign, lists) in self.fed.iter_mut().flatten() {
            if *lists == 0 || adds_leads && runs_low(admin, campaign.number).await? {
                let first = self.leads;
                self.leads += LIST_LEADS;
                add_list(admin, self.cast, campaign, (*lists + 1, first)).await?;
                *lists += 1;
            }
        }
        Ok(())
    }

    async fn start(&mut self) -> anyhow::Result<()> {
        let admin = self.desks.of("admin").await?;
        self.solution.add_products(admin).await?;
        if self.solution.sells() {
            add_past_orders(admin, self.cast).await?;
        }
        let installed = self.solution.add_campaigns(admin, Use::Demo).await?;
        let fed = installed.into_iter().filter(|campaign| campaign.sample_fields.is_some());
        self.fed = Some(fed.map(|campaign| (campaign, 0)).collect());
        Ok(())
    }
}

/// Whether a running campaign is about to have dialled all its leads. Each list is dialled in its order.
async fn runs_low(admin: &Server, campaign: i64) -> anyhow::Result<bool> {
    let path = format!("/api/v1/campaigns/{campaign}");
    let details: Value = admin.get(&path).await?;
    let last = items(&details["lists"]).last().filter(|_| details["state"] == "running");
    let Some(list) = last else { return Ok(false) };
    let leads: Value = admin.get(&format!("{path}/lists/{}/leads", list["number"])).await?;
    let is_new = |lead: &&Value| lead["state"] == "waiting" && lead["last_call"].is_null();
    Ok(items(&leads["items"]).iter().filter(is_new).count() < LEADS_LOW)
}

async fn add_list(
    admin: &Server,
    cast: &Cast,
    campaign: &Installed,
    (list, first): (usize, usize),
) -> anyhow::Result<()> {
    let lead = |serial: usize| {
        let (name, phone) = cast.lead(serial);
        let samples = campaign.sample_fields.iter().flatten();
        let fields: Map<_, _> = samples
            .map(|(field, values)| (field.clone(), json!(values.choose(&mut rand::rng()))))
            .collect();
        let consent = cast.says("yes: simulated", "yes: 模拟的同意记录");
        json!({ "phones": [phone], "name": name, "consent": consent, "fields": fields })
    };
    // In steps of three, so that people who answer and numbers that fail take turns.
    let leads: Vec<_> = (0..LIST_LEADS).map(|at| lead(first + at * 3 % LIST_LEADS)).collect();
    let (number, name) = (campaign.number, cast.says("Simulated+leads", "模拟名单"));
    let path =
        format!("/api/v1/campaigns/{number}/lists?allow_unknown_numbers=true&name={name}+{list}");
    Ok(admin.post::<Value>(&path, &json!({ "leads": leads })).await.map(drop)?)
}

/// Gives the callers a history of purchases, from many recent ones to one long ago, so that they fall into segments.
async fn add_past_orders(admin: &Server, cast: &Cast) -> anyhow::Result<()> {
    let (products, now) = (products(admin).await?, Timestamp::now().as_millisecond());
    for (place, who) in cast.customers.iter().enumerate() {
        for order in 0..[6, 5, 1, 3, 2][place % 5] {
            let product = &products[(place + order) % products.len()];
            let days_ago = (2 + 2 * place * place + 30 * order) as i64;
            let order = json!({
                "phone": who.number, "lines": [{ "product": product, "quantity": 1 + order % 2 }],
                "at": now - days_ago * DAY_MS, "reference": format!("sample-{place}-{order}"),
            });
            admin.post::<Value>("/api/v1/sales/orders", &order).await?;
        }
    }
    Ok(())
}

/// The ids of the products that are for sale.
async fn products(desk: &Server) -> anyhow::Result<Vec<Value>> {
    let all: Value = desk.get("/api/v1/sales/products").await?;
    let for_sale = items(&all["products"]).iter().filter(|product| product["retired"] != true);
    Ok(for_sale.map(|product| product["id"].clone()).collect())
}

/// An agent dials the lead that was handed to them, or saves the result that they owe.
async fn work(desk: &Server, cast: &Cast) -> anyhow::Result<()> {
    let work: Value = desk.get("/api/v1/campaigns/work").await?;
    let (current, lead) = (&work["current"], &work["current"]["lead"]);
    match current["call"].as_str() {
        Some(call) if lead["state"] == "talked" => {
            let result = result(desk, cast, current).await?;
            desk.post::<Value>(&format!("/api/v1/campaigns/calls/{call}/result"), &result).await?;
        }
        None if lead.is_object() => {
            let path =
                format!("/api/v1/campaigns/{}/leads/{}/dial", lead["campaign"], lead["number"]);
            desk.post::<Value>(&path, &json!({})).await?;
        }
        Some(_) | None => (),
    }
    Ok(())
}

/// The result that fits what the customer did, among those that the campaign has. A sale gets its order first.
async fn result(desk: &Server, cast: &Cast, current: &Value) -> anyhow::Result<Value> {
    let (lead, results) = (&current["lead"], items(&current["results"]));
    let wanted = Behaviour::of(cast, lead["phone"].as_str().unwrap_or_default()).result_kind();
    let of_kind = |kind| results.iter().find(|result| result["kind"] == kind);
    let chosen = of_kind(wanted).or(of_kind("done")).or(results.first());
    let chosen = chosen.context("the campaign has no results")?;
    let mut result = json!({ "result": chosen["code"], "answers": {} });
    let is_sale = chosen["kind"] == "sale";
    for field in items(&current["form"]).iter().filter(|_| chosen["kind"] != "retry") {
        let choice = items(&field["choices"]).choose(&mut rand::rng()).cloned();
        let answer = choice.or((field["required"] == true).then(|| json!("Simulated")));
        if let Some((name, answer)) = field["name"].as_str().zip(answer) {
            result["answers"][name] = answer;
        }
    }
    if chosen["kind"] == "callback" {
        result["callback_ms"] = json!(Timestamp::now().as_millisecond() + CALLBACK_AFTER_MS);
    }
    let products = if is_sale { products(desk).await? } else { Vec::new() };
    let product = products.choose(&mut rand::rng());
    if let Some(product) = product {
        let order = json!({
            "phone": lead["phone"], "name": lead["name"], "call": current["call"],
            "reference": current["call"], "lines": [{ "product": product, "quantity": 1 }],
        });
        let order: Value = desk.post("/api/v1/sales/orders", &order).await?;
        result["amount"] = order["total"].clone();
    }
    Ok(result)
}
