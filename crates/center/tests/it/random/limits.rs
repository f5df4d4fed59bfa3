//! The same random commands under tight call limits: no leg to a trunk escapes the meters, and a call can be cut in any phase.

use tandem_center::fraud::{FraudCommand, Limit, Scope};
use tandem_center::{Command, Role};

use super::World;

#[test]
fn every_answered_leg_to_a_trunk_is_metered() {
    let seeds = std::env::var("SEEDS").map_or(4, |seeds| seeds.parse().unwrap());
    let mut metered = 0;
    for seed in 0..seeds {
        let mut world = World::with_phones(seed);
        for step in 0..1_000 {
            if step % 40 == 0 {
                let scope = *world.dice.pick(&[Scope::Agent, Scope::Flow, Scope::Trunk]);
                let minutes = Some(if world.dice.one_in(3) { 0 } else { 100 });
                let limits = [(scope.account(""), Limit { minutes, ..Limit::default() })].into();
                world.apply(Command::Fraud(FraudCommand::SetLimits(limits)));
                world.apply(Command::Tick);
                world.check();
            }
            let command = world.any_command_with_phones();
            world.apply(command);
            world.now = world.now.plus_ms(world.dice.below(600));
            let legs = world.center.calls().flat_map(|call| call.legs.values());
            let answered = legs.filter(|leg| {
                leg.state.is_answered()
                    && (leg.trunk().is_some() || matches!(leg.role, Role::Trunk(_)))
            });
            let meters = world.center.meters(world.now);
            let of_trunks =
                meters.filter(|(of, _)| of.scope == Scope::Trunk && !of.name.contains(':'));
            let running: u32 = of_trunks.map(|(_, meter)| meter.running).sum();
            assert_eq!(running as usize, answered.count(), "seed {seed}, step {step}");
            metered += running;
        }
    }
    assert!(metered > 0);
}
