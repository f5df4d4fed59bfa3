//! Maps the values of a notice to the fields of its registered template, when the notice is sent.
//!
//! The records keep a notice's own values and know nothing of fields, so nodes of every version write the same rows.

use std::collections::BTreeMap;

use tandem_center::flow::is_variable_name;
use tandem_channel_api::Outgoing;
use tandem_channel_settings::sms::GatewayAuthentication;
use tandem_channel_settings::template::Provider;
use tandem_settings::config::Config;

use super::{Channel, Template};

/// With a template's id, stands in the records for its registered name. Several templates may share that name.
const MAPPED: &str = "tandem-template:";

impl Template {
    /// The form that the records keep, which has the keys of format version 4 only.
    #[must_use]
    pub fn for_records(&self) -> Self {
        let is_mapped = !(self.fields.is_empty() && self.lengths.is_empty());
        let registered =
            if is_mapped { Some(format!("{MAPPED}{}", self.id)) } else { self.registered.clone() };
        Self { registered, fields: BTreeMap::new(), lengths: BTreeMap::new(), ..self.clone() }
    }

    pub(super) fn problems(&self) -> Vec<(&'static str, String)> {
        let mut problems = Vec::new();
        for (key, is_given) in
            [("fields", !self.fields.is_empty()), ("lengths", !self.lengths.is_empty())]
        {
            if is_given && self.registered.is_none() {
                problems.push((
                    key,
                    format!("`{key}` needs `registered`, the provider's name of the template"),
                ));
            }
        }
        for (name, length) in &self.lengths {
            if length.get() == 0 {
                problems.push(("lengths", format!("the length of {name} must be at least 1")));
            } else if !self.fields.is_empty() && !self.fields.contains_key(name) {
                problems.push(("lengths", format!("{name} is not one of the `fields`")));
            }
        }
        problems
    }
}

/// Gives a notice the provider's template name and fields. Returns the names of the fields that were shortened.
///
/// # Errors
/// Why the notice cannot be sent, in words for an agent.
pub fn fill_template(
    config: &Config,
    channel: &str,
    message: &mut Outgoing,
) -> Result<Vec<String>, String> {
    let Some((mut name, mut values)) = message.template.take() else { return Ok(Vec::new()) };
    let Some(provider) = config.find::<Channel>(channel).and_then(provider) else {
        return Ok(Vec::new());
    };
    let mut lengths = BTreeMap::new();
    if let Some(id) = name.strip_prefix(MAPPED) {
        let found = config.find::<Template>(id);
        let (template, registered) = found
            .and_then(|it| Some((it, it.registered.clone()?)))
            .ok_or_else(|| format!("the registered template {id} is no longer configured"))?;
        if !template.fields.is_empty() {
            let fields = template.fields.iter();
            let fields =
                fields.map(|(field, text)| Ok((field.to_string(), filled(text, &values)?)));
            values = fields.collect::<Result<_, String>>()?;
        }
        lengths.extend(template.lengths.iter().map(|(field, most)| (field.as_str(), most.get())));
        name = registered;
    }
    let fitted = provider.fit(values, |field| lengths.get(field).map(|most| usize::from(*most)))?;
    message.template = Some((name, fitted.fields));
    Ok(fitted.shortened)
}

/// None if the channel sends a notice as its text.
fn provider(channel: &Channel) -> Option<Provider> {
    match &channel.sms {
        Some(sms) if sms.template_form.is_empty() && sms.template_json.is_empty() => None,
        Some(sms) if sms.authentication == GatewayAuthentication::Aliyun => Some(Provider::Aliyun),
        Some(_) => Some(Provider::Other),
        None if channel.wechat.is_some() => Some(Provider::WeChat),
        None => channel.hook.as_ref().map(|_| Provider::Other),
    }
}

/// Replaces each `{name}`. Values are not searched for further names.
fn filled(text: &str, values: &BTreeMap<String, String>) -> Result<String, String> {
    let mut parts = text.split('{');
    let mut whole = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once('}').filter(|(name, _)| is_variable_name(name)) {
            Some((name, rest)) => {
                let missing = || format!("the template's fields need a value for {name}");
                whole.extend([values.get(name).ok_or_else(missing)?.as_str(), rest]);
            }
            None => whole.extend(["{", part]),
        }
    }
    Ok(whole)
}
