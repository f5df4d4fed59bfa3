//! Fetches an action's prompts and starts to play them.
//!
//! A prompt that cannot be played is left out, because a menu is still of use without its greeting. Unless the caller answers anyway,
//! the action then ends as failed, so that the call's timeline shows the cause and a campaign does not count its message as heard.

use std::time::{Duration, Instant};

use tandem_center::Seen;
use tandem_center::flow::{IvrResult, Prompt};

use super::{Digits, Performer, Stage};
use crate::actors::call::{Message, State};
use crate::voicemail_audio::Playlist;

/// Prompts that start more than this long after their request are reported. After a takeover, a caller misses or hears
/// again at most this much.
const LATE: Duration = Duration::from_millis(250);

impl Performer {
    /// The result to report, given that a prompt may have been left out.
    pub(super) fn with_unplayed(&mut self, result: IvrResult) -> IvrResult {
        match self.unplayed.take() {
            Some(reason) if matches!(result, IvrResult::Finished | IvrResult::NoInput) => {
                IvrResult::Failed { reason }
            }
            Some(_) | None => result,
        }
    }
}

impl State {
    pub(super) fn prepare(&mut self, prompts: &[Prompt], digits: Option<Digits>) {
        // The simulated callers of `benches/dialogues` read this line.
        tracing::trace!(call = %self.id, ?prompts, "plays");
        let playing = self.performer.playing();
        self.performer.stage = Stage::Preparing { digits };
        if prompts.is_empty() {
            self.prompts_ready(playing, Playlist::default());
        } else {
            let me = self.me.clone();
            self.node.fetch_prompts(prompts.to_vec(), move |playlist| {
                let _ = me.send_message(Message::Prompts { playing, playlist });
            });
        }
    }

    /// The prompts are there: play them.
    pub(in crate::actors::call) fn prompts_ready(&mut self, playing: u64, playlist: Playlist) {
        let Stage::Preparing { digits } = self.performer.stage else { return };
        if self.performer.playing() != playing {
            return;
        }
        let Playlist { clips, failure } = playlist;
        if let Some(error) = &failure {
            tracing::warn!(call = %self.id, %error, "prompt not played");
        }
        self.performer.unplayed = failure.map(|error| format!("a prompt was left out: {error}"));
        let total_ms: u64 = clips.iter().map(|clip| u64::from(clip.ms())).sum();
        let silent = total_ms <= u64::from(self.performer.from_ms);
        self.performer.played = Some(Instant::now());
        self.note_late_beginning(total_ms);
        let barge_in = digits.is_some_and(|digits| digits.barge_in);
        // Pressed while they were fetched.
        let interrupted = barge_in && !self.performer.typed.is_empty();
        self.performer.stage = Stage::Playing { clips, barge_in, digits };
        if silent || interrupted {
            self.prompts_ended();
        } else {
            self.refresh_audio();
        }
    }

    /// After a takeover, prompts resume as if they had started at their commit. This reports a later start, as when the
    /// text had to be synthesised first.
    fn note_late_beginning(&self, total_ms: u64) {
        let late = self.performer.began.is_some_and(|began| began.elapsed() > LATE);
        if late && total_ms > 0 && !self.node.is_alone() {
            let (call, seq, offset_ms) = (self.id, self.performer.seq, self.performer.from_ms);
            self.propose(Seen::IvrProgress { seq, offset_ms }.of(call));
        }
    }
}
