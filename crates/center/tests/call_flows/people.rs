//! What the tests of direct numbers, mailboxes and desk phones share.

use tandem_center::directory::{AgentConfig, Forwarding};
use tandem_center::flow::{Action, IvrResult, Prompt};
use tandem_center::{
    Arrived, CallId, Cause, Cdr, Command, Directory, LegWant, Party, Record, Route, Seen,
};

use crate::script::{Script, agent, directory, leg, queue};

/// The usual directory, with a number for bob too.
pub(crate) fn extensions() -> Directory {
    let mut all = directory();
    all.numbers.insert("bob".into(), Route::Agent(agent("bob")));
    all
}

pub(crate) fn config_of<'a>(all: &'a mut Directory, name: &str) -> &'a mut AgentConfig {
    all.agents.get_mut(&agent(name)).expect("the person is there")
}

pub(crate) fn forwarding_of<'a>(all: &'a mut Directory, name: &str) -> &'a mut Forwarding {
    config_of(all, name).forwarding.get_or_insert_default()
}

impl Script {
    /// A centre of version 6 with this change to [`extensions`].
    pub(crate) fn changed(change: impl FnOnce(&mut Directory)) -> Self {
        let (mut script, mut all) = (Self::of_version(6, extensions()), extensions());
        change(&mut all);
        script.gives(Command::Configure(Box::new(all)));
        script
    }

    pub(crate) fn dials_from(&mut self, number: &str, called: &str) -> CallId {
        let caller = Party { number: number.into(), name: None };
        let arrived = Arrived { caller, ..self.arrived(called) };
        let call = arrived.call;
        self.gives(Command::Arrived(Box::new(arrived)));
        call
    }

    /// The agent takes an offer, at the desk if it rings there. Returns their leg.
    pub(crate) fn takes(&mut self, name: &str, call: CallId) -> u16 {
        assert_eq!(self.offered_to(call).as_deref(), Some(name), "{:?}", self.story(call));
        if self.call(call).leg_of(&agent(name)).is_none() {
            self.accepts(name, call).expect("it rings at the desk");
        }
        let number = self.call(call).leg_of(&agent(name)).expect("the phone is invited").0;
        self.answers(call, number);
        assert_eq!(self.state(name), "talking");
        number
    }

    pub(crate) fn loses(&mut self, call: CallId, number: u16) {
        self.gives(Seen::LegEnded { leg: leg(number), cause: Cause::Lost }.of(call));
    }

    /// Ends the present action of the call's flow.
    pub(crate) fn acts(&mut self, call: CallId, result: IvrResult) {
        let seq = self.call(call).act().expect("the call is in a flow").seq;
        self.gives(Seen::Ivr { seq, result }.of(call));
    }

    /// Plays announcements until something else follows. Returns the English ones.
    pub(crate) fn is_told(&mut self, call: CallId) -> String {
        let mut heard = String::new();
        while let Some(Action::Play { prompts, .. }) =
            self.call(call).act().map(|act| act.action.clone())
        {
            let [Prompt::Text { language, text }] = &prompts[..] else { panic!("{prompts:?}") };
            heard.extend((language == "en").then_some(text.as_str()));
            self.acts(call, IvrResult::Finished);
        }
        heard
    }

    /// The caller hears a person's greeting, speaks, and hangs up.
    pub(crate) fn leaves_voicemail(&mut self, call: CallId) {
        let greeting = self.is_told(call);
        assert!(greeting.ends_with("Please leave a message after the tone."), "{greeting}");
        let seq = self.call(call).act().expect("it records").seq;
        self.gives(Seen::Spoken { seq }.of(call));
        self.now = self.now.plus_seconds(5);
        self.caller_hangs_up(call);
    }

    /// What waits in a queue's mailbox, or in a person's such as `@ana`: each entry's kind and number.
    pub(crate) fn mailbox(&self, name: &str) -> Vec<String> {
        let name = queue(name);
        let entries = self.center.messages(&name);
        let kind = |id| tandem_center::MessageKind::of(id).name();
        entries.map(|entry| format!("{} {}", kind(&entry.id), entry.from.number)).collect()
    }

    /// The record of this call, among all that the last command wrote.
    pub(crate) fn record_of(&self, call: CallId) -> &Cdr {
        let found = self.last.records.iter().find_map(|record| {
            let Record::Cdr(cdr) = record else { return None };
            (cdr.call == call).then_some(cdr)
        });
        found.unwrap_or_else(|| panic!("it has not just ended: {:?}", self.story(call)))
    }

    /// The number and name that an invited phone displays.
    pub(crate) fn display(&self, call: CallId, number: u16) -> (String, Option<String>) {
        let Some(LegWant::Invited { shows, .. }) = self.wants(call, number) else {
            panic!("leg {number} is not invited: {:?}", self.story(call))
        };
        (shows.number.to_string(), shows.name.as_deref().map(Into::into))
    }

    #[track_caller]
    pub(crate) fn has_noted(&self, call: CallId, words: &str) {
        let story = self.story(call);
        assert!(story.iter().any(|note| note.contains(words)), "{words:?} is not in {story:?}");
    }
}
