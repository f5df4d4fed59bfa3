//! Simulated work on orders: colleagues open one for each caller, and the people of the units take them on.
//!
//! All by HTTP, each under their own name, and by the verbs that the centre offers them. So it plays any solution,
//! also one that was changed at the desk meanwhile.

use std::time::Duration;

use anyhow::Context as _;
use rand::seq::IndexedRandom as _;
use serde::Deserialize;
use tandem_api::routing::page::Page;
use tandem_work_orders::command::{NewOrder, OrderAct, OrderResult};
use tandem_work_orders::order::Reporter;
use tandem_work_orders::query::{OrderDetail, OrderSetup};
use tandem_work_orders::settings::Verb;
use tandem_work_orders::view::OrderView;
use tokio::sync::mpsc;

use super::desks::Desks;
use super::people::Cast;
use crate::solutions::Solution;

/// Orders and steps with which it begins, as fast as they go.
const FIRST_ORDERS: usize = 30;
const FIRST_STEPS: usize = 110;

/// Orders that everybody leaves in their list, so that a visitor finds something to do.
const LEFT: usize = 2;

const STEP_EVERY: Duration = Duration::from_millis(1_500);

/// The verbs that bring an order on, the first that is offered.
const ONWARD: [Verb; 8] = [
    Verb::Review,
    Verb::Grant,
    Verb::Sign,
    Verb::Reply,
    Verb::Advance,
    Verb::Accept,
    Verb::Rate,
    Verb::Assign,
];

#[derive(Debug, Deserialize)]
struct Sample {
    order: NewOrder,
    reply: String,
}

struct Units {
    cast: &'static Cast,
    samples: Vec<Sample>,
    desks: Desks,
    opened: usize,
}

/// Works until nobody tells it of colleagues who talk to callers any more.
pub(super) async fn work(
    solution: Solution,
    servers: Vec<String>,
    mut talks: mpsc::Receiver<(String, Reporter)>,
) {
    let samples = serde_json::from_str(solution.samples).expect("a test plays the shipped samples");
    let cast = Cast::of(Some(solution));
    let mut units = Units { cast, samples, desks: Desks::new(servers), opened: 0 };
    let mut steps = 0;
    while !talks.is_closed() && !units.samples.is_empty() {
        let done = if let Ok((colleague, caller)) = talks.try_recv() {
            units.open(&colleague, caller).await
        } else if units.opened < FIRST_ORDERS {
            let who = &cast.customers[units.opened % cast.customers.len()];
            let caller = Reporter {
                name: Some(cast.marked(who.name)),
                phone: Some(who.number.to_owned()),
                ..Reporter::default()
            };
            units.open(cast.colleagues[0].id, caller).await
        } else {
            steps += 1;
            units.step(steps).await
        };
        if let Err(error) = &done {
            units.desks.recover_from(error);
        }
        if done.is_err() || steps > FIRST_STEPS {
            tokio::time::sleep(STEP_EVERY).await;
        }
    }
}

impl Units {
    async fn open(&mut self, colleague: &str, reporter: Reporter) -> anyhow::Result<()> {
        let sample = &self.samples[self.opened % self.samples.len()];
        // Enquiries that are answered at once are the first leads of a satisfaction survey, so they are not left to chance.
        let is_answered =
            sample.order.kind == "enquiry" && self.opened / self.samples.len() % 3 != 2;
        let answer = is_answered.then(|| sample.reply.clone());
        let order = NewOrder { reporter, answer, ..sample.order.clone() };
        let desk = self.desks.of(colleague).await?;
        // A request that times out may still open the order, so the same sample is not sent again.
        self.opened += 1;
        desk.post::<OrderResult>("/api/v1/orders", &order).await?;
        Ok(())
    }

    /// The one whose turn it is takes something from their inbox. Offices have more to do.
    async fn step(&mut self, turn: usize) -> anyhow::Result<()> {
        let setup: OrderSetup =
            self.desks.of(self.cast.colleagues[0].id).await?.get("/api/v1/orders/setup").await?;
        let people =
            setup.units.iter().flat_map(|unit| vec![unit.members().next(); 1 + unit.offices.len()]);
        let people: Vec<&str> = people.flatten().chain([self.cast.colleagues[0].id]).collect();
        let person = people[turn % people.len()];
        let inbox: Page<OrderView> =
            self.desks.of(person).await?.get("/api/v1/orders?tray=inbox&limit=6").await?;
        let chosen = inbox.items.choose(&mut rand::rng()).filter(|_| inbox.items.len() > LEFT);
        let Some(order) = chosen else { return Ok(()) };
        let (desk, path) =
            (self.desks.of(person).await?, format!("/api/v1/orders/{}", order.number));
        let OrderDetail { order, verbs, stages, on_duty, .. } = desk.get(&path).await?;
        let Some(verb) = ONWARD.into_iter().find(|verb| verbs.contains(verb)) else {
            return Ok(());
        };
        let sample = self.samples.iter().find(|sample| sample.order.text == order.text);
        let (verb, text) = if verb == Verb::Sign && rand::random_ratio(1, 8) {
            (Verb::Return, self.cast.says("This is not ours.", "不属于本单位职责。"))
        } else if verb == Verb::Reply {
            (
                verb,
                sample.map_or(self.cast.says("It is taken care of.", "已处理。"), |sample| {
                    &sample.reply
                }),
            )
        } else {
            (verb, "")
        };
        let anybody =
            setup.units.iter().find(|unit| unit.offices.is_empty()).context("there is no unit")?;
        let act = OrderAct {
            verb,
            version: Some(order.version),
            text: text.to_owned(),
            unit: on_duty.or(Some(anybody.id.to_string())),
            stage: stages.first().cloned(),
            score: Some(rand::random_range(2..=5)),
            ..OrderAct::default()
        };
        Ok(desk.post::<OrderResult>(&path, &act).await.map(drop)?)
    }
}
