//! Serving below a path, behind a reverse proxy: docs/operate/reverse-proxy.md.
//!
//! The proxy removes its prefix from the path and names it in `X-Forwarded-Prefix`. So routes, `Location` headers and cookie
//! paths are written for the root, and the prefix is added here. Only links inside a body need [`Api::prefix_of`].

use std::sync::Once;

use actix_web::body::{EitherBody, MessageBody};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::header::{
    ACCEPT, FORWARDED, HeaderMap, HeaderValue, LOCATION, SEC_WEBSOCKET_KEY, SET_COOKIE, UPGRADE,
    X_FORWARDED_FOR,
};
use actix_web::middleware::Next;
use actix_web::{HttpRequest, web};
use tandem_protocol::error::ErrorBody;

use crate::state::Api;

pub const PREFIX: &str = "x-forwarded-prefix";
const PREFIX_BYTES_MAX: usize = 200;

tandem_protocol::errors! {
    proxy_not_trusted(address): BadRequest, "the proxy at {address} sends X-Forwarded-Prefix, but is not trusted: add its address to [http] trusted_proxies", "位于 {address} 的代理不受信任：请将其地址加入可信代理列表";
    proxy_prefix_invalid(limit): BadRequest, "X-Forwarded-Prefix must be a path such as /calls, of at most {limit} letters, digits and the characters / - _ . ~", "代理发送的路径前缀无效：最多 {limit} 个字母、数字或 / - _ . ~";
    proxy_prefix_kept(prefix): NotFound, "the proxy must remove {prefix} from the path before it passes a request on", "代理必须从路径中去掉 {prefix}";
    proxy_upgrade_dropped(): BadRequest, "a proxy has dropped the Upgrade header of this WebSocket: it must use HTTP/1.1 and pass on Upgrade and Connection", "代理丢弃了建立实时连接所需的请求头，请检查代理的配置";
}

impl Api {
    /// The path below which the client sees this node, such as `/calls`. It is empty at the root, and needs no escaping.
    pub fn prefix_of<'a>(&self, request: &'a HttpRequest) -> &'a str {
        self.checked_prefix(request).unwrap_or_default()
    }

    /// The URL at which the client sees this node, without a slash at the end.
    pub fn url_of(&self, request: &HttpRequest) -> String {
        let info = request.connection_info();
        format!("{}://{}{}", info.scheme(), info.host(), self.prefix_of(request))
    }

    /// The addresses to which this client can move when its node is lost. Behind a proxy, the nodes' own addresses are of no
    /// use to it and stay private. Only those of `[node] url` remain, and they have no path.
    pub fn servers_for(&self, request: &HttpRequest) -> Vec<String> {
        let headers = request.headers();
        let is_forwarded = headers.contains_key(X_FORWARDED_FOR) || headers.contains_key(FORWARDED);
        if !self.prefix_of(request).is_empty() {
            Vec::new()
        } else if is_forwarded && self.trusts_peer(request) {
            let members = self.backend.cluster().members.into_iter().filter(|of| !of.witness);
            members.filter_map(|member| self.backend.public_address(member.node)).collect()
        } else {
            servers(self)
        }
    }

    fn trusts_peer(&self, request: &HttpRequest) -> bool {
        let trusted = &self.config.trusted_proxies;
        request.peer_addr().is_some_and(|peer| trusted.iter().any(|network| network.has(peer.ip())))
    }

    fn checked_prefix<'a>(&self, request: &'a HttpRequest) -> Result<&'a str, ErrorBody> {
        let Some(value) = request.headers().get(PREFIX) else { return Ok("") };
        let prefix = value.to_str().ok().and_then(parse_prefix);
        let prefix = prefix.ok_or_else(|| proxy_prefix_invalid(PREFIX_BYTES_MAX))?;
        if prefix.is_empty() || self.trusts_peer(request) {
            return Ok(prefix);
        }
        let peer = request.peer_addr().map(|peer| peer.ip().to_canonical().to_string());
        Err(proxy_not_trusted(peer.unwrap_or_default()))
    }
}

/// The prefix without its last slash, if it is safe in HTML, a cookie and a redirect.
fn parse_prefix(text: &str) -> Option<&str> {
    let prefix = text.strip_suffix('/').unwrap_or(text);
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte);
    let is_name = |part: &str| !["", ".", ".."].contains(&part) && part.bytes().all(is_plain);
    let is_path = prefix.strip_prefix('/').is_some_and(|rest| rest.split('/').all(is_name));
    (prefix.is_empty() || is_path && prefix.len() <= PREFIX_BYTES_MAX).then_some(prefix)
}

