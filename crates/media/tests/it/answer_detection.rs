//! The answer detector on greetings by espeak-ng and on tones, through A-law with noise.
//!
//! Needs `espeak-ng` on the path. `--nocapture` prints the figures of the manual.

use std::f32::consts::TAU;
use std::process::Command;

use tandem_media::answer_detection::{AnswerDetector, Awaited, Verdict};
use tandem_media::codec::g711;
use tandem_media::frame::Rate;
use tandem_media::tone::Ringback;
use tandem_media::wav;

const EN: &str = "en-us";
const ZH: &str = "cmn-latn-pinyin";

pub(crate) const PEOPLE: [(&str, &str); 10] = [
    (EN, "Hello?"),
    (EN, "Yes?"),
    (EN, "Hello, who is this?"),
    (EN, "Good morning, Anna Miller speaking."),
    (EN, "Miller's garage, how can I help you?"),
    (ZH, "wei2?"),
    (ZH, "wei2, ni3 hao3."),
    (ZH, "wei2, nin2 hao3, qing3 wen4 na3 wei4?"),
    (ZH, "ni3 hao3, wo3 shi4 wang2 ming2."),
    (ZH, "en4, shei2 a1?"),
];
pub(crate) const MAILBOXES: [(&str, &str); 2] = [
    (
        EN,
        "Hi, this is Anna. I can't take your call right now. Please leave a message after the tone.",
    ),
    (
        ZH,
        "nin2 hao3, wo3 xian4 zai4 wu2 fa3 jie1 ting1 dian4 hua4, qing3 zai4 ti2 shi4 yin1 hou4 liu2 yan2.",
    ),
];
const SCREENINGS: [(&str, &str); 2] = [
    (
        EN,
        "Hi, please say your name and why you are calling, and I will check whether this person is available.",
    ),
    (
        ZH,
        "nin2 hao3, wo3 shi4 ji1 zhu3 de5 zhi4 neng2 zhu4 li3, qing3 shuo1 chu1 nin2 de5 xing4 ming2 he2 lai2 dian4 yuan2 yin1.",
    ),
];
const RECEPTIONISTS: [(&str, &str); 2] = [
    (
        EN,
        "Good morning, you have reached the dental practice of Doctor Miller, this is Anna speaking, how can I help you?",
    ),
    (
        ZH,
        "nin2 hao3, zhe4 li3 shi4 dong1 fang1 mao4 yi4 gong1 si1 qian2 tai2, wo3 shi4 xiao3 wang2, qing3 wen4 you3 shen2 me5 ke3 yi3 bang1 nin2?",
    ),
];
const MENU: &str = "Welcome to the service line of the city's water works. To report a leak, press \
    one. For questions about your bill, press two. If you are moving house, press three. For our \
    opening hours, press four. For anything else, please hold the line, and we will be with you.";

/// Variant, pitch and words a minute.
const VOICES: [(&str, u32, u32); 4] =
    [("", 40, 150), ("+f2", 60, 175), ("+m3", 25, 190), ("+f4", 90, 160)];

/// The peak of the speech, and the level of the noise in dBm0.
pub(crate) const LINES: [(f32, f32); 3] = [(20_000.0, -60.0), (4_000.0, -50.0), (12_000.0, -38.0)];

pub(crate) type Sound = Vec<f32>;

/// Scales speech to a peak of 1, and cuts off the silence around it.
fn trimmed(file: &[u8]) -> Sound {
    let pcm = wav::read(file).expect("it is WAV").to_mono(Rate::Khz8).expect("its rate is usual");
    let peak = pcm.iter().map(|sample| f32::from(*sample).abs()).fold(1.0, f32::max);
    let sound: Sound = pcm.iter().map(|sample| f32::from(*sample) / peak).collect();
    let is_speech = |sample: &f32| sample.abs() > 0.05;
    let first = sound.iter().position(is_speech).expect("something is said");
    sound[first..=sound.iter().rposition(is_speech).expect("something is said")].to_vec()
}

fn say((language, text): (&str, &str), (variant, pitch, speed): (&str, u32, u32)) -> Sound {
    let (voice, pitch, speed) =
        (format!("{language}{variant}"), pitch.to_string(), speed.to_string());
    let output = Command::new("espeak-ng")
        .args(["--stdout", "-v", &voice, "-p", &pitch, "-s", &speed, text])
        .output()
        .expect("espeak-ng is installed");
    assert!(output.status.success(), "espeak-ng: {output:?}");
    trimmed(&output.stdout)
}

pub(crate) fn in_all_voices(texts: &[(&str, &str)]) -> Vec<Sound> {
    texts.iter().flat_map(|text| VOICES.map(|voice| say(*text, voice))).collect()
}

