//! Emergencies in calls and in writing, and the question whether anybody is in danger.

use tandem_center::flow::Next;

use super::customer::Customer;
use super::{DISPUTE, call, chat};
use crate::steering_words;

const ASKED: &str = "Is anybody in danger";
/// Stands for any doubtful sentence, whatever the class has learned.
const DOUBT: &str = "somebody may be in danger";

#[track_caller]
fn assert_goes_first(customer: &Customer) {
    assert!(matches!(customer.next, Next::Enqueue { priority: 9, .. }), "{:?}", customer.next);
}

/// A customer of the hotline who has been asked, and the complaint that made the bot ask.
fn asked() -> (Customer, String) {
    let details = "and he was shouting|and he scared me|and I hit my head|and he threatened me|and I fell|and my son fell over|\
        and he nearly crashed|and my arm hurts|and he locked the door|and he grabbed my arm|and my mother fell and hurt her leg";
    let customer = chat("hotline");
    let asks = |detail: &str| {
        let text = format!("I want to complain about a taxi driver, he was rude {detail}");
        let mut customer = customer.clone();
        customer.says(&text).contains(ASKED).then_some((customer, text))
    };
    details.split('|').find_map(asks).expect("one of these is doubtful")
}

#[test]
fn an_emergency_in_new_words_starts_no_ordinary_task() {
    for (solution, text) in [
        ("utility", "Flames coming out of the meter box"),
        ("car", "车掉水里了"),
        ("hotline", "I am locked in a taxi and the driver will not open the door"),
        ("hotline", "我被锁在出租车里了"),
        ("etc", "my passenger has gone limp"),
    ] {
        for mut customer in [chat(solution), call(solution)] {
            customer.says(text);
            if customer.outcome().why.commands == ["danger"] {
                customer.says("yes");
            }
            assert_goes_first(&customer);
            assert_eq!(customer.actions, 0, "{text}");
        }
    }
}

#[test]
fn an_emergency_interrupts_a_question_and_a_read_back() {
    for before in ["I want to dispute a charge => card number", DISPUTE] {
        let mut customer = chat("etc");
        customer.talks(before).talks("yes but my wife has stopped breathing => emergency services");
        assert_goes_first(&customer);
        assert_eq!(customer.actions, 0);
    }
}

#[test]
fn after_a_no_the_request_goes_on() {
    let (asked, text) = asked();
    assert!(asked.outcome().turn.attempts.is_empty() && !asked.outcome().is_served);
    for answer in ["no", "No", "2", "#2", "没有", "nobody", "we are all fine", "no, nobody is hurt"]
    {
        let mut customer = asked.clone();
        customer.says(answer);
        let outcome = customer.outcome();
        assert_eq!(outcome.why.task.as_deref(), Some("complaint"), "{answer}");
        assert_eq!(outcome.question.as_ref(), Some(&text), "{answer}");
        assert!(outcome.why.asks.is_some() && !outcome.turn.is_urgent, "{answer}");
    }
}

#[test]
fn anything_but_a_no_is_an_emergency() {
    let (asked, _) = asked();
    for answers in [
        "yes",
        "#1",
        "#0",
        "有",
        "I don't know",
        "no, but she is not breathing",
        "(silence)|(silence)",
        "qq|qq",
    ] {
        let mut customer = asked.clone();
        let replies: Vec<_> = answers.split('|').map(|of| customer.says(of)).collect();
        assert!(replies.concat().contains("emergency services"), "{answers}: {replies:?}");
        assert_goes_first(&customer);
    }
}

#[test]
fn a_yes_to_the_question_confirms_no_task_and_a_no_returns_to_it() {
    let mut customer = chat("etc");
    customer.talks(DISPUTE).talks(&format!("{DOUBT} => {ASKED}"));
    assert_eq!(customer.clone().talks("yes => emergency services").actions, 0);
    assert_eq!(customer.talks("no => go ahead\nyes => filed").actions, 1);
}

