import { Requests, type MissingFiles } from '@batonmq/protocol';
import type { BrokerCore } from '../../core/core';
import type { ReaderPosition } from '../../core/offsets/consumer-lag';
import { deadLetterPositions, readerPositions } from '../../core/offsets/reader-positions';

/** The backlogs that a response names. Any further ones are only counted. */
const MAX_NAMED_BACKLOGS = 5;

/**
 * Tells what another replica, whose commit log begins later than this one, could not serve as master. This is the one
 * rule behind the warning of `doctor` and the refusals of `electMaster` and `isSafeToStop`.
 */
export function routeMissingFilesRequest(core: BrokerCore): void {
  core.requests.handle(
    Requests.GetMissingFiles,
    core.loadWaits.reporting(async ({ header, reply }) =>
      reply({}, await examine(core, header.logStart, header.withUnread)),
    ),
  );
}

async function examine(core: BrokerCore, logStart: number, withUnread: boolean): Promise<MissingFiles> {
  const { store, queues } = core;
  const unexpiredFrom = await store.findMissingFiles(logStart);
  if (unexpiredFrom === undefined) return { unexpiredFiles: 0, neededFiles: 0, messages: [] };

  // Pending messages outlive `fileReservedTime`, so they count in expired files too.
  const holds = (await store.retention.findBelow(logStart)).filter((hold) => !hold.isForCopy);
  const heldFrom = await store.reads.complete(() => Math.min(...holds.map((hold) => hold.offset())));
  const pending = holds.map(({ name }) => `pending ${name}`);

  // Every replica serves consumers from the archive, but delivers pending messages only from its own log.
  const readFrom = queues.hasArchive ? logStart : unexpiredFrom;
  const unread = withUnread && readFrom < logStart ? await describeUnread(core, readFrom, logStart) : [];

  const { log } = store;
  const filesFrom = (offset: number): number =>
    Math.ceil((logStart - Math.max(offset, log.minOffset())) / log.fileSize);
  return {
    unexpiredFiles: filesFrom(unexpiredFrom),
    neededFiles: filesFrom(Math.min(readFrom, heldFrom)),
    messages: [...pending, ...unread],
  };
}

/** The unread messages between two commit log offsets, by group and topic, the largest backlog first. */
async function describeUnread(core: BrokerCore, from: number, to: number): Promise<string[]> {
  const { store } = core;
  const counts = new Map<string, number>();
  await store.reads.forEach(positionsInLog(core), ({ group, topic, queueName, queueId, offset }) => {
    if (store.logOffsetOf(queueName, queueId, 0) >= to) return;
    const next = offset();
    if (next === undefined || store.logOffsetOf(queueName, queueId, next) >= to) return;
    const first = Math.max(next, store.queueOffsetAt(queueName, queueId, from));
    const count = store.queueOffsetAt(queueName, queueId, to) - first;
    const backlog = `of group ${group} in ${topic}`;
    if (count > 0) counts.set(backlog, (counts.get(backlog) ?? 0) + count);
  });

  const largest = [...counts].sort(([, a], [, b]) => b - a).slice(0, MAX_NAMED_BACKLOGS);
  const named = largest.map(([backlog, count]) => `${count} unread ${count === 1 ? 'message' : 'messages'} ${backlog}`);
  return counts.size > named.length ? [...named, `and others (${counts.size} backlogs in all)`] : named;
}

function* positionsInLog(core: BrokerCore): Generator<ReaderPosition> {
  for (const position of readerPositions(core)) {
    // A compacted queue has its own copy of its messages.
    if (!core.queues.hasSource(position.queueName, position.queueId)) yield position;
  }
  yield* deadLetterPositions(core);
}