pub(crate) fn pause(ms: usize) -> Sound {
    vec![0.0; ms * 8]
}

pub(crate) fn tone(frequencies: &[f32], ms: usize) -> Sound {
    let wave = |at: usize| -> f32 {
        frequencies.iter().map(|hz| (TAU * (hz * at as f32 / 8_000.0).fract()).sin()).sum()
    };
    (0..ms * 8).map(|at| 0.4 * wave(at) / frequencies.len() as f32).collect()
}

/// A sound and the endless noise after it, as the packets of a line.
pub(crate) fn frames(sound: &[f32], (peak, noise): (f32, f32)) -> impl Iterator<Item = [i16; 160]> {
    let noise = 16_080.0 * 10_f32.powf(noise / 20.0) * 3_f32.sqrt();
    let mut random = sound.len() as u32;
    (0..).map(move |frame: usize| {
        std::array::from_fn(|at| {
            random = random.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            let sample = sound.get(frame * 160 + at).unwrap_or(&0.0) * peak
                + random as i32 as f32 / i32::MAX as f32 * noise;
            g711::alaw_decode(g711::alaw_encode(sample as i16))
        })
    })
}

/// The verdict on a sound and the 8 s after it, and how many ms after the sound's end it came.
fn hear(awaited: Awaited, sound: &[f32], line: (f32, f32)) -> Option<(Verdict, i32)> {
    let mut detector = AnswerDetector::new(awaited);
    frames(sound, line).take(sound.len() / 160 + 400).enumerate().find_map(|(frame, pcm)| {
        let after_ms = (frame as i32 + 1) * 20 - sound.len() as i32 / 8;
        detector.handle_pcm(&pcm).map(|verdict| (verdict, after_ms))
    })
}

/// The verdicts on each sound over each line, after a short silence.
fn verdicts(sounds: &[Sound]) -> Vec<(Verdict, i32)> {
    let over_lines = |(index, sound): (usize, &Sound)| {
        let sound = [&pause(150 + index * 37 % 900)[..], sound].concat();
        LINES.map(|line| hear(Awaited::Answer, &sound, line).expect("there is a verdict"))
    };
    sounds.iter().enumerate().flat_map(over_lines).collect()
}

fn is_person(verdict: Verdict) -> bool {
    matches!(verdict, Verdict::Person { .. })
}

fn is_unsure(verdict: Verdict) -> bool {
    matches!(verdict, Verdict::Unsure { .. })
}

/// How often a beep is heard in speech that has none.
fn false_beeps(sounds: &[Sound]) -> usize {
    sounds
        .iter()
        .flat_map(|sound| LINES.map(|line| hear(Awaited::BeepOnly, sound, line)))
        .flatten()
        .count()
}

/// Prints a row of figures. Returns the share of right verdicts, and the p95 of their delay.
fn measure(name: &str, sounds: &[Sound], is_right: impl Fn(Verdict) -> bool) -> (f32, i32) {
    report(name, verdicts(sounds), is_right)
}

#[expect(clippy::print_stdout, reason = "the figures of the manual")]
fn report(
    name: &str,
    verdicts: Vec<(Verdict, i32)>,
    is_right: impl Fn(Verdict) -> bool,
) -> (f32, i32) {
    let (right, wrong): (Vec<_>, Vec<_>) =
        verdicts.into_iter().partition(|(verdict, _)| is_right(*verdict));
    let mut delays: Vec<i32> = right.iter().map(|(_, ms)| *ms).collect();
    delays.sort_unstable();
    let percentile =
        |percent: usize| delays.get(delays.len() * percent / 100).copied().unwrap_or(0);
    let (all, p50, p95) = (right.len() + wrong.len(), percentile(50), percentile(95));
    println!("{name}: {} of {all}, p50 {p50} ms, p95 {p95} ms, wrong: {wrong:?}", right.len());
    (right.len() as f32 / all as f32, p95)
}

#[test]
fn people_are_recognised_soon_after_their_greeting() {
    let greetings = in_all_voices(&PEOPLE);
    let (share, p95) = measure("people", &greetings, is_person);
    assert!(share >= 0.98 && p95 <= 1_200, "{share}, {p95} ms");
    for (verdict, after_ms) in verdicts(&greetings[..VOICES.len()]) {
        let Verdict::Person { ago_ms } = verdict else { panic!("{verdict:?}") };
        assert!((ago_ms as i32 - after_ms).abs() <= 150, "{ago_ms} ms, truly {after_ms} ms");
    }
    let again = [&greetings[0][..], &pause(600)].concat().repeat(8);
    assert_eq!(measure("hello again and again", &[again], is_person).0, 1.0);
}

