//! Stop words, and a flow that takes a request not to be called.

use serde_json::json;

use super::flows::says_all;
use super::shop::Shop;

const SMS: (&str, &str) = ("sms", "13800138000");

/// Sends a notice, and returns whether it was refused.
fn has_opted_out(shop: &mut Shop) -> bool {
    let notice =
        json!({ "notify": { "channel": "sms", "to": SMS.1, "text": "Your order is ready" } });
    let sent = shop.tries("sue", notice).unwrap();
    let outcome = crate::notices::outcome(&shop.from, sent.message).unwrap();
    matches!(outcome, crate::notices::NoticeOutcome::OptedOut)
}

#[test]
fn every_default_stop_word_ends_notices_and_an_ambiguous_one_is_confirmed() {
    let mut shop = Shop::at_version(7);
    let clear = ["STOP", "Revoke", "opt out", "Opt-out", "unsubscribe.", "TD", "退订", "拒收"];
    let ambiguous = ["quit", "End", "CANCEL", "R", "ｒ"];
    let confirmations = |shop: &Shop| -> i64 {
        let sql = "SELECT count(*) FROM said WHERE who = 'bot' AND body ->> 'text' LIKE '%START%'";
        shop.from.query_row(sql, [], |row| row.get(0)).unwrap()
    };
    for word in clear.into_iter().chain(ambiguous) {
        assert!(!has_opted_out(&mut shop), "{word}");
        let before = confirmations(&shop);
        shop.writes(SMS, word);
        shop.writes(SMS, word);
        assert!(has_opted_out(&mut shop), "{word}");
        assert_eq!(confirmations(&shop) - before, i64::from(ambiguous.contains(&word)), "{word}");
        shop.writes(SMS, "START");
    }
}

#[test]
fn an_answer_to_an_agent_is_no_opt_out_unless_it_can_mean_nothing_else() {
    for (version, word, opts_out) in [(7, "Cancel", false), (7, "STOP", true), (6, "Cancel", true)]
    {
        let mut shop = Shop::at_version(version);
        let sms = shop.writes(SMS, "About my order");
        shop.says("sue", sms, "Keep it or cancel it?").unwrap();
        shop.writes(SMS, word);
        assert_eq!(has_opted_out(&mut shop), opts_out, "{word} in version {version}");
    }
    let mut shop = Shop::at_version(7);
    shop.tries("sue", json!({ "begin": { "channel": "sms", "to": SMS.1, "text": "Sale" } }))
        .unwrap();
    shop.writes(SMS, "Quit");
    assert!(has_opted_out(&mut shop), "the customer has not asked for that message");
}

#[test]
fn an_answer_to_a_flow_is_no_opt_out() {
    let mut shop = Shop::at_version(7);
    let guided = "UPDATE channel_setup SET body = json_set(body, '$.flow', 'guide') WHERE name = 'channel sms'";
    assert_eq!(shop.from.execute(guided, []), Ok(1));
    shop.publishes(
        r#"
        start = "ask"
        steps.ask = { do = "ask", text = "L or R?", variable = "side", next = "tell", on_failure = "end" }
        steps.tell = { do = "play", prompts = ["You chose {side}."], next = "end" }
        steps.end = { do = "hang_up" }
        "#,
    );
    let sms = says_all(&mut shop, SMS, &["My earphone is broken", "R"]);
    assert_eq!(shop.told(sms), "You chose R.");
    assert!(!has_opted_out(&mut shop));
}

#[test]
fn a_flow_that_cannot_list_a_number_promises_nothing_and_hands_over() {
    let promise = "We will not call you again.";
    for (version, state) in [(7, "waiting"), (6, "closed")] {
        let mut shop = Shop::at_version(version);
        shop.publishes(&format!(
            r#"
            start = "promise"
            steps.promise = {{ do = "play", prompts = ["{promise}"], next = "set" }}
            steps.set = {{ do = "set", variables = {{ do_not_call = "yes" }}, next = "end" }}
            steps.end = {{ do = "hang_up" }}
            "#
        ));
        let chat = says_all(&mut shop, ("guided", "li"), &["No more calls"]);
        assert_eq!((shop.told(chat).contains(promise), &*shop.is(chat)), (version == 6, state));
    }
}
