//! Measures recognition on human recordings: right choices, errors in transcripts, processor time and delays.
//!
//! `cargo bench -p tandem-speech --bench speech -- FOLDER [PART…] [--first-half | --second-half] [--misses]`
//!
//! The folder has WAV files and an `index.tsv`: a heading, then the file, what it says, and the menu that it answers (phrases
//! separated by `|`, or nothing for a sentence). Files are grouped by their name up to `-`. The parts are `choices`, `noise`,
//! `large`, `digits`, `live`, `accurate`, `sentence`, `line`, `alone`, `calls` and `lines`. Tune on one half of each group, and
//! report the other. `TANDEM_SPEECH_MODELS` names the models.
//!
//! `live` and `accurate` count the errors of one model. `sentence` and `line` count those of a dialogue's turn and of a live
//! transcript in real time, with the default deadline, so they need an idle machine. Numbers in Chinese count as they are read.

#![expect(
    clippy::unwrap_used,
    clippy::print_stdout,
    reason = "a benchmark prints, and fails by a panic"
)]

#[path = "../tests/recognition/process.rs"]
mod process;

use std::collections::BTreeMap;
use std::path::Path;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use tandem_media::frame::Rate;
use tandem_media::wav;
use tandem_speech_api::{Event, Expect, Heard};
use tandem_speech_text::{Language, normalize};

use self::process::{Process, heard};

const SECOND: usize = 8_000;
const FRAME: Duration = Duration::from_millis(20);
const DIGITS: [&str; 10] =
    ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];

struct Recording {
    file: Vec<u8>,
    audio: Vec<i16>,
    said: String,
    menu: Vec<String>,
}

impl Recording {
    fn language(&self) -> &'static str {
        if self.said.is_ascii() { "en" } else { "zh" }
    }

    /// With half a second before and a second after. Noise is white, and 10 dB below the loud half of the speech.
    fn padded(&self, noisy: bool) -> Vec<i16> {
        let power = |frame: &[i16]| {
            frame.iter().map(|sample| f64::from(*sample).powi(2)).sum::<f64>() / 160.0
        };
        let mut powers: Vec<f64> = self.audio.chunks(160).map(power).collect();
        powers.sort_by(f64::total_cmp);
        let loud = &powers[powers.len() / 2..];
        let peak =
            if noisy { (0.3 * loud.iter().sum::<f64>() / loud.len() as f64).sqrt() } else { 8.0 };
        let mut random = StdRng::seed_from_u64(self.audio.len() as u64);
        let audio = [&[0; SECOND / 2][..], &self.audio, &[0; SECOND]].concat();
        audio
            .iter()
            .map(|sample| (f64::from(*sample) + random.random_range(-peak..peak)) as i16)
            .collect()
    }
}

struct Bench {
    process: Process,
    groups: BTreeMap<String, Vec<Recording>>,
    shows_misses: bool,
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let (flags, words): (Vec<_>, Vec<_>) =
        std::env::args().skip(1).partition(|word| word.starts_with('-'));
    let Some((folder, parts)) = words.split_first() else {
        println!("speech: skipped, because no folder of recordings was given");
        return;
    };
    let wants = |part: &str| parts.is_empty() || parts.iter().any(|wanted| wanted == part);
    let has = |flag: &str| flags.iter().any(|given| given == flag);
    let mut groups = read(Path::new(folder));
    for group in groups.values_mut() {
        if has("--first-half") {
            group.truncate(group.len() / 2);
        } else if has("--second-half") {
            group.drain(..group.len() / 2);
        }
    }
    let process = Process::with_live_model(&[]);
    let mut bench = Bench { process, groups, shows_misses: has("--misses") };
    for (name, group) in &bench.groups {
        let (has_menu, name) = (!group[0].menu.is_empty(), name.as_str());
        for part in ["choices", "noise", "large"].into_iter().filter(|part| has_menu && wants(part))
        {
            bench.choices(name, group, part).await;
        }
        if wants("digits") && DIGITS.contains(&group[0].said.as_str()) {
            bench.digits(name, group).await;
        }
    }
    for part in ["live", "accurate", "sentence", "line"] {
        if part == "accurate" {
            bench.process = Process::start(&process::models(), &[]);
        } else if part == "sentence" {
            bench.process = Process::start(&process::models(), &["--deadline-ms", "750"]);
        }
        for (name, group) in &bench.groups {
            if group[0].menu.is_empty() && wants(part) {
                bench.transcripts(name, group, part).await;
            }
        }
    }
    bench.process = Process::start(&process::models(), &[]);
    // Each of 12 callers answers every 10 s. Each side of 5 calls says a sentence every 10 s.
    for (part, expect, streams, rounds, seconds) in [
        ("alone", Expect::Choice, 1, 28, 0),
        ("calls", Expect::Choice, 12, 5, 10),
        ("lines", Expect::Transcript, 10, 4, 10),
    ] {
        if wants(part) {
            bench.timing(part, expect, (streams, rounds, seconds)).await;
        }
    }
}

