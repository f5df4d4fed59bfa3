//! From the first draft to the archive, and what readers say on the way.

use serde_json::json;
use tandem_protocol::error::ErrorCode::{
    BadRequest, Conflict, NotAllowed, NotFound, TooLarge, WrongRole, WrongState,
};
use tandem_protocol::words::{Role, word};

use super::office::{DAY, Office};
use crate::{has_read, title};

fn states(office: &Office, number: i64) -> Vec<String> {
    office.reads("ada", number).unwrap().revisions.iter().map(|of| word(&of.state)).collect()
}

#[test]
fn what_is_returned_stays_as_it_was_and_readers_get_only_what_was_approved() {
    let mut office = Office::new();
    office.sets(1, json!({ "needs_review": true, "four_eyes": true }));
    let fare = office.writes("ana", json!({}), json!({ "title": " Fares\n", "body": "Ten" }));
    assert_eq!(office.saves("ben", fare, json!({ "title": "Mine" })), Err(NotFound));
    office.plays(fare, "ana submit");
    assert_eq!(office.saves("ana", fare, json!({ "title": "Late" })), Err(WrongState));
    assert_eq!(office.tries("sue", "approve", fare, json!({})), Err(WrongState));
    assert_eq!(office.tries("sue", "return", fare, json!({ "text": " " })), Err(BadRequest));
    assert_eq!(office.lists("sue", json!({ "tray": "waiting" })), [fare]);
    office.plays(fare, "sue return");
    office.saves("sue", fare, json!({ "title": "Fares", "body": "Eleven" })).unwrap();
    office.plays(fare, "ana submit");
    assert_eq!(office.tries("sue", "review", fare, json!({})), Err(WrongRole), "she wrote in it");
    assert_eq!([office.viewer("sue").duties().unwrap().waiting], [0]);
    office.plays(fare, "sam review, ada approve");
    assert_eq!(office.reads("ben", fare), None);
    assert_eq!(office.tries("ana", "publish", fare, json!({})), Err(WrongRole));
    office.plays(fare, "sue publish");
    office.saves("ana", fare, json!({ "title": "Secret fares", "body": "Twelve" })).unwrap();

    let read = office.reads("ben", fare).unwrap();
    assert_eq!((&*read.content.body, read.revision.approver.as_deref()), ("Eleven", Some("ada")));
    assert_eq!((read.verbs.len(), read.steps.len(), read.article.working), (0, 0, None));
    assert_eq!(title(&office.from, fare).unwrap().unwrap(), "Fares");
    let body =
        |who, of| office.viewer(who).detail(fare, Some(of)).unwrap().map(|of| of.content.body);
    assert_eq!([body("ana", 1), body("ben", 1), body("ben", 3)], [Some("Ten".into()), None, None]);
    assert_eq!(states(&office, fare), ["returned", "published", "draft"]);
    assert_eq!(office.items("ana", json!({ "tray": "mine" }))[0].title, "Secret fares");

    office.plays(fare, "ana discard, sue archive");
    assert_eq!(
        (office.reads("ben", fare), office.lists("sue", json!({ "tray": "archived" }))),
        (None, vec![fare])
    );
    assert_eq!(office.tries("ana", "delete", fare, json!({})), Err(WrongRole));
    office.tries("ana", "restore", fare, json!({ "revision": 2 })).unwrap();
    assert_eq!(states(&office, fare), ["returned", "archived", "discarded", "draft"]);
}

#[test]
fn a_lock_ends_with_its_desk_and_a_second_window_writes_over_nothing() {
    let mut office = Office::new();
    let number = office.writes("ana", json!({}), json!({ "title": "One" }));
    let version = office.reads("ana", number).unwrap().article.version;
    office.plays(number, "sue lock, ana unlock");
    assert_eq!(office.saves("ana", number, json!({ "title": "Two" })), Err(Conflict));
    assert_eq!(office.tries("ana", "take-over", number, json!({})), Err(WrongRole));
    office.waits(90_000);
    office.plays(number, "ana lock, sam take-over");
    assert_eq!(office.tries("ana", "lock", number, json!({})), Err(Conflict));
    let save = json!({ "version": version, "content": { "title": "Three" } });
    assert_eq!(office.tries("sam", "save", number, save.clone()), Ok(()));
    assert_eq!(office.tries("sam", "save", number, save), Err(Conflict));
}

#[test]
fn the_old_revision_holds_until_the_new_one_begins_and_that_until_it_ends() {
    let mut office = Office::new();
    let number = office.publishes(json!({}), json!({ "title": "Old" }));
    let (from, until) = (office.now + DAY, office.now + 3 * DAY);
    office.saves("ada", number, json!({ "title": "New", "from": from, "until": until })).unwrap();
    office.plays(number, "ada submit, sue approve, sue publish");
    assert_eq!(office.reads("ben", number).unwrap().content.title, "Old");
    office.waits(DAY);
    assert_eq!(office.reads("ben", number).unwrap().content.title, "New");
    office.now = until;
    assert_eq!(office.reads("ben", number), None, "also before the deadline has fired");
    office.waits(0);
    assert_eq!(states(&office, number), ["replaced", "archived"]);
}

