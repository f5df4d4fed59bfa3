//! A declared section behaves like those of the core.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::Deserialize;
use tandem_center::objects::ObjectKey;

use super::*;
use crate::config::types::{HttpUrl, Name};
use crate::config::{objects, published, references};

/// The section of a feature. Other tests of this crate use it too.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Partner {
    id: Name,
    queue: Option<Name>,
    webhook: Option<HttpUrl>,
    #[serde(skip_serializing)]
    secret: Option<Secret>,
    secret_file: Option<PathBuf>,
}

impl Setting for Partner {
    const SECTION: Section = Section {
        secrets: &["secret"],
        references: &[("queue", "queue")],
        new_keys: &[("queue", 7)],
        ..Section::new("partner", Form::Objects, "Partners.")
    };

    fn check(all: &[Self], config: &Config, checker: &mut Checker<'_>) {
        for (at, queue) in
            all.iter().enumerate().filter_map(|(at, of)| Some((at, of.queue.as_ref()?)))
        {
            checker.queue_exists(("partner", Some(at), "queue"), queue, config);
        }
    }

    fn id(&self) -> Option<&str> {
        Some(self.id.as_str())
    }

    fn secret(&mut self) -> Option<(&mut Option<Secret>, Option<&Path>)> {
        Some((&mut self.secret, self.secret_file.as_deref()))
    }
}

crate::settings!(Partner);

#[test]
fn problems_of_a_declared_section_have_their_lines() {
    for (more, said) in [
        ("queu = 'a'", "3:1: unknown key `queu` in [partner]; the nearest valid key is `queue`"),
        ("webhook = 'x'", "3:11: \"x\" is no address"),
        ("queue = 'a'", "3:9: there is no queue a"),
        ("[[partner]]\nid = 'p'", "4:6: id \"p\" exists already"),
    ] {
        let wrong =
            Config::parse(&format!("[[partner]]\nid = 'p'\n{more}"), "t".as_ref()).unwrap_err();
        assert!(wrong.to_string().contains(said), "{wrong}");
    }
}

#[test]
fn its_secret_comes_from_a_file_and_is_published_but_not_shown() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("key"), "hunter2\n").unwrap();
    let text = "[[partner]]\nid = 'p'\nsecret_file = 'key'";
    let text = Config::parse(text, &folder.path().join("node.toml")).unwrap().to_publish();
    let config = Config::default().with_published(&text).unwrap();
    assert_eq!(config.find::<Partner>("p").unwrap().secret.as_ref().unwrap().reveal(), "hunter2");
    assert!(!published::shown(&text).contains("hunter2"));
}

#[test]
fn its_entries_are_objects_that_change_one_by_one_and_refer_to_others() {
    let text = |second: &str| {
        format!("[[queue]]\nid = 'q'\n[[partner]]\nid = 'a'\nqueue = 'q'\n[[partner]]\n{second}")
    };
    let (none, flows) = (Objects::new(), BTreeMap::new());
    let before = objects::imported(&none, &text("id = 'b'"), &flows);
    let after = objects::imported(&before, &text("id = 'c'\nwebhook = 'http://c'"), &flows);
    let config = Config::default().with_objects(&none, &before, true).unwrap();
    let config = config.with_objects(&before, &after, true).unwrap();
    assert_eq!(config.ids("partner"), ["a", "c"]);
    assert_eq!(config.all::<Partner>()[1].webhook.as_ref().unwrap().as_str(), "http://c");
    let [used] = &references::uses(&after, &ObjectKey::new("queue", "q"))[..] else { panic!() };
    assert_eq!([&used.kind, &used.id, &used.key], ["partner", "a", "queue"]);
}

#[test]
fn its_keys_and_values_count_in_what_a_text_means() {
    let meaning = |more: &str| Config::meaning(&format!("[[partner]]\nid = 'p'\n{more}")).unwrap();
    assert_eq!(meaning(""), meaning("# A comment."));
    assert_ne!(meaning(""), meaning("queue = 'q'"));
    let kind = objects::Kind::named("partner").unwrap();
    assert_eq!(["queue", "queu"].map(|key| kind.has_key(key)), [true, false]);
}

#[test]
fn a_declared_new_key_waits_for_its_version() {
    let unknown = |version, text| crate::config::new_keys::unknown_to(version, text);
    let text = "partner = [{ id = 'a', queue = 'q' }]";
    assert_eq!((unknown(6, text), unknown(7, text)), (vec!["partner.queue".to_owned()], vec![]));
    assert_eq!(unknown(6, "partner = [{ id = 'a' }]"), [""; 0]);
}
