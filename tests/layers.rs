//! Which crates may use which. These rules keep builds short: a change rebuilds every crate that uses the changed one.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should end")]

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use serde_json::Value;

/// What runs a node. Features stand beside these, and know only `host` and `api`.
const RUNTIME: [&str; 5] = ["node", "webrtc", "http", "channels", "drill"];

#[test]
fn no_feature_is_built_on_the_runtime() {
    let workspace = Workspace::read();
    assert!(workspace.features.len() > 10, "{:?}", workspace.features);
    for runtime in RUNTIME {
        let users = workspace.rebuilt_by(runtime);
        let features = Vec::from_iter(users.intersection(&workspace.features));
        assert!(features.is_empty(), "{features:?} use `{runtime}`: use `host` and `api` instead");
    }
}

#[test]
fn only_the_program_and_its_drills_know_features() {
    let workspace = Workspace::read();
    for feature in &workspace.features {
        let users = &workspace.rebuilt_by(feature) - &workspace.features;
        let others = &users - &names(["drill", "tandem"]);
        assert!(others.is_empty(), "{others:?} use the feature `{feature}`");
    }
}

#[test]
fn a_change_in_the_actors_or_in_a_channel_rebuilds_few_crates() {
    let workspace = Workspace::read();
    assert_eq!(workspace.rebuilt_by("node"), names(["node", "webrtc", "http", "drill", "tandem"]));
    assert_eq!(workspace.rebuilt_by("channels"), names(["channels", "tandem"]));
    let users = &workspace.rebuilt_by("channel-settings") - &workspace.features;
    assert_eq!(users, names(["channel-settings", "channels", "drill", "tandem"]));
}

/// Our crates, by their names without `tandem-`.
struct Workspace {
    /// Without what only their tests use.
    dependencies: BTreeMap<String, Vec<String>>,
    features: BTreeSet<String>,
}

impl Workspace {
    fn read() -> Self {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["metadata", "--no-deps", "--offline", "--format-version", "1"]);
        let output = cargo.current_dir(env!("CARGO_MANIFEST_DIR")).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let metadata: Value = serde_json::from_slice(&output.stdout).unwrap();
        let name = |of: &Value| of["name"].as_str().unwrap().replace("tandem-", "");
        let mut workspace = Self { dependencies: BTreeMap::new(), features: BTreeSet::new() };
        for package in metadata["packages"].as_array().unwrap() {
            let all = package["dependencies"].as_array().unwrap().iter();
            let ours = all.filter(|of| of["path"].is_string() && of["kind"] != "dev");
            workspace.dependencies.insert(name(package), ours.map(name).collect());
            if package["manifest_path"].as_str().unwrap().contains("/crates/features/") {
                workspace.features.insert(name(package));
            }
        }
        workspace
    }

    /// A crate, and all that use it directly or through others.
    fn rebuilt_by(&self, changed: &str) -> BTreeSet<String> {
        assert!(self.dependencies.contains_key(changed), "there is no crate {changed}");
        let (mut rebuilt, mut next) = (BTreeSet::new(), vec![changed.to_owned()]);
        while let Some(name) = next.pop() {
            if rebuilt.insert(name.clone()) {
                let users = self.dependencies.iter().filter(|(_, used)| used.contains(&name));
                next.extend(users.map(|(user, _)| user.clone()));
            }
        }
        rebuilt
    }
}

fn names<const N: usize>(names: [&str; N]) -> BTreeSet<String> {
    names.map(str::to_owned).into()
}
