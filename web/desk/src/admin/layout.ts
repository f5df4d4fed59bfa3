// Which fields of an entry are seen at once, in which order, and which stand folded under a word.
//
// test/words.test.ts finds a key of the schema that stands nowhere. Keys with a `+` are no keys of the configuration:
// one field for several of them, or for what other entries say of this one.

import { ADAPTERS } from "./adapters";

export interface Layout {
  usual: string[];
  /** Folded, by the word `group:…`. */
  more: Record<string, string[]>;
}

const ANSWERS = ["flow", "queue", "agent", "target", "echo", "reject", "service", "outside", "to"];

/** Keys that one field says together. */
export const TOGETHER: Record<string, string[]> = { "+answer": ANSWERS, "+days": ["closed", "special"], "+kind": Object.keys(ADAPTERS) };

/** Keys that mean something only beside one of these tables. */
export const ONLY_WITH: Record<string, string[]> = {
  "channel.secret": Object.keys(ADAPTERS).filter((table) => table !== "form" && table !== "fax"), "channel.token": ["mail", "sms", "wechat", "wecom"],
  "channel.aes_key": ["wechat", "wecom"], "channel.previous_aes_key": ["wechat", "wecom"],
  ...Object.fromEntries(["flow", "acknowledgement", "signature", "stop_words"].map((key) => [`channel.${key}`, Object.keys(ADAPTERS).filter((table) => table !== "fax")])),
};

/** Keys that only one kind of credential has. */
export const ONLY_FOR: Record<string, string> = {
  "credential.user": "basic", "credential.header": "header",
  ...Object.fromEntries(["token_url", "client_id", "scope", "audience", "client_auth"].map((key) => [`credential.${key}`, "oauth2"])),
};

export const LAYOUTS: Record<string, Layout> = {
  queue: {
    usual: ["name", "+crew", "record", "calendar", "overflow_closed", "wait_seconds_max", "overflow_wait", "dispositions", "wrap_up_seconds"],
    more: {
      agents: ["strategy", "ring_seconds", "no_answer_penalty", "ring", "member", "during_calls"],
      waiting: ["answer", "music", "waiting_flow", "service_seconds", "length_max", "priority", "age_seconds", "last_agent_seconds"],
      elsewhere: ["overflow", "overflow_full", "closing", "overflow_empty", "join_needs", "stay_needs"],
      after: ["disposition_required", "disposition_seconds", "wrap_up_extension_seconds", "after_flow"],
      callBack: ["call_back_retry_minutes", "call_back_tries", "call_back_minutes_max"],
      voicemail: ["voicemail_email"],
      names: ["id"],
    },
  },
  agent: {
    usual: ["name", "login", "email", "password", "extension", "queues", "role", "team", "suspended"],
    more: {
      phone: ["phone_password", "answers_on", "device", "mobile", "shows", "emergency_caller_id", "always_ready", "site"],
      forwarding: ["follow_me", "follow_me_after_phone", "forward_busy", "forward_no_answer", "forward_signed_out", "voicemail", "voicemail_by_email"],
      skills: ["skills"],
      leads: ["custom_role", "scope", "supervises"],
      sso: ["identity"],
      names: ["id"],
    },
  },
  team: { usual: ["name", "+members", "lead"], more: { names: ["id"] } },
  custom_role: { usual: ["name", "permissions"], more: { names: ["id"] } },
  identity_provider: { usual: ["name", "issuer", "client_id", "secret", "group", "link_domains"], more: { rest: ["groups_claim", "link_by_upn", "scopes", "session_minutes", "api_key_days", "ca_pem"], names: ["id"] } },
  group: { usual: ["name", "role", "custom_role", "team", "queues"], more: {} },
  second_factor: { usual: ["role"], more: {} },
  centre: { usual: ["name", "language", "numbering", "time_zone", "logo", "colour", "+modules", "records", "emergency_caller_ids", "vocabulary"], more: {} },
  vocabulary: { usual: ["term", "heard_as"], more: {} },
  menu: { usual: ["name", "options", "prompts", "otherwise", "language"], more: {} },
  announcement: { usual: ["name", "prompts", "afterwards", "language"], more: {} },
  number: { usual: ["number", "+answer", "+closed"], more: { sometimes: ["when"], rest: ["prefix"] } },
  when: { usual: ["open", "closed", "callers", "+answer"], more: { rest: ["share", "site"] } },
  calendar: { usual: ["label", "hours", "+keepers", "zone", "+days"], more: { names: ["name"] } },
  trunk: {
    usual: ["label", "+provider", "address", "user", "password", "register_seconds", "shows", "prefix", "strip_prefix", "emergency_numbers"],
    more: {
      dialled: ["add_prefix", "+towns", "emergency_prefix"],
      rewriting: ["rewrite"],
      account: ["proxy", "from_user", "from_domain", "identity", "forwarded", "dtmf"],
      encryption: ["srtp", "tls_authority", "tls_name", "tls_certificate", "tls_key"],
      sip: ["codecs", "user_phone", "headers", "headers_in", "headers_out"],
      incoming: ["sources", "trusted", "calls_in_max", "calls_in_per_second"],
      outgoing: ["caller_ids", "calls_out_max", "calls_out_per_second", "ring_seconds", "record", "wrap_up_seconds"],
      several: ["priority", "weight", "site", "failover", "response_seconds", "probe_seconds", "probe_misses"],
      names: ["name"],
    },
  },
  rewrite: { usual: ["pattern", "except", "strip", "add", "continues"], more: {} },
  screen: { usual: ["pattern", "action"], more: { rest: ["status"] } },
  class: { usual: ["name", "callers", "called", "priority"], more: { skills: ["skills"] } },
  phone: { usual: ["name", "password", "emergency_caller_id"], more: { rest: ["device"] } },
  retention: { usual: ["queue", "disposition", "keep_days"], more: {} },
  service: { usual: ["id", "secret", "fallback", "webhook"], more: { rest: ["may", "transfer_to", "patience_ms", "calls_max"] } },
  order_type: {
    usual: ["name", "name_zh", "due", "counted_in", "calendar", "checks", "field"],
    more: {
      times: ["unit_due", "sign_due", "return_due", "extension", "warn_before", "escalate_after"],
      stages: ["stage"], given: ["review_queue", "call_back_queue"], rights: ["confidential", "rule"], notices: ["notice"], rest: ["redos", "keep_days"], names: ["id"],
    },
  },
  field: { usual: ["name", "holds", "values"], more: { rest: ["required", "name_zh", "values_zh", "id"] } },
  stage: { usual: ["name", "follows", "last"], more: { rest: ["name_zh", "id"] } },
  rule: { usual: ["verb", "by"], more: {} },
  notice: { usual: ["on", "channel", "template", "text", "partner"], more: {} },
  unit: { usual: ["name", "name_zh", "people", "leaders", "duties"], more: { rights: ["offices", "types"], rest: ["partner"], names: ["id"] } },
  partner: { usual: ["id", "webhook", "secret", "hands_in", "knows_repeats"], more: {} },
  channel: {
    usual: ["name", "queue", "+kind", "secret", "token", "aes_key", "+entrance"],
    more: {
      greets: ["flow", "acknowledgement", "signature"], notices: ["sending_hours", "stop_words"], rest: ["reopen_minutes", "close_hours", "keep_days", "previous_aes_key"], names: ["id"],
    },
  },
  template: { usual: ["id", "text"], more: { notices: ["subject", "registered", "fields", "lengths"] } },
  call_limit: { usual: ["name", "per", "only", "calls_per_day", "minutes_per_day", "international", "premium", "open_numbers"], more: { rest: ["closed_numbers", "exempt_numbers"] } },
  credential: { usual: ["id", "kind", "origins", "user", "header", "token_url", "client_id", "secret", "scope", "audience", "client_auth"], more: {} },
  web_origin: { usual: ["name", "url"], more: {} },
  call_page: { usual: ["name", "url", "queues"], more: {} },
  capacity: { usual: ["id", "people", "chats", "mails", "orders"], more: { points: ["call_points", "chat_points", "mail_points", "order_points"] } },
  ...Object.fromEntries(Object.entries(ADAPTERS).map(([table, { usual, ...more }]) => [
    table, { usual: Object.keys(usual), more: Object.fromEntries(Object.entries(more).map(([group, keys]) => [group, Object.keys(keys)])) },
  ])),
  ring: { usual: ["after_seconds", "skills", "queues"], more: { rest: ["waives_caller"] } },
  "do:menu": {
    usual: ["prompts", "choices", "on_failure"],
    more: { speech: ["phrases", "spoken_prompts", "confirm"], listening: ["retries", "invalid", "no_input", "first_digit_ms", "between_digits_ms", "barge_in"] },
  },
  "do:collect": {
    usual: ["prompts", "variable", "secret_input", "digits_max", "next", "on_failure"],
    more: {
      speech: ["speech", "read_back", "phrases", "spoken_prompts", "confirm"],
      listening: ["digits_min", "terminator", "retries", "invalid", "no_input", "first_digit_ms", "between_digits_ms", "barge_in"],
    },
  },
  "do:play": { usual: ["prompts", "next"], more: { listening: ["barge_in"] } },
  "do:http": { usual: ["url", "credential", "save", "on_ok", "on_error"], more: { rest: ["method", "headers", "json", "json_numbers", "save_secret", "timeout_ms"] } },
  member: { usual: ["agent", "penalty"], more: { rest: ["rank", "weight", "preference"] } },
};

