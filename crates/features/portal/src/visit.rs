//! One request for a help page: its channel, its language, its allowance, and the frame around its answer.

use std::sync::Arc;

use actix_web::http::{Method, StatusCode, header};
use actix_web::{HttpRequest, HttpResponse, web};
use tandem_api::clients::address::neighbours;
use tandem_api::state::Api;
use tandem_conversations::settings::Channel;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};

use crate::html::{alert, escape};

/// No scripts, no frames, and nothing from another site.
const POLICY: &str = "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self'; \
                      base-uri 'none'; frame-ancestors 'none'";

pub(crate) type Answer = Result<HttpResponse, ErrorBody>;

pub(crate) struct Visit {
    pub(crate) api: Arc<Api>,
    pub(crate) request: HttpRequest,
    /// The id of the form channel. A configured name has nothing to escape.
    pub(crate) channel: String,
    name: Option<String>,
    is_chinese: bool,
}

/// What differs between pages.
pub(crate) struct Page<'a> {
    /// As text.
    pub(crate) title: &'a str,
    /// The path below the help page at which this is shown in the other language.
    pub(crate) translation: &'a str,
    /// HTML.
    pub(crate) body: String,
}

impl Visit {
    /// Fails unless the path names a form channel that has a help page.
    pub(crate) fn of(request: HttpRequest) -> Result<Self, ErrorBody> {
        let api =
            request.app_data::<web::Data<Api>>().expect("the server has it").clone().into_inner();
        let node = api.backend.running().ok_or(Unavailable::Witness)?;
        let channel =
            node.in_force().config.find::<Channel>(request.match_info().query("id")).cloned();
        let channel = channel
            .filter(|channel| channel.form.as_ref().is_some_and(|form| form.help_page))
            .ok_or_else(|| ErrorBody::not_found("there is no such help page"))?;
        let accepted =
            request.headers().get(header::ACCEPT_LANGUAGE).and_then(|of| of.to_str().ok());
        let chosen = parameter(request.query_string(), "lang");
        let is_chinese = prefers_chinese(&format!("{chosen},{}", accepted.unwrap_or_default()));
        Ok(Self { api, request, channel: channel.id.to_string(), name: channel.name, is_chinese })
    }

    /// One of two texts, by the visitor's language.
    pub(crate) fn say<T>(&self, english: T, chinese: T) -> T {
        if self.is_chinese { chinese } else { english }
    }

    pub(crate) fn language(&self) -> &'static str {
        self.say("en", "zh")
    }

    /// The path of the help page, as the browser sees it.
    pub(crate) fn root(&self) -> String {
        format!("{}/help/{}", self.api.prefix_of(&self.request), self.channel)
    }

    /// The address of a path below the help page, in the visitor's language.
    pub(crate) fn link(&self, path: &str) -> String {
        format!("{}{}", self.api.prefix_of(&self.request), self.location(path))
    }

    /// The same for a `Location` header, to which the server adds a proxy's prefix.
    pub(crate) fn location(&self, path: &str) -> String {
        format!("/help/{}{path}?lang={}", self.channel, self.language())
    }

    /// Counts a request with so many bytes against the allowance of the visitor's network.
    pub(crate) fn admit(&self, bytes: usize) -> Result<(), ErrorBody> {
        self.api.waiting.admit(self.api.client_of(&self.request), bytes)
    }

    /// The name under which the memory for its body is counted, together with its network's chats and forms.
    pub(crate) fn network(&self) -> String {
        format!("from {:?}", self.api.client_of(&self.request).map(neighbours))
    }

    /// What a visitor is told about an error of the server's.
    pub(crate) fn explain(&self, error: &ErrorBody) -> &'static str {
        if error.code == ErrorCode::NotFound {
            self.say(
                "This page does not exist, or is no longer published.",
                "此页面不存在或已下线。",
            )
        } else if error.code == ErrorCode::Locked {
            self.say(
                "Too many requests have come from your network. Please try again in a minute.",
                "您的网络请求过于频繁，请一分钟后再试。",
            )
        } else if error.status().is_client_error() {
            self.say(
                "Your request could not be read. Please try again.",
                "无法读取您的请求，请重试。",
            )
        } else {
            self.say(
                "The service is unavailable. Please try again in a moment.",
                "服务暂时不可用，请稍后再试。",
            )
        }
    }

    pub(crate) fn failed(&self, error: &ErrorBody) -> HttpResponse {
        let title = self.say("Sorry", "抱歉");
        let body = format!("<h1>{title}</h1>{}", alert(self.explain(error)));
        self.show(error.status(), &Page { title, translation: "", body })
    }

    pub(crate) fn show(&self, status: StatusCode, page: &Page<'_>) -> HttpResponse {
        let Page { title, translation, body } = page;
        let (id, title, language) = (&self.channel, escape(*title), self.say("en", "zh-Hans"));
        let site = escape(self.name.as_deref().unwrap_or(self.say("Help centre", "帮助中心")));
        let (other, other_name) = self.say(("zh", "中文"), ("en", "English"));
        let tabs = [
            ("", self.say("Answers", "常见问题")),
            ("/order", self.say("Request status", "进度查询")),
            ("/contact", self.say("Contact us", "联系我们")),
        ];
        let tabs = tabs.map(|(path, name)| {
            let is_here = self.request.path() == format!("/help/{id}{path}");
            let current = if is_here { r#" aria-current="page""# } else { "" };
            format!(r#"<a href="{}"{current}>{name}</a>"#, self.link(path))
        });
        let (root, home, tabs) = (self.root(), self.link(""), tabs.concat());
        let html = format!(
            r#"<!doctype html>
<html lang="{language}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title} · {site}</title>
<link rel="stylesheet" href="{root}/style.css">
<header>
<a class="site" href="{home}">{site}</a>
<a href="{root}{translation}?lang={other}" lang="{other}">{other_name}</a>
<nav>{tabs}</nav>
</header>
<main>{body}</main>
</html>
"#
        );
        // The answer to a form has personal data.
        let caching = if self.request.method() == Method::POST { "no-store" } else { "no-cache" };
        HttpResponse::build(status)
            .content_type("text/html; charset=utf-8")
            .insert_header((header::CONTENT_SECURITY_POLICY, POLICY))
            .insert_header((header::X_CONTENT_TYPE_OPTIONS, "nosniff"))
            .insert_header((header::REFERRER_POLICY, "no-referrer"))
            .insert_header((header::CACHE_CONTROL, caching))
            .insert_header((header::VARY, "Accept-Language"))
            .body(html)
    }
}

/// A value of a query string or a URL-encoded form, trimmed. It is empty if it is missing.
pub(crate) fn parameter(encoded: &str, name: &str) -> String {
    let pairs = web::Query::<Vec<(String, String)>>::from_query(encoded);
    let found = pairs.into_iter().flat_map(|pairs| pairs.0).find(|(key, _)| key == name);
    found.map(|(_, value)| value.trim().to_owned()).unwrap_or_default()
}

/// Whether Chinese comes before English in a list of languages. Browsers send the preferred one first.
fn prefers_chinese(languages: &str) -> bool {
    let languages = languages.to_ascii_lowercase();
    let mut primary = languages.split(',').filter_map(|tag| tag.trim().split(['-', ';']).next());
    primary.find(|tag| ["en", "zh"].contains(tag)) == Some("zh")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_language_that_the_page_has_is_chosen() {
        let lists = ["", ",fr, ZH-tw;q=0.8,en;q=0.5", "en,zh-CN", "zh,en-GB", "xx,de"];
        assert_eq!(lists.map(prefers_chinese), [false, true, false, true, false]);
    }
}
