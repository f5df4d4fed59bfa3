//! What people are told who get no recording.

use std::io;

use tandem_protocol::error::{ErrorBody, ErrorCode};

use super::{ConvertError, NoRecording};

tandem_protocol::errors! {
    recording_lost(): NotFound, "the recording is lost: no node has a good copy of any part", "录音已丢失：所有节点上都没有完好的副本";
}

impl From<NoRecording> for ErrorBody {
    fn from(error: NoRecording) -> Self {
        let code = match error {
            NoRecording::Lost => return recording_lost(),
            NoRecording::Key(missing) => return missing.into(),
            NoRecording::Nobody => ErrorCode::NotFound,
            NoRecording::Unsure(_)
            | NoRecording::Down { .. }
            | NoRecording::Index
            | NoRecording::Bucket(_) => ErrorCode::Unavailable,
        };
        Self::new(code, error.to_string())
    }
}

impl From<ConvertError> for ErrorBody {
    fn from(error: ConvertError) -> Self {
        let code = match &error {
            ConvertError::Growing => ErrorCode::WrongPhase,
            ConvertError::Busy | ConvertError::Slow(_) | ConvertError::NoProgram { .. } => {
                ErrorCode::Unavailable
            }
            ConvertError::Io(error) if error.kind() == io::ErrorKind::NotFound => {
                ErrorCode::NotFound
            }
            ConvertError::Failed { .. } | ConvertError::Encoder(_) | ConvertError::Io(_) => {
                tracing::error!(%error, "a recording is not converted");
                ErrorCode::Internal
            }
        };
        Self::new(code, error.to_string())
    }
}
