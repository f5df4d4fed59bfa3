//! What a flow may do with secret input, and what the log gets of it.

use tandem_center::flow::secret::{MASK, token};
use tandem_center::flow::{
    Action, Context, Flow, IvrResult, Next, Operation, StepKind, StepVerb, Utterance, Variables,
    Warnings, resume, start,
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

// A stand-in for the step of the feature `conversations`, which a released flow has.
tandem_center::flow_step!(StepKind {
    name: "notify",
    verbs: &[StepVerb {
        required: &["channel"],
        one_of: &["template", "text"],
        optional: &["to"],
        table: Some("values"),
        ..StepVerb::of(Operation::new("notify", 5))
    }],
    sets: &[],
    has_save: false,
});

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
    let released = include_str!("../../../../tests/released/4/flows/etc-main.toml");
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

/// Enters these keys, and answers as a node would, with a cipher that reverses the text. The web service returns `known`.
/// Returns all that the log gets, and where the flow ends or what it says.
fn walked(text: &str, version: u8, keys: &str) -> (String, Next) {
    let reversed = |text: &str| String::from_iter(text.chars().rev());
    let seal = |input: &str| token(&reversed(input));
    let (flow, mut variables) =
        (Flow::parse("test", text).expect("it is valid"), Variables::default());
    let (mut rated, mut warnings) = (Vec::new(), Warnings::in_version(version));
    let context = Context { open: &|_| true, rated: &mut rated, warnings: warnings.as_mut() };
    let (mut next, mut logged) = (start(&flow, &mut variables, context), String::new());
    while let Next::Act(position, action) = &next {
        let result = if let Action::Collect { .. } = action {
            let keys = IvrResult::Digits { digits: keys.into() };
            flow.clone().in_version(version).conceal(&position.step, keys, seal)
        } else if let Action::Http(request) = action {
            let known =
                if request.secrets.contains("known") { seal("7391") } else { "7391".into() };
            IvrResult::Http { ok: true, fields: [("known".to_owned(), known)].into() }
        } else if let Action::Feature(request) = action
            && request.operation == Operation::COMPARE
        {
            assert_eq!(request.compared(|_| None), None, "a wrong key decides nothing");
            request.compared(|sealed| Some(reversed(sealed))).expect("the key is right")
        } else {
            break;
        };
        logged = format!("{logged}{result:?}");
        let context = Context { open: &|_| true, rated: &mut rated, warnings: warnings.as_mut() };
        next = resume(&flow, position, result, &mut variables, context);
    }
    (logged, next)
}

/// Whether the log gets a PIN, the queue that these keys lead to, and what the agent sees of them.
fn entered(text: &str, version: u8, keys: &str) -> (bool, String, String) {
    let (logged, next) = walked(text, version, keys);
    let Next::Enqueue { queue, data, .. } = next else { panic!("{next:?}") };
    (logged.contains("739"), queue.to_string(), data["code"].clone())
}

#[test]
fn an_unmarked_pin_is_encrypted_and_still_compared() {
    let known = UNMARKED.replace("equals = \"7391\"", "equals = \"{known}\"");
    let fetched = known.replace("next = \"check\"", "next = \"fetch\"")
        + r#"fetch = { do = "http", url = "http://localhost/", save = { known = "/pin" }, on_ok = "check", on_error = "wrong" }"#;
    let copied = UNMARKED.replace("next = \"check\"", "next = \"copy\"");
    let copied = copied.replace("\"code\", equals = \"7391\"", "\"copy\", equals = \"x7391\"")
        + r#"copy = { do = "set", variables = { copy = "x{code}" }, next = "check" }"#;
    let turned = known.replace("\"code\", equals = \"{known}\"", "\"known\", equals = \"{code}\"");
    let others = ["matches = \"*1\"", "below = 7392"]
        .map(|test| UNMARKED.replace("equals = \"7391\"", test));
    for text in [UNMARKED, &known, &fetched, &copied, &turned, &others[0], &others[1]] {
        for (keys, queue) in [("7391", "right"), ("7392", "wrong")] {
            assert_eq!(entered(text, 7, keys), (false, queue.into(), MASK.into()), "{text}");
        }
    }
}

#[test]
fn the_repetition_of_an_unmarked_pin_is_encrypted_too() {
    let text = UNMARKED.replace("next = \"check\"", "next = \"again\"");
    let text = text.replace("equals = \"7391\"", "equals = \"{again}\"")
        + r#"again = { do = "collect", prompts = ["Once more"], variable = "again", digits_max = 4, next = "check", on_failure = "wrong" }"#;
    assert_eq!(entered(&text, 7, "7392"), (false, "right".into(), MASK.into()));
}

#[test]
fn steps_that_would_say_or_store_an_unmarked_pin_get_the_mask() {
    for step in [
        r#"{ do = "play", prompts = ["It is {code}."], next = "wrong" }"#,
        r#"{ do = "order", verb = "open", type = "fault", text = "It is {code}.", next = "wrong", on_failure = "wrong" }"#,
    ] {
        let text = UNMARKED
            .replace(r#"{ do = "enqueue", queue = "right", data = { code = "{code}" } }"#, step);
        for (version, value) in [(6, "7391"), (7, MASK)] {
            let action = format!("{:?}", walked(&text, version, "7391").1);
            assert!(action.contains(&format!("It is {value}.")), "{action}");
        }
        assert!(Flow::parse("test", &text).unwrap().masks_answer("ask"));
    }
}

#[test]
fn an_unmarked_pin_is_open_in_version_6_and_when_its_step_says_so() {
    let open = UNMARKED.replace("digits_max", "secret_input = false, digits_max");
    for (text, version) in [(UNMARKED, 6), (&*open, 7)] {
        assert_eq!(entered(text, version, "7391"), (true, "right".into(), "7391".into()));
    }
    assert!(!Flow::parse("test", UNMARKED).unwrap().needs_version_6());
}
