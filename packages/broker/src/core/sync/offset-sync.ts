import { splitTopicGroup } from '@batonmq/message';
import { RequestCode, ResponseCode, type Response } from '@batonmq/remoting';
import type { ConsumerOffsets } from '../offsets/consumer-offsets';
import { bodyOf, rowsOf } from './replicated-table';
import { PageRequest, PageResponse } from './sync-headers';
import type { SyncSession } from './sync-session';

/** A few milliseconds to encode or apply. */
const PAGE_KEYS = 500;

/**
 * Builds a page of the offsets that changed since the slave's token.
 * @param state see {@link PageResponse}
 */
export function offsetsSince(
  offsets: ConsumerOffsets,
  since: string,
  state: { generation: string; position: number; logEnd: number; loss?: string | undefined },
): Response {
  const { keys, token, more } = offsets.share.deltaSince(since, PAGE_KEYS);
  return {
    code: ResponseCode.SUCCESS,
    header: PageResponse.encode({ upTo: token, more, ...state }),
    body: Buffer.from(JSON.stringify(offsets.page(keys)), 'utf8'),
  };
}

/** The resets, deletions and losses of offsets that a slave has applied. */
export interface AppliedChanges {
  generation(): string;
  /** Waits for the log up to `position`. @returns whether changes beyond it are applied too */
  isPast(position: number): Promise<boolean>;
  isChangedSince(position: number, topic: string, group: string, queueId: number): boolean;
  /** See `LostOffsets.inheritOffsetLoss`. */
  inheritOffsetLoss?(loss: string | undefined): Promise<void>;
}

/**
 * Copies the master's changed offsets. They travel outside the log, so a page can overtake a reset or deletion, or be
 * overtaken by one. Such a page waits for those before it, and loses the offsets that later ones have changed:
 * discarding it would let one user's resets stop the copy for all. An offset also relies on the pop checkpoints and
 * retries of the messages that it has passed, so a page waits for the log: otherwise a failover could leave the offset
 * without them.
 * @param whenLogReaches resolves when the local commit log has the master's up to an offset
 * @param replica this slave's address
 * @returns whether the copy is complete
 */
export async function copyOffsets(
  session: Pick<SyncSession, 'fetch' | 'checkOpen'>,
  offsets: ConsumerOffsets,
  changes: AppliedChanges,
  whenLogReaches: (logEnd: number) => Promise<void>,
  replica?: string,
): Promise<boolean> {
  for (let since = offsets.share.token; ;) {
    const response = await session.fetch(RequestCode.GET_ALL_CONSUMER_OFFSET, PageRequest.encode({ since, replica }));
    const { upTo: token, more, generation: theirs, position, logEnd = 0, loss } = PageResponse.of(response);
    await changes.inheritOffsetLoss?.(loss);
    await whenLogReaches(logEnd);
    session.checkOpen();
    const isSame = (): boolean => theirs === undefined || theirs === changes.generation();
    const isPast = !isSame() && position !== undefined && (await changes.isPast(position));
    session.checkOpen();
    const body = bodyOf(response);
    if (isPast) dropChanged(body, position, changes);
    else if (!isSame()) return false;
    offsets.share.reliesOnLogTo = Math.max(offsets.share.reliesOnLogTo, logEnd);
    offsets.applyFullTable(body);
    if (token === undefined) return true;
    if (more !== true) {
      offsets.share.isAt(token);
      return true;
    }
    since = token;
  }
}

function dropChanged(page: Record<string, unknown>, position: number, changes: AppliedChanges): void {
  for (const [key, row] of rowsOf(page, 'offsetTable')) {
    const { topic, group } = splitTopicGroup(key);
    for (const queueId of Object.keys(row ?? {})) {
      if (changes.isChangedSince(position, topic, group, Number(queueId))) {
        Reflect.deleteProperty(row as object, queueId);
      }
    }
  }
}
