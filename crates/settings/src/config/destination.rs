//! Destinations: where a number, an overflow, a service's fallback or a flow's transfer sends a call.
//!
//! They become routes of the directory, and never entries of its numbers, so nobody can dial one.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use tandem_center::diagnostic::Diagnostic;
use tandem_center::directory::Forwarding;
use tandem_center::flow::Prompt;
use tandem_center::flow::{Flow, FlowName, Step, StepName, Surroundings};
use tandem_center::ids::NAME_BYTES_MAX;
use tandem_center::{AgentId, Directory, Route, fax};

use super::centre::Language;
use super::check::Checker;
use super::entries::Agent;
use super::entries::Queue;
use super::types::{Dialled, Name};
use super::{Config, messages};

/// A queue's voicemail is a generated flow, whose name is this and the queue's id.
pub const VOICEMAIL: &str = "voicemail:";

const KINDS: [&str; 4] = ["queue:", "person:", "flow:", VOICEMAIL];

/// Shorter numbers are never sent to a trunk: they are mistyped or removed extensions, or emergency numbers.
pub(super) const OUTSIDE_DIGITS_MIN: usize = 7;

/// Own numbers that may lead to each other in a row.
const CHAIN_MAX: usize = 8;

/// Addresses to which one queue's voicemail is mailed.
const ADDRESSES_MAX: usize = 10;

tandem_center::diagnostics! {
    mobile_beside_device():
        "a person has either a mobile number or a phone's address: remove one", "手机号码和话机地址只能填写一个";
    pub(super) mobile_not_outside(number):
        "{number} is a number of this centre: a mobile number must lead outside", "{number} 是本中心的号码：手机号码须为外线号码";
    music_invalid(file): "\"{file}\" is not the name of a file among the prompts", "{file} 不是有效的提示音文件名";
    voicemail_addresses_invalid(max):
        "list at most {max} mail addresses, each like name@example.com", "最多填写 {max} 个邮箱地址，格式如 name@example.com";
    voicemail_without_address():
        "voicemail cannot be mailed to a person without an email address", "此人没有邮箱地址，无法通过邮件发送留言";
    voicemail_id_too_long(max):
        "voicemail needs an id of at most {max} characters", "启用语音信箱时，编号不能超过 {max} 个字符";
    pub(super) destination_invalid(value):
        "\"{value}\" is not a destination: write queue:ID, person:ID, flow:NAME, voicemail:QUEUE or a number",
        "{value} 不是有效的去向：请选择队列、人员、流程或语音信箱，或填写号码";
    pub(super) destination_flow_unknown(name): "there is no flow {name}", "没有流程 {name}";
    destination_loops(number, max):
        "number {number} leads in a circle, or through more than {max} numbers", "号码 {number} 的去向形成循环，或经过的号码超过 {max} 个";
    destination_is_own():
        "calls cannot be forwarded to the same person: choose somebody else, or turn on voicemail",
        "不能把来电转给本人：请选择其他去向，或开启个人留言";
    destination_has_rules(number):
        "a number with rules cannot lead to {number}, which has rules too: choose a queue, person or menu",
        "带规则的号码不能转到同样带规则的号码 {number}：请选择队列、人员或菜单";
    destination_flow_cannot_take_calls(name):
        "flow {name} cannot take calls: it must answer before it plays anything, and must not offer a call-back",
        "流程 {name} 不能直接接听来电：它须先应答再放音，且不能提供排队回呼";
}

/// `queue:ID`, `person:ID`, `flow:NAME`, `voicemail:QUEUE`, or a number.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct Destination(String);

impl Destination {
    /// The text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The number, if it is one.
    #[must_use]
    pub fn number(&self) -> Option<&str> {
        (!self.0.contains(':')).then_some(self.as_str())
    }

    /// The flow's name, if it is a flow.
    #[must_use]
    pub fn flow(&self) -> Option<&str> {
        self.0.strip_prefix("flow:")
    }
}

impl TryFrom<String> for Destination {
    type Error = Diagnostic;

    fn try_from(value: String) -> Result<Self, Diagnostic> {
        if Route::named(&value).is_some() {
            return Ok(Self(value));
        }
        let number = value.parse::<Dialled>().map_err(|_| destination_invalid(&value))?;
        Ok(Self(number.into()))
    }
}

impl From<Destination> for String {
    fn from(destination: Destination) -> Self {
        destination.0
    }
}

impl fmt::Display for Destination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl JsonSchema for Destination {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Destination".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let pattern = "^((queue|person|flow|voicemail):)?[A-Za-z0-9+*#._-]{1,64}$";
        json_schema!({ "type": "string", "pattern": pattern })
    }
}

