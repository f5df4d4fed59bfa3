//! Kokoro's files: where they come from, and their checksums.

use crate::install::files::{File, Source};

/// The 8-bit model is a little faster than the 32-bit one, and less than a third of its size.
pub(super) const MODEL: &str = "kokoro/model_quantized.onnx";

const fn hub(file: &'static str) -> Source {
    Source::Hub {
        repository: "onnx-community/Kokoro-82M-v1.0-ONNX",
        revision: "1939ad2a8e416c0acfeecc08a694d14ef25f2231",
        file,
    }
}

/// Kokoro's makers publish the same voices in their npm package.
macro_rules! voice {
    ($name:literal, $sha256:literal) => {
        File {
            path: concat!("kokoro/", $name, ".bin"),
            sha256: $sha256,
            source: Source::Either(
                &hub(concat!("voices/", $name, ".bin")),
                &Source::Npm {
                    package: "kokoro-js@1.2.1",
                    member: concat!("package/voices/", $name, ".bin"),
                },
            ),
        }
    };
}

pub(crate) const FILES: &[File] = &[
    File {
        path: MODEL,
        sha256: "fbae9257e1e05ffc727e951ef9b9c98418e6d79f1c9b6b13bd59f5c9028a1478",
        source: hub("onnx/model_quantized.onnx"),
    },
    File {
        path: "kokoro/tokenizer.json",
        sha256: "77a02c8e164413299b4b4c403b14f8e0e1c1b727db4d46a09d6327b861060a34",
        source: hub("tokenizer.json"),
    },
    voice!("af_heart", "d583ccff3cdca2f7fae535cb998ac07e9fcb90f09737b9a41fa2734ec44a8f0b"),
    voice!("am_michael", "1d1f21dd8da39c30705cd4c75d039d265e9bc4a2a93ed09bc9e1b1225eb95ba1"),
    voice!("zf_xiaoxiao", "03adb5d5e3ddd88b047954e974e651cb0a4b524c985057e5d872e962c7be1169"),
    voice!("zm_yunyang", "261e2c89470534dbbcb8fd98b8fdc495ec94063d9bb6c8277f7be43cccba3f42"),
];
