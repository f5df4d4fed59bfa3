//! Finds what a customer typed into our quoted mail. Outlook marks no quoted lines, so only a comparison can tell.
//!
//! This runs before the log, so it may change in any release.

use std::collections::BTreeSet;

use rusqlite::Connection;
use tandem_store::words::narrow;

use crate::command::Received;
use crate::delivery::with_choices;
use crate::query::{MERGED, messages};

/// Our latest mails that a quote is compared with.
const MAILS_MAX: usize = 5;

/// The words by which a quote may differ from our mail. Beyond that, all of it counts as the customer's.
const EDITS_MAX: usize = 500;

/// A longer link target or picture name counts as words.
const DECORATION_CHARACTERS_MAX: usize = 2_000;

/// A mail's text, followed by the answers that stand in its quoted history.
pub(crate) fn with_answers(db: &Connection, mail: &Received) -> rusqlite::Result<String> {
    let sent = messages(db, &format!("{MERGED} AND letter IS NOT NULL"), [mail.conversation])?;
    // The words of a confidential notice must not get into `text`, which is searched.
    if sent.iter().any(|message| message.is_sealed) {
        return Ok(mail.text.clone());
    }
    let latest: Vec<String> = sent.iter().rev().take(MAILS_MAX).map(with_choices).collect();
    Ok(format!("{}\n\n{}", mail.text, answers(&mail.quoted, &latest)).trim_end().to_owned())
}

/// The lines of `quoted` that differ from what we sent, each below the line that it answers.
fn answers(quoted: &str, sent: &[String]) -> String {
    // Our signature, or the conversation's marker below it.
    let is_end = |line: &str| line.trim_end() == "--" || line.starts_with("[tandem.");
    let lines = quoted.lines().map(unquoted).take_while(|line| !is_end(line));
    let lines: Vec<&str> = lines.filter(|line| !line.is_empty()).collect();
    let quote: Vec<Vec<String>> = lines.iter().copied().map(words).collect();
    let comparisons = sent.iter().filter_map(|mail| compare(&quote, mail));
    let Some((_, edited)) = comparisons.max_by_key(|(shared, _)| *shared) else {
        return String::new();
    };
    let shown = lines.iter().enumerate().filter_map(|(place, line)| {
        let question = || edited.contains(&(place + 1)).then(|| format!("> {line}"));
        edited.contains(&place).then(|| (*line).to_owned()).or_else(question)
    });
    shown.collect::<Vec<_>>().join("\n")
}

/// How many of a mail's words the quote has, and which of its lines have others. None if it does not quote that mail.
fn compare(quote: &[Vec<String>], mail: &str) -> Option<(usize, BTreeSet<usize>)> {
    let sent: Vec<Vec<String>> = mail.lines().map(words).filter(|line| !line.is_empty()).collect();
    let openings: BTreeSet<&[String]> =
        sent.iter().map(|line| &line[..line.len().min(3)]).collect();
    // Above the first of our lines is the header of the quote.
    let start = quote
        .iter()
        .position(|line| (1..=line.len().min(3)).any(|count| openings.contains(&line[..count])))?;
    let lines = quote.iter().enumerate().skip(start);
    let places: Vec<usize> = lines.flat_map(|(place, line)| vec![place; line.len()]).collect();
    let added = additions(&sent.concat(), &quote[start..].concat());
    let added = added.unwrap_or_else(|| (0..places.len()).collect());
    Some((places.len() - added.len(), added.into_iter().map(|word| places[word]).collect()))
}

/// The places of the words that were added to `old`, by Myers's algorithm. None if it takes more than [`EDITS_MAX`] edits.
fn additions(old: &[String], new: &[String]) -> Option<Vec<usize>> {
    // `rounds[edits][removed]` is how many words of `old` are passed after so many edits, of which so many are removals.
    let mut rounds: Vec<Vec<usize>> = Vec::new();
    let is_addition = |before: &[usize], removed: usize| {
        removed == 0 || before.get(removed).is_some_and(|passed| before[removed - 1] < *passed)
    };
    for edits in 0..=EDITS_MAX {
        let mut round = Vec::new();
        for removed in 0..=edits {
            let mut passed = match rounds.last() {
                None => 0,
                Some(before) if is_addition(before, removed) => before[removed],
                Some(before) => before[removed - 1] + 1,
            };
            let in_new = |passed: usize| passed + edits - 2 * removed;
            while old.get(passed).is_some_and(|word| new.get(in_new(passed)) == Some(word)) {
                passed += 1;
            }
            if passed >= old.len() && in_new(passed) >= new.len() {
                let (mut added, mut left) = (Vec::new(), removed);
                for (earlier, before) in rounds.iter().enumerate().rev() {
                    if is_addition(before, left) {
                        added.push(before[left] + earlier - 2 * left);
                    } else {
                        left -= 1;
                    }
                }
                added.retain(|place| *place < new.len());
                return Some(added);
            }
            round.push(passed);
        }
        rounds.push(round);
    }
    None
}

