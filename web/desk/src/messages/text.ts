// What the page of messages says alone.

export const messages = {
  messages: ["Messages", "留言与回拨"],
  voicemail: ["Voicemail", "语音留言"],
  noMessages: ["No new messages.", "没有待处理的留言。"],
  noMessagesHint: ["Voicemail of your queues appears here until it is handled.", "客户给队列的语音留言会显示在这里，直到有人处理。"],
  dealtWith: ["Handled", "已处理"],
  dealtWithBy: ["Handled by {who}", "已由 {who} 处理"],
  messagesToo: ["Also handled ones", "包括已处理的"],
  toCallBack: ["To be called back", "待回拨"],
  nobodyToCallBack: ["No callers to call back.", "没有等待回拨的客户。"],
  toCallBackHint: ["Callers who left before an agent answered, in the last seven days. They leave the list when an agent has talked with them.", "最近七天内未等到坐席接听的客户。与其通话后即从列表移除。"],
  whyAbandoned: ["Hung up after {time}", "等待 {time} 后挂断"],
  whyCongested: ["Was turned away after {time}", "等待 {time} 后因繁忙未能接入"],
} as const;
