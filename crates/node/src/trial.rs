//! Keeps a restored centre away from providers, customers, partners and shared storage until it replaces the original.
//!
//! The trial is replicated ([`tandem_center::Center::is_trial`]), and all that reaches the outside by itself asks
//! [`Node::may_reach_outside`]. Each node shows the trial as a file in its data folder. The operator ends it for the whole
//! cluster by deleting that file and restarting the node.

use std::io::{self, ErrorKind};
use std::path::Path;
use std::sync::Weak;
use std::time::Duration;

use tandem_center::Command;
use tandem_center::diagnostic::Diagnostic;
use tandem_host::workers::POLL_EVERY;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::node::Node;

/// The file that the operator deletes. Release 1.0.0 has named it.
pub const FILE: &str = "restored-apart";

/// Says that this folder has had [`FILE`]. A node that comes with an empty disk lacks both, and must not end the trial.
const SEEN: &str = ".trial";

const TEXT: &str = "This centre was restored from a backup, and is on trial: it registers with no provider and sends nothing.\n\
                    To replace the original centre, delete this file and restart the node.\n";

/// Below this version, a node without the replicated trial may have peers that cannot read its command.
const SINCE_VERSION: u8 = 7;

/// How often a node without any state looks whether it has got one.
const STATE_POLL_EVERY: Duration = Duration::from_millis(10);

/// Between two tries to write the files or to commit a change.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// What a node knows of its centre. Once live, it stays so.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Mode {
    /// The node has no state yet, and may be joining a trial.
    #[default]
    Unknown,
    Trial,
    Live,
}

/// The [`Mode`] of a node.
pub(crate) type SharedMode = watch::Sender<Mode>;

/// Which of the two files a data folder has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Marks {
    None,
    /// Only [`FILE`]: release 1.0.0 has restored the folder, and its state knows no trial.
    Released,
    Both,
    /// Only [`SEEN`]: the operator wants the trial to end.
    Deleted,
}

impl Marks {
    /// In doubt, the trial goes on.
    fn of(data: &Path) -> Self {
        match (is_marked(data), data.join(SEEN).exists()) {
            (false, false) => Self::None,
            (true, false) => Self::Released,
            (true, true) => Self::Both,
            (false, true) => Self::Deleted,
        }
    }
}

/// Whether a data folder is part of a trial. For programs that run beside the node.
#[must_use]
pub fn is_marked(data: &Path) -> bool {
    data.join(FILE).try_exists().unwrap_or(true)
}

/// Writes the files of a trial into a data folder.
///
/// # Errors
/// The disk fails.
pub fn mark(data: &Path) -> io::Result<()> {
    // The first is durable before the second, which alone would end the trial.
    for (name, text) in [(FILE, TEXT), (SEEN, "")] {
        std::fs::write(data.join(name), text)?;
        std::fs::File::open(data)?.sync_all()?;
    }
    Ok(())
}

fn unmark(data: &Path) -> io::Result<()> {
    // The other order could leave what looks like a restore by release 1.0.0.
    for name in [FILE, SEEN] {
        match std::fs::remove_file(data.join(name)) {
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
            Ok(()) | Err(_) => std::fs::File::open(data)?.sync_all()?,
        }
    }
    Ok(())
}

impl Node {
    /// Whether this node may register, send, fetch mail, or use storage that the original centre may be using too.
    pub fn may_reach_outside(&self) -> bool {
        *self.mode.borrow() == Mode::Live
    }

    /// Whether the centre is known to be a restored one that has not replaced the original.
    pub fn is_trial(&self) -> bool {
        *self.mode.borrow() == Mode::Trial
    }

    /// Ends when [`Self::may_reach_outside`], with false if the node stops first.
    pub(crate) fn until_live(&self) -> impl Future<Output = bool> + use<> {
        let mut mode = self.mode.subscribe();
        async move { mode.wait_for(|mode| *mode == Mode::Live).await.is_ok() }
    }

