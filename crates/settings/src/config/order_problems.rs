//! What is wrong between the entries of work orders: names of nothing, and types that no order could get through.

use std::collections::BTreeSet;

use super::Config;
use super::check::Whole;
use super::entries::Role;
use super::orders::{
    CountedIn, Holds, Occasion, Office, OrderCheck, OrderType, Unit, Verb, covers,
};
use super::types::Name;

/// Bytes of all types and units, which stand in one entry of the log with their calendars.
const BYTES_MAX: usize = 768 << 10;

/// Fields of a type.
const FIELDS_MAX: usize = 64;

/// The columns that every file of orders has.
const COLUMNS: [&str; 14] = [
    "number",
    "reference",
    "their_reference",
    "type",
    "text",
    "name",
    "phone",
    "email",
    "state",
    "unit",
    "opened",
    "due",
    "answer",
    "rating",
];

/// Each with its key.
type Problems = Vec<(String, String)>;

impl Whole<'_> {
    pub(super) fn check_orders(&mut self, config: &Config) {
        self.unique("order_type", "id", config.order_type.iter().map(|of| of.id.to_string()));
        self.unique("unit", "id", config.unit.iter().map(|of| of.id.to_string()));
        self.unique("partner", "id", config.partner.iter().map(|of| of.id.to_string()));
        let mut note =
            |section, at, (key, what): (String, String)| self.note((section, Some(at), &key), what);
        for (at, kind) in config.order_type.iter().enumerate() {
            let problems = [of_type(kind, config), of_fields(kind), of_course(kind)].concat();
            problems.into_iter().for_each(|problem| note("order_type", at, problem));
        }
        let people: BTreeSet<Name> = config.people().into_iter().map(|person| person.id).collect();
        for (at, unit) in config.unit.iter().enumerate() {
            of_unit(unit, config, &people)
                .into_iter()
                .for_each(|problem| note("unit", at, problem));
        }
        for (at, partner) in config.partner.iter().enumerate() {
            if partner.webhook.is_some() && partner.secret.is_none() {
                note("partner", at, ("secret".into(), "a webhook needs a secret".into()));
            }
            if let Some(name) =
                partner.hands_in.as_ref().filter(|name| !config.has_order_type(name))
            {
                note(
                    "partner",
                    at,
                    ("hands_in".into(), format!("there is no type of order {name}")),
                );
            }
        }
        for (at, person) in config.agent.iter().enumerate() {
            if person.role == Role::Handler && !person.queues.is_empty() {
                note("agent", at, ("queues".into(), "a handler takes no calls".into()));
            }
        }
        let bytes =
            serde_json::to_vec(&(&config.order_type, &config.unit)).map_or(0, |all| all.len());
        if bytes > BYTES_MAX {
            let what = format!("types and units have {bytes} bytes, at most {BYTES_MAX} are kept");
            note("order_type", 0, ("id".into(), what));
        }
    }
}

impl Config {
    fn has_order_type(&self, name: &Name) -> bool {
        self.order_type.iter().any(|kind| kind.id == *name)
    }
}

fn of_type(kind: &OrderType, config: &Config) -> Problems {
    let mut problems = Problems::new();
    let calendar = config.calendar.iter().find(|of| Some(&of.name) == kind.calendar.as_ref());
    let has_days = calendar.is_some_and(|of| of.hours.values().any(|hours| !hours.is_empty()));
    if let (Some(name), None) = (&kind.calendar, calendar) {
        problems.push(("calendar".into(), format!("there is no calendar {name}")));
    } else if kind.counted_in == CountedIn::WorkingDays && !has_days {
        problems
            .push(("calendar".into(), "working days need a calendar with opening hours".into()));
    }
    for (at, notice) in kind.notice.iter().enumerate() {
        let mut wrong = |key, what: String| problems.push((format!("notice.{at}.{key}"), what));
        let is_for_staff =
            matches!(notice.on, Occasion::Warning | Occasion::Overdue | Occasion::Escalation);
        match (&notice.partner, &notice.channel) {
            (Some(name), None)
                if !config.partner.iter().any(|of| of.id == *name && of.webhook.is_some()) =>
            {
                wrong("partner", format!("there is no partner {name} with a webhook"));
            }
            (None, Some(name)) if config.channel(name.as_str()).is_none() => {
                wrong("channel", format!("there is no channel {name}"));
            }
            (None, Some(_)) if is_for_staff => {
                wrong("channel", "this occasion is for staff, whom only a partner reaches".into());
            }
            (Some(_), Some(_)) | (None, None) => {
                wrong("partner", "a notice has either a partner or a channel".into());
            }
            (Some(_), None) | (None, Some(_)) => (),
        }
        match &notice.template {
            Some(name)
                if notice.channel.is_none() || !config.template.iter().any(|of| of.id == *name) =>
            {
                wrong("template", format!("this needs a channel, and a template {name}"));
            }
            None if notice.text.is_empty() => {
                wrong("text", "a notice needs a text or a template".into());
            }
            Some(_) | None => (),
        }
        let places =
            notice.text.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0));
        for place in places.filter(|place| !["number", "due", "answer"].contains(place)) {
            let what = format!("a notice knows number, due and answer, not {place}");
            problems.push((format!("notice.{at}.text"), what));
        }
    }
    problems
}

