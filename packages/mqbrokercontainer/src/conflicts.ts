/** What a broker, or the container itself, needs exclusively. */
export interface Claims {
  /** For messages: the configuration file. */
  readonly owner: string;
  /** `clusterName:brokerName:brokerId`, as configured. */
  readonly identity?: string;
  readonly ports: readonly { readonly host: string; readonly port: number }[];
  /** Canonical paths of the store's directories and files. */
  readonly paths: readonly string[];
}

const isWildcard = (host: string): boolean => ['', '0.0.0.0', '::', '[::]'].includes(host);

/** Describes the first claim of `added` that one of `others` already has; undefined if there is none. */
export function findConflict(added: Claims, others: readonly Claims[]): string | undefined {
  for (const other of others) {
    const shared = sharedClaim(added, other);
    if (shared !== undefined) return `${shared} of ${added.owner} is already used by ${other.owner}`;
  }
  return undefined;
}

function sharedClaim(a: Claims, b: Claims): string | undefined {
  if (a.identity !== undefined && a.identity === b.identity) return `the identity ${a.identity}`;
  const address = a.ports.find(({ host, port }) =>
    b.ports.some((other) => other.port === port && (other.host === host || isWildcard(host) || isWildcard(other.host))),
  );
  if (address !== undefined) return `the port ${address.port}`;
  const path = a.paths.find((one) => b.paths.includes(one));
  return path === undefined ? undefined : `the store path ${path}`;
}
