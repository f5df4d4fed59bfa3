//! One fax, driven by the node's messages and a tick of 20 ms.
//!
//! After each page the modem stays silent until the node has committed it. So a receiver never confirms a page that a
//! crash could lose, and a sender never starts a page before the previous one is counted.

use std::collections::VecDeque;
use std::ops::Range;

use anyhow::ensure;
use tandem_modem_api::{Event, FromModem, Mode, Outcome, PAGES_MAX, ToModem};

use crate::audio::Reassembly;
use crate::terminal::{AudioTerminal, Procedure, Settings, T38Terminal, TICK_SAMPLES};
use crate::tiff::Document;
use crate::udptl::Udptl;

/// Ticks that a commit may take. The far end asks three times, 3 s apart (T.30 timer T4), and then hangs up.
const COMMIT_TICKS_MAX: u32 = 8 * 50;

/// Ticks after a page in which its sender repeats the question. An answer would not be heard then, and libspandsp takes
/// the repetition for an error, so a receiver that is this late sits it out.
const REPEAT_TICKS: Range<u32> = 2 * 50..5 * 50;

/// See the module.
#[derive(Debug)]
pub struct Modem {
    /// None before the start and after the end.
    line: Option<Line>,
    document: Document,
    pages_to_send: u32,
    pages_done: u32,
    /// Of the page that is coming. The library has reset its own count by the time it confirms the page.
    bad_rows: u32,
    pause: Option<Pause>,
    outputs: VecDeque<FromModem>,
}

/// The time after a page.
#[derive(Clone, Copy, Debug, Default)]
struct Pause {
    ticks: u32,
    is_committed: bool,
}

#[derive(Debug)]
enum Line {
    Audio(AudioTerminal, Reassembly, Settings),
    T38(T38Terminal, Udptl),
}

impl Modem {
    /// A modem that waits for its pages and its start.
    pub fn new() -> anyhow::Result<Self> {
        Ok(Self {
            line: None,
            document: Document::new()?,
            pages_to_send: 0,
            pages_done: 0,
            bad_rows: 0,
            pause: None,
            outputs: VecDeque::new(),
        })
    }

    /// A message of the node. An error ends the fax.
    pub fn handle_message(&mut self, message: ToModem) -> anyhow::Result<()> {
        let is_deaf = self.pause.is_some_and(|pause| pause.ticks >= REPEAT_TICKS.start);
        match (message, &mut self.line) {
            (ToModem::Audio { .. }, _) if is_deaf => {}
            // Otherwise redundancy would bring these packets back later.
            (ToModem::Udptl(datagram), Some(Line::T38(_, udptl))) if is_deaf => {
                drop(udptl.decode(&datagram));
            }
            (ToModem::Page(page), _) => {
                self.document.append(page)?;
                self.pages_to_send += 1;
            }
            (ToModem::Start { station_id, mode }, _) => {
                let (bit_rate_max, ecm) =
                    if mode == Mode::G711Slow { (9_600, false) } else { (14_400, true) };
                let settings =
                    Settings { sends: self.pages_to_send > 0, station_id, bit_rate_max, ecm };
                let terminal = AudioTerminal::new(&settings, &self.document)?;
                self.line = Some(Line::Audio(terminal, Reassembly::default(), settings));
            }
            (
                ToModem::UseT38 { bit_rate_max, datagram_bytes_max },
                Some(Line::Audio(.., settings)),
            ) => {
                ensure!(
                    self.pages_done == 0,
                    "the far end switched to T.38 in the middle of the fax"
                );
                let settings = Settings { bit_rate_max, ..settings.clone() };
                let terminal = T38Terminal::new(&settings, &self.document)?;
                self.line = Some(Line::T38(terminal, Udptl::new(datagram_bytes_max)));
            }
            (
                ToModem::Audio { sequence, timestamp, pcm },
                Some(Line::Audio(terminal, stream, _)),
            ) => {
                terminal.receive(&mut stream.handle_packet(sequence, timestamp, pcm));
            }
            (ToModem::Udptl(datagram), Some(Line::T38(terminal, udptl))) => {
                for (sequence, packet) in udptl.decode(&datagram).unwrap_or_default() {
                    terminal.receive(sequence, packet);
                }
            }
            (ToModem::Committed, _) => {
                self.pause.iter_mut().for_each(|pause| pause.is_committed = true);
            }
            (ToModem::UseT38 { .. } | ToModem::Audio { .. } | ToModem::Udptl(_), _) => {}
        }
        self.report_progress()
    }