#[test]
fn a_mailbox_is_recognised_when_its_beep_has_ended() {
    let beeps = [(1_000.0, 400, 500), (850.0, 180, 300), (1_400.0, 500, 0), (440.0, 500, 600)];
    let with_beeps = |greeting: &Sound| {
        beeps.map(|(hz, ms, gap)| [&greeting[..], &pause(gap), &tone(&[hz], ms)].concat())
    };
    let sounds: Vec<_> = in_all_voices(&MAILBOXES).iter().flat_map(with_beeps).collect();
    let (share, _) = measure("mailboxes", &sounds, |verdict| verdict == Verdict::Mailbox);
    assert!(share >= 0.95, "{share}");
    for hz in [600.0, 950.0, 1_000.0, 2_000.0] {
        for (verdict, after_ms) in verdicts(&[tone(&[hz], 1_000)]) {
            assert!(verdict == Verdict::Mailbox && (0..200).contains(&after_ms), "{hz} Hz");
        }
    }
}

#[test]
fn a_recording_without_a_beep_is_unsure_or_a_menu() {
    let screenings = in_all_voices(&SCREENINGS);
    assert!(measure("screenings", &screenings, is_unsure).0 >= 0.95);
    let menus = in_all_voices(&[(EN, MENU)]);
    assert!(measure("menus", &menus, |verdict| verdict == Verdict::Menu).0 >= 0.95);
    let endless = menus[0].repeat(4);
    let at_35_s = 35_000 - endless.len() as i32 / 8;
    assert_eq!(hear(Awaited::Answer, &endless, LINES[0]), Some((Verdict::Menu, at_35_s)));
}

#[test]
fn network_tones_and_a_fax_are_a_dead_number_or_unavailable() {
    let cadence = |hz: &[f32], on, off| [tone(hz, on), pause(off)].concat().repeat(4);
    let sounds = [
        [tone(&[950.0], 330), pause(30), tone(&[1_400.0], 330), pause(30), tone(&[1_800.0], 330)]
            .concat(),
        [tone(&[913.8], 274), tone(&[1_370.6], 274), tone(&[1_776.7], 380)].concat(),
        [tone(&[985.2], 380), tone(&[1_428.5], 380), tone(&[1_776.7], 380)].concat(),
        cadence(&[450.0], 350, 350),
        cadence(&[450.0], 700, 700),
        cadence(&[425.0], 480, 480),
        cadence(&[425.0], 240, 240),
        cadence(&[400.0], 375, 375),
        cadence(&[480.0, 620.0], 500, 500),
        cadence(&[480.0, 620.0], 250, 250),
        tone(&[400.0], 5_000),
        tone(&[2_100.0], 3_000),
    ];
    let (dead, others) = sounds.split_at(2);
    assert_eq!(measure("dead numbers", dead, |verdict| verdict == Verdict::DeadNumber).0, 1.0);
    assert_eq!(measure("unavailable", others, |verdict| verdict == Verdict::Unavailable).0, 1.0);
}

#[test]
fn ringback_after_the_answer_is_waited_out() {
    let hello = say(PEOPLE[0], VOICES[0]);
    for country in ["86", "1", "49", "44", "61", "60", "65", "81", "91", "43"] {
        let period = Ringback::of_country(country).unwrap().period();
        let ring: Sound = period.iter().map(|sample| f32::from(*sample) / 16_000.0).collect();
        for (verdict, after_ms) in verdicts(&[[&ring[..], &ring, &hello].concat()]) {
            let is_right = is_person(verdict) && (500..1_200).contains(&after_ms);
            assert!(is_right, "+{country}: {verdict:?} after {after_ms} ms");
        }
    }
}

#[test]
fn silence_noise_and_keys_count_as_a_person() {
    for line in LINES {
        assert_eq!(hear(Awaited::Answer, &[], line), Some((Verdict::Person { ago_ms: 0 }, 2_500)));
    }
    let keys = [[697.0, 1_209.0], [941.0, 1_336.0], [852.0, 1_477.0]].map(|hz| tone(&hz, 400));
    assert_eq!(measure("keys", &keys, is_person).0, 1.0);
}

#[test]
fn after_a_screening_only_a_greeting_is_a_person() {
    let (hello, announcement) = (say(PEOPLE[0], VOICES[1]), say(SCREENINGS[0], VOICES[0]));
    for line in LINES {
        let hear = |parts: &[&[f32]]| hear(Awaited::AfterScreening, &parts.concat(), line);
        assert_eq!(hear(&[&pause(30_000)]), None);
        assert_eq!(hear(&[&announcement]), None);
        let (verdict, after_ms) = hear(&[&announcement, &pause(5_000), &hello]).unwrap();
        assert!(is_person(verdict) && after_ms > 0, "{verdict:?} after {after_ms} ms");
        let mailbox = hear(&[&announcement, &pause(400), &tone(&[1_000.0], 400)]);
        assert_eq!(mailbox.unwrap().0, Verdict::Mailbox);
    }
}

