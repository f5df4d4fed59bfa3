//! What is wrong between the entries of work orders: names of nothing, and types that no order could get through.

use std::collections::BTreeSet;
use std::path::Path;

use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::PERSON;
use tandem_conversations::settings::{Channel, Template};
use tandem_settings::config::declared::{Form, Section, Setting};
use tandem_settings::config::types::{Name, Secret};
use tandem_settings::config::{Checker, Config, messages};

use super::{
    CountedIn, Holds, Occasion, Office, OrderCheck, OrderType, Partner, Unit, Verb, covers,
};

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

tandem_center::diagnostics! {
    order_types_too_large(bytes, max):
        "types and units have {bytes} bytes, at most {max} are kept", "工单类型和部门共 {bytes} 字节，最多 {max} 字节";
    partner_without_secret(): "a webhook needs a secret", "填写接收地址时还需要密钥";
    config_order_type_unknown(name): "there is no type of order {name}", "没有工单类型 {name}";
    order_type_without_hours():
        "working days need a calendar with opening hours", "按工作日计时需要选择带营业时间的日历";
    notice_partner_unknown(name):
        "there is no partner {name} with a webhook", "没有带接收地址的对接单位 {name}";
    notice_for_staff():
        "this occasion is for staff, whom only a partner reaches", "此类通知发给工作人员，只能通过对接单位发送";
    notice_recipient_unclear(): "a notice has either a partner or a channel", "请在对接单位和渠道中选择一个";
    notice_template_unknown(name): "this needs a channel, and a template {name}", "需要选择渠道，并且有模板 {name}";
    notice_without_text(): "a notice needs a text or a template", "通知需要填写内容或选择模板";
    notice_placeholder_unknown(name):
        "a notice knows number, due and answer, not {name}", "通知中只能使用 number、due 和 answer，不能使用 {name}";
    order_fields_too_many(max): "a type has at most {max} fields", "每种类型最多 {max} 个字段";
    order_field_twice(name): "every order of this type has a field {name} already", "字段 {name} 已存在";
    order_field_values_wrong():
        "a choice or a tree needs values, and other fields have none", "单选和多级选项需要填写选项，其他字段不需要";
    order_field_translations_wrong():
        "each value needs its Chinese name, or none", "中文选项的数量必须与选项相同";
    order_stage_unknown(name): "there is no stage {name}", "没有环节 {name}";
    order_stage_unreached(name): "no order reaches stage {name}", "工单无法到达环节 {name}";
    order_stage_dead_end(name): "no order leaves stage {name}", "工单无法离开环节 {name}";
    order_rule_blocks(): "no order gets through without this verb", "没有此操作，工单无法办结";
    unit_duty_unknown(name): "no type and no value of a field is called {name}", "没有名为 {name} 的类型或选项";
    unit_office_invalid(): "a unit has this office for its own orders only", "部门只对自己的工单拥有此职责";
    config_partner_unknown(name): "there is no partner {name}", "没有对接单位 {name}";
}

tandem_settings::settings!(OrderType, Unit, Partner);

impl Setting for OrderType {
    const SECTION: Section = Section {
        references: &[
            ("calendar", "calendar"),
            ("queue", "review_queue call_back_queue"),
            ("partner", "notice.partner"),
            ("channel", "notice.channel"),
            ("template", "notice.template"),
        ],
        step_keys: "type",
        ..Section::new("order_type", Form::Objects, "Types of work orders.")
    };

    fn check(all: &[Self], config: &Config, checker: &mut Checker<'_>) {
        for (at, kind) in all.iter().enumerate() {
            for (key, what) in [of_type(kind, config), of_fields(kind), of_course(kind)].concat() {
                checker.note(("order_type", Some(at), &key), what);
            }
            for (key, queue) in
                [("review_queue", &kind.review_queue), ("call_back_queue", &kind.call_back_queue)]
            {
                if let Some(queue) = queue {
                    checker.queue_exists(("order_type", Some(at), key), queue, config);
                }
            }
        }
        let bytes = serde_json::to_vec(&(all, config.all::<Unit>())).map_or(0, |all| all.len());
        if bytes > BYTES_MAX {
            checker.note(("order_type", Some(0), "id"), order_types_too_large(bytes, BYTES_MAX));
        }
    }

    fn id(&self) -> Option<&str> {
        Some(self.id.as_str())
    }
}

impl Setting for Unit {
    const SECTION: Section = Section {
        references: &[(PERSON, "people leaders"), ("order_type", "types"), ("partner", "partner")],
        ..Section::new("unit", Form::Objects, "Who works on orders.")
    };

    fn check(all: &[Self], config: &Config, checker: &mut Checker<'_>) {
        let people = config.known_people();
        for (at, unit) in all.iter().enumerate() {
            for (key, what) in of_unit(unit, config, &people) {
                checker.note(("unit", Some(at), &key), what);
            }
        }
    }

    fn id(&self) -> Option<&str> {
        Some(self.id.as_str())
    }
}

impl Setting for Partner {
    const SECTION: Section = Section {
        secrets: &["secret"],
        references: &[("order_type", "hands_in")],
        ..Section::new("partner", Form::Objects, "Other organisations, and gateways for notices.")
    };

