//! Finds the values of secret slots in a message, before the log.

use tandem_center::flow::{
    BotInput, DIGITS_MAX, Expected, Flow, Position, SlotKind, Utterance, Variables, secret,
};
use tandem_dialogue::steering_words;
use tandem_store::words::narrow;
use tandem_understanding::cues::mentions;
use tandem_understanding::values::{Context, Date, Field, Kind, extract, mask_secrets};

use crate::command::{Received, SecretAnswer};
use crate::secret_input::cards::{Group, numbers};
use crate::secret_input::{has_number, mask};

/// Fewer digits in words are ordinary language: "one moment", 等一下.
const SPELT_DIGITS_MIN: usize = 3;

/// Masks a secret that nobody has asked for: "my code is 1234". The bot asks for it when it needs it.
pub(crate) fn masked(flow: &Flow, text: &str) -> String {
    mask_secrets(text, &fields(flow, true))
}

pub(crate) fn mask_volunteered(flow: &Flow, message: &mut Received) {
    for text in [&mut message.text, &mut message.subject, &mut message.quoted] {
        let masked = masked(flow, text);
        if masked != *text {
            (*text, message.html) = (masked, None);
        }
    }
}

/// Masks a code that is typed beside a card's number, as in "4701 1234", or instead of a number that has another length.
pub(crate) fn mask_misplaced(flow: &Flow, position: Option<&Position>, message: &mut Received) {
    let text = &message.text;
    let fits = |lengths: &[(u16, u16)], digits: usize| {
        let is_within =
            |(min, max): &(u16, u16)| (usize::from(*min)..=usize::from(*max)).contains(&digits);
        digits >= secret::DIGITS_MIN && lengths.iter().any(is_within)
    };
    let (of_codes, of_others) = (flow.number_lengths(true), flow.number_lengths(false));
    let length = |groups: &[Group]| groups.iter().map(|group| group.digits.len()).sum::<usize>();
    let mut codes = Vec::new();
    for number in numbers(text) {
        let is_pair = |code: &Group, rest: &[Group]| {
            // More groups are one number, unless that would be too long.
            (rest.len() == 1 || !fits(&of_others, length(&number)))
                && fits(&of_codes, code.digits.len())
                && fits(&of_others, length(rest))
        };
        let is_instead = |at: &Position| flow.is_misplaced_secret(at, length(&number));
        let code = match &number[..] {
            [code] if position.is_some_and(is_instead) => code,
            [rest @ .., code] if is_pair(code, rest) => code,
            [code, rest @ ..] if is_pair(code, rest) => code,
            _ => continue,
        };
        // The decimals of an amount.
        if !text[..code.span.start].ends_with('.') {
            codes.push((code.span.clone(), code.digits.clone()));
        }
    }
    if codes.is_empty() {
        return;
    }
    let others = fields(flow, false);
    let mut kept = extract(text, &others, context(None)).found;
    kept.retain(|of| matches!(others[of.field].kind, Kind::Date | Kind::Phone | Kind::Amount));
    for (span, digits) in codes.into_iter().rev() {
        if !kept.iter().any(|of| of.value.as_ref().is_ok_and(|value| value.contains(&digits))) {
            message.text.replace_range(span, secret::MASK);
            message.html = None;
        }
    }
}

/// Masks numbers as long as the last secret, which customers correct or type again. Dates, phone numbers and named slots stay.
pub(crate) fn mask_retyped(flow: Option<&Flow>, digits: (u16, u16), message: &mut Received) {
    let is_secret = secret_test(flow, digits, &message.text);
    let is_other = |of: char| of != ' ' && !narrow(of).is_ascii_digit();
    let mut text = String::new();
    for part in message.text.split_inclusive(is_other) {
        let run = part.trim_end_matches(is_other).trim();
        if is_secret(run) || run.split(' ').any(&is_secret) {
            text.push_str(&part.replacen(run, secret::MASK, 1));
            message.html = None;
        } else {
            text.push_str(part);
        }
    }
    message.text = text;
}

/// Tells whether a number in this text may be the last secret.
fn secret_test(
    flow: Option<&Flow>,
    (min, max): (u16, u16),
    text: &str,
) -> impl Fn(&str) -> bool + use<> {
    let others = flow.map(|flow| fields(flow, false)).unwrap_or_default();
    let mut found = extract(text, &others, context(None)).found;
    found.retain(|of| of.is_named || matches!(others[of.field].kind, Kind::Date | Kind::Phone));
    let kept: Vec<String> = found.into_iter().filter_map(|of| of.value.ok()).collect();
    move |run: &str| {
        let digits: String = run.chars().map(narrow).filter(char::is_ascii_digit).collect();
        // One digit is a button's key.
        (usize::from(min.max(2))..=usize::from(max)).contains(&digits.len())
            && !kept.iter().any(|value| value.contains(&digits))
    }
}

