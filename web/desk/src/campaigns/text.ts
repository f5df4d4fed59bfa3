// The texts of the planner's pages.

export const planner = {
  planCampaigns: ["Campaigns", "外呼活动"],
  planNone: ["No campaigns yet", "还没有外呼活动"],
  planNoneHelp: [
    "A campaign calls the people in a spreadsheet. You need a queue with agents, and a file with a column of phone numbers.",
    "外呼活动会呼叫表格中的客户。您需要一个有坐席的队列，以及一份含电话号码列的文件。",
  ],
  planFirst: ["Create the first campaign", "创建第一个活动"],
  planWaitingAndCalls: ["Leads waiting: {waiting} · Calls now: {calls}", "待拨打：{waiting} · 当前通话：{calls}"],

  planProgressive: ["Progressive", "渐进式"],
  planProgressiveHelp: [
    "Dials one call for each ready agent. Nobody who answers has to wait.",
    "为每位空闲坐席拨打一个电话，客户接听后无需等待。",
  ],
  planPredictive: ["Predictive", "预测式"],
  planPredictiveHelp: [
    "Dials ahead to keep a team busy. A few calls are abandoned, within your limit.",
    "提前拨号以减少坐席空闲，会有少量呼损，但不超过上限。",
  ],
  planPower: ["Power", "定比式"],
  planPowerHelp: [
    "Dials a fixed number of calls for each free agent. Calls can be abandoned.",
    "按固定比例为每位空闲坐席拨号，可能产生呼损。",
  ],
  planPreview: ["Preview", "预览式"],
  planPreviewHelp: [
    "Agents are given the next lead, read it and then dial.",
    "系统分配下一位客户，坐席查看资料后再拨号。",
  ],
  planManual: ["Manual", "手动"],
  planManualHelp: ["Agents choose whom to call from the list.", "坐席从名单中自行选择客户拨打。"],
  planAgentless: ["Agentless", "自动语音"],
  planAgentlessHelp: ["Plays a message and asks questions, without agents.", "播放语音并提问，无需坐席。"],

  planDraft: ["Draft", "草稿"],
  planApproved: ["Approved", "已批准"],
  planRunning: ["Running", "运行中"],
  planPaused: ["Paused", "已暂停"],
  planFinished: ["Finished", "已结束"],
  planApprove: ["Approve", "批准"],
  planApproveAndStart: ["Approve and start", "批准并启动"],
  planStart: ["Start", "启动"],
  planResume: ["Resume", "继续"],
  planPause: ["Pause", "暂停"],
  planFinish: ["Finish", "结束"],
  planFinishAsk: ["Finish “{name}”?", "结束“{name}”吗？"],
  planFinishHelp: [
    "It cannot be started again. Calls in progress continue.",
    "结束后不能再启动，进行中的通话不受影响。",
  ],

  planUntil: ["Waiting until", "等待至"],
  planAddList: ["Add a list", "添加名单"],
  planFixLists: ["See the lists", "查看名单"],
  planFixSchedule: ["Change the schedule", "修改计划时间"],
  planFixHours: ["See the calling hours", "查看呼叫时段"],
  planFixRetries: ["See the retries", "查看重拨规则"],
  planFixRules: ["See the calling rules", "查看呼叫规则"],
  planFixSettings: ["Change the settings", "修改设置"],
  planFixTrunks: ["Set up the trunks", "设置中继"],
  planFixLines: ["Check the trunks", "检查中继"],
  planFixAgents: ["See the agents", "查看坐席"],
  planFixCluster: ["Check the cluster", "检查集群"],
  planAskAdministrator: ["Ask an administrator.", "请联系管理员。"],
} as const;
