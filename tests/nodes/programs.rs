//! What was written against release 1.0.0 or a later one works with this one: its configurations are accepted, and every path,
//! method and field of its interfaces is still there, with a type that holds what it held.
//!
//! `tests/released/*/programs` has them as they were released.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::support;

const RELEASED: [&str; 1] = ["tests/released/6/programs"];

/// The distinct lines of a list in all releases.
fn listed(name: &str) -> BTreeSet<String> {
    let texts =
        RELEASED.iter().map(|folder| fs::read_to_string(Path::new(folder).join(name)).unwrap());
    texts.flat_map(|text| text.lines().map(str::to_owned).collect::<Vec<_>>()).collect()
}

#[test]
fn released_configurations_are_accepted() {
    let files = RELEASED.map(|folder| configurations(&Path::new(folder).join("config"))).concat();
    assert!(files.len() >= 16, "{files:?}");
    for file in files {
        let output = Command::new(support::program())
            .args(["ctl", "check-config"])
            .arg(&file)
            .output()
            .unwrap();
        let said = [output.stdout, output.stderr].concat();
        assert!(output.status.success(), "{}: {}", file.display(), String::from_utf8_lossy(&said));
    }
}

#[test]
fn released_keys_of_the_configuration_are_still_there() {
    for released in RELEASED {
        let [before, now] =
            [released, "docs"].map(|folder| read(folder, "configuration.schema.json"));
        let mut judge = Judge { before: &before, now: &now, way: Way::Sent, under_way: Vec::new() };
        assert_eq!(judge.lost("", &before, &now), [""; 0]);
    }
}

/// A line of `commands.txt` is a command, what it needs, and its flags, with `;` between them.
#[test]
fn released_commands_have_their_flags_and_need_nothing_more() {
    let released = listed("commands.txt");
    assert!(released.len() > 80);
    for line in released {
        let parts: Vec<Vec<_>> =
            line.split(';').map(|part| part.split_whitespace().collect()).collect();
        let [command, needed, flags] = &parts[..] else { panic!("{line}") };
        let help = Command::new(support::program()).args(&command[1..]).arg("-h").output().unwrap();
        assert!(help.status.success(), "{command:?} is gone");
        let help = String::from_utf8(help.stdout).unwrap();
        let usage = help.lines().find(|line| line.starts_with("Usage:")).unwrap();
        let needs = usage.split(' ').filter(|word| word.starts_with(['<', '-']));
        assert!(needs.count() <= needed.len(), "{usage}, and it was {needed:?}");
        let options = help.lines().map(str::trim).filter(|line| line.starts_with('-'));
        let has: Vec<_> = options.flat_map(|line| line.split([' ', ',']).take(3)).collect();
        let gone: Vec<_> = flags.iter().filter(|flag| !has.contains(flag)).collect();
        assert!(gone.is_empty(), "{command:?} has no {gone:?}");
    }
}

/// A line of `flags.txt` is a command, or a command and one of its flags.
#[test]
fn released_commands_and_flags_are_still_there() {
    let mut help = String::new();
    for line in listed("flags.txt") {
        if let Some((_, flag)) = line.split_once(" --") {
            assert!(help.split([' ', ',', '\n']).any(|word| word == format!("--{flag}")), "{line}");
        } else {
            let mut command = Command::new(support::program());
            let output = command.args(line.split(' ').skip(1)).arg("-h").output().unwrap();
            assert!(output.status.success(), "{line} is gone");
            help = String::from_utf8(output.stdout).unwrap();
        }
    }
}

#[test]
fn the_typescript_client_exports_what_it_did() {
    let read = |name| fs::read_to_string(format!("web/client/src/{name}.ts")).unwrap();
    let source = ["client", "http", "protocol"].map(read).concat();
    let exported = source
        .lines()
        .filter_map(|line| line.strip_prefix("export ")?.split([' ', '(', '<']).nth(1));
    let exported: Vec<_> = exported.collect();
    let mut released = listed("typescript-exports.txt");
    for description in RELEASED.map(|folder| self::read(folder, "openapi.json")) {
        released.retain(|name| !is_old_alias(&description["components"]["schemas"][name]));
    }
    let gone: Vec<_> =
        released.iter().map(String::as_str).filter(|name| !exported.contains(name)).collect();
    assert_eq!(gone, [""; 0]);
}

#[test]
fn released_requests_and_answers_are_still_there() {
    RELEASED.into_iter().for_each(requests_and_answers_are_still_there);
}

