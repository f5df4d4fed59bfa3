//! The error messages for a membership change that failed.

use tandem_cluster::driver::ChangeError;
use tandem_protocol::error::{ErrorBody, ErrorCode};

use crate::ChangeFailed;

impl From<ChangeFailed> for ErrorBody {
    fn from(failed: ChangeFailed) -> Self {
        let code = match &failed {
            ChangeFailed::Refused(error) => match error {
                ChangeError::NotLeader { .. }
                | ChangeError::UnderWay
                | ChangeError::Behind { .. } => ErrorCode::Unavailable,
                ChangeError::Member { .. }
                | ChangeError::NotLearner { .. }
                | ChangeError::LastVoter { .. }
                | ChangeError::Leads { .. } => ErrorCode::Conflict,
                ChangeError::NotMember { .. } => ErrorCode::NotFound,
            },
            ChangeFailed::Alone => ErrorCode::Conflict,
            ChangeFailed::Unknown => ErrorCode::Unknown,
            ChangeFailed::Stopped => ErrorCode::Unavailable,
        };
        Self::new(code, failed.to_string())
    }
}
