// The texts for updating leads from a file, and for the purpose of a do-not-call file.

export const listFiles = {
  listFileExisting: ["Leads that the campaign already has", "活动中已有的客户"],
  listFileExistingHelp: [
    "Rows are matched by lead number, phone number or reference. Columns that the file lacks keep their values.",
    "按记录号、电话号码或编号匹配。文件中没有的列保持原值。",
  ],
  listFileUpdate: ["Update them", "更新"],
  listFileReset: ["Update them, and call used-up leads again", "更新，并重新呼叫重试次数已用完的客户"],
  listFileSkip: ["Skip their rows", "跳过"],
  listFileUpdated: ["Updated", "更新"],
  listFileUnchanged: ["Unchanged", "无变化"],
  listFileApply: ["Load and update leads", "导入并更新客户"],
  listFileApplied: [
    "Leads: {loaded} new, {updated} updated, {reset} to be called again, {closed} closed",
    "新增 {loaded} 位客户，更新 {updated} 位，重新呼叫 {reset} 位，停止呼叫 {closed} 位",
  ],
  listFileRegionalConsent: [
    "Leads that will not be called because their region requires consent: {count}",
    "有 {count} 位客户没有同意记录，按其所在地区的规则不会被呼叫",
  ],
  listFileOthersCalled: [
    "Leads without consent in other regions will be called, unless their value is unclear: {count}",
    "其他地区有 {count} 位客户没有同意记录，除含义不明者外仍会被呼叫",
  ],
  listFileNeedReset: [
    "Leads with a new number but no attempts left: {count}. To call them, choose “Update them, and call used-up leads again”, or reset them under Leads.",
    "有 {count} 位客户有了新号码，但次数已用完。如需呼叫，请选择“更新，并重新呼叫重试次数已用完的客户”，或在“名单记录”中重置。",
  ],
  listFileChanges: ["The first changes", "变更示例"],
  listFileBefore: ["Before", "原值"],
  listFileAfter: ["After", "新值"],
  listFilePurpose: ["The file blocks", "此文件禁止"],
  listFilePurposeHelp: ["A purpose column in the file takes precedence.", "如果文件中有“用途”列，以该列为准。"],
  listFileOnePurpose: [
    "Entries that block only the calls of one purpose: {count}",
    "有 {count} 条记录只禁止一种用途的呼叫",
  ],
} as const;