    fn check(all: &[Self], config: &Config, checker: &mut Checker<'_>) {
        for (at, partner) in all.iter().enumerate() {
            checker.check_secret(("partner", Some(at), "secret"), partner.secret.as_ref());
            if partner.webhook.is_some() && partner.secret.is_none() {
                checker.note(("partner", Some(at), "secret"), partner_without_secret());
            }
            if let Some(name) =
                partner.hands_in.as_ref().filter(|name| !has_order_type(config, name))
            {
                checker.note(("partner", Some(at), "hands_in"), config_order_type_unknown(name));
            }
        }
    }

    fn id(&self) -> Option<&str> {
        Some(self.id.as_str())
    }

    fn secret(&mut self) -> Option<(&mut Option<Secret>, Option<&Path>)> {
        Some((&mut self.secret, self.secret_file.as_deref()))
    }
}

fn has_order_type(config: &Config, id: &Name) -> bool {
    config.find::<OrderType>(id.as_str()).is_some()
}

fn of_type(kind: &OrderType, config: &Config) -> Problems {
    let mut problems = Problems::new();
    let calendar = config.calendar.iter().find(|of| Some(&of.name) == kind.calendar.as_ref());
    let has_days = calendar.is_some_and(|of| of.hours.values().any(|hours| !hours.is_empty()));
    if let (Some(name), None) = (&kind.calendar, calendar) {
        problems.push(("calendar".into(), messages::config_calendar_unknown(name)));
    } else if kind.counted_in == CountedIn::WorkingDays && !has_days {
        problems.push(("calendar".into(), order_type_without_hours()));
    }
    for (at, notice) in kind.notice.iter().enumerate() {
        let mut wrong = |key, what: Diagnostic| problems.push((format!("notice.{at}.{key}"), what));
        let is_for_staff =
            matches!(notice.on, Occasion::Warning | Occasion::Overdue | Occasion::Escalation);
        match (&notice.partner, &notice.channel) {
            (Some(name), None)
                if !config
                    .all::<Partner>()
                    .iter()
                    .any(|of| of.id == *name && of.webhook.is_some()) =>
            {
                wrong("partner", notice_partner_unknown(name));
            }
            (None, Some(name)) if config.find::<Channel>(name.as_str()).is_none() => {
                wrong("channel", messages::config_channel_unknown(name));
            }
            (None, Some(_)) if is_for_staff => {
                wrong("channel", notice_for_staff());
            }
            (Some(_), Some(_)) | (None, None) => {
                wrong("partner", notice_recipient_unclear());
            }
            (Some(_), None) | (None, Some(_)) => (),
        }
        match &notice.template {
            Some(name)
                if notice.channel.is_none()
                    || !config.all::<Template>().iter().any(|of| of.id == *name) =>
            {
                wrong("template", notice_template_unknown(name));
            }
            None if notice.text.is_empty() => {
                wrong("text", notice_without_text());
            }
            Some(_) | None => (),
        }
        let places =
            notice.text.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0));
        for place in places.filter(|place| !["number", "due", "answer"].contains(place)) {
            let what = notice_placeholder_unknown(place);
            problems.push((format!("notice.{at}.text"), what));
        }
    }
    problems
}

fn of_fields(kind: &OrderType) -> Problems {
    let (mut problems, mut seen) = (Problems::new(), BTreeSet::from(COLUMNS));
    if kind.field.len() > FIELDS_MAX {
        problems.push(("field".into(), order_fields_too_many(FIELDS_MAX)));
    }
    for (at, field) in kind.field.iter().enumerate() {
        let mut wrong = |key, what: Diagnostic| problems.push((format!("field.{at}.{key}"), what));
        if !seen.insert(field.id.as_str()) {
            wrong("id", order_field_twice(&field.id));
        }
        if matches!(field.holds, Holds::Choice | Holds::Tree) == field.values.is_empty() {
            wrong("values", order_field_values_wrong());
        }
        if ![0, field.values.len()].contains(&field.values_zh.len()) {
            wrong("values_zh", order_field_translations_wrong());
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
            Some(name) => order_stage_unknown(name),
            None if !seen.insert(&stage.id) => messages::config_listed_twice(&stage.id),
            None if !reached.contains(&stage.id) => order_stage_unreached(&stage.id),
            None if !leads_on && kind.stage.iter().any(|of| of.last) => {
                order_stage_dead_end(&stage.id)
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
            problems.push((format!("rule.{at}.by"), order_rule_blocks()));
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
    let unknown = unit.types.iter().filter(|name| !has_order_type(config, name));
    problems.extend(unknown.map(|name| ("types".into(), config_order_type_unknown(name))));
    for duty in &unit.duties {
        let has = |kind: &OrderType| {
            let mut values = kind.field.iter().flat_map(|field| &field.values);
            kind.id.as_str() == duty || values.any(|value| covers(duty, value))
        };
        if !config.all::<OrderType>().iter().any(has) {
            problems.push(("duties".into(), unit_duty_unknown(duty)));
        }
    }
    if unit.offices.contains(&Office::Unit) {
        problems.push(("offices".into(), unit_office_invalid()));
    }
    if let Some(name) = unit
        .partner
        .as_ref()
        .filter(|name| config.all::<Partner>().iter().all(|of| of.id != **name))
    {
        problems.push(("partner".into(), config_partner_unknown(name)));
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
