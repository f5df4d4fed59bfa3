//! The rules of each channel, and what the outbox says.

use serde_json::{Value, json};
use tandem_store::outbox::{DeliveryStatus, Outbox, OutboxCommand};

use super::shop::{HOUR, MINUTE, Shop};

const MAIL: (&str, &str) = ("mail", "li@example.com");
const SMS: (&str, &str) = ("sms", "13800138000");

fn receipt(id: &str, delivery: &str) -> Value {
    json!({ "receipt": { "id": id, "delivery": delivery, "detail": "why" } })
}

#[test]
fn mails_find_their_thread_by_our_token_or_their_references() {
    let mut shop = Shop::new();
    let first = shop.gets(MAIL, "Lamp", json!({ "id": "a@x", "subject": "灯" }));
    assert_eq!(shop.gets(MAIL, "Lamp", json!({ "id": "a@x" })), first);
    assert_eq!(
        shop.sends(&DeliveryStatus::Accepted)[0].text,
        "We have your mail.\n\n-- \nThe shop"
    );
    shop.says("ana", first, "Which?").unwrap();
    let answer = shop.sends(&DeliveryStatus::Accepted).remove(0);
    assert_eq!(
        (&*answer.subject, answer.references, answer.is_automatic),
        ("Re: 灯", vec!["a@x".to_owned()], false)
    );
    shop.gets(
        MAIL,
        "I am away",
        json!({ "conversation": first, "is_automatic": true, "is_aside": true }),
    );
    assert_eq!(shop.is(first), "answered ana");
    shop.after(72 * HOUR);
    assert_eq!(shop.is(first), "closed ana");
    assert_eq!(
        (shop.gets(MAIL, "That", json!({ "references": ["lost@y", "a@x"] })), shop.is(first)),
        (first, "waiting".into())
    );
    assert_ne!(
        shop.gets(("mail", "eve@example.com"), "Me too", json!({ "references": ["a@x"] })),
        first
    );
    assert_ne!(shop.writes(MAIL, "Another matter"), first);
}

#[test]
fn two_mailboxes_that_acknowledge_end_after_one_mail_each_also_where_headers_are_lost() {
    for keeps_headers in [true, false] {
        let (mut shops, mut sent, mut is_automatic) = ([Shop::new(), Shop::new()], [0, 0], false);
        for round in (0..10).map(|round| round % 2) {
            shops[round].gets(
                ("mail", "help@example.org"),
                "…",
                json!({ "is_automatic": is_automatic }),
            );
            let Some(answer) = shops[round].sends(&DeliveryStatus::Accepted).pop() else { break };
            (sent[round], is_automatic) = (sent[round] + 1, answer.is_automatic && keeps_headers);
        }
        assert_eq!(sent, [1, i32::from(!keeps_headers)]);
    }
    let mut shop = Shop::new();
    for number in 0..210 {
        shop.writes(("mail", &format!("robot{number}@example.com")), "…");
    }
    assert_eq!(
        std::iter::repeat_with(|| shop.sends(&DeliveryStatus::Accepted).len())
            .take(5)
            .sum::<usize>(),
        200,
        "another address each time"
    );
}

#[test]
fn a_form_is_answered_by_mail_and_by_no_machine_and_what_is_old_is_deleted() {
    let mut shop = Shop::new();
    let form = shop.writes(("form", "li@example.com"), "Invoice");
    assert_eq!(
        (shop.sends(&DeliveryStatus::Accepted), shop.it(form).queue.as_deref()),
        (vec![], Some("billing"))
    );
    shop.says("cy", form, "Here").unwrap();
    assert_eq!(shop.sends(&DeliveryStatus::Named(vec!["m".into()]))[0].to, "li@example.com");
    shop.after(33 * 24 * HOUR);
    let left = "SELECT (SELECT count(*) FROM said) + (SELECT count(*) FROM outbox) + (SELECT count(*) FROM outbox_part)";
    assert_eq!(shop.from.query_row(left, [], |row| row.get(0)), Ok(0));
}

#[test]
fn a_message_is_as_far_as_its_worst_part_also_when_receipts_come_early_twice_or_lie() {
    let mut shop = Shop::new();
    let sms = shop.writes(SMS, "?");
    shop.says("ana", sms, "Long").unwrap();
    shop.hears("sms", receipt("1", "delivered"));
    shop.sends(&DeliveryStatus::Named(vec!["1".into(), "2".into()]));
    assert_eq!(shop.fates(sms), ["accepted"]);
    for (id, message) in [("2", "delivered"), ("2", "failed"), ("9", "failed"), ("1", "delivered")]
    {
        shop.hears("sms", receipt(id, message));
    }
    shop.says("ana", sms, "Ids come round").unwrap();
    shop.sends(&DeliveryStatus::Named(vec!["1".into()]));
    shop.hears("sms", receipt("1", "failed"));
    assert_eq!(shop.fates(sms), ["delivered", "failed"]);
    assert!(
        shop.says("ana", sms, &"长".repeat(700)).unwrap_err().message.contains("at most 10 parts")
    );
}

