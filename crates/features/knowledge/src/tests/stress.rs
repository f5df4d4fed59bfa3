//! Random entries of random people against a small model of the course, and a second node that must end with the
//! same rows.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::types::Value;
use serde_json::json;
use tandem_store::all;
use tandem_store::testing::Random;

use super::office::Office;

const PEOPLE: [&str; 5] = ["ana", "ben", "sue", "sam", "ada"];

const VERBS: [&str; 18] = [
    "save",
    "save",
    "submit",
    "submit",
    "review",
    "review",
    "approve",
    "approve",
    "publish",
    "publish",
    "return",
    "withdraw",
    "discard",
    "archive",
    "delete",
    "lock",
    "unlock",
    "take-over",
];

/// An article in a library with a review and four eyes.
#[derive(Debug, Default)]
struct Model {
    owner: &'static str,
    /// The state of what is worked on, or nothing.
    state: &'static str,
    /// The title of each revision.
    titles: Vec<String>,
    published: Option<String>,
    was_published: bool,
    writers: BTreeSet<&'static str>,
    lock: Option<(&'static str, i64)>,
}

impl Model {
    /// Whether it is done.
    fn does(&mut self, who: &'static str, verb: &str, title: &str, now: i64) -> bool {
        let leads = !["ana", "ben"].contains(&who);
        let (edits, judges) = (leads || who == self.owner, leads && !self.writers.contains(who));
        let is_free = self.lock.is_none_or(|(by, until)| by == who || until <= now);
        match (verb, self.state) {
            ("save", "" | "draft" | "returned") if edits && is_free => {
                self.titles.pop_if(|_| self.state == "draft");
                self.titles.push(title.to_owned());
                self.writers.insert(who);
                self.state = "draft";
            }
            ("submit", "draft" | "returned") if edits && is_free => {
                (self.state, self.lock) = ("submitted", None);
            }
            ("review", "submitted") if judges => self.state = "reviewed",
            ("approve", "reviewed") if judges => self.state = "approved",
            ("publish", "approved") if leads => {
                (self.state, self.published, self.was_published) =
                    ("", self.titles.last().cloned(), true);
                self.writers.clear();
            }
            ("return", "submitted" | "reviewed" | "approved") if leads => self.state = "returned",
            ("withdraw", "submitted" | "reviewed" | "approved")
                if who == self.owner || self.writers.contains(who) =>
            {
                self.state = "returned";
            }
            ("discard", "draft" | "returned") if edits && is_free && self.was_published => {
                (self.state, self.lock) = ("", None);
                self.writers.clear();
            }
            ("archive", _) if leads && self.published.is_some() => self.published = None,
            ("delete", "" | "draft" | "returned") => {
                return is_free
                    && self.published.is_none()
                    && (who == "ada" || edits && !self.was_published);
            }
            ("lock", "" | "draft" | "returned") if edits && is_free => {
                self.lock = Some((who, now + 90_000));
            }
            ("take-over", "" | "draft" | "returned") if leads => {
                self.lock = Some((who, now + 90_000));
            }
            ("unlock", _) if edits || self.published.is_some() => {
                self.lock.take_if(|(by, _)| *by == who);
            }
            _ => return false,
        }
        true
    }
}

#[test]
fn a_storm_ends_as_the_model_says_and_alike_at_every_node() {
    let (mut office, mut lot, mut done) = (Office::new(), Random(11), BTreeSet::new());
    office.sets(1, json!({ "needs_review": true, "four_eyes": true }));
    let mut models: BTreeMap<i64, Model> = BTreeMap::new();
    for turn in 0..3_000 {
        office.now += lot.below(20_000) as i64;
        let (who, verb) = (PEOPLE[lot.below(5) as usize], VERBS[lot.below(18) as usize]);
        let title = format!("title t{turn}");
        let Some(number) = models.keys().nth(lot.below(5) as usize).copied() else {
            let mut model = Model { owner: who, ..Model::default() };
            model.does(who, "save", &title, office.now);
            models.insert(office.writes(who, json!({}), json!({ "title": title })), model);
            continue;
        };
        let model = models.get_mut(&number).unwrap();
        let offered = office
            .reads(who, number)
            .is_some_and(|of| json!(of.verbs).as_array().unwrap().contains(&json!(verb)));
        let came = office.tries(who, verb, number, json!({ "content": { "title": title } }));
        assert_eq!(
            came.is_ok(),
            model.does(who, verb, &title, office.now),
            "{turn}: {who} {verb}: {came:?} {model:?}"
        );
        assert!(
            offered == came.is_ok() || ["unlock", "take-over"].contains(&verb),
            "{turn}: the button {verb}"
        );
        done.extend(came.ok().map(|()| verb));
        if verb == "delete" && came.is_ok() {
            models.remove(&number);
        } else {
            assert_eq!(office.reads("tao", number).map(|of| of.content.title), model.published);
        }
        if turn % 500 == 0 {
            office.indexes();
        }
    }
    assert_eq!(done, VERBS.into(), "every verb was done");
    for (number, model) in &models {
        let title = |revision| {
            office.viewer("ada").detail(*number, Some(revision)).unwrap().map(|of| of.content.title)
        };
        assert_eq!((1..).map_while(title).collect::<Vec<_>>(), model.titles);
    }
    let published =
        models.iter().filter(|(_, of)| of.published.is_some()).map(|(number, _)| *number);
    assert_eq!(BTreeSet::from_iter(office.finds("tao", "title")), published.collect());

    let mut other = Office::new();
    other.records.write(&office.log, office.log.len() as u64).unwrap();
    for table in ["article", "article_revision", "article_step", "news", "written", "entry"] {
        let [ours, theirs] = [&office, &other].map(|of| {
            let cells = |row: &rusqlite::Row<'_>| {
                Ok((0..).map_while(|at| row.get(at).ok()).collect::<Vec<Value>>())
            };
            all(&of.from, &format!("SELECT * FROM {table}"), [], cells).unwrap()
        });
        assert!(ours == theirs, "{table}");
    }
}
