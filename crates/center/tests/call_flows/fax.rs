//! Calls that send or receive a fax.

use tandem_center::fax::{DialFax, flow_name, flow_text};
use tandem_center::flow::{Action, IvrResult};
use tandem_center::{CallId, CallResult, Command, LegWant, Rejected, Reply, Route, Seen};

use crate::script::{Script, directory};

const MENU: &str = r#"
    start = "answer"
    steps.answer = { do = "answer", next = "menu" }
    steps.menu = { do = "menu", choices = { 1 = "sales", 9 = "fax" }, on_failure = "sales" }
    steps.sales = { do = "enqueue", queue = "sales" }
    steps.fax = { do = "fax", channel = "office", prompts = "Press Start.", detect = true }
"#;

#[test]
fn the_start_prompt_comes_before_the_modem_and_the_call_ends_with_the_fax() {
    let mut script = Script::with_fax(MENU);
    let call = script.dials("menu");
    script.ends_action(call, IvrResult::Digits { digits: "9".into() });
    assert!(matches!(script.call(call).act().unwrap().action, Action::Play { .. }));
    script.ends_action(call, IvrResult::Finished);
    script.is_faxing(call);
    script.ends_action(call, IvrResult::Finished);
    assert_eq!(script.cdr().result, CallResult::IvrCompleted);
}

#[test]
fn the_tone_starts_the_modem_from_a_menu_that_has_no_choice_for_it() {
    let mut script = Script::with_fax(&MENU.replace(", 9 = \"fax\"", ""));
    let call = script.dials("menu");
    assert_eq!(script.gives(Seen::FaxTone.of(call)), Reply::Done);
    script.is_faxing(call);
    assert_eq!(script.gives(Seen::FaxTone.of(call)), Reply::Already);
}

#[test]
fn the_tone_takes_a_fax_machine_out_of_the_queue_and_frees_the_agent() {
    let mut script = Script::with_fax(MENU);
    script.is_ready("ana");
    let call = script.dials("menu");
    script.ends_action(call, IvrResult::Digits { digits: "1".into() });
    assert_eq!(script.offered_to(call).as_deref(), Some("ana"));
    script.gives(Seen::FaxTone.of(call));
    script.is_faxing(call);
    assert_eq!(script.state("ana"), "ready");
}

#[test]
fn a_fax_machine_that_hangs_up_first_has_not_abandoned_its_call() {
    let mut script = Script::with_fax(MENU);
    let call = script.dials("menu");
    script.gives(Seen::FaxTone.of(call));
    script.caller_hangs_up(call);
    assert_eq!(script.cdr().result, CallResult::IvrCompleted);
}

#[test]
fn the_tone_is_ignored_unless_the_flow_asks_for_it() {
    let mut script = Script::with_fax(&MENU.replace("true", "false"));
    let call = script.dials("menu");
    assert_eq!(script.gives(Seen::FaxTone.of(call)), Reply::Already);
}

#[test]
fn a_fax_is_dialled_by_the_rules_for_calls_and_shows_the_fax_number() {
    let mut script = Script::with_fax(MENU);
    for number in ["sales", "ana", "77123"] {
        assert_eq!(script.dials_fax(number), Err(Rejected::NoWayTo { number: number.into() }));
    }
    let Ok(Reply::Dialing { call }) = script.dials_fax("0301234") else { panic!("refused") };
    let Some(LegWant::Invited { shows, .. }) = script.wants(call, 1) else { panic!("not invited") };
    assert_eq!(&*shows.number, "555009");
    script.answers(call, 1);
    script.is_faxing(call);
    assert!(script.call(call).sends_fax());
    script.ends_action(call, IvrResult::Failed { reason: "no carrier".into() });
    assert_eq!(script.cdr().result, CallResult::Failed);
}

#[test]
fn version_4_has_no_fax() {
    let mut directory = directory();
    directory.flows.insert(flow_name("office"), flow_text("office"));
    for command in [Command::Configure(directory.into()), Seen::FaxTone.of(CallId(1))] {
        assert!(command.encode(4).is_err() && command.encode(5).is_ok());
    }
}

impl Script {
    fn with_fax(menu: &str) -> Self {
        let mut directory = directory();
        directory
            .flows
            .extend([("menu".into(), menu.into()), (flow_name("office"), flow_text("office"))]);
        directory.numbers.insert("menu".into(), Route::Flow("menu".into()));
        Self::of_version(5, directory)
    }

    pub(crate) fn dials_fax(&mut self, number: &str) -> Result<Reply, Rejected> {
        let tandem_center::Arrived { call, salt, owner, called: number, .. } = self.arrived(number);
        let (channel, caller_id) = ("office".into(), "555009".into());
        self.tries(Command::DialFax(Box::new(DialFax {
            call,
            salt,
            owner,
            channel,
            caller_id,
            number,
        })))
    }

    fn ends_action(&mut self, call: CallId, result: IvrResult) {
        let seq = self.call(call).act().expect("it is in a flow").seq;
        self.gives(Seen::Ivr { seq, result }.of(call));
    }

    fn is_faxing(&self, call: CallId) {
        let action = self.call(call).act().map(|act| &act.action);
        assert_eq!(action, Some(&Action::Fax { channel: "office".into() }));
    }
}
