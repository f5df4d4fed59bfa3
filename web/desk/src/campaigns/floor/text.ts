// The texts of campaigns on the live floor.

export const campaignFloor = {
  floorCampaigns: ["Running campaigns", "运行中的外呼活动"],
  floorLeadsWaiting: ["Leads waiting", "待呼名单"],
  floorForAgents: ["Need an agent", "待人工回访"],
  floorCallbacksLate: ["Late callbacks", "逾期回呼"],
  floorAttemptsToday: ["Attempts today", "今日呼叫次数"],
  floorRateAndLimit: ["Abandon rate / limit", "呼损率 / 上限"],
  floorNearLimit: ["Near the limit", "接近上限"],
  floorNeedsAttention: ["Needs attention", "需要处理"],
  floorCampaignsFailed: ["The campaigns could not be updated: {error}", "无法更新外呼活动：{error}"],
} as const;
