// The texts of the managers' page of callbacks.

export const campaignCallbacks = {
  promiseHelp: [
    "Callbacks go before all other leads. A personal one waits {minutes} minutes for its agent, and then goes to anybody.",
    "回呼优先于其他所有名单。个人回呼会等待其坐席 {minutes} 分钟，之后交给任意坐席。",
  ],
  promiseNone: ["No open callbacks", "没有待处理的回呼"],
  promiseNoneHint: ["Agents book them with the result of a call.", "坐席在保存通话结果时预约回呼。"],
  promiseTime: ["Promised for", "约定时间"],
  promiseAgent: ["Called by", "回呼坐席"],
  promiseAgentOf: ["Agent for {who}", "{who} 的回呼坐席"],
  promiseBy: ["Booked by {who}", "由 {who} 预约"],
  promiseOnTime: ["Scheduled", "已排定"],
  promiseLate: ["Late", "已逾期"],
  promiseAtRisk: ["At risk", "可能延误"],
  promiseAgentLeft: ["Agent has left", "坐席已离开"],
  promiseAgentLeftHelp: [
    "Its agent no longer works in this campaign. Any agent gets it, unless you choose one.",
    "其坐席已不再参与此活动。若不另行指定，将交给任意坐席。",
  ],
  promiseFinishWarning: [
    "Promised callbacks that will not be made: {count}. To keep them, move their leads to another campaign after finishing.",
    "有 {count} 个已预约的回呼将不会拨出。如需保留，请在结束后将其名单记录移到其他活动。",
  ],
  promiseShow: ["Show callbacks", "查看回呼"],
  promiseImpossible: ["Cannot be made", "无法回呼"],
  promiseEarliest: ["Earliest:", "最早可呼："],
  promiseMove: ["Reschedule", "改期"],
  promiseMoved: ["It was moved to the first allowed time.", "已改为最早允许的时间。"],
  promiseNewTime: ["New time, in your time zone", "新的时间（您所在时区）"],
  promiseCancel: ["Cancel callback", "取消回呼"],
  promiseKeep: ["Keep it", "保留"],
  promiseCancelAsk: ["Cancel the callback to {who}?", "取消对 {who} 的回呼？"],
  promiseCancelHelp: ["The lead is not called again unless you reset it.", "除非重置，否则不会再呼叫此记录。"],
} as const;