/// Masks a secret that a caller volunteers, repeats, corrects or says instead of a number of another length.
/// At the question for one, finds what they want instead.
pub(crate) fn screen_spoken(flow: &Flow, expected: &Expected, said: &mut Utterance) {
    let steering = steering_words(&said.text);
    if expected.is_secret {
        // Only the phrase reaches the bot, and recognition does not listen for every call for help.
        said.phrase = said.phrase.take().or(steering.map(str::to_owned));
        return;
    }
    let mut message = Received { text: masked(flow, &said.text), ..Received::default() };
    if let Some(digits) = expected.last_secret {
        mask_retyped(Some(flow), digits, &mut message);
    }
    let is_repeated = expected.last_secret.map(|of| secret_test(Some(flow), of, &message.text));
    let is_secret = |number: String| {
        let fits =
            |(min, max): (u16, u16)| (usize::from(min)..=usize::from(max)).contains(&number.len());
        let is_misplaced = number.len() >= secret::DIGITS_MIN
            && expected.digits.is_some_and(|asked| !fits(asked))
            && flow.number_lengths(true).into_iter().any(fits);
        is_misplaced || is_repeated.as_ref().is_some_and(|is_repeated| is_repeated(&number))
    };
    // Recognition also writes numbers in words, or with commas between their digits.
    let spoken = Context { is_spoken: true, ..context(Some(0)) };
    let found = extract(&message.text, &[field(Kind::Number, Vec::new())], spoken).found;
    if found.into_iter().filter_map(|of| of.value.ok()).any(is_secret) {
        message.text =
            format!("{} {}", steering.unwrap_or_default(), secret::MASK).trim().to_owned();
    }
    if message.text != said.text {
        // "Yes, 1235" must not pass for a plain yes.
        *said = Utterance { text: message.text, phrase: None, digits: None };
    }
}

/// Reads the reply to a secret question. A number in it is encrypted, unless the customer names another slot to correct it.
pub(crate) fn screen(
    flow: &Flow,
    expected: &Expected,
    message: &mut Received,
    seal: impl Fn(&str) -> String,
) {
    let (text, (min, _)) = (message.text.trim(), expected.digits.unwrap_or((1, DIGITS_MAX)));
    let hidden = masked(flow, text);
    let mut found = extract(
        hidden_part(text, &hidden).unwrap_or(text),
        &[field(Kind::Number, Vec::new())],
        context(Some(0)),
    )
    .found;
    let digits = found.pop().and_then(|found| found.value.ok()).unwrap_or_default();
    let is_number = has_number(text) || digits.len() >= SPELT_DIGITS_MIN.min(min.max(1).into());
    if !text.is_empty() && (!is_number || corrects_other_slot(flow, &hidden)) {
        message.is_screened = true;
        return;
    }
    let steering = steering_words(text);
    mask(message);
    if let Some(words) = steering {
        words.clone_into(&mut message.text);
    } else {
        let token = expected.seal(&digits, seal);
        message.secret = Some(SecretAnswer { token, wants_person: false });
    }
}

/// What the bot gets of a message in a test, where a secret becomes a token that nothing opens.
#[must_use]
pub fn test_input(flow: &Flow, expected: &Expected, text: &str) -> BotInput {
    let mut message = Received { text: text.to_owned(), ..Received::default() };
    if expected.is_secret {
        screen(flow, expected, &mut message, |_| secret::token("test"));
    }
    match message.secret {
        Some(SecretAnswer { token, .. }) => BotInput::Secret { token },
        None => BotInput::Said { text: masked(flow, &message.text), phrase: None, digits: None },
    }
}

/// What `masked` hides of a text. Extraction would skip a number that stands beside the secret's name.
fn hidden_part<'a>(text: &'a str, masked: &str) -> Option<&'a str> {
    let (before, after) = (masked.split_once(secret::MASK)?.0, masked.rsplit_once(secret::MASK)?.1);
    text.strip_prefix(before)?.strip_suffix(after)
}

fn corrects_other_slot(flow: &Flow, text: &str) -> bool {
    let extracted = extract(text, &fields(flow, false), context(None));
    let mut secret_names = fields(flow, true).into_iter().flat_map(|field| field.names);
    !extracted.found.is_empty()
        && extracted.found.iter().all(|found| found.is_named)
        && !has_number(&extracted.rest)
        && (text.contains(secret::MASK) || !secret_names.any(|name| mentions(text, &name, false)))
}

