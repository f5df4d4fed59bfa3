// The icon of a channel in a list. It is decorative, so the row also names the channel.

import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { Icon, type IconName } from "./frame/icons";

type Kind = Http.ChannelKind | "call" | "inbound" | "outbound" | "voicemail" | "order";

const ICONS: Record<Kind, IconName> = {
  call: "calls",
  inbound: "inbound",
  outbound: "outbound",
  voicemail: "messages",
  order: "orders",
  chat: "inbox",
  mail: "mail",
  form: "audit-log",
  sms: "sms",
  wechat: "wechat",
  fax: "fax",
  hook: "webhooks",
};

export function ChannelIcon({ kind }: { kind: Kind }): ReactNode {
  return (
    <span className="channel-icon">
      <Icon name={ICONS[kind]} size={15} />
    </span>
  );
}
