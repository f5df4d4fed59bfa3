//! The days of single orders.

use std::sync::Arc;

use serde_json::json;
use tandem_protocol::error::ErrorCode::{
    BadRequest, Conflict, NotAllowed, NotFound, WrongRole, WrongState,
};
use tandem_protocol::error::Unavailable;
use tandem_protocol::words::Role;
use tandem_store::search::Search;
use tandem_store::{Reader, events};

use super::hotline::{DAY, Hotline, at, shipped};
use crate::audit::audit;
use crate::order::{Ending, OrderState};
use crate::query::Viewer;
use crate::reports::{FiguresQuery, Grouping, OrderCounts, figures};

#[test]
fn a_complaint_is_returned_redone_answered_and_rated_and_the_callers_clock_never_starts_again() {
    let mut line = Hotline::new();
    let order = line.opens(json!({}));
    let due = line.order(order).due;
    assert_eq!(
        (due.at, due.holidays.len(), &*due.make_up_days[0]),
        (at("2026-10-10 17:30"), 5, "2026-10-10")
    );
    assert_eq!(line.notices(), ["opened 1001 2026-10-10"]);
    line.plays(order, "rui review");
    line.tries("rui", "assign", order, json!({ "unit": "bus" })).unwrap();
    assert_eq!(line.tries("tao", "sign", order, json!({})), Err(NotFound));
    line.plays(order, "bo return");
    assert_eq!(line.lists("rui", json!({ "tray": "back" })), [order]);
    line.now += DAY;
    line.plays(order, "rui assign, tao sign, tao reply");
    assert_eq!(line.tries("tao", "accept", order, json!({})), Err(WrongRole));
    line.plays(order, "rui redo, tao reply, rui accept, ana call");
    assert_eq!(line.lists("ana", json!({ "tray": "inbox" })), [order]);
    for state in [OrderState::Assigned, OrderState::Closed] {
        line.tries("ana", "rate", order, json!({ "score": 1 })).unwrap();
        assert_eq!(line.order(order).state, state, "a dissatisfied caller sends it back once");
        if state == OrderState::Assigned {
            line.plays(order, "tao reply, rui accept");
        }
    }
    let done = line.order(order);
    assert_eq!((done.due, done.unit_due.unwrap().from, done.redone), (due, line.now, 2));
    line.waits_until(line.now + 99 * DAY);
    assert_eq!(
        line.notices(),
        ["answered 1001 2026-10-10 reply"; 2],
        "no timer goes on after the end"
    );
}

#[test]
fn each_deadline_fires_at_its_minute_and_once_and_is_told_to_those_it_concerns() {
    let mut line = Hotline::new();
    let order = line.opens(json!({}));
    line.plays(order, "rui review, rui assign");
    let fired = |line: &Hotline| {
        line.column(
            "SELECT what || ' ' || detail FROM order_step WHERE agent IS NULL ORDER BY number",
        )
    };
    for (day, what) in [
        ("09-29", &["overdue sign 1"][..]),
        ("10-08", &["warning unit 1 4"]),
        ("10-09", &["overdue unit 1 4", "warning caller 5"]),
        ("10-10", &["overdue caller 5"]),
        ("10-13", &["escalation caller 5"]),
    ] {
        let (before, time) = (fired(&line).len(), at(&format!("2026-{day} 17:30")));
        line.waits_until(time - 1);
        line.plays(order, "ana note");
        assert_eq!(fired(&line).len(), before);
        line.waits_until(time);
        assert_eq!(fired(&line)[before..], *what);
    }
    let asked = |who, role| {
        let told = events::after(&line.from, 0)
            .unwrap()
            .into_iter()
            .filter_map(|news| news.told(&tandem_store::views::Requester::with_role(who, role)));
        told.filter(|change| change.asks_you)
            .map(|change| change.what)
            .collect::<Vec<_>>()
            .join(" ")
    };
    assert_eq!(
        asked("tao", Role::Handler),
        "assign overdue warning overdue warning overdue escalation"
    );
    assert_eq!(asked("rui", Role::Handler), "open overdue overdue overdue");
    assert_eq!(
        (&*asked("sue", Role::Supervisor), &*asked("bo", Role::Handler)),
        ("escalation", "")
    );
    assert_eq!(
        line.tries("tao", "return", order, json!({})),
        Err(WrongState),
        "it is too late for that"
    );
}

