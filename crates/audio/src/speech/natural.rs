//! Sentences in a natural voice: from memory, from disk, or rendered in the background.
//!
//! Owns the rules that a caller's wait has a limit, and that callers go before published texts. Does not know the fallback.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tandem_media::clip::Clip;
use tandem_speech_text::pieces::Pieces;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout};

use super::async_cache::{AsyncCache, Utterance};
use super::clip_cache::ClipCache;
use super::{Engine, SpeakError};

/// After callers have waited in vain this often in a row, they stop waiting, until a text is in time again.
const LATE_MAX: u32 = 2;

/// The result of a sentence that is being rendered.
pub(super) type Rendering = watch::Receiver<Option<Result<Clip, Arc<SpeakError>>>>;

/// A natural voice and its caches.
#[derive(Debug)]
pub struct Natural {
    pub(super) engine: Engine,
    pub(super) clips: ClipCache<Utterance>,
    /// The sentences of published flows. Texts with variables cannot push them out.
    fixed: AsyncCache,
    /// All other sentences.
    spoken: AsyncCache,
    turns: Semaphore,
    /// Has a receiver for each caller whose prompts are being made.
    callers: watch::Sender<()>,
    /// Held while a published text is rendered, so that a caller waits for one at most.
    background: tokio::sync::Mutex<()>,
    state: Mutex<State>,
    /// By language, those of the `fixed` sentences that others may be joined from.
    pieces: Mutex<BTreeMap<String, Pieces>>,
    rendered: AtomicU64,
}

#[derive(Debug, Default)]
struct State {
    rendering: BTreeMap<Utterance, Rendering>,
    late: u32,
    /// The voices whose latest sentence failed: a short text to try each again with, and the cause.
    failures: BTreeMap<String, (Utterance, String)>,
    /// Why some published prompts are not rendered.
    warm_failure: Option<String>,
}

impl Natural {
    pub(super) fn new(engine: Engine, fixed: AsyncCache, spoken: AsyncCache) -> Self {
        Self {
            turns: Semaphore::new(engine.limits().at_once),
            callers: watch::Sender::new(()),
            background: tokio::sync::Mutex::default(),
            engine,
            clips: ClipCache::new(),
            fixed,
            spoken,
            state: Mutex::default(),
            pieces: Mutex::default(),
            rendered: AtomicU64::new(0),
        }
    }

    /// Changes when published prompts have to be looked at again. `None` while the engine cannot be asked.
    #[must_use]
    pub fn epoch(&self) -> Option<String> {
        self.engine.epoch()
    }

    /// What is wrong with the engine, for the alarm. A speech process that is away is reported by its supervisor.
    #[must_use]
    pub fn failure(&self) -> Option<String> {
        self.epoch()?;
        if !self.engine.has_voices() {
            return Some("[speech.synthesizer] has a `url` but no `voices`".into());
        }
        let state = self.state();
        let of_voice =
            state.failures.iter().next().map(|(voice, (_, why))| format!("{why} (voice {voice})"));
        of_voice.or_else(|| state.warm_failure.clone())
    }

    /// How many sentences the engine has rendered.
    #[must_use]
    pub fn rendered(&self) -> u64 {
        self.rendered.load(Ordering::Relaxed)
    }

    /// No published text is begun until the result is dropped.
    pub(super) fn serve_caller(&self) -> watch::Receiver<()> {
        self.callers.subscribe()
    }

