//! How events become outcomes and misunderstood sentences.

use rusqlite::Connection;
use tandem_center::flow::TaskStatus::{Completed, GivenUp, Open, Running};
use tandem_center::flow::{BotEvent, TaskAttempt, TaskStatus};
use tandem_conversations::bus::ConversationEvent;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_store::testing::transaction;
use tandem_store::{Catalog, Transaction, deadlines};

use crate::misunderstood::{self, PER_INTERACTION_MAX, RETENTION_MS, masked};
use crate::rules::handle;
use crate::{Bots, attempts};

#[test]
fn an_attempt_is_settled_by_how_its_dialogue_ends() {
    use BotEvent::{CarriedOut, Finished, HandedOver};
    for (events, expected) in [
        (vec![turn(Open)], "given_up"),
        (vec![turn(Open), HandedOver], "handed_over"),
        (vec![turn(Open), Finished], "given_up"),
        (vec![turn(Running)], "given_up"),
        (vec![turn(Running), Finished], "completed"),
        (vec![turn(Running), CarriedOut], "completed"),
        (vec![turn(Running), CarriedOut, HandedOver], "handed_over"),
        (vec![turn(Running), CarriedOut, turn(Open)], "given_up"),
        (vec![turn(Running), CarriedOut, turn(GivenUp)], "given_up"),
        (vec![turn(Open), turn(Completed), HandedOver], "completed"),
        (vec![turn(Completed), turn(Open)], "completed given_up"),
    ] {
        with_rows(|tx| {
            events.iter().for_each(|event| tell(tx, 1, event));
            handle(
                tx,
                Event::Own(&ConversationEvent::Closed { conversation: 1, was_answered: false }),
            )
            .unwrap();
            // It is reopened, and the numbers begin again.
            tell(tx, 1, &turn(Open));
            let items = attempts::of(tx.db, Source::Conversation, &["1".to_owned()]).unwrap();
            let outcomes = Vec::from_iter(items.into_iter().map(|item| item.state));
            assert_eq!(outcomes.join(" "), format!("{expected} open"), "{events:?}");
        });
    }
}

#[test]
fn long_numbers_are_masked_in_every_form() {
    for (text, expected) in [
        ("card 6222 0212-3456, please", "card ••••, please"),
        ("密码是一二三四吗，１２３４５", "密码是••••吗，••••"),
        ("it is Four seven oh one", "it is ••••"),
        ("someone took bus 101 at 9", "someone took bus 101 at 9"),
    ] {
        assert_eq!(masked(text), expected);
    }
}

#[test]
fn sentences_are_bounded_and_expire() {
    with_rows(|tx| {
        let (flow, language) = ("main".to_owned(), "en".to_owned());
        let event = BotEvent::Turn {
            flow,
            language,
            attempts: Vec::new(),
            misunderstood: Some("Hm?".into()),
        };
        let count = || misunderstood::list(tx.db, None).unwrap().items[0].count;
        (0..20).for_each(|_| tell(tx, 1, &event));
        tell(&transaction(tx.db, tx.catalog, 5), 2, &event);
        assert_eq!(count(), PER_INTERACTION_MAX + 1);
        assert_eq!(deadlines::next(tx.db).unwrap(), Some(RETENTION_MS));
        misunderstood::expire(&transaction(tx.db, tx.catalog, RETENTION_MS)).unwrap();
        assert_eq!((count(), deadlines::next(tx.db).unwrap()), (1, Some(RETENTION_MS + 5)));
    });
}

fn turn(status: TaskStatus) -> BotEvent {
    let attempts = vec![TaskAttempt {
        number: 1,
        task: "balance".to_owned(),
        status,
        title: "Balance".to_owned(),
    }];
    BotEvent::Turn { flow: "main".into(), language: "en".into(), attempts, misunderstood: None }
}

fn tell(tx: &Transaction<'_>, conversation: i64, event: &BotEvent) {
    handle(
        tx,
        Event::Own(&ConversationEvent::Bot {
            conversation,
            channel: "chat".into(),
            queue: "sales".into(),
            event: event.clone(),
        }),
    )
    .unwrap();
}

fn with_rows(test: impl FnOnce(&Transaction<'_>)) {
    let (db, catalog) = (Connection::open_in_memory().unwrap(), Catalog::of(&[&Bots]));
    catalog.create_tables(&db).unwrap();
    test(&transaction(&db, &catalog, 0));
}
