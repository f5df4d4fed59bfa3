// The words for a campaign's attempts and refusals in a customer's timeline.

type Words = [english: string, chinese: string];

const TITLES: Record<string, Words> = {
  "campaign-attempt": ["Campaign call", "活动外呼"],
  "campaign-refusal": ["Not called by a campaign", "活动未外呼"],
  "campaign-opt-out": ["Do not call", "禁止呼叫"],
};

const STATES: Record<string, Words> = {
  connected: ["Talked with an agent", "已与坐席通话"],
  reached: ["Completed", "已完成"],
  "not-heard": ["Message not heard", "未听完"],
  partial: ["Partly completed", "部分完成"],
  returned: ["Returned call", "客户回电"],
  "dialed-by-hand": ["Dialled by hand", "手动拨打"],
  abandoned: ["Abandoned: no agent was free", "呼损：无空闲坐席"],
  "hung-up": ["Hung up at once", "接听后立即挂断"],
  mailbox: ["Mailbox", "语音信箱"],
  "message-left": ["Message left", "已留言"],
  screening: ["Call screening", "来电筛选"],
  menu: ["Voice menu", "语音菜单"],
  unavailable: ["Unavailable", "无法接通"],
  busy: ["Busy", "占线"],
  "no-answer": ["No answer", "无人接听"],
  "switched-off": ["Switched off or out of reach", "关机或不在服务区"],
  suspended: ["Line suspended", "停机"],
  "invalid-number": ["Invalid number", "空号"],
  rejected: ["Rejected", "被拒接"],
  congestion: ["Congestion", "线路拥塞"],
  failed: ["Failed", "呼叫失败"],
  "not-dialed": ["Not dialled", "未拨出"],
  "do-not-call": ["On the do-not-call list", "在禁呼名单中"],
  "no-consent": ["No consent", "未取得同意"],
  "attempts-used": ["All attempts are used", "呼叫次数已用完"],
  "outside-hours": ["Outside calling hours", "不在允许呼叫的时段"],
  "daily-limit": ["Limit of attempts for the period", "已达该时段的呼叫上限"],
  "too-soon": ["Too soon after the last attempt", "距上次呼叫太近"],
  resting: ["Resting after an abandoned call", "呼损后的暂停期"],
  "no-route": ["No trunk leads to the number, or it is closed", "没有中继可到达该号码，或号码未开通"],
  all: ["All calls", "所有呼叫"],
  marketing: ["Marketing", "营销"],
  survey: ["Surveys", "调查"],
  collections: ["Collections", "催收"],
  service: ["Service", "服务"],
};

/** An attempt's outcome, or the rule that refused one. */
export function outcomeWords(code: string): Words {
  return STATES[code] ?? [code, code];
}

/** A survey keeps a request for an agent as the answer to this question. */
export const ASKED_FOR_PERSON = "asked_for_person";

/** An answer behind the label of its question. */
export function answerWords(name: string, answer: string, label: string = name): Words {
  if (name === ASKED_FOR_PERSON) return ["Asked for an agent", "要求转人工"];
  return [`${label}: ${answer}`, `${label}：${answer}`];
}

/** The title and the status of an item; none if it is not a campaign's. */
export function campaignWords(kind: string, state: string): [title: Words, status: Words] | undefined {
  const title = TITLES[kind];
  return title && [title, outcomeWords(state)];
}
