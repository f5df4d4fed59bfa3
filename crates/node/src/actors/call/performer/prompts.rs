//! Fetches an action's prompts and starts to play them.
//!
//! What is ready is played while the natural voice renders the rest.
//!
//! A prompt that cannot be played is left out, because a menu is still of use without its greeting. Unless the caller answers anyway,
//! the action then ends as failed, so that the call's timeline shows the cause and a campaign does not count its message as heard.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_audio::media_engine::Clip;
use tandem_center::Seen;
use tandem_center::flow::{IvrResult, Prompt};
use tokio::task::AbortHandle;

use super::{Digits, Performer, Stage};
use crate::actors::call::{Message, State};
use crate::voicemail_audio::Playlist;

/// Prompts that start more than this long after their request are reported. After a takeover, a caller misses or hears
/// again at most this much.
const LATE: Duration = Duration::from_millis(250);

/// Prompts that are being fetched. Dropping it ends that.
#[derive(Debug)]
pub(super) struct Coming {
    /// The playback id at the time of the request.
    playing: u64,
    fetching: AbortHandle,
    /// A longer list than the one that is played.
    next: Option<Playlist>,
    /// Whether the caller has heard all that was ready.
    pub(super) is_awaited: bool,
}

impl Drop for Coming {
    fn drop(&mut self) {
        self.fetching.abort();
    }
}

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
        // The simulated callers of `benches/dialogues` read this line, and the one in `play`.
        tracing::trace!(call = %self.id, ?prompts, "plays");
        let playing = self.performer.playing();
        (self.performer.stage, self.performer.coming) = (Stage::Preparing { digits }, None);
        if prompts.is_empty() {
            return self.play(Playlist::default(), digits);
        }
        let (node, me, prompts) = (Arc::clone(&self.node), self.me.clone(), prompts.to_vec());
        // After a takeover, the place to go on from may be in any of them.
        let may_begin = self.performer.from_ms == 0;
        let fetching = tokio::spawn(async move {
            let send = |playlist: Playlist| {
                me.send_message(Message::Prompts { playing, playlist }).is_ok()
            };
            let early = |clips: Vec<Clip>| {
                may_begin && send(Playlist { clips, failure: None, is_partial: true })
            };
            let playlist = node.playlist(&prompts, &early).await;
            send(playlist);
        });
        let fetching = fetching.abort_handle();
        self.performer.coming = Some(Coming { playing, fetching, next: None, is_awaited: false });
    }

    /// The prompts are there, or more of them.
    pub(in crate::actors::call) fn prompts_ready(&mut self, playing: u64, playlist: Playlist) {
        let Some(coming) = self.performer.coming.as_mut().filter(|of| of.playing == playing) else {
            return;
        };
        if let Stage::Preparing { digits } = self.performer.stage {
            return self.play(playlist, digits);
        }
        coming.next = Some(playlist);
        if coming.is_awaited {
            self.clips_ended();
        }
    }

    /// The port has played all that it was given.
    pub(super) fn clips_ended(&mut self) {
        let Stage::Playing { clips, digits, .. } = &self.performer.stage else { return };
        let (heard_ms, digits) = (clips.iter().map(Clip::ms).sum::<u32>(), *digits);
        let Some(coming) = &mut self.performer.coming else { return self.prompts_ended() };
        coming.is_awaited = coming.next.is_none();
        if let Some(playlist) = coming.next.take() {
            self.performer.from_ms = heard_ms;
            self.performer.restarts += 1;
            self.play(playlist, digits);
        }
    }

    fn play(&mut self, playlist: Playlist, digits: Option<Digits>) {
        let Playlist { clips, failure, is_partial } = playlist;
        tracing::trace!(call = %self.id, is_partial, "has audio");
        if !is_partial {
            self.performer.coming = None;
        }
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
        if interrupted {
            self.prompts_ended();
        } else if silent {
            self.clips_ended();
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
