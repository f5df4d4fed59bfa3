//! The modem's process: its pipes, its clock and its limits. It ends when its input closes, so it cannot outlive its node.

use std::fs::File;
use std::io::{self, Read, Write as _};
use std::os::fd::AsFd as _;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use rustix::process::{Resource, Rlimit, setrlimit};
use tandem_modem_api::{Event, FromModem, MESSAGE_BYTES_MAX, Outcome, ToModem, frame};

use crate::library::library;
use crate::modem::Modem;

const TICK: Duration = Duration::from_millis(20);

/// The kernel ends a process that exceeds these. The allocator reserves 1 GiB that it does not use.
const LIMITS: [(Resource, u64); 4] = [
    (Resource::Data, 2 << 30),
    (Resource::Fsize, 256 << 20),
    (Resource::Cpu, 600),
    (Resource::Core, 0),
];

/// Sends or receives one fax.
pub fn serve() -> anyhow::Result<()> {
    // `Stdout` would split messages at line feeds.
    let mut output = File::from(io::stdout().as_fd().try_clone_to_owned()?);
    if let Err(error) = run(&mut output) {
        let ended = Event::Ended(Outcome::failed(format!("{error:#}")));
        let _the_node_may_be_gone = output.write_all(&frame(&FromModem::Event(ended)));
        return Err(error);
    }
    Ok(())
}

fn run(output: &mut File) -> anyhow::Result<()> {
    for (resource, most) in LIMITS {
        let _a_lower_limit_stays =
            setrlimit(resource, Rlimit { current: Some(most), maximum: Some(most) });
    }
    library()?;
    let (sender, messages) = mpsc::sync_channel(64);
    std::thread::spawn(move || {
        let mut input = io::stdin().lock();
        while read(&mut input).is_some_and(|message| sender.send(message).is_ok()) {}
    });
    let (mut modem, mut due, mut is_over) = (Modem::new()?, Instant::now(), false);
    while !is_over {
        // Waiting packets go first, so that a pause of this process is not taken for silence.
        match messages.recv_timeout(due.saturating_duration_since(Instant::now())) {
            Ok(message) => {
                if matches!(message, ToModem::Start { .. }) {
                    due = Instant::now();
                }
                modem.handle_message(message)?;
            }
            Err(RecvTimeoutError::Timeout) => {
                due += TICK;
                modem.handle_tick()?;
            }
            Err(RecvTimeoutError::Disconnected) => {
                is_over = true;
                modem.handle_hang_up();
            }
        }
        while let Some(message) = modem.poll_output() {
            is_over |= matches!(message, FromModem::Event(Event::Ended(_)));
            output.write_all(&frame(&message))?;
        }
    }
    Ok(())
}

fn read(input: &mut impl Read) -> Option<ToModem> {
    let mut length = [0; 4];
    input.read_exact(&mut length).ok()?;
    let length = Some(u32::from_be_bytes(length) as usize).filter(|n| *n <= MESSAGE_BYTES_MAX)?;
    let mut bytes = vec![0; length];
    input.read_exact(&mut bytes).ok()?;
    postcard::from_bytes(&bytes).ok()
}
