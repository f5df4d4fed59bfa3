// The page of the manual that explains each page of the desk.

import { HOME } from "../home";
import type { Language } from "../text";

/** A topic is a file in docs/ without `.md`, perhaps with an anchor. Its pages are paths of the desk, in which `*` is a number. */
export const TOPICS: Record<string, string[]> = {
  "use/agent": ["desk", "messages", "person"],
  "use/supervisor": ["floor", "calls"],
  "use/inbox": ["inbox"],
  "use/inbox-settings": ["admin/inbox", "inbox/settings"],
  "use/orders": ["orders", "reports/orders"],
  "use/sales": ["sales"],
  "use/customers": ["customers"],
  "use/campaigns": ["campaigns"],
  "use/campaign-leads": ["campaigns/*/leads"],
  "use/campaign-results": ["campaigns/results", "campaigns/*/results"],
  "use/campaign-callbacks": ["campaigns/callbacks", "campaigns/*/callbacks"],
  "use/campaign-surveys": ["campaigns/*/questions"],
  "use/report-builder": ["reports"],
  "use/reports": ["reports/queues", "reports/agents", "reports/numbers", "reports/staffing"],
  "use/improve-the-bot": ["admin/bot", "reports/bot"],
  "use/knowledge": ["knowledge"],
  "use/learning": ["learning"],
  "use/quality": ["quality"],
  "use/shifts": ["shifts"],
  "administer/README": ["admin", "admin/welcome", "admin/menu", "admin/announcement", "admin/history", "admin/archive"],
  "administer/centre": ["admin/system", "admin/centre"],
  "administer/https": ["admin/https"],
  "administer/backups": ["admin/backups"],
  "administer/people": ["admin/staff", "admin/agent", "admin/team", "admin/custom_role", "admin/reasons"],
  "administer/accounts": ["admin/security", "admin/accounts"],
  "administer/sign-in": ["admin/identity_provider", "admin/second_factor"],
  "administer/audit-log": ["admin/audit-log"],
  "administer/trunks": ["lines", "admin/lines", "admin/trunk"],
  "administer/routing": ["admin/telephony", "admin/number", "admin/calendar", "admin/routing", "admin/screen"],
  "administer/queues": ["admin/queue", "admin/class", "admin/capacity"],
  "administer/desk-phones": ["admin/phone"],
  "administer/flows": ["admin/flow", "admin/sounds"],
  "administer/credentials": ["admin/credential"],
  "administer/channels": ["admin/customer-service", "admin/channel", "admin/template"],
  "administer/customer-fields": ["admin/customer-fields"],
  "administer/orders-setup": ["admin/order_type", "admin/unit", "admin/partner"],
  "administer/campaign-lists": ["campaigns/do-not-call", "campaigns/*/lists"],
  "administer/compliance": ["campaigns/*/compliance"],
  "operate/monitoring": ["cluster", "admin/cluster"],
  "operate/call-diagnostics": ["reports/audio"],
  "operate/fraud": ["admin/call_limit", "admin/fraud"],
  "operate/recordings": ["admin/retention"],
  "operate/jobs": ["admin/jobs"],
  "operate/publishing": ["admin/text"],
  "integrate/README": ["admin/integrations"],
  "integrate/api-keys": ["admin/api-keys"],
  "integrate/webhooks": ["admin/webhooks"],
  "integrate/embedded-phone": ["admin/web_origin", "admin/call_page"],
  "integrate/services": ["admin/service"],
};

/** The topic of the longest listed path that this one starts with. */
export function topicOf(path: string): string {
  const parts = path.split("/").map((part) => (/^\d+$/.test(part) ? "*" : part));
  for (; parts.length > 0; parts.pop()) {
    const found = Object.entries(TOPICS).find(([, pages]) => pages.includes(parts.join("/")));
    if (found) return found[0];
  }
  return "README";
}

/** If a topic has no Chinese page, the node redirects to the English one. */
export function manualUrl(topic: string, language: Language): string {
  const extension = language === "zh" ? ".zh.html" : ".html";
  return `${HOME}/manual/${topic.replace("README", "index").replace(/(?=#)|$/, extension)}`;
}
