//! `tandem ctl registrations`: which phones are registered where, and which are refused and why.

use tandem_api::routing::page::Page;
use tandem_http::RegistrationView;

use super::table::{Table, ago};

pub(super) fn table(page: &Page<RegistrationView>, now: u64) -> Vec<String> {
    let mut table = Table::new(&["PHONE", "CONTACT", "SEEN AT", "BY", "EXPIRES IN", "REFUSED"]);
    for phone in &page.items {
        let refused = phone.refused.as_ref().zip(phone.refused_at);
        table.add(vec![
            phone.phone.clone(),
            phone.contact.clone().unwrap_or_default(),
            phone.seen_at.clone().unwrap_or_default(),
            phone.transport.clone().unwrap_or_default(),
            phone.until.map(|until| ago(until, now)).unwrap_or_default(),
            refused.map(|(why, at)| format!("{} ago: {why}", ago(now, at))).unwrap_or_default(),
        ]);
    }
    table.lines()
}
