import { Requests } from '@batonmq/protocol';
import type { BrokerCore } from '../../core/core';
import { Backlogs } from '../../core/offsets/backlogs';
import type { ReaderPosition } from '../../core/offsets/consumer-lag';

/** The backlogs that a response names. Any further ones are only counted. */
const MAX_NAMED_BACKLOGS = 5;

/**
 * Tells what another replica, whose commit log begins later than this one, could not serve as master. This is the one
 * rule behind the warning of `doctor` and the refusals of `electMaster` and `isSafeToStop`.
 */
export function routeMissingFilesRequest(core: BrokerCore): void {
  const { requests, loadWaits, store, queues } = core;
  requests.handle(
    Requests.GetMissingFiles,
    loadWaits.reporting(async ({ header: { logStart, withMessages }, reply }) => {
      const unexpiredFrom = await store.findMissingFiles(logStart);
      if (unexpiredFrom === undefined) return reply({}, { unexpiredFiles: 0, messages: [] });

      // Every replica serves consumers from the archive, but delivers pending messages only from its own log.
      const from = queues.hasArchive ? logStart : unexpiredFrom;
      const unexpiredFiles = Math.ceil((logStart - from) / store.log.fileSize);
      if (!withMessages) return reply({}, { unexpiredFiles, messages: [] });

      // Pending messages outlive `fileReservedTime`, so they count in expired files too.
      const holds = await store.retention.findBelow(logStart);
      const pending = holds.filter((hold) => !hold.isForCopy).map(({ name }) => `pending ${name}`);
      const unread = from < logStart ? await describeUnread(core, from, logStart) : [];
      return reply({}, { unexpiredFiles, messages: [...pending, ...unread] });
    }),
  );
}

/** The unread messages between two commit log offsets, by group and topic, the largest backlog first. */
async function describeUnread(core: BrokerCore, from: number, to: number): Promise<string[]> {
  const { store } = core;
  const counts = new Map<string, number>();
  await store.reads.forEach(readerPositions(core), ({ group, topic, queueName, queueId, offset }) => {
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

function* readerPositions(core: BrokerCore): Generator<ReaderPosition> {
  for (const { topic, group, queues } of new Backlogs(core).all()) {
    for (const [queueId, committed] of queues) {
      // A compacted queue has its own copy of its messages.
      if (core.queues.hasSource(topic, queueId)) continue;
      yield { group, topic, queueName: topic, queueId, offset: () => committed };
    }
  }
  for (const positions of core.lag.otherReaders) yield* positions();
}
