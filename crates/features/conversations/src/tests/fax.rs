//! The rules of fax, with the reports that nodes would make.

use serde_json::{Value, json};
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::Config;
use tandem_store::files::{Files, StoredFile};
use tandem_store::testing::{erase, transaction};
use tandem_store::{DataSubject, all};

use super::shop::{CENTRE, HOUR, MINUTE, Shop};
use crate::command::{ConversationResult, ConversationsQuery};
use crate::fax::FaxFailure::{Busy, Cancelled, Document, Interrupted, InvalidNumber, Transmission};
use crate::fax::{Ending, Fax, FaxFailure, Faxes};

const NUMBER: &str = "+8613800138000";

impl Shop {
    fn fax(&mut self, who: &str, command: Value) -> Result<ConversationResult, ErrorBody> {
        self.enters::<Faxes>(who, &serde_json::from_value(command).unwrap())
    }

    fn report(&mut self, what: &str, fields: Value) -> ConversationResult {
        self.fax("", json!({ what: fields })).unwrap()
    }

    fn store(&mut self, content: &str) -> String {
        let file = StoredFile::of(content.as_bytes());
        self.enters::<Files>("", &file.in_store()).unwrap();
        file.hash
    }

    /// Every report comes twice. The file store still has `kept` of the pages at the end.
    fn receive(&mut self, from: Option<&str>, (pages, kept): (u32, u32), ending: Ending) -> Fax {
        let call = self.center.index().to_string();
        let mut reports =
            vec![("answered", json!({ "call": call, "channel": "fax", "from": from }))];
        for page in 1..=pages {
            let hash = self.store(&format!("{call} {page}"));
            let fields =
                json!({ "call": call, "page": page, "hash": hash, "is_damaged": page == 2 });
            reports.push(("received", fields));
        }
        let document = (kept > 0).then(|| (self.store(&call), kept));
        reports.push(("reception-ended", json!({ "call": call, "ending": ending })));
        reports.push(("deliver", json!({ "call": call, "document": document })));
        let mut message = None;
        for (what, fields) in reports {
            message = self.report(what, fields.clone()).message;
            assert_eq!(self.report(what, fields).message, None);
        }
        Fax::read(&self.from, message.unwrap()).unwrap().unwrap()
    }

    fn send_fax(&mut self, who: &str, mut fax: Value) -> Result<ConversationResult, ErrorBody> {
        (fax["channel"], fax["text"]) = (json!("fax"), json!("Our offer"));
        self.fax(who, json!({ "send": { "fax": fax, "reach": self.reach(who) } }))
    }

    /// The conversation and the message of a converted fax with three pages.
    fn queued(&mut self) -> (i64, i64) {
        let sent = self.send_fax("sue", json!({ "to": "138 0013 8000" })).unwrap();
        let document = (self.store("three pages"), 3);
        self.report("converted", json!({ "message": sent.message, "document": document }));
        (sent.number, sent.message.unwrap())
    }

    fn dials(&mut self, message: i64, call: &str) -> bool {
        self.report("dial", json!({ "message": message, "call": call })).message.is_some()
    }

    fn ends(&mut self, message: i64, call: &str, pages: Option<u32>, ending: Ending) {
        if pages.is_some() {
            self.report("confirmed", json!({ "message": message, "call": call, "pages": pages }));
        }
        let retries = json!({ "attempts": 2, "seconds": 60 });
        let fields =
            json!({ "message": message, "call": call, "ending": ending, "retries": retries });
        self.report("attempt-ended", fields);
    }

    fn status(&self, message: i64) -> (String, u32, Option<FaxFailure>) {
        let Fax { message, details } = Fax::read(&self.from, message).unwrap().unwrap();
        (message.fate.unwrap(), details.confirmed, details.outcome.failure)
    }

    fn value(&self, query: &str) -> i64 {
        self.from.query_row(query, [], |row| row.get(0)).unwrap()
    }

    fn leftovers(&self) -> [i64; 4] {
        ["fax_incoming", "fax_outgoing", "fax_ocr", "file_stored"]
            .map(|table| self.value(&format!("SELECT count(*) FROM {table}")))
    }
}

