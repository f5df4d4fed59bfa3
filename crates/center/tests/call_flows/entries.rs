//! Entries: the centre bounds them and hands them on, once.

use tandem_center::directory::Role;
use tandem_center::entry::{Care, ENTRY_BYTES_MAX, Entered, Entry};
use tandem_center::{Command, CommandId, Record, Rejected, Reply, Wire};

use crate::script::{Script, agent};

fn entry(name: &str, care: Care) -> Entry {
    let (id, bytes) =
        (CommandId::parse("first").expect("it is a name"), Wire::from(&b"anything"[..]));
    Entry::new(Some(agent(name)), id, care, "orders".into(), bytes)
}

fn command(entry: Entry) -> Command {
    Command::Entry(Box::new(entry))
}

#[test]
fn an_entry_goes_to_the_records_once_and_its_repetition_finds_the_first() {
    let (mut script, entry) = (Script::new(), entry("ana", Care::Once));
    let Reply::Recorded { index } = script.gives(command(entry.clone())) else {
        panic!("no index")
    };
    let entered = Entered { at: script.now, role: Some(Role::Agent), entry: entry.clone() };
    assert_eq!(script.last.records, [Record::Entry(Box::new(entered))]);
    assert_eq!(script.gives(command(entry)), Reply::Recorded { index });
    assert_eq!(script.last.records, []);
}

#[test]
fn what_may_be_repeated_is_written_down_each_time_and_takes_no_place_among_the_results() {
    let mut script = Script::new();
    let hash = script.center.state_hash();
    for _ in 0..2 {
        script.gives(command(entry("ana", Care::Repeatable)));
        assert_eq!((script.last.records.len(), script.center.state_hash()), (1, hash));
    }
}

#[test]
fn strangers_and_books_are_refused_and_agents_what_is_for_administrators() {
    let mut script = Script::new();
    let refused = script.tries(command(entry("zed", Care::Once)));
    assert_eq!(refused, Err(Rejected::NoSuchAgent { agent: agent("zed") }));
    let refused = script.tries(command(entry("ana", Care::OfAdministrator)));
    assert_eq!(refused, Err(Rejected::NoAdministrator { agent: agent("ana") }));
    let book = Entry { bytes: Wire(vec![0; ENTRY_BYTES_MAX].into()), ..entry("ana", Care::Once) };
    let refused = script.tries(command(book));
    assert!(matches!(refused, Err(Rejected::TooLarge { what: "entry", .. })), "{refused:?}");
}

#[test]
fn version_3_has_the_entries_of_prompts_and_none_of_later_subjects() {
    assert!(command(entry("ana", Care::Once)).encode(3).is_err());
    let bytes = b"\x03\x41\x03ana\x01c\x07\x05a.wav\x01\x02RI";
    let Command::Entry(read) = Command::decode(bytes).unwrap() else { panic!("no entry") };
    assert_eq!((&*read.subject, read.care), ("prompts", Care::OfAdministrator));
    assert_eq!(Command::Entry(read).encode(3).unwrap(), bytes);
}