fn of_fields(kind: &OrderType) -> Problems {
    let (mut problems, mut seen) = (Problems::new(), BTreeSet::from(COLUMNS));
    if kind.field.len() > FIELDS_MAX {
        problems.push(("field".into(), format!("a type has at most {FIELDS_MAX} fields")));
    }
    for (at, field) in kind.field.iter().enumerate() {
        let mut wrong = |key, what: String| problems.push((format!("field.{at}.{key}"), what));
        if !seen.insert(field.id.as_str()) {
            wrong("id", format!("every order of this type has a field {} already", field.id));
        }
        if matches!(field.holds, Holds::Choice | Holds::Tree) == field.values.is_empty() {
            wrong("values", "a choice or a tree needs values, and other fields have none".into());
        }
        if ![0, field.values.len()].contains(&field.values_zh.len()) {
            wrong("values_zh", "each value needs its Chinese name, or none".into());
        }
    }
    problems
}

fn of_course(kind: &OrderType) -> Problems {
    let (mut problems, mut reached, mut seen) = (Problems::new(), BTreeSet::new(), BTreeSet::new());
    while let Some(next) = kind.stage.iter().find(|stage| {
        let follows =
            stage.follows.is_empty() || stage.follows.iter().any(|of| reached.contains(of));
        follows && !reached.contains(&stage.id)
    }) {
        reached.insert(&next.id);
    }
    for (at, stage) in kind.stage.iter().enumerate() {
        let leads_on = stage.last || kind.stage.iter().any(|next| next.follows.contains(&stage.id));
        let what = match stage.follows.iter().find(|id| kind.stage.iter().all(|of| of.id != **id)) {
            Some(name) => format!("there is no stage {name}"),
            None if !seen.insert(&stage.id) => format!("{} exists already", stage.id),
            None if !reached.contains(&stage.id) => format!("no order reaches stage {}", stage.id),
            None if !leads_on && kind.stage.iter().any(|of| of.last) => {
                format!("no order leaves stage {}", stage.id)
            }
            None => continue,
        };
        problems.push((format!("stage.{at}.follows"), what));
    }
    let of_checks = [
        (OrderCheck::Review, Verb::Review),
        (OrderCheck::Approval, Verb::Approve),
        (OrderCheck::Acceptance, Verb::Accept),
        (OrderCheck::Callback, Verb::Close),
    ];
    let needed = of_checks.into_iter().filter(|(check, _)| kind.checks.contains(check));
    let needed: Vec<Verb> =
        needed.map(|(_, verb)| verb).chain([Verb::Assign, Verb::Reply]).collect();
    for (at, rule) in kind.rule.iter().enumerate() {
        if rule.by.is_empty() && needed.contains(&rule.verb) {
            problems
                .push((format!("rule.{at}.by"), "no order gets through without this verb".into()));
        }
    }
    problems
}

fn of_unit(unit: &Unit, config: &Config, people: &BTreeSet<Name>) -> Problems {
    let mut problems = Problems::new();
    for (key, names) in [("people", &unit.people), ("leaders", &unit.leaders)] {
        let strangers = names.iter().filter(|name| !people.contains(name));
        problems.extend(strangers.map(|name| (key.into(), format!("there is no agent {name}"))));
    }
    let unknown = unit.types.iter().filter(|name| !config.has_order_type(name));
    problems
        .extend(unknown.map(|name| ("types".into(), format!("there is no type of order {name}"))));
    for duty in &unit.duties {
        let has = |kind: &OrderType| {
            let mut values = kind.field.iter().flat_map(|field| &field.values);
            kind.id.as_str() == duty || values.any(|value| covers(duty, value))
        };
        if !config.order_type.iter().any(has) {
            problems.push((
                "duties".into(),
                format!("no type and no value of a field is called {duty}"),
            ));
        }
    }
    if unit.offices.contains(&Office::Unit) {
        problems.push(("offices".into(), "a unit has this office for its own orders only".into()));
    }
    if let Some(name) =
        unit.partner.as_ref().filter(|name| config.partner.iter().all(|of| of.id != **name))
    {
        problems.push(("partner".into(), format!("there is no partner {name}")));
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_no_order_would_get_through_is_refused_with_its_line() {
        for (more, said) in [
            ("counted_in = 'working_days'", "1:1: working days need a calendar"),
            ("field = [{ id = 'phone' }]", "3:17: every order of this type has a field phone"),
            ("field = [{ id = 'a', holds = 'tree' }]", "needs values"),
            ("stage = [{ id = 'a', follows = ['a'] }]", "no order reaches stage a"),
            ("stage = [{ id = 'a' }, { id = 'b', last = true }]", "no order leaves stage a"),
            ("rule = [{ verb = 'reply' }]", "no order gets through"),
            ("notice = [{ partner = 'sms', text = '{nr}' }]", "answer, not nr"),
            ("[[unit]]\nid = 'u'\npeople = ['eve']", "5:10: there is no agent eve"),
            ("[[unit]]\nid = 'u'\nduties = ['Txai']", "is called Txai"),
            ("[[partner]]\nid = 'p'\nwebhook = 'http://p.example'", "needs a secret"),
        ] {
            let text = format!("[[order_type]]\nid = 'fault'\n{more}");
            let wrong =
                Config::parse(&text, "test.toml".as_ref()).map(drop).unwrap_err().to_string();
            assert!(wrong.contains(said), "{wrong}");
        }
    }
}
