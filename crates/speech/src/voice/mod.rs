//! Speech synthesis with Kokoro, in English and Chinese.
//!
//! Synthesis takes about as long as the audio lasts. So it has one thread of the lowest priority and a short queue, and recognition
//! never waits for it. Read in this order: `route`, `kokoro`, `phonemes`, `english`, `mandarin`, `wav`.

mod english;
mod files;
mod kokoro;
mod mandarin;
mod phonemes;
mod route;
mod wav;

use std::path::Path;
use std::sync::mpsc::{self, TrySendError};
use std::time::Duration;

use anyhow::Context as _;

use tandem_speech_api::Status;
use tandem_speech_text::REVISION;
use tokio::sync::oneshot;

pub(crate) use self::files::FILES;
use self::kokoro::Kokoro;
pub(crate) use self::route::speech;

/// The installed voices. The first letter is the language (American English or Chinese), and the second the gender.
const VOICES: [&str; 4] = ["af_heart", "am_michael", "zf_xiaoxiao", "zm_yunyang"];

/// Texts that wait for the thread. A node sends one at a time. More are refused at once.
const WAITING_MAX: usize = 16;

/// The time for one request, including its wait in the queue.
const TIMEOUT: Duration = Duration::from_secs(600);

/// The lowest priority of setpriority(2), which on Linux applies to one thread.
const NICENESS: i32 = 19;

/// The queue of the thread that speaks. The thread ends when this is dropped.
#[derive(Debug)]
pub(crate) struct Voice {
    jobs: mpsc::SyncSender<Job>,
}

struct Job {
    text: String,
    voice: &'static str,
    speed: f32,
    reply: oneshot::Sender<Result<Vec<i16>, SpeakError>>,
}

/// Why a text was not spoken.
#[derive(Debug, thiserror::Error)]
enum SpeakError {
    #[error("{0}")]
    BadRequest(String),
    #[error("no voices are installed: run `tandem speech install`")]
    NotInstalled,
    #[error("{WAITING_MAX} texts are waiting to be spoken; try again later")]
    Busy,
    #[error("the text was not spoken within {} s", TIMEOUT.as_secs())]
    TimedOut,
    #[error("{0:#}")]
    Failed(#[from] anyhow::Error),
}

impl Voice {
    /// Starts the thread. The first text loads the model there, so that loading delays neither the start nor recognition.
    pub(crate) fn start(models: &Path) -> anyhow::Result<Self> {
        let models = models.to_owned();
        // With one thread, the model runs on its caller's and so has its priority.
        let load = move || {
            Kokoro::new(crate::runtime::open(&models, files::MODEL, 1)?, &models.join("kokoro"))
        };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let (jobs, queue) = mpsc::sync_channel::<Job>(WAITING_MAX);
        let work = move || {
            if let Err(error) = rustix::process::setpriority_process(None, NICENESS) {
                tracing::warn!(%error, "synthesis keeps its priority, and may delay recognition");
            }
            let mut loaded = None;
            for job in queue {
                let spoken = match loaded.take().map_or_else(&load, Ok) {
                    Ok(kokoro) => runtime.block_on(loaded.insert(kokoro).speak(&job)),
                    Err(error) => Err(error.into()),
                };
                let _nobody_waits = job.reply.send(spoken);
            }
        };
        std::thread::Builder::new()
            .name("voice".into())
            .spawn(work)
            .context("no thread for synthesis")?;
        Ok(Self { jobs })
    }

    /// Adds the model and its voices to a status.
    pub(crate) fn describe(status: &mut Status) {
        status.voice_model = Some(Self::model());
        status.voices = VOICES.map(str::to_owned).into();
    }

    /// The name under which nodes cache its speech. The last number counts changes to the phonemes and the pauses.
    fn model() -> String {
        format!("kokoro-82m-v1.0-q8.{REVISION}.1")
    }

    async fn speak(
        &self,
        text: String,
        voice: &'static str,
        speed: f32,
    ) -> Result<Vec<i16>, SpeakError> {
        let ended = || anyhow::anyhow!("the thread that speaks has ended");
        let (reply, spoken) = oneshot::channel();
        self.jobs.try_send(Job { text, voice, speed, reply }).map_err(|error| match error {
            TrySendError::Full(_) => SpeakError::Busy,
            TrySendError::Disconnected(_) => ended().into(),
        })?;
        let spoken = tokio::time::timeout(TIMEOUT, spoken).await;
        spoken.map_err(|_| SpeakError::TimedOut)?.map_err(|_| ended())?
    }
}
