//! The errors of transcripts, with their translations.

tandem_protocol::errors! {
    pub(crate) transcript_missing(recording): NotFound, "recording {recording} has no transcript", "录音 {recording} 没有转写文本";
    pub(crate) transcript_call_not_ended(): WrongState, "the recording has not ended yet", "录音尚未结束";
    pub(crate) transcript_no_recognizer(): WrongState, "this node cannot transcribe: it has no speech process, or `speech.transcribe` is off", "此节点无法转写：没有语音进程，或 `speech.transcribe` 已关闭";
    pub(crate) summary_no_model(): WrongState, "no language model is configured", "尚未配置语言模型";
    pub(crate) summary_model_failed(reason): WrongState, "the language model failed: {reason}", "语言模型调用失败：{reason}";
    pub(crate) summary_not_in_transcript(words): WrongState, "the model's summary was discarded, because nobody said “{words}”", "模型生成的摘要已被丢弃，因为通话中没有人说过“{words}”";
    pub(crate) summary_without_quotation(): WrongState, "the model's summary was discarded, because it refers to no line of the transcript", "模型生成的摘要已被丢弃，因为它与转写文本中的任何一句都对应不上";
    pub(crate) summary_too_long(max): WrongState, "the model's summary was discarded, because it has more than {max} characters", "模型生成的摘要已被丢弃，因为它超过 {max} 个字符";
}
