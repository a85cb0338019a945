import { Requests } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type RemotingCommand,
  type RequestRouter,
  type Response,
} from '@batonmq/remoting';
import { RETRY_PREFIX, topicNameProblem, NO_VERSION } from '@batonmq/message';
import type { BrokerCore } from '../core/core';
import type { BrokerRole } from '../core/role/role';
import { fullTableResponse } from '../core/sync/replicated-table';
import { pageResponse } from '../core/sync/table-pages';
import type { MetadataChange } from '../core/metadata/metadata-table';
import { gainsQueues, startAddedQueues } from '../core/offsets/added-queues';
import { restartsFor, type ReaderDeps } from '../core/offsets/deleted-topic-readers';
import { readAttributeChanges } from '../core/topics/topic-attributes';
import {
  MAX_RETRY_QUEUES,
  attributesFrom,
  hasBatchQueues,
  toTopicConfig,
  type TopicConfig,
} from '../core/topics/topic-config';

export type TopicRequestDeps = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'topics'
  | 'groups'
  | 'offsets'
  | 'offsetChanges'
  | 'queues'
  | 'metadataLog'
  | 'snapshots'
  | 'registration'
  | 'role'
  | 'limits'
  | 'budgets'
  | 'removedQueues'
  | 'queueDraining'
>;

/** Bounded because clients enumerate all queues of a topic. */
export const MAX_QUEUES = 65_536;

/** As JSON. Pages and registrations have thousands of topics in one frame. */
const MAX_TOPIC_BYTES = 1024;

/** How long the creation of a topic waits for the name servers. */
const REGISTER_MS = 3000;

/** Creating, changing, deleting and listing topics (broker.md 3.6). @source AdminBrokerProcessor */
export function routeTopicRequests(router: RequestRouter, deps: TopicRequestDeps & ReaderDeps): void {
  const { topics } = deps;
  const attributesOf = (topic: string, changes: TopicConfig['attributes']): TopicConfig['attributes'] =>
    attributesFrom(topics.attributes.changed(topic, topics.get(topic)?.attributes, changes));

  router.handle(Requests.UpdateAndCreateTopic, ({ header, request }) => {
    const wanted: TopicConfig = {
      topicName: header.topic,
      readQueueNums: header.readQueueNums,
      writeQueueNums: header.writeQueueNums,
      perm: header.perm,
      topicFilterType: header.topicFilterType ?? 'SINGLE_TAG',
      topicSysFlag: header.topicSysFlag,
      order: header.order,
      attributes: attributesOf(header.topic, readAttributeChanges(header.attributes)),
    };
    return changeTopics(deps, request, [wanted], header.allowsUnread);
  });

  router.handle(Requests.UpdateAndCreateTopicList, ({ header, body, request }) => {
    const wanted = body.topicConfigList.map((one) => toTopicConfig(one.topicName, one));
    return changeTopics(
      deps,
      request,
      wanted.map((one) => ({ ...one, attributes: attributesOf(one.topicName, one.attributes) })),
      header.allowsUnread,
    );
  });

  router.handle(Requests.DeleteTopicInBroker, (incoming) =>
    deleteTopics(deps, incoming.request, [incoming.header.topic]),
  );
  router.handle(Requests.DeleteTopicInBrokerList, (incoming) =>
    deleteTopics(deps, incoming.request, incoming.body.topicList),
  );

  router.handle(Requests.GetAllTopicConfig, ({ header: { metadataQuery: query, ...page }, request }) => {
    if (query !== undefined) {
      masterOnly(deps.role);
      return deps.snapshots.handle(query, request);
    }
    const header = { totalTopicNum: String(topics.size) };
    const noMappings = { mappingDataVersion: NO_VERSION, topicQueueMappingDetailMap: {} };
    return (
      pageResponse(topics, page, { header, body: noMappings }) ??
      fullTableResponse(deps.host.timers, { ...noMappings, ...topics.extensionsContent(), ...topics.content() }, header)
    );
  });

  router.handle(Requests.GetTopicConfig, ({ header: { topic, lo }, reply }) => {
    const config = topics.get(topic);
    if (config === undefined) {
      throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `No topic in this broker. topic: ${topic}`);
    }
    const more = lo === true ? topics.extensions.map((one) => one.one(topic)) : [];
    return reply({}, Object.assign({ ...config }, ...more));
  });

  router.handle(Requests.GetSystemTopicListFromBroker, ({ reply }) => {
    const topicList = [...topics.all()].map((one) => one.topicName).filter((name) => isOwn(deps, name));
    return reply({}, { topicList });
  });
}

/** Deletes none of the topics if one of them may not be deleted. @throws RequestRejected */
async function deleteTopics(
  deps: TopicRequestDeps & ReaderDeps,
  request: RemotingCommand,
  names: readonly string[],
): Promise<Response> {
  masterOnly(deps.role);
  if (names.length === 0) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, 'the list of topics is empty');
  for (const topic of names) {
    // Every LMQ name exists implicitly, and becomes part of the paths that a deletion removes.
    const isValid = deps.topics.get(topic) === undefined ? topicNameProblem(topic) === undefined : !/[/\\]/.test(topic);
    if (!isValid || isOwn(deps, topic)) {
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `the topic "${topic}" cannot be deleted`);
    }
    rejectSharedRetryTopic(deps, topic);
  }

  const { limits, budgets } = deps;
  function* slices(): Generator<readonly string[]> {
    for (const some of limits.deletionSlices(names)) yield* limits.deletionSlices(deps.topics.withDependents(some));
  }

  await budgets.holding(request, async () => {
    for (const slice of slices()) {
      // Another group may have begun to use it in the meantime.
      for (const topic of slice) if (names.includes(topic)) rejectSharedRetryTopic(deps, topic);
      limits.of(request).deletions('topics', slice);
      await deps.topics.delete(slice, deps.offsetChanges.restarts(restartsFor(deps, slice)));
    }
  });
  return { code: ResponseCode.SUCCESS };
}