fn requests_and_answers_are_still_there(released: &str) {
    let (before, now) = (read(released, "openapi.json"), read("docs", "openapi.json"));
    let mut lost = Vec::new();
    for (path, methods) in before["paths"].as_object().unwrap() {
        for (method, old) in methods.as_object().unwrap() {
            let at = format!("{method} {path}");
            let Some(new) = now["paths"].get(path).and_then(|path| path.get(method)) else {
                lost.push(format!("{at} is gone"));
                continue;
            };
            let mut judge = |way, part: &str, old: &Value, new: &Value| {
                let mut judge = Judge { before: &before, now: &now, way, under_way: Vec::new() };
                lost.extend(judge.lost(&format!("{at} {part}"), old, new));
            };
            let schema = "/content/application~1json/schema";
            if let Some(old) = old.pointer(&format!("/requestBody{schema}")) {
                let new = new.pointer(&format!("/requestBody{schema}")).unwrap_or(&Value::Null);
                judge(Way::Sent, "takes", old, new);
            }
            if let Some(old) = old.pointer(&format!("/responses/200{schema}")) {
                let new = new.pointer(&format!("/responses/200{schema}")).unwrap_or(&Value::Null);
                judge(Way::Given, "gives", old, new);
            }
            let was_needed = needed(old);
            for name in needed(new).iter().filter(|name| !was_needed.contains(name)) {
                judge(Way::Sent, &format!("without {name}"), old, &Value::Null);
            }
            for old in old["parameters"].as_array().into_iter().flatten() {
                let is_it = |new: &&Value| new["name"] == old["name"] && new["in"] == old["in"];
                let new = new["parameters"].as_array().and_then(|all| all.iter().find(is_it));
                let new = new.map_or(&Value::Null, |new| &new["schema"]);
                judge(Way::Sent, &old["name"].to_string(), &old["schema"], new);
            }
        }
    }
    assert!(lost.is_empty(), "{lost:#?}");
}

/// A schema is named after its Rust type. `#[schemars(rename = "…")]` keeps the name when the type gets another.
#[test]
fn released_schemas_keep_their_names_and_their_meaning() {
    RELEASED.into_iter().for_each(schemas_are_kept);
}

fn schemas_are_kept(released: &str) {
    let mut lost = Vec::new();
    for (file, place) in [("openapi.json", "/components/schemas"), ("cti-schema.json", "/$defs")] {
        let (before, now) = (read(released, file), read("docs", file));
        let schemas = before.pointer(place).unwrap().as_object().unwrap();
        for (name, old) in schemas.iter().filter(|(_, old)| !is_old_alias(old)) {
            let new = now.pointer(&format!("{place}/{name}")).unwrap_or(&Value::Null);
            let mut judge =
                Judge { before: &before, now: &now, way: Way::Given, under_way: Vec::new() };
            lost.extend(judge.lost(&format!("{file}: {name}"), old, followed(&now, new)));
        }
    }
    assert!(lost.is_empty(), "{lost:#?}");
}

#[test]
fn released_frames_are_still_there() {
    let mut lost = Vec::new();
    for released in RELEASED {
        let (before, now) = (read(released, "cti-schema.json"), read("docs", "cti-schema.json"));
        for (frame, way) in [("ClientFrame", Way::Sent), ("ServerFrame", Way::Given)] {
            let mut judge = Judge { before: &before, now: &now, way, under_way: Vec::new() };
            lost.extend(judge.lost(frame, &before["$defs"][frame], &now["$defs"][frame]));
        }
    }
    assert!(lost.is_empty(), "{lost:#?}");
}

