import { RequestCode, ResponseCode, type Response } from '@batonmq/remoting';
import type { ConsumerOffsets } from '../offsets/consumer-offsets';
import { bodyOf } from '../replicated-table';
import { PageRequest, PageResponse } from './sync-headers';
import type { SyncSession } from './sync-session';

/** A few milliseconds to encode or apply. */
const PAGE_KEYS = 500;

/**
 * Builds a page of the offsets that changed since the slave's token.
 * @param logEnd the end of the dispatched commit log
 */
export function offsetsSince(offsets: ConsumerOffsets, since: string, generation: string, logEnd: number): Response {
  const { keys, token, more } = offsets.share.deltaSince(since, PAGE_KEYS);
  return {
    code: ResponseCode.SUCCESS,
    header: PageResponse.encode({ upTo: token, more, generation, logEnd }),
    body: Buffer.from(JSON.stringify(offsets.page(keys)), 'utf8'),
  };
}

/**
 * Copies the master's changed offsets. They travel outside the log, so a page can overtake a reset or deletion, or be
 * overtaken by one. Such a page is discarded. An offset also relies on the pop checkpoints and retries of the messages
 * that it has passed, so a page waits for the log: otherwise a failover could leave the offset without them.
 * @param whenLogReaches resolves when the local commit log has the master's up to an offset
 * @returns whether the copy is complete
 */
export async function copyOffsets(
  session: Pick<SyncSession, 'fetch' | 'checkOpen'>,
  offsets: ConsumerOffsets,
  generation: () => string,
  whenLogReaches: (logEnd: number) => Promise<void>,
): Promise<boolean> {
  for (let since = offsets.share.token; ;) {
    const response = await session.fetch(RequestCode.GET_ALL_CONSUMER_OFFSET, PageRequest.encode({ since }));
    const { upTo: token, more, generation: theirs, logEnd = 0 } = PageResponse.of(response);
    await whenLogReaches(logEnd);
    session.checkOpen();
    if (theirs !== undefined && theirs !== generation()) return false;
    offsets.share.reliesOnLogTo = Math.max(offsets.share.reliesOnLogTo, logEnd);
    offsets.applyFullTable(bodyOf(response));
    if (token === undefined) return true;
    if (more !== true) {
      offsets.share.isAt(token);
      return true;
    }
    since = token;
  }
}
