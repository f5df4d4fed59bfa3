//! What a flow may do with secret input, and what the log gets of it.

use tandem_center::flow::secret::{MASK, revealed, token};
use tandem_center::flow::{
    Action, Context, Flow, IvrResult, Next, Utterance, Variables, Warnings, resume, start,
};

const FLOW: &str = r#"
start = "pin"
[steps]
pin = { do = "collect", secret_input = true, speech = "digits", prompts = ["Go on."], variable = "pin", digits_min = 4, digits_max = 4, next = "copy", on_failure = "person" }
copy = { do = "set", variables = { copy = "x{pin}" }, next = "check" }
check = { do = "http", method = "POST", url = "http://localhost/{pin}", headers = { Pin = "{pin}" }, json = { pin = "{copy}" }, on_ok = "last", on_error = "person" }
person = { do = "enqueue", queue = "sales" }
last = { do = "hang_up" }
"#;

fn after(result: IvrResult) -> (Next, Variables) {
    let (flow, mut variables) =
        (Flow::parse("test", FLOW).expect("it is valid"), Variables::default());
    let first = start(
        &flow,
        &mut variables,
        Context { open: &|_| true, rated: &mut vec![], warnings: None },
    );
    let Next::Act(position, _) = first else { panic!("{first:?}") };
    let logged = flow.conceal("pin", result, |input| {
        assert_eq!(input, "7391");
        token("ab")
    });
    assert!(!format!("{logged:?}").contains("739"), "{logged:?}");
    let context = Context { open: &|_| true, rated: &mut vec![], warnings: None };
    (resume(&flow, &position, logged, &mut variables, context), variables)
}

fn said(digits: &str, phrase: Option<String>) -> IvrResult {
    let (text, digits) = (format!("It is {digits}."), Some(digits.to_owned()));
    IvrResult::Heard(Box::new(Utterance { text, phrase, digits }))
}

