//! Storms of faults, one for each seed.

#![allow(clippy::print_stdout, reason = "whoever replays a seed wants to read it")]

use chaos_tests::{Counts, Phones, Plan, Talks, replay, secs};

/// How long each storm lasts.
const STORM: u64 = secs(40);

/// A run has at least so many seeds, and then so many more at a time until every kind of event was frequent enough.
const SEEDS_MIN: u64 = 80;
const SEEDS_MORE: u64 = 10;

/// Where such a run gives up. With `TANDEM_LONG` all of these are played.
const SEEDS_MAX: u64 = 500;

/// `TANDEM_SEEDS` sets an exact number of seeds, and `TANDEM_FIRST_SEED` the first one.
#[test]
fn no_storm_breaks_a_claim() {
    let number = |name| std::env::var(name).ok().and_then(|text| text.parse::<u64>().ok());
    let exact = number("TANDEM_SEEDS").or(std::env::var_os("TANDEM_LONG").map(|_| SEEDS_MAX));
    let first = number("TANDEM_FIRST_SEED").unwrap_or(0);
    let mut seeds = exact.unwrap_or(SEEDS_MIN);
    let mut passed = all_pass(first, first + seeds);
    if exact.is_some() && seeds < SEEDS_MAX {
        return;
    }
    while seeds < SEEDS_MAX && !too_rare(&passed).is_empty() {
        passed.extend(all_pass(first + seeds, first + seeds + SEEDS_MORE));
        seeds += SEEDS_MORE;
    }
    println!("{seeds} seeds");
    assert_eq!(too_rare(&passed), Vec::<&str>::new(), "of {seeds} seeds");
}

/// Plays the seeds from `first` to `end` on all cores.
fn all_pass(first: u64, end: u64) -> Vec<Counts> {
    let threads = std::thread::available_parallelism().map_or(1, |n| n.get() as u64);
    let runs: Vec<_> = std::thread::scope(|scope| {
        let start = |thread: u64| scope.spawn(move || storms(first + thread, threads, end));
        let begun: Vec<_> = (0..threads).map(start).collect();
        begun.into_iter().map(|thread| thread.join().expect("a storm catches its panics")).collect()
    });
    let failures: usize = runs.iter().map(|(_, failures)| failures).sum();
    assert_eq!(failures, 0, "of the seeds {first}..{end}");
    runs.into_iter().flat_map(|(passed, _)| passed).collect()
}

