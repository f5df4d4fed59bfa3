//! Mail addresses in their two forms: with the domain in Unicode for people, and in Punycode for servers (RFC 5890).

/// The address as it stands in a header or a command. None if the text is not exactly one address.
pub fn on_wire(text: &str) -> Option<String> {
    let (user, domain) = text.rsplit_once('@').filter(|_| is_address(text))?;
    if domain.is_ascii() {
        return Some(text.to_owned());
    }
    // IDNA maps full-width punctuation to ASCII, so the result is checked again.
    Some(format!("{user}@{}", idna::domain_to_ascii(domain).ok()?)).filter(|it| is_address(it))
}

/// The address in small letters, with its domain in Unicode.
pub fn readable(text: &str) -> Option<String> {
    let ascii = on_wire(text.trim())?.to_lowercase();
    let (user, domain) = ascii.rsplit_once('@')?;
    let (unicode, validity) = idna::domain_to_unicode(domain);
    let address = format!("{user}@{unicode}");
    Some(if validity.is_ok() && is_address(&address) { address } else { ascii })
}

fn is_address(text: &str) -> bool {
    let is_odd = |c: char| c.is_control() || c.is_whitespace() || "<>,;\"".contains(c);
    text.len() <= 254 && !text.contains(is_odd) && text.parse::<lettre::Address>().is_ok()
}
