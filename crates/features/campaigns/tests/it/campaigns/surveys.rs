//! Reminders and surveys: what was heard, retries that resume, ranges, branches, transfers and the opt-out.

use serde_json::{Value, json};
use tandem_campaigns::leads::{LeadState, NewLead};
use tandem_campaigns::reports::{reported, results};
use tandem_campaigns::{checks, texts};
use tandem_center::dialer::Answerer;
use tandem_center::flow::{self, Action, Flow, IvrResult, Next, Prompt, Utterance, Variables};
use tandem_center::{AgentCommand, CallId, Command, Seen};

use super::office::{MINUTE, Office, agent, lead, settings};
use super::{HOUR, reason};

const OFFER: &str = "To receive no more calls from us, press 9.";

fn reminder() -> Value {
    json!({ "mode": "agentless", "organisation": "Acme", "message": "Your bill is due." })
}

fn survey() -> Value {
    json!({
        "mode": "agentless", "organisation": "Acme", "message": "Hello.", "transfer_key": "0",
        "questions": [
            { "name": "score", "text": "Score?", "range": { "min": 0, "max": 10 },
              "branches": [{ "range": { "min": 7, "max": 10 }, "to": "again" }] },
            { "name": "why", "text": "Why?", "choices": { "1": "price", "2": "broken" },
              "branches": [{ "answer": "broken", "to": "#agent" }] },
            { "name": "again", "text": "Again?", "choices": { "1": "yes", "2": "no" } },
        ],
    })
}

fn office(settings: &Value) -> Office {
    Office::running(settings, vec![lead(1)])
}

fn words(action: &Action) -> String {
    let (Action::Collect { prompts, .. } | Action::Play { prompts, .. }) =
        action.clone().without_speech()
    else {
        panic!("{action:?}")
    };
    let texts = prompts.into_iter().map(|prompt| match prompt {
        Prompt::Text { text, .. } | Prompt::File(text) => text,
        Prompt::Voicemail(id) => panic!("a survey plays the voicemail {id}"),
    });
    texts.collect::<Vec<_>>().join(" ")
}

impl Office {
    /// The lead answers, and meets each prompt with these keys; with none, lets it pass.
    fn listener_keys(&mut self, inputs: &[&str]) -> CallId {
        let call = self.dials()[0];
        self.answers(call, 1);
        for keys in inputs {
            if keys.is_empty() {
                self.in_flow(call, IvrResult::NoInput);
            } else {
                self.presses(call, keys);
            }
        }
        call
    }

    fn listener_hears(&self, call: CallId) -> String {
        words(&self.center.call(call).unwrap().act().unwrap().action)
    }

    /// Hangs up, waits until a retry would be due, and gives the outcome with the answers.
    fn listener_leaves(&mut self, call: CallId) -> String {
        self.hangs_up(call);
        self.now += 27 * HOUR;
        self.texts("SELECT outcome || ' ' || answers FROM campaign_attempt ORDER BY rowid")
            .pop()
            .unwrap()
    }

    /// The calls that were completed, transferred, and left for an agent's call.
    fn survey_figures(&self) -> [i64; 3] {
        let (campaigns, by) =
            (reported(&self.db, |_| true).unwrap(), results::CampaignGrouping::List);
        let total = results::results(&self.db, &campaigns, (0, i64::MAX), by).unwrap().total;
        [total.completed, total.transferred, total.handed_over]
    }

    fn survey_counts(&self) -> Vec<String> {
        let campaigns = reported(&self.db, |_| true).unwrap();
        let questions = results::answers(&self.db, &campaigns, (0, i64::MAX)).unwrap();
        let counts = questions.iter().flat_map(|question| {
            question
                .answers
                .iter()
                .map(|one| format!("{} {}: {}", question.question, one.answer, one.count))
        });
        counts.collect()
    }
}

#[test]
fn a_reminder_is_done_only_when_it_was_heard_to_its_end() {
    for inputs in [&[][..], &["5"]] {
        let mut office = office(&reminder());
        let call = office.listener_keys(inputs);
        assert_eq!(office.listener_hears(call), format!("This is Acme. {OFFER} Your bill is due."));
        assert_eq!(office.listener_leaves(call), "not-heard {}");
        let call = office.listener_keys(&[""]);
        assert_eq!(office.listener_hears(call), "Our number is 5 5 5 0 0 0 Thank you. Goodbye.");
        assert_eq!(office.listener_leaves(call), "reached {}");
        assert_eq!(office.lead(1).state, LeadState::Done);
    }
}

#[test]
fn a_message_that_could_not_be_played_was_not_heard() {
    let mut office = office(&reminder());
    let call = office.listener_keys(&[]);
    office.in_flow(call, IvrResult::Failed { reason: "no voice".into() });
    assert_eq!(office.listener_leaves(call), "not-heard {}");
}