/// A section, the index of an entry in it, and a key of that entry.
type Place = (&'static str, usize, String);

impl Config {
    /// Every destination outside flows.
    #[must_use]
    pub fn destinations(&self) -> Vec<(Place, &Destination)> {
        let mut all = Vec::new();
        for (index, number) in self.number.iter().enumerate() {
            all.extend(number.to.iter().map(|to| (("number", index, "to".to_owned()), to)));
            for (rule, when) in number.when.iter().enumerate() {
                all.extend(
                    when.to.iter().map(|to| (("number", index, format!("when.{rule}.to")), to)),
                );
            }
        }
        for (index, queue) in self.queue.iter().enumerate() {
            for (key, to) in [
                ("overflow", &queue.overflow),
                ("overflow_full", &queue.overflow_full),
                ("overflow_wait", &queue.overflow_wait),
                ("overflow_empty", &queue.overflow_empty),
                ("overflow_closed", &queue.overflow_closed),
            ] {
                all.extend(to.iter().map(|to| (("queue", index, key.to_owned()), to)));
            }
        }
        for (index, person) in self.agent.iter().enumerate() {
            for (key, to) in [
                ("forward_busy", &person.forward_busy),
                ("forward_no_answer", &person.forward_no_answer),
                ("forward_signed_out", &person.forward_signed_out),
            ] {
                all.extend(to.iter().map(|to| (("agent", index, key.to_owned()), to)));
            }
        }
        for (index, service) in self.service.iter().enumerate() {
            all.push((("service", index, "fallback".to_owned()), &service.fallback));
        }
        all
    }

    /// The route of a destination that has been checked.
    pub(super) fn route_to(&self, to: &Destination) -> Route {
        self.resolve(to).unwrap_or(Route::Reject(404))
    }

    /// None for a person without any, whose entry in the directory is then what version 5 makes.
    pub(super) fn forwarding_of(&self, person: &Agent) -> Option<Box<Forwarding>> {
        let route = |to: &Option<Destination>| to.as_ref().map(|to| self.route_to(to));
        let forwarding = Forwarding {
            busy: route(&person.forward_busy),
            no_answer: route(&person.forward_no_answer),
            signed_out: route(&person.forward_signed_out),
            voicemail: person.voicemail,
            mobile: person.second_phone(),
        };
        (forwarding != Forwarding::default()).then(|| Box::new(forwarding))
    }

    fn resolve(&self, first: &Destination) -> Result<Route, Diagnostic> {
        let mut to = first.as_str();
        for _ in 0..=CHAIN_MAX {
            if let Some(route) = Route::named(to) {
                return Ok(route);
            }
            let Some(entry) = self.number.iter().find(|entry| entry.number.as_str() == to) else {
                return self.resolve_unlisted(to);
            };
            match entry.to.as_ref().filter(|_| entry.when.is_empty()) {
                Some(next) => to = next.as_str(),
                None => return Ok(entry.route(self)),
            }
        }
        Err(destination_loops(first, CHAIN_MAX))
    }

    /// A number without a `[[number]]` is an extension, a fax line or outside.
    fn resolve_unlisted(&self, number: &str) -> Result<Route, Diagnostic> {
        let person = self.agent.iter().find(|person| {
            person.extension.as_ref().is_some_and(|extension| extension.as_str() == number)
        });
        if let Some(id) = person.and_then(|person| AgentId::parse(person.id.as_str()).ok()) {
            return Ok(Route::Agent(id));
        }
        if let Some(line) = self.fax_lines.iter().find(|line| line.number == number) {
            return Ok(Route::Flow(fax::flow_name(&line.id)));
        }
        if number.bytes().filter(u8::is_ascii_digit).count() < OUTSIDE_DIGITS_MIN {
            return Err(messages::config_number_unknown(number));
        }
        if !self.trunk.iter().any(|trunk| number.starts_with(trunk.prefix.as_str())) {
            return Err(messages::number_without_trunk(number));
        }
        Ok(Route::Outside(number.into()))
    }

    /// Adds only those that are used, so that a directory without voicemail stays what version 5 makes.
    pub(super) fn add_voicemail_flows(&self, flows: &mut BTreeMap<FlowName, Arc<str>>) {
        let in_flows = flows.values().flat_map(|text| in_flow(text)).map(|(_, to)| to);
        let in_entries = self.destinations().into_iter().map(|(_, to)| to.to_string());
        let used: BTreeSet<String> = in_flows.chain(in_entries).collect();
        for queue in &self.queue {
            let name = format!("{VOICEMAIL}{}", queue.id);
            if used.contains(&name) {
                flows.insert(name.into(), self.voicemail_flow(queue).into());
            }
        }
    }

    /// The text of the flow behind `voicemail:QUEUE`.
    #[must_use]
    pub fn voicemail_flow(&self, Queue { id, .. }: &Queue) -> String {
        let [language, greeting, saved, not_saved] = match self.centre.language {
            Some(Language::Zh) => [
                "zh",
                "您好，现在无法接听您的电话。请在提示音后留言，结束请挂机。",
                "您的留言已保存，再见。",
                "没有录到您的留言，请稍后再拨。再见。",
            ],
            Some(Language::En) | None => [
                "en",
                "We cannot take your call right now. Please leave a message after the tone.",
                "Your message has been saved. Goodbye.",
                "No message was recorded. Please call again later. Goodbye.",
            ],
        };
        format!(
            "title = '{id}'\nlanguage = '{language}'\nstart = 'answer'\n\
             [steps.answer]\ndo = 'answer'\nnext = 'greeting'\n\
             [steps.greeting]\ndo = 'play'\nprompts = ['{greeting}']\nnext = 'message'\n\
             [steps.message]\ndo = 'record'\nqueue = '{id}'\nnext = 'saved'\non_failure = 'not_saved'\n\
             [steps.saved]\ndo = 'play'\nprompts = ['{saved}']\nnext = 'end'\n\
             [steps.not_saved]\ndo = 'play'\nprompts = ['{not_saved}']\nnext = 'end'\n\
             [steps.end]\ndo = 'hang_up'\n"
        )
    }
}

impl Checker<'_> {
    /// Flows are not known here: the directory's check and [`flow_problems`] find missing ones.
    pub(super) fn check_destinations(&mut self, config: &Config) {
        let people = config.known_people();
        for ((section, index, key), to) in config.destinations() {
            let has_rules = section == "number" && !config.number[index].when.is_empty();
            let problem = match (to.as_str().split_once(':'), config.resolve(to)) {
                (_, Err(problem)) => problem,
                (_, Ok(Route::Plan(number))) if has_rules => destination_has_rules(number),
                (_, Ok(Route::Agent(id)))
                    if section == "agent" && config.agent[index].id.as_str() == id.as_str() =>
                {
                    destination_is_own()
                }
                (Some(("queue" | "voicemail", id)), _)
                    if config.queue.iter().all(|queue| queue.id.as_str() != id) =>
                {
                    messages::config_queue_unknown(id)
                }
                (Some(("person", id)), _)
                    if !id.parse::<Name>().is_ok_and(|id| people.contains(&id)) =>
                {
                    messages::config_agent_unknown(id)
                }
                _ => continue,
            };
            self.note((section, Some(index), &key), problem);
        }
        for (index, person) in config.agent.iter().enumerate() {
            if let Some((key, problem)) = phone_problem(config, person) {
                self.note(("agent", Some(index), key), problem);
            }
        }
        for (index, queue) in config.queue.iter().enumerate() {
            if let Some(file) = queue.music.as_ref().filter(|file| Prompt::file(file).is_none()) {
                self.note(("queue", Some(index), "music"), music_invalid(file));
            }
            let addresses = &queue.voicemail_email;
            if addresses.len() > ADDRESSES_MAX
                || !addresses.iter().all(|address| is_address(address))
            {
                self.note(
                    ("queue", Some(index), "voicemail_email"),
                    voicemail_addresses_invalid(ADDRESSES_MAX),
                );
            }
        }
    }
}

