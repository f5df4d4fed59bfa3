//! What callers hear that no flow names: music on hold, the tone of a far phone, and the one before
//! a message.
//!
//! Owns the melody that is played where no music is configured. It is made here, note by note, so
//! a node without a single sound file is a complete call centre.

use std::path::Path;
use std::sync::LazyLock;

use anyhow::Context as _;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::BEEP_MS;
use tandem_media::clip::Clip;
use tandem_media::tone::Ringback;
use tandem_settings::config::Config;

/// Samples of a second of a clip.
const RATE: f64 = 8_000.0;

/// Quarter notes of the melody, a pentatonic round in D: Hz, and length in quarters.
const MELODY: [(f64, f64); 16] = [
    (293.66, 1.0),
    (369.99, 1.0),
    (440.00, 1.0),
    (493.88, 1.0),
    (587.33, 2.0),
    (493.88, 1.0),
    (440.00, 1.0),
    (369.99, 1.0),
    (440.00, 1.0),
    (369.99, 1.0),
    (329.63, 1.0),
    (293.66, 2.0),
    (246.94, 1.0),
    (293.66, 1.0),
    (220.00, 1.0),
    (293.66, 3.0),
];

/// Seconds of a quarter note.
const QUARTER: f64 = 0.42;

/// Loudness of the melody: −20 dBm0, below speech, since one listens to it for minutes.
const AMPLITUDE: f64 = 2_000.0;

/// The music of the configuration, or the melody.
///
/// # Errors
/// The file cannot be read or is not audio.
pub fn music(config: &Config) -> anyhow::Result<Clip> {
    match &config.media.music {
        Some(file) => read("the music", &config.input(file)),
        None => Clip::from_pcm(&melody()).context("the melody is a clip"),
    }
}

/// Hz of the tone before a message: what answering machines have, clear of all keys' tones.
const BEEP_HZ: f64 = 1_000.0;

/// The tone after which a caller speaks a message. Made once.
pub fn beep() -> Clip {
    static BEEP: LazyLock<Clip> = LazyLock::new(|| {
        let samples = (f64::from(BEEP_MS) / 1_000.0 * RATE) as usize;
        let pcm: Vec<i16> = (0..samples)
            .map(|at| {
                let edge = (at.min(samples - at) as f64 / (0.005 * RATE)).min(1.0);
                let wave = (std::f64::consts::TAU * BEEP_HZ * at as f64 / RATE).sin();
                (AMPLITUDE * wave * edge) as i16
            })
            .collect();
        Clip::from_pcm(&pcm).expect("it is neither empty nor long")
    });
    BEEP.clone()
}

/// What callers hear while a phone rings: the configured file, or else the tone of the configured
/// country, or else the most common one.
///
/// # Errors
/// The file cannot be read or is not audio.
pub fn ringback(config: &Config) -> anyhow::Result<Clip> {
    if let Some(file) = &config.media.ringback {
        return read("the ringback tone", &config.input(file));
    }
    Ok(country_ringback(config))
}

/// The tone of the configured country, or else the most common one.
pub fn country_ringback(config: &Config) -> Clip {
    let Some(code) = &config.numbering().country_code else {
        tracing::info!("[numbering] country_code is not set: {DEFAULT_RINGBACK}");
        return Clip::from_tone(Ringback::DEFAULT);
    };
    Clip::from_tone(Ringback::of_country(code.as_str()).unwrap_or(Ringback::DEFAULT))
}

/// [`Ringback::DEFAULT`] in words.
const DEFAULT_RINGBACK: &str = "callers hear the default ringback tone (425 Hz, 1 s on, 4 s off)";

/// A warning for the operator if the configured country's ringback tone is not known.
pub fn missing_ringback(config: &Config) -> Option<Diagnostic> {
    let code = config.numbering().country_code.as_ref()?.as_str();
    (config.media.ringback.is_none() && Ringback::of_country(code).is_none())
        .then(|| advice_no_ringback(code, DEFAULT_RINGBACK))
}

fn read(what: &str, file: &Path) -> anyhow::Result<Clip> {
    let name = file.display();
    let bytes = std::fs::read(file).with_context(|| format!("{what} {name} cannot be read"))?;
    Clip::from_wav(&bytes).with_context(|| format!("{what} {name} cannot be played"))
}

/// Plucked notes: a sine with two overtones that fades, so that notes do not click.
fn melody() -> Vec<i16> {
    let mut pcm = Vec::new();
    for (hertz, quarters) in MELODY {
        let seconds = quarters * QUARTER;
        let samples = (seconds * RATE) as usize;
        pcm.extend((0..samples).map(|at| {
            let time = at as f64 / RATE;
            let wave = |overtone: f64| (std::f64::consts::TAU * hertz * overtone * time).sin();
            let tone = wave(1.0) + 0.3 * wave(2.0) + 0.1 * wave(3.0);
            let attack = (time / 0.01).min(1.0);
            let release = ((seconds - time) / 0.03).clamp(0.0, 1.0);
            (AMPLITUDE * tone * attack * release * (-1.5 * time).exp()) as i16
        }));
    }
    pcm
}

tandem_center::diagnostics! {
    advice_no_ringback(code, effect):
        "no ringback tone is known for country code {code}: {effect}; set [media] ringback to a WAV file",
        "系统没有国家代码 {code} 的回铃音，来电者将听到默认回铃音。运维人员可在 `[media] ringback` 中指定 WAV 文件";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tone_before_a_message_is_as_long_as_the_centre_counts() {
        assert_eq!(beep().ms(), BEEP_MS);
    }

    #[test]
    fn ringback_follows_the_country_and_an_unknown_country_is_reported() {
        let mut config = Config::built_in();
        let of = |code| Ringback::of_country(code).unwrap();
        for (code, tone) in [(None, of("49")), (Some("44"), of("44")), (Some("86"), of("86"))] {
            config.node_numbering.country_code = code.map(|code| code.parse().unwrap());
            assert!(ringback(&config).unwrap().pcm() == tone.period(), "{code:?}");
            assert_eq!(missing_ringback(&config), None);
        }
        config.node_numbering.country_code = Some("999".parse().unwrap());
        assert!(ringback(&config).unwrap().pcm() == Ringback::DEFAULT.period());
        let warning = missing_ringback(&config).unwrap().message;
        assert!(warning.starts_with("no ringback tone is known for country code 999"), "{warning}");

        let prompts = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../config/prompts");
        config.media.ringback = Some(prompts.join("silence_100ms.wav"));
        assert_eq!((ringback(&config).unwrap().ms(), missing_ringback(&config)), (100, None));
        config.media.ringback = Some(prompts.join("none.wav"));
        let error = ringback(&config).unwrap_err().to_string();
        assert!(error.starts_with("the ringback tone ") && error.ends_with("cannot be read"));
    }

    #[test]
    fn the_melody_is_quiet_and_goes_round_without_a_click() {
        let pcm = melody();
        let loudest = pcm.iter().map(|sample| sample.unsigned_abs()).max().unwrap();
        assert!((1_000..4_000).contains(&loudest), "{loudest}");
        assert!(pcm.windows(2).all(|pair| (i32::from(pair[0]) - i32::from(pair[1])).abs() < 2_500));
        assert_eq!((pcm[0], pcm[pcm.len() - 1]), (0, 0));
    }
}
