//! Who forwarded a call: Diversion (RFC 5806) and History-Info (RFC 7044).
//!
//! Owns what we add to what a caller's INVITE says. What came is passed on as it came.

use crate::wire::Uri;

/// Lines of those who forwarded a call before us that are passed on.
const BEFORE_MAX: usize = 5;

/// Diversion lines: ours in front, since the last to forward stands first (RFC 5806 §4).
pub fn diversions(by: &Uri, before: &[&str]) -> Vec<(String, String)> {
    let own = format!("<{by}>;reason=unconditional");
    let all = std::iter::once(own).chain(before.iter().take(BEFORE_MAX).map(|it| (*it).to_owned()));
    all.map(|value| ("Diversion".to_owned(), value)).collect()
}

/// History-Info lines: those before, who was called, and where that led (RFC 7044 §5). `cause=302` is
/// that of a call that was forwarded at once (RFC 4458 §2).
pub fn history(by: &Uri, to: &str, before: &[&str]) -> Vec<(String, String)> {
    let kept = &before[..before.len().min(BEFORE_MAX)];
    let (mut lines, last): (Vec<String>, _) = match kept.last().and_then(|line| index(line)) {
        Some(last) => (kept.iter().map(|line| (*line).to_owned()).collect(), last.to_owned()),
        None => (vec![format!("<{by}>;index=1")], "1".to_owned()),
    };
    lines.push(format!("<{to};cause=302>;index={last}.1;mp={last}"));
    lines.into_iter().map(|value| ("History-Info".to_owned(), value)).collect()
}

/// The index of the last entry of a line.
fn index(line: &str) -> Option<&str> {
    let (_, behind) = line.rsplit_once("index=")?;
    let end = behind.find(|character: char| !character.is_ascii_digit() && character != '.');
    Some(&behind[..end.unwrap_or(behind.len())]).filter(|index| !index.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_history_goes_on_where_it_was_7044_5() {
        let by = Uri::parse(b"sip:2@us").unwrap();
        let before =
            ["<sip:1@a>;index=1", "<sip:2@us;cause=486>;index=1.1;mp=1, <sip:2@b>;index=1.2;np=1"];
        let lines = history(&by, "sip:3@c", &before);
        assert_eq!(lines.len(), 3);
        assert_eq!(lines[2].1, "<sip:3@c;cause=302>;index=1.2.1;mp=1.2");
    }
}
