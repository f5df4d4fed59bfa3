//! The ringback tone of each country. It is the only call progress tone that a node plays.
//!
//! ITU-T E.180 leaves the tones to each country and lists them in "Various tones used in national
//! networks". The figures here were checked against Asterisk's `indications.conf`, which cites that
//! list, FreeSWITCH's `vars.xml` and spandsp's `global-tones.xml`. A modulated tone is made of two
//! frequencies that beat.

use std::f64::consts::TAU;

use crate::frame::{Rate, saturate_f32};

/// The peak of a tone, both frequencies together: −10 dBm0 (Q.35 §2 recommends −10 ± 5).
const PEAK: f64 = 7_190.0;
/// The rise and fall at each edge, so that the tone does not click.
const RAMP_MS: u32 = 5;

/// Two short rings and a pause, as in the United Kingdom.
const DOUBLE: &[(u32, u32)] = &[(400, 200), (400, 2_000)];

/// Country calling codes (E.164), separated by spaces, and their tone.
const COUNTRIES: &[(&str, Ringback)] = &[
    ("7 30 31 39 41 45 47 48 49 52 54 55 58 62 297 355 358 359 370 372 381 420", Ringback::DEFAULT),
    ("1", Ringback::new(&[440, 480], &[(2_000, 4_000)])),
    ("27 61", Ringback::new(&[383, 417], DOUBLE)),
    ("32", Ringback::new(&[425], &[(1_000, 3_000)])),
    ("33", Ringback::new(&[440], &[(1_500, 3_500)])),
    ("34 357", Ringback::new(&[425], &[(1_500, 3_000)])),
    ("36", Ringback::new(&[425], &[(1_250, 3_750)])),
    ("43 66", Ringback::new(&[420], &[(1_000, 5_000)])),
    ("44 64", Ringback::new(&[400, 450], DOUBLE)),
    ("46 351", Ringback::new(&[425], &[(1_000, 5_000)])),
    ("56 972", Ringback::new(&[400], &[(1_000, 3_000)])),
    ("60", Ringback::new(&[425], DOUBLE)),
    ("63", Ringback::new(&[425, 480], &[(1_000, 4_000)])),
    ("65", Ringback::new(&[413, 437], DOUBLE)),
    ("81", Ringback::new(&[380, 420], &[(1_000, 2_000)])),
    ("82 886", Ringback::new(&[440, 480], &[(1_000, 2_000)])),
    ("86", Ringback::new(&[450], &[(1_000, 4_000)])),
    ("90", Ringback::new(&[450], &[(2_000, 4_000)])),
    ("91", Ringback::new(&[375, 425], DOUBLE)),
    ("92", Ringback::new(&[400], &[(1_000, 2_000)])),
    ("213", Ringback::new(&[425], &[(1_500, 3_500)])),
    ("852", Ringback::new(&[440, 480], &[(400, 200), (400, 3_000)])),
    ("966", Ringback::new(&[425], &[(1_200, 4_600)])),
];

/// What a caller hears while the called phone rings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ringback {
    /// The frequencies that sound together.
    hz: &'static [u16],
    /// Each ring of a period and the pause after it, in milliseconds.
    cadence: &'static [(u32, u32)],
}

impl Ringback {
    /// 425 Hz, 1 s on and 4 s off: the most common tone, for countries that are not listed.
    pub const DEFAULT: Self = Self::new(&[425], &[(1_000, 4_000)]);

    const fn new(hz: &'static [u16], cadence: &'static [(u32, u32)]) -> Self {
        Self { hz, cadence }
    }

    /// The tone of the country with this calling code, such as `"44"`, if it is listed.
    pub fn of_country(code: &str) -> Option<Self> {
        let found = COUNTRIES.iter().find(|(codes, _)| codes.split(' ').any(|one| one == code));
        found.map(|(_, tone)| *tone)
    }

    /// The samples of one period, at 8 kHz.
    pub fn period(self) -> Vec<i16> {
        let rate = Rate::Khz8;
        let ramp = rate.samples(RAMP_MS);
        let mut pcm = Vec::new();
        for (on_ms, off_ms) in self.cadence {
            let on = rate.samples(*on_ms);
            pcm.extend((0..on).map(|at| {
                let turns = at as f64 / f64::from(rate.hz()) * TAU;
                let wave: f64 = self.hz.iter().map(|hz| (f64::from(*hz) * turns).sin()).sum();
                let edge = (at + 1).min(on - at).min(ramp) as f64 / ramp as f64;
                saturate_f32((wave / self.hz.len() as f64 * PEAK * edge) as f32)
            }));
            pcm.resize(pcm.len() + rate.samples(*off_ms), 0);
        }
        pcm
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::frame::FRAME_SAMPLES_8K;
    use crate::testing::{Signal, correlation, rms};

    #[test]
    fn ringback_has_its_country_s_frequencies_and_cadence() {
        let cases: [(&str, &[f64], &[usize]); 7] = [
            ("86", &[450.0], &[1_000, 4_000]),
            ("1", &[440.0, 480.0], &[2_000, 4_000]),
            ("49", &[425.0], &[1_000, 4_000]),
            ("33", &[440.0], &[1_500, 3_500]),
            ("44", &[400.0, 450.0], &[400, 200, 400, 2_000]),
            ("81", &[380.0, 420.0], &[1_000, 2_000]),
            ("852", &[440.0, 480.0], &[400, 200, 400, 3_000]),
        ];
        for (code, frequencies, cadence) in cases {
            let pcm = Ringback::of_country(code).unwrap().period();
            let sounds: Vec<bool> = pcm.chunks(80).map(|piece| rms(piece) > 500.0).collect();
            let ms: Vec<_> = sounds.chunk_by(|a, b| a == b).map(|part| part.len() * 10).collect();
            assert_eq!(ms, cadence, "+{code}");
            let pure = frequencies.iter().fold(Signal::rate(8_000), |sum, hz| sum.tone(*hz, 3e3));
            assert!(correlation(&pcm[..2_400], &pure.seconds(0.3)) > 0.99, "+{code}");
        }
    }

    #[test]
    fn a_country_is_listed_once_and_its_period_is_whole_frames() {
        let mut seen = BTreeSet::new();
        for (codes, tone) in COUNTRIES {
            assert!(codes.split(' ').all(|code| seen.insert(code)), "{codes}");
            assert!(tone.period().len().is_multiple_of(FRAME_SAMPLES_8K), "{codes}");
        }
        assert_eq!(["", "4", "999"].map(Ringback::of_country), [None; 3]);
    }

    #[test]
    fn chinese_tones_are_450_hz_at_minus_10_dbm0() {
        let pcm = &Ringback::of_country("86").unwrap().period()[..8_000];
        let pure = Signal::rate(8_000).tone(450.0, PEAK).seconds(1.0);
        assert!(correlation(&pcm[40..7_960], &pure[40..7_960]) > 0.9999);
        // A full-scale sine, rms 23,170, is +3.17 dBm0 (G.711 table 5).
        let dbm0 = 20.0 * (rms(pcm) / 16_080.0).log10();
        assert!((dbm0 + 10.0).abs() < 0.5, "{dbm0}");
    }
}