/// The events that these storms had too few of. A storm in which nothing happens proves nothing.
fn too_rare(passed: &[Counts]) -> Vec<&'static str> {
    let seeds = passed.len() as u64;
    let sum = |of: fn(&Counts) -> u64| passed.iter().map(of).sum::<u64>() / seeds;
    let of_ten = |of: fn(&Talks) -> u64| {
        passed.iter().map(|counts| of(&counts.talks) * 10).sum::<u64>() / seeds
    };
    let of_hundred = |of: fn(&Phones) -> u64| {
        passed.iter().map(|counts| of(&counts.phones) * 100).sum::<u64>() / seeds
    };
    let checks = [
        (sum(|counts| counts.calls) >= 15, "calls of a seed"),
        (sum(|counts| counts.answered) >= 5, "answered calls of a seed"),
        (sum(|counts| counts.no_answers) >= 1, "offers of a seed that time out"),
        (sum(|counts| counts.messages * 10) >= 1, "messages of ten seeds"),
        (sum(|counts| counts.crashes) >= 3, "power cuts of a seed"),
        (sum(|counts| counts.freezes) >= 1, "frozen processes of a seed"),
        (sum(|counts| counts.drains * 10) >= 3, "drained nodes of ten seeds"),
        (sum(|counts| counts.suspends * 10) >= 5, "machines of ten seeds that stand still"),
        (sum(|counts| counts.slow_disks * 10) >= 5, "disks of ten seeds that are slow"),
        (sum(|counts| counts.full_disks * 10) >= 5, "disks of ten seeds that are full"),
        (sum(|counts| counts.hanging_disks * 10) >= 2, "disks of ten seeds that hang"),
        (sum(|counts| counts.broken_disks * 10) >= 2, "disks of ten seeds that break"),
        (sum(|counts| counts.clones * 10) >= 3, "clones of ten seeds"),
        (sum(|counts| counts.empty_disks * 10) >= 3, "empty disks of ten seeds"),
        (
            sum(|counts| counts.stopped_impostors * 10) >= 3,
            "impostors of ten seeds that are stopped",
        ),
        (sum(|counts| counts.takeovers) >= 5, "calls of a seed that get another owner"),
        (sum(|counts| counts.replaced * 10) >= 1, "nodes of ten seeds that are lost alone"),
        (sum(|counts| counts.signals) >= 100, "signals of a seed"),
        (sum(|counts| counts.elections) >= 3, "elections of a seed"),
        (sum(|counts| counts.snapshots * 10) >= 1, "snapshots of ten seeds"),
        (sum(|counts| counts.repeated * 10) >= 1, "repeated commands of ten seeds"),
        (sum(|counts| counts.reserves * 10) >= 5, "trunks of ten seeds that stand in"),
        (sum(|counts| counts.brought) >= 2, "calls of a seed that a trunk brings"),
        (sum(|counts| counts.deserted * 100) >= 3, "deserted callers of a hundred seeds"),
        (of_ten(|talks| talks.consultations) >= 30, "somebody is asked in a conversation"),
        (of_ten(|talks| talks.asked) >= 8, "they answer"),
        (of_ten(|talks| talks.conferences) >= 3, "they join"),
        (of_ten(|talks| talks.left) >= 10, "a call is left to them"),
        (of_ten(|talks| talks.transfers) >= 6, "a call is left to a number"),
        (of_ten(|talks| talks.joined) >= 1, "a phone goes from one call into another"),
        (of_ten(|talks| talks.parked) >= 5, "a call is parked"),
        (of_ten(|talks| talks.picked_up) >= 4, "it is picked up"),
        (of_ten(|talks| talks.deflected) >= 7, "a call that rings is sent elsewhere"),
        (of_ten(|talks| talks.supervised) >= 15, "a supervisor is in a conversation"),
        (of_ten(|talks| talks.taken_over) >= 4, "the supervisor takes it over"),
        (of_ten(|talks| talks.moved) >= 5, "one of these gets another owner"),
        (of_hundred(|phones| phones.unreachable) >= 10, "a phone stops responding"),
        (of_hundred(|phones| phones.reconnected) >= 10, "a customer's agent is lost"),
        (of_hundred(|phones| phones.forwarded) >= 10, "a call is forwarded"),
        (of_hundred(|phones| phones.not_forwarded) >= 10, "forwarding is not followed"),
        (of_hundred(|phones| phones.voicemails) >= 3, "a message is left for a person"),
        (of_hundred(|phones| phones.codes) >= 10, "a code is dialled"),
        (of_hundred(|phones| phones.picked_up) >= 10, "a code picks up a call"),
        (of_hundred(|phones| phones.mobiles) >= 5, "a mobile phone takes a call"),
        (of_hundred(|phones| phones.trunk_transfers) >= 3, "a trunk transfers"),
        (of_hundred(|phones| phones.moved) >= 5, "such a call gets another owner"),
    ];
    checks.into_iter().filter_map(|(holds, what)| (!holds).then_some(what)).collect()
}

/// Every `step`th seed from `first` to `end`.
fn storms(first: u64, step: u64, end: u64) -> (Vec<Counts>, usize) {
    let (mut passed, mut failures) = (Vec::new(), 0);
    for seed in (first..end).step_by(step as usize) {
        let plan = Plan::seeded(seed);
        match replay::run(&plan, STORM) {
            Ok(run) => passed.push(run.counts),
            Err(failure) => {
                println!("{}\n", replay::describe(&plan, STORM, &failure));
                failures += 1;
            }
        }
    }
    (passed, failures)
}

/// `TANDEM_SEED=42 cargo test -p chaos-tests replay -- --nocapture`
#[test]
fn replay() {
    let seed = std::env::var("TANDEM_SEED").ok().and_then(|text| text.parse().ok());
    let plan = Plan::seeded(seed.unwrap_or(1));
    let (path, result) = replay::explain(&plan, STORM).unwrap();
    println!("{}: {result:#?}", path.display());
    assert!(result.is_ok());
}
