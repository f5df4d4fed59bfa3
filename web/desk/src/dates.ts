// Dates in lists. `toLocaleString` makes a new formatter for each call, which takes far longer than formatting.

const formatters = new Map<string, Intl.DateTimeFormat>();

export function formatDate(date: Date, locale: string, options: Intl.DateTimeFormatOptions): string {
  // A formatter would throw.
  if (Number.isNaN(date.getTime())) return String(date);
  // A formatter keeps its time zone, and a laptop may travel.
  const key = JSON.stringify([locale, options, date.getTimezoneOffset()]);
  const formatter = formatters.get(key) ?? new Intl.DateTimeFormat(locale, options);
  formatters.set(key, formatter);
  return formatter.format(date);
}
