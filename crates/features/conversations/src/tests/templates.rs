//! The fields of registered templates.

use tandem_channel_api::Outgoing;
use tandem_settings::config::Config;

use crate::settings::templates::fill_template;
use crate::settings::{Channel, Template};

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
    let name = config.all::<Template>()[template].for_records().registered.unwrap();
    let values = values.iter().map(|(name, value)| (name.to_string(), value.to_string()));
    let mut message = Outgoing { template: Some((name, values.collect())), ..Outgoing::default() };
    let shortened = fill_template(&config, channel, &mut message)?;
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
            format!(r#"[["T1",{{"orderNo":"10…","result":"{}"}}],["orderNo","result"]]"#, cut(35)),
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
    let kept =
        serde_json::to_string(&config("").unwrap().all::<Template>()[1].for_records()).unwrap();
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
        config("").unwrap().all::<Channel>()[0].wechat.as_ref().unwrap().sox.to_str(),
        Some("/opt/sox")
    );
}
