//! The nodes of the demonstration: processes of this very program, started and ended here.
//!
//! A node ends when its standard input does, so none is left however this process ends. What it
//! says on its standard output is for us: `lose 2` when somebody wants to see node 2 die.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use tandem_http::routes::demo::staged::LOSE;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::{Child, ChildStdin, Command};
use tokio::sync::mpsc;
use tokio::time::sleep;

use super::centre::Place;

/// How long a node may take until it is ready.
const READY_WITHIN: Duration = Duration::from_secs(60);

/// The pause between two looks.
const LOOK: Duration = Duration::from_millis(50);

/// Wishes that wait. More are not worth anything.
const WISHES_MAX: usize = 8;

#[derive(Debug)]
struct Node {
    child: Child,
    /// It ends with this.
    _lives: Option<ChildStdin>,
    config: PathBuf,
}

/// See the file.
#[derive(Debug)]
pub(super) struct Nodes {
    nodes: Vec<Node>,
    wishes: mpsc::Sender<usize>,
}

impl Nodes {
    /// Starts them; what is wished comes by the channel.
    pub(super) fn start(configs: &[PathBuf]) -> anyhow::Result<(Self, mpsc::Receiver<usize>)> {
        let (wishes, wished) = mpsc::channel(WISHES_MAX);
        let mut all = Self { nodes: Vec::new(), wishes };
        for config in configs {
            let node = all.spawn(config)?;
            all.nodes.push(node);
        }
        Ok((all, wished))
    }

    fn spawn(&self, config: &Path) -> anyhow::Result<Node> {
        let program = std::env::current_exe()?;
        let log = fs::OpenOptions::new().create(true).append(true).open(log_of(config))?;
        let mut command = Command::new(&program);
        command.args(["run", "--staged", "--config"]).arg(config);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(log).kill_on_drop(true);
        // Whoever presses Ctrl-C means us.
        command.process_group(0);
        let start = command.spawn();
        let mut child =
            start.with_context(|| format!("{} cannot be started", program.display()))?;
        let (lives, says) = (child.stdin.take(), child.stdout.take());
        if let Some(says) = says {
            let wishes = self.wishes.clone();
            tokio::spawn(async move {
                let mut lines = BufReader::new(says).lines();
                while let Ok(Some(line)) = lines.next_line().await {
                    let node = line.strip_prefix(LOSE).and_then(|node| node.parse::<usize>().ok());
                    if let Some(node) = node {
                        // One too many of them changes nothing.
                        let _full = wishes.try_send(node);
                    }
                }
            });
        }
        Ok(Node { child, _lives: lives, config: config.to_owned() })
    }

    /// Waits until all are ready.
    pub(super) async fn wait_ready(&mut self, places: &[Place]) -> anyhow::Result<()> {
        let client = tandem_outgoing::client(READY_WITHIN).direct().build()?;
        let deadline = Instant::now() + READY_WITHIN;
        for (number, place) in places.iter().enumerate() {
            loop {
                if let Some(status) = self.nodes[number].child.try_wait()? {
                    bail!("node {} ended with {status}: {}", number + 1, self.last_lines(number));
                }
                let asked = client.get(format!("http://{}/readyz", place.http)).send().await;
                if asked.is_ok_and(|answer| answer.status().is_success()) {
                    break;
                }
                if Instant::now() > deadline {
                    bail!("node {} is not ready: {}", number + 1, self.last_lines(number));
                }
                sleep(LOOK).await;
            }
        }
        Ok(())
    }

    /// Ends a node as a power cut would. Nothing if there is none of this number, from 1.
    pub(super) async fn lose(&mut self, number: usize) {
        if let Some(node) = number.checked_sub(1).and_then(|at| self.nodes.get_mut(at)) {
            // One that has ended is lost already.
            let _ended = node.child.kill().await;
        }
    }

    /// Starts those again that have ended.
    pub(super) fn start_again(&mut self) -> anyhow::Result<()> {
        for number in 0..self.nodes.len() {
            if self.nodes[number].child.try_wait()?.is_some() {
                self.nodes[number] = self.spawn(&self.nodes[number].config)?;
            }
        }
        Ok(())
    }

    /// Whether none is left.
    pub(super) fn are_gone(&mut self) -> bool {
        self.nodes.iter_mut().all(|node| matches!(node.child.try_wait(), Ok(Some(_)) | Err(_)))
    }

    /// Ends them all, and waits until they are gone.
    pub(super) async fn end(mut self) {
        for number in 1..=self.nodes.len() {
            self.lose(number).await;
        }
    }

    /// What a node wrote last.
    pub(super) fn last_lines(&self, number: usize) -> String {
        let text = fs::read_to_string(log_of(&self.nodes[number].config)).unwrap_or_default();
        let lines: Vec<&str> = text.lines().collect();
        lines[lines.len().saturating_sub(5)..].join("\n")
    }
}

fn log_of(config: &Path) -> PathBuf {
    config.with_extension("log")
}
