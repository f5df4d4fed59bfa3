//! Reads and writes the files of prompts on threads of their own, of which there are few.
//!
//! Owns the bounds: a disk or a network file system that hangs keeps the threads that wait for it, and
//! tokio's pool serves others, too. Knows nothing of what is in a file.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::Semaphore;

/// Files that are read at a time. A prompt is read once and then kept in memory.
const AT_ONCE_MAX: usize = 64;

/// How long a caller hears nothing for a file. After that the flow goes on without the prompt.
const WITHIN: Duration = Duration::from_secs(3);

/// See the file.
#[derive(Clone, Debug)]
pub(super) struct Files {
    places: Arc<Semaphore>,
    /// What is being read, and since when.
    under_way: Arc<Mutex<BTreeMap<PathBuf, Instant>>>,
}

impl Default for Files {
    fn default() -> Self {
        Self { places: Arc::new(Semaphore::new(AT_ONCE_MAX)), under_way: Arc::default() }
    }
}

impl Files {
    /// Does something with a file. One for which somebody has waited in vain is an error at once, as long
    /// as the system has not given an answer.
    pub(super) async fn with<T: Send + 'static>(
        &self,
        path: &Path,
        work: impl FnOnce() -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let hangs = || io::Error::new(io::ErrorKind::TimedOut, "the file system does not answer");
        if self.hangs(path) {
            return Err(hangs());
        }
        // Taken before the timeout begins, so that the file counts as hanging when it ends.
        let asked = Instant::now();
        let working = async {
            let place = Arc::clone(&self.places).acquire_owned().await.map_err(io::Error::other)?;
            let ends = Ends { under_way: Arc::clone(&self.under_way), path: path.to_owned() };
            locked(&self.under_way).entry(path.to_owned()).or_insert(asked);
            let done = tokio::task::spawn_blocking(move || {
                let _until_then = (place, ends);
                work()
            });
            done.await.map_err(io::Error::other)?
        };
        tokio::time::timeout(WITHIN, working).await.unwrap_or_else(|_| Err(hangs()))
    }

    fn hangs(&self, path: &Path) -> bool {
        locked(&self.under_way).get(path).is_some_and(|since| since.elapsed() >= WITHIN)
    }
}

/// The system has answered.
struct Ends {
    under_way: Arc<Mutex<BTreeMap<PathBuf, Instant>>>,
    path: PathBuf,
}

impl Drop for Ends {
    fn drop(&mut self) {
        locked(&self.under_way).remove(&self.path);
    }
}

fn locked<T>(of: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    of.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[tokio::test]
    async fn a_file_that_hangs_is_waited_for_once_and_others_are_read() {
        let files = Files::default();
        let (release, held) = std::sync::mpsc::channel::<()>();
        let path = Path::new("hangs.wav");
        let waits = move || held.recv().map_err(io::Error::other);
        let began = Instant::now();
        assert!(files.with(path, waits).await.is_err());
        assert!(began.elapsed() >= WITHIN);
        assert_eq!(files.with(Path::new("other.wav"), || Ok(7)).await.unwrap(), 7);
        assert!(files.with(path, || Ok(())).now_or_never().expect("it does not wait").is_err());
        release.send(()).unwrap();
        while files.hangs(path) {
            tokio::task::yield_now().await;
        }
        assert!(files.with(path, || Ok(())).await.is_ok());
    }
}
