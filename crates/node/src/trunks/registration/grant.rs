//! What a 2xx to REGISTER grants (RFC 3261 §10.2.4, RFC 3608).
//!
//! Owns how our contact is found among those that the registrar lists. Many registrars replace its address
//! with the one that they see behind NAT, so an exact comparison is not enough.

use std::time::Duration;

use tandem_sip::wire::{HeaderName, NameAddr, Response, Uri};

/// Old contacts that are removed after one success. The next success finds the rest.
const OLD_CONTACTS_MAX: usize = 4;

/// A listed contact that may be somebody else's shortens the registration to no less than this, in seconds.
const GUESSED_SECONDS_MIN: u32 = 30;

/// The size of a service route. A longer one is not used, and that is reported.
const SERVICE_ROUTE_BYTES_MAX: usize = 2_048;

/// What a 2xx to REGISTER grants.
#[derive(Debug)]
pub(super) struct Grant {
    /// How long the registration holds.
    pub(super) duration: Duration,
    /// Contacts with our user at other addresses, such as that of a lost node.
    pub(super) old_contacts: Vec<Uri>,
    /// The Route values for calls, in order.
    pub(super) service_route: Vec<String>,
    /// Why calls may fail although the registrar has accepted the request.
    pub(super) problem: Option<&'static str>,
}

impl Grant {
    /// Reads the answer to a request that registered `ours` for `asked`.
    pub(super) fn read(response: &Response, ours: &Uri, asked: Duration) -> Self {
        let listed = response.contacts();
        let seen = as_seen(response, ours);
        let tests: [&dyn Fn(&Uri) -> bool; 4] = [
            &|uri| is_same(uri, ours),
            &|uri| is_same(uri, &seen),
            &|uri| uri.user() == ours.user(),
            &|uri| has_address(uri, ours) || has_address(uri, &seen),
        ];
        let passing = |test: &dyn Fn(&Uri) -> bool| -> Vec<&NameAddr> {
            listed.iter().filter(|contact| test(&contact.uri())).collect()
        };
        let found = tests.into_iter().map(passing).find(|contacts| !contacts.is_empty());
        let seconds = match &found {
            Some(contacts) => seconds(response, contacts),
            // Some registrars list nothing at all.
            None if listed.is_empty() => response.expires(),
            None => seconds(response, &passing(&|_| true)).map(|it| it.max(GUESSED_SECONDS_MIN)),
        };
        let duration = seconds.map_or(asked, |it| Duration::from_secs(it.into()).min(asked));

        // A registrar that rewrites contacts would also rewrite the one that is to be removed, into ours.
        let is_safe = lists(response, ours);
        let is_old = |uri: &Uri| {
            is_safe && uri.user() == ours.user() && !is_same(uri, ours) && !is_same(uri, &seen)
        };
        let old_contacts = listed.iter().map(NameAddr::uri).filter(is_old);
        let old_contacts = old_contacts.take(OLD_CONTACTS_MAX).collect();

        let service_route = service_route(response);
        let problem = if found.is_none() && !listed.is_empty() {
            Some("the provider accepts the registration but lists only other contacts")
        } else if service_route.is_none() {
            Some("the provider's Service-Route is malformed or too long, so calls do not use it")
        } else {
            None
        };
        Self { duration, old_contacts, service_route: service_route.unwrap_or_default(), problem }
    }
}

/// Whether the registrar lists this contact unchanged.
pub(super) fn lists(response: &Response, ours: &Uri) -> bool {
    response.contacts().iter().any(|contact| is_same(&contact.uri(), ours))
}

/// For how long one of these contacts is registered. If there are several, the shortest time is the safe guess.
fn seconds(response: &Response, contacts: &[&NameAddr]) -> Option<u32> {
    let own = |contact: &NameAddr| contact.param("expires")?.parse::<u32>().ok();
    let all = || contacts.iter().filter_map(|contact| own(contact).or_else(|| response.expires()));
    Some(all().min()?.max(GUESSED_SECONDS_MIN).min(all().max()?))
}

/// Our contact at the address from which the registrar received the request (RFC 3581 §4).
fn as_seen(response: &Response, ours: &Uri) -> Uri {
    let via = response.via_top();
    let host = via.received().map_or_else(|| ours.host().to_owned(), |ip| ip.to_string());
    Uri::sip(ours.user(), &host, via.rport().or(ours.port())).unwrap_or_else(|_| ours.clone())
}

fn is_same(one: &Uri, other: &Uri) -> bool {
    one.user() == other.user() && has_address(one, other)
}

fn has_address(one: &Uri, other: &Uri) -> bool {
    let port = |uri: &Uri| uri.port().unwrap_or(5060);
    // An IPv6 address has several spellings.
    let is_same_ip = one.host_ip().is_some() && one.host_ip() == other.host_ip();
    (is_same_ip || one.host().eq_ignore_ascii_case(other.host())) && port(one) == port(other)
}

/// None if it cannot be used whole.
fn service_route(response: &Response) -> Option<Vec<String>> {
    let read = |value: &[u8]| Some(format!("<{}>", NameAddr::parse(value).ok()?.uri()));
    let route = response.values(HeaderName::ServiceRoute).map(read).collect::<Option<Vec<_>>>()?;
    (route.iter().map(String::len).sum::<usize>() <= SERVICE_ROUTE_BYTES_MAX).then_some(route)
}