#[test]
fn more_time_is_given_once_and_before_the_end_and_a_major_order_is_approved() {
    let mut line = Hotline::new();
    let [order, late] = [true, false].map(|major| line.opens(json!({ "major": major })));
    line.plays(order, "rui review");
    assert_eq!(line.tries("rui", "assign", order, json!({})), Err(WrongState));
    line.plays(order, "sue approve, rui assign, tao sign, tao extend");
    line.plays(late, "rui review, rui assign, tao sign");
    assert_eq!(line.lists("rui", json!({ "tray": "inbox" })), [order]);
    line.plays(order, "rui grant");
    assert_eq!(line.notices().last().unwrap(), "extended 1001 2026-10-23");
    line.now = at("2026-10-12 09:00");
    assert_eq!(
        [order, late].map(|of| line.tries("tao", "extend", of, json!({})).err()),
        [Some(WrongState); 2]
    );
}

#[test]
fn who_answers_second_is_refused_but_a_note_spoils_no_answer() {
    let mut line = Hotline::new();
    let order = line.opens(json!({}));
    let read = json!({ "version": line.order(order).version });
    line.plays(order, "ana urge, rui note");
    line.tries("ana", "answer", order, read.clone()).unwrap();
    assert_eq!(line.tries("rui", "answer", order, read), Err(Conflict));
}

#[test]
fn whatever_reaches_a_merged_order_is_the_last_targets_and_undoing_gives_back_what_was_there() {
    let mut line = Hotline::new();
    let first = line.opens(json!({}));
    line.plays(first, "rui review, rui assign, tao sign");
    line.now += DAY;
    let [second, third, fourth] =
        [2, 3, 4].map(|of| line.opens(json!({ "reporter": { "phone": format!("{of}") } })));
    let other = line.opens(json!({ "text": "A pothole", "reporter": {} }));
    assert_eq!([first, other].map(|of| line.sees("rui", of).unwrap().duplicates.len()), [3, 0]);
    let before = line.order(first);
    for (from, into) in [(first, second), (second, third), (fourth, first)] {
        line.tries("rui", "merge", from, json!({ "into": into })).unwrap();
    }
    assert_eq!(line.order(fourth).merged_into, Some(third));
    assert_eq!(
        line.tries("rui", "merge", third, json!({ "into": first })),
        Err(WrongState),
        "no circle"
    );
    assert_eq!(
        line.order(third).next_due,
        before.due.at,
        "the first caller waits no longer for it"
    );
    for (who, verb) in [("ana", "urge"), ("tao", "reply")] {
        assert_eq!(line.tries(who, verb, first, json!({})).unwrap().number, third);
    }
    line.plays(third, "ana answer");
    assert_eq!(line.notices().iter().filter(|text| text.starts_with("answered")).count(), 4);
    line.plays(first, "rui unmerge");
    assert_eq!(crate::order::WorkOrder { version: before.version, ..line.order(first) }, before);
}

#[test]
fn parts_have_their_parents_clock_and_it_closes_last() {
    let mut line = Hotline::new();
    let parent = line.opens(json!({}));
    line.now += DAY;
    line.tries("rui", "split", parent, json!({ "parts": ["The fare", "The smoking"] })).unwrap();
    assert_eq!(line.order(parent + 2).due, line.order(parent).due);
    line.plays(parent + 1, "rui assign, tao reply, rui accept");
    assert_eq!(line.tries("rui", "close", parent, json!({})), Err(WrongState));
    line.plays(parent + 2, "rui refuse");
    line.plays(parent, "rui accept, ana close");
    assert_eq!(line.notices()[1..], ["answered 1001 2026-10-10 reply\nrefuse"]);
}

