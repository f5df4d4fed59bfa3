// What the keys and choices of the configuration are called, in English and Chinese.
//
// test/words.test.ts holds them against the schema that the program gives out.

import { VERBS } from "../orders/words";
import type { Language } from "../text";
import { OF_ADAPTERS } from "./adapters";

/** Sections, then keys, then choices. */
const WORDS: Record<string, [string, string]> = {
  ...Object.fromEntries(Object.entries(VERBS).flatMap(([verb, pair]) => [[`=${verb}`, pair], [`verb.=${verb}`, pair]])),
  "section:number": ["Numbers", "号码"], "section:screen": ["Blocked callers", "黑白名单"], "section:queue": ["Queues", "队列"],
  "section:agent": ["People", "人员"], "section:agent_range": ["Bulk agents", "批量坐席"], "section:trunk": ["Trunks", "外线中继"],
  "section:service": ["External services", "外部服务"], "section:class": ["Caller segments", "来电分类"], "section:calendar": ["Business hours", "营业时间"],
  "section:phone": ["Shared phones", "公用话机"], "section:retention": ["Recording retention", "录音保留"], "section:reasons": ["Not-ready reasons", "示忙原因"],
  // One of them.
  "one:queue": ["queue", "队列"], "one:agent": ["person", "人员"], "one:number": ["number", "号码"], "one:calendar": ["business hours", "营业时间"],
  "one:trunk": ["trunk", "外线中继"], "one:screen": ["caller", "主叫"], "one:class": ["caller segment", "来电分类"], "one:phone": ["phone", "话机"],
  "one:retention": ["rule", "规则"], "one:service": ["external service", "外部服务"], "one:agent_range": ["bulk agents", "批量坐席"],

  // What several fields are folded under.
  "group:agents": ["Routing and ringing", "分配与振铃"], "group:waiting": ["While callers wait", "等待期间"],
  "group:elsewhere": ["Overflow", "溢出"], "group:after": ["After-call work", "话后处理"], "group:callBack": ["Callbacks", "回拨"],
  "group:names": ["API name", "API 名称"], "group:phone": ["Desk phone", "桌面话机"], "group:skills": ["Skills", "技能"], "group:leads": ["Supervision", "督导范围"],
  "group:sometimes": ["Routing by time or caller", "按时间或主叫路由"], "group:rest": ["Advanced", "高级设置"], "group:dialled": ["Dialling rules", "拨号规则"],
  "group:account": ["Account and addresses", "账号与地址"], "group:incoming": ["Inbound calls", "呼入"], "group:outgoing": ["Outbound calls", "呼出"],
  "group:several": ["Failover and load balancing", "故障切换与负载均衡"], "group:listening": ["Invalid input and timeouts", "输入错误与超时"],

  // Where a number leads.
  "+answer": ["Route to", "路由到"], "answer:queue": ["Queues", "队列"], "answer:agent": ["People", "人员"], "answer:flow": ["Flows", "流程"], "answer:service": ["External services", "外部服务"],
  "answer:others": ["Other", "其他"], "answer:outside": ["External number", "外线号码"], "answer:target": ["SIP address", "SIP 地址"],
  "answer:echo": ["Echo test", "回声测试"], "answer:reject": ["Reject the call", "拒绝来电"],
  "refuse:603": ["Declined", "拒接"], "refuse:486": ["Busy", "忙"], "refuse:404": ["Number not found", "空号"], "refuse:403": ["Forbidden", "无权呼叫"],
  "refuse:480": ["Temporarily unavailable", "暂时无法接通"], "refuse:503": ["Service unavailable", "暂停服务"],
  "whom:one": ["One number", "一个号码"], "whom:beginning": ["Numbers that start with", "以此开头的号码"], "whom:hidden": ["Anonymous callers", "隐藏号码"], "whom:all": ["All callers", "所有来电"],
  "+crew": ["Agents", "接听坐席"], "+days": ["Holidays", "节假日"], "+keepers": ["Used by queues", "适用队列"], "+provider": ["Provider", "运营商"],
  "provider:account": ["Other provider (username and password)", "其他运营商（用户名和密码）"], "provider:addresses": ["Your own gateway or PBX", "自有网关或交换机"],

  // Where a key means something of its own.
  "queue.name": ["Name", "名称"], "queue.calendar": ["Business hours", "营业时间"], "partner.id": ["Name", "名称"], "agent.name": ["Name", "姓名"], "agent.id": ["Username", "登录名"],
  "agent.password": ["Initial password", "初始密码"], "agent.queues": ["Queues", "所属队列"], "calendar.name": ["Name", "名称"], "trunk.name": ["Name", "名称"],
  "trunk.prefix": ["Dial prefix", "外线前缀"], "trunk.address": ["Domain or address", "域名或地址"], "class.name": ["Name", "名称"], "phone.name": ["Name", "名称"],
  "when.open": ["During business hours", "营业时间内"], "when.closed": ["Outside business hours", "营业时间外"], "screen.pattern": ["Caller", "主叫"], "service.id": ["Name", "名称"],

  action: ["Action", "处理"], add_prefix: ["Add prefix", "添加前缀"], address: ["Address", "地址"], after_flow: ["Post-call flow", "通话后流程"],
  after_seconds: ["After waiting", "等待时长"], age_seconds: ["Raise priority every", "优先级提升间隔"], agent: ["Agent", "坐席"],
  always_ready: ["Always ready", "始终空闲"], answer: ["Answer while waiting", "排队时应答"], answers_on: ["Answer mode", "接听方式"],
  call_back_minutes_max: ["Callback expires after", "回拨期限"], call_back_retry_minutes: ["Callback retry interval", "回拨间隔"],
  call_back_tries: ["Maximum callback attempts", "最多回拨次数"], called: ["Dialled numbers", "被叫号码"], callers: ["Callers", "主叫号码"],
  calls_in_max: ["Concurrent inbound calls", "呼入并发上限"], calls_in_per_second: ["Inbound calls per second", "每秒呼入数"], calls_max: ["Concurrent calls", "并发通话上限"],
  calls_out_max: ["Concurrent outbound calls", "呼出并发上限"], calls_out_per_second: ["Outbound calls per second", "每秒呼出数"], calendar: ["Business hours", "营业时间"],
  closed: ["Closed", "关闭"], closing: ["Waiting callers at closing time", "下班时仍在排队的来电"], count: ["Number of agents", "数量"], device: ["Phone's SIP address", "话机地址"],
  digits: ["Digits", "位数"], disposition: ["Call result", "通话小结"], disposition_required: ["Require a call result", "必须填写小结"],
  disposition_seconds: ["Call result timeout", "小结等待时间"], dispositions: ["Call results", "小结选项"], echo: ["Echo", "回声测试"],
  failover: ["Fail over on SIP status", "切换中继的状态码"], fallback: ["Fallback number", "备用号码"], first: ["First number", "起始编号"], flow: ["Flow", "流程"],
  hours: ["Hours", "时段"], id: ["API name", "API 名称"], join_needs: ["Condition to join", "入队条件"], keep_days: ["Retention period", "保留天数"],
  last_agent_seconds: ["Wait for the last agent", "等待上次坐席"], length_max: ["Maximum queue size", "最大排队数"], may: ["Permissions", "权限"],
  member: ["Agent overrides", "成员设置"], name: ["Display name", "名称"], no_answer_penalty: ["Missed call penalty", "未接惩罚值"], number: ["Number", "号码"],
  open: ["During business hours", "营业时间内"], overflow: ["Overflow number", "溢出到"], overflow_closed: ["Overflow when closed", "非营业时间转到"],
  overflow_empty: ["Overflow without agents", "无坐席时转到"], overflow_full: ["Overflow when full", "队列满时转到"], overflow_wait: ["Overflow after maximum wait", "等待超时转到"],
  password: ["Password", "密码"], patience_ms: ["Response timeout", "响应时限"], pattern: ["Caller", "主叫"], penalty: ["Penalty", "惩罚值"],
  phone_password: ["Phone password", "话机密码"], preference: ["Preference", "偏好"], prefix: ["Prefix", "前缀"], priority: ["Priority", "优先级"],
  probe_misses: ["Failed checks until offline", "探测失败次数"], probe_seconds: ["Health check interval", "探测间隔"], queue: ["Queue", "队列"], queues: ["Queues", "队列"],
  outside: ["External number", "外线号码"],
  rank: ["Rank", "顺序"], record: ["Record calls", "录音"], reject: ["Reject with", "拒绝状态码"], response_seconds: ["Response timeout", "响应时限"],
  ring: ["Bullseye routing", "分级接听"], ring_seconds: ["Ring timeout", "振铃时间"], role: ["Role", "角色"], secret: ["Secret", "密钥"], service: ["External service", "外部服务"],
  share: ["Percentage of calls", "比例"], shows: ["Caller ID", "外显号码"], site: ["Site", "站点"], skills: ["Skills", "技能"], sources: ["Allowed IP addresses", "来源地址"],
  special: ["Special hours", "特殊日期"], status: ["Reject with", "拒绝状态码"], stay_needs: ["Condition to stay", "留队条件"], strategy: ["Routing method", "分配策略"],
  dtmf: ["DTMF mode", "按键发送方式"], forwarded: ["Call forwarding header", "呼叫转移头域"], from_domain: ["From domain", "主叫域名"], from_user: ["From user", "主叫用户"],
  caller_ids: ["Further caller IDs", "其他外显号码"], identity: ["Caller ID header", "主叫号码标识"], proxy: ["Outbound proxy", "代理服务器"], register_seconds: ["Registration interval", "注册时长"],
  "group:sip": ["Codecs and SIP headers", "编解码与 SIP 头域"], "trunk.codecs": ["Codecs", "编解码"], "trunk.headers": ["Extra headers", "附加头域"],
  user_phone: ["Send user=phone", "发送 user=phone"], "=pcma": ["PCMA", "PCMA"], "=pcmu": ["PCMU", "PCMU"], "=g722": ["G.722", "G.722"], "=opus": ["Opus", "Opus"],
  trusted: ["Trust caller ID", "信任主叫信息"],
  strip_prefix: ["Strip prefix", "去掉前缀"], supervises: ["Supervised queues", "督导队列"], target: ["SIP address", "SIP 地址"], transfer_to: ["Allowed transfer numbers", "可转接号码"],
  user: ["Username", "用户名"], wait_seconds_max: ["Maximum wait time", "最长等待"], waiting_flow: ["In-queue flow", "排队流程"], waives_caller: ["Ignore requested skills", "忽略来电技能"],
  webhook: ["Webhook URL", "Webhook 地址"], weight: ["Weight", "权重"], when: ["Routing rules", "路由规则"], wrap_up_extension_seconds: ["Wrap-up extension", "话后可延长"],
  wrap_up_seconds: ["Wrap-up time", "话后时间"], zone: ["Time zone", "时区"],

  "=agreed": ["As negotiated in SDP", "按 SDP 协商"], "=info": ["SIP INFO", "SIP INFO"], "=unsaid": ["None", "不发送"], "=diversion": ["Diversion", "Diversion"], "=history-info": ["History-Info", "History-Info"],
  "=from": ["From only", "仅 From"], "=preferred": ["P-Preferred-Identity", "P-Preferred-Identity"], "=asserted": ["P-Asserted-Identity", "P-Asserted-Identity"],
  "=longest_idle": ["Longest idle", "最长空闲"], "=round_robin": ["Round robin", "轮流"], "=ring_all": ["Ring all", "同时振铃"],
  "=fewest_calls": ["Fewest calls", "接听最少"], "=least_talk_time": ["Least talk time", "通话最短"], "=linear": ["By rank", "按顺序"],
  "=weighted_random": ["Weighted random", "加权随机"], "=highest_level": ["Highest skill level", "技能最高"],
  "=agent": ["Agent", "坐席"], "=supervisor": ["Supervisor", "班长"], "=administrator": ["Administrator", "管理员"],
  "=phone": ["Phone", "话机"], "=auto": ["Auto-answer", "自动应答"], "=desk": ["Agent desk", "坐席台"], "=allow": ["Allow", "允许"], "=deny": ["Block", "拒绝"],
  "=serve": ["Keep in the queue", "继续服务"], "=send_on": ["Send to overflow", "转到溢出号码"], "=nothing": ["None", "无要求"], "=signed_in": ["An agent is signed in", "有坐席登录"],
  "=available": ["An agent is available", "有坐席可用"], "=ready": ["An agent is ready", "有坐席空闲"],
  "=play": ["Play", "播放"], "=collect": ["Collect digits", "收号"], "=enqueue": ["Queue", "排队"],

  "unit:seconds": ["s", "秒"], "unit:minutes": ["min", "分钟"], "unit:days": ["days", "天"], "unit:ms": ["ms", "毫秒"], "unit:calls": ["calls", "路"],
  "unit:calls a second": ["calls/s", "路/秒"], "unit:percent": ["%", "%"], "unit:agents": ["agents", "人"], "unit:digits": ["digits", "位"],

  "prompt:text": ["Text to speech", "文字转语音"], "prompt:file": ["Play a recording", "播放录音"], "prompt:spell": ["Read out digit by digit", "逐字朗读"],
  "day:mon": ["Mon", "周一"], "day:tue": ["Tue", "周二"], "day:wed": ["Wed", "周三"], "day:thu": ["Thu", "周四"], "day:fri": ["Fri", "周五"],
  "day:sat": ["Sat", "周六"], "day:sun": ["Sun", "周日"],

  // Customers.
  "channel.=phone": ["Phone", "电话"], "=fax": ["Fax", "传真"], "=email": ["E-mail", "电子邮件"], "=wechat": ["WeChat", "微信"],

  // Steps of flows.
  "do:answer": ["Answer", "应答"], "do:play": ["Play audio", "放音"], "do:menu": ["Menu", "菜单"], "do:collect": ["Collect digits", "收号"],
  "do:set": ["Set variables", "设置变量"], "do:branch": ["Branch", "分支"], "do:http": ["HTTP request", "调用接口"], "do:enqueue": ["Send to queue", "转入队列"],
  "do:transfer": ["Transfer", "转接"], "do:rate": ["Save rating", "评分"], "do:record": ["Voicemail", "语音留言"], "do:music": ["Hold music", "音乐"],
  "do:call_back": ["Callback", "回拨"], "do:hang_up": ["Hang up", "挂断"], "do:service": ["External service", "外部服务"],
  barge_in: ["Allow barge-in", "按键打断"], between_digits_ms: ["Inter-digit timeout", "按键间隔"], cases: ["Conditions", "条件"], cause: ["Reason", "原因"],
  choices: ["Menu options", "选项"], data: ["Data shown to the agent", "坐席可见数据"], digits_max: ["Maximum digits", "最多位数"], digits_min: ["Minimum digits", "最少位数"],
  first_digit_ms: ["No-input timeout", "首位按键超时"], headers: ["Headers", "请求头"], invalid: ["Invalid input prompt", "输入错误提示"], json: ["Request body", "请求体"],
  method: ["Method", "方法"], next: ["Next", "下一步"], no_input: ["No-input prompt", "无输入提示"], on_error: ["On error", "出错时"], on_failure: ["On failure", "失败时"],
  on_unavailable: ["If unavailable", "暂不可用时"],
  on_ok: ["On success", "成功时"], otherwise: ["Otherwise", "否则"], prompts: ["Prompts", "提示音"], question: ["Question", "问题"], retries: ["Retries", "重试次数"],
  save: ["Save from the response", "保存结果"], seconds: ["Duration", "时长"], seconds_max: ["Maximum duration", "最长时长"],
  silence_seconds: ["Silence timeout", "静音超时"], terminator: ["Terminating key", "结束键"], timeout_ms: ["Timeout", "超时"], url: ["URL", "地址"],
  value: ["Value", "值"], variable: ["Variable", "变量"], variables: ["Variables", "变量"], equals: ["Equals", "等于"], matches: ["Matches", "匹配"],
  below: ["Less than", "小于"], at_most: ["At most", "不大于"], at_least: ["At least", "不小于"], above: ["Greater than", "大于"], is: ["Is", "状态"],
  "do:stream": ["External voice bot", "外部语音机器人"], parameters: ["Parameters", "参数"], "group:speech": ["Speech input", "语音输入"],
  phrases: ["Phrases", "关键词"], spoken_prompts: ["Prompts for speech", "语音输入提示音"], confirm: ["Ask to confirm", "需要确认的选项"],
  speech: ["Callers may say", "可识别的内容"], "=digits": ["A number", "一串数字"], "=sentence": ["A short sentence", "一句短语"], read_back: ["Read back and confirm", "复述并确认"],
  person: ["If the caller asks for a person", "要求转人工时"], do_not_call: ['If they say "do not call me"', "要求不再来电时"], announce: ["Say that a machine is speaking", "告知对方是智能语音"],
  title: ["Title", "标题"], start: ["First step", "起始步骤"], language: ["Language", "语言"],
  "=normal": ["Normal", "正常"], "=busy": ["Busy", "忙"], "=rejected": ["Rejected", "拒绝"], "=unavailable": ["Unavailable", "不可用"],
  "=no_such_number": ["Number not found", "空号"], "=failure": ["Failure", "故障"], "=open": ["Open", "营业"], "=closed": ["Closed", "关闭"],
  "=GET": ["GET", "GET"], "=POST": ["POST", "POST"], "=PUT": ["PUT", "PUT"], "=PATCH": ["PATCH", "PATCH"], "=DELETE": ["DELETE", "DELETE"],

  // Work orders.
  "section:order_type": ["Work order types", "工单类型"], "section:unit": ["Units", "承办单位"], "section:partner": ["Partners", "对接单位"],
  "one:order_type": ["work order type", "工单类型"], "one:unit": ["unit", "承办单位"], "one:partner": ["partner", "对接单位"],
  "group:times": ["Other deadlines", "其他时限"], "group:stages": ["Stages", "办理环节"], "group:rights": ["Permissions", "权限"],
  "group:notices": ["Notifications", "通知"], "do:order": ["Work order", "工单"], "do:customer": ["Look up customer", "识别客户"],
  type: ["Type", "类型"], fields: ["Fields", "字段"], "=find": ["Find", "查询"], "=handler": ["Handler (work orders only)", "承办人"],
  "order_type.name": ["Name", "名称"], "unit.name": ["Name", "名称"], "field.name": ["Name", "名称"], "stage.name": ["Name", "名称"],
  "order_type.calendar": ["Business hours", "营业时间"], name_zh: ["Chinese name", "中文名称"], due: ["Resolution time", "办理时限"],
  counted_in: ["Time unit", "计时单位"], checks: ["Workflow steps", "流转环节"], field: ["Fields", "字段"], unit_due: ["Time to reply", "承办时限"],
  sign_due: ["Time to accept", "签收时限"], return_due: ["Time to return", "退单时限"], extension: ["Extension length", "延期时长"],
  warn_before: ["Warn before due", "提前预警"], escalate_after: ["Escalate when overdue by", "超期后督办"], stage: ["Stages", "环节"],
  confidential: ["Confidential", "保密"], rule: ["Permission overrides", "操作权限"], notice: ["Notifications", "通知"], redos: ["Maximum reworks", "不满意重办次数"],
  holds: ["Field type", "字段类型"], required: ["Required", "必填"], values: ["Options", "选项"], values_zh: ["Options in Chinese", "中文选项"],
  follows: ["Previous stages", "前一环节"], last: ["Final stage", "最终环节"], verb: ["Action", "操作"], by: ["Allowed roles", "角色"], on: ["Trigger", "时机"],
  partner: ["Partner", "对接单位"], text: ["Text", "内容"], people: ["Members", "成员"], leaders: ["Managers", "负责人"], duties: ["Responsibilities", "职责"],
  offices: ["Roles", "岗位"], types: ["Work order types", "工单类型"], hands_in: ["Default type of incoming orders", "转入工单的默认类型"],
  knows_repeats: ["Detects duplicate deliveries", "可识别重复消息"], "=working_days": ["Working days", "工作日"], "=days": ["Calendar days", "自然日"],
  "=hours": ["Hours", "小时"], "=minutes": ["Minutes", "分钟"], "=review": ["Review", "审核"],
  "=approval": ["Approval of major orders", "重大工单批准"], "=dispatch": ["Dispatch", "人工派单"],
  "=acceptance": ["Reply review", "回复审核"], "=callback": ["Follow-up call", "回访"], "=text": ["Text", "文本"],
  "=number": ["Number", "数字"], "=choice": ["Drop-down", "单选"], "=tree": ["Multi-level drop-down", "多级选项"], "=date": ["Date", "日期"], "=place": ["Location", "地点"],
  "=plate": ["Licence plate", "车牌号"], "=file": ["File", "文件"], "=reviewer": ["Reviewer", "审核员"], "=dispatcher": ["Dispatcher", "派单员"],
  "=approver": ["Approver", "审批人"], "=unit": ["Assigned unit", "承办单位"], "=opened": ["Created", "受理时"], "=extended": ["Extended", "延期时"],
  "=answered": ["Answered", "答复时"], "=refused": ["Rejected", "不予受理时"], "=assigned": ["Assigned", "派单时"], "=urged": ["Reminder sent", "催办时"],
  "=warning": ["Due soon", "即将到期时"], "=overdue": ["Overdue", "超期时"], "=escalation": ["Escalated", "督办时"],

  // Channels.
  ...Object.fromEntries(OF_ADAPTERS.map(([key, [english, chinese]]) => [key, [english, chinese]])),
  "section:channel": ["Channels", "渠道"], "section:template": ["Canned responses and templates", "快捷回复与模板"], "section:capacity": ["Capacity", "接待容量"],
  "one:channel": ["channel", "渠道"], "one:template": ["template", "模板"], "one:capacity": ["capacity rule", "容量规则"],
  "+kind": ["Type", "类型"], "+entrance": ["Setup", "接入方式"], chat: ["Web chat", "在线聊天"], form: ["Web form", "网页表单"], mail: ["E-mail", "邮件"],
  sms: ["SMS (HTTP gateway)", "短信（HTTP 网关）"], smpp: ["SMS (SMPP)", "短信（SMPP）"], cmpp: ["SMS (CMPP)", "短信（CMPP）"],
  wechat: ["WeChat official account", "微信公众号"], wecom: ["WeCom customer service", "微信客服（企业微信）"], hook: ["Other (webhook)", "其他渠道（Webhook）"],
  "entrance:chat": ["Add this snippet to your website's pages, or link to the URL below it.", "把这一行放入网站页面，或直接链接到下面的地址。"],
  "entrance:form": ["Use this URL as your form's action. The fields are name, email, phone, subject and text.", "表单的提交地址，字段为 name、email、phone、subject 和 text。"],
  "entrance:help": ["Link to the help page at this URL.", "帮助页面的地址，可从您的网站链接到这里。"],
  "entrance:hook": ["Enter this URL at the provider. Use a host name at which the provider can reach this node.", "把此地址填到对方平台；主机名须是对方能访问到的。"],
  "entrance:out": ["Tandem connects automatically after you publish.", "发布后，Tandem 会自行连接。"],
  "group:connection": ["Connection", "连接"], "group:receiving": ["Incoming messages", "接收"], "group:templates": ["Approved templates", "已报备的模板"],
  "group:answers": ["Gateway response", "网关响应"],
  "imap_security.=auto": ["Automatic (by port)", "自动（按端口）"], "smtp_security.=auto": ["Automatic (by port)", "自动（按端口）"], "=tls": ["TLS (SSL)", "TLS（SSL）"], "=starttls": ["STARTTLS", "STARTTLS"],
  "=plain": ["None", "不加密"], "=get": ["GET", "GET"], "=post": ["POST", "POST"], "=put": ["PUT", "PUT"], "=2.0": ["2.0", "2.0"], "=3.0": ["3.0", "3.0"],
  "=ucs2": ["UCS-2", "UCS-2"], "=gbk": ["GBK", "GBK"], "=gsm": ["GSM 03.38", "GSM 03.38"], "=latin1": ["Latin-1", "Latin-1"],
  "=basic": ["Basic", "基本认证"], "=aliyun": ["Alibaba Cloud signature", "阿里云签名"],
  "=same": ["Same as the submit response", "与提交应答相同"], "=decimal": ["Decimal", "十进制"], "=hexadecimal": ["Hexadecimal", "十六进制"],
  "do:ask": ["Ask a question", "文字提问"], "do:bot": ["Bot", "机器人"], "do:notify": ["Send notification", "发送通知"], "do:notify.values": ["Placeholder values", "占位符的值"],
  channel: ["Channel", "渠道"], template: ["Template", "模板"], to: ["To", "收件人"],
  "channel.name": ["Name", "名称"], "template.id": ["Name", "名称"], "capacity.id": ["Name", "名称"], "channel.secret": ["Password or secret", "密码或密钥"],
  token: ["Token", "Token"], aes_key: ["EncodingAESKey", "EncodingAESKey"], previous_aes_key: ["Previous EncodingAESKey", "上一个 EncodingAESKey"],
  signature: ["Signature", "签名"], acknowledgement: ["Queue auto-reply", "排队提示语"], sending_hours: ["Sending hours", "发送时段"],
  stop_words: ["Opt-out keywords", "退订关键词"], reopen_minutes: ["Reopen window", "重新打开时限"], close_hours: ["Auto-close after (hours)", "自动结束（小时）"],
  subject: ["Subject", "主题"], registered: ["Provider's template ID", "报备的模板编号"], lengths: ["Field length limits", "字段长度"], chats: ["Concurrent chats", "同时接待会话数"], mails: ["Concurrent emails", "同时处理邮件数"],
  orders: ["Concurrent work orders", "同时处理工单数"], call_points: ["Points needed for a call", "来电所需点数"], chat_points: ["Points per chat", "每个会话的点数"],
  mail_points: ["Points per e-mail", "每封邮件的点数"], order_points: ["Points per work order", "每张工单的点数"], during_calls: ["Also assign during calls", "通话中也分配"],
  "=chat": ["Chats", "即时会话"], "=mail": ["E-mails and forms", "邮件和表单"], "=order": ["Work orders", "工单"],
  review_queue: ["Review queue", "审核队列"], call_back_queue: ["Follow-up queue", "回访队列"],
  "group:greets": ["Flow, auto-reply and signature", "流程、提示语与签名"], "group:points": ["Capacity points (out of 100)", "点数（共 100 点）"],
  "group:given": ["Queue routing", "队列分配"],
};

export const isWord = (key: string): boolean => key in WORDS;

/** The word for a key of this section. */
export function wordOf(language: Language, section: string, key: string): string {
  return word(language, WORDS[`${section}.${key}`] ? `${section}.${key}` : key);
}

/** The word for a key, or the key itself where there is none: people invent steps and codes. */
export function word(language: Language, key: string): string {
  return WORDS[key]?.[language === "zh" ? 1 : 0] ?? key.replace(/^[a-z]*[:=]/, "");
}