fn read(folder: &Path) -> BTreeMap<String, Vec<Recording>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for line in std::fs::read_to_string(folder.join("index.tsv")).unwrap().lines().skip(1) {
        let fields: Vec<&str> = line.split('\t').collect();
        let file = std::fs::read(folder.join(fields[0])).unwrap();
        let audio = wav::read(&file).unwrap().to_mono(Rate::Khz8).unwrap();
        let menu = fields[2].split_terminator('|').map(str::to_owned).collect();
        let group = groups.entry(fields[0].split('-').next().unwrap().to_owned()).or_default();
        group.push(Recording { file, audio, said: fields[1].to_owned(), menu });
    }
    groups
}

impl Bench {
    /// The processor time of the speech process so far, in seconds.
    fn cpu(&self) -> f64 {
        let stat =
            std::fs::read_to_string(format!("/proc/{}/stat", self.process.child.id())).unwrap();
        stat.split(' ').skip(13).take(2).map(|ticks| ticks.parse::<f64>().unwrap()).sum::<f64>()
            / 100.0
    }

    fn miss(&self, said: &str, heard: &dyn std::fmt::Debug) {
        if self.shows_misses {
            println!("    {said}: {heard:?}");
        }
    }

    /// What a node would act on: the first utterance that is heard.
    async fn turn(&self, expect: Expect, language: &str, menu: &[&str], audio: &[i16]) -> Heard {
        let mut stream = self.process.listen(expect, Some(language), menu).await;
        heard(stream.events(audio).await).into_iter().next().unwrap_or_default()
    }

    /// `large` adds the phrases of other menus, up to 100.
    async fn choices(&self, name: &str, group: &[Recording], part: &str) {
        let (mut right, mut wrong, cpu) = (0, 0, self.cpu());
        for recording in group {
            let mut menu: Vec<&str> = recording.menu.iter().map(String::as_str).collect();
            let others = self.groups.values().flatten().flat_map(|other| &other.menu);
            for phrase in
                others.rev().filter(|phrase| part == "large" && **phrase != recording.said)
            {
                if menu.len() < 100 && !menu.contains(&phrase.as_str()) {
                    menu.push(phrase);
                }
            }
            let heard = self
                .turn(
                    Expect::Choice,
                    recording.language(),
                    &menu,
                    &recording.padded(part == "noise"),
                )
                .await;
            if heard.phrase.as_ref()
                == recording.menu.iter().find(|phrase| **phrase == recording.said)
            {
                right += 1;
            } else {
                wrong += usize::from(heard.phrase.is_some());
                self.miss(&recording.said, &(heard.text, heard.phrase));
            }
        }
        let (all, ms) = (group.len(), (self.cpu() - cpu) * 1e3 / group.len() as f64);
        println!(
            "{name} {part}: {right} of {all} right, {wrong} took a wrong phrase; {ms:.0} CPU-ms each"
        );
    }

    /// Numbers of four and of eight digits, joined from single digits with the silence that their recordings have.
    async fn digits(&self, name: &str, group: &[Recording]) {
        let mut random = StdRng::seed_from_u64(1);
        for length in [4, 8] {
            let (mut right, all, cpu) = (0, 15, self.cpu());
            for _ in 0..all {
                // A speaker's recordings are neighbours.
                let speaker =
                    group.chunks(10).nth(random.random_range(0..group.len() / 10)).unwrap();
                let (mut number, mut audio) = (String::new(), vec![0; SECOND / 2]);
                for _ in 0..length {
                    let digit = &speaker[random.random_range(0..10)];
                    number +=
                        &DIGITS.iter().position(|name| *name == digit.said).unwrap().to_string();
                    audio.extend(&digit.audio);
                }
                audio.extend([0; SECOND]);
                let heard =
                    self.turn(Expect::Digits, "en", &["a person", "operator"], &audio).await;
                if heard.digits.as_ref() == Some(&number) {
                    right += 1;
                } else {
                    self.miss(&number, &(heard.text, heard.digits));
                }
            }
            let ms = (self.cpu() - cpu) * 1e3 / f64::from(all);
            println!(
                "{name} numbers of {length} digits: {right} of {all} right; {ms:.0} CPU-ms each"
            );
        }
    }