#[test]
fn an_announcement_is_confirmed_for_each_revision_in_any_language() {
    let mut office = Office::new();
    let english = office.publishes(json!({ "kind": "announcement" }), json!({ "title": "Closed" }));
    let draft = json!({ "write": {
        "place": { "kind": "announcement", "language": "zh" }, "content": { "title": "关闭" }, "translates": english,
    } });
    let chinese = office.says("sue", draft.clone()).unwrap().number;
    assert_eq!(office.says("sue", draft), Err(Conflict));
    office.plays(chinese, "sue submit, sue approve, sue publish");
    let unread = |office: &Office| office.viewer("ana").duties().unwrap().unread;
    let note = |what, of, revision| json!({ "note": { "what": what, "article": of, "revision": revision } });
    assert!(!has_read(&office.from, "ana", english).unwrap());
    office.says("ana", note("opened", chinese, 1)).unwrap();
    assert_eq!((unread(&office), has_read(&office.from, "ana", english)), (1, Ok(true)));
    office.says("ana", note("confirmed", chinese, 1)).unwrap();
    assert_eq!(unread(&office), 0);
    let people = ["ana", "ben"].map(|id| (id.to_owned(), Role::Agent));
    let readers = office.viewer("sue").readers(english, &people).unwrap().unwrap();
    assert_eq!(readers.iter().map(|of| of.has_confirmed).collect::<Vec<_>>(), [true, false]);
    assert_eq!(office.viewer("ben").readers(english, &people), Ok(None));
    office.saves("sue", chinese, json!({ "title": "开放" })).unwrap();
    office.plays(chinese, "sue submit, sue approve, sue publish");
    assert_eq!(
        (unread(&office), office.says("ana", note("confirmed", chinese, 1))),
        (1, Err(Conflict))
    );
}

#[test]
fn who_only_reads_shares_an_experience_and_gets_an_answer_to_a_suggestion() {
    let mut office = Office::new();
    let write = |kind| json!({ "write": { "place": { "kind": kind }, "content": { "title": "Calm callers" } } });
    assert_eq!(office.says("tao", write("article")), Err(WrongRole));
    let number = office.says("tao", write("experience")).unwrap().number;
    assert_eq!(
        office.tries("tao", "move", number, json!({ "place": { "kind": "faq" } })),
        Err(WrongRole)
    );
    office.plays(number, "tao submit, sue approve");
    assert_eq!(office.lists("ben", json!({})), [number]);

    let wrong =
        json!({ "suggest": { "topic": "wrong", "article": number, "text": "Not on Sundays" } });
    let wrong = office.says("ben", wrong).unwrap().number;
    office
        .says("ana", json!({ "suggest": { "topic": "policy", "text": "Refund at once" } }))
        .unwrap();
    let counts = |office: &Office, open| {
        ["ana", "ben", "tao", "sue"]
            .map(|who| office.viewer(who).feedback(open, None, 9).unwrap().len())
    };
    assert_eq!(counts(&office, true), [1, 1, 1, 2]);
    let answer = json!({ "answer": { "number": wrong, "text": "Thank you" } });
    assert_eq!(office.says("ana", answer.clone()), Err(WrongRole));
    office.says("sue", answer.clone()).unwrap();
    assert_eq!((office.says("sam", answer), counts(&office, true)), (Err(Conflict), [1, 0, 0, 1]));
    assert_eq!(
        office.viewer("ben").feedback(false, None, 9).unwrap()[0].answer.as_deref(),
        Some("Thank you")
    );
    assert_eq!(office.viewer("sue").figures(7).unwrap().unhelpful[0].wrong, 1);
}

#[test]
fn branches_move_and_nobody_moves_an_approved_text_before_customers() {
    let mut office = Office::new();
    let public = office.sets(0, json!({ "public": true, "publishers": { "people": ["sam"] } }));
    let [first, second, other] = ["Taxi", " Taxi / Fares/", "Taxis"]
        .map(|of| office.publishes(json!({ "folder": of }), json!({ "title": of })));
    let moves = json!({ "move": { "library": 1, "from": "Taxi", "to": "Roads/出租车" } });
    assert_eq!(office.says("ana", moves.clone()), Err(WrongRole));
    assert_eq!(office.says("sue", moves).unwrap().taken, 2);
    assert_eq!(office.lists("ana", json!({ "folder": "Roads" })), [second, first]);
    assert_eq!(office.reads("ana", second).unwrap().article.place.folder, "Roads/出租车/Fares");
    let place = json!({ "place": { "library": public } });
    assert_eq!(office.tries("sue", "move", other, place.clone()), Err(WrongRole));
    assert_eq!(office.tries("sam", "move", other, place), Ok(()));
    let closes = [1, public].map(|of| office.says("ada", json!({ "close-library": of })).err());
    assert_eq!(closes, [Some(NotAllowed), Some(WrongState)]);
}

#[test]
fn what_is_empty_too_large_or_gone_is_refused() {
    let mut office = Office::new();
    for (content, code) in [
        (json!({ "title": " " }), BadRequest),
        (json!({ "title": "长".repeat(201) }), TooLarge),
        (json!({ "title": "A", "body": "x".repeat(500_001) }), TooLarge),
        (json!({ "title": "A", "until": i64::MAX }), BadRequest),
        (json!({ "title": "A", "from": 9, "until": 9 }), BadRequest),
        (json!({ "title": "A", "files": [{ "hash": "00", "name": "a.png" }] }), NotFound),
    ] {
        assert_eq!(office.says("ana", json!({ "write": { "content": content } })), Err(code));
    }
    assert_eq!(office.writes("ana", json!({}), json!({ "title": "A" })), 1);
    office.plays(1, "ana delete");
    assert_eq!(
        office.writes("ana", json!({}), json!({ "title": "B" })),
        2,
        "no link leads to another one"
    );
}
