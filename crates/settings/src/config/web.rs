//! `[[web_origin]]` and `[[call_page]]`: the sites that may embed the phone, and the pages that the desk shows beside a call.

use reqwest::Url;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::check::Checker;
use super::types::Name;
use super::{Config, messages};

/// Entries in each section. Their origins go into a response header, which proxies limit.
const ENTRIES_MAX: usize = 32;
const URL_BYTES_MAX: usize = 2_000;
const HOST_BYTES_MAX: usize = 253;

/// What the desk fills in, besides `{variables.NAME}`.
const PLACEHOLDERS: [&str; 7] = ["id", "number", "name", "called", "queue", "direction", "agent"];

/// A site whose pages may embed the phone and call the API: docs/integrate/embedded-phone.md. At most 32.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct WebOrigin {
    /// What people call the site.
    pub name: String,
    /// Its scheme, host and port, such as `https://crm.example.com`. No path and no wildcard.
    pub url: String,
}

/// A page of your own that the agent desk shows beside a call. At most 32.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CallPage {
    /// The heading above the page.
    pub name: String,
    /// Its address. After the host, `{id}`, `{number}`, `{name}`, `{called}`, `{queue}`, `{direction}`, `{agent}` and
    /// `{variables.NAME}` are replaced by the call's values, percent-encoded.
    pub url: String,
    /// Only for calls of these queues. Empty: for all calls.
    #[serde(default)]
    pub queues: Vec<Name>,
}

/// The origin of an HTTP or HTTPS address as browsers write it, if a Content-Security-Policy can name it.
#[must_use]
pub fn origin_of(url: &str) -> Option<String> {
    let is_http = url.starts_with("https://") || url.starts_with("http://");
    let url = Url::parse(url).ok().filter(|_| is_http && url.len() <= URL_BYTES_MAX)?;
    let host = url.host_str().filter(|host| host.len() <= HOST_BYTES_MAX)?;
    let is_plain = host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-".contains(&byte));
    (is_plain && url.username().is_empty() && url.password().is_none())
        .then(|| url.origin().ascii_serialization())
}

fn unknown_placeholder(url: &str) -> Option<&str> {
    url.split('{').skip(1).find_map(|rest| {
        let Some((name, _)) = rest.split_once('}') else { return Some(rest) };
        let is_variable = name.strip_prefix("variables.").is_some_and(|name| !name.is_empty());
        (!is_variable && !PLACEHOLDERS.contains(&name)).then_some(name)
    })
}

impl Checker<'_> {
    pub(super) fn check_web(&mut self, config: &Config) {
        self.unique("web_origin", "name", config.web_origin.iter().map(|it| it.name.clone()));
        self.unique("call_page", "name", config.call_page.iter().map(|it| it.name.clone()));
        for (section, count) in
            [("web_origin", config.web_origin.len()), ("call_page", config.call_page.len())]
        {
            if count > ENTRIES_MAX {
                let problem = messages::web_entries_too_many(ENTRIES_MAX);
                self.note((section, Some(ENTRIES_MAX), "name"), problem);
            }
        }
        for (at, site) in config.web_origin.iter().enumerate() {
            let bare = origin_of(&site.url).map(|origin| origin + "/");
            if bare.is_none() || bare != Url::parse(&site.url).ok().map(String::from) {
                self.note(("web_origin", Some(at), "url"), messages::web_origin_invalid());
            }
        }
        for (at, page) in config.call_page.iter().enumerate() {
            let place = |key| ("call_page", Some(at), key);
            if origin_of(&page.url).is_none() {
                self.note(place("url"), messages::call_page_url_invalid(URL_BYTES_MAX));
            } else if let Some(name) = unknown_placeholder(&page.url) {
                let known = PLACEHOLDERS.join(", ") + ", variables.NAME";
                self.note(place("url"), messages::call_page_placeholder_unknown(name, known));
            }
            for queue in &page.queues {
                if config.queue.iter().all(|known| known.id != *queue) {
                    self.note(place("queues"), messages::config_queue_unknown(queue));
                }
            }
        }
    }
}
