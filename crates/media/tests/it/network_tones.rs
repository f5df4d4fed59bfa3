//! The detector before the answer and during a message: the network's tones, and all that must not pass for them.

use tandem_media::answer_detection::{AnswerDetector, Awaited, Verdict, sounds_like_speech};
use tandem_media::tone::Ringback;

use crate::answer_detection::{
    LINES, MAILBOXES, PEOPLE, Sound, frames, in_all_voices, pause, tone,
};

/// Whether any other sound was reported, and the final verdict. All lines and all alignments with the packets must agree.
#[track_caller]
fn hear(awaited: Awaited, sound: &[f32]) -> (bool, Option<Verdict>) {
    let over = |(line, offset_ms): ((f32, f32), usize)| {
        let mut detector = AnswerDetector::new(awaited);
        let sound = [&pause(200 + offset_ms)[..], sound].concat();
        let frames = frames(&sound, line).take(sound.len() / 160 + 10);
        let verdicts = Vec::from_iter(frames.filter_map(|pcm| detector.handle_pcm(&pcm)));
        let last = verdicts.last().copied().filter(|verdict| *verdict != Verdict::Sound);
        (verdicts.contains(&Verdict::Sound), last)
    };
    // The noise of the third line is itself as loud as a soft voice.
    let heard = [(LINES[0], 0), (LINES[0], 13), (LINES[1], 5), (LINES[1], 18)].map(over);
    assert!(heard.iter().all(|one| *one == heard[0]), "{heard:?}");
    assert_eq!(over((LINES[2], 9)).1, heard[0].1, "over a noisy line");
    heard[0]
}

fn notes(notes: &[(f32, usize)]) -> Sound {
    notes.iter().flat_map(|(hz, ms)| tone(&[*hz], *ms)).collect()
}

fn busy_tones() -> [Sound; 6] {
    let cadence = |hz: &[f32], ms| [tone(hz, ms), pause(ms)].concat().repeat(5);
    [
        cadence(&[450.0], 350),
        cadence(&[425.0], 480),
        cadence(&[425.0], 240),
        cadence(&[400.0], 375),
        cadence(&[480.0, 620.0], 500),
        cadence(&[480.0, 620.0], 250),
    ]
}

/// Chords without a pause.
fn music() -> Sound {
    let chords = [[262.0, 330.0, 784.0], [349.0, 440.0, 1_047.0], [392.0, 988.0, 1_397.0]];
    chords.iter().flat_map(|chord| tone(chord, 330)).collect::<Sound>().repeat(4)
}

#[test]
fn special_information_tones_tell_a_dead_number_from_congestion() {
    use Verdict::{Congestion, DeadNumber};
    for (name, first, second, verdict) in [
        ("intercept", (913.8, 274), (1_370.6, 274), DeadNumber),
        ("vacant code", (985.2, 380), (1_370.6, 274), DeadNumber),
        ("local reorder", (913.8, 274), (1_428.5, 380), Congestion),
        ("distant reorder", (985.2, 274), (1_370.6, 380), Congestion),
        ("no local circuit", (985.2, 380), (1_428.5, 380), Congestion),
        ("no distant circuit", (913.8, 380), (1_370.6, 380), Congestion),
        ("other failure", (913.8, 380), (1_428.5, 274), Congestion),
    ] {
        let sound = notes(&[first, second, (1_776.7, 380)]);
        assert_eq!(hear(Awaited::EarlyMedia, &sound).1, Some(verdict), "{name}");
    }
    for (ms, gap_ms) in [(330, 0), (330, 30), (260, 0), (400, 30)] {
        let tones = [950.0, 1_400.0, 1_800.0].map(|hz| [tone(&[hz], ms), pause(gap_ms)].concat());
        assert_eq!(hear(Awaited::EarlyMedia, &tones.concat()).1, Some(DeadNumber), "{ms} ms");
    }
}

#[test]
fn a_busy_tone_is_recognised_before_the_answer_and_is_no_message() {
    let words = &in_all_voices(&MAILBOXES[..1])[0];
    for (index, busy) in busy_tones().iter().enumerate() {
        for awaited in [Awaited::EarlyMedia, Awaited::Message] {
            assert_eq!(hear(awaited, busy), (false, Some(Verdict::Busy)), "{index}, {awaited:?}");
        }
        let message = [&words[..], &pause(300), busy].concat();
        assert_eq!(hear(Awaited::Message, &message), (true, Some(Verdict::Busy)), "{index}");
    }
}

#[test]
fn ringback_music_and_speech_give_no_verdict() {
    for country in ["86", "1", "49", "44", "61", "60", "65", "81", "91", "43"] {
        let period = Ringback::of_country(country).unwrap().period();
        let ring: Sound = period.iter().map(|sample| f32::from(*sample) / 16_000.0).collect();
        assert_eq!(hear(Awaited::EarlyMedia, &ring.repeat(4)), (false, None), "+{country}");
    }
    let staccato = [392.0, 440.0, 494.0, 440.0].map(|hz| [tone(&[hz], 350), pause(350)].concat());
    for (name, sound) in [
        ("chords", music()),
        ("a tune in the band of busy tones", staccato.concat().repeat(2)),
        ("three slow notes", notes(&[(988.0, 600), (1_397.0, 600), (1_760.0, 600)])),
        (
            "three notes within a tune",
            notes(&[(784.0, 330), (988.0, 330), (1_397.0, 330), (1_760.0, 330)]),
        ),
        ("a continuous tone", tone(&[425.0], 6_000)),
    ] {
        assert_eq!(hear(Awaited::EarlyMedia, &sound).1, None, "{name}");
    }
    for (index, words) in in_all_voices(&[PEOPLE[1], PEOPLE[5], MAILBOXES[1]]).iter().enumerate() {
        for awaited in [Awaited::EarlyMedia, Awaited::Message] {
            assert_eq!(hear(awaited, words), (true, None), "{index}, {awaited:?}");
        }
    }
}

#[test]
fn only_speech_without_music_is_worth_recognising() {
    let is_speech = |sound: &[f32]| {
        sounds_like_speech(&Vec::from_iter(frames(sound, LINES[0]).take(100).flatten()))
    };
    for (index, words) in in_all_voices(&MAILBOXES).iter().enumerate() {
        assert!(is_speech(&words[800..]), "{index}");
        let advertisement = words.iter().zip(music()).map(|(word, note)| 0.6 * word + 0.5 * note);
        assert!(!is_speech(&Sound::from_iter(advertisement)), "{index} over music");
    }
    assert!(!is_speech(&music()) && !is_speech(&music()[..800]) && !is_speech(&[]));
}
