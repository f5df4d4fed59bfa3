//! The events that this feature emits to others. See [`tandem_store::bus`].

/// Something that has happened to a transcript.
#[derive(Clone, Debug)]
pub enum TranscriptEvent {
    /// A line was added to the transcript of a call's own recording.
    LineAdded { call: String, is_live: bool },
    /// A transcript is final, partial or has failed. That of a voicemail has no call.
    Finished { transcript: i64, call: Option<String> },
}
