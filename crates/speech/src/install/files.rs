//! The files that can be installed: where each one comes from, and its checksum.

use serde::{Deserialize, Serialize};

/// A file in the models' folder.
#[derive(Clone, Copy, Debug)]
pub(crate) struct File {
    /// Its path inside the folder.
    pub(crate) path: &'static str,
    pub(crate) sha256: &'static str,
    pub(crate) source: Source,
}

/// Where its makers publish a file.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Source {
    /// A file of a repository on the Hugging Face Hub.
    Hub { repository: &'static str, revision: &'static str, file: &'static str },
    /// A member of a Python wheel, such as `name==1.0`.
    Wheel { requirement: &'static str, member: &'static str },
    /// A member of an npm package, such as `name@1.0`. Members begin with `package/`.
    Npm { package: &'static str, member: &'static str },
    /// The first source, or the second if that fails. Some mirrors of the Hub have only a repository's models.
    Either(&'static Self, &'static Self),
}

/// ONNX Runtime for this machine.
pub(crate) fn runtime() -> anyhow::Result<File> {
    let (path, sha256) = match (std::env::consts::OS, std::env::consts::ARCH) {
        ("linux", "x86_64") => (
            "onnxruntime/x86_64/libonnxruntime.so",
            "fc44112fbe06d7d689c57e11d3862031f64711007e4ee020f8eed5185fd2c1d3",
        ),
        ("linux", "aarch64") => (
            "onnxruntime/aarch64/libonnxruntime.so",
            "8aa3b76b28c778a2b1dd660d34161adb1d508c9ccd04ff9dc80e26eca5df8467",
        ),
        (os, arch) => anyhow::bail!("speech needs Linux on x86-64 or aarch64, not {os} on {arch}"),
    };
    let source = Source::Wheel {
        requirement: "onnxruntime==1.31.1",
        member: "onnxruntime/capi/libonnxruntime.so.1.31.1",
    };
    Ok(File { path, sha256, source })
}

/// The model that detects voices.
pub(crate) const SILERO: File = File {
    path: "silero/silero_vad.onnx",
    sha256: "1a153a22f4509e292a94e67d6f9b85e8deb25b4988682b7e174c65279d8788e3",
    source: Source::Wheel {
        requirement: "silero-vad==6.2.3",
        member: "silero_vad/data/silero_vad.onnx",
    },
};

/// Whisper's tokens, which are the same for all its sizes.
pub(crate) const VOCABULARY: File = File {
    path: "whisper/vocab.json",
    sha256: "8f680bba319e01a653d2e8a5dbc17a9157179e0576e6ce74ce0c06356c6e24f9",
    source: Source::Hub {
        repository: "openai/whisper-tiny",
        revision: "169d4a4341b33bc18d8881c4b69c2e104e1cc0af",
        file: "vocab.json",
    },
};

/// The weights of the sentence embedding.
pub(crate) const EMBEDDING_WEIGHTS: File = File {
    path: "embedding/minilm.safetensors",
    sha256: "eaa086f0ffee582aeb45b36e34cdd1fe2d6de2bef61f8a559a1bbc9bd955917b",
    source: embedding("model.safetensors"),
};

/// The tokens of the sentence embedding.
pub(crate) const EMBEDDING_TOKENIZER: File = File {
    path: "embedding/tokenizer.json",
    sha256: "2c3387be76557bd40970cec13153b3bbf80407865484b209e655e5e4729076b8",
    source: embedding("tokenizer.json"),
};

const fn embedding(file: &'static str) -> Source {
    Source::Hub {
        repository: "sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2",
        revision: "e8f8c211226b894fcb81acc59f3b34ba3efd5f42",
        file,
    }
}

/// A size of Whisper.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Size {
    Tiny,
    Base,
    Small,
}

impl Size {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Tiny => "whisper-tiny",
            Self::Base => "whisper-base",
            Self::Small => "whisper-small",
        }
    }

    pub(crate) fn weights(self) -> File {
        let (path, repository, revision, sha256) = match self {
            Self::Tiny => (
                "whisper/tiny.safetensors",
                "openai/whisper-tiny",
                "169d4a4341b33bc18d8881c4b69c2e104e1cc0af",
                "7ebd0e69e78190ffe1438491fa05cc1f5c1aa3a4c4db3bc1723adbb551ea2395",
            ),
            Self::Base => (
                "whisper/base.safetensors",
                "openai/whisper-base",
                "e37978b90ca9030d5170a5c07aadb050351a65bb",
                "07cadb9f25677c8d50df603e66a98fbd842cce45047139baeb16e6219a1e807b",
            ),
            Self::Small => (
                "whisper/small.safetensors",
                "openai/whisper-small",
                "973afd24965f72e36ca33b3055d56a652f456b4d",
                "1d7734884874f1a1513ed9aa760a4f8e97aaa02fd6d93a3a85d27b2ae9ca596b",
            ),
        };
        File {
            path,
            sha256,
            source: Source::Hub { repository, revision, file: "model.safetensors" },
        }
    }
}