    /// For administrators, who would otherwise wonder why nothing is sent.
    pub(crate) fn trial_warning(&self) -> Option<Diagnostic> {
        self.is_trial().then(|| advice_trial_restore(FILE))
    }
}

/// What the replicated state says; none while the node has no state.
fn replicated(node: &Node) -> Option<bool> {
    node.replica.read_local(|machine| {
        let center = machine.center();
        (center.index() > 0).then(|| center.is_trial())
    })
}

/// Sets the mode as far as the node's own disk tells it. Runs before the actors start.
pub(crate) fn start(node: &Node) {
    match (Marks::of(&node.config.node.data), replicated(node)) {
        (Marks::None, Some(false)) => go_live(node),
        (Marks::None, None) if node.is_alone() => go_live(node),
        (Marks::None, None) => (),
        (Marks::None, Some(true)) | (Marks::Released | Marks::Both | Marks::Deleted, _) => {
            hold_back(node);
        }
    }
}

/// The worker. It reads the files once, so deleting one takes effect at the next start.
pub(crate) async fn follow(node: Weak<Node>) {
    let mut known = None;
    while let Some(node) = node.upgrade().filter(|node| !node.may_reach_outside()) {
        let marks = known.get_or_insert_with(|| Marks::of(&node.config.node.data));
        let pause = match step(&node, marks).await {
            Ok(()) if node.is_trial() => POLL_EVERY,
            Ok(()) => STATE_POLL_EVERY,
            Err(error) => {
                tracing::warn!(%error, "the trial of this restored centre cannot be changed yet");
                RETRY_AFTER
            }
        };
        drop(node);
        sleep(pause).await;
    }
}

async fn step(node: &Node, marks: &mut Marks) -> anyhow::Result<()> {
    let Some(is_trial) = replicated(node) else { return Ok(()) };
    let data = node.config.node.data.clone();
    match (is_trial, *marks) {
        (false, Marks::None) => go_live(node),
        (true, Marks::None | Marks::Released) => {
            hold_back(node);
            tokio::task::spawn_blocking(move || mark(&data)).await??;
            *marks = Marks::Both;
        }
        (true, Marks::Both) => (),
        (true, Marks::Deleted) if node.has_joined() => {
            node.propose(&Command::SetTrial(false)).await?.reply?;
        }
        // Nodes that joined it under release 1.0.0 may be in service, so with others the file holds back only its own node.
        (false, Marks::Released) if node.is_alone() && node.version() >= SINCE_VERSION => {
            node.propose(&Command::SetTrial(true)).await?.reply?;
        }
        (true, Marks::Deleted) | (false, Marks::Released) => (),
        (false, Marks::Both | Marks::Deleted) => {
            // The node's own state may be from before the trial.
            if !node.replica.read_linear(|machine| machine.center().is_trial()).await? {
                tokio::task::spawn_blocking(move || unmark(&data)).await??;
                tracing::info!("the trial has ended: this centre replaces the original");
                // Earlier releases can read neither the last snapshot nor the command.
                node.replica.snapshot_soon();
                go_live(node);
            }
        }
    }
    Ok(())
}

fn hold_back(node: &Node) {
    if node.mode.send_replace(Mode::Trial) != Mode::Trial {
        let remove = node.config.node.data.join(FILE);
        let remove = remove.display();
        tracing::warn!(%remove, "this centre was restored and is on trial: it registers with no provider and sends nothing");
    }
}

fn go_live(node: &Node) {
    if let Some(store) = &node.object_store {
        store.attach(&node.config, &node.file_store);
    }
    if let Some(copier) = crate::running::copier(&node.config, &node.features) {
        let _set_once = node.history.set(copier);
    }
    node.mode.send_replace(Mode::Live);
}

tandem_center::diagnostics! {
    advice_trial_restore(file):
        "this centre was restored from a backup, and registers with no provider and sends nothing. To replace the original centre, delete {file} in a node's data folder and restart that node",
        "本系统由备份恢复而来，目前不向运营商注册，也不发送任何内容。如需取代原系统，请运维人员删除任一节点数据目录中的 {file} 并重启该节点";
}
