// What is known of providers of telephone lines, to be chosen by name.
//
// From docs/administer/trunks.md, which names the sources; test/words.test.ts holds them against it.

import type { Entry } from "./types";

export interface Provider {
  id: string;
  /** What it is called; without one, a word `provider:…`. */
  name?: string;
  entry: Entry;
}

const dialled = (prefix: string, add: string) => ({ prefix, strip_prefix: true, add_prefix: add });

/** These providers refuse calls without a number of the account. A node warns until this sample is replaced. */
const shows = "+12025550100";

/** Any provider that gives a user and a password. A new trunk starts as this one. */
export const ACCOUNT: Provider = { id: "account", entry: { register_seconds: 600 } };

export const PROVIDERS: Provider[] = [
  ACCOUNT,
  { id: "addresses", entry: {} },
  {
    id: "telnyx", name: "Telnyx",
    entry: { name: "telnyx", address: "sip:sip.telnyx.eu", ...dialled("00", "+"), shows, register_seconds: 600, sources: ["185.246.41.140", "185.246.41.141"], calls_out_per_second: 20 },
  },
  { id: "twilio", name: "Twilio Elastic SIP Trunking", entry: { name: "twilio", address: "sip:your-trunk.pstn.frankfurt.twilio.com", ...dialled("000", "+"), shows, calls_out_per_second: 1 } },
  {
    id: "sinch", name: "Sinch Elastic SIP Trunking",
    entry: {
      name: "sinch", address: "sip:your-trunk.pstn.sinch.com", from_domain: "your-trunk.pstn.sinch.com", ...dialled("001", "+1"), shows, calls_out_per_second: 1,
      sources: ["131", "133", "134", "136", "137", "138", "139", "141"].map((net) => `206.146.${net}.0/28`),
    },
  },
  { id: "aliyun", name: "Alibaba Cloud 语音 SIP", entry: { name: "aliyun", address: "sip:sh.siptrunk.aliyun.com:5060", ...dialled("9", "0000"), calls_out_per_second: 20 } },
];
