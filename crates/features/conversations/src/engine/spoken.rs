//! Takes the bot's turn in a call, sends a long answer by SMS, and counts the outcomes of the caller's questions.

use std::sync::Arc;

use tandem_center::Command;
use tandem_center::flow::{BotTurn, CALLER_VERSTAT};
use tandem_host::Host;
use tandem_host::steps::BotCall;
use tandem_settings::clock::unix_ms;
use tandem_store::contact::{Contact, may_contact};

use super::{TurnRequest, bot_turn};
use crate::Conversations;
use crate::command::{ConversationCommand, NewNotice};
use crate::notices::{self, NoticeOutcome};
use crate::outgoing::SHORT_TEXT_CHARACTERS_MAX;
use crate::settings::ChannelKind;
use crate::setup::{self, ChannelSettings};

pub(crate) async fn turn(node: &dyn Host, call: &BotCall) -> Result<BotTurn, String> {
    take(node, call).await.map_err(|error| format!("{error:#}"))
}

async fn take(node: &dyn Host, call: &BotCall) -> anyhow::Result<BotTurn> {
    let recipient = recipient(node, call).await?;
    let request = |can_sms, uses_model| TurnRequest {
        flow: Arc::clone(&call.flow),
        step: Arc::clone(&call.step),
        variables: call.variables.clone(),
        is_voice: true,
        language: if call.language.starts_with("zh") { "zh" } else { "en" }.to_owned(),
        input: call.input.clone(),
        can_sms,
        uses_model,
        is_trial: false,
    };
    let mut outcome = bot_turn(node, request(recipient.is_some(), true)).await?;
    if let Some((text, recipient)) = outcome.sms.take().zip(recipient)
        && let Err(error) = send(node, call, recipient, text).await
    {
        tracing::warn!(%error, "the bot cannot send an answer by SMS");
        outcome = bot_turn(node, request(false, false)).await?;
    }
    if !outcome.feedback.is_empty() {
        // The caller does not wait for statistics.
        let entry = tandem_store::entry::<Conversations>(
            None,
            &ConversationCommand::BotFeedback(outcome.feedback),
        );
        node.propose_then(
            &Command::Entry(Box::new(entry)),
            Box::new(|answer| {
                if let Err(error) = answer {
                    tracing::warn!(%error, "a caller's question to the bot was not counted");
                }
            }),
        );
    }
    Ok(outcome.turn)
}

/// The channel and the number, if a text message would reach the caller now.
async fn recipient(
    node: &dyn Host,
    call: &BotCall,
) -> anyhow::Result<Option<(ChannelSettings, String)>> {
    let is_forged = call.variables.get(CALLER_VERSTAT) == Some("failed");
    let Some(channel) = call.flow.bot(&call.step).and_then(|step| step.sms).filter(|_| !is_forged)
    else {
        return Ok(None);
    };
    let phone = call.phone.clone();
    let found = node.ask_promptly(move |db| {
        let terms = ChannelSettings::read(db, &channel)?.filter(|of| of.kind == ChannelKind::Sms);
        let Some(terms) = terms else { return Ok(None) };
        let country = terms.numbering.as_ref().map_or("", |rule| &*rule.country);
        let Some(to) = phone.filter(|to| may_be_mobile(to, country)) else {
            return Ok(None);
        };
        let now = unix_ms() as i64;
        let opens = terms
            .sending_hours
            .as_ref()
            .map_or(Ok(Some(now)), |name| setup::opens(db, name, now))?;
        let contact = Contact::Message { channel: &channel, address: &to };
        let is_wanted = may_contact(&[&Conversations::WITHOUT_ADAPTERS], db, contact)?;
        Ok((opens == Some(now) && is_wanted).then_some((terms, to)))
    });
    Ok(found.await?)
}

/// Foreign numbers are left out, because a caller ID can be forged and messages abroad are expensive.
fn may_be_mobile(number: &str, country: &str) -> bool {
    let national = match country {
        "" => Some(number).filter(|number| !number.starts_with('+')),
        _ => number.strip_prefix('+').and_then(|number| number.strip_prefix(country)),
    };
    national.is_some_and(|national| match country {
        "86" => national.len() == 11 && national.starts_with('1'),
        _ => national.len() >= 8,
    })
}

/// Sends a text once in a call, even if the caller asks again or another node repeats the turn.
async fn send(
    node: &dyn Host,
    call: &BotCall,
    (terms, to): (ChannelSettings, String),
    text: String,
) -> anyhow::Result<()> {
    let hash = crc32fast::hash(text.as_bytes());
    for (at, text) in messages(&text).into_iter().enumerate() {
        let reference = Some(format!("{}-bot-{hash:08x}-{at}", call.call));
        let notice = NewNotice {
            channel: terms.id.clone(),
            to: to.clone(),
            text: text.to_owned(),
            reference,
            ..NewNotice::default()
        };
        let sent = node
            .execute_patiently::<Conversations>(&ConversationCommand::Notify(Box::new(notice)))
            .await?;
        let outcome = node.ask_promptly(move |db| notices::outcome(db, sent.message)).await?;
        anyhow::ensure!(matches!(outcome, NoticeOutcome::Queued(_)), "{outcome:?}");
    }
    Ok(())
}

/// Splits a text between words or sentences, unless that would leave a message half empty.
fn messages(mut text: &str) -> Vec<&str> {
    let mut messages = Vec::new();
    while let Some((limit, _)) = text.char_indices().nth(SHORT_TEXT_CHARACTERS_MAX) {
        let gap = text[..limit].rmatch_indices([' ', '\n', '。', '，']).next();
        let end = gap.map(|(at, gap)| at + gap.len()).filter(|end| *end > limit / 2);
        let (message, rest) = text.split_at(end.unwrap_or(limit));
        messages.push(message);
        text = rest.trim_start();
    }
    messages.push(text);
    messages
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_answer_is_sent_whole() {
        for (text, lengths) in [("twelve ".repeat(100), [518, 182]), ("字".repeat(521), [520, 1])]
        {
            let sent = messages(&text);
            assert_eq!(sent.concat(), text);
            assert_eq!(Vec::from_iter(sent.iter().map(|of| of.chars().count())), lengths);
        }
    }

    #[test]
    fn landlines_extensions_and_foreign_numbers_get_no_sms() {
        let numbers = ["+8613800138000", "+861012345678", "+8675512345678", "4711", "+12025550100"];
        assert_eq!(numbers.map(|of| may_be_mobile(of, "86")), [true, false, false, false, false]);
        assert_eq!(numbers.map(|of| may_be_mobile(of, "1")), [false, false, false, false, true]);
    }
}