#[test]
fn version_5_keeps_its_outcome_and_can_read_the_defaults() {
    let mut office = Office::running_in(5, &super::agentless(), vec![lead(1)]);
    let call = office.listener_keys(&[]);
    assert_eq!(office.listener_leaves(call), "reached {}");
    let stored = office.campaign().settings;
    assert_eq!(json!(stored).as_object().unwrap().len(), 28);
}

#[test]
fn a_retry_resumes_on_its_branch_and_counts_each_answer_once() {
    let mut office = office(&survey());
    let call = office.listener_keys(&["", "9"]);
    assert_eq!(office.listener_leaves(call), r#"partial {"score":"9"}"#);
    let call = office.listener_keys(&[""]);
    assert_eq!(office.listener_hears(call), "Again?");
    office.presses(call, "1");
    assert_eq!(office.listener_leaves(call), r#"reached {"again":"yes"}"#);
    assert_eq!(office.survey_counts(), ["again yes: 1", "score 9: 1"]);
    assert_eq!(office.lead(1).state, LeadState::Done);
}

#[test]
fn a_question_that_met_silence_is_the_only_one_of_the_retry() {
    let mut plain = survey();
    plain["questions"][1]["branches"] = json!([]);
    let mut office = office(&plain);
    let call = office.listener_keys(&["", "0", "", "", "2"]);
    assert_eq!(office.listener_leaves(call), r#"partial {"again":"no","score":"0"}"#);
    let call = office.listener_keys(&["", "1"]);
    assert_eq!(office.listener_leaves(call), r#"reached {"why":"price"}"#);
}

#[test]
fn a_number_out_of_range_is_asked_for_again_and_never_kept() {
    let mut office = office(&survey());
    let call = office.listener_keys(&["", "77", "100", "1*"]);
    assert!(office.listener_hears(call).ends_with("Goodbye."));
    assert_eq!(office.listener_leaves(call), "partial {}");
    let call = office.listener_keys(&["", "77"]);
    assert_eq!(office.listener_hears(call), "Please enter a number from 0 to 10. Score?");
    office.presses(call, "6");
    assert_eq!(office.listener_hears(call), "Why?");
    assert_eq!(office.listener_leaves(call), r#"partial {"score":"6"}"#);
    assert_eq!(office.lead(1).state, LeadState::Exhausted);
}

#[test]
fn the_opt_out_works_at_every_step() {
    let in_survey: [&[&str]; 5] =
        [&["9"], &["", "*"], &["", "9", "9"], &["", "9", "1", "*"], &["0", "9"]];
    let in_reminder: [&[&str]; 2] = [&["5", "9"], &["", "9"]];
    for (settings, cases) in [(survey(), &in_survey[..]), (reminder(), &in_reminder[..])] {
        for inputs in cases {
            let mut office = office(&settings);
            let call = office.listener_keys(inputs);
            office.hangs_up(call);
            assert_eq!(office.lead(1).state, LeadState::Blocked, "{inputs:?}");
        }
    }
    let mut detecting = reminder();
    (detecting["detects_machines"], detecting["mailbox_text"]) = (json!(true), json!("Call us."));
    let mut office = office(&detecting);
    let call = office.listener_keys(&[]);
    office.gives(
        Seen::AnsweredBy { after_screening: false, answerer: Answerer::Mailbox, ago_ms: 0 }
            .of(call),
    );
    office.presses(call, "9");
    office.hangs_up(call);
    assert_eq!(office.lead(1).state, LeadState::Blocked);
}

#[test]
fn a_key_an_answer_or_a_spoken_request_transfers_to_an_agent() {
    for (inputs, completed) in [(&["0"][..], 0), (&["", "3", "2"], 1), (&[""], 0)] {
        let mut office = office(&survey());
        office.is_ready("ana");
        let call = office.listener_keys(inputs);
        if inputs == [""] {
            let said =
                Utterance { text: "An agent".into(), phrase: Some("agent".into()), digits: None };
            office.in_flow(call, IvrResult::Heard(Box::new(said)));
        }
        assert_eq!(office.center.call(call).unwrap().offers().len(), 1, "{inputs:?}");
        office.gives(AgentCommand::AcceptOffer { call }.by(agent("ana"), office.command_id()));
        let leg = office.center.call(call).unwrap().leg_of(&agent("ana")).unwrap();
        office.answers(call, leg.0);
        office.hangs_up(call);
        assert_eq!(office.survey_figures(), [completed, 1, 0], "{inputs:?}");
    }
}

#[test]
fn a_transfer_that_nobody_takes_becomes_a_call_by_an_agent() {
    for has_agent in [false, true] {
        let mut office = office(&survey());
        if has_agent {
            office.is_ready("ana");
        }
        let call = office.listener_keys(&["0"]);
        if has_agent {
            office.now += MINUTE;
            office.gives(Command::Tick);
        }
        assert!(office.listener_hears(call).contains("call you back"));
        assert_eq!(office.listener_leaves(call), r#"partial {"asked_for_person":"yes"}"#);
        assert_eq!(office.lead(1).state, LeadState::NeedsAgent);
        assert_eq!(office.survey_figures(), [0, 0, 1]);
    }
}

#[test]
fn a_configured_flow_starts_over_and_its_latest_answers_count() {
    let text = "start = 'a'\n[steps]
        a = { do = 'collect', prompts = 'A?', variable = 'a', digits_max = 1, next = 'b', on_failure = 'bye' }
        b = { do = 'collect', prompts = 'B?', variable = 'b', digits_max = 1, next = 'bye', on_failure = 'bye' }
        bye = { do = 'play', prompts = 'Bye', next = 'end' }
        end = { do = 'hang_up' }";
    let mut office = office(&json!({ "mode": "agentless", "flow": "own" }));
    office.configures(|directory| directory.flows.extend([("own".into(), text.into())]));
    let outcomes = [&[][..], &["1"], &["2", "3"]].map(|inputs| {
        let call = office.listener_keys(inputs);
        office.listener_leaves(call)
    });
    assert_eq!(outcomes, ["not-heard {}", r#"partial {"a":"1"}"#, r#"reached {"a":"2","b":"3"}"#]);
    assert_eq!(office.survey_counts(), ["a 2: 1", "b 3: 1"]);
    assert_eq!(office.survey_figures(), [1, 0, 0]);
}

#[test]
fn loops_dead_ends_and_clashing_keys_are_refused() {
    for (path, value, code) in [
        ("/questions/1/branches/0/to", json!("score"), "survey-branch-loops"),
        ("/questions/1/branches/0/to", json!("why"), "survey-branch-loops"),
        ("/questions/1/branches/0/to", json!("gone"), "survey-branch-target-unknown"),
        ("/questions/1/branches/0/answer", json!("late"), "survey-branch-never-taken"),
        ("/questions/0/range/max", json!(5), "survey-branch-never-taken"),
        ("/questions/0/range/min", json!(7), "survey-question-never-asked"),
        ("/questions/0/range/min", json!(11), "survey-range-invalid"),
        ("/transfer_key", json!("9"), "survey-transfer-key-invalid"),
        ("/transfer_key", json!("1"), "survey-transfer-key-taken"),
        ("/queue", json!(null), "campaign-setting-missing"),
    ] {
        let mut wrong = json!(settings(&survey()));
        *wrong.pointer_mut(path).unwrap() = value;
        assert_eq!(reason(checks::check(&settings(&wrong))), code, "{path}");
    }
    let results =
        ["s", "S"].map(|key| json!({ "code": key, "label": key, "kind": "done", "key": key }));
    assert_eq!(
        reason(checks::check(&settings(&json!({ "results": results })))),
        "campaign-result-key-invalid"
    );
}

#[test]
fn twenty_long_questions_fit() {
    let choices: Value =
        (0..9).map(|key| (key.to_string(), format!("{key}{}", "答".repeat(20)))).collect();
    for (key, value) in [("choices", choices), ("range", json!({ "min": 0, "max": u32::MAX }))] {
        let mut long = reminder();
        long["questions"] = (0..20)
            .map(|n| json!({ "name": format!("q{n}"), "text": "问".repeat(300), key: value }))
            .collect();
        checks::check(&settings(&long)).unwrap();
    }
}

#[test]
fn the_apology_names_the_organisation_and_then_offers_the_opt_out() {
    let (number, sorry) =
        ("This call is from number 5 5 5 0 0 0.", "We are sorry that nobody is free to talk.");
    for (more, expected) in [
        (json!({}), format!("{number} {OFFER} {sorry}")),
        (
            json!({ "organisation": "A{c}me" }),
            format!("This is a telemarketing call from A{{c}}me. {OFFER} {number}"),
        ),
        (
            json!({ "organisation": "Acme", "purpose": "service", "abandoned_text": "Sorry." }),
            format!("This is Acme. {OFFER} {number} Sorry."),
        ),
    ] {
        let mut office = office(&more);
        office.batch_for(&[]);
        let source = office.center.campaign_terms(1).unwrap().abandoned_flow.clone().unwrap();
        let apology = Flow::parse("apology", &source.text.unwrap()).unwrap();
        let context = flow::Context { open: &|_| true, rated: &mut vec![], warnings: None };
        let Next::Act(_, action) = flow::start(&apology, &mut Variables::default(), context) else {
            panic!("nothing is said")
        };
        assert_eq!(words(&action), expected);
    }
}

#[test]
fn only_the_planner_makes_links_in_a_script() {
    let named = NewLead { name: "http://a.example/ &".into(), ..lead(1) };
    let lead = Office::running(&json!({}), vec![named]).lead(1);
    let script = "{name} (https://crm.example/?q={ name }). https://{name}/ https://crm.example/{none}，见http://b.example。";
    let parts = texts::script_parts(script, &lead);
    let links: Vec<_> = parts.iter().filter_map(|part| part.url.as_deref()).collect();
    assert_eq!(
        links,
        ["https://crm.example/?q=http%3A%2F%2Fa.example%2F%20%26", "http://b.example"]
    );
    assert_eq!(
        parts.into_iter().map(|part| part.text).collect::<String>(),
        texts::script(script, &lead).0
    );
}