#[test]
fn keys_and_speech_reach_only_the_request() {
    for input in [IvrResult::Digits { digits: "7391".into() }, said("7391", None)] {
        let (next, variables) = after(input);
        let Next::Act(_, Action::Http(request)) = next else { panic!("{next:?}") };
        let shown: Vec<_> = variables.shown().collect();
        assert_eq!(shown, [("announced", "yes"), ("copy", MASK), ("pin", MASK)]);
        let sent = request.revealed(|_| Some("a/\"\n".into())).unwrap();
        assert_eq!(sent.url, "http://localhost/a%2F%22%0A");
        assert_eq!(sent.headers[0].1, "a/\"?");
        assert_eq!(sent.body.unwrap(), r#"{"pin":"xa/\"\u000a"}"#);
        assert_eq!(request.revealed(|_| Some("..".into())), None);
        assert_eq!(request.revealed(|_| None), None);
    }
}

#[test]
fn a_wrong_length_is_asked_for_again_and_a_person_is_still_reached() {
    for input in [IvrResult::Digits { digits: "739".into() }, said("73915", None)] {
        let Next::Act(position, _) = after(input).0 else { panic!("the flow has ended") };
        assert_eq!((&*position.step, position.attempt), ("pin", 1));
    }
    let (next, _) = after(said("7391", Some("operator".into())));
    assert!(matches!(next, Next::Enqueue { .. }), "{next:?}");
}

#[test]
fn a_step_that_would_store_or_read_a_secret_is_refused() {
    let reasons = |text: String| -> Vec<_> {
        let errors = Flow::parse("test", &text).unwrap_err().into_iter();
        errors.map(|error| error.reason.unwrap().name).collect()
    };
    for step in [
        r#""play", prompts = ["{pin}"], next = "person""#,
        r#""enqueue", queue = "sales", data = { shown = "{copy}" }"#,
        r#""transfer", number = "{copy}""#,
        r#""notify", channel = "sms", text = "{pin}", next = "person", on_failure = "person""#,
        r#""branch", cases = [{ variable = "pin", equals = "1", next = "person" }], otherwise = "person""#,
    ] {
        assert_eq!(reasons(FLOW.replace("\"hang_up\"", step)), ["flow_secret_used"], "{step}");
    }
    assert_eq!(reasons(FLOW.replace("speech", "read_back = true, speech")), ["step_secret_spoken"]);
}

#[test]
fn a_question_for_a_pin_is_suspected_until_it_is_marked() {
    let suspected = |text: &str| -> Vec<String> {
        Flow::parse("test", text).unwrap().suspected_secrets().map(ToString::to_string).collect()
    };
    let unmarked = FLOW.replace("secret_input = true,", "");
    assert_eq!(suspected(&unmarked), ["pin"]);
    let released =
        include_str!("../../../../tests/released/4/programs/config/solutions/etc/flows/main.toml");
    assert_eq!(suspected(released), ["code"]);
    for text in [FLOW, &FLOW.replace("true", "false"), &unmarked.replace("pin", "shipping")] {
        assert_eq!(suspected(text), [""; 0]);
    }
}

const UNMARKED: &str = r#"
start = "ask"
variables = { known = "7391" }
[steps]
ask = { do = "collect", prompts = ["Enter your PIN"], variable = "code", digits_max = 4, next = "check", on_failure = "wrong" }
check = { do = "branch", cases = [{ variable = "code", equals = "7391", next = "right" }], otherwise = "wrong" }
right = { do = "enqueue", queue = "right", data = { code = "{code}" } }
wrong = { do = "enqueue", queue = "wrong", data = { code = "{code}" } }
"#;

/// What the log gets of these keys, the queue that they lead to, and what the agent sees of them.
fn entered(text: &str, version: u8, keys: &str) -> [String; 3] {
    let (flow, mut variables) =
        (Flow::parse("test", text).expect("it is valid"), Variables::default());
    let (mut rated, mut warnings) = (Vec::new(), Warnings::in_version(version));
    let context = Context { open: &|_| true, rated: &mut rated, warnings: warnings.as_mut() };
    let Next::Act(position, _) = start(&flow, &mut variables, context) else { panic!() };
    let keys = IvrResult::Digits { digits: keys.into() };
    let logged = flow.clone().in_version(version).conceal("ask", keys, |_| token("ab"));
    let IvrResult::Digits { digits } = logged.clone() else { panic!("{logged:?}") };
    let context = Context { open: &|_| true, rated: &mut rated, warnings: warnings.as_mut() };
    let next = resume(&flow, &position, logged, &mut variables, context);
    let Next::Enqueue { queue, data, .. } = next else { panic!("{next:?}") };
    assert_eq!(variables.shown().next(), Some(("code", &*data["code"])));
    variables.forget_secrets();
    assert_eq!(variables.get("code"), Some(&*data["code"]));
    [digits, queue.to_string(), data["code"].clone()]
}

#[test]
fn an_unmarked_pin_is_encrypted_and_still_compared() {
    assert_eq!(entered(UNMARKED, 7, "7391"), [&*token("ab-0"), "right", MASK]);
    assert_eq!(entered(UNMARKED, 7, "7392"), [&*token("ab"), "wrong", MASK]);
    let opened = revealed(&token("ab-0"), |ciphertext| Some(ciphertext.to_uppercase()));
    assert_eq!(opened.unwrap(), "AB");
}

#[test]
fn an_unmarked_pin_that_the_flow_has_to_read_is_still_hidden() {
    let text = UNMARKED.replace("equals = \"7391\"", "equals = \"{known}\"");
    assert_eq!(entered(&text, 7, "7391"), ["7391", "right", MASK]);
    assert_eq!(entered(&text, 7, "7392"), ["7392", "wrong", MASK]);
}

#[test]
fn an_unmarked_pin_is_open_in_version_6_and_when_its_step_says_so() {
    let open = UNMARKED.replace("digits_max", "secret_input = false, digits_max");
    for (text, version) in [(UNMARKED, 6), (&*open, 7)] {
        assert_eq!(entered(text, version, "7391"), ["7391", "right", "7391"]);
    }
    assert!(!Flow::parse("test", UNMARKED).unwrap().needs_version_6());
}
