//! The order of jobs, and when a second pass runs.

use std::sync::atomic::{AtomicBool, Ordering};

use tokio::sync::mpsc;

use super::*;
use crate::install::Installed;
use crate::whisper::{Vocabulary, Whisper, Window};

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
            model.encode(&[], Window::Seconds(1.0), run)?;
        }
        Ok("file")
    };
    let turn = move |model: &mut Whisper, run: &RunOptions| {
        model.encode(&[], Window::Seconds(1.0), run)?;
        turn_ran.store(true, Ordering::SeqCst);
        Ok("turn")
    };
    let (file, turn) = tokio::join!(scheduler.run(Priority::File, Box::new(file)), async {
        beginnings.recv().await;
        scheduler.run(Priority::Turn, Box::new(turn)).await
    });
    assert_eq!((file.unwrap(), turn.unwrap(), beginnings.len()), ("file", "turn", 1));
}

const LONG: Duration = Duration::from_hours(1);
const FIRST: Duration = Duration::from_millis(1);

#[derive(Default)]
struct Flag(Mutex<bool>, Condvar);

impl Switch for Flag {
    fn new() -> anyhow::Result<Self> {
        Ok(Self::default())
    }

    fn set(&self, stops: bool) -> anyhow::Result<()> {
        *self.0.lock().unwrap() = stops;
        self.1.notify_all();
        Ok(())
    }
}

type Plain = Scheduler<(), &'static str, Flag>;
type PlainWork = Work<(), &'static str, Flag>;

fn quick(name: &'static str) -> PlainWork {
    Box::new(move |(), _| Ok(name))
}

/// Work that says when it has begun, and lasts until it is interrupted. It succeeds if it is started again.
fn slow() -> (PlainWork, mpsc::Receiver<()>) {
    let ((began, beginning), was_tried) = (mpsc::channel(1), AtomicBool::new(false));
    let work = move |(): &mut (), flag: &Flag| {
        if was_tried.swap(true, Ordering::SeqCst) {
            return Ok("again");
        }
        began.try_send(())?;
        drop(flag.1.wait_while(flag.0.lock().unwrap(), |stops| !*stops));
        Err(anyhow!("interrupted"))
    };
    (Box::new(work), beginning)
}

fn within(start: Duration, end: Duration) -> InTime {
    InTime { start_by: Instant::now() + start, end_by: Instant::now() + end }
}

#[tokio::test]
async fn a_second_pass_runs_only_if_recent_runs_say_that_it_ends_in_time() {
    let scheduler = Plain::start(vec![()]).unwrap();
    let second = async |first| {
        let work = quick("second");
        scheduler.run_second(Priority::SecondTurn, first, within(LONG, LONG), work).await.ok()
    };
    assert_eq!(second(LONG / 2).await, None);
    for _ in 0..2 {
        assert_eq!(second(LONG / 4).await, Some("second"));
    }
    assert_eq!(second(LONG / 2).await, Some("second"));
}

#[tokio::test]
async fn a_second_pass_gives_way_to_all_other_work() {
    use Priority::{File, SecondTranscript, SecondTurn, Transcript, Turn};
    let scheduler = Plain::start(vec![()]).unwrap();
    for (own, other) in [
        (SecondTurn, Turn),
        (SecondTurn, Transcript),
        (SecondTurn, File),
        (SecondTranscript, SecondTurn),
    ] {
        let (work, mut beginning) = slow();
        let second = scheduler.run_second(own, FIRST, within(LONG, LONG), work);
        let (second, other) = tokio::join!(second, async {
            beginning.recv().await;
            scheduler.run(other, quick("other")).await
        });
        assert_eq!((second.unwrap(), other.unwrap()), ("again", "other"));
    }
}

#[tokio::test]
async fn an_interrupted_second_pass_does_not_start_again_too_late() {
    let (scheduler, (work, mut beginning)) = (Plain::start(vec![()]).unwrap(), slow());
    let late = Second { first: FIRST, start_by: Instant::now() };
    let mut ticket = scheduler.add(Priority::SecondTurn, work, Some(late));
    beginning.recv().await;
    assert_eq!(scheduler.run(Priority::Turn, quick("turn")).await.unwrap(), "turn");
    assert_eq!((&mut ticket.receiver).await.unwrap().unwrap_err().to_string(), "interrupted");
}

#[tokio::test]
async fn a_second_pass_needs_a_free_thread() {
    for (threads, wait, result) in
        [(1, Duration::ZERO, Err("no thread is free")), (2, LONG, Ok("second"))]
    {
        let (scheduler, (work, mut beginning)) = (Plain::start(vec![(); threads]).unwrap(), slow());
        let file = scheduler.add(Priority::File, work, None);
        beginning.recv().await;
        let second =
            scheduler.run_second(Priority::SecondTurn, FIRST, within(wait, LONG), quick("second"));
        assert_eq!(second.await.map_err(|error| error.to_string()), result.map_err(String::from));
        assert!(!scheduler.lock().running[&file.place].interrupted);
    }
}
