import { Requests, type MissingFiles } from '@batonmq/protocol';
import type { BrokerCore } from '../../core/core';
import { NeedSearch, needsInLog } from '../../core/owed/need-search';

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
      reply({}, withKeptFiles(core, await examine(core, header.logStart, header.withUnread))),
    ),
  );
}

/** Nobody asks about a replica that has all kept messages. */
function withKeptFiles({ kept, store }: BrokerCore, missing: MissingFiles): MissingFiles {
  const count = kept.files.catalog.segments.filter(({ end }) => end <= store.log.minOffset()).length;
  if (count === 0) return missing;
  return {
    unexpiredFiles: missing.unexpiredFiles + count,
    neededFiles: missing.neededFiles + count,
    messages: ['messages in kept files', ...missing.messages],
  };
}

async function examine(core: BrokerCore, logStart: number, withUnread: boolean): Promise<MissingFiles> {
  const { store, queues, config } = core;
  const unexpiredFrom = await store.findMissingFiles(logStart);
  if (unexpiredFrom === undefined) return { unexpiredFiles: 0, neededFiles: 0, messages: [] };

  // Pending messages outlive `fileReservedTime`, so they count in expired files too.
  const holds = (await store.retention.findBelow(logStart)).filter((hold) => !hold.isForCopy);
  const heldFrom = await store.reads.complete(() => Math.min(...holds.map((hold) => hold.offset())));
  const pending = holds.map(({ name }) => `pending ${name}`);

  const { log } = store;
  const keptFrom = config.fileReservedTime === undefined ? log.minOffset() : unexpiredFrom;
  const mustSearch = keptFrom < logStart && (withUnread || keptFrom < unexpiredFrom);
  const { owedFrom = Infinity, backlogs = [] } = mustSearch ? await findOwed(core, keptFrom, logStart) : {};

  const filesFrom = (offset: number): number =>
    Math.ceil((logStart - Math.max(offset, log.minOffset())) / log.fileSize);
  // Every replica serves consumers from the archive, but delivers pending messages only from its own log.
  const readFrom = queues.hasBucket ? logStart : unexpiredFrom;
  return {
    unexpiredFiles: filesFrom(Math.min(unexpiredFrom, owedFrom)),
    neededFiles: filesFrom(Math.min(readFrom, owedFrom, heldFrom)),
    messages: [...pending, ...(withUnread ? backlogs : [])],
  };
}

/**
 * The owed messages between two commit log offsets.
 * @returns the offset of the first one, and a phrase for each backlog, the largest first
 */
async function findOwed(core: BrokerCore, from: number, to: number): Promise<{ owedFrom: number; backlogs: string[] }> {
  const { store } = core;
  const counts = new Map<string, number>();
  let owedFrom = Infinity;
  const search = await NeedSearch.begin(core);
  await search.forEach((queue) => {
    const { topic, queueName, queueId } = queue;
    const needs = needsInLog(core, queue).filter(({ isOwed }) => isOwed);
    const [oldest] = needs;
    if (oldest === undefined || store.logOffsetOf(queueName, queueId, oldest.from) >= to) return;
    const first = store.queueOffsetAt(queueName, queueId, from);
    const end = store.queueOffsetAt(queueName, queueId, to);
    if (first >= end) return;
    owedFrom = Math.min(owedFrom, store.logOffsetOf(queueName, queueId, Math.max(oldest.from, first)));

    // The members of a group need the same messages, and the first one needs the most.
    for (const [group, [need]] of Map.groupBy(needs, (one) => one.group)) {
      const count = end - Math.max(need?.from ?? end, first);
      const backlog = group === '' ? `of ${topic}, which no group has read` : `of group ${group} in ${topic}`;
      if (count > 0) counts.set(backlog, (counts.get(backlog) ?? 0) + count);
    }
  });

  const largest = [...counts].sort(([, a], [, b]) => b - a).slice(0, MAX_NAMED_BACKLOGS);
  const named = largest.map(([backlog, count]) => `${count} unread ${count === 1 ? 'message' : 'messages'} ${backlog}`);
  const others = counts.size > named.length ? [`and others (${counts.size} backlogs in all)`] : [];
  return { owedFrom, backlogs: [...named, ...others] };
}
