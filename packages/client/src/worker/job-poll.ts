import { canRead } from '@batonmq/cluster-client';
import type { PopRequests } from '../consumer/pop-requests';
import type { BatchContext } from '../leases/batch-context';
import type { Poll } from '../leases/broker-polls';
import { MAX_PER_POP } from '../leases/options';
import type { Slots } from '../leases/slots';
import type { RunningJobs } from './running-jobs';

/** Short, because a retry does not end the wait at a Java broker. */
const WAIT_MS = 2000;
/** Prevents a busy loop if a broker keeps announcing messages that a pop does not get. */
const EMPTY_POP_PAUSE_MS = 20;

export interface JobPollDeps {
  readonly context: BatchContext;
  readonly requests: PopRequests;
  readonly slots: Slots;
  readonly jobs: RunningJobs;
  /** Fires when the worker stops. */
  readonly signal: AbortSignal;
}

/**
 * Pops jobs from one replica group for the free slots. It waits with notifications instead of long pops, which would
 * either keep slots from the other replica groups, or get jobs for slots that are no longer free.
 */
export function jobPoll(deps: JobPollDeps, brokerName: string): Poll {
  const { context, requests, jobs, signal } = deps;
  const { session, topic } = context;
  let mustWait = false;

  return async () => {
    const route = await session.routes.of(topic);
    const isReadable = route.queues.some((queue) => queue.brokerName === brokerName && canRead(queue));
    if (!isReadable) return session.pause(WAIT_MS, signal);

    const isWaiting = mustWait;
    // Also after a failure, so that a replica group gets slots only once it responds again.
    mustWait = true;
    await requests.prepare(route, brokerName, signal);
    if (isWaiting) await requests.waitForMessages(brokerName, WAIT_MS, signal);
    await jobs.waitForRoom(brokerName);

    // Also after a wait in vain, because only a pop corrects an offset that is beyond the end of its queue.
    const { wanted, received } = await popForFreeSlots(deps, brokerName);
    mustWait = received < wanted;
    if (isWaiting && received === 0) await session.pause(EMPTY_POP_PAUSE_MS, signal);
  };
}

async function popForFreeSlots(deps: JobPollDeps, brokerName: string): Promise<{ wanted: number; received: number }> {
  const { context, requests, slots, jobs, signal } = deps;
  const { session, invisibleMs } = context;
  const { count: wanted, release } = await slots.reserve(MAX_PER_POP);
  try {
    if (signal.aborted) return { wanted, received: 0 };
    // Without a born time, the broker does not take a clock that is behind for a request that is late.
    const fields = { maxMsgNums: wanted, invisibleTime: invisibleMs, pollTime: 0, bornTime: 0 };
    // A pop that is given up costs its jobs an attempt, so it is awaited while they last, also during a stop.
    const deadlineMs = session.host.clock.monotonicMs() + invisibleMs;
    const popped = await requests.pop(brokerName, fields, { deadlineMs, mayRetry: () => false });
    release();
    for (const job of popped) jobs.start(job, signal.aborted ? undefined : slots.take());
    return { wanted, received: popped.length };
  } finally {
    release();
  }
}
