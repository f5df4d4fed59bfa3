//! Summaries: which sentences are quoted, and which answers of a language model pass.

use serde_json::json;

use super::*;
use crate::summary::SummaryLanguage::{self, En, Zh};
use crate::summary::{BYTES_MAX, CHARS_MAX, Summary, facts, prose, quoted};
use crate::transcript::Speaker::{Agent, Customer};

fn empty(facts: &str, language: SummaryLanguage) -> Summary {
    Summary { facts: facts.to_owned(), language, began: START, points: Vec::new() }
}

/// The agent and the customer take turns, five seconds apart.
fn talk(texts: &[&str]) -> Vec<Line> {
    let turns = texts.iter().zip([Agent, Customer].into_iter().cycle()).zip(0..);
    turns.map(|((text, speaker), at)| line(at * 5, speaker, text)).collect()
}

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
Request: “My new kettle leaks at the handle.” [0:03]
Agreed: “I will send a replacement on Monday.” [0:12]
Detail: “It is 48213.” [0:09]";
    let summary = quoted(empty(&facts(&call, Some("Support"), En), En), &kettle());
    assert_eq!(summary.text(), expected);
    assert_eq!(summary.points[1].lines, kettle()[4..6]);
}

#[test]
fn greetings_do_not_displace_the_refund() {
    let english = talk(&[
        "Thank you for calling Northwind, my name is Ana and I will be happy to help you.",
        "Good morning Ana, my name is William Brown. Can you hear me? Terrible weather outside.",
        "I will look at your account.",
        "I was charged twice.",
        "I have refunded 35 pounds. You will get a short survey. I will be here if you need anything else.",
    ]);
    let expected =
        "\nRequest: “I was charged twice.” [0:15]\nAgreed: “I have refunded 35 pounds.” [0:20]";
    assert_eq!(quoted(empty("", En), &english).text(), expected);
    let chinese = talk(&[
        "您好，欢迎致电高速客服，工号1024为您服务。",
        "喂，听得到吗？我姓王。我的ETC被多扣了一笔通行费。",
        "我帮您查一下。三个工作日内退款。稍后会请您评价。",
    ]);
    let expected =
        "\n诉求：“我的ETC被多扣了一笔通行费。” [0:05]\n约定：“三个工作日内退款。” [0:10]";
    assert_eq!(quoted(empty("", Zh), &chinese).text(), expected);
}

#[test]
fn an_offer_is_agreed_only_if_it_is_accepted_and_a_refusal_never() {
    for (texts, expected) in [
        (["Shall I refund it?", "Yes, please."], "\nAgreed: “Shall I refund it?” [0:00]"),
        (["Shall I refund it?", "No, thanks."], ""),
        (["Have you changed the battery?", "Yes."], ""),
        (["您的退款已被驳回。", "好。"], "\nDetail: “您的退款已被驳回。” [0:00]"),
        (
            ["Your refund has been rejected.", "Okay."],
            "\nDetail: “Your refund has been rejected.” [0:00]",
        ),
        (["We will not refund it.", "Okay."], "\nDetail: “We will not refund it.” [0:00]"),
    ] {
        assert_eq!(quoted(empty("", En), &talk(&texts)).text(), expected);
    }
}

#[test]
fn a_summary_fits_into_a_note_however_much_was_said() {
    let long = |second| format!("我们会{second:02}{}", "处理".repeat(300));
    let lines =
        Vec::from_iter((0..40).map(|at| line(at, [Customer, Agent][at as usize % 2], &long(at))));
    let text =
        quoted(empty(&facts(&cdr(1, "support", "ana"), Some(&long(0)), Zh), Zh), &lines).text();
    assert!(text.len() <= BYTES_MAX && text.contains("…” [0:00]\n约定：“我们会39"), "{text}");
    let (input, is_cut) = prose::input(&lines);
    assert!(is_cut && input.len() < 24_100 && input.contains("会00") && input.contains("会39"));
}

/// The note, or the code of the error.
fn checked(answer: &str, lines: &[Line]) -> String {
    match prose::checked(empty("", En), answer, lines) {
        Ok(summary) => summary.text().trim().to_owned(),
        Err(error) => json!(error)["reason"]["code"].as_str().unwrap().to_owned(),
    }
}

#[test]
fn prose_needs_lines_but_no_exact_quotation() {
    for (answer, expected) in [
        (
            "1. **Request:** Order 48213 is faulty [2].\nAgreed: A new one. [5, 6, 99]",
            "Request: Order 48213 is faulty. [0:03]\nAgreed: A new one. [0:12]",
        ),
        ("诉求：“水壶漏水”【2】", "Request: 水壶漏水 [0:03]"),
        ("The “kettle is leaking”.", "Detail: The kettle is leaking. [0:03]"),
        ("Agreed: “a full refund” [5]", "summary-not-in-transcript"),
        ("Request: Order 48231 is faulty. [4]", "summary-not-in-transcript"),
        ("The customer has a problem. [0]", "summary-without-quotation"),
        (&format!("It leaks{}", "!".repeat(CHARS_MAX)), "summary-too-long"),
    ] {
        assert_eq!(checked(answer, &kettle()), expected);
    }
}

#[test]
fn figures_are_compared_by_their_values() {
    for (said, right, wrong) in [
        ("thirty-five pounds", "35", "5"),
        ("two hundred and six", "206", "200"),
        ("退您一百三十五块五", "135.50", "35"),
        ("four seven oh one", "4701", "470"),
        ("1,200.00 yuan", "1200", "120"),
        ("138 0013 8000", "13800138000", "1380"),
    ] {
        let check = |figure: &str| checked(&format!("Agreed: {figure} [1]"), &talk(&[said]));
        assert_eq!(check(right), format!("Agreed: {right} [0:00]"));
        assert_eq!(check(wrong), "summary-not-in-transcript", "{said}");
    }
}
