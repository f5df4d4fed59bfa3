//! Administrators publish configurations, while nodes propose what their files say.

use tandem_center::directory::{AnswersOn, Role};
use tandem_center::publication::Written;
use tandem_center::{Center, Command, Directory, Index, Record, Rejected, Reply, TextPublication};

use crate::script::{Script, agent, directory, person};

/// With an administrator, and one agent more for each name.
fn staffed(names: &[&str]) -> Directory {
    let mut directory = directory();
    let boss = person(AnswersOn::Desk, &[]);
    directory.agents.insert(
        agent("boss"),
        tandem_center::directory::AgentConfig { role: Role::Administrator, ..boss },
    );
    for name in names {
        directory.agents.insert(agent(name), person(AnswersOn::Desk, &["sales"]));
    }
    directory
}

fn publishes(
    script: &mut Script,
    (who, over): (&str, Index),
    text: &str,
    directory: Directory,
) -> Result<Reply, Rejected> {
    let command = script.next_command();
    script.tries(Command::Publish(Box::new(TextPublication {
        agent: agent(who),
        command,
        over,
        text: Written(text.into()),
        note: "a new colleague".into(),
        directory,
    })))
}

#[test]
fn what_is_published_holds_against_the_files_until_it_is_withdrawn() {
    let mut script = Script::with(staffed(&[]));
    let reply = publishes(&mut script, ("boss", 0), "one more", staffed(&["dan"])).unwrap();
    let revision = script.index;
    assert_eq!(reply, Reply::Recorded { index: revision });
    let Some(Record::Published(recorded)) = script.last.records.first() else {
        panic!("no record")
    };
    assert_eq!((&*recorded.text.0, &*recorded.note), ("one more", "a new colleague"));
    let published = script.center.published();
    assert_eq!((published.revision, &*published.text.0), (revision, "one more"));
    script.is_ready("dan");

    // A node that was started with its files leads now.
    let reply = script.gives(Command::Configure(Box::new(staffed(&[]))));
    assert_eq!(reply, Reply::Already);
    assert!(script.center.agent(&agent("dan")).is_some());

    // Another leader refreshes what follows from it; one that is late changes nothing.
    let more = || Box::new(staffed(&["dan", "eva"]));
    script.gives(Command::Reconfigure { of: revision, directory: more() });
    assert!(script.center.agent(&agent("eva")).is_some());
    let late = Command::Reconfigure { of: revision - 1, directory: Box::new(staffed(&[])) };
    assert_eq!(script.gives(late), Reply::Already);
    let loaded = Center::load(&script.center.save()).unwrap();
    assert_eq!(loaded.published(), script.center.published());
    assert_eq!(loaded.state_hash(), script.center.state_hash());

    publishes(&mut script, ("boss", revision), "", staffed(&["dan"])).unwrap();
    assert!(script.center.published().is_none());
    script.gives(Command::Configure(Box::new(staffed(&[]))));
    assert!(script.center.agent(&agent("dan")).is_none());
}

#[test]
fn from_version_5_a_node_publishes_and_a_new_login_has_its_own_epoch() {
    for version in [4, 5] {
        let mut script = Script::of_version(version, staffed(&[]));
        let by_node = publishes(&mut script, ("tandem:sign-in", 0), "", staffed(&[]));
        assert_eq!(by_node.is_ok(), version == 5);
        script.gives(Command::Configure(Box::new(staffed(&["dan"]))));
        let epoch = script.center.account(&agent("dan")).map(|account| account.epoch);
        assert_eq!(epoch, (version == 5).then_some(script.index));
    }
}

#[test]
fn version_4_has_no_database_step() {
    let flow = "start = 'ask'\nsteps.end = { do = 'hang_up' }\n\
        steps.ask = { do = 'database', database = 'crm', query = 'SELECT 1', next = 'end', on_failure = 'end' }";
    let mut directory = directory();
    directory.flows.insert("query".into(), flow.into());
    let command = Command::Configure(directory.into());
    assert!(command.encode(4).is_err() && command.encode(5).is_ok());
}

#[test]
fn of_two_who_edit_the_same_the_second_is_told() {
    let mut script = Script::with(staffed(&[]));
    publishes(&mut script, ("boss", 0), "first", staffed(&["dan"])).unwrap();
    let revision = script.index;
    let second = publishes(&mut script, ("boss", 0), "second", staffed(&["eva"]));
    assert_eq!(second, Err(Rejected::PublishedMeanwhile { revision }));
}

#[test]
fn only_administrators_publish_and_only_what_is_right() {
    let mut script = Script::with(staffed(&[]));
    let refused = publishes(&mut script, ("ana", 0), "mine", staffed(&[]));
    assert_eq!(refused, Err(Rejected::NoAdministrator { agent: agent("ana") }));
    let mut wrong = staffed(&[]);
    wrong.queues.clear();
    let refused = publishes(&mut script, ("boss", 0), "no queues", wrong);
    assert!(matches!(refused, Err(Rejected::Directory(_))), "{refused:?}");
    let long = "x".repeat(tandem_center::publication::PUBLISHED_BYTES_MAX + 1);
    let refused = publishes(&mut script, ("boss", 0), &long, staffed(&[]));
    assert!(matches!(refused, Err(Rejected::TooLarge { .. })), "{refused:?}");
}
