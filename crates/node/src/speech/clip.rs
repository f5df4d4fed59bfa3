//! Recognises a short recording as a flow's turn would hear it, for the designer's test call.

use std::time::Duration;

use tandem_audio::speech::Process;
use tandem_host::speech::ClipError;
use tandem_speech_api::{Event, Heard, Listen, SAMPLE_RATE};
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::listening::AudioStream;

/// The process stays silent about audio without a voice. It finds a voice long before this time is over.
const VOICE_WITHIN: Duration = Duration::from_secs(3);

/// The process has its own deadline for an utterance. This one is for a process that hangs.
const RESULT_WITHIN: Duration = Duration::from_secs(30);

/// The first utterance in 8 kHz audio of less than four minutes, if it has one.
///
/// # Errors
/// There is no speech process, or it fails or is overloaded.
pub async fn recognize(
    process: &Process,
    listen: Listen,
    pcm: &[i16],
) -> Result<Option<Heard>, ClipError> {
    // The recording's length bounds the number of events.
    let (sender, mut events) = mpsc::unbounded_channel();
    let stream = AudioStream::listen(process, listen, move |event| drop(sender.send(event)));
    let stream = stream.ok_or(ClipError::NoProcess)?;
    // The stream adds the silence that ends the last utterance.
    pcm.chunks(SAMPLE_RATE as usize).for_each(|second| stream.send(second));
    let mut is_speaking = false;
    loop {
        let within = if is_speaking { RESULT_WITHIN } else { VOICE_WITHIN };
        match timeout(within, events.recv()).await.ok().flatten() {
            Some(Event::Started | Event::Continues) => is_speaking = true,
            Some(Event::Nothing) => is_speaking = false,
            Some(Event::Heard(heard)) => return Ok(Some(heard)),
            Some(Event::Skipped { reason, .. } | Event::Refused { reason }) => {
                return Err(ClipError::Failed(reason));
            }
            None if is_speaking => {
                return Err(ClipError::Failed("the speech process does not answer".into()));
            }
            None => return Ok(None),
        }
    }
}
