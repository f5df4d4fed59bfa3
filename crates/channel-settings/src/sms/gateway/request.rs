//! Builds the HTTP request for one message, but does not send it.
//!
//! Each placeholder is filled once and escaped for its context, so that a user's text cannot become a field, a header or
//! another placeholder.

use std::collections::BTreeMap;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use reqwest::header::{AUTHORIZATION, CONTENT_TYPE, HeaderName, HeaderValue};
use reqwest::{Method, Request, Url};
use serde_json::{Value, json};
use tandem_channel_api::{Outgoing, Secrets, sms};

use super::{Gateway, GatewayAuthentication, GatewayMethod, aliyun, escaped};

/// The media type of a form.
pub const FORM: &str = "application/x-www-form-urlencoded; charset=utf-8";

/// The request that sends this message.
///
/// # Errors
/// Why this message cannot be sent by this gateway.
pub fn for_message(
    settings: &Gateway,
    secrets: &Secrets,
    message: &Outgoing,
) -> Result<Request, String> {
    let places = Places { settings, secrets, message, is_trial: false };
    let (shape, parts) = match (Shape::of_template(settings), Shape::of_text(settings)) {
        (Some(shape), _) if message.template.is_some() => (shape, 1),
        (_, Some(shape)) => (shape, sms::parts(&message.text)),
        (_, None) => {
            return Err("this gateway sends only notices with a registered template".into());
        }
    };
    sms::why_unsendable(message, parts).map_or_else(|| places.request(&shape), Err)
}

/// The request for an empty message, without the field `to` of its query.
pub fn without_number(settings: &Gateway, secrets: &Secrets) -> Result<Request, String> {
    let shape = Shape::of_text(settings).ok_or("the request has no place {text}")?;
    let places = Places { settings, secrets, message: &Outgoing::default(), is_trial: true };
    let mut request = places.request(&shape)?;
    let fields = request.url().query().unwrap_or_default().split('&');
    let query = fields.filter(|field| !field.starts_with("to=")).collect::<Vec<_>>().join("&");
    request.url_mut().set_query(Some(&query));
    Ok(request)
}

/// Gives another request to the gateway the headers and the signature that a message would have.
pub fn authenticated(
    settings: &Gateway,
    secrets: &Secrets,
    request: Request,
) -> Result<Request, String> {
    let message = Outgoing { template: Some(Default::default()), ..Outgoing::default() };
    Places { settings, secrets, message: &message, is_trial: true }.authenticated(request)
}

/// Finds mistakes in the settings by building the requests for an empty message.
pub(super) fn problems(settings: &Gateway, secrets: &Secrets) -> Vec<String> {
    let (plain, template) = (Shape::of_text(settings), Shape::of_template(settings));
    let mut problems = crate::sms::violations([
        (plain.is_some() || template.is_some(), "url, form or json must have the place {text}"),
        (
            template.is_some() || settings.template_url.is_empty(),
            "template_url needs template_form or template_json",
        ),
    ]);
    for (shape, template) in [(plain, None), (template, Some(Default::default()))] {
        let Some(shape) = shape else { continue };
        let message = Outgoing { template, ..Outgoing::default() };
        let places = Places { settings, secrets, message: &message, is_trial: true };
        problems.extend(places.request(&shape).err());
        if !shape.has("{to}") {
            problems
                .push(format!("url, {0}form or {0}json must have the place {{to}}", shape.keys));
        }
    }
    problems.dedup();
    problems
}

/// A request whose placeholders are not filled yet.
struct Shape<'a> {
    /// What the names of its settings begin with.
    keys: &'static str,
    url: &'a str,
    form: &'a [String],
    json: &'a str,
}

impl<'a> Shape<'a> {
    fn of_text(Gateway { url, form, json, .. }: &'a Gateway) -> Option<Self> {
        Some(Self { keys: "", url, form, json }).filter(|shape| shape.has("{text}"))
    }

    fn of_template(settings: &'a Gateway) -> Option<Self> {
        let Gateway { url, template_url, template_form: form, template_json: json, .. } = settings;
        let url = if template_url.is_empty() { url } else { template_url };
        (!form.is_empty() || !json.is_empty()).then_some(Self {
            keys: "template_",
            url,
            form,
            json,
        })
    }

    fn has(&self, place: &str) -> bool {
        let form = self.form.iter().map(String::as_str);
        form.chain([self.url, self.json]).any(|text| text.contains(place))
    }
}

struct Places<'a> {
    settings: &'a Gateway,
    secrets: &'a Secrets,
    message: &'a Outgoing,
    /// The message is made up, and has every value that is asked for.
    is_trial: bool,
}

