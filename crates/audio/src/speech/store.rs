//! All prompts by what a flow calls them: files of the prompt folder, and spoken text.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    path::{Component, Path, PathBuf},
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant, SystemTime},
};

use futures_util::future::join_all;
use tandem_center::flow::Prompt;
use tandem_media::{
    clip::{Clip, ClipError},
    wav,
};

use tandem_speech_text::{Language, pieces, sentences, with_line_stops};

use super::async_cache::{AsyncCache, Utterance};
use super::parts::{Early, Parts, split};
use super::{
    DiskCache, Engine, Natural, SpeakError, SpeechSynthesizer, clip_cache::ClipCache, files::Files,
};

/// Files of the prompt folder that are known. Past it the others are not found.
pub const FILES_MAX: usize = 10_000;

/// How deep the prompt folder is looked through.
const FOLDERS_DEEP_MAX: usize = 4;

/// For how long a file is believed to be unchanged. A new recording is heard after that.
const FILE_TRUSTED: Duration = Duration::from_secs(2);

/// Turns prompts into clips.
pub struct PromptStore {
    folder: PathBuf,
    /// What was uploaded for all nodes, which comes before what this node's folder has.
    uploaded: Option<PathBuf>,
    engine: Arc<dyn SpeechSynthesizer>,
    natural: Option<Arc<Natural>>,
    disk: AsyncCache,
    clips: ClipCache<Key>,
    /// Texts taken from the disk, and texts spoken by the engine.
    spoken: [AtomicU64; 2],
    /// Prompts that the natural voice did not have in time.
    fallbacks: AtomicU64,
    /// When a file was last looked at, and how it was then.
    seen: Mutex<BTreeMap<String, (Instant, PathBuf, Stamp)>>,
    files: Files,
}

/// Why a prompt cannot be played.
#[derive(Debug, thiserror::Error)]
pub enum PromptError {
    /// The name leads out of the prompt folder.
    #[error("{name:?} is no name of a prompt file")]
    BadName { name: String },
    /// The file cannot be read.
    #[error("prompt file {path}: {source}")]
    File { path: PathBuf, source: io::Error },
    /// The file is longer than is read.
    #[error("prompt file {path} has {bytes} bytes, at most {bytes_max} are read")]
    TooLarge { path: PathBuf, bytes: u64, bytes_max: usize },
    /// The file holds no audio that can be played.
    #[error("prompt file {path}: {source}")]
    Audio { path: PathBuf, source: ClipError },
    /// No voice is configured for the language.
    #[error("no voice speaks {language:?}")]
    NoVoice { language: String },
    /// The engine failed.
    #[error(transparent)]
    Speak(#[from] SpeakError),
    /// What the engine gave cannot be played.
    #[error("the spoken text cannot be played: {0}")]
    Spoken(ClipError),
}

/// What a clip is. A file that changes is another clip.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    File { name: String, stamp: Stamp },
    Text { voice: String, text: String },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Stamp {
    modified: SystemTime,
    bytes: u64,
}

impl std::fmt::Debug for PromptStore {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PromptStore")
            .field("folder", &self.folder)
            .field("engine", &self.engine.identity())
            .finish_non_exhaustive()
    }
}

impl PromptStore {
    /// A store over a folder of WAV files and an engine. Without `disk`, spoken text is kept
    /// in memory only.
    #[must_use]
    pub fn new(
        folder: PathBuf,
        engine: Arc<dyn SpeechSynthesizer>,
        disk: Option<DiskCache>,
    ) -> Self {
        let files = Files::default();
        Self {
            folder,
            uploaded: None,
            engine,
            natural: None,
            disk: AsyncCache::new(disk, files.clone()),
            fallbacks: AtomicU64::new(0),
            clips: ClipCache::new(),
            spoken: Default::default(),
            seen: Mutex::default(),
            files,
        }
    }

    /// The same with a second folder, whose files take the place of those of the same name.
    #[must_use]
    pub fn with_uploaded(self, folder: PathBuf) -> Self {
        Self { uploaded: Some(folder), ..self }
    }

    /// The same with a natural voice. `published` keeps what [`Self::warm`] renders.
    #[must_use]
    pub fn with_natural(self, engine: Engine, published: Option<DiskCache>) -> Self {
        let published = AsyncCache::new(published, self.files.clone());
        let natural = Natural::new(engine, published, self.disk.clone());
        Self { natural: Some(Arc::new(natural)), ..self }
    }

    /// The natural voice.
    #[must_use]
    pub fn natural(&self) -> Option<&Natural> {
        self.natural.as_deref()
    }

    /// How many prompts were heard in the fallback because the natural voice did not have them in time.
    #[must_use]
    pub fn fallbacks(&self) -> u64 {
        self.fallbacks.load(Ordering::Relaxed)
    }

    /// Deletes the speech on disk that may be about a customer: all but the fixed prompts of published flows.
    pub async fn erase(&self) -> io::Result<()> {
        self.disk.clear().await
    }

