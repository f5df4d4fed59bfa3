//! The spoken menus of the released solutions, with typed text in place of recognition.

// It brings the steps `customer`, `order` and `notify` of the solutions' flows.
use tandem_center::flow::{self, Context, Next};
use tandem_sales as _;

use super::*;

const CAR: &str = include_str!("../../../../../tests/released/5/flows/car-main.toml");
const CAR_ZH: &str = include_str!("../../../../../tests/released/5/flows/car-chinese.toml");
const ETC: &str = include_str!("../../../../../tests/released/5/flows/etc-main.toml");
const HOTLINE: &str = include_str!("../../../../../tests/released/5/flows/hotline-main.toml");

/// Where a caller is who says these things from a step on, and then lets all announcements pass.
fn after(flow: &Flow, step: &str, texts: &[&str]) -> String {
    let mut variables = Variables::default();
    let context = Context { open: &|_| true, rated: &mut vec![], warnings: None };
    let mut next = flow::go_to(flow, (step.into(), true), &mut variables, context);
    let mut texts = texts.iter();
    while let Next::Act(position, action) = next {
        let action = flow.safeguarded(&position, action, &variables);
        let input = if let Some(text) = texts.next() {
            TrialInput::Said { text: (*text).to_owned() }
        } else if let Action::Play { .. } = action.clone().without_speech() {
            TrialInput::Listened
        } else {
            return position.step.to_string();
        };
        let context = Context { open: &|_| true, rated: &mut vec![], warnings: None };
        next = flow::resume(flow, &position, result(input, &action, None), &mut variables, context);
    }
    if matches!(next, Next::Enqueue { .. }) { "queued" } else { "ended" }.to_owned()
}

#[test]
fn a_request_for_a_person_or_an_ambulance_works_at_every_prompt() {
    for text in [CAR, CAR_ZH, ETC, HOTLINE] {
        let flow = Flow::parse("test", text).unwrap();
        for (name, step) in &flow.steps {
            use flow::Step::{Collect, Menu, Play};
            let name = name.to_string();
            if !matches!(step, Menu(_) | Collect(_) | Play { barge_in: true, .. }) {
                continue;
            }
            for said in [
                "别说了赶紧给我转人工",
                "出车祸了，快叫救护车",
                "Stop talking and let me speak with somebody",
                "I crashed, I need an ambulance",
            ] {
                assert_eq!(after(&flow, &name, &[said]), "queued", "{name}: {said}");
            }
        }
    }
}

#[test]
fn three_misses_lead_to_a_person_from_every_menu() {
    for text in [CAR, CAR_ZH, ETC, HOTLINE] {
        let flow = Flow::parse("test", text).unwrap();
        for (name, step) in &flow.steps {
            let flow::Step::Menu(menu) = step else { continue };
            // Some of them fall back to the main menu, which has its own three attempts.
            let misses = if &*menu.listen.on_failure == "menu" { 6 } else { 3 };
            assert_eq!(after(&flow, name, &vec!["bananas"; misses]), "queued", "{name}");
        }
    }
}
