//! What a leg hears outside any flow: a queue's own music, and the built-in notices. Also the key that a notice asks a mobile agent for.

use std::sync::Arc;
use std::time::Instant;

use tandem_audio::media_engine::{Clip, Source};
use tandem_audio::sounds;
use tandem_center::flow::Prompt;
use tandem_center::{Hears, Leg, LegNumber, Notice, Wants};

use super::leg::Far;
use super::{Message, State};
use crate::voicemail_audio::Playlist;

/// The playback id of the first sound. The others count down from it, and actions of a flow count up from 0.
const FIRST_SEQ: u64 = u64::MAX - 2;

/// Something that has to be read or spoken before it can be played.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Sound {
    /// A file among the prompts.
    Music(String),
    Notice(Notice),
}

/// The sounds that this call has requested. One that failed to load has no clips.
#[derive(Debug, Default)]
pub(super) struct Sounds(Vec<(Sound, Option<Vec<Clip>>)>);

impl Sounds {
    /// None while the sound is loading.
    fn get(&self, sound: &Sound) -> Option<(u64, &[Clip])> {
        let (index, (_, clips)) = (0..).zip(&self.0).find(|(_, (known, _))| known == sound)?;
        Some((FIRST_SEQ - index, clips.as_deref()?))
    }
}

impl State {
    /// Asks for what the legs are to hear now.
    pub(super) fn fetch_sounds(&mut self, wants: &Wants) {
        for hears in wants.media.values() {
            if let Hears::Notice(notice) = hears {
                self.fetch_sound(Sound::Notice(*notice));
            }
            if matches!(hears, Hears::Music | Hears::Notice(Notice::Reconnecting))
                && let Some(music) = self.queue_music()
            {
                self.fetch_sound(music);
            }
        }
    }

    fn fetch_sound(&mut self, sound: Sound) {
        if self.sounds.0.iter().any(|(known, _)| *known == sound) {
            return;
        }
        let prompts = match &sound {
            Sound::Music(file) => Vec::from_iter(Prompt::file(file)),
            Sound::Notice(notice) => notice
                .prompts(&self.node.replica.read_local(|it| Arc::clone(it.center().directory()))),
        };
        let (me, index) = (self.me.clone(), self.sounds.0.len());
        self.sounds.0.push((sound, None));
        self.node.fetch_prompts(prompts, move |playlist| {
            drop(me.send_message(Message::Sound { index, playlist }));
        });
    }

    pub(super) fn sound_is_ready(&mut self, index: usize, playlist: Playlist) {
        let Some((sound, known)) = self.sounds.0.get_mut(index) else { return };
        if let Some(error) = playlist.failure {
            tracing::warn!(call = %self.id, ?sound, %error, "prompt not played");
        }
        *known = Some(playlist.clips);
        self.refresh_audio();
    }

    /// The music of the call's last queue, which is also its music on hold.
    fn queue_music(&self) -> Option<Sound> {
        let (id, in_force) = (self.call.as_ref()?.queue.as_ref()?, self.node.in_force());
        let queue = in_force.config.queue.iter().find(|queue| queue.id.as_str() == id.as_str())?;
        queue.music.clone().map(Sound::Music)
    }

    /// The queue's own music, unless it has none that can be played.
    pub(super) fn own_music(&self) -> Option<Source> {
        let music = self.queue_music()?;
        match self.sounds.get(&music) {
            None => Some(Source::Silence),
            Some((_, [])) => None,
            Some((seq, clips)) => {
                Some(Source::Play { seq, clips: clips.to_vec(), repeat: true, from_ms: 0 })
            }
        }
    }

    /// None while the notice is being synthesised.
    pub(super) fn notice(&self, to: LegNumber, notice: Notice) -> Option<Source> {
        let (seq, words) = self.sounds.get(&Sound::Notice(notice))?;
        let then = match notice {
            Notice::Reconnecting => {
                let own = self
                    .queue_music()
                    .and_then(|music| self.sounds.get(&music)?.1.first().cloned());
                own.unwrap_or_else(|| self.node.music.clone())
            }
            // It starts when the phone is answered, and not with early media.
            Notice::PressToAccept if self.legs.get(&to)?.far != Far::Talking => return None,
            Notice::PressToAccept => sounds::beep(),
        };
        Some(Source::Play { seq, clips: [words, &[then]].concat(), repeat: true, from_ms: 0 })
    }

    pub(super) fn awaits_key(&self, number: LegNumber) -> bool {
        self.call.as_ref().and_then(|call| call.legs.get(&number)).is_some_and(Leg::awaits_key)
    }

    /// A key was pressed on a leg: by a mobile agent who has yet to accept the call, or by whoever is in a flow.
    pub(super) fn key_pressed(&mut self, number: LegNumber, key: char) {
        if self.awaits_key(number) {
            let has_answered = self.legs.get(&number).is_some_and(|leg| leg.far == Far::Talking);
            if has_answered && key == Notice::ACCEPT_KEY {
                self.report_answer(Instant::now(), number);
            }
        } else if number == self.served() {
            self.digit(key);
        }
    }
}