/// The flow's secret slots, or its other slots that have digits. Tasks that share a slot give one field.
fn fields(flow: &Flow, are_secret: bool) -> Vec<Field> {
    let mut fields: Vec<Field> = Vec::new();
    for slot in flow.tasks().flat_map(|(_, task)| &task.slots) {
        let kind = match slot.kind {
            SlotKind::Secret => Kind::Secret,
            SlotKind::Number => Kind::Number,
            SlotKind::Amount => Kind::Amount,
            SlotKind::Date => Kind::Date,
            SlotKind::Phone => Kind::Phone,
            SlotKind::Place | SlotKind::Choice | SlotKind::Text => continue,
        };
        let labels = slot.label.0.values().map(|label| label.render(&Variables::default()));
        let names: Vec<String> =
            labels.chain(slot.cues.iter().cloned()).chain([slot.name.replace('_', " ")]).collect();
        if (slot.kind == SlotKind::Secret) == are_secret
            && fields.iter().all(|known| known.names != names)
        {
            fields.push(Field { digits: slot.digits, ..field(kind, names) });
        }
    }
    fields
}

pub(crate) fn field(kind: Kind, names: Vec<String>) -> Field {
    Field {
        kind,
        names,
        digits: (1, DIGITS_MAX),
        choices: Vec::new(),
        future: false,
        current: None,
    }
}

/// Dates are only recognised here and not used, so any day of a leap year will do.
fn context(asked: Option<usize>) -> Context {
    Context { asked, today: Date::constant(2028, 7, 1), is_spoken: false }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn screened(expected: &Expected, text: &str) -> Utterance {
        let flow = include_str!("../../../../../config/solutions/etc/flows/main.toml");
        let mut said = Utterance { text: text.to_owned(), phrase: None, digits: None };
        screen_spoken(&Flow::parse("main", flow).unwrap(), expected, &mut said);
        said
    }

    #[test]
    fn a_code_that_a_caller_corrects_is_masked() {
        let expected = Expected { last_secret: Some((4, 4)), ..Expected::default() };
        for (text, logged) in [
            ("No, sorry, 1235.", "No, sorry, ••••."),
            ("no, one two three five", "••••"),
            ("是一二三五", "••••"),
            ("No, the card is 4702598163.", "No, the card is 4702598163."),
            ("one moment", "one moment"),
        ] {
            assert_eq!(screened(&expected, text).text, logged);
        }
        assert_eq!(screened(&Expected::default(), "No, 4702.").text, "No, 4702.");
    }

    #[test]
    fn a_code_that_a_caller_says_instead_of_the_card_number_is_masked() {
        let expected = Expected { digits: Some((10, 20)), ..Expected::default() };
        for (text, logged) in [("1234", "••••"), ("一二三四", "••••"), ("4701236851", "4701236851")]
        {
            assert_eq!(screened(&expected, text).text, logged);
        }
    }

    #[test]
    fn a_code_beside_a_card_number_is_masked() {
        let flow = include_str!("../../../../../config/solutions/etc/flows/main.toml");
        let flow = Flow::parse("main", flow).unwrap();
        for (text, logged) in [
            ("4701236851 1234", "4701236851 ••••"),
            ("balance of card 4701236851, 1234", "balance of card 4701236851, ••••"),
            ("卡号4701236851，1234", "卡号4701236851，••••"),
            ("1234 44012345678901234567", "•••• 44012345678901234567"),
            ("4401 2345 6789 0123 4567 1234", "4401 2345 6789 0123 4567 ••••"),
            ("4401 2345 6789 0123 4567", "4401 2345 6789 0123 4567"),
            ("4701236851, no, 4702598163", "4701236851, no, 4702598163"),
            ("card 4701236851, 1200 yuan", "card 4701236851, 1200 yuan"),
            ("card 4701236851 2027-01-03", "card 4701236851 2027-01-03"),
            ("138 0013 8000", "138 0013 8000"),
        ] {
            let mut message = Received { text: text.to_owned(), ..Received::default() };
            mask_misplaced(&flow, None, &mut message);
            assert_eq!(message.text, logged);
        }
    }

    #[test]
    fn a_call_for_help_is_heard_at_the_question_for_a_code() {
        let expected = Expected { digits: Some((4, 4)), is_secret: true, ..Expected::default() };
        for text in ["救命", "I need an ambulance"] {
            assert_eq!(screened(&expected, text).phrase.as_deref(), Some("this is an emergency"));
        }
        assert_eq!(screened(&expected, "1234").phrase, None);
    }
}
