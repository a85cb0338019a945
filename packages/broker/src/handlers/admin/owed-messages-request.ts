import { Requests, type OwedMessages, type TopicReader } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { Backlogs } from '../../core/offsets/backlogs';
import { NeedSearch } from '../../core/owed/need-search';
import type { Need } from '../../core/owed/needs';
import { masterOnly } from '../topic-requests';

const MAX_LISTED = 100;

type Backlog = OwedMessages['backlogs'][number];

/**
 * Tells what consumers would never get if this replica group were removed. Unlike the check for missing files, it
 * counts expired files, the archive and compacted queues too, because no other replica remains to serve them.
 */
export function routeOwedMessagesRequest(core: BrokerCore): void {
  const { role } = core;
  core.requests.handle(
    Requests.GetOwedMessages,
    core.loadWaits.reporting(async ({ body, reply }) => {
      // Only a master knows the positions of lite groups.
      masterOnly(role);
      const { epoch } = role;
      const owed = await examine(core, body.readersElsewhere);
      if (role.isMaster && role.epoch === epoch) return reply({}, owed);
      throw new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, 'the master has changed meanwhile; ask again');
    }),
  );
}

async function examine(core: BrokerCore, readersElsewhere: readonly TopicReader[]): Promise<OwedMessages> {
  const { lists, pending } = await findOwed(core, readersElsewhere);
  let omitted = 0;
  const listed = <T>(all: readonly T[]): T[] => {
    omitted += Math.max(0, all.length - MAX_LISTED);
    return all.slice(0, MAX_LISTED);
  };
  const sorted = (name: ListName): Backlog[] =>
    [...(lists.get(name)?.values() ?? [])].sort((a, b) => b.count - a.count);
  const topicsOf = (name: ListName): string[] => sorted(name).map(({ topic }) => topic);
  const shown = {
    backlogs: listed(sorted('backlogs')),
    deadLetters: listed(sorted('deadLetters')),
    unsubscribedBacklogs: listed(sorted('unsubscribedBacklogs')),
    unowedBacklogs: listed(sorted('unowedBacklogs')),
    compactedTopics: listed(topicsOf('compactedTopics')),
    retainedTopics: listed(topicsOf('retainedTopics')),
    topicsWithoutReaders: listed(topicsOf('topicsWithoutReaders')),
  };
  return { ...shown, pending, discardedTransactions: sorted('discardedTransactions')[0]?.count ?? 0, omitted };
}

type ListName = Exclude<keyof OwedMessages, 'pending' | 'omitted'>;

/** By list, and then by `topic@group`. */
type Lists = Map<ListName, Map<string, Backlog>>;

/**
 * A message that fails moves from a queue to a hold, and later to another queue, while this takes several ticks. The
 * holds are examined last, so a message can escape only by arriving in a queue meanwhile, and that is reported too.
 */
async function findOwed(
  core: BrokerCore,
  readersElsewhere: readonly TopicReader[],
): Promise<{ lists: Lists; pending: string[] }> {
  const { store, topics } = core;
  let hasArrivals = false;
  const unsubscribe = store.onArrival((topic) => {
    hasArrivals ||= !topics.isSystem(topic);
  });
  try {
    const lists = await countNeeds(core, await NeedSearch.begin(core, readersElsewhere));
    const holds = await store.retention.findBelow(Infinity);
    const held = holds.filter((hold) => hold.isForDelivery).map(({ name }) => name);
    const queued = [...core.kept.pendingWork].filter(([, findPending]) => [...findPending()].length > 0);
    const pending = [...new Set([...held, ...queued.map(([name]) => name)])];
    if (hasArrivals || store.dispatchedOffset() < store.log.maxOffset()) pending.push('records that were just written');
    return { lists, pending };
  } finally {
    unsubscribe();
  }
}

async function countNeeds(core: BrokerCore, search: NeedSearch): Promise<Lists> {
  const subscriptions = new Backlogs(core);
  const listOf = ({ kind, group, isOwed }: Need, topic: string): ListName => {
    if (kind === 'discarded') return 'discardedTransactions';
    if (kind === 'retention') return 'retainedTopics';
    if (kind === 'values') return 'compactedTopics';
    if (!isOwed) return 'unowedBacklogs';
    if (kind === 'dead-letters') return 'deadLetters';
    if (kind === 'topic') return 'topicsWithoutReaders';
    return kind === 'group' && !subscriptions.counts(topic, group) ? 'unsubscribedBacklogs' : 'backlogs';
  };

  const lists: Lists = new Map();
  await search.forEach(({ topic, queueName, queueId, needs }) => {
    // The members of a group need the same messages, and the first one needs the most.
    const members = new Set<string>();
    for (const need of needs) {
      const { kind, group, from, to, isReceived } = need;
      const name = listOf(need, topic);
      if (kind === 'member' && (isReceived || members.has(`${name} ${group}`))) continue;
      if (kind === 'member') members.add(`${name} ${group}`);
      const popped = isReceived ? core.lag.pops?.unackedBelow({ topic: queueName, group, queueId }, to) : undefined;
      const list = lists.getOrInsertComputed(name, () => new Map());
      const before = list.get(`${topic}@${group}`)?.count ?? 0;
      list.set(`${topic}@${group}`, { group, topic, count: before + (popped?.count ?? to - from) });
    }
  });
  return lists;
}
