// What the verbs, states and figures of work orders are called. Their types say when one is missing.

import type { Http } from "tandem-client";

import { useText } from "../context";

type Pair = [english: string, chinese: string];

/** On buttons. */
export const VERBS: Record<Http.Verb, Pair> = {
  open: ["Open", "受理"], review: ["Pass", "审核通过"], approve: ["Approve", "批准"], grant: ["Grant more time", "同意延期"],
  deny: ["Deny more time", "不同意延期"], assign: ["Assign", "派单"], sign: ["Sign for it", "签收"], advance: ["Next stage", "下一环节"],
  reply: ["Reply", "回复"], accept: ["Accept the reply", "通过回复"], rate: ["Record the rating", "回访评价"], call: ["Note a call back", "记录回访"],
  answer: ["Answer at once", "直接答复"], redo: ["Have it redone", "退回重办"], return: ["Return", "退单"], extend: ["Ask for more time", "申请延期"],
  retract: ["Retract", "撤回"], urge: ["Urge", "催办"], note: ["Add a note", "补充说明"], edit: ["Edit", "修改"], merge: ["Merge", "合并"],
  unmerge: ["Unmerge", "取消合并"], split: ["Split", "拆分"], reveal: ["Show the reporter", "解除保密"], refuse: ["Refuse", "不予受理"],
  close: ["Close", "办结"], reopen: ["Reopen", "重新打开"],
};

/** What happened. */
export const STEPS: Record<string, Pair> = {
  open: ["Opened", "已受理"], review: ["Passed review", "审核通过"], approve: ["Approved", "已批准"], grant: ["More time granted", "同意延期"],
  deny: ["More time denied", "不同意延期"], assign: ["Assigned", "已派单"], sign: ["Signed for", "已签收"], advance: ["Stage", "进入环节"],
  reply: ["Replied", "已回复"], accept: ["Reply accepted", "回复已通过"], rate: ["Rated", "已评价"], call: ["Called back", "已回访"],
  answer: ["Answered at once", "已直接答复"], redo: ["To be redone", "退回重办"], return: ["Returned", "已退单"],
  extend: ["More time asked for", "申请延期"], retract: ["Retracted", "已撤回"], urge: ["Urged", "催办"], urged: ["Urged", "催办"],
  note: ["Note", "补充说明"], edit: ["Edited, it was", "已修改，原内容"], merge: ["Merged into", "已合并到"], unmerge: ["Unmerged", "已取消合并"],
  split: ["Split", "已拆分"], reveal: ["Reporter shown to", "解除保密"], refuse: ["Refused", "不予受理"], close: ["Closed", "已办结"],
  warning: ["Due soon", "即将到期"], overdue: ["Overdue", "已超期"], escalation: ["Escalated", "已上报督办"], joined: ["Joined by", "并入工单"],
  left: ["Left by", "移出工单"], gathered: ["All parts are closed", "子工单已全部办结"], orphaned: ["Its unit was removed", "承办单位已撤销"],
  reopen: ["Reopened", "已重新打开"], erased: ["Personal data erased", "个人数据已清除"],
  recounted: ["Counted again, it was due", "已按新日历重算，原期限"], feedback: ["Feedback", "对方反馈"],
  withdrawn: ["Withdrawn by its sender", "对方已撤回"], undelivered: ["Not known to have arrived", "未确认送达"],
};

/** Of deadlines. */
export const CLOCKS: Record<string, Pair> = {
  caller: ["the caller's time", "办理期限"], unit: ["the unit's time", "承办期限"], sign: ["the time to sign", "签收期限"],
  merged: ["a merged order", "合并的工单"],
};

/** Where an order is, or how it ended. */
export const STATES: Record<Http.OrderState | Http.Ending, Pair> = {
  new: ["To review", "待审核"], approval: ["To approve", "待批准"], unassigned: ["To assign", "待派单"], split: ["In parts", "已拆分"],
  assigned: ["To sign for", "待签收"], working: ["In progress", "办理中"], replied: ["Replied", "待审结"], callback: ["To call back", "待回访"],
  closed: ["Closed", "已关闭"], answered: ["Answered at once", "即时答复"], refused: ["Refused", "不予受理"], merged: ["Merged", "已合并"],
  finished: ["Finished", "已办结"],
};

/** The lists. */
export const TRAYS: Record<Http.Tray, Pair> = {
  inbox: ["Inbox", "待办"], due: ["Due", "临期和超期"], back: ["Came back", "被退回"], open: ["Open", "未办结"], all: ["All", "全部"],
};

/** Behind a number. */
export const COUNTED: Record<Http.CountedIn, Pair> = {
  working_days: ["working days", "个工作日"], days: ["days", "天"], hours: ["hours", "小时"], minutes: ["minutes", "分钟"],
};

/** What became of what was sent. */
export const LETTERS: Record<string, Pair> = {
  waiting: ["waiting", "等待发送"], sending: ["being sent", "发送中"], accepted: ["accepted", "对方已接收"], failed: ["failed", "发送失败"],
  unknown: ["may have arrived", "是否送达未知"],
};

/** What figures are grouped by. */
export const GROUPINGS: Record<Http.Grouping, Pair> = {
  unit: ["Unit", "承办单位"], type: ["Type", "类型"], area: ["Area", "区域"], handler: ["Handler", "经办人"], day: ["Day", "日"],
  month: ["Month", "月"],
};

/** The figures. */
export const COUNTS: Record<keyof Http.OrderCounts, Pair> = {
  accepted: ["Accepted", "受理"], answered: ["Answered at once", "即时答复"], refused: ["Refused", "不予受理"], merged: ["Merged", "合并"],
  finished: ["Finished", "办结"], open: ["Open", "在办"], in_time: ["In time", "按时答复"], overdue: ["Overdue", "超期"], redone: ["Redone", "重办"],
  rated: ["Rated", "已评价"], satisfied: ["Satisfied", "满意"],
};

interface Named {
  id: string;
  name?: string | null;
  name_zh?: string | null;
}

/** These words, and the names that were configured, in the language of the page. */
export function useWords() {
  const { t, language } = useText();
  const isChinese = language === "zh";
  const name = (of: Named) => (isChinese && of.name_zh) || of.name || of.id;
  return {
    t, name,
    say: (pair: Pair | undefined) => pair?.[isChinese ? 1 : 0] ?? "",
    among: (all: Named[] | undefined, id: string) => name(all?.find((of) => of.id === id) ?? { id }),
    choice: (field: Http.OrderField, value: string) => (isChinese && field.values_zh?.[field.values?.indexOf(value) ?? -1]) || value,
    time: (at: number) => new Date(at).toLocaleString(isChinese ? "zh-CN" : "en-GB", { dateStyle: "medium", timeStyle: "short" }),
  };
}