#[test]
fn a_unit_does_not_learn_who_complains_until_an_approver_lets_it() {
    let mut line = Hotline::new();
    let order = line.opens(json!({ "text": "王小明 (138 0013 8000) 投诉司机拒载" }));
    assert_eq!(line.lists("tao", json!({ "q": "拒载" })), [0; 0]);
    line.plays(order, "rui review, rui assign");
    line.tries("ana", "note", order, json!({ "text": "Call 王小明 at 13800138000" })).unwrap();
    let seen = json!(line.sees("tao", order)).to_string();
    assert!(
        seen.contains("*** (*** **** ****) 投诉")
            && !seen.contains("小明")
            && !seen.contains("138000"),
        "{seen}"
    );
    let questions =
        [json!({ "q": "拒载" }), json!({ "q": "小明" }), json!({ "phone": "+8613800138000" })];
    assert_eq!(questions.map(|question| line.lists("tao", question).len()), [1, 0, 0]);
    assert_eq!((line.sees("bo", order), line.lists("bo", json!({ "q": "1001" }))), (None, vec![]));
    assert_eq!(line.tries("rui", "reveal", order, json!({})), Err(WrongRole));
    line.plays(order, "sue reveal");
    assert_eq!(line.sees("tao", order).unwrap().order.reporter.name.unwrap(), "王小明");
    line.plays(order, "rui retract");
    line.tries("rui", "assign", order, json!({ "unit": "bus" })).unwrap();
    assert_eq!(
        line.sees("bo", order).unwrap().order.reporter.name,
        None,
        "another unit was not let"
    );
}

#[test]
fn open_orders_go_on_by_their_version_and_those_of_a_removed_unit_go_to_the_dispatcher() {
    let mut line = Hotline::new();
    let old = line.opens(json!({}));
    line.plays(old, "rui review, rui assign");
    let changed = shipped().replace("\ndue = 5", "\ndue = 1\nrule = [{ verb = 'refuse' }]");
    line.publishes(&changed.replace("id = \"taxi\"", "id = \"cabs\""));
    let new = line.opens(json!({}));
    assert_eq!(line.lists("rui", json!({ "tray": "back" })), [old]);
    assert_eq!([old, new].map(|of| line.order(of).due.count), [5, 1]);
    assert_eq!(
        [old, new].map(|of| line.tries("rui", "refuse", of, json!({})).err()),
        [None, Some(WrongRole)]
    );
}

#[test]
fn a_purchase_goes_to_the_unit_on_duty_and_through_its_stages() {
    let mut line = Hotline::of(include_str!("../../../../../config/solutions/utility/centre.toml"));
    let wanted = |fields| json!({ "type": "purchase", "fields": fields });
    assert_eq!(
        line.tries_to_open(wanted(json!({ "place": "Oak Street" }))).unwrap_err().message,
        "Article is needed"
    );
    assert_eq!(
        line.tries_to_open(wanted(json!({ "colour": "red" }))).unwrap_err().code,
        NotAllowed
    );
    let order = line.opens(wanted(json!({ "商品": "Gas alarm", "place": "Oak Street" })));
    assert_eq!(order, 1001, "what is refused takes no number");
    assert_eq!(
        line.tries("bea", "advance", order, json!({ "stage": "refunded" })),
        Err(BadRequest)
    );
    for stage in ["shipped", "returned", "refunded"] {
        assert_eq!(line.tries("bea", "reply", order, json!({})), Err(WrongState));
        line.tries("bea", "advance", order, json!({ "stage": stage })).unwrap();
    }
    line.plays(order, "bea reply, ana close");
    assert_eq!(line.order(order).ending, Some(Ending::Finished));
}

#[test]
fn after_its_time_an_order_goes_with_its_words_its_letters_and_the_files_that_no_other_has() {
    let mut line = Hotline::of(&shipped().replace("\ndue = 5", "\ndue = 5\nkeep_days = 30"));
    let photo = vec![7; 600_000];
    let [shared, own, _unused] =
        [&photo[..], b"a receipt", b"never attached"].map(|of| line.uploads(of));
    let [shared_file, own_file] =
        [&shared, &own].map(|hash| json!({ "hash": hash, "name": "a.jpg" }));
    let going = line.opens(json!({ "files": [shared_file, own_file] }));
    let staying = line.opens(json!({ "files": [shared_file] }));
    assert_eq!(line.viewer("ana").file(staying, &own).unwrap(), None);
    line.plays(going, "ana answer");
    for days in [30, 1] {
        line.waits_until(line.now + days * DAY);
    }
    assert_eq!(line.lists("sue", json!({ "q": "司机" })), [staying]);
    assert_eq!(
        line.column("SELECT hash FROM file UNION SELECT body FROM outbox WHERE about = 1001"),
        [&*shared]
    );
    assert_eq!(line.viewer("ana").file(staying, &shared).unwrap().unwrap().hash, shared);
    assert_eq!(tandem_store::files::content(&line.from, &shared).unwrap().unwrap().1, photo);
    assert!(audit(&line.from).unwrap().0.unwrap().contains("1 open + 1 deleted"));
}

