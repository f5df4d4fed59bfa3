//! Announcements that a leg hears outside any flow, for as long as their reason lasts.

use crate::flow::Prompt;
use crate::{Call, Directory, Hears, LegNumber, Phase};

/// See the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Notice {
    /// The other side is lost. Music follows.
    Reconnecting,
    /// An agent's mobile phone has answered, and may be its mailbox.
    PressToAccept,
}

impl Notice {
    /// The key that [`Self::PressToAccept`] asks for.
    pub const ACCEPT_KEY: char = '1';

    /// What is said.
    #[must_use]
    pub fn prompts(self, directory: &Directory) -> Vec<Prompt> {
        match self {
            Self::Reconnecting => directory.built_in_prompts(
                "The connection was interrupted. Please hold while we reconnect you.",
                "通话连接中断，正在为您重新接通，请不要挂机。",
            ),
            Self::PressToAccept => directory.built_in_prompts(
                "You have a call from your call centre. Press 1 to take it.",
                "呼叫中心来电，接听请按 1。",
            ),
        }
    }
}

impl Directory {
    /// A built-in text in the languages that this centre's callers speak, as its country suggests.
    pub(crate) fn in_its_languages<'a>(
        &self,
        english: &'a str,
        chinese: &'a str,
    ) -> Vec<(&'static str, &'a str)> {
        let (english, chinese) = (("en", english), ("zh", chinese));
        match self.numbering.as_ref().map_or("", |rule| &rule.country) {
            "" => vec![english, chinese],
            "86" => vec![chinese, english],
            _ => vec![english],
        }
    }

    /// The same as prompts.
    pub(crate) fn built_in_prompts(&self, english: &str, chinese: &str) -> Vec<Prompt> {
        let texts = self.in_its_languages(english, chinese).into_iter();
        texts
            .map(|(language, text)| Prompt::Text { language: language.into(), text: text.into() })
            .collect()
    }
}

impl Call {
    /// The notice that a leg hears in place of `usual`.
    pub(crate) fn notice_for(&self, number: LegNumber, usual: &Hears) -> Option<Notice> {
        if self.legs.get(&number)?.awaits_key() {
            return Some(Notice::PressToAccept);
        }
        let is_lost =
            |leg: LegNumber| self.legs.get(&leg).is_some_and(|leg| leg.unreachable.is_some());
        let is_alone = usual.voices().next().is_some() && usual.voices().all(is_lost);
        let waits = self.cut_off_from.is_some()
            && number == self.served
            && matches!(self.phase, Phase::Queued { .. } | Phase::Direct { .. })
            && self.in_flow().is_none();
        (is_alone || waits).then_some(Notice::Reconnecting)
    }
}
