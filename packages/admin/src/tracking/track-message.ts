import type { Delivery } from '@batonmq/client/internals';
import { textOf } from '@batonmq/host';
import { DLQ_PREFIX, PROPERTY, RETRY_PREFIX } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import type { BrokerLocation } from '../cluster';
import { mapLimited } from '../concurrency';
import { isBuiltInGroup } from '../groups';
import { isHeldFor } from '../held-messages';
import { liteParentOf } from '../views/group-lags';
import { collect, type Sources } from '../views/reachability';
import { Copies, follows, isSameRecord } from './copies';
import { GroupTrack, type TrackDeps } from './group-track';
import { holdOf } from './hold';
import { because, type MessageTrack, type Whereabouts } from './whereabouts';
import { unlessUnsupported } from '../errors';

const MAX_GROUPS = 200;

/** See `Admin.track`. */
export async function trackMessage(deps: TrackDeps, topic: string, message: Delivery): Promise<MessageTrack> {
  const sources = onlyMasters(await deps.reach.sources(topic));
  const copies = new Copies(deps.admin, sources.brokers, message.messageId);
  if (topic.startsWith(RETRY_PREFIX) || topic.startsWith(DLQ_PREFIX)) {
    const [original] = message.topic === topic || isHeldFor(message, topic) ? [] : await copies.in([message.topic]);
    if (original?.topic === message.topic) return trackMessage(deps, message.topic, original);
  }
  const { items, unreachable } = await collect(sources, (broker) => groupsAt(deps, broker, topic, message));
  const names = [...new Set(items)].filter((name) => !isBuiltInGroup(name)).sort();
  const report = async (of: (group: string) => Promise<Whereabouts> | Whereabouts, held?: Whereabouts) => {
    const groups = await mapLimited(names.slice(0, MAX_GROUPS), async (group) => ({ group, ...(await of(group)) }));
    return { held, groups, groupCount: names.length, unreachable };
  };

  const master = sources.brokers.find(({ brokerName }) => brokerName === message.brokerName);
  if (master === undefined) return report(() => because('unreachable'));
  const indexed = await copies.in([topic]);
  const isHeld = isHeldFor(message, topic);
  const given = { ...message, storedIn: isHeld ? message.topic : topic, address: master.address };
  const stored = isHeld ? indexed.find((copy) => follows(copy, given)) : given;
  if (stored === undefined) {
    const held = await holdOf(deps, copies, topic, given).catch(failure);
    return report(() => held, held);
  }
  if (await isStatic(deps, master, topic)) return report(() => because('other-offsets'));
  const liteGroups = await liteGroupsAt(deps, master, topic, message);
  const isIndexed = indexed.some((copy) => isSameRecord(copy, stored));
  return report(async (group) => {
    const found = await new GroupTrack(deps, copies, stored, group).read().catch(failure);
    if (liteGroups.includes(group) && found.state !== 'dead-lettered') return because('other-offsets');
    // These answers rest on finding no later copy.
    if (found.state !== 'consumed' && found.state !== 'passed' && found.reason !== 'no-filter') return found;
    if (unreachable.length > 0) return because('unreachable');
    if (!isIndexed || copies.isTruncated) return because('no-index');
    return copies.areRetriesHidden && found.reason !== 'no-filter' ? because('retries-hidden') : found;
  });
}

const failure = (error: unknown): Whereabouts => because('failed', { detail: textOf(error) });

/** A slave's offsets are out of date, and it knows no consumers. */
function onlyMasters({ brokers, unreachable }: Sources): Sources {
  const slaves = brokers.filter(({ brokerId }) => brokerId !== 0);
  return {
    brokers: brokers.filter(({ brokerId }) => brokerId === 0),
    unreachable: [...unreachable, ...slaves.map(({ brokerName }) => brokerName)],
  };
}

async function groupsAt(deps: TrackDeps, broker: BrokerLocation, topic: string, message: Delivery): Promise<string[]> {
  const groups = await deps.admin.topics.groupsAt(broker.address, topic);
  return [...groups, ...(await liteGroupsAt(deps, broker, topic, message))];
}

/** The groups that read the message through its lite topic. They have no offsets in the parent topic. */
async function liteGroupsAt(
  { admin }: TrackDeps,
  { address }: BrokerLocation,
  topic: string,
  message: Delivery,
): Promise<string[]> {
  if (!message.properties.has(PROPERTY.liteTopic)) return [];
  const configs = await admin.rights.groupsAt(address);
  return configs.filter((config) => liteParentOf(config) === topic).map(({ groupName }) => groupName);
}

async function isStatic({ rpc }: TrackDeps, { address }: BrokerLocation, topic: string): Promise<boolean> {
  const config = await unlessUnsupported(
    rpc.json(address, `the topic ${topic}`, Requests.GetTopicConfig, { topic, lo: true }),
  );
  return config !== undefined && 'mappingDetail' in config && Boolean(config.mappingDetail);
}