impl Places<'_> {
    fn request(&self, shape: &Shape<'_>) -> Result<Request, String> {
        let (mut url, keys) = (self.url(shape.url)?, shape.keys);
        let method = match self.settings.method {
            GatewayMethod::Get => Method::GET,
            GatewayMethod::Post => Method::POST,
            GatewayMethod::Put => Method::PUT,
        };
        let pair = |field: &String| {
            let (name, value) = field
                .split_once('=')
                .ok_or(format!("each field of {keys}form must be name=value"))?;
            Ok(format!("{}={}", escaped(name.trim()), escaped(&self.fill(value, str::to_owned)?)))
        };
        let form = shape.form.iter().map(pair).collect::<Result<Vec<_>, String>>()?.join("&");
        let mut body = None;
        if !shape.json.is_empty() {
            if !form.is_empty() || method == Method::GET {
                return Err(format!("{keys}json goes neither with {keys}form nor with get"));
            }
            let wrong =
                |error| format!("{keys}json is not JSON with places inside of strings: {error}");
            let mut json = serde_json::from_str(shape.json).map_err(wrong)?;
            self.fill_json(&mut json)?;
            body = Some(("application/json", json.to_string()));
        } else if method != Method::GET {
            body = Some((FORM, form));
        } else if !form.is_empty() {
            url.set_query(Some(&url.query().map_or(form.clone(), |own| format!("{own}&{form}"))));
        }
        let mut request = Request::new(method, url);
        if let Some((media_type, body)) = body {
            request.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(media_type));
            *request.body_mut() = Some(body.into());
        }
        self.authenticated(request)
    }

    fn authenticated(&self, mut request: Request) -> Result<Request, String> {
        for (name, value) in self.headers()? {
            let value = HeaderValue::from_bytes(value.as_bytes());
            let mut value =
                value.map_err(|_| format!("the header {name} would have a line break"))?;
            value.set_sensitive(true);
            request.headers_mut().insert(name, value);
        }
        if self.settings.authentication == GatewayAuthentication::Aliyun {
            let key = (self.settings.user.as_str(), self.secrets.secret.as_str());
            aliyun::sign(&mut request, key, jiff::Timestamp::now(), rand::random())
                .map_err(|_| "user has a line break")?;
        }
        Ok(request)
    }

    fn url(&self, shape: &str) -> Result<Url, String> {
        let url = Url::parse(&self.fill(shape, escaped)?).ok();
        let (_, rest) = shape.split_once("://").unwrap_or_default();
        let host = rest.split(['/', '?']).next().unwrap_or_default();
        if host.contains(['{', '@']) {
            return Err(
                "the host of url may have no place and no password: set user and secret".into()
            );
        }
        let url = url.filter(|url| !host.is_empty() && matches!(url.scheme(), "http" | "https"));
        url.ok_or("url must be an address that begins with https:// or http://".into())
    }

    fn headers(&self) -> Result<Vec<(HeaderName, String)>, String> {
        let (mut headers, user) = (Vec::new(), &self.settings.user);
        if !user.is_empty() && self.settings.authentication == GatewayAuthentication::Basic {
            let pair = BASE64_STANDARD.encode(format!("{user}:{}", self.secrets.secret));
            headers.push((AUTHORIZATION, format!("Basic {pair}")));
        }
        for header in &self.settings.headers {
            let split = header.split_once(':');
            let split = split.and_then(|(name, value)| Some((name.trim().parse().ok()?, value)));
            let (name, value) = split.ok_or("each of headers must be Name: value")?;
            if value.contains("{text}") || value.contains("{value") {
                return Err("headers cannot carry the text or its values".into());
            }
            headers.push((name, self.fill(value.trim(), str::to_owned)?));
        }
        Ok(headers)
    }

    fn fill_json(&self, json: &mut Value) -> Result<(), String> {
        match json {
            Value::String(it) if it == "{values_object}" => *json = json!(self.template()?.1),
            Value::String(it) if it == "{values_list}" => {
                let mut values: Vec<_> = self.template()?.1.iter().collect();
                values.sort_by_key(|(name, _)| name.parse::<u32>().ok());
                *json = values.into_iter().map(|(_, value)| value.as_str()).collect();
            }
            Value::String(it) => *it = self.fill(it, str::to_owned)?,
            Value::Array(all) => all.iter_mut().try_for_each(|it| self.fill_json(it))?,
            Value::Object(all) => all.values_mut().try_for_each(|it| self.fill_json(it))?,
            Value::Null | Value::Bool(_) | Value::Number(_) => (),
        }
        Ok(())
    }

    /// Braces around anything but a name are text.
    fn fill(&self, shape: &str, escape: fn(&str) -> String) -> Result<String, String> {
        let is_name = |name: &str| {
            !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || "_.-".contains(c))
        };
        let mut pieces = shape.split('{');
        let mut filled = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            filled += &match piece.split_once('}').filter(|(name, _)| is_name(name)) {
                Some((name, rest)) => escape(&self.value(name)?) + rest,
                None => format!("{{{piece}"),
            };
        }
        Ok(filled)
    }

    fn value(&self, place: &str) -> Result<String, String> {
        let Outgoing { to, text, delivery, .. } = self.message;
        let given = |secret: &String| match secret.as_str() {
            "" => Err(format!("the place {{{place}}} needs a {place} of the channel")),
            secret => Ok(secret.to_owned()),
        };
        Ok(match place {
            "to" => to.strip_prefix(&self.settings.omitted_prefix).unwrap_or(to).to_owned(),
            "text" => text.clone(),
            "coding" => if sms::is_gsm(text) { "0" } else { "2" }.to_owned(),
            "delivery" => delivery.clone(),
            "secret" => given(&self.secrets.secret)?,
            "token" => given(&self.secrets.token)?,
            "template" => self.template()?.0.clone(),
            "values" => json!(self.template()?.1).to_string(),
            "values_form" => {
                let pair = |(name, value): (&String, &String)| {
                    format!("%23{}%23={}", escaped(name), escaped(value))
                };
                self.template()?.1.iter().map(pair).collect::<Vec<_>>().join("&")
            }
            _ => {
                let name =
                    place.strip_prefix("value.").ok_or(format!("{{{place}}} is no place"))?;
                let value = self.template()?.1.get(name).cloned();
                let value = value.or(self.is_trial.then(String::new));
                value.ok_or(format!("the notice has no value {name}"))?
            }
        })
    }

    fn template(&self) -> Result<&(String, BTreeMap<String, String>), &'static str> {
        let template = self.message.template.as_ref();
        template.ok_or("the places of a template belong in template_form or template_json")
    }
}
