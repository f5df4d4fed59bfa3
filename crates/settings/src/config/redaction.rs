//! Keeps secrets out of validation errors, which are shown at the desk and written to logs.
//!
//! Errors quote wrong values. Two kinds of them can hold a secret: a secret of the wrong type, and a URL.

use super::{Problem, messages};

const MASK: &str = "…";

/// How the keys of secrets end.
const SECRET_KEYS: [&str; 5] = ["password", "password_hash", "secret", "token", "_key"];

/// The problems of this text without the secrets that they quote.
pub(super) fn problems(text: &str, mut problems: Vec<Problem>) -> Vec<Problem> {
    let redact = |text: &mut String| {
        *text = text.split(' ').map(without_credentials).collect::<Vec<_>>().join(" ");
    };
    for problem in &mut problems {
        let is_secret = || problem.at.is_some_and(|at| is_value_of_secret(text, at));
        if problem.message.starts_with("invalid type") && is_secret() {
            *problem = Problem::new(problem.at, messages::config_secret_unquoted());
        }
        redact(&mut problem.message);
        let params = problem.reason.iter_mut().flat_map(|reason| &mut reason.params);
        params.for_each(|(_, value)| redact(value));
    }
    problems
}

fn is_value_of_secret(text: &str, (line, column): (usize, usize)) -> bool {
    let line = text.lines().nth(line - 1).unwrap_or_default();
    let before: String = line.chars().take(column - 1).collect();
    let key = before.trim_end_matches([' ', '\t', '=', '"', '\'']);
    SECRET_KEYS.iter().any(|end| key.ends_with(end))
}

/// A word without the password and the query of a URL, even if the URL is malformed.
fn without_credentials(word: &str) -> String {
    let mut word = word.to_owned();
    if let Some(at) = word.rfind('@') {
        // The first colon ends the scheme, if there is one.
        let has_scheme = word[..at].contains("://") || word[..at].contains("sip");
        let colon = word[..at].match_indices(':').nth(usize::from(has_scheme));
        if let Some((colon, _)) = colon.filter(|_| has_scheme || word[at..].contains('/')) {
            word.replace_range(colon + 1..at, MASK);
        }
    }
    if let Some(query) = word.find('?').filter(|query| word[*query..].contains('=')) {
        let end = word.rfind('"').filter(|end| *end > query).unwrap_or(word.len());
        word.replace_range(query + 1..end, MASK);
    }
    word
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::super::Config;

    #[test]
    fn no_error_quotes_a_secret() {
        let trunk = "[[trunk]]\nname = 't'\nprefix = '0'\n";
        let partner = "[[partner]]\nid = 'p'\nwebhook =";
        for (text, said) in [
            (format!("{trunk}address = 'sip:h'\npassword = 4711"), "must be text in quotes"),
            ("phone = [{ name = 'p', password = 47.11e0 }]".to_owned(), "must be text in quotes"),
            (
                format!("{trunk}address = 'sip:me:4711@h;transport=ws'"),
                "sip:me:…@h;transport=ws asks for",
            ),
            (format!("{partner} 'htps://me:4711@h/x'"), "\"htps://me:…@h/x\" is no address"),
            (format!("{partner} 'me:4711@h/x'"), "\"me:…@h/x\" is no address"),
            (format!("{partner} 'h/x?key=4711'"), "\"h/x?…\" is no address"),
        ] {
            let of_file = Config::parse(&text, Path::new("node.toml")).unwrap_err().to_string();
            let of_draft = format!("{:?}", Config::built_in().with_published(&text).unwrap_err());
            assert!(of_file.contains(said), "{of_file}");
            assert!(!of_file.contains("47") && !of_draft.contains("47"), "{of_file} {of_draft}");
        }
    }
}
