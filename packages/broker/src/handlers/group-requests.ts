import { groupNameProblem, topicNameProblem } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type RemotingCommand,
  type RequestRouter,
  type Response,
} from '@batonmq/remoting';
import type { BrokerCore } from '../core/core';
import { subscriptionGroup, type SubscriptionGroup } from '../core/groups/subscription-groups';
import { MAX_RETRY_QUEUES } from '../core/topics/topic-config';
import { ifRoom } from '../core/limits/table-limits';
import { givenUpMarks } from '../core/owed/deleted-readers';
import { fullTableResponse } from '../core/sync/replicated-table';
import { pageResponse } from '../core/sync/table-pages';
import { masterOnly } from './topic-requests';

export type GroupRequestDeps = Pick<
  BrokerCore,
  | 'host'
  | 'topics'
  | 'groups'
  | 'offsets'
  | 'members'
  | 'store'
  | 'offsetChanges'
  | 'role'
  | 'metadataLog'
  | 'limits'
  | 'budgets'
>;

/** As JSON. A page of 2,000 groups must fit in a frame. */
const MAX_GROUP_BYTES = 8000;
/** A list is validated in one piece. It has room for 2,000 groups with usual settings. */
const MAX_LIST_BYTES = 1_500_000;
/** Every replica applies so much of a list between two messages. */
const PART_BYTES = 128 << 10;
/** RocketMQ's settings have four levels. */
const MAX_GROUP_DEPTH = 8;

/**
 * Undeclared settings are stored as they are, in one file for all groups. Its reader limits nesting and resolves
 * `$ref`.
 */
function isStorable(value: unknown, depth = MAX_GROUP_DEPTH): boolean {
  if (typeof value !== 'object' || value === null) return true;
  return depth > 0 && !('$ref' in value) && Object.values(value).every((member) => isStorable(member, depth - 1));
}

/** Consumer groups (broker.md 4). @source AdminBrokerProcessor */
export function routeGroupRequests(router: RequestRouter, deps: GroupRequestDeps): void {
  const { host, topics, groups, offsetChanges, role, metadataLog, limits, budgets } = deps;
  /** A group from a Java broker may have any name. */
  const requireValidName = (name: string): void => {
    const problem = groups.get(name) === undefined ? groupNameProblem(name) : undefined;
    if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
  };
  const parse = (value: unknown, list: { bytes: number }): SubscriptionGroup => {
    const wanted = value as Partial<SubscriptionGroup>;
    const problem = groupNameProblem(wanted.groupName ?? '');
    if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
    const present = groups.get(wanted.groupName as string)?.attributes;
    const attributes = groups.attributes.changed(present, wanted.attributes ?? {});
    const group = subscriptionGroup(wanted.groupName as string, { ...wanted, attributes });
    if (!isStorable(group)) {
      const remark = `the settings of a group may have at most ${MAX_GROUP_DEPTH} levels, and no member named $ref`;
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);
    }
    const bytes = Buffer.byteLength(JSON.stringify(group));
    if (group.retryQueueNums > MAX_RETRY_QUEUES || bytes > MAX_GROUP_BYTES) {
      const remark = `a group may have at most ${MAX_RETRY_QUEUES} retry queues and ${MAX_GROUP_BYTES} B of settings`;
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);
    }
    list.bytes += bytes;
    if (list.bytes > MAX_LIST_BYTES) {
      const remark = `the groups of one request may have at most ${MAX_LIST_BYTES} B of settings; split the list`;
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);
    }
    return group;
  };
  const update = async (values: readonly unknown[], request: RemotingCommand): Promise<Response> => {
    masterOnly(role);
    const list = { bytes: 0 };
    const charges = limits.of(request);
    const parts: SubscriptionGroup[][] = [];
    for (const value of values) {
      const index = Math.floor(list.bytes / PART_BYTES);
      parts[index] ??= [];
      parts[index].push(parse(value, list));
    }
    await budgets.holding(request, async () => {
      for (const part of parts) {
        charges.groups(part);
        await metadataLog.commit(part.map((group) => groups.update(group)));
      }
    });
    return { code: ResponseCode.SUCCESS };
  };
  router.handle(Requests.UpdateAndCreateSubscriptionGroup, ({ body, request }) => update([body], request));
  router.handle(Requests.UpdateAndCreateSubscriptionGroupList, ({ body, request }) =>
    update(body.groupConfigList, request),
  );

  const remove = async (
    request: RemotingCommand,
    names: readonly string[],
    cleanOffset: boolean,
  ): Promise<Response> => {
    masterOnly(role);
    if (names.length === 0) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, 'the list of groups is empty');
    for (const name of names) requireValidName(name);
    await budgets.holding(request, async () => {
      for (const slice of limits.deletionSlices(names)) {
        limits.of(request).deletions('groups', slice);
        const marks = givenUpMarks(deps, slice, deps.members.topicsOf(slice));
        await metadataLog.commit([
          ...groups.deletion(...slice),
          ...(cleanOffset ? offsetChanges.removal(...slice) : []),
        ]);
        for (const { topic, group, queueId, offset } of marks) {
          // The topic may have been deleted meanwhile.
          if (offset <= deps.store.maxOffsetInQueue(topic, queueId)) deps.offsets.commit(topic, group, queueId, offset);
        }
      }
    });
    return { code: ResponseCode.SUCCESS };
  };
  router.handle(Requests.DeleteSubscriptionGroup, ({ header, request }) =>
    remove(request, [header.groupName], header.cleanOffset),
  );
  router.handle(Requests.DeleteSubscriptionGroupList, ({ body, request }) =>
    remove(request, [...new Set(body.groupNameList)], body.cleanOffset),
  );

  router.handle(Requests.UpdateAndGetGroupForbidden, async ({ header: { group, topic, readable }, request, reply }) => {
    if (readable !== undefined) {
      masterOnly(role);
      if (!readable) requireValidName(group);
      const problem = readable || topics.get(topic) ? undefined : topicNameProblem(topic);
      if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
      if (!readable && groups.forbidden.isReadable(group, topic)) {
        const count = Object.keys(groups.forbidden.table.get(group) ?? {}).length;
        limits.forbidden.charge(limits.of(request).user, [[group, count + 1]]);
      }
      await metadataLog.commit([groups.forbidden.change(group, topic, readable)]);
    }
    return reply({}, { group, topic, readable: groups.forbidden.isReadable(group, topic) });
  });

  router.handle(
    Requests.GetAllSubscriptionGroupConfig,
    ({ header }) =>
      pageResponse(groups, header, { header: { totalGroupNum: String(groups.size) } }) ??
      fullTableResponse(host.timers, groups.content()),
  );

  router.handle(Requests.GetSubscriptionGroupConfig, ({ header: { group, existingOnly }, reply }) => {
    // RocketMQ's proxy rejects a consumer unless this lookup has created its group (autoCreateSubscriptionGroup).
    // A proxy asks under its own name, for any user. Without room, the consumer's next request creates the group.
    const stored = ifRoom(() => ({ group: existingOnly ? groups.get(group) : groups.find(group, limits.of()) }));
    const found = stored === undefined ? subscriptionGroup(group) : stored.group;
    if (found === undefined) {
      throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `No group in this broker. group: ${group}`);
    }
    return reply({}, found);
  });
}
