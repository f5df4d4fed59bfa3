//! What is wrong between the entries of channels and capacities: names of nothing, and what no service would take.

use std::collections::BTreeSet;

use tandem_center::diagnostic::Diagnostic;

use super::channels::{Channel, ChannelKind, FaxChannel};
use super::check::Whole;
use super::{Config, messages};

/// Bytes of all templates, which stand in one entry of the log with the channels and their flows.
const TEMPLATES_BYTES_MAX: usize = 384 << 10;

impl Whole<'_> {
    pub(super) fn check_channels(&mut self, config: &Config) {
        self.unique("channel", "id", config.channel.iter().map(|of| of.id.to_string()));
        self.unique("template", "id", config.template.iter().map(|of| of.id.to_string()));
        self.unique("capacity", "id", config.capacity.iter().map(|of| of.id.to_string()));
        for (at, channel) in config.channel.iter().enumerate() {
            self.queue_exists(("channel", Some(at), "queue"), &channel.queue, config);
            for (key, what) in of_channel(channel, config) {
                self.note(("channel", Some(at), key), what);
            }
        }
        for (at, kind) in config.order_type.iter().enumerate() {
            for (key, queue) in
                [("review_queue", &kind.review_queue), ("call_back_queue", &kind.call_back_queue)]
            {
                queue.iter().for_each(|queue| {
                    self.queue_exists(("order_type", Some(at), key), queue, config);
                });
            }
        }
        for (at, template) in config.template.iter().enumerate() {
            for (key, what) in template.problems() {
                self.note(("template", Some(at), key), what);
            }
        }
        let bytes = serde_json::to_vec(&config.template).map_or(0, |all| all.len());
        if bytes > TEMPLATES_BYTES_MAX {
            let what =
                format!("templates have {bytes} bytes, at most {TEMPLATES_BYTES_MAX} are kept");
            self.note(("template", Some(0), "text"), what);
        }
        self.check_capacities(config);
    }

    fn check_capacities(&mut self, config: &Config) {
        let people = config.known_people();
        let (mut named, mut has_usual) = (BTreeSet::new(), false);
        for (at, of) in config.capacity.iter().enumerate() {
            let mut wrong = |key, what| self.note(("capacity", Some(at), key), what);
            if of.people.is_empty() && std::mem::replace(&mut has_usual, true) {
                wrong("id", messages::capacity_default_twice());
            }
            for person in &of.people {
                if !people.contains(person) {
                    wrong("people", messages::config_agent_unknown(person));
                } else if !named.insert(person) {
                    wrong("people", messages::capacity_person_twice(person));
                }
            }
            let points = [
                ("call_points", of.call_points),
                ("chat_points", of.chat_points),
                ("mail_points", of.mail_points),
                ("order_points", of.order_points),
            ];
            for (key, _) in points.into_iter().filter(|(_, points)| points.get() > 100) {
                wrong(key, messages::capacity_points_too_high());
            }
        }
    }
}

fn of_channel(channel: &Channel, config: &Config) -> Vec<(&'static str, Diagnostic)> {
    let [(table, _)] = channel.tables().collect::<Vec<_>>()[..] else {
        let kinds = "chat, form, mail, sms, smpp, cmpp, wechat, wecom, fax and hook";
        return vec![("id", messages::channel_kind_unclear(kinds))];
    };
    let secrets = &channel.secrets();
    let own = channel.account().map(|account| account.problems(secrets)).unwrap_or_default();
    let mut problems =
        Vec::from_iter(own.into_iter().map(|what| (table, messages::of_adapter(what))));
    if channel.chat.is_some() && (1..16).contains(&secrets.secret.len()) {
        problems.push(("secret", messages::channel_secret_too_short(16)));
    }
    if let Some(name) = channel.form.as_ref().map(|form| &form.answers_by)
        && config.channel(name.as_str()).map(Channel::kind) != Some(ChannelKind::Mail)
    {
        problems.push(("form", messages::config_mailbox_unknown(name)));
    }
    if let Some(number) = channel.chat.as_ref().and_then(|chat| chat.call.as_ref())
        && !config.number.iter().any(|of| of.number.as_str() == number.as_str())
    {
        problems.push(("chat", messages::config_number_unknown(number)));
    }
    if let Some(name) = &channel.sending_hours
        && !config.calendar.iter().any(|of| of.name == *name)
    {
        problems.push(("sending_hours", messages::config_calendar_unknown(name)));
    }
    problems.extend(channel.fax.iter().flat_map(|fax| of_fax(channel, fax, config)));
    problems
}

fn of_fax(channel: &Channel, fax: &FaxChannel, config: &Config) -> Vec<(&'static str, Diagnostic)> {
    let (mut problems, rule) = (Vec::new(), config.numbering().rule());
    let digits = fax.number.strip_prefix('+').unwrap_or(&fax.number);
    // A station ID has 20 characters (T.30 §5.3.6.2.4).
    if !(2..=20).contains(&fax.number.len()) || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        problems.push(("fax", messages::fax_channel_number_invalid(&fax.number)));
    }
    let earlier = config.channel.iter().take_while(|other| other.id != channel.id);
    let mut earlier = earlier.filter_map(|other| other.fax.as_ref());
    if earlier.any(|other| rule.normal(&other.number) == rule.normal(&fax.number)) {
        problems.push(("fax", messages::config_duplicate("number", &fax.number)));
    }
    if !FaxChannel::is_header(&fax.header) {
        problems.push(("fax", messages::fax_channel_header_invalid()));
    }
    let keys = [
        ("flow", channel.flow.is_some()),
        ("signature", channel.signature.is_some()),
        ("acknowledgement", channel.acknowledgement.is_some()),
        ("stop_words", channel.stop_words.is_some()),
    ];
    let unused = keys.into_iter().filter(|(_, is_set)| *is_set);
    problems.extend(unused.map(|(key, _)| (key, messages::fax_channel_key_unused(key))));
    problems
}