    /// The names of the files that flows can play.
    #[must_use]
    pub fn files(&self) -> BTreeSet<String> {
        let uploaded = self.uploaded.as_deref().map(files_below).unwrap_or_default();
        files_below(&self.folder).into_iter().chain(uploaded).collect()
    }

    /// The languages that flows can speak.
    #[must_use]
    pub fn languages(&self) -> BTreeSet<String> {
        let natural = self.natural.iter().flat_map(|natural| natural.engine.languages());
        self.engine.languages().into_iter().chain(natural).collect()
    }

    /// How many texts were taken from the disk, and how many the engine spoke.
    #[must_use]
    pub fn spoken(&self) -> [u64; 2] {
        self.spoken.each_ref().map(|count| count.load(Ordering::Relaxed))
    }

    /// The audio of some prompts in order, and why others cannot be played. `early` is offered the beginning while the rest is rendered.
    pub async fn clips(
        &self,
        prompts: &[Prompt],
        early: Early<'_>,
    ) -> (Vec<Clip>, Vec<PromptError>) {
        let _goes_first = self.natural.as_ref().map(|natural| natural.serve_caller());
        let parts = join_all(prompts.iter().map(|prompt| self.parts(prompt))).await;
        let (mut clips, mut errors) = (Vec::new(), Vec::new());
        for (prompt, parts) in prompts.iter().zip(parts) {
            if let Some(parts) = parts {
                let patient = self.engine.voice(parts.language()).is_none();
                let Err(why) = parts.speak(patient, &mut clips, early).await else { continue };
                self.fallbacks.fetch_add(1, Ordering::Relaxed);
                // `benches/dialogues` counts this line.
                tracing::warn!(why, "a prompt is not heard in the natural voice");
            }
            // All of it, even if its beginning was heard: the voice never changes in the middle of a sentence.
            match self.plain(prompt).await {
                Ok(clip) => clips.push(clip),
                Err(error) => errors.push(error),
            }
        }
        (clips, errors)
    }

    /// The clip of a prompt. Many calls may ask for the same at once; it is made once.
    pub async fn clip(&self, prompt: &Prompt) -> Result<Clip, PromptError> {
        let (mut clips, mut errors) = self.clips(std::slice::from_ref(prompt), &|_| false).await;
        clips.pop().ok_or_else(|| errors.pop().expect("a prompt has a clip or an error"))
    }

    /// Makes prompts that are the same in every call before the first call wants them, one after the other. Returns how many
    /// files and sentences could not be had.
    pub async fn warm(&self, prompts: impl IntoIterator<Item = Prompt>) -> usize {
        let (mut failed, mut sentences) = (0, Vec::new());
        for prompt in prompts {
            if let Some((_, whole)) = self.in_natural_voice(&prompt) {
                sentences.extend(split(&whole));
            } else if let Err(error) = self.plain(&prompt).await {
                tracing::warn!(%error, ?prompt, "a flow's prompt cannot be played");
                failed += 1;
            }
        }
        match &self.natural {
            Some(natural) => failed + natural.warm(&sentences).await,
            None => failed,
        }
    }

    /// Renders a published text in the natural voice while no caller needs that, and returns its bytes on disk. It fails if the engine does.
    pub async fn keep(&self, language: &str, text: &str) -> Result<usize, Arc<SpeakError>> {
        let prompt = Prompt::text(language.to_owned(), text);
        let Some((natural, whole)) = prompt.and_then(|prompt| self.in_natural_voice(&prompt))
        else {
            return Ok(0);
        };
        let mut bytes = 0;
        for sentence in split(&whole) {
            bytes += natural.keep(&sentence).await?;
        }
        Ok(bytes)
    }

    /// The same for a text that sentences with variables may be joined from.
    pub async fn keep_pieces(&self, tag: &str, text: &str) -> Result<usize, Arc<SpeakError>> {
        let (Some(natural), Some(language)) = (&self.natural, Language::of_tag(tag)) else {
            return self.keep(tag, text).await;
        };
        let mut bytes = 0;
        for sentence in sentences(text) {
            let piece = pieces::closed(sentence, language);
            let kept = self.keep(tag, &piece).await?;
            if kept > 0 {
                natural.pieces().entry(tag.to_owned()).or_default().add(&piece, language);
            }
            bytes += kept;
        }
        Ok(bytes)
    }

    /// The pieces of numbers, dates and amounts in a language.
    #[must_use]
    pub fn number_words(&self, tag: &str) -> Vec<String> {
        Language::of_tag(tag).map(pieces::of_numbers).unwrap_or_default()
    }

    /// The pieces that few values need, such as letters.
    #[must_use]
    pub fn rare_words(&self, tag: &str) -> Vec<String> {
        Language::of_tag(tag).map(pieces::of_rare_values).unwrap_or_default()
    }

    fn in_natural_voice(&self, prompt: &Prompt) -> Option<(&Arc<Natural>, Utterance)> {
        let (Some(natural), Prompt::Text { language, text }) = (&self.natural, prompt) else {
            return None;
        };
        Some((natural, natural.engine.utterance(language, text)?))
    }