fn phone_problem(config: &Config, person: &Agent) -> Option<(&'static str, Diagnostic)> {
    if person.voicemail_by_email && person.email.is_none() {
        return Some(("voicemail_by_email", voicemail_without_address()));
    }
    if person.voicemail && person.id.as_str().len() >= NAME_BYTES_MAX {
        return Some(("voicemail", voicemail_id_too_long(NAME_BYTES_MAX - 1)));
    }
    let number = person.mobile.as_ref()?.as_str();
    let is_ours = config.number.iter().any(|entry| entry.number.as_str() == number);
    let problem = match config.resolve_unlisted(number) {
        _ if person.device.is_some() => mobile_beside_device(),
        Ok(Route::Outside(_)) if !is_ours => return None,
        Ok(_) => mobile_not_outside(number),
        Err(problem) => problem,
    };
    Some(("mobile", problem))
}

fn is_address(text: &str) -> bool {
    let is_plain = |part: &str| {
        !part.is_empty() && !part.contains(|it: char| it <= ' ' || "@<>,;".contains(it))
    };
    text.len() <= 254
        && text.split_once('@').is_some_and(|(user, host)| is_plain(user) && is_plain(host))
}

/// The steps of a flow that transfer to a destination other than a number.
#[must_use]
pub fn in_flow(text: &str) -> Vec<(StepName, String)> {
    if !KINDS.iter().any(|kind| text.contains(kind)) {
        return Vec::new();
    }
    let steps = Flow::parse("flow", text).map(|flow| flow.steps).unwrap_or_default();
    let transfers = steps.into_iter().filter_map(|(name, step)| {
        let Step::Transfer { number } = step else { return None };
        let is_named = KINDS.iter().any(|kind| number.prefix().starts_with(kind));
        let to =
            number.as_fixed().map_or_else(|| format!("{}{{…}}", number.prefix()), str::to_owned);
        is_named.then_some((name, to))
    });
    transfers.collect()
}