/** Topics that clients may not change: system topics, and those named after the cluster and the broker. */
const isOwn = ({ topics, config }: TopicRequestDeps, name: string): boolean =>
  topics.isSystem(name) || name === config.brokerClusterName || name === config.brokerName;

/**
 * Tools delete `%RETRY%a_b` together with the group `a_b`, but it also holds the pop retries of the group `a` for the
 * topic `b`. @throws RequestRejected
 */
function rejectSharedRetryTopic({ groups, offsets }: TopicRequestDeps, topic: string): void {
  if (!topic.startsWith(RETRY_PREFIX)) return;
  const name = topic.slice(RETRY_PREFIX.length);
  if (groups.get(name) === undefined && groups.deletedAt(name) === undefined) return;
  const other = [...name.matchAll(/_/g)]
    .map(({ index }) => name.slice(0, index))
    .find((group) => offsets.width(`${topic}@${group}`) > 0 && groups.get(group) !== undefined);
  if (other === undefined) return;
  const remark = `${topic} also holds the pop retries of the group ${other}; keep it while that group exists`;
  throw new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);
}

/** A group that is created later may share the topic, and must get all of its retries. @throws RequestRejected */
function requirePlainRetryTopic(topic: TopicConfig): void {
  const { attributes, readQueueNums, writeQueueNums } = topic;
  const isSpecial =
    hasBatchQueues(topic) || attributes['cleanup.policy'] === 'COMPACTION' || attributes['message.type'] === 'LITE';
  if (!isSpecial && Math.max(readQueueNums, writeQueueNums) <= MAX_RETRY_QUEUES) return;
  const remark = `a retry topic cannot be COMPACTION, BatchCQ or LITE, nor have more than ${MAX_RETRY_QUEUES} queues`;
  throw new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);
}

/** @throws RequestRejected unless this broker is master */
export function masterOnly(role: BrokerRole): void {
  if (!role.isMaster) {
    throw new RequestRejected(
      ResponseCode.SYSTEM_ERROR,
      `this broker is not the master of its group${role.masterAddress === '' ? '' : `, ${role.masterAddress} is`}`,
    );
  }
}

/** The response to a change, once the name servers know of it. */
export async function whenRegistered({ registration }: TopicRequestDeps, change: Promise<void>): Promise<Response> {
  await change;
  await registration.registered(REGISTER_MS);
  return { code: ResponseCode.SUCCESS };
}

/** @param allowsUnread removes queues at once, and gives up their messages */
function changeTopics(
  deps: TopicRequestDeps,
  request: RemotingCommand,
  wanted: readonly TopicConfig[],
  allowsUnread = false,
): Promise<Response> {
  const change = async (): Promise<void> => {
    await commitTopics(deps, request, wanted, [], allowsUnread);
    if (wanted.every((topic) => deps.topics.get(topic.topicName)?.readQueueNums === topic.readQueueNums)) return;
    // Queues that nobody needs are gone when the response arrives.
    await deps.queueDraining.run();
    await deps.metadataLog.whenApplied();
  };
  return whenRegistered(deps, change());
}

/**
 * Creates or updates topics, then waits for the in-sync replicas.
 * @param related changes of other tables, for the same record
 * @throws RequestRejected
 */
export async function commitTopics(
  deps: TopicRequestDeps,
  request: RemotingCommand,
  wanted: readonly TopicConfig[],
  related: readonly MetadataChange[] = [],
  allowsUnread = false,
): Promise<void> {
  masterOnly(deps.role);
  for (const topic of wanted) {
    const problem = topicNameProblem(topic.topicName);
    if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
    if (isOwn(deps, topic.topicName)) {
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `The topic[${topic.topicName}] is conflict with system topic.`,
      );
    }

    const maxQueues = Math.min(MAX_QUEUES, deps.topics.maxQueues);
    const isCount = (queues: number): boolean => queues >= 0 && queues <= maxQueues;
    if (!isCount(topic.readQueueNums) || !isCount(topic.writeQueueNums) || topic.perm < 0 || topic.perm > 7) {
      const remark = `queue numbers must be from 0 to ${maxQueues} and perm from 0 to 7`;
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);
    }

    if (Buffer.byteLength(JSON.stringify(topic)) > MAX_TOPIC_BYTES) {
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `a topic may have at most ${MAX_TOPIC_BYTES} B of settings`,
      );
    }
    if (topic.topicName.startsWith(RETRY_PREFIX)) requirePlainRetryTopic(topic);
  }

  // The offsets of added queues are appended before the change itself.
  deps.metadataLog.requireCommittable();
  deps.topics.requireStorable(wanted.map(({ topicName }) => topicName));
  const charges = deps.limits.of(request);
  const plan = () => wanted.map((topic) => deps.removedQueues.plan(topic, allowsUnread));
  const planned = plan().map(({ topic }) => topic);
  charges.topics(planned);

  const growing = planned.filter((topic) => gainsQueues(deps, topic));
  for (const topic of growing) await startAddedQueues(deps, topic, charges);
  // Other requests may have changed the topics, or taken the room, meanwhile.
  const plans = plan();
  if (growing.length > 0) charges.topics(plans.map(({ topic }) => topic));
  const changes = plans.flatMap(({ topic, changes: removal }) => [...removal, ...deps.topics.updates([topic])]);
  await deps.metadataLog.commit([...related, ...changes]);
}
