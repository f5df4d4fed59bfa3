// The texts of the page of backups.

export const backups = {
  backupNow: ["Back up now", "立即备份"],
  backupVerify: ["Verify all", "全部校验"],
  backupSameDisk: [
    "Backups go to the same disk as the data. If it fails, you lose both. Ask the operator to allow another disk, a network share or object storage.",
    "备份与数据在同一块磁盘上，磁盘损坏时两者都会丢失。请运维人员提供其他磁盘、网络共享或对象存储。",
  ],
  backupTaking: ["Node {node} is taking a backup…", "节点 {node} 正在备份…"],
  backupVerifying: ["Node {node} is verifying the backups…", "节点 {node} 正在校验备份…"],
  backupNodeDown: ["Node {node} is down. It catches up when it is back.", "节点 {node} 已离线，恢复后会补做。"],
  backupFailed: ["Failed on node {node}", "节点 {node} 执行失败"],
  backupNotAllowed: [
    "This node does not allow the chosen place. Choose another, or ask the operator.",
    "该节点不允许使用所选位置。请另选位置，或联系运维人员。",
  ],
  backupUnreachable: [
    "The place cannot be opened. Ask the operator whether it is mounted and writable.",
    "无法打开备份位置。请运维人员确认其已挂载且可写入。",
  ],
  backupNoRoom: [
    "The disk has too little room. Keep backups for fewer days, or choose another place.",
    "磁盘空间不足。请减少保留天数，或另选位置。",
  ],
  backupIncomplete: [
    "The backup lacks some files, because object storage or a key is unavailable.",
    "对象存储或密钥不可用，备份中缺少部分文件。",
  ],
  backupFoundDamage: [
    "A backup cannot be restored. Take a new one, and ask the operator to check the disk.",
    "有备份已无法恢复。请重新备份，并请运维人员检查磁盘。",
  ],
  backupOther: ["Try again, or pass the technical details on to the operator.", "请重试，或将技术详情告知运维人员。"],
  backupSchedule: ["Schedule", "备份计划"],
  backupOff: ["Not scheduled", "未开启定时备份"],
  backupNext: ["Next", "下次"],
  backupPlace: ["Place", "备份位置"],
  backupEveryHours: ["Every {hours} hours", "每 {hours} 小时"],
  backupManual: ["Only on request", "仅手动"],
  backupHour: ["Time ({zone})", "时间（{zone}）"],
  backupKeep: ["Days to keep", "保留天数"],
  backupKeepHint: [
    "All backups of the last 24 hours are kept, and then one a day.",
    "最近 24 小时的备份全部保留，更早的每天保留一份。",
  ],
  backupSave: ["Save the schedule", "保存计划"],
  backupDeletes: [
    "The next run deletes backups older than {days} days ({count} now).",
    "下次备份时将删除超过 {days} 天的备份（目前有 {count} 份）。",
  ],
  backupDisk: ["Disk space", "磁盘空间"],
  backupDiskFree: ["Node {node}: {free} free of {total}", "节点 {node}：共 {total}，可用 {free}"],
  backupDiskUnmeasured: ["Node {node}: not measured yet", "节点 {node}：尚未测量"],
  backupDiskUnknown: [
    "How long it will last is not known yet. That takes a day of measurements.",
    "暂时无法估算还能用多久，需要先测量一天。",
  ],
  backupDiskSteady: ["Its use has not grown lately.", "近期用量没有增长。"],
  backupDiskDays: [
    "Days until it is full: about {days}, at {rate} a day.",
    "按每天增长 {rate} 计算，约可再用 {days} 天。",
  ],
  backupDiskYears: ["It lasts more than three years, at {rate} a day.", "按每天增长 {rate} 计算，可用三年以上。"],
  backupPlaceFree: ["Free for backups: {free}", "备份位置可用 {free}"],
  backupList: ["Stored backups", "已有备份"],
  backupNone: ["No backups yet", "还没有备份"],
  backupNoneHint: [
    "A backup holds the settings, records, recordings and attachments. Calls go on while it is taken.",
    "备份包含设置、记录、录音和附件。备份期间可照常通话。",
  ],
  backupMade: ["Taken", "备份时间"],
  backupSize: ["Size", "大小"],
  backupVerified: ["Verified", "已校验"],
  backupUnverified: ["Not checked yet", "未校验"],
  backupDamaged: ["Damaged", "已损坏"],
  backupMissing: [
    "Missing files: {count}. All nodes must back up to one shared place.",
    "缺少 {count} 个文件。所有节点须备份到同一个共享位置。",
  ],
  backupRestoreHint: [
    "Backups share unchanged data, so together they need less room than their sizes suggest. To restore one, ask the operator.",
    "各备份共用未变化的数据，实际占用小于所列大小之和。如需恢复，请联系运维人员。",
  ],
} satisfies Record<string, [string, string]>;
