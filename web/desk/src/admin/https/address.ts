// Where the desk is over HTTPS, given the names in the certificate.

export function covers(names: string[], hostname: string): boolean {
  const forms = [hostname.replace(/^\[|\]$/g, ""), hostname.replace(/^[^.]+/, "*")];
  return names.some((name) => forms.includes(name.toLowerCase()));
}

/** The same port serves both schemes, also if it is the default of one. */
export function withScheme(scheme: "http" | "https", from: string): URL {
  const { hostname, port, protocol } = new URL(from);
  return new URL(`${scheme}://${hostname}:${port || (protocol === "https:" ? 443 : 80)}/`);
}

/** The host stays if it can, because the session's cookie belongs to it. */
export function secureUrl(names: string[], hash: string, from: string): string {
  const url = withScheme("https", from);
  if (!covers(names, url.hostname)) url.hostname = names.find((name) => !name.startsWith("*")) ?? url.hostname;
  url.hash = hash;
  return url.href;
}
