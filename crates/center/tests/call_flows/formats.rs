//! The legacy and the tagged format hold the same. Every call flow runs these checks on its commands and states.

use std::collections::BTreeMap;

use tandem_center::directory::Role;
use tandem_center::entry::{Care, Entry};
use tandem_center::trunk::Registered;
use tandem_center::trunk_status::TrunkReport;
use tandem_center::version::{NEWEST, Reads};
use tandem_center::{Center, Command, CommandId, NodeId, Wire};

use crate::script::{NODE, Script, directory};

/// Longer flows only repeat themselves, to reach a limit.
const CHECKED_COMMANDS: u64 = 60;

pub(crate) fn check_command(command: &Command) {
    let bytes = command.encode(NEWEST).expect("the newest version has every command");
    assert_eq!(Command::decode(&bytes).as_ref(), Ok(command));
}

/// The state opens whole from its cache, both as it is and after an upgrade at this point.
pub(crate) fn check_state(center: &Center) {
    if center.index() > CHECKED_COMMANDS {
        return;
    }
    let (mut center, node) = (center.clone(), NodeId(99));
    let mut cache = BTreeMap::from_iter(center.changed(&center.everything()));
    for command in [
        Command::Reads { node, reads: Reads::HERE, witness: true },
        Command::Agree { version: NEWEST, nodes: vec![node] },
    ] {
        let outcome = center.apply(center.index() + 1, center.at(), command).expect("it is taken");
        cache.extend(center.changed(&outcome.touched));
        let pairs = cache.iter().filter_map(|(key, value)| Some((key, value.as_ref()?)));
        let loaded = Center::from_pairs(pairs).expect("its own state");
        assert_eq!(Vec::from_iter(loaded.calls()), Vec::from_iter(center.calls()));
        assert_eq!(loaded.directory(), center.directory());
        assert_eq!(loaded.state_hash(), center.state_hash());
    }
    assert_eq!(center.version(), NEWEST);
}

#[test]
fn a_trunk_has_one_key_from_version_6_on() {
    for (version, wanted) in [(5, &b"kKS"[..]), (6, b"k")] {
        let (mut script, trunk) = (Script::of_version(version, directory()), || "carrier".into());
        script.gives(Command::TrunkSeen { node: NODE, trunk: trunk(), reached: false });
        script.gives(Command::TrunkRegistered {
            node: NODE,
            trunk: trunk(),
            registered: Registered::Yes,
        });
        script.gives(Command::TrunkReport { trunk: trunk(), report: TrunkReport::error("503") });
        let pairs = script.center.changed(&script.last.touched).into_iter();
        let tags = pairs
            .filter(|(key, value)| key.ends_with(b"carrier") && value.is_some())
            .map(|(key, _)| key[0]);
        assert_eq!(Vec::from_iter(tags), wanted);
    }
}

#[test]
fn only_version_5_has_the_role_and_the_key_in_the_subject() {
    let entry = |subject: &str| {
        Entry::new(
            None,
            CommandId::parse("1").unwrap(),
            Care::Once,
            subject.into(),
            Wire::default(),
        )
    };
    for (role_max, key, subject) in [
        (Some(Role::Agent), None, "orders agent"),
        (None, Some("our crm"), "orders key=our crm"),
        (Some(Role::Handler), Some("a key=b"), "orders handler key=a key=b"),
    ] {
        let command = Command::Entry(Box::new(Entry {
            role_max,
            api_key: key.map(Into::into),
            ..entry("orders")
        }));
        let released =
            postcard::serialize_with_flavor(&Command::Entry(Box::new(entry(subject))), vec![5])
                .unwrap();
        assert_eq!(command.encode(5).as_ref(), Ok(&released));
        assert_eq!(Command::decode(&released).as_ref(), Ok(&command));
        assert!(command.encode(4).is_err());
        assert!(!String::from_utf8_lossy(&command.encode(6).unwrap()).contains(subject));
        check_command(&command);
    }
}