#[test]
fn a_received_fax_is_routed_and_found_by_its_text_within_its_queue() {
    let mut shop = Shop::new();
    shop.comes("ana");
    let Fax { message, details } = shop.receive(Some(NUMBER), (2, 2), Ending::default());
    let (number, hash) = (message.conversation, details.document.unwrap());
    assert_eq!((&*shop.is(number), &*message.files[0].name), ("given ana", "fax-1.pdf"));
    assert_eq!((details.pages, details.outcome.failure, details.damaged_pages), (2, None, vec![2]));
    shop.report("recognised", json!({ "message": message.number, "text": "Invoice 4711" }));
    shop.search.follow(&shop.from).unwrap();
    let query = ConversationsQuery { q: Some("invoice".into()), ..ConversationsQuery::default() };
    for (who, may_read) in [("ana", true), ("cy", false)] {
        let found = shop.asks(who, |viewer| viewer.list(&shop.search, &query, 9));
        let file = shop.asks(who, |viewer| viewer.file(number, &hash));
        let answer = shop.send_fax(who, json!({ "to": NUMBER, "conversation": number }));
        assert_eq!([found.len() == 1, file.is_some(), answer.is_ok()], [may_read; 3]);
    }
}

#[test]
fn an_incomplete_or_empty_fax_reaches_the_inbox_and_says_so() {
    let mut shop = Shop::new();
    for (pages, ending, failure, preview) in [
        ((1, 1), Interrupted.because(""), Interrupted, "fax-1-incomplete.pdf"),
        ((2, 1), Ending::default(), Document, "fax-2-incomplete.pdf"),
        ((0, 0), Ending::default(), Transmission, "[no pages]"),
    ] {
        let Fax { message, details } = shop.receive(Some(NUMBER), pages, ending);
        let it = shop.it(message.conversation);
        assert_eq!((details.outcome.failure, &*it.last_text), (Some(failure), preview));
        assert_eq!(shop.is(it.number), "waiting");
        let late = json!({ "call": message.id, "page": 3, "hash": "", "is_damaged": false });
        let refused = shop.fax("", json!({ "received": late })).unwrap_err();
        assert_eq!(refused.message, "the reception is over");
    }
}

#[test]
fn a_hidden_sender_needs_a_number_and_a_forward_is_no_answer() {
    let mut shop = Shop::new();
    let number = shop.receive(None, (1, 1), Ending::default()).message.conversation;
    assert_eq!(shop.says("sue", number, "Hello"), Err(crate::errors::fax_recipient_missing()));
    let forward = json!({ "to": "+4930123456", "conversation": number, "forward": true });
    shop.send_fax("sue", forward).unwrap();
    assert_eq!(shop.is(number), "waiting");
    shop.acts("sue", number, json!({ "verb": "redirect", "to": NUMBER })).unwrap();
    shop.says("sue", number, "Hello").unwrap();
    let text = "SELECT recipient FROM fax_outgoing ORDER BY message";
    let recipients: Vec<String> = all(&shop.from, text, [], |row| row.get(0)).unwrap();
    assert_eq!(recipients, ["+4930123456", NUMBER]);
    assert_eq!(shop.is(number), "answered sue");
}

#[test]
fn attempts_keep_the_confirmed_pages_and_take_turns_at_a_number() {
    let mut shop = Shop::new();
    let ((_, first), (_, second)) = (shop.queued(), shop.queued());
    let dialled = [(first, "a"), (first, "b"), (second, "c")].map(|of| shop.dials(of.0, of.1));
    assert_eq!(dialled, [true, false, false]);
    // The modem claims success with pages missing.
    shop.ends(first, "a", Some(1), Ending::default());
    assert_eq!(shop.status(first), ("waiting".into(), 1, Some(Transmission)));
    assert!(!shop.dials(first, "too early"));
    shop.after(MINUTE);
    assert!(shop.dials(first, "d"));
    shop.ends(first, "a", Some(3), Ending::default());
    shop.ends(first, "d", None, Busy.because(""));
    assert_eq!(shop.status(first), ("waiting".into(), 1, Some(Busy)));
    assert_eq!(shop.value("SELECT max(mode) FROM fax_outgoing"), 1);
    shop.after(MINUTE);
    assert!(shop.dials(first, "e"));
    shop.ends(first, "e", Some(3), Interrupted.because(""));
    assert_eq!(shop.status(first), ("delivered".into(), 3, None));
    assert!(shop.dials(second, "f"));
}

#[test]
fn a_failed_fax_comes_back_is_counted_and_can_be_sent_again_or_cancelled() {
    for (failure, calls) in [(Busy, &["a", "b"][..]), (InvalidNumber, &["a"])] {
        let mut shop = Shop::new();
        let (number, message) = shop.queued();
        for call in calls {
            assert!(shop.dials(message, call));
            shop.ends(message, call, None, failure.because(""));
            shop.after(MINUTE);
        }
        assert_eq!(shop.status(message), ("failed".into(), 0, Some(failure)));
        assert!(shop.it(number).is_undelivered);
        let figures = &crate::figures::figures(&shop.from, (0, i64::MAX)).unwrap()[0];
        assert_eq!((&*figures.channel, figures.sent, figures.failed), ("fax", 1, 1));
        let again = shop.acts("sue", number, json!({ "verb": "resend", "message": message }));
        let again = again.unwrap().message.unwrap();
        assert_eq!(shop.status(again), ("waiting".into(), 0, None));
        let cancelled = ["cy", "ana"].map(|who| {
            shop.fax(who, json!({ "cancel": { "message": again, "reach": shop.reach(who) } }))
                .is_ok()
        });
        assert_eq!(cancelled, [false, true]);
        assert_eq!(shop.status(again), ("failed".into(), 0, Some(Cancelled)));
    }
}

