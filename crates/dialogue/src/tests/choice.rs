//! Tasks against articles, and subjects that neither is about.

use super::chat;

fn reaction(solution: &str, text: &str) -> String {
    let mut customer = chat(solution);
    customer.says(text);
    customer.outcome().why.commands[0].clone()
}

#[test]
fn a_near_article_wins_against_a_task_that_only_shares_words() {
    assert_eq!(reaction("etc", "The barrier did not lift"), "answer");
    assert_ne!(
        reaction("etc", "barrier aside, my card was stolen, please block my card"),
        "answer"
    );
}

#[test]
fn another_subject_starts_no_task_unless_it_is_a_detail_or_the_task_takes_any() {
    for text in ["I lost my driving licence", "我的护照丢了", "what is the balance of my pension"]
    {
        assert_eq!(reaction("etc", text), "nothing", "{text}");
    }
    assert_ne!(reaction("etc", "I lost my card at the supermarket"), "nothing");
    assert_eq!(reaction("etc", "block card 4701236851, I lost it in a hotel"), "start");
    assert_eq!(reaction("hotline", "I want to complain about a hotel"), "start");
}

#[test]
fn a_change_is_not_started_by_asking_its_price_or_whether_it_is_done_or_by_calling_it_off() {
    for (solution, text) in [
        ("etc", "block lost card fee"),
        ("etc", "挂失多少钱"),
        ("etc", "did you block my card yet?"),
        ("etc", "has my lost card report gone through?"),
        ("etc", "我的挂失办好了吗"),
        ("utility", "取消明天的上门维修"),
        ("utility", "cancel my boiler repair tomorrow"),
    ] {
        let mut customer = chat(solution);
        customer.says(text);
        let task = customer.outcome().why.task.as_deref();
        assert!(!matches!(task, Some("lost_card" | "repair")), "{text}");
    }
}