fn unquoted(line: &str) -> &str {
    line.trim_start_matches(|letter: char| letter == '>' || letter.is_whitespace())
}

/// Without what mail programs and Markdown change: punctuation, the numbers of lists, the targets of links, and pictures.
fn words(line: &str) -> Vec<String> {
    let line: String = line.replace("&nbsp;", " ").chars().map(narrow).collect();
    let (mut rest, mut words) = (unquoted(&line), Vec::new());
    let item = rest.trim_start_matches(|letter: char| letter.is_ascii_digit());
    if let Some(item) = item.strip_prefix(['.', ')'])
        && item.starts_with(char::is_whitespace)
        && !item.trim().is_empty()
    {
        rest = item;
    }
    // Chinese and Japanese have no spaces, and a tick may be a whole answer.
    let is_word = |of: char| ('\u{3040}'..='\u{9fff}').contains(&of) || "✓✔√✗×".contains(of);
    while let Some(first) = rest.chars().next() {
        let length = if first.is_alphanumeric() && !is_word(first) {
            rest.find(|of: char| !of.is_alphanumeric() || is_word(of)).unwrap_or(rest.len())
        } else {
            decoration(rest).unwrap_or(first.len_utf8())
        };
        if first.is_alphanumeric() || is_word(first) {
            words.push(rest[..length].to_owned());
        }
        rest = &rest[length..];
    }
    words
}

/// The bytes of the link target or picture with which a text begins.
fn decoration(text: &str) -> Option<usize> {
    let is_link = text.strip_prefix(['<', '(']).is_some_and(|target| {
        ["http:", "https:", "mailto:", "tel:"].iter().any(|scheme| target.starts_with(scheme))
    });
    let is_picture = text.starts_with("[image:") || text.starts_with("[cid:");
    let ends = is_link.then_some(">) ").or(is_picture.then_some("]"))?;
    let mut letters = text.char_indices().take(DECORATION_CHARACTERS_MAX);
    let (at, end) = letters.find(|(_, letter)| ends.contains(*letter))?;
    (end != ' ').then_some(at + 1)
}

#[cfg(test)]
mod tests {
    const SENT: &str = "Hello Ann,\n\n1. **Red** or blue?\n1. Which size, by [our table](https://example.org/sizes)?";

    fn answers(body: &str, sent: &str) -> String {
        let head = "________\nFrom: Help <help@example.org>\nSent: Monday\nSubject: Hello Ann\n\n";
        let quoted = format!("{head}{body}\n\n-- \nBo, Help\n\n[tandem.1.2.ab]\n> older");
        super::answers(&quoted, &["Hello Ann,\nAny news?".to_owned(), sent.to_owned()])
    }

    #[test]
    fn a_quote_that_the_mail_program_only_reformatted_has_no_answers() {
        for body in [
            "Hello Ann,\n  1.  Red or blue?\n  2.  Which size, by our\ntable<https://safe.example/x>?",
            "> Hello Ann,\n> Any news?",
            "Hello Ann,\nWhich size, by our table?",
            "Somebody else's mail",
        ] {
            assert_eq!(answers(body, SENT), "", "{body}");
        }
    }

    #[test]
    fn answers_below_or_behind_a_question_come_with_it() {
        assert_eq!(
            answers("Hello Ann,\n\nRed or blue?\nRed\nWhich size, by our table? [Ann] 42", SENT),
            "> Red or blue?\nRed\nWhich size, by our table? [Ann] 42"
        );
        assert_eq!(
            answers("您好：\n请问需要发票吗？\n需要\n谢谢", "您好：\n请问需要发票吗？\n谢谢"),
            "> 请问需要发票吗？\n需要"
        );
    }

    #[test]
    fn a_quote_that_differs_too_much_is_all_the_customers() {
        let long = "more ".repeat(super::EDITS_MAX + 1);
        assert!(answers(&format!("Red or blue?\n{long}"), SENT).ends_with(&long));
    }
}
