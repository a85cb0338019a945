import { mapLimited } from './concurrency';
import type { BrokerAdmin } from './brokers';
import { isDenied } from './errors';
import { keptStateIn, usesKeptFiles } from './retention/kept-state';
import type { StopRisk } from './stop-risks';

/** The offset at which a broker's commit log begins, from its status; NaN if it is unknown. */
export const logStartIn = (status: ReadonlyMap<string, string> | undefined): number =>
  Number(status?.get('commitLogMinOffset'));

/**
 * Whether `source` must be asked what `replica` lacks. Both are statuses.
 * @param sourceStart an offset at or before which the log of `source` begins
 */
export function mayLackFiles(
  replica: ReadonlyMap<string, string> | undefined,
  source: ReadonlyMap<string, string> | undefined,
  sourceStart: number,
): boolean {
  return keptStateIn(replica) !== 'complete' && (usesKeptFiles(source) || logStartIn(replica) > sourceStart);
}

/**
 * Objects if the stop of a member of the SyncStateSet would take away commit log files with pending or unread messages.
 * @param others the other live members. A replica that is still copying cannot take over
 */
export async function missingFileRisks(
  brokers: Pick<BrokerAdmin, 'status' | 'missingFiles'>,
  stopped: { readonly address: string; readonly isMaster: boolean },
  others: readonly string[],
): Promise<StopRisk[]> {
  const own = await brokers.status(stopped.address);
  const compared = await mapLimited(others, async (address) => {
    const status = await brokers.status(address).catch(undefinedUnlessDenied);
    const logStart = logStartIn(status);
    if (Number.isNaN(logStart)) return [];
    const missing = mayLackFiles(status, own, 0)
      ? await brokers.missingFiles(stopped.address, logStart, true)
      : undefined;
    return [{ address, logStart, unexpiredFiles: missing?.unexpiredFiles ?? 0, messages: missing?.messages ?? [] }];
  });
  const members = compared
    .flat()
    .sort(
      (a, b) => a.unexpiredFiles - b.unexpiredFiles || a.messages.length - b.messages.length || a.logStart - b.logStart,
    );

  // An election prefers the member with the most unexpired files, but ignores expired ones that pending messages keep.
  const [best] = members;
  const worstSuccessor = members.findLast(({ unexpiredFiles }) => unexpiredFiles === best?.unexpiredFiles);
  const remaining = stopped.isMaster ? worstSuccessor : best;
  if (remaining === undefined || remaining.messages.length === 0) return [];

  const { address, logStart, messages } = remaining;
  const log = logStart <= logStartIn(own) ? '' : `commit log below offset ${logStart}, with `;
  const found = `${address} lacks this broker's ${log}${messages.join(', ')}`;
  const refill = `while this broker is master, refill ${address} by replacing it with an empty replica`;
  return [{ kind: 'files', text: `${found}; ${refill}; or accept the loss with --allowMissingFiles` }];
}

function undefinedUnlessDenied(error: unknown): undefined {
  if (isDenied(error)) throw error;
}
