//! The extra behaviour of a demo process: it exits with its parent, and forwards requests to kill a node.

use std::io::{self, Read as _, Write as _};
use std::path::PathBuf;
use std::process;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::sync::oneshot;

/// The prefix before the number of the node to kill.
pub const LOSE: &str = "lose ";

/// Whether this process is a demo node. It is never reset.
static STAGED: AtomicBool = AtomicBool::new(false);

/// Whether this node belongs to a demonstration.
pub(crate) fn is_staged() -> bool {
    STAGED.load(Ordering::Relaxed)
}

/// Makes this process a demo node, which exits when its standard input closes. It then deletes the folder, because the parent
/// that would have done so is gone.
pub fn begin(folder: PathBuf) {
    STAGED.store(true, Ordering::Relaxed);
    std::thread::spawn(move || {
        read_to_end();
        // Another node may do the same, or have done it.
        let _gone = std::fs::remove_dir_all(folder);
        process::exit(0);
    });
}

/// Asks the parent process to kill a node.
pub(crate) fn wish_lost(node: u64) {
    let mut output = io::stdout().lock();
    let _ended = writeln!(output, "{LOSE}{node}").and_then(|()| output.flush());
}

/// Completes when the standard input has closed.
pub fn input_ended() -> oneshot::Receiver<()> {
    let (ended, comes) = oneshot::channel();
    std::thread::spawn(move || {
        read_to_end();
        let _nobody_waits = ended.send(());
    });
    comes
}

fn read_to_end() {
    let mut nothing = [0; 64];
    while io::stdin().read(&mut nothing).is_ok_and(|length| length > 0) {}
}