/** What a list shows beside the name of each entry. */
export const COLUMNS: Record<string, string[]> = {
  queue: ["+crew", "calendar", "record"], agent: ["login", "extension", "queues", "role", "team"], team: ["lead", "+members"], custom_role: ["permissions"], number: ["+answer"], calendar: ["hours", "zone"],
  trunk: ["address", "prefix", "shows"], screen: ["action"], class: ["callers", "priority"], phone: ["device"],
  retention: ["disposition", "keep_days"], service: ["fallback", "webhook"],
  order_type: ["due", "counted_in", "checks"], unit: ["people", "duties", "offices"], partner: ["webhook", "hands_in"],
  menu: ["options"], announcement: ["prompts"], web_origin: ["url"], call_page: ["url", "queues"],
  identity_provider: ["issuer"], second_factor: [], credential: ["kind", "origins"],
  call_limit: ["per", "only", "calls_per_day", "minutes_per_day", "international"],
  channel: ["+kind", "queue", "flow"], template: ["text"], capacity: ["people", "chats", "mails", "orders"],
};

/** All fields of a form. */
export function keysOf(kind: string): string[] {
  const { usual = [], more = {} } = LAYOUTS[kind] ?? {};
  return [usual, ...Object.values(more)].flat();
}

/** Without them there is no entry. */
export const NEEDED: Record<string, string[]> = { number: ["number", "+answer"], agent: ["login"], queue: ["name"], team: ["name"], custom_role: ["name"], unit: ["name"], order_type: ["name"], trunk: ["label", "address"], calendar: ["label", "zone"], menu: ["name", "options", "prompts"], announcement: ["name", "prompts"], retention: ["keep_days"], identity_provider: ["name", "issuer", "client_id"], second_factor: ["role"], web_origin: ["name", "url"], call_page: ["name", "url"], call_limit: ["name", "per"], channel: ["name", "queue", "+kind"] };
