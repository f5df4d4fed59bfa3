//! The words of whoever has answered an outbound call, which tell a short recording from a person.
//!
//! The detector in the media port judges by timing and tones, and does not wait for words. Without a speech process, or when
//! recognition is late, its verdict stands.

use tandem_audio::media_engine::{Awaited, Verdict};
use tandem_center::dialer::Beep;
use tandem_center::{FailureReason, LegNumber, Wants};
use tandem_speech_api::{Event, Expect, Hints, Listen};

use super::{Message, State, announcements};
use crate::speech::listening::AudioStream;

/// People do not say these when they pick up. "Not available" is missing because they do say that.
const OF_MAILBOXES: [&str; 10] = [
    "leave a message",
    "leave your message",
    "leave your name",
    "after the tone",
    "after the beep",
    "voicemail",
    "voice mail",
    "请留言",
    "语音信箱",
    "提示音后",
];
const OF_NETWORKS: [&str; 9] = [
    "not in service",
    "has been disconnected",
    "number you have dialed",
    "subscriber you",
    "您拨打的",
    "已关机",
    "已停机",
    "是空号",
    "无法接通",
];

/// What is known of the greeting.
#[derive(Debug)]
pub(super) enum Greeting {
    /// Nothing is being detected, or nothing can listen.
    Ignored,
    Listening(LegNumber, AudioStream),
    /// It is a mailbox, whose greeting has not ended yet.
    OfMailbox,
}

impl Greeting {
    pub(super) fn stream(&self, of: LegNumber) -> Option<&AudioStream> {
        match self {
            Self::Listening(leg, stream) if *leg == of => Some(stream),
            Self::Listening(..) | Self::Ignored | Self::OfMailbox => None,
        }
    }
}

impl State {
    /// Listens for as long as the first verdict is wanted.
    pub(super) fn listen_to_greeting(&mut self, wants: &Wants) {
        let Some(wanted) =
            wants.listen.filter(|listen| !listen.after_screening && listen.beep.is_none())
        else {
            self.greeting = Greeting::Ignored;
            return;
        };
        if !matches!(self.greeting, Greeting::Ignored) {
            return;
        }
        let me = self.me.clone();
        let tell = move |event| {
            if let Event::Heard(heard) = event
                && let Some(verdict) = judge(&heard.text)
            {
                let _call_is_over = me.send_message(Message::Greeting(verdict));
            }
        };
        let listen = Listen {
            expect: Expect::Choice,
            language: None,
            phrases: Vec::new(),
            hints: Hints::default(),
        };
        if let Some(stream) = AudioStream::listen(&self.node.speech, listen, tell) {
            self.greeting = Greeting::Listening(wanted.leg, stream);
        }
    }

    pub(super) fn greeting_is(&mut self, verdict: Verdict) {
        if !matches!(self.greeting, Greeting::Listening(..)) {
            return;
        }
        if verdict == Verdict::Mailbox {
            self.greeting = Greeting::OfMailbox;
            self.refresh_audio();
        } else {
            self.answered_by(Awaited::Answer, verdict);
        }
    }

    /// What the detector at a leg's port waits for.
    pub(super) fn awaited(&self, leg: LegNumber, wants: &Wants) -> Option<Awaited> {
        if self.hears_network(leg) {
            return Some(Awaited::EarlyMedia);
        }
        if leg == self.served() && self.performer.takes_message() {
            return Some(Awaited::Message);
        }
        let listen = wants.listen.filter(|listen| listen.leg == leg)?;
        Some(match listen.beep {
            Some(Beep::Possible) => Awaited::BeepOrSpeech,
            Some(Beep::Likely) => Awaited::BeepOnly,
            Some(Beep::Due) => Awaited::Beep,
            None if listen.after_screening => Awaited::AfterScreening,
            None if matches!(self.greeting, Greeting::OfMailbox) => Awaited::Beep,
            None => Awaited::Answer,
        })
    }
}

fn judge(text: &str) -> Option<Verdict> {
    let text = text.to_lowercase();
    let has = |phrases: &[&str]| phrases.iter().any(|phrase| text.contains(phrase));
    let is_dead = announcements::reason(&text) == Some(FailureReason::InvalidNumber);
    has(&OF_MAILBOXES)
        .then_some(Verdict::Mailbox)
        .or(is_dead.then_some(Verdict::DeadNumber))
        .or(has(&OF_NETWORKS).then_some(Verdict::Unavailable))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_words_that_people_do_not_say_give_a_verdict() {
        for (text, verdict) in [
            ("It's Anna. Leave a message.", Some(Verdict::Mailbox)),
            ("您拨打的用户正忙，请留言。", Some(Verdict::Mailbox)),
            ("您拨打的电话已关机。", Some(Verdict::Unavailable)),
            ("您拨打的号码是空号。", Some(Verdict::DeadNumber)),
            ("Hello? She is not available.", None),
            ("喂，你好。", None),
        ] {
            assert_eq!(judge(text), verdict, "{text}");
        }
    }
}
