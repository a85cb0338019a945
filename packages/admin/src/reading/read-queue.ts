import { ClientError, responseCodeOf } from '@batonmq/cluster-client';
import { BatonError, codeOf, textOf, type Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';

/** A quota can take minutes to pay off one response, and until then a master asks to try again. */
export const QUOTA_PATIENCE_MS = 600_000;
/** A slave gives the same answer for what it lacks, and may never get that. */
const OTHER_PATIENCE_MS = 5000;
export const PAUSE_MS = 200;

/** One queue, as {@link pullsOf} reads it. */
export interface QueueSource {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  /** For errors. */
  readonly name: string;
  pull(offset: number): Promise<RemotingCommand>;
  /** Whether the next pull goes to a master, by a fresh route. */
  hasMaster(): Promise<boolean>;
  /** Called for offsets that the broker has deleted. Reading goes on behind them, unless it throws. */
  readonly onExpired?: ((error: ClientError) => void) | undefined;
}

/**
 * The bodies of the responses that cover the offsets from `from` up to `end`. It ends early only where the queue does.
 * @throws the error of a pull, or ClientError TIMEOUT, with the name of the queue
 */
export async function* pullsOf(source: QueueSource, from: number, end: number): AsyncGenerator<Buffer | undefined> {
  let pending = from < end ? advance(source, from) : undefined;
  while (pending !== undefined) {
    const page: Page | undefined = await pending;
    if (page === undefined) return;
    if (page.expiredFrom !== undefined) {
      const offsets = `${page.expiredFrom} to ${Math.min(page.next, end) - 1}`;
      const text = `the offsets ${offsets} in ${source.name} expired before they were read`;
      source.onExpired?.(new ClientError('REQUEST_FAILED', text));
    }
    // The broker reads on while this response is processed.
    pending = page.next < end ? advance(source, page.next) : undefined;
    // Its failure is thrown in the next round, unless the caller has stopped reading.
    pending?.catch(() => {});
    yield page.body;
  }
}

interface Page {
  readonly body: Buffer | undefined;
  readonly next: number;
  /** Set if the offsets from it up to `next` have been deleted. */
  readonly expiredFrom: number | undefined;
}

/** Pulls until a response moves beyond `offset`. @returns undefined at the end of the queue */
async function advance(source: QueueSource, offset: number): Promise<Page | undefined> {
  const { clock, timers } = source.host;
  const sinceMs = clock.monotonicMs();
  try {
    for (;;) {
      const response = await source.pull(offset);
      const { nextBeginOffset, minOffset, maxOffset } = Requests.PullMessage.response.header.of(response);
      if (nextBeginOffset > offset) {
        // Filters and compaction skip offsets too, but within the queue, or together with the next messages.
        const hasExpired = minOffset > offset && response.code !== ResponseCode.SUCCESS;
        return { body: response.body, next: nextBeginOffset, expiredFrom: hasExpired ? offset : undefined };
      }
      const asksToRetry = response.code === ResponseCode.PULL_RETRY_IMMEDIATELY;
      if (!asksToRetry && maxOffset <= offset) return undefined;

      const patienceMs = asksToRetry && (await source.hasMaster()) ? QUOTA_PATIENCE_MS : OTHER_PATIENCE_MS;
      if (clock.monotonicMs() - sinceMs > patienceMs) {
        throw new ClientError('TIMEOUT', `no message within ${patienceMs} ms: ${response.remark ?? response.code}`);
      }
      await sleep(timers, PAUSE_MS);
    }
  } catch (cause) {
    const text = `${source.name} could not be read from offset ${offset}: ${textOf(cause)}`;
    throw Object.assign(new BatonError(codeOf(cause) ?? 'REQUEST_FAILED', text, { cause }), {
      responseCode: responseCodeOf(cause),
    });
  }
}
