//! People, teams and queues are renamed, removed, restored and reused at random, beside a model of who may see what.
//!
//! Each person's history is one past shift, whose note is their password. `TANDEM_SEEDS` gives more runs.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use tandem_settings::clock::unix_ms;
use tandem_store::testing::Random;

use super::{asks, sets, signs_in};
use crate::scope::start;
use crate::support::person::Person;

const LOGINS: [&str; 3] = ["kim", "lee", "max"];
const STEPS: usize = 120;
const HOUR_MS: u64 = 3_600_000;

/// Lea leads the first team, and Sam supervises the first queue. The others come and go.
const TEAMS: [&str; 3] = ["day", "t1", "t2"];
const QUEUES: [&str; 3] = ["billing", "q1", "q2"];

struct Colleague {
    id: String,
    password: String,
    login: &'static str,
    team: &'static str,
    queue: &'static str,
    /// None once they have left.
    session: Option<Person>,
}

struct Centre {
    root: Person,
    people: Vec<Colleague>,
    /// The teams and queues in force.
    groups: BTreeSet<&'static str>,
    ended: Vec<Person>,
    /// Each kind of step, and whether it was accepted.
    seen: BTreeSet<(&'static str, bool)>,
}

#[test]
fn no_change_gives_unasked_access_or_moves_history() {
    let mut seen = BTreeSet::new();
    for seed in 0..std::env::var("TANDEM_SEEDS").map_or(1, |seeds| seeds.parse().unwrap()) {
        let ip = format!("127.1.{}.{}", seed / 250, seed % 250 + 1);
        let (_node, _api, [root, lea, sam]) = start(&ip, "", ["root", "lea", "sam"]);
        let groups = [TEAMS[0], QUEUES[0]].into();
        let mut centre = Centre { root, people: Vec::new(), groups, ended: Vec::new(), seen };
        let mut random = Random(seed);
        for step in 0..STEPS {
            match random.below(6) {
                0 => centre.hires(&mut random),
                1 | 2 => centre.changes_group(&mut random),
                _ if centre.people.is_empty() => (),
                _ => centre.changes_person(&mut random),
            }
            let sees = |who: &Person, may: &dyn Fn(&Colleague) -> bool| {
                let expected = centre
                    .people
                    .iter()
                    .filter(|of| may(of))
                    .map(|of| json!([of.id, of.password]).to_string());
                assert_eq!(history(who), expected.collect(), "seed {seed}, step {step}");
            };
            sees(&centre.root, &|_| true);
            sees(&lea, &|of| of.team == TEAMS[0]);
            sees(&sam, &|of| of.queue == QUEUES[0]);
            for person in &centre.people {
                person
                    .session
                    .iter()
                    .for_each(|own| sees(own, &|of| of.password == person.password));
            }
            assert!(
                centre
                    .ended
                    .iter()
                    .rev()
                    .take(3)
                    .all(|old| old.tries("GET", "queues", "").0 == 401)
            );
        }
        seen = centre.seen;
    }
    for step in ["reuse", "rename", "remove", "restore", "archive group", "restore group"] {
        assert!(seen.contains(&(step, true)), "{step}: {seen:?}");
    }
}

fn history(who: &Person) -> BTreeSet<String> {
    let report = who.gets(&format!("attendance?from={}", unix_ms() - 48 * HOUR_MS));
    let rows = report["rows"].as_array().unwrap().iter();
    rows.map(|row| json!([row["person"], row["shift"]["note"]]).to_string()).collect()
}

impl Centre {
    fn active(&self) -> impl Iterator<Item = &Colleague> {
        self.people.iter().filter(|of| of.session.is_some())
    }

    fn tries(
        &mut self,
        step: &'static str,
        (method, object): (&str, &str),
        value: &Value,
        is_valid: bool,
    ) -> bool {
        let result = asks(&self.root, method, object, &json!({ "value": value }));
        assert_eq!(result == "done", is_valid, "{step} {object} {value}: {result}");
        self.seen.insert((step, is_valid));
        is_valid
    }

    /// As a program does that knows only logins.
    fn hires(&mut self, random: &mut Random) {
        let login = random.of(&LOGINS);
        if self.active().any(|of| of.login == login || of.id == login) {
            return;
        }
        let [team, queue] = [TEAMS, QUEUES].map(|all| {
            random.of(&Vec::from_iter(all.into_iter().filter(|of| self.groups.contains(of))))
        });
        let password = format!("password {}", self.people.len());
        let keys = json!({ "password": password, "team": team, "queues": [queue] });
        let (status, answer) =
            self.root.tries("PUT", &format!("configuration/people/{login}"), &keys.to_string());
        let id = answer["id"].as_str().unwrap_or(login).to_owned();
        assert!(status == 200 && self.people.iter().all(|of| of.id != id), "{answer}");
        self.seen.insert(("reuse", id != login));
        let from = (unix_ms() / HOUR_MS - 24) * HOUR_MS;
        self.root.posts("shifts", &json!({ "add": [{ "person": id, "from": from, "to": from + HOUR_MS, "note": password }] }));
        let session = Some(signs_in(&self.root, login, &password).unwrap());
        self.people.push(Colleague { id, password, login, team, queue, session });
    }

    fn changes_person(&mut self, random: &mut Random) {
        let (at, login) = (random.below(self.people.len() as u64) as usize, random.of(&LOGINS));
        let person = &self.people[at];
        let (object, keys) = (format!("agent/{}", person.id), json!({ "login": login }));
        let is_free = self.active().all(|of| of.login != login || of.id == person.id);
        let is_done = if person.session.is_none() {
            let has_groups = [person.team, person.queue].iter().all(|of| self.groups.contains(of));
            self.tries(
                "restore",
                ("POST", &format!("{object}/restore")),
                &keys,
                is_free && has_groups,
            )
        } else if random.below(2) == 0 {
            self.tries("rename", ("PUT", &object), &keys, is_free)
        } else {
            self.tries("remove", ("DELETE", &object), &keys, true);
            return self.ended.extend(self.people[at].session.take());
        };
        if is_done {
            let person = &mut self.people[at];
            (person.login, person.session) =
                (login, Some(signs_in(&self.root, login, &person.password).unwrap()));
        }
    }

    /// Its name is often another one's id.
    fn changes_group(&mut self, random: &mut Random) {
        let (kind, all) = random.of(&[("team", TEAMS), ("queue", QUEUES)]);
        let (id, keys) = (random.of(&all), json!({ "name": random.of(&all) }));
        let object = format!("{kind}/{id}");
        let stored = self.root.tries("GET", &format!("configuration/objects/{object}"), "").1;
        if stored["archived"] == true {
            self.tries("reuse id", ("PUT", &object), &keys, false);
            self.tries("restore group", ("POST", &format!("{object}/restore")), &keys, true);
        } else if self.groups.contains(id) && id != all[0] && random.below(2) == 0 {
            let is_unused = self.active().all(|of| of.team != id && of.queue != id);
            if self.tries("archive group", ("DELETE", &object), &keys, is_unused) {
                self.groups.remove(id);
            }
            return;
        } else {
            sets(&self.root, &object, &keys);
        }
        self.groups.insert(id);
    }
}