    async fn transcripts(&self, name: &str, group: &[Recording], part: &str) {
        let (mut errors, mut all, mut samples, cpu) = (0, 0, 0, self.cpu());
        let mut delays = Vec::new();
        for recording in group {
            let (language, audio) = (recording.language(), recording.padded(false));
            let text = if part == "live" {
                let mut stream = self.process.listen(Expect::Transcript, Some(language), &[]).await;
                let lines = heard(stream.events(&audio).await);
                lines.into_iter().map(|line| line.text + " ").collect()
            } else if part == "accurate" {
                let fields = [("model", part), ("language", language), ("response_format", "text")];
                self.process.transcribe(&recording.file, &fields).await.1
            } else {
                let expect = if part == "line" { Expect::Transcript } else { Expect::Sentence };
                let ((_, delay), text) = self.play(expect, recording, &audio).await;
                delays.push(delay);
                text
            };
            let said = units(&recording.said, language == "zh");
            let wrong = strsim::generic_levenshtein(&said, &units(&text, language == "zh"));
            if wrong > 0 {
                self.miss(&recording.said, &text);
            }
            (errors, all, samples) =
                (errors + wrong, all + said.len(), samples + recording.audio.len());
        }
        let cpu = (self.cpu() - cpu) * (60 * SECOND) as f64 / samples as f64;
        let percent = 100.0 * errors as f64 / all as f64;
        println!(
            "{name} {part}: {errors} errors in {all} ({percent:.1} %); {cpu:.1} CPU-s for a minute of talk"
        );
        print_delays("last sound to `heard`", &delays);
    }

    /// Plays recordings in real time. In each round of `seconds`, each stream speaks at a random moment.
    async fn timing(
        &self,
        part: &str,
        expect: Expect,
        (streams, rounds, seconds): (u64, usize, usize),
    ) {
        let fits = |recording: &&Recording| match expect {
            Expect::Choice => recording.menu.contains(&recording.said),
            Expect::Digits | Expect::Sentence | Expect::Transcript => recording.menu.is_empty(),
        };
        let recordings: &Vec<_> = &self.groups.values().flatten().filter(fits).collect();
        let (start, cpu) = (Instant::now(), self.cpu());
        let all = join_all((0..streams).map(async |stream| {
            let (mut random, mut delays) = (StdRng::seed_from_u64(stream), Vec::new());
            for _ in 0..rounds {
                let recording = recordings[random.random_range(0..recordings.len())];
                let mut audio = recording.padded(false);
                let spare = (seconds * SECOND).saturating_sub(audio.len());
                audio.resize(audio.len() + spare, 0);
                audio.rotate_right(random.random_range(0..=spare));
                delays.push(self.play(expect, recording, &audio).await.0);
            }
            delays
        }));
        let (onsets, results): (Vec<_>, Vec<_>) = all.await.into_iter().flatten().unzip();
        println!("{part}: {:.2} cores", (self.cpu() - cpu) / start.elapsed().as_secs_f64());
        print_delays("first sound to `started`", &onsets);
        print_delays("last sound to `heard`", &results);
    }

    /// The milliseconds from the first loud frame to `Started`, and from the last one to the last `Heard`, and the text.
    /// A frame is loud within 25 dB of the loudest.
    async fn play(
        &self,
        expect: Expect,
        recording: &Recording,
        audio: &[i16],
    ) -> ((Option<i64>, Option<i64>), String) {
        let peak = |frame: &[i16]| frame.iter().map(|sample| sample.unsigned_abs()).max().unwrap();
        let loud = peak(audio) / 18;
        let first = audio.chunks(160).position(|frame| peak(frame) > loud).unwrap();
        let last = audio.chunks(160).rposition(|frame| peak(frame) > loud).unwrap();
        let menu = Vec::from_iter(recording.menu.iter().map(String::as_str));
        let mut stream = self.process.listen(expect, Some(recording.language()), &menu).await;
        let (start, mut frames) = (Instant::now(), audio.chunks(160));
        let since = |frame: usize| start.elapsed().as_millis() as i64 - 20 * frame as i64;
        let mut ticks = tokio::time::interval_at((start + FRAME).into(), FRAME);
        let (mut onset, mut result, mut is_open, mut text) = (None, None, false, String::new());
        while frames.len() > 0 || is_open {
            tokio::select! {
                _ = ticks.tick() => stream.play(frames.next().unwrap_or(&[0; 160])).await,
                event = stream.next() => {
                    is_open = matches!(event, Event::Started | Event::Continues);
                    onset = onset.or(Some(since(first)));
                    if let Event::Heard(heard) = event {
                        text += &(heard.text + " ");
                        result = Some(since(last + 1));
                    }
                }
            }
        }
        ((onset, result), text)
    }
}

fn print_delays(name: &str, delays: &[Option<i64>]) {
    let mut ms = Vec::from_iter(delays.iter().flatten());
    ms.sort_unstable();
    if let Some(median) = ms.get(ms.len() / 2) {
        let p95 = ms[ms.len() * 95 / 100];
        println!("  {name}: median {median} ms, p95 {p95} ms, in {} of {}", ms.len(), delays.len());
    }
}

/// English words or Chinese characters, without case and punctuation.
fn units(text: &str, is_chinese: bool) -> Vec<String> {
    let text =
        if is_chinese { &normalize(text, Language::Chinese).replace('幺', "一") } else { text };
    let spaced: String = (text.to_lowercase().chars())
        .map(|c| match c {
            '\'' => String::new(),
            _ if c.is_ascii_alphanumeric() => c.to_string(),
            _ if c.is_alphanumeric() => format!(" {c} "),
            _ => " ".to_owned(),
        })
        .collect();
    spaced.split_whitespace().map(str::to_owned).collect()
}