#[test]
fn a_damaged_index_is_made_anew() {
    let mut line = Hotline::new();
    let order = line.opens(json!({}));
    assert_eq!(line.lists("ana", json!({ "q": "车司" })), [order]);
    line.search = Search::beside(&line.path, crate::tests::catalog());
    std::fs::write(line.path.with_file_name("search").join("meta.json"), "{").unwrap();
    assert_eq!(
        ["车司", "拒", "机车", "*"].map(|q| line.lists("ana", json!({ "q": q })).len()),
        [1, 1, 0, 0]
    );
}

#[tokio::test]
async fn a_search_after_a_restart_says_that_the_index_is_not_ready() {
    let mut line = Hotline::new();
    let order = line.opens(json!({}));
    let search = Arc::new(Search::beside(&line.path, crate::tests::catalog()));
    let (records, now) = (Reader::new(&line.path), line.now);
    let find = || {
        let (search, query) = (Arc::clone(&search), serde_json::from_value(json!({ "q": "车司" })));
        records.ask(move |db| {
            let viewer = Viewer::new(db, ("sue", Role::Supervisor), now)?;
            assert!(viewer.detail(&search, order).unwrap().is_some());
            Ok(viewer.list(&search, &query.unwrap(), 10)?.len())
        })
    };
    assert_eq!(find().await, Err(Unavailable::Indexing));
    search.follow(&line.from).unwrap();
    assert_eq!(find().await, Ok(1));
}

#[test]
fn figures_stand_beside_those_of_the_month_and_the_year_before() {
    let mut line = Hotline::new();
    for time in ["2025-03-31 23:59", "2026-01-30 10:00", "2026-02-01 00:00", "2026-02-28 10:00"] {
        line.now = at(time);
        line.opens(json!({ "answer": "Yes" }));
    }
    line.now = at("2026-03-02 10:00");
    let fields = json!({ "fields": { "sector": "Taxi", "place": "East Station" } });
    let [good, late, _waiting] = [(); 3].map(|()| line.opens(fields.clone()));
    line.plays(good, "rui review, rui assign, tao reply, rui redo, tao reply, rui accept");
    line.tries("ana", "rate", good, json!({ "score": 4 })).unwrap();
    line.now += 20 * DAY;
    line.plays(late, "rui refuse");
    for (by, key) in [(Grouping::Type, "complaint"), (Grouping::Month, "2026-03")] {
        let query = FiguresQuery {
            from: at("2026-03-01 00:00"),
            to: at("2026-04-01 00:00"),
            by,
            zone: None,
        };
        let zone = jiff::tz::TimeZone::get("Asia/Shanghai").unwrap();
        let found = figures(
            &line.from,
            &query,
            &zone,
            (&tandem_protocol::scope::Scope::Everybody, line.now),
        )
        .unwrap()
        .unwrap();
        let [group] = &found.groups[..] else { panic!("{found:?}") };
        let counts = OrderCounts {
            accepted: 3,
            answered: 0,
            refused: 1,
            merged: 0,
            finished: 1,
            open: 1,
            in_time: 1,
            overdue: 2,
            redone: 1,
            rated: 1,
            satisfied: 1,
        };
        assert_eq!(
            (&*group.key, &group.now, group.period_before.answered, group.year_before.answered),
            (key, &counts, 2, 1)
        );
        assert_eq!((&*found.places[0].name, found.places[0].orders), ("East Station", 3));
        assert!(found.words.iter().any(|word| word.name == "拒载" && word.orders == 3));
    }
}
