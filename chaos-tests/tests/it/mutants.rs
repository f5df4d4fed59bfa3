//! Faults that are built in must be caught: else the storms prove nothing. And what catches one
//! must become small enough to be read.
//!
//! What caught one is kept and played first, since a search takes minutes. A kept storm that does
//! not catch its mutant any more, because the centre decides otherwise by now, is searched anew.

use std::path::PathBuf;
use std::sync::Mutex;

use chaos_tests::shrink::{self, Shrunk};
use chaos_tests::{Mutant, Plan, Schedule, replay, secs};

/// Seeds that are tried until one catches the mutant. Most are caught by the first few; that an
/// arrival is committed twice, with its call's whole life in between, takes a rare freeze.
const SEEDS: u64 = 600;

/// Storms that are run to make what catches a mutant smaller.
const RUNS: usize = 250;

/// What is left of a storm of some forty faults and a hundred calls.
const FAULTS_MAX: usize = 6;
const CALLS_MAX: usize = 24;

#[test]
fn every_mutant_is_caught_by_a_schedule_that_becomes_small() {
    let left = Mutex::new(Mutant::ALL.to_vec());
    let wrong = Mutex::new(Vec::new());
    let threads = std::thread::available_parallelism().map_or(1, |n| n.get());
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                while let Some(mutant) = { left.lock().unwrap().pop() } {
                    wrong.lock().unwrap().extend(caught(mutant).err());
                }
            });
        }
    });
    let wrong = wrong.into_inner().unwrap();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

fn caught(mutant: Mutant) -> Result<(), String> {
    let kept = kept(mutant);
    let is_long = std::env::var("TANDEM_SEEDS").is_ok_and(|seeds| seeds.len() > 3);
    if !is_long && std::fs::read_to_string(&kept).is_ok_and(|text| still_catches(mutant, &text)) {
        return Ok(());
    }
    let Some(shrunk) = caught_by(mutant) else {
        return Err(format!("{mutant:?} is not caught"));
    };
    let is_small = is_small(&shrunk);
    let Shrunk { schedule, failure, runs } = shrunk;
    if is_small {
        return std::fs::write(&kept, schedule.to_string()).map_err(|error| error.to_string());
    }
    let left = format!("{} faults and {} calls", schedule.faults(), schedule.calls());
    Err(format!("{mutant:?}: after {runs} runs there are {left}: {}\n{schedule}", failure.why))
}

/// Where the storm is that catches it.
fn kept(mutant: Mutant) -> PathBuf {
    replay::schedules().with_file_name("mutants").join(format!("{mutant:?}.schedule"))
}

/// Whether a kept storm breaks a claim with the fault, and none without it.
fn still_catches(mutant: Mutant, text: &str) -> bool {
    let Ok(schedule) = Schedule::parse(text) else { return false };
    let sound = Schedule { mutant: None, ..schedule.clone() };
    schedule.mutant == Some(mutant)
        && replay::play(&schedule).is_err()
        && replay::play(&sound).is_ok()
}

/// Storms that are made smaller until one is small enough: some hang on the very moment.
const TRIES: usize = 4;

/// What is left of a storm that catches it: the first one that becomes small enough.
fn caught_by(mutant: Mutant) -> Option<Shrunk> {
    let shrunk = (1000..1000 + SEEDS).filter_map(|seed| {
        let busy =
            Plan { callers_per_1000_s: 3_000, fault_every: Some(secs(1)), ..Plan::seeded(seed) };
        let plan = Plan { mutant: Some(mutant), ..busy };
        replay::run(&plan, secs(40)).err()?;
        shrink::storm(&plan, secs(40), RUNS)
    });
    let mut tried = Vec::new();
    for one in shrunk.take(TRIES) {
        tried.push(one);
        if tried.last().is_some_and(is_small) {
            break;
        }
    }
    tried.pop()
}

fn is_small(shrunk: &Shrunk) -> bool {
    shrunk.schedule.faults() <= FAULTS_MAX && shrunk.schedule.calls() <= CALLS_MAX
}
