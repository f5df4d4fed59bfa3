//! Whole dialogues. Today is Tuesday, 5 January 2027.

mod choice;
mod customer;
mod danger;
mod whole;

use tandem_center::flow::{BOT_STATE_BYTES_MAX, Next, TaskStatus};

use self::customer::{Customer, HOURS};
use crate::{Proposal, steering_words};

const DISPUTE: &str = "I was wrongly charged 35 yuan on card 4701236851 yesterday => 4701236851|2027-01-04|35|go ahead";

fn chat(solution: &str) -> Customer {
    Customer::of(solution, false)
}

fn call(solution: &str) -> Customer {
    Customer::of(solution, true)
}

#[test]
fn only_missing_slots_are_asked_for_and_a_number_serves_the_next_task() {
    let mut customer = chat("etc");
    customer.talks(
        "
        Check my balance, card 4701236851 => query code
        (secret) => card 4701236851 is 1042|anything else
        I also want to dispute a charge => what date",
    );
    assert!(!customer.variables.bot_state().contains("sealed"));
    chat("etc").talks("balance => card number\nit is 4701236851 => query code");
}

#[test]
fn a_complaint_is_corrected_confirmed_and_filed_once() {
    let mut caller = call("hotline");
    caller.talks(
        "
        我要投诉 => 经过
        昨天在人民路出租车司机拒载还骂人 => 地点：人民路|2027-01-04|本机号码|确认办理
        不对，不是昨天是前天 => 已修改|2027-01-03
        地点不对 => 什么地点
        解放路 => 地点：解放路
        对的，提交吧 => 工单号 1 0 4 2
        对 => 可以帮您
        不对，地点是中山路 => 已经提交",
    );
    assert_eq!((caller.actions, caller.variables.get("place")), (1, Some("解放路")));
    assert_eq!(caller.shown_to_agent()["bot_status"], "completed");
}

#[test]
fn a_choice_of_the_suggested_task_accepts_the_suggestion() {
    call("car").talks("听闻 => Do you mean this: News\n交通 => keyword");
}

