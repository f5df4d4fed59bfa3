//! Runs recognition on a fixed number of threads, the most urgent job first.
//!
//! When no thread is free, a new job interrupts a less urgent one, which starts again later. A job whose caller stops waiting is
//! removed or interrupted. So callers limit the queue: a stream has few utterances open, and each has a deadline.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};

use anyhow::{Context as _, anyhow};
use ort::session::RunOptions;
use tokio::sync::oneshot;

/// The most urgent comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Priority {
    Turn,
    Transcript,
    File,
}

/// Orders the jobs: by priority, then by arrival.
type Place = (Priority, u64);
/// Takes the thread's own models. It must fail soon after the options are told to terminate.
type Work<M, T> = Box<dyn Fn(&mut M, &RunOptions) -> anyhow::Result<T> + Send>;

struct Job<M, T> {
    work: Work<M, T>,
    result: oneshot::Sender<anyhow::Result<T>>,
}

struct Running {
    options: Arc<RunOptions>,
    interrupted: bool,
}

impl Running {
    fn interrupt(&mut self) {
        self.interrupted = self.options.terminate().is_ok();
    }
}

struct Jobs<M, T> {
    arrived: u64,
    waiting: BTreeMap<Place, Job<M, T>>,
    running: BTreeMap<Place, Running>,
}

pub(crate) struct Scheduler<M, T> {
    threads: usize,
    jobs: Mutex<Jobs<M, T>>,
    arrival: Condvar,
}

impl<M: Send + 'static, T: Send + 'static> Scheduler<M, T> {
    /// Starts a thread for each of `models`. They live as long as the process.
    pub(crate) fn start(models: Vec<M>) -> anyhow::Result<Arc<Self>> {
        let jobs =
            Mutex::new(Jobs { arrived: 0, waiting: BTreeMap::new(), running: BTreeMap::new() });
        let scheduler = Arc::new(Self { threads: models.len(), jobs, arrival: Condvar::new() });
        for mut models in models {
            let (scheduler, options) = (Arc::clone(&scheduler), Arc::new(RunOptions::new()?));
            std::thread::Builder::new().name("recognition".to_owned()).spawn(move || {
                loop {
                    scheduler.run_next(&mut models, &options);
                }
            })?;
        }
        Ok(scheduler)
    }

    pub(crate) async fn run(&self, priority: Priority, work: Work<M, T>) -> anyhow::Result<T> {
        let (result, receiver) = oneshot::channel();
        let place = self.add(priority, Job { work, result });
        let mut ticket = Ticket { scheduler: self, place, receiver };
        (&mut ticket.receiver).await.context("the job was lost")?
    }

    fn add(&self, priority: Priority, job: Job<M, T>) -> Place {
        let mut jobs = self.lock();
        jobs.arrived += 1;
        let place = (priority, jobs.arrived);
        jobs.waiting.insert(place, job);
        let ahead = jobs.waiting.range(..place).count();
        let busy: Vec<_> = jobs.running.iter_mut().filter(|(_, job)| !job.interrupted).collect();
        if busy.len() + ahead >= self.threads
            && let Some((_, least)) = busy.into_iter().rfind(|(other, _)| other.0 > priority)
        {
            least.interrupt();
        }
        self.arrival.notify_one();
        place
    }

    fn run_next(&self, models: &mut M, options: &Arc<RunOptions>) {
        let jobs = self.arrival.wait_while(self.lock(), |jobs| jobs.waiting.is_empty());
        let mut jobs = jobs.unwrap_or_else(PoisonError::into_inner);
        let (place, job) = jobs.waiting.pop_first().expect("the wait ended");
        let _the_job_reports_it = options.unterminate();
        jobs.running.insert(place, Running { options: Arc::clone(options), interrupted: false });
        drop(jobs);

        let result = catch_unwind(AssertUnwindSafe(|| (job.work)(models, options)))
            .unwrap_or_else(|_| Err(anyhow!("recognition panicked")));

        let mut jobs = self.lock();
        let interrupted = jobs.running.remove(&place).is_some_and(|job| job.interrupted);
        if interrupted && result.is_err() && !job.result.is_closed() {
            jobs.waiting.insert(place, job);
        } else {
            let _nobody_waits = job.result.send(result);
        }
    }
}

impl<M, T> Scheduler<M, T> {
    fn lock(&self) -> MutexGuard<'_, Jobs<M, T>> {
        self.jobs.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Withdraws a job when its caller stops waiting.
struct Ticket<'a, M, T> {
    scheduler: &'a Scheduler<M, T>,
    place: Place,
    receiver: oneshot::Receiver<anyhow::Result<T>>,
}

impl<M, T> Drop for Ticket<'_, M, T> {
    fn drop(&mut self) {
        self.receiver.close();
        let mut jobs = self.scheduler.lock();
        jobs.waiting.remove(&self.place);
        if let Some(running) = jobs.running.get_mut(&self.place) {
            running.interrupt();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use tokio::sync::mpsc;

    use super::*;
    use crate::install::Installed;
    use crate::whisper::{Vocabulary, Whisper};

    #[tokio::test]
    async fn a_turn_interrupts_a_file_and_the_file_starts_again() {
        let models = std::env::var_os("TANDEM_SPEECH_MODELS");
        let models = std::path::PathBuf::from(
            models.expect("TANDEM_SPEECH_MODELS is not set: run `make speech-models`"),
        );
        let size = Installed::read(&models).unwrap().live.unwrap();
        let vocabulary = Arc::new(Vocabulary::read(&models).unwrap());
        let scheduler = Scheduler::start(vec![Whisper::load(&models, size, &vocabulary).unwrap()]);
        let scheduler = scheduler.unwrap();
        let ((began, mut beginnings), turn_ran) = (mpsc::channel(2), Arc::<AtomicBool>::default());
        let may_end = Arc::clone(&turn_ran);
        let file = move |model: &mut Whisper, run: &RunOptions| {
            began.try_send(())?;
            while !may_end.load(Ordering::SeqCst) {
                model.encode(&[], 1.0, run)?;
            }
            Ok("file")
        };
        let turn = move |model: &mut Whisper, run: &RunOptions| {
            model.encode(&[], 1.0, run)?;
            turn_ran.store(true, Ordering::SeqCst);
            Ok("turn")
        };
        let (file, turn) = tokio::join!(scheduler.run(Priority::File, Box::new(file)), async {
            beginnings.recv().await;
            scheduler.run(Priority::Turn, Box::new(turn)).await
        });
        assert_eq!((file.unwrap(), turn.unwrap(), beginnings.len()), ("file", "turn", 1));
    }
}
