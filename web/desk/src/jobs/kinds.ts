// The names of the kinds and states of jobs. A kind that is not listed is shown as the node calls it.

import type { Key } from "../text";
import type { Job } from "./follow";

export const KINDS: Record<string, Key> = {
  "article-import": "jobArticleImport",
  "campaign-lead-change": "jobLeadChange",
  "campaign-list-import": "jobListImport",
  "customer-erasure": "jobCustomerErasure",
  "customer-import": "jobCustomerImport",
  "do-not-call-import": "jobDoNotCallImport",
  "file-migration": "jobFileMigration",
  "recording-compression": "jobRecordingCompression",
  "folder-move": "jobFolderMove",
  "link-calls": "jobLinkCalls",
  "order-import": "jobOrderImport",
  "order-recount": "jobOrderRecount",
  "protect-reporters": "jobProtectReporters",
  "return-conversations": "jobReturnConversations",
  "unlink-copied-customers": "jobUnlinkCustomers",
  "unlink-typed-details": "jobUnlinkTypedDetails",
  "sales-import": "jobSalesImport",
  "question-import": "jobQuestionImport",
};

export const STATES: Record<Job["state"], Key> = {
  running: "jobRunning",
  undoing: "jobUndoing",
  done: "jobDone",
  failed: "o_failed",
  cancelled: "o_cancelled",
};
