//! What is wrong between the entries of work orders: names of nothing, and types that no order could get through.

use std::collections::BTreeSet;

use tandem_center::diagnostic::Diagnostic;

use super::check::Whole;
use super::entries::Role;
use super::orders::{
    CountedIn, Holds, Occasion, Office, OrderCheck, OrderType, Unit, Verb, covers,
};
use super::types::Name;
use super::{Config, messages};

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
type Problems = Vec<(String, Diagnostic)>;

impl Whole<'_> {
    pub(super) fn check_orders(&mut self, config: &Config) {
        self.unique("order_type", "id", config.order_type.iter().map(|of| of.id.to_string()));
        self.unique("unit", "id", config.unit.iter().map(|of| of.id.to_string()));
        self.unique("partner", "id", config.partner.iter().map(|of| of.id.to_string()));
        let mut note = |section, at, (key, what): (String, Diagnostic)| {
            self.note((section, Some(at), &key), what);
        };
        for (at, kind) in config.order_type.iter().enumerate() {
            let problems = [of_type(kind, config), of_fields(kind), of_course(kind)].concat();
            problems.into_iter().for_each(|problem| note("order_type", at, problem));
        }
        let people = config.known_people();
        for (at, unit) in config.unit.iter().enumerate() {
            of_unit(unit, config, &people)
                .into_iter()
                .for_each(|problem| note("unit", at, problem));
        }
        for (at, partner) in config.partner.iter().enumerate() {
            if partner.webhook.is_some() && partner.secret.is_none() {
                note("partner", at, ("secret".into(), messages::partner_without_secret()));
            }
            if let Some(name) =
                partner.hands_in.as_ref().filter(|name| !config.has_order_type(name))
            {
                note("partner", at, ("hands_in".into(), messages::config_order_type_unknown(name)));
            }
        }
        for (at, person) in config.agent.iter().enumerate() {
            if person.role == Role::Handler
                && person.custom_role.is_none()
                && !person.queues.is_empty()
            {
                note("agent", at, ("queues".into(), messages::handler_with_queues()));
            }
        }
        let bytes =
            serde_json::to_vec(&(&config.order_type, &config.unit)).map_or(0, |all| all.len());
        if bytes > BYTES_MAX {
            let what = messages::order_types_too_large(bytes, BYTES_MAX);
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
        problems.push(("calendar".into(), messages::config_calendar_unknown(name)));
    } else if kind.counted_in == CountedIn::WorkingDays && !has_days {
        problems.push(("calendar".into(), messages::order_type_without_hours()));
    }
    for (at, notice) in kind.notice.iter().enumerate() {
        let mut wrong = |key, what: Diagnostic| problems.push((format!("notice.{at}.{key}"), what));
        let is_for_staff =
            matches!(notice.on, Occasion::Warning | Occasion::Overdue | Occasion::Escalation);
        match (&notice.partner, &notice.channel) {
            (Some(name), None)
                if !config.partner.iter().any(|of| of.id == *name && of.webhook.is_some()) =>
            {
                wrong("partner", messages::notice_partner_unknown(name));
            }
            (None, Some(name)) if config.channel(name.as_str()).is_none() => {
                wrong("channel", messages::config_channel_unknown(name));
            }
            (None, Some(_)) if is_for_staff => {
                wrong("channel", messages::notice_for_staff());
            }
            (Some(_), Some(_)) | (None, None) => {
                wrong("partner", messages::notice_recipient_unclear());
            }
            (Some(_), None) | (None, Some(_)) => (),
        }
        match &notice.template {
            Some(name)
                if notice.channel.is_none() || !config.template.iter().any(|of| of.id == *name) =>
            {
                wrong("template", messages::notice_template_unknown(name));
            }
            None if notice.text.is_empty() => {
                wrong("text", messages::notice_without_text());
            }
            Some(_) | None => (),
        }
        let places =
            notice.text.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0));
        for place in places.filter(|place| !["number", "due", "answer"].contains(place)) {
            let what = messages::notice_placeholder_unknown(place);
            problems.push((format!("notice.{at}.text"), what));
        }
    }
    problems
}

fn of_fields(kind: &OrderType) -> Problems {
    let (mut problems, mut seen) = (Problems::new(), BTreeSet::from(COLUMNS));
    if kind.field.len() > FIELDS_MAX {
        problems.push(("field".into(), messages::order_fields_too_many(FIELDS_MAX)));
    }
    for (at, field) in kind.field.iter().enumerate() {
        let mut wrong = |key, what: Diagnostic| problems.push((format!("field.{at}.{key}"), what));
        if !seen.insert(field.id.as_str()) {
            wrong("id", messages::order_field_twice(&field.id));
        }
        if matches!(field.holds, Holds::Choice | Holds::Tree) == field.values.is_empty() {
            wrong("values", messages::order_field_values_wrong());
        }
        if ![0, field.values.len()].contains(&field.values_zh.len()) {
            wrong("values_zh", messages::order_field_translations_wrong());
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
            Some(name) => messages::order_stage_unknown(name),
            None if !seen.insert(&stage.id) => messages::config_listed_twice(&stage.id),
            None if !reached.contains(&stage.id) => messages::order_stage_unreached(&stage.id),
            None if !leads_on && kind.stage.iter().any(|of| of.last) => {
                messages::order_stage_dead_end(&stage.id)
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
            problems.push((format!("rule.{at}.by"), messages::order_rule_blocks()));
        }
    }
    problems
}

fn of_unit(unit: &Unit, config: &Config, people: &BTreeSet<Name>) -> Problems {
    let mut problems = Problems::new();
    for (key, names) in [("people", &unit.people), ("leaders", &unit.leaders)] {
        let strangers = names.iter().filter(|name| !people.contains(name));
        problems.extend(strangers.map(|name| (key.into(), messages::config_agent_unknown(name))));
    }
    let unknown = unit.types.iter().filter(|name| !config.has_order_type(name));
    problems
        .extend(unknown.map(|name| ("types".into(), messages::config_order_type_unknown(name))));
    for duty in &unit.duties {
        let has = |kind: &OrderType| {
            let mut values = kind.field.iter().flat_map(|field| &field.values);
            kind.id.as_str() == duty || values.any(|value| covers(duty, value))
        };
        if !config.order_type.iter().any(has) {
            problems.push(("duties".into(), messages::unit_duty_unknown(duty)));
        }
    }
    if unit.offices.contains(&Office::Unit) {
        problems.push(("offices".into(), messages::unit_office_invalid()));
    }
    if let Some(name) =
        unit.partner.as_ref().filter(|name| config.partner.iter().all(|of| of.id != **name))
    {
        problems.push(("partner".into(), messages::config_partner_unknown(name)));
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