#[test]
fn what_a_dead_node_may_have_sent_goes_again_only_where_that_is_recognised() {
    let mut shop = Shop::new();
    let (sms, hook) = (shop.writes(SMS, "?"), shop.writes(("hook", "li"), "?"));
    let unsure = shop.says("ana", sms, "!").unwrap().message;
    shop.says("ana", hook, "!").unwrap();
    let first = shop.takes(None);
    shop.enters::<Outbox>("", &OutboxCommand::HandOver(first[0].0)).unwrap();
    for _ in 0..2 {
        shop.after(MINUTE);
        shop.sends(&DeliveryStatus::Accepted)
            .into_iter()
            .for_each(|again| assert_eq!(again, first[1].1));
    }
    assert_eq!([shop.fates(sms), shop.fates(hook)], [["unknown"], ["accepted"]]);
    shop.acts("ana", sms, json!({ "verb": "resend", "message": unsure })).unwrap();
    assert_eq!(shop.sends(&DeliveryStatus::Accepted)[0].text, "【店】!");
}

#[test]
fn what_a_dead_node_took_and_never_began_is_sent_by_another_node() {
    let mut shop = Shop::new();
    let sms = shop.writes(SMS, "?");
    shop.says("ana", sms, "!").unwrap();
    let (attempt, message) = shop.takes(None).remove(0);
    shop.after(MINUTE);
    assert_eq!(shop.takes(None), []);
    assert_eq!(shop.fates(sms), ["waiting"]);
    assert_eq!(shop.enters::<Outbox>("", &OutboxCommand::HandOver(attempt)).unwrap(), []);
    shop.after(MINUTE);
    assert_eq!(shop.sends(&DeliveryStatus::Unknown("it hung up".into())), [message]);
    assert_eq!(shop.fates(sms), ["unknown"]);
}

/// Tries an answer to a mail until it is settled. Each try hands it over or not, and ends with a fate or with its node.
/// Gives the number of tries and the mail's state.
fn tries_of_a_mail(tries: &[(bool, Option<DeliveryStatus>)]) -> (usize, String) {
    let mut shop = Shop::new();
    let mail = shop.writes(MAIL, "?");
    shop.sends(&DeliveryStatus::Accepted);
    shop.says("ana", mail, "!").unwrap();
    let mut count = 0;
    for (hands_over, fate) in tries {
        let Some((of, _)) = shop.takes(None).pop() else { break };
        count += 1;
        if *hands_over {
            assert_eq!(shop.enters::<Outbox>("", &OutboxCommand::HandOver(of)).unwrap(), [of]);
        }
        match fate {
            Some(fate) => shop.reports(of, fate.clone()),
            None => {
                shop.after(MINUTE);
                assert_eq!(shop.takes(None), []);
                assert_eq!(shop.enters::<Outbox>("", &OutboxCommand::HandOver(of)).unwrap(), []);
            }
        }
        shop.after(10 * MINUTE);
    }
    (count, shop.fates(mail).pop().unwrap())
}

#[test]
fn a_mail_that_may_have_arrived_is_repeated_once_at_most() {
    let unknown = || (true, Some(DeliveryStatus::Unknown("it hung up".into())));
    let accepted = || (true, Some(DeliveryStatus::Accepted));
    let later = |hands_over| (hands_over, Some(DeliveryStatus::Later("451".into())));
    let dies = |hands_over| (hands_over, None);
    for (tries, count, state) in [
        (vec![unknown(), unknown(), accepted()], 2, "unknown"),
        (vec![dies(true), dies(true), accepted()], 2, "unknown"),
        (vec![unknown(), later(true), later(false), dies(true), accepted()], 4, "unknown"),
        (vec![unknown(), (true, Some(DeliveryStatus::Refused("550".into())))], 2, "unknown"),
        (vec![later(true), (true, Some(DeliveryStatus::Refused("550".into())))], 2, "failed"),
        // What was certainly not delivered uses up no repetition.
        (vec![dies(false), later(true), unknown(), dies(false), accepted()], 5, "accepted"),
    ] {
        assert_eq!(tries_of_a_mail(&tries), (count, state.to_owned()), "{tries:?}");
    }
}

#[test]
fn a_mail_whose_lease_is_renewed_is_not_repeated_while_its_server_takes_ten_minutes() {
    let mut shop = Shop::new();
    let mail = shop.writes(MAIL, "?");
    let (of, _) = shop.takes(None).remove(0);
    for _ in 0..60 {
        shop.after(10_000);
        assert_eq!(shop.takes(None), []);
        assert_eq!(shop.enters::<Outbox>("", &OutboxCommand::Renew(of)).unwrap(), [of]);
    }
    shop.reports(of, DeliveryStatus::Accepted);
    assert_eq!(shop.fates(mail), ["accepted"]);
    assert_eq!(shop.enters::<Outbox>("", &OutboxCommand::Renew(of)).unwrap(), []);
}

