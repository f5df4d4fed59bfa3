//! Which requests may use plain HTTP once HTTPS is on. All others are redirected or refused.
//!
//! This module handles the redirect and HSTS (RFC 6797). A password sent over plain HTTP is refused, not redirected: it is
//! already exposed, and the sender should notice.
//!
//! An administrator's setup gets no HSTS and only temporary redirects. Browsers then remember nothing that could lock
//! people out when a certificate is untrusted, expires or is removed.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::sync::Arc;

use actix_web::body::{EitherBody, MessageBody};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::Method;
use actix_web::http::header::{
    AUTHORIZATION, HOST, HeaderName, HeaderValue, LOCATION, STRICT_TRANSPORT_SECURITY, UPGRADE,
};
use actix_web::middleware::Next;
use actix_web::{HttpResponse, web};
use tandem_keyring::Keyring;
use tandem_node::certificate::Shown;
use tandem_settings::config::http::{Http, Network};
use tandem_settings::config::https::Https;

use super::routes::ROOT;
use super::shared::ANSWERS;
use crate::https::acceptor::Security;
use crate::routes::cluster::invitation;

/// Paths that machines request, and that need no secret.
const FOR_MACHINES: [&str; 3] = ["/healthz", "/readyz", ROOT];

/// The default port of HTTPS, which URLs omit.
const USUAL_PORT: u16 = 443;

/// The rules for plain HTTP.
#[derive(Clone, Debug)]
pub struct Rules {
    https: Https,
    shown: Arc<Shown>,
    /// The HTTPS port.
    port: u16,
    /// Trusted proxies, which have terminated TLS already.
    proxies: Vec<Network>,
}

/// How a plain HTTP request is handled.
#[derive(Debug, PartialEq, Eq)]
enum Verdict {
    Serve,
    Lead(String),
    Refuse,
}

impl Rules {
    /// The rules of this node, which serves HTTPS at the port of `http`.
    #[must_use]
    pub fn new(https: &Https, http: &Http, shown: Arc<Shown>) -> Self {
        let (port, proxies) = (http.listen.port(), http.trusted_proxies.clone());
        Self { https: https.clone(), shown, port, proxies }
    }

    fn judge(&self, asked: &Asked<'_>) -> Verdict {
        let is_for_machines = FOR_MACHINES.contains(&asked.path)
            || asked.path.starts_with(ANSWERS)
            || asked.is_signed;
        let is_near = asked.from.is_some_and(|ip| {
            is_this_machine(ip) || self.proxies.iter().any(|proxies| proxies.has(ip))
        });
        let is_required = (self.https.is_on() || self.shown.is_required()) && !self.https.plain;
        if !is_required || is_for_machines || is_near {
            return Verdict::Serve;
        }
        let host = asked.host.filter(|_| asked.is_reading);
        let url = host.and_then(|host| secure_url(host, self.port, asked.target));
        url.map_or(Verdict::Refuse, Verdict::Lead)
    }
}

/// The same page over HTTPS at `port`, if `host` is a valid `Host` header.
pub(super) fn secure_url(host: &str, port: u16, target: &str) -> Option<String> {
    let port = if port == USUAL_PORT { String::new() } else { format!(":{port}") };
    Some(format!("https://{}{port}{target}", without_port(host)?))
}

/// The parts of a request that the rules use.
#[derive(Clone, Copy)]
struct Asked<'a> {
    path: &'a str,
    /// Path and query.
    target: &'a str,
    host: Option<&'a str>,
    from: Option<IpAddr>,
    /// Whether it is signed by a cluster node. The handler verifies the signature.
    is_signed: bool,
    /// Whether it only reads, and submits no data.
    is_reading: bool,
}

/// Local programs connect from here. The machine's other addresses may carry anybody's forwarded traffic.
fn is_this_machine(ip: IpAddr) -> bool {
    ip == IpAddr::V4(Ipv4Addr::LOCALHOST) || ip == IpAddr::V6(Ipv6Addr::LOCALHOST)
}

/// The name in `Host`, if it is one.
fn without_port(host: &str) -> Option<&str> {
    let name = match host.rfind(']') {
        Some(end) => &host[..=end],
        None => host.split(':').next().unwrap_or_default(),
    };
    let is_good = |byte: u8| byte.is_ascii_alphanumeric() || b".-:[]".contains(&byte);
    (!name.is_empty() && name.bytes().all(is_good)).then_some(name)
}

/// Whether a request claims to come from a node, and lacks the mutual TLS that the cluster requires. An invited machine has no
/// certificate yet, and its answer is encrypted by other means.
fn lacks_certificate(request: &ServiceRequest) -> bool {
    request.headers().get(AUTHORIZATION).is_some_and(|it| it.as_bytes().starts_with(b"Node "))
        && request.path() != invitation::TARGET
        && request.conn_data() != Some(&Security::Node)
        && request.app_data::<Arc<Keyring>>().is_some()
}