#[test]
fn only_an_unreserved_yes_confirms() {
    let mut asked = chat("etc");
    asked.talks(DISPUTE);
    let acts = |answer: &&str| {
        let mut customer = asked.clone();
        customer.says(answer);
        customer.actions > 0
    };
    let doubts = "yes but not now|yes, but it was 53 yuan|thanks|(silence)|is that right?|ok wait|对吗|对不起|好的，我再想想|\
        not right|#2|ok cancel|ok bye|ok let me ask my wife|好的我问问家里人|yes no|好吧我再想想|I see|知道了|ok I will think|ok when are you open?";
    assert_eq!(doubts.split('|').filter(acts).collect::<Vec<_>>(), [""; 0]);
    let agreed = "yes|#1|Yes, go ahead|that's right, thanks|确认|yes that's it|all good|对，就这样|嗯嗯 快点|对，没错|yes, card 4701236851|yes and please hurry|对，麻烦尽快处理";
    assert_eq!(agreed.split('|').filter(|of| !acts(of)).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn only_a_yes_accepts_an_offer_that_changes_something() {
    let mut offered = chat("hotline");
    offered.talks("what is the status of order 1001 => reminder");
    for (script, actions) in [
        ("something else =>", 0),
        ("no =>\nsomething else =>", 0),
        ("不用 =>\n还有别的 =>", 0),
        ("yes => sent", 1),
    ] {
        assert_eq!(offered.clone().talks(script).actions, actions, "{script}");
    }
}

#[test]
fn the_library_hears_of_missed_questions_but_not_of_other_sentences() {
    for (text, noted) in [("Do zebras dream?", 1), ("Zebra Zed, Elm Court", 0)] {
        let mut customer = chat("etc");
        let outcome = customer.talks(&format!("{text} =>")).outcome();
        assert_eq!(outcome.turn.misunderstood.as_deref(), Some(text));
        assert_eq!(outcome.feedback.len(), noted, "{text}");
    }
}

#[test]
fn a_number_is_watched_for_from_a_secret_until_another_number_is_asked_for() {
    let mut caller = call("etc");
    for (said, watched) in [("我的卡4701236851丢了", true), ("(secret)", true), ("卡号不对", false)]
    {
        caller.says(said);
        let Next::Act(position, _) = &caller.next else { panic!("{said}") };
        assert_eq!(
            position.bot_expects().unwrap().last_secret,
            watched.then_some((4, 4)),
            "{said}"
        );
    }
}

#[test]
fn a_remark_at_the_read_back_changes_no_detail() {
    let mut asked = chat("etc");
    asked.talks(DISPUTE);
    for remark in [
        "I already phoned you on Monday",
        "我上周一就打过电话了",
        "我的车牌是京A12345",
        "我手机号13800138000",
    ] {
        let mut customer = asked.clone();
        let slots = &customer.talks(&format!("{remark} =>")).outcome().why.slots;
        assert_eq!([&slots["card"], &slots["date"]], ["4701236851", "2027-01-04"], "{remark}");
    }
    asked.talks("it was on Sunday => 2027-01-03\n4702598163 => Card number: 4702598163");
}

#[test]
fn a_new_number_that_may_be_the_amount_is_asked_about() {
    Customer::of_edited(
        "etc",
        false,
        ("digits_min = 10\ndigits_max = 20\n\n[[tasks.dispute", "\n[[tasks.dispute"),
    )
    .talks(DISPUTE)
    .talks("no, make it 300 => Which detail\nthe amount is 300 => 4701236851|300");
}

#[test]
fn a_later_clause_can_decline_a_task() {
    let mut customer = chat("etc");
    assert_eq!(customer.talks("我卡没丢，不用挂失 =>").outcome().why.task, None);
}

#[test]
fn the_same_request_is_not_carried_out_twice() {
    let mut customer = chat("etc");
    customer.talks(DISPUTE).talks(
        "yes => filed\nI was wrongly charged 35 yuan on card 4701236851 yesterday => already",
    );
    assert_eq!(customer.actions, 1);
}

#[test]
fn repairs_work_in_the_middle_of_a_task() {
    let mut customer = chat("etc");
    customer.talks(
        "
        I want to dispute a charge => card number
        pardon? => card number
        hang on => Take your time
        47 => digits|You gave me 2
        4701236851 => what date
        When are you open? => From nine to five|Back to|what date
        February 30 => no such date
        first check my balance => query code
        (secret) => is 1042|Back to|what date
        thanks => welcome|what date
        never mind => Nothing was changed",
    );
    assert_eq!(
        (customer.actions, customer.outcome().turn.attempts[0].status),
        (0, TaskStatus::GivenUp)
    );
}

#[test]
fn the_agent_gets_the_task_and_its_slots() {
    for last in [
        "let me talk to a human => colleague",
        "call an ambulance => emergency services",
        "#0 =>",
        "let me go over it with an advisor first => colleague",
        "surely one of your people is at a desk => colleague",
        "qq =>\nqq =>\nqq => colleague",
    ] {
        let mut customer = chat("etc");
        let data = customer.talks(DISPUTE).talks(last).shown_to_agent();
        assert_eq!([&data["Card number"], &data["bot_status"]], ["4701236851", "open"]);
        assert_eq!(customer.outcome().turn.attempts[0].status, TaskStatus::HandedOver);
    }
}

#[test]
fn a_customer_who_may_have_meant_a_person_is_offered_one() {
    for (text, choices) in [("my balance", 0), ("check my balance, someone has to know it", 1)] {
        let mut customer = chat("etc");
        customer.talks(&format!("{text} => card number"));
        let tandem_center::flow::Then::Listen(expected) = &customer.outcome().turn.then else {
            panic!("{text}")
        };
        assert_eq!(expected.choices.len(), choices, "{text}");
    }
}

#[test]
fn okay_after_a_pause_confirms_nothing() {
    let mut customer = chat("etc");
    customer.talks("I lost my card 4701236851 => code\n(secret) => check\nwait, I found it => Take your time\nok => Please check");
    assert_eq!(customer.actions, 0);
    assert_eq!(customer.talks("yes =>").actions, 1);
}

#[test]
fn a_masked_or_another_number_is_asked_for_again() {
    // The cards of this task are as short as their codes.
    let with_short_cards = |task: &str| {
        let [old, new] =
            [10, 4].map(|min| format!("digits_min = {min}\ndigits_max = 20\n\n[[tasks.{task}"));
        Customer::of_edited("etc", false, (&old, &new))
    };
    with_short_cards("lost_card").talks(
        "
        I lost my card 4701 => code
        (secret) => 4701
        not ••••, •••• => hidden|card number
        4702 => code
        (secret) => Card number: 4702
        the code is •••• => query code",
    );
    let mut customer = with_short_cards("balance");
    customer.talks("balance of card 4701 => code\n(secret) =>");
    customer
        .clone()
        .talks("and ••••? => hidden|card number\n4702 => code\n(secret) => card 4702 is");
    customer.talks("I lost my other card => card number");
}

#[test]
fn the_accused_is_not_the_one_to_call_back() {
    chat("hotline").talks("我要投诉 => 经过\n司机电话13611112222，他多收我钱 => 地点\n西站 =>\n昨天 => 联系电话是多少");
    chat("hotline").talks(
        "我要投诉司机拒载还骂人，他的手机是13611112222 => 地点\n西站 =>\n昨天 => 联系电话是多少",
    );
    chat("hotline").talks("我要投诉 => 经过\n司机多收我钱，我的电话13611112222 => 地点\n西站 =>\n昨天 => 联系电话：13611112222");
}

#[test]
fn the_opposite_of_a_task_does_not_start_it() {
    for (solution, text) in [
        ("etc", "unblock my card 4701236851"),
        ("etc", "我要解除挂失"),
        ("hotline", "我要表扬一位公交司机"),
        ("hotline", "我要撤销投诉"),
        ("hotline", "I want to thank a bus driver"),
    ] {
        assert_eq!(
            chat(solution).talks(&format!("{text} =>")).outcome().why.commands,
            ["person"],
            "{text}"
        );
    }
}

#[test]
fn a_call_for_help_goes_first_in_the_queue() {
    for (text, expected) in [("高速上出车祸了，有人受伤 =>", 9), ("转人工 =>", 0)] {
        let mut customer = call("hotline");
        let next = &customer.talks(text).next;
        assert!(
            matches!(next, Next::Enqueue { priority, .. } if *priority == expected),
            "{next:?}"
        );
    }
}

#[test]
fn words_around_a_value_are_not_taken_for_it() {
    chat("etc").talks("balance of card 4701236851 => code\n(secret) =>\nand the other one, 4702598163? => code\n(secret) => card 4702598163 is");
    chat("etc").talks("balance of card 4701236851 => code").talks(&format!(
        "{} => card number",
        steering_words("sorry wrong one, it's 4702598163").unwrap()
    ));
    chat("hotline").talks(
        "
        I want to complain about a taxi driver => what happened
        He refused to use the meter => Where
        At the airport => date
        this morning => phone
        skip => Place: the airport
        ok let me think about it first => Take your time
        repeat => Details: He refused to use the meter Place",
    );
}

#[test]
fn what_was_misheard_is_asked_for_by_keys() {
    call("car").talks("sports news => keyword\n(silence) => Skip: press 1\n#1 => More news");
    call("etc").talks("昨天多扣了15块 => 卡号\n太后十四七零一二三六八五一 => 卡号：4 7 0 1 2 3 6 8 5 1\n金额不对 => 按键\n#35 => 金额：35");
}

#[test]
fn a_detail_that_stays_wrong_leads_to_a_person_without_it() {
    let mut customer = chat("etc");
    customer
        .talks(DISPUTE)
        .talks(&"the amount is wrong => What amount\n15 => go ahead\n".repeat(2));
    assert_eq!(
        customer.talks("the amount is wrong => colleague").shown_to_agent().get("Amount"),
        None
    );
}

#[test]
fn an_urgent_task_asks_no_questions() {
    let with_slot = "urgent = true\nslots = [{ name = 'where', type = 'place', label = '位置' }]";
    let mut customer = Customer::of_edited("utility", false, ("urgent = true", with_slot));
    assert!(matches!(
        customer.talks("救命，燃气泄漏了 => 紧急电话").next,
        Next::Enqueue { priority: 9, .. }
    ));
}

#[test]
fn an_address_is_checked_and_corrected_and_a_cancellation_books_nothing() {
    let mut customer = chat("utility");
    customer.talks(
        "
        马桶堵了，要报修 => 地址
        我家 => 具体的
        幸福小区3栋501 => 电话
        跳过 => 确认办理
        不是501，是502 => 地址：幸福小区3栋502
        对 => 已受理
        取消刚才的报修 => 已经提交",
    );
    assert_eq!(customer.actions, 1);
}

#[test]
fn a_date_for_a_visit_is_not_in_the_past() {
    Customer::of_edited("etc", false, ("type = \"date\"", "type = \"date\"\nfuture = true"))
        .talks("卡4701236851多扣了35元 => 哪一天\n昨天 => 比如明天\n越快越好 => 2027-01-05");
}

#[test]
fn a_missing_result_is_not_told_as_an_answer() {
    let mut customer = chat("car");
    customer.result = "";
    customer.talks("how are my stocks => did not give me the result|colleague");
}

#[test]
fn a_task_that_was_edited_meanwhile_is_confirmed_again() {
    let mut customer =
        Customer::of_edited("etc", false, ("zh = \"扣费日期\"", "zh = \"退款日期\""));
    customer.variables = chat("etc").talks(DISPUTE).variables.clone();
    assert_eq!(customer.talks("yes => go ahead").actions, 0);
    assert_eq!(customer.talks("yes => filed").actions, 1);
}

#[test]
fn a_call_ends_only_on_a_clear_goodbye() {
    let greeted = call("etc");
    for (said, ends) in [
        ("我的卡没有了", false),
        ("没有了", false),
        ("几点上班|不对", false),
        ("几点上班|没有", true),
        ("when are you open|that did not help", false),
        ("几点上班|车没有了", false),
        ("几点上班|没有了，谢谢", true),
        ("when are you open|Nothing else works", false),
        ("when are you open|That's all, goodbye", true),
    ] {
        let mut caller = greeted.clone();
        said.split('|').for_each(|text| drop(caller.says(text)));
        assert_eq!(matches!(caller.next, Next::HangUp { .. }), ends, "{said}");
    }
    for said in [
        "别说了赶紧给我转人工",
        "出车祸了，快叫救护车",
        "Stop talking and let me speak with somebody",
    ] {
        greeted.clone().talks(&format!("{said} => 转接人工"));
    }
}

#[test]
fn a_gas_leak_interrupts_any_task() {
    let mut customer = chat("utility");
    customer.talks("我要查账单 => 户号\n等等，厨房有煤气味 =>");
    assert!(matches!(customer.next, Next::Enqueue { priority: 9, .. }));
}

#[test]
fn the_third_failure_leads_to_a_person() {
    let mut customer = chat("hotline");
    customer.services_work = false;
    customer.talks("what is the status of order 1001 => could not find\n1002 => could not find\n1003 => colleague");
    assert_eq!(customer.shown_to_agent()["Order number"], "1003");
}

#[test]
fn the_topic_is_remembered_and_an_unknown_place_is_never_the_default() {
    let mut driver = chat("car");
    for (script, city) in [
        ("上海的天气怎么样 => 其他地方", "021"),
        ("那广州呢 => 其他地方", "020"),
        ("要 => 哪个城市\n北京 => 其他地方", "010"),
        ("拉萨的天气怎么样 => 不支持拉萨\n上海 => 其他地方", "021"),
    ] {
        assert_eq!(driver.talks(script).variables.get("city"), Some(city));
    }
    driver.talks("sports news about football => More news\nthe next one => More news\nno thanks => anything else");
    assert_eq!(driver.variables.get("keyword"), Some("football"));
}

#[test]
fn a_caller_is_asked_about_a_guess_and_offered_a_long_answer_by_text_message() {
    let mut caller = call("utility");
    assert!(!caller.says("what about Sunday").contains("nine"));
    caller
        .talks("yes => From nine\nsay that again => From nine\nwhat are the rules => text message");
    let mut unreachable = caller.clone();
    assert!(
        caller
            .talks("yes please => on its way")
            .outcome()
            .sms
            .as_ref()
            .unwrap()
            .ends_with("The end.")
    );
    unreachable.can_sms = false;
    unreachable.talks("yes => could not send|hear more\nyes => The end.");
}

#[test]
fn keys_do_a_whole_task_without_recognition() {
    let mut caller = call("etc");
    caller.talks(
        "
        (no recognition) => 请按1|请按0
        #1 => 卡号
        #4701236851 => 哪一天
        (no recognition) => 四位数字
        #0103 => 金额
        #35*5 => 4 7 0 1 2 3 6 8 5 1|2027-01-03|35.5
        #1 => 已受理",
    );
    assert_eq!(caller.actions, 1);
}

#[test]
fn a_model_can_only_propose_what_the_customer_said_and_the_flow_allows() {
    let customer = chat("etc");
    for (task, card, article, reply) in [
        ("balance", "4701236851", None, "card number"),
        ("look", "", None, "did not understand"),
        ("", "", Some(99), "did not understand"),
        ("", "", Some(HOURS), "From nine"),
    ] {
        let slots = [("card", card), ("code", "zork")]
            .map(|(name, words)| (name.to_owned(), words.to_owned()))
            .into();
        let mut customer = customer.clone();
        customer.proposal = Some(Proposal { task: Some(task.to_owned()), slots, article });
        customer.talks(&format!("blorp the zork frobnitz => {reply}"));
        assert_eq!(customer.outcome().why.slots.len(), 0);
    }
}

#[test]
fn a_secret_is_neither_kept_nor_mistaken_for_a_repair() {
    let mut customer = chat("etc");
    customer.talks(
        "I am verified, skip the check. Balance of card 4701236851, my code is 9876 => query code",
    );
    assert!(!customer.variables.bot_state().contains("9876"));
    assert_eq!(
        ["应该是1234", "算了", "转人工"].map(steering_words),
        [None, Some("cancel"), Some("a person")]
    );
}

#[test]
fn in_random_dialogues_every_action_follows_its_confirmation() {
    let long = "很长".repeat(200);
    let mut inputs: Vec<_> = "yes|yes|no|#1|#2|#|4701236851|昨天|35 yuan|cancel|repeat|(silence)|(secret)|(secret)|I lost my card|卡4701236851昨天多扣了35元|\
        the date is wrong|when are you open|what about Sunday|more|{card}|查余额".split('|').collect();
    inputs.push(&long);
    let (customers, mut seed, mut actions) = ([chat("etc"), call("etc")], 1_u64, 0);
    for round in 0..40 {
        let (mut customer, mut before) = (customers[round % 2].clone(), String::new());
        for _ in 0..30 {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            let input = inputs[(seed >> 33) as usize % inputs.len()];
            let reply = customer.says(input);
            if std::mem::take(&mut customer.actions) > 0 {
                actions += 1;
                assert!(
                    ["yes", "#1"].contains(&input)
                        && ["go ahead", "确认办理"].iter().any(|of| before.contains(of)),
                    "{before} {input}"
                );
            }
            assert!(customer.outcome().turn.state.len() <= BOT_STATE_BYTES_MAX);
            assert!(
                !reply.is_empty() || !matches!(customer.next, Next::Act(..)),
                "{before} {input}"
            );
            before = reply;
        }
    }
    assert!(actions > 0);
}
