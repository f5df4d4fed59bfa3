//! Runs recognition on a fixed number of threads, the most urgent job first.
//!
//! When no thread is free, a new job interrupts a less urgent one, which starts again later. A job whose caller stops waiting is
//! removed or interrupted. So callers limit the queue: a stream has few utterances open, and each has a deadline.
//!
//! A second pass improves an answer that already exists. It gives way to all other work, and begins only if it should end in time.

mod pace;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context as _, anyhow, ensure};
use ort::session::RunOptions;
use tokio::sync::oneshot;

use self::pace::Pace;

/// The most urgent comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Priority {
    Turn,
    Transcript,
    File,
    SecondTurn,
    SecondTranscript,
}

/// When a second pass is of use.
#[derive(Clone, Copy)]
pub(crate) struct InTime {
    /// The last moment at which a thread may come free.
    pub(crate) start_by: Instant,
    pub(crate) end_by: Instant,
}

/// Makes the work of one thread fail.
pub(crate) trait Switch: Send + Sync + Sized + 'static {
    fn new() -> anyhow::Result<Self>;
    fn set(&self, stops: bool) -> anyhow::Result<()>;
}

impl Switch for RunOptions {
    fn new() -> anyhow::Result<Self> {
        Ok(Self::new()?)
    }

    fn set(&self, stops: bool) -> anyhow::Result<()> {
        Ok(if stops { self.terminate() } else { self.unterminate() }?)
    }
}

/// Orders the jobs: by priority, then by arrival.
type Place = (Priority, u64);
/// Takes the thread's own models. It must fail soon after the switch is set.
type Work<M, T, S> = Box<dyn Fn(&mut M, &S) -> anyhow::Result<T> + Send>;

struct Job<M, T, S> {
    work: Work<M, T, S>,
    result: oneshot::Sender<anyhow::Result<T>>,
    second: Option<Second>,
}

#[derive(Clone, Copy)]
struct Second {
    /// How long the first pass took.
    first: Duration,
    start_by: Instant,
}

struct Running<S> {
    switch: Arc<S>,
    interrupted: bool,
}

impl<S: Switch> Running<S> {
    fn interrupt(&mut self) {
        self.interrupted = self.switch.set(true).is_ok();
    }
}

struct Jobs<M, T, S> {
    arrived: u64,
    waiting: BTreeMap<Place, Job<M, T, S>>,
    running: BTreeMap<Place, Running<S>>,
    pace: Pace,
}

pub(crate) struct Scheduler<M, T, S = RunOptions> {
    threads: usize,
    jobs: Mutex<Jobs<M, T, S>>,
    arrival: Condvar,
}

impl<M: Send + 'static, T: Send + 'static, S: Switch> Scheduler<M, T, S> {
    /// Starts a thread for each of `models`. They live as long as the process.
    pub(crate) fn start(models: Vec<M>) -> anyhow::Result<Arc<Self>> {
        let (waiting, running) = (BTreeMap::new(), BTreeMap::new());
        let jobs = Mutex::new(Jobs { arrived: 0, waiting, running, pace: Pace::default() });
        let scheduler = Arc::new(Self { threads: models.len(), jobs, arrival: Condvar::new() });
        for mut models in models {
            let (scheduler, switch) = (Arc::clone(&scheduler), Arc::new(S::new()?));
            std::thread::Builder::new().name("recognition".to_owned()).spawn(move || {
                loop {
                    scheduler.run_next(&mut models, &switch);
                }
            })?;
        }
        Ok(scheduler)
    }

    pub(crate) async fn run(&self, priority: Priority, work: Work<M, T, S>) -> anyhow::Result<T> {
        let mut ticket = self.add(priority, work, None);
        (&mut ticket.receiver).await.context("the job was lost")?
    }

    /// Runs the second pass of a job that took `first`. It fails as soon as it cannot be expected to end in time.
    pub(crate) async fn run_second(
        &self,
        priority: Priority,
        first: Duration,
        in_time: InTime,
        work: Work<M, T, S>,
    ) -> anyhow::Result<T> {
        let now = Instant::now();
        let expected = self.lock().pace.expected(first, now);
        ensure!(now + expected < in_time.end_by, "it would take {expected:?}, which is too long");
        let start_by = in_time.start_by.min(now + (in_time.end_by - (now + expected)));
        let mut ticket = self.add(priority, work, Some(Second { first, start_by }));
        let result = tokio::time::timeout_at(start_by.into(), &mut ticket.receiver).await;
        let result = if let Ok(result) = result {
            result
        } else {
            ensure!(!self.lock().waiting.contains_key(&ticket.place), "no thread is free");
            (&mut ticket.receiver).await
        };
        result.context("the job was lost")?
    }

    fn add(
        &self,
        priority: Priority,
        work: Work<M, T, S>,
        second: Option<Second>,
    ) -> Ticket<'_, M, T, S> {
        let (result, receiver) = oneshot::channel();
        let mut jobs = self.lock();
        jobs.arrived += 1;
        let place = (priority, jobs.arrived);
        jobs.waiting.insert(place, Job { work, result, second });
        let ahead = jobs.waiting.range(..place).count();
        let busy: Vec<_> = jobs.running.iter_mut().filter(|(_, job)| !job.interrupted).collect();
        if busy.len() + ahead >= self.threads
            && let Some((_, least)) = busy.into_iter().rfind(|(other, _)| other.0 > priority)
        {
            least.interrupt();
        }
        self.arrival.notify_one();
        Ticket { scheduler: self, place, receiver }
    }

    fn run_next(&self, models: &mut M, switch: &Arc<S>) {
        let jobs = self.arrival.wait_while(self.lock(), |jobs| jobs.waiting.is_empty());
        let mut jobs = jobs.unwrap_or_else(PoisonError::into_inner);
        let (place, job) = jobs.waiting.pop_first().expect("the wait ended");
        let _the_job_reports_it = switch.set(false);
        jobs.running.insert(place, Running { switch: Arc::clone(switch), interrupted: false });
        drop(jobs);

        let began = Instant::now();
        let result = catch_unwind(AssertUnwindSafe(|| (job.work)(models, switch)))
            .unwrap_or_else(|_| Err(anyhow!("recognition panicked")));

        let (mut jobs, now) = (self.lock(), Instant::now());
        if let Some(second) = job.second {
            jobs.pace.note(second.first, now - began, result.is_ok(), now);
        }
        let interrupted = jobs.running.remove(&place).is_some_and(|job| job.interrupted);
        let is_wanted =
            !job.result.is_closed() && job.second.is_none_or(|second| now < second.start_by);
        if interrupted && result.is_err() && is_wanted {
            jobs.waiting.insert(place, job);
        } else {
            let _nobody_waits = job.result.send(result);
        }
    }
}

impl<M, T, S> Scheduler<M, T, S> {
    fn lock(&self) -> MutexGuard<'_, Jobs<M, T, S>> {
        self.jobs.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Withdraws a job when its caller stops waiting.
struct Ticket<'a, M, T, S: Switch> {
    scheduler: &'a Scheduler<M, T, S>,
    place: Place,
    receiver: oneshot::Receiver<anyhow::Result<T>>,
}

impl<M, T, S: Switch> Drop for Ticket<'_, M, T, S> {
    fn drop(&mut self) {
        self.receiver.close();
        let mut jobs = self.scheduler.lock();
        jobs.waiting.remove(&self.place);
        if let Some(running) = jobs.running.get_mut(&self.place) {
            running.interrupt();
        }
    }
}