    /// 20 ms have passed. An error ends the fax.
    pub fn handle_tick(&mut self) -> anyhow::Result<()> {
        let sends = self.pages_to_send > 0;
        self.pause
            .take_if(|pause| pause.is_committed && (sends || !REPEAT_TICKS.contains(&pause.ticks)));
        if let Some(pause) = &mut self.pause {
            pause.ticks += 1;
            ensure!(pause.ticks < COMMIT_TICKS_MAX, "a page could not be stored in time");
        }
        let waits = self.pause.is_some();
        match &mut self.line {
            Some(Line::Audio(terminal, stream, _)) => {
                let pcm = if waits { vec![0; TICK_SAMPLES] } else { terminal.tick() };
                self.outputs.push_back(FromModem::Audio(pcm));
                terminal.receive(&mut stream.handle_tick());
            }
            Some(Line::T38(terminal, udptl)) if !waits => {
                for (packet, times) in terminal.tick() {
                    let datagram = FromModem::Udptl(udptl.encode(&packet));
                    self.outputs.extend(std::iter::repeat_n(datagram, times));
                }
            }
            Some(Line::T38(..)) | None => {}
        }
        self.report_progress()
    }

    /// The call is over. Reports the outcome, unless that is done.
    pub fn handle_hang_up(&mut self) {
        let Some(line) = self.line.take() else { return };
        let procedure = line.procedure();
        let (remote_id, statistics) = (procedure.remote_id(), procedure.statistics());
        let error = procedure.terminate();
        // Confirmed pages decide: the library also reports success for some calls in which none was.
        let is_complete = match self.pages_to_send {
            0 => self.pages_done > 0 && error.is_none(),
            pages => self.pages_done == pages,
        };
        let reason =
            error.unwrap_or_else(|| "The call ended before all pages were confirmed".to_owned());
        self.outputs.push_back(FromModem::Event(Event::Ended(Outcome {
            failure: (!is_complete).then_some(reason),
            remote_id,
            bit_rate: statistics.bit_rate.unsigned_abs(),
            ecm: statistics.ecm != 0,
            t38: matches!(line, Line::T38(..)),
        })));
    }

    /// The next message for the node.
    pub fn poll_output(&mut self) -> Option<FromModem> {
        self.outputs.pop_front()
    }

    fn report_progress(&mut self) -> anyhow::Result<()> {
        let Some(procedure) = self.line.as_ref().map(Line::procedure) else { return Ok(()) };
        let statistics = procedure.statistics();
        self.bad_rows = self.bad_rows.max(statistics.bad_rows.unsigned_abs());
        while self.pages_done < (statistics.pages_sent + statistics.pages_received).unsigned_abs() {
            ensure!(
                (self.pages_done as usize) < PAGES_MAX,
                "the fax has more than {PAGES_MAX} pages"
            );
            let event = if self.pages_to_send > 0 {
                Event::Confirmed
            } else {
                let bad_rows = std::mem::take(&mut self.bad_rows);
                Event::Received { page: self.document.page(self.pages_done)?, bad_rows }
            };
            self.outputs.push_back(FromModem::Event(event));
            (self.pages_done, self.pause) = (self.pages_done + 1, Some(Pause::default()));
        }
        if !procedure.is_active() {
            self.handle_hang_up();
        }
        Ok(())
    }
}

impl Line {
    fn procedure(&self) -> &Procedure {
        match self {
            Self::Audio(terminal, ..) => terminal.procedure(),
            Self::T38(terminal, _) => terminal.procedure(),
        }
    }
}
