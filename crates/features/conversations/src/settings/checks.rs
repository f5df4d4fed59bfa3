//! What is wrong between the entries of channels: names of nothing, and what no service would take.

use std::path::Path;

use tandem_center::diagnostic::Diagnostic;
use tandem_settings::config::declared::{Form, Section, Setting};
use tandem_settings::config::objects::FLOW;
use tandem_settings::config::types::Secret;
use tandem_settings::config::{Checker, Config, messages};

use super::{Channel, ChannelKind, FaxChannel, Template};

/// Bytes of all templates, which stand in one entry of the log with the channels and their flows.
const TEMPLATES_BYTES_MAX: usize = 384 << 10;

tandem_center::diagnostics! {
    channel_kind_unclear(kinds):
        "a channel has exactly one of the tables {kinds}, such as [channel.chat]", "每个渠道必须且只能选择一种类型";
    channel_secret_too_short(min): "the secret is shorter than {min} bytes", "密钥至少需要 {min} 个字符";
    config_mailbox_unknown(name): "there is no channel {name} that is a mailbox", "没有邮箱渠道 {name}";
    fax_channel_number_invalid(number):
        "{number} is no fax number: write 2 to 20 digits, with or without a +", "{number} 不是传真号码：请填写 2 至 20 位数字，可带 +";
    fax_channel_header_invalid():
        "a fax header has at most 50 Latin-1 or 25 Chinese characters", "传真页眉最多 50 个西文字符或 25 个汉字";
    fax_channel_key_unused(key): "a fax channel has no `{key}`", "传真渠道不支持 {key}";
    channel_setting_missing(key, problem): "{key}: {problem}", "缺少必填项：{key}", "{key} is needed";
    /// `problem` is in English.
    channel_setting_invalid(key, problem): "{key}: {problem}", "{key}：{problem}";
    config_channel_flow_unknown(channel, flow): "channel {channel} begins with flow {flow}, which does not exist", "渠道 {channel} 使用的流程 {flow} 不存在";
}

tandem_settings::settings!(Channel, Template);

impl Setting for Channel {
    const SECTION: Section = Section {
        secrets: &["secret", "token", "aes_key", "previous_aes_key"],
        references: &[
            ("queue", "queue"),
            (FLOW, "flow"),
            ("calendar", "sending_hours"),
            ("channel", "form.answers_by"),
        ],
        step_keys: "channel sms",
        ..Section::new("channel", Form::Objects, "Where customers write.")
    };

    fn check(all: &[Self], config: &Config, checker: &mut Checker<'_>) {
        for (at, channel) in all.iter().enumerate() {
            checker.queue_exists(("channel", Some(at), "queue"), &channel.queue, config);
            for (key, what) in of_channel(channel, config) {
                checker.note(("channel", Some(at), key), what);
            }
        }
    }

    fn id(&self) -> Option<&str> {
        Some(self.id.as_str())
    }

    fn secret(&mut self) -> Option<(&mut Option<Secret>, Option<&Path>)> {
        Some((&mut self.secret, self.secret_file.as_deref()))
    }

    /// Those that convert voice messages learn where this node has `sox`.
    fn complete(&mut self, config: &Config) {
        let of_wechat = self.wechat.iter_mut().map(|it| &mut it.sox);
        for sox in of_wechat.chain(self.wecom.iter_mut().map(|it| &mut it.sox)) {
            sox.clone_from(&config.recording.sox);
        }
    }

    fn fax_number(&self) -> Option<&str> {
        Some(&self.fax.as_ref()?.number)
    }

    fn missing_flow(&self, exists: &dyn Fn(&str) -> bool) -> Option<Diagnostic> {
        let flow = self.flow.as_ref().filter(|flow| !exists(flow.as_str()))?;
        Some(config_channel_flow_unknown(&self.id, flow))
    }
}

impl Setting for Template {
    const SECTION: Section = Section {
        step_keys: "template",
        ..Section::new("template", Form::Objects, "Canned answers, and notices.")
    };

    fn check(all: &[Self], _config: &Config, checker: &mut Checker<'_>) {
        for (at, template) in all.iter().enumerate() {
            for (key, what) in template.problems() {
                checker.note(("template", Some(at), key), what);
            }
        }
        let bytes = serde_json::to_vec(all).map_or(0, |all| all.len());
        if bytes > TEMPLATES_BYTES_MAX {
            let what =
                format!("templates have {bytes} bytes, at most {TEMPLATES_BYTES_MAX} are kept");
            checker.note(("template", Some(0), "text"), what);
        }
    }

    fn id(&self) -> Option<&str> {
        Some(self.id.as_str())
    }
}

fn of_channel(channel: &Channel, config: &Config) -> Vec<(&'static str, Diagnostic)> {
    let [(table, _)] = channel.tables().collect::<Vec<_>>()[..] else {
        let kinds = "chat, form, mail, sms, smpp, cmpp, wechat, wecom, fax and hook";
        return vec![("id", channel_kind_unclear(kinds))];
    };
    let secrets = &channel.secrets();
    let own = channel.account().map(|account| account.problems(secrets)).unwrap_or_default();
    let mut problems = Vec::from_iter(own.into_iter().map(|what| (table, of_adapter(what))));
    if channel.chat.is_some() && (1..16).contains(&secrets.secret.len()) {
        problems.push(("secret", channel_secret_too_short(16)));
    }
    if let Some(name) = channel.form.as_ref().map(|form| &form.answers_by)
        && config.find::<Channel>(name.as_str()).map(Channel::kind) != Some(ChannelKind::Mail)
    {
        problems.push(("form", config_mailbox_unknown(name)));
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
        problems.push(("fax", fax_channel_number_invalid(&fax.number)));
    }
    let earlier = config.all::<Channel>().iter().take_while(|other| other.id != channel.id);
    let mut earlier = earlier.filter_map(|other| other.fax.as_ref());
    if earlier.any(|other| rule.normal(&other.number) == rule.normal(&fax.number)) {
        problems.push(("fax", messages::config_duplicate("number", &fax.number)));
    }
    if !FaxChannel::is_header(&fax.header) {
        problems.push(("fax", fax_channel_header_invalid()));
    }
    let keys = [
        ("flow", channel.flow.is_some()),
        ("signature", channel.signature.is_some()),
        ("acknowledgement", channel.acknowledgement.is_some()),
        ("stop_words", channel.stop_words.is_some()),
    ];
    let unused = keys.into_iter().filter(|(_, is_set)| *is_set);
    problems.extend(unused.map(|(key, _)| (key, fax_channel_key_unused(key))));
    problems
}

/// A channel's adapter reports a problem of one setting as `key: problem`.
fn of_adapter(message: String) -> Diagnostic {
    let is_key = |key: &str| key.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    if let Some((key, problem)) = message.split_once(": ").filter(|(key, _)| is_key(key)) {
        let is_missing = problem.starts_with("\"\" ") || problem.ends_with("is missing");
        return match is_missing {
            true => channel_setting_missing(key, problem),
            false => channel_setting_invalid(key, problem),
        };
    }
    message.into()
}
