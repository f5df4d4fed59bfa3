//! A disk cache as async code uses it. A disk that fails or hangs counts as empty.

use std::io;
use std::path::Path;
use std::sync::Arc;

use tandem_media::clip::Clip;

use super::DiskCache;
use super::files::Files;

/// A text and who speaks it, which together name its audio.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Utterance {
    pub(super) engine: String,
    pub(super) voice: String,
    pub(super) language: String,
    pub(super) text: String,
}

/// Spoken text on disk. Without a cache, nothing is kept.
#[derive(Clone, Debug)]
pub(super) struct AsyncCache {
    disk: Option<Arc<DiskCache>>,
    files: Files,
}

impl AsyncCache {
    pub(super) fn new(disk: Option<DiskCache>, files: Files) -> Self {
        Self { disk: disk.map(Arc::new), files }
    }

    pub(super) async fn load(&self, what: &Utterance) -> Option<Clip> {
        let (disk, (engine, voice, text)) = (self.disk.clone()?, what.name());
        let load = move || Ok(disk.load(&engine, &voice, &text));
        Clip::from_pcm(&self.files.with(Path::new(&what.text), load).await.ok()??).ok()
    }

    pub(super) async fn store(&self, what: &Utterance, clip: &Clip) {
        let Some(disk) = self.disk.clone() else { return };
        let ((engine, voice, text), clip) = (what.name(), clip.clone());
        let store = move || disk.store(&engine, &voice, &text, clip.pcm());
        if let Err(error) = self.files.with(Path::new(&what.text), store).await {
            tracing::warn!(%error, "a spoken prompt is not kept on disk");
        }
    }

    /// Deletes all files.
    pub(super) async fn clear(&self) -> io::Result<()> {
        let Some(disk) = self.disk.clone() else { return Ok(()) };
        tokio::task::spawn_blocking(move || disk.clear()).await?
    }
}

impl Utterance {
    /// One voice may speak several languages, and reads a number differently in each.
    fn name(&self) -> (String, String, String) {
        (self.engine.clone(), format!("{} {}", self.voice, self.language), self.text.clone())
    }
}
