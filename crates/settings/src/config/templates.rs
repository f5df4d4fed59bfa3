//! Maps the values of a notice to the fields of its registered template, when the notice is sent.
//!
//! The records keep a notice's own values and know nothing of fields, so nodes of every version write the same rows.

use std::collections::BTreeMap;

use tandem_center::flow::is_variable_name;
use tandem_channel_api::Outgoing;
use tandem_channel_settings::sms::GatewayAuthentication;
use tandem_channel_settings::template::Provider;

use super::Config;
use super::channels::{Channel, Template};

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

impl Config {
    /// Gives a notice the provider's template name and fields. Returns the names of the fields that were shortened.
    ///
    /// # Errors
    /// Why the notice cannot be sent, in words for an agent.
    pub fn fill_template(
        &self,
        channel: &str,
        message: &mut Outgoing,
    ) -> Result<Vec<String>, String> {
        let Some((mut name, mut values)) = message.template.take() else { return Ok(Vec::new()) };
        let Some(provider) = self.channel(channel).and_then(provider) else {
            return Ok(Vec::new());
        };
        let mut lengths = BTreeMap::new();
        if let Some(id) = name.strip_prefix(MAPPED) {
            let found = self.template.iter().find(|it| it.id.as_str() == id);
            let (template, registered) = found
                .and_then(|it| Some((it, it.registered.clone()?)))
                .ok_or_else(|| format!("the registered template {id} is no longer configured"))?;
            if !template.fields.is_empty() {
                let fields = template.fields.iter();
                let fields =
                    fields.map(|(field, text)| Ok((field.to_string(), filled(text, &values)?)));
                values = fields.collect::<Result<_, String>>()?;
            }
            lengths
                .extend(template.lengths.iter().map(|(field, most)| (field.as_str(), most.get())));
            name = registered;
        }
        let fitted =
            provider.fit(values, |field| lengths.get(field).map(|most| usize::from(*most)))?;
        message.template = Some((name, fitted.fields));
        Ok(fitted.shortened)
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    const CENTRE: &str = r#"
queue = [{ id = "support" }]
recording = { sox = "/opt/sox" }

[[channel]]
id = "wechat"
queue = "support"
secret = "secret"
token = "token"
wechat = { app_id = "wx1" }

[[channel]]
id = "aliyun"
queue = "support"
secret = "secret"
sms = { url = "http://localhost/", user = "id", authentication = "aliyun", template_form = ["to={to}", "code={template}", "values={values}"] }

[[channel]]
id = "smpp"
queue = "support"
secret = "secret"
smpp = { host = "localhost", system_id = "shop", from = "10690" }

[[template]]
id = "done"
text = "{answer}"
registered = "T1"
fields = { character_string1 = "No.{number}", thing2 = "{answer}", const3 = "已办结" }

[[template]]
id = "short"
text = "{answer}"
registered = "T1"
fields = { orderNo = "{number}", result = "{answer}" }
lengths = { orderNo = 3 }

[[template]]
id = "plain"
text = "{answer}"
registered = "T2"
"#;

    fn config(more: &str) -> Result<Config, String> {
        Config::parse(&format!("{CENTRE}{more}"), "test.toml".as_ref())
            .map_err(|error| error.to_string())
    }

    /// What the adapter gets, and which fields were shortened.
    fn sent(channel: &str, template: usize, values: &[(&str, &str)]) -> Result<String, String> {
        let config = config("")?;
        let name = config.template[template].for_records().registered.unwrap();
        let values = values.iter().map(|(name, value)| (name.to_string(), value.to_string()));
        let mut message =
            Outgoing { template: Some((name, values.collect())), ..Outgoing::default() };
        let shortened = config.fill_template(channel, &mut message)?;
        Ok(serde_json::json!([message.template, shortened]).to_string())
    }

    #[test]
    fn a_template_maps_our_values_to_the_providers_fields_and_shortens_them() {
        let answer = "{number}".to_owned() + &"好".repeat(40);
        let values = [("number", "1001"), ("answer", &*answer), ("due", "2027-01-15")];
        let cut = |length: usize| format!("{{number}}{}…", "好".repeat(length - 9));
        for (channel, template, expected) in [
            (
                "wechat",
                0,
                format!(
                    r#"[["T1",{{"character_string1":"No.1001","const3":"已办结","thing2":"{}"}}],["thing2"]]"#,
                    cut(20)
                ),
            ),
            (
                "aliyun",
                1,
                format!(
                    r#"[["T1",{{"orderNo":"10…","result":"{}"}}],["orderNo","result"]]"#,
                    cut(35)
                ),
            ),
            (
                "aliyun",
                2,
                format!(
                    r#"[["T2",{{"answer":"{}","due":"2027-01-15","number":"1001"}}],["answer"]]"#,
                    cut(35)
                ),
            ),
            ("smpp", 0, "[null,[]]".to_owned()),
        ] {
            assert_eq!(sent(channel, template, &values), Ok(expected));
        }
        let missing = "the template's fields need a value for number";
        assert_eq!(sent("wechat", 0, &values[1..]), Err(missing.to_owned()));
    }

    #[test]
    fn the_records_get_only_keys_that_version_4_reads() {
        let kept = serde_json::to_string(&config("").unwrap().template[1].for_records()).unwrap();
        assert_eq!(
            kept,
            r#"{"id":"short","text":"{answer}","subject":null,"registered":"tandem-template:short"}"#
        );
    }

    #[test]
    fn fields_need_a_registered_template_and_lengths_need_their_fields() {
        for (keys, problem) in [
            ("fields = { a = 'b' }", "`fields` needs `registered`"),
            (
                "registered = 'T'\nfields = { a = 'b' }\nlengths = { c = 5 }",
                "c is not one of the `fields`",
            ),
            ("registered = 'T'\nlengths = { c = 0 }", "the length of c must be at least 1"),
        ] {
            let error = config(&format!("[[template]]\nid = 'x'\ntext = 'x'\n{keys}")).unwrap_err();
            assert!(error.contains(problem), "{error}");
        }
    }

    #[test]
    fn wechat_converts_voice_messages_with_the_sox_of_recordings() {
        assert_eq!(
            config("").unwrap().channel[0].wechat.as_ref().unwrap().sox.to_str(),
            Some("/opt/sox")
        );
    }
}