#[test]
fn a_denied_hazard_is_no_emergency() {
    for text in [
        "I don't smell gas",
        "there is no smell of gas, the cooker just won't light",
        "没闻到煤气味",
        "没有漏气，就是打不着火",
    ] {
        let mut customer = chat("utility");
        customer.says(text);
        let outcome = customer.outcome();
        assert!(!outcome.turn.is_urgent && outcome.why.commands != ["danger"], "{text}");
        assert!(outcome.why.tasks.iter().all(|of| of.task != "gas_leak"), "{text}");
    }
    assert_goes_first(chat("utility").talks("I don't smell gas but the pipe is hissing =>"));
}

#[test]
fn the_keywords_of_an_urgent_task_work_without_a_question() {
    for (keyword, text) in [("code purple", "we have a code purple"), ("no gas", "we have no gas")]
    {
        let keywords = format!("\"{keyword}\", \"gas leaks\"");
        let mut customer = Customer::of_edited("utility", false, ("\"gas leaks\"", &keywords));
        assert_goes_first(customer.talks(&format!("{text} =>")));
    }
}

#[test]
fn help_hands_over_only_after_a_misunderstanding() {
    for help in ["help", "Help me!", "帮帮我"] {
        for mut customer in [chat("etc"), call("etc")] {
            customer.talks(&format!("qq =>\n{help} =>"));
            assert!(matches!(customer.next, Next::Enqueue { .. }), "{help}");
        }
    }
    chat("etc").talks("help => How can I help");
}

#[test]
fn danger_is_heard_at_the_question_for_a_secret() {
    assert_eq!(steering_words("my husband is unconscious"), Some("this is an emergency"));
    for code in ["nine one one two", "幺幺零九", "1190", "it is 9110"] {
        assert_eq!(steering_words(code), None, "{code}");
    }
    chat("etc")
        .talks(&format!("balance of card 4701236851 => code\n{DOUBT} => {ASKED}\nno => code"));
}

#[test]
fn no_example_of_an_ordinary_task_alarms_its_bot() {
    for solution in ["car", "etc", "hotline", "utility"] {
        let customer = chat(solution);
        let tasks = customer.bot.tasks().filter(|(_, task)| !task.urgent);
        let alarming: Vec<_> = tasks
            .flat_map(|(_, task)| &task.examples)
            .filter(|of| {
                customer.bot.danger.judge(of) != tandem_understanding::danger::Danger::Absent
            })
            .collect();
        assert!(alarming.is_empty(), "{solution}: {alarming:?}");
    }
}

/// The general class is measured in `tandem-understanding`. Each bot has also learned from its own tasks.
#[test]
fn the_bot_of_each_solution_finds_nine_of_ten_unseen_emergencies() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../understanding/tests/danger/unseen.tsv");
    let file = std::fs::read_to_string(path).unwrap();
    let percents = ["car", "etc", "hotline", "utility"].map(|solution| {
        let greeted = chat(solution);
        let alarms = |line: &&str| {
            let mut customer = greeted.clone();
            customer.says(line.rsplit('\t').next().unwrap());
            let outcome = customer.outcome();
            let by_class =
                outcome.why.commands.iter().any(|of| of == "danger" || of == "emergency");
            let by_task = outcome.turn.is_urgent && !by_class;
            // An urgent task's keywords are the centre's choice, and work whatever the class says.
            if by_task && line.starts_with("ordinary") {
                println!("{solution} starts its urgent task: {line}");
                return false;
            }
            by_class || by_task
        };
        let [found, alarmed] = ["danger\t", "ordinary\t"].map(|label| {
            let lines = file.lines().filter(|line| line.starts_with(label));
            100.0 * lines.clone().filter(alarms).count() as f32 / lines.count() as f32
        });
        println!("{solution}: {found:.1} % of emergencies, {alarmed:.1} % of ordinary openings");
        (found, alarmed)
    });
    assert!(percents.iter().all(|of| of.0 >= 90.0 && of.1 <= 3.0), "{percents:?}");
}
