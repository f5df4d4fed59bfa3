//! What the pacer proposes in single situations, and the reason that it gives when it proposes nothing.

use tandem_center::Command;
use tandem_center::dialer::{DialerCommand, Limits, Taker, Terms};
use tandem_dialer::simulation::{
    Customer, Customers, DAY_MS, List, NODES, Records, Response, World, terms,
};
use tandem_dialer::{Pace, Pacer, Plan, Wait};

/// Every customer answers after ten seconds and talks for a minute.
fn world(agents: u32, terms: Terms) -> World {
    let response = Response::Person { talk_ms: 60_000, wrap_up_ms: 0 };
    let customers = Customers::new(vec![Customer { ring_ms: 10_000, response }]).expect("a person");
    let mut world = World::new(agents, customers, 1);
    world.apply(Command::Dialer(DialerCommand::SetTerms { campaign: 0, terms: Box::new(terms) }));
    world
}

fn plan(world: &World, pace: Pace, reserve: u32) -> Plan {
    Pacer::default().plan(&world.center, world.now, 0, pace, reserve)
}

fn dial(world: &mut World, takers: Vec<Taker>) {
    let rules = |_| (true, (0, DAY_MS));
    let list = List {
        campaigns: 1,
        leads_per_number: 1,
        retry_ms: None,
        rules,
        limits: Limits::default(),
    };
    let mut records = Records::new(list, NODES[0]);
    records.follow(world.advance(0), 0);
    let batch = records.batch(world.now, 0, takers, || false);
    world.apply(Command::Dialer(DialerCommand::Dial(Box::new(batch))));
}

#[test]
fn without_a_budget_every_pace_puts_an_agent_on_the_line() {
    let world = world(5, terms());
    for pace in [
        Pace::Progressive,
        Pace::Power { ratio: 3.0 },
        Pace::Power { ratio: f64::NAN },
        Pace::Predictive,
    ] {
        let takers = plan(&world, pace, 2).takers;
        assert_eq!(takers.len(), 3, "{pace:?}");
        assert!(takers.iter().all(|taker| matches!(taker, Taker::Ready(_))), "{pace:?}");
    }
}

#[test]
fn power_keeps_its_ratio_of_calls_ringing() {
    let (mut world, pace) =
        (world(4, Terms { abandon_limit: 10_000, ..terms() }), Pace::Power { ratio: 2.5 });
    let takers = plan(&world, pace, 0).takers;
    assert_eq!(takers, vec![Taker::Queue; 10]);
    dial(&mut world, takers);
    assert_eq!(plan(&world, pace, 0).wait, Some(Wait::EnoughRinging));
}

#[test]
fn an_empty_plan_says_why() {
    let why = |world: &World, reserve| plan(world, Pace::Progressive, reserve).wait;
    assert_eq!(why(&world(0, terms()), 0), Some(Wait::NoAgents));
    assert_eq!(why(&world(2, terms()), 2), Some(Wait::Inbound));
    for (lines_max, calls, wait) in [(1, 1, Wait::LinesFull), (0, 2, Wait::AgentsBusy)] {
        let mut world = world(2, Terms { lines_max, ..terms() });
        let takers = plan(&world, Pace::Progressive, 0).takers;
        assert_eq!(takers.len(), calls);
        dial(&mut world, takers);
        world.advance(20_000);
        assert_eq!(why(&world, 0), Some(wait));
    }
}