/// Middleware in front of all routes.
pub async fn guard<B: MessageBody>(
    mut request: ServiceRequest,
    next: Next<B>,
) -> Result<ServiceResponse<EitherBody<B>>, actix_web::Error> {
    if lacks_certificate(&request) {
        let message = "requests between nodes require mutual TLS: upgrade the node that sent this";
        let body = serde_json::json!({ "code": "forbidden", "message": message });
        return Ok(request
            .into_response(HttpResponse::Forbidden().json(body))
            .map_into_right_body());
    }
    let Some(rules) = request.app_data::<web::Data<Rules>>().cloned() else {
        return Ok(next.call(request).await?.map_into_left_body());
    };
    if matches!(request.conn_data(), Some(Security::Tls | Security::Node)) {
        // Cookies are then for secured connections only.
        let scheme =
            (HeaderName::from_static("x-forwarded-proto"), HeaderValue::from_static("https"));
        request.headers_mut().insert(scheme.0, scheme.1);
        let mut response = next.call(request).await?;
        let seconds = u32::from(rules.https.remembered_days) * 86_400;
        if rules.https.is_on()
            && let Ok(value) = HeaderValue::try_from(format!("max-age={seconds}"))
        {
            response.headers_mut().insert(STRICT_TRANSPORT_SECURITY, value);
        }
        return Ok(response.map_into_left_body());
    }
    let header = |name| request.headers().get(name).and_then(|value| value.to_str().ok());
    let verdict = rules.judge(&Asked {
        path: request.path(),
        target: request.uri().path_and_query().map_or("/", |target| target.as_str()),
        host: header(HOST),
        from: request.peer_addr().map(|from| from.ip().to_canonical()),
        is_signed: header(AUTHORIZATION).is_some_and(|value| value.starts_with("Node ")),
        is_reading: [Method::GET, Method::HEAD].contains(request.method())
            && !request.headers().contains_key(UPGRADE),
    });
    let answer = match verdict {
        Verdict::Serve => return Ok(next.call(request).await?.map_into_left_body()),
        Verdict::Lead(to) if !rules.https.is_on() => {
            HttpResponse::TemporaryRedirect().insert_header((LOCATION, to)).finish()
        }
        Verdict::Lead(to) => {
            HttpResponse::PermanentRedirect().insert_header((LOCATION, to)).finish()
        }
        Verdict::Refuse => HttpResponse::Forbidden().json(serde_json::json!({
            "code": "forbidden",
            "message": "this node requires HTTPS: this request was sent unencrypted, so that \
                        others could read it. Use https",
        })),
    };
    Ok(request.into_response(answer).map_into_right_body())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn judged(port: u16, change: impl FnOnce(&mut Asked<'_>)) -> Verdict {
        let https = Https { certificate: Some("a.pem".into()), ..Https::default() };
        let mut asked = Asked {
            path: "/",
            target: "/?a=1",
            host: Some("calls.example.com:8080"),
            from: Some("10.0.0.9".parse().unwrap()),
            is_signed: false,
            is_reading: true,
        };
        change(&mut asked);
        let listen = (Ipv4Addr::UNSPECIFIED, port).into();
        let trusted_proxies = vec!["10.0.0.2".parse().unwrap()];
        let http = Http { listen, trusted_proxies, ..Http::default() };
        Rules::new(&https, &http, Arc::default()).judge(&asked)
    }

    #[test]
    fn pages_are_led_to_the_same_place_and_passwords_are_refused() {
        assert_eq!(judged(443, |_| ()), Verdict::Lead("https://calls.example.com/?a=1".into()));
        let other = judged(8080, |asked| asked.host = Some("[2001:db8::5]:80"));
        assert_eq!(other, Verdict::Lead("https://[2001:db8::5]:8080/?a=1".into()));
        assert_eq!(judged(443, |asked| asked.is_reading = false), Verdict::Refuse);
        assert_eq!(judged(443, |asked| asked.host = Some("a/@b")), Verdict::Refuse);
    }

    #[test]
    fn machines_nodes_proxies_and_this_machine_are_served() {
        assert_eq!(judged(443, |asked| asked.path = "/readyz"), Verdict::Serve);
        assert_eq!(judged(443, |asked| asked.is_signed = true), Verdict::Serve);
        for from in ["10.0.0.2", "127.0.0.1", "::1"] {
            let near = judged(443, |asked| asked.from = Some(from.parse().unwrap()));
            assert_eq!(near, Verdict::Serve, "{from}");
        }
        let elsewhere = judged(443, |asked| asked.from = Some("127.0.83.9".parse().unwrap()));
        assert!(matches!(elsewhere, Verdict::Lead(_)));
    }
}
