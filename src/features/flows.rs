//! The manual of flows agrees with the steps of the core and of all features.

use std::collections::BTreeSet;
use std::fs;

use tandem_center::flow::{Flow, HangUpCause};

#[test]
fn every_example_of_the_manual_is_right() {
    let manual = fs::read_to_string("docs/administer/flows.md").unwrap();
    let examples: Vec<&str> = (manual.split("```toml flow\n").skip(1))
        .map(|rest| rest.split("```").next().unwrap())
        .collect();
    assert!(examples.len() >= 12, "{}", examples.len());
    for example in examples {
        let text =
            if example.contains("\nstart = ") { example.to_owned() } else { framed(example) };
        if let Err(errors) = Flow::parse("example", &text) {
            panic!("{text}\n{}", errors.iter().map(|e| format!("{e}\n")).collect::<String>());
        }
    }
}

#[test]
fn the_manual_names_every_step_every_key_and_every_cause() {
    let manual = fs::read_to_string("docs/administer/flows.md").unwrap();
    let unknown = |text: &str| {
        let errors = Flow::parse("x", text).unwrap_err();
        let listed = errors.iter().find(|e| e.message.contains("there is `")).unwrap();
        let names = listed.message.split("there is ").nth(1).unwrap();
        names.split(", ").map(|name| name.trim_matches('`').to_owned()).collect::<Vec<_>>()
    };
    let top = manual.split("\n## Steps").next().unwrap();
    for key in unknown("qqqqqqqqqqqq = 1") {
        assert!(top.contains(&format!("| `{key}` |")), "{key}");
    }
    let kinds = unknown("start = \"a\"\nsteps.a = { do = \"qqqqqqqqqqqq\" }");
    assert_eq!(kinds.len(), 24);
    for kind in kinds {
        let section = manual.split(&format!("\n### `{kind}`\n")).nth(1);
        let section = section.unwrap_or_else(|| panic!("no section of `{kind}`"));
        let section = section.split("\n##").next().unwrap();
        let keys =
            unknown(&format!("start = \"a\"\nsteps.a = {{ do = \"{kind}\", qqqqqqqqqqqq = 1 }}"));
        for key in keys.iter().filter(|key| *key != "do") {
            assert!(section.contains(&format!("`{key}`")), "`{key}` of `{kind}`");
        }
    }
    for (name, cause) in HangUpCause::NAMES {
        let row = format!("| `{name}` | {} | {} |", cause.q850(), cause.sip_status());
        assert!(manual.contains(&row), "{row}");
    }
}

/// A part of a flow, made whole: its steps are reached from a menu, and what they lead to and
/// what they read is there.
fn framed(part: &str) -> String {
    let names: Vec<&str> =
        (part.lines()).filter_map(|line| line.strip_prefix("[steps.")?.strip_suffix(']')).collect();
    let choices: String =
        names.iter().enumerate().map(|(n, name)| format!("{} = \"{name}\", ", n + 1)).collect();
    let mut frame = format!(
        "\n[steps.frame]\ndo = \"answer\"\nnext = \"frame_menu\"\n\n[steps.frame_menu]\ndo = \"menu\"\n\
         choices = {{ {choices} }}\non_failure = \"frame_end\"\n\n[steps.frame_end]\ndo = \"hang_up\"\n"
    );
    let mut variables = String::new();
    let whole = |frame: &str, variables: &str| {
        format!("start = \"frame\"\n\n[variables]\n{variables}\n{part}{frame}")
    };
    let mut made = BTreeSet::new();
    for error in Flow::parse("part", &whole(&frame, &variables)).err().into_iter().flatten() {
        let named = |begin: &str| {
            let rest = error.message.strip_prefix(begin)?;
            rest.split('`').next().map(str::to_owned)
        };
        if let Some(step) = named("there is no step `").filter(|step| made.insert(step.clone())) {
            frame += &format!("\n[steps.{step}]\ndo = \"hang_up\"\n");
        }
        if let Some(name) = named("no step sets variable `").filter(|n| made.insert(n.clone())) {
            variables += &format!("{name} = \"0\"\n");
        }
    }
    whole(&frame, &variables)
}
