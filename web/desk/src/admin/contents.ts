// The pages of the Admin area, grouped by task. Each has the other names under which people look for it.
//
// Titles are `section:PAGE` in words.ts, and descriptions in help.ts.

import type { IconName } from "../frame/icons";

export interface Group {
  path: string;
  icon: IconName;
  pages: Record<string, string>;
}

export const CONTENTS: Group[] = [
  {
    path: "staff",
    icon: "customers",
    pages: {
      agent:
        "users agents staff employees invite invitation import extension suspend leave offboarding 用户 坐席 座席 员工 账号 邀请 导入 修改密码 分机 停用 离职",
      team: "groups departments 小组 团队 部门",
      custom_role: "permissions rights access 权限",
      reasons: "pause codes break away status aux 小休 置忙 状态",
      capacity: "concurrency workload utilization 并发 负载",
      phone: "hot desking SIP devices 座机 电话机 终端",
    },
  },
  {
    path: "telephony",
    icon: "calls",
    pages: {
      number: "DID DDI inbound routes forwarding voicemail 呼入路由 热线 接入号 呼叫转移 留言",
      menu: "IVR auto attendant digital receptionist keys 语音导航 按键",
      queue: "ACD skill groups ring groups hunt groups hold music SLA 技能组 排队 等待音乐",
      calendar: "opening hours office hours schedule holidays iCalendar ics 工作时间 上班时间 假期 日历 调休",
      announcement: "greeting message 欢迎语 播报",
      flow: "IVR designer dial plan script survey CSAT 满意度 设计器",
      sounds: "recordings wav mp3 upload 语音文件 音频",
      trunk: "SIP trunk provider carrier gateway outbound routes 911 112 110 线路 运营商 网关",
      routing: "route test simulate trace 路由测试 模拟",
      screen: "blacklist blocklist whitelist allowlist spam 黑名单 白名单 骚扰 拦截",
      class: "VIP priority 贵宾 优先",
    },
  },
  {
    path: "customer-service",
    icon: "inbox",
    pages: {
      channel: "email mailbox IMAP SMTP chat widget SMS WeChat fax web form 邮箱 邮件 在线客服 短信 微信 传真",
      inbox: "rules triggers automations SLA service levels labels tags ratings CSAT 规则 自动化 服务水平 标签 满意度",
      bot: "chatbot voicebot virtual assistant self-service tasks intents slots 智能客服 自助 任务 意图 词槽",
      template: "macros quick replies 常用语 话术",
      "customer-fields": "custom fields contact attributes CRM 自定义字段 客户属性",
      order_type: "tickets forms workflow SLA deadline 表单 时限",
      unit: "departments back office 部门",
      partner: "ticket exchange 对接",
    },
  },
  {
    path: "security",
    icon: "accounts",
    pages: {
      https: "TLS SSL certificate ACME Let's Encrypt domain microphone 证书 域名 加密 麦克风",
      accounts: "sessions reset password login sign out 会话 重置密码",
      identity_provider: "SSO single sign-on OIDC OpenID 单点登录",
      second_factor: "2FA MFA TOTP two-factor 双因素 验证码",
      call_limit: "toll fraud international premium 国际长途 盗打",
      fraud: "bans scanners IP 封禁",
      retention: "delete recordings GDPR storage 保存期限 删除录音",
      "audit-log": "access log 操作记录",
    },
  },
  {
    path: "integrations",
    icon: "webhooks",
    pages: {
      "api-keys": "tokens 令牌 接口",
      webhooks: "events callbacks 事件 回调",
      credential: "OAuth client credentials bearer token secrets HTTP authentication 接口认证 鉴权 客户端凭据",
      web_origin: "CORS embed CRM 嵌入 跨域",
      call_page: "screen pop CRM 来电弹屏",
      service: "CTI applications 应用",
    },
  },
  {
    path: "system",
    icon: "cluster",
    pages: {
      centre: "company center branding logo color theme timezone features modules 公司 品牌 主题 功能 模块",
      backups: "restore disk space storage 恢复 磁盘 空间",
      lines: "status registration 状态 注册",
      cluster: "nodes servers alarms health 节点 服务器 告警",
      jobs: "background tasks imports 后台",
      history: "versions revisions rollback undo 版本 回滚 撤销",
      archive: "trash deleted restore former 回收站 已删除 恢复",
      text: "TOML file 配置文件",
    },
  },
];

export const PAGES: string[] = CONTENTS.flatMap(({ pages }) => Object.keys(pages));

/** Without those of modules that are switched off. */
export function pagesIn({ pages }: Group, hiddenModules: string[]): string[] {
  return Object.keys(pages).filter(
    (page) => !(hiddenModules.includes("orders") && ["order_type", "unit", "partner"].includes(page)),
  );
}
