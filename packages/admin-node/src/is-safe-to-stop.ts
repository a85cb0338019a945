import type { AuthKeys } from '@batonmq/auth';
import { textOf, type Host } from '@batonmq/host';

/** The process that `isSafeToStop` checks, and how to reach its cluster. */
export interface StoppedNode {
  /** The `host:port` of each node in the process. */
  readonly addresses: readonly string[];
  /** `host:port;host:port` */
  readonly nameServers?: string | undefined;
  readonly controllers?: string | undefined;
  /** The cluster's access control. */
  readonly access: AuthKeys;
}

/**
 * Creates the `/isSafeToStop` check, the equivalent of `mqadmin isSafeToStop`. The admin client is loaded on first use,
 * and concurrent calls share one result. The check reports one risk per line; a failed query also counts as unsafe.
 */
export function isSafeToStop(host: Host, node: StoppedNode): () => Promise<string | undefined> {
  let pending: Promise<string | undefined> | undefined;
  return () => {
    pending ??= risksOf(host, node)
      .catch((error: unknown) => `check failed: ${textOf(error)}`)
      .finally(() => {
        pending = undefined;
      });
    return pending;
  };
}

async function risksOf(host: Host, node: StoppedNode): Promise<string | undefined> {
  const [{ Admin }, { nodeSigner }] = await Promise.all([import('@batonmq/admin'), import('@batonmq/auth')]);
  await using admin = new Admin({
    host,
    nameServers: node.nameServers ?? '',
    controllers: node.controllers || (node.addresses[0] ?? ''),
    sign: nodeSigner(host, node.access),
  });
  const risks = await Promise.all(node.addresses.map((address) => admin.stopRisks(address)));
  return risks.flat().length === 0
    ? undefined
    : risks
        .flat()
        .map(({ kind, text }) => `${kind}: ${text}`)
        .join('\n');
}
