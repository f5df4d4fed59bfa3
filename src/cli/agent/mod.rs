//! `tandem agent`: a desk in the terminal, for people and for scripts.
//!
//! Owns the terminal. The connection is [`tandem_client`]'s, as any program outside has it: when a
//! node is lost it goes on at the next one, and nothing is lost or done twice.

mod caller;
mod desk;
mod line;

use std::io::{BufRead as _, IsTerminal as _};
use std::path::PathBuf;
use std::time::Duration;

use anyhow::bail;
use clap::Args;
use desk::{Desk, Pause, Step};
use futures_util::StreamExt as _;
use futures_util::stream::FuturesOrdered;
use tandem_client::protocol::CloseReason;
use tandem_client::{Client, Ended, NewsOf, Options};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use super::screen;

/// Lines that were typed and not yet taken. Full: the terminal waits.
const LINES_WAITING: usize = 64;

/// How long the node may take to say goodbye: what was typed before is done first, and a script may have
/// ended before its agent is logged in.
const GOODBYE: Duration = Duration::from_secs(10);

#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// The nodes, separated by commas; the first one that answers is used.
    #[arg(
        long,
        value_name = "URL",
        value_delimiter = ',',
        default_value = "http://127.0.0.1:8080"
    )]
    server: Vec<String>,
    /// The name to log in with. The password is asked for, or taken from TANDEM_PASSWORD.
    /// The code of a second factor is taken from TANDEM_CODE.
    #[arg(long, value_name = "NAME")]
    user: String,
    /// A file that holds the password in its first line.
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// Read commands from standard input without a prompt, and end with an error if one is
    /// refused. `wait EVENT [SECONDS]` and `sleep SECONDS` are understood as well.
    #[arg(long)]
    script: bool,
}

impl Arguments {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let password = screen::read_password("Password", self.password_file.as_deref())?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        runtime.block_on(async {
            let servers: Vec<&str> = self.server.iter().map(String::as_str).collect();
            let options = Options::new(&servers, &self.user, password.reveal());
            let options = Options { sign_in: Some(true), ..options };
            let (client, news) = Client::start_with_code(options, screen::given_code());
            Terminal::new(self.user, self.script).run(client, news).await
        })
    }
}

struct Terminal {
    desk: Desk,
    /// Nothing when the input has ended.
    lines: Option<mpsc::Receiver<String>>,
    script: bool,
    /// When goodbye was said.
    quit: Option<Instant>,
    /// The script waits, until then at most.
    waiting: Option<(Pause, Instant)>,
    failures: u32,
}

impl Terminal {
    fn new(user: String, script: bool) -> Self {
        Self {
            desk: Desk::new(user),
            lines: Some(read_lines()),
            quit: None,
            script: script || !std::io::stdin().is_terminal(),
            waiting: None,
            failures: 0,
        }
    }

    /// Lines go out and news come in, until the end.
    async fn run(&mut self, client: Client, mut news: NewsOf) -> anyhow::Result<()> {
        let mut answers = FuturesOrdered::new();
        self.show_prompt();
        loop {
            let until = self.waiting.as_ref().map(|(_, until)| *until);
            let goodbye = self.quit.map(|quit| quit + GOODBYE);
            let step = tokio::select! {
                news = news.next() => match news {
                    Some(news) => self.desk.handle_news(news),
                    None => break,
                },
                Some(answer) = answers.next() => self.desk.handle_answer(answer),
                line = next_line(&mut self.lines), if until.is_none() => match line {
                    Some(_) if self.quit.is_some() => break, // The session ends later.
                    Some(line) => self.desk.handle_line(&line),
                    None => {
                        self.lines = None;
                        // A second sign-out would be refused, and fail the script.
                        self.desk.handle_line(if self.quit.is_some() { "" } else { "quit" })
                    }
                },
                () = sleep_until(until.unwrap_or_else(Instant::now)), if until.is_some() => {
                    self.stop_waiting();
                    Step::default()
                }
                () = sleep_until(goodbye.unwrap_or_else(Instant::now)), if goodbye.is_some() => {
                    self.failures += u32::try_from(answers.len()).unwrap_or(u32::MAX);
                    break;
                }
            };
            self.quit = match (self.desk.is_quitting(), self.quit) {
                (true, since) => since.or_else(|| Some(Instant::now())),
                // Signing out was refused, and nobody is there to try again.
                (false, _) if self.lines.is_none() => break,
                (false, _) => None,
            };
            if let Some(command) = step.gives.clone() {
                answers.push_back(client.command(command));
            }
            if self.take(step)? {
                break;
            }
        }
        if self.script && self.failures + self.desk.refused() > 0 {
            bail!("{} lines of the script failed", self.failures + self.desk.refused());
        }
        Ok(())
    }

    /// Prints, waits, or ends, as the step says. Answers whether that was the end.
    fn take(&mut self, step: Step) -> anyhow::Result<bool> {
        for line in &step.says {
            screen::say(line);
        }
        if let Some(pause) = step.waits {
            let seconds = match &pause {
                Pause::Until { seconds, .. } | Pause::Seconds(seconds) => *seconds,
            };
            self.waiting = Some((pause, Instant::now() + Duration::from_secs(seconds)));
        }
        if let Some((Pause::Until { what, .. }, _)) = &self.waiting
            && self.desk.has_happened(what)
        {
            self.waiting = None;
        }
        if !step.says.is_empty() || step.gives.is_some() {
            self.show_prompt();
        }
        match step.ends {
            None => Ok(false),
            Some(Ended::Closed(CloseReason::SignedInElsewhere)) => {
                screen::say("* signed in elsewhere");
                self.failures += 1;
                Ok(true)
            }
            Some(Ended::Closed(_) | Ended::Stopped) => Ok(true),
            Some(why @ (Ended::Refused(_) | Ended::NoServer)) => Err(why.into()),
        }
    }

    fn stop_waiting(&mut self) {
        if let Some((Pause::Until { what, seconds }, _)) = self.waiting.take() {
            screen::say(&format!("! {what} did not happen within {seconds} seconds"));
            self.failures += 1;
        }
    }

    fn show_prompt(&self) {
        if !self.script {
            screen::prompt(&self.desk.prompt());
        }
    }
}

/// The next line, or nothing at the end of the input; never comes back after that.
async fn next_line(lines: &mut Option<mpsc::Receiver<String>>) -> Option<String> {
    match lines {
        Some(lines) => lines.recv().await,
        None => std::future::pending().await,
    }
}

/// The lines of the terminal, read on a thread of their own.
fn read_lines() -> mpsc::Receiver<String> {
    let (sender, receiver) = mpsc::channel(LINES_WAITING);
    std::thread::spawn(move || {
        for line in std::io::stdin().lock().lines() {
            let Ok(line) = line else { return };
            if sender.blocking_send(line).is_err() {
                return;
            }
        }
    });
    receiver
}
