//! The audio of a voicemail as one mono file, for a phone that plays it and for a mail.
//!
//! It is read like a download, so it may be encrypted, in parts or on other nodes. Checks no rights.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use tandem_audio::media_engine::Clip;
use tandem_audio::speech::Early;
use tandem_center::RecordingId;
use tandem_center::flow::Prompt;
use tandem_host::speech::VOICEMAIL_SECONDS_MAX;
use tandem_media::wav;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::node::Node;

/// How long reading may take.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Two channels of 16 bits.
const FRAME_BYTES: usize = 4;

/// The prompts of a list that can be played, in order.
#[derive(Debug, Default)]
pub struct Playlist {
    /// Their audio.
    pub clips: Vec<Clip>,
    /// Why the first of the others cannot.
    pub failure: Option<String>,
    /// Whether more is being rendered. A later list begins with the same clips.
    pub is_partial: bool,
}

impl Playlist {
    fn add(&mut self, clip: anyhow::Result<Clip>) {
        match clip {
            Ok(clip) => self.clips.push(clip),
            Err(error) => self.failure = self.failure.take().or_else(|| Some(error.to_string())),
        }
    }
}

impl Node {
    /// The clips of some prompts, in order. A voicemail that cannot be read is replaced by a sentence that says so.
    pub(crate) async fn playlist(
        self: &Arc<Self>,
        prompts: &[Prompt],
        early: Early<'_>,
    ) -> Playlist {
        let is_stored = |prompt: &Prompt| !matches!(prompt, Prompt::Voicemail(_));
        let mut playlist = Playlist::default();
        for run in prompts.chunk_by(|one, next| is_stored(one) && is_stored(next)) {
            if let [Prompt::Voicemail(id)] = run {
                playlist.add(self.voicemail_clip(id, &prompts[0]).await);
            } else {
                let before = playlist.clips.clone();
                let early = move |clips: Vec<Clip>| early([before.clone(), clips].concat());
                let (clips, errors) = self.prompts.clips(run, &early).await;
                playlist.clips.extend(clips);
                for error in errors {
                    playlist.add(Err(error.into()));
                }
            }
        }
        playlist
    }

    /// `introduction` gives the language.
    async fn voicemail_clip(
        &self,
        id: &RecordingId,
        introduction: &Prompt,
    ) -> anyhow::Result<Clip> {
        let error = match self.voicemail_wav(id).await {
            Ok(file) => return Ok(spawn_blocking(move || Clip::from_wav(&file)).await??),
            Err(error) => error,
        };
        tracing::warn!(recording = %id, %error, "a voicemail cannot be played");
        let (language, text) = match matches!(introduction, Prompt::Text { language, .. } if language == "zh")
        {
            true => ("zh", "这条留言暂时无法播放。"),
            false => ("en", "This message cannot be played now."),
        };
        Ok(self
            .prompts
            .clip(&Prompt::Text { language: language.into(), text: text.into() })
            .await?)
    }

    /// A voicemail as a WAV file with one channel, up to [`VOICEMAIL_SECONDS_MAX`].
    ///
    /// # Errors
    /// It is deleted or lost, or a node that has a part does not answer in time.
    pub async fn voicemail_wav(&self, id: &RecordingId) -> anyhow::Result<Vec<u8>> {
        timeout(TIMEOUT, self.read_voicemail(id))
            .await
            .context("the recording was not read in time")?
    }

    async fn read_voicemail(&self, id: &RecordingId) -> anyhow::Result<Vec<u8>> {
        let recording = self.recordings.get(id).await?;
        // A read ends where the header does.
        let mut at = recording.read(0, u64::MAX).await?.len() as u64;
        let bytes_max = VOICEMAIL_SECONDS_MAX * u64::from(recording.rate_hz()) * FRAME_BYTES as u64;
        let (end, mut samples) = (recording.bytes().min(at + bytes_max), Vec::new());
        while at < end {
            let bytes = recording.read(at, end - at).await?;
            let (frames, _) = bytes.as_chunks::<FRAME_BYTES>();
            ensure!(!frames.is_empty(), "the recording ends early");
            // One channel is silent, so the sum has the caller's own level.
            samples.extend(frames.iter().flat_map(|&[a, b, c, d]| {
                i16::from_le_bytes([a, b]).saturating_add(i16::from_le_bytes([c, d])).to_le_bytes()
            }));
            at += (frames.len() * FRAME_BYTES) as u64;
        }
        Ok([&wav::header(recording.rate_hz(), 1, samples.len() as u64)[..], &samples].concat())
    }
}
