//! WAV files that say that they are synthetic.
//!
//! The label is the JSON object of China's GB 45438-2025, in a RIFF chunk named `AIGC`. Players skip chunks that they do not know.

use sha2::{Digest as _, Sha256};

use super::kokoro::SAMPLE_RATE;

/// A file of these mono samples of 16 bits.
pub(super) fn labelled(pcm: &[u8]) -> Vec<u8> {
    let id: String = Sha256::digest(pcm)[..16].iter().map(|byte| format!("{byte:02x}")).collect();
    // Label 1 means that the content is certainly generated. The producer is also its first propagator.
    let mut label = format!(
        r#"{{"Label":"1","ContentProducer":"Tandem","ProduceID":"{id}","ReservedCode1":"","ContentPropagator":"Tandem","PropagateID":"{id}","ReservedCode2":""}}"#
    );
    if label.len() % 2 == 1 {
        label.push(' '); // Chunks begin at even offsets.
    }
    let (pcm_mono, two_bytes_16_bits) = ([1, 0, 1, 0], [2, 0, 16, 0]);
    let format =
        [pcm_mono, SAMPLE_RATE.to_le_bytes(), (2 * SAMPLE_RATE).to_le_bytes(), two_bytes_16_bits];
    let chunks = [
        b"WAVE".to_vec(),
        chunk(b"fmt ", format.as_flattened()),
        chunk(b"AIGC", label.as_bytes()),
        chunk(b"data", pcm),
    ];
    chunk(b"RIFF", &chunks.concat())
}

fn chunk(name: &[u8; 4], body: &[u8]) -> Vec<u8> {
    [name, &(body.len() as u32).to_le_bytes(), body].concat()
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_label_is_a_chunk_of_json_before_the_samples() {
        let file = super::labelled(&[1, 2, 3, 4]);
        assert_eq!(file[4..8], (file.len() as u32 - 8).to_le_bytes());
        assert_eq!(&file[36..40], b"AIGC");
        let (label, rest) = file[44..].split_at(usize::from(file[40]));
        let label: serde_json::Value = serde_json::from_slice(label).unwrap();
        assert_eq!(label["Label"], "1");
        assert_eq!(label["ProduceID"], "9f64a747e1b97f131fabb6b447296c9b");
        assert_eq!(rest, b"data\x04\0\0\0\x01\x02\x03\x04");
    }
}
