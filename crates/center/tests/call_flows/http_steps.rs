//! The step `http`: credentials, exact numbers, long values and fetched secrets.

use std::collections::BTreeMap;

use tandem_center::flow::secret::{MASK, token};
use tandem_center::flow::{Action, Flow, HttpRequest, IvrResult, Surroundings};
use tandem_center::timeline::What;
use tandem_center::{CallId, Route, Seen};

use crate::script::{Script, directory};

/// `FIRST` and `SECOND` stand for more keys of the two requests.
const FLOW: &str = r#"
start = "pick_up"
[steps]
pick_up = { do = "answer", next = "first" }
first = { do = "http", url = "https://CRM.example:443/a", FIRST, on_ok = "copy", on_error = "bye" }
copy = { do = "set", variables = { copy = "{value}" }, next = "second" }
second = { do = "http", method = "POST", url = "https://crm.example/b", SECOND, on_ok = "bye", on_error = "wait" }
wait = { do = "play", prompts = "Sorry.", next = "bye" }
bye = { do = "hang_up" }
"#;

const SAVE: &str = r#"save = { value = "/value" }"#;
const SAVE_SECRET: &str = r#"save_secret = { value = "/value" }"#;
const HEADER: &str = r#"headers = { Token = "{copy}" }"#;

#[test]
fn a_long_value_is_kept_whole_and_version_5_still_cuts_it() {
    for (version, bytes) in [(5, 1_024), (6, 1_500)] {
        let (script, call) = after(version, &flow(SAVE, HEADER), &"x".repeat(1_500));
        assert_eq!(request(&script, call).headers[0].1, "x".repeat(bytes));
        assert_eq!(warnings(&script, call), [""; 0]);
    }
}

#[test]
fn a_header_keeps_any_language_and_version_5_still_only_ascii() {
    for (version, sent) in [(5, "?? Zo????a"), (6, "安娜 Zoë???a")] {
        let (script, call) = after(version, &flow(SAVE, HEADER), "安娜 Zoë\r\n\u{85}a");
        assert_eq!(request(&script, call).headers[0].1, sent);
    }
}

#[test]
fn what_is_cut_is_marked_and_named_in_the_timeline() {
    let text = flow(SAVE, HEADER).replace("Sorry.", "{value}");
    let (mut script, call) = after(6, &text, &"x".repeat(9_000));
    assert_eq!(script.call(call).variables.get("copy").unwrap(), "x".repeat(8_187) + "[…]");
    report(&mut script, call, IvrResult::Http { ok: false, fields: BTreeMap::new() });
    assert_eq!(
        warnings(&script, call),
        [
            "variable value was cut from 9000 to 8192 bytes",
            "a prompt of step wait was cut to 1000 characters"
        ]
    );
    report(&mut script, call, IvrResult::Finished);
    let kept: BTreeMap<_, _> = script.cdr().variables.iter().cloned().collect();
    assert_eq!([&kept["copy"], &kept["value"]], [&("x".repeat(2_043) + "[…]"); 2]);
}

#[test]
fn from_version_7_on_values_and_the_record_count_characters() {
    let (mut script, call) = after(7, &flow(SAVE, HEADER), &"长".repeat(9_000));
    assert_eq!(warnings(&script, call), ["variable value was cut from 9000 to 8192 characters"]);
    report(&mut script, call, IvrResult::Http { ok: true, fields: BTreeMap::new() });
    let kept: BTreeMap<_, _> = script.cdr().variables.iter().cloned().collect();
    assert_eq!([&kept["copy"], &kept["value"]], [&("长".repeat(8_189) + "[…]"); 2]);
}

#[test]
fn a_fetched_secret_reaches_the_next_request_and_no_record() {
    let sealed = token(&"ab".repeat(8_220));
    let (mut script, call) = after(6, &flow(SAVE_SECRET, HEADER), &sealed);
    assert_eq!(request(&script, call).headers[0].1, sealed);
    report(&mut script, call, IvrResult::Http { ok: true, fields: BTreeMap::new() });
    let kept: BTreeMap<_, _> = script.cdr().variables.iter().cloned().collect();
    assert_eq!([&kept["copy"], &kept["value"]], [MASK; 2]);
}

