// What the verbs, states and figures of work orders are called. Their types say when one is missing.

import type { Http } from "tandem-client";

import { formatDate } from "../dates";
import { useText } from "../context";

type Pair = [english: string, chinese: string];

/** What the node writes in place of deleted content. */
export const ERASED = "[erased]";

/** On buttons. */
export const VERBS: Record<Http.Verb, Pair> = {
  open: ["Create", "受理"], review: ["Mark reviewed", "审核通过"], approve: ["Approve", "批准"], grant: ["Approve extension", "同意延期"],
  deny: ["Reject extension", "不同意延期"], assign: ["Assign", "派单"], sign: ["Accept", "签收"], advance: ["Next stage", "下一环节"],
  reply: ["Reply", "回复"], accept: ["Approve reply", "审核回复"], rate: ["Record rating", "回访评价"], call: ["Log callback", "记录回访"],
  answer: ["Solve now", "直接答复"], redo: ["Request rework", "退回重办"], return: ["Return", "退单"], extend: ["Request extension", "申请延期"],
  retract: ["Recall", "撤回"], urge: ["Send reminder", "催办"], note: ["Add note", "添加备注"], edit: ["Edit", "修改"], merge: ["Merge", "合并"],
  unmerge: ["Unmerge", "取消合并"], split: ["Split", "拆分"], reveal: ["Reveal requester", "解除保密"], refuse: ["Reject", "不予受理"],
  close: ["Close", "办结"], reopen: ["Reopen", "重新打开"],
};

/** What happened. */
export const STEPS: Record<string, Pair> = {
  open: ["Created", "已受理"], review: ["Reviewed", "审核通过"], approve: ["Approved", "已批准"], grant: ["Extension approved", "同意延期"],
  deny: ["Extension rejected", "不同意延期"], assign: ["Assigned", "已派单"], sign: ["Accepted", "已签收"], advance: ["Moved to stage", "进入环节"],
  reply: ["Replied", "已回复"], accept: ["Reply approved", "回复审核通过"], rate: ["Rated", "已评价"], call: ["Called back", "已回访"],
  answer: ["Solved directly", "已直接答复"], redo: ["Rework requested", "退回重办"], return: ["Returned", "已退单"],
  extend: ["Extension requested", "申请延期"], retract: ["Recalled", "已撤回"], urge: ["Reminder sent", "催办"], urged: ["Reminder sent", "催办"],
  note: ["Note", "备注"], edit: ["Edited. Previous values:", "已修改，原内容"], merge: ["Merged into", "已合并到"], unmerge: ["Unmerged", "已取消合并"],
  split: ["Split", "已拆分"], reveal: ["Requester revealed to", "解除保密"], refuse: ["Rejected", "不予受理"], close: ["Closed", "已办结"],
  warning: ["Due soon", "即将到期"], overdue: ["Overdue", "已超期"], escalation: ["Escalated", "已上报督办"], joined: ["Merged with", "并入工单"],
  left: ["Unmerged from", "移出工单"], gathered: ["All child orders closed", "子工单已全部办结"], orphaned: ["Unit removed", "承办单位已撤销"],
  released: ["Returned to the unit, because its handler has left:", "承办人已停用或离职，退回承办单位："], deserted: ["Nobody is left in the unit", "承办单位已无人员"],
  reopen: ["Reopened", "已重新打开"], erased: ["Personal data erased", "个人数据已清除"],
  recounted: ["Due date recalculated. Previously:", "已按新日历重算，原期限"], feedback: ["Partner feedback", "对方反馈"],
  withdrawn: ["Withdrawn by the partner", "对方已撤回"], undelivered: ["Delivery not confirmed", "未确认送达"],
  paid: ["Payment received", "已收款"], refunded: ["Refunded", "已退款"], shipped: ["Shipped", "已发货"], delivered: ["Delivered", "已送达"],
  "goods-returned": ["Goods returned", "已退货"], cancelled: ["Cancelled", "已取消"], readdressed: ["Address changed", "已修改地址"],
};

/** Of deadlines. */
export const CLOCKS: Record<string, Pair> = {
  caller: ["resolution deadline", "办理期限"], unit: ["unit deadline", "承办期限"], sign: ["acceptance deadline", "签收期限"],
  merged: ["a merged order", "合并的工单"],
};

/** Where an order is, or how it ended. */
export const STATES: Record<Http.OrderState | Http.Ending, Pair> = {
  new: ["Pending review", "待审核"], approval: ["Pending approval", "待批准"], unassigned: ["Unassigned", "待派单"], split: ["Split", "已拆分"],
  assigned: ["Assigned", "待签收"], working: ["In progress", "办理中"], replied: ["Replied", "待审结"], callback: ["Pending callback", "待回访"],
  closed: ["Closed", "已关闭"], answered: ["Solved directly", "直接答复"], refused: ["Rejected", "不予受理"], merged: ["Merged", "已合并"],
  finished: ["Solved", "已办结"],
};

/** The lists. */
export const TRAYS: Record<Http.Tray, Pair> = {
  inbox: ["To do", "待办"], due: ["Due soon", "临期和超期"], back: ["Returned", "被退回"], open: ["Open", "未办结"], all: ["All", "全部"],
};

/** Behind a number. */
export const COUNTED: Record<Http.CountedIn, Pair> = {
  working_days: ["working days", "个工作日"], days: ["days", "天"], hours: ["hours", "小时"], minutes: ["minutes", "分钟"],
};

/** What became of what was sent. */
export const LETTERS: Record<string, Pair> = {
  waiting: ["queued", "等待发送"], sending: ["sending", "发送中"], accepted: ["delivered", "对方已接收"], failed: ["failed", "发送失败"],
  unknown: ["delivery unknown", "是否送达未知"],
};

/** What figures are grouped by. */
export const GROUPINGS: Record<Http.Grouping, Pair> = {
  unit: ["Unit", "承办单位"], type: ["Type", "类型"], area: ["Area", "区域"], handler: ["Assignee", "经办人"], day: ["Day", "日"],
  month: ["Month", "月"],
};

/** The figures. */
export const COUNTS: Record<keyof Http.OrderCounts, Pair> = {
  accepted: ["Received", "受理"], answered: ["Solved directly", "直接答复"], refused: ["Rejected", "不予受理"], merged: ["Merged", "合并"],
  finished: ["Solved", "办结"], open: ["Open", "在办"], in_time: ["On time", "按时答复"], overdue: ["Overdue", "超期"], redone: ["Reworked", "重办"],
  rated: ["Rated", "已评价"], satisfied: ["Satisfied", "满意"],
};

/** These words in the language of the page. */
export function useWords() {
  const { t, language } = useText();
  const isChinese = language === "zh";
  return {
    t,
    say: (pair: Pair | undefined) => pair?.[isChinese ? 1 : 0] ?? "",
    choice: (field: Http.OrderField, value: string) => (isChinese && field.values_zh?.[field.values?.indexOf(value) ?? -1]) || value,
    content: (text: string) => (text === ERASED ? t("orderErased") : text),
    shortTime: (at: number) => {
      const date = new Date(at);
      const rest = date.getFullYear() === new Date().getFullYear() ? ({ hour: "2-digit", minute: "2-digit" } as const) : ({ year: "numeric" } as const);
      return formatDate(date, isChinese ? "zh-CN" : "en-GB", { day: "numeric", month: "short", ...rest });
    },
    time: (at: number) => formatDate(new Date(at), isChinese ? "zh-CN" : "en-GB", { dateStyle: "medium", timeStyle: "short" }),
  };
}
