//! Cuts a recording into windows that one request can carry, and joins what is recognised in them.
//!
//! Windows overlap. So no utterance is cut, and a card number that spans a boundary is seen whole and masked.
//! Codes are masked after the join, because one channel has the question and the other the answer.

use tandem_speech_text::heard::codes::CodeMasker;

/// The part of a window whose utterances are kept.
const STEP_MS: i64 = 300_000;

/// What is heard before and after that part.
const MARGIN_MS: i64 = 30_000;

/// The longest recording. The rest is not transcribed again.
const LENGTH_MS_MAX: i64 = 4 * 3_600_000;

/// The size of all lines, which must fit into one command. A step that would exceed it is left out, with all later ones.
const BYTES_MAX: usize = 400_000;

/// What a line takes besides its text.
const LINE_BYTES: usize = 100;

/// A stretch of one channel, in milliseconds from the start of the recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Window {
    pub(crate) channel: u8,
    pub(crate) from_ms: i64,
    pub(crate) to_ms: i64,
}

/// What somebody said. Its times count from the start of the recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Utterance {
    pub(crate) channel: u8,
    pub(crate) from_ms: i64,
    pub(crate) to_ms: i64,
    pub(crate) text: String,
}

#[derive(Debug, Default)]
pub(crate) struct Heard {
    pub(crate) utterances: Vec<Utterance>,
    /// Where a limit was reached, and which.
    pub(crate) cut: Option<(i64, String)>,
}

pub(crate) async fn transcribe<F: Future<Output = anyhow::Result<Vec<Utterance>>>>(
    length_ms: i64,
    recognize: impl Fn(Window) -> F,
) -> anyhow::Result<Heard> {
    let (mut heard, mut bytes) = (Heard::default(), 0);
    // Two windows may place an utterance slightly differently, so each channel goes on where its last one ended.
    let mut kept_until = [0; 2];
    for start in (0..length_ms).step_by(STEP_MS as usize) {
        if start >= LENGTH_MS_MAX {
            let hours = LENGTH_MS_MAX / 3_600_000;
            heard.cut = Some((start, format!("the second pass ends after {hours} hours")));
            break;
        }
        let (end, mut step) = (start + STEP_MS, Vec::new());
        for (channel, until) in (0..2).zip(&mut kept_until) {
            let (from_ms, to_ms) = ((start - MARGIN_MS).max(0), (end + MARGIN_MS).min(length_ms));
            // What lies far back in the margin was the last window's to find, with its context.
            *until = (start - MARGIN_MS / 10).max(*until);
            for utterance in recognize(Window { channel, from_ms, to_ms }).await? {
                if utterance.from_ms < end && utterance.from_ms.midpoint(utterance.to_ms) >= *until
                {
                    *until = utterance.to_ms;
                    step.push(utterance);
                }
            }
        }
        bytes += step.iter().map(|utterance| utterance.text.len() + LINE_BYTES).sum::<usize>();
        if bytes > BYTES_MAX {
            let size = BYTES_MAX / 1_000;
            heard.cut = Some((start, format!("the second pass ends after {size} kB of text")));
            break;
        }
        heard.utterances.append(&mut step);
    }
    heard.utterances.sort_by_key(|utterance| utterance.from_ms);
    let mut codes = CodeMasker::default();
    for Utterance { from_ms, to_ms, text, .. } in &mut heard.utterances {
        *text = codes.mask(text, from_ms.cast_unsigned(), to_ms.cast_unsigned());
    }
    Ok(heard)
}
