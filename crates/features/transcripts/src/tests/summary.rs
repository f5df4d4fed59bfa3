//! Summaries: which sentences are quoted, and which answers of a language model pass.

use serde_json::json;

use super::*;
use crate::summary::SummaryLanguage::{En, Zh};
use crate::summary::{BYTES_MAX, facts, prose, quoted};
use crate::transcript::Speaker::{Agent, Customer};

fn kettle() -> Vec<Line> {
    vec![
        line(0, Agent, "Good morning, how can I help you?"),
        line(3, Customer, "Hello. My new kettle leaks at the handle."),
        line(6, Agent, "I am sorry. Which order was it?"),
        line(9, Customer, "It is 48213."),
        line(12, Agent, "Thank you. I will send a replacement"),
        line(14, Agent, "on Monday."),
        line(16, Customer, "Great, thank you very much. Bye."),
    ]
}

#[test]
fn the_request_the_number_and_the_promise_are_quoted_without_small_talk() {
    let mut call = cdr(1, "support", "ana");
    (call.hold_ms, call.variables) =
        (9_000, vec![("dialogue".into(), "repairs / a person".into())]);
    let expected = "Inbound call, queue Support, talk time 1:23, on hold 0:09.
In the voice menu: “repairs / a person”
Customer: “My new kettle leaks at the handle.”
Customer: “It is 48213.”
Agent: “I will send a replacement”";
    assert_eq!(quoted(facts(&call, Some("Support"), En), &kettle(), En), expected);
}

#[test]
fn a_chinese_call_is_summarised_alike() {
    let lines = [
        line(0, Agent, "您好，很高兴为您服务。请问有什么可以帮您？"),
        line(3, Customer, "喂，你好。我的ETC被多扣了一笔通行费。"),
        line(9, Agent, "好的。我们会在三个工作日内退款。"),
        line(12, Customer, "好的，谢谢，再见。"),
    ];
    let expected = "呼入，通话时长 1:23。\n客户：“我的ETC被多扣了一笔通行费。”\n坐席：“我们会在三个工作日内退款。”";
    assert_eq!(quoted(facts(&cdr(1, "support", "ana"), None, Zh), &lines, Zh), expected);
}

#[test]
fn a_summary_fits_into_a_note_however_much_was_said() {
    let long = |second| format!("我们会{second:02}{}", "处理".repeat(300));
    let lines =
        Vec::from_iter((0..40).map(|at| line(at, [Customer, Agent][at as usize % 2], &long(at))));
    let text = quoted(facts(&cdr(1, "support", "ana"), Some(&long(0)), Zh), &lines, Zh);
    assert!(text.len() <= BYTES_MAX && text.contains("…”\n坐席：“我们会39"), "{text}");
    let (input, is_cut) = prose::input(&lines);
    assert!(is_cut && input.len() < 24_100 && input.contains("会00") && input.contains("会39"));
}

#[test]
fn prose_passes_only_if_its_quotations_and_numbers_were_said() {
    let check = |answer: &str| {
        let checked = prose::checked("Facts.", answer, &kettle());
        checked.map_err(|error| json!(error)["reason"]["code"].as_str().unwrap().to_owned())
    };
    let good = "Order 48213: the \"kettle leaks\". Ana said “I will send a replacement on Monday.”";
    assert_eq!(check(good), Ok(format!("Facts.\n{good}")));
    for (answer, reason) in [
        ("The \"kettle leaks\", and Ana promised “a full refund”.", "summary-not-in-transcript"),
        ("The \"kettle leaks\" of order 48231.", "summary-not-in-transcript"),
        ("Somebody said 「the handle. I am sorry」.", "summary-not-in-transcript"),
        ("The \"kettle leaks\", and “a refund was", "summary-not-in-transcript"),
        ("The customer has a problem \"\".", "summary-without-quotation"),
        (&format!("The \"kettle leaks\"{}", "!".repeat(BYTES_MAX)), "summary-too-long"),
    ] {
        assert_eq!(check(answer), Err(reason.to_owned()), "{answer}");
    }
}