/// Measures recordings of people: the WAV files in the folder `GREETINGS`. Those of 4 s and more
/// stand for long greetings.
#[test]
#[ignore = "needs a folder of recordings"]
fn recorded_people() {
    let folder = std::env::var("GREETINGS").expect("GREETINGS names a folder");
    let mut files: Vec<_> =
        std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path()).collect();
    files.retain(|path| path.extension().is_some_and(|extension| extension == "wav"));
    files.sort();
    let sounds: Vec<_> = files.iter().map(|path| trimmed(&std::fs::read(path).unwrap())).collect();
    let (short, long): (Vec<_>, Vec<_>) =
        sounds.into_iter().partition(|sound| sound.len() < 32_000);
    let (share, p95) = measure("under 4 s", &short, is_person);
    measure("longer", &long, |verdict| is_person(verdict) || is_unsure(verdict));
    assert_eq!(false_beeps(&[short, long].concat()), 0);
    assert!(share >= 0.98 && p95 <= 1_200, "{share}, {p95} ms");
}

#[test]
fn a_short_greeting_that_is_known_to_be_a_mailbox_ends_with_its_beep_or_a_long_silence() {
    let greeting = say((EN, "Thank you."), VOICES[0]);
    let with_beep = [greeting.clone(), pause(1_500), tone(&[1_000.0], 400)].concat();
    let verdict = |awaited, sound: &Sound| hear(awaited, sound, LINES[0]).unwrap();
    assert!(matches!(verdict(Awaited::Answer, &with_beep).0, Verdict::Person { .. }));
    assert!(matches!(verdict(Awaited::Beep, &with_beep), (Verdict::Mailbox, 0..=200)));
    assert!(matches!(verdict(Awaited::Beep, &greeting), (Verdict::Mailbox, 2_300..=2_800)));
}

#[test]
fn a_long_greeting_is_judged_in_time_for_an_agent() {
    let greetings = in_all_voices(&RECEPTIONISTS);
    let (share, p95) = measure("receptionists", &greetings, is_unsure);
    assert!(share >= 0.98 && p95 <= 1_300, "{share}, {p95} ms");
    assert_eq!(false_beeps(&greetings), 0);
    let verdict = |awaited| hear(awaited, &greetings[0], LINES[0]).unwrap().0;
    assert_eq!(verdict(Awaited::Answer), Verdict::Unsure { ago_ms: 1_200 });
    assert_eq!(verdict(Awaited::AnswerInVersion5), Verdict::Unsure { ago_ms: 2_500 });
}

/// The last verdict of the detectors that a call starts one after the other. Each misses 40 ms while the verdict is committed.
fn last_verdict(mut sound: &[f32], line: (f32, f32)) -> (Verdict, i32) {
    let mut last = hear(Awaited::Answer, sound, line).expect("there is a verdict");
    for awaited in [Awaited::BeepOrSpeech, Awaited::BeepOnly] {
        let Ok(left_ms) = usize::try_from(-last.1 - 40) else { break };
        sound = &sound[sound.len() - left_ms * 8..];
        last = hear(awaited, sound, line).unwrap_or(last);
    }
    last
}

#[test]
fn the_beep_of_a_mailbox_that_pauses_is_heard_after_the_first_verdict() {
    let hello = say(PEOPLE[0], VOICES[0]);
    let mut verdicts = Vec::new();
    for greeting in in_all_voices(&MAILBOXES) {
        assert_eq!(hear(Awaited::BeepOrSpeech, &greeting, LINES[0]).unwrap().0, Verdict::TalksOn);
        for sound in [
            [&hello[..], &pause(1_500), &greeting, &pause(400), &tone(&[1_000.0], 400)].concat(),
            [&pause(3_000)[..], &greeting, &pause(300), &tone(&[850.0], 180)].concat(),
            [&greeting[..], &pause(3_000), &tone(&[440.0], 500)].concat(),
        ] {
            verdicts.extend(LINES.map(|line| last_verdict(&sound, line)));
        }
    }
    assert!(
        report("mailboxes that pause", verdicts, |verdict| verdict == Verdict::Mailbox).0 >= 0.95
    );
    for sound in [hello, tone(&[852.0, 1_477.0], 400)] {
        assert_eq!(hear(Awaited::BeepOrSpeech, &sound, LINES[0]), None);
    }
}
