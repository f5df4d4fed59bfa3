//! A person's voicemail: the built-in flow that records it, and the one that plays messages at a phone. Since version 6.
//!
//! The menu runs once for each message. The caller's number and the recording are added to its prompts, so they stand in no
//! flow's text and no variable.

use super::announcement::{ANSWER, Announcement, HANG_UP};
use crate::call::FlowKey;
use crate::flow::{Action, Prompt};
use crate::mailbox::PERSONAL_VOICEMAIL;
use crate::record::Message;
use crate::recordings::{Doing, Reading, Use};
use crate::turn::Turn;
use crate::{AgentId, Call, CallId, Center, QueueId};

/// The flow that plays one message.
pub(super) const MENU: &str = "built-in:voicemail-menu";

/// The variable that the menu sets to `yes` when the message is dealt with.
const DONE: &str = "voicemail_done";

const GREETING: Announcement = Announcement {
    name: "greeting",
    english: "The person you called cannot take your call. Please leave a message after the tone.",
    chinese: "您拨打的人员暂时无法接听，请在提示音后留言。",
};
const SAVED: Announcement = Announcement {
    name: "saved",
    english: "Your message has been saved. Goodbye.",
    chinese: "您的留言已保存，再见。",
};
const NOT_SAVED: Announcement = Announcement {
    name: "not_saved",
    english: "No message was recorded. Goodbye.",
    chinese: "没有录到您的留言，再见。",
};
const NO_MORE: Announcement = Announcement {
    name: "no_more_messages",
    english: "There are no more messages.",
    chinese: "没有更多留言。",
};
const NONE: Announcement =
    Announcement {
        name: "no_messages", english: "You have no messages.", chinese: "您没有留言。"
    };

impl Center {
    /// Lets the caller leave a message for this person.
    pub(super) fn take_voicemail(&mut self, turn: &mut Turn, id: CallId, person: &AgentId) {
        let (id, version) = (self.call_with_caller(turn, id), self.version());
        self.edit_call(turn, id, |call| {
            (call.missed_by, call.recall) = (Some(person.clone()), None);
            if version >= 7 {
                call.tried_people.clear();
            }
        });
        let [greeting, saved, not_saved] =
            [GREETING, SAVED, NOT_SAVED].map(|of| of.steps(&self.directory, false));
        // The step needs a queue, which `leave_message` replaces.
        let text = format!(
            "{ANSWER}{greeting}next = 'message'\n\
             [steps.message]\ndo = 'record'\nqueue = 'person'\non_failure = 'silent'\n{saved}next = 'end'\n\
             [steps.silent]\ndo = 'answer'\n{not_saved}{HANG_UP}"
        );
        self.begin_built_in_flow(turn, id, PERSONAL_VOICEMAIL, text);
    }

    /// The waiting voicemail of whoever dialled: their own, and that of the queues that they serve.
    fn voicemail_for<'a>(&'a self, call: &'a Call) -> impl Iterator<Item = &'a Message> {
        let person = call.dialled_by.as_ref();
        let queues = person
            .and_then(|of| self.config_of(of))
            .into_iter()
            .flat_map(|config| config.queues.clone());
        let mailboxes = queues.chain(person.and_then(QueueId::mailbox_of));
        let messages =
            mailboxes.filter_map(|mailbox| self.messages.get(&mailbox)).flat_map(|of| of.values());
        messages.filter(|message| message.is_voicemail())
    }

    /// Plays the oldest message after the one that was played last.
    pub(super) fn play_next_voicemail(&mut self, turn: &mut Turn, id: CallId) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        let messages =
            self.voicemail_for(&call).map(|message| Some((message.left, message.id.clone())));
        let Some((left, name)) = messages.filter(|key| *key > call.voicemail).min().flatten()
        else {
            return self.announce(
                turn,
                id,
                if call.voicemail.is_some() { &NO_MORE } else { &NONE },
            );
        };
        let what =
            Doing::Read { how: Reading::Listen, recording: Some(name.clone()), detail: "".into() };
        // Only texts that are too long are refused.
        drop(
            self.use_recordings(
                turn,
                Use { by: call.dialled_by.clone(), from: "phone".into(), what },
            ),
        );
        self.edit_call(turn, id, |call| {
            call.voicemail = Some((left, name));
            call.variables.set(DONE, "");
        });
        let text = format!(
            "{ANSWER}next = 'menu'\n\
             [steps.menu]\ndo = 'menu'\nprompts = ['1']\nretries = 0\non_failure = 'end'\n\
             choices = {{ 1 = 'menu', 2 = 'end', 7 = 'done' }}\n\
             [steps.done]\ndo = 'set'\nvariables = {{ {DONE} = 'yes' }}\n{HANG_UP}"
        );
        self.begin_built_in_flow(turn, id, MENU, text);
    }

    /// Puts the message into the menu's prompts, and records nothing for a full mailbox.
    pub(super) fn with_voicemail(&self, id: CallId, flow: &FlowKey, mut action: Action) -> Action {
        if let Action::Record { queue, .. } = &action {
            let mailbox = self.calls.get(&id).and_then(|call| call.mailbox(&flow.name, queue));
            return mailbox.and_then(|mailbox| self.refusal_if_full(&mailbox)).unwrap_or(action);
        }
        let call = self.calls.get(&id).filter(|_| &*flow.name == MENU);
        let (Some(call), Action::Collect { prompts, .. }) = (call, &mut action) else {
            return action;
        };
        prompts.clear();
        if let Some(message) = self.voicemail_being_played(call) {
            let digits = message.from.number.chars().filter(char::is_ascii_digit);
            let number: String = digits.take(20).flat_map(|digit| [' ', digit]).collect();
            let (english, chinese) = if number.is_empty() {
                ("Message from a hidden number.".into(), "隐藏号码的留言。".into())
            } else {
                (format!("Message from{number}."), format!("留言来自{number}。"))
            };
            prompts.extend(self.directory.built_in_prompts(&english, &chinese).into_iter().take(1));
            prompts.push(Prompt::Voicemail(message.id.clone()));
        }
        prompts.extend(self.directory.built_in_prompts(
            "To hear it again, press 1. For the next message, press 2. To mark it as done, press 7.",
            "重听请按 1，下一条请按 2，标记为已处理请按 7。",
        ));
        action
    }

    fn voicemail_being_played<'a>(&'a self, call: &'a Call) -> Option<&'a Message> {
        let (_, name) = call.voicemail.as_ref()?;
        self.voicemail_for(call).find(|message| message.id == *name)
    }

    /// The menu of one message has ended.
    pub(super) fn voicemail_was_played(&mut self, turn: &mut Turn, id: CallId) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        let done =
            self.voicemail_being_played(&call).filter(|_| call.variables.get(DONE) == Some("yes"));
        if let Some(Message { id: name, queue, .. }) = done.cloned() {
            self.end_message(turn, &queue, name, call.dialled_by.clone());
        }
        self.play_next_voicemail(turn, id);
    }
}