    /// The clip, if it comes before a caller has waited too long, or else why not. One who has nothing else to hear is `patient`.
    pub(super) async fn in_time(
        &self,
        rendering: Rendering,
        patient: bool,
    ) -> Result<Clip, &'static str> {
        let mut wait = self.engine.limits().wait;
        if patient {
            wait = wait.max(super::espeak::SPEAK_WITHIN_DEFAULT);
        } else if self.state().late >= LATE_MAX && rendering.borrow().is_none() {
            return Err("the engine has been late");
        }
        let Ok(result) = timeout(wait, finished(rendering)).await else {
            let mut state = self.state();
            state.late = state.late.saturating_add(1);
            return Err("the engine is late");
        };
        result.map_err(|_| "the engine failed")
    }

    /// Puts a published sentence on disk once no caller needs the engine. Returns its bytes, or 0 if it cannot be spoken.
    pub(super) async fn keep(
        self: &Arc<Self>,
        sentence: &Utterance,
    ) -> Result<usize, Arc<SpeakError>> {
        if let Some(clip) = self.fixed.load(sentence).await {
            return Ok(size_of_val(clip.pcm()));
        }
        match self.after_callers(sentence).await {
            Ok(clip) => {
                self.fixed.store(sentence, &clip).await;
                Ok(size_of_val(clip.pcm()))
            }
            Err(error) if is_about_the_text(&error) => Ok(0),
            Err(error) => Err(error),
        }
    }

    pub(super) fn pieces(&self) -> MutexGuard<'_, BTreeMap<String, Pieces>> {
        self.pieces.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Renders the sentences of published prompts that are not on disk, one at a time. Returns how many are still missing.
    pub(super) async fn warm(self: &Arc<Self>, sentences: &[Utterance]) -> usize {
        let (mut missing, mut failure) = (0, None);
        for (n, sentence) in sentences.iter().enumerate() {
            if self.fixed.load(sentence).await.is_some() {
                continue;
            }
            match self.after_callers(sentence).await {
                Ok(clip) => self.fixed.store(sentence, &clip).await,
                Err(error) => {
                    failure = Some(format!("{:?} is not rendered: {error}", sentence.text));
                    // If the engine is out of order, the others would fail too.
                    if !is_about_the_text(&error) {
                        missing += sentences.len() - n;
                        break;
                    }
                    missing += 1;
                }
            }
        }
        // Otherwise a voice that has recovered would count as failing until a caller needs a new sentence.
        if failure.is_none() {
            let probes: Vec<_> =
                self.state().failures.values().map(|(probe, _)| probe.clone()).collect();
            for probe in probes {
                let _recorded = self.wait_for(&probe).await;
            }
        }
        self.state().warm_failure = failure;
        missing
    }

    async fn after_callers(
        self: &Arc<Self>,
        sentence: &Utterance,
    ) -> Result<Clip, Arc<SpeakError>> {
        if let Some(clip) = self.cached(sentence).await {
            return Ok(clip);
        }
        let _only_one = self.background.lock().await;
        self.callers.closed().await;
        // A caller may have needed it meanwhile.
        match self.clips.get(sentence) {
            Some(clip) => Ok(clip),
            None => self.wait_for(sentence).await,
        }
    }

    pub(super) async fn cached(&self, sentence: &Utterance) -> Option<Clip> {
        if let Some(clip) = self.clips.get(sentence) {
            return Some(clip);
        }
        let clip = match self.fixed.load(sentence).await {
            Some(clip) => clip,
            None => self.spoken.load(sentence).await?,
        };
        self.clips.put(sentence, &clip);
        Some(clip)
    }

    async fn wait_for(self: &Arc<Self>, sentence: &Utterance) -> Result<Clip, Arc<SpeakError>> {
        finished(self.render(sentence, true).ok_or_else(stopped)?).await
    }

    /// Starts to render a sentence, unless that has begun. `None` if the engine is away or too many sentences wait. A fixed one
    /// always gets a place.
    pub(super) fn render(
        self: &Arc<Self>,
        sentence: &Utterance,
        is_fixed: bool,
    ) -> Option<Rendering> {
        self.engine.epoch()?;
        let mut state = self.state();
        if let Some(rendering) = state.rendering.get(sentence) {
            return Some(rendering.clone());
        }
        if state.rendering.len() >= self.engine.limits().waiting && !is_fixed {
            return None;
        }
        let (done, rendering) = watch::channel(None);
        state.rendering.insert(sentence.clone(), rendering.clone());
        let (this, sentence) = (Arc::clone(self), sentence.clone());
        tokio::spawn(async move {
            let result = this.ask_engine(&sentence).await;
            if let Ok(clip) = &result {
                this.clips.put(&sentence, clip);
            }
            this.state().rendering.remove(&sentence);
            done.send_replace(Some(result.clone()));
            if let (Ok(clip), false) = (result, is_fixed) {
                this.spoken.store(&sentence, &clip).await;
            }
        });
        Some(rendering)
    }

    async fn ask_engine(&self, sentence: &Utterance) -> Result<Clip, Arc<SpeakError>> {
        let began = Instant::now();
        let _turn = self.turns.acquire().await;
        let result = self.engine.speak(sentence).await;
        self.rendered.fetch_add(result.is_ok().into(), Ordering::Relaxed);
        let mut state = self.state();
        if began.elapsed() <= self.engine.limits().wait {
            state.late = 0;
        }
        let voice = &sentence.voice;
        match (&result, state.failures.remove(voice)) {
            (Err(error), before) => {
                let why = error.to_string();
                if before.is_none_or(|(_, before)| before != why) {
                    tracing::warn!(voice, why, "a natural voice fails; callers hear the fallback");
                }
                let probe = Utterance { text: "1".into(), ..sentence.clone() };
                state.failures.insert(voice.clone(), (probe, why));
            }
            (Ok(_), Some(_)) => tracing::info!(voice, "the natural voice works again"),
            (Ok(_), None) => (),
        }
        result.map_err(Arc::new)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

async fn finished(mut rendering: Rendering) -> Result<Clip, Arc<SpeakError>> {
    let result = rendering.wait_for(Option::is_some).await.ok().and_then(|result| result.clone());
    result.unwrap_or_else(|| Err(stopped()))
}

fn is_about_the_text(error: &SpeakError) -> bool {
    matches!(error, SpeakError::Refused { .. } | SpeakError::NoAudio { .. })
}

fn stopped() -> Arc<SpeakError> {
    Arc::new(super::engine::not_running())
}
