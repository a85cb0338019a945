import { mapLimited } from './concurrency';
import type { BrokerAdmin } from './brokers';
import { isDenied } from './errors';
import type { StopRisk } from './stop-risks';

/** The offset at which a broker's commit log begins, from its status; NaN if it is unknown. */
export const logStartIn = (status: ReadonlyMap<string, string> | undefined): number =>
  Number(status?.get('commitLogMinOffset'));

/**
 * Objects if only the broker at `address` has commit log files with pending or unread messages.
 * @param successors the other live members of the SyncStateSet. A replica that is still copying cannot take over
 */
export async function missingFileRisks(
  brokers: Pick<BrokerAdmin, 'status' | 'missingFiles'>,
  address: string,
  successors: readonly string[],
): Promise<StopRisk[]> {
  const statuses = await mapLimited(successors, (successor) =>
    brokers.status(successor).catch((error: unknown) => (isDenied(error) ? Promise.reject(error) : undefined)),
  );
  const logStart = Math.min(...statuses.map(logStartIn).filter(Number.isFinite));
  if (logStart <= 0 || logStart === Infinity) return [];

  const { messages } = await brokers.missingFiles(address, logStart, true);
  if (messages.length === 0) return [];
  const found = `no other replica in sync has the commit log below offset ${logStart}, with ${messages.join(', ')}`;
  const refill = `while this broker is master, refill ${successors.join(' or ')} by replacing it with an empty replica`;
  return [{ kind: 'files', text: `${found}; ${refill}; or accept the loss with --allowMissingFiles` }];
}
