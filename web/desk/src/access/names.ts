// What the audit log calls areas and actions. Others appear as the API names them.

import type { Language } from "../text";

type Names = [codes: string, english: string, chinese: string][];

export const AREAS: Names = [
  ["system", "Sign-in and system", "登录与系统"],
  ["recordings", "Recordings", "录音"],
  ["transcripts", "Transcripts", "通话转写"],
  ["customers,customer-data", "Customers", "客户"],
  ["conversation,channel-status", "Conversations", "会话"],
  ["fax", "Faxes", "传真"],
  ["orders", "Work orders", "工单"],
  ["sales", "Sales", "销售"],
  ["campaigns,campaign-guards,campaign-exports,follow-up", "Campaigns", "外呼"],
  ["article", "Knowledge", "知识库"],
  ["learning", "Training", "培训"],
  ["quality", "Quality", "质检"],
  ["workforce", "Shifts", "排班"],
  ["reports", "Reports", "报表"],
  ["files,file-list,prompts", "Files and prompts", "文件与提示音"],
  ["jobs", "Jobs", "后台任务"],
  ["api-keys", "API keys", "API 密钥"],
  ["webhooks", "Webhooks", "Webhook"],
];

export const ACTIONS: Names = [
  ["request", "API request", "API 请求"],
  ["sign-in", "Sign in", "登录"],
  ["single-sign-on", "Single sign-on", "单点登录"],
  ["foreign-origin", "Request from another website", "来自其他网站的请求"],
  ["change,change-list,configure,edit,update", "Change", "修改"],
  ["create,add,open,place", "Create", "创建"],
  ["put,save,write,put-product,put-segment,save-question,save-view,save-result", "Save", "保存"],
  ["delete,remove,removed,delete-segment,remove-question", "Delete", "删除"],
  ["looked,read,preview", "View", "查看"],
  ["list,listed", "List", "查看列表"],
  ["searched", "Search", "搜索"],
  ["export,exported", "Export", "导出"],
  ["import,imported,staged,load", "Import", "导入"],
  ["listen", "Play", "播放"],
  ["download", "Download", "下载"],
  ["upload", "Upload", "上传"],
  ["erase", "Erase personal data", "删除个人数据"],
  ["merge", "Merge", "合并"],
  ["revoke", "Revoke", "吊销"],
  ["dial", "Dial", "拨号"],
  ["hang-up,end-call", "End call", "挂断"],
  ["supervise", "Monitor a call", "监听通话"],
  ["take-over", "Take over", "接管"],
  ["ready", "Set ready", "置闲"],
  ["not-ready", "Set not ready", "置忙"],
  ["sign-out", "Sign out", "签出"],
  ["hold", "Hold", "保持"],
  ["release", "Release", "释放"],
  ["transfer", "Transfer", "转接"],
  ["accept,claim", "Accept", "接受"],
  ["assign,dispatch", "Assign", "分派"],
  ["answer,reply,say", "Reply", "回复"],
  ["note", "Add note", "添加备注"],
  ["close,finish", "Close", "结束"],
  ["review,decide,approve", "Review", "审核"],
  ["publish", "Publish", "发布"],
  ["plan", "Plan", "排班"],
  ["send", "Send", "发送"],
  ["start,begin", "Start", "开始"],
  ["cancel,withdraw", "Cancel", "取消"],
  ["hand-in,submit", "Submit", "提交"],
  ["test", "Test", "测试"],
  ["replay,retry", "Send again", "重新发送"],
  ["rotate", "Change secret", "更换密钥"],
  ["add-do-not-call", "Add to do-not-call list", "加入禁呼名单"],
  ["remove-do-not-call", "Remove from do-not-call list", "移出禁呼名单"],
];

export function nameOf(names: Names, code: string, language: Language): string {
  return names.find(([codes]) => `,${codes},`.includes(`,${code},`))?.[language === "zh" ? 2 : 1] ?? code;
}