#[test]
fn a_message_says_which_fields_were_shortened_also_after_its_receipt() {
    let mut shop = Shop::new();
    let sms = shop.writes(SMS, "?");
    shop.says("ana", sms, "!").unwrap();
    shop.sends(&DeliveryStatus::Shortened(
        vec!["1".into()],
        vec!["answer".into(), "thing2".into()],
    ));
    shop.hears("sms", receipt("1", "delivered"));
    let message =
        shop.detail(sms).messages.into_iter().find(|message| message.fate.is_some()).unwrap();
    let detail = "shortened to fit the provider's template: answer, thing2";
    assert_eq!((message.fate.as_deref(), &*message.detail), (Some("delivered"), detail));
}

#[test]
fn an_answer_leaves_before_the_notices_to_others_that_wait() {
    let mut shop = Shop::new();
    for number in 0..200 {
        let to = format!("13900139{number:03}");
        shop.tries("sue", json!({ "notify": { "channel": "sms", "to": to, "text": "Sale" } }))
            .unwrap();
    }
    let sms = shop.writes(SMS, "?");
    shop.says("ana", sms, "Here I am").unwrap();
    assert_eq!(shop.sends(&DeliveryStatus::Accepted)[0].text, "【店】Here I am");
}

#[test]
fn notices_keep_the_sending_hours_and_the_stop_word_and_hold_no_answer_back() {
    let mut shop = Shop::new();
    let notice = |number| json!({ "notify": { "channel": "sms", "to": SMS.1, "template": "ready", "values": { "number": number }, "reference": number } });
    shop.after(13 * HOUR);
    let sms = shop.writes(SMS, "?");
    assert_eq!(shop.tries("sue", notice("{7}")), shop.tries("sue", notice("{7}")));
    shop.says("ana", sms, "At night").unwrap();
    assert_eq!(shop.sends(&DeliveryStatus::Accepted)[0].text, "【店】At night");
    shop.after(9 * HOUR - MINUTE);
    assert_eq!(shop.sends(&DeliveryStatus::Accepted), []);
    shop.after(MINUTE);
    let [sent] = &shop.sends(&DeliveryStatus::Accepted)[..] else { panic!("one at eight") };
    assert_eq!(
        (&*sent.text, &*sent.template.as_ref().unwrap().0),
        ("【店】Order {7} is ready.", "T1")
    );
    shop.tries("sue", notice("8")).unwrap();
    shop.writes(SMS, " ｔｄ ");
    shop.tries("sue", notice("9")).unwrap();
    assert_eq!(
        (shop.sends(&DeliveryStatus::Accepted), &shop.fates(sms)[2..]),
        (vec![], &["failed".to_owned(), "failed".to_owned()][..])
    );
    shop.writes(SMS, "Start");
    shop.tries("sue", notice("10")).unwrap();
    assert_eq!(shop.sends(&DeliveryStatus::Accepted).len(), 1);
    let lacking = shop
        .tries("sue", json!({ "notify": { "channel": "sms", "to": SMS.1, "template": "ready" } }));
    assert_eq!(lacking.unwrap_err().message, "the template needs a value for number");
}

#[test]
fn wechat_joins_lines_counts_down_and_keeps_the_last_message_for_the_result() {
    let mut shop = Shop::new();
    let buys = |messages, until| json!({ "budget": { "messages": messages, "until": until } });
    let chat = shop.gets(("wechat", "o1"), "在吗", buys(5, shop.now + 48 * HOUR));
    shop.gets(("wechat", "o1"), "[menu]", buys(3, shop.now + MINUTE));
    shop.says("ana", chat, "您好").unwrap();
    shop.says("ana", chat, "请讲").unwrap();
    assert_eq!(shop.sends(&DeliveryStatus::Accepted), []);
    for (expected, left) in [("您好\n请讲", 4), ("再", 3), ("再", 2)] {
        shop.after(3_000);
        assert_eq!(
            (&*shop.sends(&DeliveryStatus::Accepted)[0].text, shop.it(chat).budget.unwrap().left),
            (expected, left)
        );
        shop.says("ana", chat, "再").unwrap();
    }
    shop.after(3_000);
    shop.sends(&DeliveryStatus::Accepted);
    assert!(shop.says("ana", chat, "再").unwrap_err().message.contains("kept for the result"));
    shop.acts(
        "ana",
        chat,
        json!({ "verb": "say", "text": "已修好", "seen": i64::MAX, "closes": true }),
    )
    .unwrap();
    assert_eq!(shop.sends(&DeliveryStatus::Accepted).len(), 1);
    assert!(shop.says("ana", chat, "还有").unwrap_err().message.ends_with("send an SMS"));
}