#[test]
fn erasure_and_retention_leave_no_row_and_no_page() {
    for is_erased in [true, false] {
        let (mut shop, catalog) = (Shop::new(), super::catalog());
        let number = shop.receive(Some(NUMBER), (2, 2), Ending::default()).message.conversation;
        shop.queued();
        shop.after(MINUTE);
        assert_eq!(shop.leftovers(), [0, 1, 1, 2]);
        if is_erased {
            let person = DataSubject { numbers: [NUMBER.into()].into(), ..DataSubject::default() };
            erase(&transaction(&shop.from, &catalog, shop.now), &person).unwrap();
            shop.brings_wants();
        } else {
            shop.acts("sue", number, json!({ "verb": "close" })).unwrap();
            shop.after(34 * 24 * HOUR);
        }
        assert_eq!(shop.leftovers(), [0; 4]);
        assert_eq!(shop.value("SELECT count(body -> 'fax') FROM said"), 0);
    }
}

#[test]
fn erasing_a_recipient_deletes_the_cover_page_with_their_number_from_version_7() {
    for (version, is_kept) in [(6, true), (7, false)] {
        let (mut shop, catalog) = (Shop::at_version(version), super::catalog());
        let received = shop.receive(Some(NUMBER), (1, 1), Ending::default());
        let (number, to) = (received.message.conversation, "+4930123456");
        let forward = json!({ "to": to, "conversation": number, "forward": true, "cover": true });
        let message = shop.send_fax("sue", forward).unwrap().message.unwrap();
        let cover = shop.store("a cover page");
        shop.report("converted", json!({ "message": message, "document": (&cover, 2) }));
        let person = DataSubject { numbers: [to.into()].into(), ..DataSubject::default() };
        erase(&transaction(&shop.from, &catalog, shop.now), &person).unwrap();
        let document = Fax::read(&shop.from, message).unwrap().unwrap().details.document;
        let stored = [cover, received.details.document.unwrap()].map(|hash| {
            shop.value(&format!("SELECT count(*) FROM file_stored WHERE hash = '{hash}'")) == 1
        });
        assert_eq!((document.is_some(), stored), (is_kept, [is_kept, true]));
    }
}

#[test]
fn the_fax_of_an_order_is_erased_with_its_requester_without_naming_them() {
    let (mut shop, catalog) = (Shop::at_version(7), super::catalog());
    let order =
        json!({ "type": "complaint", "text": "A complaint", "reporter": { "phone": NUMBER } });
    let open = serde_json::from_value(json!({ "open": { "source": "desk", "order": order } }));
    let order = shop.enters::<tandem_work_orders::Orders>("ben", &open.unwrap()).unwrap().number;
    let [of_order, other] = [Some(order), None]
        .map(|order| shop.send_fax("sue", json!({ "to": "+4930123456", "order": order })).unwrap());
    assert_eq!(shop.it(of_order.number).who.customer, None);
    let person = DataSubject { numbers: [NUMBER.into()].into(), ..DataSubject::default() };
    erase(&transaction(&shop.from, &catalog, shop.now), &person).unwrap();
    let is_kept = [of_order, other]
        .map(|sent| Fax::read(&shop.from, sent.message.unwrap()).unwrap().is_some());
    assert_eq!(is_kept, [false, true]);
    assert_eq!(shop.value("SELECT count(*) FROM fax_of_order"), 0);
}

#[test]
fn wrong_settings_of_a_fax_channel_are_named() {
    for (table, problem) in [
        ("fax = { number = 'desk' }", "desk is no fax number"),
        ("fax = { number = '5550100' }", "5550100"),
        ("fax = { number = '55', header = 'Факс' }", "a fax header has at most"),
        ("acknowledgement = 'Thanks'\nfax = { number = '55' }", "has no `acknowledgement`"),
    ] {
        let text = format!("{CENTRE}[[channel]]\nid = 'other'\nqueue = 'support'\n{table}");
        let error = Config::parse(&text, "test.toml".as_ref()).unwrap_err().to_string();
        assert!(error.contains(problem), "{error}");
    }
}
