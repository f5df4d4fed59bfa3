// Which of the cluster's nodes this page may move to.

/**
 * A page on HTTPS can use a node's IP address only if it was itself opened at one. Otherwise the certificate does not
 * cover it, or a proxy stands in front. A node that has a name (`[node] url`) can always be used.
 */
export function usableServers(servers: string[], origin: string = location.origin): string[] {
  const isAddress = (url: string) => /^([\d.]+|\[.*\])$/.test(new URL(url).hostname);
  if (origin.startsWith("http:") || (isAddress(origin) && servers.includes(origin))) return servers;
  return servers.filter((server) => !isAddress(server));
}
