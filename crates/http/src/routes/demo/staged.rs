//! What a process of a demonstration does more than others: it ends with whoever started it, and passes on
//! which node somebody wants to see die.

use std::io::{self, Read as _, Write as _};
use std::path::PathBuf;
use std::process;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::sync::oneshot;

/// What is written before the number of a node that is to die.
pub const LOSE: &str = "lose ";

/// This process is a node of a demonstration, and will not be another one.
static STAGED: AtomicBool = AtomicBool::new(false);

/// Whether this node belongs to a demonstration.
pub(crate) fn is_staged() -> bool {
    STAGED.load(Ordering::Relaxed)
}

/// Makes this process a node of a demonstration, which ends with its standard input. It deletes the folder then:
/// whoever would have done so is gone.
pub fn begin(folder: PathBuf) {
    STAGED.store(true, Ordering::Relaxed);
    std::thread::spawn(move || {
        read_to_end();
        // Another node may do the same, or have done it.
        let _gone = std::fs::remove_dir_all(folder);
        process::exit(0);
    });
}

/// Tells whoever started this node which one is to die.
pub(crate) fn wish_lost(node: u64) {
    let mut output = io::stdout().lock();
    let _ended = writeln!(output, "{LOSE}{node}").and_then(|()| output.flush());
}

/// Comes when the standard input has ended.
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