/// What the proxy has done wrong, if that keeps this request from working.
fn check(api: &Api, request: &HttpRequest) -> Result<(), ErrorBody> {
    let headers = request.headers();
    if headers.contains_key(SEC_WEBSOCKET_KEY) && !headers.contains_key(UPGRADE) {
        // Browsers do not show a page the answer to its WebSocket.
        static ONCE: Once = Once::new();
        ONCE.call_once(|| tracing::warn!("{}", proxy_upgrade_dropped().message));
        return Err(proxy_upgrade_dropped());
    }
    let prefix = match api.checked_prefix(request) {
        Ok(prefix) => prefix,
        Err(error) => {
            // A page would be blank, but programs work without the prefix. Only browsers begin `Accept` like this.
            let accepted = headers.get(ACCEPT).map_or(&[][..], HeaderValue::as_bytes);
            return if accepted.starts_with(b"text/html,application/") {
                Err(error)
            } else {
                Ok(())
            };
        }
    };
    let rest = request.path().strip_prefix(prefix).filter(|_| !prefix.is_empty());
    let is_kept = rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
    if is_kept && request.match_pattern().is_none() {
        return Err(proxy_prefix_kept(prefix));
    }
    Ok(())
}

/// Explains a wrong setup, and moves redirects and cookies below the prefix.
pub async fn adapt<B: MessageBody>(
    request: ServiceRequest,
    next: Next<B>,
) -> Result<ServiceResponse<EitherBody<B>>, actix_web::Error> {
    let api = request.app_data::<web::Data<Api>>().expect("the server has it").clone();
    if let Err(error) = check(&api, request.request()) {
        return Ok(request.error_response(error).map_into_right_body());
    }
    let prefix = api.prefix_of(request.request()).to_owned();
    let mut response = next.call(request).await?;
    if !prefix.is_empty() {
        add_prefix(response.headers_mut(), &prefix)?;
    }
    Ok(response.map_into_left_body())
}

fn add_prefix(headers: &mut HeaderMap, prefix: &str) -> Result<(), actix_web::Error> {
    for name in [LOCATION, SET_COOKIE] {
        for value in headers.remove(&name) {
            let moved = match value.to_str() {
                Ok(text) if name == SET_COOKIE => {
                    text.replace("; Path=", &format!("; Path={prefix}"))
                }
                Ok(text) if text.starts_with('/') => format!("{prefix}{text}"),
                Ok(_) | Err(_) => {
                    headers.append(name.clone(), value);
                    continue;
                }
            };
            headers.append(name.clone(), HeaderValue::try_from(moved)?);
        }
    }
    Ok(())
}

/// The addresses of all nodes that serve desks. A client gets [`Api::servers_for`].
pub fn servers(api: &Api) -> Vec<String> {
    let members = api.backend.cluster().members.into_iter().filter(|member| !member.witness);
    members.filter_map(|member| api.backend.public_address(member.node).or(member.http)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_is_a_plain_path() {
        for (text, prefix) in [("", ""), ("/", ""), ("/calls/", "/calls"), ("/a/b-1.x", "/a/b-1.x")]
        {
            assert_eq!(parse_prefix(text), Some(prefix));
        }
        let long = "/a".repeat(PREFIX_BYTES_MAX);
        for wrong in ["calls", "//a.example", "/\\a", "/a/../b", "/a\"", "/a;b", "/a, /b", &long] {
            assert_eq!(parse_prefix(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn every_cookie_and_only_local_redirects_get_the_prefix() {
        let moved = |name, values: &[&'static str]| {
            let mut headers = HeaderMap::new();
            for value in values {
                headers.append(Clone::clone(name), HeaderValue::from_static(value));
            }
            add_prefix(&mut headers, "/calls").unwrap();
            Vec::from_iter(headers.get_all(name).map(|value| value.to_str().unwrap().to_owned()))
        };
        let (location, cookie) = (LOCATION, SET_COOKIE);
        assert_eq!(moved(&location, &["/api/v1/jobs/7"]), ["/calls/api/v1/jobs/7"]);
        assert_eq!(moved(&location, &["https://id.example/a"]), ["https://id.example/a"]);
        assert_eq!(
            moved(&cookie, &["a=1; Path=/sso/; Max-Age=0", "b=2; Secure; Path=/api"]),
            ["a=1; Path=/calls/sso/; Max-Age=0", "b=2; Secure; Path=/calls/api"]
        );
    }
}