#[test]
fn numbers_are_sent_with_their_digits() {
    let literal = flow(SAVE, "json = { a = [12.50, +1_000.10, 1e3] }");
    for (version, body) in
        [(5, r#"{"a":[12.5,1000.1,1000]}"#), (6, r#"{"a":[12.50,1000.10,1000]}"#)]
    {
        let (script, call) = after(version, &literal, "");
        assert_eq!(request(&script, call).body.unwrap(), body);
    }
    let variable = flow(SAVE, r#"json = { a = ["{copy}", "{copy}"] }, json_numbers = ["/a/1"]"#);
    let big = "-123456789012345678901234567890";
    for (value, number) in [("12.50", "12.50"), ("0042", "42"), ("00.50", "0.50"), (big, big)] {
        let (script, call) = after(6, &variable, value);
        assert_eq!(
            request(&script, call).body.unwrap(),
            format!(r#"{{"a":["{value}",{number}]}}"#)
        );
    }
    for value in ["", "1,2", "1.", "true"] {
        let (script, call) = after(6, &variable, value);
        let expected = "step second sent nothing: a value of json_numbers is not a number";
        assert_eq!(warnings(&script, call), [expected], "{value}");
    }
}

#[test]
fn mistakes_in_the_new_keys_are_refused() {
    let origins = [("crm".to_owned(), ["https://crm.example".to_owned()].into())];
    let around = Surroundings { credentials: Some(origins.into()), ..Surroundings::default() };
    let reasons = |text: String| -> Vec<_> {
        let errors = Flow::parse_in("test", &text, &around).err().into_iter().flatten();
        errors.map(|error| error.reason.unwrap().name).collect()
    };
    let good = flow(&format!("{SAVE_SECRET}, credential = 'crm'"), HEADER);
    assert_eq!(reasons(good.clone()), [""; 0]);
    assert!(Flow::parse("test", &good).unwrap().needs_version_6());
    for (from, to, reason) in [
        ("'crm'", "'erp'", "flow_credential_unknown"),
        (":443", ":444", "flow_credential_misdirected"),
        ("https://CRM.example:443", "http://crm.example", "flow_credential_misdirected"),
        ("Sorry.", "{copy}", "flow_secret_used"),
        ("'crm'", "'crm', save = { value = '' }", "flow_name_repeated"),
        (HEADER, "json = { a = 'x' }, json_numbers = ['/a']", "step_json_number_invalid"),
        (HEADER, "json_numbers = ['/a']", "step_json_number_invalid"),
    ] {
        assert_eq!(reasons(good.replace(from, to)), [reason], "{to}");
    }
}

fn flow(first: &str, second: &str) -> String {
    FLOW.replace("FIRST", first).replace("SECOND", second)
}

/// A call whose first request has found this value.
fn after(version: u8, flow: &str, value: &str) -> (Script, CallId) {
    let mut directory = directory();
    directory.flows.insert("crm".into(), flow.into());
    directory.numbers.insert("crm".into(), Route::Flow("crm".into()));
    let mut script = Script::of_version(version, directory);
    let call = script.dials("crm");
    let fields = [("value".to_owned(), value.to_owned())].into();
    report(&mut script, call, IvrResult::Http { ok: true, fields });
    (script, call)
}

fn report(script: &mut Script, call: CallId, result: IvrResult) {
    let seq = script.call(call).wants().act.expect("the call is in its flow").seq;
    script.gives(Seen::Ivr { seq, result }.of(call));
}

fn request(script: &Script, call: CallId) -> HttpRequest {
    let action = script.call(call).wants().act.expect("the call is in its flow").action;
    let Action::Http(request) = action else { panic!("{action:?}") };
    request
}

fn warnings(script: &Script, call: CallId) -> Vec<String> {
    let notes = script.call(call).timeline.notes();
    notes
        .filter_map(|note| {
            if let What::Warning { text } = &note.what { Some(text.to_string()) } else { None }
        })
        .collect()
}
