//! Two modems fax each other in virtual time, over a line that loses packets.

use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use tandem_media::codec::g711::{alaw_decode, alaw_encode};
use tandem_modem_api::{Event, FromModem, Mode, Outcome, Page, ToModem, WIDTH};

use crate::Modem;

const SENDER: usize = 0;
const RECEIVER: usize = 1;

#[test]
fn every_mode_delivers_the_pages_dot_for_dot() {
    let modes =
        [(Mode::T38, 14_400, true), (Mode::G711, 14_400, true), (Mode::G711Slow, 9_600, false)];
    for (mode, bit_rate, ecm) in modes {
        let mut call = Call::new(mode, 0.0, 0);
        assert!(call.completes(), "{mode:?}: {:?}", call.events);
        let (remote_id, t38) = ("+86 10 0".to_owned(), mode == Mode::T38);
        assert_eq!(
            call.outcome(RECEIVER),
            Some(&Outcome { failure: None, remote_id, bit_rate, ecm, t38 })
        );
    }
}

#[test]
fn t38_completes_every_fax_at_ten_percent_loss() {
    assert_eq!((0..12).filter(|seed| Call::new(Mode::T38, 0.1, *seed).completes()).count(), 12);
}

#[test]
fn g711_completes_ten_of_twelve_faxes_at_two_per_mille_loss() {
    let complete = (0..12).filter(|seed| Call::new(Mode::G711, 0.002, *seed).completes()).count();
    println!("{complete} of 12");
    assert!(complete >= 10, "{complete}");
}

#[test]
fn a_page_is_confirmed_only_once_it_is_committed() {
    let modes = [Mode::T38, Mode::G711, Mode::G711Slow];
    for (mode, ticks) in
        modes.into_iter().flat_map(|mode| [90, 180, 290].map(|ticks| (mode, ticks)))
    {
        let mut call = Call::new(mode, 0.0, 0);
        call.commits = false;
        call.runs_until(|call| !call.events[RECEIVER].is_empty());
        let later = call.ticks + ticks;
        call.runs_until(|call| call.ticks == later);
        assert_eq!(call.events[SENDER], []);
        call.commits = true;
        assert!(call.completes(), "{mode:?} after {ticks}: {:?}", call.events);
    }
}

#[test]
fn a_hang_up_after_the_first_page_fails_at_both_ends() {
    let mut call = Call::new(Mode::T38, 0.0, 0);
    call.runs_until(|call| !call.events[SENDER].is_empty());
    call.modems.iter_mut().for_each(Modem::handle_hang_up);
    assert!(!call.completes());
    for side in [SENDER, RECEIVER] {
        assert_eq!(call.events[side].len(), 2);
        assert_eq!(
            call.outcome(side).unwrap().failure.as_deref(),
            Some("The call dropped prematurely")
        );
    }
}

#[test]
fn a_silent_line_ends_within_seventy_seconds() {
    for mode in [Mode::T38, Mode::G711] {
        let mut call = Call::new(mode, 1.0, 0);
        assert!(!call.completes() && call.ticks < 70 * 50, "{}", call.ticks);
        assert!(
            [SENDER, RECEIVER].iter().all(|side| call.outcome(*side).unwrap().failure.is_some())
        );
    }
}

#[test]
fn a_page_with_damaged_rows_says_so() {
    let mut damaged = 0;
    for seed in 0..3 {
        let mut call = Call::new(Mode::G711Slow, 0.002, seed);
        call.completes();
        for (event, sent) in call.events[RECEIVER].iter().zip(&call.pages) {
            if let Event::Received { page, bad_rows } = event {
                assert_eq!(page != sent, *bad_rows > 0, "{:?}", call.events);
                damaged += bad_rows;
            }
        }
    }
    assert!(damaged > 0);
}

struct Call {
    modems: [Modem; 2],
    events: [Vec<Event>; 2],
    pages: [Page; 2],
    loss: f64,
    random: StdRng,
    commits: bool,
    ticks: u32,
}

impl Call {
    fn new(mode: Mode, loss: f64, seed: u64) -> Self {
        let mut random = StdRng::seed_from_u64(seed);
        let pages = [page(&mut random), page(&mut random)];
        let mut modems = [Modem::new().unwrap(), Modem::new().unwrap()];
        for page in &pages {
            modems[SENDER].handle_message(ToModem::Page(page.clone())).unwrap();
        }
        for (side, modem) in modems.iter_mut().enumerate() {
            modem
                .handle_message(ToModem::Start { station_id: format!("+86 10 {side}"), mode })
                .unwrap();
            if mode == Mode::T38 {
                modem
                    .handle_message(ToModem::UseT38 {
                        bit_rate_max: 14_400,
                        datagram_bytes_max: 400,
                    })
                    .unwrap();
            }
        }
        Self { modems, events: [vec![], vec![]], pages, loss, random, commits: true, ticks: 0 }
    }

    fn outcome(&self, side: usize) -> Option<&Outcome> {
        if let Event::Ended(outcome) = self.events[side].last()? { Some(outcome) } else { None }
    }

    /// Whether both ends report success, and the pages have arrived unchanged.
    fn completes(&mut self) -> bool {
        self.runs_until(|call| call.outcome(SENDER).and(call.outcome(RECEIVER)).is_some());
        let received = self.pages.clone().map(|page| Event::Received { page, bad_rows: 0 });
        self.events[RECEIVER].starts_with(&received)
            && [SENDER, RECEIVER].iter().all(|side| self.outcome(*side).unwrap().failure.is_none())
    }

    fn runs_until(&mut self, is_done: impl Fn(&Self) -> bool) {
        while !is_done(self) {
            self.ticks += 1;
            assert!(self.ticks < 900 * 50, "{:?}", self.events);
            self.tick(SENDER);
            self.tick(RECEIVER);
        }
    }

    fn tick(&mut self, side: usize) {
        if self.commits {
            self.modems[side].handle_message(ToModem::Committed).unwrap();
        }
        self.modems[side].handle_tick().unwrap();
        while let Some(output) = self.modems[side].poll_output() {
            let packet = match output {
                FromModem::Event(event) => {
                    self.events[side].push(event);
                    continue;
                }
                FromModem::Udptl(datagram) => ToModem::Udptl(datagram),
                FromModem::Audio(mut pcm) => {
                    for sample in &mut pcm {
                        *sample = alaw_decode(alaw_encode(*sample));
                    }
                    ToModem::Audio { sequence: self.ticks as u16, timestamp: self.ticks * 160, pcm }
                }
            };
            if !self.random.random_bool(self.loss) {
                self.modems[1 - side].handle_message(packet).unwrap();
            }
        }
    }
}

/// An A4 page with 45 lines of random marks, which compresses about as well as a page full of text.
fn page(random: &mut StdRng) -> Page {
    let mut bits = Vec::new();
    for band in 0..229 {
        let mut row = [0; WIDTH as usize / 8];
        if band % 5 == 4 {
            random.fill(&mut row[20..196]);
        }
        bits.extend(row.repeat(10));
    }
    Page { width: WIDTH, x_dpi: 204, y_dpi: 196, bits }
}