#[test]
fn what_is_gone_or_new_and_needed_is_noticed() {
    let lost = |way, before: &str, now: &str| {
        let parse = |text| serde_json::from_str::<Value>(text).unwrap();
        let (before, now) = (parse(before), parse(now));
        let mut judge = Judge { before: &before, now: &now, way, under_way: Vec::new() };
        judge.lost("", &before, &now).len()
    };
    let a = r#"{"type": "object", "properties": {"a": {"type": "integer"}}, "required": ["a"]}"#;
    let needs_b = a.replace(r#"["a"]"#, r#"["a", "b"]"#);
    let nullable = a.replace(r#""integer""#, r#"["integer", "null"]"#);
    assert_eq!(lost(Way::Sent, a, a), 0);
    assert_eq!(lost(Way::Sent, a, &nullable), 0);
    assert_eq!(lost(Way::Sent, a, &needs_b), 1);
    assert_eq!(lost(Way::Given, a, &needs_b), 0);
    assert_eq!(lost(Way::Given, a, r#"{"type": "object"}"#), 1);
    assert_eq!(lost(Way::Given, a, &a.replace("integer", "string")), 1);
    let (both, one) = (r#"{"enum": ["a", "b"]}"#, r#"{"enum": ["b"]}"#);
    assert_eq!((lost(Way::Sent, both, one), lost(Way::Sent, one, both)), (1, 0));
    let choices = format!(r#"{{"oneOf": [{a}, {one}]}}"#);
    assert_eq!((lost(Way::Sent, &choices, a), lost(Way::Sent, a, &choices)), (1, 0));
}

/// Release 1.0.0 had 28 second names, `Page` to `Page28`, for programs that are older than it. No route used them.
fn is_old_alias(schema: &Value) -> bool {
    schema["description"].as_str().is_some_and(|text| text.starts_with("The old name of `PageOf"))
}

/// The parameters without which a request is refused.
fn needed(operation: &Value) -> Vec<&Value> {
    let all = list(&operation["parameters"]).into_iter();
    all.filter(|one| one["required"] == true).map(|one| &one["name"]).collect()
}

fn read(folder: &str, name: &str) -> Value {
    serde_json::from_str(&fs::read_to_string(Path::new(folder).join(name)).unwrap()).unwrap()
}

/// The files of nodes: no flows, calling rules or parts of the built-in demo.
fn configurations(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir()
            && !["flows", "calling-rules", "demo"].iter().any(|name| path.ends_with(name))
        {
            files.extend(configurations(&path));
        } else if path.extension().is_some_and(|ending| ending == "toml") {
            files.push(path);
        }
    }
    files
}

/// Who writes a value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Way {
    /// The program: it knows no field that is needed since.
    Sent,
    /// The node: the program passes over what is new.
    Given,
}

/// Compares a schema with what became of it.
struct Judge<'a> {
    before: &'a Value,
    now: &'a Value,
    way: Way,
    /// Schemas contain themselves: these pairs are being compared further up.
    under_way: Vec<(&'a str, &'a str)>,
}

impl<'a> Judge<'a> {
    /// What a program would miss.
    fn lost(&mut self, at: &str, before: &'a Value, now: &'a Value) -> Vec<String> {
        let names = (name(before), name(now));
        if names != ("", "") {
            if self.under_way.contains(&names) {
                return Vec::new();
            }
            self.under_way.push(names);
            let (old, new) = (followed(self.before, before), followed(self.now, now));
            let mut lost = self.lost(at, old, new);
            self.under_way.pop();
            // Fields may stand beside the name, as what tells one frame from another.
            if before["properties"].is_object() {
                lost.extend(self.lost_fields(at, before, now));
            }
            return lost;
        }
        let (old, new) = (choices(before), choices(now));
        let mut lost = Vec::new();
        if old.is_some() || new.is_some() {
            let new = new.unwrap_or_else(|| vec![now]);
            for old in old.unwrap_or_else(|| vec![before]) {
                let all = new.iter().map(|new| self.lost(at, old, new));
                // The nearest one says best what is missing.
                lost.extend(all.min_by_key(Vec::len).unwrap_or_default());
            }
            if choices(before).is_none() || choices(now).is_none() {
                return lost;
            }
        }
        lost.extend(self.lost_fields(at, before, now));
        lost
    }

    fn lost_fields(&mut self, at: &str, before: &'a Value, now: &'a Value) -> Vec<String> {
        let mut lost = self.lost_here(at, before, now);
        for (key, old) in before["properties"].as_object().into_iter().flatten() {
            match now["properties"].get(key) {
                Some(new) => lost.extend(self.lost(&format!("{at}.{key}"), old, new)),
                None => lost.push(format!("{at}.{key} is gone")),
            }
        }
        for key in ["items", "additionalProperties"] {
            if before[key].is_object() && now[key].is_object() {
                lost.extend(self.lost(&format!("{at}.{key}"), &before[key], &now[key]));
            }
        }
        lost
    }

    /// Apart from what is within.
    fn lost_here(&self, at: &str, before: &Value, now: &Value) -> Vec<String> {
        let mut lost = Vec::new();
        if now.is_null() {
            return vec![format!("{at} is gone")];
        }
        let (old, new) = (list(&before["type"]), list(&now["type"]));
        let is_kept = |one: &&Value| {
            new.contains(one) || **one == "integer" && new.iter().any(|new| *new == "number")
        };
        if !new.is_empty() && !old.iter().all(is_kept) {
            lost.push(format!("{at} was {old:?} and is {new:?}"));
        }
        let (old, new) = (values_of(before), values_of(now));
        if !new.is_empty() && (old.is_empty() || !old.iter().all(|value| new.contains(value))) {
            lost.push(format!("{at} could be {old:?} and can be {new:?}"));
        }
        let needed = list(&before["required"]);
        for key in list(&now["required"]) {
            if self.way == Way::Sent && !needed.contains(&key) {
                lost.push(format!("{at} needs {key}"));
            }
        }
        lost
    }
}

fn name(of: &Value) -> &str {
    of["$ref"].as_str().unwrap_or_default()
}

/// The schema itself, where there is its name.
fn followed<'a>(document: &'a Value, schema: &'a Value) -> &'a Value {
    match name(schema).strip_prefix('#') {
        Some(path) => document.pointer(path).unwrap(),
        None => schema,
    }
}

fn choices(of: &Value) -> Option<Vec<&Value>> {
    let all = of["oneOf"].as_array().or(of["anyOf"].as_array())?;
    Some(all.iter().collect())
}

fn values_of(of: &Value) -> Vec<&Value> {
    [list(&of["enum"]), list(&of["const"])].concat()
}

/// One or several.
fn list(of: &Value) -> Vec<&Value> {
    match of.as_array() {
        Some(all) => all.iter().collect(),
        None if of.is_null() => Vec::new(),
        None => vec![of],
    }
}
