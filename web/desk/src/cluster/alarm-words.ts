// The title and the explanation of each alarm, in English and Chinese. The names are those of the runbook.

import type { Language } from "../text";

type Pair = readonly [english: string, chinese: string];

export const ALARMS: Record<string, readonly [title: Pair, explanation: Pair]> = {
  "node-missed": [
    ["A node is down", "节点离线"],
    [
      "The other nodes have taken over its calls. Start it or repair its network: one more failure may stop the cluster.",
      "其通话已由其他节点接管。请启动该节点或修复其网络，否则再有节点故障可能导致集群停止服务。",
    ],
  ],
  "node-stopped": [
    ["A stopped node has not come back", "已停止的节点尚未恢复"],
    [
      "Start it or remove it from the cluster. Until then, one more failure may stop the cluster.",
      "请启动该节点或将其移出集群。在此之前，再有节点故障可能导致集群停止服务。",
    ],
  ],
  "nodes-flapping": [
    ["Nodes keep failing and returning", "节点反复离线"],
    [
      "Callers hear a gap each time. Check the machines and their network. With fast failover, go back to the standard setting.",
      "每次离线都会造成通话短暂静音。请检查服务器及其网络；如已启用快速切换，请改回标准设置。",
    ],
  ],
  "node-lagging": [
    ["A node is lagging behind", "节点同步滞后"],
    [
      "It would be slow to take over calls. Check its processor, disk and network.",
      "该节点接管通话时会有延迟。请检查其处理器、磁盘和网络。",
    ],
  ],
  "taken-over": [
    ["A node has not got its address back", "节点未收回服务地址"],
    [
      "The node is up again, but another one still serves its calls. Check the logs of both.",
      "该节点已恢复，但其通话仍由其他节点处理。请查看两个节点的日志。",
    ],
  ],
  "no-leader": [
    ["The cluster has no leader", "集群没有主节点"],
    [
      "New calls are refused, and calls in progress continue. Start the nodes that are down, or repair the network.",
      "新来电将被拒绝，进行中的通话不受影响。请启动离线的节点或修复网络。",
    ],
  ],
  "lease-lost": [
    ["A node cannot serve its calls", "节点无法处理通话"],
    [
      "It receives no heartbeats, so other nodes take its calls. Check that the firewall allows UDP on the cluster port.",
      "该节点收不到心跳，通话已由其他节点接管。请确认防火墙已放行集群端口的 UDP 流量。",
    ],
  ],
  "address-missing": [
    ["A node is missing its service address", "节点未获得服务地址"],
    [
      "Calls to that address may go unanswered. The node's log names the cause.",
      "发往该地址的来电可能无人应答。请在节点日志中查看原因。",
    ],
  ],
  "clock-off": [
    ["A node's clock is wrong", "节点时钟不准"],
    [
      "It differs from the cluster's time by more than a second. Synchronise the clocks by NTP.",
      "与集群时间相差超过 1 秒。请通过 NTP 同步各节点的时钟。",
    ],
  ],
  "clock-jumped": [
    ["The time has jumped ahead", "系统时间向前跳变"],
    [
      "Deadlines and retention are paused. Check the clock, then confirm the time as the runbook describes.",
      "时限处理和过期数据清理已暂停。请检查时钟，再按运维手册确认时间。",
    ],
  ],
  "disk-low": [
    ["A disk is nearly full", "磁盘空间不足"],
    [
      "This node refuses new calls. Free some space, starting with old recordings.",
      "该节点正在拒绝新来电。请释放空间，可先迁走旧录音。",
    ],
  ],
  "recordings-over-limit": [
    ["Recordings exceed their disk limit", "录音超出磁盘限额"],
    [
      "Retention rules or holds keep them, so the disk will fill. Shorten the rules or add space.",
      "这些录音受保留规则或保全保护，磁盘将被占满。请缩短保留期限或扩容。",
    ],
  ],
  "compression-behind": [
    ["Recordings wait for compression", "录音压缩积压"],
    [
      "They stay uncompressed, so the disk fills faster. Remove the cause that is named, or give the node more processor time.",
      "这些录音仍未压缩，磁盘会更快占满。请排除所示原因，或为节点增加处理器资源。",
    ],
  ],
  "disk-failing": [
    ["A disk is failing or too slow", "磁盘故障或过慢"],
    [
      "Calls may be answered late or not recorded. Drain the node and check its disk.",
      "来电可能延迟接通或无法录音。请迁出该节点的通话并检查磁盘。",
    ],
  ],
  "records-damaged": [
    ["A node's database is damaged", "节点数据库损坏"],
    [
      "In a cluster, the node fetches a good copy by itself. On a single node, restore a backup. Check the disk too.",
      "集群中的节点会自动获取完好的副本，单节点请从备份恢复。请同时检查磁盘。",
    ],
  ],
  "records-differ": [
    ["The nodes' data differs", "节点间数据不一致"],
    [
      "Start the nodes that are down, so that a majority can decide. Otherwise choose the right copy as the runbook describes.",
      "请启动离线的节点，由多数节点裁定；或按运维手册指定正确的副本。",
    ],
  ],
  "copies-waiting": [
    ["Some files have no second copy", "部分文件没有第二副本"],
    [
      "Recordings or attachments exist on one disk only. Check the other nodes, and keep all disks until this ends.",
      "部分录音或附件只保存在一块磁盘上。请检查其他节点，告警解除前不要丢弃任何磁盘。",
    ],
  ],
  "encryption-failing": [
    ["Files cannot be decrypted or encrypted", "文件无法解密或加密"],
    [
      "The node lacks the key of some recordings or attachments, or cannot rewrite them. Check its keys and its disk.",
      "该节点缺少部分录音或附件的密钥，或无法重写这些文件。请检查其密钥和磁盘。",
    ],
  ],
  "backup-overdue": [
    ["A backup is overdue", "备份已逾期"],
    [
      "The node has no recent good backup. An administrator can check the schedule under Backups.",
      "该节点近期没有成功的备份。管理员可在“备份”页面检查备份计划。",
    ],
  ],
  "backup-failed": [
    ["A backup has failed", "备份失败"],
    [
      "A backup could not be taken, or is damaged. An administrator can see why under Backups.",
      "备份未能完成或已损坏。管理员可在“备份”页面查看原因。",
    ],
  ],
  "api-key-expiring": [
    ["An API key must be replaced", "API 密钥需要更换"],
    [
      "A key that is in use ends soon or has ended. An administrator creates a new one under API keys, and revokes the old one.",
      "使用中的密钥即将失效或已失效。请管理员在“API 密钥”中新建密钥，并吊销旧密钥。",
    ],
  ],
  "files-lost": [
    ["Files are lost", "文件丢失"],
    [
      "No node has a good copy of some recordings, attachments or prompts. Restore them from a backup.",
      "部分录音、附件或提示音在所有节点上都没有完好的副本。请从备份恢复。",
    ],
  ],
  "object-store-failing": [
    ["Object storage is unavailable", "对象存储不可用"],
    [
      "New files are kept on the nodes, but older ones cannot be opened. Check the storage and its settings.",
      "新文件会暂存在节点上，但较早的文件无法打开。请检查对象存储及其配置。",
    ],
  ],
  overload: [
    ["A node is overloaded", "节点过载"],
    [
      "It refuses new calls. Check what uses its processor, or add a node.",
      "该节点正在拒绝新来电。请检查处理器占用，或增加节点。",
    ],
  ],
  "calls-full": [
    ["A node has reached its call limit", "节点通话数已达上限"],
    ["It refuses new calls. Raise the limit, or add a node.", "该节点正在拒绝新来电。请提高上限或增加节点。"],
  ],
  "trunk-unreached": [
    ["A trunk does not respond", "中继无响应"],
    [
      "Outbound calls use other trunks, if there are any. Check the network, or contact the provider.",
      "如有其他中继，外呼将改走其他中继。请检查网络或联系运营商。",
    ],
  ],
  "trunk-unregistered": [
    ["A trunk is not registered", "中继注册失败"],
    [
      "Customers cannot reach you through it. Check its user name, password and address.",
      "客户无法通过该中继呼入。请检查其用户名、密码和地址。",
    ],
  ],
  "certificate-expires": [
    ["The HTTPS certificate needs renewal", "HTTPS 证书需要更新"],
    [
      "It expires within 14 days, or has expired. Browsers do not open these pages with an expired certificate.",
      "证书将在 14 天内到期或已经过期。过期后浏览器将无法打开本系统。",
    ],
  ],
  "https-setup-needed": [
    ["HTTPS needs an administrator", "HTTPS 需要管理员处理"],
    [
      "An unsafe root certificate has to be removed from the computers, or a private key is missing. The HTTPS page has the steps.",
      "需要从各电脑上删除不安全的根证书，或私钥已丢失。具体步骤见 HTTPS 页面。",
    ],
  ],
  "files-differ": [
    ["The configuration files differ", "配置文件不一致"],
    [
      "The active configuration stays in use. Make the files the same on all nodes, or save a setting under Admin.",
      "当前生效的配置不受影响。请统一各节点的配置文件，或在管理页面保存一次设置。",
    ],
  ],
  "archive-failing": [
    ["The archive of old calls is failing", "通话归档出现故障"],
    [
      "Older calls are missing from lists, and erasures wait. Check PostgreSQL; if it lacks calls, restore it.",
      "列表中缺少较早的通话，客户数据清除将等待。请检查 PostgreSQL；如数据缺失，请从备份恢复。",
    ],
  ],
  "records-large": [
    ["The records are getting too large", "记录占用空间过大"],
    [
      "The records exceed their size limit. Keep them for fewer days, archive calls sooner, or raise the limit.",
      "记录已超出容量上限。请缩短记录保留天数、提早归档通话，或提高上限。",
    ],
  ],
  "history-stopped": [
    ["Copying to PostgreSQL has stopped", "向 PostgreSQL 的同步已中断"],
    [
      "Nothing is lost. Check the database; copying then resumes by itself.",
      "数据不会丢失。请检查数据库，恢复后将自动继续同步。",
    ],
  ],
  "holidays-unknown": [
    ["A year's holidays are missing", "缺少节假日安排"],
    [
      "Due dates of work orders may be too early. Add that year's holidays to the calendar.",
      "工单的办理期限可能偏早。请在日历中补充该年度的节假日。",
    ],
  ],
  "orders-misdated": [
    ["A work order is dated in the future", "工单的创建时间晚于当前时间"],
    [
      "It was created while the clock was ahead, so its due date is too late. Handle it now.",
      "该工单创建时系统时钟偏快，办理期限因此偏晚。请立即处理。",
    ],
  ],
  "record-unprocessed": [
    ["A record could not be processed", "有记录未能处理"],
    [
      "It is stored, but reports, inspection or webhooks may lack it. Tell an administrator.",
      "记录已保存，但报表、质检或 Webhook 中可能缺少它。请告知管理员。",
    ],
  ],
  "endpoint-failing": [
    ["A webhook endpoint is failing", "Webhook 端点投递失败"],
    [
      "Another system is not getting its events. An administrator can see the error under Webhooks.",
      "外部系统未收到事件。管理员可在 Webhook 页面查看错误。",
    ],
  ],
  "job-failing": [
    ["A background job has failed or is stuck", "后台任务失败或停滞"],
    [
      "An import, an erasure or a migration is not finished. An administrator can see the error under Jobs.",
      "有导入、数据清除或迁移任务未完成。管理员可在任务页面查看错误。",
    ],
  ],
  "emergency-call": [
    ["Somebody has dialled an emergency number", "有人拨打了紧急号码"],
    [
      "Go to them. Make sure that the call got through and that help can find them.",
      "请立即前往，确认电话已接通，并引导救援人员到达。",
    ],
  ],
  "call-limit-reached": [
    ["A daily call limit is reached", "已达每日呼出限额"],
    [
      "Outgoing calls are refused. An administrator can check them and raise the limit under Fraud protection.",
      "呼出已被拦截。管理员可在“防盗打”中核查并提高限额。",
    ],
  ],
  "call-limit-warning": [
    ["Outgoing calls need a check", "呼出需要核查"],
    [
      "A daily limit is nearly used up, or somebody dialled a closed number. See Fraud protection.",
      "每日限额即将用完，或有人拨打了未开通的号码。请查看“防盗打”。",
    ],
  ],
  "erasure-pending": [
    ["Erased data is still on a disk", "已删除的个人数据仍残留在磁盘上"],
    [
      "A full disk, a running backup or a lagging node may prevent its removal. The node tries again every 30 seconds.",
      "原因可能是磁盘已满、备份未结束或其他节点同步滞后。节点每 30 秒重试一次。",
    ],
  ],
  "partner-unreached": [
    ["An external service cannot be reached", "无法连接外部服务"],
    [
      "Requests to a partner, a channel or the language model keep failing. Check its address and credentials.",
      "发往对接系统、渠道或大模型的请求持续失败。请检查其地址和密钥。",
    ],
  ],
  "channel-failing": [
    ["A channel cannot send or receive", "渠道无法收发消息"],
    [
      "Customers who write there may get no reply. Lines shows the channel's last error.",
      "通过该渠道联系的客户可能收不到回复。请在“线路”页面查看最近的错误。",
    ],
  ],
  "nobody-serves-a-queue": [
    ["No agent is available for a queue", "队列无坐席接听"],
    [
      "Callers are waiting, and all its agents are signed out or not ready. Bring agents in, and check their phones.",
      "有客户正在排队，但该队列的坐席均已签出或示忙。请安排坐席接听，并检查话机。",
    ],
  ],
  "campaign-stalled": [
    ["A campaign cannot dial", "外呼活动无法拨号"],
    [
      "Open the campaign to see the cause. It continues by itself once the cause is removed.",
      "请打开该活动查看原因。原因排除后，活动会自动继续。",
    ],
  ],
  "campaign-abandons": [
    ["A campaign is close to its limit on abandoned calls", "外呼活动的呼损率接近上限"],
    [
      "The limit holds, but the campaign dials more slowly. Add agents, or lower its dialling ratio.",
      "呼损率不会超过上限，但拨号会变慢。请增加坐席，或降低拨号比例。",
    ],
  ],
  "list-source-failing": [
    ["A campaign's list source is failing", "外呼名单的数据源出现故障"],
    [
      "New leads cannot be read, or results cannot be written back. Open the campaign's list to see the error.",
      "无法读取新号码，或无法回写结果。请打开该活动的名单查看错误。",
    ],
  ],
  "database-failing": [
    ["A flow cannot read a database", "流程无法查询数据库"],
    [
      "Flows go on without its data. Check the database, and run the query in the flow's simulation.",
      "流程将在没有这些数据的情况下继续。请检查数据库，并在模拟来电中执行该查询。",
    ],
  ],
  "credential-failing": [
    ["A flow's credential does not work", "流程使用的凭据无效"],
    [
      "Steps that use it take their error exit. Correct it under Admin, Credentials, or ask its provider.",
      "使用该凭据的步骤将转到出错分支。请在“管理”的“凭据”中更正，或联系提供方。",
    ],
  ],
  "speech-engine-failed": [
    ["A speech engine is failing", "语音引擎出现故障"],
    [
      "Callers use keys or hear a simpler voice, and live transcripts have gaps. No call is lost.",
      "来电者将改用按键或听到较简单的合成语音，实时转写会有缺失。通话不受影响。",
    ],
  ],
  "callers-wait": [
    ["Callers are waiting too long", "来电排队过久"],
    [
      "A caller has waited five minutes, or many are hanging up. Add agents to the queue, or let it overflow earlier.",
      "有客户已等待 5 分钟，或放弃率过高。请增加坐席，或让队列提前溢出。",
    ],
  ],
};

/** During an upgrade, a newer node can raise an alarm that this page does not know. */
const UNKNOWN: readonly [Pair, Pair] = [
  ["A node reports a problem", "节点报告了异常"],
  ["Pass the technical details on to your administrator.", "请将技术详情告知管理员。"],
];

export function alarmWords(name: string, language: Language): { title: string; explanation: string } {
  const [title, explanation] = ALARMS[name] ?? UNKNOWN;
  const place = language === "en" ? 0 : 1;
  return { title: title[place], explanation: explanation[place] };
}
