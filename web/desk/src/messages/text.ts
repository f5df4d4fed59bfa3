// The texts of the Voicemail page.

export const messages = {
  messages: ["Voicemail", "语音留言"],
  voicemailNew: ["New", "待处理"],
  voicemailAll: ["All", "全部"],
  voicemailCallBack: ["Call back", "回拨"],
  noMessages: ["No new voicemail.", "没有待处理的留言。"],
  noVoicemail: ["No voicemail yet.", "还没有留言。"],
  noMessagesHint: ["Voicemail for you and your queues appears here, with your missed calls and customers who were cut off.", "您本人和所在队列的语音留言、您的未接来电以及通话中断的客户会显示在这里。"],
  messagesWaiting: ["{count} waiting", "{count} 条待处理"],
  messageForYou: ["For you", "找您本人"],
  personsMailbox: ["Open a person's mailbox", "打开某人的信箱"],
  messageMissedCall: ["Missed call", "未接来电"],
  messageCutOff: ["Call was cut off", "通话中断"],
  markHandled: ["Mark as handled", "标为已处理"],
  dealtWith: ["Handled", "已处理"],
  dealtWithBy: ["Handled by {who}", "已由 {who} 处理"],
  nobodyToCallBack: ["No missed calls.", "没有等待回拨的客户。"],
  toCallBackHint: ["Callers who left before an agent answered, in the last seven days. They leave the list when an agent has talked with them.", "最近七天内未等到坐席接听的客户。与其通话后即从列表移除。"],
  callbacksCut: ["Only the latest {count} are shown.", "仅显示最近 {count} 条。"],
  whyAbandoned: ["Hung up after {time}", "等待 {time} 后挂断"],
  whyCongested: ["Turned away after {time}", "等待 {time} 后因繁忙未能接入"],
} as const;
