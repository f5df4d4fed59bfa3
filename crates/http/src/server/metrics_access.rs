//! Who may read `/metrics`, which names queues and trunks and shares its port with the public chat.
//!
//! A program on this machine needs no proof. Anybody else needs a key or a token that may watch the whole system.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use actix_web::http::Version;
use actix_web::http::header::{AUTHORIZATION, HOST};
use actix_web::http::uri::Authority;
use actix_web::{HttpRequest, web};
use sha2::{Digest as _, Sha256};
use tandem_api::auth::tokens::of_request;
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::scope::Scope;
use tandem_settings::config::permissions::{SYSTEM, WATCH_SYSTEM};

/// Besides `X-Forwarded-…`, the headers by which a proxy shows itself.
const PROXY_HEADERS: [&str; 3] = ["forwarded", "via", "x-real-ip"];

/// A scraper that pauses for longer must have its key checked again.
const PAUSE_MAX: Duration = Duration::from_secs(5 * 60);

/// Scrapers that are remembered. Further ones are served only while their keys can be checked.
const SCRAPERS_MAX: usize = 64;

static SCRAPERS: Mutex<Scrapers> = Mutex::new(Scrapers(BTreeMap::new()));

tandem_protocol::errors! {
    metrics_need_key(): NotLoggedIn,
        "metrics need an API key with the scope watch-system, unless they are read directly over loopback",
        "除非在本机通过回环地址直接读取，否则读取指标需要具有查看系统状态权限的 API 密钥";
    metrics_need_full_scope(): WrongRole,
        "metrics cover all queues, so they need somebody who may see everybody's work",
        "指标涵盖所有队列，只有可以查看全部人员工作的人才能读取";
}

/// Whether a program on this machine has sent the request itself.
///
/// A reverse proxy on this machine connects over loopback too. Most add a header or pass on the public `Host`. An nginx that is
/// configured to do neither uses HTTP/1.0.
#[must_use]
pub fn is_from_loopback(request: &HttpRequest) -> bool {
    let headers = request.headers();
    let is_forwarded = request.version() < Version::HTTP_11
        || headers.keys().any(|name| {
            name.as_str().starts_with("x-forwarded-") || PROXY_HEADERS.contains(&name.as_str())
        });
    let host = headers.get(HOST).and_then(|host| Authority::try_from(host.as_bytes()).ok());
    let host = host.or_else(|| request.uri().authority().cloned());
    !is_forwarded
        && request.peer_addr().is_some_and(|peer| peer.ip().to_canonical().is_loopback())
        && host.is_some_and(|host| is_local_name(host.host()))
}

/// `0.0.0.0` leads to this machine too, and is what a node that listens everywhere prints.
fn is_local_name(host: &str) -> bool {
    let ip = host.trim_matches(['[', ']']).parse::<std::net::IpAddr>();
    host.eq_ignore_ascii_case("localhost")
        || ip.is_ok_and(|ip| ip.is_loopback() || ip.is_unspecified())
}

pub(crate) async fn admit(request: &HttpRequest) -> Result<(), ErrorBody> {
    if is_from_loopback(request) {
        return Ok(());
    }
    let proof = request.headers().get(AUTHORIZATION).ok_or_else(metrics_need_key)?;
    let digest = Sha256::digest(proof.as_bytes()).to_vec();
    let checked = check(request).await;
    SCRAPERS.lock().unwrap_or_else(PoisonError::into_inner).decide(digest, checked, Instant::now())
}

async fn check(request: &HttpRequest) -> Result<(), ErrorBody> {
    request.app_data::<web::Data<Api>>().map_or(Ok(()), |api| api.require_disk())?;
    let who = of_request(request).await?.0.in_area(SYSTEM);
    who.require(WATCH_SYSTEM)?;
    matches!(who.scope(), Scope::Everybody).then_some(()).ok_or_else(metrics_need_full_scope)
}

/// When each key, by its digest, was last admitted.
///
/// Keys are rows. A node whose rows become unreadable cannot check one, but must go on showing its alarms.
struct Scrapers(BTreeMap<Vec<u8>, Instant>);

impl Scrapers {
    fn decide(
        &mut self,
        digest: Vec<u8>,
        checked: Result<(), ErrorBody>,
        now: Instant,
    ) -> Result<(), ErrorBody> {
        self.0.retain(|_, admitted| now.duration_since(*admitted) <= PAUSE_MAX);
        let is_known = self.0.remove(&digest).is_some();
        if let Err(error) = checked
            && !(is_known && matches!(error.code, ErrorCode::Unavailable | ErrorCode::Internal))
        {
            return Err(error);
        }
        if self.0.len() < SCRAPERS_MAX {
            self.0.insert(digest, now);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use actix_web::test::TestRequest;

    use super::*;

    #[test]
    fn only_a_direct_request_over_loopback_needs_no_key() {
        let from = |peer: &str, host: &str| {
            TestRequest::default().peer_addr(peer.parse().unwrap()).insert_header((HOST, host))
        };
        let direct = || from("127.0.0.1:50000", "127.0.0.1:8080");
        for (request, is_direct) in [
            (direct(), true),
            (from("[::1]:50000", "[::1]:8080"), true),
            (from("[::ffff:127.0.0.1]:50000", "localhost"), true),
            (from("192.0.2.7:50000", "127.0.0.1:8080"), false),
            (from("127.0.0.1:50000", "calls.example.com"), false),
            (direct().version(Version::HTTP_10), false),
            (direct().insert_header(("X-Forwarded-For", "127.0.0.1")), false),
            (direct().insert_header(("X-Forwarded-Proto", "https")), false),
            (direct().insert_header(("Forwarded", "for=192.0.2.7")), false),
            (direct().insert_header(("X-Real-IP", "192.0.2.7")), false),
            (direct().insert_header(("Via", "1.1 proxy")), false),
        ] {
            let request = request.to_http_request();
            assert_eq!(is_from_loopback(&request), is_direct, "{request:?}");
        }
    }

    #[test]
    fn a_node_that_cannot_read_its_keys_serves_only_the_scraper_that_it_has_just_admitted() {
        let (mut scrapers, start) = (Scrapers(BTreeMap::new()), Instant::now());
        let unreadable = || Err(ErrorBody::new(ErrorCode::Unavailable, "damaged"));
        let mut admits = |key: u8, checked, minutes: u64| {
            scrapers.decide(vec![key], checked, start + Duration::from_secs(60 * minutes)).is_ok()
        };
        assert!(admits(1, Ok(()), 0) && admits(2, Ok(()), 0));
        assert!(!admits(2, Err(metrics_need_key()), 1), "it is revoked");
        assert!(!admits(2, unreadable(), 2) && !admits(3, unreadable(), 2));
        assert!(admits(1, unreadable(), 4) && admits(1, unreadable(), 8));
        assert!(!admits(1, unreadable(), 14));
    }
}
