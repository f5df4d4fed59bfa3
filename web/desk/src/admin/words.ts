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
  "section:agent": ["People", "人员"], "section:agent_range": ["Numbered agents", "批量坐席"], "section:trunk": ["Outside lines", "外线中继"],
  "section:service": ["Services", "外部服务"], "section:class": ["Caller classes", "来电分类"], "section:calendar": ["Opening hours", "营业时间"],
  "section:phone": ["Shared phones", "公用话机"], "section:retention": ["Keeping recordings", "录音保留"], "section:reasons": ["Break reasons", "示忙原因"],
  // One of them.
  "one:queue": ["queue", "队列"], "one:agent": ["person", "人员"], "one:number": ["number", "号码"], "one:calendar": ["opening hours", "营业时间"],
  "one:trunk": ["outside line", "外线中继"], "one:screen": ["caller", "主叫"], "one:class": ["caller class", "来电分类"], "one:phone": ["phone", "话机"],
  "one:retention": ["rule", "规则"], "one:service": ["service", "外部服务"], "one:agent_range": ["numbered agents", "批量坐席"],

  // What several fields are folded under.
  "group:agents": ["Who takes a call, and for how long it rings", "由谁接听、振铃多久"], "group:waiting": ["While callers wait", "等待期间"],
  "group:elsewhere": ["When nobody can take the call", "无法接听时"], "group:after": ["After the call", "通话结束后"], "group:callBack": ["Calling back", "回拨"],
  "group:names": ["Name for programs", "内部名称"], "group:phone": ["Desk phone", "桌面话机"], "group:skills": ["Skills", "技能"], "group:leads": ["Supervises", "督导范围"],
  "group:sometimes": ["At some times, or for some callers", "按时间或来电者转到别处"], "group:rest": ["More", "更多"], "group:dialled": ["How numbers are dialled", "拨号规则"],
  "group:account": ["Account and addresses", "账号与地址"], "group:incoming": ["Calls that come in", "呼入"], "group:outgoing": ["Calls that go out", "呼出"],
  "group:several": ["Several lines that stand in for each other", "多条中继互为备用"], "group:listening": ["Wrong keys and silence", "按错键与无输入"],

  // Where a number leads.
  "+answer": ["Answered by", "接听者"], "answer:queue": ["Queues", "队列"], "answer:agent": ["People", "人员"], "answer:flow": ["Flows", "流程"], "answer:service": ["Services", "外部服务"],
  "answer:others": ["Others", "其他"], "answer:outside": ["A number outside", "外线号码"], "answer:target": ["A SIP address", "SIP 地址"],
  "answer:echo": ["An echo, to try the line", "回声测试"], "answer:reject": ["Nobody: the call is refused", "拒绝来电"],
  "refuse:603": ["Declined", "拒接"], "refuse:486": ["Busy", "忙"], "refuse:404": ["No such number", "空号"], "refuse:403": ["Not allowed", "无权呼叫"],
  "refuse:480": ["Nobody there", "暂时无人"], "refuse:503": ["Out of order", "暂停服务"],
  "whom:one": ["One number", "一个号码"], "whom:beginning": ["All that begin with", "以此开头的号码"], "whom:hidden": ["Hidden numbers", "隐藏号码"], "whom:all": ["Everybody", "所有来电"],
  "+crew": ["Served by", "接听坐席"], "+days": ["Holidays", "节假日"], "+keepers": ["Kept by", "适用队列"], "+provider": ["Provider", "运营商"],
  "provider:account": ["Another one, with user and password", "其他运营商（用户名和密码）"], "provider:addresses": ["A gateway or exchange of ours", "自有网关或交换机"],

  // Where a key means something of its own.
  "queue.name": ["Name", "名称"], "queue.calendar": ["Opening hours", "营业时间"], "partner.id": ["Name", "名称"], "agent.name": ["Name", "姓名"], "agent.id": ["Signs in as", "登录名"],
  "agent.password": ["First password", "初始密码"], "agent.queues": ["Serves", "服务队列"], "calendar.name": ["Name", "名称"], "trunk.name": ["Name", "名称"],
  "trunk.prefix": ["Dialled first", "外线前缀"], "trunk.address": ["Domain or address", "域名或地址"], "class.name": ["Name", "名称"], "phone.name": ["Name", "名称"],
  "when.open": ["While open", "营业时"], "when.closed": ["While closed", "非营业时"], "screen.pattern": ["Caller", "主叫"], "service.id": ["Name", "名称"],

  action: ["Action", "处理"], add_prefix: ["Put in front", "添加前缀"], address: ["Address", "地址"], after_flow: ["Flow after the call", "通话后流程"],
  after_seconds: ["After", "等待后"], age_seconds: ["Waiting worth one priority", "每级优先权的等待时间"], agent: ["Agent", "坐席"],
  always_ready: ["Always ready", "始终空闲"], answer: ["Answer while waiting", "排队时应答"], answers_on: ["Answers at", "接听方式"],
  call_back_minutes_max: ["Call back within", "回拨期限"], call_back_retry_minutes: ["Call back again after", "回拨间隔"],
  call_back_tries: ["Calls back at most", "回拨次数"], called: ["Dialled numbers", "被叫号码"], callers: ["Callers", "主叫号码"],
  calls_in_max: ["Calls in at a time", "最大呼入数"], calls_in_per_second: ["Calls in a second", "每秒呼入数"], calls_max: ["Calls at a time", "最大通话数"],
  calls_out_max: ["Calls out at a time", "最大呼出数"], calls_out_per_second: ["Calls out a second", "每秒呼出数"], calendar: ["Open by", "营业日历"],
  closed: ["Closed", "关闭"], closing: ["Waiting callers at closing", "关闭时排队者"], count: ["How many", "数量"], device: ["Phone's address", "话机地址"],
  digits: ["Digits", "位数"], disposition: ["Call result", "通话小结"], disposition_required: ["Call result required", "必须填写小结"],
  disposition_seconds: ["Wait for the call result", "小结等待时间"], dispositions: ["Call results", "小结选项"], echo: ["Echo", "回声测试"],
  failover: ["Next trunk after", "切换中继的状态码"], fallback: ["Otherwise to", "备用号码"], first: ["First number", "起始编号"], flow: ["Flow", "流程"],
  hours: ["Hours", "时段"], id: ["Name for programs", "内部名称"], join_needs: ["Enter only with", "入队条件"], keep_days: ["Keep for", "保留天数"],
  last_agent_seconds: ["Wait for the last agent", "等待上次坐席"], length_max: ["Callers at most", "最大排队数"], may: ["May", "权限"],
  member: ["Special members", "成员设置"], name: ["Shown as", "名称"], no_answer_penalty: ["Penalty without answer", "未接惩罚"], number: ["Number", "号码"],
  open: ["While open", "营业时"], overflow: ["Otherwise to", "溢出到"], overflow_closed: ["When closed to", "关闭时转到"],
  overflow_empty: ["Without agents to", "无坐席时转到"], overflow_full: ["When full to", "队列满时转到"], overflow_wait: ["After the longest wait to", "等待超时转到"],
  password: ["Password", "密码"], patience_ms: ["Answers within", "响应时限"], pattern: ["Caller", "主叫"], penalty: ["Penalty", "惩罚值"],
  phone_password: ["Phone's password", "话机密码"], preference: ["Preference", "偏好"], prefix: ["Prefix", "前缀"], priority: ["Priority", "优先级"],
  probe_misses: ["Lost after misses", "探测失败次数"], probe_seconds: ["Probe every", "探测间隔"], queue: ["Queue", "队列"], queues: ["Queues", "队列"],
  outside: ["Number outside", "外线号码"],
  rank: ["Rank", "顺序"], record: ["Record", "录音"], reject: ["Refuse with", "拒绝状态码"], response_seconds: ["Answers within", "响应时限"],
  ring: ["Agents by waiting time", "分级接听"], ring_seconds: ["Ring for", "振铃时间"], role: ["Role", "角色"], secret: ["Secret", "密钥"], service: ["Service", "外部服务"],
  share: ["Share", "比例"], shows: ["Shows number", "外显号码"], site: ["Site", "站点"], skills: ["Skills", "技能"], sources: ["Calls come from", "来源地址"],
  special: ["Special days", "特殊日期"], status: ["Refuse with", "拒绝状态码"], stay_needs: ["Stay only with", "留队条件"], strategy: ["Distribution", "分配策略"],
  dtmf: ["Keys are sent", "按键发送方式"], forwarded: ["Who forwarded the call", "转接信息"], from_domain: ["Domain of the caller", "主叫域名"], from_user: ["User of the caller", "主叫用户"],
  identity: ["Number besides From", "主叫号码标识"], proxy: ["Proxy", "代理服务器"], register_seconds: ["Register for", "注册时长"],
  "group:sip": ["Codecs and SIP headers", "编解码与 SIP 头域"], "trunk.codecs": ["Codecs", "编解码"], "trunk.headers": ["Extra headers", "附加头域"],
  user_phone: ["Send user=phone", "发送 user=phone"], "=pcma": ["PCMA", "PCMA"], "=pcmu": ["PCMU", "PCMU"], "=g722": ["G.722", "G.722"], "=opus": ["Opus", "Opus"],
  trusted: ["Its word counts", "信任主叫信息"],
  strip_prefix: ["Take the prefix away", "去掉前缀"], supervises: ["Supervises", "督导队列"], target: ["SIP address", "SIP 地址"], transfer_to: ["May transfer to", "可转接号码"],
  user: ["User", "用户名"], wait_seconds_max: ["Longest wait", "最长等待"], waiting_flow: ["Flow while waiting", "排队流程"], waives_caller: ["Ignore the caller's skills", "忽略来电技能"],
  webhook: ["Web address", "回调地址"], weight: ["Weight", "权重"], when: ["Rules", "规则"], wrap_up_extension_seconds: ["Wrap-up extended by", "话后可延长"],
  wrap_up_seconds: ["Wrap-up", "话后时间"], zone: ["Time zone", "时区"],

  "=agreed": ["As agreed in SDP", "按 SDP 协商"], "=info": ["In SIP INFO", "SIP INFO"], "=unsaid": ["Not said", "不发送"], "=diversion": ["Diversion", "Diversion"], "=history-info": ["History-Info", "History-Info"],
  "=from": ["Only there", "仅 From"], "=preferred": ["P-Preferred-Identity", "P-Preferred-Identity"], "=asserted": ["P-Asserted-Identity", "P-Asserted-Identity"],
  "=longest_idle": ["Longest idle", "最长空闲"], "=round_robin": ["Round robin", "轮流"], "=ring_all": ["All at once", "同时振铃"],
  "=fewest_calls": ["Fewest calls", "接听最少"], "=least_talk_time": ["Least talk time", "通话最短"], "=linear": ["By rank", "按顺序"],
  "=weighted_random": ["By lot", "加权随机"], "=highest_level": ["Best skilled", "技能最高"],
  "=agent": ["Agent", "坐席"], "=supervisor": ["Supervisor", "班长"], "=administrator": ["Administrator", "管理员"],
  "=phone": ["Phone", "话机"], "=auto": ["By itself", "自动应答"], "=desk": ["Desk", "坐席台"], "=allow": ["Let in", "允许"], "=deny": ["Refuse", "拒绝"],
  "=serve": ["Are served", "继续服务"], "=send_on": ["Go on", "转走"], "=nothing": ["No agent", "无要求"], "=signed_in": ["Somebody signed in", "有人登录"],
  "=available": ["Somebody available", "有人可用"], "=ready": ["Somebody ready", "有人空闲"],
  "=play": ["Play", "播放"], "=collect": ["Collect keys", "收号"], "=enqueue": ["Queue", "排队"],

  "unit:seconds": ["s", "秒"], "unit:minutes": ["min", "分钟"], "unit:days": ["days", "天"], "unit:ms": ["ms", "毫秒"], "unit:calls": ["calls", "路"],
  "unit:calls a second": ["calls/s", "路/秒"], "unit:percent": ["%", "%"], "unit:agents": ["agents", "人"], "unit:digits": ["digits", "位"],

  "prompt:text": ["Speak a text", "朗读文字"], "prompt:file": ["Play a recording", "播放录音"], "prompt:spell": ["Read out, digit by digit", "逐字朗读"],
  "day:mon": ["Mon", "周一"], "day:tue": ["Tue", "周二"], "day:wed": ["Wed", "周三"], "day:thu": ["Thu", "周四"], "day:fri": ["Fri", "周五"],
  "day:sat": ["Sat", "周六"], "day:sun": ["Sun", "周日"],

  // Customers.
  "channel.=phone": ["Phone", "电话"], "=fax": ["Fax", "传真"], "=email": ["E-mail", "电子邮件"], "=wechat": ["WeChat", "微信"],

  // Steps of flows.
  "do:answer": ["Answer", "应答"], "do:play": ["Play", "放音"], "do:menu": ["Menu", "菜单"], "do:collect": ["Collect digits", "收号"],
  "do:set": ["Set variables", "设置变量"], "do:branch": ["Branch", "分支"], "do:http": ["Ask a web service", "调用接口"], "do:enqueue": ["Queue", "排队"],
  "do:transfer": ["Connect", "转接"], "do:rate": ["Score", "评分"], "do:record": ["Message", "留言"], "do:music": ["Music", "音乐"],
  "do:call_back": ["Call back", "回拨"], "do:hang_up": ["Hang up", "挂断"], "do:service": ["Service", "外部服务"],
  barge_in: ["Keys interrupt", "按键打断"], between_digits_ms: ["Between keys", "按键间隔"], cases: ["Cases", "条件"], cause: ["Cause", "原因"],
  choices: ["Choices", "选项"], data: ["Shown to the agent", "坐席可见数据"], digits_max: ["Digits at most", "最多位数"], digits_min: ["Digits at least", "最少位数"],
  first_digit_ms: ["Wait for a key", "等待首键"], headers: ["Headers", "请求头"], invalid: ["After a wrong key", "输入错误提示"], json: ["Body", "请求体"],
  method: ["Method", "方法"], next: ["Next", "下一步"], no_input: ["After no key", "无输入提示"], on_error: ["On error", "出错时"], on_failure: ["On failure", "失败时"],
  on_unavailable: ["If unavailable", "暂不可用时"],
  on_ok: ["On success", "成功时"], otherwise: ["Otherwise", "否则"], prompts: ["Prompts", "提示音"], question: ["Question", "问题"], retries: ["Ask again", "重试次数"],
  save: ["Keep from the answer", "保存结果"], seconds: ["Seconds", "秒数"], seconds_max: ["Seconds at most", "最长秒数"],
  silence_seconds: ["Ends after silence", "静音结束"], terminator: ["Ending key", "结束键"], timeout_ms: ["Answers within", "超时"], url: ["Address", "地址"],
  value: ["Value", "值"], variable: ["Variable", "变量"], variables: ["Variables", "变量"], equals: ["Equals", "等于"], matches: ["Like", "匹配"],
  below: ["Below", "小于"], at_most: ["At most", "不大于"], at_least: ["At least", "不小于"], above: ["Above", "大于"], is: ["Is", "状态"],
  title: ["Title", "标题"], start: ["Begins with", "起始步骤"], language: ["Language", "语言"],
  "=normal": ["Normal", "正常"], "=busy": ["Busy", "忙"], "=rejected": ["Rejected", "拒绝"], "=unavailable": ["Unavailable", "不可用"],
  "=no_such_number": ["No such number", "空号"], "=failure": ["Failure", "故障"], "=open": ["Open", "营业"], "=closed": ["Closed", "关闭"],
  "=GET": ["GET", "GET"], "=POST": ["POST", "POST"], "=PUT": ["PUT", "PUT"], "=PATCH": ["PATCH", "PATCH"], "=DELETE": ["DELETE", "DELETE"],

  // Work orders.
  "section:order_type": ["Types of work order", "工单类型"], "section:unit": ["Units", "承办单位"], "section:partner": ["Partners", "对接单位"],
  "one:order_type": ["type", "工单类型"], "one:unit": ["unit", "承办单位"], "one:partner": ["partner", "对接单位"],
  "group:times": ["More times", "其他时限"], "group:stages": ["Stages of the work", "办理环节"], "group:rights": ["Rights", "权限"],
  "group:notices": ["Notices", "通知"], "do:order": ["Work order", "工单"], "do:customer": ["Find the customer", "识别客户"],
  type: ["Type", "类型"], fields: ["Fields", "字段"], "=find": ["Find", "查询"], "=handler": ["Works on orders only", "承办人"],
  "order_type.name": ["Name", "名称"], "unit.name": ["Name", "名称"], "field.name": ["Name", "名称"], "stage.name": ["Name", "名称"],
  "order_type.calendar": ["Calendar", "日历"], name_zh: ["Chinese name", "中文名称"], due: ["Time to answer", "办理时限"],
  counted_in: ["Counted in", "计时单位"], checks: ["Goes through", "经过的环节"], field: ["Fields", "字段"], unit_due: ["Time of the unit", "承办时限"],
  sign_due: ["Time to sign", "签收时限"], return_due: ["Time to return", "退单时限"], extension: ["Extension", "可延期"],
  warn_before: ["Warning before", "提前预警"], escalate_after: ["Escalation after", "超期后督办"], stage: ["Stages", "环节"],
  confidential: ["Confidential", "保密"], rule: ["Who may", "操作权限"], notice: ["Notices", "通知"], redos: ["Redone at most", "不满意重办次数"],
  holds: ["Holds", "内容"], required: ["Required", "必填"], values: ["Values", "选项"], values_zh: ["Chinese values", "中文选项"],
  follows: ["Follows", "前一环节"], last: ["May end here", "可在此结束"], verb: ["Verb", "操作"], by: ["By", "角色"], on: ["When", "时机"],
  partner: ["Partner", "对接单位"], text: ["Text", "内容"], people: ["People", "人员"], leaders: ["Leaders", "负责人"], duties: ["Duties", "职责"],
  offices: ["Offices", "岗位"], types: ["Types", "工单类型"], hands_in: ["Hands in as", "转入工单的类型"],
  knows_repeats: ["Recognises repetitions", "可识别重复消息"], "=working_days": ["Working days", "工作日"], "=days": ["Days", "自然日"],
  "=hours": ["Hours", "小时"], "=minutes": ["Minutes", "分钟"], "=review": ["Review", "审核"],
  "=approval": ["Approval of major ones", "重大工单批准"], "=dispatch": ["Dispatch", "人工派单"],
  "=acceptance": ["Acceptance of the reply", "回复审核"], "=callback": ["Call back", "回访"], "=text": ["Text", "文本"],
  "=number": ["Number", "数字"], "=choice": ["Choice", "单选"], "=tree": ["Tree", "多级选项"], "=date": ["Date", "日期"], "=place": ["Place", "地点"],
  "=plate": ["Number plate", "车牌号"], "=file": ["File", "文件"], "=reviewer": ["Reviewer", "审核员"], "=dispatcher": ["Dispatcher", "派单员"],
  "=approver": ["Approver", "审批人"], "=unit": ["Its unit", "承办单位"], "=opened": ["Opened", "受理时"], "=extended": ["Extended", "延期时"],
  "=answered": ["Answered", "答复时"], "=refused": ["Refused", "不予受理时"], "=assigned": ["Assigned", "派单时"], "=urged": ["Urged", "催办时"],
  "=warning": ["Due soon", "即将到期时"], "=overdue": ["Overdue", "超期时"], "=escalation": ["Escalated", "督办时"],

  // Channels.
  ...Object.fromEntries(OF_ADAPTERS.map(([key, [english, chinese]]) => [key, [english, chinese]])),
  "section:channel": ["Channels", "渠道"], "section:template": ["Canned answers and templates", "快捷回复与模板"], "section:capacity": ["Capacity", "接待容量"],
  "one:channel": ["channel", "渠道"], "one:template": ["template", "模板"], "one:capacity": ["capacity", "接待容量"],
  "+kind": ["Kind", "类型"], "+entrance": ["To connect it", "接入方式"], chat: ["Web chat", "在线聊天"], form: ["Web form", "网页表单"], mail: ["E-mail", "邮件"],
  sms: ["SMS by an HTTP gateway", "短信（HTTP 网关）"], smpp: ["SMS by SMPP", "短信（SMPP）"], cmpp: ["SMS by CMPP", "短信（CMPP）"],
  wechat: ["WeChat official account", "微信公众号"], wecom: ["WeCom customer service", "微信客服（企业微信）"], hook: ["Any other, by webhooks", "其他渠道（Webhook）"],
  "entrance:chat": ["Put this line into the pages of your site, or link to the address below it.", "把这一行放入网站页面，或直接链接到下面的地址。"],
  "entrance:form": ["The action of your form, with the fields name, email, phone, subject and text.", "表单的提交地址，字段为 name、email、phone、subject 和 text。"],
  "entrance:hook": ["Give this address to the service, with the name by which it reaches this node.", "把此地址填到对方平台；主机名须是对方能访问到的。"],
  "entrance:out": ["Tandem connects by itself, once this is published.", "发布后，Tandem 会自行连接。"],
  "group:connection": ["Connection", "连接"], "group:receiving": ["What comes in", "接收"], "group:templates": ["Registered templates", "已报备的模板"],
  "group:answers": ["What the gateway answers", "网关的应答"],
  "imap_security.=auto": ["By the port", "按端口"], "smtp_security.=auto": ["By the port", "按端口"], "=tls": ["TLS (SSL)", "TLS（SSL）"], "=starttls": ["STARTTLS", "STARTTLS"],
  "=plain": ["None", "不加密"], "=get": ["GET", "GET"], "=post": ["POST", "POST"], "=put": ["PUT", "PUT"], "=2.0": ["2.0", "2.0"], "=3.0": ["3.0", "3.0"],
  "=ucs2": ["UCS-2", "UCS-2"], "=gbk": ["GBK", "GBK"], "=gsm": ["GSM 03.38", "GSM 03.38"], "=latin1": ["Latin-1", "Latin-1"],
  "=basic": ["Basic", "基本认证"], "=aliyun": ["Alibaba Cloud's signature", "阿里云签名"],
  "=same": ["As when it was sent", "与提交应答相同"], "=decimal": ["Decimal", "十进制"], "=hexadecimal": ["Hexadecimal", "十六进制"],
  "do:ask": ["Ask in writing", "文字提问"], "do:bot": ["Bot", "机器人"], "do:notify": ["Send a notice", "发送通知"], "do:notify.values": ["Values of its places", "占位符的值"],
  channel: ["Channel", "渠道"], template: ["Template", "模板"], to: ["To", "收件人"],
  "channel.name": ["Name", "名称"], "template.id": ["Name", "名称"], "capacity.id": ["Name", "名称"], "channel.secret": ["Password or secret", "密码或密钥"],
  token: ["Token", "Token"], aes_key: ["EncodingAESKey", "EncodingAESKey"], previous_aes_key: ["The key before it", "上一个 EncodingAESKey"],
  signature: ["Signature", "签名"], acknowledgement: ["Told to who has to wait", "排队提示语"], sending_hours: ["Sending hours", "发送时段"],
  stop_words: ["Words that opt out", "退订关键词"], reopen_minutes: ["Opens again within", "可重新打开的时间"], close_hours: ["Closed after, in hours", "自动结束（小时）"],
  subject: ["Subject", "主题"], registered: ["Registered as", "报备的模板编号"], lengths: ["Lengths of fields", "字段长度"], chats: ["Chats at a time", "同时接待会话数"], mails: ["Mails at a time", "同时处理邮件数"],
  orders: ["Orders at a time", "同时处理工单数"], call_points: ["A call needs", "来电所需点数"], chat_points: ["A chat takes", "每个会话的点数"],
  mail_points: ["A mail takes", "每封邮件的点数"], order_points: ["An order takes", "每张工单的点数"], during_calls: ["Also during calls", "通话中也分配"],
  "=chat": ["Chats", "即时会话"], "=mail": ["Mails and forms", "邮件和表单"], "=order": ["Work orders", "工单"],
  review_queue: ["Queue for reviews", "审核队列"], call_back_queue: ["Queue for calls back", "回访队列"],
  "group:greets": ["Flow, acknowledgement and signature", "流程、提示语与签名"], "group:points": ["Points, of 100", "点数（共 100 点）"],
  "group:given": ["Given out by queues", "由队列分配"],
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
