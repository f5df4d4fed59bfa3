//! Who wrote a mail and to whom, also if a group, a list or a web form passed it on. Verifies no header.

use mail_parser::{HeaderForm, Message};
use tandem_channel_api::Envelope;
use tandem_channel_settings::mail::Mail;
use tandem_channel_settings::mail::address::readable;

use super::one_line;

/// For `To` and for `Cc`.
const RECIPIENTS_MAX: usize = 100;

#[derive(Clone)]
pub(super) struct Person {
    pub address: String,
    pub name: String,
}

pub(super) struct Parties {
    /// The recipient of a reply.
    pub customer: Option<Person>,
    /// Whether one of the mailbox's own addresses wrote it.
    pub is_own: bool,
    pub envelope: Envelope,
}

pub(super) fn parties(settings: &Mail, header: &Message<'_>) -> Parties {
    let (to, cc) = (recipients(header, "To"), recipients(header, "Cc"));
    let sender = first(header, "From").or_else(|| first(header, "Sender"));
    let reply_to = people(header, "Reply-To");
    let lists = lists(header, &[&to[..], &cc[..]].concat());
    let original = sender.as_ref().and_then(|sender| original(header, sender, &lists));
    let forwarder = sender.as_ref().filter(|_| original.is_some()).map(|it| &it.address);
    let is_customer = |Person { address, .. }: &Person| {
        !settings.is_own(address) && !lists.contains(address) && Some(address) != forwarder
    };
    let reply_to = reply_to.into_iter().find(is_customer);
    let author = original.or_else(|| sender.clone());
    let is_own = author.as_ref().is_some_and(|it| settings.is_own(&it.address));
    let customer = reply_to.or_else(|| author.clone()).map(|mut customer| {
        let names = [&author, &sender].into_iter().flatten().map(|it| without_list(&it.name));
        if customer.name.is_empty() {
            customer.name = names.into_iter().find(|it| !it.is_empty()).unwrap_or("").to_owned();
        }
        customer
    });
    let is_other = |address: &String| customer.as_ref().is_some_and(|it| it.address != *address);
    let via = lists.into_iter().chain(sender.map(|it| it.address)).find(is_other);
    let date = header.date().filter(|date| date.is_valid()).map(|it| it.to_timestamp() * 1000);
    let alias = alias(settings, header);
    Parties { customer, is_own, envelope: Envelope { to, cc, bcc: Vec::new(), alias, via, date } }
}

/// The addresses of the list that distributed it (RFC 2369, Mailman, Google Groups).
fn lists(header: &Message<'_>, recipients: &[String]) -> Vec<String> {
    let address = |name: &'static str| {
        let mut words = raw_header(header, name)?.split([' ', '<', '>', ';', ',', '?']);
        words.find_map(|word| readable(word.trim_start_matches("mailto:")))
    };
    let mut lists: Vec<_> =
        ["List-Post", "Mailing-List", "X-BeenThere"].into_iter().filter_map(address).collect();
    if lists.is_empty() && header.headers().contains("List-Id") {
        // A list that gives no address shows it by standing among the recipients as well.
        let named = ["From", "Reply-To"].into_iter().filter_map(|name| first(header, name));
        lists.extend(named.map(|it| it.address).filter(|it| recipients.contains(it)));
    }
    lists
}

/// The author, if a list has put itself into `From` to pass DMARC (RFC 7960 §4.1.3.1).
fn original(header: &Message<'_>, sender: &Person, lists: &[String]) -> Option<Person> {
    let name = without_list(&sender.name);
    let is_rewritten = name != sender.name || lists.contains(&sender.address);
    // Mailman adds the author to `Cc` if `Reply-To` is the list, and names one who has no name by their user.
    let in_copy = || {
        let is_author = |it: &Person| {
            let user = it.address.split('@').next().unwrap_or_default();
            !name.is_empty() && it.name == name
                || user.eq_ignore_ascii_case(name.trim_end_matches('-'))
        };
        people(header, "Cc").into_iter().find(is_author)
    };
    // Groups.io writes `ana=example.com@groups.io`.
    let in_user = || {
        let (user, domain) = sender.address.split('@').next()?.rsplit_once('=')?;
        Some(Person { address: readable(&format!("{user}@{domain}"))?, name: name.to_owned() })
    };
    let mut original = first(header, "X-Original-From");
    if is_rewritten {
        original = original.or_else(|| first(header, "X-Original-Sender"));
    }
    if is_rewritten && !lists.is_empty() {
        original = original.or_else(in_copy).or_else(in_user);
    }
    original.filter(|it| it.address != sender.address)
}

/// "Ana" of "'Ana' via Help".
fn without_list(name: &str) -> &str {
    name.rsplit_once(" via ").map_or(name, |(name, _)| name.trim_matches(['\'', '"', ' ']))
}

fn alias(settings: &Mail, header: &Message<'_>) -> Option<String> {
    let addresses = |names: [&'static str; 2]| {
        names.into_iter().flat_map(|name| people(header, name)).map(|it| it.address)
    };
    let is_alias = |address: &String| settings.alias(address).is_some();
    // Servers add a `Delivered-To` at each step, and the last step is always the mailbox itself.
    let written_to = addresses(["To", "Cc"]).find(|address| settings.is_own(address));
    written_to
        .or_else(|| addresses(["Delivered-To", "X-Original-To"]).find(is_alias))
        .filter(is_alias)
}

fn recipients(header: &Message<'_>, name: &'static str) -> Vec<String> {
    let mut addresses = Vec::new();
    for Person { address, .. } in people(header, name) {
        if addresses.len() < RECIPIENTS_MAX && !addresses.contains(&address) {
            addresses.push(address);
        }
    }
    addresses
}

fn first(header: &Message<'_>, name: &'static str) -> Option<Person> {
    people(header, name).into_iter().next()
}

/// Everybody who has an address in the headers of this name.
fn people(header: &Message<'_>, name: &'static str) -> Vec<Person> {
    let mut people = Vec::new();
    for field in header.headers().all(name) {
        let parsed = field.parse_as(HeaderForm::Addresses);
        let all = parsed.value().as_address().into_iter().flat_map(|list| list.mailboxes());
        people.extend(all.filter_map(|one| {
            let name = one_line(one.name().unwrap_or_default(), 200);
            Some(Person { address: readable(one.address()?)?, name })
        }));
    }
    people
}

/// The last header of this name, as it is written.
pub(super) fn raw_header<'a>(header: &'a Message<'_>, name: &str) -> Option<&'a str> {
    str::from_utf8(header.headers().get(name)?.raw_value()).ok()
}
