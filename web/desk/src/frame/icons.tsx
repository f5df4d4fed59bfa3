// The signs of the pages, drawn with one line of one width.

const LINES = {
  desk: "M4 12a8 8 0 0 1 16 0M4 12v4a2 2 0 0 0 2 2h1v-6H4m16 0v4a2 2 0 0 1-2 2h-1v-6h3M18 18c0 2-2 3-5 3",
  inbox: "M4 4h16v12H10l-4 4v-4H4zM8 8h8M8 12h5",
  knowledge: "M12 6c-2-2-5-2-9-2v14c4 0 7 0 9 2 2-2 5-2 9-2V4c-4 0-7 0-9 2v14",
  learning: "M2 9l10-5 10 5-10 5zM6 11v5c3 3 9 3 12 0v-5M22 9v6",
  orders: "M9 3h6v4H9zM9 5H5v16h14V5h-4M9 14l2 2 4-4",
  sales: "M5 8h14l1 13H4zM9 11V6a3 3 0 0 1 6 0v5",
  messages: "M6 15a3.5 3.5 0 1 0 0-7 3.5 3.5 0 0 0 0 7m12 0a3.5 3.5 0 1 0 0-7 3.5 3.5 0 0 0 0 7M6 15h12",
  customers: "M9 11a3.5 3.5 0 1 0 0-7 3.5 3.5 0 0 0 0 7M2.5 20c.5-4 3-6 6.5-6s6 2 6.5 6M16 4.500a3.5 3.5 0 0 1 0 6.500M18 14.500c2 .8 3.2 2.6 3.5 5.5",
  calls: "M5 4h4l2 5-2.5 1.500a11 11 0 0 0 5 5L15 13l5 2v4a2 2 0 0 1-2 2A15 15 0 0 1 3 6a2 2 0 0 1 2-2",
  floor: "M3 4h18v12H3zM8 20h8M12 16v4M7 12V9m5 3V7m5 5v-2",
  campaigns: "M4 10v4h4l8 5V5l-8 5zM8 14l1 6M19 9a4 4 0 0 1 0 6",
  reports: "M4 20V4M4 20h16M8 16v-4m4 4V8m4 8v-6",
  quality: "M12 3l8 3v6c0 5-4 8-8 9-4-1-8-4-8-9V6zM8.5 12l2.5 2.5 4.5-5",
  shifts: "M4 6h16v14H4zM4 10h16M8 3v4M16 3v4M8 14h3",
  admin: "M4 7h9m5 0h2M4 17h2m5 0h9M15.5 9.500a2.5 2.5 0 1 0 0-5 2.5 2.5 0 0 0 0 5M8.5 19.500a2.5 2.5 0 1 0 0-5 2.5 2.5 0 0 0 0 5",
  lines: "M12 21V10M12 10a2 2 0 1 0 0-4 2 2 0 0 0 0 4M7.5 12.500a6 6 0 0 1 0-9M16.5 12.500a6 6 0 0 0 0-9",
  cluster: "M4 4h16v6H4zM4 14h16v6H4zM8 7h.01M8 17h.01",
  webhooks: "M13 3L5 14h6l-1 7 9-11h-6z",
  "audit-log": "M6 3h12v18H6zM9 8h6M9 12h6M9 16h3",
  accounts: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4M12 15v2",
  back: "M19 12H5M11 6l-6 6 6 6",
  mail: "M3 5h18v14H3zM3 7l9 6 9-6",
  sms: "M7 3h10v18H7zM11 17h2",
  fax: "M7 9V3h10v6M7 17H3V9h18v8h-4M7 14h10v7H7z",
  wechat: "M9 14H7l-4 3V4h13v5M9 9h12v12l-4-3H9z",
  inbound: "M18 6L6 18M6 9v9h9",
  outbound: "M6 18L18 6M9 6h9v9",
  download: "M12 4v11M7 10l5 5 5-5M5 20h14",
  mute: "M12 15a3 3 0 0 0 3-3V6a3 3 0 0 0-6 0v6a3 3 0 0 0 3 3M6 11a6 6 0 0 0 12 0M12 17v4M4 3l16 17",
  hold: "M9 5v14M15 5v14",
  resume: "M8 5l11 7-11 7z",
  keypad: "M5 5h2v2H5zM11 5h2v2h-2zM17 5h2v2h-2zM5 11h2v2H5zM11 11h2v2h-2zM17 11h2v2h-2zM5 17h2v2H5zM11 17h2v2h-2zM17 17h2v2h-2z",
  transfer: "M4 18v-3a6 6 0 0 1 6-6h10M15 4l5 5-5 5",
  note: "M4 20l1-4L16 5l3 3L8 19zM13 20h7",
  more: "M4 11h2v2H4zM11 11h2v2h-2zM18 11h2v2h-2z",
  down: "M6 9l6 6 6-6",
  person: "M12 12a4 4 0 1 0 0-8 4 4 0 0 0 0 8M4 21c.6-4.5 3.5-6.5 8-6.500s7.4 2 8 6.5",
} as const;

export type IconName = keyof typeof LINES;

export function Icon({ name, size = 20 }: { name: IconName; size?: number }) {
  return (
    <svg width={size} height={size} viewBox="0 0 24 24" fill="none" stroke="currentColor" strokeWidth="1.7" strokeLinecap="round" strokeLinejoin="round" aria-hidden="true">
      <path d={LINES[name]} />
    </svg>
  );
}

/** Two that are one: the sign of the product. */
export function Sign({ size = 26 }: { size?: number }) {
  return (
    <svg width={size} height={size} viewBox="0 0 32 32" aria-hidden="true">
      <circle cx="11" cy="16" r="9" fill="var(--accent)" />
      <circle cx="21" cy="16" r="9" fill="var(--held)" fillOpacity="0.75" />
    </svg>
  );
}