    async fn parts(&self, prompt: &Prompt) -> Option<Parts<'_>> {
        let (natural, whole) = self.in_natural_voice(prompt)?;
        Some(Parts::of(natural, whole).await)
    }

    /// The clip of a file, or of a text in the fallback.
    async fn plain(&self, prompt: &Prompt) -> Result<Clip, PromptError> {
        match prompt {
            Prompt::File(name) => {
                let (path, stamp) = self.place(name).await?;
                let key = Key::File { name: name.clone(), stamp };
                self.made(&key, self.read_clip(path, stamp.bytes)).await
            }
            Prompt::Text { language, text } => {
                let Some(voice) = self.engine.voice(language) else {
                    return Err(PromptError::NoVoice { language: language.clone() });
                };
                let key = Key::Text { voice: voice.to_owned(), text: text.clone() };
                self.made(&key, self.speak(voice, &with_line_stops(text))).await
            }
            // The node reads recordings.
            Prompt::Voicemail(id) => Err(PromptError::BadName { name: id.to_string() }),
        }
    }

    async fn made(
        &self,
        key: &Key,
        make: impl Future<Output = Result<Clip, PromptError>>,
    ) -> Result<Clip, PromptError> {
        let cell = self.clips.cell(key);
        match cell.get_or_try_init(|| make).await {
            Ok(clip) => Ok(clip.clone()),
            Err(error) => {
                self.clips.forget(key, &cell);
                Err(error)
            }
        }
    }

    async fn speak(&self, voice: &str, text: &str) -> Result<Clip, PromptError> {
        let engine = self.engine.identity().to_owned();
        // Its voices have one language each.
        let what =
            Utterance { engine, voice: voice.into(), language: String::new(), text: text.into() };
        if let Some(clip) = self.disk.load(&what).await {
            self.spoken[0].fetch_add(1, Ordering::Relaxed);
            return Ok(clip);
        }
        self.spoken[1].fetch_add(1, Ordering::Relaxed);
        let samples = self.engine.speak(voice, text).await?;
        let clip = Clip::from_pcm(&samples).map_err(PromptError::Spoken)?;
        // Nobody waits for the disk: a prompt that is not kept is spoken again.
        let (disk, kept) = (self.disk.clone(), clip.clone());
        tokio::spawn(async move { disk.store(&what, &kept).await });
        Ok(clip)
    }

    /// Where a file is, and how it is.
    async fn place(&self, name: &str) -> Result<(PathBuf, Stamp), PromptError> {
        let is_inside = !name.is_empty()
            && Path::new(name).components().all(|part| matches!(part, Component::Normal(_)));
        if !is_inside {
            return Err(PromptError::BadName { name: name.to_owned() });
        }
        let seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner).get(name).cloned();
        if let Some((at, path, stamp)) = seen
            && at.elapsed() < FILE_TRUSTED
        {
            return Ok((path, stamp));
        }
        let uploaded = self.uploaded.as_ref().map(|folder| folder.join(name));
        let own = self.folder.join(name);
        let looked_at = own.clone();
        let look = move || {
            let path = uploaded.filter(|path| path.exists()).unwrap_or(looked_at);
            let about = fs::metadata(&path)?;
            if !about.is_file() {
                return Err(io::Error::other("it is no file"));
            }
            Ok((path, Stamp { modified: about.modified()?, bytes: about.len() }))
        };
        let looked = self.files.with(&own, look).await;
        let (path, stamp) = looked.map_err(|source| PromptError::File { path: own, source })?;
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        if seen.len() >= FILES_MAX {
            seen.clear(); // Looked at again when they are played.
        }
        seen.insert(name.to_owned(), (Instant::now(), path.clone(), stamp));
        Ok((path, stamp))
    }

    async fn read_clip(&self, path: PathBuf, bytes: u64) -> Result<Clip, PromptError> {
        let bytes_max = wav::FILE_BYTES_MAX;
        if bytes > bytes_max as u64 {
            return Err(PromptError::TooLarge { path, bytes, bytes_max });
        }
        let read = path.clone();
        let read = self.files.with(&path, move || Ok(Clip::from_wav(&fs::read(read)?))).await;
        match read {
            Ok(clip) => clip.map_err(|source| PromptError::Audio { path, source }),
            Err(source) => Err(PromptError::File { path, source }),
        }
    }
}

/// The WAV files below a folder, as flows name them: relative, with `/` between folders.
#[must_use]
pub fn files_below(folder: &Path) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let mut open = vec![(folder.to_owned(), String::new(), 0)];
    while let Some((folder, prefix, depth)) = open.pop() {
        let Ok(entries) = fs::read_dir(&folder) else { continue };
        for entry in entries.flatten() {
            let Ok(name) = entry.file_name().into_string() else { continue };
            let Ok(about) = fs::metadata(entry.path()) else { continue };
            if about.is_dir() && depth < FOLDERS_DEEP_MAX {
                open.push((entry.path(), format!("{prefix}{name}/"), depth + 1));
            } else if about.is_file()
                && name.to_ascii_lowercase().ends_with(".wav")
                && found.len() < FILES_MAX
            {
                found.insert(format!("{prefix}{name}"));
            }
        }
    }
    found
}
