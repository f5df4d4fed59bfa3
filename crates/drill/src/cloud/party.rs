//! A caller or an agent of the cloud drill: a thread in its own network, and what it has seen so far.

use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use crate::audio::Ear;
use crate::machines::Home;

/// The pause between two looks at a party's sockets.
pub(super) const TURN: Duration = Duration::from_millis(10);

/// The length of one frame of audio.
pub(super) const FRAME: Duration = Duration::from_millis(20);

/// What a party and the drill tell each other.
#[derive(Debug, Default)]
pub(super) struct State {
    pub(super) ear: Ear,
    /// An agent's phone can be called.
    pub(super) is_registered: bool,
    /// A caller's call has ended.
    pub(super) is_over: bool,
    /// The first thing that went wrong.
    pub(super) failure: Option<String>,
    /// Tells a caller to hang up.
    pub(super) hangs_up: bool,
    /// Tells the thread to end.
    pub(super) stops: bool,
}

/// The state, for both sides.
#[derive(Clone, Debug, Default)]
pub(super) struct Shared(Arc<Mutex<State>>);

impl Shared {
    pub(super) fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// See the file. The thread ends when this is dropped.
#[derive(Debug)]
pub(super) struct Party {
    /// A caller's number, or an agent's id.
    pub(super) name: String,
    /// What its frames are marked with.
    pub(super) voice: u16,
    pub(super) state: Shared,
}

impl Party {
    /// Runs `work` at `place`, with the address that it has there.
    pub(super) fn start(
        (name, voice): (String, u16),
        place: Home,
        work: impl FnOnce(Ipv4Addr, &Shared) -> anyhow::Result<()> + Send + 'static,
    ) -> Self {
        let state = Shared::default();
        let shared = state.clone();
        thread::spawn(move || {
            if let Err(error) = place.inside(|ip| work(ip, &shared)) {
                shared.lock().failure.get_or_insert(format!("{error:#}"));
            }
        });
        Self { name, voice, state }
    }
}

impl Drop for Party {
    fn drop(&mut self) {
        self.state.lock().stops = true;
    }
}
