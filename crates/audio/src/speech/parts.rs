//! A prompt in the natural voice, as a list of parts: whole sentences, published pieces, and what is rendered while the caller listens.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use tandem_media::clip::Clip;
use tandem_speech_text::pieces::Syllables;
use tandem_speech_text::{Language, sentences, with_line_stops};
use tokio::time::timeout;

use super::Natural;
use super::async_cache::Utterance;
use super::natural::Rendering;

/// Samples between two pieces: 80 ms, and 300 ms at punctuation.
const GAPS: [usize; 2] = [640, 2_400];

/// Quieter samples at the ends of a piece are silence.
const SILENCE_MAX: u16 = 100;

/// When a part takes longer, the caller begins to hear what comes before it. An engine that is out of order fails sooner.
const BEGIN_AFTER: Duration = Duration::from_millis(200);

/// Is offered all clips so far whenever the next one takes time, and says whether they are played. Those that are stay in the result.
pub type Early<'a> = &'a (dyn Fn(Vec<Clip>) -> bool + Sync);

/// The parts of a prompt.
pub(super) struct Parts<'a> {
    natural: &'a Arc<Natural>,
    whole: Utterance,
    parts: Vec<Part>,
}

struct Part {
    what: Utterance,
    clip: Option<Clip>,
    rendering: Option<Rendering>,
    /// The samples of silence after a piece. A whole sentence keeps its own.
    gap: Option<usize>,
}

impl<'a> Parts<'a> {
    /// Finds what is ready. A quick engine is asked for all the rest at once.
    pub(super) async fn of(natural: &'a Arc<Natural>, whole: Utterance) -> Self {
        if let Some(clip) = natural.clips.get(&whole) {
            let part = Part { what: whole.clone(), clip: Some(clip), rendering: None, gap: None };
            return Self { natural, whole, parts: vec![part] };
        }
        let mut parts = Vec::new();
        for sentence in
            join_all(split(&whole).into_iter().map(|it| Part::of(natural, it, None))).await
        {
            if sentence.clip.is_some() {
                parts.push(sentence);
            } else if natural.engine.limits().is_quick {
                parts.push(Part { rendering: natural.render(&sentence.what, false), ..sentence });
            } else {
                parts.extend(
                    divided(natural, &sentence.what, Syllables::Avoid)
                        .await
                        .unwrap_or_else(|| vec![sentence]),
                );
            }
        }
        Self { natural, whole, parts }
    }

    /// The language of the prompt.
    pub(super) fn language(&self) -> &str {
        &self.whole.language
    }

    /// Adds the prompt to `clips`, or says why the natural voice does not have all of it.
    ///
    /// A slow engine is asked for one part after the other, so callers take turns, and one who hangs up leaves no work behind.
    pub(super) async fn speak(
        self,
        patient: bool,
        clips: &mut Vec<Clip>,
        early: Early<'_>,
    ) -> Result<(), &'static str> {
        let Self { natural, whole, parts } = self;
        if let [Part { clip: Some(clip), gap: None, .. }] = parts.as_slice() {
            clips.push(clip.clone());
            return Ok(());
        }
        let is_fixed = parts.iter().all(|part| part.clip.is_some() && part.gap.is_none());
        let mut samples = Vec::new();
        for part in parts {
            if let Some(clip) = &part.clip {
                append(&mut samples, clip, part.gap);
                continue;
            }
            let mut coming = pin!(part.rendered(natural, patient));
            let more = if let Ok(more) = timeout(BEGIN_AFTER, &mut coming).await {
                more
            } else {
                let so_far: Vec<_> =
                    clips.iter().cloned().chain(Clip::from_pcm(&samples)).collect();
                if !so_far.is_empty() && early(so_far.clone()) {
                    (*clips, samples) = (so_far, Vec::new());
                }
                coming.await
            };
            samples.extend(more?);
        }
        let clip = Clip::from_pcm(&samples).map_err(|_| "the text has no words, or is too long")?;
        // A clip keeps its encoded frames, so later calls should share it.
        if is_fixed {
            natural.clips.put(&whole, &clip);
        }
        clips.push(clip);
        Ok(())
    }
}

impl Part {
    async fn of(natural: &Natural, what: Utterance, gap: Option<usize>) -> Self {
        Self { clip: natural.cached(&what).await, what, rendering: None, gap }
    }

    /// Its samples from the engine, or else from published pieces.
    async fn rendered(
        self,
        natural: &Arc<Natural>,
        patient: bool,
    ) -> Result<Vec<i16>, &'static str> {
        let mut samples = Vec::new();
        // It may stand twice in the prompts.
        let rendered = match natural.clips.get(&self.what) {
            Some(clip) => Ok(clip),
            None => match self.rendering.or_else(|| natural.render(&self.what, false)) {
                Some(rendering) => natural.in_time(rendering, patient).await,
                None => Err("the engine is away or busy"),
            },
        };
        match rendered {
            Ok(clip) => append(&mut samples, &clip, self.gap),
            Err(why) => {
                for piece in divided(natural, &self.what, Syllables::Join).await.ok_or(why)? {
                    append(&mut samples, &piece.clip.ok_or(why)?, piece.gap);
                }
            }
        }
        Ok(samples)
    }
}

/// The parts of a sentence, unless it is best rendered whole.
async fn divided(
    natural: &Natural,
    sentence: &Utterance,
    syllables: Syllables,
) -> Option<Vec<Part>> {
    let language = Language::of_tag(&sentence.language)?;
    let parts = natural.pieces().entry(sentence.language.clone()).or_default().divide(
        &sentence.text,
        language,
        syllables,
    );
    if parts.iter().all(|part| part.text == sentence.text) && parts.len() < 2 {
        return None;
    }
    let mut found = Vec::new();
    for part in parts {
        let what = Utterance { text: part.text, ..sentence.clone() };
        found.push(Part::of(natural, what, Some(GAPS[usize::from(part.pauses)])).await);
    }
    Some(found)
}

fn append(samples: &mut Vec<i16>, clip: &Clip, gap: Option<usize>) {
    let pcm = clip.pcm();
    let Some(gap) = gap else { return samples.extend_from_slice(pcm) };
    let is_sound = |sample: &i16| sample.unsigned_abs() > SILENCE_MAX;
    if let (Some(first), Some(last)) =
        (pcm.iter().position(is_sound), pcm.iter().rposition(is_sound))
    {
        samples.extend_from_slice(&pcm[first..=last]);
    }
    samples.resize(samples.len() + gap, 0);
}

/// The sentences of a text, which are rendered and cached one by one.
pub(super) fn split(whole: &Utterance) -> Vec<Utterance> {
    let text = with_line_stops(&whole.text);
    sentences(&text)
        .into_iter()
        .map(|text| Utterance { text: text.to_owned(), ..whole.clone() })
        .collect()
}
