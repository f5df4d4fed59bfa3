//! What simulated people say: short files in G.711 µ-law, spoken by speech models.
//!
//! Three voices of Piper (MIT): `en_GB-cori-high`, `en_US-john-medium` and
//! `en_US-ljspeech-medium`, which learnt from recordings in the public domain. The Chinese ones are of Kokoro (Apache-2.0). Nobody who exists
//! speaks, and what is said is made up. Owns the files; [`super::talk`] says when one is played.

use tandem_media::clip::Clip;

/// What one person says in a conversation, in this order.
#[derive(Clone, Copy, Debug)]
pub(super) struct Lines {
    pub(super) says: [&'static [u8]; 3],
    /// When nobody answers.
    pub(super) asks: &'static [u8],
}

macro_rules! voice {
    ($($name:literal),+) => {
        include_bytes!(concat!("voices/", $($name,)+ ".wav"))
    };
}

macro_rules! lines {
    ($what:literal, $voice:literal) => {
        Lines {
            says: [voice!($what, "-1"), voice!($what, "-2"), voice!($what, "-3")],
            asks: voice!("there-", $voice),
        }
    };
}

pub(super) const LAMP: Lines = lines!("lamp", "cori");
pub(super) const ADDRESS: Lines = lines!("address", "john");
pub(super) const KETTLE: Lines = lines!("kettle", "lj");
pub(super) const INVOICE: Lines = lines!("invoice", "cori");
pub(super) const PRESENT: Lines = lines!("present", "john");

pub(super) const STATUS_ZH: Lines = lines!("zh-status", "xiaoxiao");
pub(super) const FEE_ZH: Lines = lines!("zh-fee", "yunxi");

macro_rules! lead {
    ($decision:literal, $voice:literal) => {
        Lines {
            says: [voice!("about-", $voice), voice!($decision), voice!("bye-", $voice)],
            asks: voice!("there-", $voice),
        }
    };
}

/// Leads whom a campaign calls.
pub(super) const SHE_BUYS: Lines = lead!("buys-cori", "cori");
pub(super) const HE_BUYS: Lines = lead!("buys-john", "john");
pub(super) const DECLINES: Lines = lead!("declines", "john");
pub(super) const WANTS_CALLBACK: Lines = lead!("later", "cori");
pub(super) const OPTS_OUT: Lines = lead!("stop", "john");

/// Colleagues.
pub(super) const OUTBOUND: Lines = lines!("outbound", "lj");
pub(super) const AGENT_ZH: Lines = lines!("zh-agent", "xiaoxiao");
pub(super) const SHE: Lines = lines!("agent-f", "lj");
pub(super) const HE: Lines = lines!("agent-m", "john");

/// What is left behind the tone.
pub(super) const MESSAGE: &[u8] = voice!("message-1");

/// A mailbox's greeting, a short pause, and a beep of 1 kHz for half a second.
pub(super) fn mailbox() -> Clip {
    const BEEP: [i16; 8] = [0, 5_657, 8_000, 5_657, 0, -5_657, -8_000, -5_657];
    let pcm = [clip(voice!("mailbox")).pcm(), &[0; 2_400], &BEEP.repeat(500)].concat();
    Clip::from_pcm(&pcm).expect("a test makes it")
}

/// The sound of a file.
pub(super) fn clip(file: &[u8]) -> Clip {
    Clip::from_wav(file).expect("a test reads every file")
}

#[cfg(test)]
mod tests {
    use tandem_media::answer_detection::{AnswerDetector, Awaited, Verdict};

    use super::*;

    fn verdict(clip: &Clip) -> Option<Verdict> {
        AnswerDetector::new(Awaited::Answer)
            .handle_pcm(&[&[0; 2_400], clip.pcm(), &[0; 16_000]].concat())
    }

    #[test]
    fn the_detector_tells_the_mailbox_from_the_people() {
        assert_eq!(verdict(&mailbox()), Some(Verdict::Mailbox));
        for lines in [LAMP, ADDRESS, KETTLE, STATUS_ZH, FEE_ZH] {
            assert!(matches!(verdict(&clip(lines.asks)), Some(Verdict::Person { .. })));
        }
    }

    #[test]
    fn every_file_is_a_voice_of_a_few_seconds() {
        let all = [LAMP, ADDRESS, KETTLE, INVOICE, PRESENT, SHE, HE, STATUS_ZH, FEE_ZH, AGENT_ZH];
        let outbound = [SHE_BUYS, HE_BUYS, DECLINES, WANTS_CALLBACK, OPTS_OUT, OUTBOUND];
        let files = all
            .iter()
            .chain(&outbound)
            .flat_map(|lines| lines.says.into_iter().chain([lines.asks]));
        for file in files.chain([MESSAGE]) {
            let clip = clip(file);
            assert!((1_000..7_000).contains(&clip.ms()), "{} ms", clip.ms());
            let loudest = clip.pcm().iter().map(|sample| sample.unsigned_abs()).max();
            assert!(loudest > Some(8_000), "{loudest:?}");
        }
    }
}
