// The texts of the preview that all imports share.

export const imports = {
  fileTooLarge: ["A file may have at most {limit} MiB. Split it.", "文件不能超过 {limit} MiB，请拆分。"],
  fileChecking: ["Checking the file…", "正在检查文件……"],
  fileEncoding: ["Encoding", "文件编码"],
  fileRefused: [
    "Nothing can be imported until the rows with errors are corrected.",
    "请先修改有错误的行，否则无法导入。",
  ],
  fileQuestions: ["What do these mean?", "请选择以下内容的含义"],
  fileUnanswered: ["Answer the questions below, or correct the file.", "请回答下面的问题，或修改文件。"],
  fileSheet: ["Sheet {name}", "工作表 {name}"],
  fileAllRows: ["Import all rows", "导入所有行"],
  fileVisibleRows: ["Import visible rows", "只导入可见的行"],
  fileSkipSheet: ["Skip this sheet", "跳过此工作表"],
  fileColumn: ["Column {column}", "{column} 列"],
  fileHidden: ["(hidden)", "（已隐藏）"],
  fileRows: [
    "Rows: {accepted} accepted, {skipped} skipped, {refused} with errors",
    "有效 {accepted} 行，跳过 {skipped} 行，有错误 {refused} 行",
  ],
  fileRowSkipped: ["Line {line} is skipped: {reason}", "跳过第 {line} 行：{reason}"],
  fileRowRefused: ["Line {line}: {reason}", "第 {line} 行：{reason}"],
  fileCellRefused: ["Line {line}, column {column}: {reason}", "第 {line} 行第 {column} 列：{reason}"],
  fileMoreRows: ["and {count} more", "另有 {count} 行"],
  fileNotUtf8: [
    "Line {line} is not UTF-8. Save the file as UTF-8.",
    "第 {line} 行不是 UTF-8 编码，请将文件另存为 UTF-8。",
  ],
} as const;