/// The transfers that would fail, by flow and step.
#[must_use]
pub fn flow_problems(directory: &Directory) -> Vec<(FlowName, StepName, Diagnostic)> {
    let problems = directory.flows.iter().flat_map(|(name, text)| {
        in_flow(text).into_iter().filter_map(move |(step, to)| {
            Some((Arc::clone(name), step, transfer_problem(directory, &to)?))
        })
    });
    problems.collect()
}

fn transfer_problem(directory: &Directory, to: &str) -> Option<Diagnostic> {
    match Route::named(to) {
        None => Some(destination_invalid(to)),
        Some(Route::Queue(id)) if !directory.queues.contains_key(&id) => {
            Some(messages::config_queue_unknown(id))
        }
        Some(Route::Agent(id)) if !directory.agents.contains_key(&id) => {
            Some(messages::config_agent_unknown(id))
        }
        Some(Route::Flow(name)) => match (directory.flows.get(&name), name.strip_prefix(VOICEMAIL))
        {
            (None, Some(queue)) => Some(messages::config_queue_unknown(queue)),
            (None, None) => Some(destination_flow_unknown(&name)),
            (Some(text), _) => {
                let called = Some([name.to_string()].into());
                let around = Surroundings { called, ..Surroundings::default() };
                Flow::parse_in(&name, text, &around)
                    .is_err()
                    .then(|| destination_flow_cannot_take_calls(&name))
            }
        },
        Some(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CENTRE: &str = "[[queue]]\nid = 'q'\n[[agent]]\nid = 'ana'\nextension = '201'\n\
                          [[trunk]]\nname = 't'\naddress = 'sip:192.0.2.1'\nprefix = '0'\n\
                          [[number]]\nnumber = '2'\nto = 'queue:q'\n\
                          [[number]]\nnumber = '3'\necho = true\nwhen = [{ share = 5, to = '2' }]\n";

    /// Where number 1 leads, or the code of the first problem.
    fn outcome(keys: &str) -> String {
        match Config::built_in()
            .with_published(&format!("{CENTRE}[[number]]\nnumber = '1'\n{keys}"))
        {
            Ok(config) => {
                let directory = config.directory(BTreeMap::new());
                assert_eq!(directory.check(), Ok(()));
                directory.numbers["1"].to_string()
            }
            Err(problems) => problems[0].reason.as_ref().unwrap().name.to_owned(),
        }
    }

    #[test]
    fn a_destination_leads_somewhere_or_is_refused() {
        for (to, expected) in [
            ("queue:q", "queue q"),
            ("person:ana", "agent ana"),
            ("voicemail:q", "flow voicemail:q"),
            ("2", "queue q"),
            ("3", "number 3"),
            ("201", "agent ana"),
            ("030 5551601", "number 0305551601"),
            ("1", "destination_loops"),
            ("0110", "config_number_unknown"),
            ("5551601", "number_without_trunk"),
            ("queue:x", "config_queue_unknown"),
            ("voicemail:x", "config_queue_unknown"),
            ("person:x", "config_agent_unknown"),
            ("flow:fax:x", "destination_invalid"),
        ] {
            assert_eq!(outcome(&format!("to = '{to}'")), expected, "{to}");
        }
        assert_eq!(outcome("to = '2'\necho = true"), "number_answered_twice");
        assert_eq!(outcome("to = '3'\nwhen = [{ to = '2' }]"), "destination_has_rules");
        for (to, expected) in [
            ("person:bob", "destination_is_own"),
            ("202", "destination_is_own"),
            ("201", "the echo"),
        ] {
            let bob = format!("[[agent]]\nid = 'bob'\nextension = '202'\nforward_busy = '{to}'");
            assert_eq!(outcome(&format!("echo = true\n{bob}")), expected, "{to}");
        }
    }

    #[test]
    fn transfers_are_checked() {
        let config = Config::built_in().with_published(CENTRE).unwrap();
        for (to, expected) in [
            ("voicemail:q", None),
            ("person:ana", None),
            ("voicemail:x", Some("config_queue_unknown")),
            ("flow:x", Some("destination_flow_unknown")),
            ("queue:{caller_number}", Some("destination_invalid")),
        ] {
            let text =
                format!("title = 'a'\nstart = 'a'\n[steps.a]\ndo = 'transfer'\nnumber = '{to}'");
            let problem =
                flow_problems(&config.directory([("a".into(), text.into())].into())).pop();
            assert_eq!(problem.map(|(.., problem)| problem.reason.unwrap().name), expected, "{to}");
        }
    }
}
