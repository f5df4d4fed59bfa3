//! Agents sit down at phones that are not their own, and are reached there.

use tandem_center::directory::DirectoryError;
use tandem_center::{AgentCommand, Command, Directory, Millis, Rejected, Reply, Wire};

use crate::script::{Script, agent, directory, invited};

fn with_desks() -> Directory {
    let mut directory = directory();
    for name in ["desk-1", "desk-2"] {
        directory.phones.insert(agent(name), format!("sip:{name}@tandem").into());
    }
    assert_eq!(directory.check(), Ok(()));
    directory
}

fn sits(script: &mut Script, name: &str, phone: Option<&str>) -> Result<Reply, Rejected> {
    let (phone, command) = (phone.map(agent), script.next_command());
    script.tries(AgentCommand::UsePhone { phone }.by(agent(name), command))
}

fn user(script: &Script, phone: &str) -> Option<String> {
    script.center.user_of(&agent(phone)).map(|(agent, _)| agent.to_string())
}

#[test]
fn calls_ring_where_the_agent_sits_until_they_go_home() {
    let mut script = Script::with(with_desks());
    assert!(matches!(sits(&mut script, "cyd", Some("desk-1")), Err(Rejected::WrongState { .. })));
    script.is_ready("cyd");
    assert_eq!(sits(&mut script, "cyd", Some("desk-1")), Ok(Reply::Done));
    assert_eq!(sits(&mut script, "cyd", Some("desk-1")), Ok(Reply::Already));
    let call = script.dials("sales");
    assert_eq!(invited(script.wants(call, 1)).0, "sip:desk-1@tandem");
    assert_eq!(user(&script, "desk-1").as_deref(), Some("cyd"), "calls from there are cyd's");
    assert!(matches!(sits(&mut script, "cyd", None), Err(Rejected::WrongState { .. })));
    script.caller_cancels(call);
    script.signs_out("cyd");
    assert_eq!(user(&script, "desk-1"), None);
    script.is_ready("cyd");
    let call = script.dials("sales");
    assert_eq!(invited(script.wants(call, 1)).0, "sip:phone@127.0.0.1", "the own one again");
}

#[test]
fn a_phone_is_of_one_agent_at_a_time() {
    let mut script = Script::with(with_desks());
    script.is_ready("ana");
    script.is_ready("cyd");
    sits(&mut script, "ana", Some("desk-1")).unwrap();
    let taken = Rejected::PhoneTaken { phone: agent("desk-1"), by: agent("ana") };
    assert_eq!(sits(&mut script, "cyd", Some("desk-1")), Err(taken));
    let none = Rejected::NoSuchPhone { phone: agent("ana") };
    assert_eq!(sits(&mut script, "cyd", Some("ana")), Err(none), "another's own phone is theirs");
    sits(&mut script, "ana", Some("desk-2")).unwrap();
    assert_eq!(sits(&mut script, "cyd", Some("desk-1")), Ok(Reply::Done));
    sits(&mut script, "ana", None).unwrap();
    assert_eq!((user(&script, "desk-2"), user(&script, "ana")), (None, Some("ana".into())));
}

#[test]
fn who_has_no_phone_of_their_own_is_ready_once_they_sit_at_one() {
    let mut directory = with_desks();
    directory.agents.get_mut(&agent("cyd")).unwrap().device = "".into();
    let mut script = Script::with(directory);
    script.is_ready("cyd");
    let call = script.dials("sales");
    assert_eq!(script.offered_to(call), None);
    sits(&mut script, "cyd", Some("desk-2")).unwrap();
    assert_eq!(script.offered_to(call).as_deref(), Some("cyd"));
}

#[test]
fn phones_of_desks_register_under_names_of_their_own() {
    let mut script = Script::with(with_desks());
    let registers = |name: &str| Command::Registered {
        agent: agent(name),
        contacts: Wire::from(&b"there"[..]),
        until: Millis(u64::MAX),
    };
    script.gives(registers("desk-1"));
    assert!(script.center.registration(&agent("desk-1")).is_some());
    assert!(matches!(script.tries(registers("desk-9")), Err(Rejected::NoSuchAgent { .. })));
    script.gives(Command::Configure(Box::new(directory())));
    assert_eq!(script.center.registration(&agent("desk-1")), None, "it is not configured any more");

    let mut directory = with_desks();
    directory.phones.insert(agent("ana"), "sip:x@y".into());
    assert_eq!(directory.check(), Err(DirectoryError::PhoneOfAgent { phone: agent("ana") }));
}

#[test]
fn an_agent_whose_phone_never_registered_gets_calls_at_a_new_address() {
    let mut script = Script::of_version(5, directory());
    script.is_ready("ana");
    let tandem_center::Registration { contacts, until } = tandem_center::Registration::nowhere();
    script.gives(Command::Registered { agent: agent("ana"), contacts, until });
    let call = script.dials("sales");
    script.gives(Command::Configure(Box::new(with_desks())));
    assert_eq!(script.offered_to(call), None, "her address is the same");

    let mut changed = directory();
    changed.agents.get_mut(&agent("ana")).unwrap().device = "sip:ana@127.0.0.1:5071".into();
    script.gives(Command::Configure(Box::new(changed)));
    assert_eq!(script.offered_to(call).as_deref(), Some("ana"));
}
