//! Whom to call back: entries for missed calls and lost connections, and what clears them.

use tandem_center::numbering::Numbering;
use tandem_center::{AgentCommand, Audience, Command, Happened, Rejected, Reply};

use crate::people::{extensions, forwarding_of};
use crate::script::{Script, agent, queue};

const CUSTOMER: &str = "5551234";
const NOTHING: [&str; 0] = [];

#[test]
fn a_direct_call_that_nobody_answers_is_listed_for_that_person_alone() {
    let mut script = Script::changed(|_| ());
    script.dials_from("201", "ana");
    let events = script.last.events.iter();
    let told = events.filter(|event| matches!(event.what, Happened::MessageLeft { .. }));
    assert_eq!(Vec::from_iter(told.map(|event| &event.audience)), [&Audience::Agent(agent("ana"))]);

    script.is_ready("ana");
    let cancelled = script.dials_from("202", "ana");
    script.dials_from("203", "ana");
    script.caller_cancels(cancelled);
    let answered = script.dials_from("204", "ana");
    script.takes("ana", answered);
    script.caller_hangs_up(answered);
    assert_eq!(script.mailbox("@ana"), ["missed-call 201", "missed-call 202", "missed-call 203"]);
    assert_eq!(script.center.message_count(&queue("@ana")), 0, "none of them is voicemail");
}

#[test]
fn only_its_owner_deals_with_an_entry() {
    let mut script = Script::changed(|_| ());
    script.dials("ana");
    let message = script.center.messages(&queue("@ana")).next().unwrap().id.clone();
    let mut handles = |name| {
        let (message, id) = (message.clone(), script.next_command());
        script.tries(AgentCommand::HandleMessage { message }.by(agent(name), id))
    };
    assert!(matches!(handles("bob"), Err(Rejected::NotYourMessage { .. })));
    assert_eq!(handles("ana"), Ok(Reply::Done));
    assert_eq!(script.mailbox("@ana"), NOTHING);
}

#[test]
fn a_caller_who_is_lost_gets_an_entry_in_the_queue_from_version_6_on() {
    for (version, wanted) in [(5, &[][..]), (6, &["cut-off 100", "cut-off 201"])] {
        let mut script = Script::of_version(version, extensions());
        let talks = script.talks_with("ana");
        let [waits, hidden, leaves] =
            ["201", "anonymous", "202"].map(|number| script.dials_from(number, "sales"));
        script.caller_hangs_up(leaves);
        for call in [talks, waits, hidden] {
            script.loses(call, 0);
        }
        assert_eq!(script.mailbox("sales"), wanted);
    }
}

#[test]
fn a_customer_who_gives_up_waiting_to_be_reconnected_gets_an_entry() {
    let mut script = Script::changed(|_| ());
    let call = script.talks_with("ana");
    script.loses(call, 1);
    script.caller_hangs_up(call);
    assert_eq!(script.mailbox("sales"), ["cut-off 100"]);
}

#[test]
fn the_next_conversation_with_that_number_clears_its_entries_but_no_voicemail() {
    let mut script = Script::changed(|all| forwarding_of(all, "ana").voicemail = true);
    let spoke = script.dials_from(CUSTOMER, "ana");
    script.leaves_voicemail(spoke);
    for (number, called) in [(CUSTOMER, "ana"), ("201", "ana"), (CUSTOMER, "sales")] {
        let call = script.dials_from(number, called);
        script.loses(call, 0);
    }
    script.dials_from(CUSTOMER, "cyd");
    assert_eq!((script.mailbox("@ana").len(), script.mailbox("sales").len()), (3, 1));

    script.is_ready("ana");
    let again = script.dials_from(CUSTOMER, "sales");
    script.takes("ana", again);
    assert_eq!(script.mailbox("@ana"), ["voicemail 5551234", "missed-call 201"]);
    assert_eq!(script.mailbox("sales"), NOTHING);
    assert_eq!(script.mailbox("@cyd"), ["missed-call 5551234"], "it may be about something else");
}

#[test]
fn calling_back_clears_an_entry_when_the_customer_answers() {
    let mut script = Script::changed(|_| ());
    script.dials_from(CUSTOMER, "ana");
    script.is_ready("ana");
    let call = script.phone_dials("ana", &format!("0{CUSTOMER}"));
    assert_eq!(script.mailbox("@ana").len(), 1);
    script.answers(call, 1);
    assert_eq!(script.mailbox("@ana"), NOTHING);
}

#[test]
fn from_version_7_a_persons_voicemail_takes_no_room_and_never_gives_way() {
    let mut all = extensions();
    forwarding_of(&mut all, "ana").voicemail = true;
    let mut script = Script::of_version(7, extensions());
    script.gives(Command::Configure(Box::new(all)));
    for number in 1_000..=1_200 {
        let call = script.dials_from(&number.to_string(), "ana");
        script.leaves_voicemail(call);
    }
    let missed = script.dials_from("2000", "ana");
    script.caller_hangs_up(missed);
    let entries = script.mailbox("@ana");
    assert_eq!(entries.len(), 202);
    assert_eq!([&entries[0], &entries[201]], ["voicemail 1000", "missed-call 2000"]);
}

#[test]
fn in_a_full_mailbox_missed_calls_give_way_before_voicemail() {
    let mut script = Script::changed(|all| forwarding_of(all, "ana").voicemail = true);
    let spoke = script.dials("ana");
    script.leaves_voicemail(spoke);
    for number in 1_000..1_200 {
        let call = script.dials_from(&number.to_string(), "ana");
        script.caller_hangs_up(call);
        script.gives(Command::Cleared { calls: vec![call] });
    }
    let entries = script.mailbox("@ana");
    assert_eq!(entries.len(), 200);
    assert_eq!(entries[..2], ["voicemail 100", "missed-call 1001"]);
}

#[test]
fn calling_back_behind_a_trunks_prefix_clears_the_entry_of_an_international_number() {
    let mut script = Script::changed(|all| {
        (all.outbound[0].prefix, all.outbound[0].add) = ("9".into(), "".into());
    });
    let (country, national) = ("49".to_owned(), "0".to_owned());
    let numbering = Numbering { country, national, ..Numbering::default() };
    script.gives(Command::Number(Box::new(numbering)));
    script.dials_from("+49305551601", "ana");
    script.is_ready("ana");
    let call = script.phone_dials("ana", "90305551601");
    assert_eq!(script.mailbox("@ana").len(), 1);
    script.answers(call, 1);
    assert_eq!(script.mailbox("@ana"), NOTHING);
}
