// The texts of transcripts, suggested articles and summaries.

export const transcripts = {
  transcript: ["Transcript", "转写文本"],
  transcriptLive: ["Live transcript", "实时转写"],
  transcriptOf: ["Live transcript: {who}", "实时转写：{who}"],
  transcriptOther: ["Other party", "第三方"],
  transcriptGap: ["Not transcribed", "此处未能转写"],
  transcriptPlayFrom: ["Play from {time}", "从 {time} 播放"],
  transcriptPaused: ["Recording is paused, so nothing is transcribed.", "录音已暂停，期间不会转写。"],
  transcriptNothingYet: ["Nothing has been transcribed yet.", "暂无转写内容。"],
  transcriptNotRecorded: ["This call is not recorded, so it is not transcribed.", "此通话未录音，因此不会转写。"],
  transcriptNoSpeech: ["No speech was found in the recording.", "录音中未发现语音。"],
  transcriptMachine: ["Recognised by a machine. It may contain errors.", "由机器识别，可能有误。"],
  transcriptWaiting: ["A more accurate transcript is being prepared.", "正在生成更准确的转写文本。"],
  transcriptRetrying: [
    "The accurate transcription failed and will be tried again: {reason}",
    "精确转写失败，稍后将重试：{reason}",
  ],
  transcriptFailed: [
    "The accurate transcription failed, so this text may be incomplete: {reason}",
    "精确转写失败，文本可能不完整：{reason}",
  ],
  transcriptPartial: ["Only a part was transcribed accurately: {reason}", "只有部分内容完成了精确转写：{reason}"],
  transcriptAgain: ["Transcribe again", "重新转写"],
  transcriptArticles: ["Suggested articles", "推荐文章"],
  transcriptArticlesFailed: ["Articles cannot be suggested: {reason}", "无法推荐文章：{reason}"],
  transcriptDialogue: ["Said in the voice menu", "客户在语音导航中说"],
  transcriptVoicemailFound: ["Voicemail from the search", "搜索到的留言"],
  searchTranscripts: ["Transcripts", "转写文本"],

  summaryProposed: ["Proposed summary", "建议的通话摘要"],
  summaryCheck: [
    "Check it, and correct it if needed. Nothing is saved until you confirm.",
    "请核对，必要时修改。确认之前不会保存。",
  ],
  summaryPartial: ["It covers only a part of the call.", "摘要只涵盖部分通话。"],
  summaryUse: ["Confirm and add to note", "确认并写入备注"],
  summaryProse: ["Rewrite with the language model", "用语言模型改写"],
  summaryDiscard: ["Discard", "不使用"],
  summaryNoRoom: [
    "The note has no room for all of this. Shorten the summary or the note.",
    "备注容纳不下这些内容，请缩短摘要或备注。",
  ],
} as const;
